//! The undo step of a tool's reaction to an edit.

use super::*;

/// A UI that leads a file, and a tool.
struct Scene {
    world: World,
    ui: usize,
    tool: usize,
    buffer: BufferId,
    view: ViewId,
}

impl Scene {
    fn new() -> Self {
        let (world, ui, tool, buffer, view) = with_tool();
        Self {
            world,
            ui,
            tool,
            buffer,
            view,
        }
    }

    /// Inserts text in a new undo step.
    fn insert(&mut self, ui: usize, at: u64, text: &str) -> GroupId {
        self.world
            .request_lease(ui, Shard::Buffer(self.buffer), false);
        let node = self.world.node(ui);
        let (group, splice) = (node.new_group(), Splice::new(Span::at(at), text));
        buffers::replace(node, self.view, splice, Span::at(0), group).unwrap();
        self.world.flush(ui);
        self.world.run();
        group
    }

    /// Inserts `!` at the start of the text.
    fn react(&mut self, trigger: GroupId) -> Outcome {
        let base = self.world.buffer(self.buffer).version().raw();
        let changes = [
            edit(self.buffer, base, (0, 0), "!"),
            Change::ReactTo(self.buffer, trigger),
        ];
        self.world.decide(self.tool, changes)
    }

    /// Undoes or redoes in the first UI, and returns the text.
    fn step(&mut self, direction: Direction) -> String {
        self.world
            .request_lease(self.ui, Shard::Buffer(self.buffer), false);
        undo::step(self.world.node(self.ui), self.view, direction).unwrap();
        self.world.flush(self.ui);
        self.world.run();
        self.world.text(self.buffer)
    }
}

#[test]
fn a_reaction_is_undone_and_redone_with_its_trigger() {
    let mut scene = Scene::new();
    let trigger = scene.insert(scene.ui, 2, "1");
    scene.react(trigger).unwrap();
    assert_eq!(scene.step(Direction::Back), "abcdef");
    assert_eq!(scene.step(Direction::Forth), "!ab1cdef");
}

#[test]
fn a_reaction_joins_its_trigger_beneath_another_uis_edit() {
    let mut scene = Scene::new();
    let other = scene.world.ui();
    let trigger = scene.insert(scene.ui, 2, "1");
    scene.insert(other, 5, "2");
    scene.react(trigger).unwrap();
    assert_eq!(scene.step(Direction::Back), "abcd2ef");
    assert!(matches!(
        scene.react(trigger),
        Err(Refusal::Diverged { .. })
    ));
    assert_eq!(scene.step(Direction::Forth), "!ab1cd2ef");
}

#[test]
fn a_late_reaction_makes_one_step_of_all_since_its_trigger() {
    for has_company in [false, true] {
        let mut scene = Scene::new();
        let trigger = scene.insert(scene.ui, 2, "1");
        scene.insert(scene.ui, 4, "2");
        scene.insert(scene.ui, 6, "3");
        let end = if has_company { "4" } else { "" };
        if has_company {
            let other = scene.world.ui();
            scene.insert(other, 9, end);
        }
        scene.react(trigger).unwrap();
        for _ in 0..2 {
            assert_eq!(scene.step(Direction::Back), format!("abcdef{end}"));
            assert_eq!(scene.step(Direction::Forth), format!("!ab1c2d3ef{end}"));
        }
    }
}

#[test]
fn a_reaction_to_an_old_edit_is_a_step_of_its_own() {
    let mut scene = Scene::new();
    let trigger = scene.insert(scene.ui, 0, "1");
    for _ in 0..8 {
        scene.insert(scene.ui, 0, "2");
    }
    scene.react(trigger).unwrap();
    assert_eq!(scene.step(Direction::Back), "222222221abcdef");
}

#[test]
fn a_reaction_to_an_undone_edit_is_refused_and_redo_still_works() {
    let mut scene = Scene::new();
    let trigger = scene.insert(scene.ui, 2, "1");
    scene.step(Direction::Back);
    assert!(matches!(
        scene.react(trigger),
        Err(Refusal::Diverged { .. })
    ));
    assert_eq!(scene.step(Direction::Forth), "ab1cdef");
}
