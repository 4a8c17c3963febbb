//! The text with which a new message starts, and the text that is committed.
//!
//! Unless `commit.cleanup` says otherwise, only the comments of git and of the template are
//! dropped. A line that the user wrote, such as "#12 Fix the parser", is part of the message.

use std::collections::BTreeSet;

use apex_sdk::Result;

use super::context::{Context, Outcome, fail};
use super::drafts::{self, MessageWindow};
use super::prepared::Prepared;
use super::settings::Settings;
use super::undone;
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

/// The writer of the message for a step such as `squash`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Author {
    /// Its proposal is accepted.
    Git,
    /// Git stops at the step. See `step_message`.
    User,
}

impl Author {
    /// A script is asked nothing.
    pub fn of(ctx: Context<'_>) -> Self {
        match ctx.call.is_interactive() {
            true => Self::User,
            false => Self::Git,
        }
    }
}

/// What git offers for the next message.
pub struct Start {
    prepared: Option<String>,
    template: Option<String>,
    has_changes: bool,
    /// Whether the text is that of an undone commit, which the hooks have already seen.
    pub is_undone: bool,
    /// The origin of the text, as git names it to `prepare-commit-msg`.
    pub source: Option<&'static str>,
}

impl Start {
    pub async fn read(at: &Repository, settings: &Settings, status: &Status) -> Outcome<Self> {
        let (mut source, mut prepared) = prepared(at, status).await?.unzip();
        let has_changes = !status.section(Section::Staged).is_empty();
        let mut is_undone = false;
        if prepared.is_none() && has_changes {
            prepared = undone::message(at).await;
            is_undone = prepared.is_some();
        }

        let mut template = None;
        let path = settings.value("commit.template");
        if prepared.is_none() && path.is_some_and(|it| !it.is_empty()) {
            let output = at.git(PRINT_TEMPLATE).output().await?;
            template = Some(String::from_utf8_lossy(&output.stdout).into());
            source = Some("template");
        }
        Ok(Self {
            prepared,
            template,
            source,
            has_changes,
            is_undone,
        })
    }

    /// Returns the window's text. `draft` is one that the user has edited, and is part of it.
    pub fn with_draft(self, at: &Repository, draft: Option<String>) -> Outcome {
        let is_new = self.prepared != drafts::load(at, PREPARED);
        let text = match (draft, &self.prepared) {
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
    let hooked = Prepared::load(&MessageWindow::for_new_commit(at)).map(|prepared| prepared.text);
    let is_start = starts
        .iter()
        .flatten()
        .chain(&hooked)
        .any(|start| start == draft);
    !draft.trim().is_empty() && !is_start
}

/// Has `prepare-commit-msg` change the text with which a window has just opened. `source` has the
/// hook's further arguments. For a script, or if the user starts typing first, the hook takes
/// effect at the commit instead.
pub async fn prepare(
    ctx: Context<'_>,
    window: &MessageWindow,
    settings: &Settings,
    start: &str,
    source: &[&str],
) -> Outcome<()> {
    Prepared::forget(window);
    if !ctx.call.is_interactive() {
        return Ok(());
    }

    let input = terminated(start);
    let Some(text) = ctx.prepare_message(source, &input).await? else {
        return Ok(());
    };
    // Some hooks act only on a message that has been written.
    if text == input {
        return Ok(());
    }

    let mut comments = comments(ctx.at, &text).await?;
    comments.retain(|comment| {
        let is_old = start.lines().any(|line| line.trim_end() == *comment);
        let is_like_issue = comment.chars().nth(1).is_some_and(char::is_alphanumeric);
        !is_old && !is_like_issue
    });
    let comments = comments.into_iter().map(String::from).collect();

    let shown = window.buffer().and_then(|buffer| buffer.text().ok());
    if shown.as_deref() == Some(start) {
        window.show(text.clone(), settings).await?;
        Prepared { text, comments }.store(window);
    }
    Ok(())
}

/// Returns a message without the comments that `prepare-commit-msg` has added.
pub fn without_hints(prepared: &Prepared, message: &str) -> String {
    let comments = Vec::from_iter(prepared.comments.iter().map(String::as_str));
    without(message, &comments)
}

/// Adds the line break that hooks expect at the end of a message.
fn terminated(message: &str) -> String {
    format!("{}\n", message.strip_suffix('\n').unwrap_or(message))
}

/// Returns the command that commits a message, with any changes by `prepare-commit-msg`.
pub async fn committing(at: &Repository, settings: &Settings, text: &str) -> Result<Program> {
    let git = match settings.cleanup() {
        Some(_) => at.hooked("commit --file=-"),
        // The hook may add comments.
        None => {
            let git = keeping(at, settings, text, Author::Git).await?;
            git.arguments(&["commit", "--edit", "--file=-"])
        }
    };
    Ok(git.input(text.as_bytes()))
}

/// The same without those changes: the editor runs after the hook, and overwrites its result.
pub fn committing_prepared(at: &Repository, settings: &Settings, text: &str) -> Program {
    let cleanup = format!(
        "commit.cleanup={}",
        settings.cleanup().unwrap_or("whitespace")
    );
    let subject = format!(
        "--message={:.200}",
        text.trim().lines().next().unwrap_or_default()
    );
    program::with_editor("cat >", &at.root)
        .arguments(&["-c", &cleanup, "commit", "--edit", &subject])
        .input(terminated(text).as_bytes())
}

pub fn nothing_staged() -> Outcome {
    fail("nothing is staged; choose `Stage` or `StageHunk`")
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
/// of `written` stay, unless `commit.cleanup` has git strip them.
async fn keeping(
    at: &Repository,
    settings: &Settings,
    written: &str,
    author: Author,
) -> Result<Program> {
    let mut script = String::from(include_str!("drop-comments.sh"));
    if author == Author::User {
        script += include_str!("need-message.sh");
    }
    let editor = format!("edit() {{\n{script}}}; edit");

    let kept = BTreeSet::from_iter(comments(at, written).await?);
    let cleanup = settings.cleanup().unwrap_or("whitespace");
    let cleanup = format!("commit.cleanup={cleanup}");
    Ok(program::with_editor(&editor, &at.root)
        .arguments(&["-c", "commit.status=false", "-c", &cleanup])
        .variables(&[("APEX_KEPT".into(), Vec::from_iter(kept).join("\n"))]))
}

/// The same for a command that applies some commits again.
pub async fn keeping_commits(
    at: &Repository,
    commits: &[Commit],
    author: Author,
) -> Result<Program> {
    let messages = String::from_iter(commits.iter().flat_map(|commit| [&commit.message, "\n"]));
    keeping(at, &Settings::read(at).await?, &messages, author).await
}

/// Returns the message that git has prepared for a merge, a squash or a commit that it applies,
/// after the name of its source.
async fn prepared(at: &Repository, status: &Status) -> Result<Option<(&'static str, String)>> {
    let mut text = String::new();
    let mut source = None;
    for (name, kind) in [("SQUASH_MSG", "squash"), ("MERGE_MSG", "merge")] {
        let path = at.git("rev-parse --git-path").arguments(&[name]);
        let path = path.text().await?;
        // Apex keeps tools out of git's own files, and git has no command that prints these.
        let cat = Program::new(&["cat", "--", &path], &at.root);
        text += &String::from_utf8_lossy(&cat.output().await?.stdout);
        if !text.is_empty() {
            source.get_or_insert(kind);
        }
    }
    let Some(source) = source else {
        return Ok(None);
    };

    let mut comments = comments(at, &text).await?;
    if let Some(commit) = status.operation.as_ref().and_then(|it| it.commit.as_ref()) {
        comments.retain(|comment| !commit.message.lines().any(|it| it == *comment));
    }
    Ok(Some((source, without(&text, &comments).trim_end().into())))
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
