//! The state of files in git.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::program::Program;
use apex_sdk::tasks::Task;
use apex_sdk::{Event, Result, files, timers};

use crate::paths;

const COMMAND: &str = "git --no-optional-locks status --porcelain -z --no-renames \
    --untracked-files=normal --ignored=matching";
/// The pause after each run of git, which limits the cost of a build that keeps writing files.
const PAUSE_MS: u64 = 500;
const PAUSE_TIMER: u64 = 1;

/// The state of a file. A directory shows the greatest among its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    Ignored,
    Untracked,
    Added,
    Modified,
    Conflicted,
}

impl Mark {
    pub fn letter(self) -> Option<char> {
        match self {
            Self::Ignored => None,
            Self::Untracked => Some('U'),
            Self::Added => Some('A'),
            Self::Modified => Some('M'),
            Self::Conflicted => Some('!'),
        }
    }

    pub fn style(self) -> &'static str {
        match self {
            Self::Ignored => "ui.virtual",
            Self::Untracked | Self::Added => "diff.plus",
            Self::Modified => "diff.delta",
            Self::Conflicted => "error",
        }
    }
}

/// The marks of absolute paths.
#[derive(Default)]
pub struct Marks {
    own: BTreeMap<String, Mark>,
    /// Untracked and ignored directories, whose files git does not list.
    inherited: BTreeMap<String, Mark>,
}

impl Marks {
    /// Reads the output of [`COMMAND`].
    pub fn parse(root: &str, output: &[u8]) -> Self {
        let mut marks = Self::default();
        for record in String::from_utf8_lossy(output).split('\0') {
            let Some((code, name)) = record.split_at_checked(3) else {
                continue;
            };
            let mark = match code.as_bytes() {
                [b'!', ..] => Mark::Ignored,
                [b'?', ..] => Mark::Untracked,
                [b'U', ..] | [_, b'U', _] | b"AA " | b"DD " => Mark::Conflicted,
                [b'A', ..] | [_, b'A', _] => Mark::Added,
                _ => Mark::Modified,
            };
            let path = format!("{root}/{}", name.trim_end_matches('/'));
            if name.ends_with('/') {
                marks.inherited.insert(path.clone(), mark);
            }
            let count = if mark == Mark::Ignored { 1 } else { usize::MAX };
            for path in paths::ancestors(&path).take(count) {
                let known = marks.own.entry(path.into()).or_insert(mark);
                *known = mark.max(*known);
            }
        }
        marks
    }

    pub fn of(&self, path: &str) -> Option<Mark> {
        let inherited = || paths::ancestors(path).find_map(|it| self.inherited.get(it));
        self.own.get(path).or_else(inherited).copied()
    }
}

/// Runs git in the background, once at a time.
#[derive(Default)]
pub struct Status {
    pub marks: Marks,
    reading: Task<Result<Vec<u8>>>,
    is_busy: bool,
    is_current: bool,
}

impl Status {
    pub fn invalidate(&mut self) {
        self.is_current = false;
    }

    /// Returns whether the marks may be out of date, and git may run again.
    pub fn is_due(&self) -> bool {
        !self.is_current && !self.is_busy
    }

    /// Starts git. Without git or trust, there are no marks.
    pub fn update(&mut self, root: &str) {
        self.is_current = true;
        let argv: Vec<&str> = COMMAND.split_whitespace().collect();
        self.is_busy = matches!(files::kind(&format!("{root}/.git")), Ok(1..))
            && self
                .reading
                .start(Program::new(&argv, root).read())
                .is_none();
    }

    /// Takes any event, and returns whether it replaced the marks.
    pub fn handle(&mut self, root: &str, event: &Event) -> Result<bool> {
        match event {
            Event::Timer(PAUSE_TIMER) => self.is_busy = false,
            Event::Trust | Event::Repository(_) => self.invalidate(),
            _ => {}
        }
        if !self.reading.is_running() {
            return Ok(false);
        }
        let Some(output) = self.reading.handle(&Rc::new(event.clone())) else {
            return Ok(false);
        };
        timers::set(PAUSE_MS, PAUSE_TIMER)?;
        self.marks = Marks::parse(root, &output.unwrap_or_default());
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_shows_the_most_important_mark_below_it() {
        let output = "UU a/x\0 M a/y\0AM b/new file\0?? c/\0!! c/log\0!! d/tmp/\0 D e/gone\0";
        let marks = Marks::parse("/p", output.as_bytes());
        for (path, expected) in [
            ("a", Some(Mark::Conflicted)),
            ("a/y", Some(Mark::Modified)),
            ("a/z", None),
            ("b/new file", Some(Mark::Added)),
            ("c/deep/file", Some(Mark::Untracked)),
            ("c/log", Some(Mark::Ignored)),
            ("d", None),
            ("d/tmp/file", Some(Mark::Ignored)),
            ("e", Some(Mark::Modified)),
        ] {
            assert_eq!(marks.of(&format!("/p/{path}")), expected, "{path}");
        }
    }

    #[test]
    fn the_manifest_allows_the_command() {
        assert!(include_str!("../tree.toml").contains(COMMAND));
    }
}
