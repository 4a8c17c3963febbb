//! `Git recover`: finds the commits that only the reflog has, and brings one back.

use apex_sdk::overlays::Item;

use super::context::{Context, Outcome, fail};
use super::{branches, operations};
use crate::ask;
use crate::refs::Commit;

/// The ways to bring a commit back. Each only adds commits or a branch.
#[derive(Clone, Copy)]
enum Way {
    FastForward,
    CherryPick,
    Keep,
}

pub async fn recover(ctx: Context<'_>, revision: &str) -> Outcome {
    if !ctx.call.is_interactive() {
        return fail("a script cannot be asked; use `Git merge`, `Git cherry-pick` or `Git keep`");
    }

    let root = &ctx.at.root;
    let commit = if revision.is_empty() {
        let lost = Commit::lost(root).await?;
        let missing = "the reflog has no commit that is missing from your branches";
        ctx.pick("Recover", missing, lost, branches::commit_item)
            .await?
    } else {
        Commit::find(root, revision).await?
    };

    let hash = &commit.hash;
    let gained = Commit::list(root, &format!("HEAD..{hash}"), 1).await?;
    if gained.is_empty() {
        return fail(format!("the current branch already has {commit}"));
    }
    let own = Commit::list(root, &format!("{hash}..HEAD"), 1).await?;

    let mut ways = Vec::new();
    if own.is_empty() {
        ways.push(Way::FastForward);
    }
    if !commit.is_merge() {
        ways.push(Way::CherryPick);
    }
    ways.push(Way::Keep);

    let title = format!("Recover {commit}");
    match ctx.pick(&title, "", ways, |way| way.item()).await? {
        Way::FastForward => operations::fast_forward(ctx, &commit).await,
        Way::CherryPick => operations::cherry_pick(ctx, hash).await,
        Way::Keep => branches::keep(ctx, hash).await,
    }
}

impl Way {
    fn item(self) -> Item {
        match self {
            Self::FastForward => ask::item("Fast-forward", "move this branch forward to it"),
            Self::CherryPick => ask::item("Cherry-pick", "copy only this commit to this branch"),
            Self::Keep => ask::item("Keep on a new branch", "leave this branch as it is"),
        }
    }
}
