//! Undo and Redo with several sharing UIs, against a reference that tracks unique characters.

use super::*;
use crate::replica::undo::Stepped;

const UI_COUNT: usize = 3;
const STEP_COUNT: usize = 60;

/// The characters that a step added and removed.
#[derive(Clone, Debug, Default)]
struct Effect {
    added: BTreeSet<char>,
    removed: BTreeSet<char>,
}

/// The reference for one UI.
#[derive(Debug, Default)]
struct Stacks {
    /// Each step with the UI's line before it.
    undo: Vec<(Effect, String)>,
    redo: Vec<(Effect, String)>,
    open: Option<GroupId>,
}

struct Session {
    world: World,
    uis: Vec<(usize, Stacks)>,
    buffer: BufferId,
    view: ViewId,
    /// Whether each UI edits only its own line, so that nothing may be refused.
    is_apart: bool,
    random: u64,
    letters: core::ops::RangeFrom<char>,
}

impl World {
    fn hold(&mut self, ui: usize, buffer: BufferId) {
        self.request_lease(ui, Shard::Buffer(buffer), false);
        assert!(self.node(ui).leads(Shard::Buffer(buffer)));
    }
}

impl Session {
    fn new(seed: u64) -> Self {
        let mut world = World::new();
        world.is_marking = false;
        let first = world.ui();
        let (buffer, view) = world.open(first, "/tmp/x");
        let text = "abc\ndef\nghi".into();
        let load = BufferOp::Load { text };
        world.node(first).append_buffer(buffer, load).unwrap();
        world.flush(first);
        let mut uis = vec![(first, Stacks::default())];
        uis.extend((1..UI_COUNT).map(|_| (world.ui(), Stacks::default())));
        Self {
            world,
            uis,
            buffer,
            view,
            is_apart: seed.is_multiple_of(2),
            random: seed,
            letters: '\u{4e00}'..,
        }
    }

    fn below(&mut self, bound: usize) -> usize {
        self.random = self
            .random
            .wrapping_mul(0x5851_f42d_4c95_7f2d)
            .wrapping_add(1);
        usize::try_from(self.random >> 40).unwrap() % bound
    }

    fn text(&self) -> String {
        self.world.text(self.buffer)
    }

    fn edit(&mut self, user: usize) {
        let before = self.text();
        let line = if self.is_apart { user } else { self.below(2) };
        let lens = before.split('\n').map(|line| line.chars().count());
        let start: usize = lens.clone().take(line).map(|len| len + 1).sum();
        let len = lens.clone().nth(line).unwrap();
        let from = self.below(len + 1);
        let to = len.min(from + self.below(3));
        let count = self.below(3).max(usize::from(from == to));
        let text: String = self.letters.by_ref().take(count).collect();
        let at = Span::new((start + from) as u64, (start + to) as u64);
        let is_continued = self.below(2) == 0;
        let (ui, stacks) = &mut self.uis[user];
        let node = self.world.node(*ui);
        let can_redo = node.state().buffer(self.buffer).unwrap().redo_group();
        let open = stacks.open.filter(|_| is_continued && can_redo.is_none());
        let group = open.unwrap_or_else(|| node.new_group());
        let splice = Splice::new(at, text);
        buffers::replace(node, self.view, splice, Span::at(0), group).unwrap();
        self.world.flush(*ui);
        if open.is_none() {
            stacks
                .undo
                .push((Effect::default(), line_of(&before, user)));
        }
        let effect = difference(&before, &self.world.text(self.buffer));
        let (whole, _) = stacks.undo.last_mut().unwrap();
        whole.added.extend(effect.added);
        for removed in effect.removed {
            if !whole.added.remove(&removed) {
                whole.removed.insert(removed);
            }
        }
        stacks.redo.clear();
        stacks.open = Some(group);
    }

    /// Returns whether the step was refused.
    fn step(&mut self, user: usize, direction: Direction) -> bool {
        let before = self.text();
        let (ui, stacks) = &mut self.uis[user];
        let stepped = undo::try_step(self.world.node(*ui), self.view, direction).unwrap();
        self.world.flush(*ui);
        let after = self.world.text(self.buffer);
        stacks.open = None;
        let (from, to) = match direction {
            Direction::Back => (&mut stacks.undo, &mut stacks.redo),
            Direction::Forth => (&mut stacks.redo, &mut stacks.undo),
        };
        let is_refused = matches!(stepped, Stepped::Blocked { .. });
        if !matches!(&stepped, Stepped::Done { undone, .. } if undone.group.is_some()) {
            assert_eq!(after, before);
            assert_eq!(from.is_empty(), !is_refused, "{direction:?} in {before}");
            assert!(!(is_refused && self.is_apart), "{direction:?} in {before}");
            return is_refused;
        }
        let (step, line) = from.pop().expect("the UI has such a step");
        let mut expected: BTreeSet<char> = before.chars().collect();
        expected.retain(|c| !step.added.contains(c));
        expected.extend(&step.removed);
        let mut found: Vec<char> = after.chars().filter(|c| *c != '\n').collect();
        found.sort_unstable();
        expected.remove(&'\n');
        assert_eq!(found, Vec::from_iter(expected), "{before} to {after}");
        let common = |a: &str, b: &str| a.chars().filter(|c| b.contains(*c)).collect::<String>();
        assert_eq!(common(&before, &after), common(&after, &before));
        if self.is_apart {
            assert_eq!(line_of(&after, user), line);
        }
        to.push((difference(&before, &after), line_of(&before, user)));
        false
    }
}

fn line_of(text: &str, line: usize) -> String {
    text.split('\n').nth(line).unwrap().into()
}

fn difference(before: &str, after: &str) -> Effect {
    let only = |a: &str, b: &str| a.chars().filter(|c| !b.contains(*c)).collect();
    Effect {
        added: only(after, before),
        removed: only(before, after),
    }
}

#[test]
fn each_ui_undoes_and_redoes_exactly_its_own_steps() {
    let mut refusal_count = 0;
    for seed in 0..60 {
        let (mut session, mut user) = (Session::new(seed), 0);
        for _ in 0..STEP_COUNT {
            if session.below(2) == 0 {
                user = session.below(UI_COUNT);
            }
            session.world.hold(session.uis[user].0, session.buffer);
            match session.below(9) {
                0..4 => session.edit(user),
                4..7 => refusal_count += u32::from(session.step(user, Direction::Back)),
                _ => refusal_count += u32::from(session.step(user, Direction::Forth)),
            }
        }
        session.world.check();
        let snapshots = |(ui, _): &(usize, Stacks)| session.world.snapshot_count(*ui);
        assert_eq!(session.uis.iter().map(snapshots).sum::<usize>(), UI_COUNT);
    }
    assert_ne!(refusal_count, 0);
}

/// Returns two sharing UIs and two files. The first UI has put `11` into both as one group.
fn with_shared_group() -> (World, [usize; 2], [(BufferId, ViewId); 2]) {
    let mut world = World::new();
    let first = world.ui();
    let files = ["/tmp/a", "/tmp/b"].map(|name| world.open(first, name));
    let group = world.node(first).new_group();
    for (_, view) in files {
        buffers::type_text(world.node(first), view, "11", group).unwrap();
    }
    world.flush(first);
    let second = world.ui();
    world.hold(second, files[1].0);
    (world, [first, second], files)
}

fn step_everywhere(world: &mut World, ui: usize, view: ViewId, direction: Direction) {
    let (peer, mut out) = (world.peer(ui), Vec::new());
    peer.client.step(view, direction, &mut out).unwrap();
    peer.to_daemon.extend(out);
    world.run();
}

#[test]
fn another_ui_undoes_a_group_for_its_author_in_the_buffer_that_it_leads() {
    let (mut world, [first, second], [a, b]) = with_shared_group();
    world.type_and_run(second, b.1, "2");
    step_everywhere(&mut world, first, a.1, Direction::Back);
    assert_eq!([world.text(a.0), world.text(b.0)], ["", "2"]);
    step_everywhere(&mut world, first, a.1, Direction::Forth);
    assert_eq!([world.text(a.0), world.text(b.0)], ["11", "112"]);
    step_everywhere(&mut world, second, b.1, Direction::Back);
    world.check_text(b.0, "11");
}

#[test]
fn an_overlap_in_one_buffer_leaves_all_buffers_of_the_group_alone() {
    let (mut world, [first, second], [a, b]) = with_shared_group();
    world.type_at(second, b.1, Span::at(1), "2");
    world.run();
    step_everywhere(&mut world, first, a.1, Direction::Back);
    assert_eq!([world.text(a.0), world.text(b.0)], ["11", "121"]);
}

#[test]
fn a_rename_is_undone_beneath_another_uis_edit() {
    let (mut world, [first, second], [(buffer, view), _]) = with_shared_group();
    let (node, name) = (world.node(first), "/tmp/c".into());
    let group = Some(node.new_group());
    let rename = BufferOp::Name { name, group };
    node.append_buffer(buffer, rename).unwrap();
    world.flush(first);
    world.hold(second, buffer);
    world.type_and_run(second, view, "2");
    world.hold(first, buffer);
    for (direction, name) in [(Direction::Back, "/tmp/a"), (Direction::Forth, "/tmp/c")] {
        step_everywhere(&mut world, first, view, direction);
        assert_eq!(world.buffer(buffer).name(), name);
        world.check_text(buffer, "112");
    }
}

#[test]
fn a_new_ui_owns_the_steps_of_a_disconnected_one_until_that_returns() {
    let (mut world, [first, second], [(buffer, _), _]) = with_shared_group();
    let can_undo = |world: &mut World, ui| {
        let group = undo::next_group(world.node(ui), buffer, Direction::Back);
        group.is_some()
    };
    world.cut(first);
    let third = world.ui();
    assert!(can_undo(&mut world, third) && !can_undo(&mut world, second));
    world.rejoin(first);
    assert!(can_undo(&mut world, first) && !can_undo(&mut world, third));
    world.detach(first);
    assert!(can_undo(&mut world, second) && can_undo(&mut world, third));
}
