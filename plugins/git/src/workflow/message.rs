//! The text with which a new message starts, and the text that is committed.
//!
//! Unless `commit.cleanup` says otherwise, only the comments of git and of the template are
//! dropped. A line that the user wrote, such as "#12 Fix the parser", is part of the message.

use std::collections::BTreeSet;

use apex_sdk::Result;

use super::context::{Outcome, fail};
use super::drafts;
use super::settings::Settings;
use crate::program::{self, Program};
use crate::refs::Commit;
use crate::repository::Repository;
use crate::status::{Section, Status};

/// The keys under which the text that a draft started with is stored.
const PREPARED: &str = "prepared";
const TEMPLATE: &str = "template";
/// Starts a commit whose editor prints the template and fails. The template can be any file, and
/// this needs no permission to read others.
const PRINT_TEMPLATE: &str = "-c core.hooksPath=/dev/null -c core.editor=cat<\"$1\";false \
                              commit --allow-empty --no-status --cleanup=verbatim";
const SCISSORS: &str = "------------------------ >8 ------------------------";

/// What git offers for the next message.
pub struct Start {
    prepared: Option<String>,
    template: Option<String>,
    has_changes: bool,
}

impl Start {
    pub async fn read(at: &Repository, settings: &Settings, status: &Status) -> Outcome<Self> {
        let prepared = prepared(at, status).await?;
        let mut template = None;
        let path = settings.value("commit.template");
        if prepared.is_none() && path.is_some_and(|it| !it.is_empty()) {
            let output = at.git(PRINT_TEMPLATE).output().await?;
            template = Some(String::from_utf8_lossy(&output.stdout).into());
        }
        Ok(Self {
            prepared,
            template,
            has_changes: !status.section(Section::Staged).is_empty(),
        })
    }

    /// Returns the window's text. A draft that the user has edited is always part of it.
    pub fn with_draft(self, at: &Repository, draft: Option<String>) -> Outcome {
        let is_new = self.prepared != drafts::load(at, PREPARED);
        let text = match (draft.filter(|it| is_edited(at, it)), &self.prepared) {
            (Some(draft), Some(new)) if is_new => format!("{new}\n\n{draft}"),
            (Some(draft), _) => draft,
            (None, None) if !self.has_changes => return nothing_staged(),
            (None, prepared) => {
                drafts::store(at, TEMPLATE, self.template.as_deref());
                prepared.clone().or(self.template).unwrap_or_default()
            }
        };
        drafts::store(at, PREPARED, self.prepared.as_deref());
        Ok(text)
    }
}

/// Returns whether the user has written any of a new message.
pub fn is_edited(at: &Repository, draft: &str) -> bool {
    let starts = [PREPARED, TEMPLATE].map(|key| drafts::load(at, key));
    !draft.trim().is_empty() && starts.iter().flatten().all(|it| it != draft)
}

pub fn nothing_staged() -> Outcome {
    fail("nothing is staged; use Stage or StageHunk")
}

/// Returns a new message without the template's comments.
pub async fn without_template(at: &Repository, settings: &Settings, message: &str) -> Outcome {
    let Some(template) = drafts::load(at, TEMPLATE) else {
        return Ok(message.into());
    };
    let comments = match settings.cleanup() {
        None | Some("strip") => comments(at, &template).await?,
        Some(_) => Vec::new(),
    };
    let message = without(message, &comments);
    if message.trim() == without(&template, &comments).trim() {
        return fail("the message is only the template; edit it first");
    }
    Ok(message)
}

/// Cuts a message at the scissors line. Git does that only if it has started an editor.
pub fn before_scissors(message: &str) -> String {
    let is_cut = |line: &str| {
        line.split_once(' ')
            .is_some_and(|it| it.1.trim() == SCISSORS)
    };
    let lines = message.split_inclusive('\n');
    lines.take_while(|line| !is_cut(line)).collect()
}

/// Prepares git for a command that edits messages. Of the lines that look like comments, only those
/// of `written` stay, unless `commit.cleanup` has git cut them.
pub async fn keeping(at: &Repository, settings: &Settings, written: &str) -> Result<Program> {
    let cleanup = settings.cleanup().unwrap_or("whitespace");
    if matches!(cleanup, "strip" | "scissors") {
        return Ok(program::with_editor(":", &at.root));
    }
    let kept = BTreeSet::from_iter(comments(at, written).await?);
    let editor = format!("edit() {{\n{}}}; edit", include_str!("drop-comments.sh"));
    let cleanup = format!("commit.cleanup={cleanup}");
    Ok(program::with_editor(&editor, &at.root)
        .arguments(&["-c", "commit.status=false", "-c", &cleanup])
        .variables(&[("APEX_KEPT".into(), Vec::from_iter(kept).join("\n"))]))
}

/// The same for a command that applies some commits again.
pub async fn keeping_commits(at: &Repository, commits: &[Commit]) -> Result<Program> {
    let messages = commits.iter().flat_map(|commit| [&commit.message, "\n"]);
    keeping(at, &Settings::read(at).await?, &String::from_iter(messages)).await
}

/// Returns the message that git has prepared for a merge, a squash or a commit that it applies.
async fn prepared(at: &Repository, status: &Status) -> Result<Option<String>> {
    let mut text = String::new();
    for name in ["SQUASH_MSG", "MERGE_MSG"] {
        let path = at.git("rev-parse --git-path").arguments(&[name]);
        let path = path.text().await?;
        // Apex keeps tools out of git's own files, and git has no command that prints these.
        let cat = Program::new(&["cat", "--", &path], &at.root);
        text += &String::from_utf8_lossy(&cat.output().await?.stdout);
    }
    if text.is_empty() {
        return Ok(None);
    }
    let mut comments = comments(at, &text).await?;
    if let Some(commit) = status.operation.as_ref().and_then(|it| it.commit.as_ref()) {
        comments.retain(|comment| !commit.message.lines().any(|it| it == *comment));
    }
    Ok(Some(without(&text, &comments).trim_end().into()))
}

/// Returns the lines that git takes for comments, which depends on `core.commentChar`.
async fn comments<'a>(at: &Repository, text: &'a str) -> Result<Vec<&'a str>> {
    let strip = at.git("stripspace --strip-comments").input(text.as_bytes());
    let rest = strip.text().await?;
    let rest = BTreeSet::from_iter(rest.lines().map(str::trim_end));
    let lines = text.lines().map(str::trim_end);
    Ok(Vec::from_iter(
        lines.filter(|it| !it.is_empty() && !rest.contains(it)),
    ))
}

fn without(text: &str, comments: &[&str]) -> String {
    let lines = text.split_inclusive('\n');
    String::from_iter(lines.filter(|it| !comments.contains(&it.trim_end())))
}
