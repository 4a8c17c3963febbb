//! The keys, words and buttons of the search bar.

use super::fields::SearchField;
use super::{Bar, Stage};
use crate::app::overlay::canvas::{Canvas, Line, action, answers};
use crate::app::workspace::Workspace;
use crate::browser::parts::Button;
use crate::input::vim::command::Way;
use crate::input::{Action, Edit, Input};
use crate::view::floating::key_footer;

const CONFIRMATIONS: [(&str, &str); 4] = [("y", "yes"), ("n", "no"), ("a", "all"), ("q", "quit")];

/// Returns the meaning of a key that has another one outside the bar.
pub(super) fn translate(ws: &Workspace, bar: &Bar, input: &Input) -> Option<Input> {
    if matches!(bar.stage, Stage::Motion { .. }) {
        return None;
    }

    let is_in_query = bar.fields.focus == SearchField::Query;
    if input.is_key(regex_key(ws, bar)) && (bar.is_stepping || is_in_query) {
        Some(Input::Action(Action::TOGGLE_REGEX))
    } else if bar.is_stepping && input.is_key("Shift-Enter") {
        Some(Input::Action(Action::PREVIOUS_MATCH))
    } else if input.is_key("Shift-Tab") {
        Some(Input::Edit(Edit::Tab))
    } else {
        None
    }
}

fn regex_key(ws: &Workspace, bar: &Bar) -> &'static str {
    if !bar.is_stepping {
        "Tab"
    } else if ws.has_vim_keys() {
        // With these, most terminals' Alt-R is taken for Esc and `r`.
        "Ctrl-T"
    } else {
        "Alt-R"
    }
}

pub(super) fn paint(ws: &Workspace, bar: &Bar, is_regex: bool, canvas: &mut Canvas<'_, '_>) {
    let mode = if is_regex { " regex" } else { "" };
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
    let regex_key = regex_key(ws, bar);
    let other_mode = if is_regex { "text" } else { "regex" };
    let switch = format!("   ({regex_key}: {other_mode}, Esc: close)");

    let (field_count, hint, keys) = match bar.stage {
        Stage::Find => (1, note, switch),
        Stage::Replace => (2, note, switch),
        Stage::Confirm(_) => (0, warning, key_footer(&CONFIRMATIONS, ": ") + " "),
        Stage::Motion { .. } => (1, note, String::new()),
    };
    let line = Line {
        question: &label,
        fields: &fields[..field_count],
        active: bar.fields.focus as usize,
        hint: &hint,
        keys: &keys,
        buttons: &|| buttons(bar, is_regex, regex_key),
    };
    canvas.line(ws, &line);
}

fn buttons(bar: &Bar, is_regex: bool, regex_key: &str) -> Vec<Button> {
    let regex = Button {
        is_current: is_regex,
        ..action("Regular expression", "regex", Action::TOGGLE_REGEX.0).with_key(regex_key)
    };
    let own = match bar.stage {
        Stage::Find => vec![
            regex,
            action("Previous match", "arrow-up", Action::PREVIOUS_MATCH.0),
            action("Next match", "arrow-down", Action::NEXT_MATCH.0),
            action("Replace", "replace", Action::REPLACE.0),
        ],
        Stage::Replace => vec![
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
