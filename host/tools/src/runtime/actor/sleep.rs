//! A tool without an instance, which waits for something that its `[start]` table names.
//!
//! The actor keeps its attachment, its place in the log and its port. It leaves the entries that
//! wake it unread, so the instance gets them once and in order, and UIs notice nothing.

use std::cell::LazyCell;
use std::path::Path;
use std::sync::Arc;

use apex_daemon::channels::tool_channel::Port;
use apex_replica::ids::Shard;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, Exec};
use apex_replica::model::keymap::Scope;
use apex_replica::model::records;
use apex_replica::model::state::State;
use apex_replica::settings::BufferSettings;
use apex_replica::text::wildcard;

use super::commands::is_for;
use super::config::{Config, End};
use super::connection::Connection;
use super::feed::{Feed, Step};
use super::pending::PendingRequests;
use crate::packages::start::{FileEvent, Triggers};
use crate::permissions::capability::Cap;
use crate::runtime::bindings::exports::commands::Command;
use crate::runtime::events::ToolEvent;
use crate::runtime::guest::Guest;
use crate::runtime::replica::Ignored;
use crate::runtime::storage;

#[derive(Clone, Copy)]
pub(super) struct Sleeper<'a> {
    config: &'a Config,
    pub(super) triggers: &'a Triggers,
}

impl<'a> Sleeper<'a> {
    /// Returns `None` for a tool that never sleeps.
    pub(super) fn of(config: &'a Config) -> Option<Self> {
        let triggers = config.tool.code.manifest().start.as_ref()?;
        (!config.is_dry_run()).then_some(Self { config, triggers })
    }

    /// Registers the commands that exist before the first instance.
    pub(super) fn register(self, pending: &mut PendingRequests, state: &State) {
        // A UI that knows a command must also know whether it prompts.
        if !self.triggers.prompts.is_empty() {
            let names = self.triggers.prompts.iter().map(String::as_str).collect();
            pending.set(
                records::DIALOG_COMMANDS
                    .at(&self.config.tool.name)
                    .set(names),
            );
        }
        let commands = self.triggers.commands.clone().into_iter();
        let commands = Vec::from_iter(commands.map(|(name, summary)| Command { name, summary }));
        let manifest = self.config.tool.code.manifest();
        pending.register_commands(&commands, manifest, state);
        pending.claim_languages(&manifest.languages);
        pending.mark_started(self.config.launch);
        (self.config.report_commands)(self.triggers.commands.keys().cloned().collect());
    }

    /// Publishes the command for clicks in the gutter, where the tool may read the buffer.
    pub(super) fn offer_gutter(self, pending: &mut PendingRequests) {
        let Some(gutter) = &self.triggers.gutter else {
            return;
        };
        let tool = &self.config.tool;
        let mut scopes = Vec::from_iter(gutter.buffers.iter().map(|it| format!("buffer:{it}")));
        // A `?` in a permission would match the `*` of a wider glob.
        let granted = tool.permissions.granted(Cap::Follow);
        let plain = granted.iter().filter(|it| !it.scope.contains('?'));
        scopes.retain(|scope| plain.clone().any(|it| it.covers(Cap::Follow, scope)));
        let click = (
            &*gutter.command,
            scopes.iter().map(String::as_str).collect(),
        );
        pending.set(records::GUTTER_CLICK.at(&tool.name).set(click));
    }

    /// Returns when the tool is needed, with the command that needs it, if any.
    pub(super) async fn sleep(
        self,
        connection: &mut Connection<'_>,
        feed: &mut Feed<'_>,
        pending: &mut PendingRequests,
        port: &Port,
    ) -> Result<Option<Exec>, End> {
        loop {
            while let Some(step) = feed.step() {
                let Step::Apply(batch, _) = step else {
                    pending.interrupt_commands(&feed.state);
                    if !self.triggers.events.is_empty() || self.is_needed(&feed.state) {
                        return Ok(None);
                    }
                    continue;
                };
                let state = &batch.state;
                let command = batch.events().find_map(|it| self.command(it, state));
                if command.is_some()
                    || self.has_permission()
                    || batch.events().any(|it| self.is_woken_by(it, state))
                {
                    feed.put_back();
                    return Ok(command.cloned());
                }
                let ops = batch.events().filter_map(ToolEvent::meta_op);
                ops.for_each(|op| pending.observe(op, state));
                feed.commit(batch.state, batch.upto);
            }
            while let Some(mail) = connection.pop() {
                pending.receive(mail)?;
            }
            connection.send(pending).await?;
            tokio::select! {
                biased;
                () = self.config.stopped() => return Err(End::Stopped),
                received = connection.receive() => received?,
                () = self.config.backlog.wait(self.ignored()) => {}
                // These concern overlays, and it has none. The origins of commands stay queued.
                _ = port.receive(&feed.state) => {}
            }
        }
    }

    fn ignored(self) -> Ignored {
        Ignored {
            typing: !self.triggers.events.contains(&FileEvent::Edit),
            commands_except: Some(Arc::clone(&self.config.tool.name)),
        }
    }

    /// Returns whether a lasting trigger applies, such as an open file.
    pub(super) fn is_needed(self, state: &State) -> bool {
        let buffers = || state.buffers().map(|(_, it)| it);
        self.has_permission()
            || buffers().any(|it| self.is_needed_by(it, state))
            || self.has_stored_for(buffers())
    }

    /// Returns whether one of these is a file in a project that has the awaited stored key.
    fn has_stored_for(self, buffers: impl IntoIterator<Item = &'a Buffer>) -> bool {
        let (Some(prefix), Some(owner)) = (&self.triggers.stored, &self.config.tool.owner) else {
            return false;
        };
        let roots = LazyCell::new(|| storage::projects_with(owner, prefix));
        let is_inside = |name: &str| roots.iter().any(|root| Path::new(name).starts_with(root));
        buffers.into_iter().any(|it| {
            it.kind() == BufferKind::File
                && !it.is_private()
                && (is_inside(it.name()) || records::OPENED_PATH.get(it).is_some_and(is_inside))
                && self.may_follow(it)
        })
    }

    fn command<'e>(self, event: &'e ToolEvent, state: &State) -> Option<&'e Exec> {
        let (exec, is_lookup) = event.exec()?;
        if is_lookup || event.is_command_of_another(&self.config.tool.name) {
            return None;
        }

        let word = exec.text.split_whitespace().next()?;
        let is_declared = self.triggers.commands.contains_key(word);
        is_for(&self.config.tool.name, is_declared, exec, state).then_some(exec)
    }

    fn is_woken_by(self, event: &ToolEvent, state: &State) -> bool {
        let Shard::Buffer(id) = event.shard() else {
            return event.changes_languages() && self.is_needed(state);
        };
        let is_awaited = event
            .file_event()
            .is_some_and(|it| self.triggers.events.contains(&it));
        match state.buffer(id) {
            // The file was closed since, and only the instance's subscription knows its name.
            None => is_awaited && event.file_event() == Some(FileEvent::Save),
            Some(buffer) if is_awaited && buffer.kind() == BufferKind::File => {
                self.may_follow(buffer)
            }
            Some(buffer) => {
                event.redetected().is_some()
                    && (self.is_needed_by(buffer, state) || self.has_stored_for([buffer]))
            }
        }
    }

    fn is_needed_by(self, buffer: &Buffer, state: &State) -> bool {
        let Triggers {
            languages,
            buffers,
            events,
            ..
        } = self.triggers;
        let is_listed = |name: &str| {
            languages
                .iter()
                .any(|it| it == "*" || it.eq_ignore_ascii_case(name))
        };
        let has_language = || {
            BufferSettings::new(state, buffer)
                .language()
                .is_some_and(is_listed)
        };
        let console = records::CONSOLE_TRANSCRIPT.get(buffer);
        let is_named = match buffer.kind() {
            BufferKind::Tag => false,
            _ if console.is_some_and(|it| it.tool == &*self.config.tool.name) => true,
            BufferKind::File if events.contains(&FileEvent::Open) => true,
            _ if buffers
                .iter()
                .any(|it| wildcard::matches(it, buffer.name())) =>
            {
                true
            }
            _ => !languages.is_empty() && has_language(),
        };
        is_named && self.may_follow(buffer)
    }

    /// Waking must not tell a tool about a buffer that it may not read.
    fn may_follow(self, buffer: &Buffer) -> bool {
        let subject = format!("buffer:{}", buffer.name());
        self.config
            .tool
            .permissions
            .check(Cap::Follow, &subject)
            .is_ok()
    }

    fn has_permission(self) -> bool {
        let mut caps = self
            .triggers
            .permissions
            .iter()
            .filter_map(|it| Cap::parse(it));
        caps.any(|cap| !self.config.tool.permissions.granted(cap).is_empty())
    }
}

/// Checks a `[start]` table against the instance that has just started.
pub(super) fn check_triggers(
    triggers: &Triggers,
    commands: &[Command],
    guest: &Guest,
) -> Result<(), String> {
    let mut promised = triggers.commands.keys();
    if let Some(name) = promised.find(|name| commands.iter().all(|it| it.name != **name)) {
        return Err(format!(
            "it has no command {name}; remove that from start.commands"
        ));
    }
    let wakes_with_files = triggers.events.contains(&FileEvent::Open)
        || !triggers.languages.is_empty()
        || !triggers.buffers.is_empty();
    // While it slept, the keys of its sequences would run vim's own commands.
    if !wakes_with_files && guest.keymaps.scopes().any(|it| matches!(it, Scope::Vim(_))) {
        return Err("a sleeping tool has no vim keys; add \"open\" to start.events".into());
    }
    Ok(())
}

/// Returns whether an instance that has no work could end without anybody noticing.
pub(super) fn holds_nothing(guest: &Guest) -> bool {
    guest.timers.is_empty()
        && guest.requests.pending.is_empty()
        && guest.requests.loaded.is_empty()
        && guest
            .requests
            .terminals
            .iter()
            .all(|id| guest.state.term(*id).is_none())
        && guest.overlays.dialogs.is_empty()
        && guest.panels.by_name.is_empty()
        && guest.keymaps.binds_nothing()
        && guest.consoles.names.is_empty()
        && guest.questions.is_empty()
        && guest.decorator.is_empty()
        && guest.segments.is_empty()
        && guest.repositories.is_empty()
        && guest.provider.is_empty()
}
