//! What the user sees, as a grid of cells: a pure function of the session and a size.
//!
//! It does not know the terminal: roles, not colours; cells, not escape sequences.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_core::ids::{BufferId, Version, ViewId, WindowId};
use apex_core::model::buffer::{Buffer, View};
use apex_core::model::state::State;
use apex_core::replica::node::decorations::Store;
use apex_core::text::Span;

use crate::layout::wrap::Shape;
use crate::layout::{ColumnSpec, FULL_WEIGHT, Rect, Screen, Size, WindowSpec, arrange};
use crate::theme::Mark;

mod expected;
pub(crate) mod floating;
mod frame;
pub mod grid;
mod indicators;
mod looks;
mod margins;
pub(crate) mod metrics;
pub(crate) mod overlays;
mod painter;
mod roles;
mod text;

pub use expected::Expected;
pub use frame::Frame;
use grid::{Grid, Looks};
use metrics::Options;

/// Cells between tab stops where no setting says otherwise; acme's.
pub const TAB_DEFAULT: u16 = 4;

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
    pub(crate) decorations: Option<&'a Store>,
    /// The terminal view that shows the editor's cursor instead of its program's.
    pub(crate) copying: Option<ViewId>,
    /// The search matches in one view, sorted and disjoint.
    pub(crate) matches: Option<(ViewId, &'a [Span])>,
}

/// Lays the session's windows out.
#[must_use]
pub fn screen(state: &State, size: Size) -> Screen {
    lay_out(state, size, Options::default(), None)
}

/// Like [`screen`], with options. `zoomed` gets its column to itself.
pub(crate) fn lay_out(
    state: &State,
    size: Size,
    options: Options,
    zoomed: Option<WindowId>,
) -> Screen {
    let Some(layout) = state.layout() else {
        return arrange(size, &[], &mut |_, _| 1);
    };
    let mut columns: Vec<ColumnSpec> = layout
        .columns
        .iter()
        .map(|column| ColumnSpec {
            id: column.id,
            weight: column.weight,
            windows: column
                .windows
                .iter()
                .map(|slot| WindowSpec {
                    id: slot.window,
                    weight: slot.weight,
                })
                .collect(),
        })
        .collect();
    let is_zoomed = |window: &WindowSpec| zoomed == Some(window.id);
    if let Some(column) = columns
        .iter_mut()
        .find(|column| column.windows.iter().any(is_zoomed))
    {
        for window in &mut column.windows {
            window.weight = if is_zoomed(window) { FULL_WEIGHT } else { 1 };
        }
    }
    arrange(size, &columns, &mut |view, width| {
        options.tag_rows(state, view, width).unwrap_or(1)
    })
}

/// Returns how a text is laid out: that of a terminal as its program thinks it is, whatever room
/// there is.
#[must_use]
pub fn shape(state: &State, (id, buffer): (BufferId, &Buffer), area: Rect) -> Shape {
    if let Some(term) = state.term(id.term()) {
        return Shape {
            width: term.columns,
            tab: TAB_DEFAULT,
            is_of_cells: true,
        };
    }
    let tab = apex_core::editing::indent::tab_width(buffer);
    Shape {
        width: area.width.max(1),
        tab: tab.clamp(1, 64),
        is_of_cells: false,
    }
}

/// Returns the grid.
#[must_use]
pub fn view(scene: &Scene<'_>) -> Grid {
    Rc::unwrap_or_clone(next_frame(scene, None).grid)
}

/// Returns the grid, leaving texts as they are in the last frame where they did not change.
#[must_use]
pub fn next_frame(scene: &Scene<'_>, last: Option<&Frame>) -> Frame {
    Frame::paint(scene, &Extras::default(), last)
}

/// Returns whether a window on this buffer shows that it is modified.
#[must_use]
pub fn is_dirty(buffer: &Buffer) -> bool {
    buffer.is_unsaved()
}

/// Returns whether a file holds commands to be executed beside a project, as acme has it.
#[must_use]
pub fn is_guide(name: &str) -> bool {
    name.ends_with("/guide")
}

/// Returns a view's selection and origin: the user's own ones while watching.
#[must_use]
pub fn view_of(scene: &Scene<'_>, buffer: &Buffer, id: ViewId) -> View {
    let len = buffer.text().len();
    match scene.local.get(&id) {
        Some(local) => View {
            dot: local.dot.clamped(len),
            origin: local.origin.min(len),
        },
        None => buffer.view(id).unwrap_or_default(),
    }
}

/// Returns the spans if they belong to this view.
fn spans_of(spans: Option<(ViewId, &[Span])>, id: ViewId) -> &[Span] {
    spans
        .filter(|(view, _)| *view == id)
        .map_or(&[], |(_, spans)| spans)
}
