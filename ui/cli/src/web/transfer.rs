//! `apex web transfer`: reads and writes files for a page, whose side is `transfer-link.ts`.
//!
//! Each request and reply is a line of JSON, and some are followed by bytes. A failure is the last
//! reply, so that the rest of a file is never taken for requests.

use std::fs::File;
use std::io::{self, BufRead, Read, Write};
use std::path::{Path, PathBuf};

use apex_client::path::{name_of, path_of};
use apex_ui_model::browser::FilePlace;
use serde::{Deserialize, Serialize};

use super::recording::Recording;
use super::upload::Upload;
use crate::ask::Context;

/// Separates the replies from whatever a login shell has printed.
const GREETING: &[u8] = b"\napex-transfer 1\n";
const REQUEST_LEN_MAX: u64 = 64 << 10;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
enum Request {
    /// Resolves a place: a path, and the rows of a panel that lead down from it.
    Find {
        path: String,
        rows: Vec<String>,
    },
    Read(String),
    Create(String),
    Replace(String),
    /// Adds this many bytes to the upload.
    Write(u64),
    Commit,
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "camelCase")]
enum Reply {
    Done,
    /// `directory` is the path itself, or the directory of a file.
    Found {
        path: String,
        directory: String,
    },
    /// This many bytes follow.
    Contents {
        len: u64,
    },
    Exists {
        /// Why the history could not keep the file.
        #[serde(skip_serializing_if = "Option::is_none")]
        unkept: Option<String>,
    },
    Failed {
        reason: String,
    },
}

pub(super) async fn serve(
    context: &Context,
    input: impl BufRead,
    mut output: impl Write,
) -> io::Result<()> {
    output.write_all(GREETING)?;
    let mut requests = Requests {
        input,
        upload: None,
        recording: Recording::new(context),
    };
    loop {
        output.flush()?;
        let (reply, contents) = requests.answer_next().await.unwrap_or_else(|error| {
            let reason = error.to_string();
            (Reply::Failed { reason }, None)
        });
        writeln!(output, "{}", serde_json::to_string(&reply)?)?;
        match (reply, contents) {
            (Reply::Failed { .. }, _) => {
                requests.upload = None;
                requests.recording.end().await;
                return output.flush();
            }
            (Reply::Contents { len }, Some(file)) => copy_exactly(file, &mut output, len)?,
            _ => {}
        }
    }
}

struct Requests<'a, R> {
    input: R,
    upload: Option<Upload>,
    recording: Recording<'a>,
}

impl<R: BufRead> Requests<'_, R> {
    /// Returns the reply, and the file that follows it.
    async fn answer_next(&mut self) -> io::Result<(Reply, Option<File>)> {
        let mut line = String::new();
        (&mut self.input)
            .take(REQUEST_LEN_MAX)
            .read_line(&mut line)?;
        let no_upload = || io::Error::other("no upload has started");
        match serde_json::from_str(&line)? {
            Request::Find { path, rows } => return Ok((find(path_of(&path), &rows)?, None)),
            Request::Read(path) => {
                let file = open(&path_of(&path))?;
                let len = file.metadata()?.len();
                return Ok((Reply::Contents { len }, Some(file)));
            }
            Request::Create(path) => {
                let path = path_of(&path);
                let unkept = self.recording.begin(&path).await;
                if path.symlink_metadata().is_ok() {
                    self.recording.end().await;
                    return Ok((Reply::Exists { unkept }, None));
                }
                self.upload = Some(Upload::new(path)?);
            }
            Request::Replace(path) => {
                self.recording.begin(&path_of(&path)).await;
                self.upload = Some(Upload::replacing(&path_of(&path))?);
            }
            Request::Write(len) => {
                let upload = self.upload.as_ref().ok_or_else(no_upload)?;
                copy_exactly(&mut self.input, &upload.file, len)?;
            }
            Request::Commit => {
                self.upload.take().ok_or_else(no_upload)?.commit()?;
                self.recording.end().await;
            }
        }
        Ok((Reply::Done, None))
    }
}

fn find(mut path: PathBuf, rows: &[String]) -> io::Result<Reply> {
    for row in rows {
        let tail = row.char_indices().rev().take(FilePlace::MARK_COUNT_MAX);
        let marks = tail.filter(|(at, c)| *at > 0 && matches!(c, ' ' | '@'));
        let ends = [row.len()].into_iter().chain(marks.map(|(at, _)| at));
        let found = ends
            .map(|end| path.join(path_of(&row[..end])))
            .find(|it| it.exists());
        path = found.ok_or_else(|| io::Error::other("there is no file in this row"))?;
    }
    let is_file = !rows.is_empty() && !path.is_dir();
    let directory = path.parent().filter(|_| is_file).unwrap_or(&path);
    Ok(Reply::Found {
        directory: name_of(directory),
        path: name_of(&path),
    })
}

fn open(path: &Path) -> io::Result<File> {
    match path.metadata()? {
        it if it.is_file() => File::open(path),
        it if it.is_dir() => Err(io::Error::other("it is a directory; make an archive first")),
        _ => Err(io::Error::other("it is not a regular file")),
    }
}

fn copy_exactly(from: impl Read, mut to: impl Write, len: u64) -> io::Result<()> {
    if io::copy(&mut from.take(len), &mut to)? < len {
        return Err(io::Error::other("the file ended early; try again"));
    }
    Ok(())
}
