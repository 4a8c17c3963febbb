//! Loads, edits, saves and reloads the buffers of files, and waits for the result.

use std::collections::BTreeSet;

use apex_sdk::proposals::{self, Change, Edit};
use apex_sdk::{BufferId, BufferInfo, Error, Event, Result, Splice, editor, files, session};

use crate::tasks;

/// How long keys wait for a reload. One that fails has no event, and apex reports it.
const RELOAD_MS: u64 = 3000;

/// Holds a buffer that needs no window.
pub struct Loaded(pub BufferId);

impl Loaded {
    pub async fn new(name: &str) -> Result<Self> {
        Ok(Self(tasks::finished(files::load(name)?).await?.buffer))
    }

    /// Returns the buffer, with the text that is on disk now unless it has unsaved changes.
    pub async fn current(&self) -> Result<BufferInfo> {
        reload([session::buffer(self.0)?]).await;
        session::buffer(self.0)
    }
}

impl Drop for Loaded {
    fn drop(&mut self) {
        files::unload(self.0);
    }
}

/// Makes one Undo step.
pub async fn edit(buffer: &BufferInfo, splices: Vec<Splice>) -> Result {
    let edit = Edit {
        buffer: buffer.id,
        base: buffer.version,
        splices,
    };
    tasks::propose(&[Change::Edit(edit)]).await.map(drop)
}

/// Saves a buffer and waits for the write, which a proposal would only start.
pub async fn save(buffer: &BufferInfo) -> Result {
    if is_outdated(buffer) {
        return Err(Error::failed(
            "it changed on disk; choose `Get` or `Merge` first",
        ));
    }
    let window = session::windows()
        .into_iter()
        .find(|window| window.body == buffer.id);
    let window = window.ok_or_else(|| Error::failed("it has no window; open it first"))?;
    tasks::finished(editor::execute(window.id, "Put")?).await?;
    if session::buffer(buffer.id)?.is_modified() {
        return Err(Error::failed("it was edited meanwhile; try again"));
    }
    Ok(())
}

/// Reloads those buffers whose files have changed, unless they have unsaved changes.
pub async fn reload(buffers: impl IntoIterator<Item = BufferInfo>) {
    let mut waiting = BTreeSet::new();
    for buffer in buffers {
        if !buffer.is_modified() && is_outdated(&buffer) && files::kind(&buffer.name) == Ok(1) {
            let reload = proposals::propose(&[Change::GetIfClean((buffer.id, buffer.version))]);
            waiting.extend(reload.map(|_| buffer.id));
        }
    }
    if waiting.is_empty() {
        return;
    }
    let Ok(timeout) = tasks::timer(RELOAD_MS) else {
        return;
    };
    let reloaded = tasks::until(|event| {
        if let Event::Saved(saved) = event {
            waiting.remove(&saved.buffer);
        }
        (waiting.is_empty() || *event == timeout).then_some(())
    });
    reloaded.await;
}

/// Staging an outdated buffer would take back a newer change, or add one that it does not show.
pub fn check_not_outdated(buffer: &BufferInfo) -> Result {
    if buffer.settings()?.contains_key("outdated") {
        return Err(Error::failed(
            "the file changed on disk; choose `Get` or `Merge` first",
        ));
    }
    Ok(())
}

fn is_outdated(buffer: &BufferInfo) -> bool {
    let settings = buffer.settings().unwrap_or_default();
    settings.contains_key("outdated")
}
