//! Folding, and the rule that hidden text never changes unseen.

use apex_replica::limits::GRACE_UI_MS;

use super::*;
use crate::theme::Mark;

const SOURCE: &str = "|top\nfn a {\n  if b {\n    one\n  }\n}\nlast\n";
const OUTER: &str = "fn a {\n  if b {\n    one\n  }\n}";
const INNER: &str = "if b {\n    one\n  }";
const CLOSED: [&str; 4] = ["   1 top", "▸  2 fn a {  … 4 lines", "   7 last", "   8"];

impl Rig {
    fn foldable() -> Self {
        let mut rig = Self::new(SOURCE);
        rig.decorate(&[(Kind::Foldable, OUTER, ""), (Kind::Foldable, INNER, "")]);
        rig
    }

    /// Returns a session with the outer fold closed and the cursor at the start of its header.
    fn folded() -> Self {
        let mut rig = Self::foldable();
        rig.keys("Down Alt-Shift-H");
        assert_eq!(rig.rows(), CLOSED);
        rig
    }

    /// Returns the text of each closed fold.
    pub(super) fn hidden(&self) -> Vec<String> {
        let hidden = self.ws().decor(self.view).hidden.iter();
        hidden.map(|at| self.text().slice(*at)).collect()
    }

    /// Edits the buffer as another author.
    pub(super) fn propose(&mut self, at: Span, text: &str) {
        let (buffer, target, _) = self.ws().text(self.view).unwrap();
        let (base, splices) = (target.version(), vec![Splice::new(at, text)]);
        self.world.propose(vec![Change::Edit {
            buffer,
            base,
            splices,
        }]);
    }
}

#[test]
fn folding_again_closes_the_parent_and_unfolding_opens_one_level() {
    let mut rig = Rig::foldable();
    rig.keys("Down Down Down Alt-H f Left");
    assert_eq!(
        rig.rows()[1..4],
        ["   2 fn a {", "▸  3   if b {  … 2 lines", "   6 }"]
    );
    assert_eq!(rig.cursor(), Some((8, 2)));
    rig.keys("Alt-H f Left");
    assert_eq!(rig.rows(), CLOSED);
    rig.keys("Alt-H f Right");
    assert_eq!(rig.hidden(), ["\n    one\n  }"]);
    rig.keys("Alt-H f u");
    assert!(rig.hidden().is_empty());
    rig.keys("Alt-H f a");
    assert_eq!(rig.rows(), CLOSED);
    rig.resize(80, 10);
    rig.keys("Up Alt-Shift-H");
    assert!(rig.world.status(0).starts_with("nothing to fold here"));
}

#[test]
fn open_folds_are_marked_at_the_cursor_and_while_the_pointer_is_in_the_gutter() {
    let mut rig = Rig::foldable();
    let marked = |rig: &Rig| rig.screen().matches('▾').count();
    assert_eq!(marked(&rig), 0);
    rig.keys("Down");
    assert_eq!(rig.rows()[1..3], ["▾  2 fn a {", "   3   if b {"]);

    let Rect { x, y, .. } = rig.area();
    for (x, count) in [(x - 2, 2), (x, 1)] {
        let report = MouseReport {
            x,
            y,
            ..MouseReport::default()
        };
        rig.world.event(0, Event::Mouse(report, None));
        assert_eq!(marked(&rig), count);
    }
}

#[test]
fn a_search_leaves_only_the_fold_of_its_accepted_match_open() {
    for (keys, count) in [("Backspace Esc", 1), ("p Esc", 1), ("n Esc", 0)] {
        let mut rig = Rig::folded();
        rig.keys("Ctrl-F o");
        assert!(rig.hidden().is_empty());
        rig.keys(keys);
        assert_eq!(rig.hidden().len(), count, "{keys}");
    }
}

#[test]
fn motions_pass_a_fold_without_opening_it() {
    let mut rig = Rig::folded();
    for (keys, cursor) in [
        ("Down", (0, 2)),
        ("Left", (6, 1)),
        ("Right", (0, 2)),
        ("Ctrl-Left", (6, 1)),
        ("Ctrl-Right", (0, 2)),
        ("Up Up", (0, 0)),
        ("Alt-A Left", (0, 0)),
    ] {
        rig.keys(keys);
        assert_eq!(rig.rows(), CLOSED, "{keys}");
        assert_eq!(rig.cursor(), Some(cursor), "{keys}");
    }
}

#[test]
fn a_fold_at_the_end_of_the_text_keeps_the_cursor_in_its_header() {
    let mut rig = Rig::new("|a {\r\nb\r\n}");
    rig.decorate(&[(Kind::Foldable, "{\r\nb\r\n}", "")]);
    rig.keys("Alt-Shift-H Down Right Down");
    rig.click(15, 5);
    assert_eq!(rig.shown(), "a {|\r\nb\r\n}");
    rig.keys("Alt-A");
    assert_eq!(rig.rows(), ["▸  1 a {  … 2 lines"]);
    rig.keys("Ctrl-End");
    assert_eq!(rig.cursor(), Some((1, 2)));
}

#[test]
fn the_mark_and_the_placeholder_can_be_clicked() {
    let mut rig = Rig::foldable();
    for x in [-1, 10] {
        rig.click(-5, 1);
        assert_eq!(rig.rows(), CLOSED);
        rig.click(x, 1);
        assert!(rig.hidden().is_empty());
    }
    assert_eq!(rig.shown(), SOURCE);
}

#[test]
fn whatever_touches_hidden_text_or_leads_into_it_opens_the_fold() {
    for script in [
        "key End\nkey Delete",
        "key End\nkey Enter",
        "key Right\nkey Enter",
        "key Down\nkey Backspace",
        "key Down\nkey Ctrl-W",
        "key End\nkey Ctrl-]",
        "key Ctrl-F\ntype one",
        "key Ctrl-G\ntype 4\nkey Enter",
        "key Alt-X\ntype Edit ,s/one/two/\nkey Enter",
    ] {
        let mut rig = Rig::folded();
        rig.act(script);
        assert!(rig.hidden().is_empty(), "{script}\n{}", rig.screen());
    }
}

#[test]
fn line_commands_take_a_closed_fold_for_one_line() {
    // Capitals stand for closed folds: `A` and `B` as they were, `C` commented and `I` indented.
    let folds = [
        ("A", "a\n é\n c"),
        ("B", "b\n z"),
        ("C", "# b\n#  z"),
        ("I", "    b\n     z"),
    ];
    for (keys, after) in [
        ("Ctrl-Down", "A\nB\nx"),
        ("Ctrl-Down Ctrl-Down Ctrl-Down", "A\nx\nB"),
        ("Shift-Down Ctrl-Down Ctrl-Down Ctrl-Up", "A\nB\nx"),
        ("Down Down Ctrl-Up Ctrl-Up", "x\nB\nA"),
        ("Alt-Y", "B\nB\nA\nx"),
        ("Ctrl-Shift-K", "A\nx"),
        ("Ctrl-X Down Ctrl-V", "A\nb\n z\nx"),
        ("Alt-H l Delete", "A\nx"),
        ("Ctrl-/", "C\nA\nx"),
        ("Ctrl-/ Ctrl-/", "B\nA\nx"),
        ("Shift-Right Tab Tab Shift-Tab", "I\nA\nx"),
        ("Down Alt-H Shift-S", "A\nB\nx"),
        ("Ctrl-Enter", "B\n \nA\nx"),
        ("Down Alt-H j", "B\na\n é\n c x"),
        ("Ctrl-Alt-Down Ctrl-Alt-Down Space", " B\n A\n x"),
        ("Down Ctrl-Alt-Shift-Up Space", " B\n A\nx"),
        ("Alt-A Alt-H i Left Space", " B\n A\n x"),
    ] {
        for (bom, ending, is_led) in [("", "\n", true), ("\u{feff}", "\r\n", false)] {
            let expand = |short: &str| {
                let long = folds
                    .iter()
                    .fold(short.to_owned(), |text, it| text.replace(it.0, it.1));
                long.replace('\n', ending)
            };
            let mut rig = Rig::new(&expand(&format!("{bom}|B\nA\nx")));
            rig.act("key F8\ntype Language python\\n");
            rig.decorate(&[
                (Kind::Folded, &expand("A"), ""),
                (Kind::Folded, &expand("B"), ""),
            ]);
            rig.send(Vec::new());
            if !is_led {
                rig.world.join(80, 24, Takeover::Transfer);
            }
            rig.keys(keys);
            assert_eq!(
                rig.text().to_string(),
                expand(&format!("{bom}{after}")),
                "{keys}"
            );
            let count = after.matches(char::is_uppercase).count();
            assert_eq!(rig.hidden().len(), count, "{keys} with {ending:?}");
        }
    }
}

#[test]
fn inner_folds_move_along_also_in_a_macro() {
    let mut rig = Rig::foldable();
    rig.keys("Down Alt-H f a Alt-H q Ctrl-Up Ctrl-Down Alt-H q Alt-H p Ctrl-Down Alt-H f Right");
    assert_eq!(rig.text().to_string(), format!("top\nlast\n{OUTER}\n"));
    assert_eq!(rig.hidden(), ["\n    one\n  }"]);
}

#[test]
fn a_fold_moves_whole_before_its_lease_arrives() {
    let mut rig = Rig::folded();
    rig.world.join(80, 24, Takeover::Transfer);
    rig.world.act(1, "key Ctrl-End\ntype x");
    for key in ["Ctrl-Up", "Ctrl-Down", "Ctrl-Down"] {
        rig.world
            .update(0, Event::Input(Key::parse(key).unwrap().into()));
    }
    rig.world.pass(5000);
    assert_eq!(rig.text().to_string(), format!("top\nlast\n{OUTER}\nx"));
    assert_eq!(rig.hidden().len(), 1);
}

#[test]
fn replace_undo_and_other_authors_open_the_fold() {
    let mut rig = Rig::folded();
    rig.act("key Up\nkey Ctrl-R\ntype o\nkey Enter\ntype 0\nkey Enter");
    assert_eq!(rig.hidden().len(), 1);
    rig.act("type a");
    assert!(rig.screen().contains("0ne"), "{}", rig.screen());
    rig.keys("Alt-H f a Ctrl-Z");
    assert!(rig.screen().contains("one"), "{}", rig.screen());
    rig.keys("Alt-H f a");
    rig.propose(rig.text().find("one", 0).unwrap(), "two");
    assert!(rig.screen().contains("two"), "{}", rig.screen());
}

#[test]
fn deleting_a_selected_fold_says_so_and_folds_nothing_else() {
    let mut rig = Rig::folded();
    rig.keys("Shift-Down Backspace");
    assert_eq!(rig.world.status(0), "the edit included 4 folded lines");
    assert_eq!(rig.rows()[..4], ["   1 top", "   2 last", "   3", ""]);
    rig.keys("Ctrl-Z");
    assert!(rig.hidden().is_empty());
}

#[test]
fn a_fold_outlasts_nearby_edits_its_layer_and_a_takeover() {
    let mut rig = Rig::folded();
    let hidden = rig.hidden();
    rig.act("key Enter\ntype pub \nkey End\ntype x\nkey Down\nkey Enter");
    rig.propose(Span::at(0), "new\n");
    rig.send(Vec::new());
    assert_eq!(rig.hidden(), hidden);
    rig.world.join(80, 24, Takeover::Transfer);
    rig.keys("F2");
    assert_eq!(rig.hidden(), hidden);
    rig.keys("Alt-H f u");
    assert!(rig.hidden().is_empty());
}

#[test]
fn blank_lines_around_a_fold_can_be_deleted_and_added() {
    let mut rig = Rig::new("|\na {\nb\n}\n\n\nc");
    rig.decorate(&[(Kind::Folded, "a {\nb\n}", "")]);
    rig.keys("Delete Enter Backspace Down Delete Down Backspace");
    assert_eq!(rig.rows(), ["▸  1 a {  … 2 lines", "   4 c"]);
    rig.keys("Up Alt-Shift-H");
    assert_eq!(rig.rows(), ["▾  1 a {", "   2 b", "   3 }", "   4 c"]);
}

#[test]
fn closing_a_fold_takes_every_selection_out_of_it() {
    let mut rig = Rig::new("a {\n|x\nx\n}\nb {\nx\n}\nx");
    rig.decorate(&[
        (Kind::Foldable, "a {\nx\nx\n}", ""),
        (Kind::Foldable, "b {\nx\n}", ""),
    ]);
    rig.keys("Alt-H a");
    rig.click(-1, 4);
    rig.click(-1, 0);
    rig.act("type y");
    assert_eq!(rig.text().to_string(), "a {y\nx\nx\n}\nb {y\nx\n}\ny");
    rig.click(0, 2);
    rig.keys("Up Up");
    assert_eq!((rig.cursor(), rig.hidden().len()), (Some((0, 0)), 2));
}

#[test]
fn deleting_a_fold_leaves_the_marks_of_its_neighbours_working() {
    let mut rig = Rig::new("|a {\n1\n}\nb {\n2\n}\nc {\n3\n}");
    let blocks = ["a {\n1\n}", "b {\n2\n}", "c {\n3\n}"];
    rig.decorate(&blocks.map(|block| (Kind::Foldable, block, "")));
    rig.keys("Down Down Down Alt-Shift-H Shift-Down Delete");
    assert!(rig.hidden().is_empty());
    rig.click(-1, 3);
    rig.click(-1, 0);
    assert_eq!(rig.rows(), ["▸  1 a {  … 2 lines", "▸  4 c {  … 2 lines"]);
}

#[test]
fn a_fold_outlasts_a_lost_connection_unless_its_text_has_changed() {
    for (at, count) in [("last", 1), ("one", 0)] {
        let mut rig = Rig::folded();
        rig.world.cut(0);
        rig.world.pass(2 * GRACE_UI_MS);
        rig.propose(rig.text().find(at, 0).unwrap(), "new");
        rig.world.connect(0);
        assert!(rig.screen().contains("new"), "{}", rig.screen());
        assert_eq!(rig.hidden().len(), count);
    }
}

#[test]
fn a_range_starts_folded_once_and_never_around_the_cursor() {
    let mut rig = Rig::new(SOURCE);
    rig.decorate(&[(Kind::Folded, OUTER, "")]);
    assert_eq!(rig.rows(), CLOSED);
    rig.act("key Down\nkey Alt-Shift-H\nkey Up\ntype more\\n");
    rig.send(Vec::new());
    rig.decorate(&[(Kind::Folded, &OUTER[3..], "")]);
    assert!(rig.hidden().is_empty());
    rig.keys("Down Down Down");
    rig.decorate(&[(Kind::Folded, INNER, "")]);
    assert!(rig.hidden().is_empty());
}

#[test]
fn a_line_that_ends_one_range_and_starts_another_stays_visible() {
    let mut rig = Rig::new("|if {\na\n} else {\nb\n}\n");
    rig.decorate(&[(Kind::Folded, "{\na\n}", ""), (Kind::Folded, "{\nb\n}", "")]);
    let rows = ["▸  1 if {  … 1 line", "▸  3 } else {  … 2 lines", "   6"];
    assert_eq!(rig.rows(), rows);
}

#[test]
fn a_header_shows_hidden_signs_and_the_lines_after_a_long_fold_are_decorated() {
    let block = format!("a {{\n{}bad\n}}", "x\n".repeat(500));
    let mut rig = Rig::new(&format!("|{block}\nlast last"));
    rig.decorate(&[
        (Kind::Folded, &block, ""),
        (Kind::Diagnostic(Severity::Error), "bad", "why"),
        (Kind::LineBelow, "|bad", "hidden too"),
        (Kind::Style, "last", ""),
    ]);
    assert_eq!(rig.rows(), ["▸●   1 a {  … 502 lines", "   504 last last"]);
    assert_eq!(rig.styles(0, 1), "tool");
    rig.act("key Ctrl-F\ntype last");
    let (grid, area) = (rig.world.uis[0].app.grid(), rig.area());
    let second = grid.row(area.y + 1)[usize::from(area.x + 5)];
    assert!(
        matches!(second.role.mark, Mark::Noted(_)),
        "{}",
        rig.screen()
    );
}

#[test]
fn vim_keys_take_a_closed_fold_for_one_line() {
    for (keys, text) in [
        ("jx", "top\nfn a {\n  if b {\n    one\n  }\n}\nast\n"),
        ("j2kx", "op\nfn a {\n  if b {\n    one\n  }\n}\nlast\n"),
        ("dd", "top\nlast\n"),
        ("k3dd", "\n"),
        (
            "ox<Esc>",
            "top\nfn a {\n  if b {\n    one\n  }\n}\nx\nlast\n",
        ),
        (
            "yyp",
            "top\nfn a {\n  if b {\n    one\n  }\n}\nfn a {\n  if b {\n    one\n  }\n}\nlast\n",
        ),
        ("Vd", "top\nlast\n"),
        (":d<CR>", "top\nlast\n"),
        (":4d<CR>", "top\nlast\n"),
        ("j:-1d<CR>", "top\nlast\n"),
        ("2:d<CR>", "top\n"),
        ("jdk", "top\n"),
        ("kdj", "last\n"),
        ("ccx<Esc>", "top\nx\nlast\n"),
        ("gUU", "top\nFN A {\n  IF B {\n    ONE\n  }\n}\nlast\n"),
        ("J", "top\nfn a { if b {\n    one\n  }\n}\nlast\n"),
        ("k3J", "top fn a { if b {\n    one\n  }\n}\nlast\n"),
        ("VJ", "top\nfn a { if b { one } }\nlast\n"),
        (
            ":.norm A;<CR>",
            "top\nfn a {;\n  if b {\n    one\n  }\n}\nlast\n",
        ),
        (":s/ *[{}]<CR>", "top\nfn a\n  if b\n    one\n\n\nlast\n"),
        (":g/fn/j<CR>", "top\nfn a { if b {\n    one\n  }\n}\nlast\n"),
        ("zajdd", "top\nfn a {\n    one\n  }\n}\nlast\n"),
    ] {
        let mut rig = Rig::folded();
        rig.world.set("keys", "vim");
        rig.world.vim(0, keys);
        assert_eq!(rig.text().to_string(), text, "{keys}");
    }
}

#[test]
fn a_fold_stays_closed_when_any_ui_moves_its_lines() {
    for ui in 0..2 {
        let mut rig = Rig::folded();
        let hidden = rig.hidden();
        rig.world.set("keys", "vim");
        rig.world.join(80, 24, Takeover::Transfer);
        rig.world.vim(ui, ":2,6m$<CR>");
        assert_eq!(rig.text().to_string(), format!("top\nlast\n{OUTER}\n"));
        assert_eq!(rig.hidden(), hidden, "{ui}");
    }
}
