//! Saves, in the state directory, text and damaged files that no session holds.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use apex_replica::model::buffer::Buffer;
use apex_sys::errors::in_directory;
use apex_sys::private;

use crate::keep::state_dir;
use crate::link::runtime::{RuntimeDir, Surroundings};

/// The most characters of a buffer's name in the name of its file.
const NAME_COUNT_MAX: usize = 50;

/// Saves buffers as plain files. Returns their directory, or `None` if there are none.
pub(crate) fn save_buffers(buffers: &[Buffer]) -> Option<io::Result<PathBuf>> {
    if buffers.is_empty() {
        return None;
    }
    let name = format!("apex-unsaved-{}", uuid::Uuid::new_v4());
    let write = |parent: PathBuf| write_buffers(parent.join(&name), buffers);
    let runtime = || RuntimeDir::find(&Surroundings::of_process()).map_err(io::Error::other);
    // The state directory may be full or damaged, and the temporary one may be on the same disk.
    let saved = state_dir("rescued").and_then(write);
    let saved = saved.or_else(|_| write(std::env::temp_dir()));
    Some(saved.or_else(|error| {
        runtime()
            .and_then(|it| write(it.path().into()))
            .or(Err(error))
    }))
}

/// Copies a damaged spool file to the quarantine beside its directory, where the daemon finds the
/// report. Returns a warning for the user.
pub(crate) fn quarantine_spool(path: &Path, bytes: &[u8]) -> io::Result<String> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let quarantine = path.parent().unwrap_or(path).with_file_name("quarantine");
    let dir = quarantine.join(format!("spool-{name}"));
    let report = "damaged recovery file: some of the last edits of an earlier UI cannot be read. \
                  The others appear in +Recovered.";
    write(&dir, "spool", [bytes])?;
    write(&dir, "report.txt", [report, "\n"])?;
    Ok(format!("{report} The file is in {}", dir.display()))
}

fn write_buffers(dir: PathBuf, buffers: &[Buffer]) -> io::Result<PathBuf> {
    for (index, buffer) in buffers.iter().enumerate() {
        let base = buffer.name().rsplit('/').next().unwrap_or_default();
        let base = base.chars().filter(|c| !c.is_control());
        let base: String = base.take(NAME_COUNT_MAX).collect();
        let name = format!("{index}-{base}");
        if let Err(error) = write(&dir, &name, buffer.text().byte_pieces()) {
            // A part of the text could be mistaken for all of it.
            std::fs::remove_dir_all(&dir).ok();
            return Err(error);
        }
    }
    Ok(dir)
}

fn write(dir: &Path, name: &str, pieces: impl IntoIterator<Item: AsRef<[u8]>>) -> io::Result<()> {
    private::create_dir(dir).map_err(in_directory(dir))?;
    let mut options = private::options();
    options.write(true).create(true).truncate(true);
    let mut file = options.open(dir.join(name)).map_err(in_directory(dir))?;
    for piece in pieces {
        file.write_all(piece.as_ref())?;
    }
    apex_sys::file::sync_all(&file)?;
    apex_sys::file::sync_all(&File::open(dir)?)
}
