//! Finds and reads the archive that fits a server.

use std::env;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use apex_sys::xdg::{self, Base};
use flate2::read::GzDecoder;

use super::version::VERSION;
use crate::error::CliError;

/// The largest archive, packed or unpacked.
const LEN_MAX: u64 = 1 << 30;
/// From the program's directory: in a checkout, or beside an unpacked archive.
const PLACES: [&str; 3] = ["../dist", "../../dist", ".."];

/// Returns the archive for a system, as `uname -sm` names it, or else how to get one.
pub(super) fn find(system: &str) -> Result<PathBuf, String> {
    let architecture = match system {
        "Linux x86_64" => "x86_64",
        "Linux aarch64" | "Linux arm64" => "aarch64",
        // The server could not tell. If the guess is wrong, the new apex does not start.
        "" => env::consts::ARCH,
        _ => {
            return Err(format!(
                "there are archives for Linux on x86_64 and aarch64, but not for {system}; build \
                 apex on that machine with `cargo xtask install`"
            ));
        }
    };
    let name = format!("apex-{VERSION}-{architecture}-linux-static.tar.gz");
    let directories = directories();
    let mut paths = directories.iter().map(|directory| directory.join(&name));
    paths.find(|path| path.is_file()).ok_or_else(|| {
        let first = directories.first();
        let first = first.map_or(Path::new("$APEX_ARCHIVES"), PathBuf::as_path);
        format!(
            "{name} was not found; build it in apex's source with \
             `cargo xtask dist --target {architecture} --out {}`",
            first.display()
        )
    })
}

fn directories() -> Vec<PathBuf> {
    if let Some(chosen) = env::var_os("APEX_ARCHIVES").filter(|it| !it.is_empty()) {
        return vec![chosen.into()];
    }
    let data = Base::Data.apex(xdg::environment);
    let mut directories = Vec::from_iter(data.map(|data| data.join("archives")));
    if let Ok(program) = apex_sys::program::path() {
        let near = PLACES.map(|place| program.with_file_name(place));
        directories.extend(near.into_iter().filter(|it| is_trusted(it)));
    }
    directories
}

/// Beside an apex that was unpacked in /tmp, any user could have left an archive.
fn is_trusted(directory: &Path) -> bool {
    rustix::fs::stat(directory).is_ok_and(|status| {
        let owners = [0, rustix::process::getuid().as_raw()];
        owners.contains(&status.st_uid) && status.st_mode & 0o002 == 0
    })
}

/// Returns the bytes to send. A damaged file is refused here, before the long upload.
pub(super) fn read(path: &Path, stays_compressed: bool) -> Result<Vec<u8>, CliError> {
    let read = || -> io::Result<Vec<u8>> {
        let packed = apex_sys::file::read_bounded(path, LEN_MAX)?;
        let mut unpacked = Vec::new();
        GzDecoder::new(&packed[..])
            .take(LEN_MAX)
            .read_to_end(&mut unpacked)?;
        Ok(if stays_compressed { packed } else { unpacked })
    };
    read().map_err(|error| {
        let path = path.display();
        CliError::Tool(format!(
            "cannot read the archive {path}: {error}; build or copy it again"
        ))
    })
}
