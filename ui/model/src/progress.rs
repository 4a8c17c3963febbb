//! Lets the front end show and stop long work that the next key has to wait for.
//!
//! Such work runs on the model's own thread, so keys keep their order. It reports often, and the
//! front end decides when it has lasted long enough to be shown.

use std::rc::Rc;

/// The items between two reports. Fewer than this take no noticeable time.
const BATCH_COUNT: usize = 4096;

/// The user has stopped the work, before it changed anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cancelled; nothing was changed")]
pub(crate) struct Cancelled;

/// The stage that work has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// It can be stopped here.
    Percent(u64),
    /// One long step follows that cannot be stopped, so it should be shown now.
    Uninterruptible,
}

/// Takes a description such as "searching", and returns whether to stop.
type Listener = dyn Fn(&str, Stage) -> bool;

/// The way to the front end. By default nobody listens.
#[derive(Clone, Default)]
pub struct Progress(Option<Rc<Listener>>);

impl Progress {
    /// Reports to `listener`, which returns whether the user wants the work stopped.
    pub fn new(listener: impl Fn(&str, Stage) -> bool + 'static) -> Self {
        Self(Some(Rc::new(listener)))
    }

    pub(crate) fn report(&self, work: &str, done: u64, total: u64) -> Result<(), Cancelled> {
        let stage = Stage::Percent(done * 100 / total.max(1));
        match &self.0 {
            Some(listener) if listener(work, stage) => Err(Cancelled),
            _ => Ok(()),
        }
    }

    pub(crate) fn announce(&self, work: &str) {
        if let Some(listener) = &self.0 {
            listener(work, Stage::Uninterruptible);
        }
    }

    /// Collects the parts of an edit. A large one is then announced, since applying it takes long.
    pub(crate) fn prepare<T>(
        &self,
        work: &str,
        parts: impl ExactSizeIterator<Item = T>,
    ) -> Result<Vec<T>, Cancelled> {
        let total = parts.len();
        let mut all = Vec::with_capacity(total);
        for part in parts {
            all.push(part);
            if all.len() % BATCH_COUNT == 0 {
                self.report(work, all.len() as u64, total as u64)?;
            }
        }
        if total > 8 * BATCH_COUNT {
            self.announce(work);
        }
        Ok(all)
    }
}

impl std::fmt::Debug for Progress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Progress")
    }
}

impl From<Cancelled> for String {
    fn from(cancelled: Cancelled) -> Self {
        cancelled.to_string()
    }
}
