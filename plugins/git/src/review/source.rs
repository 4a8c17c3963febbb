//! What a review compares, and the files that differ.

use std::collections::BTreeSet;

use apex_sdk::{Call, Error, Result};

use crate::ask;
use crate::diff::change::Change;
use crate::path::Path;
use crate::repository::Repository;
use crate::status::Section;

const LIST: &str = "diff --raw -z --no-abbrev --find-renames";
const DESCRIBE: &str = "log -1 --no-show-signature --encoding=UTF-8 \
                        --format=%H%n%P%n%s%n%as%x20%aN%n%aN%x20<%aE>%n%ai%n%n%B";
const SHOW: &str = "--literal-pathspecs show --no-show-signature --no-color --no-ext-diff \
                    --encoding=UTF-8 --format=medium --stat --patch";
const BRANCHES: &str = "for-each-ref --format=%(HEAD)%(refname:short) --sort=-committerdate \
                        refs/heads refs/remotes";
/// The tree without files, which every repository has, for SHA-1 and SHA-256.
const EMPTY_TREES: [&str; 2] = [
    "4b825dc642cb6eb9a060e54bf8d69288fbee4904",
    "6ef19b41225c5369f1c104d45d8d85efa9b057b53b14b4b9b939dd74decc5321",
];

#[derive(Clone, PartialEq, Eq)]
pub struct Source {
    pub title: String,
    pub labels: [String; 2],
    /// The hash of the old side, or none for the current commit, which need not exist.
    pub base: Option<String>,
    pub target: Target,
}

/// The new side.
#[derive(Clone, PartialEq, Eq)]
pub enum Target {
    WorkTree,
    Index,
    /// The last commit of a range.
    Tip(String),
    Commit {
        hash: String,
        /// Its date and its author.
        byline: String,
        message: String,
    },
}

#[derive(Default, PartialEq, Eq)]
pub struct Listing {
    pub message: Option<String>,
    /// Sorted by path.
    pub changes: Vec<Change>,
    /// The files whose new version is the one on disk.
    pub on_disk: BTreeSet<Path>,
}

struct Commit {
    hash: String,
    /// The first parent, or else the empty tree.
    parent: String,
    subject: String,
    byline: String,
    description: String,
}

impl Source {
    /// Parses `A`, `A..B` or `A...B`. A missing `A` is HEAD, and a missing `B` the work tree.
    pub async fn parse(at: &Repository, range: &str) -> Result<Self> {
        let forked = range.split_once("...");
        let (from, to) = forked.or(range.split_once("..")).unwrap_or((range, ""));
        let [old, new] = [from, to].map(|it| if it.is_empty() { "HEAD" } else { it });
        let mut base = Commit::read(at, old).await?.hash;
        let tip = Commit::read(at, new).await?.hash;
        let mut before = old.to_owned();
        if forked.is_some() {
            let output = at
                .git("merge-base")
                .arguments(&[&base, &tip])
                .output()
                .await?;
            base = String::from_utf8_lossy(&output.stdout).trim().into();
            if base.is_empty() {
                return Err(Error::failed(format!(
                    "{old} and {new} have no common commit; compare them with {old}..{new}"
                )));
            }
            before = format!("merge base {base:.7}");
        }
        let (target, after) = match to {
            "" => (Target::WorkTree, "work tree"),
            _ => (Target::Tip(tip), to),
        };
        Ok(Self {
            title: format!("{after} since {old}"),
            labels: [before, after.into()],
            base: Some(base),
            target,
        })
    }

    /// Compares a commit with its first parent.
    pub async fn commit(at: &Repository, revision: &str) -> Result<Self> {
        let Commit {
            hash,
            parent,
            subject,
            byline,
            description,
        } = Commit::read(at, revision).await?;
        let message = format!("commit {hash}\n{description}");
        Ok(Self {
            title: format!("{hash:.7} {subject}"),
            labels: [format!("before {hash:.7}"), format!("{hash:.7}")],
            base: Some(parent),
            target: Target::Commit {
                hash,
                byline,
                message,
            },
        })
    }

    /// Compares the index with a commit, or else with the current one.
    pub fn staged(base: Option<String>) -> Self {
        let before = format!("{:.7}", base.as_deref().unwrap_or("HEAD"));
        Self {
            title: "To be committed".into(),
            labels: [before, "staged".into()],
            base,
            target: Target::Index,
        }
    }

    pub async fn list(self, at: Repository) -> Result<Listing> {
        let mut listing = Listing::default();
        let Some(base) = &self.base else {
            listing.changes = section(&at, Section::Staged).await?;
            return Ok(listing);
        };
        match &self.target {
            Target::Index => listing.changes = changes(&at, &["--cached", base]).await?,
            Target::WorkTree => {
                listing.changes = changes(&at, &[base]).await?;
                listing
                    .changes
                    .extend(section(&at, Section::Untracked).await?);
                listing.on_disk = paths(&listing.changes);
            }
            Target::Tip(tip) => {
                listing.changes = changes(&at, &[base, tip]).await?;
                listing.on_disk = &paths(&listing.changes) - &paths(&changes(&at, &[tip]).await?);
            }
            Target::Commit { hash, message, .. } => match changes(&at, &[base, hash]).await {
                // An earlier release's grant allows only the patch.
                Err(error) if error.is_not_allowed() => {
                    listing.message = Some(at.git(SHOW).arguments(&[hash, "--"]).text().await?);
                }
                changes => {
                    listing.changes = changes?;
                    listing.message = Some(message.clone());
                }
            },
        }
        listing.changes.sort_by(|a, b| a.path.cmp(&b.path));
        // After `git rm --cached`, a file is both deleted and untracked.
        listing.changes.dedup_by(|a, b| a.path == b.path);
        Ok(listing)
    }
}

impl Commit {
    async fn read(at: &Repository, revision: &str) -> Result<Self> {
        let unknown = || {
            Error::failed(format!(
                "{revision} is not a commit; name a branch, tag or hash"
            ))
        };
        if revision.starts_with('-') {
            return Err(unknown());
        }
        let output = at
            .git(DESCRIBE)
            .arguments(&[revision, "--"])
            .output()
            .await?;
        let text = String::from_utf8_lossy(&output.stdout);
        let fields = Vec::from_iter(text.splitn(5, '\n'));
        let [hash, parents, subject, byline, description] = fields[..] else {
            return Err(unknown());
        };
        let empty = EMPTY_TREES.into_iter().find(|it| it.len() == hash.len());
        let parent = parents.split_whitespace().next().or(empty);
        Ok(Self {
            hash: hash.into(),
            parent: parent.ok_or_else(unknown)?.into(),
            subject: subject.into(),
            byline: byline.into(),
            description: description.into(),
        })
    }
}

/// Asks what to review. Returns a range for [`Source::parse`].
pub async fn choose(call: &Call, at: &Repository) -> Result<Option<String>> {
    let is_clean = at.status().await?.items.is_empty();
    let branches = at.git(BRANCHES).text().await?;
    // These fail before the first commit.
    let ahead = at.git(BRANCHES).arguments(&["--contains=HEAD"]);
    let ahead = ahead.text().await.unwrap_or_default();
    let behind = at.git(BRANCHES).arguments(&["--merged=HEAD"]);
    let behind = behind.text().await.unwrap_or_default();
    let [ahead, behind] = [&ahead, &behind].map(|listed| BTreeSet::from_iter(others(listed)));

    let mut ranges = Vec::new();
    let mut empty = Vec::new();
    let mut add = |label: String, range: String, is_empty: bool| match is_empty {
        true => empty.push((format!("{label} (no changes)"), range)),
        false => ranges.push((label, range)),
    };
    add("Uncommitted changes".into(), "HEAD".into(), is_clean);
    for branch in others(&branches) {
        let label = format!("This branch against {branch}");
        add(
            label,
            format!("{branch}..."),
            is_clean && ahead.contains(branch),
        );
        let label = format!("Branch {branch}");
        add(label, format!("HEAD...{branch}"), behind.contains(branch));
    }
    let any = ("Any revision or range".into(), String::new());
    ranges.insert(ranges.len().min(1), any);
    ranges.extend(empty);

    let items = Vec::from_iter(ranges.iter().map(|(label, range)| ask::item(label, range)));
    match ask::pick(call, "Review", &items)
        .await?
        .and_then(|it| ranges.get(it))
    {
        Some((_, range)) if range.is_empty() => {
            ask::text(call, "Revision, A..B or A...B", "").await
        }
        picked => Ok(picked.map(|(_, range)| range.clone())),
    }
}

/// Returns the branches that [`BRANCHES`] has listed, except the current one.
fn others(listed: &str) -> impl Iterator<Item = &str> {
    listed.lines().filter_map(|line| line.strip_prefix(' '))
}

async fn changes(at: &Repository, revisions: &[&str]) -> Result<Vec<Change>> {
    let list = at.git(LIST).arguments(revisions).arguments(&["--"]);
    Ok(Change::parse_all(&list.read().await?))
}

async fn section(at: &Repository, section: Section) -> Result<Vec<Change>> {
    Ok(at
        .status()
        .await?
        .section(section)
        .iter()
        .map(Change::of)
        .collect())
}

fn paths(changes: &[Change]) -> BTreeSet<Path> {
    changes.iter().map(|it| it.path.clone()).collect()
}
