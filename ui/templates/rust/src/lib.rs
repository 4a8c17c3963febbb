//! The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.
//!
//! This file talks with apex. The counting is in [`words`], which knows nothing of it.

mod words;

use apex::tool::proposals::{Board, Change, propose};
use apex::tool::types::{Error, Executed, Span};
use apex::tool::{desk, session};
use exports::apex::tool::commands::{self, Command};
use exports::apex::tool::lifecycle::{self, Interest};
use exports::apex::tool::outcomes::{self, Landed};

wit_bindgen::generate!({ path: "wit", world: "command-tool" });
export!(Tool);

/// As many code points as are never more than 1 MiB of UTF-8, the most that one read gives.
const PIECE: u64 = 1 << 18;
/// A level of the log.
const WARNING: u32 = 3;

struct Tool;

impl lifecycle::Guest for Tool {
    /// Follows nothing: the command reads what it needs when it is executed.
    fn start(_settings: Vec<(String, String)>) -> Result<Interest, Error> {
        Ok(Interest {
            follow: vec![],
            history: false,
        })
    }

    fn stop() {}
}

impl commands::Guest for Tool {
    fn list_commands() -> Vec<Command> {
        vec![Command {
            name: "{{Word}}".into(),
            summary: "lists the most frequent words in a buffer".into(),
        }]
    }

    fn run(_name: String, call: Executed) -> Result<bool, Error> {
        let text = selected_text(call.window)?;
        propose(&[Change::Board(Board {
            name: "+{{name}}".into(),
            text: words::most_frequent(&text),
            column: 0,
        })])?;
        Ok(true)
    }
}

impl outcomes::Guest for Tool {
    /// Hears what became of a proposal.
    fn decided(_id: u64, outcome: Result<Vec<Landed>, Error>) {
        if let Err(error) = outcome {
            desk::log(WARNING, &error.message);
        }
    }
}

/// Returns what is selected in a window, or its whole text if nothing is.
fn selected_text(window: u64) -> Result<String, Error> {
    let windows = session::windows();
    let body = windows.iter().find(|info| info.id == window);
    let buffer = session::buffer(body.map_or(0, |info| info.body))?;
    let Span { mut q0, mut q1 } = session::selection_of(window, 0)?.at;
    if q0 == q1 {
        (q0, q1) = (0, buffer.length);
    }
    let mut text = String::new();
    while q0 < q1 {
        let end = q1.min(q0 + PIECE);
        text += &session::read(buffer.id, Span { q0, q1: end })?;
        q0 = end;
    }
    Ok(text)
}
