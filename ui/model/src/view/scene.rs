//! The inputs of a frame.

use std::collections::BTreeMap;

use apex_replica::ids::{Version, ViewId};
use apex_replica::model::buffer::{Buffer, View};
use apex_replica::model::state::State;
use apex_replica::replica::node::decorations::Store;
use apex_replica::selection::Selections;
use apex_replica::text::Span;
use unicode_width::UnicodeWidthStr as _;

use super::cursors::Peer;
use super::expected::Expected;
use super::file_row::Segment;
use super::grid::Looks;
use super::metrics::Options;
use crate::layout::Screen;
use crate::layout::wrap::Decor;
use crate::theme::Mark;

/// A sweep of the second or third button, as far as it has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sweep {
    /// Over which text.
    pub view: ViewId,
    /// What it covers.
    pub at: Span,
    /// [`Mark::Executing`] or [`Mark::Looking`].
    pub mark: Mark,
}

/// What the top row says at its right end.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Status {
    /// The words.
    pub text: String,
    /// Whether something is wrong.
    pub is_alarm: bool,
}

/// What the user types in the top row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The words.
    pub text: String,
    /// How many bytes of them are before the cursor.
    pub at: usize,
    /// What is said behind them.
    pub hint: String,
}

/// The mode of vim keys, as the focused window shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Modal {
    pub(crate) view: ViewId,
    pub(crate) name: &'static str,
    /// The keys of an incomplete command.
    pub(crate) typed: String,
    pub(crate) caret: Caret,
}

/// A cursor that has a shape of its own, and is shown inside a selection too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Caret {
    pub(crate) at: u64,
    pub(crate) shape: CaretShape,
}

/// The values are those of the terminal's steady cursors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CaretShape {
    Block = 2,
    Underline = 4,
    Bar = 6,
}

/// All that the view shows.
#[derive(Debug)]
pub struct Scene<'a> {
    /// The session.
    pub state: &'a State,
    /// Where things are.
    pub screen: &'a Screen,
    /// The selections and origins that are this user's own while somebody else leads.
    pub local: &'a BTreeMap<ViewId, View>,
    /// Which view has the keyboard.
    pub focus: Option<ViewId>,
    /// A sweep in progress.
    pub sweep: Option<Sweep>,
    /// What the top row says.
    pub status: &'a Status,
    /// What is typed there, while something is.
    pub entry: Option<&'a Entry>,
    /// The looks of all grids so far.
    pub looks: &'a Looks,
    /// What was typed into a program that did not show it yet.
    pub expected: Option<Expected<'a>>,
    /// The version of each text whose end was in sight last.
    pub seen: &'a BTreeMap<ViewId, Version>,
    /// Several selections of one view's text, in order; the last is also the view's own.
    pub selections: Option<(ViewId, &'a [Span])>,
}

/// The inputs of a frame besides its [`Scene`].
#[derive(Debug, Default)]
pub(crate) struct Extras<'a> {
    pub(crate) options: Options,
    /// The file row, which takes the place of the session's tag.
    pub(crate) file_row: Option<Vec<Segment>>,
    pub(crate) status_row: Vec<Segment>,
    /// The tag in the top row, if it is not the session's.
    pub(crate) top: Option<ViewId>,
    pub(crate) decorations: Option<&'a Store>,
    /// The inline text, virtual lines and folds of each body.
    pub(crate) decors: BTreeMap<ViewId, Decor<'a>>,
    /// The terminal view that shows the editor's cursor instead of its program's.
    pub(crate) copying: Option<ViewId>,
    /// The selections of the views that have several.
    pub(crate) selections: BTreeMap<ViewId, Selections>,
    /// The rows of a panel that are selected together.
    pub(crate) marked_rows: Option<(ViewId, Vec<u64>)>,
    /// The columns that views are scrolled to, where that is not 0.
    pub(crate) lefts: BTreeMap<ViewId, u64>,
    /// The search matches in one view, sorted and disjoint.
    pub(crate) matches: Option<(ViewId, &'a [Span])>,
    /// The selections of other UIs.
    pub(crate) peers: Vec<Peer<'a>>,
    pub(crate) modal: Option<&'a Modal>,
}

impl Extras<'_> {
    pub(super) fn marked_rows_in(&self, view: ViewId) -> &[u64] {
        match &self.marked_rows {
            Some((own, rows)) if *own == view => rows,
            _ => &[],
        }
    }

    pub(super) fn modal_in(&self, view: ViewId) -> Option<&Modal> {
        self.modal.filter(|modal| modal.view == view)
    }
}

/// Returns the cells that a status takes at the right end of the top row.
pub(crate) fn status_width(status: &Status) -> usize {
    match status.text.width() {
        0 => 0,
        width => width + 2,
    }
}

/// Returns whether a window on this buffer shows that it is modified.
#[must_use]
pub(crate) fn is_dirty(buffer: &Buffer) -> bool {
    buffer.is_unsaved()
}

/// Returns a view's selection and origin: the user's own ones while watching.
#[must_use]
pub(crate) fn view_of(scene: &Scene<'_>, buffer: &Buffer, id: ViewId) -> View {
    shown_view(scene.local, buffer, id)
}

pub(crate) fn shown_view(local: &BTreeMap<ViewId, View>, buffer: &Buffer, id: ViewId) -> View {
    let len = buffer.text().len();
    match local.get(&id) {
        Some(local) => View {
            dot: local.dot.clamped(len),
            origin: local.origin.min(len),
        },
        None => buffer.view(id).unwrap_or_default(),
    }
}

/// Returns a view's selections if it has several.
pub(super) fn selections_of(
    scene: &Scene<'_>,
    extras: &Extras<'_>,
    id: ViewId,
) -> Option<Selections> {
    let of_scene = || {
        Selections::new(
            spans_of(scene.selections, id).iter().map(|at| (*at).into()),
            0,
        )
    };
    extras.selections.get(&id).cloned().or_else(of_scene)
}

/// Returns the spans if they belong to this view.
pub(super) fn spans_of(spans: Option<(ViewId, &[Span])>, id: ViewId) -> &[Span] {
    spans
        .filter(|(view, _)| *view == id)
        .map_or(&[], |(_, spans)| spans)
}
