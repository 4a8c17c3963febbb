//! The default editing keys of VS Code and Sublime Text, in a file with a selection. Each does the
//! same job in apex or changes no text, unless the guide lists it as an exception.
//!
//! A Mac's Cmd is written as the key that the page sends for it, which is usually Ctrl.
//! `ui/web/tests/keys.test.ts` checks that translation.

use super::*;

/// Keys with commas between them, and the action that has their job. Without an action, they must
/// not change the text.
type Habits = &'static [(&'static str, &'static str)];

#[rustfmt::skip]
const EVERYWHERE: Habits = &[
    ("Ctrl-X, Shift-Delete", "cut"), ("Ctrl-C, Ctrl-Insert", "copy"),
    ("Ctrl-V, Shift-Insert", "paste"), ("Ctrl-Z", "undo"), ("Ctrl-Y, Ctrl-Shift-Z", "redo"),
    ("Enter, Shift-Enter", "newline"), ("Tab", "tab"), ("Shift-Tab, Ctrl-[", "outdent"),
    ("Backspace, Shift-Backspace", "delete-back"), ("Delete", "delete-forward"),
    ("Ctrl-Backspace", "delete-word"), ("Ctrl-Delete", "delete-next-word"),
    ("Ctrl-Shift-K", "delete-line"), ("Ctrl-/", "toggle-comment"),
    ("Ctrl-Enter", "open-line-below"), ("Ctrl-Shift-Enter", "open-line-above"),
    ("Ctrl-A", "select-all"), ("Ctrl-D", "select-next"), ("Ctrl-F", "find"), ("Ctrl-H", "replace"),
    ("F3", "next-match"), ("Shift-F3", "previous-match"), ("Ctrl-G", "go-to-line"),
    ("Ctrl-S", "save"), ("Ctrl-Shift-S", "save-as"), ("Ctrl-Shift-P", "palette"),
    ("Ctrl-{", "fold"), ("Ctrl-}", "unfold"), ("Ctrl-Space", "complete"), ("Esc", "escape"),
    ("Left, Right, Up, Down, Home, End, PageUp, PageDown, Ctrl-Left, Ctrl-Right, Ctrl-Home, \
      Ctrl-End, Shift-Left, Shift-Right, Shift-Up, Shift-Down, Shift-Home, Shift-End, \
      Shift-PageUp, Shift-PageDown, Ctrl-Shift-Left, Ctrl-Shift-Right, Ctrl-Shift-Home, \
      Ctrl-Shift-End, Ctrl-Up, Ctrl-Down, Ctrl-Shift-Up, Ctrl-Shift-Down, Alt-Shift-Up, \
      Alt-Shift-Down, Ctrl-Alt-Up, Ctrl-Alt-Down, Ctrl-PageUp, Ctrl-PageDown, Ctrl-Tab, \
      Ctrl-Shift-Tab, Insert, Ctrl-], Ctrl-B, Ctrl-E, Ctrl-I, Ctrl-L, Ctrl-M, Ctrl-N, Ctrl-O, \
      Ctrl-P, Ctrl-R, Ctrl-T, Ctrl-U, Ctrl-W, Ctrl-Shift-A, Ctrl-Shift-D, Ctrl-Shift-F, \
      Ctrl-Shift-H, Ctrl-Shift-I, Ctrl-Shift-J, Ctrl-Shift-M, Ctrl-Shift-N, Ctrl-Shift-R, \
      Ctrl-Shift-T, Ctrl-Shift-V, Ctrl-Shift-W, Ctrl-Shift-Space, Ctrl-=, Ctrl--, Ctrl-0, Ctrl-1, \
      Ctrl-2, Ctrl-7, Alt-1, Alt-2, Alt-9, Ctrl-F2, Ctrl-F3, F2, F4, F7, F9, F11, F12, \
      Ctrl-K Ctrl-C, Ctrl-K Ctrl-D, Ctrl-K Ctrl-J, Ctrl-K Ctrl-L, Ctrl-K Ctrl-U, Ctrl-K Ctrl-W, \
      Ctrl-K Ctrl-X, Ctrl-K Ctrl-0, Ctrl-K Ctrl-1", ""),
];

#[rustfmt::skip]
const VS_CODE: Habits = &[
    ("Ctrl-Shift-L", "select-all-occurrences"), ("Alt-Shift-I", "cursors-at-line-ends"),
    ("Ctrl-|", "matching-bracket"), ("Alt-Z", ""), ("Ctrl-,", "open-settings"),
    ("Ctrl-J, Ctrl-Shift-U", "toggle-panel"), ("Ctrl-Shift-X", "manage-tools"),
    ("Ctrl-Shift-B", "build"), ("Ctrl-Alt--", "jump-back"), ("Ctrl-\\", "split-right"),
    ("Ctrl-Alt-Enter", "replace-all"), ("Alt-F8", "next-error"), ("Shift-F8", "previous-error"),
    ("Alt-Up, Alt-Down, Alt-Left, Alt-Right, Alt-Shift-Left, Alt-Shift-Right, Ctrl-Alt-Shift-Up, \
      Ctrl-Alt-Shift-Down, Alt-PageUp, Alt-PageDown, Alt-Enter, Alt-C, Alt-R, Alt-W, Alt-Shift-O, \
      Ctrl-., Ctrl->, Ctrl-<, Ctrl-_, Ctrl-`, Ctrl-~, Ctrl-Shift-C, Ctrl-Shift-E, Ctrl-Shift-G, \
      Ctrl-Shift-O, Ctrl-Shift-Y, Ctrl-Alt-Backspace, F1, F5, F8, F10, Shift-F10, Shift-F12, \
      Ctrl-Shift-F10, Ctrl-K Ctrl-F, Ctrl-K Ctrl-I, Ctrl-K Ctrl-S, Ctrl-K Ctrl-[, Ctrl-K Ctrl-], \
      Ctrl-K Ctrl-/, Ctrl-K Enter, Ctrl-K m, Ctrl-K s, Ctrl-K u, Ctrl-K v, Ctrl-K w, Ctrl-K z", ""),
];

#[rustfmt::skip]
const SUBLIME_TEXT: Habits = &[
    ("Ctrl-J, Ctrl-Shift-L, Ctrl-Shift-U, Ctrl-Shift-Backspace, Ctrl-Shift-Delete, Ctrl-?, Ctrl-;, \
      Alt-., Alt-/, Alt--, Alt-_, Alt-Q, Alt-Shift-W, Alt-F3, Ctrl-F9, F6, Ctrl-Alt-Q, \
      Ctrl-Alt-Shift-Q, Ctrl-K Ctrl-K, Ctrl-K Ctrl-Backspace, Ctrl-K Ctrl-V, Ctrl-K Ctrl-Y, \
      Ctrl-K Ctrl-Z, Ctrl-K Ctrl-Space, Ctrl-K Ctrl-A, Ctrl-K Ctrl-B, Ctrl-K Ctrl-Up", ""),
];

/// Those of both editors that differ from Linux, with the Emacs keys that every Mac program has.
#[rustfmt::skip]
const MACOS: Habits = &[
    ("Alt-Backspace", "delete-word"), ("Alt-Delete", "delete-next-word"),
    ("Ctrl-E", "cursor-line-end"),
    ("Ctrl-A, Ctrl-D, Ctrl-F, Ctrl-H, Ctrl-J, Ctrl-K, Ctrl-V, Ctrl-Y, Ctrl-Shift-Q, Alt-Shift-A, \
      Alt-Shift-F, Alt-F, Alt-G, Alt-S, Alt-T, Alt-V, Alt-[, Alt-], Alt-Esc, Ctrl-F5, \
      Ctrl-Alt-Left, Ctrl-Alt-Right, Ctrl-Alt-Delete", ""),
];

/// Returns the keys in the first column of the guide's table of exceptions.
fn exceptions() -> Vec<String> {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../docs/guide/changing-text.md"
    );
    let guide = std::fs::read_to_string(path).unwrap();
    let (_, section) = guide.split_once("## Keys from other editors").unwrap();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| "));
    let cells = rows.map(|row| row.split_once(" | ").unwrap().0);
    let keys = cells.flat_map(|cell| cell.split(", "));
    keys.map(|key| key.replace('\\', "")).collect()
}

#[test]
fn a_key_of_another_editor_does_its_job_or_changes_no_text() {
    let keymap = default_keymap();
    let exceptions = exceptions();
    let mut harmful = Vec::new();
    for (all_keys, job) in [EVERYWHERE, VS_CODE, SUBLIME_TEXT, MACOS].concat() {
        for keys in all_keys.split(", ") {
            let (mut world, _) = prepared();
            world.keys(keys);

            if job.is_empty() {
                let is_changed = world.text_of(FILE) != Some(marked(SOURCE).0);
                if is_changed && !exceptions.iter().any(|key| key == keys) {
                    harmful.push(keys);
                }
                continue;
            }

            let action = keymap.action(job).unwrap().input.clone();
            assert_eq!(keymap.resolve(key(keys)).as_ref(), Some(&action), "{keys}");
            let (mut expected, _) = prepared();
            expected.input(0, action);
            assert_eq!(world.text_of(FILE), expected.text_of(FILE), "{keys}");
        }
    }
    assert_eq!(harmful, [""; 0]);
}
