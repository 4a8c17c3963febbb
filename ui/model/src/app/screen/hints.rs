//! The keys of the focused panel or comparison: one row of hints, and the list that `?` shows.

use std::rc::Rc;

use apex_replica::ids::{Seq, Shard, ViewId};
use apex_replica::model::comparison::Comparison;
use apex_replica::model::keymap::Scope;
use apex_replica::sort::Sort;

use super::hotspots::{Hotspot, Hotspots, width};
use crate::app::bindings::tool_keymaps::is_typing_key;
use crate::app::bindings::window_keys::{CLOSE_PANEL, FILTER_ROWS, WindowKeys};
use crate::app::bindings::{Bindings, is_plain, menu};
use crate::app::table::{self, Row, capitalized};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::names::words_of;
use crate::app::workspace::kind::WindowKind;
use crate::input::Input;
use crate::input::key::{Code, Key};
use crate::input::keymap::{Binding, Layer};
use crate::input::vim::notation;
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};
use crate::view::floating::keys::{Hint, KeyHints};
use crate::view::grid::Grid;

const SHOW_KEYS: Input = Input::action("show-keys");

#[derive(Debug, Default)]
pub(crate) struct Hints {
    /// Those with a hint. The last one lists all keys.
    offers: Vec<Offer>,
    inputs: Option<Inputs>,
}

/// What the keys and the hints were made from.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    focus: Option<ViewId>,
    record: Option<Comparison>,
    /// Tools' keymaps are in the metalog.
    meta: Option<Seq>,
    has_vim_keys: bool,
    section: Option<String>,
    /// Tools' states, on which their rows can depend.
    statuses: Vec<String>,
}

/// Something that the user can do in the window.
#[derive(Debug)]
pub(crate) struct Offer {
    pub(crate) key: String,
    /// The key that types in this window, and does this only while the keys are listed.
    listed_key: Option<String>,
    pub(crate) label: String,
    pub(crate) heading: String,
    pub(crate) hint: String,
    pub(crate) input: Input,
    /// The position of its row in the table.
    rank: usize,
}

impl Hints {
    /// Renews the window's keys and their hints if they are out of date.
    pub(crate) fn update(&mut self, ws: &Workspace, bindings: &mut Bindings) {
        let has_row = !ws.geometry.options.hinted.is_empty();
        let mut statuses = Vec::new();
        if has_row {
            let segments = ws.segments.values().flatten();
            statuses.extend(segments.map(|segment| segment.text.clone()));
        }
        let inputs = Some(Inputs {
            focus: ws.focus,
            record: ws.comparisons.shown().map(|open| open.record.clone()),
            meta: ws.state().applied(Shard::Meta),
            has_vim_keys: ws.has_vim_keys(),
            section: table::section(ws, ws.command_view(), None),
            statuses,
        });
        if self.inputs == inputs {
            return;
        }
        self.inputs = inputs;
        bindings.window = WindowKeys::new(ws, &bindings.keymap);
        self.offers.clear();
        if has_row {
            self.offers = offers(ws, bindings);
            self.offers.retain(|offer| !offer.hint.is_empty());
            self.offers.push(more(ws, bindings));
        }
    }

    /// Returns the offers that have a hint, without the one that lists all keys.
    pub(crate) fn hinted(&self) -> &[Offer] {
        self.offers.split_last().map_or(&[], |(_, hinted)| hinted)
    }

    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        let Some(row) = area(ws) else { return };
        let grid = Rc::make_mut(grid);
        let plain = Role::plain(Surface::Tag);
        grid.fill(row, plain);
        // Keys that are off keep their room, so that no button moves when it is clicked.
        let shows_keys = !ws.is_in_clicked_list();
        for (offer, at) in self.placed(row) {
            let at = at.indented(1);
            if shows_keys {
                grid.words(at, &offer.key, Role::plain(Surface::Status));
            }
            grid.words(at.indented(offer.key_width()), &offer.hint, plain);
        }
    }

    pub(crate) fn add_hotspots(&self, ws: &Workspace, hotspots: &mut Hotspots) {
        let Some(row) = area(ws) else { return };
        hotspots.push(row, Hotspot::Blank);
        let view = ws.command_view();
        for (offer, at) in self.placed(row) {
            let spot = match offer.input.clone() {
                Input::Tool { tool, line } => Hotspot::Tool { view, tool, line },
                input => Hotspot::Input(input),
            };
            hotspots.push(at, spot);
        }
    }

    /// Returns the hints that fit whole. The one that leads to the rest is placed first.
    fn placed(&self, mut row: Rect) -> Vec<(&Offer, Rect)> {
        let Some((more, others)) = self.offers.split_last() else {
            return Vec::new();
        };
        // The space after the last hint may be outside the row.
        let Some(mut room) = (row.width + 1).checked_sub(more.width()) else {
            return Vec::new();
        };
        let fits = |offer: &&Offer| {
            let rest = room.checked_sub(offer.width());
            room = rest.unwrap_or(room);
            rest.is_some()
        };
        let shown = others.iter().filter(fits).chain([more]);
        let place = |offer: &Offer| {
            let width = offer.width().min(row.width);
            let at = Rect { width, ..row };
            row = row.indented(width);
            at
        };
        let shown: Vec<_> = shown.collect();
        shown
            .iter()
            .copied()
            .zip(shown.iter().copied().map(place))
            .collect()
    }
}

impl Offer {
    fn key_width(&self) -> u16 {
        width(&self.key) + u16::from(!self.key.is_empty())
    }

    fn width(&self) -> u16 {
        width(&self.hint).saturating_add(self.key_width() + 2)
    }
}

/// Returns the list of all the focused window's own keys.
pub(crate) fn list(ws: &Workspace, bindings: &Bindings) -> KeyHints<Key> {
    let hint = |offer: Offer| {
        let key = offer.listed_key.unwrap_or(offer.key);
        (!key.is_empty()).then(|| Hint {
            heading: offer.heading,
            ..Hint::new(key, offer.label, None)
        })
    };
    let hints = offers(ws, bindings).into_iter().filter_map(hint);
    KeyHints::new("Keys of this panel".into(), hints.collect())
}

/// Returns the row below the body of the list, or below both sides of the comparison.
pub(crate) fn area(ws: &Workspace) -> Option<Rect> {
    let windows = ws.geometry.visible.windows();
    let mut hinted = windows.filter(|window| ws.geometry.options.hinted.contains(&window.id));
    let first = hinted.next()?;
    let right = hinted.next().unwrap_or(first).area.right();
    let y = first.body.bottom();
    let below = Rect {
        width: right - first.area.x,
        ..first.area.lowered(y - first.area.y)
    };
    (below.height > 0).then_some(below)
}

/// Names the keys that list the focused window's own.
fn list_key(ws: &Workspace, bindings: &Bindings) -> Option<String> {
    let view = ws.command_view();
    if ws.has_vim_keys() && ws.require_writable(view).is_err() {
        Some("g?".into())
    } else if ws.kind(view) == WindowKind::List {
        Some("?".into())
    } else {
        bindings.key_for(ws, &SHOW_KEYS)
    }
}

fn more(ws: &Workspace, bindings: &Bindings) -> Offer {
    Offer {
        key: list_key(ws, bindings).unwrap_or_default(),
        listed_key: None,
        label: String::new(),
        heading: String::new(),
        hint: "more".into(),
        input: SHOW_KEYS,
        rank: 0,
    }
}

/// Lists what a comparison's owner offers, then what the window's keys do, in the table's order.
pub(crate) fn offers(ws: &Workspace, bindings: &Bindings) -> Vec<Offer> {
    let view = ws.command_view();
    let table = bindings.table(ws);
    let general = bindings.in_editor(ws);
    let local = local_bindings(ws, bindings);
    let has_caret = ws.kind(view) != WindowKind::List;
    let offer = |input: &Input| {
        let row = table.row_for(ws, input);
        let own = local
            .iter()
            .find(|own| own.target.inputs.first() == Some(input));
        let Some(typed) = own.filter(|own| has_caret && is_typing_key(own.keys[0])) else {
            let key = key_for(ws, bindings, &general, row, own);
            return new_offer(input, row, key, table.rows());
        };

        let mut key = key_for(ws, bindings, &general, row, None);
        if key.is_empty()
            && let Some(list_key) = list_key(ws, bindings)
        {
            key = format!("{list_key} {}", name_of(typed));
        }
        Offer {
            listed_key: Some(name_of(typed)),
            ..new_offer(input, row, key, table.rows())
        }
    };
    let mut offers = Vec::new();
    let is_side = ws.comparisons.side_of(view).is_some();
    if let Some(open) = ws.comparisons.shown().filter(|_open| is_side) {
        let description = &open.record.description;
        for line in &description.commands {
            let mut offer = offer(&tool_input(&description.tool, line));
            if offer.hint.is_empty() {
                offer.hint = offer.label.to_lowercase();
            }
            offers.push(offer);
        }
    }
    let owned_count = offers.len();
    for input in local.iter().filter_map(|own| own.target.inputs.first()) {
        let applies = table.row_for(ws, input).is_none_or(|row| row.applies(ws));
        let is_new = offers.iter().all(|known| known.input != *input);
        if applies && is_new && *input != SHOW_KEYS && !matches!(input, Input::Edit(_)) {
            let mut offer = offer(input);
            // A list hints at its own keys, and a comparison at the commands that its owner chose.
            if is_of_all_lists(input) {
                offer.heading = "Panel".into();
                offer.rank = usize::MAX;
            } else if is_side == matches!(input, Input::Tool { .. }) {
                offer.hint.clear();
            }
            offers.push(offer);
        }
    }
    offers[owned_count..].order_by_key(|offer| offer.rank);
    offers
}

pub(crate) fn is_of_all_lists(input: &Input) -> bool {
    [CLOSE_PANEL, FILTER_ROWS]
        .map(Input::action)
        .contains(input)
}

/// Returns the bindings that only the focused window has, with those of a list's commands.
fn local_bindings(ws: &Workspace, bindings: &Bindings) -> Vec<Binding> {
    let view = ws.command_view();
    let mut all = Vec::new();
    for keymap in bindings.tools.at(ws, view) {
        if matches!(keymap.scope(), Scope::Output(_) | Scope::Window(_)) {
            all.extend(keymap.keys_in(ws, view).iter().cloned());
        }
    }
    // The focus may have moved since the last update.
    let own = WindowKeys::new(ws, &bindings.keymap);
    let is_free = |all: &[Binding], new: &Binding| all.iter().all(|known| known.keys != new.keys);
    for binding in own.layers(ws, None, true).flat_map(Layer::iter) {
        if is_free(&all, binding) {
            all.push(binding.clone());
        }
    }

    let Some(dock) = ws.state().dock_of(view) else {
        return all;
    };
    for (code, line) in [
        (Code::Char(' '), dock.on_check),
        (Code::Enter, dock.activate),
    ] {
        let binding = Binding::new(vec![Key::new(code)].into(), tool_input(dock.tool, line));
        if !line.is_empty() && is_free(&all, &binding) {
            all.insert(0, binding);
        }
    }
    all
}

/// Chooses among the window's own key and the usual ones. One that needs Alt is the last resort.
fn key_for(
    ws: &Workspace,
    bindings: &Bindings,
    general: &[Binding],
    row: Option<&Row>,
    own: Option<&Binding>,
) -> String {
    let action = row.and_then(|row| bindings.keymap.action(row.action));
    if let Some([_, keys]) = action.and_then(|action| action.listing.comparison_keys)
        && ws.has_vim_keys()
    {
        return notation::label(&notation::parse(keys));
    }
    let plain = own.filter(|binding| binding.keys.iter().all(|key| is_plain(*key)));
    let usual = || bindings.keys_of(ws, general, row?).into_iter().next();
    let key = plain
        .map(name_of)
        .or_else(usual)
        .or_else(|| own.map(name_of));
    key.unwrap_or_default()
}

fn name_of(binding: &Binding) -> String {
    Vec::from_iter(binding.keys.iter().map(|key| menu::key_name(*key))).join(" ")
}

/// A command without a row, or whose tool gives no hints, is named by its words.
fn new_offer(input: &Input, row: Option<&Row>, key: String, all: &[Row]) -> Offer {
    let (tool, words) = match input {
        Input::Tool { tool, line } => (tool.as_str(), words_of(line).to_lowercase()),
        _ => ("", String::new()),
    };
    let has_hints = all
        .iter()
        .any(|row| row.tool == tool && !row.listing.hint.is_empty());
    let heading = row.map(|row| row.listing.group.clone());
    Offer {
        key,
        listed_key: None,
        label: row.map_or_else(|| capitalized(&words), |row| row.label().into()),
        heading: match input {
            Input::Tool { .. } => heading.filter(|heading| !heading.is_empty()),
            _ => Some("Comparison".into()),
        }
        .unwrap_or("Here".into()),
        hint: match row {
            Some(row) if has_hints => spelled(&row.listing.hint),
            _ => spelled(&words),
        },
        input: input.clone(),
        rank: (all
            .iter()
            .position(|other| row.is_some_and(|row| std::ptr::eq(row, other))))
        .unwrap_or(all.len()),
    }
}

fn tool_input(tool: &str, line: &str) -> Input {
    Input::Tool {
        tool: tool.into(),
        line: line.into(),
    }
}
