//! The `history` interface.

use apex_core::protocol::request::{FileRequest, Request};
use apex_core::protocol::v2::extension::snapshots::{Interval, SnapshotRequest};
use apex_core::protocol::v2::extension::versions::{
    CONTENTS_LEN_MAX, LABEL_LEN_MAX, VersionRequest,
};
use apex_daemon::storage::files::name_of;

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
            HistoryAnswer::Done,
            VersionRequest::Store { path, reason },
        )
    }

    fn store_contents(&mut self, path: String, reason: String, bytes: Vec<u8>) -> Result<u64> {
        let path = writable(self, &path, &reason)?;
        if bytes.len() as u64 > CONTENTS_LEN_MAX {
            let message = format!("{path} is too large for the history");
            return Err(Code::Refused.error(message));
        }
        let contents = bytes.into();
        let request = VersionRequest::StoreContents {
            path,
            reason,
            contents,
        };
        ask(self, HistoryAnswer::Done, request)
    }

    fn mark(&mut self, directory: String, name: String) -> Result<u64> {
        let directory = writable(self, &directory, &name)?;
        ask(
            self,
            HistoryAnswer::Done,
            VersionRequest::Mark { directory, name },
        )
    }

    fn versions(&mut self, path: String) -> Result<u64> {
        let path = resolve(self, &path, Cap::ReadHistory)?;
        ask(self, HistoryAnswer::List, VersionRequest::List { path })
    }

    fn read(&mut self, path: String, id: u64) -> Result<u64> {
        let path = resolve(self, &path, Cap::ReadHistory)?;
        ask(self, HistoryAnswer::Text, VersionRequest::Read { path, id })
    }

    fn snapshot(&mut self, directory: String, name: String) -> Result<u64> {
        writable(self, &directory, &name)?;
        ask_snapshots(self, &directory, SnapshotRequest::Take(name))
    }

    fn snapshots(&mut self, directory: String) -> Result<u64> {
        ask_snapshots(self, &directory, SnapshotRequest::List)
    }

    fn changes(&mut self, during: wit::history::Interval) -> Result<u64> {
        let request = SnapshotRequest::Changes(interval(&during)?);
        ask_snapshots(self, &during.directory, request)
    }

    fn changed_texts(&mut self, during: wit::history::Interval, path: String) -> Result<u64> {
        resolve(
            self,
            &format!("{}/{path}", during.directory),
            Cap::ReadHistory,
        )?;
        let request = SnapshotRequest::Texts(interval(&during)?, path);
        ask_snapshots(self, &during.directory, request)
    }

    fn revert(
        &mut self,
        during: wit::history::Interval,
        path: String,
        is_forced: bool,
    ) -> Result<u64> {
        let file = resolve(self, &format!("{}/{path}", during.directory), Cap::WriteDir)?;
        self.check_buffer(Cap::Propose, &file)?;
        let request = SnapshotRequest::Revert {
            interval: interval(&during)?,
            path,
            is_forced,
        };
        ask_snapshots(self, &during.directory, request)
    }
}

fn interval(given: &wit::history::Interval) -> Result<Interval> {
    let len = given.first.len().max(given.last.len());
    check_limit(len, LABEL_LEN_MAX, "bytes in a reason or a mark")?;
    Ok(Interval {
        first: given.first.clone(),
        last: given.last.clone(),
    })
}

fn ask_snapshots(guest: &mut Guest, directory: &str, request: SnapshotRequest) -> Result<u64> {
    let directory = resolve(guest, directory, Cap::ReadHistory)?;
    let answer = match request {
        SnapshotRequest::Take(_) => HistoryAnswer::Summary,
        SnapshotRequest::List => HistoryAnswer::Names,
        SnapshotRequest::Changes(_) => HistoryAnswer::Changes,
        SnapshotRequest::Texts(..) => HistoryAnswer::Texts,
        SnapshotRequest::Revert { .. } => HistoryAnswer::Done,
    };
    let request = Request::File(FileRequest::Snapshot(directory, request));
    guest.ask(Pending::Snapshot(answer), request)
}

fn writable(guest: &mut Guest, path: &str, label: &str) -> Result<String> {
    check_limit(label.len(), LABEL_LEN_MAX, "bytes in a reason or a mark")?;
    resolve(guest, path, Cap::WriteHistory)
}

fn resolve(guest: &mut Guest, path: &str, cap: Cap) -> Result<String> {
    // This error says whether the user may still grant the permission.
    guest
        .identity
        .permissions
        .check_by(cap, "", |it| it.cap == cap)?;
    Ok(name_of(&files::permitted(guest, path, cap)?))
}

fn ask(guest: &mut Guest, answer: HistoryAnswer, request: VersionRequest) -> Result<u64> {
    guest.ask(Pending::History(answer), Request::Versions(request))
}
