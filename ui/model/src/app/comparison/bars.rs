//! The labels above a comparison, and the keys below it, which can be clicked.

use std::rc::Rc;

use apex_core::exec::Invocation;
use apex_core::ids::{Seq, Shard, ViewId};
use apex_core::model::comparison::Comparison;

use super::actions::NO_DIFFERENCES;
use crate::app::bindings::comparison_keys::{ComparisonKeys, Needs, ROWS};
use crate::app::bindings::{Bindings, keys_for};
use crate::app::screen::hotspots::{Hotspot, Hotspots, width};
use crate::app::tools;
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::keymap::{Binding, Layer};
use crate::input::vim::notation;
use crate::layout::Rect;
use crate::layout::differences::{AFTER, BEFORE, SIDES};
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};
use crate::view::changes::{SIGNS, STYLES};
use crate::view::file_row::shortened;
use crate::view::grid::Grid;

/// The cells that are set aside for the key of an owner's command. Which key applies depends on the
/// side, and the rows must not move when the user changes sides.
const KEY_WIDTH: u16 = 14;

#[derive(Debug, Default)]
pub(crate) struct Bars {
    buttons: Vec<Button>,
    inputs: Option<Inputs>,
}

/// What the keys and the buttons were made from.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    focus: Option<ViewId>,
    record: Option<Comparison>,
    /// Tools' keymaps are in the metalog.
    meta: Option<Seq>,
    has_vim_keys: bool,
}

#[derive(Debug)]
struct Button {
    key: String,
    label: String,
    input: Input,
}

impl Bars {
    /// Renews the keys and the buttons if they are out of date.
    pub(crate) fn update(&mut self, ws: &mut Workspace, bindings: &mut Bindings) {
        let inputs = Some(Inputs {
            focus: ws.focus,
            record: ws.comparisons.shown().map(|it| it.record.clone()),
            meta: ws.state().applied(Shard::Meta),
            has_vim_keys: ws.has_vim_keys(),
        });
        if self.inputs == inputs {
            return;
        }
        self.inputs = inputs;
        bindings.comparison = ComparisonKeys::new(ws, &bindings.keymap);
        let Some(sides) = Sides::of(ws) else { return };
        self.buttons = buttons(ws, sides, bindings);
        let widths = self.buttons.iter().map(|it| match it.input {
            Input::Tool { .. } => width(&it.label).saturating_add(KEY_WIDTH),
            _ => it.width(),
        });
        ws.comparisons.keys_width = widths.fold(0, u16::saturating_add);
        ws.arrange();
    }

    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        let Some((sides, [labels, keys])) = Sides::of(ws).zip(areas(ws)) else {
            return;
        };
        let grid = Rc::make_mut(grid);
        let plain = Role::plain(Surface::Tag);
        grid.fill(labels, plain);
        grid.fill(keys, plain);
        paint_labels(ws, sides, grid, labels);
        for (button, at) in self.placed(keys) {
            let at = at.indented(1);
            grid.words(at, &button.key, Role::plain(Surface::Status));
            grid.words(at.indented(width(&button.key)), &button.label, plain);
        }
    }

    pub(crate) fn add_hotspots(&self, ws: &Workspace, hotspots: &mut Hotspots) {
        let Some((sides, [labels, keys])) = Sides::of(ws).zip(areas(ws)) else {
            return;
        };
        hotspots.push(labels, Hotspot::Blank);
        hotspots.push(keys, Hotspot::Blank);
        let view = sides.views[sides.side];
        for (button, area) in self.placed(keys) {
            let spot = match button.input.clone() {
                Input::Tool { tool, line } => Hotspot::Tool { view, tool, line },
                input => Hotspot::Input(input),
            };
            hotspots.push(area, spot);
        }
    }

    /// Returns the buttons that fit, each in the first row that has room for it.
    fn placed(&self, area: Rect) -> impl Iterator<Item = (&Button, Rect)> {
        let mut rows: Vec<_> = (area.y..area.bottom())
            .map(|y| Rect::row(area.x, y, area.width))
            .collect();
        self.buttons.iter().filter_map(move |button| {
            let width = button.width();
            let rest = rows.iter_mut().find(|it| width <= it.width)?;
            let at = Rect { width, ..*rest };
            *rest = rest.indented(width);
            Some((button, at))
        })
    }
}

impl Button {
    fn new(key: Option<String>, label: &str, input: Input) -> Self {
        Self {
            key: key.map(|it| it + " ").unwrap_or_default(),
            label: spelled(label),
            input,
        }
    }

    fn width(&self) -> u16 {
        width(&self.label).saturating_add(width(&self.key) + 2)
    }
}

fn buttons(ws: &Workspace, sides: Sides<'_>, bindings: &Bindings) -> Vec<Button> {
    let general = bindings.in_editor(ws);
    let description = &sides.open.record.description;
    let owners = description.commands.iter().map(|line| {
        let input = Input::Tool {
            tool: description.tool.clone(),
            line: line.clone(),
        };
        let key = local_key(ws, bindings, &input)
            .or_else(|| {
                keys_for(&general, &Input::command(line.clone()))
                    .into_iter()
                    .next()
            })
            .or_else(|| menu_keys(ws, bindings, &general, &input));
        Button::new(key, line, input)
    });
    let editable = SIDES.into_iter().filter(|it| !sides.is_fixed(*it)).count();
    let rows = ROWS.iter().filter(|row| match row.needs {
        Needs::Nothing => true,
        Needs::List => sides.list().is_some(),
        Needs::Editable => editable > 0,
        Needs::BothEditable => editable > 1,
    });
    // Elsewhere, such as in a commit message, these keys have their usual meanings.
    let has_keys = sides.views.contains(&ws.command_view()) || sides.list() == ws.focus;
    let own = rows.map(|row| {
        let input = Input::action(row.action);
        let default = || match ws.has_vim_keys() {
            true => notation::label(&notation::parse(row.vim_keys)),
            false => row.key.into(),
        };
        let key = keys_for(&general, &input)
            .into_iter()
            .next()
            .or_else(|| has_keys.then(default));
        Button::new(key, row.label, input)
    });
    owners.chain(own).collect()
}

/// Returns the key that the focused view's own keymaps have for an input.
fn local_key(ws: &Workspace, bindings: &Bindings, input: &Input) -> Option<String> {
    let tools = bindings
        .tools
        .at(ws, ws.command_view())
        .into_iter()
        .map(|keymap| keymap.keys_in(ws, ws.command_view()));
    tools
        .chain(bindings.comparison.layers(ws, None))
        .find_map(|layer| key_in(layer, input))
}

/// Returns the keys that open a tool's menu and choose one of its commands there.
fn menu_keys(
    ws: &Workspace,
    bindings: &Bindings,
    general: &[Binding],
    input: &Input,
) -> Option<String> {
    let Input::Tool { tool, .. } = input else {
        return None;
    };
    let mut modes = bindings.tools.all().iter().filter(|it| it.mode().is_some());
    let key = modes.find_map(|it| key_in(&it.layer, input))?;
    let menu = general.iter().find(|binding| {
        let [Input::Command(line)] = &binding.target.inputs[..] else {
            return false;
        };
        let invocation = Invocation::Command {
            view: ws.command_view(),
            text: line.to_string(),
        };
        ws.state().meta().offers(tool, line) && tools::opens_menu(ws, &invocation)
    })?;
    Some(format!("{} {key}", menu.label()))
}

fn key_in(layer: &Layer, input: &Input) -> Option<String> {
    let binding = layer
        .iter()
        .find(|it| it.target.inputs.first() == Some(input))?;
    let labels: Vec<_> = binding.keys.iter().map(|key| key.label()).collect();
    Some(labels.join(" "))
}

/// Returns the row of the labels and the rows of the keys.
fn areas(ws: &Workspace) -> Option<[Rect; 2]> {
    let windows = ws.comparisons.shown()?.record.windows;
    let mut visible = ws
        .geometry
        .visible
        .windows()
        .filter(|it| windows.contains(&it.id));
    let first = visible.next()?;
    let width = visible.next().unwrap_or(first).area.right() - first.area.x;
    let area = Rect {
        width,
        ..first.area
    };
    Some([
        area.lowered(1).first_rows(1),
        area.lowered(first.body.bottom() - area.y),
    ])
}

fn paint_labels(ws: &Workspace, sides: Sides<'_>, grid: &mut Grid, mut area: Rect) {
    let summary = format!(" {} ", summary(sides));
    let half = area.width / 2;
    let room = area.width.saturating_sub(width(&summary));
    grid.words(area.indented(room), &summary, Role::plain(Surface::Status));
    area.width = room;
    let is_split = sides.is_visible(BEFORE) && sides.is_visible(AFTER);
    for side in SIDES {
        let limit = match side {
            BEFORE if is_split => half,
            BEFORE => room / 2,
            _ => area.width,
        };
        let label = ws.relative(&sides.open.record.description.labels[side]);
        let label = shortened(&label, usize::from(limit.saturating_sub(4).max(1)));
        let text = format!(
            "{}{} {label} ",
            if side == sides.side { '▸' } else { ' ' },
            SIGNS[side]
        );
        grid.words(
            area,
            &text,
            grid.looks.over(Role::plain(Surface::Tag), STYLES[side]),
        );
        area = area.indented(if is_split { half } else { width(&text) });
    }
}

fn summary(sides: Sides<'_>) -> String {
    let current = sides
        .differences
        .change_at(sides.side, sides.line(sides.side));
    match (current, sides.differences.changes.len()) {
        _ if sides.open.is_loading => "loading".into(),
        (_, 0) => NO_DIFFERENCES.into(),
        (Some(index), count) => format!("change {} of {count}", index + 1),
        (None, 1) => "1 change".into(),
        (None, count) => format!("{count} changes"),
    }
}
