//! Starts commands, and carries out their effects and results.

use apex_commands::exec::{self, Engine, Env, Invocation, Ticket, UiCommand};
use apex_replica::ids::ViewId;
use apex_replica::settings::roles::has_roles;

use super::Router;
use crate::app::commands::key_help;
use crate::app::commands::running::{Goal, Interest, Row};
use crate::app::events::Effect;
use crate::app::failure::{Failure, Result};
use crate::app::input::pending;
use crate::app::input::queue::Paste;
use crate::app::intent::Intent;
use crate::app::overlay::dialog;
use crate::app::overlay::protected::question::Question;
use crate::app::sync::exit;
use crate::app::target::Target;
use crate::app::tools::{self, ToolCommand, questions};
use crate::app::windows::panes;
use crate::app::workspace::Workspace;
use crate::app::workspace::task::Task;
use crate::app::{editor, terminal};
use crate::input::Edit;

impl Router {
    /// Starts a command of the user's, or queues it behind the pending edits.
    pub(super) fn run(&mut self, ws: &mut Workspace, invocation: Invocation) -> Result {
        let invocation = self.outside_private_view(ws, invocation);
        if tools::closes_panel(ws, &invocation) {
            let is_hidden = panes::hide_shared_dock(ws);
            if is_hidden {
                return Ok(());
            }
        }
        self.must_settle = true;
        if let Some(command) = ToolCommand::of(ws, &invocation)
            && command.line == command.name()
            && self.opens_submenu(ws, &command.into_input())
        {
            return Ok(());
        }
        if editor::jumps::go_offline(ws, &invocation).is_some() {
            self.editor.on_command(ws);
            return Ok(());
        }
        // Later steps would be typed into the question.
        let is_alone = !self.gate.queue.has_steps() && !self.macros.is_playing();
        let has_asked = is_alone && self.overlays.dialogs.ask_for_name(ws, &invocation);
        if has_asked {
            return Ok(());
        }
        self.running.is_in_binding = self.gate.queue.has_steps() && !self.macros.is_playing();
        self.bindings.expects_menu_key |= tools::opens_menu(ws, &invocation);
        let invocation = self.running.obstacles.admit(ws, invocation);
        self.calls().begin_interaction(ws, &invocation);
        if let Some(picker) = dialog::built_in(ws, &invocation) {
            return match picker {
                // A script's choice is only for its session.
                UiCommand::Theme(name) if !name.is_empty() => self.themes.keep(ws, &name),
                picker => self.route_ui_command(ws, ws.command_view(), picker),
            };
        }
        let Some(invocation) = self.overlays.dialogs.admit(ws, invocation)? else {
            return Ok(());
        };
        let goal = Goal::of(ws, &invocation);
        match pending::admit_command(ws, invocation) {
            Ok(Some(invocation)) => self.start(ws, goal, invocation),
            Ok(None) => {}
            Err(failure) => {
                let cause = failure.to_string();
                ws.report(failure);
                self.calls().miss_goal(ws, goal, &cause);
                return Err(Failure::Evident);
            }
        }
        Ok(())
    }

    /// Moves a tool's command that needs no window out of a private one, which tools cannot see.
    fn outside_private_view(&self, ws: &Workspace, mut invocation: Invocation) -> Invocation {
        let source = tools::view_of(&invocation);
        if !source.is_some_and(|view| ws.state().is_private_view(view)) {
            return invocation;
        }
        let Some(command) = ToolCommand::of(ws, &invocation) else {
            return invocation;
        };

        // Only a row's own line qualifies, because arguments could be private text.
        let row = self.bindings.table(ws).named(&command.line);
        let applies_anywhere = row.is_some_and(|row| row.listing.when.0.is_empty());
        // A tool without roles need not say that a command acts on its window.
        let is_described = command.is_bundled(ws) || has_roles(ws.state().meta(), &command.tool);
        if applies_anywhere && (is_described || command.opens_dialog(ws)) {
            match &mut invocation {
                Invocation::Command { view, .. } | Invocation::NoShell { view, .. } => {
                    *view = ViewId::Top;
                }
                Invocation::Tool { view, place, .. } => {
                    *view = ViewId::Top;
                    *place = None;
                }
                _ => {}
            }
        }
        invocation
    }

    pub(crate) fn start(&mut self, ws: &mut Workspace, goal: Goal, invocation: Invocation) {
        self.editor.on_command(ws);
        self.panel.on_command();
        self.pointer.on_command(&invocation);
        self.calls().watch(ws, goal);
        self.call_engine(ws, |engine, env| engine.start(env, invocation));
    }

    /// Runs the command of the panel whose row has changed, once the earlier commands have ended.
    /// Returns whether it did.
    pub(super) fn follow_row(&mut self, ws: &mut Workspace) -> bool {
        if self.running.is_following() || self.running.wait(&self.commands.engine).is_some() {
            return false;
        }
        let Some(Intent::Run(invocation)) = self.contents.rows.take_follow_command(ws) else {
            return false;
        };
        let mut row = Row::new((self.commands.engine.watch_next(), Goal::Unknown), false);
        row.interest = Interest::Following;
        self.running.tasks.push(row);
        self.call_engine(ws, |engine, env| engine.start(env, invocation));
        true
    }

    fn on_ended(
        &mut self,
        ws: &mut Workspace,
        ticket: Ticket,
        focused: Option<ViewId>,
        error: Option<&str>,
        has_conflict: bool,
    ) {
        let tasks = &mut self.running.tasks;
        let Some(row) = tasks.extract_if(.., |row| row.command.0 == ticket).next() else {
            return;
        };
        let cause = error.and_then(|error| error.lines().next());
        ws.own_error = cause.map(Into::into).or(ws.own_error.take());
        if row.is_played && error.is_some() {
            self.gate.queue.unwind();
        }
        if focused.is_some() && row.interest == Interest::Awaited {
            self.gate.on_arrived();
        }
        match (row.command.1, cause) {
            (Goal::Argument, _) => self.startup.on_opened(ws, focused, cause),
            // It focuses its window before it looks for the address.
            (goal @ Goal::Address(_), Some(cause)) if row.interest == Interest::Awaited => {
                self.calls().miss_goal(ws, goal, cause);
            }
            _ if focused.is_some() || row.interest != Interest::Awaited => {}
            // A macro is meant to end with its list, so the keys after it are not for a location.
            (Goal::Location(_), _) if row.is_played && self.vim.is_in_macro() => {}
            (Goal::Unknown, Some(cause)) if has_conflict => {
                let keymap = &self.bindings.keymap;
                self.gate
                    .refuse_if_typed_ahead(ws, keymap, ws.target(), cause);
            }
            (goal, Some(cause)) => self.calls().miss_goal(ws, goal, cause),
            (Goal::Window(target), None) if target == Target::program() => {
                self.gate.refuse(ws, target, "no terminal was opened");
            }
            (_, None) => {}
        }
        if error.is_some() && row.interest == Interest::Awaited {
            self.keys().on_failure(ws);
        }
    }

    /// Resumes a command that has waited for the lease of a view, unless it has lost that view.
    pub(super) fn resume_with_lease(
        &mut self,
        ws: &mut Workspace,
        ticket: Ticket,
        view: Option<ViewId>,
    ) {
        let closed = || "the command was interrupted: its window was closed".to_owned();
        let result = view.map(drop).ok_or_else(closed);
        self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
    }

    pub(crate) fn call_engine(
        &mut self,
        ws: &mut Workspace,
        call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<exec::Effect>,
    ) {
        if let Some(term) = self.contents.terminal.take_used() {
            self.commands.engine.forget_warning(term.text());
        }
        if ws.session.is_attached() {
            let effects = self.commands.call(ws, call);
            self.route_effects(ws, effects);
        }
    }

    pub(crate) fn route_effects(&mut self, ws: &mut Workspace, effects: Vec<exec::Effect>) {
        for effect in effects {
            self.calls().watch_for_call(ws, &effect);
            let Some(effect) = self.commands.apply(ws, effect) else {
                continue;
            };
            match effect {
                exec::Effect::Job(job) => {
                    self.call_engine(ws, |engine, env| engine.job_done(env, job.run()));
                }
                exec::Effect::AwaitLease { ticket, view, .. } => {
                    let result = pending::push(ws, view, Task::Lease(ticket));
                    self.gate.conclude(ws, result, false);
                }
                exec::Effect::Ended {
                    ticket,
                    focused,
                    result,
                    has_conflict,
                } => self.on_ended(ws, ticket, focused, result.err().as_deref(), has_conflict),
                exec::Effect::SelectEach {
                    view,
                    version,
                    spans,
                } => editor::select_each(ws, view, version, spans),
                exec::Effect::Stepped {
                    view,
                    group,
                    is_undo,
                } => {
                    self.overlays.assist.after_undo(group);
                    self.macros.after_undo(ws);
                    self.editor.after_undo(ws, view, group, is_undo);
                    self.vim.after_undo(ws, view, group);
                }
                exec::Effect::Type { view, term, bytes } => {
                    let result = self.contents.terminal.send(ws, view, term, &bytes);
                    self.gate.conclude(ws, result, self.macros.has_begun());
                }
                exec::Effect::Captured(output) => self.vim.on_captured(output),
                exec::Effect::Ask(question) => self.ask(ws, question),
                exec::Effect::SudoEnded(buffer, error) => {
                    self.overlays.protected.secret.on_sudo_ended(buffer, error);
                }
                exec::Effect::Copy(text) => self.clipboard.copy(text, &mut ws.effects),
                exec::Effect::Ui {
                    view, ref command, ..
                } if self.clipboard.is_stale(ws) && reads_clipboard(ws, view, command) => {
                    self.clipboard
                        .read(ws, &mut self.gate.queue, Paste::Command(Box::new(effect)));
                }
                exec::Effect::Ui {
                    ticket,
                    view,
                    command,
                } => {
                    let result = self.route_ui_command(ws, view, command);
                    let result = result.map_err(|failure| failure.to_string());
                    self.call_engine(ws, |engine, env| engine.resume(env, ticket, result));
                }
                _ => {}
            }
        }
    }

    /// Asks for the next step, unless a macro or a binding would have to answer.
    fn ask(&mut self, ws: &mut Workspace, asked: exec::Question) {
        // Vim keys also play the one command that the user has typed after `:`.
        let has_later_steps = self.macros.is_playing() && self.gate.queue.has_steps();
        if self.macros.is_recorded() || has_later_steps || self.running.is_in_binding {
            let title = asked.title;
            return ws.error(&format!(
                "{title} (a macro or a binding cannot answer this)"
            ));
        }

        let question = Question::of_command(ws, asked);
        self.overlays.protected.asking.ask(ws, question);
    }

    fn route_ui_command(&mut self, ws: &mut Workspace, view: ViewId, command: UiCommand) -> Result {
        match command {
            UiCommand::Cut => self.route(ws, Some(Intent::Edit(view, Edit::Cut)))?,
            UiCommand::Snarf => self.route(ws, Some(Intent::Edit(view, Edit::Copy)))?,
            UiCommand::Paste => {
                // The next key would replace pasted text that is selected.
                let selects = ws.session.is_acme();
                self.route(ws, Some(Intent::Edit(view, Edit::Paste { selects })))?;
            }
            UiCommand::Send(text) => {
                let next =
                    self.contents
                        .terminal
                        .send_line(ws, view, &text, self.clipboard.text())?;
                self.route(ws, next)?;
            }
            UiCommand::Theme(name) if name.is_empty() => {
                self.overlays.dialogs.show_themes(ws, self.themes.list());
            }
            UiCommand::Theme(name) => self.themes.choose(ws, &name)?,
            UiCommand::Exit => {
                let result = self
                    .exit_guard
                    .exit(ws, &mut self.commands.engine, &self.recovery);
                if let Some((title, detail)) = self.exit_guard.take_question() {
                    let steps = exit::steps(ws, view);
                    self.ask(ws, exec::Question::new(title, detail, steps));
                }
                result?;
            }
            UiCommand::Keys => key_help::show(ws, &self.bindings)?,
            UiCommand::Help(topic) => self.help.show(ws, &self.bindings, &topic)?,
            UiCommand::Palette => self.overlays.dialogs.show_palette(ws, &self.bindings),
            UiCommand::Windows => self.overlays.dialogs.show_windows(ws),
            UiCommand::Sessions(name) => self.overlays.dialogs.show_sessions(ws, &name),
            UiCommand::Preview => self.media.toggle_preview(ws, view)?,
            UiCommand::Follow(name) => {
                let is_chosen = self.follow.start(ws, &name)?;
                if !is_chosen {
                    self.overlays.dialogs.show_peers(ws);
                }
            }
            UiCommand::Notices => self.notices.show(ws)?,
            UiCommand::OpenUrl(url) => {
                ws.info(format!("opening {url}"));
                ws.effects.push(Effect::OpenUrl(url));
            }
            UiCommand::Grants => questions::show_grants(ws)?,
        }
        Ok(())
    }
}

fn reads_clipboard(ws: &Workspace, view: ViewId, command: &UiCommand) -> bool {
    match command {
        UiCommand::Paste => true,
        UiCommand::Send(text) => {
            text.is_empty() && terminal::selection_to_send(ws, view).is_empty()
        }
        _ => false,
    }
}
