use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Wake, Waker};

use apex_daemon::channels::shared_buffers::SharedBuffers;
use apex_replica::ids::BufferId;
use apex_replica::model::entry::SaveCause;
use apex_replica::text::Span;

use super::*;
use crate::runtime::testing::Script;

fn text(state: &State) -> String {
    state.buffer(BufferId::new(7)).unwrap().text().to_string()
}

fn entries(next: Option<Next>) -> Batch {
    match next {
        Some(Next::Entries(batch)) => batch,
        other => panic!("{other:?}"),
    }
}

/// Returns a session with buffer 7 and a replica of it.
fn session() -> (Script, Replica) {
    let mut script = Script::new();
    script.buffer(7, "/a", "");
    let mut replica = Replica::new(State::new(), &[]);
    replica.apply(script.take()).unwrap();
    (script, replica)
}

fn begun(replica: &Replica) -> Backlog {
    let backlog = Backlog::default();
    backlog.begin(replica);
    backlog
}

#[test]
fn a_replica_computes_the_hash_of_the_session_by_itself() {
    let (mut script, mut replica) = session();
    script.edit(7, Span::at(0), "héllo");
    let last = script.take().remove(0);
    replica.apply([&last]).unwrap();
    let shard = Shard::Buffer(BufferId::new(7));
    let hashes = replica.hashes();
    let hash = hashes.iter().find(|hash| hash.shard == shard).unwrap();
    assert_eq!(hash.state, script.state.shard_hash(shard));
    assert_eq!((hash.seq, hash.chain), (last.entry.seq, last.chain));
}

#[test]
fn a_dropped_entry_is_found_out() {
    let (mut script, mut replica) = session();
    script.edit(7, Span::at(0), "a");
    script.edit(7, Span::at(1), "b");
    let records = script.take();
    let error = replica.apply(&records[1..]).unwrap_err();
    let ReplicaError::Apply(_, _, ApplyError::WrongSeq { .. }) = error else {
        panic!("{error}")
    };
}

#[test]
fn a_record_of_another_lineage_is_found_out() {
    let (mut script, mut replica) = session();
    script.edit(7, Span::at(0), "a");
    let mut record = (*script.take()[0]).clone();
    record.chain.0[0] ^= 1;
    let error = replica.apply(&[SharedRecord::new(record)]).unwrap_err();
    assert!(matches!(error, ReplicaError::Chain(..)), "{error}");
}

#[test]
fn a_batch_reads_the_state_after_its_last_entry_and_no_later_one() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    for i in 0..limits::BATCH_COUNT_MAX + 10 {
        script.edit(7, Span::at(0), &format!("{}", i % 10));
    }
    backlog.push(&replica.apply(script.take()).unwrap());
    let first = entries(backlog.take());
    assert_eq!(first.count(), limits::BATCH_COUNT_MAX);
    assert_eq!(text(&first.state).len(), limits::BATCH_COUNT_MAX);
    let second = entries(backlog.take());
    assert_eq!(second.count(), 10);
    assert_eq!(text(&second.state).len(), limits::BATCH_COUNT_MAX + 10);
    assert_eq!(second.upto, first.upto + 10);
    assert!(backlog.take().is_none());
}

#[test]
fn small_chunks_become_one_batch() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    for _ in 0..5 {
        script.edit(7, Span::at(0), "x");
        backlog.push(&replica.apply(script.take()).unwrap());
    }
    let batch = entries(backlog.take());
    assert_eq!((batch.count(), text(&batch.state).as_str()), (5, "xxxxx"));
}

#[test]
fn a_backlog_at_its_cap_is_forgotten_for_the_newest_state() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    let long = "x".repeat(1 << 19);
    let count = limits::BACKLOG_LEN_MAX / long.len() + 2;
    for _ in 0..count {
        script.edit(7, Span::at(0), &long);
        backlog.push(&replica.apply(script.take()).unwrap());
    }
    let Some(Next::Lost { state, upto }) = backlog.take() else {
        panic!("nothing was lost")
    };
    // It has the newest state, not the one at the overflow.
    assert_eq!(text(&state).len(), count * long.len());
    assert_eq!(upto, replica.count());
    script.edit(7, Span::at(0), "y");
    backlog.push(&replica.apply(script.take()).unwrap());
    assert_eq!(entries(backlog.take()).count(), 1, "it continues");
}

#[test]
fn a_replica_that_begins_again_makes_its_tools_begin_again() {
    let (script, mut replica) = session();
    let backlog = begun(&replica);
    let count = replica.count();
    let mut fresh = Replica::new(script.state, &[]);
    fresh.count_from(count);
    replica = fresh;
    backlog.begin(&replica);
    let Some(Next::Lost { upto, .. }) = backlog.take() else {
        panic!("nothing was lost")
    };
    assert_eq!(upto, count);
}

#[test]
fn a_batch_of_long_entries_is_cut_by_its_length() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    let long = "x".repeat(limits::BATCH_LEN_MAX / 2);
    for _ in 0..5 {
        script.edit(7, Span::at(0), &long);
    }
    backlog.push(&replica.apply(script.take()).unwrap());
    let counts = [(); 3].map(|()| entries(backlog.take()).count());
    assert_eq!(counts, [2, 2, 1]);
    assert!(backlog.take().is_none());
}

#[test]
fn a_closed_backlog_keeps_nothing() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    script.edit(7, Span::at(0), "x");
    let chunks = replica.apply(script.take()).unwrap();
    backlog.push(&chunks);
    backlog.close();
    backlog.push(&chunks);
    assert!(backlog.is_closed() && backlog.take().is_none());
    assert_eq!(Arc::strong_count(&chunks[0]), 1);
}

#[test]
fn a_replica_shares_the_sessions_text_from_the_offered_entry_on() {
    let (mut script, mut replica) = session();
    let address = |state: &State| {
        let text = state.buffer(BufferId::new(7)).unwrap().text();
        text.chunks().next().unwrap().as_ptr()
    };
    let shared = SharedBuffers::default();
    script.edit(7, Span::at(0), &"x".repeat(5000));
    let paste = script.take();
    script.edit(7, Span::at(0), "y");
    shared.offer(&script.state, &paste);
    replica.accept(shared.take());
    replica.apply(paste).unwrap();
    assert_eq!(text(replica.state()).len(), 5000);
    replica.apply(script.take()).unwrap();
    assert_eq!(address(replica.state()), address(&script.state));
    assert!(replica.offers.is_empty());
}

#[tokio::test]
async fn a_backlog_does_not_keep_its_first_state() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    script.edit(7, Span::at(0), "x");
    backlog.push(&replica.apply(script.take()).unwrap());
    let (first, _) = backlog.start().await;
    assert_eq!(text(&first), "");
    assert_eq!(Arc::strong_count(&first), 1);
}

/// Counts how often a task is woken.
#[derive(Default)]
struct Wakes(AtomicUsize);

impl Wake for Wakes {
    fn wake(self: Arc<Self>) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

#[test]
fn ignored_entries_wake_no_tool_but_precede_whatever_does() {
    let (mut script, mut replica) = session();
    let backlog = begun(&replica);
    let wakes = Arc::new(Wakes::default());
    let waker = Waker::from(Arc::clone(&wakes));
    let mut context = Context::from_waker(&waker);
    let ignored = Ignored {
        typing: true,
        commands_except: None,
    };
    // It has been told of its beginning.
    let first = pin!(backlog.wait(ignored.clone())).poll(&mut context);
    assert!(first.is_ready());

    for (typed, is_saved, expected) in [(3, false, 0), (3, true, 1), (65, false, 1)] {
        let mut wait = pin!(backlog.wait(ignored.clone()));
        assert!(wait.as_mut().poll(&mut context).is_pending());
        for _ in 0..typed {
            script.edit(7, Span::at(0), "x");
        }
        if is_saved {
            script.save(7, SaveCause::Load, [0; 32]);
        }
        backlog.push(&replica.apply(script.take()).unwrap());

        assert_eq!(wakes.0.swap(0, Ordering::Relaxed), expected, "{typed}");
        assert_eq!(backlog.count() > 0, expected > 0);
        assert!(wait.poll(&mut context).is_ready());
        assert_eq!(entries(backlog.take()).upto, replica.count());
    }
}
