//! The parts of a repository that are not files: its local refs, stashes and index.

use std::collections::BTreeMap;

use apex_sdk::Result;
use serde::{Deserialize, Serialize};

use crate::operation::Operation;
use crate::path::Path;
use crate::program;
use crate::status::{
    ALL_UNTRACKED, GIT_DIRECTORY, LIST_STATUS, NO_FILE, PATHSPEC_COUNT_MAX, pathspecs,
};
use crate::tasks;

const LIST_BRANCHES: &str =
    "for-each-ref --format=%(refname)%00%(objectname)%00%(upstream)%00%(worktreepath) refs/heads";
/// Lists the paths that differ between the commit and the index, without a look at the files.
const LIST_STAGED: &str = "diff-index --cached --name-only -z --ignore-submodules=none HEAD --";
/// The most paths in one command line.
const PATH_COUNT_MAX: usize = 100;
/// The stage of a file that was added with `--intent-to-add`.
pub const INTENDED: &str = "intended";

/// A path's stages in the index, each as "MODE OBJECT STAGE". There are none if it is not in it.
pub type Entry = Vec<String>;
/// Two entries for each path, which is in the form that [`Path::parse`] reads.
pub type Entries = BTreeMap<String, [Entry; 2]>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// The full name of the current branch, or else the commit.
    pub head: String,
    /// None before the first commit.
    pub commit: Option<String>,
    pub branches: BTreeMap<String, Tip>,
    /// Newest first.
    pub stashes: Vec<Stash>,
    /// The files that differ between the commit and the index, with their entries in both.
    pub staged: Entries,
    /// The command that has stopped, and the step at which it has.
    pub operation: Option<(String, String)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tip {
    pub commit: String,
    pub upstream: String,
    /// Whether another work tree has the branch checked out.
    pub is_elsewhere: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stash {
    pub hash: String,
    pub subject: String,
}

impl State {
    pub async fn read(root: &str) -> Result<Self> {
        let git = |options| program::git(options, root);
        let refs = tasks::join(git(LIST_BRANCHES).text(), Stash::list(root));
        let rest = tasks::join(list_status(root), Operation::read(root));
        let ((branches, stashes), (status, operation)) = tasks::join(refs, rest).await;
        let mut state = Self::parse(&status?);
        for line in branches?.lines() {
            if let [name, commit, upstream, work_tree] = Vec::from_iter(line.split('\0'))[..] {
                let tip = Tip {
                    commit: commit.into(),
                    upstream: upstream.into(),
                    is_elsewhere: !work_tree.is_empty() && name != state.head,
                };
                state.branches.insert(name.into(), tip);
            }
        }
        state.stashes = stashes?;
        state.operation = operation?.map(|it| {
            let commit = it.commit.as_ref().map_or("", |commit| &commit.hash);
            (it.kind.command().into(), format!("{} {commit}", it.title()))
        });
        Ok(state)
    }

    /// Parses the output of [`LIST_STATUS`].
    fn parse(output: &[u8]) -> Self {
        let mut state = Self::default();
        let mut records = output.split(|byte| *byte == 0);
        while let Some(record) = records.next() {
            let count = match record.first() {
                Some(b'#') => 2,
                Some(b'1') => 8,
                Some(b'2') => 9,
                Some(b'u') => 10,
                _ => continue,
            };
            let mut parts = record.splitn(count + 1, |byte| *byte == b' ');
            let fields = Vec::from_iter(parts.by_ref().take(count).map(String::from_utf8_lossy));
            let fields = Vec::from_iter(fields.iter().map(AsRef::as_ref));
            let last = parts.next().unwrap_or_default();
            let origin = (fields[0] == "2").then(|| records.next()).flatten();
            state.add(&fields, last, origin);
        }
        state
    }

    fn add(&mut self, fields: &[&str], last: &[u8], origin: Option<&[u8]>) {
        let text = String::from_utf8_lossy(last).into_owned();
        let mut stage =
            |path: &[u8], entries| drop(self.staged.insert(Path(path.into()).to_string(), entries));
        match *fields {
            ["#", "branch.oid"] => self.commit = Some(text).filter(|it| it != "(initial)"),
            ["#", "branch.head"] if text == "(detached)" => {
                self.head = self.commit.clone().unwrap_or_default()
            }
            ["#", "branch.head"] => self.head = format!("refs/heads/{text}"),
            ["u", _, _, m1, m2, m3, _, o1, o2, o3] => {
                let stages = [entry(m1, o1, 1), entry(m2, o2, 2), entry(m3, o3, 3)];
                stage(last, [entry(m2, o2, 0), stages.concat()]);
            }
            [_, ".A" | ".R" | ".C", ..] => stage(last, [Entry::new(), vec![INTENDED.into()]]),
            [_, letters, _, old_mode, mode, _, old, new, ..] if !letters.starts_with('.') => {
                let mut committed = entry(old_mode, old, 0);
                if let Some(origin) = origin {
                    let moved = std::mem::take(&mut committed);
                    if letters.starts_with('R') {
                        stage(origin, [moved, Entry::new()]);
                    }
                }
                stage(last, [committed, entry(mode, new, 0)]);
            }
            _ => {}
        }
    }
}

impl Stash {
    pub async fn list(root: &str) -> Result<Vec<Self>> {
        let output = program::git("stash list --format=%H%x00%gs", root)
            .text()
            .await?;
        let stash = |(hash, subject): (&str, &str)| Self {
            hash: hash.into(),
            subject: subject.into(),
        };
        let records = output.lines().filter_map(|line| line.split_once('\0'));
        Ok(records.map(stash).collect())
    }
}

/// Runs [`LIST_STATUS`] for at least the staged paths. The others would make git read every file.
async fn list_status(root: &str) -> Result<Vec<u8>> {
    let list = program::git(LIST_STATUS, root);

    // This fails before the first commit.
    if let Ok(output) = program::git(LIST_STAGED, root).read().await
        && let Ok(text) = str::from_utf8(&output)
    {
        let paths = Vec::from_iter(text.split_terminator('\0').chain([GIT_DIRECTORY]));
        let narrow = list.clone().arguments(&[ALL_UNTRACKED]);
        if paths.len() <= PATHSPEC_COUNT_MAX
            && let Ok(status) = narrow.arguments(&pathspecs(&paths)).read().await
        {
            return Ok(status);
        }
    }
    list.read().await
}

pub fn entry(mode: &str, object: &str, stage: u8) -> Entry {
    Vec::from_iter((mode != NO_FILE).then(|| format!("{mode} {object} {stage}")))
}

/// Reads the entries of some paths from the index. A directory stands for its files.
pub async fn read_index(root: &str, paths: &[&Path]) -> Result<BTreeMap<String, Entry>> {
    let mut found = BTreeMap::<String, Entry>::new();
    // Only the whole index has the names that cannot be arguments.
    let names: Option<Vec<_>> = paths.iter().map(|it| it.as_str()).collect();
    for names in names.unwrap_or(vec!["."]).chunks(PATH_COUNT_MAX) {
        let list = program::git("--literal-pathspecs ls-files --stage -z --", root);
        for record in list.arguments(names).read().await?.split(|byte| *byte == 0) {
            if let Some(tab) = record.iter().position(|byte| *byte == b'\t') {
                let stages = found
                    .entry(Path(record[tab + 1..].into()).to_string())
                    .or_default();
                let stage = String::from_utf8_lossy(&record[..tab]).into_owned();
                stages.extend((!stages.contains(&stage)).then_some(stage));
            }
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_index_is_read_as_its_difference_from_the_commit() {
        let state = State::parse(
            b"# branch.oid c\0# branch.head (detached)\0\
              1 .M N... 100644 100644 100644 a a changed\0\
              1 .A N... 000000 000000 100644 0 0 announced\0\
              2 R. N... 100644 100755 100755 a b R90 new name\0old\0\
              u DU N... 100644 000000 100644 100644 a 0 c both\0? other\0",
        );
        assert_eq!(state.head, "c");
        let staged = state
            .staged
            .iter()
            .map(|(path, it)| format!("{path}: {it:?}"));
        let expected = [
            r#"announced: [[], ["intended"]]"#,
            r#"both: [[], ["100644 a 1", "100644 c 3"]]"#,
            r#"new name: [[], ["100755 b 0"]]"#,
            r#"old: [["100644 a 0"], []]"#,
        ];
        assert_eq!(Vec::from_iter(staged), expected);
    }
}
