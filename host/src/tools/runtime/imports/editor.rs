//! The `editor` interface.

use apex_core::exec::ToolAccess;
use apex_core::ids::{AttachmentId, BufferId, ViewId, WindowId};
use apex_core::model::entry::{AttachmentKind, BufferKind};
use apex_core::protocol::event::Topic;
use apex_core::protocol::request::{CommandRequest, FileRequest, Request, ToolRequest};
use apex_core::protocol::v2::extension::exec::{Mode, Submission};

use crate::tools::permissions::capability::Cap;
use crate::tools::runtime::bindings::wit::editor::Host;
use crate::tools::runtime::bindings::wit::types::Error;
use crate::tools::runtime::bindings::{code, error};
use crate::tools::runtime::deferred::Action;
use crate::tools::runtime::guest::{Effect, Guest};
use crate::tools::runtime::requests::{Pending, REQUEST_COUNT_MAX};

const OUTPUT_LEN_MAX: usize = 2 << 20;
const COMMAND_LEN_MAX: usize = 4096;
const SETTING_LEN_MAX: usize = 256;
const SETTING_COUNT_MAX: usize = 32;
const LEASE_MS_MAX: u32 = 60_000;
const HOOK_MS_MAX: u32 = 2_000;

impl Host for Guest {
    fn is_ui(&mut self, client: u64) -> bool {
        let client = self
            .state
            .meta()
            .attachments
            .get(&AttachmentId::new(client));
        client.is_some_and(|client| client.kind == AttachmentKind::Ui)
    }

    fn print(&mut self, call: u64, text: String) -> Result<(), Error> {
        let Some(len) = self.requests.output_lens.get_mut(&call) else {
            return Err(error(
                code::NOT_FOUND,
                format!("command {call} is not running"),
            ));
        };
        check_limit(*len + text.len(), OUTPUT_LEN_MAX, "bytes of output")?;
        *len += text.len();
        let earlier = self.effects.iter_mut().find_map(|effect| match effect {
            Effect::Print(other, earlier) if *other == call => Some(earlier),
            _ => None,
        });
        match earlier {
            Some(earlier) => earlier.push_str(&text),
            None if text.is_empty() => {}
            None => self.effects.push(Effect::Print(call, text)),
        }
        Ok(())
    }

    fn execute(&mut self, window: u64, text: String) -> Result<u64, Error> {
        check_limit(text.len(), COMMAND_LEN_MAX, "bytes in a command")?;
        let window = WindowId::new(window);
        let body = self.state.buffer_of(ViewId::Body(window));
        let body = body.ok_or_else(|| error(code::NOT_FOUND, format!("no window {window}")))?;
        let subject = format!("buffer:{}", self.readable(body.raw())?.name());
        let (name, arguments) = text.split_once(' ').unwrap_or((&text, ""));
        let access = apex_core::exec::find(name).map_or(ToolAccess::Denied, |row| row.tool_access);
        match (access, arguments) {
            (ToolAccess::Read, "") => {}
            (ToolAccess::Propose, _) => self.check(Cap::Propose, &subject)?,
            (ToolAccess::ProposeAll, _) => check_all(self, Cap::Propose)?,
            (ToolAccess::Put, "") => self.check(Cap::Put, &subject)?,
            (ToolAccess::PutAll, "") => check_all(self, Cap::Put)?,
            _ => {
                let message = format!("tools cannot execute {text:?}; see wit/1.1/editor.wit");
                return Err(error(code::NOT_GRANTED, message));
            }
        }
        let submission = Submission {
            window,
            text,
            mode: Mode::Wait,
        };
        ask(
            self,
            Pending::Command,
            Request::Command(CommandRequest::Run(submission)),
        )
    }

    fn set_buffer_setting(
        &mut self,
        id: u64,
        key: String,
        value: Option<String>,
    ) -> Result<(), Error> {
        let buffer = editable(self, id)?;
        let text = value.as_deref().unwrap_or_default();
        check_limit(
            key.len().max(text.len()),
            SETTING_LEN_MAX,
            "bytes in a key or value",
        )?;
        let prefix = format!("tool.{}.", self.identity.tool);
        if key != apex_core::editing::language::SETTING && !key.starts_with(&prefix) {
            return Err(error(
                code::NOT_GRANTED,
                format!("the key must be `language` or start with `{prefix}`"),
            ));
        }
        if key.contains('=') || key.chars().chain(text.chars()).any(char::is_control) {
            return Err(error(
                code::OUT_OF_RANGE,
                "a setting cannot contain control characters, or `=` in its key",
            ));
        }
        if value.is_some() {
            let others = self
                .readable(id)?
                .settings()
                .filter(|(other, _)| other.starts_with(&prefix) && *other != key);
            check_limit(
                others.count() + 1,
                SETTING_COUNT_MAX,
                "settings in a buffer",
            )?;
        }
        ask(
            self,
            Pending::Setting,
            Request::Tool(ToolRequest::Set(buffer, key, value)),
        )
        .map(drop)
    }

    fn acquire_lease(&mut self, id: u64, duration_ms: u32) -> Result<u64, Error> {
        let (buffer, duration_ms) = (editable(self, id)?, duration(duration_ms, LEASE_MS_MAX)?);
        let is_same =
            |pending: &Pending| matches!(pending, Pending::Lease { buffer, .. } if *buffer == id);
        if self.requests.pending.values().any(is_same) {
            return Err(error(
                code::RETRY,
                "a lease cannot be extended; wait for it to end",
            ));
        }
        let lease = Pending::Lease {
            buffer: id,
            is_held: false,
            is_released: false,
        };
        ask(
            self,
            lease,
            Request::Tool(ToolRequest::AcquireLease(buffer, duration_ms)),
        )
    }

    fn release_lease(&mut self, id: u64) {
        let is_first = self
            .requests
            .pending
            .values_mut()
            .any(|pending| match pending {
                Pending::Lease {
                    buffer,
                    is_released,
                    ..
                } if *buffer == id => !std::mem::replace(is_released, true),
                _ => false,
            });
        if is_first {
            notify(
                self,
                Request::Tool(ToolRequest::ReleaseLease(BufferId::new(id))),
            );
        }
    }

    fn hook_put(&mut self, order: u32, deadline_ms: u32) -> Result<(), Error> {
        if self.identity.permissions.granted(Cap::Propose).is_empty() {
            return Err(error(
                code::NOT_GRANTED,
                "this call requires a shard.propose permission",
            ));
        }
        let deadline_ms = duration(deadline_ms, HOOK_MS_MAX)?;
        let (id, port) = (begin(self, Pending::Hook)?, self.identity.port.clone());
        let register =
            move || port.ask(id, Request::Subscribe(Topic::Saves { order, deadline_ms }));
        self.effects.push(Effect::Run(Action::new(register)));
        Ok(())
    }

    fn continue_put(&mut self, put: u64) {
        if self.requests.puts.remove(&put) {
            notify(self, Request::File(FileRequest::ContinueSave(put)));
        }
    }
}

/// Checks that a permission covers every buffer.
fn check_all(guest: &Guest, cap: Cap) -> Result<(), Error> {
    // `buffer:?` matches the first subject, but only `*` also matches the empty name.
    guest.check(cap, "buffer:*")?;
    guest.check(cap, "buffer:")
}

fn editable(guest: &Guest, id: u64) -> Result<BufferId, Error> {
    let buffer = guest.readable(id)?;
    if buffer.kind() == BufferKind::Tag {
        return Err(error(code::NOT_FOUND, format!("buffer {id} is a tag")));
    }
    guest.check(Cap::Propose, &format!("buffer:{}", buffer.name()))?;
    Ok(BufferId::new(id))
}

fn duration(ms: u32, most: u32) -> Result<u64, Error> {
    if !(1..=most).contains(&ms) {
        return Err(error(
            code::LIMIT,
            format!("the time must be 1 to {most} ms"),
        ));
    }
    Ok(ms.into())
}

pub(super) fn check_limit(count: usize, most: usize, what: &str) -> Result<(), Error> {
    if count > most {
        return Err(error(code::LIMIT, format!("the limit is {most} {what}")));
    }
    Ok(())
}

/// Registers a request and returns its id.
pub(super) fn begin(guest: &mut Guest, pending: Pending) -> Result<u64, Error> {
    let earlier = guest
        .effects
        .iter()
        .filter(|effect| matches!(effect, Effect::Run(_) | Effect::Defer(_)));
    check_limit(
        earlier.count() + 1,
        REQUEST_COUNT_MAX,
        "requests in one call",
    )?;
    guest.requests.begin(pending)
}

/// Sends a request to the session once the tool's earlier proposals are decided.
pub(super) fn ask(guest: &mut Guest, pending: Pending, request: Request) -> Result<u64, Error> {
    let (id, port) = (begin(guest, pending)?, guest.identity.port.clone());
    guest
        .effects
        .push(Effect::Defer(Action::new(move || port.ask(id, request))));
    Ok(id)
}

/// Like [`ask`], for a request without a reply.
pub(super) fn notify(guest: &mut Guest, request: Request) {
    let port = guest.identity.port.clone();
    guest
        .effects
        .push(Effect::Defer(Action::new(move || port.notify(request))));
}
