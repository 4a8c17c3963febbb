//! The prompt or picker that has the keyboard, whether it is built in or a tool's.
//!
//! Keys typed ahead of a dialog, or of its items, wait at the input gate, so their effect does
//! not depend on how fast the tool or the connection is.

mod argument;
mod buttons;
mod completion;
pub(crate) mod file_choice;
mod list;
mod page;
mod palette;
mod picker;
mod preview;
mod query;
mod setting_list;
mod sources;
mod stem;
mod switching;
mod terms;
mod unlisted;
mod waiting;

use apex_commands::exec::{self, Invocation, Kind, UiCommand, kind_of};
use apex_replica::ids::{AttachmentId, Millis, RequestId, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::overlay::{self, Choice, Event, Location, Update};
use apex_replica::protocol::projects::ChosenSession;
use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::replica::viewer::READ_ONLY;
use apex_replica::replica::windows::tags;

use self::palette::Palette;
use self::picker::{Picker, Step, Unlisted};
use self::setting_list::Listed;
use self::sources::{Entries, Target};
use super::canvas::Canvas;
use super::field::stray::{self, Stray};
use super::{Context, Overlay, Presence, Response, list_motion};
use crate::app::bindings::Bindings;
use crate::app::failure::{Failure, Result, fail, miss};
use crate::app::input::gate::CANCEL_KEY;
use crate::app::input::queue::{self, Queue};
use crate::app::input::{pending, secrets};
use crate::app::intent::Intent;
use crate::app::part::Reply;
use crate::app::screen::themes;
use crate::app::settings;
use crate::app::table::{Answers, ArgumentPrompt, Purpose};
use crate::app::target::{self, Secrecy};
use crate::app::tools::{self, ToolCommand, rows};
use crate::app::windows;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;
use crate::app::workspace::task::Task;
use crate::input::control::Control;
use crate::input::key::Code;
use crate::input::keymap::Keymap;
use crate::input::{Edit, Input, Mouse, MouseKind};
use crate::shutdown::Switch;
use crate::view::floating::dialog::Shape;

/// Where a dialog's items come from and where its result goes.
#[derive(Debug)]
enum Owner {
    BuiltIn(Vec<Target>),
    /// The daemon, which has been asked for its sessions, and the name that the user gave.
    Sessions(RequestId, String),
    /// The recent files, each of which has a location.
    Files,
    /// The themes, whose labels are their names.
    Themes,
    /// A command that needs an argument, or a setting that needs a value.
    Argument(Box<ArgumentPrompt>),
    /// A tool that has yet to open its dialog. `unsent` waits for the tool to start.
    Expected {
        command: ToolCommand,
        unsent: Option<Invocation>,
        /// The request that finds out why it has not started.
        inquiry: Option<RequestId>,
    },
    Tool {
        tool: AttachmentId,
        id: u64,
    },
    /// A tool that can no longer be reached.
    Lost,
}

#[derive(Debug)]
struct Dialog {
    picker: Picker,
    owner: Owner,
    /// How far the keys that wait for it may be kept.
    secrecy: Secrecy,
    /// The prompt that takes the chosen file, in place of the tool whose picker this is.
    borrower: Option<Box<ArgumentPrompt>>,
}

#[derive(Debug, Default)]
pub(crate) struct Dialogs {
    open: Option<Dialog>,
    palette: Palette,
    /// The tool that has been sent the answer to its dialog, until the router has seen that.
    pub(crate) answered: Option<AttachmentId>,
    /// The tool that the user's last input went to, and the id of that command once it is sent.
    invited: Option<(String, Option<RequestId>)>,
    /// Whether the user has picked a window, until the router has seen that.
    pub(crate) has_shown_window: bool,
    /// The request for the session of a folder that the user has picked, and that folder.
    opening_folder: Option<(Asked<ChosenSession>, String)>,
    /// The session to attach to after leaving this one.
    pub(crate) switch: Option<Switch>,
}

impl Dialogs {
    pub(crate) const fn is_open(&self) -> bool {
        self.open.is_some() || self.switch.is_some()
    }

    fn show(&mut self, ws: &mut Workspace, title: &str, shape: Shape, owner: Owner) -> &mut Dialog {
        self.replace(ws, Picker::new(options(title, ""), shape, ws.now), owner)
    }

    fn replace(&mut self, ws: &mut Workspace, picker: Picker, owner: Owner) -> &mut Dialog {
        self.cancel(ws);
        let secrecy = match &owner {
            Owner::Expected { command, .. } => command.target(ws).secrecy,
            Owner::Tool { .. } if picker.is_prompt => Secrecy::Secret,
            Owner::Tool { .. } if picker.origin.is_empty() => Secrecy::Plain,
            Owner::Files | Owner::Themes => Secrecy::Plain,
            Owner::Lost if !secrets::is_any_open(ws) => Secrecy::Plain,
            // The choice can be a terminal, or lead to a question for a password.
            _ => Secrecy::Private,
        };
        self.open.insert(Dialog {
            picker,
            owner,
            secrecy,
            borrower: None,
        })
    }

    pub(crate) fn cancel(&mut self, ws: &mut Workspace) {
        if let Some(Owner::Tool { tool, id }) = self.open.take().map(|dialog| dialog.owner) {
            tools::send(ws, tool, Event::Cancelled(id));
        }
    }

    pub(crate) fn show_palette(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        let entries = self.palette.open(ws, bindings);
        let dialog = self.show(ws, "Commands", Shape::List, Owner::BuiltIn(Vec::new()));
        dialog.picker.options.alternate = "add arguments".into();
        dialog.add_to_palette(entries);
    }

    pub(crate) fn show_windows(&mut self, ws: &mut Workspace) {
        let entries = sources::windows(ws, ws.recent.all());
        self.show(ws, "Switch file", Shape::List, Owner::Lost)
            .fill(entries);
    }

    /// Lets the user find a row of the focused panel.
    pub(crate) fn show_rows(&mut self, ws: &mut Workspace) -> Result {
        let entries = sources::rows(ws, rows::focused_list(ws)?);
        self.show(ws, "Filter rows", Shape::List, Owner::Lost)
            .fill(entries);
        Ok(())
    }

    /// Returns the only command for a gutter click, or else lets the user pick one.
    pub(crate) fn choose_among(
        &mut self,
        ws: &mut Workspace,
        mut all: Vec<Invocation>,
    ) -> Option<Intent> {
        if all.len() == 1 {
            return all.pop().map(Intent::Run);
        }
        self.show(ws, "Actions for this line", Shape::List, Owner::Lost)
            .fill(sources::tool_commands(all));
        None
    }

    pub(crate) fn show_peers(&mut self, ws: &mut Workspace) {
        let entries = sources::peers(ws);
        self.show(ws, "Follow a collaborator", Shape::List, Owner::Lost)
            .fill(entries);
    }

    pub(crate) fn show_recent_files(&mut self, ws: &mut Workspace, items: Vec<overlay::Item>) {
        let dialog = self.show(ws, "Recent files", Shape::List, Owner::Files);
        dialog.picker.add(0, items, true);
    }

    /// Returns whether the user's last input ran a tool's command or answered its dialog.
    pub(crate) const fn awaits_tool(&self) -> bool {
        self.invited.is_some()
    }

    pub(crate) const fn on_sent(&mut self, command: RequestId) {
        if let Some((_, id)) = &mut self.invited {
            *id = Some(command);
        }
    }

    /// Returns whether a tool is answering the user's last input, and so may take keys.
    pub(crate) fn is_invited(&self, tool: &str, command: Option<RequestId>) -> bool {
        self.invited
            .as_ref()
            .is_some_and(|(name, id)| name == tool && (command.is_none() || command == *id))
    }

    /// Lists themes by name and description, with the session's selected.
    pub(crate) fn show_themes(&mut self, ws: &mut Workspace, mut all: Vec<(String, String)>) {
        let name = themes::current(ws);
        let current = all.iter().position(|(known, _)| known == name);
        if current.is_none() {
            all.insert(0, (name.into(), "current".into()));
        }
        let item = |(label, detail)| list::item(label, detail);
        let picker = &mut self.show(ws, "Themes", Shape::Corner, Owner::Themes).picker;
        picker.add(0, all.into_iter().map(item).collect(), true);
        picker.list.step();
        picker.list.move_by(current.unwrap_or(0).cast_signed());
    }

    pub(crate) fn selected_theme(&self) -> Option<&str> {
        let Dialog { picker, owner, .. } = self.open.as_ref()?;
        matches!(owner, Owner::Themes).then(|| picker.list.selected_label())?
    }

    /// Asks for a file name if a command would save a buffer without one. Returns whether it has.
    pub(crate) fn ask_for_name(&mut self, ws: &mut Workspace, invocation: &Invocation) -> bool {
        if let Invocation::Resolve(answer) = invocation {
            let Some(prompt) = argument::missing_name(ws, answer) else {
                return false;
            };
            self.ask_for_argument(ws, prompt);
            return true;
        }

        let Invocation::Command { view, text } = invocation else {
            return false;
        };
        let buffer = view.window().and_then(|it| ws.buffer(ViewId::Body(it)));
        // The name may be in the tag, or on its way there.
        let may_name = |(target, task): (ViewId, &Task)| {
            target.window() == view.window()
                && match task {
                    Task::Command(earlier, _) => pending::kind(ws, earlier).saves(),
                    _ => matches!(target, ViewId::Tag(_)),
                }
        };
        let is_needed = matches!(kind_of(text.trim()), Kind::Save | Kind::Overwrite)
            && buffer.is_some_and(|it| it.kind() == BufferKind::File && it.name().is_empty())
            && tags::renaming(ws.node()).is_none()
            && !ws.pending.tasks().any(may_name)
            && ws.session.client.can_lead();
        if is_needed {
            let prompt = ArgumentPrompt::for_command("Save as", text.trim(), Answers::Path);
            self.ask_for_argument(ws, prompt);
        }
        is_needed
    }

    pub(crate) fn ask_for_argument(&mut self, ws: &mut Workspace, prompt: ArgumentPrompt) {
        let picker = argument::picker(ws, &prompt);
        self.replace(ws, picker, Owner::Argument(Box::new(prompt)));
    }

    /// Takes the names that Tab has found for a path.
    pub(super) fn complete_path(&mut self, ws: &Workspace, typed: &str, candidates: &[String]) {
        if let Some(dialog) = self
            .open
            .as_mut()
            .filter(|dialog| dialog.picker.completes())
        {
            completion::apply(&mut dialog.picker, typed, candidates, ws.now);
        }
    }

    fn ask_for_line(&mut self, ws: &mut Workspace, title: &str, command: &str) {
        let prompt = ArgumentPrompt::for_command(title, command, Answers::Arguments);
        self.ask_for_argument(ws, prompt);
    }

    pub(crate) fn show_settings(&mut self, ws: &mut Workspace) {
        let entries = setting_list::user_entries(ws);
        self.show(ws, "Your settings", Shape::List, Owner::Lost)
            .fill(entries);
    }

    pub(crate) fn show_project_settings(&mut self, ws: &mut Workspace) -> Result {
        let Some(root) = ws.home.as_ref().and_then(|home| home.project.clone()) else {
            return miss("this folder is not a project; switch to one first");
        };
        let entries = setting_list::project_entries(ws, &root);
        self.show(ws, "This project's settings", Shape::List, Owner::Lost)
            .fill(entries);
        Ok(())
    }

    /// Prepares for the dialog that a command may open. Returns the command if it can run now.
    pub(crate) fn admit(
        &mut self,
        ws: &mut Workspace,
        invocation: Invocation,
    ) -> Result<Option<Invocation>> {
        let Some(command) = ToolCommand::of(ws, &invocation) else {
            return Ok(Some(invocation));
        };
        if ws.session.is_viewer() {
            return fail(READ_ONLY);
        }
        if tools::view_of(&invocation).is_some_and(|view| ws.state().is_private_view(view))
            && command.opens_dialog(ws)
        {
            // The dialog still opens, to keep the query out of the buffer.
            self.show(ws, &command.line, Shape::Line, Owner::Lost)
                .abandon("not available in a private buffer; use another window");
            return Ok(None);
        }
        self.invited = Some((command.tool.clone(), None));
        let is_offered = command.is_offered(ws);
        if !is_offered || command.opens_dialog(ws) {
            let title = command.line.clone();
            let origin = tools::badge(ws, &command.tool);
            let status = waiting::status(ws, &command);
            let unsent = (!is_offered).then(|| invocation.clone());
            let inquiry = (!is_offered).then(|| waiting::begin(ws, &command));
            let owner = Owner::Expected {
                command,
                unsent,
                inquiry,
            };
            let dialog = self.show(ws, &title, Shape::Line, owner);
            dialog.picker.set_status(status);
            dialog.picker.origin = origin;
        }
        Ok(is_offered.then_some(invocation))
    }

    /// Returns the step by which a macro repeats an input to the dialog. A dialog that only chooses
    /// a command needs none.
    pub(crate) fn step_for(&self, input: &Input) -> Option<queue::Step> {
        let dialog @ Dialog { picker, owner, .. } = self.open.as_ref()?;
        match owner {
            _ if dialog.borrower.is_some() => Some(queue::Step::Gap),
            Owner::BuiltIn(targets) if !matches!(targets[..], [Target::Window(_), ..]) => None,
            Owner::Argument(prompt)
                if matches!(prompt.purpose, Purpose::SaveAs(_) | Purpose::Resolve(..)) =>
            {
                Some(queue::Step::Gap)
            }
            Owner::Sessions(..) | Owner::Themes | Owner::Argument(_) => None,
            // The answer to a prompt may be a password.
            Owner::Lost => Some(queue::Step::Gap),
            _ if picker.is_prompt || input.is_pointer() => Some(queue::Step::Gap),
            _ => Some(queue::Step::Input(input.clone())),
        }
    }

    /// Returns whether input must wait for the dialog or its items.
    pub(crate) fn is_waiting(&self) -> bool {
        self.open.as_ref().is_some_and(|dialog| {
            dialog.picker.is_waiting() || matches!(dialog.owner, Owner::Expected { .. })
        })
    }

    pub(crate) fn stop_waiting(&mut self, ws: &mut Workspace) {
        if self.is_waiting() {
            self.invited = None;
            self.cancel(ws);
        }
    }

    /// Returns what the keys that wait for the dialog are meant for.
    pub(crate) fn target(&self, ws: &Workspace, held: &Queue) -> Option<target::Target> {
        Some(self.open.as_ref()?.target(ws, held))
    }

    /// Returns the index of a held input that would close the dialog, whatever its items are. After
    /// Enter, Esc is meant for the place that was chosen.
    pub(crate) fn closer(&self, ws: &Workspace, held: &Queue, keymap: &Keymap) -> Option<usize> {
        let dialog = self
            .open
            .as_ref()
            .filter(|dialog| !dialog.picker.is_accepted())?;
        let closes = |input: &Input| {
            keymap
                .resolve(input.clone())
                .is_some_and(|bound| dialog.is_closed_by(ws, &bound) || bound.is_click())
        };
        let index = held
            .typed()
            .take_while(|input| !is_enter(input))
            .position(closes)?;
        match &dialog.owner {
            // The keys before it are not a query, but text.
            Owner::Expected { command, .. } if index > 0 && !command.opens_dialog(ws) => None,
            _ => Some(index),
        }
    }

    /// Returns whether a dialog used an input. `bound` is the input after the key bindings.
    fn take_input(&mut self, cx: &mut Context<'_>, input: &Input, bound: Option<&Input>) -> bool {
        let is_waiting = self.is_waiting();
        let Some(dialog) = &mut self.open else {
            if !matches!(input.mouse_kind(), Some(MouseKind::Up(_))) {
                self.invited = None;
            }
            return self.switch.is_some();
        };
        let areas = dialog.picker.areas(cx.ws);
        let is_outside = |it: Mouse| {
            cx.ws.geometry.is_browser || !it.is_in(areas.main) && !it.is_in(areas.preview)
        };
        let is_own = matches!(
            input.control(),
            Some((Control::Item(..) | Control::Field(_), _))
        );
        let is_used = match bound {
            Some(input) if dialog.is_closed_by(cx.ws, input) => true,
            Some(&Input::Mouse(mouse)) if mouse.is_press() && is_outside(mouse) => true,
            Some(Input::Control(press)) if press.is_click() && !is_own => true,
            Some(input) if input.is_pointer() && is_waiting => return true,
            _ => {
                if dialog.handle(cx, input, bound) {
                    return true;
                }
                // The dialog may be asking for the name to save under.
                let bound = bound.filter(|bound| !bound.kind().saves());
                match stray::judge(cx.ws, input, bound) {
                    Stray::Ignored => return true,
                    Stray::Passes => return false,
                    Stray::Leaves => false,
                }
            }
        };
        self.invited = None;
        self.cancel(cx.ws);
        is_used
    }

    pub(super) fn compose(&mut self, ws: &mut Workspace, text: &str) {
        // A choice that waits for its items is for the query as it was.
        if !self.is_waiting()
            && let Some(dialog) = &mut self.open
        {
            dialog.picker.field.compose(text);
            dialog.update_query(ws);
        }
    }

    /// Does a slice of work, and acts on the user's choice once it is known.
    pub(crate) fn advance(&mut self, ws: &mut Workspace, held: &Queue) -> Result<Option<Intent>> {
        if ws.session.is_offline() {
            self.disconnect(ws, None);
        }
        let Some(dialog) = &mut self.open else {
            return Ok(None);
        };
        if let Owner::Expected {
            command, unsent, ..
        } = &mut dialog.owner
        {
            let is_closable =
                held.typed_count() == 0 || command.opens_dialog(ws) && !held.typed().any(is_enter);
            dialog.picker.cancel_key = Some(if is_closable { "Esc" } else { CANCEL_KEY });
            match unsent.as_ref().map(|it| waiting::is_over(ws, command, it)) {
                None | Some(Ok(false)) => {}
                Some(Err(refusal)) => dialog.abandon(&refusal),
                Some(Ok(true)) => {
                    let intent = unsent.take().map(Intent::Run);
                    self.open = None;
                    return Ok(intent);
                }
            }
            return Ok(None);
        }
        let was_accepted = dialog.picker.is_accepted();
        let choice = dialog.picker.advance(ws);
        let Picker { list, options, .. } = &dialog.picker;
        if !list.terms.is_empty() && choice.is_none() && held.typed_count() == 0 {
            self.palette.search_catalogue(ws, &options.query, list);
        }
        let is_lost = matches!(dialog.owner, Owner::Lost) && dialog.picker.location().is_none();
        // Without typed-ahead keys, the user can still correct a query that matches nothing.
        let is_missed = is_lost || choice.is_none() && held.typed_count() > 0;
        if was_accepted && !dialog.picker.is_accepted() && is_missed {
            let failure = Failure::Unreached(dialog.target(ws, held), dialog.picker.failure());
            self.cancel(ws);
            return Err(failure);
        }
        let Some(choice) = choice else {
            return Ok(None);
        };
        if let Some(prompt) = dialog.borrower.take() {
            let file = dialog.picker.location();
            self.cancel(ws);
            return argument::conclude_with_file(ws, &prompt, file);
        }
        let Dialog { picker, owner, .. } = self.open.take().ok_or(Failure::Evident)?;
        self.conclude(ws, picker, owner, choice)
    }

    /// Acts on the user's choice in a dialog that has just closed.
    fn conclude(
        &mut self,
        ws: &mut Workspace,
        picker: Picker,
        owner: Owner,
        choice: Choice,
    ) -> Result<Option<Intent>> {
        let location = picker.location().filter(|_| !choice.is_alternate);
        match owner {
            Owner::BuiltIn(_) if picker.unlisted == Unlisted::Project && choice.index.is_none() => {
                ws.require_connection()?;
                match picker.list.selected_label() {
                    Some(folder) if folder.starts_with('/') => {
                        return Ok(self.open_folder(ws, folder));
                    }
                    // Attaching to a session creates it.
                    Some(name) => self.switch_to(ws, name),
                    None => {}
                }
            }
            Owner::BuiltIn(targets) => {
                if let Some(label) = picker.list.selected_label()
                    && !picker.list.terms.is_empty()
                {
                    self.palette.remember(label);
                }
                return self.choose(ws, &targets, &choice);
            }
            Owner::Argument(prompt) => return argument::conclude(ws, &prompt, &picker),
            Owner::Themes => {
                let line = picker.list.selected_label().map(|it| format!("Theme {it}"));
                return Ok(line.map(Input::command).map(Intent::Input));
            }
            Owner::Tool { tool, id } => {
                let event = if picker.is_prompt {
                    Event::Submitted(id, choice.query)
                } else if choice.index.is_none() && !choice.is_alternate {
                    // The user picked a file that is not one of the tool's items.
                    Event::Cancelled(id)
                } else {
                    Event::Picked(id, choice)
                };
                // Keys that follow a location wait for its file instead.
                self.answered = location.is_none().then_some(tool);
                tools::send(ws, tool, event);
                return Ok(location.map(open));
            }
            _ if location.is_some() => return Ok(location.map(open)),
            owner => _ = self.replace(ws, picker, owner),
        }
        Ok(None)
    }

    fn choose(
        &mut self,
        ws: &mut Workspace,
        targets: &[Target],
        choice: &Choice,
    ) -> Result<Option<Intent>> {
        match choice.index.and_then(|index| targets.get(index as usize)) {
            Some(Target::Ask(prompt)) => match &prompt.purpose {
                Purpose::Command(name) if choice.is_alternate && prompt.tool.is_empty() => {
                    self.ask_for_line(ws, name, name);
                }
                _ => self.ask_for_argument(ws, (**prompt).clone()),
            },
            Some(Target::Input {
                input: Input::Command(name),
                arguments,
            }) if choice.is_alternate || arguments.starts_with(|c| c != '[') => {
                let title = format!("{name} {arguments}");
                self.ask_for_line(ws, title.trim_end(), name);
            }
            Some(Target::Input { input, .. }) => return Ok(Some(Intent::Input(input.clone()))),
            Some(Target::Setting(setting)) => {
                match setting.next_choice(setting_list::value_of(ws, setting)) {
                    Some(next) if !choice.is_alternate => settings::keep(ws, setting.key, next)?,
                    _ => self.ask_for_argument(ws, Listed::of(ws, setting).prompt),
                }
            }
            Some(Target::Window(id)) if ws.state().window(*id).is_some() => {
                windows::show(ws, *id);
                self.has_shown_window = true;
            }
            Some(Target::Window(_)) => {
                return Err(Failure::Nowhere("that window has been closed".into()));
            }
            Some(&Target::Row(view, version, start)) => {
                let row = rows::find(ws, view, version, start)?;
                rows::select(ws, view, row);
            }
            Some(Target::Run(command)) => return Ok(Some(Intent::RunAsIs(command.clone()))),
            Some(Target::Button(button)) => return Ok(Some(Intent::RunAsIs(button.choose(ws)?))),
            Some(Target::Session(name)) => {
                ws.require_connection()?;
                self.switch_to(ws, name);
            }
            None => {}
        }
        Ok(None)
    }

    pub(crate) fn on_reply(&mut self, ws: &mut Workspace, request: RequestId, answer: &Reply) {
        let Some(dialog) = &mut self.open else { return };
        dialog.picker.on_reply(request, answer);
        if !dialog.picker.list.terms.is_empty() {
            dialog.add_to_palette(self.palette.on_reply(request, answer));
        }
        if let Owner::Expected {
            command,
            unsent: Some(_),
            inquiry,
        } = &dialog.owner
            && *inquiry == Some(request)
            && let Ok(answer) = answer
            && let Ok(all) = TypedDaemonRequest::list_tools().decode(answer)
        {
            match waiting::explain(ws, command, &all) {
                Ok(status) => dialog.picker.set_status(status),
                Err(remedy) => dialog.abandon(&remedy),
            }
        }
        if let Owner::Sessions(id, name) = &dialog.owner
            && *id == request
        {
            let name = name.clone();
            let codec = TypedDaemonRequest::list_sessions();
            match answer.clone().and_then(|answer| codec.decode(&answer)) {
                Ok(all) if all.iter().any(|session| session.label == name) => {
                    self.open = None;
                    self.switch_to(ws, &name);
                }
                Ok(all) => {
                    dialog.fill(sources::sessions(ws, all));
                }
                Err(error) => dialog.abandon(&error.message),
            }
        }
    }

    pub(crate) fn on_update(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        tool: AttachmentId,
        update: Update,
        has_type_ahead: bool,
    ) {
        let (id, mut options, is_prompt) = match update {
            Update::Picker(id, options) => (id, options, false),
            Update::Prompt { id, title, text } => (id, options(&title, &text), true),
            other => return self.change(ws, tool, other, has_type_ahead),
        };
        let name = tools::name(ws, tool);
        if let Some(root) = other_root(ws, &options.directory) {
            options.title += &format!(" (in {root})");
        }

        let is_placeholder = |dialog: &mut Dialog| matches!(dialog.owner, Owner::Expected { .. });
        let placeholder = self.open.take_if(is_placeholder);
        let shape = if is_prompt { Shape::Line } else { Shape::List };
        let mut picker = Picker::new(options, shape, ws.now);
        picker.origin = tools::badge(ws, name);
        picker.is_prompt = is_prompt;
        if is_prompt {
            stem::select(ws, &mut picker.field);
        } else if placeholder.as_ref().is_some_and(Dialog::expects_files) {
            file_choice::lead_outside(ws, bindings, &mut picker);
        }
        let dialog = self.replace(ws, picker, Owner::Tool { tool, id });
        if let Some(prompt) = placeholder.and_then(|placeholder| placeholder.borrower) {
            dialog.lend_to(prompt);
        }
    }

    fn change(
        &mut self,
        ws: &Workspace,
        sender: AttachmentId,
        update: Update,
        has_type_ahead: bool,
    ) {
        let Some(dialog) = &mut self.open else { return };
        let is_open = |target| match dialog.owner {
            Owner::Tool { tool, id } => (tool, id) == (sender, target),
            _ => false,
        };
        let is_typed_for = match update {
            Update::Highlighted(request, lines) => {
                return dialog.picker.preview.colours.receive(request, lines);
            }
            Update::Items {
                id,
                generation,
                items,
                is_done,
            } if is_open(id) => {
                return dialog.picker.add(generation, items, is_done);
            }
            Update::Status {
                id,
                generation,
                text,
            } if is_open(id) && generation == dialog.picker.generation => {
                dialog.picker.set_status(text);
                return;
            }
            Update::Close(id) if is_open(id) => {
                has_type_ahead || !dialog.picker.options.query.is_empty()
            }
            Update::CommandFinished(name)
                if let Owner::Expected { command, .. } = &dialog.owner
                    && command.name() == name =>
            {
                has_type_ahead && command.opens_dialog(ws)
            }
            _ => return,
        };
        if is_typed_for {
            dialog.abandon("the tool has nothing to show");
        } else {
            self.open = None;
        }
    }

    /// Closes the placeholder of a command that has finished without opening its dialog.
    pub(crate) fn on_finished(&mut self, ws: &Workspace, name: &str, has_type_ahead: bool) {
        let update = Update::CommandFinished(name.into());
        self.change(ws, AttachmentId::default(), update, has_type_ahead);
    }

    /// Notes that a command has failed to reach its tool.
    pub(crate) fn on_refused(&mut self, error: &str) {
        if let Some(dialog) = &mut self.open
            && matches!(dialog.owner, Owner::Expected { .. })
        {
            dialog.abandon(error);
        }
    }

    /// Notes that one tool has stopped, or that the connection to all of them was lost.
    pub(crate) fn disconnect(&mut self, ws: &Workspace, stopped: Option<AttachmentId>) {
        let Some(dialog) = &mut self.open else { return };
        let is_affected = match &dialog.owner {
            Owner::Tool { tool, .. } => stopped.is_none_or(|id| id == *tool),
            // A command that has not been sent waits for the tool's next version.
            Owner::Expected {
                command, unsent, ..
            } => stopped.is_none_or(|id| unsent.is_none() && tools::name(ws, id) == command.tool),
            Owner::Sessions(..) => stopped.is_none(),
            _ => false,
        };
        if is_affected {
            dialog.abandon(
                stopped.map_or("the connection was interrupted", |_| "the tool has stopped"),
            );
        }
    }
}

impl Overlay for Dialogs {
    fn presence(&self) -> Presence {
        Presence::Focused.when(self.is_open())
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        if bound == Some(&Input::Edit(Edit::Tab))
            && let Some(dialog) = self
                .open
                .as_ref()
                .filter(|dialog| dialog.picker.completes())
        {
            return Response::Keep(Some(completion::request(&dialog.picker)));
        }

        if self.take_input(cx, raw, bound) {
            Response::Keep(None)
        } else {
            Response::Pass
        }
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        if let Some(dialog) = &self.open {
            match canvas {
                Canvas::Cells(grid) => dialog.picker.paint(ws, grid),
                Canvas::Page(sheet) => dialog.picker.describe(ws, sheet),
            }
        }
    }

    fn deadline(&self, now: Millis) -> Option<Millis> {
        (!self.open.as_ref()?.picker.list.is_ranked()).then_some(now)
    }
}

impl Dialog {
    fn target(&self, ws: &Workspace, held: &Queue) -> target::Target {
        let options = &self.picker.options;
        let ahead = held.typed().take_while(|input| !is_enter(input));
        let ahead = ahead.filter_map(|input| match input {
            Input::Key(key) => key.text(),
            _ => None,
        });
        let is_private = [&options.query, &ahead.collect()]
            .iter()
            .any(|query| tools::names_private_file(ws, query));
        let line = format!("{} {}", options.title, options.query);
        let mut target = target::Target::after(line.trim_end(), is_private);
        target.secrecy = target.secrecy.max(self.secrecy);
        target
    }

    fn fill(&mut self, entries: Entries) {
        let (items, targets) = entries.into_iter().unzip();
        self.picker.list.searches_details = true;
        self.picker.add(0, items, true);
        self.owner = Owner::BuiltIn(targets);
    }

    fn add_to_palette(&mut self, entries: Vec<palette::Entry>) {
        let Owner::BuiltIn(targets) = &mut self.owner else {
            return;
        };
        let mut items = Vec::new();
        for (item, terms, target) in entries {
            items.push(item);
            self.picker.list.terms.push(terms);
            targets.push(target);
        }
        self.picker.add(0, items, true);
    }

    fn abandon(&mut self, why: &str) {
        self.picker.abandon(why);
        self.picker.unlisted = Unlisted::File;
        self.owner = Owner::Lost;
    }

    /// Ctrl-C cancels only for those who know it as an interrupt, and if it has nothing to copy.
    fn is_closed_by(&self, ws: &Workspace, input: &Input) -> bool {
        let interrupts = ws.has_vim_keys() || ws.session.is_acme();
        match input {
            Input::Edit(Edit::Escape) => true,
            Input::Edit(Edit::Copy) => interrupts && self.picker.field.selected().is_empty(),
            _ => false,
        }
    }

    /// Returns whether the dialog has a use for an input.
    fn handle(&mut self, cx: &mut Context<'_>, input: &Input, bound: Option<&Input>) -> bool {
        let picker = &mut self.picker;
        let is_alternate = matches!(input, Input::Key(key) if key.is_ctrl('e'));
        if is_alternate && !picker.options.alternate.is_empty() {
            picker.take_step(Step::Alternate, cx.ws.now);
            return true;
        }
        if let Some(rows) = list_motion(input) {
            picker.take_step(Step::Move(rows), cx.ws.now);
            return true;
        }

        let is_used = bound.is_some_and(|bound| picker.handle(cx, bound));
        self.update_query(cx.ws);
        is_used
    }

    /// Filters the list by the field's text, or has the tool do so.
    fn update_query(&mut self, ws: &mut Workspace) {
        let picker = &mut self.picker;
        let before = picker.generation;
        picker.follow_field(ws.now);
        if let Owner::Tool { tool, id } = self.owner
            && picker.generation != before
        {
            let query = Event::Query {
                id,
                generation: picker.generation,
                text: picker.options.query.clone(),
            };
            tools::send(ws, tool, query);
        }
    }
}

/// Returns the built-in picker that a command opens. Such a command must not queue behind edits,
/// or the query would be typed into the file meanwhile.
pub(crate) fn built_in(ws: &Workspace, invocation: &Invocation) -> Option<UiCommand> {
    let Invocation::Command { text, .. } = invocation else {
        return None;
    };
    let (word, rest) = text.split_once(' ').unwrap_or((text, ""));
    match kind_of(text) {
        _ if exec::is_tool_command(ws.state(), text) => None,
        _ if kind_of(word) == Kind::Follow => Some(UiCommand::Follow(rest.trim().into())),
        _ if kind_of(word) == Kind::Themes => Some(UiCommand::Theme(rest.trim().into())),
        Kind::Palette => Some(UiCommand::Palette),
        Kind::Windows => Some(UiCommand::Windows),
        Kind::Sessions => Some(UiCommand::Sessions(String::new())),
        _ => None,
    }
}

/// Names the directory that a tool's picker covers, if that is not the project in the top row.
fn other_root(ws: &Workspace, directory: &str) -> Option<String> {
    let root = windows::home::as_directory(directory);
    let project = ws
        .project()
        .filter(|_| ws.geometry.options.has_status_row)?;
    (&*root != "/" && &*root != project).then(|| ws.relative(&root))
}

fn is_enter(input: &Input) -> bool {
    match input {
        Input::Key(key) => key.code == Code::Enter || key.is_ctrl('j') || key.is_ctrl('e'),
        _ => *input == Input::Edit(Edit::Newline),
    }
}

fn options(title: &str, query: &str) -> overlay::Picker {
    overlay::Picker {
        title: title.into(),
        query: query.into(),
        ..overlay::Picker::default()
    }
}

fn open(location: Location) -> Intent {
    let address = match (location.line, location.column) {
        (0, _) => String::new(),
        (line, column) => format!("{line}:{}", column.max(1)),
    };
    Intent::open(location.path, address)
}
