//! Opening files, and showing what was opened: at once as far as it was read, at its address as
//! soon as it was read to its end.

use apex_core::edit::Splice;
use apex_core::entry::{AttachmentKind, BufferKind, BufferOp};
use apex_core::ids::{AttachmentId, BufferId, ProposalId, SERVER, Shard, ViewId, WindowId};
use apex_core::message::ClientMessage;
use apex_core::message::extension::Request;
use apex_core::node::Node;
use apex_core::node::client::recovery;
use apex_core::node::tags::split_tag;
use apex_core::node::windows::Placement;
use apex_core::proposal::{Change, Outcome, Proposal};
use apex_core::regexp::Dialect;
use apex_core::text::Span;

use super::files::{Pending, directory_of};
use super::motion::Reveal;
use super::{App, Effect};
use crate::view::is_guide;

/// Rows that a text gets which is opened or shown, where the column has them.
const ROWS_MIN: u16 = 5;

/// A buffer to show as soon as it is there, and where to go in it as soon as it was read.
#[derive(Clone, Debug)]
pub(super) struct Show {
    buffer: BufferId,
    address: String,
    placement: Option<Placement>,
    /// The window that shows what was read so far; the address waits for the rest.
    window: Option<WindowId>,
    /// The window of a fresh session that it stands in for.
    instead_of: Option<WindowId>,
    more: More,
}

/// What is done to a window beside showing a file in it.
#[derive(Clone, Debug, Default)]
pub(super) struct More {
    /// It is another one where there is one already.
    pub(super) is_another: bool,
    /// Where it looks for `<name>`, as its setting has it.
    pub(super) included: String,
    /// What stands in the user's part of its tag.
    pub(super) tag: String,
    /// The dialect of the address, if it is not the user's.
    pub(super) dialect: Option<Dialect>,
}

impl Show {
    pub(super) fn new(buffer: BufferId, address: String, placement: Option<Placement>) -> Self {
        Self {
            buffer,
            address,
            placement,
            window: None,
            instead_of: None,
            more: More::default(),
        }
    }

    pub(super) fn with(mut self, more: More) -> Self {
        self.more = more;
        self
    }

    /// The user's directory, to stand where the first window of a fresh session is.
    pub(super) fn home(buffer: BufferId, first: WindowId) -> Self {
        let mut show = Self::new(buffer, String::new(), Some(Placement::Below(first)));
        show.instead_of = Some(first);
        show
    }
}

impl App {
    /// Opens a file or directory, and shows it.
    pub(super) fn open(
        &mut self,
        directory: &str,
        path: &str,
        address: &str,
        placement: Option<Placement>,
    ) {
        self.open_with((directory, path), address, placement, self.inherited());
    }

    /// Opens a file for a tool, whose address is in sam's syntax.
    pub(super) fn open_for_tool(&mut self, path: &str, address: &str) {
        let more = More {
            dialect: Some(Dialect::Raw),
            ..self.inherited()
        };
        self.open_with(("/", path), address, None, more);
    }

    /// Returns what a new window inherits from the one that had the focus last.
    fn inherited(&self) -> More {
        let from = self.last_window.map(ViewId::Body);
        let included = from.map_or_else(Vec::new, |view| self.included(view));
        More {
            included: included.join("\n"),
            ..More::default()
        }
    }

    /// As [`Self::open`], with more to do to the window.
    pub(super) fn open_with(
        &mut self,
        (directory, path): (&str, &str),
        address: &str,
        placement: Option<Placement>,
        more: More,
    ) {
        let request = self.send(|request| ClientMessage::FileOpen {
            request,
            directory: directory.into(),
            path: path.into(),
        });
        let (address, directory) = (address.into(), directory.into());
        self.pending.insert(
            request,
            Pending::Open {
                address,
                placement,
                directory,
                more,
            },
        );
    }

    /// Opens what the command line named, as soon as there is a session to show it in. In one that
    /// nobody has used, the user's directory comes first.
    pub(super) fn open_arguments(&mut self) {
        if !self.client.is_leading() || self.client.is_away() {
            return;
        }
        if let Some(directory) = self.opening.directory.take()
            && let Some(first) = fresh_window(self.node(), &directory)
        {
            let request = self.send(|request| ClientMessage::FileOpen {
                request,
                directory: "/".into(),
                path: directory,
            });
            self.pending.insert(request, Pending::Home(first));
        }
        let is_asked = |pending: &Pending| matches!(pending, Pending::Home(_));
        if self.pending.values().any(is_asked)
            || self.shows.iter().any(|show| show.instead_of.is_some())
        {
            return;
        }
        for file in std::mem::take(&mut self.opening.files) {
            let layout = self.node().state().layout();
            let last = layout.and_then(|layout| layout.columns.last());
            let last = last.map(|column| Placement::Column(column.id));
            let placement = last.filter(|_| is_guide(&file.path));
            if self.private.is_requested {
                let pending = Pending::Open {
                    address: file.address,
                    placement,
                    directory: directory_of(&file.path).into(),
                    more: More::default(),
                };
                let request = self.send_extension(Request::OpenPrivate(file.path));
                self.pending.insert(request, pending);
            } else {
                self.open("/", &file.path, &file.address, placement);
            }
        }
        self.show_typed();
    }

    /// Shows in `+Recovered` what an earlier screen left behind.
    fn show_typed(&mut self) {
        if let Some(words) = self.opening.complaint.take() {
            self.complain(&words);
        }
        for (name, text) in std::mem::take(&mut self.opening.typed) {
            let change = recovery(directory_of(&name), &name, &text);
            if let Some((id, message)) = self.client.propose(vec![change]) {
                self.recovering.insert(id);
                self.outbox.push(message);
            }
        }
    }

    /// Takes the decision on what an earlier screen left behind. Returns whether it was one. What
    /// is refused stays where it is, for the next screen.
    pub(super) fn recovery_decided(&mut self, id: ProposalId, outcome: &Outcome) -> bool {
        if !self.recovering.remove(&id) {
            return false;
        }
        match outcome {
            Ok(_) => {
                self.say("the last edits of a previous UI are in +Recovered");
                if self.recovering.is_empty() {
                    self.effects.push(Effect::Recovered);
                }
            }
            Err(refusal) => {
                self.recovering.clear();
                self.complain(&format!(
                    "cannot add the recovered edits to +Recovered yet: {refusal}"
                ));
            }
        }
        true
    }

    /// Shows the buffers that were opened, as far as they are there.
    pub(super) fn show_opened(&mut self) {
        for show in std::mem::take(&mut self.shows) {
            let is_here = self.node().state().buffer(show.buffer).is_some();
            match show.window {
                Some(window) => self.go_when_read(show, window),
                None if !is_here => self.shows.push(show),
                None if self.client.is_leading() => self.show(show),
                None => {
                    let words =
                        "the file was opened, but another UI took over before it could be shown";
                    self.say(words);
                }
            }
        }
    }

    /// Shows a buffer. One that the daemon still reads is shown as far as it is there.
    fn show(&mut self, show: Show) {
        if show.instead_of.is_some() && !self.is_directory(show.buffer) {
            return self.forget_home(show.buffer);
        }
        let known = self.node().window_of_buffer(show.buffer);
        let window = match known {
            Some(window) if show.more.is_another => self.node_mut().zerox(window),
            Some(window) => Ok(window),
            None => {
                let placement = show.placement.unwrap_or_default();
                self.node_mut().new_window(show.buffer, placement)
            }
        };
        match window {
            Ok(window) => {
                // Whoever went on before the first directory was there stays where he is.
                let is_elsewhere = show.instead_of.is_some_and(|first| {
                    self.focus
                        .is_some_and(|focus| focus.window() != Some(first))
                });
                if !is_elsewhere {
                    self.set_focus(ViewId::Body(window));
                }
                if let Some(first) = show.instead_of.filter(|first| *first != window)
                    && let Err(error) = self.node_mut().close_window(first)
                {
                    self.complain(&error);
                }
                if known != Some(window) {
                    self.furnish(window, &show.more);
                }
                self.uncover_rows(window, ROWS_MIN);
                self.go_when_read(show, window);
            }
            Err(error) => self.complain(&error),
        }
    }

    /// Does to a fresh window what it was to have beside its file.
    pub(super) fn furnish(&mut self, window: WindowId, more: &More) {
        self.set_included(ViewId::Body(window), &more.included);
        let tag = self.node().state().window(window).map(|shown| shown.tag);
        if more.tag.is_empty() {
            return;
        }
        let Some((id, tag)) = tag.and_then(|id| Some((id, self.node().state().buffer(id)?))) else {
            return;
        };
        let text = tag.text().to_string();
        let (editors, _) = split_tag(&text).unwrap_or((&text, ""));
        let from = editors.chars().count() as u64 + 1;
        let len = tag.text().len();
        let op = BufferOp::Edit {
            splices: Splice::new(Span::new(from.min(len), len), more.tag.as_str()).into(),
            group: None,
            dot: None,
        };
        if let Err(error) = self.node_mut().append_buffer(id, op) {
            self.complain(&error);
        }
    }

    fn is_directory(&self, buffer: BufferId) -> bool {
        let buffer = self.node().state().buffer(buffer);
        buffer.is_some_and(|buffer| buffer.kind() == BufferKind::Directory)
    }

    /// The daemon, on another machine say, has no such directory.
    fn forget_home(&mut self, buffer: BufferId) {
        let name = self.node().state().buffer(buffer).map_or("", |b| b.name());
        let words = format!("the daemon cannot open the directory {name}; open another one");
        self.complain(&words);
        let is_shown = self.node().window_of_buffer(buffer).is_some();
        if !is_shown && let Err(error) = self.node_mut().delete_shard(Shard::Buffer(buffer)) {
            self.complain(&error);
        }
    }

    /// Goes to the address of a file, or waits for the lease that comes when it was read.
    fn go_when_read(&mut self, show: Show, window: WindowId) {
        let view = ViewId::Body(window);
        if show.address.is_empty() || self.node().state().window(window).is_none() {
            return;
        }
        if !self.leads_text(view) {
            let window = Some(window);
            return self.shows.push(Show { window, ..show });
        }
        // Whoever went on to another window meanwhile keeps the keyboard there.
        let elsewhere = self.focus.filter(|focus| *focus != view);
        let dialect = show.more.dialect.unwrap_or_else(|| self.dialect());
        self.go_in_dialect(view, self.dot(view), &show.address, dialect);
        if let Some(elsewhere) = elsewhere {
            self.set_focus(elsewhere);
        }
    }

    /// Gives the keyboard to what an accepted proposal has shown, and shows where its selection is.
    pub(super) fn shown_by_proposal(&mut self, proposal: &Proposal) {
        for change in &proposal.changes {
            let Change::Show { buffer, .. } = change else {
                continue;
            };
            let is_leading = self.client.is_leading();
            let Some(window) = self.node().window_of_buffer(*buffer).filter(|_| is_leading) else {
                continue;
            };
            let view = ViewId::Body(window);
            self.set_focus(view);
            self.selected = Some(view);
            self.uncover_rows(window, ROWS_MIN);
            self.reveal(view, self.dot(view).q0, Reveal::Quarter);
        }
    }
}

/// Returns the window of a session that nobody has used before `node`, on a directory that is
/// not `directory`.
#[must_use]
pub fn fresh_window(node: &Node, directory: &str) -> Option<WindowId> {
    // Attachments are numbered from 1 and never again; tools may have come before.
    let attached = &node.state().meta().attachments;
    let is_tool = |id: &AttachmentId| {
        attached
            .get(id)
            .is_some_and(|other| other.kind == AttachmentKind::Tool)
    };
    let before = (SERVER.next().raw()..node.attachment().raw()).map(AttachmentId::new);
    let is_first = before.into_iter().all(|id| is_tool(&id));
    let mut windows = node.state().windows().map(|(id, _)| id);
    let (Some(only), None, true) = (windows.next(), windows.next(), is_first) else {
        return None;
    };
    let buffer = node.state().buffer_of(ViewId::Body(only))?;
    let buffer = node.state().buffer(buffer)?;
    let is_other = buffer.name().trim_end_matches('/') != directory.trim_end_matches('/');
    (buffer.kind() == BufferKind::Directory && is_other).then_some(only)
}
