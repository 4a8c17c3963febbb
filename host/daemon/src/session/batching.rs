//! Merges the outputs of one step into fewer messages.
//!
//! 1. Consecutive entries from one source become one publication, and one acknowledgement replaces
//!    those before it.
//! 2. Merging only moves entries and acknowledgements earlier, so a client that receives an outcome
//!    already has the entries that it refers to.
//! 3. Any other output is a barrier. In particular, an entry that crossed a snapshot would be
//!    applied twice or never.
//! 4. So is an empty proposal. It separates a UI's grants from the next UI's request; a UI that got
//!    both in one message would release the leases before it could use them.

use apex_replica::ids::ConnectionId;
use apex_replica::protocol::{AckMark, ClientMessage, ServerMessage};
use apex_replica::replica::authority::Output;

/// Returns whether a message's effects may be delivered together with those of the next.
pub(super) const fn is_batched(message: &ClientMessage) -> bool {
    matches!(
        message,
        ClientMessage::Append(_)
            | ClientMessage::CreateShard(_)
            | ClientMessage::Propose(_)
            | ClientMessage::Decided { .. }
            | ClientMessage::Ack(_)
    )
}

/// Returns whether an output must be carried out before the next message. For example, a save needs
/// its version before the next edit replaces it.
pub(super) const fn is_barrier(output: &Output) -> bool {
    match output {
        Output::Publish { .. } => false,
        Output::Send(_, message) => !matches!(
            message,
            ServerMessage::Acked(_)
                | ServerMessage::Propose(_)
                | ServerMessage::ProposeResult { .. }
        ),
        Output::Welcome(..)
        | Output::Marks { .. }
        | Output::Diverged(_)
        | Output::File(_)
        | Output::Decided(..)
        | Output::Close(_) => true,
    }
}

pub(super) fn merged(out: Vec<Output>) -> Vec<Output> {
    let mut merged: Vec<Output> = Vec::with_capacity(out.len());
    // The indices of the publication and the acknowledgement that later ones may join.
    let mut published = None;
    let mut acked = None;
    for output in out {
        let index = merged.len();
        match output {
            Output::Publish { except, records } => {
                if let Some(Output::Publish {
                    except: before,
                    records: all,
                }) = published.and_then(|at: usize| merged.get_mut(at))
                    && *before == except
                {
                    all.extend(records);
                } else {
                    published = Some(index);
                    merged.push(Output::Publish { except, records });
                }
            }
            Output::Send(connection, ServerMessage::Acked(marks)) => {
                if let Some(all) = acks_of(connection, acked, &mut merged) {
                    marks.into_iter().for_each(|mark| join(all, mark));
                } else {
                    acked = Some(index);
                    merged.push(Output::Send(connection, ServerMessage::Acked(marks)));
                }
            }
            Output::Send(_, ServerMessage::Propose(ref it)) if !it.changes.is_empty() => {
                merged.push(output);
            }
            Output::Send(_, ServerMessage::ProposeResult { .. }) => merged.push(output),
            _ => {
                (published, acked) = (None, None);
                merged.push(output);
            }
        }
    }
    merged
}

fn acks_of(
    connection: ConnectionId,
    acked: Option<usize>,
    merged: &mut [Output],
) -> Option<&mut Vec<AckMark>> {
    match merged.get_mut(acked?)? {
        Output::Send(to, ServerMessage::Acked(marks)) if *to == connection => Some(marks),
        _ => None,
    }
}

/// Adds a mark, replacing an older one for its shard.
fn join(marks: &mut Vec<AckMark>, mark: AckMark) {
    match marks.iter_mut().find(|known| known.shard == mark.shard) {
        Some(known) => *known = mark,
        None => marks.push(mark),
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::bytes::Bytes;
    use apex_replica::ids::{Epoch, ProposalId, SERVER, Seq, Shard};
    use apex_replica::log::{Record, SharedRecord};
    use apex_replica::model::entry::{ChainHash, Entry, MetaOp, Op};
    use apex_replica::model::proposal::{Atomicity, Proposal};

    use super::*;

    fn publish(except: u64, seq: u64) -> Output {
        let entry = Entry {
            seq: Seq::new(seq),
            attachment: SERVER,
            epoch: Epoch::default(),
            origin: None,
            op: Op::Meta(MetaOp::Label("main".into())),
        };
        let record = Record {
            shard: Shard::Meta,
            entry,
            bytes: Bytes::from(Vec::new()),
            chain: ChainHash::default(),
        };
        Output::Publish {
            except: Some(ConnectionId::new(except)),
            records: vec![SharedRecord::new(record)],
        }
    }

    fn ack(connection: u64, seq: u64) -> Output {
        let mark = AckMark {
            shard: Shard::Layout,
            received: Seq::new(seq),
            written: Seq::default(),
            synced: Seq::default(),
        };
        send(connection, ServerMessage::Acked(vec![mark]))
    }

    fn send(connection: u64, message: ServerMessage) -> Output {
        Output::Send(ConnectionId::new(connection), message)
    }

    fn outcome(id: u64) -> Output {
        let (id, outcome) = (ProposalId::new(id), Ok(Vec::new()));
        send(9, ServerMessage::ProposeResult { id, outcome })
    }

    /// Returns what comes out, in short: publications with their seqs, acknowledgements with the
    /// last seq.
    fn check(out: Vec<Output>) -> Vec<String> {
        let short = |output| match output {
            Output::Publish { except, records } => {
                let seqs: Vec<u64> = records.iter().map(|r| r.entry.seq.raw()).collect();
                format!("p{} {seqs:?}", except.map_or(0, ConnectionId::raw))
            }
            Output::Send(to, ServerMessage::Acked(marks)) => {
                let seqs: Vec<u64> = marks.iter().map(|mark| mark.received.raw()).collect();
                format!("a{} {seqs:?}", to.raw())
            }
            Output::Send(_, ServerMessage::ProposeResult { id, .. }) => format!("o{}", id.raw()),
            _ => "barrier".to_owned(),
        };
        merged(out).into_iter().map(short).collect()
    }

    #[test]
    fn entries_come_together_and_before_the_outcomes_that_speak_of_them() {
        let out = vec![
            publish(1, 1),
            ack(1, 1),
            outcome(1),
            publish(1, 2),
            ack(1, 2),
            outcome(2),
        ];
        assert_eq!(check(out), ["p1 [1, 2]", "a1 [2]", "o1", "o2"]);
    }

    #[test]
    fn an_empty_proposal_keeps_entries_apart() {
        let proposal = Proposal {
            author: SERVER,
            id: ProposalId::new(1),
            atomicity: Atomicity::Each,
            changes: Vec::new(),
        };
        let separator = send(9, ServerMessage::Propose(proposal));
        let out = vec![publish(1, 1), separator, publish(1, 2)];
        assert_eq!(check(out), ["p1 [1]", "barrier", "p1 [2]"]);
    }

    #[test]
    fn entries_of_two_sources_stay_in_order() {
        let out = vec![publish(1, 1), publish(2, 2), publish(1, 3), publish(1, 4)];
        assert_eq!(check(out), ["p1 [1]", "p2 [2]", "p1 [3, 4]"]);
    }

    #[test]
    fn acknowledgements_of_two_connections_stay_apart() {
        let out = vec![ack(1, 1), ack(2, 1), ack(2, 2), ack(1, 2)];
        assert_eq!(check(out), ["a1 [1]", "a2 [2]", "a1 [2]"]);
    }

    #[test]
    fn nothing_passes_what_may_be_a_snapshot() {
        let out = vec![
            publish(1, 1),
            ack(1, 1),
            Output::Close(ConnectionId::new(3)),
            publish(1, 2),
            ack(1, 2),
        ];
        assert_eq!(
            check(out),
            ["p1 [1]", "a1 [1]", "barrier", "p1 [2]", "a1 [2]"]
        );
    }
}
