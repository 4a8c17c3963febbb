//! Several typists in one buffer, with random delays and moves of the lease.

use super::*;
use crate::app::tests::random::{Dice, check_seeds};

const DELAYS_MS: [u64; 6] = [0, 50, 100, 100, 200, 700];
/// Each typist's letters, and the sign that ends their words.
const ALPHABETS: [(&str, char); 3] = [("abc", '.'), ("mno", ','), ("xyz", ';')];

fn room(dice: &mut Dice, source: &str) -> Room {
    let delays: Vec<_> = (0..2 + dice.below(2))
        .map(|_| dice.of(&DELAYS_MS))
        .collect();
    Room::new(source, &delays)
}

/// Lets time pass, and sometimes moves the lease.
fn stir(room: &mut Room, dice: &mut Dice) {
    match dice.below(24) {
        0 => room.ask_for_lease(dice.below(room.links.len())),
        1 => room.wait(1200),
        2..14 => room.tick(),
        _ => {}
    }
}

#[test]
fn words_typed_from_one_position_stay_whole() {
    check_seeds(40, type_words);
}

#[test]
fn a_leader_carries_typing_from_before_its_snapshot() {
    [129, 194, 765].into_iter().for_each(type_words);
}

#[test]
fn a_draft_survives_when_another_leader_applies_its_strokes_again() {
    [382, 481, 659].into_iter().for_each(type_words);
}

#[test]
fn overtaken_typing_survives_a_second_reclaim() {
    [276, 611].into_iter().for_each(type_words);
}

#[test]
fn overtaken_typing_stays_whole_beside_a_proposal_that_its_leader_had_applied() {
    type_words(53);
}

fn type_words(seed: u64) {
    let mut dice = Dice(seed);
    let mut room = room(&mut dice, "<|>");
    let mut typed = vec![String::new(); room.links.len()];
    for index in 0..50 {
        // Everybody's first key is typed before anybody's arrives, or each in its own time.
        let is_racing = seed.is_multiple_of(2) && index < typed.len();
        let ui = if is_racing {
            index
        } else {
            dice.below(typed.len())
        };
        let (letters, end) = ALPHABETS[ui];
        if typed[ui].len() > 1 && dice.below(8) == 0 {
            room.press(ui, "Backspace");
            typed[ui].pop();
        } else {
            let c = dice.of(&letters.chars().chain([end]).collect::<Vec<_>>());
            room.input(ui, Input::typed(c));
            typed[ui].push(c);
        }
        let shown = room.shown(ui);
        let expected = format!("{}|", typed[ui]);
        assert!(shown.contains(&expected), "seed {seed}: {shown} {expected}");
        if !is_racing {
            stir(&mut room, &mut dice);
        }
    }
    let text = room.finish();
    assert_eq!(room.recovered(), None, "seed {seed}");
    let is_whole = typed.iter().all(|typed| text.contains(typed));
    assert!(is_whole, "seed {seed}: {text} {typed:?}");
    assert_eq!(text.len(), typed.concat().len() + 2, "seed {seed}: {text}");
}

/// Returns a typist's function in a text.
fn part(text: &str, ui: usize) -> &str {
    text.split("\n//\n").nth(ui).unwrap()
}

#[test]
fn each_typist_sees_what_typing_alone_would_show() {
    const FUNCTION: &str = "fn f() {\n    a;\n}\n//\n";
    let keys = "a b Space ; ( [ Enter Backspace Backspace Delete Left Right End Tab";
    let keys: Vec<_> = inputs(keys)
        .chain([Input::Edit(Edit::Insert("p\nq".into()))])
        .collect();
    check_seeds(20, |seed| {
        let (mut dice, source) = (Dice(seed), FUNCTION.repeat(3));
        let mut room = room(&mut dice, &source);
        let mut alone: Vec<_> = room
            .links
            .iter()
            .map(|_| Room::new(&source, &[0]))
            .collect();
        for (ui, alone) in alone.iter_mut().enumerate() {
            let at = Span::at((ui * FUNCTION.len() + "fn f() {\n    a".len()) as u64);
            room.select(ui, at);
            alone.select(0, at);
        }
        room.world.run();
        for _ in 0..50 {
            let (ui, input) = (dice.below(alone.len()), dice.of(&keys));
            let before = alone[ui].shown(0);
            let (left, right) = part(&before, ui).split_once('|').unwrap();
            let is_at_edge = left.len() <= FUNCTION.find('a').unwrap() || right.len() < 4;
            let may_leave = inputs("Backspace Delete Left Right").any(|it| it == input);
            if is_at_edge && may_leave {
                continue;
            }
            alone[ui].input(0, input.clone());
            room.input(ui, input);
            let (shown, expected) = (room.shown(ui), alone[ui].shown(0));
            assert_eq!(part(&shown, ui), part(&expected, ui), "seed {seed}");
            room.world.check_frame(ui);
            stir(&mut room, &mut dice);
        }
        let text = room.finish();
        assert_eq!(room.recovered(), None, "seed {seed}");
        for (ui, alone) in alone.iter_mut().enumerate() {
            assert_eq!(part(&text, ui), part(&alone.finish(), ui), "seed {seed}");
        }
    });
}
