//! The `input` interface.

use apex_replica::ids::{AttachmentId, BufferId, ExecId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::keymap::{Scope, VimMode};
use apex_replica::protocol::call::{Destination, Reach, Reader, Step};
use apex_replica::protocol::channel::ToTool;
use apex_replica::text::Span;

use super::{keymaps, selections};
use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::input as wit;
use crate::runtime::bindings::{Code, Result};
use crate::runtime::guest::Guest;
use crate::runtime::keymaps::check_mode;
use crate::runtime::side_event::{BatchItem, SideEvent};

impl wit::Host for Guest {
    fn bind(&mut self, context: u32, bindings: Vec<wit::Binding>) -> Result {
        self.check_not_answering()?;
        self.require("input.bind")?;
        let scope = match context {
            0 => Scope::Everywhere,
            1 => Scope::Vim(VimMode::Normal),
            2 => Scope::Vim(VimMode::Visual),
            3 => Scope::Vim(VimMode::Operator),
            4 => Scope::Vim(VimMode::Insert),
            _ => return Err(Code::OutOfRange.error("the context must be 0 to 4")),
        };
        keymaps::replace(self, scope, bindings)
    }

    fn read_key(&mut self, call: u64, mode: String) -> Result {
        bindable_body(self, call)?;
        check_mode(&mode)?;
        let ui = ui_of(self, call)?;
        if self.input.readers.contains_key(&call) {
            return Err(Code::Conflict.error("the command already waits for a key"));
        }
        let reader = Reader {
            tool: self.identity.me,
            call: ExecId::new(call),
        };
        self.take_step(call, Step::ReadKey(reader, mode))?;
        self.input.readers.insert(call, ui);
        Ok(())
    }

    fn pass_key(&mut self, call: u64) -> Result {
        ui_of(self, call)?;
        self.take_step(call, Step::PassKey)
    }

    fn release_keys(&mut self, call: u64) -> Result {
        ui_of(self, call)?;
        self.take_step(call, Step::Background)
    }

    fn move_to(&mut self, call: u64, base: u64, target: wit::Span, reach: u32) -> Result {
        let (id, buffer) = bindable_body(self, call)?;
        let version = Version::new(base);
        if target.q0 > target.q1 || target.q1 > selections::len_at(id, buffer, version)? {
            return Err(Code::OutOfRange.error("the target is not a range of the text"));
        }
        ui_of(self, call)?;
        let destination = Destination {
            buffer: id,
            version,
            target: Span::new(target.q0, target.q1),
            reach: match reach {
                0 => Reach::Exclusive,
                1 => Reach::Inclusive,
                2 => Reach::Lines,
                _ => return Err(Code::OutOfRange.error("the reach must be 0 to 2")),
            },
        };
        self.take_step(call, Step::Move(destination))
    }
}

/// Returns the events that a UI's message causes, each with the command that it continues.
pub(in crate::runtime) fn events(
    guest: &mut Guest,
    ui: AttachmentId,
    message: &ToTool,
) -> Vec<(Option<u64>, BatchItem)> {
    let mut events = Vec::new();
    for (call, _) in guest
        .input
        .readers
        .clone()
        .into_iter()
        .filter(|it| it.1 == ui)
    {
        let key = match message {
            ToTool::Key(reader, key) if reader.call.raw() == call => key.as_ref(),
            ToTool::Disconnected => None,
            _ => continue,
        };
        guest.input.readers.remove(&call);
        // The permission may have been revoked, or the buffer renamed.
        let key = key.filter(|_| bindable_body(guest, call).is_ok()).cloned();
        events.push((Some(call), SideEvent::KeyRead { call, key }.into()));
    }
    let ended = match message {
        ToTool::Mode(_, Some(mode)) => guest.input.modes.insert(ui, mode.clone()),
        ToTool::Mode(_, None) | ToTool::Disconnected => guest.input.modes.remove(&ui),
        _ => None,
    };
    if let Some(mode) = ended {
        events.push((None, SideEvent::ModeEnded { mode, ui }.into()));
    }
    events
}

fn bindable_body(guest: &Guest, call: u64) -> Result<(BufferId, &Buffer)> {
    let (id, buffer) = selections::body(guest, call)?;
    guest.check_buffer(Cap::Bind, buffer.name())?;
    Ok((id, buffer))
}

/// Returns the UI that ran a command, if that is connected.
fn ui_of(guest: &Guest, call: u64) -> Result<AttachmentId> {
    guest.check_not_answering()?;
    let ui = guest.calls.get(call)?.asked_by;
    if !guest.identity.link.channel.is_subscribed(ui) {
        return Err(Code::NotFound.error("this needs a command that was run in a connected UI"));
    }
    Ok(ui)
}
