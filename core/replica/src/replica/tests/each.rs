//! Proposals that are atomic per buffer, whose buffers have different leaders.

use super::*;
use crate::limits::PROPOSAL_WAIT_MS;

/// How long the tool of these tests may lead, in milliseconds.
const LEASE_MS: u64 = 100_000;

const UI: usize = 1;
const TOOL: usize = 2;
const AUTHOR: usize = 3;

/// Two buffers with different leaders, and a tool that proposes. Both are "abc" at version 3.
struct Scene {
    world: World,
    /// The UI's buffer and then the tool's.
    buffers: [BufferId; 2],
    views: [ViewId; 2],
}

/// Returns a scene with the UI's buffer and the tool's.
fn scene() -> (Scene, BufferId, BufferId) {
    let mut world = World::new();
    assert_eq!([world.ui(), world.tool(), world.tool()], [UI, TOOL, AUTHOR]);
    let files = ["/tmp/ours", "/tmp/theirs"].map(|name| world.open(UI, name));
    let (buffers @ [ours, theirs], views) = (files.map(|it| it.0), files.map(|it| it.1));
    for view in views {
        world.type_and_run(UI, view, "abc");
    }
    world.allow_leases(TOOL, Some(LEASE_MS));
    world.request_lease(TOOL, Shard::Buffer(theirs), false);
    assert!(
        world
            .log()
            .is_held_by(Shard::Buffer(theirs), world.id(TOOL))
    );
    (
        Scene {
            world,
            buffers,
            views,
        },
        ours,
        theirs,
    )
}

impl Scene {
    fn propose(&mut self, changes: Vec<Change>) -> Proposal {
        let message = self.world.peer(AUTHOR).client.propose_each(changes);
        let Some((_, ClientMessage::Propose(proposal))) = message else {
            panic!("{message:?}");
        };
        self.send(&proposal);
        proposal
    }

    fn send(&mut self, proposal: &Proposal) {
        let message = ClientMessage::Propose(proposal.clone());
        self.world.send(AUTHOR, message);
    }

    fn outcomes(&self, proposal: &Proposal) -> Vec<Outcome> {
        self.world.outcomes(AUTHOR, proposal.id)
    }

    /// Returns the refusal of each change in a proposal that has exactly one outcome.
    #[track_caller]
    fn refusals(&self, proposal: &Proposal) -> Vec<Option<Refusal>> {
        refusals(&self.world.outcome(AUTHOR, proposal.id).unwrap())
    }

    #[track_caller]
    fn assert_accepted(&self, proposal: &Proposal) {
        assert_eq!(self.refusals(proposal), vec![None; proposal.changes.len()]);
    }

    #[track_caller]
    fn check_texts(&self, expected: [&str; 2]) {
        assert_eq!(self.texts(), expected);
        self.world.check();
    }

    fn texts(&self) -> [String; 2] {
        self.buffers.map(|id| self.world.text(id))
    }
}

fn insert(buffer: BufferId, text: &str) -> Change {
    edit(buffer, 3, (0, 0), text)
}

fn refusals(outcome: &Outcome) -> Vec<Option<Refusal>> {
    let items = outcome.as_ref().unwrap();
    items.iter().map(|item| item.refusal.clone()).collect()
}

#[test]
fn each_leader_decides_its_part_and_the_author_gets_one_outcome_in_order() {
    let (mut scene, ours, theirs) = scene();
    let board = board("+Todo", "one\n");
    let changes = vec![
        insert(theirs, "1"),
        insert(ours, "2"),
        board,
        insert(theirs, "3"),
    ];
    let proposal = scene.propose(changes);
    scene.assert_accepted(&proposal);
    let items = scene.outcomes(&proposal).remove(0).unwrap();
    let about: Vec<_> = items.iter().map(|item| item.buffer).collect();
    let todo = scene.world.state().buffer_named("+Todo");
    assert_eq!(about, [Some(theirs), Some(ours), todo, Some(theirs)]);
    scene.check_texts(["2abc", "31abc"]);
    // Each buffer has one undo step.
    for (index, view) in [UI, TOOL].into_iter().zip(scene.views) {
        scene.world.undo(index, view);
        scene.world.run();
    }
    scene.check_texts(["abc", "abc"]);
}

#[test]
fn an_atomic_proposal_with_several_leaders_is_refused() {
    let (mut scene, ours, theirs) = scene();
    let changes = vec![insert(ours, "1"), insert(theirs, "2")];
    let outcome = scene.world.decide(AUTHOR, changes);
    assert_eq!(outcome, Err(Refusal::SplitLeadership));
    assert_eq!(scene.texts(), ["abc", "abc"]);
}

#[test]
fn a_conflict_refuses_only_its_part_unless_no_part_is_left() {
    let (mut scene, ours, theirs) = scene();
    let cut = |buffer| edit(buffer, 3, (1, 3), "");
    let view = scene.views[1];
    scene.world.type_at(TOOL, view, Span::at(2), "!");
    scene.world.run();
    let proposal = scene.propose(vec![cut(theirs), cut(ours)]);
    let refusals = scene.refusals(&proposal);
    assert!(
        matches!(refusals[..], [Some(Refusal::Conflict { buffer, .. }), None] if buffer == theirs)
    );
    assert_eq!(scene.texts(), ["a", "ab!c"]);
    let missing = BufferId::new(99);
    let proposal = scene.propose(vec![cut(theirs), cut(ours), cut(missing)]);
    let Err(Refusal::Several(all)) = &scene.outcomes(&proposal)[0] else {
        panic!("{:?}", scene.outcomes(&proposal));
    };
    assert_eq!(all.len(), 3, "{all:?}");
    scene.check_texts(["a", "ab!c"]);
}

#[test]
fn one_leader_also_decides_each_buffer_separately() {
    let (mut scene, ours, _) = scene();
    let (third, view) = scene.world.open(UI, "/tmp/third");
    scene.world.type_and_run(UI, view, "xyz");
    let stale = edit(third, 77, (0, 0), "no");
    let proposal = scene.propose(vec![stale, insert(ours, "1")]);
    let refusals = scene.refusals(&proposal);
    assert!(matches!(refusals[..], [Some(Refusal::Stale { .. }), None]));
    assert_eq!(scene.texts()[0], "1abc");
    assert_eq!(scene.world.text(third), "xyz");
    scene.world.check();
}

#[test]
fn a_part_without_a_leader_gets_retry_and_resending_does_not_repeat_the_others() {
    let (mut scene, ours, theirs) = scene();
    scene.world.disconnect(TOOL);
    let proposal = scene.propose(vec![insert(theirs, "1"), insert(ours, "2")]);
    assert_eq!(scene.outcomes(&proposal), []);
    assert_eq!(scene.texts(), ["2abc", "abc"]);
    // Both are resent before they have an outcome.
    let other = scene.propose(vec![insert(theirs, "3")]);
    scene.send(&proposal);
    scene.send(&other);
    scene.world.pass(PROPOSAL_WAIT_MS);
    assert_eq!(scene.outcomes(&other).len(), 1);
    let first = scene.refusals(&proposal);
    assert!(matches!(first[..], [Some(Refusal::Retry(_)), None]));
    // The tool's attachment expires, so the UI leads both buffers.
    scene.world.pass(GRACE_TOOL_MS);
    scene.send(&proposal);
    let outcomes = scene.outcomes(&proposal);
    assert_eq!(outcomes.len(), 2);
    assert_eq!(refusals(&outcomes[1]), vec![None; 2]);
    scene.check_texts(["2abc", "1abc"]);
}

#[test]
fn a_waiting_part_is_applied_when_its_lease_goes_to_a_connected_client() {
    let (mut scene, ours, theirs) = scene();
    scene.world.disconnect(TOOL);
    let proposal = scene.propose(vec![insert(theirs, "1"), insert(ours, "2")]);
    scene.world.request_lease(UI, Shard::Buffer(theirs), false);
    scene.assert_accepted(&proposal);
    scene.check_texts(["2abc", "1abc"]);
}

#[test]
fn parts_that_reach_one_leader_separately_are_not_confused() {
    let (mut scene, ours, theirs) = scene();
    scene.world.peer(UI).is_asleep = true;
    scene.world.peer(TOOL).is_asleep = true;
    let proposal = scene.propose(vec![insert(theirs, "1"), insert(ours, "2")]);
    // The tool loses its permission, so its part goes to the UI, which has not decided yet.
    scene.world.allow_leases(TOOL, None);
    scene.world.pass(1);
    // A later proposal must not overtake it.
    let next = scene.propose(vec![insert(theirs, "3")]);
    scene.world.wake(UI);
    scene.assert_accepted(&proposal);
    scene.assert_accepted(&next);
    assert_eq!(scene.texts(), ["2abc", "13abc"]);
    scene.world.wake(TOOL);
    scene.check_texts(["2abc", "13abc"]);
}

#[test]
fn a_takeover_between_the_parts_applies_each_once() {
    let (mut scene, ours, theirs) = scene();
    scene.world.peer(UI).is_asleep = true;
    let proposal = scene.propose(vec![insert(theirs, "1"), insert(ours, "2")]);
    assert_eq!(scene.texts(), ["abc", "1abc"]);
    let second = scene.world.ui();
    scene.world.pass(TRANSFER_MS);
    assert!(scene.world.is_leading(second));
    scene.assert_accepted(&proposal);
    assert_eq!(scene.texts(), ["2abc", "1abc"]);
    scene.world.wake(UI);
    assert_eq!(scene.outcomes(&proposal).len(), 1);
    scene.check_texts(["2abc", "1abc"]);
}

#[test]
fn a_waiting_proposal_is_not_overtaken_by_its_authors_later_ones() {
    let (mut scene, ours, theirs) = scene();
    scene.world.peer(UI).is_asleep = true;
    let first = scene.propose(vec![insert(ours, "1")]);
    // During the takeover, the first is with the sleeping leader and the second waits.
    let second_ui = scene.world.ui();
    let second = scene.propose(vec![insert(ours, "2"), insert(theirs, "x")]);
    let third = scene.propose(vec![insert(theirs, "y")]);
    assert_eq!(scene.texts()[1], "xyabc", "the other buffer does not wait");
    scene.world.pass(TRANSFER_MS);
    assert!(scene.world.is_leading(second_ui));
    assert_eq!(scene.texts(), ["12abc", "xyabc"]);
    for proposal in [first, second, third] {
        scene.assert_accepted(&proposal);
    }
    scene.world.wake(UI);
    scene.check_texts(["12abc", "xyabc"]);
}

#[test]
fn later_proposals_wait_behind_the_part_that_waits() {
    let (mut scene, ours, theirs) = scene();
    scene.world.disconnect(TOOL);
    let first = scene.propose(vec![insert(theirs, "1"), insert(ours, "x")]);
    let second = scene.propose(vec![insert(theirs, "2")]);
    let third = scene.propose(vec![insert(ours, "y"), insert(theirs, "3")]);
    assert_eq!(scene.texts(), ["xyabc", "abc"]);
    scene.world.request_lease(UI, Shard::Buffer(theirs), false);
    assert_eq!(scene.texts(), ["xyabc", "123abc"]);
    for proposal in [first, second, third] {
        scene.assert_accepted(&proposal);
    }
    scene.world.check();
}

#[test]
fn a_departed_author_leaves_no_waiting_parts() {
    let (mut scene, ours, theirs) = scene();
    scene.world.disconnect(TOOL);
    scene.propose(vec![insert(theirs, "1"), insert(ours, "2")]);
    scene.world.detach(AUTHOR);
    scene.world.pass(PROPOSAL_WAIT_MS + GRACE_TOOL_MS);
    scene.check_texts(["2abc", "abc"]);
}

#[test]
fn a_close_that_got_retry_happens_only_when_it_is_resent() {
    // The UI decides too late. The buffer is clean by then, or only when the proposal is resent.
    for is_clean in [true, false] {
        let (mut scene, ours, _) = scene();
        let view = scene.views[0];
        let window = view.window().unwrap();
        let is_there = |scene: &Scene| {
            let state = scene.world.state();
            [state.window(window).is_some(), state.buffer(ours).is_some()]
        };
        scene.world.peer(UI).is_asleep = true;
        let proposal = scene.propose(vec![Change::Close(window)]);
        scene.world.pass(PROPOSAL_DECIDE_MS);
        let outcomes = scene.outcomes(&proposal);
        assert!(
            matches!(outcomes[..], [Err(Refusal::Retry(_))]),
            "{outcomes:?}"
        );
        if is_clean {
            scene.world.undo(UI, view);
        }
        scene.world.wake(UI);
        assert_eq!(is_there(&scene), [true; 2], "nobody waits for it");
        if !is_clean {
            scene.world.undo(UI, view);
            scene.world.run();
        }
        scene.send(&proposal);
        let outcomes = scene.outcomes(&proposal);
        assert!(matches!(outcomes[1..], [Ok(_)]), "{outcomes:?}");
        assert_eq!(is_there(&scene), [false; 2]);
        scene.world.check();
    }
}

#[test]
fn a_part_in_the_log_is_reported_as_applied_whatever_its_leader_says() {
    let (mut scene, ours, theirs) = scene();
    scene.world.peer(UI).is_asleep = true;
    let first = scene.propose(vec![insert(ours, "1"), insert(theirs, "1")]);
    scene.world.pass(PROPOSAL_DECIDE_MS);
    // The leader is asked about the first, about a later one, and about the first again.
    let later = scene.propose(vec![insert(ours, "2")]);
    scene.send(&first);
    scene.world.wake(UI);
    let outcomes = scene.outcomes(&first);
    let all_done = |it: &Outcome| it.is_ok() && refusals(it).iter().all(Option::is_none);
    assert_eq!(outcomes.len(), 2, "{outcomes:?}");
    assert!(
        !all_done(&outcomes[0]) && all_done(&outcomes[1]),
        "{outcomes:?}"
    );
    assert!(scene.outcomes(&later).iter().all(all_done));
    scene.check_texts(["12abc", "1abc"]);
}

#[test]
fn a_withdrawn_part_is_not_applied_in_place_of_another_for_the_same_leader() {
    let (mut scene, ours, theirs) = scene();
    scene.world.peer(UI).is_held = true;
    scene.world.peer(TOOL).is_asleep = true;
    let proposal = scene.propose(vec![insert(ours, "1"), insert(theirs, "2")]);
    scene.world.pass(PROPOSAL_DECIDE_MS / 2);
    scene.world.cut(TOOL);
    scene.world.pass(PROPOSAL_DECIDE_MS / 2);
    assert!(
        scene.outcomes(&proposal).is_empty(),
        "the tool's part waits"
    );
    // The UI gets the other buffer too, while its decision on the first is in transit.
    scene.world.allow_leases(TOOL, None);
    scene.world.settle();
    scene.world.wake(UI);
    assert_eq!(scene.texts(), ["abc", "2abc"]);
    let refusals = scene.refusals(&proposal);
    assert!(matches!(refusals[..], [Some(Refusal::Retry(_)), None]));
}
