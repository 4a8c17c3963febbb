//! watch: a file that another program has changed is read again, unless that would lose text.
//!
//! Where something was typed since the last Put, the tag says that the file is newer, or gone, with
//! the command that ends it: `Get` takes the file, `Put` the text. Undo brings back what Get took.

#![cfg(target_family = "wasm")]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use apex::tool::proposals::{self, Change};
use apex::tool::types::{Entry, Error, Event};
use apex::tool::{desk, session};
use exports::apex::tool::{follower, lifecycle, outcomes};

wit_bindgen::generate!({
    path: "../../wit",
    // Only what this tool uses: apex looks at what is there.
    inline: "
        package apex:watch;
        world watch {
            import apex:tool/session@1.0.0;
            import apex:tool/proposals@1.0.0;
            import apex:tool/desk@1.0.0;
            export apex:tool/lifecycle@1.0.0;
            export apex:tool/follower@1.0.0;
            export apex:tool/outcomes@1.0.0;
        }
    ",
    world: "apex:watch/watch",
    generate_all,
});
export!(Watch);

/// What the tag says when the file is newer than the text, and when it has gone.
const NEWER: &str = "newer-on-disk Get Merge";
const GONE: &str = "gone-from-disk Put";
/// The name of the tool's piece of a tag.
const PIECE: &str = "disk";
/// The mark of a buffer that was modified since its last Put.
const MODIFIED: u64 = 1;
/// The error code for a proposal whose leader is unavailable.
const RETRY: u32 = 12;
const INFO: u32 = 2;

/// What the tags of a buffer's windows say.
static SAID: Mutex<BTreeMap<u64, &str>> = Mutex::new(BTreeMap::new());
/// Buffers whose tags may still have the words of an earlier instance.
static INHERITED: Mutex<BTreeSet<u64>> = Mutex::new(BTreeSet::new());
/// The buffer of each undecided proposal that changes tags.
static TAG_CHANGES: Mutex<BTreeMap<u64, u64>> = Mutex::new(BTreeMap::new());
/// The buffer of each undecided proposal that reloads a file.
static GETS: Mutex<BTreeMap<u64, u64>> = Mutex::new(BTreeMap::new());

struct Watch;

impl lifecycle::Guest for Watch {
    fn start(_settings: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        lock(&INHERITED).extend(session::buffers().iter().map(|info| info.id));
        Ok(lifecycle::Interest {
            follow: vec!["buffer:*".to_owned()],
            history: false,
        })
    }

    fn stop() {}
}

impl follower::Guest for Watch {
    fn apply(batch: Vec<Entry>) -> Result<(), Error> {
        for entry in batch {
            match entry.event {
                Event::File(changed) => take(changed.buffer, changed.exists)?,
                // Text and file are one again.
                Event::Saved(saved) => say(saved.buffer, "")?,
                Event::Opened(opened) if opened.is_open => repeat(opened.buffer)?,
                Event::Other(other) if other.kind == "file-restored" => {
                    let buffer = entry
                        .shard
                        .strip_prefix("buffer/")
                        .and_then(|id| id.parse().ok());
                    buffer.map_or(Ok(()), |buffer| say(buffer, ""))?;
                }
                _ => {}
            }
        }
        Ok(())
    }
}

impl outcomes::Guest for Watch {
    fn decided(id: u64, outcome: Result<Vec<outcomes::Landed>, Error>) {
        let get = lock(&GETS).remove(&id);
        let tagged = lock(&TAG_CHANGES).remove(&id);
        let Err(error) = outcome else { return };
        desk::log(INFO, &error.message);
        // Other failed reloads are retried when the host repeats its report.
        let retried = match (error.code, get, tagged) {
            (RETRY, Some(buffer), _) if lock(&SAID).get(&buffer) != Some(&GONE) => {
                take(buffer, true)
            }
            (RETRY, _, Some(buffer)) => {
                let words = lock(&SAID).get(&buffer).copied();
                repeat_as(buffer, words.unwrap_or_default())
            }
            _ => Ok(()),
        };
        if let Err(error) = retried {
            desk::log(INFO, &error.message);
        }
    }
}

/// A file has changed: it is read again, or the tag says so.
fn take(buffer: u64, exists: bool) -> Result<(), Error> {
    // It may have been closed since.
    let Ok(info) = session::buffer(buffer) else {
        return Ok(());
    };
    if !exists {
        return say(info.id, GONE);
    }
    if info.marks & MODIFIED != 0 {
        return say(info.id, NEWER);
    }
    say(info.id, "")?;
    if lock(&GETS).values().any(|waiting| *waiting == info.id) {
        return Ok(());
    }
    let get = Change::GetIfClean((info.id, info.version));
    let id = proposals::propose(&[get])?;
    lock(&GETS).insert(id, info.id);
    Ok(())
}

/// Lets the tags of a buffer's windows say something, or nothing.
fn say(buffer: u64, words: &'static str) -> Result<(), Error> {
    let before = match words {
        "" => lock(&SAID).remove(&buffer),
        words => lock(&SAID).insert(buffer, words),
    };
    let is_inherited = lock(&INHERITED).remove(&buffer);
    if !is_inherited && before.unwrap_or_default() == words {
        return Ok(());
    }
    repeat_as(buffer, words)
}

/// Says in a new window of a buffer what the others say.
fn repeat(buffer: u64) -> Result<(), Error> {
    let said = lock(&SAID).get(&buffer).copied();
    said.map_or(Ok(()), |words| repeat_as(buffer, words))
}

fn repeat_as(buffer: u64, words: &str) -> Result<(), Error> {
    let windows = session::windows().into_iter();
    let windows = windows.filter(|window| window.body == buffer);
    let piece = |id| Change::TagSegment((id, PIECE.to_owned(), words.to_owned()));
    let changes: Vec<Change> = windows.map(|window| piece(window.id)).collect();
    if !changes.is_empty() {
        let id = proposals::propose(&changes)?;
        lock(&TAG_CHANGES).insert(id, buffer);
    }
    Ok(())
}

fn lock<T>(value: &'static Mutex<T>) -> MutexGuard<'static, T> {
    value.lock().unwrap_or_else(PoisonError::into_inner)
}
