//! The document model that parts operate on: the session, with this UI's focus and selections.
//!
//! It contains no part and calls none. State that belongs to one feature goes in that part.

pub(super) mod activity;
pub(super) mod binary;
pub(super) mod caller;
pub(super) mod comparisons;
pub(super) mod delivery;
pub(super) mod double_clicks;
pub(super) mod geometry;
pub(super) mod hierarchy;
pub(super) mod kind;
pub(super) mod marked_rows;
pub(super) mod moved_lines;
pub(super) mod neighbours;
pub(super) mod outlines;
pub(super) mod pan;
pub(super) mod peers;
pub(super) mod placement;
pub(super) mod session;
pub(super) mod task;
pub(super) mod titles;
pub(super) mod typing_guard;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::rc::Rc;
use std::sync::Mutex;

use apex_commands::exec;
use apex_commands::exec::causes::Causes;
use apex_config::settings;
use apex_editing::{Context, Kept, Shelf};
use apex_replica::ids::{
    AttachmentId, BufferId, GroupId, Millis, RequestId, Shard, TermId, Version, ViewId, WindowId,
};
use apex_replica::model::buffer::{Buffer, View};
use apex_replica::model::console;
use apex_replica::model::decoration::LayerId;
use apex_replica::model::records::{Codec, Record, Setting};
use apex_replica::model::state::State;
use apex_replica::model::term::Term;
use apex_replica::plan::Plan;
use apex_replica::protocol::channel::StatusSegment;
use apex_replica::protocol::{ErrorMessage, Hello};
use apex_replica::replica::anchor::{Anchor, Gravity, Place};
use apex_replica::replica::node::Node;
use apex_replica::replica::node::decorations::Store;
use apex_replica::replica::pending::Pending;
use apex_replica::replica::tag_text;
use apex_replica::replica::windows::{self, tags};
use apex_replica::selection::Selections;
use apex_replica::small_map::SmallMap;
use apex_replica::text::Span;

use self::activity::Activities;
use self::binary::Permits;
use self::caller::Caller;
use self::comparisons::Comparisons;
use self::double_clicks::DoubleClicks;
use self::geometry::Geometry;
use self::geometry::recent::RecentWindows;
use self::hierarchy::{Hierarchies, Hierarchy};
use self::kind::WindowKind;
use self::marked_rows::MarkedRows;
use self::neighbours::Neighbours;
use self::outlines::Outlines;
use self::peers::Peers;
use self::placement::History;
use self::session::Session;
use self::task::Task;
use self::typing_guard::{GuardedFocus, TypingGuard};
use super::events::{Effect, Exit};
use super::failure::{Failure, Result, fail, miss};
use super::target::Target;
use crate::layout::Size;
use crate::layout::differences::other;
use crate::layout::folds::Fold;
use crate::layout::wrap::{Decor, Flow, Top};
use crate::view::metrics::{Layout, Options};
use crate::view::{self, Status};
use crate::win;

pub(super) const NO_FOCUS: &str =
    "no window has the focus; click in one or press Alt and an arrow key";

/// The directory that this UI works in, and its project. Both end in a slash.
#[derive(Clone, Debug)]
pub(super) struct Home {
    pub(super) directory: Rc<str>,
    pub(super) project: Option<Rc<str>>,
}

/// A passing state that a message is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    HungTool,
    LeaseRequest,
    Offline,
    /// It quotes a program's output, which is shown as it is.
    Output,
}

#[derive(Debug)]
pub(super) struct Workspace {
    pub(super) session: Session,
    pub(super) geometry: Geometry,
    pub(super) placement: History,
    pub(super) recent: RecentWindows,
    caller: Caller,
    pub(super) decorations: Store,
    /// The layer whose suggestion Esc has hidden, and the version of its buffer then.
    pub(super) dismissed: Option<(LayerId, Version)>,
    /// Each tool's texts for the status row.
    pub(super) segments: SmallMap<AttachmentId, Vec<StatusSegment>>,
    pub(super) outlines: Outlines,
    pub(super) comparisons: Comparisons,
    pub(super) activities: Activities,
    pub(super) neighbours: Neighbours,
    pub(super) causes: Causes,
    pub(super) binaries: Permits,
    pub(super) home: Option<Home>,
    pub(super) peers: Peers,
    scanned: ScannedCode,
    hierarchies: Hierarchies,
    pub(super) now: Millis,
    pub(super) focus: Option<ViewId>,
    /// Increases when the focus moves, so that parts can expire state that is tied to it.
    pub(super) focus_epoch: u64,
    /// The last focused window, which commands in the top row and column tags act on.
    pub(super) last_window: Option<WindowId>,
    /// The view with the most recent selection, which is the argument of a 2-1 chord.
    pub(super) selected: Option<ViewId>,
    /// The selections of all views, and the input that waits to act on them.
    pub(super) pending: Pending<Task>,
    pub(super) marked_rows: MarkedRows,
    pub(super) double_clicks: DoubleClicks,
    pub(super) typing_guard: TypingGuard,
    /// Terminal views that are scrolled back and do not follow new output.
    pub(super) scrolled_back: BTreeSet<ViewId>,
    /// The first visible column of each view that is scrolled sideways. It is not shared.
    pub(super) lefts: BTreeMap<ViewId, u64>,
    /// The tag under the pointer, or the body whose gutter is.
    pub(super) pointed: Option<ViewId>,
    /// The terminal view that is in copy mode.
    pub(super) copying: Option<ViewId>,
    /// The terminal view in which the mouse has made a selection, until the next key or click.
    pub(super) just_selected: Option<ViewId>,
    /// Whether this UI has vim keys, if it does not follow the session's setting.
    pub(super) own_vim_keys: Option<bool>,
    /// The name of the session's machine, if this UI reaches it over ssh.
    pub(super) server: Option<String>,
    /// The buffers that `apex --wait` has started this UI for.
    pub(super) awaited: BTreeSet<BufferId>,
    /// Whether the user has given up editing them.
    pub(super) is_aborted: bool,

    /// Shown until the next input. Only painting may read it.
    pub(super) message: Status,
    /// The state whose end outdates the message.
    pub(super) topic: Option<Topic>,
    /// The last failure since the user entered anything.
    pub(super) unseen: Option<Failure>,
    /// The last error of this UI's own input, commands or edits. One during exit is its status.
    pub(super) own_error: Option<String>,
    pub(super) effects: Vec<Effect>,
    pub(super) exit: Option<Exit>,
}

/// The code that was last read for indentation and pairs.
#[derive(Debug, Default)]
struct ScannedCode(Mutex<Option<Kept>>);

impl Shelf for ScannedCode {
    fn swap(&self, new: Option<Kept>) -> Option<Kept> {
        std::mem::replace(&mut *self.0.lock().ok()?, new)
    }
}

impl Workspace {
    pub(super) fn new(hello: Hello, size: Size) -> Self {
        let mut geometry = Geometry::default();
        geometry.size = size;
        Self {
            session: Session::new(hello),
            geometry,
            placement: History::default(),
            recent: RecentWindows::default(),
            caller: Caller::default(),
            decorations: Store::default(),
            dismissed: None,
            segments: SmallMap::new(),
            outlines: Outlines::default(),
            comparisons: Comparisons::default(),
            activities: Activities::default(),
            neighbours: Neighbours::default(),
            causes: Causes::default(),
            binaries: Permits::default(),
            home: None,
            peers: Peers::default(),
            scanned: ScannedCode::default(),
            hierarchies: Hierarchies::default(),
            now: Millis::new(0),
            focus: None,
            focus_epoch: 0,
            last_window: None,
            selected: None,
            pending: Pending::default(),
            marked_rows: MarkedRows::default(),
            double_clicks: DoubleClicks::default(),
            typing_guard: TypingGuard::default(),
            pointed: None,
            copying: None,
            just_selected: None,
            scrolled_back: BTreeSet::new(),
            lefts: BTreeMap::new(),
            own_vim_keys: None,
            server: None,
            awaited: BTreeSet::new(),
            is_aborted: false,

            message: Status::default(),
            topic: None,
            unseen: None,
            own_error: None,
            effects: Vec::new(),
            exit: None,
        }
    }

    pub(super) const fn node(&self) -> &Node {
        self.session.node()
    }

    pub(super) const fn node_mut(&mut self) -> &mut Node {
        self.session.node_mut()
    }

    pub(super) fn state(&self) -> &State {
        self.node().state()
    }

    /// Returns a view's buffer, selection and scroll position as the user sees them.
    pub(super) fn text(&self, id: ViewId) -> Option<(BufferId, &Buffer, View)> {
        let buffer_id = self.state().buffer_of(id)?;
        let buffer = self.node().shown(buffer_id)?;
        let view = view::shown_view(self.pending.views.local(), buffer, id);
        Some((buffer_id, buffer, view))
    }

    /// Returns a view's buffer as the user sees it.
    pub(super) fn buffer(&self, view: ViewId) -> Option<&Buffer> {
        self.node().shown(self.state().buffer_of(view)?)
    }

    pub(super) fn dot(&self, id: ViewId) -> Span {
        self.text(id)
            .map_or(Span::default(), |(_, _, view)| view.dot)
    }

    /// Returns the selection with its ends moved out of a BOM or CRLF, where a tool may put them.
    pub(super) fn aligned_dot(&self, view: ViewId) -> Span {
        self.text(view)
            .map_or(Span::default(), |(_, buffer, shown)| {
                buffer.text().align_span(shown.dot)
            })
    }

    pub(super) fn selection_text(&self, view: ViewId) -> String {
        if let Some((_, term)) = self.terminal(view) {
            return term.printed(self.dot(view));
        }
        let text = self.buffer(view).map(|it| it.text().slice(self.dot(view)));
        text.unwrap_or_default()
    }

    /// Returns the text of the most recent selection in any view.
    pub(super) fn last_selection(&self) -> String {
        self.selected
            .map(|view| self.selection_text(view))
            .unwrap_or_default()
    }

    pub(super) fn end_of(&self, view: ViewId) -> u64 {
        self.buffer(view).map_or(0, |it| it.text().len())
    }

    /// Returns whether this UI can append to a view's buffer, whose log then has the shown text.
    pub(super) fn leads_text(&self, id: ViewId) -> bool {
        let buffer = self.state().buffer_of(id);
        buffer.is_some_and(|buffer| {
            self.node().leads(Shard::Buffer(buffer)) && !self.node().has_draft(buffer)
        })
    }

    /// Returns how a view's rows break on the screen, and its height.
    pub(super) fn flow(&self, id: ViewId) -> Option<(Flow<'_>, u16)> {
        let area = self.geometry.text_area(id)?;
        let flow = self.geometry.options.flow(self.state(), id, area)?;
        let left = self.lefts.get(&id).copied().unwrap_or(0);
        let flow = flow.scrolled_to(left).decorated(self.decor(id));
        Some((flow, area.height))
    }

    /// Returns a view's decorations. After an edit it has none until [`Self::follow_decorations`].
    pub(super) fn decor(&self, view: ViewId) -> Decor<'_> {
        let origin = self.text(view).map_or(0, |(_, _, shown)| shown.origin);
        let sources = (self.node(), &self.decorations);
        let mut decor = self.outlines.decor(sources, view, origin);
        let Some((side, open)) = self.comparisons.side_of(view).zip(self.comparisons.shown())
        else {
            return decor;
        };
        let is_inline = open
            .record
            .windows
            .iter()
            .any(|it| self.geometry.visible.window(*it).is_none());
        decor.revision += self.comparisons.revision;
        decor.comparing(self.comparisons.decor(sources, side, is_inline))
    }

    /// Closes folds, in a comparison on both sides.
    pub(super) fn close_folds(&mut self, view: ViewId, folds: Vec<Fold>) {
        if let Some((it, open)) = self.decor(view).compared.zip(self.comparisons.shown()) {
            let twins = folds
                .iter()
                .filter_map(|fold| it.differences.mirrored(it.side, *fold))
                .collect();
            let twin = open.views()[other(it.side)];
            self.outlines.close(self.session.node(), twin, twins);
        }
        self.outlines.close(self.session.node(), view, folds);
    }

    /// Moves decorations and folds through new edits, and opens the folds that selections are in.
    pub(super) fn follow_decorations(&mut self) {
        let Some(node) = self.session.client.node() else {
            return;
        };
        self.decorations.advance(node);
        self.peers.advance(node);
        self.outlines.follow(node);
        self.comparisons.follow_edits(&self.session);
        // This side's cursor only follows the other's.
        let passive = self
            .comparisons
            .shown()
            .map(|it| it.views()[other(it.side)]);
        let views = &self.pending.views;
        for view in self
            .geometry
            .visible_bodies()
            .filter(|it| Some(*it) != passive)
        {
            let none = || Selections::from(Span::default());
            let selections = || views.selections(node, view).unwrap_or_else(none);
            self.outlines
                .update((node, &self.decorations), view, selections);
        }
    }

    pub(super) fn kind(&self, view: ViewId) -> WindowKind {
        WindowKind::of(self.state(), view)
    }

    pub(super) fn terminal(&self, view: ViewId) -> Option<(TermId, &Term)> {
        let ViewId::Body(_) = view else { return None };
        let state = self.state();
        let id = state.buffer_of(view)?.term();
        Some((id, state.term(id)?))
    }

    /// Returns the origin of a terminal's view while it follows the output.
    pub(super) fn live_origin(&self, view: ViewId, term: &Term) -> u64 {
        let height = self.geometry.text_area(view).map_or(0, |area| area.height);
        term.start_of_row(pan::top(term, height))
    }

    /// Returns a view's window, or the last focused one for the top row and column tags.
    pub(super) fn window_for(&self, view: ViewId) -> Option<WindowId> {
        let exists = |window: &WindowId| self.state().window(*window).is_some();
        view.window().or(self.last_window).filter(exists)
    }

    pub(super) fn directory(&self, view: ViewId) -> String {
        exec::directory(self.node(), view, self.last_window)
    }

    /// Returns the directory that this UI was started in, or else that of the focused window.
    pub(super) fn start_directory(&self) -> String {
        let home = self.home.as_ref().map(|home| home.directory.to_string());
        home.unwrap_or_else(|| self.directory(self.command_view()))
    }

    pub(super) fn has_vim_keys(&self) -> bool {
        let of_session = || self.session.setting(settings::KEYS) == Some(settings::VIM_KEYS);
        self.session.is_attached() && self.own_vim_keys.unwrap_or_else(of_session)
    }

    /// Returns the view in which commands from keys and the prompt run.
    pub(super) fn command_view(&self) -> ViewId {
        self.focus.unwrap_or(ViewId::Top)
    }

    /// Returns the focused view, as the target of keys.
    pub(super) fn target(&self) -> Target {
        self.target_in(self.command_view())
    }

    pub(super) fn target_in(&self, view: ViewId) -> Target {
        let state = self.state();
        let mode = view
            .window()
            .and_then(|window| win::Mode::of(state.meta(), window));
        if self.terminal(view).is_some() || mode == Some(win::Mode::Hidden) {
            return Target::program();
        }
        let name = state.buffer_of(view).map_or("", |id| state.shown_name(id));
        // A program in `win` can ask for a password at any time.
        Target::file(name, state.is_private_view(view) || mode.is_some())
    }

    pub(super) fn focused_window(&self) -> Option<WindowId> {
        self.focus?.window()
    }

    pub(super) fn focused_body(&self) -> Option<ViewId> {
        self.focused_window().map(ViewId::Body)
    }

    /// Returns a view's selections. The primary one is its dot.
    pub(super) fn selections(&self, view: ViewId) -> Selections {
        let selections = self.pending.views.selections(self.node(), view);
        selections.unwrap_or_else(|| Span::default().into())
    }

    /// Returns what the editing functions need to know about a view.
    pub(super) fn editing(&self, view: ViewId) -> Option<Context<'_>> {
        let cx = Context::new(self.state(), self.text(view)?.1, &self.selections(view));
        let cx = cx.with_folds(self.decor(view).hidden);
        let cx = cx
            .with_markdown(crate::markdown::prose)
            .with_shelf(&self.scanned);
        Some(cx.with_term(self.terminal(view).map(|(_, term)| term)))
    }

    pub(super) fn set_selections(&mut self, view: ViewId, selections: Selections) {
        let node = self.session.node_mut();
        if node.buffer_of(view).is_ok()
            && let Err(error) = self.pending.views.select(node, view, selections)
        {
            self.error(&error);
        }
    }

    /// Replaces all of a view's selections by one.
    pub(super) fn set_dot(&mut self, view: ViewId, dot: Span) {
        self.set_selections(view, dot.into());
    }

    /// Applies a plan as part of an undo group. If another attachment leads the buffer, the plan
    /// goes into its draft.
    pub(super) fn apply(&mut self, view: ViewId, mut plan: Plan, group: GroupId) -> Result {
        if let Some(first) = plan.splices.first() {
            self.require_writable(view)?;
            self.require_name_kept(view, first.at.q0)?;
        }
        if self.state().is_field(view) {
            let sent = self
                .buffer(view)
                .and_then(|it| console::messages(it.text()).last());
            if sent
                .zip(plan.splices.first())
                .is_some_and(|(sent, first)| first.at.q0 < sent.mark.q1)
            {
                return miss("that message is sent already; write after it");
            }
            for splice in &mut plan.splices {
                splice.text = console::without_marks(&splice.text).into();
            }
        }
        let client = &mut self.session.client;
        self.pending.apply(client, view, plan, group).or_else(fail)
    }

    /// Anchors a place in the current text of a view's buffer.
    pub(super) fn anchor<T: Place>(
        &self,
        view: ViewId,
        place: T,
        gravity: Gravity,
    ) -> Option<Anchor<T>> {
        let revision = self.node().revision(self.state().buffer_of(view)?);
        Some(Anchor::new(revision, place, gravity))
    }

    pub(super) fn hierarchy(&self, view: ViewId) -> Option<Rc<Hierarchy>> {
        let (id, buffer, _) = self.text(view)?;
        Some(
            self.hierarchies
                .get(self.node().revision(id), buffer.text()),
        )
    }

    /// Scrolls a view to a screen row, which may be a virtual line.
    pub(super) fn set_top(&mut self, view: ViewId, top: Top) {
        self.set_origin(view, top.start);
        self.outlines.set_top(self.session.node(), view, top);
    }

    pub(super) fn set_origin(&mut self, view: ViewId, origin: u64) {
        if self.text(view).is_none_or(|(.., old)| old.origin == origin) {
            return;
        }
        let node = self.session.node_mut();
        let result = self.pending.views.scroll(node, view, origin);
        self.check(result);
        if self
            .terminal(view)
            .is_some_and(|(_, term)| origin < self.live_origin(view, term))
        {
            self.scrolled_back.insert(view);
        } else {
            self.scrolled_back.remove(&view);
        }
    }

    /// Returns whether a view's selections and origin override the session's.
    pub(super) fn is_local(&self, view: ViewId) -> bool {
        self.pending.views.local().contains_key(&view)
    }

    pub(super) fn set_focus(&mut self, view: ViewId) {
        if self.focus != Some(view) {
            self.focus_epoch += 1;
            if tags::renaming(self.node()).is_some()
                && let Err(error) = exec::commit_rename(self.session.node_mut(), self.last_window)
            {
                self.error(&error);
            }
        }
        self.focus = Some(view);
        self.last_window = view.window().or(self.last_window);
        if self.session.is_leading()
            && let Err(error) = windows::focus(self.node_mut(), Some(view))
        {
            self.error(&error);
        }
    }

    /// A comparison is shown in panes with either layout.
    pub(super) fn has_panes(&self) -> bool {
        Layout::of(self.state()) == Layout::Panes || self.comparisons.shown().is_some()
    }

    /// Focuses the pane that was used last, or else the panel or the session's tag.
    pub(super) fn focus_active_pane(&mut self) {
        let window = self.pane_to_focus();
        self.set_focus(window.map_or(ViewId::Top, ViewId::Body));
        self.arrange();
    }

    /// Updates the panes, and returns the window in the active one or else in the panel.
    pub(super) fn pane_to_focus(&mut self) -> Option<WindowId> {
        let project = self.own_project().cloned();
        let panes = &mut self.geometry.panes;
        panes.update(
            self.session.node().state(),
            project.as_deref(),
            None,
            &self.recent,
        );
        let compared = self
            .comparisons
            .pair()
            .map(|it| it.companion.unwrap_or(it.windows[it.side]));
        compared.or(panes.active()).or(panes.shown.panel)
    }

    /// Returns the root that paths are shown relative to, ending in a slash.
    pub(super) fn project(&self) -> Option<&str> {
        let stored = || view::project(self.session.client.node()?.state());
        self.own_project().map(|root| &**root).or_else(stored)
    }

    pub(super) fn own_project(&self) -> Option<&Rc<str>> {
        let home = self.home.as_ref()?;
        Some(home.project.as_ref().unwrap_or(&home.directory))
    }

    /// Returns whether another UI that shares the session may be showing a window.
    pub(super) fn is_shown_elsewhere(&self, window: WindowId) -> bool {
        self.session.has_company() && self.peers.may_show(window)
    }

    /// Returns a path, or a message with paths, as the user reads it.
    pub(super) fn relative(&self, text: &str) -> String {
        match self.project().filter(|_| !self.session.is_acme()) {
            Some(root) => view::relative(text, root),
            None => text.into(),
        }
    }

    /// Writes a record in the top row's buffer, if it differs and this UI leads that buffer.
    pub(super) fn store_in_top_row<V: Codec + ?Sized>(
        &mut self,
        record: &Record<V>,
        value: Option<V::Value<'_>>,
    ) {
        let top = self.buffer(ViewId::Top);
        if let Some(change) = top.and_then(|top| record.update(top, value)) {
            self.store(ViewId::Top, change);
        }
    }

    /// Changes a setting of a view's buffer, if this UI leads that buffer.
    pub(super) fn store(&mut self, view: ViewId, setting: Setting) {
        if let Some(id) = self.state().buffer_of(view)
            && self.leads_text(view)
            && let Err(error) = self.node_mut().append_buffer(id, setting.into())
        {
            self.error(&error);
        }
    }

    pub(super) fn require_writable(&self, view: ViewId) -> Result {
        let Some((id, buffer, _)) = self.text(view) else {
            return Ok(());
        };
        match self.kind(view) {
            WindowKind::Terminal => fail("terminal output is read-only; you can `Snarf` it"),
            WindowKind::List => miss("this panel is read-only; Esc returns to the text"),
            WindowKind::Console { is_field: false } => {
                miss("the transcript is read-only; write in the field below it")
            }
            WindowKind::Side if self.state().is_fixed(id) => {
                miss("this side of the comparison is read-only")
            }
            WindowKind::File
                if self.geometry.options.has_status_row && kind::is_printed(buffer) =>
            {
                miss("output is read-only; Esc returns to the text")
            }
            WindowKind::File | WindowKind::Side
                if self.binaries.protects(id, buffer) && !self.session.is_acme() =>
            {
                Err(Failure::Binary(id))
            }
            WindowKind::File | WindowKind::Side | WindowKind::Console { is_field: true } => Ok(()),
        }
    }

    /// Refuses an edit that starts in a window's title. Only the acme preset renames like that.
    fn require_name_kept(&self, view: ViewId, start: u64) -> Result {
        if !matches!(view, ViewId::Tag(_)) || self.session.is_acme() {
            return Ok(());
        }

        let is_in_title =
            |tag: &Buffer| tag_text::is_in_editors_part(&tag.text().to_string(), start);
        if self.buffer(view).is_some_and(is_in_title) {
            return miss("the title is read-only; Esc returns to the text, and Save as renames it");
        }
        Ok(())
    }

    pub(super) fn guarded_focus(&self) -> GuardedFocus {
        GuardedFocus {
            epoch: self.focus_epoch,
            is_list: self
                .focus
                .is_some_and(|view| self.kind(view) == WindowKind::List),
        }
    }

    /// Returns whether the focus is in a list whose letters are off after a click.
    pub(super) fn is_in_clicked_list(&self) -> bool {
        self.typing_guard.covers_list(self.guarded_focus())
    }

    pub(super) fn require_focus(&self) -> Result<ViewId> {
        self.focus.map_or_else(|| miss(NO_FOCUS), Ok)
    }

    /// Returns whether this UI shows what no UI has asked for. While it waits for the lead, its
    /// user has acted last, and the leading UI may be out of reach.
    pub(super) fn is_default_ui(&self) -> bool {
        let session = &self.session;
        let is_leader = session.client.leader() == session.node().attachment();
        is_leader || session.awaits_lead() || !session.has_company()
    }

    /// Fails unless this UI leads the session. A sharing UI then requests the lead.
    pub(super) fn require_lead(&mut self) -> Result {
        self.require_lead_with(None)
    }

    /// Like [`Self::require_lead`], and also takes a buffer from another sharing UI.
    pub(super) fn require_lead_with(&mut self, buffer: Option<BufferId>) -> Result {
        self.session.want_lead(buffer.map(Shard::Buffer));
        if self.session.awaits_lead() {
            return Err(Failure::NeedsLead);
        }
        if self.session.is_leading() {
            return Ok(());
        }
        self.require_full_ui()?;
        fail(exec::OFFLINE)
    }

    /// Fails if this UI only watches.
    pub(super) fn require_full_ui(&self) -> Result {
        if !self.session.client.can_lead() {
            return fail(self.session.watching_message());
        }
        Ok(())
    }

    pub(super) fn require_browser(&self) -> Result {
        if !self.geometry.is_browser {
            return fail("this action needs a browser; run `apex web start` to open one");
        }
        Ok(())
    }

    pub(super) fn require_connection(&self) -> Result {
        if self.session.is_offline() {
            return fail(exec::OFFLINE);
        }
        Ok(())
    }

    /// Updates tags, focus and layout after the session has changed.
    pub(super) fn refresh(&mut self) {
        let result = tags::refresh(self.node_mut());
        self.check(result);
        self.follow_comparisons();
        let node = self.session.node();
        self.pending.views.update(node);
        let exists = |view: &ViewId| node.state().buffer_of(*view).is_some();
        if !self.focus.as_ref().is_some_and(exists) {
            let was_closed = self.focus.is_some();
            // Output that the user has put away must not return to cover the first screen.
            let is_put_away = |window| self.geometry.panes.is_behind_first_screen(window);
            let is_candidate = |window| exists(&ViewId::Body(window)) && !is_put_away(window);
            let previous = self.recent.find(is_candidate);
            let caller = self.caller.resumed(node.state()).filter(exists);
            let closed = self.focus.and_then(ViewId::window);
            let panes = &self.geometry.panes;
            let terminal =
                closed.and_then(|closed| panes.next_terminal(node.state(), closed, &self.recent));
            let can_have_focus =
                |view: &ViewId| exists(view) && !view.window().is_some_and(is_put_away);
            self.focus = windows::focus_view(node).filter(can_have_focus);
            self.focus_epoch += 1;
            self.last_window = self.last_window.or(self.focused_window());

            if let Some(view) = caller.or(terminal.map(ViewId::Body)) {
                self.set_focus(view);
            } else if was_closed && self.has_panes() {
                self.focus_after_closing();
            } else if let Some(window) = previous.filter(|_| !self.session.is_acme()) {
                self.set_focus(ViewId::Body(window));
            }
        }
        self.arrange();
    }

    /// Moves the focus to whatever takes a closed window's place. It is never the session's tag,
    /// where keys that were typed ahead would do harm.
    pub(super) fn focus_after_closing(&mut self) {
        if let Some(window) = self.pane_to_focus() {
            return self.set_focus(ViewId::Body(window));
        }

        self.focus = None;
        self.focus_epoch += 1;
        if self.session.is_leading() {
            let result = windows::focus(self.node_mut(), None);
            self.check(result);
        }
    }

    /// Keeps the focus in a comparison that is replaced, and returns it to where it was before a
    /// comparison opened or was covered.
    fn follow_comparisons(&mut self) {
        let Some(node) = self.session.client.node() else {
            return;
        };
        let state = node.state();
        let was_shown = self.comparisons.shown().is_some();
        let focus = self.focused_window();
        let mut next = self.comparisons.update(node, focus);
        if next.is_none() && focus.is_some_and(|it| state.window(it).is_none()) {
            let previous = self.recent.find(|it| {
                let is_ordinary = state.window(it).is_some() && !state.is_side(it);
                is_ordinary || self.comparisons.has(it)
            });
            next = previous.filter(|it| was_shown || state.is_side(*it));
            self.comparisons.update(node, next);
        }
        self.comparisons.follow_edits(&self.session);
        if let Some(window) = next {
            self.set_focus(ViewId::Body(window));
        }
    }

    pub(super) fn arrange(&mut self) {
        self.follow_comparisons();
        let Some(state) = &self.session.client.node().map(Node::shown_state) else {
            self.geometry
                .update(&State::new(), Options::default(), None);
            return self.geometry.follow_focus(None);
        };
        let mut options = Options::of(state);
        options.has_controls = self.geometry.is_browser && options.has_trim;
        options.project = self.own_project().cloned();
        options.compared = self.comparisons.views();
        let focused_tag = self.focus.filter(|view| matches!(view, ViewId::Tag(_)));
        options.attended = [focused_tag, self.pointed];
        if options.compared.is_some() {
            options.layout = Layout::Panes;
        }
        self.geometry.panes.shown.pair = self.comparisons.pair();
        let has_company = self.session.has_company();
        if let Some(tag @ ViewId::Tag(_)) = self.focus
            && let Some(area) = self.geometry.text_area(tag)
            && let Some(flow) = options.flow(state, tag, area)
        {
            let dot = self.dot(tag);
            let is_touched = |at: &Span| at.q0 <= dot.q1 && dot.q0 <= at.q1 && !at.is_empty();
            options.expanded = (dot.q0 <= u64::from(flow.elided)).then_some(tag);
            options.unabridged = flow.omitted.iter().any(is_touched).then_some(tag);
        }
        let window = self.focused_window();
        let has_panes = options.layout == Layout::Panes;
        if has_panes {
            self.geometry.panes.ignores_new = has_company && !self.session.is_leading();
            let project = options.project.as_deref();
            self.geometry
                .panes
                .update(state, project, window, &self.recent);
        }
        if let Some(window) = window {
            self.recent.touch(window);
            self.caller.update(state, window, &self.recent);
        }
        options.hinted = self.hinted_windows(state);
        if options.has_status_row {
            options.titles = titles::shown(state, &self.geometry.panes, self.focus);
        }
        // Only the leader can change the session's columns to make room, and others see that.
        let is_local = has_panes
            || self.geometry.panes.is_isolated
            || options.has_trim && (has_company || !self.session.is_leading());
        self.geometry
            .update(state, options, window.filter(|_| is_local));
        self.geometry.follow_focus(self.focus);
        if has_company {
            let visible: Vec<_> = self.geometry.visible_views().chain(self.focus).collect();
            self.pending
                .views
                .set_visible(self.session.node(), &visible);
        }
    }

    /// Returns the focused list, or both sides of the focused comparison.
    fn hinted_windows(&self, state: &State) -> Vec<WindowId> {
        let Some(view @ ViewId::Body(window)) = self.focus else {
            return Vec::new();
        };
        match self.comparisons.shown() {
            Some(open) if open.views().contains(&view) => open.record.windows.into(),
            _ => Vec::from_iter(state.dock_of(view).map(|_| window)),
        }
    }

    /// Exits once the daemon has confirmed the user's work, and then shows a message.
    pub(super) fn leave(&mut self, farewell: impl Into<String>) {
        self.exit.get_or_insert(Exit::Leave(farewell.into()));
    }

    /// Reports that this UI's own work has failed.
    pub(super) fn report(&mut self, failure: Failure) {
        if let Failure::Error(error) = &failure {
            self.own_error = Some(error.clone());
        }
        self.show(failure);
    }

    /// Returns the error that has occurred since the user entered anything.
    pub(super) fn unseen_error(&self) -> Option<&String> {
        match &self.unseen {
            Some(Failure::Error(error)) => Some(error),
            _ => None,
        }
    }

    /// Turns a failure into a message, which stays until the user enters something more.
    fn show(&mut self, failure: Failure) {
        if let Failure::Binary(id) = failure {
            self.binaries.refused = Some(id);
        }
        if failure != Failure::Evident {
            self.info(failure.to_string());
            self.message.is_alarm = matches!(failure, Failure::Error(_));
            self.unseen = Some(failure);
        }
    }

    /// Reports an error that is not the result of an input.
    pub(super) fn error(&mut self, error: &impl Display) {
        self.show(Failure::Error(error.to_string()));
    }

    /// Like [`Self::error`], for a result.
    pub(super) fn check<T>(&mut self, result: Result<T, impl Display>) {
        if let Err(error) = result {
            self.error(&error);
        }
    }

    /// Tells the user how a request has ended, if its sender has asked for that.
    pub(super) fn show_outcome(&mut self, request: RequestId, error: Option<&ErrorMessage>) {
        if !self.session.checked.remove(&request) {
            return;
        }
        let confirmation = self.session.confirmation.take_if(|(id, _)| *id == request);
        if let Some(error) = error {
            self.error(&error.message);
        } else if let Some((_, text)) = confirmation {
            self.mention(text);
        }
    }

    /// Clears the message, unless it is about a failure that the user cannot have seen.
    pub(super) fn clear_message(&mut self) {
        if self.unseen.is_none() {
            self.message = Status::default();
        }
    }

    /// Like [`Self::info`], for news that must not hide an error.
    pub(super) fn mention(&mut self, text: impl Into<String>) {
        if !self.message.is_alarm {
            self.info(text);
        }
    }

    pub(super) fn info(&mut self, text: impl Into<String>) {
        self.topic = None;
        self.message = Status {
            text: text.into(),
            is_alarm: false,
        };
    }

    pub(super) fn show_lease_request(&mut self, leader: AttachmentId, what: &str) {
        let name = self.session.name_of(leader);
        self.mention(format!("asking {name} for {what}"));
        if !self.message.is_alarm {
            self.topic = Some(Topic::LeaseRequest);
        }
    }

    pub(super) fn clear_lease_request(&mut self) {
        self.end_topic(Topic::LeaseRequest);
    }

    pub(super) fn end_topic(&mut self, topic: Topic) {
        if self.topic == Some(topic) {
            self.topic = None;
            self.message = Status::default();
        }
    }
}
