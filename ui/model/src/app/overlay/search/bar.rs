//! The keys, words and buttons of the search bar.

use super::fields::SearchField;
use super::switches::{Switch, Switches};
use super::{Bar, Stage};
use crate::app::overlay::canvas::{Canvas, Line, action, answers};
use crate::app::screen::hotspots::width;
use crate::app::workspace::Workspace;
use crate::browser::parts::Button;
use crate::input::vim::command::Way;
use crate::input::{Action, Edit, Input};
use crate::view::floating::key_footer;

/// A narrower screen has no room to name the key for the previous match.
const WIDE_SCREEN_WIDTH_MIN: u16 = 125;
const CONFIRMATIONS: [(&str, &str); 4] = [("y", "yes"), ("n", "no"), ("a", "all"), ("q", "quit")];

/// Returns the meaning of a key that has another one outside the bar.
pub(super) fn translate(ws: &Workspace, bar: &Bar, input: &Input) -> Option<Input> {
    if matches!(bar.stage, Stage::Motion { .. }) {
        return None;
    }

    let is_in_query = bar.fields.focus == SearchField::Query;
    let is_pressed =
        |switch: &Switch| key_of(ws, bar, *switch).is_some_and(|key| input.is_key(key));
    if let Some(switch) = Switch::ALL.into_iter().find(is_pressed)
        && (bar.is_stepping || is_in_query)
    {
        Some(Input::Action(switch.action()))
    } else if bar.is_stepping && input.is_key("Shift-Enter") {
        Some(Input::Action(Action::PREVIOUS_MATCH))
    } else if input.is_key("Shift-Tab") {
        Some(Input::Edit(Edit::Tab))
    } else {
        None
    }
}

fn key_of(ws: &Workspace, bar: &Bar, switch: Switch) -> Option<&'static str> {
    if !bar.is_stepping {
        return (switch == Switch::Regex).then_some("Tab");
    }
    // With vim keys, most terminals' Alt-R is taken for Esc and `r`.
    if ws.has_vim_keys() {
        return (switch == Switch::Regex).then_some("Ctrl-T");
    }
    Some(match switch {
        Switch::Regex => "Alt-R",
        Switch::Case => "Alt-C",
        Switch::Word => "Alt-W",
    })
}

/// Lists the keys that a terminal shows after the query, as far as they fit whole in `room` cells.
fn key_hint(ws: &Workspace, bar: &Bar, switches: Switches, room: u16) -> String {
    let is_wide = ws.geometry.size.width >= WIDE_SCREEN_WIDTH_MIN;
    let mut keys = match (&bar.stage, bar.fields.focus) {
        _ if !bar.is_stepping => Vec::new(),
        (Stage::Replace, SearchField::Query) => vec![("Tab", "next field")],
        (Stage::Replace, SearchField::Replacement) => vec![("Enter", "replace")],
        _ if is_wide => vec![("Enter", "next"), ("Shift-F3", "previous")],
        _ => vec![("Enter", "next")],
    };
    for switch in Switch::ALL {
        let returns_to_text = switch == Switch::Regex && switches.has(switch);
        let name = if returns_to_text {
            "text"
        } else {
            switch.name()
        };
        keys.extend(key_of(ws, bar, switch).map(|key| (key, name)));
    }
    keys.push(("Esc", "close"));

    let named = Vec::from_iter(keys.iter().map(|(key, name)| format!("{key}: {name}")));
    let counts = (1..=named.len()).rev();
    let mut hints = counts.map(|count| format!("   ({})", named[..count].join(", ")));
    hints.find(|hint| width(hint) <= room).unwrap_or_default()
}

pub(super) fn paint(ws: &Workspace, bar: &Bar, switches: Switches, canvas: &mut Canvas<'_, '_>) {
    let active = Switch::ALL
        .into_iter()
        .filter(|switch| switches.has(*switch));
    let mode = String::from_iter(active.flat_map(|switch| [" ", switch.name()]));
    let label = match &bar.stage {
        Stage::Find => format!("Find{mode}: "),
        Stage::Replace if bar.scope.is_some() => format!("Replace{mode} in selection: "),
        Stage::Replace => format!("Replace{mode}: "),
        Stage::Confirm(replace) => replace.question(),
        Stage::Motion { way, .. } => if *way == Way::Forward { "/" } else { "?" }.into(),
    };
    let fields = [
        (label.as_str(), bar.fields.query.view()),
        ("with: ", bar.fields.replacement.view()),
    ];

    let warning = bar.warning.as_ref();
    let warning = warning.map_or(String::new(), |text| format!("   {text}"));
    let note = format!("   {}{warning}", bar.note);

    let (field_count, hint) = match bar.stage {
        Stage::Find | Stage::Motion { .. } => (1, note),
        Stage::Replace => (2, note),
        Stage::Confirm(_) => (0, warning),
    };
    let keys = |room| match bar.stage {
        Stage::Find | Stage::Replace => key_hint(ws, bar, switches, room),
        Stage::Confirm(_) => key_footer(&CONFIRMATIONS, ": ") + " ",
        Stage::Motion { .. } => String::new(),
    };
    let line = Line {
        question: &label,
        fields: &fields[..field_count],
        active: bar.fields.focus as usize,
        hint: &hint,
        keys: &keys,
        buttons: &|| buttons(ws, bar, switches),
    };
    canvas.line(ws, &line);
}

fn buttons(ws: &Workspace, bar: &Bar, switches: Switches) -> Vec<Button> {
    let button = |switch: Switch, label, icon| {
        let key = key_of(ws, bar, switch).unwrap_or_default();
        Button {
            is_current: switches.has(switch),
            ..action(label, icon, switch.action().0).with_key(key)
        }
    };
    let case = button(Switch::Case, "Match case", "case-sensitive");
    let word = button(Switch::Word, "Whole word", "whole-word");
    let regex = button(Switch::Regex, "Regular expression", "regex");

    let own = match bar.stage {
        Stage::Find => vec![
            case,
            word,
            regex,
            action("Previous match", "arrow-up", Action::PREVIOUS_MATCH.0),
            action("Next match", "arrow-down", Action::NEXT_MATCH.0),
            action("Replace", "replace", Action::REPLACE.0),
        ],
        Stage::Replace => vec![
            case,
            word,
            regex,
            action("Replace all", "replace-all", Action::REPLACE_ALL.0),
        ],
        Stage::Confirm(_) | Stage::Motion { .. } => Vec::new(),
    };
    let keys: &[_] = match bar.stage {
        Stage::Find if bar.is_stepping => &[("Esc", "close")],
        Stage::Find | Stage::Motion { .. } => &[("Enter", "done"), ("Esc", "cancel")],
        Stage::Replace => &[("Enter", "continue"), ("Esc", "close")],
        Stage::Confirm(_) => &CONFIRMATIONS,
    };
    [own, answers(keys)].concat()
}
