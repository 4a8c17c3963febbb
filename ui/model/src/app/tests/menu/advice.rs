//! Messages, which name their next steps as the menu does.

use super::*;

fn after_error(mut world: World, message: &str) -> World {
    world.uis[0].app.ws.error(&message);
    world
}

fn labels(world: &mut World) -> Vec<String> {
    world
        .buttons(0)
        .into_iter()
        .map(|button| button.label)
        .collect()
}

#[test]
fn advice_has_the_labels_and_keys_of_the_menu() {
    for (message, shown) in [
        (
            "no; use `Put!`",
            "no; use “Save and overwrite” (Ctrl-K F O)",
        ),
        ("exited; choose `Del`", "exited; choose “Close” (Ctrl-K c)"),
        (
            "go: 1%; `Tools -disable go` can",
            "go: 1%; “Tools and extensions” (Ctrl-K , t) can",
        ),
        ("no; `Put NAME` helps", "no; “Save as” (Ctrl-K F a) helps"),
        (
            "git: no; `x` or `Stage`",
            "git: no; `x` or “Stage file” (Ctrl-K g S)",
        ),
    ] {
        assert_eq!(after_error(equipped(100), message).status(0), shown);

        let mut acme = equipped(100);
        acme.use_acme_preset();
        assert_eq!(after_error(acme, message).status(0), message);
    }
}

#[test]
fn other_quoted_text_stays_as_it_is() {
    for message in [
        "no type `Tree`; sorry",
        "no; run `find`",
        "no; `` `Put x` `Put",
    ] {
        assert_eq!(after_error(equipped(100), message).status(0), message);
    }

    let mut world = equipped(100);
    world.propose(vec![Change::Append {
        name: "/t/+Errors".into(),
        text: "error; expected `Tree`\n".into(),
    }]);
    assert_eq!(world.status(0), "error; expected `Tree`");
}

#[test]
fn a_page_has_a_button_for_a_step_in_the_focused_file() {
    let mut world = equipped(100);
    world.use_page(0);
    world.disk.insert("/t/a.rs".into(), "other".into());
    world.keys("x");
    let mut world = after_error(world, "a.rs has changed; use `Put!`");
    world.click_on("Save and overwrite");
    assert_eq!(world.disk["/t/a.rs"], "xA.RS\n");

    world.open("/t/z.rs", "|");
    let mut world = after_error(world, "a.rs has changed; use `Put!`");
    assert!(!labels(&mut world).contains(&"Save and overwrite".into()));
}

#[test]
fn a_phone_has_buttons_in_place_of_keys() {
    let mut world = equipped(44);
    world.use_page(0);
    world.notify(3, "disk full");
    assert_eq!(world.status(0), "disk full");
    assert!(labels(&mut world).contains(&"Notices".into()));

    world.input(0, Input::command("win"));
    assert_eq!(world.status(0), "typing is paused; no terminal was opened");
    world.click_on("Resume typing");
    world.keys("x");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "xA.RS\n");
}
