//! The table of waits: every reason why input cannot take effect yet.
//!
//! To add a wait, add a row. The first row that holds names the reason and the target, and
//! cancelling applies to all of them.

use apex_commands::exec::Engine;
use apex_replica::ids::Shard;
use apex_replica::model::records::TOOLS_UNLISTED;

use super::commands::running::{Awaited, Goal};
use super::input::wait::{Manner, Wait};
use super::input::{pending, secrets};
use super::router::Router;
use super::target::{Secrecy, Target};
use super::terminal::win;
use super::vim::needs::{lacks_end, searches};
use super::windows::placeholders;
use super::windows::sides::Sides;
use super::workspace::Workspace;
use super::workspace::task::Task;
use crate::input::vim::word::{Token, VimInput, Word};
use crate::input::{Action, Edit, Input};

pub(super) const TABLE: &[Wait<Router>] = &[
    Wait {
        holds: |ui, _, _| !ui.startup.is_finished(),
        target: |ui, ws| ui.startup.target(ws),
        cancel: |ui, _| ui.startup.abandon(),
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the list of tools",
        holds: |ui, ws, input| input.is_some_and(|input| lacks_tools(ui, ws, input)),
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the login",
        holds: |ui, _, _| ui.overlays.protected.overtakes_queue(),
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the dialog",
        holds: |ui, _, _| ui.overlays.dialogs.is_waiting(),
        target: |ui, ws| ui.overlays.dialogs.target(ws, &ui.gate.queue),
        cancel: |ui, ws| ui.overlays.dialogs.stop_waiting(ws),
        overtaker: |ui, ws| {
            ui.overlays
                .dialogs
                .closer(ws, &ui.gate.queue, &ui.bindings.keymap)
        },
        manner: Manner::Detachable,
    },
    Wait {
        reason: |_| "the clipboard",
        holds: |ui, _, _| ui.clipboard.is_awaited(),
        target: target_of_paste,
        cancel: |ui, ws| {
            ui.clipboard.cancel();
            ui.resume_paste(ws);
        },
        ..Wait::PLAIN
    },
    // The command line opens meanwhile, so that `Kill` can be entered.
    Wait {
        holds: |ui, _, _| ui.awaits_edit() && !ui.overlays.is_modal(),
        overtaker: |ui, ws| {
            let first = ui.peek(ws, ui.gate.queue.typed().next()?.clone())?;
            let is_alone = !ui.gate.queue.has_steps() && !ui.macros.is_playing();
            (is_alone && first == Input::Action(Action::COMMAND_LINE)).then_some(0)
        },
        manner: Manner::Computing,
        ..Wait::PLAIN
    },
    Wait {
        reason: |ui| ui.running.call().map_or("the tool", |call| &call.label),
        holds: |ui, _, _| ui.running.wait(&ui.commands.engine) == Some(Awaited::Tool),
        target: target_of_commands,
        cancel: |ui, ws| {
            ui.calls().abandon_interaction(ws);
            ws.causes.keyboard.note_input(ws.now, false);
        },
        manner: Manner::Detachable,
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the program, which Ctrl-C stops",
        holds: |ui, _, _| ui.commands.engine.has_foreground(),
        ..Wait::PLAIN
    },
    // A command that can move the focus or the cursor is running or queued.
    Wait {
        holds: |ui, ws, _| {
            ui.running.wait(&ui.commands.engine) == Some(Awaited::Place)
                || pending::may_move_focus(ws)
        },
        target: target_of_commands,
        cancel: cancel_commands,
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the command",
        holds: |ui, ws, _| {
            let has_next_step = ui.macros.is_playing() && ui.gate.queue.has_steps();
            pending::saves_from_elsewhere(ws)
                || ui.running.holds_binding(ws)
                || has_next_step && ui.running.holds_macro(&ui.commands.engine)
        },
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "another UI",
        holds: |_, ws, _| ws.session.awaits_lead(),
        cancel: |_, ws| ws.session.wanted.clear(),
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "apexd",
        holds: |_, ws, _| ws.session.awaits_reply(),
        cancel: |_, ws| ws.session.awaited = None,
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the completion",
        holds: |ui, _, _| ui.completer.is_awaited(),
        target: |ui, ws| {
            let leads_to_secret = if ui.overlays.has_vim_line() {
                secrets::follows_ex(ws, &ui.completer.line)
            } else {
                secrets::follows_command(ws, &ui.completer.line)
            };
            let is_private = leads_to_secret || ws.target().secrecy != Secrecy::Plain;
            Some(Target::file("the command line", is_private))
        },
        cancel: |ui, _| ui.completer.cancel(),
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the file",
        holds: |ui, ws, next| {
            let postponed = ui.gate.queue.caused();
            postponed.is_some_and(|input| !ui.overlays.has_keyboard() && lacks_end(ws, input))
                || next.is_some_and(|input| lacks_text(ui, ws, input))
        },
        manner: Manner::InPlace,
        ..Wait::PLAIN
    },
    Wait {
        holds: |ui, ws, next| next.is_some_and(|input| overtakes_typing(ui, ws, input)),
        manner: Manner::InPlace,
        ..Wait::PLAIN
    },
    Wait {
        reason: |_| "the comparison",
        holds: |ui, ws, next| next.is_some_and(|input| lacks_comparison(ui, ws, input)),
        cancel: |ui, _| {
            ui.running.stop_following();
            ui.contents.rows.moved = None;
        },
        manner: Manner::InPlace,
        ..Wait::PLAIN
    },
];

fn target_of_paste(ui: &Router, ws: &Workspace) -> Option<Target> {
    let overlays = &ui.overlays;
    if overlays.protected.secret.is_open() {
        return Some(Target::program());
    }

    // The pasted text can be any command.
    let command_line = overlays
        .is_modal()
        .then(|| Target::file("the command line", true));
    overlays.dialogs.target(ws, &ui.gate.queue).or(command_line)
}

/// Returns the target of the last command that keys wait for.
fn target_of_commands(ui: &Router, ws: &Workspace) -> Option<Target> {
    let sent = ui.running.call().map(|call| call.keys_target.clone());
    let running = ui
        .running
        .holding(&ui.commands.engine)
        .filter_map(|(_, goal)| goal.target());
    let queued = ws.pending.tasks().filter_map(|(_, task)| match task {
        Task::Command(invocation, _) => Goal::of(ws, invocation).target(),
        _ => None,
    });
    sent.into_iter().chain(running).chain(queued).last()
}

fn cancel_commands(ui: &mut Router, ws: &mut Workspace) {
    let holding = ui.running.holding(&ui.commands.engine);
    let tickets: Vec<_> = holding.map(|(ticket, _)| *ticket).collect();
    // Otherwise their ends would count as failures to reach a target.
    ui.running.move_on(false);
    pending::cancel_focus_moves(ws);
    ui.call_engine(ws, Engine::cancel_focus_moves);
    for ticket in tickets {
        ui.call_engine(ws, |engine, env| engine.cancel_watched(env, ticket));
    }
}

/// Returns whether a key could be a tool's, while the daemon is still reading their manifests.
fn lacks_tools(ui: &Router, ws: &Workspace, input: &Input) -> bool {
    let is_unbound = || {
        matches!(
            ui.bindings.keymap.resolve(input.clone()),
            None | Some(Input::Key(_))
        )
    };
    ws.session.is_attached()
        && TOOLS_UNLISTED.get(ws.state().meta()).is_some()
        && ws.session.is_live()
        && (is_unbound() || ui.bindings.shown_menu(ws).is_some())
}

/// Returns whether an input depends on earlier typing that has yet to have its full effect.
fn overtakes_typing(ui: &Router, ws: &Workspace, input: &Input) -> bool {
    if ws.session.is_offline() {
        return false;
    }
    // A control key in `win` bypasses the buffer.
    let is_behind_edits = !ws.pending.is_applied()
        && ws.session.has_company()
        && matches!(*input, Input::Key(key) if win::control_key(ws, key).is_some());
    // A search starts at the cursor, which the pending keys have yet to move.
    let lacks_cursor = !ws.pending.is_shown() && ws.session.has_company();
    // Ctrl-N completes if the tools turn out to have rows, and otherwise goes to the next match.
    let lacks_rows = ui.overlays.assist.may_claim(input) && ui.overlays.search.query().is_some();
    is_behind_edits
        || (lacks_cursor || lacks_rows)
            && matches!(ui.peek(ws, input.clone()), Some(Input::Action(action)) if searches(action))
}

/// Returns whether an input needs the focused file, and that has yet to arrive. Input that
/// leaves the file does not wait.
fn lacks_text(ui: &Router, ws: &Workspace, input: &Input) -> bool {
    let is_awaited = |view| {
        // A command that waits for the file precedes the keys.
        let is_shown = |shard| ws.state().buffer_of(view).map(Shard::Buffer) == Some(shard);
        placeholders::awaited_in(ws, view).is_some()
            || ui.commands.engine.awaited_shards().any(is_shown)
    };
    if !ws.focus.is_some_and(is_awaited) || ui.overlays.has_keyboard() {
        return false;
    }
    if ui.bindings.keymap.resolve(input.clone()) == Some(Input::Edit(Edit::Escape)) {
        return false;
    }
    let is_colon = matches!(input, Input::Key(key) if key.text() == Some(':'));
    if is_colon && ws.has_vim_keys() && ui.vim.is_idle() {
        // A command line that was typed ahead is probably meant for the text.
        return !ui.gate.is_empty();
    }
    match ui.peek(ws, input.clone()) {
        Some(Input::Action(action)) => searches(action),
        Some(Input::Edit(_) | Input::Vim(_) | Input::Tool { .. }) => true,
        Some(Input::Key(_) | Input::Mouse(_) | Input::Control(_) | Input::Command(_)) | None => {
            false
        }
    }
}

/// Returns whether an input is meant for a comparison that has yet to arrive.
fn lacks_comparison(ui: &Router, ws: &Workspace, input: &Input) -> bool {
    let Some(sides) = Sides::of(ws) else {
        return false;
    };
    let is_behind =
        ui.contents.rows.moved.is_some() || ui.running.is_following() || sides.open.is_loading;
    if !is_behind || ws.session.is_offline() || ui.overlays.has_keyboard() {
        return false;
    }
    let is_for_comparison = |name| {
        let action = ui.bindings.keymap.action(name);
        action.is_some_and(|action| action.listing.comparison_keys.is_some())
    };
    match ui.peek(ws, input.clone()) {
        Some(
            Input::Action(Action(name)) | Input::Vim(VimInput(Token::Word(Word::Counted(name)))),
        ) if is_for_comparison(name) => true,
        // A built-in list's command may close it, and the comparison would then arrive alone.
        Some(Input::Tool { tool, .. }) if tool.is_empty() => true,
        _ => sides.views.contains(&ws.command_view()),
    }
}
