//! Reads the lines of a file as a search reports them.

use std::ops::Range;

use apex_sdk::{Error, LineMatch, Result, files, session};

/// The most characters of a buffer that are read whole. `files::read` has that limit in bytes.
const TEXT_LEN_MAX: u64 = 8 << 20;

/// Returns a file's text with its unsaved changes.
pub fn current_text(path: &str) -> Result<String> {
    match session::buffers()
        .iter()
        .find(|it| it.name == path && it.is_modified())
    {
        Some(buffer) if buffer.length > TEXT_LEN_MAX => {
            Err(Error::failed(format!("{path} is too large to preview")))
        }
        Some(buffer) => buffer.text(),
        None => files::read(path),
    }
}

/// Returns the bytes of a line without its ending or a byte order mark. Lines count from 0.
pub fn content(line: &str, number: u64) -> Range<usize> {
    const BOM: &str = "\u{feff}";
    let start = if number == 0 && line.starts_with(BOM) {
        BOM.len()
    } else {
        0
    };
    let line = line.trim_end_matches('\n');
    start..line.strip_suffix('\r').unwrap_or(line).len()
}

/// Returns the characters of a text that some bytes of a found line have become. If lines have come
/// or gone since the search, the nearest equal one counts.
pub fn locate(text: &str, found: &LineMatch, bytes: Range<usize>) -> Option<Range<usize>> {
    let mut start = 0;
    let equal = (0..)
        .zip(text.split_inclusive('\n'))
        .filter_map(|(number, line)| {
            let own = content(line, number);
            let own_start = start + own.start;
            start += line.len();
            (line[own] == found.text).then_some((number, own_start))
        });
    let (_, start) = equal.min_by_key(|(number, _)| number.abs_diff(found.line))?;

    let position = |byte| text[..start + byte].chars().count();
    Some(position(bytes.start)..position(bytes.end))
}

/// Gives new text the ending of the line that it replaces, or else of the previous line.
pub fn with_endings(text: &str, line: &str, previous: &str) -> String {
    let model = if line.ends_with('\n') { line } else { previous };
    text.replace(
        '\n',
        if model.ends_with("\r\n") {
            "\r\n"
        } else {
            "\n"
        },
    )
}
