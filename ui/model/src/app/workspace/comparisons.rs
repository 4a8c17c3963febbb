//! The session's comparisons as this UI sees them: which one is shown, and how its texts differ.

use apex_commands::exec::is_being_read;
use apex_replica::ids::{BufferId, SERVER, Seq, Shard, ViewId, WindowId};
use apex_replica::model::comparison::{Comparison, Mode};
use apex_replica::model::decoration::Layer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::node::Node;
use apex_replica::replica::node::decorations::Store;
use apex_replica::sort::Sort;
use apex_replica::text::Span;

use super::geometry::catalog::is_document;
use super::moved_lines::edit_since;
use super::session::Session;
use crate::layout::differences::{AFTER, BEFORE, Differences, SIDES};
use crate::layout::pair::Pair;
use crate::layout::wrap::{BUTTONS_ABOVE, Compared};
use crate::view::metrics::ComparedViews;

/// Aligning wrapped lines takes a pass over their change. With a longer one, lines are cut.
const WRAPPED_COUNT_MAX: u64 = 1 << 15;

#[derive(Debug, Default)]
pub(crate) struct Comparisons {
    all: Vec<Open>,
    /// Those of other UIs. One that this UI takes over can keep its windows.
    foreign: Vec<Comparison>,
    /// An index into `all`.
    shown: Option<usize>,
    /// The document that had the focus when the comparison was shown without it.
    companion: Option<WindowId>,
    /// The layout's last entry when all windows were searched.
    layout: Option<Seq>,
    /// The user's choice.
    pub(crate) is_inline: Option<bool>,
    /// The colours of the shown sides, if tools cannot decorate them.
    pub(crate) colours: [Option<Layer>; 2],
    /// Increases when a side looks different without an edit of its own.
    pub(crate) revision: u64,
}

/// A comparison that this UI has asked for, or has had the focus in.
#[derive(Debug)]
pub(crate) struct Open {
    pub(crate) record: Comparison,
    /// The side with the cursor.
    pub(crate) side: usize,
    /// Where the cursor goes, until the texts have been shown.
    pub(crate) start: Option<Start>,
    /// Whether changes have moved since the folds were checked.
    pub(crate) has_moved: bool,
    /// Whether a text is incomplete, and so the differences are unknown.
    pub(crate) is_loading: bool,

    compared: Option<([Revision; 2], Differences)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    FirstChange,
    Line(u64),
    Cursor,
}

impl Comparisons {
    pub(crate) fn all(&self) -> &[Open] {
        &self.all
    }

    pub(crate) fn has(&self, window: WindowId) -> bool {
        self.all
            .iter()
            .any(|open| open.record.windows.contains(&window))
    }

    pub(crate) fn shown(&self) -> Option<&Open> {
        self.all.get(self.shown?)
    }

    pub(crate) fn shown_mut(&mut self) -> Option<&mut Open> {
        self.all.get_mut(self.shown?)
    }

    /// Returns which side of the shown comparison a view is.
    pub(crate) fn side_of(&self, view: ViewId) -> Option<usize> {
        self.shown()?.views().iter().position(|side| *side == view)
    }

    /// Follows the records and the focus. If the focused side has been replaced, it returns the
    /// window in its place.
    pub(crate) fn update(&mut self, node: &Node, focus: Option<WindowId>) -> Option<WindowId> {
        let state = node.state();
        let was_inside = self
            .shown()
            .is_some_and(|open| open.side_of(focus).is_some());
        let layout = state.applied(Shard::Layout);
        let mut records = self
            .all
            .iter()
            .map(|open| &open.record)
            .chain(&self.foreign);
        let is_current = records
            .all(|record| state.comparison_of(record.windows[AFTER]).as_ref() == Some(record));
        let is_unknown = focus.is_some_and(|window| state.is_side(window)) && !was_inside;
        if self.layout != layout || is_unknown || !is_current {
            self.layout = layout;
            self.load(node, focus, was_inside);
        }
        let is_replaced = was_inside && focus.is_some_and(|window| !self.has(window));
        let successor = if is_replaced {
            self.shown().map(Open::window)
        } else {
            None
        };
        if !self.all.is_empty()
            && let Some(window) = successor.or(focus)
        {
            self.follow_focus(state, window);
        }
        successor
    }

    fn load(&mut self, node: &Node, focus: Option<WindowId>, was_inside: bool) {
        let state = node.state();
        let document = focus.filter(|window| is_document(state, *window));
        let was_shown = self.shown().map(|open| open.record.windows);
        let mut old = std::mem::take(&mut self.all);
        self.shown = None;
        self.foreign.clear();
        let mut records: Vec<_> = state.comparisons().collect();
        // A new one of this UI's takes the place of another UI's that the user has visited.
        records.order_by_key(|record| record.ui != node.attachment());
        for record in records {
            let is_own = record.ui == node.attachment();
            let is_new = old.iter().all(|open| open.record != record);
            let is_same = |open: &mut Open| {
                open.record.description.name == record.description.name
                    && (open.record.ui == record.ui || is_own && is_new)
            };
            let known = old
                .extract_if(.., is_same)
                .max_by_key(|open| Some(open.record.windows) == was_shown);
            let is_entered =
                !was_inside && focus.is_some_and(|window| record.windows.contains(&window));
            if known.is_none() && !is_own && !is_entered {
                self.foreign.push(record);
                continue;
            }
            // The user may have left a list before the comparison of its row has arrived.
            let is_late = document.is_some() && !record.description.panel.is_empty();
            if is_new && is_own && record.mode == Mode::Show && !is_late {
                self.shown = Some(self.all.len());
                self.companion = document;
            } else if known
                .as_ref()
                .is_some_and(|open| Some(open.record.windows) == was_shown)
            {
                self.shown.get_or_insert(self.all.len());
            }
            self.all.push(match known {
                Some(known) if !is_new => known,
                known => {
                    let is_visited = !is_own && record.ui != SERVER;
                    Open::new(record, known, is_visited)
                }
            });
        }
    }

    fn follow_focus(&mut self, state: &State, window: WindowId) {
        let has_focus =
            |open: &Open| open.side_of(Some(window)).is_some() || open.list(state) == Some(window);
        if !self.shown().is_some_and(has_focus) {
            let is_left = is_document(state, window) && self.companion != Some(window);
            let focused = self.all.iter().position(has_focus);
            if is_left || focused.is_some() {
                self.shown = focused;
                self.companion = None;
            }
        }
        self.companion
            .take_if(|window| !is_document(state, *window));
        if let Some(open) = self.shown_mut() {
            open.side = open.side_of(Some(window)).unwrap_or(open.side);
        }
    }

    /// Brings the differences of the shown comparison up to date.
    pub(crate) fn follow_edits(&mut self, session: &Session) {
        let has_changed = self.shown_mut().and_then(|open| open.follow_edits(session));
        self.revision += u64::from(has_changed == Some(true));
    }

    pub(crate) fn pair(&self) -> Option<Pair> {
        self.shown().map(|open| Pair {
            windows: open.record.windows,
            side: open.side,
            is_inline: open.is_one_text().then_some(true).or(self.is_inline),
            companion: self.companion,
        })
    }

    pub(crate) fn views(&self) -> Option<ComparedViews> {
        self.shown().map(|open| ComparedViews {
            views: open.views(),
            is_cut: open
                .compared
                .as_ref()
                .is_some_and(|(_, differences)| differences.longest > WRAPPED_COUNT_MAX),
        })
    }

    /// Returns what a view needs to lay out and paint a side.
    pub(crate) fn decor<'a>(
        &'a self,
        (node, store): (&Node, &'a Store),
        side: usize,
        is_inline: bool,
    ) -> Option<Compared<'a>> {
        let open = self.shown()?;
        let before = open.buffers(node.state())?[BEFORE];
        // A file's own buttons, such as those that run tests, are not about its changes.
        let buttons = if node.state().is_fixed(before) {
            store.layers_with(before, BUTTONS_ABOVE).next()
        } else {
            None
        };
        Some(Compared {
            buttons,
            differences: open.differences(node)?,
            colours: &self.colours,
            side,
            is_inline,
        })
    }
}

impl Open {
    fn new(record: Comparison, old: Option<Self>, is_visited: bool) -> Self {
        let description = &record.description;
        // The rows of a built-in list can be versions of one file, each with its own changes.
        let is_next_row = description.tool.is_empty() && record.mode != Mode::Update;
        let old =
            old.filter(|open| open.record.description.path == description.path && !is_next_row);
        let start = match (description.line, &old) {
            _ if is_visited => Start::Cursor,
            (0, Some(old)) => old.start.unwrap_or(Start::Cursor),
            (0, None) => Start::FirstChange,
            (line, _) => Start::Line(u64::from(line) - 1),
        };
        let Some(mut old) = old else {
            return Self {
                record,
                side: AFTER,
                start: Some(start),
                has_moved: false,
                is_loading: false,
                compared: None,
            };
        };
        if old.record.windows != record.windows || start != Start::Cursor {
            old.start = Some(start);
        }
        Self { record, ..old }
    }

    pub(crate) const fn window(&self) -> WindowId {
        self.record.windows[self.side]
    }

    pub(crate) fn views(&self) -> [ViewId; 2] {
        self.record.windows.map(ViewId::Body)
    }

    pub(crate) fn buffers(&self, state: &State) -> Option<[BufferId; 2]> {
        let [before, after] = self.views().map(|view| state.buffer_of(view));
        Some([before?, after?])
    }

    fn side_of(&self, window: Option<WindowId>) -> Option<usize> {
        self.record
            .windows
            .iter()
            .position(|own| Some(*own) == window)
    }

    /// A tool shows a plain text, such as a commit's message, as two sides that are the same.
    pub(crate) fn is_one_text(&self) -> bool {
        let [before, after] = &self.record.description.labels;
        let is_unchanged = |(_, found): &(_, Differences)| found.changes.is_empty();
        before == after && !self.is_loading && self.compared.as_ref().is_some_and(is_unchanged)
    }

    /// Returns the panel whose rows it steps through.
    pub(crate) fn list(&self, state: &State) -> Option<WindowId> {
        let name = Some(&self.record.description.panel).filter(|panel| !panel.is_empty())?;
        let id = state
            .buffer_named(name)
            .filter(|id| state.dock(*id).is_some())?;
        state.windows_of(id).next()
    }

    /// Returns the differences, unless a side has been edited since they were found.
    pub(crate) fn differences(&self, node: &Node) -> Option<&Differences> {
        let (revisions, differences) = self.compared.as_ref()?;
        let buffers = self.buffers(node.state())?;
        let is_current = |side: usize| {
            // Text that is loaded or arrives late is not an edit.
            let len = node.shown(buffers[side]).map(|buffer| buffer.text().len());
            revisions[side] == node.revision(buffers[side])
                && len == Some(differences.texts[side].len())
        };
        SIDES.into_iter().all(is_current).then_some(differences)
    }

    /// Returns whether a text has changed.
    fn follow_edits(&mut self, session: &Session) -> Option<bool> {
        let node = session.node();
        let buffers = self.buffers(node.state())?;
        let is_loading = buffers.into_iter().any(|id| {
            let is_file = node
                .shown(id)
                .is_some_and(|buffer| buffer.kind() == BufferKind::File);
            // A lease that moves later looks the same as a file that is being read.
            let is_read = is_file && self.start.is_some() && is_being_read(&session.client, id);
            is_read || node.state().awaits_text(id)
        });
        if std::mem::replace(&mut self.is_loading, is_loading) || is_loading {
            self.compared = None;
        }
        if self.differences(node).is_some() {
            return Some(false);
        }
        let [before, after] = buffers.map(|id| node.shown(id).map(|buffer| buffer.text().clone()));
        let texts = [before?, after?];
        let old = self
            .compared
            .take()
            .filter(|(old, _)| old.map(Revision::buffer) == buffers);
        let edited = old.and_then(|(revisions, mut differences)| {
            for side in SIDES {
                let old = &differences.texts[side];
                let edit = edit_since(node, revisions[side], old, &texts[side]);
                let len = edit.iter().fold(old.len(), |len, splice| {
                    (len + splice.count()).saturating_sub(splice.at.len())
                });
                (len == texts[side].len()).then_some(())?;
                if let Some((first, last)) = edit.first().zip(edit.last()) {
                    let at = Span::new(first.at.q0, last.at.q1);
                    self.has_moved |= differences.edit(side, texts[side].clone(), at);
                }
            }
            Some(differences)
        });
        self.has_moved |= edited.is_none();
        let differences = match edited {
            Some(edited) => edited,
            None if is_loading => Differences::unknown(texts),
            None => Differences::new(texts, session.progress.clone()),
        };
        self.compared = Some((buffers.map(|id| node.revision(id)), differences));
        Some(true)
    }
}
