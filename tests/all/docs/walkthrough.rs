//! Follows the getting-started page with the built programs.
//!
//! A `console` block has shell commands and their exact output. A `sh` block starts the UI. In
//! prose, `<kbd>` presses a key, code after "type" is typed, and code after "shows" is awaited.

use std::path::Path;

use apex_tests::harness::home::program;
use apex_tests::harness::{Ended, Home, Pty};
use markdown::mdast::{Code, Node};

use super::{nodes, read};

#[derive(Debug)]
enum Step {
    Shell { command: String, output: String },
    StartUi(String),
    Keys(String),
    Await(String),
}

fn steps(markdown: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    for pair in nodes(markdown).windows(2) {
        match pair {
            [_, Node::Code(block)] => steps.extend(block_steps(block)),
            [Node::Html(tag), Node::Text(key)] if tag.value == "<kbd>" => {
                steps.push(Step::Keys(key_sequence(&key.value).into()));
            }
            [Node::Text(text), Node::InlineCode(code)] => {
                match text.value.split_whitespace().next_back() {
                    Some("type" | "Type") => steps.push(Step::Keys(code.value.clone())),
                    Some("shows") => steps.push(Step::Await(code.value.clone())),
                    _ => {}
                }
            }
            _ => {}
        }
    }
    steps
}

fn block_steps(block: &Code) -> Vec<Step> {
    let text = format!("{}\n", block.value);
    if block.lang.as_deref() == Some("sh") {
        return vec![Step::StartUi(text)];
    }
    let mut steps = Vec::new();
    for line in text.split_inclusive('\n') {
        match (line.strip_prefix("$ "), steps.last_mut()) {
            (Some(command), _) => steps.push(Step::Shell {
                command: command.into(),
                output: String::new(),
            }),
            (None, Some(Step::Shell { output, .. })) => output.push_str(line),
            (None, _) => panic!("output without a command: {line}"),
        }
    }
    steps
}

fn key_sequence(name: &str) -> &'static str {
    match name {
        "Enter" => "\r",
        "F8" => "\x1b[19~",
        "Alt-A" => "\x1ba",
        "Ctrl-F" => "\x06",
        "Ctrl-O" => "\x0f",
        "Ctrl-Q" => "\x11",
        "Ctrl-S" => "\x13",
        _ => panic!("add the key {name} to this table"),
    }
}

fn run_shell(home: &Home, command: &str) -> String {
    let programs = program("apex").with_file_name("");
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
    let mut shell = home.program(Path::new("sh"), &["-c", command]);
    let ended = Ended::new(shell.env("PATH", path).output().unwrap());
    assert_eq!((ended.code, &*ended.stderr), (Some(0), ""), "{command}");
    ended.text()
}

#[test]
fn the_getting_started_page_works_as_written() {
    let home = Home::new();
    let mut ui: Option<Pty> = None;
    for step in steps(&read("docs/getting-started.md")) {
        match step {
            Step::Shell { command, output } => {
                if let Some(ui) = ui.take() {
                    assert_eq!(ui.end().0, 0);
                }
                assert_eq!(run_shell(&home, &command), output, "{command}");
            }
            Step::StartUi(command) => {
                let file = command.trim().strip_prefix("apex ").unwrap();
                let pty = ui.insert(Pty::apex(&home, &[file]));
                pty.wait_for(read(home.files().join(file)).lines().next().unwrap());
                pty.wait_gone("being read");
            }
            Step::Keys(keys) => ui.as_mut().unwrap().keys(&keys),
            Step::Await(text) => {
                ui.as_ref().unwrap().wait_for(&text);
            }
        }
    }
    assert_eq!(
        read(home.files().join("fruit.txt")),
        "apple\ncherry\npears\n"
    );
}
