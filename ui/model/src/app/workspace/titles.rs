//! The titles of the windows that do not show a file, and the tabs of each side of the screen.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::panel::Side;
use apex_replica::model::state::State;

use super::geometry::names;
use super::geometry::panes::Panes;
use crate::view::file_row::{Part, Segment, shortened};
use crate::view::metrics::{Title, text_of};

const TAB_WIDTH_MAX: usize = 28;

/// Returns the titles of the visible windows. A tag that has the focus shows its own text.
pub(super) fn shown(state: &State, panes: &Panes, focus: Option<ViewId>) -> Vec<Title> {
    let shown = &panes.shown;
    let mut titles = Vec::new();
    for side in Side::ALL {
        let docked = shown.docks.at(side).map(|docked| docked.window);
        let output = shown.panel.filter(|_panel| side == Side::Bottom);
        let mut front = docked.chain(output);
        if let Some(first) = front.next() {
            let tabs = tabs(state, panes, side, first);
            if tabs.len() > 1 || names::title(state, first).is_some() {
                titles.push(title(state, first, tabs));
            }
        }
        // The first panel of a group has the group's title.
        titles.extend(front.filter_map(|window| {
            let own = names::own_title(state, window)?;
            Some(title(state, window, vec![tab(state, window, &own, true)]))
        }));
    }
    let sides = shown.pair.iter().flat_map(|pair| pair.windows);
    titles.extend(shown.panes().into_iter().chain(sides).filter_map(|window| {
        let own = names::title(state, window)?;
        Some(title(state, window, vec![tab(state, window, &own, true)]))
    }));
    titles.retain(|title| focus != Some(ViewId::Tag(title.window)));
    titles
}

fn title(state: &State, window: WindowId, tabs: Vec<Segment>) -> Title {
    let body = ViewId::Body(window);
    Title {
        window,
        tabs,
        covers_tag: state.is_side(window)
            || state.dock_of(body).is_some_and(|dock| dock.tool.is_empty()),
    }
}

fn tabs(state: &State, panes: &Panes, side: Side, front: WindowId) -> Vec<Segment> {
    let all = panes.tabs(state, side).into_iter();
    all.map(|(window, text)| tab(state, window, &text, window == front))
        .collect()
}

fn tab(state: &State, window: WindowId, text: &str, is_front: bool) -> Segment {
    let is_unsaved =
        text_of(state, ViewId::Body(window)).is_some_and(|(_, body)| body.is_unsaved());
    let part = Part::Window {
        window,
        is_focused: is_front,
        is_visible: is_front,
    };
    let mark = if is_unsaved { "•" } else { "" };
    Segment::new(part, format!(" {}{mark} ", shortened(text, TAB_WIDTH_MAX)))
}
