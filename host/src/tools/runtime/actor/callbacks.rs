//! Delivers the session's responses and other queued callbacks to the instance.

use apex_core::ids::{BufferId, RequestId};
use apex_core::model::entry::BufferKind;
use apex_core::protocol::v2::{Answer, ErrorMessage};

use super::{Actor, End, Life};
use crate::storage::files::path_of;
use crate::tools::packages::manifest::Cap;
use crate::tools::runtime::bindings::wit::editor::Host as _;
use crate::tools::runtime::bindings::wit::files;
use crate::tools::runtime::callbacks::Callback;
use crate::tools::runtime::deferred::Action;
use crate::tools::runtime::guest::Guest;
use crate::tools::runtime::requests::Pending;

impl Actor {
    pub(super) async fn take_response(
        &mut self,
        life: &mut Life,
        request: RequestId,
        answer: Result<Answer, ErrorMessage>,
    ) -> Result<(), End> {
        let requests = &mut life.instance.guest().requests;
        match requests.replied(request, answer) {
            // Otherwise a hook could propose the same fix again while its first is undecided.
            Some(callback @ Callback::BeforePut { .. }) => {
                let queue = requests.callbacks();
                self.desk.defer(Action::new(move || {
                    tokio::spawn(async move { drop(queue.send(callback).await) });
                }));
                Ok(())
            }
            Some(Callback::Finished(id, Err(mut error)))
                if matches!(requests.pending.get(&id), Some(Pending::Command)) =>
            {
                if self.names_unreadable_file(&error.message) {
                    error.message =
                        "the command failed for a file that the tool cannot read".into();
                }
                self.call_back(life, Callback::Finished(id, Err(error)))
                    .await
            }
            Some(callback) => self.call_back(life, callback).await,
            None => Ok(()),
        }
    }

    pub(super) async fn call_back(
        &mut self,
        life: &mut Life,
        callback: Callback,
    ) -> Result<(), End> {
        let callback = recheck_watch(life.instance.guest(), callback);
        if self.part.rights.is_revoked() || !life.instance.guest().requests.accept(&callback) {
            return Ok(());
        }
        self.enter(life);
        if let Callback::BeforePut {
            put,
            buffer,
            version,
        } = callback
        {
            if !self.may_hook(buffer, version) || life.instance.callback(&callback).await? {
                life.instance.guest().continue_put(put);
            }
        } else {
            life.instance.callback(&callback).await?;
        }
        self.carry_out(life).await
    }

    /// Built-in commands word their errors for the user, and `Putall` or `Undo` can name any file.
    fn names_unreadable_file(&self, message: &str) -> bool {
        // The tool's own replica lacks the private buffers.
        self.identity.port.state().is_none_or(|state| {
            state.buffers().any(|(id, buffer)| {
                let name = buffer.name();
                let is_named = buffer.kind() == BufferKind::File
                    && !name.is_empty()
                    && (message.contains(name)
                        || message.contains(&*path_of(name).to_string_lossy()));
                let check = || self.part.rights.check_buffer(Cap::Follow, id, name);
                is_named && (buffer.is_private() || check().is_err())
            })
        })
    }

    fn may_hook(&self, buffer: u64, version: u64) -> bool {
        self.seen
            .buffer(BufferId::new(buffer))
            .is_some_and(|buffer| {
                let subject = format!("buffer:{}", buffer.name());
                let has = |cap| self.part.rights.check(cap, &subject).is_ok();
                buffer.version().raw() == version && has(Cap::Follow) && has(Cap::Propose)
            })
    }
}

/// Ends a watch whose directory the tool may no longer read.
fn recheck_watch(guest: &mut Guest, callback: Callback) -> Callback {
    let Callback::Changed(id, _) = callback else {
        return callback;
    };
    let Some(Pending::Scan(scan)) = guest.requests.pending.get(&id) else {
        return callback;
    };
    let directory = scan.directory.clone();
    files::Host::kind(guest, directory)
        .map_or_else(|why| Callback::Finished(id, Err(why)), |_| callback)
}
