//! A tool's position in its session's entries.
//!
//! A batch on which an instance crashes is delivered once more, to the next instance. After a
//! second crash it is skipped.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use apex_replica::model::state::State;

use super::config::Config;
use crate::runtime::replica::{Batch, Next};
use crate::runtime::status::Phase;

pub(super) struct Feed<'a> {
    config: &'a Config,
    /// The state that calls see.
    pub(super) state: Arc<State>,
    /// The batch that was handed out and not committed.
    in_flight: Option<(Batch, Attempt)>,
    /// The batch that woke the tool.
    unread: Option<Batch>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Attempt {
    First,
    Second,
}

pub(super) enum Step {
    Apply(Batch, Attempt),
    /// Entries were skipped, so the tool must read everything again.
    Reset,
}

impl<'a> Feed<'a> {
    /// Waits for the session's state.
    pub(super) async fn start(config: &'a Config) -> Self {
        let (state, cursor) = config.backlog.start().await;
        config.status.cursor.store(cursor, Ordering::Relaxed);
        Self {
            config,
            state,
            in_flight: None,
            unread: None,
        }
    }

    pub(super) fn step(&mut self) -> Option<Step> {
        let (config, status) = (self.config, &self.config.status);
        let (batch, attempt) = match self.in_flight.take() {
            Some((batch, Attempt::First)) => (batch, Attempt::Second),
            Some((batch, Attempt::Second)) => {
                let last = batch.upto;
                let first = last.saturating_sub(batch.count() as u64) + 1;
                let note = format!("skipped entries {first} to {last}, on which it crashed twice");
                config.log(&note);
                status.set(Phase::Running, format!("{}; {note}", status.phase().1));
                self.commit(batch.state, batch.upto);
                return Some(Step::Reset);
            }
            None if self.unread.is_some() => (self.unread.take()?, Attempt::First),
            None => match config.backlog.take()? {
                Next::Entries(batch) => (batch, Attempt::First),
                Next::Lost { state, upto } => {
                    config.log(
                        "the tool fell behind; the entries that it missed were \
                         replaced by a reset",
                    );
                    self.commit(state, upto);
                    return Some(Step::Reset);
                }
            },
        };
        self.in_flight = Some((batch.clone(), attempt));
        Some(Step::Apply(batch, attempt))
    }

    /// Makes the next step hand out the last batch again, as if for the first time.
    pub(super) fn put_back(&mut self) {
        self.unread = self.in_flight.take().map(|(batch, _)| batch);
    }

    /// Moves past `cursor` entries, which will not be delivered again.
    pub(super) fn commit(&mut self, state: Arc<State>, cursor: u64) {
        self.in_flight = None;
        self.state = state;
        self.config.status.cursor.store(cursor, Ordering::Relaxed);
    }

    pub(super) fn attempt(&self) -> Option<Attempt> {
        self.in_flight.as_ref().map(|(_, attempt)| *attempt)
    }
}
