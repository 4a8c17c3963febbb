//! Saves a project, because programs read its files and not its buffers.

use apex_sdk::{BufferInfo, Error, Result, editor, session, tasks};

use crate::disk;

/// Saves the modified files under a directory, and fails at the first that cannot be saved.
pub async fn save_project(root: &str) -> Result {
    for buffer in session::buffers() {
        if !buffer.is_file() || !buffer.is_modified() {
            continue;
        }
        let settings = buffer.settings()?;
        let real = settings.get("project.file").unwrap_or(&buffer.name);
        let Some(name) = disk::inside(root, real).or(disk::inside(root, &buffer.name)) else {
            continue;
        };
        let result = put(&buffer).await;
        result.map_err(|why| Error::failed(format!("cannot save {name}: {}", why.message)))?;
    }
    Ok(())
}

async fn put(buffer: &BufferInfo) -> Result {
    let window = session::windows_of(buffer.id).pop();
    let window = window.ok_or_else(|| Error::failed("it has no window; open it first"))?;
    tasks::finished(editor::execute(window, "Put")?)
        .await
        .map(drop)
}
