//! Covers, concealed text, ghost text, pinned rows and the priorities of signs.

use super::*;
use crate::app::tests::random::{Dice, check_seeds};
use crate::view::grid::Content;

#[test]
fn concealed_text_appears_in_lines_with_a_cursor_or_a_selection() {
    let mut rig = Rig::new("|top\r\n[漢 link](a long address) end\r\nlast");
    rig.decorate(&[
        (Kind::Conceal, "[", ""),
        (Kind::Conceal, "](a long address)", "^"),
    ]);
    assert_eq!(rig.rows()[1..], ["   2 漢 link^ end", "   3 last"]);
    rig.keys("Right Down");
    assert_eq!(rig.rows()[1], "   2 [漢 link](a long");
    assert_eq!(rig.cursor(), Some((1, 1)));
    rig.keys("Ctrl-End");
    assert!(!rig.screen().contains("address"));
    rig.keys("Ctrl-Shift-Home");
    assert!(rig.screen().contains("address"));
}

#[test]
fn a_double_click_takes_the_word_that_was_under_the_pointer() {
    let mut rig = Rig::new("|top\n<hidden> word");
    rig.decorate(&[(Kind::Conceal, "<hidden>", "")]);
    rig.click(2, 1);
    let Rect { x, y, .. } = rig.area();
    rig.act(&format!("b1 @{},{}", x + 2, y + 1));
    assert_eq!(rig.shown(), "top\n<hidden> «word»");
}

#[test]
fn a_cover_hides_no_text_in_the_line_of_the_cursor() {
    let mut rig = Rig::new("|top\n  a漢b");
    rig.decorate(&[(Kind::Cover, " ", "! xy   z"), (Kind::Label, "b", "L")]);
    assert_eq!(rig.rows()[1], "   2 ! xy b z");
    rig.keys("Down");
    assert_eq!(rig.rows()[1], "   2 ! a漢b z");
}

#[test]
fn a_guide_continues_in_wrapped_rows_and_scrolls_sideways() {
    let mut rig = Rig::new("|        some words that wrap around\nend");
    rig.decorate(&[(Kind::Cover, " ", "!   !")]);
    assert_eq!(
        rig.rows()[..2],
        ["   1 !   !   some words", "   ↪ !   !   that wrap"]
    );
    rig.world.set("wrap", "off");
    rig.keys("End");
    assert!(!rig.rows()[0].contains('!'));
}

#[test]
fn ghost_text_wraps_and_the_rest_of_its_line_follows() {
    let mut rig = Rig::new("call(|); done\nnext");
    rig.decorate(&[(Kind::Ghost, "call(|", "first, second, third,\n\t漢字")]);
    let rows = [
        "   1 call(first, second,",
        "   ↪ third,",
        "   ↪     漢字); done",
        "   2 next",
    ];
    assert_eq!(rig.rows(), rows);
    assert_eq!(rig.cursor(), Some((5, 0)));
    rig.click(12, 2);
    assert_eq!(rig.shown(), "call(); d|one\nnext");
    assert_eq!(rig.cursor(), Some((12, 2)));
    rig.click(9, 0);
    assert_eq!(rig.shown(), "call(|); done\nnext");
    rig.decorate(&[(Kind::Ghost, "next|", " line\nand more")]);
    for wrap in ["words", "off"] {
        rig.world.set("wrap", wrap);
        assert_eq!(rig.rows()[1..], ["   2 next line", "     and more"]);
    }
}

fn nested() -> Rig {
    let body: Vec<_> = (3..40).map(|number| format!("  line {number};")).collect();
    let inner = format!(" inner\n{}", body.join("\n"));
    let outer = format!("outer\n{inner}");
    let mut rig = Rig::new(&format!("|{outer}"));
    rig.world.set("scroll-margin", "0");
    rig.decorate(&[(Kind::Pinned, &outer, ""), (Kind::Pinned, &inner, "")]);
    rig
}

#[test]
fn pinned_rows_never_cover_the_cursor_and_a_click_goes_to_their_line() {
    let mut rig = nested();
    rig.keys("Ctrl-End");
    for _ in 0..20 {
        rig.keys("Up");
        assert_eq!(rig.rows()[..2], ["    1 outer", "    2  inner"]);
    }
    assert_eq!(rig.cursor().unwrap().1, 2);
    rig.wheel(1);
    assert_eq!(rig.rows()[..2], ["    1 outer", "   19   line 19;"]);
    rig.wheel(5);
    rig.click(3, 1);
    assert!(rig.shown().starts_with("outer\n in|ner"));
    assert_eq!(rig.cursor(), Some((3, 1)));
}

#[test]
fn a_click_on_a_pinned_row_shows_the_cursor_behind_inline_text() {
    let source = format!("header{}", "\n body".repeat(30));
    let mut rig = Rig::new(&format!("|{source}"));
    rig.world.set("wrap", "off");
    rig.decorate(&[
        (Kind::Pinned, &source, ""),
        (Kind::Inline, "h", &"-".repeat(30)),
    ]);
    rig.wheel(9);
    rig.click(3, 0);
    let (x, y) = rig.cursor().unwrap();
    assert_eq!(rig.letter_at(x, y), Some('d'));
}

#[test]
fn paging_passes_no_line_under_pinned_rows() {
    for (keys, key) in [
        ("standard", "PageDown"),
        ("vim", "Ctrl-F"),
        ("vim", "Ctrl-E"),
    ] {
        let mut rig = nested();
        rig.world.set("keys", keys);
        let mut seen = rig.screen();
        for _ in 0..30 {
            if seen.contains("line 39;") {
                break;
            }
            rig.keys(key);
            seen += &rig.screen();
            assert_eq!(rig.rows()[..2], ["    1 outer", "    2  inner"], "{key}");
        }
        assert!(
            (3..40).all(|it| seen.contains(&format!("line {it};"))),
            "{seen}"
        );
    }
}

#[test]
fn each_layer_shows_its_foremost_sign_if_need_be_in_place_of_the_number() {
    let mut rig = Rig::new("|a\nb\nc");
    let error = Kind::Diagnostic(Severity::Error);
    rig.decorate(&[
        (Kind::Sign, "b\nc", "@"),
        (error, "b", ""),
        (error, "c", ""),
        (Kind::RankedSign(50), "c", ">"),
    ]);
    assert_eq!(rig.rows(), ["   1 a", "●@ 2 b", ">● 3 c"]);

    let changed = rig.item(Kind::RankedSign(-10), "a\nb\nc", "~");
    rig.send_layer("changes", "tool", vec![changed]);
    assert_eq!(rig.rows(), ["~  1 a", "~●@2 b", "~>●3 c"]);

    let stop = rig.item(Kind::RankedSign(70), "c", "*");
    rig.send_layer("stop", "tool", vec![stop]);
    assert_eq!(rig.rows()[2], "~*>● c");

    rig.world.set("line-numbers", "off");
    assert_eq!(rig.rows(), ["~a", "●b", "*c"]);
}

#[test]
fn signs_return_with_their_lines() {
    for (keys, script) in [
        ("standard", "Down Shift-Down Shift-Down Backspace Ctrl-Z"),
        ("standard", "Down Delete Delete Delete Delete Delete Ctrl-Z"),
        (
            "standard",
            "Ctrl-End Backspace Backspace Backspace Backspace Ctrl-Z",
        ),
        ("standard", "Ctrl-Shift-End x y Ctrl-Z"),
        ("standard", "Down Ctrl-Down Ctrl-Z"),
        ("vim", "j d d d d u u Ctrl-R u"),
    ] {
        let mut rig = Rig::new("|a\nbb\nc\nd");
        rig.world.set("keys", keys);
        rig.decorate(&[(Kind::Sign, "|bb", "B"), (Kind::Sign, "c", "C")]);
        rig.keys(script);
        assert_eq!(
            rig.rows(),
            ["   1 a", "B  2 bb", "C  3 c", "   4 d"],
            "{script}"
        );
    }
}

impl Rig {
    fn draw_at_random(&mut self, dice: &mut Dice) {
        let len = self.text().len();
        let item = |_| {
            let q = dice.below(usize::try_from(len).unwrap() + 1) as u64;
            let (kind, count, text) = dice.of(&[
                (Kind::Conceal, 2, ""),
                (Kind::Conceal, 9, "=="),
                (Kind::Conceal, 40, ""),
                (Kind::Cover, 1, "+ ＋"),
                (Kind::Inline, 1, "::"),
                (Kind::LineBelow, 0, "--"),
                (Kind::Ghost, 0, "... ．．．．．．．．．．．． ....\n\t.."),
                (Kind::Pinned, 150, ""),
            ]);
            Item {
                at: Span::new(q, q + count).clamped(len),
                kind,
                style: 0,
                text: text.into(),
            }
        };
        self.send((0..40).map(item).collect());
    }

    fn letter_at(&self, x: u16, y: u16) -> Option<char> {
        let grid = self.world.uis[0].app.grid();
        match grid.content(grid.row(self.area().y + y)[usize::from(self.area().x + x)]) {
            Content::Char(c) if c.is_alphabetic() => Some(c),
            _ => None,
        }
    }

    /// Checks that a row is the same wherever layout starts.
    fn check_rows(&self, case: &str) {
        let (flow, _) = self.ws().flow(self.view).unwrap();
        for pair in flow.rows(self.text(), 0, 999).windows(2) {
            assert_eq!(flow.rows(self.text(), pair[0].start, 2), pair, "{case}");
        }
    }
}

#[test]
fn among_random_drawings_clicks_and_the_cursor_are_on_the_letter_that_is_shown() {
    check_seeds(2, |seed| {
        let mut dice = Dice(seed);
        let letters = ('а'..='я').chain('a'..='z').chain('一'..='乐');
        let gaps = ["", "", "", "0123", " ", " ", "\t", "56 789", "\r\n"];
        let words = letters.map(|c| c.to_string() + dice.of(&gaps));
        let mut rig = Rig::new(&words.collect::<String>());
        for step in 0..150 {
            if step % 25 == 0 {
                rig.world
                    .set("wrap", dice.of(&["words", "characters", "off"]));
                rig.draw_at_random(&mut dice);
                rig.check_rows(&format!("seed {seed}, step {step}"));
            }
            rig.wheel(dice.of(&[-3, 0, 0, 4]));
            let case = format!("seed {seed}, step {step}\n{}", rig.screen());
            let next = |rig: &Rig| rig.text().char_at(rig.ws().dot(rig.view).q0);
            let y = u16::try_from(dice.below(10)).unwrap();
            let mut cells = (0..20_u16).skip(dice.below(12));
            if let Some((x, c)) = cells.find_map(|x| Some((x, rig.letter_at(x, y)?))) {
                rig.click(x.try_into().unwrap(), y);
                assert_eq!(next(&rig), Some(c), "{x},{y} in {case}");
                assert!(rig.cursor().is_some(), "{x},{y} in {case}");
            }
            rig.keys(dice.of(&["Up", "Down", "Left", "Right", "End", "Right Backspace", "1"]));
            let case = format!("{case}\n{}", rig.screen());
            let (x, y) = rig.cursor().expect(&case);
            let ghosts = rig.ws().decor(rig.view).layers(&[Kind::Ghost]);
            let has_ghost = ghosts
                .flat_map(Layer::items)
                .any(|it| it.at == rig.ws().dot(rig.view));
            if next(&rig).is_some_and(char::is_alphabetic) && !has_ghost {
                assert_eq!(rig.letter_at(x, y), next(&rig), "{case}");
            }
            rig.world.check_frame(0);
        }
    });
}
