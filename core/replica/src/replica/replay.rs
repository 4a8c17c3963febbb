//! What a journal has, replayed without being its authority: a session as it was, at any entry.

use alloc::format;

use super::authority::{RecoverError, replay_one};
use super::node::Node;
use crate::ids::{SERVER, Seq, Shard};
use crate::journal::{Item, JournalError, Source, read_from};

/// Why a session cannot be shown as it was.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError<E> {
    /// The journal cannot be read.
    #[error(transparent)]
    Journal(#[from] JournalError<E>),
    /// What is in it is no session.
    #[error(transparent)]
    Recover(#[from] RecoverError),
    /// The state behind this entry is not kept. The next of the shard that is.
    #[error("{0}:{1} is no longer available; the next available state is {0}:{2}")]
    Passed(Shard, Seq, Seq),
    /// There is no such entry. Where the shard's log ends; none when it has none at the end.
    #[error("there is no {}:{}{}", .0, .1, match .2 {
        Some(last) => format!("; the last is {}:{last}", .0),
        None => format!(", and {} does not exist at the end of the session", .0),
    })]
    Missing(Shard, Seq, Option<Seq>),
}

/// Returns a session as it was behind an entry, or else at its end. Replays all from the oldest
/// state on that is kept, and goes on at the next one where the daemon began anew: what it did
/// before it served again is in that alone.
///
/// # Errors
/// [`ReplayError`].
pub fn replay<S: Source>(
    source: &S,
    until: Option<(Shard, Seq)>,
) -> Result<Node, ReplayError<S::Error>> {
    let mut last = None;
    let mut first = Some(0);
    while let Some(number) = first
        && let Some(stretch) = read_from(source, number)?
    {
        first = stretch.next;
        let checkpoint = stretch.kept.checkpoint;
        let mut node = Node::mirror(SERVER, checkpoint.state, &checkpoint.marks, 1);
        if let Some((shard, seq)) = until
            && let Some(kept) = node.state().applied(shard).filter(|kept| *kept >= seq)
        {
            return match kept == seq {
                true => Ok(node),
                false => Err(ReplayError::Passed(shard, seq, kept)),
            };
        }
        for (place, item) in stretch.kept.items {
            let Item::Entries(records) = item else {
                continue;
            };
            for record in &records {
                replay_one(&mut node, place, record)?;
                if until == Some((record.shard, record.entry.seq)) {
                    return Ok(node);
                }
            }
        }
        last = Some(node);
    }
    let node = last.ok_or(JournalError::Nothing)?;
    match until {
        None => Ok(node),
        Some((shard, seq)) => {
            let last = node.state().applied(shard);
            Err(ReplayError::Missing(shard, seq, last))
        }
    }
}
