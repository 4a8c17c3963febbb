//! Warns before a rebase loses a merge, or the changes that were made in one.

use apex_sdk::Result;

use super::context::{Context, Outcome};
use super::restaging::LIST_DIFFERENCES;
use super::settings::Settings;
use crate::ask;
use crate::refs::Commit;
use crate::repository::Repository;

/// Asks before a merge is made again. A script fails instead.
pub async fn ask_to_remake(ctx: Context<'_>, merge: &Commit) -> Outcome<()> {
    let warning = format!("the merge {:.7} has to be made again", merge.hash);
    let step = ask::item("Make it again", "without any changes that were made in it");
    ctx.warn(&warning, step).await
}

/// Asks before commits with a merge move onto another branch. A script only gets a warning.
pub async fn ask_to_rebase(
    ctx: Context<'_>,
    commits: &[Commit],
    keeps_merges: bool,
) -> Outcome<()> {
    let Some(merge) = commits.iter().find(|commit| commit.is_merge()) else {
        return Ok(());
    };

    let settings = Settings::read(ctx.at).await?;
    let warning = if keeps_merges || settings.is_on("rebase.rebasemerges") {
        let Some(edited) = find_edited(ctx.at, commits).await? else {
            return Ok(());
        };
        format!("the merge {:.7} has to be made again", edited.hash)
    } else {
        format!("the rebase drops the merge {:.7}", merge.hash)
    };

    let step = ask::item("Rebase anyway", "without any changes that were made in it");
    ctx.caution(&warning, step).await
}

/// Returns the first merge that may have changes of its own.
pub async fn find_edited<'a>(at: &Repository, commits: &'a [Commit]) -> Result<Option<&'a Commit>> {
    for commit in commits {
        if may_be_edited(at, commit).await? {
            return Ok(Some(commit));
        }
    }
    Ok(None)
}

pub async fn may_be_edited(at: &Repository, commit: &Commit) -> Result<bool> {
    Ok(commit.is_merge() && !is_trivial(at, commit).await?)
}

/// Returns whether the sides changed different files, and the merge has exactly their changes.
async fn is_trivial(at: &Repository, merge: &Commit) -> Result<bool> {
    let [ours, theirs] = &merge.parents[..] else {
        return Ok(false);
    };
    let Ok(base) = at.git("merge-base").arguments(&[ours, theirs]).text().await else {
        return Ok(false);
    };

    let diff = |trees: [&str; 2]| at.git(LIST_DIFFERENCES).arguments(&trees).read();
    Ok(diff([&base, theirs]).await? == diff([ours, &merge.hash]).await?)
}
