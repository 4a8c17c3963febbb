//! Tools' buttons and quick fixes, by mouse and by keys.

use apex_replica::model::decoration::{ButtonPlace, Item, Layer, LayerId};
use apex_replica::protocol::channel::StatusSegment;
use apex_replica::protocol::comparison::Content;

use super::*;
use crate::app::tests::comparing::showing;

const SOURCE: &str = "|one\n  two\nthree\n";
const ONE: Span = Span::new(0, 3);
const TWO: Span = Span::new(6, 9);

impl Rig {
    /// Replaces the tool's buttons. Each has a span, a place, a label and a command.
    fn set_buttons(&mut self, all: &[(Span, ButtonPlace, &str, &str)]) {
        self.set_buttons_in(ViewId::Body(self.window), all);
    }

    fn set_buttons_in(&mut self, view: ViewId, all: &[(Span, ButtonPlace, &str, &str)]) {
        let ws = &self.world.uis[0].app.ws;
        let (buffer, target, _) = ws.text(view).unwrap();
        let items = all
            .iter()
            .map(|&(at, place, label, command)| Item::button(at, place, 0, label, command));
        let layer = Layer::new(target.version(), vec!["button".into()], items.collect());
        let (tool, name) = (self.tool, "buttons".into());
        let id = LayerId { buffer, tool, name };
        self.send(ToUi::Decorations(id, Some(layer)));
    }

    fn screen_text(&mut self) -> String {
        self.world.uis[0].app.frame().to_text()
    }

    /// Returns the first cell of a text on the screen.
    fn cell_of(&mut self, text: &str) -> (usize, usize) {
        let screen = self.screen_text();
        let mut rows = screen.lines().enumerate();
        let found = rows.find_map(|(y, row)| Some((row[..row.find(text)?].chars().count(), y)));
        found.expect(&screen)
    }

    fn click_button(&mut self, text: &str) {
        let (x, y) = self.cell_of(text);
        self.world.act(0, &format!("wait 500\nb1 @{x},{y}"));
    }

    /// Returns each command that has run, with the start of its place.
    fn presses(&self) -> Vec<(&str, u64)> {
        let execs = self.world.authority.node().state().meta().execs.iter();
        execs.map(|exec| (&*exec.text, exec.at.q0)).collect()
    }

    /// Edits the file as the tool.
    fn edit_elsewhere(&mut self, at: Span, text: &str) {
        let ws = &self.world.uis[0].app.ws;
        let (buffer, target, _) = ws.text(ViewId::Body(self.window)).unwrap();
        let change = Change::Edit {
            buffer,
            base: target.version(),
            splices: vec![Splice::new(at, text)],
        };
        self.propose(change);
        self.world.run();
    }
}

#[test]
fn a_click_runs_its_buttons_command_at_its_text_and_leaves_the_cursor() {
    let mut rig = Rig::new(SOURCE);
    rig.set_buttons(&[
        (TWO, ButtonPlace::Above, "Rün", "Go run"),
        (TWO, ButtonPlace::Above, "Debug", "Go debug"),
        (ONE, ButtonPlace::LineEnd, "End", "Go end"),
        (ONE, ButtonPlace::QuickFix, "Hidden", "Go fix"),
    ]);
    let (x, y) = rig.cell_of("two");
    assert_eq!(rig.cell_of("[Rün] [Debug]"), (x, y - 1));
    assert_eq!(rig.cell_of("one  [End]").1, y - 2);
    assert!(!rig.screen_text().contains("Hidden"));

    for label in ["[Debug]", "ün]", "End]"] {
        rig.click_button(label);
        rig.finish();
    }
    let expected = [("Go debug", 6), ("Go run", 6), ("Go end", 0)];
    assert_eq!(rig.presses(), expected);
    assert_eq!(rig.shown(), SOURCE);

    // The blank between two buttons belongs to neither.
    rig.click_button(" [Debug]");
    assert_eq!(rig.presses(), expected);
}

#[test]
fn a_double_click_presses_once() {
    let mut rig = Rig::new(SOURCE);
    rig.set_buttons(&[(TWO, ButtonPlace::Above, "Run", "Go run")]);
    let (x, y) = rig.cell_of("[Run]");
    rig.world.act(0, &format!("b1 @{x},{y}\nb1 @{x},{y}"));
    assert_eq!(rig.presses(), [("Go run", 6)]);
}

#[test]
fn a_button_runs_only_its_own_tools_commands() {
    let mut rig = Rig::new(SOURCE);
    for command in ["Del", "Edit ,d", "touch x", "|sort"] {
        rig.set_buttons(&[(TWO, ButtonPlace::Above, "Run", command)]);
        rig.click_button("[Run]");
        assert!(rig.screen_text().contains("t has no command"), "{command}");
    }
    assert_eq!(rig.presses(), []);
    assert_eq!(rig.shown(), SOURCE);
}

#[test]
fn the_list_has_the_cursors_button_first_and_the_status_texts_last() {
    let mut rig = Rig::new("one\n  tw|o\nthree\n");
    rig.set_buttons(&[
        (ONE, ButtonPlace::Above, "First", "Go first"),
        (TWO, ButtonPlace::LineEnd, "Second", "Go second"),
    ]);
    let segment = StatusSegment {
        directory: "/".into(),
        text: "branch".into(),
        command: "Go status".into(),
    };
    rig.send(ToUi::Segments(rig.tool, vec![segment]));

    rig.keys("Alt-* Enter");
    rig.finish();
    rig.keys("Alt-* Down Enter");
    rig.finish();
    rig.keys("Alt-* Down Down Enter");
    assert_eq!(rig.commands(), ["Go second", "Go first", "Go status"]);
}

#[test]
fn buttons_with_one_label_are_found_by_the_text_of_their_lines() {
    let mut rig = Rig::new(SOURCE);
    rig.set_buttons(&[
        (ONE, ButtonPlace::LineEnd, "Run", "Go run"),
        (TWO, ButtonPlace::LineEnd, "Run", "Go run"),
    ]);
    rig.keys("Alt-*");
    assert!(rig.screen_text().contains("t, line 2: two"));
    rig.keys("t w o Enter");
    assert_eq!(rig.presses(), [("Go run", 6)]);
}

#[test]
fn a_choice_follows_its_text_and_never_goes_to_a_button_that_has_taken_its_place() {
    let mut rig = Rig::new(SOURCE);
    rig.set_buttons(&[(ONE, ButtonPlace::Above, "Run", "Go run")]);
    rig.keys("Alt-*");
    rig.edit_elsewhere(Span::at(0), "\n");
    rig.keys("Enter");
    rig.finish();
    assert_eq!(rig.presses(), [("Go run", 1)]);

    rig.keys("Alt-*");
    rig.edit_elsewhere(Span::new(1, 7), "");
    rig.set_buttons(&[(Span::new(1, 4), ButtonPlace::Above, "Run", "Go run")]);
    rig.keys("Enter");
    assert!(rig.screen_text().contains("Run was not run"));
    assert_eq!(rig.presses(), [("Go run", 1)]);
}

#[test]
fn a_choice_from_the_list_shows_its_place_and_leaves_the_cursor() {
    let mut rig = Rig::new(&format!("|{}far\n", "\n".repeat(200)));
    rig.set_buttons(&[(Span::new(200, 203), ButtonPlace::Above, "Run", "Go run")]);
    rig.keys("Alt-* Enter");
    rig.finish();

    assert_eq!(rig.cell_of("[Run]").1 + 1, rig.cell_of("far").1);
    assert!(rig.shown().starts_with('|'));
}

#[test]
fn a_comparison_shows_the_buttons_of_its_old_side_above_their_changes() {
    let mut rig = Rig::new(SOURCE);
    let texts = ["old\nsame\nlast\n", "new\nsame\nadded\nlast\n"];
    let sides = texts.map(|text| Content::Text(text.into()));
    let [before, _] = rig.world.compare(showing(sides));
    rig.set_buttons_in(
        before,
        &[
            (Span::new(0, 4), ButtonPlace::Above, "First", "Go first"),
            (Span::new(0, 9), ButtonPlace::Above, "Stale", "Go stale"),
            (Span::at(9), ButtonPlace::Above, "Second", "Go second"),
        ],
    );

    // Inline and side by side, with the cursor in either side.
    for keys in ["Alt-C", "Alt-O", "Alt-C", "Alt-O"] {
        rig.keys(keys);
        assert_eq!(rig.cell_of("[First]").1 + 1, rig.cell_of("1 old").1);
        assert_eq!(rig.cell_of("[Second]").1 + 1, rig.cell_of("added").1);
        assert!(!rig.screen_text().contains("Stale"));
        rig.click_button("[Second]");
        rig.finish();
    }
    assert_eq!(rig.presses(), [("Go second", 9); 4]);

    rig.keys("Alt-* f i r Enter");
    assert_eq!(rig.presses()[4], ("Go first", 0));
}

#[test]
fn quick_fixes_of_the_cursors_line_come_before_those_of_the_commands_owner() {
    let mut rig = Rig::new(SOURCE);
    rig.set(COMMAND.at("Actions").set(("t", "fixes")));
    rig.world
        .describe("t", |card| card.keys = vec![("Alt-Q", "Actions")]);
    rig.set_buttons(&[(TWO, ButtonPlace::QuickFix, "Spell it", "Go fix")]);

    rig.keys("Alt-Q");
    rig.finish();
    assert_eq!(rig.commands(), ["Actions"]);

    rig.keys("Down Alt-Q");
    assert!(rig.screen_text().contains("Spell it"));
    rig.keys("Enter");
    rig.finish();
    assert_eq!(rig.presses()[1], ("Go fix", 6));

    rig.keys("Alt-Q Down Enter");
    assert_eq!(rig.commands(), ["Actions", "Go fix", "Actions"]);
}
