//! Reads files into new buffers piece by piece, so a large file is on screen after its first piece.
//!
//! The daemon leads a buffer while it loads. If loading stops early, the buffer is incomplete, and
//! cannot overwrite its file until it is reloaded.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use apex_commands::exec::path::directory_of;
use apex_replica::ids::{BufferId, Shard, Version};
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, SaveCause, Saved};
use apex_replica::model::format::{EOL, EolCounts};
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::buffers;
use apex_replica::replica::node::NodeError;
use tokio::sync::oneshot;

use super::errors;
use crate::channels::reply::Peer;
use crate::config::{LOAD_AHEAD_LEN, LOAD_PACE_MS};
use crate::mailbox::Mailbox;
use crate::session::context::Context;
use crate::storage::disk::DiskError;
use crate::storage::files::decoding::TextFile;
use crate::storage::files::known::KnownFiles;
use crate::storage::files::{Known, Loaded};
use crate::tasks;

/// A content that no version has. Saving it leaves a buffer modified, whatever is undone.
pub(super) const NO_CONTENT: Version = Version::new(u64::MAX);

const INCOMPLETE: &str =
    "the buffer holds only its first part and cannot overwrite the file; `Get` reads the rest";

/// Lets the reader continue. If it is dropped, the reader stops.
type Permit = oneshot::Sender<()>;

#[derive(Debug)]
pub(super) struct Event {
    pub(super) buffer: BufferId,
    pub(super) step: Step,
}

#[derive(Debug)]
pub(super) enum Step {
    Piece(String, Permit),
    End(Result<Loaded, DiskError>),
}

#[derive(Debug)]
pub(super) struct Loader {
    mailbox: Mailbox<Event>,
    known: KnownFiles,
    running: BTreeMap<BufferId, Load>,
    incomplete: BTreeSet<BufferId>,
    /// A load can fail before the command that started it has subscribed to errors.
    errors: BTreeMap<BufferId, ErrorMessage>,
}

#[derive(Debug, Default)]
struct Load {
    path: String,
    /// The buffer's version after the last piece. Any other version means that it was edited.
    version: Version,
    is_edited: bool,
    endings: EolCounts,
}

impl Loader {
    pub(super) const fn new(mailbox: Mailbox<Event>, known: KnownFiles) -> Self {
        Self {
            mailbox,
            known,
            running: BTreeMap::new(),
            incomplete: BTreeSet::new(),
            errors: BTreeMap::new(),
        }
    }

    pub(super) fn is_loading(&self, id: BufferId) -> bool {
        self.running.contains_key(&id)
    }

    pub(super) fn awaits_first_piece(&self, id: BufferId) -> bool {
        let load = self.running.get(&id);
        load.is_some_and(|load| load.version == Version::default())
    }

    pub(super) fn is_incomplete(&self, id: BufferId) -> bool {
        self.incomplete.contains(&id)
    }

    pub(super) fn set_complete(&mut self, id: BufferId) {
        self.incomplete.remove(&id);
    }

    pub(super) fn error(&self, id: BufferId) -> Option<&ErrorMessage> {
        self.errors.get(&id)
    }

    /// Finds the loads that the previous daemon did not finish. Their buffers have a text that was
    /// neither typed nor read to its end.
    pub(super) fn find_incomplete(&mut self, state: &State) {
        let incomplete = state.buffers().filter(|(_, buffer)| {
            buffer.kind() == BufferKind::File
                && buffer.saved().is_none()
                && buffer.undo_group().is_none()
                && buffer.text().len() > buffer.text().content_start()
        });
        self.incomplete.extend(incomplete.map(|(id, _)| id));
    }

    pub(super) fn report_incomplete(&self, ctx: &mut Context, except: &BTreeSet<BufferId>) {
        for id in self.incomplete.difference(except) {
            if let Some(name) = ctx.state().buffer(*id).map(|it| it.name().to_owned()) {
                let line = format!("the daemon stopped while loading {name}; {INCOMPLETE}");
                ctx.report_error(directory_of(name.trim_end_matches('/')), &line);
            }
        }
    }

    /// Starts reading a file into an empty buffer.
    pub(super) fn start(&mut self, ctx: &mut Context, id: BufferId, path: String, file: TextFile) {
        ctx.authority.begin_load(Shard::Buffer(id));
        self.running.entry(id).or_default().path = path;
        let mailbox = self.mailbox.clone();
        tasks::spawn_blocking(move || {
            let post = |step| mailbox.post(Event { buffer: id, step });
            let result = file.read(|text| {
                let (permit, permitted) = oneshot::channel();
                post(Step::Piece(text, permit)) && permitted.blocking_recv().is_ok()
            });
            // There is no result if the buffer or the session is gone.
            if let Some(result) = result.transpose() {
                post(Step::End(result));
            }
        });
    }

    /// Puts a file that has been read already into an empty buffer.
    pub(super) fn fill(
        &mut self,
        ctx: &mut Context,
        id: BufferId,
        path: String,
        pieces: Vec<String>,
        loaded: Loaded,
    ) -> Result<(), NodeError> {
        let mut load = Load {
            path,
            ..Load::default()
        };
        for text in pieces {
            load.append(ctx, id, text)?;
        }
        self.finish(ctx, id, &load, Ok(loaded), |_| {});
        Ok(())
    }

    /// Continues a load. Calls `announce` while the daemon still leads the buffer, unless the
    /// buffer is gone, which ends the load.
    pub(super) fn event(
        &mut self,
        ctx: &mut Context,
        Event { buffer: id, step }: Event,
        announce: impl FnOnce(&mut Context),
    ) {
        let Some(mut load) = self.running.remove(&id) else {
            return;
        };
        match step {
            Step::Piece(text, permit) => {
                if load.append(ctx, id, text).is_err() {
                    return ctx.authority.end_load(Shard::Buffer(id));
                }
                self.running.insert(id, load);
                ctx.settle();
                announce(ctx);
                pace(ctx, permit);
            }
            Step::End(result) => self.finish(ctx, id, &load, result, announce),
        }
    }

    /// Records the result of a load, and hands the buffer to the leading UI.
    fn finish(
        &mut self,
        ctx: &mut Context,
        id: BufferId,
        load: &Load,
        result: Result<Loaded, DiskError>,
        announce: impl FnOnce(&mut Context),
    ) {
        let Some(buffer) = ctx.state().buffer(id) else {
            return ctx.authority.end_load(Shard::Buffer(id));
        };
        match result {
            Ok(Loaded { digest, stamp }) => {
                let stamp = Some(stamp);
                self.known
                    .insert(id, load.path.clone(), Known { digest, stamp });
                let version = buffer.version();
                let is_edited = load.is_edited || version != load.version;
                let op = BufferOp::Saved(Saved {
                    version,
                    content: if is_edited {
                        NO_CONTENT
                    } else {
                        buffer.content()
                    },
                    digest,
                    path: load.path.clone(),
                    cause: SaveCause::Load,
                });
                if let Err(error) = ctx.authority.node_mut().append_buffer(id, op) {
                    tracing::error!(session = ctx.label(), "{}: {error}", load.path);
                }
            }
            Err(error) => {
                let line = format!("{error}; {INCOMPLETE}");
                ctx.report_error(directory_of(&load.path), &line);
                self.incomplete.insert(id);
                self.errors
                    .insert(id, ErrorMessage::new(ErrorCode::System, line));
            }
        }
        announce(ctx);
        ctx.authority.end_load(Shard::Buffer(id));
        ctx.settle();
        if let Some(error) = self.errors.get(&id) {
            errors::publish(ctx, id, error);
        }
    }
}

impl Load {
    fn append(&mut self, ctx: &mut Context, id: BufferId, text: String) -> Result<(), NodeError> {
        let node = ctx.authority.node_mut();
        let buffer = node.state().buffer(id);
        let buffer = buffer.ok_or(NodeError::Missing("the buffer"))?;
        self.is_edited |= buffer.version() != self.version;
        self.endings.add(&text);
        let eol = self.endings.majority();
        if let Some(eol) = eol.filter(|eol| eol.setting() != buffer.setting(EOL)) {
            // If this fails, so does the append below.
            let _ = buffers::set_buffer(node, id, EOL, eol.setting()).is_ok();
        }
        node.append_buffer(id, BufferOp::Load { text })?;
        let version = node.state().buffer(id).map(Buffer::version);
        self.version = version.unwrap_or_default();
        Ok(())
    }
}

/// Returns the longest start of a text that fits in one entry.
pub(in crate::session) fn first_piece(text: &str) -> &str {
    &text[..text.floor_char_boundary(limits::PIECE_LEN_MAX)]
}

/// Lets the next piece come when the followers' queues are short, because typing is echoed after
/// the pieces in them. The wait is limited, so that a dead follower does not delay the others.
fn pace(ctx: &Context, permit: Permit) {
    let queues = ctx.clients.followers(None).filter_map(Peer::socket);
    let queues: Vec<_> = queues.cloned().collect();
    tasks::spawn(async move {
        let all_short = async {
            for queue in queues {
                queue.shorter_than(LOAD_AHEAD_LEN).await;
            }
        };
        drop(tokio::time::timeout(Duration::from_millis(LOAD_PACE_MS), all_short).await);
        // A reader that has stopped needs no permit.
        let _ = permit.send(());
    });
}
