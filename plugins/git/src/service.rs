//! The service `git.status`, through which other tools get the status without running git.
//!
//! A call is about a buffer that is named after the work tree, such as `/src/app/+tree`. The status
//! is kept up to date until that buffer is closed, or a call fails. Each field ends with a NUL.
//!
//! - A request has the first field of the last answer, or an empty one. Then come the absolute
//!   paths that have appeared for the caller, because no watch reports a new ignored file.
//! - The answer waits until it differs from that one. It has a digest, and then the output of
//!   `git status --porcelain -z --no-renames --untracked-files=all --ignored=matching`.
//! - After [`ErrorKind::Unsupported`], it is of no use to call again.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use apex_sdk::{BufferId, Error, ErrorKind, Result, ServiceCall, files, services, session};

use crate::path::Path;
use crate::repository::Repository;
use crate::status::{Section, Status};

pub const NAME: &str = "status";
/// The limit of `services`.
const ANSWER_LEN_MAX: usize = 1 << 20;

/// A call that has yet to be answered.
pub struct Request {
    pub id: u64,
    pub at: Repository,
    pub buffer: BufferId,
    pub appeared: Vec<String>,
    known_digest: String,
}

impl Request {
    /// Runs with the caller's permissions, so it fails unless the caller may read the work tree.
    pub fn defer(call: &ServiceCall) -> Result<Self> {
        let unnamed = || Error::failed("this call needs a buffer that is named after a work tree");
        let buffer = session::buffer(call.buffer.ok_or_else(unnamed)?)?;
        let (root, _) = buffer.name.rsplit_once('/').ok_or_else(unnamed)?;
        // A file's buffer needs its watch of the repository for the marks.
        if buffer.is_file() || files::kind(&format!("{root}/.git"))? == 0 {
            return Err(unnamed());
        }

        let mut fields = call.request.split_terminator('\0').map(String::from);
        Ok(Self {
            id: services::defer()?,
            at: Repository { root: root.into() },
            buffer: buffer.id,
            known_digest: fields.next().unwrap_or_default(),
            appeared: fields.collect(),
        })
    }

    pub fn knows(&self, answer: &str) -> bool {
        answer.split('\0').next() == Some(&self.known_digest)
    }

    pub fn reply(self, answer: Result<&str, &Error>) {
        // A caller that has stopped waiting calls again if it still cares.
        services::reply(self.id, answer).ok();
    }
}

pub fn answer(status: &Status) -> Result<String> {
    let Some(ignored) = &status.ignored else {
        return Err(refusal("git does not list all untracked and ignored files"));
    };

    let mut text = String::new();
    let ignored = ignored.iter().map(|path| (path, ['!'; 2]));
    for (Path(path), [staged, changed]) in codes(status).into_iter().chain(ignored) {
        text += &format!("{staged}{changed} {}\0", String::from_utf8_lossy(path));
    }

    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    let answer = format!("{:x}\0{text}", hasher.finish());
    if answer.len() > ANSWER_LEN_MAX {
        return Err(refusal("the status is too long"));
    }
    Ok(answer)
}

pub fn refusal(reason: &str) -> Error {
    Error::new(ErrorKind::Unsupported, reason)
}

/// Returns each path with git's letters for the index and the work tree. All conflicts are `UU`.
fn codes(status: &Status) -> Vec<(&Path, [char; 2])> {
    let mut tracked = BTreeMap::new();
    let mut untracked = Vec::new();
    for item in &status.items {
        let mut set = |path, column: usize, letter| {
            tracked.entry(path).or_insert([' '; 2])[column] = letter;
        };
        let column = usize::from(item.section == Section::Changed);
        match (item.section, &item.origin) {
            (Section::Untracked, _) => untracked.push((&item.path, ['?'; 2])),
            (Section::Conflicts, _) => {
                set(&item.path, 0, 'U');
                set(&item.path, 1, 'U');
            }
            (Section::Staged | Section::Changed, Some(origin)) => {
                set(origin, column, 'D');
                set(&item.path, column, 'A');
            }
            (Section::Staged | Section::Changed, None) => set(&item.path, column, item.letter),
        }
    }
    tracked.into_iter().chain(untracked).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_has_gits_short_format_without_renames() {
        let status = Status::parse(
            b"2 RM N... 100644 100644 100644 a b R90 new name\0old\0\
              1 .D N... 100644 100644 000000 c c gone\0\
              u AA N... 000000 100644 100644 100644 0 b c both\0? old\0! out/\0",
        );
        let answer = answer(&status).unwrap();
        let (_, records) = answer.split_once('\0').unwrap();
        let expected = "UU both\0 D gone\0AM new name\0D  old\0?? old\0!! out/\0";
        assert_eq!(records, expected);
    }
}
