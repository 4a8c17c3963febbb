//! The state of a running Edit script, and the part of it that runs as a job.

use alloc::borrow::ToOwned as _;
use alloc::boxed::Box;
use alloc::collections::{BTreeSet, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, GroupId, Version, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::layout::Layout;
use apex_replica::model::state::State;
use apex_replica::model::{labels, records};
use apex_replica::protocol::PipeInput;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::node::Node;
use apex_replica::text::Span;
use apex_replica::text::edit;
use apex_replica::text::edit::Splice;
use apex_replica::text::lines::LineEnding;

use super::print::{self, Output};
use crate::exec::context::Context;
use crate::exec::error::{Error, Result};
use crate::exec::obstacle;
use crate::sam::monitor::Monitor;
use crate::sam::{Command, CommandError, File, Memory, Options, Outcome, Print, Request, Source};

/// Starts the same script from its beginning.
pub(super) type Again = Box<dyn FnOnce(&mut Context<'_>) -> Result + Send>;

/// A script's uncommitted changes to one buffer. The resulting text is in a [`File`].
pub(super) struct Staged {
    pub(super) buffer: BufferId,
    pub(super) view: ViewId,
    /// The version that `splices` and `dot` refer to.
    pub(super) base: Version,
    pub(super) dot: Span,
    pub(super) splices: Vec<Splice>,
    revision: Revision,
    is_file: bool,
    secrecy: Secrecy,
    has_labels: bool,
    ending: LineEnding,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Secrecy {
    Plain,
    Secret,
    Private,
}

impl Secrecy {
    fn of(state: &State, id: BufferId) -> Self {
        match (state.is_private(id), state.is_secret(id)) {
            (true, _) => Self::Private,
            (false, true) => Self::Secret,
            (false, false) => Self::Plain,
        }
    }
}

impl Staged {
    fn new(cx: &Context<'_>, view: ViewId) -> Option<(File, Self)> {
        let (id, buffer) = cx.env.buffer(view).ok()?;
        let (base, dot) = (buffer.version(), cx.env.dot(view));
        let file = File {
            text: buffer.text().clone(),
            dot,
            name: buffer.name().into(),
            is_modified: buffer.is_unsaved(),
            // Someone who can be asked is asked when the request is served.
            is_warned: obstacle::can_ask(cx) || cx.warning(id) == Some(base),
        };
        let staged = Self {
            buffer: id,
            view,
            base,
            dot,
            splices: Vec::new(),
            revision: cx.env.node().revision(id).logged(),
            is_file: buffer.kind() == BufferKind::File,
            secrecy: Secrecy::of(cx.env.state(), id),
            has_labels: labels::are_in(buffer),
            ending: LineEnding::from_setting(records::EOL.get(buffer)),
        };
        Some((file, staged))
    }

    /// Returns whether a snapshot has replaced the text of `base`, whose number may be used again.
    pub(super) fn is_retracted(&self, node: &Node) -> bool {
        node.edits_since(self.revision.with_version(self.base))
            .is_none()
    }

    pub(super) const fn input(&self, at: Span) -> PipeInput {
        PipeInput {
            buffer: self.buffer,
            version: self.base,
            at,
        }
    }
}

#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Script {
    pub(super) commands: VecDeque<Command>,
    pub(super) again: Option<Again>,
    pub(super) memory: Memory,
    pub(super) variables: Vec<(String, String)>,
    pub(super) warning: Option<Error>,
    /// These have an element for each buffer that has a window. Terminals come last.
    pub(super) files: Vec<File>,
    pub(super) staged: Vec<Staged>,
    terminal_count: usize,
    pub(super) current: Option<usize>,
    /// The command that waits for its sources, and the text of those that have arrived.
    pub(super) outcome: Option<Outcome>,
    pub(super) fetched: Vec<String>,
    pub(super) requests: VecDeque<Request>,
    pub(super) output: Vec<Output>,
    pub(super) is_truncated: bool,
    /// The ranges of the current file to select: those that the last command printed, if it printed
    /// nothing else, or the outputs of a pipe at several selections.
    pub(super) printed: Vec<Span>,
    /// Pipes to the commands of tools, which run after everything else.
    pub(super) tool_commands: Vec<(ViewId, Span, String)>,
    /// The undo group, and the buffers changed in it.
    pub(super) group: Option<GroupId>,
    pub(super) changed: Vec<BufferId>,
    /// Whether somebody else changed a buffer under the script, so that its positions are stale.
    pub(super) is_rebased: bool,
    /// Whether it is one pipe that runs at several selections.
    pub(super) is_at_each: bool,
    /// See [`Options::keeps_lines`].
    pub(super) keeps_lines: bool,
    /// Whether it ends with a cursor after each file's change, instead of selecting the change.
    pub(super) leaves_cursors: bool,
}

impl Script {
    pub(super) fn new(cx: &Context<'_>, body: Option<ViewId>, commands: Vec<Command>) -> Self {
        let state = cx.env.state();
        let mut seen = BTreeSet::new();
        let windows = state.layout().into_iter().flat_map(Layout::windows);
        let (terminals, texts): (Vec<_>, Vec<_>) = windows
            .filter(|it| Some(ViewId::Body(*it)) == body || !state.is_spare_side(*it))
            .map(ViewId::Body)
            // A loop over files would otherwise fail at a panel, which is read-only.
            .filter(|view| Some(*view) == body || state.any_dock_of(*view).is_none())
            .filter(|view| seen.insert(state.buffer_of(*view)))
            .map(|view| {
                body.filter(|body| state.buffer_of(*body) == state.buffer_of(view))
                    .unwrap_or(view)
            })
            .partition(|view| cx.env.terminal(*view).is_some());
        let (files, staged): (Vec<_>, Vec<_>) = texts
            .iter()
            .chain(&terminals)
            .filter_map(|view| Staged::new(cx, *view))
            .unzip();
        Self {
            is_at_each: commands.iter().any(Command::is_at_each),
            commands: commands.into(),
            memory: cx.runtime.memory.clone(),
            current: staged.iter().position(|staged| Some(staged.view) == body),
            files,
            staged,
            terminal_count: terminals.len(),
            ..Self::default()
        }
    }

    /// Copies the buffers again after a commit. Positions in a pending outcome or request stay
    /// valid only if nobody else edited those buffers.
    pub(super) fn refresh(&mut self, cx: &Context<'_>) {
        let count = self.files.len() - self.terminal_count;
        let copies = self.files.iter_mut().zip(&mut self.staged);
        for (index, (file, staged)) in copies.enumerate().take(count) {
            let Some(fresh) = Staged::new(cx, staged.view) else {
                continue;
            };
            if fresh.1.base != staged.base {
                // The pending outcome is rebased from the old version when it is committed.
                if self.outcome.is_some() {
                    continue;
                }
                self.is_rebased |= self.current == Some(index) && !self.printed.is_empty()
                    || self.requests.iter().any(
                        |request| matches!(request, Request::Write { file, .. } if *file == index),
                    );
            }
            (*file, *staged) = fresh;
        }
    }

    /// Puts the cursor at the end of the selection in each file with uncommitted changes.
    pub(super) fn deselect_changes(&mut self) {
        for (file, staged) in self.files.iter_mut().zip(&self.staged) {
            if !staged.splices.is_empty() {
                file.dot = Span::at(file.dot.q1);
            }
        }
        if self.is_at_each {
            for span in &mut self.printed {
                *span = Span::at(span.q1);
            }
        }
    }

    /// Runs commands until the script needs the host or has ended.
    pub(super) fn compute(&mut self, monitor: &Monitor) -> Result<(), CommandError> {
        let endings: Vec<_> = self.staged.iter().map(|staged| staged.ending).collect();
        let options = Options {
            endings: Some(&endings),
            monitor: Some(monitor),
            read_only_count: self.terminal_count,
            keeps_lines: self.keeps_lines,
        };
        while !monitor.should_stop() && self.requests.is_empty() && self.next_source().is_none() {
            if let Some(outcome) = self.outcome.take() {
                self.absorb(outcome, monitor);
            } else if let Some(mut command) = self.commands.pop_front() {
                self.outcome =
                    Some(command.run_with(&self.files, options, self.current, &mut self.memory)?);
                self.fetched.clear();
            } else {
                break;
            }
        }
        if monitor.should_stop() {
            // Free the partial result on this thread.
            self.outcome = None;
        }
        Ok(())
    }

    fn absorb(&mut self, outcome: Outcome, monitor: &Monitor) {
        let is_private = |file: usize| self.staged[file].secrecy != Secrecy::Plain;
        let output = print::render(
            &outcome,
            &self.files,
            &self.fetched,
            self.current,
            is_private,
        );
        if let Some(output) = output {
            monitor.reserve(output.text.len() as u64);
            self.output.push(output);
        }
        let copies = self.files.iter_mut().zip(&mut self.staged);
        for (change, (file, staged)) in outcome.files.iter().zip(copies) {
            let (mut splices, dot) = change.finish(&self.fetched);
            let count = splices.len();
            if staged.has_labels {
                splices.retain(|it| !labels::is_damaged_by(&file.text, it.at, &it.text));
            }
            // The command's selection counts on all of its splices.
            file.dot = match splices.first() {
                _ if splices.len() == count => dot,
                Some(first) => Span::at(first.at.q0),
                None => file.dot,
            };
            if splices.is_empty() {
                continue;
            }
            // After the last command nothing reads the copy.
            if !self.commands.is_empty() {
                edit::apply(&mut file.text, &splices);
            }
            (file.is_modified, file.is_warned) = (staged.is_file, false);
            staged.splices = if staged.splices.is_empty() {
                splices
            } else {
                edit::compose(&staged.splices, &splices)
            };
        }
        let spans = outcome.prints.iter().map(|print| match print {
            Print::Text { file, at } if Some(*file) == outcome.current => Some(*at),
            _ => None,
        });
        self.printed = spans.collect::<Option<_>>().unwrap_or_default();
        if self.is_at_each
            && let Some(file) = outcome.current
        {
            self.printed = inserted_spans(&self.staged[file].splices);
        }
        self.current = outcome.current;
        self.requests = outcome.requests.into();
    }

    /// Adds the line endings that keep a replacement for dot apart from the lines around it.
    pub(super) fn complete_lines(&self, new: &mut String) {
        let Some(index) = self.current.filter(|_| !new.is_empty()) else {
            return;
        };
        let File { text, dot, .. } = &self.files[index];
        if dot.is_empty() {
            // Inserting it gives it the buffer's own endings.
            *new = LineEnding::Lf.convert(new).into_owned();
        }
        let starts_line = |q| text.line_content(q).q0 == q;
        if !new.ends_with('\n') && starts_line(dot.q1) {
            new.push('\n');
        }
        if !starts_line(dot.q0) {
            new.insert(0, '\n');
        }
    }

    pub(super) fn next_source(&self) -> Option<&Source> {
        self.outcome.as_ref()?.sources.get(self.fetched.len())
    }

    /// Returns whether the output of the next source is printed, and not inserted.
    pub(super) fn prints_next_source(&self) -> bool {
        let next = Print::Source(self.fetched.len());
        let outcome = self.outcome.as_ref();
        outcome.is_some_and(|outcome| outcome.prints.contains(&next))
    }

    /// Returns whether the next shell command reads text that has not been committed.
    pub(super) fn pipes_own_changes(&self) -> bool {
        let Some(Source::Shell { input, .. }) = self.next_source() else {
            return false;
        };
        input.is_some_and(|(file, _)| !self.staged[file].splices.is_empty())
    }

    fn will_change(&self, file: usize) -> bool {
        self.outcome
            .as_ref()
            .is_some_and(|outcome| outcome.files[file].is_change())
    }

    pub(super) fn changes_only_private(&self) -> bool {
        (0..self.files.len())
            .all(|file| self.staged[file].secrecy == Secrecy::Private || !self.will_change(file))
    }

    pub(super) fn check_read_only(&self) -> Result {
        let mut terminals = (0..self.files.len()).rev().take(self.terminal_count);
        if terminals.any(|file| self.will_change(file) || !self.staged[file].splices.is_empty()) {
            return Err(Error::logged(Error::read_only().message));
        }
        Ok(())
    }

    /// Returns the first word of the next source and the view of its input, if it is a pipe.
    pub(super) fn next_pipe(&self) -> Option<(&str, ViewId)> {
        let Source::Shell { command, input } = self.next_source()? else {
            return None;
        };
        let (file, _) = (*input)?;
        Some((command.split_whitespace().next()?, self.staged[file].view))
    }

    /// Returns whether somebody has edited a buffer that the pending outcome changes.
    pub(super) fn is_outdated(&self, state: &State) -> bool {
        self.staged.iter().enumerate().any(|(file, staged)| {
            let buffer = state.buffer(staged.buffer);
            self.will_change(file) && buffer.is_none_or(|it| it.version() != staged.base)
        })
    }

    /// Takes pipes to the commands of tools, such as `,|Fmt`, out of the pending outcome.
    pub(super) fn extract_tool_commands(&mut self, state: &State) -> Result {
        let Some(outcome) = &self.outcome else {
            return Ok(());
        };
        let mut found = Vec::new();
        for source in &outcome.sources {
            if let Source::Shell { command, input } = source
                && let Some((file, at)) = *input
                && let Some(name) = command.split_whitespace().next()
                && state.meta().tool_of(name).is_some()
            {
                found.push((self.staged[file].view, at, command.trim().to_owned()));
            }
        }
        let Some((_, _, command)) = found.first() else {
            return Ok(());
        };
        let refuse = |rule| {
            Err(Error::logged(format!(
                "{command} is a tool command; it {rule}"
            )))
        };
        if found.len() < outcome.sources.len() || !self.commands.is_empty() {
            return refuse("must come last, with no other pipes");
        }
        if found.windows(2).any(|pair| pair[0].0 == pair[1].0) {
            return refuse("accepts one range per buffer");
        }
        self.tool_commands = found;
        self.outcome = None;
        Ok(())
    }
}

/// Returns where the texts of some splices are once all have been applied.
fn inserted_spans(splices: &[Splice]) -> Vec<Span> {
    let mut spans = Vec::new();
    let mut added = 0;
    let mut removed = 0;
    for splice in splices {
        let start = splice.at.q0 + added - removed;
        spans.push(Span::new(start, start + splice.count()));
        added += splice.count();
        removed += splice.at.len();
    }
    spans
}
