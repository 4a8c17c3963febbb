//! Worlds hold, and the same seed is the same world.

use std::collections::BTreeMap;
use std::thread;

use apex_sim::cases::Case;
use apex_sim::run::{CROWDED_SEED, Choice, Kind, MERGING_SEED, Report, run};

/// How many worlds a test run has. They are enough for every kind of fault to occur.
const SEED_COUNT: u64 = 200;
/// How many more are crowded.
const CROWDED_COUNT: u64 = 150;
/// How many more have a file with sections.
const MERGING_COUNT: u64 = 200;

#[test]
fn the_same_seed_is_the_same_world() {
    for seed in (1..=20).chain(CROWDED_SEED..CROWDED_SEED + 8) {
        let (one, two) = (
            run(seed, &Choice::default(), false),
            run(seed, &Choice::default(), true),
        );
        assert_eq!(one.trace, two.trace, "seed {seed}");
        assert_eq!(one.failure, two.failure, "seed {seed}");
        assert_ne!(one.trace, run(seed + 1, &Choice::default(), false).trace);
    }
}

#[test]
fn worlds_that_failed_once_hold() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/cases");
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let text = std::fs::read_to_string(&path).unwrap();
        let case: Case = text.parse().unwrap();
        let failure = run(case.seed, &case.choice, false).failure;
        let oracle = failure.as_ref().map(|failure| failure.oracle.to_owned());
        assert_eq!(oracle, case.fails, "{}: {failure:?}", path.display());
    }
}

#[test]
fn worlds_hold() {
    let part = |from: u64| -> Vec<Report> {
        let seeds = (1..=SEED_COUNT).chain(CROWDED_SEED..CROWDED_SEED + CROWDED_COUNT);
        let seeds = seeds.chain(MERGING_SEED + 1..MERGING_SEED + MERGING_COUNT);
        let seeds = seeds.skip(usize::try_from(from).unwrap());
        let reports = seeds
            .step_by(2)
            .map(|seed| run(seed, &Choice::default(), false));
        reports.collect()
    };
    let reports = thread::scope(|scope| {
        let other = scope.spawn(|| part(1));
        let mut reports = part(0);
        reports.extend(other.join().unwrap());
        reports
    });
    let mut fired: BTreeMap<Kind, u64> = BTreeMap::new();
    for report in reports {
        for (kind, count) in report.fired {
            *fired.entry(kind).or_default() += count;
        }
        if let Some(failure) = report.failure {
            panic!("seed {}: {failure}", report.seed);
        }
    }
    for kind in Kind::ALL {
        assert_ne!(
            fired.get(kind).copied().unwrap_or(0),
            0,
            "{kind} never came to pass"
        );
    }
}
