//! The `Exit` command, and the report of work that the daemon has not stored.

use apex_core::exec::Engine;
use apex_core::ids::{Seq, Shard};
use apex_core::model::buffer::Buffer;
use apex_core::replica::sharing;
use apex_core::text::name::list;

use super::awaited;
use super::gate::Gate;
use super::pending;
use super::recovery::Recovery;
use crate::app::workspace::Workspace;
use crate::spool::Typed;

#[derive(Debug, Default)]
pub(crate) struct ExitGuard {
    /// The last warnings about private text.
    private_warnings: Vec<String>,
}

impl ExitGuard {
    /// Exits, unless there are unsaved changes that the user has not been warned about.
    pub(crate) fn exit(&mut self, ws: &mut Workspace, engine: &mut Engine, recovery: &Recovery) {
        if !ws.awaited.is_empty() && private_warnings(ws, engine, recovery).is_empty() {
            return exit_waiting(ws, engine);
        }
        let (mut names, mut count, mut is_new) = (Vec::new(), 0, false);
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
                names.extend((!buffer.is_private()).then_some(buffer.name()));
            }
        }
        let is_offline = ws.session.is_offline();
        let state = if is_offline {
            "offline with unsaved changes"
        } else {
            "unsaved changes stay in the session"
        };
        let mut warnings = private_warnings(ws, engine, recovery);
        if is_new || !warnings.is_empty() && warnings != self.private_warnings {
            self.private_warnings.clone_from(&warnings);
            if !warnings.is_empty() && !names.is_empty() {
                // The status line may have no room for the second list.
                warnings.insert(0, format!("{count} files are unsaved"));
            }
            warnings.extend((!names.is_empty()).then(|| format!("{state}: {}", list(&names))));
            return ws.error(&format!("Exit again to quit; {}", warnings.join("; ")));
        }
        let label = &ws.state().meta().label;
        let message = if ws.session.is_viewer() {
            format!("stopped viewing session {label}")
        } else if is_offline {
            format!(
                "apexd was disconnected; `apex --session {label}` opens its copy of the session"
            )
        } else {
            format!("session {label} goes on running; reopen it with `apex --session {label}`")
        };
        ws.leave(message);
    }
}

/// Exits a UI that `--wait` has started. It warns only about the files of that call.
fn exit_waiting(ws: &mut Workspace, engine: &mut Engine) {
    let mut is_new = false;
    for (id, buffer) in awaited::unsaved(ws) {
        if engine.saving().all(|saved| saved != (id, buffer.version())) {
            is_new |= engine.warn_once(id, buffer.version());
        }
    }
    if is_new {
        return ws.error(&"unsaved changes; save them first, or Exit again to abort");
    }
    ws.leave("");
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
    let unsaved = Some(unsaved).filter(|_| !names.is_empty());
    recovery.warning().into_iter().chain(unsaved).collect()
}

/// Returns whether any input, edit or save has yet to be confirmed.
pub(crate) fn has_unconfirmed(ws: &Workspace, engine: &Engine, gate: &Gate) -> bool {
    let client = &ws.session.client;
    !ws.pending.is_empty()
        || !gate.is_empty()
        || client.is_recovering()
        || client.unsynced_count() > 0
        || engine.saving().next().is_some()
}

/// Describes everything unconfirmed, for printing after the UI has exited.
pub(crate) fn report(
    ws: &Workspace,
    engine: &Engine,
    gate: &Gate,
    recovery: &Recovery,
) -> Option<String> {
    // Their target is unknown, so they could be a secret.
    let count = gate.len();
    let held = (count > 0).then(|| format!("the last {count} keys were not applied"));
    if !ws.session.is_attached() {
        return held;
    }
    let (mut lines, typed) = (Vec::new(), pending::text(ws));
    if !typed.is_empty() {
        lines.push(format!("typed but not yet applied:\n{typed}"));
    }
    if pending::has_commands(ws) {
        lines.push("a queued command was not run; check that your files are saved".into());
    }
    lines.extend(held);
    lines.extend(unjournaled_text(ws));
    if ws.session.is_offline() {
        lines.extend(private_warnings(ws, engine, recovery));
    }
    if ws.session.client.is_recovering() {
        lines.push("edits made before another UI took over have not been recovered yet".into());
    }
    for (buffer, _) in engine.saving() {
        let name = ws.state().buffer(buffer).map_or("a file", Buffer::name);
        lines.push(format!("{name}: apexd has not confirmed the save"));
    }
    (!lines.is_empty()).then(|| lines.join("\n"))
}

fn unjournaled_text(ws: &Workspace) -> Vec<String> {
    let Some(node) = ws.session.client.node() else {
        return Vec::new();
    };
    let mut lines = Vec::new();
    for (id, _) in node
        .state()
        .buffers()
        .filter(|(_, buffer)| !buffer.is_private())
    {
        let own = node.log().after(Shard::Buffer(id), Seq::default());
        let own = own.filter(|record| record.entry.attachment == node.attachment());
        let mut typed = Typed::default();
        own.for_each(|record| typed.take(&record.entry.op));
        let typed = typed.finish();
        if !typed.is_empty() {
            let name = match node.state().shown_name(id) {
                "" => "a tag or an unnamed buffer",
                name => name,
            };
            lines.push(format!("typed in {name}, but not yet journaled:\n{typed}"));
        }
    }
    lines
}
