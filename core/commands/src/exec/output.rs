//! Tracks the windows that commands print to, so that new output can be shown and walked.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use apex_replica::ids::{BufferId, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::OUTPUT_TERMINAL;
use apex_replica::protocol::shell::BUILD_WINDOW;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::windows;
use apex_replica::sort::{Gather, Sort};
use apex_replica::text::Text;

use super::causes::Writer;
use super::env::Env;
use super::origin::Commands;

/// The most windows whose latest command is remembered.
const WINDOW_COUNT_MAX: usize = 16;
/// The most commands that are remembered for one window.
const COMMAND_COUNT_MAX: usize = 64;

/// The latest command that prints to a window.
struct Run {
    window: String,
    /// The version of the window's buffer when the command started.
    before: Option<Version>,
    /// Where its output starts.
    start: u64,
    is_shown: bool,
    /// This command and earlier ones, each with the start of its output.
    commands: Vec<(u64, String)>,
}

#[derive(Default)]
pub(crate) struct Output {
    /// Oldest first.
    runs: Vec<Run>,
    /// The version of each scratch buffer at the last step through a list.
    seen: BTreeMap<BufferId, Version>,
    /// Whether no command has started since that step.
    is_quiet: bool,
    pub(crate) list: Option<List>,
}

/// The list of locations that is being walked.
pub(crate) struct List {
    pub(crate) view: ViewId,
    version: Option<Version>,
    /// Whether the last step found no further location.
    pub(crate) is_exhausted: bool,
    /// Each file as it was when the list first led to it. Line numbers refer to that text.
    pub(crate) files: BTreeMap<BufferId, (Revision, Text)>,
}

fn scratch_buffers<'a>(env: &'a Env<'_>) -> impl Iterator<Item = (BufferId, &'a Buffer)> {
    let state = env.state();
    state.texts().filter(|(id, buffer)| {
        let is_shell = state.term(id.term()).is_some() && !is_command_terminal(env, *id);
        buffer.kind() == BufferKind::Scratch && !is_shell
    })
}

/// Returns whether a buffer is a terminal in which a tool runs one command, such as a task. Unlike
/// in a shell, all of its text is that command's output.
pub(crate) fn is_command_terminal(env: &Env<'_>, buffer: BufferId) -> bool {
    let state = env.state();
    let mut windows = state.windows_of(buffer).filter_map(|id| state.window(id));
    windows.any(|window| OUTPUT_TERMINAL.get(window).is_some())
}

impl Output {
    /// Records that a command is about to print to a window.
    pub(crate) fn expect(&mut self, env: &Env<'_>, window: String) {
        let id = env.state().buffer_named(&window);
        let buffer = id.and_then(|id| env.state().buffer(id));
        let kept = buffer.filter(|_| !window.ends_with(BUILD_WINDOW));
        self.is_quiet = false;
        let start = kept.map_or(0, |buffer| buffer.text().len());
        let earlier = self.runs.extract_if(.., |run| run.window == window).last();
        let mut commands = earlier.map(|run| run.commands).unwrap_or_default();
        commands.retain(|(earlier, _)| *earlier < start);
        commands.drain(..commands.len().saturating_sub(COMMAND_COUNT_MAX));
        commands.push((start, String::new()));
        self.runs.push(Run {
            window,
            before: buffer.map(Buffer::version),
            start,
            is_shown: false,
            commands,
        });
        if self.runs.len() > WINDOW_COUNT_MAX {
            self.runs.remove(0);
        }
    }

    /// Records the command line of the command that was last expected.
    pub(crate) fn set_command(&mut self, line: &str) {
        if let Some((_, command)) = self.runs.last_mut().and_then(|run| run.commands.last_mut()) {
            *command = line.into();
        }
    }

    /// Returns the commands whose output a view shows.
    pub(super) fn commands(&self, env: &Env<'_>, view: ViewId) -> Commands {
        let name = env.buffer(view).map_or("", |(_, buffer)| buffer.name());
        if env.terminal(view).is_some() {
            Commands::Terminal
        } else if name.ends_with(BUILD_WINDOW) {
            Commands::Build
        } else {
            let run = self.runs.iter().find(|run| run.window == name);
            Commands::Listed(run.map(|run| run.commands.clone()).unwrap_or_default())
        }
    }

    /// Returns a window in which a command's first output has arrived, once.
    pub(super) fn take_arrived(&mut self, env: &Env<'_>) -> Option<ViewId> {
        let mut unshown = self.runs.iter_mut().filter(|run| !run.is_shown);
        unshown.find_map(|run| {
            let id = env.state().buffer_named(&run.window)?;
            let window = windows::window_of_buffer(env.node(), id)?;
            let version = env.state().buffer(id).map(Buffer::version);
            let writer = env.causes.as_ref().and_then(|it| it.writer(&run.window));
            if writer == Some(Writer::Foreign) {
                run.before = version;
            }
            run.is_shown = version != run.before;
            run.is_shown.then_some(ViewId::Body(window))
        })
    }

    /// Returns where the latest command's output starts in a buffer.
    pub(crate) fn start(&self, buffer: &Buffer) -> u64 {
        let run = self.runs.iter().find(|run| run.window == buffer.name());
        run.map(|run| run.start)
            .filter(|start| *start < buffer.text().len())
            .unwrap_or(0)
    }

    /// Returns the windows that commands have written since the last step, the latest first.
    pub(crate) fn fresh(&self, env: &Env<'_>) -> Vec<ViewId> {
        let names = self.runs.iter().rev().map(|run| &run.window);
        let rank = |buffer: &Buffer| match names.clone().position(|name| name == buffer.name()) {
            Some(0) => Some(0),
            // A tool may have answered the latest command in a window of its own.
            None => (!self.is_quiet).then_some(1),
            Some(age) => Some(age + 1),
        };
        let mut windows: Vec<_> = scratch_buffers(env)
            .filter(|(id, buffer)| self.seen.get(id) != Some(&buffer.version()))
            .filter_map(|(id, it)| {
                Some((
                    rank(it)?,
                    Reverse(windows::window_of_buffer(env.node(), id)?),
                ))
            })
            .collect();
        windows.order();
        windows.iter().map(|(_, id)| ViewId::Body(id.0)).collect()
    }

    /// Makes a window the current list, or ends the walk.
    pub(crate) fn choose(&mut self, env: &Env<'_>, view: Option<ViewId>) {
        self.is_quiet = true;
        self.seen = scratch_buffers(env)
            .map(|(id, buffer)| (id, buffer.version()))
            .gather();
        let old = self.list.take();
        self.list = view.map(|view| {
            let version = env.buffer(view).ok().map(|(_, buffer)| buffer.version());
            let same = old.filter(|old| old.view == view && old.version == version);
            List {
                view,
                version,
                is_exhausted: false,
                files: same.map(|old| old.files).unwrap_or_default(),
            }
        });
    }
}
