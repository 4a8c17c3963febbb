//! Every edit in the action table does at several selections what it does at each one alone, and
//! one Undo reverts it.

use std::collections::BTreeSet;

use apex_replica::selection::{Selection, Selections};
use unicode_segmentation::UnicodeSegmentation;

use super::*;

/// Actions that by nature treat the selections as a whole.
const COLLECTIVE: [&str; 13] = [
    // These change the whole buffer.
    "trim-lines",
    "convert-to-tabs",
    "convert-to-2-spaces",
    "convert-to-4-spaces",
    // Keeps only the primary selection.
    "escape",
    // With one line selected, sorts the whole buffer.
    "sort-lines",
    // These search for the text of the primary selection.
    "select-next",
    "skip-occurrence",
    "select-all-occurrences",
    // The first and last selections are the corners of one block.
    "select-block-up",
    "select-block-down",
    "select-block-left",
    "select-block-right",
];
/// Actions that treat a cursor differently while any text is selected.
const UNMIXED: [&str; 2] = ["cut", "tab"];

const MARGINS: [&str; 5] = ["", "", "\t", "    ", "  "];
const WORDS: [&str; 12] = [
    "one", "Two", " ", " ", "\t", "漢字", "e\u{301}", "🙂", "ß", "(a b)", "\"c d\"", "{}",
];
/// Separates the parts of a text. Each has one selection, out of reach of the others' edits.
const FENCE: &str = "§";
const PART_COUNT: usize = 3;

/// Returns a text and one selection in each of its parts.
fn sample(dice: &mut Dice) -> (String, Vec<Selection>) {
    let (ending, cursor_share) = (dice.of(&["\n", "\r\n"]), dice.below(3));
    let (mut parts, mut selections, mut start) = (Vec::new(), Vec::new(), 0);
    for _ in 0..PART_COUNT {
        let mut lines = String::new();
        for _ in 0..3 {
            lines += dice.of(&MARGINS);
            (0..dice.below(5)).for_each(|_| lines += dice.of(&WORDS));
            lines += ending;
        }
        let padding = format!("{ending}{ending}pad{ending}{ending}");
        let clusters: Vec<_> = lines.graphemes(true).map(length).collect();
        let place = |dice: &mut Dice| {
            let before = &clusters[..dice.below(clusters.len())];
            start + length(&padding) + before.iter().sum::<u64>()
        };
        let anchor = place(dice);
        let is_cursor = dice.below(2) < cursor_share;
        let head = if is_cursor { anchor } else { place(dice) };
        selections.push(Selection::new(anchor, head));
        let part = format!("{padding}{lines}{padding}");
        start += length(&part) + length(FENCE);
        parts.push(part);
    }
    (parts.join(FENCE), selections)
}

fn length(text: &str) -> u64 {
    text.chars().count() as u64
}

#[derive(Debug, PartialEq)]
struct Outcome {
    text: String,
    /// The anchor and head of each selection.
    ends: Vec<(u64, u64)>,
}

impl Outcome {
    fn new(text: String, selections: &[Selection]) -> Self {
        let merged = Selections::new(selections.iter().copied(), 0).unwrap();
        let ends = merged.iter().map(|at| (at.anchor, at.head)).collect();
        Self { text, ends }
    }
}

/// A window on a text, which is restored after each edit.
struct Trial {
    world: World,
    view: ViewId,
    text: String,
}

impl Trial {
    fn new(name: &str, text: String) -> Self {
        let mut world = World::new(40, 12);
        world.disk.insert(format!("/t/{name}"), text.clone());
        world.uis[0].app.open("/t/", name);
        world.run();
        let view = world.uis[0].app.ws.focus.unwrap();
        Self { world, view, text }
    }

    fn press(&mut self, input: Input) {
        self.world.update(0, Event::Input(input));
        self.world.run();
    }

    fn at_once(&mut self, input: &Input, selections: &[Selection]) -> Outcome {
        self.world.update(0, Event::Clipboard("漢 x".into()));
        let all = Selections::new(selections.iter().copied(), 0).unwrap();
        self.world.uis[0].app.ws.set_selections(self.view, all);
        self.press(input.clone());
        let after = self.world.uis[0].app.ws.selections(self.view);
        let outcome = Outcome::new(self.world.text_in(self.view), &after);
        if self.world.can_undo(self.view) {
            self.press(Input::command("Undo"));
        }
        let undone = self.world.text_in(self.view);
        assert_eq!(undone, self.text, "Undo of {input:?} at {selections:?}");
        outcome
    }

    /// Makes the edit at each selection alone, and joins the parts that it changes.
    fn one_by_one(&mut self, input: &Input, selections: &[Selection]) -> Outcome {
        let (mut parts, mut after, mut growth) = (Vec::new(), Vec::new(), 0);
        for (index, selection) in selections.iter().enumerate() {
            let Outcome { text, ends } = self.at_once(input, &[*selection]);
            let moved = |q: u64| q.saturating_add_signed(growth);
            after.extend(
                ends.iter()
                    .map(|at| Selection::new(moved(at.0), moved(at.1))),
            );
            growth += length(&text).cast_signed() - length(&self.text).cast_signed();
            parts.push(text.split(FENCE).nth(index).unwrap().to_owned());
        }
        Outcome::new(parts.join(FENCE), &after)
    }
}

/// Returns the table's edits, and the text input that has no row there.
fn edits() -> Vec<(String, Input)> {
    let keymap = default_keymap();
    let rows = keymap.actions().iter();
    let rows = rows.map(|action| (action.name.to_string(), action.input.clone()));
    let typed = ['漢', '(', '"', '}'].map(|c| (format!("type {c}"), Input::typed(c)));
    let pasted = ("insert".into(), Input::Edit(Edit::Insert("a\nb".into())));
    rows.chain(typed)
        .chain([pasted])
        .filter(|(name, input)| matches!(input, Input::Edit(_)) && !COLLECTIVE.contains(&&**name))
        .collect()
}

#[test]
fn an_edit_at_several_selections_equals_the_edit_at_each() {
    let edits = edits();
    let mut failures = BTreeMap::new();
    let mut idle: BTreeSet<_> = edits.iter().map(|(name, _)| name.as_str()).collect();
    for seed in seeds(24) {
        let mut dice = Dice(seed);
        let (text, selections) = sample(&mut dice);
        let file = dice.of(&["f.rs", "f.py", "f.md"]);
        let before = Outcome::new(text.clone(), &selections);
        let cursor_count = selections.iter().filter(|at| at.is_empty()).count();
        let is_mixed = (1..PART_COUNT).contains(&cursor_count);
        let mut trial = Trial::new(file, text);
        for (name, input) in &edits {
            if is_mixed && UNMIXED.contains(&name.as_str()) {
                continue;
            }
            let found = trial.at_once(input, &selections);
            let expected = trial.one_by_one(input, &selections);
            if found != before {
                idle.remove(name.as_str());
            }
            if found != expected {
                failures.entry(name).or_insert(format!(
                    "seed {seed}: {name} in {file}\n    before {before:?}\n   at once {found:?}\n\
                     one by one {expected:?}\n"
                ));
            }
        }
        trial.world.check_hashes();
    }
    let failures: String = failures.into_values().collect();
    assert!(failures.is_empty(), "{failures}");
    assert_eq!(idle, ["copy"].into(), "these actions never had an effect");
}
