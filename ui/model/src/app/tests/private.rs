//! Output about private buffers, as viewers get it.

use apex_core::replica::viewer::Redactor;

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
        world.uis[0].app.ws.set_focus(views[index]);
        world.act(0, &format!("key F8\ntype {command}\\n"));
        let output = world.text_of("/t/+Private+Errors").expect(command);
        assert!(output.contains("secret"), "{command}: {output}");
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
    world.act(0, "key F3");
    assert!(world.text_of("+Notices").unwrap().contains("secret"));
    assert!(!viewer_sees(&world, "secret"));
}
