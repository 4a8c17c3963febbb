//! The parts that a command accepts beside its name. A line with any other part is refused.

use super::line::{self, Base, Line};
use crate::app::failure::Result;

/// A union of the constants below.
pub(super) type Form = u16;

pub(super) const NOTHING: Form = 0;
/// A range of lines.
pub(super) const LINES: Form = 1;
/// A number before the name, or after it if the command has no other argument.
pub(super) const COUNT: Form = 1 << 1;
pub(super) const BANG: Form = 1 << 2;
/// An argument, which the command reads itself.
pub(super) const TEXT: Form = 1 << 3;
/// The argument is the name of one file, with any blanks in it.
pub(super) const FILE: Form = 1 << 4;
/// The argument is a list of files.
pub(super) const FILES: Form = 1 << 5;
/// The argument includes any `|`.
pub(super) const REST: Form = 1 << 6;
/// The argument is a command.
pub(super) const COMMAND: Form = 1 << 7;
/// The argument is a shell command if it starts with `!`.
pub(super) const PIPE: Form = 1 << 8;
/// `+COMMAND` may come before the file.
pub(super) const START: Form = 1 << 9;

/// Fails if a line has a part that its command does not accept. Returns its count.
pub(super) fn check(
    form: Form,
    line: &Line<'_>,
    is_forced: bool,
    argument: &str,
) -> Result<Option<u64>> {
    let name = line.name;
    if is_forced && form & BANG == 0 {
        return Err(format!(":{name} takes no !; remove it").into());
    }
    let mut count = match &line.range[..] {
        [] => None,
        _ if form & LINES != 0 => None,
        [only] if form & COUNT != 0 => match only.base {
            Base::Number(count @ 1..) if only.offset == 0 => Some(count),
            _ => return Err(format!(":{name} takes a count from 1, not a line").into()),
        },
        _ => return Err(format!(":{name} takes no range or count here; remove it").into()),
    };
    if !argument.is_empty() && form & (TEXT | FILE | FILES | REST | COMMAND) == 0 {
        count = match line::number(argument) {
            (Some(count @ 1..), "") if form & COUNT != 0 => Some(count),
            _ => return Err(format!(":{name}: unexpected text: {argument}").into()),
        };
    }
    Ok(count)
}
