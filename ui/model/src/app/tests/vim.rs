//! Vim keys.

mod archive;
mod command_line;
mod editing;
mod files;
mod fitting;
mod keys;
mod mappings;
mod random;
mod structure;
mod vectors;

use super::*;
use crate::input::vim::notation;

impl World {
    fn with_vim_keys(width: u16, height: u16) -> Self {
        let mut world = Self::new(width, height);
        world.set("keys", "vim");
        world
    }

    /// Presses keys, given in vim's notation, and waits for each one's effects.
    pub(super) fn vim(&mut self, ui: usize, keys: &str) {
        for key in notation::parse(keys) {
            self.input(ui, key.into());
        }
    }
}

/// Opens a file on a text with its cursor, `|`.
fn with_file(name: &str, source: &str) -> (World, ViewId) {
    let mut world = World::with_vim_keys(80, 24);
    let (text, dot) = marked(source);
    world.disk.insert(name.into(), text);
    world.uis[0].app.open("", name);
    world.run();
    let ws = &mut world.uis[0].app.ws;
    let view = ws.focus.unwrap();
    ws.set_dot(view, dot);
    (world, view)
}

/// Checks the text and the cursor after some keys, in a file of this name.
fn check_in(name: &str, cases: &[(&str, &str, &str)]) {
    for (before, keys, after) in cases {
        let (mut world, view) = with_file(name, before);
        world.vim(0, keys);
        let status = world.status(0);
        assert_eq!(
            world.shown(0, view),
            *after,
            "{keys} in {before:?}: {status}"
        );
        world.check_hashes();
    }
}

fn check(cases: &[(&str, &str, &str)]) {
    check_in("/t/f", cases);
}

impl World {
    /// Returns the name of the mode, as the focused window shows it.
    fn mode(&self, ui: usize) -> &'static str {
        let app = &self.uis[ui].app;
        app.router
            .vim
            .modal(&app.ws, &[])
            .map_or("", |modal| modal.name)
    }
}
