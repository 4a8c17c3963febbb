//! Stops a command that would close windows with edits, the last copy of a deleted file or a
//! running job. A user of the standard preset is asked. Others are warned, once per version.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Version, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::term::mode;
use apex_replica::model::{labels, preset};
use apex_replica::text::name;

use crate::exec::context::{Context, Then};
use crate::exec::error::{Error, Result};
use crate::exec::invocation::Invocation;
use crate::exec::obstacle;
use crate::exec::question::Step;
use crate::exec::resolution::{Resolution, Saving, Sequel};

/// With the acme preset, an unnamed window with fewer characters is closed without a warning.
const UNNAMED_COUNT_MAX: u64 = 100;
/// The version recorded with a warning about a running program, whose text keeps changing.
const RUNNING: Version = Version::new(u64::MAX);

/// A command that is about to close windows.
pub(super) struct Closing {
    pub(super) command: &'static str,
    /// Where it runs.
    pub(super) view: ViewId,
    pub(super) windows: Vec<WindowId>,
    /// Starts it again after an answer.
    pub(super) sequel: Sequel,
}

impl Closing {
    pub(super) fn by(command: &'static str, view: ViewId, windows: Vec<WindowId>) -> Self {
        Self {
            command,
            view,
            windows,
            sequel: Sequel::Command(command.into()),
        }
    }
}

/// Something that closing one window would lose.
struct Loss {
    kind: LossKind,
    name: String,
    view: ViewId,
    buffer: BufferId,
    version: Version,
    is_file: bool,
}

#[derive(Clone, Copy)]
enum LossKind {
    FullScreenProgram,
    Job,
    Edits,
    UnsentText,
    UnappliedEdits,
    LastCopy,
}

impl Loss {
    fn problem(&self) -> String {
        let predicate = match self.kind {
            LossKind::FullScreenProgram => "is running a full-screen program",
            LossKind::Job => "is running a job",
            LossKind::Edits => "has unsaved changes",
            LossKind::UnsentText => "has unsent text",
            LossKind::UnappliedEdits => "has edits that were not applied to their files",
            LossKind::LastCopy => "was deleted on disk",
        };
        format!("{} {predicate}", self.name)
    }

    /// Returns the line for a user who types commands.
    fn warning(&self, command: &str) -> String {
        let (name, problem) = (&self.name, self.problem());
        match self.kind {
            LossKind::FullScreenProgram | LossKind::Job => {
                format!("{problem}; {command} again to kill it\n")
            }
            LossKind::Edits => {
                format!("{name} modified; Put to save it, or {command} again to discard it\n")
            }
            LossKind::UnsentText | LossKind::UnappliedEdits => {
                format!("{problem}; {command} again to discard it\n")
            }
            LossKind::LastCopy => {
                format!("{problem}; Put to restore it, or {command} again to discard it\n")
            }
        }
    }

    const fn is_of_program(&self) -> bool {
        matches!(self.kind, LossKind::FullScreenProgram | LossKind::Job)
    }

    const fn can_be_saved(&self) -> bool {
        matches!(self.kind, LossKind::Edits | LossKind::LastCopy)
    }
}

/// Continues unless closing the windows would lose something whose loss has not been accepted.
pub(super) fn confirm(cx: &mut Context<'_>, closing: Closing, then: impl Then) -> Result {
    let file = |window: &WindowId| cx.env.buffer(ViewId::Body(*window)).ok()?.1.stored_copy();
    let paths = Vec::from_iter(closing.windows.iter().filter_map(file).map(String::from));
    // The files of a remote session cannot be checked while offline.
    if paths.is_empty() || cx.env.is_remote && cx.env.is_offline() {
        check(cx, &closing, &[])?;
        return then(cx);
    }

    cx.probe(paths.clone(), move |cx, found| {
        let mut deleted = paths;
        deleted.retain(|path| !found.contains(path));
        check(cx, &closing, &deleted)?;
        then(cx)
    })
}

fn check(cx: &mut Context<'_>, closing: &Closing, deleted: &[String]) -> Result {
    let mut losses: Vec<Loss> = Vec::new();
    let mut unsaved = BTreeMap::new();
    for view in closing.windows.iter().copied().map(ViewId::Body) {
        let (id, buffer) = cx.env.buffer(view)?;
        let stays_open = |window| !closing.windows.contains(&window);
        let has_other_window = cx.env.state().own_windows_of(id).any(stays_open);
        let is_listed = losses.iter().any(|loss| loss.buffer == id);
        if is_trivial(cx, buffer) || has_other_window || is_listed {
            continue;
        }

        if buffer.is_unsaved() {
            unsaved.insert(id, String::from(buffer.name()));
        }
        losses.extend(new_loss(cx, view, deleted)?);
    }

    if losses.is_empty() {
        return Ok(());
    }
    if obstacle::can_ask(cx) {
        return Err(ask(cx, closing, &losses));
    }

    let command = closing.command;
    let mut warnings = String::from_iter(losses.iter().map(|loss| loss.warning(command)));
    // The status line shows only the first line.
    if unsaved.len() > 1 {
        let names = name::list(&Vec::from_iter(unsaved.values().map(String::as_str)));
        warnings = format!("{command} again to discard the changes in {names}\n{warnings}");
    }
    Err(Error::logged(warnings))
}

/// Returns whether a buffer has no name, and no text that is worth a question.
fn is_trivial(cx: &Context<'_>, buffer: &Buffer) -> bool {
    let is_short = buffer.text().len() < UNNAMED_COUNT_MAX;
    let is_negligible = buffer.text().is_empty() || is_short && preset::is_acme(cx.env.state());
    buffer.name().is_empty() && is_negligible
}

/// Returns whether the user has edited the text that `apex -` has read.
fn is_edited_input(buffer: &Buffer) -> bool {
    let file_name = buffer.name().rsplit('/').next().unwrap_or_default();
    let is_input = buffer.kind() == BufferKind::Scratch && file_name.starts_with("+Stdin");
    is_input && buffer.undo_group().is_some()
}

/// Returns a loss in a view that has not been accepted.
fn new_loss(cx: &mut Context<'_>, view: ViewId, deleted: &[String]) -> Result<Option<Loss>> {
    let can_ask = obstacle::can_ask(cx);
    let (id, buffer) = cx.env.buffer(view)?;
    let has = |mode| cx.env.program(view).is_some_and(|(_, term)| term.has(mode));
    let is_unsaved = buffer.is_unsaved() || can_ask && is_edited_input(buffer);
    let has_unsent_text = cx.env.state().is_field(view) && !buffer.text().is_empty();
    let has_edits = can_ask && labels::have_edits(buffer);
    let is_deleted = deleted
        .iter()
        .any(|path| buffer.stored_copy() == Some(path));

    let candidates = [
        (has(mode::ALTERNATE), LossKind::FullScreenProgram, RUNNING),
        (has(mode::JOBS), LossKind::Job, RUNNING),
        (is_unsaved, LossKind::Edits, buffer.version()),
        (has_unsent_text, LossKind::UnsentText, buffer.version()),
        (has_edits, LossKind::UnappliedEdits, buffer.version()),
        (is_deleted, LossKind::LastCopy, buffer.version()),
    ];
    let Some((_, kind, version)) = candidates.into_iter().find(|(is_present, ..)| *is_present)
    else {
        return Ok(None);
    };

    let loss = Loss {
        kind,
        name: match buffer.name() {
            "" => "an unnamed window".into(),
            name => name.into(),
        },
        view,
        buffer: id,
        version,
        is_file: buffer.kind() == BufferKind::File,
    };
    Ok((!obstacle::accepts_loss(cx, id, version)).then_some(loss))
}

fn ask(cx: &mut Context<'_>, closing: &Closing, losses: &[Loss]) -> Error {
    let mut discard = Resolution::new(closing.view, closing.sequel.clone());
    if let Some(earlier) = &cx.task().resolution {
        discard.discards.clone_from(&earlier.discards);
    }
    let mut save = discard.clone();
    for loss in losses {
        discard.discards.push((loss.buffer, loss.version));
        if !loss.can_be_saved() {
            continue;
        }

        save.saves.push(Saving {
            // This question says that the file is gone, so the save need not ask that again.
            is_forced: matches!(loss.kind, LossKind::LastCopy),
            ..Saving::of(loss.view)
        });
        // A window such as `+Recovered` is only copied to a file, and still counts as unsaved.
        if !loss.is_file {
            save.discards.push((loss.buffer, loss.version));
        }
    }

    let step = |label, answer| Step::new(label, Invocation::Resolve(answer));
    let mut steps = Vec::new();
    match save.saves.len() {
        0 => {}
        1 => steps.push(step("Save and close", save)),
        _ => steps.push(step("Save all and close", save)),
    }
    steps.push(match losses.iter().all(Loss::is_of_program) {
        true => step("Stop it and close", discard),
        false => step("Discard and close", discard),
    });

    let mut problems = losses.iter().map(Loss::problem);
    let title = problems.next().unwrap_or_default();
    obstacle::ask(cx, title, Vec::from_iter(problems).join("\n"), steps)
}
