//! Worlds hold, and the same seed is the same world.

use std::collections::BTreeMap;
use std::thread;

use apex_sim::cases::Case;
use apex_sim::is_long_run;
use apex_sim::run::{Choice, Kind, Report, SHARED_SEED, run};

/// How many worlds a test run has. They are enough for every kind of fault to occur.
const SEED_COUNT: u64 = 200;
/// How many more have sharing UIs. Each takes as long as two others.
const SHARED_COUNT: u64 = 150;
/// The number of each sort in one part of a long run (`APEX_LONG`).
const LONG_SEED_COUNT: u64 = 17_500;

#[test]
fn the_same_seed_is_the_same_world() {
    for seed in (1..=20).chain(SHARED_SEED..SHARED_SEED + 8) {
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

/// Returns 2 in the part `simulator-2` of a long run, and so on. Each part has its own seeds.
fn part_number() -> u64 {
    let part = std::env::var("APEX_LONG").unwrap_or_default();
    let number = part.strip_prefix("simulator-");
    number.map_or(1, |it| it.parse().expect("the part ends in a number"))
}

#[test]
fn worlds_hold() {
    let counts = [SEED_COUNT, SHARED_COUNT];
    let [count, shared] = counts.map(|count| {
        if is_long_run() {
            LONG_SEED_COUNT
        } else {
            count
        }
    });
    let first = LONG_SEED_COUNT * (part_number() - 1);
    let part = |from: u64| -> Vec<Report> {
        let seeds = (1..=count).chain(SHARED_SEED..SHARED_SEED + shared);
        let seeds = seeds.map(|seed| seed + first);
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
