//! Each known bug is found within a number of worlds.
#![cfg(feature = "canaries")]

use apex_sim::canaries::{Canary, find};
use apex_sim::is_long_run;
use apex_sim::run::{CROWDED_SEED, MERGING_SEED};

/// Most worlds that a short run has for one of them; a long run (`APEX_LONG`) looks for all.
const SHORT_COUNT: u64 = 1500;
/// A world that finds `ForgetSkipped`, which takes too many worlds to search for in a short run.
const FORGET_SEED: u64 = 1785;
/// Worlds that spare the search for other rare bugs. An outdated one only costs that time.
const HINTS: [(Canary, u64); 1] = [(Canary::CompactedUnsynced, 338)];
/// Within how many worlds each is found. The others need crowded worlds.
const LIMITS: [(Canary, u64); 30] = [
    (Canary::EpochNotCompared, 100),
    (Canary::AckedEarly, 3),
    (Canary::DedupeSkipped, 100),
    (Canary::CompactedPastReader, 3),
    (Canary::CompactedPastAck, 60),
    (Canary::CounterReused, 60),
    (Canary::MetaLast, 3),
    (Canary::HashByAddress, 3),
    (Canary::ViewsStay, 30),
    (Canary::TailDropped, 60),
    (Canary::EpochKept, 3),
    (Canary::StaleApplied, 100),
    (Canary::UndoOfOthers, 500),
    (Canary::ShippedKept, 60),
    (Canary::WatcherLeads, 30),
    (Canary::PutUnfenced, 300),
    (Canary::AnswerForgotten, 3),
    (Canary::ToolUnasked, 30),
    (Canary::ForgetSkipped, 3000),
    (Canary::HeldByGone, 60),
    (Canary::AckedUnwritten, 3),
    (Canary::ToldUnsynced, 3),
    (Canary::CompactedUnsynced, 1000),
    (Canary::KeptDropped, 3),
    (Canary::EpochsForgotten, 60),
    (Canary::IdsForgotten, 60),
    (Canary::FencesKept, 3),
    (Canary::NamesUnsynced, 100),
    (Canary::TornFollowed, 100),
    (Canary::DamageTaken, 60),
];

#[test]
fn every_known_bug_is_found() {
    // Not a separate test, because the switch is global to the process.
    assert!(
        find(Canary::ForgetSkipped, FORGET_SEED..FORGET_SEED + 1).is_some(),
        "seed {FORGET_SEED} no longer finds ForgetSkipped; pin the number of worlds that \
         `cargo xtask sim --canaries --seeds 10000` prints for it"
    );
    let crowded = || CROWDED_SEED..CROWDED_SEED + SHORT_COUNT;
    let has_limit = |canary: &Canary| LIMITS.iter().any(|(own, _)| own == canary);
    for canary in Canary::ALL.iter().filter(|canary| !has_limit(canary)) {
        let seeds = match canary {
            // A draft keeps a user's cursor out of retracted text. The core's tests of anchors
            // cover the positions that do enter it.
            Canary::NeverHidden => continue,
            Canary::AllOrNothing | Canary::DeletionsLost | Canary::ArrivalIgnored => {
                MERGING_SEED + 1..MERGING_SEED + SHORT_COUNT
            }
            _ => crowded(),
        };
        let found = find(*canary, seeds);
        assert!(found.is_some(), "{canary:?} was not found");
    }
    for canary in [
        Canary::TailDropped,
        Canary::DedupeSkipped,
        Canary::StaleApplied,
    ] {
        let found = find(canary, crowded());
        assert!(
            found.is_some(),
            "{canary:?} was not found in crowded worlds"
        );
    }
    for (canary, limit) in LIMITS {
        if is_long_run() || limit <= SHORT_COUNT {
            let seeds = 1..1 + limit;
            let is_hint = |(own, seed): &(Canary, u64)| *own == canary && seeds.contains(seed);
            let found = HINTS
                .into_iter()
                .filter(is_hint)
                .find_map(|(_, seed)| find(canary, seed..seed + 1))
                .or_else(|| find(canary, seeds.clone()));
            assert!(
                found.is_some(),
                "{canary:?} was not found in {limit} worlds"
            );
        }
    }
}
