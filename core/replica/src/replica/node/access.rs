//! The rules for who may write a buffer.

use alloc::string::ToString;
use core::fmt;

use crate::ids::BufferId;
use crate::model::meta::Attachment;
use crate::model::panel;
use crate::model::proposal::Refusal;
use crate::model::records::CONSOLE_FIELD;
use crate::model::role::Role;
use crate::model::state::State;

/// The reason why a write is not allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Denial {
    /// The buffer is a fixed text, such as a side of a comparison.
    Fixed,
    /// It is another tool's panel.
    Panel,
    /// It is a part of another tool's console.
    Console,
}

impl fmt::Display for Denial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fixed => f.write_str("this text is read-only; edit its file instead"),
            Self::Panel => f.write_str(panel::READ_ONLY),
            Self::Console => {
                f.write_str("only its tool can change a transcript, and no other tool its field")
            }
        }
    }
}

impl core::error::Error for Denial {}

impl From<Denial> for Refusal {
    fn from(denial: Denial) -> Self {
        Self::Refused(denial.to_string())
    }
}

/// Checks that a buffer is not fixed, and that only its own tool's proposal changes a panel or a
/// transcript. No other tool or agent may write messages in a field.
pub(super) fn check(
    state: &State,
    id: BufferId,
    author: Option<&Attachment>,
) -> Result<(), Denial> {
    if state.is_fixed(id) {
        return Err(Denial::Fixed);
    }
    let console = state.console(id);
    let Some(dock) = console.or_else(|| state.dock(id)) else {
        return Ok(());
    };
    if author.is_some_and(|author| author.name == dock.tool) {
        return Ok(());
    }
    if console.is_none() {
        return Err(Denial::Panel);
    }
    let role = author.map_or(Role::Editor, |author| Role::of(author.kind, &author.name));
    let field = state
        .buffer(id)
        .and_then(|buffer| CONSOLE_FIELD.get(buffer));
    match (role, field) {
        (Role::Editor | Role::Command, Some(_)) => Ok(()),
        _ => Err(Denial::Console),
    }
}
