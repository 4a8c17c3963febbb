//! Looks up branches and commits.

use std::collections::BTreeSet;
use std::fmt;

use apex_sdk::{Error, Result};

use crate::program;

const LIST_BRANCHES: &str = "for-each-ref \
    --format=%(symref)%00%(refname)%00%(refname:short)%00%(objectname)%00%(upstream)%00%(subject) \
    --sort=-committerdate";
const DESCRIBE: &str = "log -1 --no-show-signature --encoding=UTF-8";
const LIST_COMMITS: &str = "log -z --no-show-signature --encoding=UTF-8 --topo-order";
const FORMAT: &str = "--format=%H%n%T%n%P%n%an%n%ae%n%aI%n%B";
/// Describes the commits of its input. If a line starts with `^`, the input is a range instead.
const DESCRIBE_INPUT: &str = "log --no-walk --stdin --no-show-signature --encoding=UTF-8";
const RESOLVE: &str = "cat-file --batch-check=%(objectname)";
/// The most entries of the reflog that are searched.
const REFLOG_COUNT_MAX: usize = 1000;

/// A local branch, or the last known state of a remote one.
#[derive(Clone)]
pub struct Branch {
    /// Such as `refs/heads/main`.
    pub full_name: String,
    /// The shortest name that no tag or other branch has.
    pub revision: String,
    pub hash: String,
    /// The full name of the branch that it follows, or empty.
    pub upstream: String,
    pub subject: String,
}

impl Branch {
    /// Lists the local branches and then the remote ones, the newest first. `filters` are options
    /// of `git for-each-ref`.
    pub async fn list(root: &str, filters: &[&str]) -> Result<Vec<Self>> {
        let git = program::git(LIST_BRANCHES, root).arguments(filters);
        let git = git.arguments(&["refs/heads", "refs/remotes"]);
        let mut branches = Vec::from_iter(git.text().await?.lines().filter_map(Self::parse));
        branches.sort_by_key(|it| !it.is_local());
        Ok(branches)
    }

    /// Returns the name of the branch that is checked out, even if it has no commit yet.
    pub async fn current(root: &str) -> Result<Option<String>> {
        let name = program::git("branch --show-current", root).text().await?;
        Ok(Some(name).filter(|it| !it.is_empty()))
    }

    /// Returns a name such as `main` or `origin/main`.
    pub fn name(&self) -> &str {
        short_name(&self.full_name)
    }

    pub fn is_local(&self) -> bool {
        self.full_name.starts_with("refs/heads/")
    }

    /// Returns none for an alias such as `origin/HEAD`.
    fn parse(line: &str) -> Option<Self> {
        let mut fields = line.strip_prefix('\0')?.split('\0').map(String::from);
        Some(Self {
            full_name: fields.next()?,
            revision: fields.next()?,
            hash: fields.next()?,
            upstream: fields.next()?,
            subject: fields.next()?,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Commit {
    pub hash: String,
    pub tree: String,
    pub parents: Vec<String>,
    pub author: String,
    pub email: String,
    /// When its author wrote it, in ISO 8601.
    pub date: String,
    pub message: String,
}

impl Commit {
    pub async fn find(root: &str, revision: &str) -> Result<Self> {
        let missing = || Error::failed(format!("there is no commit {revision}"));
        // `git log` would read these as an option and as a range.
        if revision.starts_with('-') || revision.contains("..") {
            return Err(missing());
        }
        let commit = format!("{revision}^{{commit}}");
        let git = program::git(DESCRIBE, root).arguments(&[FORMAT, &commit, "--"]);
        let output = git.output().await?.stdout;
        Self::parse(output.strip_suffix(b"\n").unwrap_or(&output)).ok_or_else(missing)
    }

    /// Lists the newest commits of a range, each before its parents.
    pub async fn list(root: &str, range: &str, count_max: usize) -> Result<Vec<Self>> {
        let limit = format!("--max-count={count_max}");
        let git = program::git(LIST_COMMITS, root).arguments(&[FORMAT, &limit, range, "--"]);
        let output = git.read().await?;
        let records = output.split(|byte| *byte == 0);
        Ok(records.filter_map(Self::parse).collect())
    }

    /// Lists the commits of HEAD's reflog that neither HEAD nor a local branch has, starting with
    /// the one that was checked out last.
    pub async fn lost(root: &str) -> Result<Vec<Self>> {
        let hashes = lost_hashes(root).await?;
        // Without input, git would describe HEAD.
        if hashes.is_empty() {
            return Ok(Vec::new());
        }

        let git = program::git(DESCRIBE_INPUT, root).arguments(&[format!("{FORMAT}%x00")]);
        let output = git.input(hashes.join("\n").as_bytes()).read().await?;
        let records = output
            .split(|byte| *byte == 0)
            .map(<[u8]>::trim_ascii_start);
        let mut commits = Vec::from_iter(records.filter_map(Self::parse));
        commits.sort_by_cached_key(|commit| hashes.iter().position(|hash| *hash == commit.hash));
        Ok(commits)
    }

    pub fn is_merge(&self) -> bool {
        self.parents.len() > 1
    }

    pub fn subject(&self) -> &str {
        self.message.lines().next().unwrap_or_default()
    }

    /// Returns the environment variables that give a new commit the author of this one.
    pub fn authorship(&self) -> [(String, String); 3] {
        [
            ("GIT_AUTHOR_NAME".into(), self.author.clone()),
            ("GIT_AUTHOR_EMAIL".into(), self.email.clone()),
            ("GIT_AUTHOR_DATE".into(), self.date.clone()),
        ]
    }

    fn parse(record: &[u8]) -> Option<Self> {
        let record = String::from_utf8_lossy(record);
        let mut fields = record.splitn(7, '\n');
        Some(Self {
            hash: fields.next()?.into(),
            tree: fields.next()?.into(),
            parents: fields.next()?.split_whitespace().map(Into::into).collect(),
            author: fields.next()?.into(),
            email: fields.next()?.into(),
            date: fields.next()?.into(),
            message: fields.next()?.into(),
        })
    }
}

/// Shows the short hash and the subject.
impl fmt::Display for Commit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.7} {}", self.hash, self.subject())
    }
}

/// Returns a full name without its first two parts, such as `refs/heads/`.
pub fn short_name(full_name: &str) -> &str {
    full_name.splitn(3, '/').nth(2).unwrap_or(full_name)
}

/// Returns the hash of the object that each line names, if there is one.
pub async fn resolve(root: &str, names: &str) -> Result<Vec<Option<String>>> {
    let git = program::git(RESOLVE, root);
    let output = git.input(names.as_bytes()).text().await?;
    Ok(output.lines().map(resolved_hash).collect())
}

/// Returns the hashes for [`Commit::lost`], in its order.
async fn lost_hashes(root: &str) -> Result<Vec<String>> {
    let mut hashes = reflog(root).await?;
    if hashes.is_empty() {
        return Ok(hashes);
    }

    let excluded = program::git("for-each-ref --format=^%(objectname) refs/heads", root);
    let range = format!("{}\n^HEAD\n{}", hashes.join("\n"), excluded.text().await?);
    let git = program::git(DESCRIBE_INPUT, root).arguments(&["--format=%H"]);
    let output = git.input(range.as_bytes()).text().await?;

    // Removing also leaves out the repeats.
    let mut on_no_branch = BTreeSet::from_iter(output.lines());
    hashes.retain(|hash| on_no_branch.remove(hash.as_str()));
    Ok(hashes)
}

/// Returns the commits at which HEAD has been, the latest first. They can repeat.
async fn reflog(root: &str) -> Result<Vec<String>> {
    // The manifest allows `git reflog` only for one entry, so each is resolved by its number. Git
    // fails at the first number that is too high, after it has printed the others.
    let names = (0..REFLOG_COUNT_MAX).map(|number| format!("HEAD@{{{number}}}\n"));
    let git = program::git(RESOLVE, root).input(String::from_iter(names).as_bytes());
    let output = git.output().await?.stdout;
    let output = String::from_utf8_lossy(&output);
    Ok(output.lines().filter_map(resolved_hash).collect())
}

/// Returns none for a line such as `NAME missing`.
fn resolved_hash(line: &str) -> Option<String> {
    (!line.contains(' ')).then(|| line.into())
}
