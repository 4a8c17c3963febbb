//! `Git undo`: apex restores the files, and this the rest. It never changes a remote.

use apex_sdk::answers::{self, Operation, OperationKind, OperationState, Remark};
use apex_sdk::timeline::{self, Period, Plan, Reversal};
use apex_sdk::{Error, Result};

use super::context::{Context, Outcome, fail};
use super::removal::{self, Removal};
use super::step::{self, Step};
use super::{undone, work_tree};
use crate::path::Path;
use crate::recording::{self, Record, UNDO};
use crate::refs::{self, short_name};
use crate::repository::Repository;
use crate::running::{self, change};
use crate::state::{self, Entries, INTENDED, Stash, State};
use crate::{flags, tasks};

/// The operations to take back.
struct Chosen {
    period: Period,
    title: String,
    /// Oldest first.
    records: Vec<Record>,
}

/// Returns the repository that apex names at the end of `undo ID WORD DIRECTORY`.
pub fn repository_in(line: &str) -> Option<Repository> {
    let root = line.strip_prefix("undo ")?.splitn(3, ' ').nth(2)?;
    Some(Repository { root: root.into() })
}

pub async fn run(ctx: Context<'_>, argument: &str) -> Outcome {
    let mut words = argument.split(' ');
    let (id, manner) = (
        words.next().unwrap_or_default(),
        words.next().unwrap_or("alone"),
    );
    if !["alone", "force", "since"].contains(&manner)
        || !id.is_empty() && id.parse::<u64>().is_err()
    {
        return fail("Git undo takes an id from `History timeline`, and `force` or `since`");
    }
    ctx.lock()?;
    let at = ctx.at;
    let now = State::read(&at.root).await?;
    let is_forced = manner != "alone";
    let mut chosen = choose(&at.root, id.parse().ok(), manner == "since").await?;
    if manner != "since" {
        removal::check_one_operation(&chosen.records)?;
    }
    for record in &mut chosen.records {
        finish(record, &now, manner == "force")?;
    }

    let mut step = combine(at, &chosen.records, manner == "since").await?;
    let paths = Vec::from_iter(step.index.keys().map(|it| Path::parse(it)));
    let index = state::read_index(&at.root, &Vec::from_iter(&paths)).await?;
    step.adjust(&now, &index, is_forced)?;
    check_objects(at, &step).await?;
    let removal = Removal::find(&at.root, &step, &chosen.records).await?;

    let mut reversal = Reversal {
        period: chosen.period,
        paths: Vec::new(),
        on_conflict: if manner == "force" {
            Reversal::OVERWRITE
        } else {
            Reversal::REFUSE
        },
        trial: true,
        plan: Plan {
            command: UNDO.into(),
            ..Plan::new(&at.root, &format!("took back {}", chosen.title))
        },
    };
    tasks::finished(timeline::take_back(&reversal)?).await?;
    removal.confirm(ctx, &chosen.records, &now).await?;

    restore(at, &step, &now).await?;
    reversal.trial = false;
    let restore_files = async {
        reversal.plan.note = note_of(at, &step, now).await?;
        tasks::answer(timeline::take_back(&reversal)?, answers::taken_back).await
    };
    let done = match restore_files.await {
        Ok(done) => done,
        Err(error) => {
            restore_refs_and_index(at, &step.reversed()).await?;
            return Err(error.into());
        }
    };
    let Some(done) = done else {
        return fail(format!(
            "nothing of {} is left to take back; `History timeline` has the files of each step",
            chosen.title
        ));
    };

    if let Some(commit) = removal.uncommitted(&chosen.records) {
        undone::store(at, commit);
    }
    conclude(at, &step, &removal, &done).await
}

/// Cleans up once the files are back, and returns the report.
async fn conclude(at: &Repository, step: &Step, removal: &Removal, done: &Operation) -> Outcome {
    tidy(at, step, done.problems.is_empty()).await?;
    let has_kept_stash = drop_new_stashes(at, step, &done.problems).await?;
    work_tree::reload(at).await;

    let lines = |all: &[Remark], fate: &str| {
        String::from_iter(
            all.iter()
                .map(|it| format!("; {} {fate}: {}", it.path, it.reason)),
        )
    };
    let report = removal.describe(&done.summary)
        + &lines(&done.problems, "was not restored")
        + &lines(&done.kept, "was kept");
    if done.problems.is_empty() {
        Ok(report)
    } else if has_kept_stash {
        fail(format!(
            "{report}; the stash was kept, because it has a copy"
        ))
    } else {
        fail(report)
    }
}

/// Without an id, chooses the last operation that has done more than staging.
async fn choose(root: &str, id: Option<u64>, is_since: bool) -> Outcome<Chosen> {
    let all = tasks::answer(timeline::operations(root)?, answers::operations).await?;
    let is_last = |it: &Operation| {
        let is_staging = it.summary.starts_with("stage ") || it.summary.starts_with("unstage ");
        let is_undone = it.state.contains(OperationState::UNDONE);
        is_own(it) && it.kind != OperationKind::Undo && !is_undone && !is_staging
    };
    let Some(index) = all
        .iter()
        .position(|it| id.map_or_else(|| is_last(it), |id| id == it.id))
    else {
        return fail("the timeline has no such operation of git; see `History timeline`");
    };
    let own = |operation: &&Operation| is_own(operation);
    let mut records = Vec::new();
    if is_since {
        for operation in all[..=index].iter().rev().filter(own) {
            records.extend(note(root, operation.id).await?);
        }
        let title = format!("everything since \"{}\"", all[index].summary);
        return Ok(Chosen {
            period: Period::Since(all[index].id),
            title,
            records,
        });
    } else if !is_own(&all[index]) {
        return fail("that is no operation of git; use `History undo`");
    }
    // Git cannot return to the middle of a rebase, so its steps are taken back together.
    let (mut ids, mut title) = (Vec::new(), String::new());
    for operation in all[index..].iter().filter(own) {
        let note = note(root, operation.id).await?;
        let states = note.iter().find_map(|it| match it {
            Record::States(states) => Some(states.each_ref().map(|it| it.operation.clone())),
            _ => None,
        });
        let is_start = match states {
            Some([before, after]) => before.is_none() || ids.is_empty() && before == after,
            None => ids.is_empty(),
        };
        records.splice(..0, note);
        ids.push(operation.id);
        title = format!("\"{}\"", operation.summary);
        if is_start {
            break;
        }
    }
    Ok(Chosen {
        period: Period::Operations(ids),
        title,
        records,
    })
}

fn is_own(operation: &Operation) -> bool {
    operation.command.as_deref() == Some(UNDO)
}

async fn note(root: &str, id: u64) -> Result<Vec<Record>> {
    match tasks::finished(timeline::note(root, id)?)
        .await?
        .output
        .as_str()
    {
        "" => Ok(Vec::new()),
        note => serde_json::from_str(note).map_err(|why| {
            Error::failed(format!(
                "the record of operation {id} cannot be read: {why}"
            ))
        }),
    }
}

/// Lets an interrupted operation end at the present.
fn finish(record: &mut Record, now: &State, is_forced: bool) -> Outcome<()> {
    match record {
        Record::Unrecorded => {
            fail("the files of that operation were not recorded; use `git reflog`")
        }
        Record::Begun(before)
            if !is_forced && (&before.head, &before.branches) != (&now.head, &now.branches) =>
        {
            fail(
                "that operation was interrupted, and anything may have moved the branches since; \
                 `History undo!` takes back all of that",
            )
        }
        Record::Begun(before) => {
            *record = Record::States(Box::new([(**before).clone(), now.clone()]));
            Ok(())
        }
        _ => Ok(()),
    }
}

/// Git would put an object that it has pruned into the index, and then refuse to commit.
async fn check_objects(at: &Repository, step: &Step) -> Outcome<()> {
    let wanted = Vec::from_iter(step.old_objects());
    let names = String::from_iter(wanted.iter().map(|(_, object)| format!("{object}\n")));
    let found = refs::resolve(&at.root, &names).await?;
    match wanted.iter().zip(found).find(|(_, it)| it.is_none()) {
        Some(((path, _), _)) => fail(format!(
            "git has pruned the staged version of {path}, so nothing was undone; see its history"
        )),
        None => Ok(()),
    }
}

/// Describes the undoing itself, including the part that follows the files.
async fn note_of(at: &Repository, step: &Step, before: State) -> Result<String> {
    if step.is_empty() {
        return Ok(String::new());
    }
    let mut after = State::read(&at.root).await?;
    if let Some([operation, _]) = &step.operation {
        after.operation.clone_from(operation);
    }
    after
        .stashes
        .retain(|it| !step.new_stashes().any(|new| new == it));
    let announce = |path: &String| (path.clone(), [Vec::new(), vec![INTENDED.into()]]);
    after.staged.extend(step.intended().map(announce));
    Ok(recording::encode(&[Record::between([before, after])]))
}

async fn combine(at: &Repository, records: &[Record], is_strict: bool) -> Result<Step> {
    let mut all = Step::default();
    for record in records {
        let step = match record {
            Record::States(states) => Step::between(states, committed(at, states).await?),
            Record::Index(index) => Step {
                index: index.clone(),
                ..Step::default()
            },
            Record::Begun(_) | Record::Unrecorded => continue,
        };
        all.then(step, is_strict)?;
    }
    Ok(all)
}

/// Returns the files that differ between the commits of two states.
pub async fn committed(at: &Repository, [before, after]: &[State; 2]) -> Result<Entries> {
    if before.commit == after.commit {
        return Ok(Entries::new());
    }
    let empty = empty_tree(at).await?;
    let trees = [before, after].map(|it| it.commit.as_deref().unwrap_or(&empty));
    let git = at.git(step::LIST_DIFFERENCES).arguments(&trees);
    Ok(step::parse_differences(&git.read().await?))
}

async fn empty_tree(at: &Repository) -> Result<String> {
    at.git("hash-object -t tree --stdin").text().await
}

/// Does everything that adds or moves. If that fails, the refs and the index are as they were.
async fn restore(at: &Repository, step: &Step, now: &State) -> Outcome<()> {
    let to_store = step
        .stashes
        .as_ref()
        .map(|it| step::stashes_to_store(it, &now.stashes));
    restore_refs_and_index(at, step).await?;
    for stash in to_store.unwrap_or_default() {
        let message = format!("--message={}", stash.subject);
        let mut result = change(at.git("stash store").arguments(&[&message, &stash.hash]))
            .await
            .map(drop);
        if result.is_ok() && now.stashes.contains(&stash) {
            result = drop_stash(at, &stash).await;
        }
        if let Err(error) = result {
            restore_refs_and_index(at, &step.reversed()).await?;
            return Err(error.into());
        }
    }
    Ok(())
}

async fn restore_refs_and_index(at: &Repository, step: &Step) -> Outcome<()> {
    write_index(at, step).await?;
    if let Err(stop) = write_refs(at, step).await {
        write_index(at, &step.reversed()).await?;
        return Err(stop);
    }
    Ok(())
}

/// Gives the index the entries that it had before a step.
pub async fn write_index(at: &Repository, step: &Step) -> Result {
    if step.index.is_empty() {
        return Ok(());
    }
    let input = step.index_info(empty_tree(at).await?.len());
    let paths = Vec::from_iter(step.index.keys().map(|it| Path::parse(it)));
    let names = Vec::from_iter(paths.iter().filter_map(Path::as_str));
    flags::keep(
        &at.root,
        &names,
        at.git("update-index -z --index-info").input(&input),
    )
    .await
}

/// The branches change in one transaction, and only if they are still where they were.
async fn write_refs(at: &Repository, step: &Step) -> Outcome<()> {
    let mut input = String::new();
    for (name, tips) in &step.branches {
        input += &match tips.each_ref().map(step::commit) {
            [Some(old), Some(new)] => format!("update {name} {old} {new}\n"),
            [Some(old), None] => format!("create {name} {old}\n"),
            [None, new] => format!("delete {name} {}\n", new.unwrap_or_default()),
        };
    }
    if !input.is_empty() {
        change(at.git("update-ref -m undo --stdin").input(input.as_bytes())).await?;
    }
    if let Some([head, _]) = &step.head {
        let git = match head.starts_with("refs/") {
            true => at.git("symbolic-ref -m undo HEAD"),
            false => at.git("update-ref -m undo --no-deref HEAD"),
        };
        change(git.arguments(&[head])).await?;
    }
    Ok(())
}

/// Does the rest, now that the files are back: all of them if `is_complete`.
async fn tidy(at: &Repository, step: &Step, is_complete: bool) -> Result {
    if let Some([None, Some((command, _))]) = &step.operation
        && let Some(stash) = work_tree::quit(at, command).await?
        && is_complete
    {
        drop_stash(at, &stash).await?;
    }
    for (name, tips) in &step.branches {
        // A branch works without its upstream, which may be gone.
        let name = short_name(name);
        match tips {
            [Some(old), None] if !old.upstream.is_empty() => {
                let option = format!("--set-upstream-to={}", old.upstream);
                change(at.git("branch").arguments(&[&option, "--", name]))
                    .await
                    .ok();
            }
            [None, Some(new)] if !new.upstream.is_empty() => {
                let section = format!("branch.{name}");
                change(at.git("config --remove-section").arguments(&[&section]))
                    .await
                    .ok();
            }
            _ => {}
        }
    }
    let paths = step
        .intended()
        .flat_map(|it| [Path::parse(it).0, vec![0]].concat());
    let paths = Vec::from_iter(paths);
    if !paths.is_empty() {
        let git = at.git(
            "--literal-pathspecs add --intent-to-add --pathspec-from-file=- --pathspec-file-nul",
        );
        change(git.input(&paths)).await.ok();
    }
    // This only saves later commands from reading the files again.
    running::run(at.git("update-index -q --unmerged --refresh"))
        .await
        .map(drop)
}

/// Returns whether one stays, because it has a file that has not come back.
async fn drop_new_stashes(at: &Repository, step: &Step, problems: &[Remark]) -> Result<bool> {
    let mut has_kept = false;
    for stash in step.new_stashes() {
        let Stash { hash, .. } = stash;
        let names = problems
            .iter()
            .map(|Remark { path, .. }| format!("{hash}:{path}\n{hash}^3:{path}\n"));
        match refs::resolve(&at.root, &String::from_iter(names))
            .await?
            .iter()
            .any(Option::is_some)
        {
            true => has_kept = true,
            false => drop_stash(at, stash).await?,
        }
    }
    Ok(has_kept)
}

/// Drops the oldest entry of a stash, if it has one.
async fn drop_stash(at: &Repository, stash: &Stash) -> Result {
    let Some(index) = Stash::list(&at.root)
        .await?
        .iter()
        .rposition(|it| it == stash)
    else {
        return Ok(());
    };
    change(
        at.git("stash drop")
            .arguments(&[&format!("refs/stash@{{{index}}}")]),
    )
    .await
    .map(drop)
}
