//! `Git pull`.
//!
//! It fetches before it runs `git pull`, because the files at risk and the questions for the user
//! depend on the new commits.

use super::context::{Context, Outcome, Stop, fail};
use super::remotes::has_more;
use super::rewrite::LATER_COUNT_MAX;
use super::settings::{self, Settings};
use super::{branches, merges, signing, transfer, work_tree};
use crate::program::Program;
use crate::question;
use crate::refs::Commit;
use crate::{ask, risk};

/// With `pull.rebase=interactive`, git's steps are accepted as they are.
const PULL: &str = "-c sequence.editor=: pull --no-edit";

/// The user's choice, which overrides git's settings.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    Merge,
    Rebase,
}

pub async fn pull(ctx: Context<'_>, method: &str) -> Outcome {
    let method = match method {
        "" => None,
        "merge" => Some(Method::Merge),
        "rebase" => Some(Method::Rebase),
        _ => return fail("the argument must be merge or rebase"),
    };
    work_tree::check_no_operation(ctx.at).await?;
    let branch = branches::current(ctx).await?;
    let settings = Settings::read(ctx.at).await?;
    let remote = settings.of_branch(&branch, "remote");
    let Some((remote, _)) = remote.zip(settings.of_branch(&branch, "merge")) else {
        return fail(format!(
            "{branch} has no upstream branch; `Git push` publishes it"
        ));
    };
    work_tree::save(ctx, None).await?;
    let git = ctx.at.git("fetch --progress --").arguments(&[remote]);
    transfer::run(ctx, "pulling", git).await?.success()?;
    match integrate(ctx, &settings, &branch, method).await {
        // A question is also cancelled if the user has gone on typing.
        Err(Stop::Cancelled) => Ok("only fetched; pull again to finish".into()),
        outcome => outcome,
    }
}

/// Runs `git pull`, unless the fetch has shown that it has nothing to do.
async fn integrate(
    ctx: Context<'_>,
    settings: &Settings,
    branch: &str,
    mut method: Option<Method>,
) -> Outcome {
    let Some(fetched) = fetched(ctx).await? else {
        return fail(format!(
            "the branch that {branch} follows was not fetched; it may be gone"
        ));
    };
    let head = Commit::find(&ctx.at.root, "HEAD").await.ok();
    let is_behind = head.is_none() || has_more(ctx, &fetched, "HEAD").await?;
    let is_ahead = head.is_some() && has_more(ctx, "HEAD", &fetched).await?;

    let forward = settings.value("pull.ff");
    let rebase = (settings.of_branch(branch, "rebase")).or(settings.value("pull.rebase"));
    if is_ahead && is_behind && method.is_none() && rebase.or(forward).is_none() {
        method = Some(ask_method(ctx, branch).await?);
    }
    let rebases = is_ahead
        && match method {
            Some(method) => method == Method::Rebase,
            None => rebase.is_some_and(settings::is_on) && forward != Some("only"),
        };

    // Even without new commits, a rebase flattens merges and drops what the upstream has dropped.
    if !is_behind && !rebases && !settings.is_on("submodule.recurse") {
        return Ok(format!("{branch} is up to date"));
    }
    if branches::current(ctx).await? != branch {
        return fail(format!(
            "{branch} is no longer checked out, so it was only fetched"
        ));
    }

    let forward = forward.or(settings.value("merge.ff"));
    let can_commit = is_ahead || forward.is_some_and(|value| !settings::is_on(value));
    if can_commit {
        signing::prepare(ctx.call, ctx.at).await?;
    }

    let option = method.map(|method| match method {
        Method::Merge => "--no-rebase",
        Method::Rebase => "--rebase",
    });
    let git = ctx.at.hooked(PULL).arguments(option.as_slice());
    if rebases {
        let keeps_merges = method.is_none() && matches!(rebase, Some("merges" | "m"));
        run_rebasing(ctx, git, &fetched, keeps_merges).await?;
    } else {
        let risk = risk::of_commits(ctx.at, &[&fetched]).await?;
        work_tree::change(ctx, "pulling", risk, git).await?;
    }
    Ok(format!("pulled {branch}"))
}

/// Returns the commit that the fetch has marked for merging. A single-branch clone has no other
/// record of it.
async fn fetched(ctx: Context<'_>) -> Outcome<Option<String>> {
    let path = ctx.at.git("rev-parse --git-path FETCH_HEAD").text().await?;
    let first = Program::new(&["head", "-n1", "--", &path], &ctx.at.root);
    let first = first.text().await?;
    Ok(first.split_once("\t\t").map(|(hash, _)| hash.into()))
}

/// Asks before the pull loses a merge, and warns if it drops commits that the upstream has dropped.
async fn run_rebasing(
    ctx: Context<'_>,
    git: Program,
    fetched: &str,
    keeps_merges: bool,
) -> Outcome<()> {
    let root = &ctx.at.root;
    let fork = ctx.at.git("merge-base --fork-point @{upstream}").text();
    let fork = fork.await.unwrap_or(fetched.into());
    let dropped = Commit::list(root, &format!("{fetched}..{fork}"), LATER_COUNT_MAX).await?;

    let unpulled = format!("{fetched}..HEAD");
    let mut own = Commit::list(root, &unpulled, LATER_COUNT_MAX).await?;
    own.retain(|commit| !dropped.contains(commit));
    merges::ask_to_rebase(ctx, &own, keeps_merges).await?;

    let risk = risk::of_replay(ctx.at, fetched, &unpulled).await?;
    let outcome = work_tree::change(ctx, "pulling", risk, git).await;
    if let (Ok(_) | Err(Stop::Conflicts), [newest, rest @ ..]) = (&outcome, &dropped[..]) {
        let more = match rest.len() {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        let warning = format!("a forced push has dropped {newest}{more}, and so has this branch");
        branches::offer_to_keep(ctx, &warning, &fork)?;
    }
    outcome.map(drop)
}

async fn ask_method(ctx: Context<'_>, branch: &str) -> Outcome<Method> {
    let problem = format!("{branch} and its upstream have diverged");
    if !ctx.call.is_interactive() {
        return fail(format!(
            "{problem}; run `Git pull merge` or `Git pull rebase`"
        ));
    }
    let items = [ask::item("Merge", ""), ask::item("Rebase", "")];
    let index = question::choose(ctx.call, &problem, &items).await?;
    Ok([Method::Merge, Method::Rebase][index.ok_or(Stop::Cancelled)?])
}
