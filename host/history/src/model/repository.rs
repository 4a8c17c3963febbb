//! The parts of a git repository that are not files of the project.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The name under which lists show a repository, and by which a request chooses it.
pub(crate) const GIT_NAME: &str = ".git";
pub(crate) const BRANCH_PREFIX: &str = "refs/heads/";
const SUBMODULE_MODE: u32 = 0o160_000;

/// Two entries of the index for each of some paths.
pub(crate) type IndexPairs = BTreeMap<String, [IndexEntry; 2]>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GitState {
    /// The full name of the current branch, or else the commit.
    pub(crate) head: String,
    /// None before the first commit.
    pub(crate) commit: Option<String>,
    /// Branches, tags and notes. The refs of remotes are not the user's work, so they are left out.
    pub(crate) refs: BTreeMap<String, Tip>,
    /// Newest first.
    pub(crate) stashes: Vec<Stash>,
    /// The paths that differ between the commit and the index, with their entries in both.
    pub(crate) staged: IndexPairs,
    pub(crate) stop: Option<GitStop>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Tip {
    #[serde(rename = "commit")]
    pub(crate) object: String,
    /// Empty if there is none.
    pub(crate) upstream: String,
    /// Whether another work tree has the branch checked out.
    pub(crate) is_elsewhere: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Stash {
    pub(crate) hash: String,
    pub(crate) subject: String,
}

/// Stored by index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum IndexEntry {
    #[default]
    Absent,
    /// Added with `--intent-to-add`.
    Intended,
    /// One for a merged file, and up to three for a conflict.
    Stages(Vec<IndexStage>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IndexStage {
    /// None stands for the mode that the index has now.
    pub(crate) mode: Option<u32>,
    pub(crate) object: String,
    /// 0 unless the file has a conflict.
    pub(crate) number: u8,
}

/// A merge, rebase or the like at which git has stopped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GitStop {
    /// Such as "merge".
    pub(crate) command: String,
    /// Differs between the stops of a command. None if it was not recorded.
    pub(crate) place: Option<String>,
    /// Such as `CHERRY_PICK_HEAD`.
    pub(crate) refs: BTreeMap<String, String>,
    /// By their names in git's directory. None unless all of them are kept.
    pub(crate) files: Option<BTreeMap<String, Vec<u8>>>,
    /// The commit that holds the changes which git has stashed for the command.
    pub(crate) autostash: Option<String>,
}

impl GitState {
    pub(crate) fn only_branches(mut self) -> Self {
        self.refs.retain(|name, _| name.starts_with(BRANCH_PREFIX));
        self
    }
}

impl IndexEntry {
    /// Returns the entry of a merged file. Git prints the mode 0 for a missing one.
    pub(crate) fn merged(mode: u32, object: &str) -> Self {
        if mode == 0 {
            return Self::Absent;
        }
        Self::Stages(vec![IndexStage {
            mode: Some(mode),
            object: object.into(),
            number: 0,
        }])
    }

    pub(crate) fn stages(&self) -> &[IndexStage] {
        match self {
            Self::Absent | Self::Intended => &[],
            Self::Stages(stages) => stages,
        }
    }

    pub(crate) fn push(&mut self, stage: IndexStage) {
        match self {
            Self::Absent | Self::Intended => *self = Self::Stages(vec![stage]),
            Self::Stages(stages) => stages.push(stage),
        }
    }

    pub(crate) fn has_conflict(&self) -> bool {
        self.stages().iter().any(|stage| stage.number != 0)
    }
}

impl IndexStage {
    /// Parses "MODE OBJECT NUMBER". A word in the place of the mode is no mode.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split(' ');
        Some(Self {
            mode: u32::from_str_radix(fields.next()?, 8).ok(),
            object: fields.next()?.into(),
            number: fields.next()?.parse().ok()?,
        })
    }

    pub(crate) fn is_submodule(&self) -> bool {
        self.mode == Some(SUBMODULE_MODE)
    }
}

impl GitStop {
    /// Ignores the files that change during a stop, such as the message.
    pub(crate) fn is_same(one: Option<&Self>, other: Option<&Self>) -> bool {
        let (Some(one), Some(other)) = (one, other) else {
            return one.is_none() && other.is_none();
        };
        let is_place_unknown = one.place.is_none() || other.place.is_none();
        one.command == other.command && (is_place_unknown || one.place == other.place)
    }
}

pub(crate) fn object_of(tip: Option<&Tip>) -> Option<&str> {
    tip.map(|tip| tip.object.as_str())
}

/// Returns a branch's name without its prefix, and any other ref's in full.
pub(crate) fn short_name(name: &str) -> &str {
    name.strip_prefix(BRANCH_PREFIX).unwrap_or(name)
}
