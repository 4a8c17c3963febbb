//! Answers `Changes` and `Revert` from the buffers' undo histories.
//!
//! A change is an undo group. Its id contains its author's attachment, and the buffers that one
//! proposal edited share it. Only names and times are kept here, in memory.

mod authors;
mod listing;
mod revert;
pub(super) mod steps;

use apex_core::protocol::v2::extension::history::HistoryRequest;
use apex_core::protocol::v2::extension::{self, payload};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;

pub(super) use self::authors::Authors;
use super::Session;

pub(super) fn request(session: &mut Session, asker: Asker, request: HistoryRequest) {
    let state = session.authority.node().state().clone();
    let reply = move |session: &mut Session, answer| session.answer(asker, answer);
    match request {
        HistoryRequest::List(filter) => {
            let (authors, now) = (session.authors.clone(), session.now());
            let work = move || payload::encode(&listing::list(&state, &authors, &filter, now));
            session.background.run(work, reply);
        }
        HistoryRequest::Revert(id) => {
            let work = move || payload::encode(&revert::plan(&state, id)?);
            session.background.run(work, reply);
        }
        HistoryRequest::Merge(_) if session.authority.is_watcher(asker.attachment) => {
            let message = "a watching UI cannot merge; take over first";
            reply(session, Err(ErrorMessage::new(ErrorCode::Denied, message)));
        }
        HistoryRequest::Merge(buffer) => session.merge(asker, buffer),
        _ => reply(session, Err(extension::unsupported())),
    }
}
