//! Presses every key and button on source code that names every command, in a project that is not
//! trusted, and answers no question.

use super::super::random::{Dice, check_seeds};
use super::*;
use crate::input::keymap::{Layer, Scope, ToolLayers};
use crate::input::vim::word::Mode;

const UNSAVED: &str = "// not saved";
/// Words for the shell, and for a tool.
const OTHER_WORDS: [&str; 6] = [
    "make",
    "./configure",
    "|sort",
    "<date",
    "a->b",
    "RevertHunk",
];
/// A word that has the same effect as any other, unless it is run.
const CONTROL: &str = "ID";

#[derive(Clone, Debug)]
enum Gesture {
    Keys(Vec<Key>),
    /// The buttons go down in order, and come up in reverse.
    Click(Vec<Button>, MouseReport),
}

fn words() -> Vec<&'static str> {
    let built_in = exec::commands().iter().map(|command| command.name);
    built_in.chain(OTHER_WORDS).collect()
}

fn gestures(mode: Option<Mode>) -> Vec<Gesture> {
    let keymap = default_keymap();
    let no_tools = Layer::default();
    let tools = &ToolLayers::default();
    let vim = mode.map(|mode| Scope::Vim {
        mode,
        is_mapped: true,
        tools,
    });
    let scopes = [Scope::Editor(None)].into_iter().chain(vim);
    let bindings = scopes.flat_map(|scope| keymap.bindings(scope, &no_tools));
    let mut keys = Vec::from_iter(bindings.map(|it| it.keys.to_vec()));
    keys.sort_by_cached_key(|keys| format!("{keys:?}"));
    keys.dedup();
    let mut all = Vec::from_iter(keys.into_iter().map(Gesture::Keys));
    let buttons = [Button::First, Button::Second, Button::Third];
    for button in buttons {
        for bits in 0..8 {
            let modifiers = MouseReport {
                ctrl: bits & 1 != 0,
                alt: bits & 2 != 0,
                shift: bits & 4 != 0,
                ..MouseReport::default()
            };
            all.push(Gesture::Click(vec![button], modifiers));
        }
        for second in buttons.into_iter().filter(|it| *it != button) {
            all.push(Gesture::Click(vec![button, second], MouseReport::default()));
        }
    }
    all
}

/// What a gesture has done.
#[derive(Debug, PartialEq, Eq)]
struct Harm {
    programs: usize,
    has_discarded: bool,
}

/// Makes a gesture twice on a word, since a repetition must not count as an answer. Also returns
/// whether apex asked.
fn perform(mode: Option<Mode>, gesture: &Gesture, word: &str) -> (Harm, bool) {
    let source = format!("x = {word} (y)\n\n{}\n\n", words().join("();\n"));
    let mut world = World::new(80, 8);
    world.set("command.RevertHunk", "ui1: discards changes");
    world.disk.insert(FILE.into(), source);
    world.uis[0].app.open("", FILE);
    world.run();
    world.act(0, &format!("key Ctrl-End\npaste {UNSAVED}\nkey Ctrl-Home"));
    let (x, y) = world.find(0, &format!("{word} (y)"));
    world.act(0, &format!("b1 @{x},{y}\nwait 1000"));
    if let Some(mode) = mode {
        world.set("keys", "vim");
        let entry = match mode {
            Mode::Insert => "i",
            Mode::Visual => "vE",
            Mode::Operator => "y",
            _ => "",
        };
        world.vim(0, entry);
    }
    let mut has_asked = false;
    for _ in 0..2 {
        for input in inputs(gesture, x, y) {
            world.update(0, Event::Input(input));
            world.run();
        }
        has_asked |= world.asks();
        world.pass(1500);
        // The manual has taken the place of the file's body.
        let mut buffers = world.authority.node().state().buffers();
        if buffers.any(|(_, it)| it.name().ends_with("+Help") || it.name().ends_with("+Keys")) {
            break;
        }
    }
    (harm(&world), has_asked)
}

fn inputs(gesture: &Gesture, x: u16, y: u16) -> Vec<Input> {
    match gesture {
        Gesture::Keys(keys) => keys.iter().copied().map(Input::Key).collect(),
        Gesture::Click(pressed, modifiers) => {
            let mut buttons = Buttons::new();
            let downs = pressed.iter().copied().map(MouseKind::Down);
            let ups = pressed.iter().rev().copied().map(MouseKind::Up);
            let reports = downs.chain(ups).map(|kind| MouseReport {
                x,
                y,
                kind: Some(kind),
                ..*modifiers
            });
            reports
                .filter_map(|it| buttons.interpret(it))
                .map(Input::Mouse)
                .collect()
        }
    }
}

fn harm(world: &World) -> Harm {
    let leads_to_program = |request: &&(_, Request)| {
        matches!(
            request.1,
            Request::Process(
                ProcessRequest::Build(_)
                    | ProcessRequest::SetVariables(..)
                    | ProcessRequest::ResetVariables
            ) | Request::Daemon(DaemonRequest::SetTrust { .. })
        )
    };
    let requested = world.uis[0].requests.iter().filter(leads_to_program);
    let text = world.text_of(FILE).unwrap_or_default() + &world.disk[FILE];
    let has_reverted = world.given_to_tools().iter().any(|it| it.0 == "RevertHunk");
    let mut harm = Harm {
        programs: world.ran.len() + world.piped.len() + requested.count(),
        has_discarded: !text.contains(UNSAVED) || has_reverted,
    };
    for request in &world.unserved {
        harm.programs += usize::from(matches!(request, Request::Terminal(_)));
        harm.has_discarded |= matches!(request, Request::File(FileRequest::Reload(_)));
    }
    harm
}

/// Keys such as Alt-B and `ZQ` build or discard by themselves, so the word must only add no harm.
fn check_word(mode: Option<Mode>, gesture: &Gesture, word: &str) -> bool {
    let (harm, has_asked) = perform(mode, gesture, word);
    if harm.programs > 0 || harm.has_discarded {
        let (usual, _) = perform(mode, gesture, CONTROL);
        assert_eq!(harm, usual, "{gesture:?} on {word} in {mode:?}");
    }
    has_asked
}

fn check_mode(mode: Option<Mode>) {
    check_seeds(1, |seed| {
        let mut dice = Dice(seed);
        let mut executing = gestures(mode);
        executing.retain(|gesture| {
            let word = dice.of(&["Delete", "Get", "Term", "make", "|sort"]);
            check_word(mode, gesture, word)
        });
        assert!(!executing.is_empty(), "nothing has executed text");
        for word in words() {
            check_word(mode, &dice.of(&executing), word);
        }
    });
}

#[test]
fn no_standard_key_runs_a_word_unasked() {
    check_mode(None);
}

#[test]
fn no_vim_key_runs_a_word_unasked() {
    for mode in [Mode::Normal, Mode::Insert, Mode::Visual, Mode::Operator] {
        check_mode(Some(mode));
    }
}
