//! Finds and reads the archive that fits a server, or makes one of the running installation.

use std::env;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use apex_sys::xdg::{self, Base};
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;

use super::running::Installation;
use super::version::VERSION;
use crate::error::CliError;

/// The largest archive, packed or unpacked.
const LEN_MAX: u64 = 1 << 30;
/// The user waits while the running installation is compressed.
const LEVEL: u32 = 2;
/// From the program's directory: in a checkout, or beside an unpacked archive.
const PLACES: [&str; 3] = ["../dist", "../../dist", ".."];

pub(super) enum Archive {
    File(PathBuf),
    /// The running installation, and how to get a file in case it does not start.
    Running(Installation, String),
}

/// Returns the archive for a system, as `uname -sm` names it, with this minor version of glibc.
/// Otherwise it says how to get one.
pub(super) fn find(system: &str, glibc: Option<u32>) -> Result<Archive, String> {
    let architecture = match system {
        "Linux arm64" => "aarch64",
        // The server could not tell. If the guess is wrong, the new apex does not start.
        "" => env::consts::ARCH,
        _ => system.strip_prefix("Linux ").unwrap_or(system),
    };
    let name = format!("apex-{VERSION}-{architecture}-linux-static.tar.gz");
    let directories = directories();
    let mut paths = directories.iter().map(|directory| directory.join(&name));
    if let Some(path) = paths.find(|path| path.is_file()) {
        return Ok(Archive::File(path));
    }
    let advice = if matches!(architecture, "x86_64" | "aarch64") {
        let first = directories.first();
        let first = first.map_or(Path::new("$APEX_ARCHIVES"), PathBuf::as_path);
        format!(
            "{name} was not found; build it in apex's source with \
             `cargo xtask dist --target {architecture} --out {}`",
            first.display()
        )
    } else {
        format!(
            "there are archives for Linux on x86_64 and aarch64, but not for {system}; build \
             apex on that machine with `cargo xtask install`"
        )
    };
    match Installation::for_server(architecture, glibc) {
        Ok(installation) => Ok(Archive::Running(installation, advice)),
        Err(why) => Err(format!("{why}, and {advice}")),
    }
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

/// Returns the bytes to send.
pub(super) fn read(archive: &Archive, is_compressed: bool) -> Result<Vec<u8>, CliError> {
    let pack = |installation: &Installation| {
        let mut bytes = Vec::new();
        if is_compressed {
            let mut encoder = GzEncoder::new(&mut bytes, Compression::new(LEVEL));
            installation.pack(&mut encoder)?;
            encoder.finish()?;
        } else {
            installation.pack(&mut bytes)?;
        }
        Ok(bytes)
    };
    match archive {
        Archive::File(path) => read_file(path, is_compressed),
        Archive::Running(installation, _) => pack(installation).map_err(|error: io::Error| {
            CliError::Tool(format!(
                "cannot read this installation: {error}; install apex again"
            ))
        }),
    }
}

/// A damaged file is refused here, before the long upload.
fn read_file(path: &Path, stays_compressed: bool) -> Result<Vec<u8>, CliError> {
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
