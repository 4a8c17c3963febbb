//! Fetching, and the questions that pulling and pushing share.

use super::context::{Context, Outcome, fail};
use super::transfer;
use crate::refs::Commit;

pub async fn fetch(ctx: Context<'_>, remote: &str) -> Outcome {
    let remotes = list(ctx, remote).await?;
    let git = ctx.at.git("fetch --progress");
    let git = match remote {
        "" => git.arguments(&["--all"]),
        remote => git.arguments(&["--", remote]),
    };
    transfer::run(ctx, "fetching", git).await?.success()?;
    Ok(format!("fetched {}", remotes.join(", ")))
}

/// Returns all remotes, or the one with a name. Git would also take a URL for that.
pub async fn list(ctx: Context<'_>, name: &str) -> Outcome<Vec<String>> {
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
pub async fn has_more(ctx: Context<'_>, revision: &str, other: &str) -> Outcome<bool> {
    let more = Commit::list(&ctx.at.root, &format!("{other}..{revision}"), 1).await?;
    Ok(!more.is_empty())
}
