//! Random commands, among delayed messages and takeovers.

use super::super::random::{Dice, check_seeds};
use super::*;

const TEXT: &str = "fn one(a) {\n    two(\"b c\", [漢字 e\u{301}]);\n\n\t// Two. One 7\n}\nend";
const MOTIONS: &str = "h l j k w b e ge 0 $ ^ gg G % { } ( ) fo Te ; n * H L gj + -";
const OBJECTS: &str = "iw aw iW is ap ip i( a( i{ a\" i\" it gn";
const TYPING: &str = "x ab<BS>c ( é<CR>漢 <C-w>y <C-r>\" <Tab> <BS><BS>z";

fn one_of(dice: &mut Dice, all: &str) -> String {
    dice.of(&all.split(' ').collect::<Vec<_>>()).into()
}

/// Returns keys that end in Normal mode, and make at most one change even if a part of them fails.
fn command(dice: &mut Dice) -> String {
    let (count, motion) = (dice.of(&["", "", "2", "3"]), one_of(dice, MOTIONS));
    let (object, typing) = (one_of(dice, OBJECTS), one_of(dice, TYPING));
    let target = dice.of(&[&motion, &object]).clone();
    let keys = match dice.below(10) {
        0 | 1 => motion,
        2 => format!(
            "{count}{}",
            one_of(dice, "x X D dd J ~ p P . >> <lt><lt> rz <C-a> yy gcc")
        ),
        3 | 4 => format!("{}{target}", one_of(dice, "d y > gU gc gq \"ad")),
        5 => format!("{count}{}{typing}", one_of(dice, "i a I A o O R s")),
        6 => format!("{}{typing}", one_of(dice, "cw cc C ciw")),
        7 => format!(
            "{}{target}{}",
            one_of(dice, "v V <C-v>"),
            one_of(dice, "d y p P J ~ > rz gc")
        ),
        8 => format!(
            "{}{motion}{}{typing}",
            one_of(dice, "v V <C-v>j"),
            one_of(dice, "c I A")
        ),
        _ => format!(
            ":{}<CR>",
            one_of(dice, "%s/o/0/g s/$/;/ g/e/d m0 t. %j g/o/normal!A, sort")
        ),
    };
    keys + "<Esc>"
}

fn open(seed: u64) -> (World, ViewId) {
    let (start, ending) = [("", "\n"), ("\u{feff}", "\r\n")][usize::from(seed % 2 == 1)];
    let (mut world, view) = with_file("/t/f.rs", &format!("{start}{}", TEXT.replace('\n', ending)));
    // The menu appears only while the UI leads.
    world.set("completion.auto", "off");
    (world, view)
}

fn press(world: &mut World, keys: &str) {
    for key in notation::parse(keys) {
        world.update(0, Event::Input(key.into()));
    }
}

/// Lets the other UI take the lead and the file, or delivers some of the messages under way.
fn disturb(world: &mut World, dice: &mut Dice) {
    match dice.below(12) {
        0 => {
            world.pass(1500);
            world.vim(1, ":Tab<CR>");
        }
        1 | 2 => world.run(),
        3 => world
            .sent(0)
            .into_iter()
            .for_each(|message| world.tell_daemon(0, message)),
        _ => {}
    }
}

fn run(seed: u64) {
    let (mut dice, (mut world, view), (mut alone, _)) = (Dice(seed), open(seed), open(seed));
    world.join(80, 24, Takeover::Transfer);
    for _ in 0..40 {
        let (keys, before) = (command(&mut dice), alone.text_in(view));
        for key in notation::parse(&keys) {
            world.update(0, Event::Input(key.into()));
            disturb(&mut world, &mut dice);
        }
        press(&mut alone, &keys);
        [&mut world, &mut alone].into_iter().for_each(World::run);
        let after = alone.text_in(view);
        assert_eq!(
            world.shown(0, view),
            alone.shown(0, view),
            "{keys} in {before:?}"
        );
        if seed % 2 == 1 && before.contains('\n') {
            let rest = after.strip_prefix('\u{feff}').unwrap().replace("\r\n", "");
            assert!(
                !rest.contains(['\r', '\n', '\u{feff}']),
                "{keys} in {before:?}"
            );
        }
        // Undo is also the way out of a text that has become too small or too large.
        let is_kept = (20..400).contains(&after.len()) && after.contains('\n');
        if after != before && (!is_kept || dice.below(2) == 0) {
            for world in [&mut world, &mut alone] {
                world.vim(0, "u");
                assert_eq!(world.text_of("/t/f.rs").unwrap(), before, "{keys}");
                world.vim(0, if is_kept { "<C-r>gg0" } else { "gg0" });
                assert!(!is_kept || world.text_in(view) == after, "{keys}");
                world.vim(0, "<Esc>jw");
            }
        }
    }
    world.check_frame(0);
    world.check_hashes();
}

#[test]
fn takeovers_change_no_result_and_one_undo_takes_back_one_command() {
    check_seeds(8, run);
}
