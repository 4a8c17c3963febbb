//! The `history` interface.

use apex_core::protocol::request::Request;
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
