//! Download progress on standard error: one updated line on a terminal, else occasional lines.

use std::io::{self, IsTerminal as _, Write as _};
use std::time::Duration;

use tokio::time::Instant;

pub(super) struct Progress<'a> {
    name: &'a str,
    is_terminal: bool,
    shown_at: Option<Instant>,
}

impl<'a> Progress<'a> {
    pub(super) fn new(name: &'a str) -> Self {
        Self {
            name,
            is_terminal: io::stderr().is_terminal(),
            shown_at: None,
        }
    }

    pub(super) fn show(&mut self, done: u64, total: Option<u64>) {
        let (interval, end) = if self.is_terminal {
            (Duration::from_millis(100), '\r')
        } else {
            (Duration::from_secs(2), '\n')
        };
        if total != Some(done) && self.shown_at.is_some_and(|at| at.elapsed() < interval) {
            return;
        }
        self.shown_at = Some(Instant::now());
        let total = total.map_or_else(String::new, |total| format!(" of {}", total.div_ceil(1024)));
        let (name, done) = (self.name, done.div_ceil(1024));
        // A closed standard error must not stop the download.
        drop(write!(
            io::stderr(),
            "downloading {name}: {done}{total} KiB{end}"
        ));
    }
}

impl Drop for Progress<'_> {
    fn drop(&mut self) {
        if self.is_terminal && self.shown_at.is_some() {
            drop(writeln!(io::stderr()));
        }
    }
}
