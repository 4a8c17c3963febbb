//! Resolves a conflict by taking one side's whole file, or its deletion.

use super::context::{Context, Outcome, fail};
use super::work_tree;
use crate::conflict::Choice;
use crate::path::Path;
use crate::repository::{self, index_changed};
use crate::risk;
use crate::status::{Item, NO_FILE, Section};

/// Takes and stages a side of one file, or else of every conflict.
pub async fn take_side(ctx: Context<'_>, path: Option<&Path>, choice: Choice) -> Outcome {
    let (side, name) = match choice {
        Choice::Ours => (0, "ours"),
        Choice::Theirs => (1, "theirs"),
        Choice::Both => return fail("this conflict has no lines to combine; use Ours or Theirs"),
    };
    let status = ctx.at.status().await?;
    let conflicts = status.section(Section::Conflicts);
    let is_meant = |item: &&Item| path.is_none_or(|path| item.path == *path);
    let items = Vec::from_iter(conflicts.iter().filter(is_meant));
    let paths = Vec::from_iter(items.iter().map(|it| &it.path));
    let files = match paths[..] {
        [] => return fail("there is no conflict here; Status lists them"),
        [path] => path.to_string(),
        _ => format!("{} files", paths.len()),
    };
    // This also drops the other side's changes that git has merged.
    if path.is_none_or(|path| status.conflict_label(path).is_none()) {
        let question = format!("Replace all of {files} with {name}?");
        ctx.confirm(&question, "Replace").await?;
    }
    work_tree::save(ctx, Some(&paths)).await?;
    let is_safe = async |path: &Path| match items.iter().find(|it| it.path == *path) {
        Some(item) => is_a_side(ctx, item).await,
        None => false,
    };
    ctx.begin_with("resolving", &risk::of_files(paths), is_safe)
        .await?;
    if ctx.at.status().await?.section(Section::Conflicts) != conflicts {
        return Err(index_changed().into());
    }
    for item in items {
        let mode = &status.unmerged[&item.path].modes[side];
        take(ctx, &item.path, mode, &item.objects[side]).await?;
    }
    work_tree::reload(ctx.at).await;
    Ok(format!("took {name} for {files}"))
}

/// Returns whether the file on disk is one of the two versions that git has.
async fn is_a_side(ctx: Context<'_>, item: &Item) -> bool {
    let git = ctx.at.git("hash-object --");
    let hash = git.arguments(item.path.as_str().as_slice()).text().await;
    hash.is_ok_and(|hash| item.objects.contains(&hash))
}

async fn take(ctx: Context<'_>, path: &Path, mode: &str, object: &str) -> Outcome {
    let path = repository::argument(path)?;
    if mode == NO_FILE {
        let git = ctx.at.git("--literal-pathspecs rm --quiet --");
        return ctx.change("resolving", git.arguments(&[path])).await;
    }
    // `git checkout --theirs` and `git add` would stage a submodule's current commit instead.
    let entry = format!("{mode},{object},{path}");
    let git = ctx.at.git("update-index --add --cacheinfo");
    ctx.change("resolving", git.arguments(&[&entry])).await?;
    let git = ctx.at.git("checkout-index --force --index --");
    ctx.change("resolving", git.arguments(&[path])).await
}
