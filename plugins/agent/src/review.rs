//! The list of a turn's files, their comparison, and taking them back.
//!
//! The list's first line names its turn, which is all the state that a review has.

use apex_sdk::answers::{ChangedFile, FileStatus, Remark, Texts};
use apex_sdk::comparisons::{self, Comparison, Content, Side};
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::{self, Panel, Row};
use apex_sdk::{Call, Error, Result, ask, files, session, tasks};
use serde::{Deserialize, Serialize};

use crate::files::{compare as hunks, current_text};
use crate::merge;
use crate::session::{REVIEWED, TAKEN_BACK};
use crate::text::one_line;
use crate::transcript::{Transcript, Voice, file_count};
use crate::turns::{self, REPOSITORY, Turn, UNDO_MARK};

pub const LIST_SUFFIX: &str = "/+Turn";
pub const DIFF_SUFFIX: &str = "/+TurnDiff";
const BOTTOM: u32 = 2;
const NAMED_COUNT_MAX: usize = 100;

/// The changes to take back.
pub struct Reversal {
    pub number: Option<u64>,
    /// One file, or else all.
    pub path: Option<String>,
    pub is_forced: bool,
}

/// A file whose buffer has been in the comparison of a turn.
#[derive(Deserialize, Serialize)]
pub struct Reviewed {
    number: u64,
    path: String,
    /// How many of the turn's changes the agent knows to have been taken back in it.
    undone_count: usize,
}

/// Returns the turn in the project's list, if that is open.
pub fn shown_turn(root: &str) -> Option<Turn> {
    let window = panels::window_of(&format!("{root}{LIST_SUFFIX}"))?;
    let body = session::windows().iter().find(|it| it.id == window)?.body;
    let title = session::lines(body, 0, 1).ok()?.pop()?;
    let number = title.split_whitespace().find_map(|it| it.parse().ok())?;
    Some(Turn {
        root: root.into(),
        number,
    })
}

/// Returns the file of the row or the comparison in which a command ran.
pub fn chosen_file(root: &str, call: &Call) -> Option<(Turn, String)> {
    if let Some(place) = comparisons::place_of(call.call) {
        let path = place.path.strip_prefix(root)?.strip_prefix('/')?;
        return Some((shown_turn(root)?, path.into()));
    }
    let row = panels::row_of(call.call)?;
    let (number, path) = row.split_once(' ')?;
    let turn = Turn {
        root: root.into(),
        number: number.parse().ok()?,
    };
    Some((turn, path.into()))
}

pub async fn open(root: &str, number: Option<u64>, call: &Call) -> Result {
    let turn = Turn::find(root, number).await?;
    let files = turn.changes().await?;
    if !call.is_interactive() {
        return call.print(&String::from_iter(files.iter().map(turns::line)));
    }
    let number = turn.number;
    let Some(first) = files.first() else {
        let message = format!("turn {number} changed no file; `Agent review N` shows another");
        return Err(Error::failed(message));
    };
    bind_keys(root)?;
    let options = Panel {
        name: format!("{root}{LIST_SUFFIX}"),
        side: BOTTOM,
        size: 0,
        activate: "Agent diff".into(),
        toggle: String::new(),
    };
    let current = format!("{number} {}", first.path);
    panels::show(
        &options,
        &rows(&turn, &files),
        Some(&current),
        Some(call.call),
    )?;
    compare(&turn, &first.path, call, false).await
}

/// Brings an open list up to date, also one from an earlier instance.
pub async fn refresh(root: &str) -> Result {
    let Some(turn) = shown_turn(root) else {
        return Ok(());
    };
    bind_keys(root)?;
    let rows = rows(&turn, &turn.changes().await?);
    if shown_turn(root).is_none_or(|it| it.number != turn.number) {
        return Ok(());
    }
    panels::update(&format!("{root}{LIST_SUFFIX}"), &rows, None)
}

pub fn close(root: &str) -> Result {
    comparisons::close(&format!("{root}{DIFF_SUFFIX}"))?;
    panels::close(&format!("{root}{LIST_SUFFIX}"))
}

pub async fn compare(turn: &Turn, file: &str, call: &Call, takes_focus: bool) -> Result {
    let Turn { root, number } = turn;
    let path = format!("{root}/{file}");
    let texts = turn.texts(file).await;
    // In the file's own buffer the user can take back single changes. But if that has other text
    // by now, the comparison would mix in what the agent did not do.
    let mut loaded = None;
    if texts.is_ok()
        && file != REPOSITORY
        && let Ok(request) = files::load(&path)
    {
        loaded = tasks::finished(request).await.ok().map(|it| it.buffer);
    }
    let Texts { before, after } = texts.unwrap_or_else(|error| Texts {
        before: String::new(),
        after: format!("This change cannot be shown: {}\n", error.message),
    });
    let is_same = |id: &u64| session::buffer(*id).and_then(|it| it.text()).as_ref() == Ok(&after);
    let buffer = loaded.filter(is_same);
    if buffer.is_some() {
        let mut all = reviewed(root);
        all.retain(|it| (it.number, it.path.as_str()) != (*number, file));
        all.push(Reviewed {
            number: *number,
            path: file.into(),
            undone_count: 0,
        });
        tasks::logged(set_reviewed(root, &all));
    }
    let after = match buffer {
        Some(buffer) => Side {
            label: "now".into(),
            content: Content::Buffer(buffer),
        },
        None => Side {
            label: format!("after turn {number}"),
            content: Content::Text(after),
        },
    };
    let options = Comparison {
        name: format!("{root}{DIFF_SUFFIX}"),
        path,
        before: Side {
            label: format!("without turn {number}"),
            content: Content::Text(before),
        },
        after,
        line: 0,
        panel: format!("{root}{LIST_SUFFIX}"),
        commands: vec!["Agent revert".into()],
    };
    let shown = comparisons::show(call.call, &options, takes_focus);
    loaded.into_iter().for_each(files::unload);
    shown
}

/// Shows what taking back some files of a turn will do, and returns whether the user agrees.
async fn confirm(call: &Call, turn: &Turn, files: &[ChangedFile]) -> Result<bool> {
    let mut lines = Vec::new();
    for file in files {
        let path = one_line(&file.path);
        match &file.problem {
            Some(why) => lines.push(format!("cannot restore {path}: {why}")),
            None if file.path == REPOSITORY => {
                let Texts { before, after } = turn.texts(REPOSITORY).await?;
                let returning = before
                    .lines()
                    .filter(|line| !after.lines().any(|it| it == *line));
                let leaving = after
                    .lines()
                    .filter(|line| !before.lines().any(|it| it == *line));
                lines.extend(leaving.map(|line| format!("git: drop {line}")));
                lines.extend(returning.map(|line| format!("git: restore {line}")));
            }
            None if file.status == FileStatus::New => lines.push(format!("delete {path}")),
            None => lines.push(format!("restore {path}")),
        }
    }

    lines.sort();
    let rest = lines.split_off(lines.len().min(NAMED_COUNT_MAX)).len();
    lines.extend((rest > 0).then(|| format!("and {rest} more")));
    let title = format!("Take back turn {}?", turn.number);
    let chosen = ask::offer(call, &title, &lines.join("\n"), &["Take back"]).await?;
    Ok(chosen.is_some())
}

/// A file that cannot be taken back is named, and does not stop the others.
pub async fn revert(call: &Call, root: &str, what: &Reversal, out: &Transcript) -> Result {
    let turn = Turn::find(root, what.number).await?;
    let number = turn.number;
    let mut files = turn.changes().await?;
    files.retain(|it| !it.reverted && what.path.as_ref().is_none_or(|path| *path == it.path));
    if files.is_empty() {
        let subject = what.path.as_deref().unwrap_or("the project");
        let message = format!("{subject} has no change of turn {number}; see `Agent review`");
        return Err(Error::failed(message));
    }
    let is_one_file = what.path.as_ref().is_some_and(|path| path != REPOSITORY);
    if !is_one_file && call.is_interactive() && !confirm(call, &turn, &files).await? {
        return Ok(());
    }

    let done = turn.revert(what.path.as_deref(), what.is_forced).await?;
    let describe = |it: &Remark| {
        let path = one_line(&it.path);
        let mut problem = format!("{path} was not taken back: {}", it.reason);
        if it.conflict && !what.is_forced {
            problem += &format!("; `Agent revert! {number} {path}` drops them too");
        }
        problem
    };
    let problems = Vec::from_iter(done.problems.iter().map(describe));
    if done.file_count > 0 {
        let earlier = TAKEN_BACK.get(root).unwrap_or_default();
        TAKEN_BACK.set(root, Some(&format!("{earlier} {number}")))?;
        let count = file_count(done.file_count);
        let undo = format!("`History since {UNDO_MARK}` has what that replaced");
        out.line(
            Voice::Note,
            &format!("Took back turn {number} in {count}. {undo}."),
        );
    }
    let is_repository_back = files.iter().any(|file| file.path == REPOSITORY)
        && done
            .problems
            .iter()
            .all(|problem| problem.path != REPOSITORY)
        && !done.summary.is_empty();
    if is_repository_back {
        out.line(
            Voice::Note,
            &format!("Restored git's state: {}.", one_line(&done.summary)),
        );
    }
    for Remark { path, reason, .. } in &done.kept {
        out.line(Voice::Note, &format!("Kept {}: {reason}", one_line(path)));
    }
    refresh(root).await?;
    match problems.is_empty() {
        true => Ok(()),
        false => Err(Error::failed(problems.join("\n"))),
    }
}

/// Returns a note for the agent about the files that were taken back since its last message. In
/// the last turn, that includes what was taken back through the timeline. The rest is for
/// `mark_as_told`.
pub async fn taken_back(root: &str) -> Result<(Option<String>, Vec<Reviewed>)> {
    let numbers = TAKEN_BACK.get(root).unwrap_or_default();
    let mut lines = Vec::new();
    for (index, (turn, has_ended)) in Turn::all(root).await?.into_iter().enumerate() {
        let is_named = numbers.split(' ').any(|it| it.parse() == Ok(turn.number));
        if has_ended && (index == 0 || is_named) {
            let files = turn.changes().await?.into_iter().filter(|it| it.reverted);
            lines.extend(files.map(|it| one_line(&it.path)));
        }
    }
    let mut all = reviewed(root);
    for file in &mut all {
        let count = file.count_undone(root).await.unwrap_or_default();
        let path = one_line(&file.path);
        if count > file.undone_count && !lines.contains(&path) {
            lines.push(format!("{path} (in part)"));
        }
        file.undone_count = count;
    }
    lines.sort();
    lines.dedup();
    let count = file_count(lines.len());
    lines.truncate(NAMED_COUNT_MAX);
    let note = (!lines.is_empty()).then(|| {
        let names = lines.join("\n");
        format!("The user has taken back your changes in {count}. Read them again.\n{names}")
    });
    Ok((note, all))
}

/// Forgets what `taken_back` has found, except for a comparison that may still be in use.
pub fn mark_as_told(root: &str, told: &[Reviewed]) -> Result {
    let mut all = reviewed(root);
    let shown = all.len().saturating_sub(1) + usize::from(shown_turn(root).is_none());
    let mut index = 0;
    all.retain_mut(|file| {
        index += 1;
        let same = told
            .iter()
            .find(|it| (it.number, &it.path) == (file.number, &file.path));
        file.undone_count = same.map_or(0, |it| it.undone_count);
        same.is_none() || index > shown
    });
    set_reviewed(root, &all)?;
    TAKEN_BACK.set(root, None)
}

impl Reviewed {
    async fn count_undone(&self, root: &str) -> Result<usize> {
        let turn = Turn {
            root: root.into(),
            number: self.number,
        };
        let Texts { before, after } = turn.texts(&self.path).await?;
        let [before, after] = [before, after].map(|it| it.replace("\r\n", "\n"));
        let now = current_text(&format!("{root}/{}", self.path))?;
        Ok(merge::undone_count([&before, &after, &now], hunks))
    }
}

/// The one that was compared last comes last.
fn reviewed(root: &str) -> Vec<Reviewed> {
    serde_json::from_str(&REVIEWED.get(root).unwrap_or_default()).unwrap_or_default()
}

fn set_reviewed(root: &str, all: &[Reviewed]) -> Result {
    REVIEWED.set(root, serde_json::to_string(all).ok().as_deref())
}

fn rows(turn: &Turn, files: &[ChangedFile]) -> Vec<Row> {
    let title = Row::new("title", 0)
        .branch(true)
        .text(format!("Turn {}", turn.number), "keyword")
        .text(
            "  r take back  R take back all  Enter compare  q close",
            "ui.virtual",
        );
    let row = |file: &ChangedFile| {
        let (mark, style) = turns::mark(file);
        Row::new(format!("{} {}", turn.number, file.path), 1)
            .text(format!("{mark} "), style)
            .text(&file.path, "")
            .text(turns::remark(file), "ui.virtual")
    };
    [title].into_iter().chain(files.iter().map(row)).collect()
}

fn bind_keys(root: &str) -> Result {
    let mut keys = vec![
        Binding::to_command("r", "Agent revert"),
        Binding::to_command("Shift-R", "Agent revert all"),
    ];
    keymaps::bind(&Scope::Output(format!("{root}{LIST_SUFFIX}")), &keys)?;

    // The key that closes every panel does not apply in a comparison.
    keys.push(Binding::to_command("q", "Agent done"));
    keymaps::bind(&Scope::Output(format!("{root}{DIFF_SUFFIX}")), &keys)?;

    comparisons::follow_rows(&format!("{root}{LIST_SUFFIX}"), "Agent row")
}
