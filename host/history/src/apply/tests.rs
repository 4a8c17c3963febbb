//! Takes back random operations on a project in memory, and disturbs each step in turn.

mod actions;
mod memory;
mod world;

use std::collections::BTreeSet;

use apex_replica::protocol::timeline::PlannedStep;
use rand::prelude::*;

use self::memory::{Fault, Memory};
use self::world::{Body, World, is_storable};
use super::undo::Undo;
use crate::model::paths::PathSet;
use crate::plan::span::Span;
use crate::plan::steps::Steps;

const SEED_COUNT: u64 = 300;
/// Each of these takes about a hundred undos.
const FAULT_SEED_COUNT: u64 = 60;

/// An operation, and the project some time after it.
struct Case {
    before: World,
    after: World,
    now: World,
    is_forced: bool,
}

struct Outcome {
    host: Memory,
    /// Whether the undo has reported nothing.
    is_complete: bool,
}

impl Case {
    fn random(seed: u64, later_count_max: usize) -> Self {
        let rng = &mut StdRng::seed_from_u64(seed);
        let before = actions::after_random(&World::default(), 10..=30, rng);
        let after = actions::after_random(&before, 1..=8, rng);
        let now = actions::after_random(&after, 0..=later_count_max, rng);
        Self {
            before,
            after,
            now,
            is_forced: rng.random(),
        }
    }

    fn undo(&self, fault: Option<(usize, Fault)>) -> Outcome {
        let mut host = Memory::new(self.now.clone(), fault);
        let span = Span {
            before: self.before.snapshot(&mut host.versions),
            after: Some(self.after.snapshot(&mut host.versions)),
            ..Span::default()
        };
        let now = self.now.snapshot(&mut host.versions);

        let undo = Undo::new(&host, &host, &span, &now, self.is_forced);
        let steps = Steps::plan(&host, &span, &PathSet::default(), &now);
        let plan = fault.is_none().then(|| undo.forecast(&steps).unwrap());
        host.calls.take();

        // A new one has not read any contents yet.
        let result = Undo::new(&host, &host, &span, &now, self.is_forced).run(&steps);
        let is_complete =
            result.is_ok_and(|progress| progress.problems.is_empty() && progress.kept.is_empty());
        if let Some(plan) = plan {
            self.check_planned(&host.world.borrow(), &plan, &steps);
        }
        Outcome { host, is_complete }
    }

    /// Checks that each file, link and buffer that has changed is in the plan.
    fn check_planned(&self, world: &World, plan: &[PlannedStep], steps: &Steps<'_>) {
        let changes = plan.iter().filter(|step| step.action.is_change());
        let mut planned = PathSet::of(changes.map(|step| &step.path));
        let moves = steps.moves.iter().filter(|step| planned.covers(&step.from));
        let homes = Vec::from_iter(moves.map(|step| step.to.clone()));
        planned.0.extend(homes);

        let state = |world: &World, name: &String| {
            let node = world
                .nodes
                .get(name)
                .filter(|node| node.body != Body::Directory);
            let draft = world.buffers.get(name).filter(|it| it.text != it.base);
            (
                node.map(|it| (it.body.clone(), it.mode)),
                draft.map(|it| it.text.clone()),
            )
        };
        for name in world
            .nodes
            .keys()
            .chain(self.now.nodes.keys())
            .chain(world.buffers.keys())
        {
            let is_unchanged = state(world, name) == state(&self.now, name);
            assert!(
                is_unchanged || planned.covers(name),
                "{name} is not in {plan:#?}\n{:#?}",
                self.now
            );
        }
    }

    fn check_nothing_is_lost(&self, host: &Memory, label: &str) {
        let left = host.world.borrow().texts();

        // The snapshot before the undo has all other contents.
        let mut only_copies = self.now.files();
        only_copies.retain(|text| !is_storable(text));
        let only_copies = host.written_outside.take().unwrap_or(only_copies);
        assert!(
            only_copies.is_subset(&left),
            "{label}: a file without a copy is gone"
        );

        if !self.is_forced {
            let later = &lines(&self.now.texts()) - &lines(&self.after.texts());
            assert!(
                later.is_subset(&lines(&left)),
                "{label}: a later edit is gone"
            );
        }
    }

    /// Checks that taking back the undo itself brings back the contents that it has replaced.
    fn check_reversible(&self, undone: &World, label: &str) {
        let reverse = Self {
            before: self.now.clone(),
            after: undone.clone(),
            now: undone.clone(),
            is_forced: false,
        };
        let Outcome { host, is_complete } = reverse.undo(None);

        if is_complete {
            check_restored(&host.world.borrow(), &self.now, label);
        }
    }
}

/// A new directory can stay behind, empty, if both its entries and its parent had to move.
fn check_restored(world: &World, expected: &World, label: &str) {
    let mut listing = world.listing();
    listing.retain(|(name, body, _)| **body != Body::Directory || expected.body(name).is_some());
    assert_eq!(listing, expected.listing(), "{label}");
}

fn lines(texts: &BTreeSet<String>) -> BTreeSet<String> {
    texts
        .iter()
        .flat_map(|text| text.lines())
        .map(String::from)
        .collect()
}

#[test]
fn an_undo_that_reports_nothing_restores_the_project() {
    let mut complete_count = 0;
    for seed in 0..SEED_COUNT {
        let case = Case::random(seed, 0);
        let Outcome { host, is_complete } = case.undo(None);

        if is_complete {
            check_restored(&host.world.borrow(), &case.before, &format!("seed {seed}"));
            complete_count += 1;
        }
    }
    assert!(complete_count > SEED_COUNT / 2, "only {complete_count}");
}

#[test]
fn no_contents_are_lost_whichever_step_fails() {
    let mut failed_calls = BTreeSet::new();
    for seed in 0..FAULT_SEED_COUNT {
        let case = Case::random(seed, 4);
        let undisturbed = case.undo(None).host;
        case.check_nothing_is_lost(&undisturbed, &format!("seed {seed}"));

        for (index, call) in undisturbed.calls.take().into_iter().enumerate() {
            failed_calls.insert(call);

            for fault in [Fault::Error, Fault::Crash, Fault::OutsideWrite] {
                let label = format!("seed {seed}, {fault:?} at step {index} ({call})");
                let Outcome { host, is_complete } = case.undo(Some((index, fault)));
                case.check_nothing_is_lost(&host, &label);

                let world = host.world.into_inner();
                case.check_reversible(&world, &label);
                if is_complete && fault != Fault::OutsideWrite {
                    let expected = undisturbed.world.borrow().files();
                    assert_eq!(world.files(), expected, "{label}: it was not reported");
                }
            }
        }
    }

    let every_call = "buffer create_directories create_link git_object mode open_files read \
        refresh reload_buffer remove_directory remove_file rename set_mode update_buffer version \
        with_lock write";
    assert_eq!(failed_calls, every_call.split(' ').collect());
}

/// Returns the operation that moves the directory `from` to `to`, and removes its old parents.
fn nested_move(from: &str, to: &str) -> Case {
    let mut before = World::default();
    before.create_directories(&format!("{from}/b")).unwrap();
    before
        .create(
            &format!("{from}/file"),
            Body::File(world::LARGE.into()),
            0o644,
        )
        .unwrap();

    let mut after = before.clone();
    after.rename(from, "moving").unwrap();
    after.nodes.retain(|name, _| name.starts_with("moving"));
    after.create_directories(to).unwrap();
    after.nodes.remove(to);
    after.rename("moving", to).unwrap();

    Case {
        before,
        now: after.clone(),
        after,
        is_forced: false,
    }
}

#[test]
fn a_directory_moves_back_out_of_or_into_its_own_name() {
    for (from, to) in [("a", "a/b"), ("a/b", "a"), ("a", "a/b/c"), ("a/b/c", "a")] {
        let label = format!("{from} to {to}");
        let case = nested_move(from, to);
        let Outcome { host, is_complete } = case.undo(None);
        assert!(is_complete, "{label}");
        assert_eq!(host.world.borrow().listing(), case.before.listing());

        for index in 0..host.calls.take().len() {
            case.check_nothing_is_lost(&case.undo(Some((index, Fault::Crash))).host, &label);

            let world = case.undo(Some((index, Fault::Error))).host.world.take();
            let has_file = |directory| world.read(&format!("{directory}/file")).is_ok();
            assert!(has_file(from) || has_file(to), "{label}, step {index}");
        }
    }
}

#[test]
fn a_directory_does_not_replace_a_parent_that_has_a_later_file() {
    let mut case = nested_move("a", "a/b");
    case.now
        .create("a/later", Body::File("later".into()), 0o644)
        .unwrap();

    let Outcome { host, is_complete } = case.undo(None);
    assert!(!is_complete);
    assert_eq!(host.world.borrow().listing(), case.now.listing());
}
