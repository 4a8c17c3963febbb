//! Resolves all of a file's conflicts with one side, and stages the file.
//!
//! In a file with markers, only the marked conflicts change. Taking one side's whole file would
//! also drop the changes that git has merged, and the conflicts that the user has resolved.

use apex_sdk::{BufferInfo, Result, Splice, session};

use super::context::{Context, Outcome, fail};
use super::work_tree;
use crate::buffer::{self, Loaded};
use crate::conflict::{self, Choice};
use crate::file::{self, File};
use crate::path::Path;
use crate::repository::{self, ADD, index_changed};
use crate::status::{Item, NO_FILE, Section, describe};
use crate::{leftovers, risk};

/// The edit that resolves the marked conflicts of a file.
struct Resolution<'a> {
    item: &'a Item,
    file: Text,
    splices: Vec<Splice>,
}

/// A conflicted file that this tool can edit.
struct Text {
    buffer: BufferInfo,
    text: String,
    _loaded: Loaded,
}

/// Takes and stages a side of one file, or else of every conflict.
pub async fn take_side(ctx: Context<'_>, path: Option<&Path>, choice: Choice) -> Outcome {
    let (side, name) = match choice {
        Choice::Ours => (0, "ours"),
        Choice::Theirs => (1, "theirs"),
        Choice::Both => {
            return fail("both sides can be kept only between markers; use `Ours` or `Theirs`");
        }
    };
    let status = ctx.at.status().await?;
    let conflicts = status.section(Section::Conflicts);
    let is_meant = |item: &&Item| path.is_none_or(|path| item.path == *path);
    let items = Vec::from_iter(conflicts.iter().filter(is_meant));
    if items.is_empty() {
        return fail("there is no conflict here; `Status` lists them");
    }
    let files = describe(&items);
    if path.is_none() {
        let question = format!("Keep {name} in every conflict of {files}?");
        ctx.confirm(&question, &format!("Keep {name}")).await?;
    }
    let paths = Vec::from_iter(items.iter().map(|item| &item.path));
    work_tree::save(ctx, Some(&paths)).await?;

    let (mut marked, mut replaced, mut unmarked) = (Vec::new(), Vec::new(), Vec::new());
    for &item in &items {
        if status.conflict_label(&item.path).is_some() {
            replaced.push(item);
            continue;
        }
        match Text::read(&ctx.at.absolute(&item.path)?).await {
            Ok(file) if conflict::find(&file.text).is_empty() => unmarked.push(item),
            Ok(file) => marked.push(Resolution::plan(item, file, choice)?),
            Err(error) => {
                let question = format!(
                    "Cannot read the conflicts of {}: {}. Replace all text with {name}?",
                    item.path, error.message
                );
                ctx.confirm(&question, "Replace").await?;
                replaced.push(item);
            }
        }
    }
    if !unmarked.is_empty() {
        let files = describe(&unmarked);
        let question = format!("No markers were found in {files}. Replace all text with {name}?");
        ctx.confirm(&question, "Replace").await?;
    }
    replaced.append(&mut unmarked);

    // Undo takes back the edit of a marked file.
    let is_safe = async |path: &Path| match replaced.iter().find(|item| item.path == *path) {
        Some(item) => is_a_side(ctx, item).await,
        None => marked.iter().any(|own| own.item.path == *path),
    };
    ctx.begin_with("resolving", &risk::of_files(paths), is_safe)
        .await?;
    if ctx.at.status().await?.section(Section::Conflicts) != conflicts {
        return Err(index_changed().into());
    }
    for resolution in marked {
        resolution.apply(ctx).await?;
    }
    for item in replaced {
        let mode = &status.unmerged[&item.path].modes[side];
        take(ctx, &item.path, mode, &item.objects[side]).await?;
    }
    work_tree::reload(ctx.at).await;
    Ok(format!("took {name} for {files}"))
}

impl Text {
    async fn read(name: &str) -> Result<Self> {
        let loaded = Loaded::new(name).await?;
        let buffer = loaded.current().await?;
        File::of(&buffer)?;
        Ok(Self {
            text: file::read(&buffer)?,
            buffer,
            _loaded: loaded,
        })
    }
}

impl<'a> Resolution<'a> {
    fn plan(item: &'a Item, file: Text, choice: Choice) -> Outcome<Self> {
        let whole = (0..file.buffer.length as usize).into();
        match conflict::resolve(&file.text, whole, choice) {
            Ok(splices) => Ok(Self {
                item,
                file,
                splices,
            }),
            Err(problem) => fail(format!("{}: {problem}", item.path)),
        }
    }

    async fn apply(self, ctx: Context<'_>) -> Outcome {
        let path = &self.item.path;
        let planned = &self.file.buffer;
        if session::buffer(planned.id)?.version != planned.version {
            return fail(format!("{path} was edited meanwhile; try again"));
        }
        buffer::edit(planned, self.splices).await?;
        if let Err(error) = buffer::save(&session::buffer(planned.id)?).await {
            return fail(format!("cannot save {path}: {}", error.message));
        }

        leftovers::check_files(ctx.at, std::slice::from_ref(self.item)).await?;
        ctx.change("resolving", ctx.at.git(ADD).input(&path.0))
            .await
    }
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
