//! What a journal has, replayed without being its authority: a session as it was, at any entry.

use core::fmt;

use super::authority::{RecoverError, replay_one};
use super::node::Node;
use crate::ids::{SERVER, Seq, Shard};
use crate::journal::{Item, JournalError, Source, read_from};

/// Why a session cannot be shown as it was.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplayError<E> {
    /// The journal cannot be read.
    Journal(JournalError<E>),
    /// What is in it is no session.
    Recover(RecoverError),
    /// The state behind this entry is not kept. The next of the shard that is.
    Passed(Shard, Seq, Seq),
    /// There is no such entry. Where the shard's log ends; none when it has none at the end.
    Missing(Shard, Seq, Option<Seq>),
}

impl<E: fmt::Display> fmt::Display for ReplayError<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Journal(error) => write!(f, "{error}"),
            Self::Recover(error) => write!(f, "{error}"),
            Self::Passed(shard, seq, kept) => write!(
                f,
                "{shard}:{seq} is no longer available; the next available state is {shard}:{kept}"
            ),
            Self::Missing(shard, seq, Some(last)) => {
                write!(f, "there is no {shard}:{seq}; the last is {shard}:{last}")
            }
            Self::Missing(shard, seq, None) => {
                write!(
                    f,
                    "there is no {shard}:{seq}, and {shard} does not exist at the end of the \
                     session"
                )
            }
        }
    }
}

impl<E: core::error::Error> core::error::Error for ReplayError<E> {}

impl<E> From<JournalError<E>> for ReplayError<E> {
    fn from(error: JournalError<E>) -> Self {
        Self::Journal(error)
    }
}

impl<E> From<RecoverError> for ReplayError<E> {
    fn from(error: RecoverError) -> Self {
        Self::Recover(error)
    }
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
