//! Output about private buffers, as viewers get it, and leaving with private edits.

use apex_replica::replica::viewer::Redactor;

use super::*;

/// Opens a modified private file, and then an ordinary one. Returns their bodies.
fn session() -> (World, [ViewId; 2]) {
    let mut world = World::new(80, 40);
    let private = world.open("/t/secret.md", "|");
    world.act(0, "key F8\ntype Private\\n\ntype x");
    let public = world.open("/t/plain", "|");
    (world, [private, public].map(ViewId::Body))
}

fn viewer_sees(world: &World, word: &str) -> bool {
    let state = world.authority.node().state();
    let mut redactor = Redactor::default();
    redactor.scan(state);
    state
        .buffers()
        .filter(|(id, _)| !redactor.withheld().contains(id))
        .any(|(_, it)| it.name().contains(word) || it.text().to_string().contains(word))
}

#[test]
fn output_that_names_a_private_buffer_is_private_wherever_its_command_ran() {
    let inside = ["Tab", "Edit =", "Edit f", "Del", "Get"].map(|it| (0, it));
    let outside = ["Edit X/md/ =", "Edit X/./ f", "Delcol"].map(|it| (1, it));
    for (index, command) in inside.into_iter().chain(outside) {
        let (mut world, views) = session();
        // The standard preset asks instead of printing.
        world.use_acme_preset();
        world.uis[0].app.ws.set_focus(views[index]);
        world.act(0, &format!("key F8\ntype {command}\\n"));
        let output = world.text_of("/t/+Private+Errors").expect(command);
        assert!(output.contains("secret"), "{command}: {output}");
        assert!(!viewer_sees(&world, "secret"), "{command}");
    }
}

#[test]
fn a_question_about_a_private_buffer_names_it_only_to_its_user() {
    for (index, command) in [(0, "Del"), (0, "Get"), (1, "Delcol")] {
        let (mut world, views) = session();
        world.uis[0].app.ws.set_focus(views[index]);
        world.act(0, &format!("key F8\ntype {command}\\n"));
        assert!(world.screen_has("○ Discard"), "{command}");
        assert!(!viewer_sees(&world, "secret"), "{command}");
    }
}

#[test]
fn other_output_stays_public() {
    let (mut world, _) = session();
    world.edit(0, "=");
    assert!(viewer_sees(&world, "/t/plain:1"));
}

#[test]
fn viewers_get_neither_a_private_files_preview_nor_the_list_of_notices() {
    let (mut world, _) = session();
    world.propose(vec![Change::Append {
        name: "/t/secret.md+Preview".into(),
        text: "a preview".into(),
    }]);
    world.notify(2, "cannot save /t/secret.md");
    world.act(0, "key Alt-!");
    assert!(world.text_of("+Notices").unwrap().contains("secret"));
    assert!(!viewer_sees(&world, "secret"));
}

/// Returns two UIs on a saved private file, which the first one holds.
fn shared_secret() -> World {
    let mut world = World::new(80, 24);
    world.open("/t/secret", "|text");
    world.join(80, 24, Takeover::Transfer);
    world.act(0, "key F8\ntype Private\\n\nkey Ctrl-S");
    world
}

#[test]
fn leaving_with_unconfirmed_private_edits_asks_first() {
    for (ui, script) in [(0, "type §"), (1, "type §"), (0, "type §\nkey Ctrl-S")] {
        for link in ["silent", "cut"] {
            let case = format!("{script} in UI {ui}, {link}");
            let mut world = shared_secret();
            assert!(!world.uis[ui].is_at_risk(), "{case}");
            world.uis[ui].is_frozen = true;
            if link == "cut" {
                world.cut(ui);
            }
            world.act(ui, script);
            assert!(world.uis[ui].is_at_risk(), "{case}");
            assert!(!String::from_utf8_lossy(&world.uis[ui].spool).contains('§'));
            if link == "silent" && script.ends_with("Ctrl-S") {
                world.act(ui, "key Ctrl-Q");
                assert!(world.status(ui).starts_with("exiting after the save"));
            }
            world.act(ui, "key Ctrl-Q\nwait 2000");
            world.update(ui, Event::Due);
            assert_eq!(world.uis[ui].left, None, "{case}");
            let warning = "unconfirmed private text is lost on exit: /t/secret";
            assert!(world.status(ui).contains(warning), "{case}");
            world.act(ui, "key Ctrl-Q\nwait 2000");
            world.update(ui, Event::Due);
            let message = world.uis[ui].left.as_ref().expect(&case);
            assert!(message.contains(warning) && !message.contains('§'));
        }
    }
}

#[test]
fn saving_private_text_and_leaving_over_a_slow_link_asks_nothing() {
    let mut world = shared_secret();
    world.uis[0].is_frozen = true;
    world.act(0, "type x\nkey Ctrl-S\nkey Ctrl-Q");
    world.uis[0].is_frozen = false;
    world.run();
    assert_eq!(world.disk["/t/secret"], "xtext");
    assert!(world.uis[0].left.is_some());
}
