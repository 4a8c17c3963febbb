//! Notices untracked files that were gone again before apex's watch had listed them.
//!
//! The watch compares listings of directories, so it never reports a file that has come and gone
//! between two. If git has seen such a file, it would stay in the status until the index changes.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{Event, files};

use crate::status::{Item, Section, Status};
use crate::tasks::{self, Task};

/// A file that is still there after this time is in the watch's listing.
const LISTING_DELAY: Duration = Duration::from_secs(1);
/// The panel shows no more than this.
const COUNT_MAX: usize = 1000;

/// The absolute paths of the untracked files that have just appeared in a status.
#[derive(Default)]
pub struct Newcomers {
    paths: BTreeSet<String>,
    delay: Task<()>,
}

impl Newcomers {
    pub fn add(&mut self, root: &str, old: Option<&Status>, new: &Status) {
        let is_new =
            |item: &&Item| old.is_none_or(|old| old.find(Section::Untracked, &item.path).is_none());
        let items = new.section(Section::Untracked).iter().filter(is_new);
        let names = Vec::from_iter(items.filter_map(|item| item.path.as_str()).take(COUNT_MAX));
        if names.is_empty() {
            return;
        }

        let absolute = |name: &str| format!("{root}/{}", name.trim_end_matches('/'));
        self.paths.extend(names.into_iter().map(absolute));
        self.delay.start(tasks::sleep(LISTING_DELAY));
    }

    /// Takes any event, and returns the paths that turn out to be gone.
    pub fn handle(&mut self, event: &Rc<Event>) -> Vec<String> {
        if self.delay.handle(event).is_none() {
            return Vec::new();
        }

        let paths = std::mem::take(&mut self.paths).into_iter();
        paths.filter(|path| files::kind(path) == Ok(0)).collect()
    }
}
