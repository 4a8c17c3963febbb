//! The session's unanswered questions about tools, as a reminder and as the text of the windows
//! `+Grants` and `+Trust`. Those open by themselves only with the acme preset.

use apex_commands::exec::{ON_SAVE_TOOLS, TRUST_WINDOW, files_answer};
use apex_replica::model::access::Access;
use apex_replica::model::card::PermissionRequest;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::records::{
    ACCESS_QUESTION, FILES_QUESTION, FilesQuestion, Question, TOOL_CARD, TOOL_PROFILE,
    TRUST_QUESTION,
};
use apex_replica::model::reserved::GRANTS_WINDOW;
use apex_replica::replica::node::NodeError;
use apex_replica::replica::rewriting;
use apex_replica::replica::windows::{self, Placement};
use apex_replica::text::name::one_line;

use crate::app::failure::Result;
use crate::app::windows::home;
use crate::app::windows::uncover_rows;
use crate::app::workspace::Workspace;

/// The most rows that each window takes when a question arrives.
const GRANTS_ROWS_MAX: usize = 3;
const TRUST_ROWS_MAX: usize = 8;
/// The argument of `Grant` that leaves out optional permissions.
const NEEDED: &str = "needed";

pub(crate) fn update_all(ws: &mut Workspace) {
    update_grants(ws);
    update_trust(ws);
}

pub(crate) fn on_meta(ws: &mut Workspace, op: &MetaOp) {
    match op {
        MetaOp::Setting { key, .. } if TRUST_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if FILES_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if ACCESS_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if let Some(tool) = TOOL_CARD.parameter(key) => {
            update_grants(ws);
            uncover_news(ws, tool);
        }
        _ => {}
    }
}

/// Lets the user see at once that a tool needs permission or is broken. The message from saving its
/// file would hide that until the next key.
fn uncover_news(ws: &mut Workspace, tool: &str) {
    let card = TOOL_CARD
        .at(tool)
        .get(ws.state().meta())
        .unwrap_or_default();
    let is_news = card.fault.is_some() || card.request.is_some() && !is_optional_tool(tool);
    if is_news && !ws.message.is_alarm {
        ws.clear_message();
    }
}

/// Runs `Grants`.
pub(crate) fn show_grants(ws: &mut Workspace) -> Result {
    ws.require_lead()?;
    if questions(ws).is_empty() {
        ws.info("no tool is waiting for permissions");
    }
    update_questions(ws, GRANTS_WINDOW, &questions(ws), GRANTS_ROWS_MAX);
    Ok(())
}

/// Returns the tools that wait for an answer, each with its request.
pub(crate) fn requests(ws: &Workspace) -> impl Iterator<Item = (&str, PermissionRequest)> {
    let cards = TOOL_CARD.members(ws.state().meta());
    cards.filter_map(|(tool, card)| Some((tool, card.request?)))
}

/// Returns whether granting a tool is a choice that apex does not remind the user of.
pub(crate) fn is_optional_tool(tool: &str) -> bool {
    ON_SAVE_TOOLS.contains(&tool)
}

/// Something that is still unanswered.
pub(crate) struct Reminder {
    pub(crate) problem: String,
    /// The command that deals with it.
    pub(crate) command: &'static str,
    /// The action that opens its question.
    pub(crate) action: &'static str,
}

/// A new tool comes first, because a question about trust has appeared by itself.
pub(crate) fn reminder(ws: &Workspace) -> Option<Reminder> {
    if let Some(problem) = grants_reminder(ws) {
        return Some(Reminder {
            problem,
            command: "Grants",
            action: "permission-requests",
        });
    }
    awaits_trust(ws).then(|| Reminder {
        problem: "project not trusted".into(),
        command: "Trust",
        action: "trust-question",
    })
}

/// `Trust` acts on the project of the current window, so other projects do not count.
fn awaits_trust(ws: &Workspace) -> bool {
    let mut questions = TRUST_QUESTION.members(ws.state().meta());
    !ws.session.is_acme()
        && questions.any(|(_, asked)| is_here(ws, asked.root) && !is_library(ws, asked.root))
}

/// Returns whether a root is apart from the project in the top row, as a library's is.
pub(crate) fn is_library(ws: &Workspace, root: &str) -> bool {
    let root = home::as_directory(root);
    let project = ws
        .own_project()
        .filter(|_| ws.geometry.options.has_status_row);
    let overlaps = |folder: &str| root.starts_with(folder) || folder.starts_with(&*root);
    project.is_some_and(|project| {
        !overlaps(project) && !ws.state().added_folders().into_iter().any(overlaps)
    })
}

/// Returns whether the current window is in a project.
fn is_here(ws: &Workspace, root: &str) -> bool {
    let directory = ws.directory(ws.command_view());
    let below = directory.strip_prefix(root);
    below.is_some_and(|below| below.is_empty() || below.starts_with('/'))
}

fn grants_reminder(ws: &Workspace) -> Option<String> {
    let meta = ws.state().meta();
    let mut waiting = TOOL_PROFILE.members(meta).filter_map(|(tool, profile)| {
        // This runs for every frame, so only the cards that may have a request are read.
        let may_ask = profile.is_asking && !is_optional_tool(tool);
        Some((
            tool,
            may_ask.then(|| TOOL_CARD.at(tool).get(meta))??.request?,
        ))
    });
    let (tool, request) = waiting.next()?;
    if ws.state().buffer_named(GRANTS_WINDOW).is_some() {
        return None;
    }

    Some(match waiting.count() {
        0 if request.is_older_running => {
            format!("{tool} has changed, and its previous version runs")
        }
        0 => format!("{tool} needs permission"),
        others => format!("{tool} and {others} more need permission"),
    })
}

fn update_grants(ws: &mut Workspace) {
    if ws.session.is_acme() || ws.state().buffer_named(GRANTS_WINDOW).is_some() {
        update_questions(ws, GRANTS_WINDOW, &questions(ws), GRANTS_ROWS_MAX);
    }
}

fn update_trust(ws: &mut Workspace) {
    if !ws.session.is_acme() && ws.state().buffer_named(TRUST_WINDOW).is_none() {
        return;
    }
    let members = TRUST_QUESTION.members(ws.state().meta());
    let mut questions: Vec<_> = members.map(|(_, question)| question).collect();
    // Several tools may ask about one project. Their keys are adjacent.
    questions.dedup_by_key(|question| question.root);
    let key = execute_key(ws);
    let files = FILES_QUESTION.members(ws.state().meta());
    let files = files.map(|((_, tool), question)| files_prompt(tool, &question, key));
    let access = ACCESS_QUESTION.members(ws.state().meta());
    let access = access.map(|((_, tool), access)| access_prompt(tool, &access, key));
    let text: String = questions
        .iter()
        .map(|question| prompt(question, key))
        .chain(files)
        .chain(access)
        .collect();
    update_questions(ws, TRUST_WINDOW, &text, TRUST_ROWS_MAX);
}

/// Shows `text` in a window, or closes the window if `text` is empty.
fn update_questions(ws: &mut Workspace, name: &str, text: &str, rows_max: usize) {
    if !ws.session.is_leading() {
        return;
    }
    let known = ws.state().buffer_named(name);
    let shown = known.and_then(|buffer| windows::window_of_buffer(ws.node(), buffer));
    let asked = match (shown, text.is_empty()) {
        (None, true) => Ok(()),
        (Some(window), true) => windows::close_window(ws.node_mut(), window).map(drop),
        (_, false) => show_questions(ws, name, text, rows_max),
    };
    ws.check(asked);
}

fn show_questions(
    ws: &mut Workspace,
    name: &str,
    text: &str,
    rows_max: usize,
) -> Result<(), NodeError> {
    let (buffer, window) = windows::scratch_window(ws.node_mut(), name, Placement::LastColumn)?;
    rewriting::set_scratch_text(ws.node_mut(), buffer, text)?;
    let rows = text.lines().count().min(rows_max);
    uncover_rows(ws, window, u16::try_from(rows).unwrap_or(u16::MAX));
    Ok(())
}

/// Returns the text of `+Grants`.
fn questions(ws: &Workspace) -> String {
    let text: String = requests(ws)
        .map(|(tool, request)| question(tool, &request))
        .collect();
    match text.is_empty() {
        true => text,
        false => {
            let key = execute_key(ws);
            format!("Tools request permissions. {key} or a middle click answers:\n{text}")
        }
    }
}

/// Returns the possible answers to a tool's request, followed by its details and permissions.
fn question(tool: &str, request: &PermissionRequest) -> String {
    let mut text = format!("Grant {tool}\n");
    if request.is_divisible {
        text.push_str(&format!("Grant {tool} {NEEDED}\n"));
    }
    text.push_str(&format!("Deny {tool}\n"));
    for line in &request.details {
        text.push_str(&format!("  {line}\n"));
    }
    for want in &request.permissions {
        text.push_str(&format!("\t{want}\n"));
    }
    if request.permissions.is_empty() {
        text.push_str("\tNo permissions; it only needs approval to run\n");
    }
    text.push('\n');
    text
}

fn execute_key(ws: &Workspace) -> &'static str {
    if ws.session.is_acme() {
        "F5"
    } else {
        "Ctrl-K x"
    }
}

fn prompt(question: &Question<'_>, key: &str) -> String {
    let reason = question.reason;
    let root = one_line(question.root);
    format!(
        "Do you trust this project?\n\
         {reason}, which can run the project's code as you.\n\
         Press {key} on Trust or Distrust, or middle-click it:\n\
         Trust {root}\n\
         Distrust {root}\n\n"
    )
}

fn files_prompt(tool: &str, question: &FilesQuestion<'_>, key: &str) -> String {
    let verb = question.verb();
    let answer = files_answer(tool, question.root);
    format!(
        "Allow {tool} to {verb} files in this project?\n\
         The answer is for this tool only, and does not trust the project's code.\n\
         Press {key} on Trust or Distrust, or middle-click it:\n\
         Trust {answer}\n\
         Distrust {answer}\n\n"
    )
}

fn access_prompt(tool: &str, access: &Access, key: &str) -> String {
    let action = access.phrase();
    let answer = access.arguments(tool);
    format!(
        "Allow {tool} to {action}?\n\
         Press {key} on Trust or Distrust, or middle-click it:\n\
         Trust {answer}\n\
         Distrust {answer}\n\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_has_its_answers_as_commands() {
        let request = PermissionRequest {
            details: vec!["a.b 1".into(), "Summary: s".into()],
            permissions: vec![
                "notify (optional): tells".into(),
                "shard.follow meta: reads".into(),
            ],
            is_divisible: true,
            ..PermissionRequest::default()
        };
        assert_eq!(
            question("a", &request),
            "Grant a\nGrant a needed\nDeny a\n  a.b 1\n  Summary: s\n\tnotify (optional): tells\n\
             \tshard.follow meta: reads\n\n"
        );
        assert_eq!(
            question("a", &PermissionRequest::default()),
            "Grant a\nDeny a\n\tNo permissions; it only needs approval to run\n\n"
        );
    }
}
