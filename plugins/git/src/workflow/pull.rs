//! `Git pull`.

use super::context::{Context, Outcome, Stop, fail};
use super::remotes::has_more;
use super::rewrite::LATER_COUNT_MAX;
use super::settings::{self, Settings};
use super::{branches, merges, transfer, work_tree};
use crate::program::Program;
use crate::question;
use crate::refs::Commit;
use crate::{ask, risk};

/// How the fetched commits get into the branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Method {
    /// With this option about fast-forwarding.
    Merge(&'static str),
    Rebase {
        keeps_merges: bool,
    },
}

/// Runs the two halves of `git pull` itself. The user can type during the first and cancel it,
/// which must not happen while files change.
pub async fn pull(ctx: Context<'_>, method: &str) -> Outcome {
    let rebase = match method {
        "" => None,
        "merge" => Some("false"),
        "rebase" => Some("true"),
        _ => return fail("the argument must be merge or rebase"),
    };
    work_tree::check_no_operation(ctx.at).await?;
    let branch = branches::current(ctx).await?;
    let settings = Settings::read(ctx.at).await?;
    let remote = settings.of_branch(&branch, "remote");
    let Some((remote, _)) = remote.zip(settings.of_branch(&branch, "merge")) else {
        return fail(format!(
            "{branch} follows no branch; `Git push` publishes it"
        ));
    };
    work_tree::save(ctx, None).await?;
    let git = ctx.at.git("fetch --progress --").arguments(&[remote]);
    transfer::run(ctx, "pulling", git).await?.success()?;
    match integrate(ctx, &settings, &branch, rebase).await {
        // A question is also cancelled if the user has gone on typing.
        Err(Stop::Cancelled) => Ok("only fetched; pull again to finish".into()),
        outcome => outcome,
    }
}

/// Merges or rebases onto what was fetched. `rebase` is a value of `pull.rebase` that overrides
/// the settings.
async fn integrate(
    ctx: Context<'_>,
    settings: &Settings,
    branch: &str,
    rebase: Option<&str>,
) -> Outcome {
    let forward = settings.value("pull.ff");
    let forward = forward.filter(|it| rebase.is_none() || *it != "only");
    let rebase = rebase.or(settings.of_branch(branch, "rebase"));
    let mut rebase = rebase.or(settings.value("pull.rebase"));
    let Some(fetched) = fetched(ctx).await? else {
        return fail(format!(
            "the branch that {branch} follows was not fetched; it may be gone"
        ));
    };
    let head = Commit::find(&ctx.at.root, "HEAD").await.ok();
    let is_behind = head.is_none() || has_more(ctx, &fetched, "HEAD").await?;
    let is_ahead = head.is_some() && has_more(ctx, "HEAD", &fetched).await?;
    // Even without new commits, a rebase flattens merges and drops what the upstream has dropped.
    let must_rebase = is_ahead && rebase.is_some_and(settings::is_on);
    if !is_behind && !must_rebase {
        return Ok(format!("{branch} is up to date"));
    }
    if is_ahead && rebase.or(forward).is_none() {
        rebase = Some(ask_method(ctx, branch).await?);
    }
    if branches::current(ctx).await? != branch {
        return fail(format!(
            "{branch} is no longer checked out, so it was only fetched"
        ));
    }
    match choose(rebase, forward, is_ahead) {
        Method::Merge(option) => {
            let git = ctx
                .at
                .hooked("merge --no-edit")
                .arguments(&[option, "FETCH_HEAD"]);
            let risk = risk::of_commits(ctx.at, &[&fetched]).await?;
            work_tree::change(ctx, "pulling", risk, git).await?;
        }
        Method::Rebase { keeps_merges } => rebase_onto(ctx, &fetched, keeps_merges).await?,
    }
    Ok(format!("pulled {branch}"))
}

/// Follows the values of `pull.rebase` and `pull.ff`.
fn choose(rebase: Option<&str>, forward: Option<&str>, is_ahead: bool) -> Method {
    match (rebase.filter(|it| settings::is_on(it)), forward) {
        (_, Some("only")) => Method::Merge("--ff-only"),
        (Some(_), _) if !is_ahead => Method::Merge("--ff-only"),
        (Some(kind), _) => Method::Rebase {
            keeps_merges: matches!(kind, "merges" | "m"),
        },
        (None, Some(it)) if settings::is_on(it) => Method::Merge("--ff"),
        (None, Some(_)) => Method::Merge("--no-ff"),
        // This leaves it to `merge.ff`.
        (None, None) => Method::Merge("--"),
    }
}

/// Returns the commit that the fetch has marked for merging. A single-branch clone has no other
/// record of it.
async fn fetched(ctx: Context<'_>) -> Outcome<Option<String>> {
    let path = ctx.at.git("rev-parse --git-path FETCH_HEAD").text().await?;
    let first = Program::new(&["head", "-n1", "--", &path], &ctx.at.root);
    let first = first.text().await?;
    Ok(first.split_once("\t\t").map(|(hash, _)| hash.into()))
}

/// As `git pull` does, leaves out the commits that the upstream once had, and has dropped since.
async fn rebase_onto(ctx: Context<'_>, fetched: &str, keeps_merges: bool) -> Outcome<()> {
    let fork = ctx.at.git("merge-base --fork-point @{upstream}");
    let fork = fork.output().await?.success().unwrap_or(fetched.into());
    let mut fork = String::from_utf8_lossy(&fork).trim().to_owned();
    // git skips the commits whose changes the upstream has, but only if it is given the upstream.
    if !has_more(ctx, &fork, fetched).await? {
        fork = fetched.into();
    }

    let own = Commit::list(&ctx.at.root, &format!("{fork}..HEAD"), LATER_COUNT_MAX).await?;
    merges::ask_to_rebase(ctx, &own, keeps_merges).await?;

    let mut git = ctx.at.hooked("rebase");
    if keeps_merges {
        git = git.arguments(&["--rebase-merges"]);
    }
    let risk = risk::of_replay(ctx.at, fetched, &format!("{fetched}..HEAD")).await?;
    let range = format!("{fetched}..{fork}");
    let dropped = Commit::list(&ctx.at.root, &range, LATER_COUNT_MAX).await?;
    let git = git.arguments(&["--onto", fetched, &fork]);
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

/// Returns a value for `pull.rebase`.
async fn ask_method(ctx: Context<'_>, branch: &str) -> Outcome<&'static str> {
    let problem = format!("{branch} and its upstream have diverged");
    if !ctx.call.is_interactive() {
        return fail(format!(
            "{problem}; run `Git pull merge` or `Git pull rebase`"
        ));
    }
    let items = [ask::item("Merge", ""), ask::item("Rebase", "")];
    let index = question::choose(ctx.call, &problem, &items).await?;
    Ok(["false", "true"][index.ok_or(Stop::Cancelled)?])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_settings_choose_as_in_git() {
        let rebase = |keeps_merges| Method::Rebase { keeps_merges };
        for (setting, forward, is_ahead, expected) in [
            (Some("true"), Some("only"), true, Method::Merge("--ff-only")),
            (
                Some("true"),
                Some("false"),
                false,
                Method::Merge("--ff-only"),
            ),
            (Some("true"), Some("false"), true, rebase(false)),
            (Some("merges"), None, true, rebase(true)),
            (Some("no"), Some("false"), false, Method::Merge("--no-ff")),
            (None, None, false, Method::Merge("--")),
        ] {
            assert_eq!(choose(setting, forward, is_ahead), expected);
        }
    }
}
