//! The theme picker and its preview.

use super::*;
use crate::theme::{self, Depth, Files, Location, Surroundings};

const FILES: Files<'static> = Files::new(
    || {
        let paths = ["apex/themes/mine.toml", "apex/themes/broken.toml"];
        paths.map(|path| Location::new(path, false).unwrap()).into()
    },
    |path| {
        Ok(match path {
            "apex/themes/mine.toml" => "[palette]\nbackground = '#102030'".into(),
            _ => "[styles".into(),
        })
    },
);

fn start(depth: Depth) -> World {
    let mut world = World::new(80, 24);
    world.open("/t/f", "visible|");
    let surroundings = Surroundings::new(depth, [0; 3], FILES);
    world.update(0, Event::Surroundings(surroundings));
    world.run();
    world
}

#[track_caller]
fn assert_shows(world: &World, name: &str) {
    let expected = theme::load(name, false, FILES).unwrap().report([0; 3]);
    assert_eq!(world.uis[0].app.scheme().unwrap().report([0; 3]), expected);
}

fn settings(world: &World) -> String {
    format!("{:?}", world.authority.node().state().meta().settings)
}

#[test]
fn moving_previews_in_this_ui_only_and_esc_restores() {
    let mut world = start(Depth::True);
    world.act(0, "key F8\ntype Theme nord\\n");
    let before = settings(&world);
    world.act(0, "key F8\ntype Theme\\n");
    assert_shows(&world, "nord");
    let screen = world.uis[0].app.grid().to_text();
    assert!(
        screen.contains("Sven Greb, MIT") && screen.contains("visible"),
        "{screen}"
    );
    world.act(0, "key Down");
    assert_shows(&world, "onedark");
    world.act(0, "type mine");
    assert_shows(&world, "mine");
    world.act(0, "type zzz");
    assert_shows(&world, "nord");
    world.act(0, "key Backspace\nkey Backspace\nkey Backspace");
    assert_eq!(settings(&world), before);
    world.act(0, "key Esc");
    assert_shows(&world, "nord");
    assert_eq!(settings(&world), before);
}

#[test]
fn enter_chooses_without_a_flash_and_keeps_the_theme() {
    let mut world = start(Depth::True);
    world.act(0, "key F8\ntype Theme\\ndracula");
    world.update(0, Event::Input(Input::typed('\n')));
    assert_shows(&world, "dracula");
    world.run();
    assert_shows(&world, "dracula");
    assert_eq!(
        world.uis[0].app.ws.session.setting("theme"),
        Some("dracula")
    );
    let kept = &world.uis[0].requests.last().unwrap().1;
    assert_eq!(*kept, settings::request(None, "theme", "dracula"));
    assert_eq!(world.text_of("/t/f").unwrap(), "visible");
}

#[test]
fn another_picker_or_a_click_ends_the_preview() {
    for script in ["key Alt-P", "b1 visible"] {
        let mut world = start(Depth::True);
        world.act(0, "key F8\ntype Theme\\nnord");
        assert_shows(&world, "nord");
        world.act(0, script);
        assert_shows(&world, "auto");
    }
}

#[test]
fn a_broken_theme_is_explained_and_cannot_be_chosen() {
    let mut world = start(Depth::True);
    world.act(0, "key F8\ntype Theme\\nbroken");
    assert_shows(&world, "auto");
    assert!(world.status(0).contains("broken.toml:1"));
    world.act(0, "type \\n");
    assert_eq!(world.uis[0].app.ws.session.setting("theme"), None);
    assert!(world.status(0).contains("broken.toml:1"));
}

#[test]
fn a_terminal_without_colours_gets_no_preview() {
    let mut world = start(Depth::Mono);
    world.act(0, "key F8\ntype Theme\\nnord");
    assert_shows(&world, "mono");
    world.act(0, "type \\n");
    assert_shows(&world, "mono");
    assert!(world.status(0).contains("256 colours"));
}

#[test]
fn tab_completes_the_name_of_a_theme() {
    let mut world = start(Depth::True);
    world.act(0, "key F8\ntype Theme kana\\t\\n");
    assert_shows(&world, "kanagawa");
}
