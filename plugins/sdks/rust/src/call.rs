//! One invocation of a command.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;

use crate::proposals::{self, Change};
use crate::types::WindowInfo;
use crate::{
    BufferId, BufferInfo, Error, ErrorKind, Event, Progress, Result, Span, WindowId, desk, editor,
    files, input, session, tasks,
};

/// The result of `files::kind` for a directory.
const DIRECTORY: u32 = 2;

thread_local! {
    /// The body and its version at the start of each unfinished command.
    static STARTS: RefCell<BTreeMap<u64, (BufferId, u64)>> =
        const { RefCell::new(BTreeMap::new()) };
}

/// One invocation of a command.
pub type Call = crate::types::Executed;

impl Call {
    /// Returns the command's name.
    pub fn name(&self) -> &str {
        self.text.split_whitespace().next().unwrap_or_default()
    }

    /// Returns the text after the name, or else the argument of the mouse chord.
    pub fn arguments(&self) -> &str {
        let rest = self.text.trim().split_once(char::is_whitespace);
        rest.map_or(self.argument.as_str(), |(_, rest)| rest).trim()
    }

    /// Returns the buffer in the body of the window where the command ran.
    ///
    /// Until the command has finished, it fails once the text has changed, because
    /// `body_selection` would then be other text.
    pub fn body(&self) -> Result<BufferInfo> {
        let body = self.current_body()?;

        let start = STARTS.with_borrow(|starts| starts.get(&self.call).copied());
        if start.is_some_and(|start| start != (body.id, body.version)) {
            return Err(Error::new(
                ErrorKind::Conflict,
                "the text has changed since the command started; run it again",
            ));
        }
        Ok(body)
    }

    /// Like [`Self::body`], even if the text has changed. Do not use it with `body_selection`.
    pub fn current_body(&self) -> Result<BufferInfo> {
        match session::window(self.window) {
            Some(window) if window.body != 0 => session::buffer(window.body),
            _ => Err(Error::new(
                ErrorKind::NotFound,
                "there is no buffer here; run the command in a file's window",
            )),
        }
    }

    /// Returns the span of the button that has run the command, in the text of [`Self::body`]. It
    /// fails if that text has changed since the user pressed the button.
    pub fn button_span(&self) -> Result<Span> {
        let body = self.body()?;
        if (body.id, body.version) != (self.buffer, self.version) {
            return Err(Error::new(
                ErrorKind::Conflict,
                "the text has changed since the button was pressed; press it again",
            ));
        }
        Ok(self.at)
    }

    /// Returns the root of the project of the command's window, else of the focused window, else
    /// of the newest one, else of the session. A window in the session's project counts as newer
    /// than one elsewhere, such as a library's. Requires `dir.read`.
    pub fn project(&self) -> Result<String> {
        if let Ok(root) = self
            .current_body()
            .and_then(|body| files::root(&body.directory))
        {
            return Ok(root);
        }

        let folders = self.folders();
        let directory_of = |window: &WindowInfo| Some(session::buffer(window.body).ok()?.directory);
        let is_in_project = |directory: String| {
            (folders.iter()).any(|folder| Path::new(&directory).starts_with(folder))
        };
        let mut windows = session::windows();
        windows.sort_by_cached_key(|window| {
            (
                window.focused,
                directory_of(window).is_some_and(is_in_project),
            )
        });

        let mut directories = windows.iter().rev().filter_map(directory_of);
        let root = directories.find_map(|directory| files::root(&directory).ok());
        let root = root.or_else(|| folders.into_iter().next());
        root.ok_or_else(|| {
            Error::failed("open a file in a project first; the home directory is not a project")
        })
    }

    /// Returns the root of the session's project, and those that the user has added to it. It is
    /// empty in a session without a project. Requires `dir.read`.
    pub fn folders(&self) -> Vec<String> {
        let settings = |buffer: BufferInfo| buffer.settings().ok();
        // Every buffer has the setting, but the tool may not be allowed to read the command's own.
        let own = session::buffer(self.buffer).ok().and_then(settings);
        let found = own.or_else(|| session::buffers().into_iter().find_map(settings));

        let lines = found.and_then(|mut all| all.remove("project.folders"));
        let lines = lines.unwrap_or_default();
        // The root of a folder that was deleted would be that of its parent.
        let existing = lines
            .lines()
            .filter(|folder| files::kind(folder) == Ok(DIRECTORY));
        Vec::from_iter(existing.filter_map(|folder| files::root(folder).ok()))
    }

    /// Returns whether a UI ran the command. Scripts cannot show overlays.
    pub fn is_interactive(&self) -> bool {
        editor::is_ui(self.asked_by)
    }

    /// Adds to the command's output, which goes to the script or to `+Errors`.
    pub fn print(&self, text: &str) -> Result {
        editor::print(self.call, text)
    }

    /// Lets the user go on typing while the command continues. Until then, their keys wait for it.
    pub fn release_keys(&self) {
        // It fails only for a script, whose keys do not wait.
        input::release_keys(self.call).ok();
    }

    /// Runs the rest of the command as a task, whose result ends it. Return this function's result
    /// from [`crate::Tool::command`].
    pub fn spawn(self, task: impl AsyncFnOnce(&Self) -> Result + 'static) -> Progress {
        self.note_start();
        tasks::spawn(async move {
            let result = task(&self).await;
            self.finish(result);
            Ok(())
        });
        Progress::Pending
    }

    /// Ends a command that returned [`crate::Progress::Pending`].
    pub fn finish(&self, result: Result) {
        forget_start(self.call);
        desk::done(self.call, result.as_ref().copied());
    }

    /// Remembers the text to which `body_selection` refers, unless that is known.
    pub(crate) fn note_start(&self) {
        let is_known = STARTS.with_borrow(|starts| starts.contains_key(&self.call));
        if !is_known && let Ok(body) = self.current_body() {
            STARTS.with_borrow_mut(|starts| starts.insert(self.call, (body.id, body.version)));
        }
    }
}

pub(crate) fn forget_start(call: u64) {
    STARTS.with_borrow_mut(|starts| starts.remove(&call));
}

/// Moves selections so that a command repeated in quick succession continues from its last result,
/// even if the UI has not applied that yet.
#[derive(Debug, Default)]
pub struct Selector(Option<Proposed>);

#[derive(Debug)]
struct Proposed {
    id: u64,
    window: WindowId,
    at: Span,
}

impl Selector {
    /// Returns the selection that a command should start from.
    pub fn current(&self, call: &Call) -> Span {
        let proposed = self.0.as_ref().filter(|last| last.window == call.window);
        proposed.map_or(call.body_selection, |last| last.at)
    }

    /// Proposes a selection in a window's body.
    pub fn select(&mut self, window: WindowId, at: Span) -> Result {
        let id = proposals::propose(&[Change::Select((window, at))])?;
        self.0 = Some(Proposed { id, window, at });
        Ok(())
    }

    /// Like [`Self::select`] in the command's window, and scrolls there if a UI ran the command.
    pub fn jump(&mut self, call: &Call, at: Span) -> Result {
        let window = call.window;
        if !call.is_interactive() {
            return self.select(window, at);
        }
        let address = format!("#{},#{}", at.q0, at.q1);
        let id = proposals::propose(&[Change::Show((call.current_body()?.id, address))])?;
        self.0 = Some(Proposed { id, window, at });
        Ok(())
    }

    /// Takes every event of the tool.
    pub fn handle(&mut self, event: &Event) {
        self.0.take_if(|last| match event {
            Event::Decided(id, _) => last.id == *id,
            // This comes sooner than the decision, which waits for the disk.
            Event::Selected(now) => now.window == last.window && now.at == last.at,
            _ => false,
        });
    }
}
