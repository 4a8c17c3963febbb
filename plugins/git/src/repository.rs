//! Reads and changes the index of one work tree.

use std::collections::BTreeMap;

use apex_sdk::{Error, ExitStatus, Result, history};

use crate::operation::Operation;
use crate::path::Path;
use crate::program::{self, Program};
use crate::recording::{self, Record, SAME_MODE};
use crate::state::{self, Entries, Entry, INTENDED};
use crate::status::{
    ALL_UNTRACKED, IGNORED, Item, LIST_STATUS, PATHSPEC_COUNT_MAX, Section, Status, pathspecs,
};
use crate::{flags, running, tasks};

const DIFF: &str = "--literal-pathspecs diff --no-color --no-ext-diff --no-textconv --abbrev=12 \
                    --find-renames --submodule=short --src-prefix=a/ --dst-prefix=b/";
pub const ADD: &str = "--literal-pathspecs add --pathspec-from-file=- --pathspec-file-nul";
/// Unlike `restore --staged`, this works before the first commit.
const RESET: &str = "--literal-pathspecs reset --quiet --pathspec-from-file=- --pathspec-file-nul";

/// The most conflicts that are checked for binary contents.
const CONFLICT_COUNT_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Repository {
    /// The absolute path of the work tree.
    pub root: String,
}

/// Whether a change goes into the index or out of it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Stage,
    Unstage,
}

/// Whether a status has the ignored files.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ignored {
    Listed,
    Omitted,
}

impl Repository {
    pub fn git(&self, options: &str) -> Program {
        program::git(options, &self.root)
    }

    /// The same for a command that runs hooks. It accepts any message that git has prepared.
    pub fn hooked(&self, options: &str) -> Program {
        program::with_editor(":", &self.root).arguments(&Vec::from_iter(options.split(' ')))
    }

    pub fn absolute(&self, path: &Path) -> Result<String> {
        Ok(format!("{}/{}", self.root, argument(path)?))
    }

    /// Returns the id of the tree without files, which depends on the repository's hash function.
    pub async fn empty_tree(&self) -> Result<String> {
        self.git("hash-object -t tree --stdin").text().await
    }

    pub async fn status(&self) -> Result<Status> {
        self.status_with(Ignored::Omitted).await
    }

    /// Lacks the ignored files anyway if git cannot list them, or does not list all untracked ones.
    pub async fn status_with(&self, ignored: Ignored) -> Result<Status> {
        let list = self.list_status(ignored);
        let (list, operation) = tasks::join(list, Operation::read_with_bisection(&self.root)).await;
        let mut status = list?;
        // The files are of use even if these details cannot be read.
        (status.operation, status.bisection) = operation.unwrap_or_default();
        let texts = status.unmerged.iter().filter(|(_, it)| it.label.is_none());
        let names = texts.filter_map(|(path, _)| path.as_str());
        let names = Vec::from_iter(names.take(CONFLICT_COUNT_MAX));
        if !names.is_empty() {
            let diff = self.diff(Direction::Stage, &names).await;
            status.label_binary(&diff.unwrap_or_default());
        }
        Ok(status)
    }

    /// Reads the files and the branch, with all untracked files whatever the settings say. If there
    /// are `paths`, it reads only those, and so may take one half of a rename for a change.
    pub async fn status_of(&self, paths: &[&str], ignored: Ignored) -> Result<Status> {
        let mut list = self.git(LIST_STATUS).arguments(&[ALL_UNTRACKED]);
        if ignored == Ignored::Listed {
            list = list.arguments(&[IGNORED]);
        }
        // An earlier release's grant has no `--` without a path.
        if ignored == Ignored::Listed || !paths.is_empty() {
            list = list.arguments(&pathspecs(paths));
        }

        let mut status = Status::parse(&list.read().await?);
        status.has_all_untracked = true;
        if ignored == Ignored::Listed {
            status.ignored.get_or_insert_default();
        }
        Ok(status)
    }

    /// Reads the items of a few files. Returns none if only the whole status can tell them.
    pub async fn status_of_files(&self, paths: &[&Path]) -> Option<Status> {
        if paths.is_empty() || paths.len() > PATHSPEC_COUNT_MAX {
            return None;
        }
        let names = Option::<Vec<_>>::from_iter(paths.iter().map(|path| path.as_str()))?;
        let status = self.status_of(&names, Ignored::Omitted).await.ok()?;

        let may_be_renamed = |item: &Item| matches!(item.letter, 'A' | 'D' | 'R');
        (!status.items.iter().any(may_be_renamed)).then_some(status)
    }

    /// Returns the untracked files at or below a path, whatever `status.showUntrackedFiles` says.
    pub async fn untracked(&self, path: &Path) -> Result<Vec<Item>> {
        let status = self.status_of(&[argument(path)?], Ignored::Omitted).await?;
        Ok(status.section(Section::Untracked).to_vec())
    }

    /// Lists every untracked file, unless the user has configured git otherwise.
    async fn list_status(&self, ignored: Ignored) -> Result<Status> {
        let setting = self.git("config --get status.showUntrackedFiles").text();
        if setting.await.is_ok_and(|value| value != "all") {
            return Ok(Status::parse(&self.git(LIST_STATUS).read().await?));
        }

        if ignored == Ignored::Listed
            && let Ok(status) = self.status_of(&[], ignored).await
        {
            return Ok(status);
        }
        self.status_of(&[], Ignored::Omitted).await
    }

    pub async fn blob(&self, object: &str) -> Result<Vec<u8>> {
        self.git("cat-file blob").arguments(&[object]).read().await
    }

    /// Returns the changes of some files that can move in a direction.
    pub async fn diff(&self, direction: Direction, paths: &[&str]) -> Result<String> {
        Ok(String::from_utf8_lossy(&self.raw_diff(direction, paths).await?).into())
    }

    pub async fn raw_diff(&self, direction: Direction, paths: &[&str]) -> Result<Vec<u8>> {
        let options: &[&str] = match direction {
            Direction::Stage => &["--"],
            Direction::Unstage => &["--cached", "--"],
        };
        let diff = self.git(DIFF).arguments(options).arguments(paths);
        diff.read().await
    }

    /// Returns the changes from our side of a conflict to the file on disk.
    pub async fn diff_from_ours(&self, path: &Path) -> Result<Vec<u8>> {
        let diff = self.git(DIFF).arguments(&["--ours", "--", argument(path)?]);
        diff.read().await
    }

    /// Stages files as they are on disk, or unstages them.
    pub async fn move_files(&self, direction: Direction, items: &[Item]) -> Result {
        // Without paths, `reset` would unstage everything and abandon a merge.
        assert!(!items.is_empty());
        let mut paths = Vec::new();
        for Path(path) in items.iter().flat_map(Item::paths) {
            paths.extend(path.iter().chain(&[0]));
        }
        let named = Vec::from_iter(items.iter().flat_map(Item::paths));
        let before = state::read_index(&self.root, &named).await;
        let result = match direction {
            // The status never lists a file with a flag as changed.
            Direction::Stage => self.add(items, &paths).await,
            Direction::Unstage => {
                // Git keeps the object for some time, so this is not worth a question.
                self.store_staged(&self.status().await?, Some(items), "before unstaging")
                    .await
                    .ok();
                let names: Vec<_> = items.iter().filter_map(|it| it.path.as_str()).collect();
                flags::keep(&self.root, &names, self.git(RESET).input(&paths)).await
            }
        };
        if let (Ok(before), Ok(after)) = (before, state::read_index(&self.root, &named).await) {
            self.record_move(direction, items, [before, after]);
        }
        result
    }

    fn record_move(
        &self,
        direction: Direction,
        items: &[Item],
        mut ends: [BTreeMap<String, Entry>; 2],
    ) {
        for announced in items
            .iter()
            .filter(|it| it.section == Section::Changed && it.letter == 'A')
        {
            ends[0].insert(announced.path.to_string(), vec![INTENDED.into()]);
        }
        let pair = |path: &String| {
            (
                path.clone(),
                ends.each_ref()
                    .map(|it| it.get(path).cloned().unwrap_or_default()),
            )
        };
        let mut entries = Entries::from_iter(ends.iter().flat_map(BTreeMap::keys).map(pair));
        entries.retain(|_, [old, new]| old != new);
        let verb = if direction == Direction::Stage {
            "stage"
        } else {
            "unstage"
        };
        let summary = match items {
            [only] => format!("{verb} {}", only.path),
            _ => format!("{verb} {} files", items.len()),
        };
        if !entries.is_empty() {
            recording::add(&self.root, &summary, &[Record::Index(entries)]).ok();
        }
    }

    /// Puts the staged versions that differ from their files in the history: all, or those of some.
    pub async fn store_staged(
        &self,
        status: &Status,
        only: Option<&[Item]>,
        reason: &str,
    ) -> Result {
        let mut result = Ok(());
        for item in only.unwrap_or(status.section(Section::Staged)) {
            let Item { path, objects, .. } = item;
            if item.section == Section::Staged && status.find(Section::Changed, path).is_some() {
                let store = async {
                    let bytes = self.blob(&objects[1]).await?;
                    tasks::finished(history::store_contents(
                        &self.absolute(path)?,
                        reason,
                        &bytes,
                    )?)
                    .await
                };
                let describe = |it: Error| {
                    Error::failed(format!(
                        "the history cannot keep the staged {path} ({})",
                        it.message
                    ))
                };
                result = result.and(store.await.map(drop).map_err(describe));
            }
        }
        result
    }

    async fn add(&self, items: &[Item], paths: &[u8]) -> Result {
        let output = running::run(self.git(ADD).input(paths)).await?;
        // Git stages a tracked file in an ignored directory, and then complains of the directory.
        if output.status == ExitStatus::Code(1) {
            let status = self.status().await?;
            let is_staged = |it: &Item| match it.section {
                Section::Untracked => status
                    .section(Section::Staged)
                    .iter()
                    .any(|new| new.path.0.starts_with(&it.path.0)),
                section => status.find(section, &it.path).is_none(),
            };
            if items.iter().all(is_staged) {
                return Ok(());
            }
        }
        output.success().map(drop)
    }

    /// Replaces a file's staged bytes, unless the index no longer has the object `old` for it.
    ///
    /// The patch only names the two objects. Git compares and replaces them under its lock, keeps
    /// the file's mode, and applies none of its rules for lines and white space.
    pub async fn replace(&self, path: &Path, old: &str, bytes: &[u8]) -> Result {
        let store = self.git("hash-object -w --stdin --no-filters");
        let new = store.input(bytes).text().await?;
        let [a, b] = ["a/", "b/"].map(|prefix| path.quoted(prefix));
        let patch = format!("diff --git {a} {b}\nindex {old}..{new}\nBinary files differ\n");
        let apply = self.git("apply --cached").input(patch.as_bytes());
        flags::keep(&self.root, path.as_str().as_slice(), apply).await?;
        let entries = [(
            path.to_string(),
            [old, &new].map(|it| state::entry(SAME_MODE, it, 0)),
        )];
        let summary = format!("stage or unstage lines of {path}");
        recording::add(&self.root, &summary, &[Record::Index(entries.into())]).ok();
        Ok(())
    }
}

/// Returns a path in a form that apex can pass on.
pub fn argument(path: &Path) -> Result<&str> {
    path.as_str().ok_or_else(|| {
        Error::failed(format!(
            "the name {path} is not UTF-8, so the file can only be staged and unstaged"
        ))
    })
}

pub fn index_changed() -> Error {
    Error::failed("the index changed meanwhile; check the changes and try again")
}

pub fn file_changed() -> Error {
    Error::failed("the file changed meanwhile; check the changes and try again")
}
