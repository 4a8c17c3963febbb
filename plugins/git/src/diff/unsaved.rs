//! Stages and discards the changes of a comparison whose new side may not be on disk.

use apex_sdk::proposals::{Change, Replacement};
use apex_sdk::{BufferInfo, Error, Result};

use crate::repository::index_changed;
use crate::text::lines::Lines;
use crate::{buffer, index, leftovers, tasks};

/// Stages some changes from `before`, which is the staged text in the form that the buffer has.
pub async fn stage(buffer: &BufferInfo, before: &str, changes: &Lines<'_>) -> Result {
    buffer::check_not_outdated(buffer)?;
    let staged = index::fetch_staged(buffer).await?;
    let file = &staged.entry.file;
    staged.check_hunks_can_move()?;
    // A filter may drop some of the lines, and only the file's own commands can tell which.
    if staged.entry.attributes.filter.is_some() {
        return Err(Error::failed(format!(
            "{} has a filter; open it and use `StageHunk` there",
            file.path
        )));
    }
    if staged.texts(before, None)?.cleaned.as_bytes() != staged.blob {
        return Err(index_changed());
    }

    let text = changes.apply();
    let stored = staged.texts(&text, None)?.cleaned;
    leftovers::check_change(&file.path, &staged.blob, stored.as_bytes())?;
    let object = &staged.entry.object;
    file.repository
        .replace(&file.path, object, stored.as_bytes())
        .await
}

/// Takes some changes back, as an unsaved edit.
pub async fn discard(buffer: &BufferInfo, changes: Lines<'_>) -> Result {
    let replacement = Replacement {
        buffer: buffer.id,
        base: buffer.version,
        text: changes.reversed().apply(),
    };
    tasks::propose(&[Change::Replace(replacement)])
        .await
        .map(drop)
}
