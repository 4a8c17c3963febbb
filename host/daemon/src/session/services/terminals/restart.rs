//! Describes the terminal that takes the place of one whose shell has exited.

use apex_replica::ids::TermId;
use apex_replica::model::entry::TermLine;
use apex_replica::model::state::State;
use apex_replica::model::term::Frame;
use apex_replica::protocol::{ErrorCode, ErrorMessage, Run};

use crate::storage::files::{name_of, path_of};

pub(super) struct Restart {
    pub(super) run: Run,
    pub(super) size: (u16, u16),
    /// The old terminal's scrollback and screen.
    pub(super) text: Frame,
}

/// Fails unless the terminal's command was a shell, because any other could do harm if repeated.
pub(super) fn prepare(state: &State, term: TermId) -> Result<Restart, ErrorMessage> {
    let Some(old) = state
        .term(term)
        .filter(|it| it.is_shell() && !it.is_running())
    else {
        let message = "only a shell that has exited can be restarted; Term opens a new one";
        return Err(ErrorMessage::new(ErrorCode::BadOp, message));
    };
    // A reboot may have removed the directory, as under /tmp.
    let last = path_of(&old.cwd);
    let existing = last.ancestors().find(|path| path.is_dir());
    Ok(Restart {
        run: Run {
            directory: name_of(existing.unwrap_or(&last)),
            command: old.command.clone(),
            input: String::new(),
            environment: Vec::new(),
        },
        size: (
            old.columns,
            u16::try_from(old.rows.len()).unwrap_or(u16::MAX),
        ),
        text: Frame {
            columns: old.columns,
            rows: old.rows.iter().map(|it| TermLine::clone(it)).collect(),
            scrolled: old
                .scrollback
                .iter()
                .map(|it| TermLine::clone(it))
                .collect(),
            ..Frame::default()
        },
    })
}
