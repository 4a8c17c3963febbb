//! Makes each change an operation in apex's timeline. Its snapshots have the files and the
//! repository. Its note tells which operations are steps of one command, and describes the changes
//! for which there is no snapshot, such as staging.

use apex_sdk::timeline::{self, Plan};
use apex_sdk::{Error, Result, answers, files};
use serde::{Deserialize, Serialize};

use crate::path::Path;
use crate::state::{Entries, State};
use crate::tasks;

/// The command that takes an operation back.
pub const UNDO: &str = "Git undo";
/// The mode of an entry that has kept its own.
pub const SAME_MODE: &str = "same";

/// A note is a JSON list of these, oldest first. Notes are stored, so only add to this.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// The state before an operation that has not ended.
    Begun(Box<State>),
    /// Before and after, without the branches that are of no concern.
    States(Box<[State; 2]>),
    /// Only these entries of the index have changed.
    Index(Entries),
    /// Files have changed, but there is no snapshot of them.
    Unrecorded,
}

impl Record {
    pub fn between([mut before, mut after]: [State; 2]) -> Self {
        let heads = [before.head.clone(), after.head.clone()];
        let mut same = before.branches.clone();
        same.retain(|name, tip| after.branches.get(name) == Some(tip) && !heads.contains(name));
        for state in [&mut before, &mut after] {
            state.branches.retain(|name, _| !same.contains_key(name));
        }
        Self::States(Box::new([before, after]))
    }
}

/// The files that a command may change.
#[derive(Clone, Default)]
pub struct Risk {
    /// Those that it may destroy.
    pub paths: Vec<Path>,
    pub reach: Reach,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// No others.
    #[default]
    Paths,
    /// Only those that a hook changes.
    Hooks,
    /// The tracked ones.
    WorkTree,
    /// The untracked ones too.
    Everything,
}

/// A running operation.
pub struct Recording {
    plan: Plan,
    reach: Reach,
    before: Option<State>,
    /// The request that has begun it, unless the timeline has failed.
    begun: Option<u64>,
    /// The paths at risk that could not be had back, each with the reason.
    pub unkept: Vec<(Path, String)>,
}

impl Recording {
    pub async fn begin(root: &str, summary: &str, risk: &Risk) -> Self {
        let before = State::read(root).await;
        let mut plan = Plan {
            paths: risk
                .paths
                .iter()
                .filter_map(Path::as_str)
                .map(String::from)
                .collect(),
            confined: risk.reach == Reach::Paths,
            command: UNDO.into(),
            note: before
                .as_ref()
                .map(|it| encode(&[Record::Begun(Box::new(it.clone()))]))
                .unwrap_or_default(),
            ..Plan::new(root, summary)
        };
        if matches!(risk.reach, Reach::Hooks | Reach::WorkTree) {
            // Naming the repository keeps the snapshots from copying other untracked files.
            plan.paths.push(".git".into());
        }

        let begun = async {
            before.as_ref().map_err(Clone::clone)?;
            let request = timeline::begin(&plan)?;
            let snapshot = tasks::answer(request, answers::snapshot).await?;
            Ok::<_, Error>((request, snapshot.skipped))
        };
        let (begun, mut unkept) = match begun.await {
            Ok((request, skipped)) => {
                let unkept = skipped
                    .into_iter()
                    .map(|file| (file.path.as_str().into(), file.reason));
                (Some(request), Vec::from_iter(unkept))
            }
            Err(error) => {
                let exists = |it: &&Path| {
                    it.as_str()
                        .is_none_or(|it| files::kind(&format!("{root}/{it}")) != Ok(0))
                };
                let unkept = risk
                    .paths
                    .iter()
                    .filter(exists)
                    .map(|it| (it.clone(), error.message.clone()));
                (None, unkept.collect())
            }
        };
        let unnamed = risk
            .paths
            .iter()
            .filter(|it| it.as_str().is_none() && begun.is_some());
        unkept.extend(unnamed.map(|it| (it.clone(), "its name is not UTF-8".into())));
        Self {
            plan,
            reach: risk.reach,
            before: before.ok(),
            begun,
            unkept,
        }
    }

    pub fn activity(&self) -> &str {
        &self.plan.summary
    }

    /// Says which files would be lost, if any.
    pub fn shortfall(&self) -> Option<String> {
        let ((path, why), rest) = self.unkept.split_first()?;
        let more = if rest.is_empty() {
            String::new()
        } else {
            format!(" and {} more", rest.len())
        };
        Some(format!("the history cannot keep {path}{more} ({why})"))
    }

    /// Withdraws it, because nothing has been changed.
    pub fn cancel(mut self) {
        self.begun.take().map(timeline::cancel);
    }

    /// The command has had its effect, so a failure here does not fail it.
    pub async fn end(mut self, summary: &str) {
        let after = State::read(&self.plan.directory).await;
        let mut records = match (self.before.take(), after) {
            (Some(before), Ok(after)) if before == after => Vec::new(),
            (Some(before), Ok(after)) => vec![Record::between([before, after])],
            (before, _) => {
                vec![before.map_or(Record::Unrecorded, |it| Record::Begun(Box::new(it)))]
            }
        };
        let request = match self.begun.take() {
            Some(begun) => timeline::end(begun, summary, &encode(&records)),
            None => {
                let changes_files = match self.reach {
                    Reach::Paths => !self.plan.paths.is_empty(),
                    Reach::Hooks => false,
                    Reach::WorkTree | Reach::Everything => true,
                };
                if changes_files {
                    records = vec![Record::Unrecorded];
                }
                add(&self.plan.directory, summary, &records)
            }
        };
        if let Ok(request) = request {
            tasks::finished(request).await.ok();
        }
    }
}

impl Drop for Recording {
    fn drop(&mut self) {
        self.begun.map(|it| timeline::end(it, "", &self.plan.note));
    }
}

/// Adds an operation that has changed no file. Nothing has to wait for it.
pub fn add(root: &str, summary: &str, records: &[Record]) -> Result<u64> {
    timeline::add(&Plan {
        command: UNDO.into(),
        note: encode(records),
        ..Plan::new(root, summary)
    })
}

pub fn encode(records: &[Record]) -> String {
    match records {
        [] => String::new(),
        _ => serde_json::to_string(records).expect("a record always encodes"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_note_is_read_whole() {
        let note = include_str!("../fixtures/note-1.json").trim_end();
        let records: Vec<Record> = serde_json::from_str(note).unwrap();
        let [Record::Begun(begun), Record::States(states), ..] = &records[..] else {
            panic!("{records:?}");
        };
        assert_eq!(begun.stashes[0].subject, "On main: draft");
        assert_eq!(records[2], Record::Index(states[0].staged.clone()));
        assert_eq!(encode(&records), note);
    }
}
