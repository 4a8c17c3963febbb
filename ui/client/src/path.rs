//! Converts between the system's paths and apex's names, which escape bytes that are not
//! UTF-8.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::PathBuf;

use apex_replica::text::{Decoder, encode};

/// Returns the name for a path or an argument. Valid UTF-8 is kept as it is, so that a script can
/// pass back a name that it read from `--json` output.
pub fn name_of(path: impl AsRef<OsStr>) -> String {
    let mut name = String::new();
    for chunk in path.as_ref().as_bytes().utf8_chunks() {
        let mut decoder = Decoder::default();
        name.push_str(chunk.valid());
        name.push_str(&decoder.decode(chunk.invalid()));
        name.push_str(&decoder.finish());
    }
    name
}

/// Returns the path for a name.
pub fn path_of(name: &str) -> PathBuf {
    OsString::from_vec(encode(name)).into()
}
