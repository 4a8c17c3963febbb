//! The `history` interface.

use std::path::Path;

use apex_daemon::storage::files::name_of;
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::{OnConflict, Reversal, TimelineRequest};
use apex_replica::protocol::typed::{AnswerCodec, Typed};
use apex_replica::protocol::versions::{LABEL_LEN_MAX, VersionRequest};
use apex_replica::stored::history::{CONTENTS_LEN_MAX, Period};

use super::files;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::{Code, Result, check_limit, wit};
use crate::runtime::guest::Guest;
use crate::runtime::requests::{HistoryAnswer, Pending};

impl wit::history::Host for Guest {
    fn store(&mut self, path: String, reason: String) -> Result<u64> {
        let path = writable(self, &path, &reason)?;
        ask(
            self,
            |_| HistoryAnswer::Done,
            VersionRequest::store(path, reason),
        )
    }

    fn store_contents(&mut self, path: String, reason: String, bytes: Vec<u8>) -> Result<u64> {
        let path = writable(self, &path, &reason)?;
        if bytes.len() as u64 > CONTENTS_LEN_MAX {
            let message = format!("{path} is too large for the history");
            return Err(Code::Refused.error(message));
        }
        let request = VersionRequest::store_contents(path, reason, bytes.into());
        ask(self, |_| HistoryAnswer::Done, request)
    }

    fn mark(&mut self, directory: String, name: String) -> Result<u64> {
        let directory = writable(self, &directory, &name)?;
        ask(
            self,
            |_| HistoryAnswer::Done,
            VersionRequest::mark(directory, name),
        )
    }

    fn versions(&mut self, path: String) -> Result<u64> {
        let path = resolve(self, &path, Cap::ReadHistory)?;
        ask(self, HistoryAnswer::List, VersionRequest::list(path))
    }

    fn read(&mut self, path: String, id: u64) -> Result<u64> {
        let path = resolve(self, &path, Cap::ReadHistory)?;
        ask(self, HistoryAnswer::Text, VersionRequest::read(path, id))
    }

    fn snapshot(&mut self, directory: String, name: String) -> Result<u64> {
        writable(self, &directory, &name)?;
        ask_snapshots(
            self,
            &directory,
            HistoryAnswer::Summary,
            TimelineRequest::mark(name),
        )
    }

    fn snapshots(&mut self, directory: String) -> Result<u64> {
        ask_snapshots(
            self,
            &directory,
            HistoryAnswer::Names,
            TimelineRequest::names(),
        )
    }

    fn changes(&mut self, during: wit::history::Interval) -> Result<u64> {
        let request = TimelineRequest::changes(interval(&during)?);
        ask_snapshots(self, &during.directory, HistoryAnswer::Changes, request)
    }

    fn changed_texts(&mut self, during: wit::history::Interval, path: String) -> Result<u64> {
        resolve(
            self,
            &format!("{}/{path}", during.directory),
            Cap::ReadHistory,
        )?;
        let request = TimelineRequest::texts(interval(&during)?, path);
        ask_snapshots(self, &during.directory, HistoryAnswer::Texts, request)
    }

    fn revert(
        &mut self,
        during: wit::history::Interval,
        path: String,
        is_forced: bool,
    ) -> Result<u64> {
        let file = resolve(self, &format!("{}/{path}", during.directory), Cap::WriteDir)?;
        self.check_buffer(Cap::Propose, &file)?;
        if Path::new(&file).is_dir() {
            // It stands for everything in it.
            check_buffers_under(self, &file)?;
        }
        let request = TimelineRequest::take_back(Reversal {
            paths: vec![path],
            on_conflict: if is_forced {
                OnConflict::Overwrite
            } else {
                OnConflict::Skip
            },
            ..Reversal::of(interval(&during)?)
        });
        ask_snapshots(self, &during.directory, HistoryAnswer::Reverted, request)
    }
}

fn interval(given: &wit::history::Interval) -> Result<Period> {
    let len = given.first.len().max(given.last.len());
    check_limit(len, LABEL_LEN_MAX, "bytes in a reason or a mark")?;
    Ok(Period::Marks(given.first.clone(), given.last.clone()))
}

pub(super) fn ask_snapshots<T>(
    guest: &mut Guest,
    directory: &str,
    answer: fn(AnswerCodec<T>) -> HistoryAnswer,
    typed: Typed<TimelineRequest, T>,
) -> Result<u64> {
    let directory = resolve(guest, directory, Cap::ReadHistory)?;
    guest.ask(
        Pending::Snapshot(answer(typed.codec)),
        Request::File(FileRequest::Timeline(directory, typed.request)),
    )
}

/// Checks that a tool may edit any file in a directory, by a name that only a wildcard can match.
pub(super) fn check_buffers_under(guest: &mut Guest, directory: &str) -> Result {
    guest.check_buffer(Cap::Propose, &format!("{directory}/any directory/any file"))
}

fn writable(guest: &mut Guest, path: &str, label: &str) -> Result<String> {
    check_limit(label.len(), LABEL_LEN_MAX, "bytes in a reason or a mark")?;
    resolve(guest, path, Cap::WriteHistory)
}

pub(super) fn resolve(guest: &mut Guest, path: &str, cap: Cap) -> Result<String> {
    // This error says whether the user may still grant the permission.
    guest
        .identity
        .permissions
        .check_by(cap, "", |it| it.cap == cap)?;
    Ok(name_of(&files::permitted(guest, path, cap)?))
}

fn ask<T>(
    guest: &mut Guest,
    answer: fn(AnswerCodec<T>) -> HistoryAnswer,
    typed: Typed<VersionRequest, T>,
) -> Result<u64> {
    guest.ask(
        Pending::History(answer(typed.codec)),
        Request::Versions(typed.request),
    )
}
