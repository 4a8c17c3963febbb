//! The `+Trust` window and the `Trust` and `Distrust` commands.
//!
//! The questions are session settings and the decisions belong to the daemon, so the UI keeps no
//! state of its own.

use apex_core::ids::ViewId;
use apex_core::message::extension::Request;
use apex_core::message::extension::trust::{Action, Question};
use apex_core::name::{one_line, unquote};
use apex_core::text::Span;

use super::App;
use super::exec::Order;
use super::files::Pending;

const WINDOW_NAME: &str = "+Trust";
/// Most rows that the window takes when a question arrives.
const ROWS_MAX: usize = 8;

/// Shows the open questions, or closes the window if there are none.
pub(super) fn show_questions(app: &mut App) {
    let settings = app.node().state().meta().settings.iter();
    let mut questions: Vec<_> = settings
        .filter_map(|(key, value)| Question::from_setting(key, value))
        .collect();
    // Several tools may ask about one project. Their keys are adjacent.
    questions.dedup_by_key(|question| question.root);
    let text: String = questions.iter().map(prompt).collect();
    app.update_questions(WINDOW_NAME, &text, ROWS_MAX);
}

fn prompt(question: &Question<'_>) -> String {
    let (reason, root) = (question.reason, one_line(question.root));
    format!(
        "Do you trust this project?\n\
         {reason}, which can run the project's code as you.\n\
         Middle-click an answer:\n\
         Trust {root}\n\
         Distrust {root}\n\n"
    )
}

/// Runs `Trust [DIR]`, `Trust --list` or `Trust --revoke [DIR]`.
pub(super) fn trust(app: &mut App, order: &Order) {
    let argument = order.argument.trim();
    match argument.split_once(' ').unwrap_or((argument, "")) {
        ("--list", "") => {
            let request = app.send_extension(Request::ListTrust);
            let directory = app.directory(order.view);
            app.pending.insert(request, Pending::Trust(directory));
        }
        ("--revoke", named) => decide(app, order, Action::Revoke, named),
        _ if argument.starts_with('-') => {
            app.complain(&"usage: Trust [DIR], Trust --list or Trust --revoke [DIR]")
        }
        _ => decide(app, order, Action::Trust, argument),
    }
}

/// Runs `Distrust [DIR]`.
pub(super) fn distrust(app: &mut App, order: &Order) {
    decide(app, order, Action::Deny, &order.argument);
}

fn decide(app: &mut App, order: &Order, action: Action, named: &str) {
    let mut named = named.trim().to_owned();
    if named.is_empty()
        && let Some(root) = root_in_window(app, order)
    {
        if root.is_empty() {
            return app.complain(&"name the project, or middle-click one of the answers");
        }
        named = root;
    }
    let (named, here) = (unquote(&named), app.directory(order.view));
    let request = app.send_extension(Request::SetTrust {
        action,
        directory: if named.starts_with('/') {
            named.to_string()
        } else {
            format!("{here}/{named}")
        },
        is_explicit: !named.is_empty(),
    });
    app.pending.insert(request, Pending::Trust(here));
}

/// For a command in the question window, returns the root that it answers for: the one on its
/// line, or the only one shown. The result is empty if that is ambiguous.
fn root_in_window(app: &App, order: &Order) -> Option<String> {
    let body = ViewId::Body(order.view.window()?);
    let (_, buffer, _) = app
        .text(body)
        .filter(|(_, buffer, _)| buffer.name() == WINDOW_NAME)?;
    let text = buffer.text();
    let at = if order.view == body {
        order.at.q0.min(text.len())
    } else {
        0
    };
    let line = Span::new(text.line_start(text.line_of(at)), text.line_end(at));
    let only_root = |span| {
        let lines = text.slice(span);
        let mut roots = lines.lines().filter_map(|line| {
            line.strip_prefix("Trust ")
                .or(line.strip_prefix("Distrust "))
        });
        let first = roots.next()?;
        roots.all(|root| root == first).then(|| first.to_owned())
    };
    Some(
        only_root(line)
            .or_else(|| only_root(Span::new(0, text.len())))
            .unwrap_or_default(),
    )
}

/// Shows the daemon's reply: one line in the top row, or a longer list in `+Errors`.
pub(super) fn show_reply(app: &mut App, directory: &str, lines: &[String]) {
    match lines {
        [] => app.say("no project is trusted or denied"),
        [_, _, ..] if app.client.is_leading() => app.print_in(directory, &lines.join("\n")),
        _ => app.say(lines.join("; ")),
    }
}
