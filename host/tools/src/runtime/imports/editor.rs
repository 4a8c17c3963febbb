//! The `editor` interface.

use apex_commands::exec::ToolAccess;
use apex_replica::ids::{AttachmentId, BufferId, WindowId};
use apex_replica::model::entry::{AttachmentKind, BufferKind};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::exec::{Mode, Submission};
use apex_replica::protocol::request::{CommandRequest, FileRequest, Request, ToolRequest};

use crate::permissions::capability::Cap;
use crate::runtime::bindings::{Code, Result, check_limit, duration, wit};
use crate::runtime::effects::{Action, Effect};
use crate::runtime::guest::Guest;
use crate::runtime::requests::{Lease, Pending};

const OUTPUT_LEN_MAX: usize = 2 << 20;
const COMMAND_LEN_MAX: usize = 4096;
const SETTING_LEN_MAX: usize = 256;
const SETTING_COUNT_MAX: usize = 32;
const LEASE_MS_MAX: u32 = 60_000;
const HOOK_MS_MAX: u32 = 2_000;

impl wit::editor::Host for Guest {
    fn is_ui(&mut self, client: u64) -> bool {
        let clients = &self.state.meta().attachments;
        let client = clients.get(&AttachmentId::new(client));
        client.is_some_and(|client| client.kind == AttachmentKind::Ui)
    }

    fn print(&mut self, call: u64, text: String) -> Result {
        let Some(len) = self.requests.output_lens.get_mut(&call) else {
            return Err(Code::NotFound.error(format!("command {call} is not running")));
        };
        if text.is_empty() {
            self.serve(call);
            return Ok(());
        }
        check_limit(*len + text.len(), OUTPUT_LEN_MAX, "bytes of output")?;
        *len += text.len();
        let text = self.identity.log.mask(&text);
        let earlier = self.effects.iter_mut().find_map(|effect| match effect {
            Effect::Print(other, earlier) if *other == call => Some(earlier),
            _ => None,
        });
        match earlier {
            Some(earlier) => earlier.push_str(&text),
            None => self.effects.push(Effect::Print(call, text)),
        }
        Ok(())
    }

    fn execute(&mut self, window: u64, text: String) -> Result<u64> {
        check_limit(text.len(), COMMAND_LEN_MAX, "bytes in a command")?;
        let body = self.readable(self.body_of(window)?.raw())?.name();
        let console = self.state.console(self.body_of(window)?);
        if console.is_some_and(|it| it.tool != &*self.identity.tool) {
            return Err(Code::Refused.error(format!("{body} is another tool's console")));
        }
        let (name, arguments) = text.split_once(' ').unwrap_or((&text, ""));
        let access =
            apex_commands::exec::find(name).map_or(ToolAccess::Denied, |row| row.tool_access);
        match (access, arguments) {
            (ToolAccess::Read, "") => {}
            (ToolAccess::Propose, _) => self.check_buffer(Cap::Propose, body)?,
            (ToolAccess::ProposeAll, _) => self.check_all(Cap::Propose)?,
            (ToolAccess::Put, "") => self.check_buffer(Cap::Put, body)?,
            (ToolAccess::PutAll, "") => self.check_all(Cap::Put)?,
            _ => {
                let message = format!("tools cannot execute {text:?}; see wit/editor.wit");
                return Err(Code::NotGranted.error(message));
            }
        }
        let (window, mode) = (WindowId::new(window), Mode::Wait);
        let run = CommandRequest::Run(Submission { window, text, mode });
        self.ask(Pending::Command(access), Request::Command(run))
    }

    fn set_buffer_setting(&mut self, id: u64, key: String, value: Option<String>) -> Result {
        let buffer = editable(self, id)?;
        let text = value.as_deref().unwrap_or_default();
        let len = key.len().max(text.len());
        check_limit(len, SETTING_LEN_MAX, "bytes in a key or value")?;
        let prefix = format!("tool.{}.", self.identity.tool);
        if key != apex_replica::settings::language::SETTING && !key.starts_with(&prefix) {
            let message = format!("the key must be `language` or start with `{prefix}`");
            return Err(Code::NotGranted.error(message));
        }
        if key.contains('=') || key.chars().chain(text.chars()).any(char::is_control) {
            let message = "a setting cannot contain control characters, or `=` in its key";
            return Err(Code::OutOfRange.error(message));
        }
        if value.is_some() {
            let keys = self.readable(id)?.settings().map(|(other, _)| other);
            let count = keys
                .filter(|it| it.starts_with(&prefix) && *it != key)
                .count();
            check_limit(count + 1, SETTING_COUNT_MAX, "settings in a buffer")?;
        }
        let set = Request::Tool(ToolRequest::Set(buffer, key, value));
        self.ask(Pending::Setting, set).map(drop)
    }

    fn acquire_lease(&mut self, id: u64, duration_ms: u32) -> Result<u64> {
        let (buffer, duration_ms) = (editable(self, id)?, duration(duration_ms, LEASE_MS_MAX)?);
        if self.requests.lease(id).is_some() {
            return Err(Code::Retry.error("a lease cannot be extended; wait for it to end"));
        }
        let acquire = Request::Tool(ToolRequest::AcquireLease(buffer, duration_ms));
        self.ask(Pending::Lease(id, Lease::default()), acquire)
    }

    fn release_lease(&mut self, id: u64) {
        if let Some(lease) = self.requests.lease(id).filter(|it| !it.is_released) {
            lease.is_released = true;
            self.post(Request::Tool(ToolRequest::ReleaseLease(BufferId::new(id))));
        }
    }

    fn hook_put(&mut self, order: u32, deadline_ms: u32) -> Result {
        self.require("editor.hook-put")?;
        let deadline_ms = duration(deadline_ms, HOOK_MS_MAX)?;
        let (id, port) = (self.begin(Pending::Hook)?, self.identity.port.clone());
        let subscribe = Request::Subscribe(Topic::Saves { order, deadline_ms });
        let send = Action::new(move || port.ask(id, subscribe));
        self.effects.push(Effect::Run(send));
        Ok(())
    }

    fn continue_put(&mut self, put: u64) {
        if self.requests.puts.remove(&put) {
            self.post(Request::File(FileRequest::ContinueSave(put)));
        }
    }
}

/// Returns whether a failed command can have touched a file that the tool may not read. Its error
/// is worded for the user, and may name that file.
pub(super) fn may_name_unreadable_file(guest: &Guest, access: ToolAccess) -> bool {
    if !matches!(access, ToolAccess::ProposeAll | ToolAccess::PutAll) {
        return false;
    }
    // The tool's own replica lacks the private buffers.
    guest.identity.port.state().is_none_or(|state| {
        let buffers = state.buffers().map(|(_, buffer)| buffer);
        buffers
            .filter(|it| it.kind() == BufferKind::File && !it.name().is_empty())
            // A file that could not be saved is still modified.
            .filter(|it| access != ToolAccess::PutAll || it.is_modified())
            .any(|it| it.is_private() || guest.check_buffer(Cap::Follow, it.name()).is_err())
    })
}

fn editable(guest: &Guest, id: u64) -> Result<BufferId> {
    let buffer = guest.readable(id)?;
    if buffer.kind() == BufferKind::Tag {
        return Err(Code::NotFound.error(format!("buffer {id} is a tag")));
    }
    guest.check_buffer(Cap::Propose, buffer.name())?;
    Ok(BufferId::new(id))
}
