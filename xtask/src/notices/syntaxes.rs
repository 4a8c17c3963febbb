//! The licences of the Sublime Text syntaxes in two-face.
//!
//! This reads the crate's data file, because calling the crate would make xtask build syntect.

use std::fs;
use std::path::Path;

use miniz_oxide::inflate::decompress_to_vec_zlib;

use super::notice::Text;
use crate::ChoreError;

pub(super) const PACKAGE: &str = "two-face";

/// Returns the licences that the package in `directory` lists for its syntaxes.
pub(super) fn texts(directory: &Path) -> Result<Vec<Text>, ChoreError> {
    let path = directory.join("generated/acknowledgements_full.bin");
    let failed = |reason: &str| {
        ChoreError::Licence(format!(
            "cannot read {}: {reason}; adapt xtask/src/notices/syntaxes.rs to this version",
            path.display()
        ))
    };
    let compressed = fs::read(&path).map_err(|error| failed(&error.to_string()))?;
    decode(&compressed).ok_or_else(|| failed("unknown format"))
}

/// Decodes two lists in compressed bincode: one for syntaxes, and one for themes that apex omits.
fn decode(compressed: &[u8]) -> Option<Vec<Text>> {
    let bytes = decompress_to_vec_zlib(compressed).ok()?;
    let mut rest = bytes.as_slice();
    let syntaxes = take_list(&mut rest)?;
    let _themes = take_list(&mut rest)?;
    rest.is_empty().then_some(syntaxes)
}

fn take_list(rest: &mut &[u8]) -> Option<Vec<Text>> {
    (0..take_length(rest)?).map(|_| take_text(rest)).collect()
}

fn take_text(rest: &mut &[u8]) -> Option<Text> {
    let _kind = rest.split_off(..size_of::<u32>())?;
    let body = take_string(rest)?;
    let origin = take_string(rest)?;
    Some(Text { origin, body })
}

fn take_string(rest: &mut &[u8]) -> Option<String> {
    let length = take_length(rest)?;
    String::from_utf8(rest.split_off(..length)?.to_vec()).ok()
}

fn take_length(rest: &mut &[u8]) -> Option<usize> {
    let bytes = rest.split_off(..size_of::<u64>())?.try_into().ok()?;
    u64::from_le_bytes(bytes).try_into().ok()
}
