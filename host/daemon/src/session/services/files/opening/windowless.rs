//! Loads files without a window, and deletes their buffers when no client needs them.
//!
//! The leader opens a window on any buffer that a proposal edits, so no edit is lost. It also has
//! the last word on an unload, and keeps a buffer that has a window or unsaved changes.
//!
//! Who holds a buffer is not journaled. After a restart, the buffers that were loaded here and are
//! still unused are orphans. They stay for as long as the previous clients may reconnect, because a
//! UI may have edits to them that the daemon has not received.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{AttachmentId, BufferId, Millis, ProposalId};
use apex_replica::limits::GRACE_UI_MS;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::WINDOWLESS;
use apex_replica::protocol::request::TypedFileRequest;
use apex_replica::protocol::typed::Opened;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::{buffers, windows};

use crate::channels::reply::Reply;
use crate::session::comparisons;
use crate::session::context::Context;
use crate::session::services::files::loading::Loader;
use crate::session::services::files::lookup::{self, Finder};
use crate::storage::files::paths;

const FILE_LEN_MAX: u64 = 64 << 20;
/// How many unloads are proposed at once, so that they never fill the queue of proposals.
const UNLOAD_COUNT_MAX: usize = 32;

/// A buffer is held, then released, then unloading.
#[derive(Debug, Default)]
pub(in crate::session) struct Windowless {
    /// Clients whose buffer is still loading, with the name that they asked for.
    waiting: Vec<(Reply, BufferId, String)>,
    held: BTreeMap<AttachmentId, BTreeSet<BufferId>>,
    pub(in crate::session) orphans: BTreeSet<BufferId>,
    /// When the orphans are released.
    pub(in crate::session) deadline: Option<Millis>,
    released: BTreeSet<BufferId>,
    unloading: BTreeMap<ProposalId, BufferId>,
}

impl Windowless {
    /// Keeps a buffer for a client, and answers when it has loaded.
    pub(super) fn hold(&mut self, client: Reply, id: BufferId, name: String) {
        self.held.entry(client.attachment).or_default().insert(id);
        self.waiting.push((client, id, name));
    }

    /// Releases one of a client's buffers, or all of them.
    pub(in crate::session) fn release(&mut self, client: AttachmentId, buffer: Option<BufferId>) {
        let Some(held) = self.held.get_mut(&client) else {
            return;
        };
        match buffer {
            Some(id) => self.released.extend(held.take(&id)),
            None => self.released.append(held),
        }
    }

    /// Keeps a buffer that is about to be shown.
    pub(super) fn cancel_release(&mut self, id: BufferId) {
        self.orphans.remove(&id);
        self.released.remove(&id);
    }

    pub(in crate::session) fn find_orphans(&mut self, ctx: &Context) {
        for (id, buffer) in ctx.state().buffers() {
            let is_unused = !buffer.is_unsaved() && ctx.state().windows_of(id).next().is_none();
            if is_unused && WINDOWLESS.get(buffer).is_some() {
                self.orphans.insert(id);
                self.deadline = Some(ctx.now().after(GRACE_UI_MS));
            }
        }
    }

    pub(in crate::session) fn tick(&mut self, now: Millis) {
        if self.deadline.take_if(|at| *at <= now).is_some() {
            self.released.append(&mut self.orphans);
        }
    }

    pub(super) fn is_unloading(&self, id: BufferId) -> bool {
        self.unloading.values().any(|buffer| *buffer == id)
    }

    /// Returns whether a decided proposal was an unload.
    pub(super) fn unloaded(&mut self, proposal: ProposalId) -> bool {
        self.unloading.remove(&proposal).is_some()
    }

    /// Answers the clients whose buffers have loaded, and unloads the released buffers. Returns the
    /// loads that must start again, because their buffer was deleted.
    pub(super) fn advance(&mut self, ctx: &mut Context, loader: &Loader) -> Vec<(Reply, String)> {
        let has_left = |client: &_, _: &mut _| ctx.authority.connection_of(*client).is_none();
        let left = self.held.extract_if(.., has_left);
        self.released.extend(left.flat_map(|(_, buffers)| buffers));
        let mut deleted = Vec::new();
        for (client, buffer, name) in std::mem::take(&mut self.waiting) {
            if loader.is_loading(buffer) || self.is_unloading(buffer) {
                self.waiting.push((client, buffer, name));
            } else if ctx.state().buffer(buffer).is_none() {
                deleted.push((client, name));
            } else if loader.is_incomplete(buffer) {
                self.release(client.attachment, Some(buffer));
                let message = format!("cannot load {name}: only part of it could be read");
                ctx.refuse(&client, ErrorCode::System, message);
            } else {
                let is_new = false;
                let answer = TypedFileRequest::load().encode(&Opened { buffer, is_new });
                ctx.answer(&client, answer);
            }
        }
        self.released.extend(comparisons::take_unused(ctx));
        self.unload_released(ctx, loader);
        deleted
    }

    fn unload_released(&mut self, ctx: &mut Context, loader: &Loader) {
        while self.unloading.len() < UNLOAD_COUNT_MAX {
            let is_loaded = |id: &BufferId| !loader.is_loading(*id);
            let Some(id) = self.released.extract_if(.., is_loaded).next() else {
                return;
            };
            if ctx.state().buffer(id).is_some()
                && windows::window_of_buffer(ctx.authority.node(), id).is_none()
                && self.held.values().all(|held| !held.contains(&id))
                && !self.orphans.contains(&id)
                && !comparisons::is_awaited(ctx, id)
                && !self.is_unloading(id)
            {
                let change = Change::Unload(id);
                self.unloading.insert(ctx.propose(vec![change]), id);
            }
        }
    }
}

/// Marks a new buffer, so that it can be recognised as an orphan.
pub(super) fn mark(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    let (key, value) = WINDOWLESS.entry("1");
    buffers::set_buffer(node, id, &key, Some(&value))
}

/// Checks that a name may be loaded. Blocks.
pub(super) fn check(finder: &Finder, name: &str) -> Result<(), ErrorMessage> {
    let path = paths::canonical(name);
    let (code, reason) = match path.metadata() {
        _ if !name.starts_with('/') => (ErrorCode::BadOp, "the path is not absolute".into()),
        _ if finder.protections.is_private(&path) => (ErrorCode::Denied, "it is private".into()),
        Ok(data) if !data.is_file() => (ErrorCode::NotFound, "it is not a regular file".into()),
        _ if lookup::named(&finder.state, name).is_some() => return Ok(()),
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
