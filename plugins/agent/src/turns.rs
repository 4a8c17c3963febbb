//! Turns as the timeline has them: operations between the marks `agent-N` and `agent-N-end`.
//!
//! The tool keeps nothing else about a turn, so a restart loses none.

use apex_sdk::answers::{self, ChangedFile, FileStatus, Remark, SkippedFile, Texts};
use apex_sdk::history::{self, Interval};
use apex_sdk::timeline::{self, Period, Plan, Reversal};
use apex_sdk::{Error, Result, tasks};

use crate::text::one_line;
use crate::transcript::file_count;

const PREFIX: &str = "agent-";
/// The name under which the timeline lists the changes to git's refs, stashes and index.
pub const REPOSITORY: &str = ".git";
pub const UNDO_MARK: &str = "agent-revert";

#[derive(Clone)]
pub struct Turn {
    pub root: String,
    pub number: u64,
}

/// The result of taking a turn back.
#[derive(Default)]
pub struct TakenBack {
    /// It names the commits that have left a branch.
    pub summary: String,
    pub file_count: usize,
    pub problems: Vec<Remark>,
    pub kept: Vec<Remark>,
}

/// The files that a turn's first snapshot lacks.
#[derive(Default, PartialEq)]
pub struct Skipped {
    pub count: usize,
    /// The first of them.
    pub files: Vec<SkippedFile>,
}

impl Turn {
    /// Returns a project's turns, newest first, each with whether it has ended.
    pub async fn all(root: &str) -> Result<Vec<(Self, bool)>> {
        let names = tasks::answer(history::snapshots(root)?, answers::snapshots).await?;
        let turn = |name: &String| {
            let number: u32 = name.strip_prefix(PREFIX)?.parse().ok()?;
            let turn = Self {
                root: root.into(),
                number: number.into(),
            };
            let has_ended = names.contains(&turn.interval().last);
            Some((turn, has_ended))
        };
        Ok(names.iter().filter_map(turn).collect())
    }

    /// Returns the turn with this number, or else the last one.
    pub async fn find(root: &str, number: Option<u64>) -> Result<Self> {
        let mut all = Self::all(root).await?.into_iter();
        let why = match all.find(|it| number.is_none_or(|number| it.0.number == number)) {
            Some((turn, true)) => return Ok(turn),
            Some(_) => "the turn has not ended; wait, or run `Agent cancel`",
            None if number.is_some() => "the history has no such turn; it may have expired",
            None => "this project has no turn yet; run Agent and send a message",
        };
        Err(Error::failed(why))
    }

    /// Also returns the request that has begun it. Without a message, it is the agent's own work
    /// since the last snapshot.
    pub async fn begin(root: &str, message: Option<&str>) -> Result<(Self, u64, Skipped)> {
        let last = Self::all(root).await?.iter().map(|it| it.0.number).max();
        let turn = Self {
            root: root.into(),
            number: last.unwrap_or_default() + 1,
        };
        let title = message.unwrap_or("work in the background");
        let begun = timeline::begin(&Plan {
            mark: turn.interval().first,
            started: message.is_none(),
            ..Plan::new(root, &format!("turn {}: {title:.150}", turn.number))
        })?;

        let snapshot = tasks::answer(begun, answers::snapshot).await?;
        let skipped = Skipped {
            count: snapshot.skipped_count as usize,
            files: snapshot.skipped,
        };
        Ok((turn, begun, skipped))
    }

    /// Only its mark is set if an earlier instance has begun it.
    pub async fn end(&self, begun: Option<u64>) -> Result {
        let request = match begun {
            Some(begun) => timeline::end(begun, "", "")?,
            None => history::snapshot(&self.root, &self.interval().last)?,
        };
        tasks::finished(request).await.map(drop)
    }

    pub async fn changes(&self) -> Result<Vec<ChangedFile>> {
        tasks::answer(history::changes(&self.interval())?, answers::changes).await
    }

    pub async fn texts(&self, path: &str) -> Result<Texts> {
        let request = history::changed_texts(&self.interval(), path)?;
        tasks::answer(request, answers::changed_texts).await
    }

    /// Takes it back in one file, or else in all.
    pub async fn revert(&self, path: Option<&str>, is_forced: bool) -> Result<TakenBack> {
        let Interval { first, last, .. } = self.interval();
        let request = timeline::take_back(&Reversal {
            period: Period::Marks((first, last)),
            paths: Vec::from_iter(path.map(String::from)),
            on_conflict: if is_forced {
                Reversal::OVERWRITE
            } else {
                Reversal::SKIP
            },
            trial: false,
            plan: Plan {
                mark: UNDO_MARK.into(),
                ..Plan::new(&self.root, "")
            },
        })?;

        let Some(done) = tasks::answer(request, answers::taken_back).await? else {
            return Ok(TakenBack::default());
        };
        Ok(TakenBack {
            summary: done.summary,
            file_count: done.file_count as usize,
            problems: done.problems,
            kept: done.kept,
        })
    }

    fn interval(&self) -> Interval {
        Interval {
            directory: self.root.clone(),
            first: format!("{PREFIX}{}", self.number),
            last: format!("{PREFIX}{}-end", self.number),
        }
    }
}

/// Returns a text such as "2 files and git's state".
pub fn summary(files: &[ChangedFile]) -> String {
    match files.iter().filter(|file| file.path != REPOSITORY).count() {
        count if count == files.len() => file_count(count),
        0 => "git's state".into(),
        count => format!("{} and git's state", file_count(count)),
    }
}

/// Returns a file's letter and that letter's style.
pub fn mark(file: &ChangedFile) -> (&'static str, &'static str) {
    if file.problem.is_some() {
        return ("!", "diff.minus");
    }
    if file.reverted {
        return ("-", "ui.virtual");
    }
    match file.status {
        FileStatus::New => ("A", "diff.plus"),
        FileStatus::Deleted => ("D", "diff.minus"),
        FileStatus::Changed => ("M", "diff.delta"),
    }
}

pub fn remark(file: &ChangedFile) -> String {
    match &file.problem {
        Some(why) => format!(" (cannot be taken back: {why})"),
        None if file.reverted => " (taken back)".into(),
        None => String::new(),
    }
}

pub fn line(file: &ChangedFile) -> String {
    let (letter, _) = mark(file);
    format!("{letter} {}{}\n", one_line(&file.path), remark(file))
}
