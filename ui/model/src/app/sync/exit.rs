//! The `Exit` command, and the report of work that the daemon has not stored.

use apex_commands::exec::{Engine, Invocation, Kind, Resolution, Saving, Sequel, Step};
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::{Buffer, is_recovered_name};
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp};
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::sharing;
use apex_replica::text::name::list;

use super::excerpt::Excerpt;
use super::recovery::Recovery;
use super::{awaited, private_edits};
use crate::app::bindings::Bindings;
use crate::app::failure::{Result, fail};
use crate::app::input::gate::Gate;
use crate::app::input::pending;
use crate::app::workspace::{Workspace, neighbours};
use crate::spool::Stranded;

#[derive(Debug, Default)]
pub(crate) struct ExitGuard {
    /// The last result of [`losses`] that the user saw.
    warned_losses: Vec<String>,
    /// The unsaved buffers of other projects that the user has been warned about.
    warned_elsewhere: Vec<String>,
    /// The unconfirmed private edits that the user has been warned about.
    warned_edits: Vec<Revision>,
    /// The result of [`unplaced_len`] at the last warning.
    warned_len: usize,
    /// Whether the front end is closing, so that nobody can be asked.
    is_forced: bool,
    /// The warnings with which `Exit` has just failed, until they are shown as a question.
    unasked: Option<Vec<String>>,
}

impl ExitGuard {
    /// Exits without a question.
    pub(crate) fn force(&mut self, ws: &mut Workspace) {
        self.is_forced = true;
        ws.leave("");
    }

    /// Returns whether leaving now would lose private edits without a warning.
    pub(crate) fn must_ask(&self, ws: &Workspace) -> bool {
        let is_new = |edit: &Revision| !self.warned_edits.contains(edit);
        let has_new_edits = private_edits::unconfirmed(ws).iter().any(is_new);
        !self.is_forced && (has_new_edits || self.has_new_unplaced_text(ws))
    }

    fn has_new_unplaced_text(&self, ws: &Workspace) -> bool {
        let len = unplaced_len(ws);
        len > 0 && len != self.warned_len
    }

    /// Returns warnings, after one about any unconfirmed private edits.
    pub(crate) fn ask(&mut self, ws: &Workspace, warnings: Vec<String>) -> String {
        self.warned_edits = private_edits::unconfirmed(ws);
        self.warned_len = unplaced_len(ws);
        let all: Vec<_> = unconfirmed_warning(ws)
            .into_iter()
            .chain(warnings)
            .collect();
        let message = format!("{}; {}", repeat_to_quit(ws), all.join("; "));
        self.unasked = (!ws.session.is_acme()).then_some(all);
        message
    }

    /// Returns the title and the detail of the question about a failed `Exit`.
    pub(crate) fn take_question(&mut self) -> Option<(String, String)> {
        let warnings = self.unasked.take()?;
        Some(("Quit with unsaved changes?".into(), warnings.join("\n")))
    }

    /// Exits, unless there are unsaved changes that the user has not been warned about.
    pub(crate) fn exit(
        &mut self,
        ws: &mut Workspace,
        engine: &mut Engine,
        recovery: &Recovery,
    ) -> Result {
        self.unasked = None;
        if !ws.awaited.is_empty() && losses(ws, engine, recovery).is_empty() {
            return exit_waiting(ws, engine);
        }
        let mut names = Vec::new();
        let mut count = 0;
        let mut is_new = self.has_new_unplaced_text(ws);
        for (id, buffer) in ws
            .state()
            .buffers()
            .filter(|(_, buffer)| buffer.is_unsaved())
        {
            // A Put in progress is awaited on the way out.
            let is_saving = engine.saving().any(|saved| saved == (id, buffer.version()));
            // Another UI's user is warned about the files that it holds.
            let holder = ws.session.leader_of(id);
            let is_others = holder != ws.node().attachment() && sharing::shares(ws.state(), holder);
            if !is_saving && (ws.session.client.can_lead() && !is_others || buffer.is_private()) {
                count += 1;
                is_new |= engine.warn_once(id, buffer.version());
                if !buffer.is_private() {
                    names.push(buffer.name().to_owned());
                }
            }
        }

        let elsewhere =
            Vec::from_iter(ws.neighbours.unattended().flat_map(neighbours::short_names));
        let mut in_progress = elsewhere.clone();
        // Recovered text is no work in progress. It stays, and the farewell names it.
        in_progress.retain(|name| !is_recovered_name(name));
        is_new |= in_progress
            .iter()
            .any(|name| !self.warned_elsewhere.contains(name));
        self.warned_elsewhere.clone_from(&in_progress);
        count += in_progress.len();
        // They come first, because the end of the list may be cut off and no tab shows them.
        names.splice(..0, in_progress);

        let is_offline = ws.session.is_offline();
        let state = if is_offline {
            "offline with unsaved changes"
        } else {
            "unsaved changes stay in the session"
        };
        let mut warnings = losses(ws, engine, recovery);
        if is_new || !warnings.is_empty() && warnings != self.warned_losses {
            self.warned_losses.clone_from(&warnings);
            if count > names.len() && !names.is_empty() {
                // The status line may have no room for the second list.
                warnings.insert(0, format!("{count} files are unsaved"));
            }
            warnings.extend((!names.is_empty()).then(|| format!("{state}: {}", list(&names))));
            return fail(self.ask(ws, warnings));
        }
        let label = &ws.state().meta().label;
        let mut message = if ws.session.is_viewer() {
            format!("stopped viewing session {label}")
        } else if is_offline {
            format!(
                "apexd was disconnected; `apex --session {label}` opens its copy of the session"
            )
        } else {
            format!("session {label} goes on running; reopen it with `apex --session {label}`")
        };
        if !elsewhere.is_empty() {
            message += &format!("; unsaved in other projects: {}", list(&elsewhere));
        }
        ws.leave(message);
        Ok(())
    }
}

/// Warns if the focused file has unsaved changes in another session.
pub(crate) fn warn_of_unsaved_elsewhere(ws: &mut Workspace) {
    let state = ws.session.node().state();
    let body = ws
        .focused_body()
        .and_then(|view| state.buffer(state.buffer_of(view)?));
    let file = body.filter(|body| body.kind() == BufferKind::File && body.name().starts_with('/'));
    if let Some(warning) = file.and_then(|file| ws.neighbours.warn_once(file.name())) {
        ws.mention(warning);
    }
}

/// Returns the answers to the question about a failed `Exit`.
pub(crate) fn steps(ws: &Workspace, view: ViewId) -> Vec<Step> {
    let state = ws.state();
    let mut answer = Resolution::new(view, Sequel::SaveAllAndExit);
    let mut has_named = false;
    for (id, buffer) in state.buffers().filter(|(_, buffer)| buffer.is_modified()) {
        if !buffer.name().is_empty() {
            has_named = true;
        } else if !buffer.text().is_empty() {
            let window = state.windows_of(id).next();
            answer
                .saves
                .extend(window.map(ViewId::Body).map(Saving::of));
        }
    }
    let can_save = ws.session.is_live() && (has_named || !answer.saves.is_empty());

    let save = Step::new("Save all and quit", Invocation::Resolve(answer));
    let quit = Step::command("Quit without saving", view, "Exit");
    let mut others = ws.neighbours.unattended();
    let busy = others.find(|other| other.names.iter().any(|name| !is_recovered_name(name)));
    let visit = busy.map(|other| {
        let label = format!("Go to {}", neighbours::project_name(other));
        Step::command(&label, view, format!("Sessions {}", other.label))
    });
    // Saving reaches only this session, so it would not leave everything saved.
    let save = (can_save && visit.is_none()).then_some(save);
    save.into_iter().chain(visit).chain([quit]).collect()
}

fn repeat_to_quit(ws: &Workspace) -> &'static str {
    match ws.session.is_acme() {
        true => "Exit again to quit",
        false => "Quit again to leave",
    }
}

/// Exits a UI that `--wait` has started. It warns only about the files of that call.
fn exit_waiting(ws: &mut Workspace, engine: &mut Engine) -> Result {
    let mut is_new = false;
    for (id, buffer) in awaited::unsaved(ws) {
        if engine.saving().all(|saved| saved != (id, buffer.version())) {
            is_new |= engine.warn_once(id, buffer.version());
        }
    }
    if is_new {
        return fail(match ws.session.is_acme() {
            true => "unsaved changes; save them first, or Exit again to abort",
            false => "unsaved changes; save them first, or Quit again to abort",
        });
    }
    ws.leave("");
    Ok(())
}

/// Describes what the session may not keep after this UI has exited.
fn losses(ws: &Workspace, engine: &Engine, recovery: &Recovery) -> Vec<String> {
    let mut warnings = private_warnings(ws, engine, recovery);
    let deferred: Vec<&str> = engine.deferred_saves().collect();
    if !deferred.is_empty() {
        warnings.push(format!("exiting cancels the save of {}", list(&deferred)));
    }
    warnings
}

/// Returns the length of the private text that has yet to reach its window. No spool holds it.
fn unplaced_len(ws: &Workspace) -> usize {
    ws.pending.private_unplaced_len(&ws.session.client)
}

fn unconfirmed_warning(ws: &Workspace) -> Option<String> {
    let edits = private_edits::unconfirmed(ws).into_iter();
    let mut names: Vec<&str> = edits
        .map(|edit| ws.state().shown_name(edit.buffer()))
        .collect();
    if unplaced_len(ws) > 0 {
        names.push("+Private+Recovered");
    }

    (!names.is_empty())
        .then(|| format!("unconfirmed private text is lost on exit: {}", list(&names)))
}

/// Warns if exiting would lose unsaved private text or leave it only in the daemon's memory.
fn private_warnings(ws: &Workspace, engine: &Engine, recovery: &Recovery) -> Vec<String> {
    let is_saving = |id, version| engine.saving().any(|saved| saved == (id, version));
    let names: Vec<&str> = ws
        .state()
        .private_buffers()
        .filter(|(id, buffer)| buffer.is_unsaved() && !is_saving(*id, buffer.version()))
        .map(|(_, buffer)| buffer.name())
        .collect();
    let when = if ws.session.is_offline() {
        "on exit"
    } else {
        "if the daemon stops"
    };
    let unsaved = format!("unsaved private text is lost {when}: {}", list(&names));
    let unsaved = (!names.is_empty()).then_some(unsaved);
    recovery.warning().into_iter().chain(unsaved).collect()
}

/// Returns the buffers with edits that the daemon has not stored, and the text that has not reached
/// a buffer, as buffers of its own. Private text is left out.
pub(crate) fn unstored_copies(ws: &Workspace, stranded: Option<Stranded>) -> Vec<Buffer> {
    if !ws.session.is_attached() {
        return Vec::new();
    }
    let ids = ws.state().buffers().map(|(id, _)| id);
    let owed = ids.filter(|id| ws.session.client.owes(*id));
    let shown = owed.filter_map(|id| ws.node().shown(id));
    let mut copies: Vec<Buffer> = shown.filter(|it| !it.is_private()).cloned().collect();
    let queued = pending::texts(ws).into_iter();
    let queued = queued.map(|(id, text)| (ws.state().shown_name(id).into(), text));
    for (target, text) in queued.chain(stranded.map(|kept| (kept.target, kept.text))) {
        let name = format!("{target}.typed");
        let mut copy = Buffer::new(BufferKind::Scratch, name);
        let loaded = copy.apply(&BufferOp::Load { text }, None, &ApplyLimits::default());
        copies.extend(loaded.map(|_| copy));
    }
    copies
}

/// The places that can have work which the daemon has not confirmed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Unconfirmed<'a> {
    pub(crate) ws: &'a Workspace,
    pub(crate) engine: &'a Engine,
    pub(crate) gate: &'a Gate,
    pub(crate) recovery: &'a Recovery,
    pub(crate) guard: &'a ExitGuard,
    /// Interprets the held keys.
    pub(crate) bindings: &'a Bindings,
    /// Whether vim's registers and marks are still being stored.
    pub(crate) is_archiving: bool,
}

impl Unconfirmed<'_> {
    /// Returns whether there is any such input, edit or save.
    fn exists(self) -> bool {
        let client = &self.ws.session.client;
        !self.ws.pending.is_empty()
            || self.has_input()
            || client.is_recovering()
            || client.unsynced_count() > 0
            || self.is_saving()
    }

    pub(crate) fn has_input(self) -> bool {
        !self.gate.is_empty()
    }

    pub(crate) fn delays_exit(self) -> bool {
        let session = &self.ws.session;
        let is_online = session.is_attached() && !session.is_offline();
        self.is_archiving || is_online && (session.client.is_inheriting() || self.exists())
    }

    pub(crate) fn has_private_text(self) -> bool {
        unconfirmed_warning(self.ws).is_some()
            || !private_warnings(self.ws, self.engine, self.recovery).is_empty()
    }

    pub(crate) fn must_ask(self) -> bool {
        self.guard.must_ask(self.ws)
    }

    fn is_saving(self) -> bool {
        self.engine.saving().next().is_some()
            || self.engine.deferred_saves().next().is_some()
            || self.engine.is_busy_with(Kind::SaveAll)
    }

    /// Returns whether a front end should ask before it is closed.
    pub(crate) fn is_at_risk(self) -> bool {
        unconfirmed_warning(self.ws).is_some()
            || self.recovery.warning().is_some()
            || self.is_saving()
            || self.ws.session.is_offline()
                && (self.exists() || !losses(self.ws, self.engine, self.recovery).is_empty())
    }

    /// Describes all of it, for printing after the UI has exited.
    pub(crate) fn report(self, excerpt: &Excerpt) -> Option<String> {
        let ws = self.ws;
        let held = crate::shutdown::unapplied_keys(self.gate.len());
        if !ws.session.is_attached() {
            let typed = excerpt.report(self.gate, self.bindings);
            return Some(Vec::from_iter([held?].into_iter().chain(typed)).join("\n"));
        }
        let mut lines = Vec::new();
        let typed = pending::text(ws);
        if !typed.is_empty() {
            lines.push(format!("typed but not yet applied:\n{typed}"));
        }
        if pending::has_commands(ws) {
            lines.push("a queued command was not run; check that your files are saved".into());
        }
        lines.extend(held);
        lines.extend(unjournaled_text(ws));
        lines.extend(unconfirmed_warning(ws));
        if ws.session.is_offline() {
            lines.extend(private_warnings(ws, self.engine, self.recovery));
        }
        if ws.session.client.is_recovering() {
            lines.push("edits made before another UI took over have not been recovered yet".into());
        }
        for (buffer, _) in self.engine.saving() {
            let name = ws.state().buffer(buffer).map_or("a file", Buffer::name);
            lines.push(format!("{name}: apexd has not confirmed the save"));
        }
        for name in self.engine.deferred_saves() {
            lines.push(format!("{name}: not saved, because apexd was disconnected"));
        }
        (!lines.is_empty()).then(|| lines.join("\n"))
    }
}

fn unjournaled_text(ws: &Workspace) -> impl Iterator<Item = String> {
    let drafts = ws.session.client.drafted_texts();
    drafts
        .filter(|(_, typed)| !typed.is_empty())
        .map(|(name, typed)| {
            let name = match name {
                "" => "a tag or an unnamed buffer",
                name => name,
            };
            format!("typed in {name}, but not yet journaled:\n{typed}")
        })
}
