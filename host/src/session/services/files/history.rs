//! Answers `Changes` and `Revert` from the buffers' undo histories.
//!
//! A change is an undo group. Its id contains its author's attachment, and the buffers that one
//! proposal edited share it. Only names and times are kept here, in memory.

mod authors;
mod listing;
mod revert;

use apex_core::ids::Millis;
use apex_core::log::SharedRecord;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::history::ChangeId;
use apex_core::protocol::v2::extension::payload;

use self::authors::Authors;
use crate::channels::reply::Response;
use crate::session::context::Context;

#[derive(Debug)]
pub(super) struct History(Authors);

impl History {
    pub(super) fn new(state: &State) -> Self {
        Self(Authors::new(state))
    }

    pub(super) fn published(&mut self, records: &[SharedRecord], now: Millis) {
        self.0.note(records, now);
    }

    /// Returns the blocking job that lists the changes of matching authors.
    pub(super) fn list(&self, ctx: &Context, filter: String) -> impl FnOnce() -> Response + use<> {
        let (state, authors, now) = (ctx.state().clone(), self.0.clone(), ctx.now());
        move || payload::encode(&listing::list(&state, &authors, &filter, now))
    }
}

/// Returns the blocking job that computes the edits to revert a change.
pub(super) fn revert(ctx: &Context, id: ChangeId) -> impl FnOnce() -> Response + use<> {
    let state = ctx.state().clone();
    move || payload::encode(&revert::plan(&state, id)?)
}
