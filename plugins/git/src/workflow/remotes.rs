//! Fetches, pulls and pushes.

use std::collections::BTreeSet;

use super::context::{Context, Outcome, Stop, fail};
use super::settings::{self, Settings};
use super::{branches, transfer, work_tree};
use crate::refs::{self, Branch, Commit};
use crate::{ask, risk};

/// The most commits that the question before a forced push counts.
const DROPPED_COUNT_MAX: usize = 1000;

/// Where the current branch is pushed.
struct Destination {
    branch: Branch,
    remote: String,
    /// The full name of the branch in the remote.
    full_name: String,
    /// That branch as of the last fetch or push.
    known: Option<Branch>,
    /// Whether git knows the destination without being told.
    is_configured: bool,
}

pub async fn fetch(ctx: Context<'_>, remote: &str) -> Outcome {
    let remotes = remotes(ctx, remote).await?;
    let git = ctx.at.git("fetch --progress");
    let git = match remote {
        "" => git.arguments(&["--all"]),
        remote => git.arguments(&["--", remote]),
    };
    transfer::run(ctx, "fetching", git).await?;
    Ok(format!("fetched {}", remotes.join(", ")))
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
    transfer::run(ctx, "pulling", git).await?;
    match integrate(ctx, &settings, &branch, rebase).await {
        // A question is also cancelled if the user has gone on typing.
        Err(Stop::Cancelled) => Ok("only fetched; pull again to finish".into()),
        outcome => outcome,
    }
}

pub async fn push(ctx: Context<'_>, remote: &str) -> Outcome {
    let to = Destination::find(ctx, remote).await?;
    if let Some(known) = to.known.as_ref().filter(|_| ctx.call.is_interactive())
        && has_more(ctx, &known.hash, "HEAD").await?
        && has_more(ctx, "HEAD", &known.hash).await?
    {
        return force(ctx, &to, "").await;
    }
    let git = ctx.at.git("push --progress");
    let git = match to.is_configured {
        true => git.arguments(&["--", &to.remote]),
        false => git.arguments(&["--set-upstream", "--", &to.remote, &to.branch.full_name]),
    };
    transfer::run(ctx, "pushing", git).await?;
    Ok(format!("pushed {} to {}", to.branch.name(), to.remote))
}

pub async fn force_push(ctx: Context<'_>, expected: &str) -> Outcome {
    force(ctx, &Destination::find(ctx, "").await?, expected).await
}

/// The lease names the commit that the user was shown or has named. A bare `--force-with-lease`
/// would also accept whatever a fetch has brought in since.
async fn force(ctx: Context<'_>, to: &Destination, expected: &str) -> Outcome {
    let root = &ctx.at.root;
    let name = format!("{}/{}", to.remote, refs::short_name(&to.full_name));
    let old = match (expected, &to.known) {
        ("", None) => {
            return fail(format!(
                "{name} is not known; run `Git fetch` or `Git push`"
            ));
        }
        ("", Some(known)) => known.hash.clone(),
        (revision, _) => Commit::find(root, revision).await?.hash,
    };
    let new = &to.branch.hash;
    if ctx.call.is_interactive() {
        let dropped = Commit::list(root, &format!("{new}..{old}"), DROPPED_COUNT_MAX).await?;
        let authors = BTreeSet::from_iter(dropped.iter().map(|it| it.author.as_str()));
        let authors = Vec::from_iter(authors).join(", ");
        let loss = match dropped.len() {
            0 => "drops no commit".into(),
            1 => format!("drops 1 commit by {authors}"),
            count => format!("drops {count} commits by {authors}"),
        };
        let question = format!("Overwrite {name} at {old:.7}?");
        ctx.warn(&question, ask::item("Force the push", &loss))
            .await?;
    } else if expected.is_empty() {
        return fail(format!(
            "name the commit to overwrite; {name} was at {old:.7}"
        ));
    }
    let lease = format!("--force-with-lease={}:{old}", to.full_name);
    let refspec = format!("{new}:{}", to.full_name);
    let git = ctx.at.git("push --progress");
    let git = git.arguments(&[&lease, "--", &to.remote, &refspec]);
    transfer::run(ctx, "pushing", git).await?;
    Ok(format!("overwrote {name}, which was at {old:.7}"))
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
    // If the remote no longer has the branch, FETCH_HEAD starts with another one.
    let hashes = refs::resolve(&ctx.at.root, "HEAD\nFETCH_HEAD\n").await?;
    let [head, fetched] = hashes.try_into().unwrap_or_default();
    let upstream = Commit::find(&ctx.at.root, "@{upstream}").await.ok();
    let Some(fetched) = fetched.filter(|hash| upstream.is_some_and(|it| it.hash == *hash)) else {
        return fail(format!(
            "the branch that {branch} follows was not fetched; it may be gone"
        ));
    };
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
    let command = match (rebase.filter(|it| settings::is_on(it)), forward) {
        (_, Some("only")) => "merge --no-edit --ff-only FETCH_HEAD",
        (Some(_), _) if !is_ahead => "merge --no-edit --ff-only FETCH_HEAD",
        (Some("merges" | "m"), _) => "rebase --fork-point --rebase-merges",
        (Some(_), _) => "rebase --fork-point",
        (None, Some(it)) if settings::is_on(it) => "merge --no-edit --ff FETCH_HEAD",
        (None, Some(_)) => "merge --no-edit --no-ff FETCH_HEAD",
        (None, None) => "merge --no-edit -- FETCH_HEAD",
    };
    if branches::current(ctx).await? != branch {
        return fail(format!(
            "{branch} is no longer checked out, so it was only fetched"
        ));
    }
    let risk = match command.starts_with("rebase") {
        true => risk::of_replay(ctx.at, &fetched, &format!("{fetched}..HEAD")).await?,
        false => risk::of_commits(ctx.at, &[&fetched]).await?,
    };
    work_tree::change(ctx, "pulling", risk, ctx.at.git(command)).await?;
    Ok(format!("pulled {branch}"))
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
    let index = ask::pick(ctx.call, &problem, &items).await?;
    Ok(["false", "true"][index.ok_or(Stop::Cancelled)?])
}

impl Destination {
    async fn find(ctx: Context<'_>, remote: &str) -> Outcome<Self> {
        let name = branches::current(ctx).await?;
        let settings = Settings::read(ctx.at).await?;
        let branches = Branch::list(&ctx.at.root, &[]).await?;
        let find = |name: &str| branches.iter().find(|it| it.full_name == name).cloned();
        let Some(branch) = find(&format!("refs/heads/{name}")) else {
            return fail(format!("{name} has no commits yet"));
        };
        let followed = settings.of_branch(&name, "remote");
        let chosen = Some(remote).filter(|it| !it.is_empty());
        let chosen = chosen.or(settings.of_branch(&name, "pushremote"));
        let chosen = chosen.or(settings.value("remote.pushdefault")).or(followed);
        let mut remotes = remotes(ctx, remote).await?;
        let remote = match chosen {
            Some(remote) => remote.into(),
            None if remotes.len() == 1 => remotes.remove(0),
            None => {
                ctx.pick("Push to", "", remotes, |it| ask::item(it, ""))
                    .await?
            }
        };
        let upstream = settings.of_branch(&name, "merge");
        let has_refspec = settings.value(&format!("remote.{remote}.push")).is_some();
        let is_configured = upstream.is_some() || has_refspec;
        // A branch that was started from origin/main follows it, but must not overwrite it.
        let allows_other_name = matches!(settings.value("push.default"), Some("upstream"));
        let upstream = upstream.filter(|it| allows_other_name || *it == branch.full_name);
        let (full_name, known) = match upstream.filter(|_| followed == Some(&remote)) {
            Some(upstream) => (upstream, branch.upstream.clone()),
            None => (&*branch.full_name, format!("refs/remotes/{remote}/{name}")),
        };
        Ok(Self {
            full_name: full_name.into(),
            known: find(&known).filter(|_| !has_refspec),
            branch,
            remote,
            is_configured,
        })
    }
}

/// Returns all remotes, or the one with a name. Git would also take a URL for that.
async fn remotes(ctx: Context<'_>, name: &str) -> Outcome<Vec<String>> {
    let all = ctx.at.git("remote").text().await?;
    let found = all.lines().filter(|it| name.is_empty() || *it == name);
    match Vec::from_iter(found.map(String::from)) {
        found if !found.is_empty() => Ok(found),
        _ if name.is_empty() => fail("there is no remote; `git remote add` adds one"),
        _ => fail(format!(
            "there is no remote {name}; `git remote` lists them"
        )),
    }
}

/// Returns whether a revision has commits that another lacks.
async fn has_more(ctx: Context<'_>, revision: &str, other: &str) -> Outcome<bool> {
    let more = Commit::list(&ctx.at.root, &format!("{other}..{revision}"), 1).await?;
    Ok(!more.is_empty())
}
