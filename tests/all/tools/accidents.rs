//! Typing after a click, and double clicks, in the windows and panels of a real project.

use std::fs;

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home, Peer};

use crate::e2e::PUT;
use crate::e2e::timeline::sh;
use crate::e2e::timeline_shell::wait_file;

/// It has every letter, and the capitals that git's panels bind.
const SENTENCE: &str = "a docs fix, Zero Stage Undo Push Fetch Keep Join Commit: we just quickly \
                        rename the big box";
const COMMAND_LINE: &str = "\x1b[19~";
const ESC: &str = "\x1b[27u";

const REPOSITORY: &str = "git init -q; git config user.name u; git config user.email u@example.org
    mkdir src; for name in one two three; do
        echo \"$name needle\" >>src/old.txt; echo $name >$name.txt
        git add .; git commit -qm \"Add $name\"
    done
    echo 'changed needle' >>src/old.txt; echo staged >>one.txt; git add one.txt
    echo '# Heading' >notes.md";
const FINGERPRINT: &str = "git for-each-ref; git reflog; git ls-files -s
    find . -path ./.git -prune -o -type f ! -name old.txt -exec cksum {} + | sort";

/// The command line and keys that show a window with no file to edit, and a text to click there.
const WINDOWS: [(&str, &str); 16] = [
    ("New old.txt\r", "src/old.txt"),
    ("New ..\r", "three.txt"),
    ("seq 7000 7020\r", "7019"),
    ("Keys\r", "Essentials"),
    ("Tree\r", "notes.md"),
    ("Tree\r", "src •"),
    ("Status\r", "M one.txt"),
    ("Status\r", "Staged 1"),
    ("Git log\r", "Add two"),
    ("Git log\r", "A three.txt"),
    ("Git log\r", "3 three needle"),
    ("GrepList needle\r", "Whole word"),
    ("GrepReplace needle\rpin\r", "old.txt src"),
    ("History\r", "opened"),
    ("History timeline\r", "mark start"),
    ("Changes\r", "no changes"),
];

/// The same for the windows that edit `old.txt`: the working side of its diff, and its own.
const EDITORS: [(&str, &str); 2] = [
    ("Status\r", "4 changed needle"),
    ("New old.txt\r", "changed needle"),
];

/// The command line and keys that show a tool's window with a row of buttons.
const BUTTON_ROWS: [&str; 5] = [
    "Tree\r",
    "Status\r",
    "Status\rd",
    "Git log\r",
    "GrepReplace needle\rpin\r",
];

fn project() -> Editor {
    let home = Home::new();
    sh(&home, REPOSITORY);
    home.ok(&["trust"]);
    home.add_tool("tree");
    home.add_tool("find");

    let path = home.files().join("src/old.txt");
    let editor = Editor::open(home, "git", &path);
    Peer::follow(&editor.home).wait(|peer| {
        let meta = peer.state().meta();
        meta.tool_of("Tree").and(meta.tool_of("Grep")).map(drop)
    });
    editor.home.ok(&["history", "mark", "start"]);
    editor
}

/// Runs a command line with the keys that follow it, and waits until it has ended.
fn show(editor: &mut Editor, keys: &str) {
    editor.ui.keys(&format!("{COMMAND_LINE}{keys}"));
    resume(editor);
}

/// Waits until the UI has handled all input so far, which must not have led to a question.
fn resume(editor: &mut Editor) {
    settle(editor);
    assert!(editor.ui.text().contains("settled"), "{}", editor.ui.text());
    editor.ui.keys(ESC);
    editor.ui.wait_gone("settled");
}

/// Waits until the UI has handled all input so far, or is stopped by a question or a failure.
fn settle(editor: &mut Editor) {
    editor.ui.keys(&format!("{COMMAND_LINE}settled"));
    editor.ui.wait("the marker or a reason to stop", |screen| {
        let signs = ["settled", "Down: choose", "resumes typing"];
        signs.into_iter().find_map(|sign| screen.find(sign))
    });
}

fn double_click(editor: &mut Editor, cell: (u16, u16)) {
    let (x, y) = (cell.0 + 1, cell.1 + 1);
    editor
        .ui
        .keys(&format!("\x1b[<0;{x};{y}M\x1b[<0;{x};{y}m").repeat(2));
}

/// Returns the label and the place of each button in the row that ends with `more`.
fn buttons(editor: &Editor) -> Vec<(String, (u16, u16))> {
    let (_, y) = editor.ui.wait_for(" more");
    let screen = editor.ui.text();
    let row = screen.lines().nth(y.into()).unwrap();

    let labels = row.split(['│', '█']).flat_map(|part| part.split("  "));
    let labels = labels.map(str::trim).filter(|label| !label.is_empty());
    let place = |label: &str| editor.ui.wait(label, |screen| screen.find_from(label, y));
    labels.map(|label| (label.into(), place(label))).collect()
}

fn command_count(editor: &Editor) -> usize {
    Peer::follow(&editor.home).state().meta().execs.len()
}

#[test]
fn a_sentence_after_a_click_changes_only_a_file_that_is_being_edited() {
    let mut editor = project();
    let fingerprint = sh(&editor.home, FINGERPRINT);
    let text = fs::read_to_string(&editor.path).unwrap();

    let mut click_and_type = |keys: &str, target: &str| {
        let path = editor.path.display().to_string();
        editor.command(&format!("New {path}"));
        show(&mut editor, keys);

        let cell = editor.ui.wait_for(target);
        editor.ui.click(Button::B1, cell);
        editor.ui.keys(&format!("{SENTENCE}\r{PUT}"));
        resume(&mut editor);

        editor.home.wait_kept();
        assert_eq!(
            sh(&editor.home, FINGERPRINT),
            fingerprint,
            "{keys} {target}"
        );
        editor.home.ok(&["cat", "src/old.txt"])
    };

    for (keys, target) in WINDOWS {
        assert_eq!(click_and_type(keys, target), text, "{keys} {target}");
    }
    for (count, (keys, target)) in (1..).zip(EDITORS) {
        let edited = click_and_type(keys, target);
        assert_eq!(edited.replace(&format!("{SENTENCE}\n"), ""), text);
        assert_eq!(edited.matches(SENTENCE).count(), count, "{keys}");
    }
}

#[test]
fn every_button_of_a_tool_acts_once_on_a_double_click() {
    let showing = |keys: &str| {
        let mut editor = project();
        show(&mut editor, keys);
        editor
    };

    for keys in BUTTON_ROWS {
        let mut counts = Vec::new();
        for (label, cell) in buttons(&showing(keys)) {
            let mut editor = showing(keys);
            let before = command_count(&editor);
            editor.ui.wait_for(&label);
            double_click(&mut editor, cell);
            settle(&mut editor);
            counts.push((label, command_count(&editor) - before));
        }

        // Some buttons, such as `more`, are the UI's own.
        let most = counts.iter().map(|(_, count)| *count).max();
        assert_eq!(most, Some(1), "{keys}: {counts:?}");
    }
}

#[test]
fn a_double_click_takes_back_one_operation() {
    let mut editor = project();
    let removal = editor.window(&["exec", "--wait", "rm ../two.txt"]);
    assert_eq!(removal.code, Some(0), "{removal:?}");
    show(&mut editor, "History timeline\r");
    editor.ui.wait_for(" rm");

    let cell = editor.ui.wait_for("take back");
    double_click(&mut editor, cell);
    editor.ui.wait_for("restore two.txt");
    assert!(!editor.home.files().join("two.txt").exists());
    editor.ui.choose(1);
    wait_file(&editor.home, "two.txt");
    resume(&mut editor);

    editor.home.ok(&["history", "mark", "end"]);
    let timeline = editor.home.json(&["history", "timeline", "--json"]);
    assert_eq!(timeline.as_array().unwrap().len(), 4, "{timeline}");
    assert!(editor.home.files().join("two.txt").exists());
}
