//! Names that users gave to texts: each is in the log, or can be read somewhere.

use std::collections::BTreeSet;

use apex_core::ids::BufferId;
use apex_core::model::state::State;

use super::failure::{Failure, hold};

const KEPT: &str = "a name that was given is not lost (8)";

/// A name, which is given once in a world.
#[derive(Debug)]
struct Given {
    process: u64,
    buffer: BufferId,
    name: String,
    is_due: bool,
}

/// The list.
#[derive(Debug, Default)]
pub(crate) struct Named {
    given: Vec<Given>,
    published: BTreeSet<String>,
}

impl Named {
    /// Returns a name for a text. What the same user had typed there before, and nobody heard of,
    /// he has replaced himself.
    pub(crate) fn give(&mut self, process: u64, buffer: BufferId) -> String {
        self.drop_of(process, buffer);
        let name = format!("/w/name{}", self.given.len());
        self.given.push(Given {
            process,
            buffer,
            name: name.clone(),
            is_due: true,
        });
        name
    }

    /// A user throws away what he called a text: he names it again, or closes it.
    pub(crate) fn drop_of(&mut self, process: u64, buffer: BufferId) {
        let own = self.given.iter_mut();
        let own = own.filter(|given| (given.process, given.buffer) == (process, buffer));
        own.for_each(|given| given.is_due = false);
    }

    /// A name may be nowhere: it was only asked for.
    pub(crate) fn excuse(&mut self, name: &str) {
        let same = self.given.iter_mut().filter(|given| given.name == name);
        same.for_each(|given| given.is_due = false);
    }

    /// A process ended, with what it had told nobody.
    pub(crate) fn end_process(&mut self, process: u64) {
        let own = self
            .given
            .iter_mut()
            .filter(|given| given.process == process);
        own.for_each(|given| given.is_due = false);
    }

    /// An entry gives a text this name.
    pub(crate) fn publish(&mut self, name: &str) {
        self.published.insert(name.to_owned());
    }

    /// Nothing is under way any more.
    pub(crate) fn end(&self, state: &State) -> Result<(), Failure> {
        let texts = state.buffers().map(|(_, buffer)| buffer.text().to_string());
        let texts: Vec<String> = texts.collect();
        let is_lost = |given: &&Given| {
            let is_there = state.buffer(given.buffer).is_some();
            let is_read = || texts.iter().any(|text| text.contains(&given.name));
            given.is_due && is_there && !self.published.contains(&given.name) && !is_read()
        };
        let lost = self.given.iter().find(is_lost);
        hold(lost.is_none(), KEPT, || format!("{lost:?}"))
    }
}
