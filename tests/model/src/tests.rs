//! The rules, explored whole, and each of them broken once.

use stateright::{Checker, Expectation, HasDiscoveries};

use super::*;

const fn bounds(entries: u8, asks: u8, drops: u8, forgets: u8) -> Bounds {
    Bounds {
        entries,
        asks,
        drops,
        forgets,
        moves: 0,
    }
}

/// Returns bounds in which only the daemon moves the shard.
const fn moving(entries: u8, moves: u8, drops: u8) -> Bounds {
    Bounds {
        moves,
        ..bounds(entries, 0, drops, 0)
    }
}

pub(crate) fn is_long() -> bool {
    std::env::var_os("APEX_LONG").is_some_and(|long| !long.is_empty())
}

/// Explores the whole of a model whose rules all hold; says what it saw and how many states.
#[track_caller]
fn explore(bounds: Bounds) -> (Vec<&'static str>, usize) {
    let flaw = Flaw::None;
    let model = Leases { bounds, flaw };
    let checker = model.checker().spawn_dfs().join();
    assert!(checker.is_done());
    let mut seen = Vec::new();
    for property in model.properties() {
        let path = checker.discovery(property.name);
        match property.expectation {
            Expectation::Sometimes => seen.extend(path.map(|_| property.name)),
            Expectation::Always | Expectation::Eventually => {
                let path = path.map(stateright::Path::into_actions);
                assert_eq!(path, None, "{} does not hold: {bounds:?}", property.name);
            }
        }
    }
    (seen, checker.unique_state_count())
}

/// Breaks a rule; the checker must find the property that falls with it.
#[track_caller]
fn break_rule(flaw: Flaw, bounds: Bounds, name: &'static str) {
    let model = Leases { bounds, flaw };
    let checker = model.checker();
    let checker = checker.finish_when(HasDiscoveries::AnyFailures);
    let checker = checker.spawn_dfs().join();
    let path = checker.discovery(name);
    let found: Vec<&str> = checker.discoveries().into_keys().collect();
    assert!(path.is_some(), "{flaw:?} leads to {found:?} alone");
}

/// A run without `APEX_LONG` explores the same situations with fewer entries.
#[test]
fn the_rules_hold_in_every_state() {
    let is_long = is_long();
    let entries = |short, long| if is_long { long } else { short };
    let mut seen = Vec::new();
    let mut counts = Vec::new();
    for bounds in [
        // Typing, transfers, steals and compaction; a slow reader that is told to take a snapshot.
        bounds(entries(3, 4), 1, 0, 1),
        // A connection that drops and comes back, before its grace ends or behind it.
        bounds(entries(2, 3), 1, 1, 0),
        // Both.
        bounds(entries(1, 3), 1, 1, 1),
        // The shard goes away and back: five epochs.
        bounds(entries(2, 3), 2, 0, 0),
        // The shard follows a typist, or its holder is suspended and gets it back.
        moving(entries(2, 3), 2, 0),
        // The same, with a connection that drops.
        moving(entries(1, 2), 2, 1),
    ] {
        let (sometimes, count) = explore(bounds);
        println!("{bounds:?}: {count} states");
        let four = "four entries under three fences are compacted";
        assert_eq!(sometimes.contains(&four), bounds.entries == 4, "{bounds:?}");
        seen.extend(sometimes);
        counts.push(count);
    }
    seen.sort_unstable();
    seen.dedup();
    let all = [
        "a shard is given back",
        "a tail is recovered",
        "all entries land under three leases",
        "four entries under three fences are compacted",
    ];
    if is_long {
        assert_eq!(seen, all);
        assert_eq!(counts[..4], [1_439_125, 391_984, 3_380_328, 1_015_252]);
    } else {
        assert_eq!(seen, all[..2]);
        assert_eq!(counts, [178_683, 42_957, 27_907, 109_421, 91_965, 69_090]);
    }
}

#[test]
fn without_the_compare_of_epochs_a_stale_entry_is_accepted() {
    let stale = "nothing of a stale epoch is accepted";
    break_rule(Flaw::EpochNotCompared, bounds(1, 2, 0, 0), stale);
}

#[test]
fn compaction_past_a_reader_leaves_a_gap() {
    let gap = "no reader meets a gap";
    break_rule(Flaw::CompactionPastReader, bounds(1, 0, 0, 0), gap);
}

#[test]
fn a_reclaim_that_keeps_the_epoch_lets_two_append_under_it() {
    let two = "one party appends under an epoch";
    break_rule(Flaw::EpochKept, bounds(2, 0, 1, 0), two);
}

#[test]
fn an_acknowledgement_before_the_append_is_a_lie() {
    let lost = "what was acknowledged stays";
    break_rule(Flaw::AckBeforeAppend, bounds(1, 1, 0, 0), lost);
}

#[test]
fn a_tail_that_is_dropped_never_lands() {
    let lost = "in the end all that was typed landed";
    break_rule(Flaw::TailDropped, bounds(1, 1, 0, 0), lost);
}

#[test]
fn a_suspended_ui_that_drops_its_tail_loses_it() {
    let lost = "in the end all that was typed landed";
    break_rule(Flaw::TailDropped, moving(1, 1, 0), lost);
}

#[test]
fn a_tail_is_also_what_was_typed_between_a_release_and_the_grant_that_followed() {
    let lost = "in the end all that was typed landed";
    break_rule(Flaw::TailAtReclaimAlone, bounds(1, 1, 0, 1), lost);
}

#[test]
fn a_snapshot_as_long_as_the_log_may_hold_other_entries() {
    let lost = "in the end all that was typed landed";
    break_rule(Flaw::TailBySeqAlone, bounds(2, 1, 0, 1), lost);
}

#[test]
fn what_a_displaced_leader_had_accepted_of_others_lands_twice_if_it_keeps_that() {
    let twice = "nothing that was typed lands twice";
    break_rule(Flaw::ProposalInTail, bounds(1, 1, 1, 0), twice);
}

#[test]
fn a_snapshot_of_a_moment_before_it_was_asked_for_lets_what_was_on_its_way_land_twice() {
    let twice = "nothing that was typed lands twice";
    break_rule(Flaw::AnySnapshotTaken, bounds(3, 1, 1, 1), twice);
}
