//! Reads a few lines of a file for a picker's preview, without creating a buffer.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _};
use std::path::Path;

use apex_replica::model::state::State;
use apex_replica::protocol::overlay::{PREVIEW_LINE_COUNT_MAX, PREVIEW_LINE_LEN_MAX};
use apex_replica::protocol::request::TypedFileRequest;
use apex_replica::protocol::typed::Lines;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};

use crate::project::protection::{Protection, Protections};
use crate::storage::files::path_of;

/// How far into a file a preview can reach, in bytes.
const READ_LEN_MAX: u64 = 64 << 20;

pub(super) fn read(state: &State, name: &str, skip: u32) -> Result<Answer, ErrorMessage> {
    let path = path_of(name);
    if Protections::of(state).of_file(&path) == Some(Protection::Private) {
        let message = "no preview: the file is private";
        return Err(ErrorMessage::new(ErrorCode::Denied, message));
    }

    let lines = lines(&path, skip)
        .map_err(|error| ErrorMessage::new(ErrorCode::NotFound, format!("no preview: {error}")))?;
    TypedFileRequest::preview().encode(&Lines(lines))
}

fn lines(path: &Path, skip: u32) -> io::Result<Vec<String>> {
    // Opening a pipe or a device could block.
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    let mut reader = BufReader::new(File::open(path)?.take(READ_LEN_MAX));
    if reader.fill_buf()?.contains(&0) {
        return Err(io::Error::other("not a UTF-8 text file"));
    }
    for _ in 0..skip {
        if reader.skip_until(b'\n')? == 0 {
            return Err(io::Error::other(
                "the line is not in the first 64 MiB of the file",
            ));
        }
    }
    let shorten = |line: Vec<u8>| {
        String::from_utf8_lossy(&line[..line.len().min(PREVIEW_LINE_LEN_MAX)]).into_owned()
    };
    let lines = reader.split(b'\n').take(PREVIEW_LINE_COUNT_MAX as usize);
    lines.map(|line| line.map(shorten)).collect()
}
