//! Gathers the edits of closed files that a tool asks for in a row, so that the daemon makes them
//! as one job. To the tool each is a request of its own.

use std::mem;
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::stored::history::LineEdit;

use super::bindings::{Result, check_limit};
use super::effects::{Action, Effect};
use super::guest::Guest;
use super::requests::{OpenEdits, Pending, next_id};

const FILE_COUNT_MAX: usize = 20_000;
const TEXT_LEN_MAX: usize = 64 << 20;

/// Returns the id under which the tool gets the file's result.
pub(super) fn add(guest: &mut Guest, path: String, edits: Vec<LineEdit>) -> Result<u64> {
    let open = guest.requests.open_edits.take();
    let open = open.filter(|open| open.effect_count == guest.effects.len());
    let (open, id) = if let Some(open) = open {
        (open, next_id())
    } else {
        let open = begin(guest)?;
        let id = open.request;
        (open, id)
    };

    let open = guest.requests.open_edits.insert(open);
    let lens = edits
        .iter()
        .map(|edit| edit.before.len() + edit.after.len());
    let text_len = open.text_len + lens.sum::<usize>();
    let mut files = lock(&open.files);
    check_limit(files.len() + 1, FILE_COUNT_MAX, "files to edit in one call")?;
    check_limit(text_len, TEXT_LEN_MAX, "bytes of edits in one call")?;

    open.text_len = text_len;
    files.push((path, edits));
    if let Some(Pending::LineEdits(ids)) = guest.requests.pending.get_mut(&open.request) {
        ids.push(id);
    }
    Ok(id)
}

fn begin(guest: &mut Guest) -> Result<OpenEdits> {
    let request = guest.begin(Pending::LineEdits(Vec::new()))?;
    let files = Arc::<Mutex<Vec<_>>>::default();

    let (port, gathered) = (guest.identity.port.clone(), files.clone());
    guest.effects.push(Effect::Defer(Action::new(move || {
        let files = mem::take(&mut *lock(&gathered));
        port.ask(request, Request::File(FileRequest::EditLines(files)));
    })));

    Ok(OpenEdits {
        request,
        files,
        text_len: 0,
        effect_count: guest.effects.len(),
    })
}
