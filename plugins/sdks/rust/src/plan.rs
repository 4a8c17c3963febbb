//! Plans of operations for the timeline.

use crate::timeline::{Plan, Reversal};

/// The values of `on_conflict`.
impl Reversal {
    pub const REFUSE: u32 = 0;
    pub const SKIP: u32 = 1;
    pub const OVERWRITE: u32 = 2;
}

impl Plan {
    /// Returns the plan of an operation that may change any file in a directory.
    #[must_use]
    pub fn new(directory: &str, summary: &str) -> Self {
        Self {
            directory: directory.into(),
            summary: summary.into(),
            paths: Vec::new(),
            confined: false,
            mark: String::new(),
            started: false,
            command: String::new(),
            note: String::new(),
        }
    }

    /// Confines it to some paths, which may be absolute.
    #[must_use]
    pub fn only<'a>(mut self, paths: impl IntoIterator<Item = &'a str>) -> Self {
        let prefix = format!("{}/", self.directory.trim_end_matches('/'));
        let relative = |path: &str| path.strip_prefix(&prefix).unwrap_or(path).to_owned();
        self.paths = paths.into_iter().map(relative).collect();
        self.confined = true;
        self
    }
}
