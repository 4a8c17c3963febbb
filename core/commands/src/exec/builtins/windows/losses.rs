//! Warns, once per version, if closing windows would lose edits, the last copy of a deleted file or
//! a running job.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{Version, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::labels;
use apex_replica::model::term::mode;
use apex_replica::text::name;

use crate::exec::context::{Context, Then};
use crate::exec::effect::Step;
use crate::exec::error::{Error, Result};
use crate::exec::invocation::Invocation;
use crate::exec::obstacle;

/// An unnamed window with fewer characters is closed without a warning, as in acme.
const UNNAMED_COUNT_MAX: u64 = 100;
/// The version recorded with a warning about a running program, whose text keeps changing.
const RUNNING: Version = Version::new(u64::MAX);

/// A command that is about to close windows.
pub(super) struct Closing {
    pub(super) command: &'static str,
    /// Where it runs.
    pub(super) view: ViewId,
    pub(super) windows: Vec<WindowId>,
}

/// Something that closing one window would lose.
struct Loss {
    kind: LossKind,
    name: String,
    view: ViewId,
    /// Whether saving the window would prevent it.
    can_be_saved: bool,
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
}

/// Continues unless closing the windows would lose something that the user was not warned about.
pub(super) fn confirm(cx: &mut Context<'_>, closing: Closing, then: impl Then) -> Result {
    let file = |window: &WindowId| file_of(cx.env.buffer(ViewId::Body(*window)).ok()?.1);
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

/// Returns the file that should hold a copy of an unmodified buffer's text.
fn file_of(buffer: &Buffer) -> Option<&str> {
    let has_copy = !buffer.is_unsaved() && !buffer.text().is_empty();
    Some(&buffer.saved().filter(|_| has_copy)?.path)
}

fn check(cx: &mut Context<'_>, closing: &Closing, deleted: &[String]) -> Result {
    let mut losses = Vec::new();
    let mut unsaved = BTreeMap::new();
    for view in closing.windows.iter().copied().map(ViewId::Body) {
        let (id, buffer) = cx.env.buffer(view)?;
        let is_trivial = buffer.name().is_empty() && buffer.text().len() < UNNAMED_COUNT_MAX;
        let mut showing = cx.env.state().own_windows_of(id);
        if is_trivial || showing.any(|window| !closing.windows.contains(&window)) {
            continue;
        }
        drop(showing);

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

/// Returns a loss in a view that the user has not been warned about, and notes the warning.
fn new_loss(cx: &mut Context<'_>, view: ViewId, deleted: &[String]) -> Result<Option<Loss>> {
    let can_ask = obstacle::can_ask(cx);
    let (id, buffer) = cx.env.buffer(view)?;
    let has = |mode| cx.env.program(view).is_some_and(|(_, term)| term.has(mode));
    let has_unsent_text = cx.env.state().is_field(view) && !buffer.text().is_empty();
    let has_edits = can_ask && labels::have_edits(buffer);
    let is_deleted = file_of(buffer).is_some_and(|file| deleted.iter().any(|path| path == file));

    let candidates = [
        (has(mode::ALTERNATE), LossKind::FullScreenProgram, RUNNING),
        (has(mode::JOBS), LossKind::Job, RUNNING),
        (buffer.is_unsaved(), LossKind::Edits, buffer.version()),
        (has_unsent_text, LossKind::UnsentText, buffer.version()),
        (has_edits, LossKind::UnappliedEdits, buffer.version()),
        (is_deleted, LossKind::LastCopy, buffer.version()),
    ];
    let mut present = candidates
        .into_iter()
        .filter(|(is_present, ..)| *is_present);
    let new = present.find(|(.., version)| cx.runtime.warn_once(id, *version));

    Ok(new.map(|(_, kind, _)| Loss {
        kind,
        name: match buffer.name() {
            "" => "an unnamed window".into(),
            name => name.into(),
        },
        view,
        can_be_saved: buffer.kind() == BufferKind::File && !buffer.name().is_empty(),
    }))
}

/// The step that discards repeats the command, so it does not cover what has been typed since.
fn ask(cx: &mut Context<'_>, closing: &Closing, losses: &[Loss]) -> Error {
    let mut steps = Vec::new();
    if let [only] = losses
        && only.can_be_saved
        && only.view == closing.view
    {
        let view = only.view;
        steps.push(Step::new(
            "Save and close",
            Invocation::SaveAndClose { view },
        ));
    }
    let label = match losses.iter().all(Loss::is_of_program) {
        true => "Stop it and close",
        false => "Discard and close",
    };
    steps.push(Step::command(label, closing.view, closing.command));

    let mut problems = losses.iter().map(Loss::problem);
    let title = problems.next().unwrap_or_default();
    obstacle::ask(cx, title, Vec::from_iter(problems).join("\n"), steps)
}
