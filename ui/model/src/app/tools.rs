//! What the session's settings say about tools' overlays, and how to reach them.

pub(super) mod buttons;
pub(super) mod channel;
pub(super) mod consoles;
pub(super) mod gutter;
pub(super) mod highlighting;
pub(super) mod pins;
pub(super) mod questions;
pub(super) mod row_focus;
pub(super) mod row_marks;
pub(super) mod rows;
pub(super) mod segments;
pub(super) mod suggestions;
pub(super) mod viewports;

use apex_commands::exec::readiness::{is_ready, will_offer};
use apex_commands::exec::route::{self, Route, declared, is_capitalized};
use apex_commands::exec::search::{is_word, run_at};
use apex_commands::exec::{self, Invocation};
use apex_config::bundled;
use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::model::card::{CommandEffect, Occasion};
use apex_replica::model::records::Family;
use apex_replica::model::reserved::is_reserved;
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::model::{preset, records};
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::overlay::Event;
use apex_replica::replica::private::is_private_name;
use apex_replica::sam::address::user as address;
use apex_replica::settings::roles::{self, Site};
use apex_replica::text::name::split;

use super::intent::Intent;
use super::target::{Secrecy, Target};
use super::terminal::win;
use super::workspace::Workspace;
use super::workspace::kind::WindowKind;
use crate::input::Input;
use crate::input::key::Key;

pub(super) fn send(ws: &mut Workspace, tool: AttachmentId, event: Event) {
    channel::send(&mut ws.session, ToTool::Overlay(tool, event));
}

pub(super) fn name(ws: &Workspace, tool: AttachmentId) -> &str {
    ws.state()
        .meta()
        .attachments
        .get(&tool)
        .map_or("", |attached| &attached.name)
}

/// Returns the mark in the frame of a tool's overlays, which tells them from apex's own.
/// A bundled tool is part of apex, and has none.
pub(super) fn badge(ws: &Workspace, name: &str) -> String {
    if roles::is_bundled(ws.state().meta(), name) {
        return String::new();
    }
    format!("via {name}")
}

/// Returns whether a tool's keymaps and actions may apply in a view: a body that is neither private
/// nor reserved, and whose input goes to no program and to no other tool.
pub(super) fn is_open_to(ws: &Workspace, view: ViewId, tool: AttachmentId) -> bool {
    let dock = ws.state().any_dock_of(view);
    matches!(view, ViewId::Body(_))
        && dock.is_none_or(|dock| dock.tool == name(ws, tool))
        && ws.kind(view) != WindowKind::Terminal
        && !win::has_program(ws, view)
        && !ws.state().is_private_view(view)
        && ws.buffer(view).is_none_or(|it| !is_reserved(it.name()))
}

/// Returns a tool's command for an occasion, if this UI can run it now.
pub(super) fn command_on(ws: &Workspace, tool: &str, occasion: Occasion) -> Option<String> {
    declared::on(ws.state().meta(), tool, occasion).filter(|_| ws.session.is_live())
}

/// Interprets the value of a setting that allows unrequested help, such as completions.
pub(super) fn is_switched_on(value: &str) -> bool {
    !matches!(value, "off" | "no" | "false")
}

pub(super) fn completion_providers(ws: &Workspace) -> Vec<AttachmentId> {
    providers(ws, &records::COMPLETER)
}

/// Returns the tool of a console's field, if it provides completions.
pub(super) fn field_completer(ws: &Workspace, view: ViewId) -> Option<AttachmentId> {
    let field = Some(view).filter(|it| ws.state().is_field(*it))?;
    let dock = ws.state().any_dock_of(field)?;
    let mut all = completion_providers(ws).into_iter();
    all.find(|tool| name(ws, *tool) == dock.tool)
}

/// Returns the tools that have announced a service with their record in a family.
pub(super) fn providers(ws: &Workspace, family: &Family<str, str>) -> Vec<AttachmentId> {
    let attachments = ws.state().meta().attachments.iter();
    attachments
        .filter(|(_, attached)| family.at(&attached.name).get(ws.state().meta()).is_some())
        .map(|(id, _)| *id)
        .collect()
}

/// Returns where a command goes that the user has given. Unlike a script's, one that a key or a
/// bundled tool is known for waits or fails, and never reaches the shell.
pub(super) fn route<'a>(state: &'a State, name: &str, view: ViewId) -> Route<'a> {
    let route = route::resolve(state, name, view);
    if route != Route::Shell {
        return route;
    }
    let Some(tool) = presumed_tool(state, name) else {
        return route;
    };

    // It may be on its way, as it is while the bundled tools are being built.
    if roles::profile(state.meta(), tool).standing.is_none() {
        return Route::Wait(tool);
    }
    let reason = format!("no tool has the command {name}; see `apex tools`");
    Route::Refuse { tool, reason }
}

/// Guesses the tool of a command that nobody offers, from keys and from the bundled tools, which
/// may be missing or still being built.
fn presumed_tool<'a>(state: &'a State, name: &str) -> Option<&'a str> {
    if !is_capitalized(name) || exec::find(name).is_some() || state.meta().tool_of(name).is_some() {
        return None;
    }

    let runs_it = |(_, line): &(&str, &str)| line.split(' ').next() == Some(name);
    records::TOOL_KEYS
        .members(state.meta())
        .find_map(|(tool, keys)| keys.iter().any(runs_it).then_some(tool))
        // Users of acme may have scripts with these names.
        .or_else(|| bundled::owner(name).filter(|_| !preset::is_acme(state)))
}

/// Returns the input for one of a tool's default keys, unless the command is not its own.
pub(super) fn input_for_key(state: &State, tool: &str, line: &str) -> Option<Input> {
    let meta = state.meta();
    let word = line.split(' ').next().unwrap_or_default();
    let is_own = meta.tool_of(word) == Some(tool) && !exec::is_reserved(word)
        || presumed_tool(state, word) == Some(tool);
    if is_own {
        return Some(Input::command(line.to_owned()));
    }
    if exec::is_reserved(word) || !will_offer(meta, tool, word) {
        return None;
    }

    // Another tool has the command too. Only a trusted or a standard line may follow it there.
    Some(
        if roles::is_bundled(meta, tool) || ToolRole::of_command(line).is_some() {
            Input::command(line.to_owned())
        } else {
            Input::Tool {
                tool: tool.into(),
                line: line.into(),
            }
        },
    )
}

/// Returns the command of an unbound key that would be bound if its tool were running.
pub(super) fn command_for_unbound(ws: &Workspace, input: &Input) -> Option<Intent> {
    let Input::Key(key) = input else { return None };
    let (_, name) = bundled::keys().find(|(it, _)| Key::parse(it) == Ok(key.canonical()))?;
    route(ws.state(), name, ws.command_view()).absent_tool()?;
    Some(Intent::command(ws.command_view(), name))
}

/// Returns the line that the user has entered or clicked, and the view in which it runs.
pub(super) fn command_line(ws: &Workspace, invocation: &Invocation) -> Option<(ViewId, String)> {
    match invocation {
        Invocation::Command { view, text } | Invocation::NoShell { view, text } => {
            Some((*view, text.trim().to_owned()))
        }
        Invocation::Execute { view, at, argument } => {
            let (_, buffer, shown) = ws.text(*view)?;
            let mut at = exec::search::swept(at.clamped(buffer.text().len()), shown.dot);
            if at.is_empty() {
                at = run_at(buffer.text(), at.q0, |c| {
                    is_word(c) || ".-+/@<>|!".contains(c)
                });
            }
            let argument = argument.as_deref().unwrap_or("");
            let line = format!("{} {argument}", buffer.text().slice(at));
            Some((*view, line.trim().to_owned()))
        }
        _ => None,
    }
}

/// Returns the view in which an invocation runs, and with whose typing it stays in order.
pub(super) const fn view_of(invocation: &Invocation) -> Option<ViewId> {
    match invocation {
        Invocation::Command { view, .. }
        | Invocation::NoShell { view, .. }
        | Invocation::Execute { view, .. }
        | Invocation::Look { view, .. }
        | Invocation::LookBack { view, .. }
        | Invocation::Search { view, .. }
        | Invocation::Shell { view, .. }
        | Invocation::Foreground { view, .. }
        | Invocation::ReadLines { view, .. }
        | Invocation::Reload { view }
        | Invocation::FindFile { view, .. }
        | Invocation::Rename { view, .. }
        | Invocation::SaveAs { view, .. }
        | Invocation::Resolve(exec::Resolution { view, .. })
        | Invocation::ProjectShell { view, .. }
        | Invocation::Tool { view, .. } => Some(*view),
        _ => None,
    }
}

/// Returns the command that a Ctrl-click runs.
pub(super) fn definition_command(ws: &Workspace) -> String {
    let site = Site::of_view(ws.state(), ws.command_view());
    let mut all = declared::offered(ws.state().meta());
    let found = all
        .find(|(tool, _, it)| it.effect == Some(CommandEffect::Definition) && !site.excludes(tool));
    found.map_or_else(|| ToolRole::Code.commands()[0].into(), |(_, name, _)| name)
}

/// A command line that is meant for a tool.
#[derive(Clone, Debug)]
pub(super) struct ToolCommand {
    pub(super) tool: String,
    pub(super) line: String,
}

impl ToolCommand {
    pub(super) fn of(ws: &Workspace, invocation: &Invocation) -> Option<Self> {
        if let Invocation::Tool { tool, text, .. } = invocation {
            let tool = tool.clone();
            let line = text.trim().to_owned();
            let is_own = |it: &Self| will_offer(ws.state().meta(), &it.tool, it.name());
            return Some(Self { tool, line }).filter(is_own);
        }
        let (view, line) = command_line(ws, invocation)?;
        Self::of_line(ws, view, &line)
    }

    pub(super) fn of_line(ws: &Workspace, view: ViewId, line: &str) -> Option<Self> {
        let tool = route(ws.state(), line.split_whitespace().next()?, view).tool()?;
        Some(Self {
            tool: tool.into(),
            line: line.trim().into(),
        })
    }

    pub(super) fn name(&self) -> &str {
        self.line.split_whitespace().next().unwrap_or_default()
    }

    pub(super) fn into_input(self) -> Input {
        let Self { tool, line } = self;
        Input::Tool { tool, line }
    }

    pub(super) fn is_offered(&self, ws: &Workspace) -> bool {
        is_ready(ws.state().meta(), &self.tool, self.name())
    }

    /// Returns whether later keys are meant for the place that the command goes to.
    pub(super) fn jumps(&self, ws: &Workspace) -> bool {
        self.effect(ws).is_some() && !self.is_bare(ws, CommandEffect::Menu)
    }

    /// Returns what the keys after it are meant for. A tool that is not bundled may be about to ask
    /// for a password.
    pub(super) fn target(&self, ws: &Workspace) -> Target {
        let is_bundled = self.is_bundled(ws);
        let has_dialog = self.opens_dialog(ws);
        if self.is_bare(ws, CommandEffect::Menu) || has_dialog && !is_bundled {
            return Target::program();
        }
        if has_dialog || self.jumps(ws) {
            return Target::after(&self.line, false);
        }
        let mut target = ws.target();
        if !is_bundled {
            target.secrecy = target.secrecy.max(Secrecy::Private);
        }
        target
    }

    pub(super) fn is_bundled(&self, ws: &Workspace) -> bool {
        let profile = roles::profile(ws.state().meta(), &self.tool);
        // A tool that runs under a bundled one's name may be the user's.
        profile.is_bundled
            || !profile.is_enabled() && bundled::owner(self.name()) == Some(&self.tool)
    }

    /// Returns whether going somewhere is all that it does. With arguments, it may do other work.
    pub(super) fn only_jumps(&self, ws: &Workspace) -> bool {
        self.is_bare(ws, CommandEffect::Jump) || self.is_bare(ws, CommandEffect::Definition)
    }

    pub(super) fn is_motion(&self, ws: &Workspace) -> bool {
        self.effect(ws) == Some(CommandEffect::Motion)
    }

    fn effect(&self, ws: &Workspace) -> Option<CommandEffect> {
        bundled::effect(ws.state().meta(), &self.tool, self.name())
    }

    /// Returns whether it has this effect and no arguments.
    fn is_bare(&self, ws: &Workspace, effect: CommandEffect) -> bool {
        self.line == self.name() && self.effect(ws) == Some(effect)
    }

    /// Returns whether the tool has declared that the command opens a prompt or picker.
    pub(super) fn opens_dialog(&self, ws: &Workspace) -> bool {
        let names = records::DIALOG_COMMANDS
            .at(&self.tool)
            .get(ws.state().meta());
        names.is_some_and(|names| names.contains(&self.line.as_str()))
    }
}

/// Returns whether an invocation asks a tool's panel, which has the focus, to close.
pub(super) fn closes_panel(ws: &Workspace, invocation: &Invocation) -> bool {
    let body = ws.focused_body();
    let dock = body.and_then(|view| ws.state().dock_of(view));
    dock.is_some_and(|dock| {
        ToolCommand::of(ws, invocation)
            .is_some_and(|it| it.is_bare(ws, CommandEffect::Panel) && it.tool == dock.tool)
    })
}

/// Returns whether an invocation opens a tool's menu.
pub(super) fn opens_menu(ws: &Workspace, invocation: &Invocation) -> bool {
    ToolCommand::of(ws, invocation).is_some_and(|it| it.is_bare(ws, CommandEffect::Menu))
}

/// Returns whether a text, or any word of it, is the name of a private file.
pub(super) fn names_private_file(ws: &Workspace, line: &str) -> bool {
    let directory = ws.directory(ws.command_view());
    split(line).chain([line.into()]).any(|word| {
        let (file, _) = address::split(&word);
        is_private_name(
            ws.state(),
            &exec::path::resolve(ws.state(), &directory, file),
        )
    })
}
