//! `Git push`, `Git publish` and `Git force-push`.

use std::collections::BTreeSet;

use apex_sdk::overlays::Item;

use super::context::{Context, Outcome, Stop, fail};
use super::remotes::{self, has_more};
use super::settings::Settings;
use super::{branches, pull, transfer};
use crate::question;
use crate::refs::{self, Branch, Commit};
use crate::{ask, output};

/// The most commits that the question before a forced push counts.
const DROPPED_COUNT_MAX: usize = 1000;

/// Where the current branch is pushed.
struct Destination {
    branch: Branch,
    remote: String,
    route: Route,
    /// The full name of the branch in the remote, unless only a push can tell.
    full_name: Option<String>,
    /// That branch as of the last fetch or push.
    known: Option<Branch>,
    /// Whether that is also the branch which is pulled.
    is_upstream: bool,
    follows_tags: bool,
}

/// How git's settings lead to the remote branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Route {
    /// The branch follows none, so pushing publishes it.
    New,
    /// It follows one with another name, such as `origin/main`, and git refuses to guess.
    Undecided,
    SameName,
    Upstream,
    /// `remote.NAME.push` decides.
    Refspec,
}

pub async fn push(ctx: Context<'_>, remote: &str) -> Outcome {
    let to = Destination::find(ctx, remote).await?;
    let name = to.branch.name();
    if to.route == Route::Undecided {
        let problem = format!("{name} follows {}", refs::short_name(&to.branch.upstream));
        if !ctx.call.is_interactive() {
            return fail(format!(
                "{problem}; `Git publish` pushes it under its own name"
            ));
        }
        let step = format!("Publish as {}/{name}", to.remote);
        ctx.confirm(&problem, &step).await?;
    }
    if let Some(known) = &to.known
        && ctx.call.is_interactive()
        && has_more(ctx, &known.hash, "HEAD").await?
        && has_more(ctx, "HEAD", &known.hash).await?
    {
        return resolve_divergence(ctx, &to, &known.hash).await;
    }
    send(ctx, &to, matches!(to.route, Route::New | Route::Undecided)).await
}

/// Pushes the branch under its own name, and has it follow that.
pub async fn publish(ctx: Context<'_>, remote: &str) -> Outcome {
    send(ctx, &Destination::find(ctx, remote).await?, true).await
}

async fn send(ctx: Context<'_>, to: &Destination, publishes: bool) -> Outcome {
    let (root, remote, name) = (&ctx.at.root, &to.remote, to.branch.name());
    let mut git = ctx.at.git("push --progress");
    git = if publishes {
        // With `push.default=upstream`, the name alone would stand for the branch that it follows.
        let refspec = format!("{0}:{0}", to.branch.full_name);
        git.arguments(&["--set-upstream", "--", remote, &refspec])
    } else {
        git.arguments(&["--", remote])
    };
    let ended = transfer::run(ctx, "pushing", git).await?;
    let pushed = pushed_names(&ended.lines);
    let rejection = format!("! [rejected] {name} ->");
    let is_rejected = ended
        .lines
        .iter()
        .any(|line| squeeze(line).starts_with(&rejection));
    let result = ended.success();
    let publish = format!("publish {remote}");
    if is_rejected && to.is_upstream {
        output::offer(root, "Pull", "pull");
    } else if result.is_err() && !publishes && !is_rejected && to.known.is_none() {
        output::offer(root, &format!("Publish as {remote}/{name}"), &publish);
    }
    result?;
    // `push.default=matching` pushes other branches too, and leaves out one that the remote lacks.
    let is_missing = !publishes && to.known.is_none() && !pushed.iter().any(|it| it == name);
    let is_matching = Settings::read(ctx.at).await?.value("push.default") == Some("matching");
    if is_missing && is_matching && to.route != Route::Refspec {
        output::offer(root, &format!("Publish as {remote}/{name}"), &publish);
        ctx.remark(&format!("{name} was not pushed"))?;
        if pushed.is_empty() {
            return Ok(format!("pushed nothing to {remote}"));
        }
    }
    Ok(match &pushed[..] {
        [] => format!("pushed {name} to {remote}"),
        names => format!("pushed {} to {remote}", names.join(", ")),
    })
}

/// Reads lines such as "1f3a9c2..77b0e1d  main -> main".
fn pushed_names(lines: &[String]) -> Vec<String> {
    let name = |line: &String| {
        let (before, _) = line.strip_prefix(' ')?.split_once(" -> ")?;
        let is_pushed = before.starts_with([' ', '*', '+']);
        is_pushed.then_some(before.rsplit(' ').next()?.into())
    };
    lines.iter().filter_map(name).collect()
}

fn squeeze(line: &str) -> String {
    Vec::from_iter(line.split_whitespace()).join(" ")
}

async fn resolve_divergence(ctx: Context<'_>, to: &Destination, old: &str) -> Outcome {
    let mut items = vec![force_item(ctx, to, old).await?];
    if to.is_upstream {
        items.insert(0, ask::item("Pull first", "keeps its commits"));
    }
    let question = format!("{} has other commits, up to {old:.7}", to.name()?);
    match question::warn(ctx.call, &question, &items).await? {
        None => Err(Stop::Cancelled),
        Some(0) if to.is_upstream => pull::pull(ctx, "").await,
        Some(_) => overwrite(ctx, to, old).await,
    }
}

pub async fn force_push(ctx: Context<'_>, expected: &str) -> Outcome {
    let to = Destination::find(ctx, "").await?;
    let name = to.name()?;
    let old = match (expected, &to.known) {
        ("", Some(known)) => known.hash.clone(),
        // A single-branch clone keeps no copy of the other branches.
        ("", None) => {
            let git = ctx.at.git("fetch --progress --");
            let git = git.arguments(&[&to.remote, to.full_name()?]);
            transfer::run(ctx, "fetching", git).await?.success()?;
            Commit::find(&ctx.at.root, "FETCH_HEAD").await?.hash
        }
        (revision, _) => Commit::find(&ctx.at.root, revision).await?.hash,
    };
    if ctx.call.is_interactive() {
        let question = format!("Overwrite {name} at {old:.7}?");
        ctx.warn(&question, force_item(ctx, &to, &old).await?)
            .await?;
    } else if expected.is_empty() {
        return fail(format!(
            "name the commit to overwrite; {name} was at {old:.7}"
        ));
    }
    overwrite(ctx, &to, &old).await
}

async fn force_item(ctx: Context<'_>, to: &Destination, old: &str) -> Outcome<Item> {
    let range = format!("{}..{old}", to.branch.hash);
    let dropped = Commit::list(&ctx.at.root, &range, DROPPED_COUNT_MAX).await?;
    let authors = BTreeSet::from_iter(dropped.iter().map(|it| it.author.as_str()));
    let authors = Vec::from_iter(authors).join(", ");
    let loss = match dropped.len() {
        0 => "drops no commit".into(),
        1 => format!("drops 1 commit by {authors}"),
        count => format!("drops {count} commits by {authors}"),
    };
    Ok(ask::item("Force the push", &loss))
}

/// The lease names the commit that the user was shown or has named. A bare `--force-with-lease`
/// would also accept whatever a fetch has brought in since.
async fn overwrite(ctx: Context<'_>, to: &Destination, old: &str) -> Outcome {
    let full_name = to.full_name()?;
    let lease = format!("--force-with-lease={full_name}:{old}");
    let mut git = ctx.at.git("push --progress").arguments(&[lease]);
    if to.follows_tags {
        git = git.arguments(&["--no-follow-tags"]);
    }
    let git = git.arguments(&["--", &to.remote, &format!("{}:{full_name}", to.branch.hash)]);
    transfer::run(ctx, "pushing", git).await?.success()?;
    Ok(format!("overwrote {}, which was at {old:.7}", to.name()?))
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
        let mut remotes = remotes::list(ctx, remote).await?;
        let remote = match configured_remote(&settings, &name) {
            _ if !remote.is_empty() => remote.into(),
            Some(remote) => remote.into(),
            None if remotes.len() == 1 => remotes.remove(0),
            None => {
                ctx.pick("Push to", "", remotes, |it| ask::item(it, ""))
                    .await?
            }
        };
        let route = route(&settings, &name, &remote);
        let followed = settings.of_branch(&name, "merge");
        let full_name = match route {
            Route::Upstream => followed.map(String::from),
            Route::Refspec => {
                let git = ctx.at.git("for-each-ref --format=%(push:remoteref)");
                let mapped = git.arguments(&[&branch.full_name]).text().await?;
                (!mapped.is_empty()).then_some(mapped)
            }
            _ => Some(branch.full_name.clone()),
        };
        let is_upstream = settings.of_branch(&name, "remote") == Some(&remote)
            && followed == full_name.as_deref();
        let known = match &full_name {
            _ if is_upstream => find(&branch.upstream),
            Some(name) => find(&name.replacen("heads", &format!("remotes/{remote}"), 1))
                .filter(|known| !known.is_local()),
            None => None,
        };
        Ok(Self {
            branch,
            remote,
            route,
            full_name,
            known,
            is_upstream,
            follows_tags: settings.is_on("push.followtags"),
        })
    }

    fn full_name(&self) -> Outcome<&str> {
        match &self.full_name {
            Some(name) => Ok(name),
            None => fail(format!(
                "remote.{}.push does not name this branch; use `git push`",
                self.remote
            )),
        }
    }

    /// Returns a name such as `origin/main`.
    fn name(&self) -> Outcome {
        Ok(format!(
            "{}/{}",
            self.remote,
            refs::short_name(self.full_name()?)
        ))
    }
}

/// A branch that follows a local one has the remote `.`, to which nobody means to push.
fn configured_remote<'a>(settings: &'a Settings, branch: &str) -> Option<&'a str> {
    let followed = settings.of_branch(branch, "remote").filter(|it| *it != ".");
    let chosen = settings.of_branch(branch, "pushremote");
    chosen.or(settings.value("remote.pushdefault")).or(followed)
}

fn route(settings: &Settings, branch: &str, remote: &str) -> Route {
    if settings.value(&format!("remote.{remote}.push")).is_some() {
        return Route::Refspec;
    }
    let Some(followed) = settings.of_branch(branch, "merge") else {
        return Route::New;
    };
    let followed_remote = settings.of_branch(branch, "remote");
    let is_same_remote = followed_remote == Some(remote);
    match settings.value("push.default").unwrap_or("simple") {
        "upstream" | "tracking" if is_same_remote => Route::Upstream,
        "upstream" | "tracking" => Route::Undecided,
        "simple" if is_same_remote && refs::short_name(followed) != branch => Route::Undecided,
        _ => Route::SameName,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_branch_that_was_started_from_main_overwrites_it_only_if_the_user_has_said_so() {
        let started = "branch.topic.remote\norigin\0branch.topic.merge\nrefs/heads/main\0";
        for (setting, remote, expected) in [
            ("", "origin", Route::Undecided),
            ("", "fork", Route::SameName),
            ("push.default\ncurrent", "origin", Route::SameName),
            ("push.default\nmatching", "origin", Route::SameName),
            ("push.default\ntracking", "origin", Route::Upstream),
            ("push.default\nupstream", "fork", Route::Undecided),
            ("remote.origin.push\nHEAD", "origin", Route::Refspec),
        ] {
            let settings = Settings::parse(&format!("{started}{setting}"));
            assert_eq!(route(&settings, "topic", remote), expected, "{setting}");
        }
        assert_eq!(
            route(&Settings::parse(started), "new", "origin"),
            Route::New
        );
    }

    #[test]
    fn the_remote_is_chosen_in_the_order_of_git() {
        let mut text = String::from("branch.a.remote\n.\0");
        assert_eq!(configured_remote(&Settings::parse(&text), "a"), None);
        for key in [
            "branch.a.remote",
            "remote.pushdefault",
            "branch.a.pushremote",
        ] {
            text += &format!("{key}\n{key}\0");
            assert_eq!(configured_remote(&Settings::parse(&text), "a"), Some(key));
        }
    }

    #[test]
    fn every_pushed_branch_is_named() {
        let output = "remote: a -> b\nTo r\n   1f3a9c2..77b0e1d  main -> main\n \
                      * [new branch]      me/x -> x\n ! [rejected]        old -> old (fetch first)";
        let lines = Vec::from_iter(output.lines().map(String::from));
        assert_eq!(pushed_names(&lines), ["main", "me/x"]);
    }
}
