//! Which threads of a process are stopped. Most adapters stop all at once, but some stop only one.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::responses::{Continued, Thread, ThreadList};
use crate::text::brief;

const THREAD_COUNT_MAX: usize = 2000;

/// Stops have numbers, because the next one can arrive before the response to a resume.
#[derive(Default)]
pub struct Threads {
    pub names: Vec<(i64, String)>,
    /// The thread that has stopped last.
    pub last: i64,
    stop_count: u64,
    stopped: BTreeMap<i64, u64>,
    /// The stop that has stopped the others too, and those of them that run again.
    general: Option<u64>,
    running: BTreeSet<i64>,
}

/// A request to let a thread run.
#[derive(PartialEq, Eq)]
pub struct Resumed {
    thread: i64,
    stop_count: u64,
    was_general: bool,
    pub is_step: bool,
}

impl Threads {
    pub fn receive(&mut self, list: &ThreadList) {
        let entry = |thread: &Thread| Some((thread.id?, brief(&thread.name, 80)));
        let unique = BTreeMap::from_iter(list.threads.iter().filter_map(entry));
        self.names = unique.into_iter().take(THREAD_COUNT_MAX).collect();
    }

    pub fn is_stopped(&self, thread: i64) -> bool {
        self.stopped.contains_key(&thread)
            || self.general.is_some() && !self.running.contains(&thread)
    }

    /// Returns a stopped thread, and if possible the one that has stopped last.
    pub fn any_stopped(&self) -> Option<i64> {
        let others = self.stopped.keys().chain(self.names.iter().map(|it| &it.0));
        let mut all = [self.last].into_iter().chain(others.copied());
        all.find(|it| self.is_stopped(*it))
    }

    pub fn stop(&mut self, thread: i64, is_general: bool) {
        self.stop_count += 1;
        self.last = thread;
        self.stopped.insert(thread, self.stop_count);
        if is_general {
            self.general = Some(self.stop_count);
            self.running.clear();
        }
    }

    /// Takes a thread that runs or has exited.
    pub fn release(&mut self, thread: i64) {
        self.stopped.remove(&thread);
        if self.general.is_some() {
            self.running.insert(thread);
        }
    }

    pub fn release_all(&mut self) {
        self.release_until(self.stop_count);
    }

    /// Assumes that the threads which have stopped together also run together.
    pub fn resume(&mut self, thread: i64, is_step: bool) -> Resumed {
        let was_general = self.general.is_some() && self.running.is_empty();
        match was_general {
            true => self.release_all(),
            false => self.release(thread),
        }
        Resumed {
            thread,
            stop_count: self.stop_count,
            was_general,
            is_step,
        }
    }

    /// Corrects that assumption by the response, which is none for a refusal.
    pub fn confirm(&mut self, resumed: &Resumed, body: Option<&Continued>) {
        let is_latest = self.stop_count == resumed.stop_count;
        match body {
            None if is_latest => self.stop(resumed.thread, resumed.was_general),
            None => {}
            Some(_) if resumed.is_step => {}
            Some(body) if body.is_for_all_threads() => {
                self.release_until(resumed.stop_count);
            }
            Some(_) if is_latest && resumed.was_general => {
                self.general = Some(self.stop_count);
                self.running = [resumed.thread].into();
            }
            Some(_) => {}
        }
    }

    fn release_until(&mut self, stop_count: u64) {
        self.stopped.retain(|_, it| *it > stop_count);
        self.general.take_if(|it| *it <= stop_count);
    }
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::json;

    use super::*;

    fn stopped(threads: &Threads) -> Vec<i64> {
        (1..=3).filter(|it| threads.is_stopped(*it)).collect()
    }

    #[test]
    fn threads_stop_and_run_alone_or_together() {
        let mut threads = Threads::default();
        threads.stop(1, false);
        threads.stop(2, false);
        let resumed = threads.resume(2, false);
        threads.confirm(
            &resumed,
            Some(&read(&json!({"allThreadsContinued": false}))),
        );
        assert_eq!(threads.any_stopped(), Some(1));
        threads.stop(3, true);
        let resumed = threads.resume(3, false);
        assert_eq!(threads.any_stopped(), None);
        threads.confirm(
            &resumed,
            Some(&read(&json!({"allThreadsContinued": false}))),
        );
        assert_eq!(stopped(&threads), [1, 2]);
        let resumed = threads.resume(1, true);
        threads.confirm(&resumed, None);
        assert_eq!(stopped(&threads), [1, 2]);
    }

    #[test]
    fn a_stop_that_overtakes_the_response_stays() {
        let mut threads = Threads::default();
        threads.stop(1, false);
        threads.stop(2, false);
        let resumed = threads.resume(1, false);
        threads.stop(1, false);
        threads.confirm(&resumed, Some(&read(&json!(null))));
        assert_eq!(stopped(&threads), [1]);
    }
}
