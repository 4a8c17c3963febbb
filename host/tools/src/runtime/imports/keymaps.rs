//! The `keymaps` interface.

use apex_replica::ids::WindowId;
use apex_replica::model::buffer::is_errors_name;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::keymap::{Binding, Keymap, Scope};
use apex_replica::protocol::call::Step;

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::keymaps as wit;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::check_name;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::keymaps::{check_mode, check_output, permitted};

const CHANGES_PER_CALL_MAX: usize = 256;

impl wit::Host for Guest {
    fn bind(&mut self, scope: wit::Scope, bindings: Vec<wit::Binding>) -> Result {
        self.check_not_answering()?;
        replace(self, checked_scope(self, scope)?, bindings)
    }

    fn enter_mode(&mut self, call: u64, mode: String) -> Result {
        self.check_not_answering()?;
        self.require("keymaps.enter-mode")?;
        if !mode.is_empty() {
            check_mode(&mode)?;
            let scope = Scope::Mode(mode.clone());
            if self.keymaps.scopes().all(|other| *other != scope) {
                return Err(Code::NotFound.error(format!("no mode {mode}; bind its keys first")));
            }
        }
        self.take_step(call, Step::Mode(mode))
    }
}

/// Replaces the keymap of a scope in which the tool may bind keys.
pub(super) fn replace(guest: &mut Guest, scope: Scope, bindings: Vec<wit::Binding>) -> Result {
    let count = guest.count_effects(|it| matches!(it, Effect::Bind(_)));
    check_limit(count + 1, CHANGES_PER_CALL_MAX, "keymaps in one call")?;
    let mut keymap = permitted(scope, &guest.identity.permissions);
    keymap.bindings = bindings.into_iter().map(binding).collect();
    let is_closed = |scope: &&Scope| match scope {
        Scope::Window(window) => guest.state.window(*window).is_none(),
        _ => false,
    };
    let closed: Vec<_> = guest.keymaps.scopes().filter(is_closed).cloned().collect();
    for scope in closed {
        publish(guest, Keymap::new(scope));
    }
    guest.keymaps.check(&keymap.scope, &keymap.bindings)?;
    publish(guest, keymap);
    Ok(())
}

fn publish(guest: &mut Guest, keymap: Keymap) {
    let change = guest.keymaps.set(guest.identity.me, keymap);
    guest.effects.extend(change.map(Effect::Bind));
}

fn checked_scope(guest: &Guest, scope: wit::Scope) -> Result<Scope> {
    Ok(match scope {
        wit::Scope::Window(window) => {
            let buffer = guest.readable(guest.body_of(window)?.raw())?;
            guest.check_buffer(Cap::Bind, buffer.name())?;
            Scope::Window(WindowId::new(window))
        }
        wit::Scope::Output(name) => {
            check_name("an output window's name", &name)?;
            check_output(&guest.identity.permissions, &name)?;
            let buffer = guest.state.buffer_named(&name);
            let kind = buffer.and_then(|id| Some(guest.state.buffer(id)?.kind()));
            if is_errors_name(&name) || kind.is_some_and(|kind| kind != BufferKind::Scratch) {
                let message = format!("{name} is not one of the tool's output windows");
                return Err(Code::NotGranted.error(message));
            }
            Scope::Output(name)
        }
        wit::Scope::Mode(name) => {
            guest.check_any(Cap::Bind)?;
            check_mode(&name)?;
            Scope::Mode(name)
        }
    })
}

fn binding(from: wit::Binding) -> Binding {
    let mut to = Binding::default();
    (to.keys, to.command, to.action, to.mode) = (from.keys, from.command, from.action, from.mode);
    to
}
