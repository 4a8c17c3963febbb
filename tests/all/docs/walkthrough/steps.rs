//! Reads the steps of a guide.
//!
//! | Markdown | Step |
//! |---|---|
//! | A `console` block | Runs each `$` line, and compares the output. `…` matches any text. |
//! | An `sh ui` block | Starts a UI with the command |
//! | A block marked `file=NAME` | Writes the file |
//! | `<kbd>Ctrl-K g s</kbd>` | Presses the keys |
//! | Code after "type" | Types it |
//! | Code after "shows" or "no longer shows" | Waits for the screen |
//! | Code after "click", "middle-click" or "right-click" | Clicks its first occurrence |
//! | `<!-- run: COMMAND -->` | Runs what a reader does not need, such as the set-up of a mock |
//! | `<!-- shows: TEXT -->` | Waits for the screen, where a reader would do so unasked |

use apex_tests::harness::pty::Button;
use markdown::mdast::{Code, Node};

use crate::docs::nodes;

#[derive(Debug)]
pub(super) enum Step {
    /// Without an expected output, it only has to succeed.
    Shell(String, Option<String>),
    Write(String, String),
    StartUi(String),
    Keys(String),
    Click(Button, String),
    Await(String),
    AwaitGone(String),
}

pub(super) fn parse(markdown: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    for pair in nodes(markdown).windows(2) {
        match pair {
            [_, Node::Code(block)] => steps.extend(of_block(block)),
            [Node::Html(tag), Node::Text(names)] if tag.value == "<kbd>" => {
                steps.push(Step::Keys(
                    names.value.split_whitespace().map(key).collect(),
                ));
            }
            [_, Node::Html(html)] => steps.extend(of_comment(html.value.trim())),
            [Node::Text(text), Node::InlineCode(code)] => {
                steps.extend(of_prose(&text.value, code.value.replace('\n', " ")));
            }
            _ => {}
        }
    }
    steps
}

fn of_prose(before: &str, code: String) -> Option<Step> {
    let before = before.to_lowercase();
    Some(match Vec::from_iter(before.split_whitespace())[..] {
        [.., "type"] => Step::Keys(code),
        [.., "longer", "shows"] => Step::AwaitGone(code),
        [.., "shows"] => Step::Await(code),
        [.., "click"] => Step::Click(Button::B1, code),
        [.., "middle-click"] => Step::Click(Button::B2, code),
        [.., "right-click"] => Step::Click(Button::B3, code),
        _ => return None,
    })
}

fn of_comment(html: &str) -> Option<Step> {
    let (verb, rest) = html.strip_prefix("<!-- ")?.split_once(':')?;
    let rest = rest.strip_suffix("-->")?.trim().into();
    match verb {
        "run" => Some(Step::Shell(rest, None)),
        "shows" => Some(Step::Await(rest)),
        _ => panic!("unknown step {html}"),
    }
}

fn of_block(block: &Code) -> Vec<Step> {
    let text = format!("{}\n", block.value);
    match (block.lang.as_deref(), block.meta.as_deref()) {
        (Some("sh"), Some("ui")) => vec![Step::StartUi(text)],
        (_, Some(meta)) => vec![Step::Write(
            meta.strip_prefix("file=").unwrap().into(),
            text,
        )],
        (Some("console"), None) => {
            let command = |entry: &str| {
                let (command, output) = entry.split_once('\n').unwrap_or((entry, ""));
                Step::Shell(command.into(), Some(output.trim_end().into()))
            };
            let entries = text.strip_prefix("$ ").unwrap().split("\n$ ");
            entries.map(command).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns what a terminal sends for a key such as `Ctrl-Shift-F5`. Only a lone letter has a case.
fn key(name: &str) -> String {
    let (mut base, mut modifiers) = (name, 1);
    for (prefix, bit) in [("Ctrl-", 4), ("Alt-", 2), ("Shift-", 1)] {
        if let Some(rest) = base.strip_prefix(prefix) {
            (base, modifiers) = (rest, modifiers + bit);
        }
    }
    let (number, end) = match base {
        "Space" if modifiers == 1 => return " ".into(),
        "Space" => (32, 'u'),
        "Enter" => (13, 'u'),
        "Tab" => (9, 'u'),
        "Esc" => (27, 'u'),
        "Backspace" => (127, 'u'),
        "Delete" => (3, '~'),
        "PageUp" => (5, '~'),
        "PageDown" => (6, '~'),
        "Up" => (1, 'A'),
        "Down" => (1, 'B'),
        "Right" => (1, 'C'),
        "Left" => (1, 'D'),
        "Home" => (1, 'H'),
        "End" => (1, 'F'),
        _ => match (base.parse::<char>(), base.strip_prefix('F')) {
            (Ok(_), _) if modifiers == 1 => return base.into(),
            (Ok(letter), _) => (u32::from(letter.to_ascii_lowercase()), 'u'),
            (_, Some(number)) => {
                let numbers = [11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24];
                (numbers[number.parse::<usize>().unwrap() - 1], '~')
            }
            _ => panic!("unknown key {name}"),
        },
    };
    format!("\x1b[{number};{modifiers}{end}")
}
