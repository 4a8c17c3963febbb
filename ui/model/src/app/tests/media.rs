//! Pictures and previews, as a front end that shows them sees them.

use super::panes::{project, screen, visible};
use super::*;
use crate::layout::Rect;

fn browser(files: &[(&str, &str)]) -> World {
    let mut world = project(80, 41, &[]);
    world.uis[0].app.router.media.is_supported = true;
    for (name, text) in files {
        world.disk.insert(format!("/t/{name}"), (*text).into());
    }
    run(&mut world, &format!("New /t/{}", files[0].0));
    world
}

fn run(world: &mut World, command: &str) {
    world.input(0, Input::command(command.to_owned()));
}

/// Describes the media that have been sent since the last call.
fn sent(world: &mut World) -> Vec<String> {
    let describe = |media| match media {
        Media::Picture(it) => format!("{} {}", it.media_type, it.bytes.escape_ascii()),
        Media::LinkedPicture(url, it) => format!("{url} is {}", it.bytes.escape_ascii()),
        Media::Markdown(text) | Media::Message(text) => text,
        Media::Gone => "gone".into(),
    };
    world.uis[0].media.drain(..).map(describe).collect()
}

fn embeds(world: &World) -> Vec<Embed> {
    let app = &world.uis[0].app;
    app.embeds(&app.grid())
}

#[test]
fn a_terminal_shows_a_picture_as_text_and_has_no_preview() {
    let mut world = project(80, 25, &["a.svg"]);
    run(&mut world, "Preview");
    assert!(world.status(0).contains("a picture needs a browser"));
    assert_eq!(visible(&world, 0), "*a.svg 80x23");
    assert!(screen(&world, 0).concat().contains("A.SVG"));
    assert_eq!(sent(&mut world), [""; 0]);
}

#[test]
fn a_picture_hides_its_text_and_protects_it() {
    let mut world = browser(&[("a.PNG", "echo\r\n"), ("b.txt", "")]);
    assert_eq!(sent(&mut world).last().unwrap(), "Loading…");
    // The real daemon records the file's digest at the end of a load, and this one at a save.
    run(&mut world, "Put");
    assert_eq!(sent(&mut world), ["image/png echo\\r\\n"]);
    assert!(!screen(&world, 0).concat().contains("echo"));
    assert_eq!(world.uis[0].app.grid().cursor, None);
    world.act(0, "type x\nkey delete\npaste y\nkey ctrl-x");
    assert!(world.status(0).contains("this is a picture"));
    let view = world.uis[0].app.ws.focus.unwrap();
    let (at, argument) = (Span::new(0, 4), None);
    world.uis[0]
        .app
        .route(Some(Intent::Run(Invocation::Execute {
            view,
            at,
            argument,
        })));
    world.run();
    assert_eq!(world.ran, []);
    assert_eq!(world.text_of("/t/a.PNG").unwrap(), "echo\r\n");

    run(&mut world, "New /t/b.txt");
    assert_eq!(sent(&mut world), ["gone"]);
    assert_eq!(embeds(&world), []);
}

#[test]
fn a_picture_that_a_command_changes_or_that_is_new_is_text() {
    let mut world = browser(&[("a.svg", "<old/>")]);
    world.edit(0, ",s/old/new/");
    assert!(screen(&world, 0).concat().contains("<new/>"));
    run(&mut world, "New /t/b.svg");
    world.act(0, "type svg\nkey ctrl-s\ntype !");
    assert_eq!(world.text_of("/t/b.svg").unwrap(), "svg!");
}

#[test]
fn dialogs_stay_in_front_of_a_picture() {
    let mut world = browser(&[("a.png", "bytes")]);
    assert_eq!(embeds(&world)[0].covered, []);
    run(&mut world, "Palette");
    let [Embed { area, covered, .. }] = &embeds(&world)[..] else {
        panic!("there is one picture");
    };
    let is_inside = |it: &Rect| area.contains(it.x, it.y) && it.right() <= area.right();
    assert!(
        (4..area.height.into()).contains(&covered.len()) && covered.iter().all(is_inside),
        "{covered:?}"
    );
}

#[test]
fn a_preview_opens_beside_its_source_and_follows_it() {
    let mut world = browser(&[("a.md", &"line\n".repeat(100))]);
    run(&mut world, "Preview");
    assert_eq!(visible(&world, 0), "*a.md 40x39, a.md+Preview 40x39");
    world.act(0, "type #");
    assert!(sent(&mut world).last().unwrap().starts_with("#line\n"));
    world.act(0, "wheel 30 line");
    assert_eq!(embeds(&world)[0].source_line, Some(30));
    assert_eq!(sent(&mut world), [""; 0]);

    run(&mut world, "Preview");
    assert_eq!(visible(&world, 0), "*a.md 80x39");
    assert_eq!(sent(&mut world), ["gone"]);
    world.check_hashes();
}

#[test]
fn a_preview_follows_a_file_that_is_renamed() {
    let mut world = browser(&[("a.md", "text")]);
    run(&mut world, "Preview");
    world.edit(0, "f /t/b.md");
    world.act(0, "type more ");
    assert_eq!(visible(&world, 0), "*b.md 40x39, b.md+Preview 40x39");
    assert!(sent(&mut world).last().unwrap().starts_with("more"));
    world.check_hashes();
}

#[test]
fn a_link_in_a_preview_goes_to_its_anchor() {
    let linked = "é\n\n# Usage\n\nÉté, `two`\n---\n\n## Usage\n";
    for (anchor, line) in [
        ("usage", 2),
        ("%C3%A9t%C3%A9-two", 4),
        ("usage-1", 7),
        ("L2-L3", 1),
        ("absent", 0),
    ] {
        let mut world = browser(&[("a.md", ""), ("b.md", linked)]);
        run(&mut world, "Preview");
        let preview = embeds(&world)[0].window.raw().to_string();
        let click = BrowserEvent::Followed(preview, format!("b.md#{anchor}"));
        world.event(0, Event::Browser(click));

        let ws = &world.uis[0].app.ws;
        let (_, file, view) = ws.text(ws.command_view()).unwrap();
        let reached = (file.name(), file.text().line_of(view.dot.q0));
        assert_eq!(reached, ("/t/b.md", line), "{anchor}");
    }
}

#[test]
fn a_phone_shows_a_preview_in_place_of_its_source() {
    let mut world = project(30, 30, &["a.md"]);
    world.uis[0].app.router.media.is_supported = true;
    world.use_page(0);
    run(&mut world, "Preview");
    assert_eq!(visible(&world, 0), "*a.md+Preview 30x28");
    run(&mut world, "Preview");
    assert_eq!(visible(&world, 0), "*a.md 30x28");
}

#[test]
fn preview_shows_the_source_of_a_picture() {
    let mut world = browser(&[("a.svg", "<svg/>")]);
    run(&mut world, "Preview");
    world.act(0, "type x");
    assert_eq!(sent(&mut world).last().unwrap(), "image/svg+xml x<svg/>");
    assert!(screen(&world, 0).concat().contains("x<svg/>"));
}

#[test]
fn a_preview_reads_only_local_pictures_that_are_not_private() {
    let source = "![](none.png) ![](key.png) ![](a.txt) ![](/t/b%20c.gif) ![](b%20c.gif) \
        ![](/b%20c.gif)";
    let files = [
        ("a.md", source),
        ("b c.gif", "GIF"),
        ("key.png", "key"),
        ("a.txt", ""),
    ];
    let mut world = browser(&files);
    world.set("private.patterns", "key.*");
    run(&mut world, "Preview");
    assert_eq!(
        sent(&mut world),
        [source, "b%20c.gif is GIF", "/b%20c.gif is GIF"]
    );
    world.act(0, "type x");
    assert_eq!(sent(&mut world), [format!("x{source}")]);
}

#[test]
fn preview_explains_its_limits() {
    let long = "a line of text.\n".repeat((1 << 15) + 1);
    let mut world = browser(&[("a.rs", ""), ("long.md", &long)]);
    run(&mut world, "Preview");
    assert!(
        world
            .status(0)
            .contains("only in Markdown files and pictures")
    );
    run(&mut world, "New /t/long.md");
    world.edit(0, ", t $");
    run(&mut world, "Preview");
    assert_eq!(
        sent(&mut world),
        ["This file is too large: a preview is limited to 1 MiB."]
    );
}

#[test]
fn a_terminal_renders_markdown_and_follows_its_source() {
    let mut world = project(80, 25, &[]);
    let source = "# Title\n\nSome *words* and [a link](x).\n\n> - quoted\n";
    world.disk.insert("/t/a.md".into(), source.into());
    run(&mut world, "New /t/a.md");
    world.keys("Ctrl-K Shift-F p");
    let preview = |world: &World| world.text_of("/t/a.md+Preview").unwrap();
    assert_eq!(
        preview(&world),
        "Title\n═════\n\nSome words and a link.\n\n  • quoted\n"
    );

    world.act(0, "key End\ntype s");
    assert!(preview(&world).starts_with("Titles\n══════\n"));
    world.act(0, "b1 ═\ntype x");
    assert_eq!(
        world.status(0),
        "this is a preview; edit its source instead"
    );

    world.act(0, "b1 # Title");
    run(&mut world, "Private");
    world.act(0, "type secret");
    assert!(world.screen_has("secret") && !preview(&world).contains("secret"));
}
