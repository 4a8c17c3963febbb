//! Logging in to an agent, in a terminal window if it has a command for that.

use std::cell::RefCell;

use apex_sdk::ask::Question;
use apex_sdk::program::Process;
use apex_sdk::{ChildEvent, Error, ExitStatus, Result, terminal};

use crate::config::Program;
use crate::connection::{Connection, request};
use crate::protocol::agent::{AuthKind, AuthMeta, AuthMethod, Authenticate, TerminalAuth};
use crate::transcript::{Transcript, Voice};

/// A question can have one more choice.
const METHOD_COUNT_MAX: usize = 15;

#[derive(PartialEq, Eq)]
pub enum Login {
    Done,
    /// Another process has stored it, which the running agent may not notice.
    NeedsRestart,
}

/// Asks how to log in, and does so. `cause` says why it is needed.
pub async fn log_in(
    agent: &RefCell<Connection>,
    root: &str,
    cause: &str,
    out: &Transcript,
) -> Result<Login> {
    let advice = |why: &str| {
        Error::failed(format!(
            "{why}\nRun `Agent login`, or log in with the agent's own program in a terminal."
        ))
    };
    let program = agent.borrow().program.clone();
    let mut methods = agent.borrow().about.auth_methods.clone();
    if let Some([command, args @ ..]) = program.login.as_deref() {
        let terminal_auth = TerminalAuth {
            command: Some(command.clone()),
            args: args.into(),
            ..TerminalAuth::default()
        };
        let configured = AuthMethod {
            name: "In a terminal".into(),
            meta: AuthMeta { terminal_auth },
            ..AuthMethod::default()
        };
        methods.insert(0, configured);
    }
    methods.truncate(METHOD_COUNT_MAX);
    if methods.is_empty() {
        return Err(advice(cause));
    }

    let names = methods.iter().map(|method| method.name.as_str());
    let names = Vec::from_iter(names.chain(["Cancel"]));
    let described = methods
        .iter()
        .filter_map(|method| match command(&program, method) {
            Some((words, _)) => Some(format!("{} runs `{}`.", method.name, words.join(" "))),
            None => method.description.clone(),
        });
    let detail = Vec::from_iter([cause.into()].into_iter().chain(described)).join("\n");
    let question = Question::ask(&format!("Log in to {}?", program.name), &detail, &names)?;
    let method = methods.get(question.answer().await);
    let method = method.ok_or_else(|| advice(cause))?;
    let result = match command(&program, method) {
        Some((words, variables)) => {
            out.line(
                Voice::Note,
                "Log in in the new terminal, and then end its program.",
            );
            let result = run(&words, root, &variables).await;
            result.map(|()| Login::NeedsRestart)
        }
        None => {
            let method_id = &method.id;
            let result = request(agent, &Authenticate { method_id }).await;
            result.map(|_| Login::Done)
        }
    };
    result.map_err(|it| advice(&it.message))
}

type Command = (Vec<String>, Vec<(String, String)>);

/// Returns the words and the variables of a method that needs a terminal.
fn command(program: &Program, method: &AuthMethod) -> Option<Command> {
    // Some libraries give every method this type. Without more, the agent would only start again.
    let has_details = !method.args.is_empty() || !method.env.is_empty();
    if method.kind == AuthKind::Terminal && has_details {
        let words = [&program.command[..], &method.args].concat();
        return Some((words, Vec::from_iter(method.env.clone())));
    }

    let older = method.meta.terminal_auth.clone();
    let words = [vec![older.command?], older.args].concat();
    Some((words, Vec::from_iter(older.env)))
}

async fn run(words: &[String], root: &str, variables: &[(String, String)]) -> Result {
    let mut process = Process::from_id(terminal::open(words, root, variables, None)?);
    loop {
        match process.event().await {
            ChildEvent::Stderr(why) => return Err(Error::failed(String::from_utf8_lossy(&why))),
            ChildEvent::Exited(ExitStatus::Code(0)) => return Ok(()),
            ChildEvent::Exited(_) => return Err(Error::failed("The login has failed.")),
            ChildEvent::Writable | ChildEvent::Stdout(_) => {}
        }
    }
}
