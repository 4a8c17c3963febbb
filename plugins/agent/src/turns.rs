//! Turns as the timeline has them: operations between the marks `agent-N` and `agent-N-end`.
//!
//! The tool keeps nothing else about a turn, so a restart loses none.

use apex_sdk::history::{self, Interval};
use apex_sdk::timeline::{self, Period, Plan, Reversal};
use apex_sdk::{Error, Result, tasks};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::json::one_line;

const PREFIX: &str = "agent-";
pub const UNDO_MARK: &str = "agent-revert";

#[derive(Clone)]
pub struct Turn {
    pub root: String,
    pub number: u64,
}

/// The result of taking a turn back.
#[derive(Default, Deserialize)]
pub struct TakenBack {
    pub file_count: usize,
    pub problems: Vec<Remark>,
    pub kept: Vec<Remark>,
}

#[derive(Deserialize)]
pub struct Remark {
    pub path: String,
    pub reason: String,
    pub conflict: bool,
}

#[derive(Default, Deserialize, PartialEq)]
pub struct Skipped {
    #[serde(rename = "skipped_count")]
    pub count: usize,
    /// Paths and reasons.
    #[serde(rename = "skipped")]
    pub files: Vec<(String, String)>,
}

#[derive(Deserialize)]
pub struct ChangedFile {
    pub path: String,
    pub status: String,
    pub reverted: bool,
    pub problem: Option<String>,
}

#[derive(Deserialize)]
pub struct Texts {
    pub before: String,
    pub after: String,
}

impl Turn {
    /// Returns a project's turns, newest first, each with whether it has ended.
    pub async fn all(root: &str) -> Result<Vec<(Self, bool)>> {
        let names: Vec<String> = json(history::snapshots(root)?).await?;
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
        Ok((turn, begun, json(begun).await?))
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
        json(history::changes(&self.interval())?).await
    }

    pub async fn texts(&self, path: &str) -> Result<Texts> {
        json(history::changed_texts(&self.interval(), path)?).await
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
        Ok(json::<Option<_>>(request).await?.unwrap_or_default())
    }

    fn interval(&self) -> Interval {
        Interval {
            directory: self.root.clone(),
            first: format!("{PREFIX}{}", self.number),
            last: format!("{PREFIX}{}-end", self.number),
        }
    }
}

impl ChangedFile {
    /// Returns its letter and that letter's style.
    pub fn mark(&self) -> (&str, &str) {
        match self.status.as_str() {
            _ if self.problem.is_some() => ("!", "diff.minus"),
            _ if self.reverted => ("-", "ui.virtual"),
            "new" => ("A", "diff.plus"),
            "deleted" => ("D", "diff.minus"),
            _ => ("M", "diff.delta"),
        }
    }

    pub fn remark(&self) -> String {
        match &self.problem {
            Some(why) => format!(" (cannot be taken back: {why})"),
            None if self.reverted => " (taken back)".into(),
            None => String::new(),
        }
    }

    pub fn line(&self) -> String {
        format!(
            "{} {}{}\n",
            self.mark().0,
            one_line(&self.path),
            self.remark()
        )
    }
}

async fn json<T: DeserializeOwned>(request: u64) -> Result<T> {
    let output = tasks::finished(request).await?.output;
    serde_json::from_str(&output).map_err(|why| Error::failed(why.to_string()))
}
