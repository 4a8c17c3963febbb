//! Finds or creates the buffer of a file or directory, and answers when it has its first piece.
//!
//! A tool or an agent may have loaded the file without a window long ago. The user cannot see that,
//! and expects the text that is on disk now, so such a buffer is reloaded if its file has changed.

mod windowless;

use std::collections::BTreeMap;

use apex_commands::exec::path::directory_of;
use apex_replica::ids::{BufferId, Millis, ProposalId, Shard, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp};
use apex_replica::model::proposal::Change;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, NO_REPLY};
use apex_replica::replica::node::NodeError;
use apex_replica::replica::{buffers, windows};

use self::windowless::Windowless;
use super::bursts::Bursts;
use super::loading::{self, Loader, first_piece};
use super::lookup::{self, Contents, Finder, Lookup, Unopened};
use super::secrecy;
use super::tracker::Tracker;
use crate::channels::reply::Reply;
use crate::mailbox::Mailbox;
use crate::project::protection::Protection;
use crate::session::context::{Context, Then};
use crate::storage::disk::DiskError;
use crate::storage::files::{self, paths};
use crate::tasks;

/// The most buffers that one step creates, so that typing is not kept waiting.
const LOAD_COUNT_MAX: usize = 64;

/// The purpose of an open, and who is waiting for it.
#[derive(Debug)]
pub(super) enum Opener {
    Client(Reply),
    /// The buffer must be private.
    Private(Reply),
    /// The client wants the whole text of this name, without a window.
    Load(Reply, String),
    /// The daemon shows the buffer at this address.
    Show(String),
}

/// An open that has found a buffer, but cannot answer with it yet.
#[derive(Debug)]
pub(super) struct Reopen {
    opener: Opener,
    pub(super) buffer: BufferId,
    name: String,
}

/// The result of checking a file that a client has asked to load without a window.
#[derive(Debug)]
pub(super) enum Loadable {
    Refused(Reply, ErrorMessage),
    LookedUp(Reply, String, Result<Lookup, DiskError>),
}

#[derive(Debug)]
pub(super) enum Event {
    Loadable(Vec<Loadable>),
    LookedUp(Opener, String, Result<Lookup, DiskError>),
    /// A buffer without a window was compared with its file.
    Compared {
        open: Reopen,
        has_changed: bool,
    },
}

#[derive(Debug)]
pub(super) struct Opens {
    mailbox: Mailbox<Event>,
    /// The names to load without a window.
    loads: Bursts<(Reply, String)>,
    awaiting_text: BTreeMap<BufferId, Vec<Opener>>,
    /// Opens of buffers that their leader may be deleting.
    awaiting_unload: Vec<Reopen>,
    pub(super) windowless: Windowless,
}

impl Opens {
    pub(super) fn new(mailbox: Mailbox<Event>) -> Self {
        Self {
            mailbox,
            loads: Bursts::new(),
            awaiting_text: BTreeMap::new(),
            awaiting_unload: Vec::new(),
            windowless: Windowless::default(),
        }
    }

    pub(super) fn open(
        &mut self,
        ctx: &mut Context,
        tracker: &Tracker,
        opener: Opener,
        directory: &str,
        path: &str,
    ) {
        let name = match paths::join(directory, path) {
            Ok(name) => name,
            Err(error) => return opener.fail(ctx, directory, ErrorCode::NotFound, &error),
        };
        if let Some(buffer) = lookup::named(ctx.state(), &name) {
            return self.reopen(ctx, tracker, opener.found(buffer, name));
        }
        let state = ctx.state().clone();
        self.mailbox.post_result(move || {
            let found = Finder::new(state).look_up(&name);
            Event::LookedUp(opener, name, found)
        });
    }

    /// Replies with the buffer of an absolute name once its whole text is there.
    pub(super) fn load(&mut self, ctx: &Context, client: Reply, name: String) {
        self.loads.push(ctx.now(), (client, name));
    }

    fn start_loads(&mut self, ctx: &Context) {
        let loads = self.loads.take_due(ctx.now());
        if loads.is_empty() {
            return;
        }

        let state = ctx.state().clone();
        let mailbox = self.mailbox.clone();
        tasks::spawn_blocking(move || {
            let finder = Finder::new(state);
            let look_up = |(client, name): (Reply, String)| {
                if let Err(error) = windowless::check(&finder, &name) {
                    return Loadable::Refused(client, error);
                }
                let found = finder.look_up(&name).and_then(Lookup::with_short_text);
                Loadable::LookedUp(client, name, found)
            };

            let mut rest = loads.into_iter().map(look_up).peekable();
            while rest.peek().is_some() {
                let slice = rest.by_ref().take(LOAD_COUNT_MAX);
                mailbox.post(Event::Loadable(slice.collect()));
            }
        });
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        let deadlines = [self.loads.deadline(), self.windowless.deadline];
        deadlines.into_iter().flatten().min()
    }

    /// Returns an open that must [`Self::resume`] after a reload of this version of its buffer.
    pub(super) fn event(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        event: Event,
    ) -> Option<(Reopen, Version)> {
        match event {
            Event::Loadable(all) => {
                for loadable in all {
                    match loadable {
                        Loadable::Refused(client, error) => ctx.answer(&client, Err(error)),
                        Loadable::LookedUp(client, name, found) => {
                            let opener = Opener::Load(client, name.clone());
                            self.looked_up(ctx, tracker, opener, name, found);
                        }
                    }
                }
            }
            Event::LookedUp(opener, name, found) => {
                self.looked_up(ctx, tracker, opener, name, found);
            }
            Event::Compared { open, has_changed } => match unseen(ctx, tracker, open.buffer) {
                Some(buffer) if has_changed => return Some((open, buffer.version())),
                _ => self.resume(ctx, tracker, open),
            },
        }
        None
    }

    fn looked_up(
        &mut self,
        ctx: &mut Context,
        tracker: &mut Tracker,
        opener: Opener,
        name: String,
        found: Result<Lookup, DiskError>,
    ) {
        let buffer = match found {
            Ok(Lookup::Open(buffer)) => {
                return self.reopen(ctx, tracker, opener.found(buffer, name));
            }
            Ok(Lookup::Unopened(unopened)) => match unopened.opened_since(ctx.state()) {
                Some(buffer) => Ok(buffer),
                None => create_buffer(ctx, tracker, *unopened, &opener)
                    .map_err(|error| format!("cannot open {name}: {error}")),
            },
            Err(error) => Err(error.to_string()),
        };
        match buffer {
            Ok(buffer) => self.resume(ctx, tracker, opener.found(buffer, name)),
            Err(message) => {
                let directory = directory_of(name.trim_end_matches('/'));
                opener.fail(ctx, directory, ErrorCode::System, &message);
            }
        }
    }

    /// Opens an existing buffer, after comparing it with its file if the user cannot see it.
    fn reopen(&mut self, ctx: &mut Context, tracker: &Tracker, open: Reopen) {
        let Some(buffer) = unseen(ctx, tracker, open.buffer) else {
            return self.resume(ctx, tracker, open);
        };
        let path = files::path_of(buffer.name());
        let logged = lookup::logged(buffer);
        let known = tracker.known.get(open.buffer, buffer.name()).or(logged);
        self.mailbox.post_result(move || {
            let has_changed = files::guard(&path, known.as_ref()).is_err();
            Event::Compared { open, has_changed }
        });
    }

    /// Answers with the buffer, or starts again if the buffer was deleted meanwhile.
    pub(super) fn resume(&mut self, ctx: &mut Context, tracker: &Tracker, open: Reopen) {
        let id = open.buffer;
        let Some(buffer) = ctx.state().buffer(id) else {
            return self.open(ctx, tracker, open.opener, "/", &open.name);
        };
        if self.windowless.is_unloading(id) && !matches!(open.opener, Opener::Load(..)) {
            return self.awaiting_unload.push(open);
        }
        let is_file = buffer.kind() == BufferKind::File;
        let is_new = is_file && buffer.saved().is_none() && buffer.version() == Version::default();
        match open.opener {
            Opener::Private(client) if is_file && !buffer.is_private() => {
                let error = already_journaled(buffer.name());
                ctx.answer(&client, Err(error));
            }
            opener if tracker.loader.awaits_first_piece(id) => {
                self.awaiting_text.entry(id).or_default().push(opener);
            }
            opener => self.answer(ctx, opener, id, is_new),
        }
    }

    /// Continues a load, and answers the opens that waited for its first piece or its end.
    pub(super) fn loaded(&mut self, ctx: &mut Context, loader: &mut Loader, event: loading::Event) {
        let id = event.buffer;
        let openers = self.awaiting_text.remove(&id).unwrap_or_default();
        loader.event(ctx, event, |ctx| {
            for opener in openers {
                // The buffer must reach the UI before the reply, which releases the keys that wait
                // for it.
                ctx.settle();
                self.answer(ctx, opener, id, false);
            }
        });
    }

    fn answer(&mut self, ctx: &mut Context, opener: Opener, buffer: BufferId, is_new: bool) {
        match opener {
            Opener::Load(client, name) => return self.windowless.hold(client, buffer, name),
            Opener::Client(client) | Opener::Private(client) => {
                ctx.answer(&client, Ok(Answer::Opened { buffer, is_new }));
            }
            Opener::Show(address) => {
                let change = Change::Show { buffer, address };
                ctx.propose_then(vec![change], Then::Log("showing a file"));
            }
        }
        self.windowless.cancel_release(buffer);
    }

    pub(super) fn decided(&mut self, ctx: &mut Context, tracker: &Tracker, id: ProposalId) {
        if self.windowless.unloaded(id) {
            for open in std::mem::take(&mut self.awaiting_unload) {
                self.resume(ctx, tracker, open);
            }
            self.advance(ctx, &tracker.loader);
        }
    }

    pub(super) fn advance(&mut self, ctx: &mut Context, loader: &Loader) {
        for (client, name) in self.windowless.advance(ctx, loader) {
            self.load(ctx, client, name);
        }
        self.start_loads(ctx);
    }
}

impl Opener {
    const fn found(self, buffer: BufferId, name: String) -> Reopen {
        Reopen {
            opener: self,
            buffer,
            name,
        }
    }

    fn fail(&self, ctx: &mut Context, directory: &str, code: ErrorCode, why: &impl ToString) {
        let error = ErrorMessage::new(code, why.to_string());
        match self {
            Self::Client(client) | Self::Private(client) if client.id != NO_REPLY => {
                ctx.answer(client, Err(error));
            }
            Self::Load(client, _) => ctx.answer(client, Err(error)),
            _ => ctx.report_error(directory, &error.message),
        }
    }
}

fn create_buffer(
    ctx: &mut Context,
    tracker: &mut Tracker,
    unopened: Unopened,
    opener: &Opener,
) -> Result<BufferId, NodeError> {
    let is_private =
        matches!(opener, Opener::Private(_)) || unopened.protection == Some(Protection::Private);
    let node = ctx.authority.node_mut();
    let buffer = if matches!(unopened.contents, Contents::Directory(_)) {
        let name = format!("{}/", unopened.name.trim_end_matches('/'));
        node.new_buffer(BufferKind::Directory, &name)?
    } else {
        let buffer = node.new_buffer(BufferKind::File, &unopened.name)?;
        if is_private {
            node.make_private(buffer)?;
        } else if unopened.protection.is_some() {
            node.append_meta(secrecy::mark(buffer))?;
        }
        buffer
    };
    for (key, value) in &unopened.settings {
        buffers::set_buffer(node, buffer, key, Some(value))?;
    }
    if matches!(opener, Opener::Load(..)) {
        windowless::mark(node, buffer)?;
    }
    match unopened.contents {
        Contents::File(file) => {
            tracker.loader.start(ctx, buffer, unopened.name, file);
            return Ok(buffer);
        }
        Contents::Read(pieces, loaded) => {
            let name = unopened.name;
            tracker.loader.fill(ctx, buffer, name, pieces, loaded)?;
            return Ok(buffer);
        }
        Contents::Directory(listing) => {
            let mut rest = listing.as_str();
            while !rest.is_empty() {
                let text = first_piece(rest).to_owned();
                rest = &rest[text.len()..];
                node.append_buffer(buffer, BufferOp::Load { text })?;
            }
            tracker.set_listing(ctx.state(), buffer, listing);
        }
        Contents::Missing { has_bom: true } => {
            let text = apex_replica::text::lines::BOM.into();
            node.append_buffer(buffer, BufferOp::Load { text })?;
        }
        Contents::Missing { has_bom: false } => {}
    }
    ctx.authority.grant_to_leading_ui(Shard::Buffer(buffer));
    ctx.settle();
    Ok(buffer)
}

/// Returns a loaded file's buffer if it has neither a window nor unsaved changes.
fn unseen<'a>(ctx: &'a Context, tracker: &Tracker, id: BufferId) -> Option<&'a Buffer> {
    ctx.state().buffer(id).filter(|buffer| {
        buffer.kind() == BufferKind::File
            && !buffer.is_modified()
            && !tracker.loader.is_loading(id)
            && windows::window_of_buffer(ctx.authority.node(), id).is_none()
    })
}

/// Returns the error for `--private` on a file that is open as an ordinary buffer.
fn already_journaled(name: &str) -> ErrorMessage {
    let message = format!(
        "not private: {name} is already open, so its text is in the journal; run Private in its \
         window to protect further changes"
    );
    ErrorMessage::new(ErrorCode::Exists, message)
}
