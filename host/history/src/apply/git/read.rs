//! Reads a repository. None of these commands looks at the work tree, applies a filter or checks a
//! signature, so none runs a program that the project names.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use crate::apply::host::Git;
use crate::error::Result;
use crate::model::paths::PathSet;
use crate::model::repository::{GitState, GitStop, IndexEntry, IndexPairs, IndexStage, Stash, Tip};
use crate::names::name_of_bytes;
use crate::plan::transition::Transition;

/// The refs, files and directories in which git keeps a command that has stopped.
const STOP_REFS: [&str; 5] = [
    "CHERRY_PICK_HEAD",
    "REVERT_HEAD",
    "REBASE_HEAD",
    "MERGE_AUTOSTASH",
    "AUTO_MERGE",
];
pub(super) const STOP_FILES: [&str; 6] = [
    "MERGE_HEAD",
    "MERGE_MODE",
    "MERGE_MSG",
    "sequencer",
    "rebase-merge",
    "rebase-apply",
];
const REF_FORMAT: &str =
    "--format=%(refname)%00%(objectname)%00%(upstream)%00%(symref)%00%(worktreepath)";
const STASH_REF: &str = "refs/stash";
/// Lists paths with their modes and objects, whatever the configuration says.
const RAW_DIFF: [&str; 4] = ["--raw", "-z", "--no-renames", "--ignore-submodules=none"];
/// The empty file's object, with SHA-1 and with SHA-256.
const EMPTY_OBJECTS: [&str; 2] = [
    "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391",
    "473a0f4c3be8a93681a267e3b1e9a7dcda1185436fe141f7749120a303721813",
];

/// The whole index.
#[derive(Default)]
pub(crate) struct IndexList {
    pub(crate) entries: BTreeMap<String, IndexEntry>,
    /// The letters of `git ls-files -v`, which show the flags of an entry.
    pub(super) tags: BTreeMap<String, u8>,
}

/// Like [`state`], but runs git only if its files have changed since the previous call.
pub(crate) fn remembered_state(git: &dyn Git, now_ms: u64) -> Result<GitState> {
    // A tool changes files in a row, and each change takes two snapshots.
    static LAST: Mutex<Option<([u8; 32], GitState)>> = Mutex::new(None);
    let last = || LAST.lock().unwrap_or_else(PoisonError::into_inner);

    // This comes first, so that a change while git runs makes the next fingerprint differ.
    let Some(fingerprint) = git.fingerprint(now_ms) else {
        return state(git);
    };
    if let Some((known, state)) = &*last()
        && *known == fingerprint
    {
        return Ok(state.clone());
    }

    let state = state(git)?;
    *last() = Some((fingerprint, state.clone()));
    Ok(state)
}

pub(crate) fn state(git: &dyn Git) -> Result<GitState> {
    let names = Vec::from_iter(["HEAD"].into_iter().chain(STOP_REFS));
    let mut objects = resolve(git, &names)?.into_iter();
    let commit = objects.next().flatten();

    let head = match (text(git, &["symbolic-ref", "--quiet", "HEAD"]), &commit) {
        (Ok(branch), _) => branch,
        (Err(_), Some(commit)) => commit.clone(),
        (Err(error), None) => return Err(error),
    };

    let mut refs = refs(git, &head)?;
    let stashes = match refs.remove(STASH_REF) {
        Some(_) => stashes(git)?,
        None => Vec::new(),
    };

    let stop_refs = STOP_REFS.into_iter().zip(objects);
    let stop_refs = stop_refs.filter_map(|(name, object)| Some((name.into(), object?)));
    Ok(GitState {
        staged: staged(git, commit.as_deref())?,
        stop: stop(git, stop_refs.collect())?,
        head,
        commit,
        refs,
        stashes,
    })
}

pub(crate) fn transition(git: &dyn Git, ends: [&GitState; 2]) -> Result<Transition> {
    let mut committed = IndexPairs::new();
    if ends[0].commit != ends[1].commit {
        let old = tree_of(git, ends[0].commit.as_deref())?;
        let new = tree_of(git, ends[1].commit.as_deref())?;
        committed = differences(git, &["diff-tree", "-r"], &[&old, &new])?;
    }
    Ok(Transition::between(ends, committed))
}

/// With `--unmerged` as the option, lists only the conflicts.
pub(crate) fn index(git: &dyn Git, option: &str) -> Result<IndexList> {
    let output = git.run(&["ls-files", option, "-v", "-z"], b"")?;

    let mut list = IndexList::default();
    for record in output.split(|byte| *byte == 0) {
        let [tag, b' ', rest @ ..] = record else {
            continue;
        };
        let Some(tab) = rest.iter().position(|byte| *byte == b'\t') else {
            continue;
        };
        if let Some(stage) = IndexStage::parse(&String::from_utf8_lossy(&rest[..tab])) {
            let path = name_of_bytes(&rest[tab + 1..]);
            list.tags.insert(path.clone(), *tag);
            list.entries.entry(path).or_default().push(stage);
        }
    }
    Ok(list)
}

/// Returns the object for each name that has one.
pub(super) fn resolve(git: &dyn Git, names: &[impl AsRef<str>]) -> Result<Vec<Option<String>>> {
    let input = String::from_iter(names.iter().flat_map(|name| [name.as_ref(), "\n"]));
    let output = git.run(
        &["cat-file", "--batch-check=%(objectname)"],
        input.as_bytes(),
    )?;

    // The answer for a missing one has a second word.
    let object = |line: &str| (!line.contains(' ')).then(|| line.to_owned());
    Ok(String::from_utf8_lossy(&output)
        .lines()
        .map(object)
        .collect())
}

pub(super) fn stashes(git: &dyn Git) -> Result<Vec<Stash>> {
    let arguments = [
        "log",
        "--walk-reflogs",
        "--no-show-signature",
        "--format=%H %gs",
        "--ignore-missing",
        STASH_REF,
        "--",
    ];
    let parse = |line: &str| {
        let (hash, subject) = line.split_once(' ')?;
        Some(Stash {
            hash: hash.into(),
            subject: subject.into(),
        })
    };
    Ok(text(git, &arguments)?.lines().filter_map(parse).collect())
}

/// Returns a command's output without its last line break.
pub(super) fn text(git: &dyn Git, arguments: &[&str]) -> Result<String> {
    let output = git.run(arguments, b"")?;
    Ok(name_of_bytes(output.strip_suffix(b"\n").unwrap_or(&output)))
}

/// Returns the commit, or else the empty tree.
pub(super) fn tree_of(git: &dyn Git, commit: Option<&str>) -> Result<String> {
    match commit {
        Some(commit) => Ok(commit.into()),
        None => text(git, &["hash-object", "-ttree", "--stdin"]),
    }
}

fn refs(git: &dyn Git, head: &str) -> Result<BTreeMap<String, Tip>> {
    let patterns = ["refs/heads", "refs/tags", "refs/notes", STASH_REF];
    let output = text(
        git,
        &[&["for-each-ref", REF_FORMAT], &patterns[..]].concat(),
    )?;

    let mut refs = BTreeMap::new();
    for line in output.lines() {
        // A symbolic ref follows its target.
        if let [name, object, upstream, "", work_tree] = Vec::from_iter(line.split('\0'))[..] {
            let tip = Tip {
                object: object.into(),
                upstream: upstream.into(),
                is_elsewhere: !work_tree.is_empty() && name != head,
            };
            refs.insert(name.into(), tip);
        }
    }
    Ok(refs)
}

fn staged(git: &dyn Git, commit: Option<&str>) -> Result<IndexPairs> {
    let tree = tree_of(git, commit)?;
    let mut pairs = differences(git, &["diff-index", "--cached"], &[&tree])?;

    // Git lists a file that is only intended like an empty one, unless it is told to hide it.
    let is_empty_file = |entry: &IndexEntry| {
        let mut stages = entry.stages().iter();
        stages.any(|stage| EMPTY_OBJECTS.contains(&stage.object.as_str()))
    };
    if pairs.values().any(|[_, staged]| is_empty_file(staged)) {
        let command = ["diff-index", "--cached", "--ita-invisible-in-index"];
        let real = differences(git, &command, &[&tree])?;
        for (path, [_, staged]) in &mut pairs {
            let is_real = real.get(path).is_some_and(|[_, entry]| entry == staged);
            if is_empty_file(staged) && !is_real {
                *staged = IndexEntry::Intended;
            }
        }
    }

    // It lists a conflict like a removal.
    if pairs
        .values()
        .any(|[_, staged]| *staged == IndexEntry::Absent)
    {
        for (path, conflict) in index(git, "--unmerged")?.entries {
            pairs.entry(path).or_default()[1] = conflict;
        }
    }
    Ok(pairs)
}

fn differences(git: &dyn Git, command: &[&str], trees: &[&str]) -> Result<IndexPairs> {
    let output = git.run(&[command, &RAW_DIFF, trees, &["--"]].concat(), b"")?;
    let fields = Vec::from_iter(output.split(|byte| *byte == 0));

    let parse = |record: &[&[u8]]| {
        let header = str::from_utf8(record[0]).ok()?.strip_prefix(':')?;
        let [old_mode, new_mode, old, new, _] = Vec::from_iter(header.split(' '))[..] else {
            return None;
        };
        let entry = |mode, object| {
            Some(IndexEntry::merged(
                u32::from_str_radix(mode, 8).ok()?,
                object,
            ))
        };
        Some((
            name_of_bytes(record[1]),
            [entry(old_mode, old)?, entry(new_mode, new)?],
        ))
    };
    Ok(fields
        .as_chunks::<2>()
        .0
        .iter()
        .filter_map(|pair| parse(pair))
        .collect())
}

fn stop(git: &dyn Git, refs: BTreeMap<String, String>) -> Result<Option<GitStop>> {
    let mut files = git.read_files(&STOP_FILES)?;
    // It has the contents of files, which the settings may exclude, and git does not need it.
    files.remove("rebase-merge/patch");

    let line = |name: &str| {
        let bytes = files.get(name)?.as_deref()?;
        Some(String::from_utf8_lossy(bytes).trim().to_owned())
    };
    let todo = line("sequencer/todo").unwrap_or_default();
    let picked = refs.get("CHERRY_PICK_HEAD").or(refs.get("REVERT_HEAD"));

    let (command, place) = if let Some(branch) = line("rebase-merge/head-name") {
        let onto = line("rebase-merge/onto").unwrap_or_default();
        let number = line("rebase-merge/msgnum").unwrap_or_default();
        ("rebase", format!("{branch} {onto} {number}"))
    } else if let Some(number) = line("rebase-apply/next") {
        let is_rebase = files.contains_key("rebase-apply/head-name");
        (if is_rebase { "rebase" } else { "am" }, number)
    } else if let Some(heads) = line("MERGE_HEAD") {
        ("merge", heads)
    } else if refs.contains_key("REVERT_HEAD") || todo.starts_with("revert") {
        ("revert", picked.cloned().unwrap_or(todo))
    } else if picked.is_some() || todo.starts_with("pick") {
        ("cherry-pick", picked.cloned().unwrap_or(todo))
    } else {
        return Ok(None);
    };

    let autostash = line("rebase-merge/autostash")
        .or_else(|| line("rebase-apply/autostash"))
        .or_else(|| refs.get("MERGE_AUTOSTASH").cloned());

    // This kind of stop consists of patches, so it is not kept for the same reason.
    let has_patches = files.contains_key("rebase-apply/next");
    let files = files.into_iter().map(|(name, bytes)| Some((name, bytes?)));
    Ok(Some(GitStop {
        command: command.into(),
        place: Some(place),
        refs,
        files: if has_patches { None } else { files.collect() },
        autostash,
    }))
}

/// Returns the paths in the index.
pub(crate) fn tracked(git: &dyn Git) -> Result<PathSet> {
    let names = name_of_bytes(&git.run(&["ls-files", "-z"], b"")?);
    Ok(PathSet::of(names.split_terminator('\0')))
}
