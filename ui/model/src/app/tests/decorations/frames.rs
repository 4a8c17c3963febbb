//! Frames that reuse the lines of the last one.

use super::*;
use crate::app::tests::random::{Dice, check_seeds};

const KEYS: &str = "Left Right Up Down Down Home End PageUp PageDown Shift-Down Shift-Right \
    Backspace Delete Enter Tab Ctrl-Up Ctrl-Down Ctrl-Z Ctrl-D Esc Alt-Shift-H";

/// Returns a decoration of any kind, which may span lines.
fn any_item(dice: &mut Dice, len: u64) -> Item {
    let q = dice.below(usize::try_from(len).unwrap() + 1) as u64;
    let kind = Kind::from_number(u32::try_from(dice.below(18)).unwrap()).unwrap();
    let count = dice.of(&[0, 1, 2, 3, 20]) * u64::from(kind != Kind::Ghost);
    Item {
        at: Span::new(q, q + count).clamped(len),
        kind,
        style: 0,
        text: dice.of(&["", "+", "note", "e\u{301}\nmore"]).into(),
    }
}

/// Most lines are equal, so that one with other decorations would be mistaken for its neighbour.
#[test]
fn every_frame_equals_one_painted_from_nothing() {
    let keys: Vec<_> = KEYS.split_whitespace().collect();
    check_seeds(20, |seed| {
        let mut dice = Dice(seed);
        let lines = [
            "ab\n",
            "ab\n",
            "ab\n",
            "\n",
            " a\u{301}b 漢 \r\n",
            "  ab ab ab ab ab ab ab\n",
        ];
        let mut rig = Rig::new(&(0..30).map(|_| dice.of(&lines)).collect::<String>());
        rig.world.join(30, 12, Takeover::Transfer);
        let mut items = Vec::new();
        for _ in 0..300 {
            match dice.below(16) {
                0..4 => {
                    let len = rig.text().len();
                    items.retain(|it: &Item| it.at.fits(len) && dice.below(12) > 0);
                    items.push(any_item(&mut dice, len));
                    rig.send(items.clone());
                }
                4 => {
                    let (key, values) = dice.of(&[
                        ("wrap", ["words", "off"]),
                        ("line-numbers", ["relative", "off"]),
                        ("line-numbers", ["on", "off"]),
                        ("rulers", ["1", "9"]),
                        ("whitespace", ["all", "trailing"]),
                    ]);
                    rig.world.set(key, dice.of(&values));
                }
                5 | 6 => rig.wheel(dice.of(&[-3, -1, 1, 3])),
                7 => rig.act("key Ctrl-F\ntype b\nkey Esc"),
                8 => rig.world.act(1, &format!("key {}", dice.of(&keys))),
                _ => rig.keys(dice.of(&keys)),
            }
            rig.world.check_frame(0);
        }
    });
}

#[test]
fn a_key_and_new_colours_write_only_the_rows_of_their_lines() {
    let mut rig = Rig::new("|one\ntwo\nthree\nfour\nfive\nsix\n");
    rig.decorate(&[(Kind::Style, "ou", "")]);
    let written = |rig: &mut Rig, change: fn(&mut Rig)| {
        let before = rig.world.uis[0].app.frame();
        change(rig);
        let (after, top) = (rig.world.uis[0].app.frame(), rig.area().y);
        let is_written = |y: &u16| !std::ptr::eq(before.row(top + y), after.row(top + y));
        Vec::from_iter((0..10).filter(is_written))
    };
    // The first row has the cursor, and the seventh the end of the text.
    assert_eq!(written(&mut rig, |rig| rig.keys("x")), [0, 6]);
    let colour = |rig: &mut Rig| rig.decorate(&[(Kind::Style, "ou", ""), (Kind::Style, "hr", "")]);
    assert_eq!(written(&mut rig, colour), [0, 2, 6]);
    assert!(written(&mut rig, |rig| rig.act("wait 1")).is_empty());
}
