//! Comparisons of random texts.

use apex_replica::text::Text;

use super::*;
use crate::app::tests::random::{Dice, seeds};
use crate::layout::differences::{Differences, SIDES};

fn line(dice: &mut Dice) -> String {
    let words = dice
        .of(&["", "a ", "b ", "漢 ", "c\r", "\td "])
        .repeat(dice.of(&[1, 1, 2, 30]));
    words + dice.of(&["\n", "\n", "\r\n"])
}

fn texts(dice: &mut Dice, count: usize) -> [String; 2] {
    let mut texts = SIDES.map(|_| dice.of(&["", "", "", "\u{feff}"]).to_owned());
    for _ in 0..dice.below(count) {
        let lines: String = (0..dice.of(&[1, 1, 2, 14])).map(|_| line(dice)).collect();
        for side in dice.of(&[0..1, 1..2, 0..2, 0..2]) {
            texts[side] += &lines;
        }
    }
    texts.map(|text| text + dice.of(&["", "", "a ", "\r"]))
}

#[test]
fn taking_every_change_makes_the_texts_equal() {
    for seed in seeds(40) {
        let mut dice = Dice(seed);
        let [old, new] = texts(&mut dice, 10);
        let (mut world, _) = compared(dice.of(&[40, 101]), &old, &new);
        world.keys("Alt-Shift-T");
        assert_eq!(world.text_of("/t/f").unwrap(), old, "{seed}");
        world.keys("Ctrl-Z");
        for _ in 0..100 {
            if Sides::of(&world.uis[0].app.ws)
                .unwrap()
                .differences
                .changes
                .is_empty()
            {
                break;
            }
            world.keys(dice.of(&["Alt-J Alt-T", "Alt-Shift-J Alt-T", "Alt-J Alt-O Alt-T"]));
        }
        assert_eq!(world.text_of("/t/f").unwrap(), old, "{seed}");
    }
}

#[test]
fn the_changes_cover_all_differences_after_any_edits() {
    for seed in seeds(10) {
        let mut dice = Dice(seed);
        let mut sources = texts(&mut dice, 300);
        sources[AFTER].insert_str(0, &numbered(dice.of(&[0, 0, 2100])));
        let mut found = Differences::new(sources.map(|it| Text::from(&*it)), Progress::default());
        for _ in 0..20 {
            let side = dice.below(2);
            let mut text = found.texts[side].clone();
            let anywhere = dice.below(usize::try_from(text.len()).unwrap() + 1) as u64;
            let q = dice.of(&[
                0,
                anywhere,
                anywhere,
                text.len().saturating_sub(1),
                text.len(),
            ]);
            let at = Span::new(q, q + dice.of(&[0, 1, 40])).clamped(text.len());
            text.replace(at, dice.of(&["", "x", "\n", "a \nb \n"]));
            found.edit(side, text, at);
            let mut taken = found.texts[BEFORE].clone();
            for [old, new] in found.changes.iter().rev() {
                taken.replace(
                    found.span(BEFORE, old),
                    &found.texts[AFTER].slice(found.span(AFTER, new)),
                );
            }
            assert!(taken == found.texts[AFTER], "{seed}");
            assert!(
                found
                    .changes
                    .windows(2)
                    .all(|it| it[0][side].end < it[1][side].start),
                "{seed}"
            );
        }
    }
}

/// Returns each screen row of a side that shows equal text, and its place in the new text.
fn equal_rows(ws: &Workspace, side: usize) -> Vec<(u16, u64, u64)> {
    let sides = Sides::of(ws).unwrap();
    let differences = sides.differences;
    let text = &differences.texts[side];
    let (flow, height) = ws.flow(sides.views[side]).unwrap();
    let mut found = Vec::new();
    let mut y = 0;
    flow.for_screen_rows(
        text,
        flow.top(text, sides.scroll(side).0.start),
        height,
        &mut |row, gap| {
            let line = text.line_of(row.start);
            if gap.is_none()
                && !differences
                    .changes
                    .iter()
                    .any(|it| it[side].contains(&line))
            {
                let new = if side == AFTER {
                    line
                } else {
                    differences.counterpart(side, line)
                };
                found.push((y, new, row.start - text.line_start(line)));
            }
            y += 1;
        },
    );
    found
}

#[test]
fn equal_lines_stay_level_through_scrolling_and_editing() {
    let steps = [
        "wheel 3 @9,9",
        "wheel -2 @9,9",
        "wheel 5 @70,9",
        "key Alt-J",
        "key Alt-O",
        "key Down",
        "key PageDown",
        "key PageUp",
        "key Enter",
        "key Backspace",
        "type x",
        "key Alt-T",
        "key Ctrl-Z",
        "key Ctrl-End",
        "b1 @70,7",
        "keys Alt-H z",
        "key Alt-C\nwheel 2 @9,9\nb1 @9,9\nkey Alt-C",
    ];
    for seed in seeds(12) {
        let mut dice = Dice(seed);
        let [old, new] = texts(&mut dice, 30);
        let (mut world, _) = compared(101, &old, &new);
        for _ in 0..30 {
            let step = dice.of(&steps);
            match step.strip_prefix("keys ") {
                Some(keys) => world.keys(keys),
                None => world.act(0, step),
            }
            let [before, after] = SIDES.map(|side| equal_rows(&world.uis[0].app.ws, side));
            assert_eq!(
                before,
                after,
                "{seed}: {step}\n{}",
                screen(&world, 0).join("\n")
            );
        }
    }
}
