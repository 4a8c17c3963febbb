//! The state of files in git.
//!
//! It comes from the service `git.status`, which follows changes by path. While that is missing or
//! fails, the tree runs git itself after each change to a file that is not ignored.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Instant;

use apex_sdk::program::Program;
use apex_sdk::tasks::Task;
use apex_sdk::{
    BufferId, ErrorKind, Event, RequestEvent, Response, Result, files, repository, services, timers,
};

use crate::paths;

const COMMAND: &str = "git --no-optional-locks status --porcelain -z --no-renames \
    --untracked-files=normal --ignored=matching";
const SERVICE: &str = "git.status";
/// The longest that a call can wait for a change. Then it is made again.
const DEADLINE_MS: u32 = 60_000;
/// With more new paths than this, the service is asked about the whole project.
const APPEARED_COUNT_MAX: usize = 100;
/// The shortest pause after a run of git, which limits the cost of a build that keeps writing
/// files. After a slower run, the pause is as long as that run.
const PAUSE_MS_MIN: u64 = 500;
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

/// Keeps the marks up to date.
#[derive(Default)]
pub struct Status {
    pub marks: Marks,
    source: Source,
    /// Whether the tree has seen no change since it last asked.
    is_current: bool,
    /// The service's name for the marks, if they are from there.
    digest: String,
    /// The paths that are new in the tree. The service does not notice new ignored files itself.
    appeared: Vec<String>,
    service: Service,
    /// Whether the last attempt has found a trusted repository.
    can_run_git: bool,
    watch: ProjectWatch,
}

/// Whether to call the service. A call makes it list the whole project, even if git then fails.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Service {
    #[default]
    Wanted,
    /// Not until the repository or the user's trust changes.
    Failed,
    Unsupported,
}

/// Needed without the service, because a directory's watch also reports writes to ignored files.
#[derive(Default)]
enum ProjectWatch {
    #[default]
    None,
    Request(u64),
    Failed,
}

/// The source of the next marks.
#[derive(Default)]
enum Source {
    /// It is chosen after the next change.
    #[default]
    Open,
    /// The call with this id.
    Service(u64),
    /// The service has failed, so git has to be started.
    Fallback,
    Git(Task<Result<Vec<u8>>>, Instant),
    /// The pause after that.
    Pause,
}

impl Status {
    pub fn invalidate(&mut self) {
        self.is_current = false;
    }

    /// Notes a change in an expanded directory, which may be to an ignored file.
    pub fn note_write(&mut self, root: &str) {
        if matches!(self.source, Source::Service(_)) {
            return;
        }

        // The first batch of a new watch causes a run of git.
        if self.can_run_git && matches!(self.watch, ProjectWatch::None) {
            self.watch = files::watch(root).map_or(ProjectWatch::Failed, ProjectWatch::Request);
        }
        if !matches!(self.watch, ProjectWatch::Request(_)) {
            self.invalidate();
        }
    }

    pub fn note_appeared(&mut self, paths: Vec<String>) {
        self.appeared.extend(paths);
    }

    /// Returns whether [`Self::update`] has something to do.
    pub fn is_due(&self) -> bool {
        match self.source {
            Source::Open => !self.is_current || !self.appeared.is_empty(),
            Source::Service(_) => !self.appeared.is_empty(),
            Source::Fallback => true,
            Source::Git(..) | Source::Pause => false,
        }
    }

    /// Calls the service or starts git. Without git or trust, there are no marks.
    pub fn update(&mut self, root: &str, panel: BufferId) {
        self.is_current = true;
        let may_call = self.service == Service::Wanted && !matches!(self.source, Source::Fallback);
        let is_repository = paths::exists(&format!("{root}/.git"));
        if is_repository
            && may_call
            && let Ok(request) = self.call(root, panel)
        {
            self.source = Source::Service(request);
            return;
        }

        self.digest.clear();
        self.appeared.clear();
        // This notices a commit, a checkout or a new repository. It fails without trust.
        repository::watch(panel).ok();

        let argv: Vec<&str> = COMMAND.split_whitespace().collect();
        let mut task = Task::default();
        let is_running = is_repository && task.start(Program::new(&argv, root).read()).is_none();
        self.can_run_git = is_running;
        self.source = if is_running {
            Source::Git(task, Instant::now())
        } else {
            Source::Open
        };
    }

    /// Takes any event, and returns whether it replaced the marks.
    pub fn handle(&mut self, root: &str, event: &Event) -> Result<bool> {
        if let Event::Trust | Event::Repository(_) = event {
            self.invalidate();
            if self.service == Service::Failed {
                self.service = Service::Wanted;
            }
        }
        if let Event::Request(id, event) = event
            && matches!(self.watch, ProjectWatch::Request(own) if own == *id)
        {
            self.invalidate();
            if let RequestEvent::Finished(_) = event {
                self.watch = ProjectWatch::Failed;
            }
        }

        match (&mut self.source, event) {
            (Source::Service(own), Event::Request(id, RequestEvent::Finished(result)))
                if own == id =>
            {
                return Ok(self.receive(root, result));
            }
            (Source::Git(task, started_at), _) => {
                if let Some(output) = task.handle(&Rc::new(event.clone())) {
                    let cost_ms = started_at.elapsed().as_millis() as u64;
                    self.source = Source::Pause;
                    self.marks = Marks::parse(root, &output.unwrap_or_default());
                    timers::set(cost_ms.max(PAUSE_MS_MIN), PAUSE_TIMER)?;
                    return Ok(true);
                }
            }
            (Source::Pause, Event::Timer(PAUSE_TIMER)) => self.source = Source::Open,
            _ => {}
        }
        Ok(false)
    }

    /// The service answers an earlier call at once, so that need not be cancelled.
    fn call(&mut self, root: &str, panel: BufferId) -> Result<u64> {
        let mut appeared = std::mem::take(&mut self.appeared);
        if appeared.len() > APPEARED_COUNT_MAX {
            appeared = vec![root.into()];
        }

        let fields = std::iter::once(&self.digest).chain(&appeared);
        let request = String::from_iter(fields.flat_map(|field| [field, "\0"]));
        services::call(SERVICE, Some(panel), &request, DEADLINE_MS)
    }

    /// Returns whether the result has new marks.
    fn receive(&mut self, root: &str, result: &Result<Response>) -> bool {
        // The next call follows at once, and waits for the next change.
        self.source = Source::Open;
        self.invalidate();

        match result {
            Ok(response) => {
                let (digest, records) = response.output.split_once('\0').unwrap_or_default();
                self.digest = digest.into();
                self.watch = ProjectWatch::None;
                self.marks = Marks::parse(root, records.as_bytes());
            }
            // Nothing has changed until the deadline.
            Err(error) if error.kind() == ErrorKind::Limit => {}
            Err(error) => {
                self.service = match error.kind() {
                    ErrorKind::Unsupported => Service::Unsupported,
                    _ => Service::Failed,
                };
                self.source = Source::Fallback;
            }
        }
        result.is_ok()
    }
}

impl Drop for ProjectWatch {
    fn drop(&mut self) {
        if let Self::Request(id) = *self {
            files::cancel(id);
        }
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
