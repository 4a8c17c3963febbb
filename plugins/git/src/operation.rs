//! Describes the merge, rebase, cherry-pick or revert at which git has stopped.
//!
//! Git has no command for programs that prints the state of a rebase, and apex keeps tools out of
//! git's directory, so `grep` reads that state.

use apex_sdk::Result;

use crate::program::{self, Program};
use crate::refs::{self, Branch, Commit};
use crate::tasks;

/// In the order of the manifest's permission.
const FILES: [&str; 16] = [
    "rebase-merge/head-name",
    "rebase-merge/orig-head",
    "rebase-merge/onto",
    "rebase-merge/msgnum",
    "rebase-merge/end",
    "rebase-merge/amend",
    "rebase-merge/current-fixups",
    "rebase-merge/autostash",
    "rebase-apply/head-name",
    "rebase-apply/orig-head",
    "rebase-apply/onto",
    "rebase-apply/next",
    "rebase-apply/last",
    "sequencer/todo",
    "MERGE_MSG",
    "BISECT_START",
];
const HEADS: &str = "MERGE_HEAD\nCHERRY_PICK_HEAD\nREVERT_HEAD\nREBASE_HEAD\n";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationKind {
    Merge,
    Rebase,
    CherryPick,
    Revert,
    Patches,
}

impl OperationKind {
    pub fn command(self) -> &'static str {
        match self {
            Self::Merge => "merge",
            Self::Rebase => "rebase",
            Self::CherryPick => "cherry-pick",
            Self::Revert => "revert",
            Self::Patches => "am",
        }
    }

    /// Returns its name in a label such as "Continue the rebase".
    pub fn noun(self) -> &'static str {
        match self {
            Self::Patches => "patches",
            _ => self.command(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub kind: OperationKind,
    /// Such as "2/5", or empty if there is only one.
    step: String,
    pub ours: String,
    pub theirs: String,
    /// The commit that is being applied. None if a rebase has only paused, as for `edit`.
    pub commit: Option<Commit>,
    /// Whether the user has committed that at this stop of a rebase.
    pub is_committed: bool,
    /// Whether only git can commit this step, because it squashes or applies a patch.
    pub commits_itself: bool,
    /// Whether the next commit is a merge, as it can be in a rebase too.
    pub has_merge_head: bool,
    /// The commit to which an aborted rebase returns.
    pub start: Option<String>,
    /// The commit on which a rebase builds.
    pub onto: Option<String>,
    /// Whether git has stashed the uncommitted changes for a rebase.
    has_stash: bool,
}

/// The lines of those [`FILES`] that exist, each with its file's name without the directory.
struct State(Vec<(String, String)>);

impl Operation {
    pub async fn read(root: &str) -> Result<Option<Self>> {
        Ok(Self::read_with_bisection(root).await?.0)
    }

    /// Also returns the branch or commit from which a bisection has started.
    pub async fn read_with_bisection(root: &str) -> Result<(Option<Self>, Option<String>)> {
        let (state, heads) = tasks::join(State::read(root), refs::resolve(root, HEADS)).await;
        let state = state?;
        let start = state.value("BISECT_START").map(String::from);
        Ok((Self::describe(root, &state, heads?).await?, start))
    }

    async fn describe(
        root: &str,
        state: &State,
        heads: Vec<Option<String>>,
    ) -> Result<Option<Self>> {
        let [merged, picked, reverted, rebased] = heads.try_into().unwrap_or_default();
        let has_merge_head = merged.is_some();
        let todo = state.value("todo").unwrap_or_default();
        let is_squashing = state.value("current-fixups").is_some();
        let (kind, hash) = if state.value("head-name").is_some() {
            let is_applying = is_squashing || state.value("amend").is_none();
            (OperationKind::Rebase, rebased.filter(|_| is_applying))
        } else if state.value("next").is_some() {
            (OperationKind::Patches, None)
        } else if merged.is_some() {
            (OperationKind::Merge, merged)
        } else if picked.is_some() || todo.starts_with("pick") {
            (OperationKind::CherryPick, picked)
        } else if reverted.is_some() || todo.starts_with("revert") {
            (OperationKind::Revert, reverted)
        } else {
            return Ok(None);
        };
        let commit = match &hash {
            Some(hash) => Some(Commit::find(root, hash).await?),
            None => None,
        };
        let commits_itself = is_squashing || state.value("next").is_some();
        // Git keeps REBASE_HEAD after a commit. It removes the message, but so does a reset.
        let is_committed = match &commit {
            Some(commit)
                if kind == OperationKind::Rebase
                    && !commits_itself
                    && state.value("MERGE_MSG").is_none() =>
            {
                follows_commit(root, commit).await?
            }
            _ => false,
        };
        let ours = match state.value("onto") {
            Some(onto) => name_of(root, onto).await?,
            None => Branch::current(root).await?.unwrap_or("HEAD".into()),
        };
        let theirs = match (state.value("head-name"), hash) {
            (Some(branch), _) => refs::short_name(branch).into(),
            (_, Some(hash)) if kind == OperationKind::Revert => format!("before {hash:.7}"),
            (_, Some(hash)) => name_of(root, &hash).await?,
            (_, None) => "the next change".into(),
        };
        Ok(Some(Self {
            kind,
            step: state.step(),
            ours,
            theirs,
            commit,
            is_committed,
            has_stash: state.value("autostash").is_some(),
            commits_itself,
            has_merge_head,
            onto: state.value("onto").map(String::from),
            start: state.value("orig-head").map(String::from),
        }))
    }

    /// Returns the commit whose changes have yet to be committed.
    pub fn pending(&self) -> Option<&Commit> {
        if self.is_committed {
            return None;
        }
        self.commit.as_ref()
    }

    /// Returns the 2 of "rebase 2/5".
    pub fn step_number(&self) -> &str {
        self.step.split('/').next().unwrap_or_default()
    }

    /// Returns a text such as "rebase 2/5".
    pub fn title(&self) -> String {
        let title = format!("{} {}", self.kind.command(), self.step);
        title.trim_end().into()
    }

    /// Says what our side and theirs are. In a rebase, the user's own work is theirs.
    pub fn sides(&self) -> [String; 2] {
        let Self { ours, theirs, .. } = self;
        let theirs = match self.kind {
            OperationKind::Merge => format!("{theirs}, which you are merging"),
            OperationKind::Rebase => format!("your commit from {theirs}"),
            OperationKind::CherryPick => "the commit that you are picking".into(),
            OperationKind::Revert => format!("the text {theirs}"),
            OperationKind::Patches => "the patch".into(),
        };
        if self.kind == OperationKind::Rebase {
            return [format!("{ours}, which you are rebasing onto"), theirs];
        }
        [format!("{ours}, your current branch"), theirs]
    }

    /// Returns the lines that the status shows below the title.
    pub fn details(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.commit.iter().map(Commit::to_string));
        lines.push(format!("ours: {}", self.ours));
        lines.push(format!("theirs: {}", self.theirs));
        if self.has_stash {
            lines.push("your changes are stashed".into());
        }
        lines
    }
}

impl State {
    async fn read(root: &str) -> Result<Self> {
        let directory = program::git("rev-parse --git-dir", root).text().await?;
        let paths = FILES.map(|file| format!("{directory}/{file}"));
        let grep = Program::new(&["grep", "-as", "^", "--"], root);
        let grep = grep.arguments(&paths);
        let output = grep.output().await?.stdout;
        let parse = |line: &str| {
            let (path, value) = line.strip_prefix(&directory)?.split_once(':')?;
            Some((path.rsplit('/').next()?.into(), value.into()))
        };
        let text = String::from_utf8_lossy(&output);
        Ok(Self(text.lines().filter_map(parse).collect()))
    }

    fn value(&self, file: &str) -> Option<&str> {
        let (_, line) = self.0.iter().find(|(name, _)| name == file)?;
        Some(line)
    }

    fn step(&self) -> String {
        let step = self.value("msgnum").or(self.value("next"));
        let count = self.value("end").or(self.value("last"));
        let left = self.0.iter().filter(|(name, _)| name == "todo").count();
        match step.zip(count) {
            Some((step, count)) => format!("{step}/{count}"),
            None if left > 1 => format!("({} more)", left - 1),
            None => String::new(),
        }
    }
}

/// Returns whether HEAD was last moved by a commit, or is a copy of `original`.
async fn follows_commit(root: &str, original: &Commit) -> Result<bool> {
    let last_move = program::git("reflog -1 --no-show-signature --format=%gs", root).text();
    let (last_move, head) = tasks::join(last_move, Commit::find(root, "HEAD")).await;
    Ok(last_move.is_ok_and(|action| action.starts_with("commit"))
        || head?.authorship() == original.authorship())
}

/// Names a commit by the first branches that point to it, or else by its hash.
async fn name_of(root: &str, hash: &str) -> Result<String> {
    let mut branches = Branch::list(root, &[&format!("--points-at={hash}")]).await?;
    let Some(is_local) = branches.first().map(Branch::is_local) else {
        return Ok(format!("{hash:.7}"));
    };
    branches.retain(|it| it.is_local() == is_local);
    Ok(Vec::from_iter(branches.iter().take(3).map(Branch::name)).join(", "))
}
