//! Builds what offers the user a choice in a text: the marks of conflicts, and buttons. This module
//! does not call apex.

use apex_sdk::decorations::{Button, ButtonPlace};
use apex_sdk::{Layer, Span};

use crate::conflict::Conflict;
use crate::guide::NextStep;
use crate::keys::AT_BUTTON;
use crate::operation::Operation;

/// apex hides the diagnostics of a file while a layer has this style.
const CONFLICT_STYLE: &str = "diff.delta.conflict";
/// The most items that one conflict needs.
const CONFLICT_ITEM_COUNT: usize = 8;
/// Only a UI knows the key that opens its menu, and its status row shows that.
const MENU_KEYS: &str = "in the menu: g, then o ours, t theirs, a both, n next";

/// Shades and names the sides of each conflict.
pub fn conflicts(conflicts: &[Conflict], operation: Option<&Operation>, has_menu: bool) -> Layer {
    let [our_name, their_name] = match operation.map(Operation::sides) {
        Some([ours, theirs]) => [format!("ours: {ours}"), format!("theirs: {theirs}")],
        None => ["ours", "theirs"].map(String::from),
    };

    let mut layer = Layer::default();
    let most = Layer::ITEM_COUNT_MAX / CONFLICT_ITEM_COUNT;
    for conflict in conflicts.iter().take(most) {
        let (start, separator, end) = (conflict.start, conflict.separator, conflict.end);
        let (ours, theirs) = (conflict.ours(), conflict.theirs());
        layer.rows(between(start.q0, ours.q1), "diff.plus");
        layer.rows(between(theirs.q0, end.q1), "info");
        layer.style(start, "diff.plus");
        layer.style(between(ours.q1, separator.q1), CONFLICT_STYLE);
        layer.style(end, "info");
        layer.end_of_line(start, "ui.virtual", our_name.clone());
        layer.end_of_line(end, "ui.virtual", their_name.clone());
        if has_menu {
            layer.end_of_line(separator, "ui.virtual", String::from(MENU_KEYS));
        }
    }
    layer
}

/// Returns a row of buttons above each conflict.
pub fn conflict_buttons(conflicts: &[Conflict]) -> Vec<Button> {
    let mut choices = vec![
        ("Keep ours", "Ours"),
        ("Keep theirs", "Theirs"),
        ("Keep both", "Both"),
    ];
    if conflicts.len() > 1 {
        choices.push(("Next conflict", "NextConflict"));
    }

    let most = Layer::ITEM_COUNT_MAX / CONFLICT_ITEM_COUNT;
    buttons(conflicts.iter().take(most).map(Conflict::whole), &choices)
}

/// Returns a row of buttons above each span. A choice is a label and a command.
pub fn buttons(spans: impl Iterator<Item = Span>, choices: &[(&str, &str)]) -> Vec<Button> {
    let row = |at| {
        choices.iter().map(move |(label, command)| Button {
            at,
            place: ButtonPlace::Above,
            label: (*label).into(),
            command: format!("{command} {AT_BUTTON}"),
        })
    };
    spans.flat_map(row).collect()
}

/// Returns the button that offers a step, with the keys that take it too.
pub fn next_step(step: NextStep, place: u64, has_menu: bool) -> Button {
    let (label, command, key) = match step {
        NextStep::Conflict => (
            "Next conflict".into(),
            format!("NextConflict {AT_BUTTON}"),
            'n',
        ),
        NextStep::SaveAndStage => ("Save and stage".into(), "Stage".into(), 'S'),
        NextStep::Stage => ("Stage as resolved".into(), "Stage".into(), 'S'),
        NextStep::File => (
            "Next file with conflicts".into(),
            "NextConflict".into(),
            'n',
        ),
        NextStep::Continue(kind) => (
            format!("Continue the {}", kind.noun()),
            "Git continue".into(),
            'M',
        ),
    };
    Button {
        at: between(place, place),
        place: ButtonPlace::Above,
        label: if has_menu {
            format!("{label} (menu: g {key})")
        } else {
            label
        },
        command,
    }
}

fn between(q0: u64, q1: u64) -> Span {
    Span { q0, q1 }
}
