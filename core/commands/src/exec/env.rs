//! The engine's view of its driver: a node, and the user's position in it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Millis, SERVER, Shard, TermId, ViewId, WindowId};
use apex_replica::model::buffer::{Buffer, View};
use apex_replica::model::preset;
use apex_replica::model::state::State;
use apex_replica::model::term::Term;
use apex_replica::replica::authority::{Authority, Output};
use apex_replica::replica::client::Client;
use apex_replica::replica::feed::NOT_ARRIVED;
use apex_replica::replica::node::Node;
use apex_replica::replica::views::Views;
use apex_replica::replica::{sharing, windows};
use apex_replica::sam::regexp::Dialect;
use apex_replica::text::Span;

use super::causes::Causes;
use super::error::{Error, OFFLINE, Result};
use super::keyboard::Right;

#[derive(Debug)]
pub(super) enum Driver<'a> {
    Client(&'a mut Client),
    Daemon(&'a mut Authority, &'a mut Vec<Output>),
}

/// The state that a driver lends to the engine for one call.
#[derive(Debug)]
pub struct Env<'a> {
    pub(super) driver: Driver<'a>,
    pub(super) now: Millis,
    /// The focused view.
    pub focus: Option<ViewId>,
    /// The view with the most recent selection.
    pub selected: Option<ViewId>,
    /// The most recently focused window, which commands in the top row and column tags act on.
    pub last_window: Option<WindowId>,
    /// The driver's own selections in buffers that it does not lead.
    pub views: Option<&'a BTreeMap<ViewId, View>>,
    /// Whether files are on another machine, so that only the daemon can check for them.
    pub is_remote: bool,
    /// The width of the last column, in cells.
    pub last_column_width: u16,
    /// Whether text from a file's body needs the user's consent if it could do harm.
    pub asks_first: bool,
    /// A UI's views, which can have more selections than the one in the log.
    pub cursors: Option<&'a Views>,
    /// Without it, every command may take the keyboard.
    pub causes: Option<&'a mut Causes>,
}

impl<'a> Env<'a> {
    /// Returns the environment of a UI. The client must have received its snapshot.
    pub const fn client(client: &'a mut Client, now: Millis) -> Self {
        Self::new(Driver::Client(client), now)
    }

    /// Returns the environment of the daemon, which must settle the authority afterwards.
    pub fn daemon(authority: &'a mut Authority, out: &'a mut Vec<Output>, now: Millis) -> Self {
        let focus = windows::focus_view(authority.node());
        Self {
            focus,
            last_window: focus.and_then(ViewId::window),
            ..Self::new(Driver::Daemon(authority, out), now)
        }
    }

    const fn new(driver: Driver<'a>, now: Millis) -> Self {
        Self {
            driver,
            now,
            focus: None,
            selected: None,
            last_window: None,
            views: None,
            is_remote: false,
            last_column_width: u16::MAX,
            asks_first: false,
            cursors: None,
            causes: None,
        }
    }

    pub(super) fn node(&self) -> &Node {
        match &self.driver {
            Driver::Client(client) => client.node().expect("the client has its snapshot"),
            Driver::Daemon(authority, _) => authority.node(),
        }
    }

    pub(super) fn node_mut(&mut self) -> &mut Node {
        match &mut self.driver {
            Driver::Client(client) => client.node_mut().expect("the client has its snapshot"),
            Driver::Daemon(authority, _) => authority.node_mut(),
        }
    }

    pub(super) fn state(&self) -> &State {
        self.node().state()
    }

    /// Returns whether a right allows taking the keyboard, or else when that will be known.
    pub(super) fn allows(&self, right: Right) -> Result<bool, Millis> {
        let causes = self.causes.as_ref();
        causes.map_or(Ok(true), |it| it.keyboard.allows(right, self.now))
    }

    /// Returns the right of the script's command that has just arrived.
    pub(super) fn take_right(&mut self) -> Right {
        if let Driver::Client(client) = &self.driver
            && let Some((causes, node)) = self.causes.as_mut().zip(client.node())
        {
            return causes.take_right(node);
        }
        Right::default()
    }

    pub(super) const fn has_ui(&self) -> bool {
        matches!(self.driver, Driver::Client(_))
    }

    pub(super) fn is_offline(&self) -> bool {
        matches!(&self.driver, Driver::Client(client) if client.is_disconnected())
    }

    /// Returns whether some of the user's edits have yet to reach a buffer in the daemon's session.
    pub(super) fn lacks_edits(&self, buffer: BufferId) -> bool {
        self.is_offline()
            || self.node().has_draft(buffer)
            || matches!(&self.driver, Driver::Client(client) if client.is_recovering())
    }

    /// Returns whether another UI may have taken a shard before this one's changes arrived.
    pub(super) fn may_be_overtaken(&self, shard: Shard) -> bool {
        let Driver::Client(client) = &self.driver else {
            return false;
        };
        client.can_lead()
            && sharing::uis(self.state()).nth(1).is_some()
            && client.is_ahead_in(shard)
    }

    pub(super) fn is_leading(&self) -> bool {
        match &self.driver {
            Driver::Client(client) => client.is_leading(),
            Driver::Daemon(..) => self.node().leads(Shard::Layout),
        }
    }

    /// Returns whether the driver leads, or can have the lead whenever it needs it.
    pub(super) fn can_lead(&self) -> bool {
        self.is_leading() || matches!(&self.driver, Driver::Client(client) if client.can_lead())
    }

    /// Returns whether a command should wait for the lead, or for other UIs to release `shards`.
    pub(super) fn awaits_lead(&self, shards: &[Shard]) -> bool {
        matches!(&self.driver, Driver::Client(client) if client.awaits_lead(shards))
    }

    pub(super) fn require_lead(&self) -> Result {
        if self.is_leading() {
            return Ok(());
        }
        if self.can_lead() && self.is_offline() {
            return Err(Error::alert(OFFLINE));
        }
        if !self.has_ui() {
            return Err(Error::alert("interrupted: a UI took over the session"));
        }
        if self.node().attachment().is_viewer() {
            return Err(Error::alert(apex_replica::replica::viewer::READ_ONLY));
        }
        let lease = self.node().log().lease(Shard::Layout);
        let leader = lease.unwrap_or_default().holder;
        let name = match self.state().meta().attachments.get(&leader) {
            Some(attached) => format!("{leader} ({})", attached.name),
            None => "the daemon".into(),
        };
        Err(Error::alert(format!(
            "watching, led by {name}; press F2 to take over"
        )))
    }

    pub(super) fn is_loading(&self, buffer: BufferId) -> bool {
        let shard = Shard::Buffer(buffer);
        match &self.driver {
            Driver::Daemon(authority, _) => authority.is_loading(shard),
            Driver::Client(_) if self.state().awaits_text(buffer) => true,
            Driver::Client(client) => is_being_read(client, buffer),
        }
    }

    /// Returns whether a placeholder has been replaced, and a file's lease has followed its text.
    pub(super) fn has_arrived(&self, shard: Shard) -> bool {
        match shard {
            Shard::Buffer(id) => !self.is_loading(id),
            _ => !self.state().is_placeholder(shard),
        }
    }

    pub(super) fn leads(&self, buffer: BufferId) -> bool {
        self.node().leads(Shard::Buffer(buffer)) && !self.is_loading(buffer)
    }

    /// Returns the window that a command executed in `view` acts on.
    pub(super) fn window(&self, view: ViewId) -> Result<WindowId> {
        let window = view.window().or(self.last_window);
        window
            .filter(|id| self.state().window(*id).is_some())
            .ok_or_else(|| {
                Error::hint("no window has the focus; click in one or press Alt and an arrow key")
            })
    }

    pub(super) fn body(&self, view: ViewId) -> Result<ViewId> {
        self.window(view).map(ViewId::Body)
    }

    pub(super) fn buffer(&self, view: ViewId) -> Result<(BufferId, &Buffer)> {
        let id = self.state().buffer_of(view);
        id.and_then(|id| Some((id, self.state().buffer(id)?)))
            .ok_or_else(|| Error::alert("the window has been closed"))
    }

    /// Fails if a view's file has yet to arrive.
    pub(super) fn require_text(&self, view: ViewId) -> Result {
        let (id, buffer) = self.buffer(view)?;
        if self.state().awaits_text(id) {
            return Err(Error::alert(format!("{}: {NOT_ARRIVED}", buffer.name())));
        }
        Ok(())
    }

    pub(super) fn name(&self, buffer: BufferId) -> &str {
        self.state().buffer(buffer).map_or("", Buffer::name)
    }

    pub(super) fn dot(&self, view: ViewId) -> Span {
        let Ok((_, buffer)) = self.buffer(view) else {
            return Span::default();
        };
        let view = self.local_view(view).or_else(|| buffer.view(view));
        view.unwrap_or_default().dot.clamped(buffer.text().len())
    }

    /// Returns all selections of a view, in order.
    pub(super) fn selections(&self, view: ViewId) -> Vec<Span> {
        let all = self
            .cursors
            .and_then(|views| views.selections(self.node(), view));
        match (all, self.buffer(view)) {
            (Some(all), Ok((_, buffer))) if all.len() > 1 => {
                let len = buffer.text().len();
                all.spans().map(|span| span.clamped(len)).collect()
            }
            _ => Vec::from([self.dot(view)]),
        }
    }

    pub(super) fn local_view(&self, view: ViewId) -> Option<View> {
        self.views?.get(&view).copied()
    }

    pub(super) fn selection(&self, view: ViewId) -> Result<String> {
        Ok(self.buffer(view)?.1.text().slice(self.dot(view)))
    }

    pub(super) fn terminal(&self, view: ViewId) -> Option<(TermId, &Term)> {
        let id = self.state().buffer_of(view)?.term();
        Some((id, self.state().term(id)?))
    }

    /// Returns a view's terminal if its program is still running.
    pub(super) fn program(&self, view: ViewId) -> Option<(TermId, &Term)> {
        self.terminal(view).filter(|(_, term)| term.is_running())
    }

    pub(super) fn directory(&self, view: ViewId) -> String {
        directory(self.node(), view, self.last_window)
    }

    pub(super) fn dialect(&self) -> Dialect {
        preset::dialect(self.state())
    }
}

/// Returns the working directory of commands executed in a view, ending in a slash.
#[must_use]
pub fn directory(node: &Node, view: ViewId, last_window: Option<WindowId>) -> String {
    let window = view.window().or(last_window);
    let named = window.and_then(|window| windows::directory_of(node, ViewId::Tag(window)));
    let state = node.state();
    state.directory_for(named.as_deref().unwrap_or("")).into()
}

/// Returns whether the daemon has yet to hand a buffer to a UI. The lease is usable only
/// once all entries before its grant have arrived.
#[must_use]
pub fn is_being_read(client: &Client, buffer: BufferId) -> bool {
    let shard = Shard::Buffer(buffer);
    let Some(node) = client.node() else {
        return false;
    };
    let lease = node.log().lease(shard);
    let is_coming = lease.is_some_and(|it| {
        // A lease that this UI has released to another is still recorded as its own.
        it.holder == SERVER || it.holder == node.attachment() && it.pending.is_none()
    });
    !node.leads(shard) && is_coming && client.can_lead()
}
