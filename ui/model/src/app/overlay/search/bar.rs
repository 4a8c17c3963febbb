//! The words and buttons of the search bar.

use super::{Bar, Stage};
use crate::app::overlay::canvas::{Canvas, Line, action, answers};
use crate::browser::parts::Button;
use crate::input::Action;
use crate::input::vim::command::Way;
use crate::view::floating::key_footer;

const CONFIRMATIONS: [(&str, &str); 4] = [("y", "yes"), ("n", "no"), ("a", "all"), ("q", "quit")];

pub(super) fn paint(bar: &Bar, is_regex: bool, canvas: &mut Canvas<'_, '_>) {
    let (mode, other) = if is_regex {
        (" regex", "text")
    } else {
        ("", "regex")
    };
    let entry = bar.line.entry();
    let warning = bar.warning.as_ref();
    let warning = warning.map_or(String::new(), |text| format!("   {text}"));
    let hint = if entry.text.is_empty() && !bar.suggestion.is_empty() {
        format!("[{}]   {}{warning}", bar.suggestion, bar.note)
    } else {
        format!("   {}{warning}", bar.note)
    };
    let switch = format!("   (Tab: {other})");
    let (label, hint, keys) = match &bar.stage {
        Stage::Find => (format!("Find{mode}: "), hint, switch),
        Stage::Motion { way, .. } => {
            let label = if *way == Way::Forward { "/" } else { "?" };
            (label.into(), format!("   {}", bar.note), String::new())
        }
        Stage::ReplaceWhat if bar.scope.is_some() => {
            (format!("Replace{mode} in selection: "), hint, switch)
        }
        Stage::ReplaceWhat => (format!("Replace{mode}: "), hint, switch),
        Stage::ReplaceWith => ("Replace with: ".into(), warning, String::new()),
        Stage::Confirm(replace) => {
            let keys = key_footer(&CONFIRMATIONS, ": ") + " ";
            (replace.question(), warning, keys)
        }
    };
    canvas.line(&Line {
        label: &label,
        entry: (!matches!(bar.stage, Stage::Confirm(_))).then_some(entry),
        selected: bar.line.selected(),
        hint: &hint,
        keys: &keys,
        buttons: &|| buttons(&bar.stage, is_regex),
    });
}

fn buttons(stage: &Stage, is_regex: bool) -> Vec<Button> {
    let regex = Button {
        is_current: is_regex,
        ..action("Regular expression", "regex", Action::TOGGLE_REGEX.0).with_key("Tab")
    };
    let (own, enter) = match stage {
        Stage::Confirm(_) => return answers(&CONFIRMATIONS),
        Stage::Find => {
            let own = vec![
                regex,
                action("Previous match", "arrow-up", Action::PREVIOUS_MATCH.0),
                action("Next match", "arrow-down", Action::NEXT_MATCH.0),
                action("Replace", "replace", Action::REPLACE.0),
            ];
            (own, "done")
        }
        Stage::ReplaceWhat => (vec![regex], "continue"),
        Stage::ReplaceWith => (Vec::new(), "continue"),
        Stage::Motion { .. } => (Vec::new(), "done"),
    };
    [own, answers(&[("Enter", enter), ("Esc", "cancel")])].concat()
}
