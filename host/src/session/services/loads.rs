//! Loads files without a window, and deletes their buffers when no client needs them.
//!
//! The leader opens a window on any buffer that a proposal edits, so no edit is lost.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{AttachmentId, BufferId};
use apex_core::model::proposal::Change;
use apex_core::model::state::State;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;

use crate::project::buffers::Buffers;
use crate::session::open::Opener;
use crate::session::{OnDecided, Session, lookup};
use crate::storage::files::paths;

const FILE_LEN_MAX: u64 = 64 << 20;
/// How many unloads are proposed at once, so that they never fill the queue of proposals.
const UNLOAD_COUNT_MAX: usize = 32;

#[derive(Debug)]
struct Waiting {
    client: Asker,
    buffer: BufferId,
    name: String,
}

#[derive(Debug, Default)]
pub(in crate::session) struct Loads {
    waiting: Vec<Waiting>,
    held: BTreeMap<AttachmentId, BTreeSet<BufferId>>,
    released: BTreeSet<BufferId>,
    unloading: BTreeSet<BufferId>,
}

impl Loads {
    /// Records that a requested file has a buffer, which may still be loading.
    pub(in crate::session) fn opened(&mut self, client: Asker, buffer: BufferId, name: String) {
        self.held
            .entry(client.attachment)
            .or_default()
            .insert(buffer);
        self.waiting.push(Waiting {
            client,
            buffer,
            name,
        });
    }

    /// Releases one of a client's buffers, or all of them.
    pub(super) fn release(&mut self, client: AttachmentId, buffer: Option<BufferId>) {
        if let Some(held) = self.held.get_mut(&client) {
            self.released
                .extend(held.extract_if(.., |id| buffer.is_none_or(|buffer| buffer == *id)));
        }
    }

    pub(in crate::session) fn unloaded(&mut self, buffer: BufferId) {
        self.unloading.remove(&buffer);
    }
}

/// Replies with the buffer of an absolute name once its whole text is there.
pub(in crate::session) fn load(session: &mut Session, client: Asker, name: String) {
    let state = session.authority.node().state().clone();
    session.background.run(
        move || check(&state, &name).map(|()| name),
        move |session, result| match result {
            Ok(name) => session.open(Opener::Load(client, name.clone()), "/", &name),
            Err(error) => session.answer(client, Err(error)),
        },
    );
}

fn check(state: &State, name: &str) -> Result<(), ErrorMessage> {
    let path = paths::canonical(name);
    let (code, reason) = match path.metadata() {
        _ if !name.starts_with('/') => (ErrorCode::BadOp, "the path is not absolute".into()),
        _ if Buffers::of(state, |_| false).is_private(&path) => {
            (ErrorCode::Denied, "it is private".into())
        }
        Ok(data) if !data.is_file() => (ErrorCode::NotFound, "it is not a regular file".into()),
        _ if lookup::named(state, name).is_some() => return Ok(()),
        Ok(data) if data.len() > FILE_LEN_MAX => {
            (ErrorCode::Limit, "it is larger than 64 MiB".into())
        }
        Ok(_) => return Ok(()),
        Err(error) => (ErrorCode::NotFound, error.to_string()),
    };
    Err(ErrorMessage::new(
        code,
        format!("cannot load {name}: {reason}"),
    ))
}

pub(super) fn advance(session: &mut Session) {
    let loads = &mut session.services.loads;
    let gone = loads.held.extract_if(.., |client, _| {
        session.authority.connection_of(*client).is_none()
    });
    loads.released.extend(gone.flat_map(|(_, buffers)| buffers));
    let is_ready = |waiting: &mut Waiting| {
        !session.opens.is_loading(waiting.buffer) && !loads.unloading.contains(&waiting.buffer)
    };
    let ready: Vec<_> = loads.waiting.extract_if(.., is_ready).collect();
    for Waiting {
        client,
        buffer,
        name,
    } in ready
    {
        if session.authority.node().state().buffer(buffer).is_none() {
            load(session, client, name);
        } else if session.incomplete.contains(&buffer) {
            session
                .services
                .loads
                .release(client.attachment, Some(buffer));
            let message = format!("cannot load {name}: only part of it could be read");
            session.answer(client, Err(ErrorMessage::new(ErrorCode::System, message)));
        } else {
            session.answer(
                client,
                Ok(Answer::Opened {
                    buffer,
                    is_new: false,
                }),
            );
        }
    }
    unload_released(session);
}

fn unload_released(session: &mut Session) {
    while session.services.loads.unloading.len() < UNLOAD_COUNT_MAX {
        let (loads, node) = (&mut session.services.loads, session.authority.node());
        let Some(id) = loads
            .released
            .extract_if(.., |id| !session.opens.is_loading(*id))
            .next()
        else {
            return;
        };
        if let Some(buffer) = node.state().buffer(id)
            && node.window_of_buffer(id).is_none()
            && loads.held.values().all(|held| !held.contains(&id))
            && loads.unloading.insert(id)
        {
            let change = Change::unload(id, buffer.version());
            session.propose(vec![change], OnDecided::Unload(id));
        }
    }
}
