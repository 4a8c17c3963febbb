//! The rules, explored whole, and each of them broken once.

use std::collections::BTreeMap;

use stateright::{Checker, Expectation, HasDiscoveries};

use super::*;
use crate::tests::is_long;

#[test]
fn the_rules_of_sharing_hold_in_every_state() {
    let mut seen = BTreeMap::new();
    let long = [(4, 3)];
    let short = [(3, 1), (2, 2)];
    for &(inputs, faults) in if is_long() { &long[..] } else { &short } {
        let model = Sharing {
            inputs,
            faults,
            flaw: None,
        };
        let checker = model.checker().spawn_bfs().join();
        println!("{model:?}: {} states", checker.unique_state_count());
        for property in model.properties() {
            let path = checker.discovery(property.name);
            let path = path.map(stateright::Path::into_actions);
            if property.expectation == Expectation::Sometimes {
                *seen.entry(property.name).or_insert(false) |= path.is_some();
            } else {
                assert_eq!(path, None, "{} does not hold: {model:?}", property.name);
            }
        }
    }
    assert!(seen.values().all(|is_seen| *is_seen), "{seen:?}");
}

#[test]
fn each_broken_rule_of_sharing_is_found() {
    let active = "an active holder keeps its lease";
    let late = "a fault costs one deadline at most";
    let unled = "the daemon leads only if no UI can";
    let mut missed = Vec::new();
    for (flaw, inputs, faults, name) in [
        (Flaw::IdleIgnored, 2, 0, active),
        (Flaw::AttachTakesAll, 2, 0, active),
        (Flaw::CommandNotActivity, 2, 0, active),
        (Flaw::ReleasedToLeader, 3, 1, active),
        (Flaw::ReturnedFromAnyone, 2, 1, active),
        (
            Flaw::GatherNotActivity,
            3,
            0,
            "gathered shards stay together",
        ),
        (Flaw::CommandReplaced, 2, 0, "every command gets its leases"),
        (Flaw::NeverSuspended, 1, 1, late),
        (Flaw::MissedDeadlineForgiven, 2, 1, late),
        (Flaw::SuspendedHeir, 1, 2, late),
        (Flaw::SuspendedTypist, 2, 1, late),
        (Flaw::NotReturned, 1, 2, unled),
        (Flaw::NoHeir, 0, 1, unled),
    ] {
        let model = Sharing {
            inputs,
            faults,
            flaw: Some(flaw),
        };
        let checker = model.checker();
        let checker = checker.finish_when(HasDiscoveries::AllOf([name].into()));
        // A broken rule can let a counter grow without end.
        let checker = checker.target_max_depth(14).spawn_bfs().join();
        let path = checker.discovery(name).map(stateright::Path::into_actions);
        println!("{flaw:?}: {path:?}");
        missed.extend(path.is_none().then_some(flaw));
    }
    assert_eq!(missed, []);
}
