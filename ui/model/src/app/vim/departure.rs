//! Keeps edits out of the file that a command should have left, but has not.
//!
//! 1. A command can fail before the next key has arrived, so an empty queue does not show that the
//!    user has seen the failure.
//! 2. Refusing all keys at once would also refuse the usual answers: another try, `:w` or `:q`. The
//!    gate's refusal therefore begins only with the first change.
//! 3. Commands are recognized by what they do in vim, whether or not apex has them.

use apex_commands::exec::Kind;
use apex_replica::ids::BufferId;

use crate::app::failure::{Failure, Result};
use crate::app::target::Target;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Code, Key};
use crate::input::vim::notation;

/// The keys that can leave the file in vim or Neovim, without their counts.
const KEYS: &str = "gf gF gd gD gy gt gT g] g<C-]> g<Tab> gQ q: q/ q? <C-]> <C-^> <C-t> [f ]f \
    [q ]q [Q ]Q [l ]l [L ]L [a ]a [A ]A [b ]b [B ]B [t ]t [T ]T [<C-d> ]<C-d> [<C-i> ]<C-i> \
    [<Tab> ]<Tab>";
/// The characters that start those keys, or a jump to a mark.
const FIRST_KEYS: &str = "gq[]'`";
/// The same as [`KEYS`] after Ctrl-W or Ctrl-W `g`, where Ctrl makes no difference.
const WINDOW_KEYS: &str = "bdfFhijklnpPtTwWx]^";

/// The latest command, if it is meant to leave the file.
#[derive(Debug, Default)]
pub(super) struct Departures {
    running: Option<Departure>,
    failed: Option<Departure>,
    /// Whether the last key was Esc.
    follows_escape: bool,
}

#[derive(Debug)]
struct Departure {
    /// The command as it was typed.
    name: String,
    origin: BufferId,
    destination: Destination,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Destination {
    OtherText,
    /// The first match of a program. Finding none is routine, and no error in vim.
    Match,
    /// The same text under another name. Saving it under the old one would do the harm.
    OtherName,
}

/// The ways in which an input can harm a file that it was not meant for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Harm {
    Edit,
    Save,
}

impl Departures {
    pub(super) fn begin(&mut self, ws: &Workspace, name: String, destination: Destination) {
        self.failed = None;
        self.running = focused(ws).map(|origin| Departure {
            name,
            origin,
            destination,
        });
    }

    /// Notes a command that is meant to stay, and whose failure therefore strands no keys.
    pub(super) fn stay(&mut self) {
        self.running = None;
    }

    /// Notes the keys of a command so far.
    pub(super) fn on_keys(&mut self, ws: &Workspace, keys: &[Key]) {
        // People type one Esc ahead, out of habit.
        let is_escape = keys.last().is_some_and(|key| key.code == Code::Esc);
        if is_escape && self.follows_escape {
            self.failed = None;
        }
        self.follows_escape = is_escape;

        if leaves_file(keys) {
            self.begin(ws, notation::label(keys), Destination::OtherText);
        } else {
            self.stay();
        }
    }

    /// Notes that the latest command has failed.
    pub(super) fn on_failure(&mut self, ws: &Workspace) {
        self.failed = self.running.take().or(self.failed.take());
        self.update(ws);
    }

    /// Notes that the user has waited for the result, instead of typing on.
    pub(super) fn on_awaited(&mut self) {
        self.failed
            .take_if(|failed| failed.destination == Destination::Match);
    }

    /// Follows the focus.
    pub(super) fn update(&mut self, ws: &Workspace) {
        self.failed
            .take_if(|failed| focused(ws) != Some(failed.origin));
    }

    /// Lets the user edit here again.
    pub(super) fn acknowledge(&mut self) {
        self.running = None;
        self.failed = None;
    }

    pub(super) const fn has_failed(&self) -> bool {
        self.failed.is_some()
    }

    /// Fails if a change is meant for a file that was not reached. The gate then takes over.
    pub(super) fn check(&mut self, ws: &Workspace, harm: Option<Harm>) -> Result {
        let is_harmed = |failed: &mut Departure| match failed.destination {
            Destination::OtherText | Destination::Match => harm == Some(Harm::Edit),
            Destination::OtherName => harm == Some(Harm::Save),
        };
        let Some(Departure { name, .. }) = self.failed.take_if(is_harmed) else {
            return Ok(());
        };

        let target = Target::after(&name, ws.state().is_private_view(ws.command_view()));
        Err(Failure::Unreached(
            target,
            format!("{name} had failed, so this file was not changed"),
        ))
    }
}

impl Harm {
    /// Judges an input that is not a command of vim keys.
    pub(super) fn of(input: &Input) -> Option<Self> {
        match input {
            Input::Edit(edit) if edit.changes_text() => Some(Self::Edit),
            _ => match input.kind() {
                Kind::Cut | Kind::Paste => Some(Self::Edit),
                kind => kind.saves().then_some(Self::Save),
            },
        }
    }
}

fn focused(ws: &Workspace) -> Option<BufferId> {
    ws.state().buffer_of(ws.focused_body()?)
}

fn leaves_file(keys: &[Key]) -> bool {
    let is_digit = |key: &&Key| key.text().is_some_and(|c| c.is_ascii_digit());
    let keys = &keys[keys.iter().take_while(is_digit).count()..];
    if let [first, .., last] = keys
        && first.is_ctrl('w')
    {
        let letter = Key {
            ctrl: false,
            ..last.canonical()
        }
        .text();
        return letter.map_or(last.code != Code::Esc, |c| WINDOW_KEYS.contains(c));
    }

    // This runs for every key of a macro.
    let may_leave =
        |first: &Key| first.ctrl || first.text().is_some_and(|c| FIRST_KEYS.contains(c));
    if !keys.first().is_some_and(may_leave) {
        return false;
    }

    let label = notation::label(keys);
    match label.trim_start_matches('g').strip_prefix(['\'', '`']) {
        Some(mark) => mark.starts_with(|c: char| c.is_ascii_uppercase() || c.is_ascii_digit()),
        None => KEYS.split(' ').any(|known| known == label),
    }
}
