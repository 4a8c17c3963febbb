//! Hands that do anything: nothing panics, both ends hold the same state, and all of it can be
//! undone.

mod reference;
mod selections;
mod session;

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::*;
use crate::input::vim::command::Verb;
use crate::input::vim::notation;
use crate::input::vim::word::Token;

/// Actions of each seed.
const COUNT: usize = 10_000;
/// The same for a mix with commands, which are slower.
const MIXED_COUNT: usize = 2000;
/// Commands that are executed now and then.
const COMMANDS: [&str; 16] = [
    "Edit ,s/e/E/g",
    "Edit ,x/[a-z]+/ d",
    "Edit 1,2m$",
    "Edit ,|upper",
    "New",
    "Newcol",
    "Zerox",
    "Sort",
    "Del",
    "Delcol",
    "Tab 8",
    "Indent on",
    "Look e",
    "Cut",
    "Paste",
    "Put",
];
/// What is typed.
const CHARS: [char; 10] = ['a', 'e', ' ', '\n', '\t', '漢', 'é', '\u{301}', '🙂', '/'];

/// Numbers that look random and are the same in each run (PCG's multiplier and increment).
pub(super) struct Dice(pub(super) u64);

impl Dice {
    pub(super) fn below(&mut self, end: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % end
    }

    pub(super) fn of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }
}

/// Returns the first `count` seeds, or in a long run (`APEX_LONG`) twenty times as many.
/// `APEX_SEEDS` replaces them with a list, such as `7,129`.
pub(super) fn seeds(count: u64) -> Vec<u64> {
    if let Ok(list) = std::env::var("APEX_SEEDS") {
        return list
            .split(',')
            .map(|it| it.trim().parse().unwrap())
            .collect();
    }
    let is_long = std::env::var_os("APEX_LONG").is_some_and(|long| !long.is_empty());
    Vec::from_iter(0..if is_long { 20 * count } else { count })
}

/// Checks [`seeds`], and names the first ten that fail.
pub(super) fn check_seeds(count: u64, mut check: impl FnMut(u64)) {
    let fails = |seed: &u64| catch_unwind(AssertUnwindSafe(|| check(*seed))).is_err();
    let failed = Vec::from_iter(seeds(count).into_iter().filter(fails).take(10));
    assert!(failed.is_empty(), "these seeds failed: {failed:?}");
}

impl World {
    /// Returns a view's text in the first UI.
    pub(super) fn text_in(&self, view: ViewId) -> String {
        self.uis[0].app.ws.text(view).unwrap().1.text().to_string()
    }

    fn can_undo(&self, view: ViewId) -> bool {
        let (_, buffer, _) = self.uis[0].app.ws.text(view).unwrap();
        buffer.undo_group().is_some()
    }
}

fn mouse(dice: &mut Dice) -> Input {
    let button = dice.of(&[Button::First, Button::Second, Button::Third]);
    let kinds = [
        MouseKind::Down(button),
        MouseKind::Up(button),
        MouseKind::Drag,
        MouseKind::Wheel(3),
    ];
    let place = |dice: &mut Dice, end| u16::try_from(dice.below(end)).unwrap();
    Input::Mouse(Mouse {
        x: place(dice, 84),
        y: place(dice, 26),
        kind: dice.of(&kinds),
        is_marked: false,
        is_shifted: dice.below(9) == 0,
    })
}

#[test]
fn whatever_the_user_does_both_ends_agree() {
    do_anything(0..3, |dice| Input::typed(dice.of(&CHARS)));
}

#[test]
fn whatever_a_user_of_vim_keys_does_both_ends_agree() {
    // The keys that quit are left out.
    let keys = notation::parse(
        "<Esc><Esc><Esc><CR><BS><C-v><C-r><C-o><C-w><C-d><C-a><C-n> \"'.*/%{(<lt>>~023$@漢é\
         aAbcCddefgGhiiIjJklmnoOpPrRsuvVwyz",
    );
    do_anything(3..5, |dice| match dice.below(40) {
        0 => Token::Command(Verb::Ex("set keys=vim".into()).into()).into(),
        _ => dice.of(&keys).into(),
    });
}

/// Mixes the keys that `key` picks with actions, commands and the mouse.
fn do_anything(seeds: std::ops::Range<u64>, key: impl Fn(&mut Dice) -> Input) {
    // Leaving ends the world, and there is nobody to take it over from.
    let is_fine = |input: &Input| {
        !["take-over", "toggle-vim-keys"]
            .map(Input::action)
            .contains(input)
            && input.kind() != Kind::Exit
    };
    let keymap = default_keymap();
    let actions = keymap.actions().iter().map(|action| action.input.clone());
    let actions: Vec<_> = actions.filter(is_fine).collect();
    for seed in seeds {
        let mut dice = Dice(seed);
        let mut world = World::new(80, 24);
        world.disk.insert("/t/".into(), "a.txt\nsub/\n".into());
        world
            .disk
            .insert("/t/a.txt".into(), "one\ntwo\nthree\n".repeat(20));
        for number in 0..MIXED_COUNT {
            let input = match dice.below(20) {
                0..9 => key(&mut dice),
                9..14 => dice.of(&actions),
                14..19 => mouse(&mut dice),
                _ => Input::command(dice.of(&COMMANDS).to_owned()),
            };
            world.update(0, Event::Input(input));
            world.run();

            // This daemon leaves some requests unanswered, and no later input would take effect.
            if !world.uis[0].app.router.gate.is_empty() {
                world.keys("Shift-F2");
            }
            if number % 500 == 0 {
                world.check_frame(0);
                world.check_hashes();
            }
        }
        world.check_hashes();
    }
}

#[test]
fn all_that_was_done_to_a_text_can_be_undone() {
    let keys = [
        "Backspace",
        "Delete",
        "Ctrl-W",
        "Ctrl-U",
        "Left",
        "Up",
        "Down",
        "Ctrl-End",
        "Shift-Left",
        "Shift-Up",
        "Shift-Home",
        "Esc",
        "Ctrl-X",
        "Ctrl-C",
        "Ctrl-V",
        "Ctrl-Z",
        "Ctrl-Y",
    ];
    let actions = keys.map(key);
    let first = "one two\nthree\n\nfour 漢字\n".repeat(5);
    for seed in 0..3 {
        let mut dice = Dice(seed);
        let mut world = World::new(80, 24);
        let window = world.open("/t/f", "|");
        let view = ViewId::Body(window);
        let typed = world.uis[0].app.ws.node_mut();
        let group = typed.new_group();
        buffers::replace(
            typed,
            view,
            Splice::new(Span::at(0), first.as_str()),
            Span::at(0),
            group,
        )
        .unwrap();
        world.run();
        for _ in 0..COUNT / 5 {
            let input = match dice.below(20) {
                0..10 => Input::typed(dice.of(&CHARS)),
                10..19 => dice.of(&actions),
                _ => Input::command(dice.of(&COMMANDS[..3]).to_owned()),
            };
            world.update(0, Event::Input(input));
            world.run();
        }
        let text = |world: &World| world.uis[0].app.ws.text(view).unwrap().1.text().to_string();
        let mut count = 0;
        while world.status(0) != "nothing to undo" {
            world.act(0, "key Ctrl-Z");
            count += 1;
            assert!(count < 2 * COUNT, "there is no end of it");
        }
        assert_eq!(text(&world), "", "seed {seed}");
        world.act(0, "key Ctrl-Y");
        assert_eq!(text(&world), first, "seed {seed}");
        world.check_hashes();
    }
}

#[test]
fn random_line_edits_keep_line_endings_whole_and_can_be_undone() {
    let keys = [
        "Tab",
        "Shift-Tab",
        "Ctrl-/",
        "Ctrl-Up",
        "Ctrl-Down",
        "Alt-Y",
        "Ctrl-D",
        "Ctrl-D",
        "Ctrl-]",
        "Ctrl-N",
        "Ctrl-O",
        "Shift-Down",
        "Shift-Left",
        "Up",
        "Right",
        "Enter",
        "Backspace",
    ];
    let first = "\u{feff}a {\r\n\r\n  a a\r\n  a a\r\n\t漢 a\r\n}a";
    for seed in 0..40 {
        let (mut dice, mut world) = (Dice(seed), World::new(40, 12));
        let view = ViewId::Body(world.open(dice.of(&["/t/f.rs", "/t/f.md"]), first));
        let group = |world: &World| world.uis[0].app.ws.text(view).unwrap().1.undo_group();
        let text = |world: &World| world.uis[0].app.ws.text(view).unwrap().1.text().to_string();
        let start = group(&world);
        for _ in 0..40 {
            world.uis[0].app.ws.set_focus(view);
            world.act(0, &format!("key {}", dice.of(&keys)));
            // Enter can split a comment in Markdown.
            let refusal = apex_editing::PlanError::PartOfComment.to_string();
            let complaint = world.uis[0].app.complaint().filter(|it| *it != refusal);
            assert_eq!(complaint, None, "seed {seed}");
            let rest = text(&world)
                .strip_prefix('\u{feff}')
                .unwrap()
                .replace("\r\n", "");
            assert!(
                !rest.contains(['\r', '\n', '\u{feff}']),
                "seed {seed}: {rest:?}"
            );
        }
        world.uis[0].app.ws.set_focus(view);
        while group(&world) != start {
            world.act(0, "key Ctrl-Z");
        }
        assert_eq!(text(&world), first, "seed {seed}");
        world.check_hashes();
    }
}
