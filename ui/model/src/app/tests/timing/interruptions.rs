//! Whatever interrupts a wait, no key changes another file than its target, and no word is lost.

use super::*;
use crate::spool::Recording;

/// Ways from `a.txt` to another file, with standard and with vim keys. The link stalls at `|`.
const ROUTES: [(&str, &str); 5] = [
    ("<F8>New b.txt|<Enter>", ":e b.txt|<Enter>"),
    ("<F8>New b.txt:4:1|<Enter>", ":sp b.txt|<Enter>"),
    ("<F8>New /forbidden|<Enter>", ":e /forbidden|<Enter>"),
    ("|<F10>", "|<F10>"),
    ("<Ctrl-P>b.t|<Enter>", "<Ctrl-P>b.t|<Enter>"),
];
const WORDS: [&str; 2] = ["一丁", "丂七"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Interruption {
    Keys(&'static str),
    DeadLink,
    HangUp,
}

fn press(network: &mut Network, script: &str) {
    for input in inputs(script) {
        network.press(0, input);
    }
}

/// Interrupts a wait after some of its messages. Returns whether keys were still waiting then.
fn check(
    route: &str,
    has_vim_keys: bool,
    how: Interruption,
    message_count: usize,
    dice: &mut Dice,
) -> bool {
    let mut network = session(has_vim_keys);
    let typing = |word| match has_vim_keys {
        true => format!("o{word}<Esc>jdd"),
        false => format!("{word}<Down><Delete>"),
    };
    let (before, after) = route.split_once('|').unwrap();
    press(&mut network, before);
    network.allowance = message_count;
    press(&mut network, &(after.to_owned() + &typing(WORDS[0])));
    network.wait(dice.of(&[0, 300, 1500]));
    let was_waiting = network.world.uis[0].app.holds_input();
    match how {
        Interruption::Keys(keys) => press(&mut network, keys),
        Interruption::DeadLink => network.cut(),
        Interruption::HangUp => {}
    }
    network.wait(dice.of(&[0, 1500]));
    press(&mut network, &typing(WORDS[1]));
    network.allowance = usize::MAX;
    let mut kept = String::new();
    if how == Interruption::HangUp {
        kept = format!(
            "{:?}",
            Recording::decode(&network.world.uis[0].spool).typed()
        );
    } else {
        if how == Interruption::DeadLink {
            network.world.connect(0);
        }
        network.finish();
    }

    let world = &network.world;
    let case = format!("{route} {how:?} after {message_count}: {}", world.status(0));
    assert_eq!(world.text_of(FILES[0]).unwrap(), original(), "{case}");
    kept.extend(
        [FILES[1], "/t/+Recovered"]
            .iter()
            .filter_map(|name| world.text_of(name)),
    );
    for word in WORDS {
        assert!(kept.contains(word), "{case}\n{word} is not in {kept}");
    }
    was_waiting
}

fn check_every_point(how: Interruption) {
    check_seeds(2, |seed| {
        let mut dice = Dice(seed);
        let has_vim_keys = seed % 2 == 1;
        for (standard, vim) in ROUTES {
            let route = if has_vim_keys { vim } else { standard };
            let waiting =
                (0..200).take_while(|count| check(route, has_vim_keys, how, *count, &mut dice));
            assert!((1..200).contains(&waiting.count()), "{route}");
        }
    });
}

#[test]
fn ctrl_c_at_any_point_of_a_wait_misplaces_no_key() {
    check_every_point(Interruption::Keys("<Ctrl-C>"));
}

#[test]
fn two_escapes_at_any_point_of_a_wait_misplace_no_key() {
    check_every_point(Interruption::Keys("<Esc><Esc>"));
}

#[test]
fn a_dead_link_at_any_point_of_a_wait_loses_no_word() {
    check_every_point(Interruption::DeadLink);
}

#[test]
fn a_hang_up_at_any_point_of_a_wait_loses_no_word() {
    check_every_point(Interruption::HangUp);
}

#[test]
fn the_spool_names_the_target_and_has_nothing_that_may_be_a_password() {
    for (has_vim_keys, script, spooled) in [
        (
            false,
            "<F8>New b.txt<Enter>one<Down>two<F8>Term<Enter>hunter",
            Some("one\ntwo\nTerm"),
        ),
        (
            true,
            ":e b.txt<Enter>ione: two<Esc>:term<Enter>hunter",
            Some("ione: two\n:term"),
        ),
        (true, ":e b.txt<Enter>fa thunter", Some("fa ")),
        (true, ":e b.txt | term<Enter>ihunter", None),
        (false, "<F8>Term<Enter>hunter", None),
        (false, "<F8>New pass.1/key<Enter>hunter", None),
        (false, "<F12>name<Enter>hunter", None),
        (false, "<F8>Stamp<Enter>hunter", None),
    ] {
        let mut network = session(has_vim_keys);
        network.allowance = 0;
        press(&mut network, script);
        let typed = Recording::decode(&network.world.uis[0].spool).typed();
        let expected = spooled.map(|text| (FILES[1].to_owned(), text.to_owned()));
        assert_eq!(typed, Vec::from_iter(expected), "{script}");
    }
}

#[test]
fn held_text_is_a_possible_secret_only_on_its_way_to_a_place_for_one() {
    // Whether the text is spooled without a terminal in the session, and with one.
    let always = [true, true];
    let never = [false, false];
    for (has_vim_keys, keys, expected) in [
        (false, "<Ctrl-G>2<Enter>", always),
        (false, "<Ctrl-F>line<Enter><Esc>", always),
        (false, "<F8>New c.txt<Enter>", always),
        (false, "<F8>make<Enter>", always),
        (false, "<F8>Term<Esc>", always),
        (false, "<Alt-H><k><Alt-.><Ctrl-L>", always),
        (false, "<Alt-W>a.txt<Enter>", always),
        (false, "<Alt-P>sort-lines<Enter>", always),
        (false, "<Ctrl-K><Esc>", always),
        (false, "<Alt-Right>", [true, false]),
        (false, "<Alt-W><Enter>", [true, false]),
        (false, "<Alt-$>", never),
        (false, "<Ctrl-K><t>", never),
        (false, "<Alt-P>terminal<Enter>", never),
        (false, "<F8><Up><Enter>", never),
        (false, "<F8>Local KEY=", never),
        (false, "<F8>Private<Enter>", never),
        (false, "<F8>New pass.1/key<Enter>", never),
        (false, "<F12>", never),
        (true, "dwf viwy/a t<Enter>:w<Enter>:3<Enter>A", always),
        (true, "<Ctrl-W>wi", [true, false]),
        (true, "diwviwy<Space><t>", never),
        (true, ":vert term<Enter>", never),
    ] {
        let is_spooled = [false, true].map(|has_terminal| {
            let mut network = session(has_vim_keys);
            if has_terminal {
                let term = terminals::start(&mut network.world, "sh");
                let node = network.world.uis[1].app.ws.node_mut();
                new_window(node, term.text(), Placement::Active).unwrap();
                network.world.event(1, Event::Due);
            }

            network.allowance = 0;
            press(&mut network, &format!("<F8>New b.txt<Enter>{keys}word"));
            let typed = Recording::decode(&network.world.uis[0].spool).typed();
            typed.iter().any(|(_, text)| text.contains("word"))
        });
        assert_eq!(is_spooled, expected, "{keys}");
    }
}

#[test]
fn keys_behind_a_query_that_matches_nothing_stay_out_of_the_file() {
    let mut network = session(true);
    network.allowance = 0;
    press(&mut network, "<Ctrl-P>zzz<Enter>iword<Esc>dd");
    network.allowance = usize::MAX;
    network.finish();
    assert_eq!(network.world.text_of(FILES[0]).unwrap(), original());
    assert!(
        network
            .world
            .text_of("/t/+Private+Recovered")
            .unwrap()
            .contains("word")
    );
}
