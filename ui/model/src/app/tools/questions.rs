//! The `+Grants` and `+Trust` windows, which list the session's unanswered questions. They open by
//! themselves only with the acme preset.

use apex_commands::exec::{ON_SAVE_TOOLS, TRUST_WINDOW, files_answer};
use apex_replica::model::access::Access;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::meta::Grant;
use apex_replica::model::records::{
    ACCESS_QUESTION, FILES_QUESTION, FilesQuestion, GRANT_DETAILS, Question, TRUST_QUESTION,
};
use apex_replica::model::reserved::GRANTS_WINDOW;
use apex_replica::protocol::wording::is_optional_permission;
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
const HEAD: &str = "Tools request permissions. F5 or a middle click answers:\n";
/// The argument of `Grant` that leaves out optional permissions.
const NEEDED: &str = "needed";

pub(crate) fn update_all(ws: &mut Workspace) {
    update_grants(ws);
    update_trust(ws);
}

pub(crate) fn on_meta(ws: &mut Workspace, op: &MetaOp) {
    match op {
        MetaOp::GrantAsked { .. } | MetaOp::GrantDecided { .. } => update_grants(ws),
        MetaOp::Setting { key, .. } if TRUST_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if FILES_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if ACCESS_QUESTION.parameter(key).is_some() => update_trust(ws),
        MetaOp::Setting { key, .. } if GRANT_DETAILS.parameter(key).is_some() => update_grants(ws),
        _ => {}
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

/// Returns what is still unanswered, and the command that answers it.
pub(crate) fn reminder(ws: &Workspace) -> Option<(String, &'static str)> {
    if awaits_trust(ws) {
        return Some(("project not trusted".into(), "Trust"));
    }
    Some((grants_reminder(ws)?, "Grants"))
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
    let grants = ws.state().meta().grants.iter();
    let open = grants.filter(|(tool, grant)| {
        grant.is_granted.is_none() && !ON_SAVE_TOOLS.contains(&tool.as_str())
    });
    let tools = match open.count() {
        0 => return None,
        1 => "1 tool needs".into(),
        count => format!("{count} tools need"),
    };
    let is_closed = ws.state().buffer_named(GRANTS_WINDOW).is_none();
    is_closed.then(|| format!("{tools} permission"))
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
    let files = FILES_QUESTION.members(ws.state().meta());
    let files = files.map(|((_, tool), question)| files_prompt(tool, &question));
    let access = ACCESS_QUESTION.members(ws.state().meta());
    let access = access.map(|((_, tool), access)| access_prompt(tool, &access));
    let text: String = questions
        .iter()
        .map(prompt)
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
    let grants = ws.state().meta().grants.iter();
    let open = grants.filter(|(_, grant)| grant.is_granted.is_none());
    let details = |tool: &str| GRANT_DETAILS.at(tool).get(ws.state().meta());
    let each = open.map(|(tool, grant)| question(tool, details(tool).unwrap_or_default(), grant));
    let text: String = each.collect();
    match text.is_empty() {
        true => text,
        false => HEAD.to_owned() + &text,
    }
}

/// Returns the possible answers to a tool's request, followed by its details and permissions.
fn question(tool: &str, details: &str, grant: &Grant) -> String {
    let mut text = format!("Grant {tool}\n");
    let optional = grant
        .wants
        .iter()
        .filter(|want| is_optional_permission(want));
    if (1..grant.wants.len()).contains(&optional.count()) {
        text.push_str(&format!("Grant {tool} {NEEDED}\n"));
    }
    text.push_str(&format!("Deny {tool}\n"));
    for line in details.lines() {
        text.push_str(&format!("  {line}\n"));
    }
    for want in &grant.wants {
        text.push_str(&format!("\t{want}\n"));
    }
    if grant.wants.is_empty() {
        text.push_str("\tNo permissions; it only needs approval to run\n");
    }
    text.push('\n');
    text
}

fn prompt(question: &Question<'_>) -> String {
    let reason = question.reason;
    let root = one_line(question.root);
    format!(
        "Do you trust this project?\n\
         {reason}, which can run the project's code as you.\n\
         Press F5 on Trust or Distrust, or middle-click it:\n\
         Trust {root}\n\
         Distrust {root}\n\n"
    )
}

fn files_prompt(tool: &str, question: &FilesQuestion<'_>) -> String {
    let verb = question.verb();
    let answer = files_answer(tool, question.root);
    format!(
        "Allow {tool} to {verb} files in this project?\n\
         The answer is for this tool only, and does not trust the project's code.\n\
         Press F5 on Trust or Distrust, or middle-click it:\n\
         Trust {answer}\n\
         Distrust {answer}\n\n"
    )
}

fn access_prompt(tool: &str, access: &Access) -> String {
    let action = access.phrase();
    let answer = access.arguments(tool);
    format!(
        "Allow {tool} to {action}?\n\
         Press F5 on Trust or Distrust, or middle-click it:\n\
         Trust {answer}\n\
         Distrust {answer}\n\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_has_its_answers_as_commands() {
        let grant = |wants: &[&str]| Grant {
            sha256: [0; 32],
            wants: wants.iter().map(ToString::to_string).collect(),
            is_granted: None,
        };
        let asked = grant(&["notify (optional): tells", "shard.follow meta: reads"]);
        assert_eq!(
            question("a", "a.b 1\nSummary: s", &asked),
            "Grant a\nGrant a needed\nDeny a\n  a.b 1\n  Summary: s\n\tnotify (optional): tells\n\
             \tshard.follow meta: reads\n\n"
        );
        assert!(!question("a", "", &grant(&["notify (optional): tells"])).contains("needed"));
        assert!(question("a", "", &grant(&[])).contains("\tNo permissions"));
    }
}
