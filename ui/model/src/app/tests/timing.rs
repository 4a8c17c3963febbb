//! The same keys have the same result, whatever the delays and whoever else is typing.

mod interruptions;
mod network;
mod tool;

use self::network::{Delays, Network};
use super::random::{Dice, check_seeds};
use super::*;
use crate::input::key::Sequence;

const FILES: [&str; 3] = ["/t/a.txt", "/t/b.txt", "/t/c.txt"];
/// The second user types this, in the first line of the first file, which moves all positions.
const OTHERS_KEY: char = '§';

/// What the user does. `<NAME>` is a key, and each `*` becomes a character that is typed only once.
const BUILT_IN: &[&str] = &[
    "**<Enter>*",
    "<Down><End>*",
    "<Ctrl-G>5<Enter><End>*",
    "<Ctrl-S>*",
    "<F8>New a.txt<Enter>*",
    "<F8>New b.txt<Enter>*",
    "<F8>New c.txt:4<Enter><End>*",
    "<F8>make *<Enter>*",
    "<F8>Putall<Enter>*",
    "<F8>Edit 2 x/line/ c/LINE/<Enter><End>*",
    "<Home><Shift-Down><Shift-Down><F8>|sort<Enter><Ctrl-S><End>*",
    "<Alt-W>a.txt<Enter>*",
    "<Alt-3>*",
    "*<Ctrl-Z><Ctrl-Y>*",
    "<Ctrl-F>line 2<Enter><Esc><End>*",
    "<Alt-H><z>*",
];
const OF_TOOL: &[&str] = &[
    "<Alt-J>*",
    "<F10><End>*",
    "<F11><q>*",
    "<F12>*<Enter>*",
    "<Ctrl-P>c.t<Enter>*",
];
/// These can type a character twice.
const REPEATS: &[&str] = &[
    "<Alt-H><q>*<Alt-J><Down><Alt-H><q><Alt-H><p>",
    "<Alt-H><q><F8>New b.txt<Enter>*<F8>New a.txt<Enter>*<Alt-H><q><Alt-H><p>",
    "<Alt-H><p>",
    "<Alt-J><Ctrl-Z><End>*",
    "<Ctrl-G>2<Enter><Home><Ctrl-R>line 3<Enter>*<Enter>a<Ctrl-G>2<Enter><End>",
];

const VIM: &[&str] = &[
    "r*l",
    "yyp",
    ":e b.txt<Enter>A*<Esc>j",
    "<Ctrl-P>c.t<Enter>o*<Esc>.",
    "ddu",
    ":3<Enter>r*",
    ":w<Enter>x",
    ":e a.txt<Enter>r*",
    ":e b.txt<Enter>r*",
    ":2,4s/line/*/<Enter>x",
    ":2,5!sort<Enter>:w<Enter>r*",
    ":!make *<Enter>r*",
    "2G/7<Enter>r*",
    "qar*<Alt-J>jq2@a",
    "<F10>r*",
    "<Ctrl-P>c.t<Enter>r*",
];

/// What a run has brought about, without the second user's typing.
#[derive(Debug, PartialEq, Eq)]
struct Outcome {
    texts: Vec<Option<String>>,
    recovered: Option<String>,
    disk: Vec<String>,
    /// The focused file, and its text with the cursor.
    focus: (String, String),
    programs: Vec<String>,
    tool_commands: Vec<String>,
}

fn script(dice: &mut Dice, phrases: &[&str]) -> String {
    let script: String = (0..8).map(|_| dice.of(phrases)).collect();
    let mut unused = '一'..;
    let fill = |c| if c == '*' { unused.next().unwrap() } else { c };
    script.chars().map(fill).collect()
}

fn inputs(script: &str) -> Vec<Input> {
    let mut inputs = Vec::new();
    for part in script.split('<') {
        let (name, text) = part.split_once('>').unwrap_or(("", part));
        inputs.extend((!name.is_empty()).then(|| Sequence::parse(name).unwrap()[0].into()));
        inputs.extend(text.chars().map(Input::typed));
    }
    inputs
}

fn original() -> String {
    let lines = (2..=40).map(|n| format!("line {}\n", n * 7 % 41));
    format!("top\n{}", Vec::from_iter(lines).concat())
}

/// Returns a session in which both users have the first file.
fn session(has_vim_keys: bool) -> Network {
    let mut world = World::new(100, 12);

    for name in FILES {
        world.disk.insert(name.into(), original());
    }
    world.input(0, Input::command("New a.txt:2:1"));
    world.join(40, 6, Takeover::Transfer);
    world.input(1, Input::command("New a.txt"));
    world.act(1, "key Ctrl-Home");
    if has_vim_keys {
        world.set("keys", "vim");
        world.act(1, "type i");
    }
    Network::new(world)
}

fn play(network: &mut Network, script: &str, pauses_ms: &[u64]) -> Outcome {
    let mut dice = Dice(1);
    for input in inputs(script) {
        network.press(0, input);
        network.wait(dice.of(pauses_ms));
    }
    network.finish();

    let world = &network.world;
    let first = world.text_of(FILES[0]).unwrap();
    let others = String::from(OTHERS_KEY).repeat(network.others_count);
    assert!(first.starts_with(&others), "{script}\n{first}");
    assert_eq!(first.matches(OTHERS_KEY).count(), network.others_count);
    world.check_hashes();

    let own = |text: &str| text.replace(OTHERS_KEY, "");
    let ws = &world.uis[0].app.ws;
    let view = ws.focus.unwrap();
    let started = world.ran.iter().map(|(_, command)| command);
    let piped = world.piped.iter().map(|(command, _)| command);
    Outcome {
        texts: Vec::from(FILES.map(|name| world.text_of(name).as_deref().map(own))),
        recovered: world.text_of("/t/+Recovered"),
        disk: world.disk.values().map(|text| own(text)).collect(),
        focus: (
            ws.text(view).unwrap().1.name().into(),
            own(&world.shown(0, view)),
        ),
        programs: started.chain(piped).cloned().collect(),
        tool_commands: network.tool.commands.clone(),
    }
}

fn check_same(seed: u64, delay_ms: usize) {
    const PAUSES_MS: [u64; 8] = [0, 0, 0, 50, 50, 100, 300, 1500];
    let mut dice = Dice(seed);
    let has_vim_keys = seed % 2 == 1;
    let standard = [BUILT_IN, OF_TOOL, REPEATS].concat();
    let script = script(&mut dice, if has_vim_keys { VIM } else { &standard });
    let expected = play(&mut session(has_vim_keys), &script, &PAUSES_MS);
    assert_eq!(expected.recovered, None, "{script}");
    let mut network = session(has_vim_keys);
    network.disturb(Delays::UpTo(delay_ms), dice);
    let actual = play(&mut network, &script, &PAUSES_MS);
    assert_eq!(
        actual, expected,
        "seed {seed}: {script}\n{:?}\n{:?}",
        network.errors, network.tool.refusals
    );
}

#[test]
fn the_script_reaches_files_programs_and_the_tool() {
    let script =
        "<Alt-J>1<F11><q>2<F12>3<Enter>4<F8>make<Enter><F10><End>5<Ctrl-P>c.t<Enter>6<Ctrl-S>";
    let outcome = play(&mut session(false), script, &[0]);
    let texts = Vec::from_iter(outcome.texts.into_iter().flatten());
    assert_eq!(texts[0], original().replace("top\n", "top\n%1%234"));
    assert_eq!(texts[1], original().replace("line 21", "line 215"));
    assert_eq!(outcome.disk[2], format!("6{}", original()));
    assert_eq!(outcome.programs, ["make"]);
}

#[test]
fn short_delays_do_not_change_what_keys_do() {
    check_seeds(48, |seed| check_same(seed, 200));
}

#[test]
fn the_esc_that_closes_a_search_typed_ahead_does_not_stop_a_slow_macro() {
    check_same(796, 200);
}

#[test]
fn delays_of_three_seconds_do_not_change_what_keys_do() {
    check_seeds(24, |seed| check_same(seed, 3000));
}

#[test]
fn beyond_the_deadlines_keys_land_in_their_place_or_are_refused_and_nothing_runs_twice() {
    let mut refused_count = 0;
    check_seeds(24, |seed| refused_count += usize::from(check_stalls(seed)));
    assert!(refused_count > 0, "no stall has outlasted a deadline");
}

#[test]
fn keys_are_refused_after_a_pipe_that_has_met_a_conflict() {
    let script = "<Home><Shift-Down><Shift-Down><F8>|sort<Enter><Ctrl-S><End>一";
    let is_conflict = |error: &String| error.contains("changed while the command ran");
    let meets_conflict = |seed| {
        let causes = causes_of_refusal(script, false, Dice(seed));
        causes.iter().any(is_conflict)
    };
    assert!((0..200).any(meets_conflict));
}

#[test]
fn keys_are_refused_after_a_tools_selection_that_is_out_of_date() {
    assert!(check_stalls(327));
}

/// Returns whether the stalls have changed the outcome.
fn check_stalls(seed: u64) -> bool {
    let phrases = [BUILT_IN, OF_TOOL].concat();
    let mut dice = Dice(seed);
    let has_vim_keys = seed % 3 == 2;
    let script = script(&mut dice, if has_vim_keys { VIM } else { &phrases });
    !causes_of_refusal(&script, has_vim_keys, dice).is_empty()
}

/// Plays a script under stalls, and checks the outcome. Returns the errors if it has changed.
fn causes_of_refusal(script: &str, has_vim_keys: bool, dice: Dice) -> Vec<String> {
    let stalls = dice.0;
    let expected = play(&mut session(has_vim_keys), script, &[0]);
    let mut network = session(has_vim_keys);
    network.disturb(Delays::Stalls, dice);
    let actual = play(&mut network, script, &[0]);
    network.errors.extend(network.world.text_of("/t/+Errors"));
    let case = format!(
        "dice {stalls}: {script}\n{:?}\n{actual:?}\n{expected:?}",
        network.errors
    );
    assert!(!case.contains("changed on disk"), "{case}");
    let is_refused = actual != expected;
    assert!(!is_refused || !network.errors.is_empty(), "{case}");
    // Keys go on after a hung tool. Any other failure refuses all that was typed ahead.
    if !network
        .errors
        .iter()
        .any(|it| it.contains("in the background") || it.contains("keys are off"))
    {
        assert!(
            texts_after_each_key(script, has_vim_keys).contains(&edited(&actual.texts)),
            "{case}"
        );
    }
    // Some vim keys replace the characters that others have typed.
    for (actual, expected) in actual
        .texts
        .iter()
        .zip(&expected.texts)
        .filter(|_| !has_vim_keys)
    {
        let typed = |text: &Option<String>| {
            let chars = text.iter().flat_map(|it| it.chars());
            Vec::from_iter(chars.filter(|c| !original().contains(*c)))
        };
        assert!(is_among(&typed(actual), &typed(expected)), "{case}");
    }
    assert!(is_among(&actual.programs, &expected.programs), "{case}");
    assert!(
        is_among(&actual.tool_commands, &expected.tool_commands),
        "{case}"
    );
    if is_refused {
        Vec::from_iter(network.errors)
    } else {
        Vec::new()
    }
}

/// Returns the texts of the files, whether or not they are open.
fn edited(texts: &[Option<String>]) -> Vec<String> {
    texts
        .iter()
        .map(|it| it.clone().unwrap_or_else(original))
        .collect()
}

fn texts_after_each_key(script: &str, has_vim_keys: bool) -> Vec<Vec<String>> {
    let mut network = session(has_vim_keys);
    let mut all = vec![edited(&FILES.map(|name| network.world.text_of(name)))];
    for input in inputs(script) {
        network.press(0, input);
        all.push(edited(&FILES.map(|name| network.world.text_of(name))));
    }
    all
}

/// Returns whether `all` has each item at least as often as `some` has.
fn is_among<T: PartialEq>(some: &[T], all: &[T]) -> bool {
    let count = |list: &[T], item| list.iter().filter(|it| *it == item).count();
    some.iter()
        .all(|item| count(some, item) <= count(all, item))
}
