//! The registers, marks and histories that outlive a UI.

use apex_replica::model::records::Setting;

use super::*;

const FIXTURE: &str = include_str!("../../../../../../tests/data/vim/memory-1.json");
/// The same, with the optional names of each register's files.
const WITH_FILES: &str = include_str!("../../../../../../tests/data/vim/memory-1-files.json");

fn stored(world: &World) -> BTreeMap<String, String> {
    let state = world.authority.node().state();
    let top = state.buffer(state.buffer_of(ViewId::Top).unwrap()).unwrap();
    let own = top.settings().filter(|(key, _)| key.starts_with("vim."));
    own.map(|(key, value)| (key.into(), value.into())).collect()
}

#[test]
fn a_ui_stores_its_memory_when_it_exits() {
    let (mut world, _) = with_file("/t/f", "|one\ntwo\n");
    world.vim(0, ":s/one/1/<CR>/tw<CR>mamA\"ayyqqA!<Esc>qZZ");
    let mut found = stored(&world);
    let mut expected: BTreeMap<String, String> = serde_json::from_str(WITH_FILES).unwrap();
    expected.remove("vim.1.commands");
    assert!(
        found
            .remove("vim.1.commands")
            .unwrap()
            .starts_with(r#"{"commands":["s/one/1/""#)
    );
    assert_eq!(found, expected);
}

#[test]
fn the_first_stored_format_is_read() {
    for (keys, after) in [
        ("\"ap", "one\n|two\ntwo\n"),
        ("`a", "on|e\ntwo\n"),
        ("d`A", "|e\ntwo\n"),
        ("@q", "one|!\ntwo\n"),
        ("n", "one\n|two\n"),
        (":<Up><CR>", "|1\ntwo\n"),
    ] {
        let (mut world, view) = with_file("/t/f", "|one\ntwo\n");
        let mut records: BTreeMap<String, String> = serde_json::from_str(FIXTURE).unwrap();
        records.insert("vim.1.register.z".into(), "{".into());
        for (key, value) in records {
            world.uis[0]
                .app
                .ws
                .store(ViewId::Top, Setting::new(key, Some(value)));
        }
        world.run();
        world.join(80, 24, Takeover::Transfer);
        world.vim(1, keys);
        assert_eq!(world.shown(1, view), after, "{keys}");
    }
}

#[test]
fn two_uis_keep_each_others_registers() {
    let (mut world, _) = with_file("/t/f", "|one\n");
    world.join(80, 24, Takeover::Transfer);
    for (ui, keys) in [(0, "\"ayl"), (1, "\"byl")] {
        world.pass(2000);
        world.vim(ui, keys);
        world.pass(2000);
    }
    let stored = stored(&world);
    assert!(stored.contains_key("vim.1.register.a") && stored.contains_key("vim.1.register.b"));
}

#[test]
fn a_ui_that_is_closed_while_another_leads_stores_its_registers() {
    let (mut world, _) = with_file("/t/f", "|one\n");
    world.join(80, 24, Takeover::Transfer);
    world.vim(0, "\"ayl");
    world.vim(1, ":e g<CR>");
    assert!(!world.uis[0].app.ws.leads_text(ViewId::Top));
    world.event(0, Event::Quit);
    assert!(stored(&world).contains_key("vim.1.register.a"));
    assert!(world.uis[0].left.is_some());
}

#[test]
fn a_register_is_removed_when_its_file_becomes_private() {
    let (mut world, view) = with_file("/t/f", "|secret\n");
    world.vim(0, "ma\"ayy");
    world.pass(2000);
    assert!(stored(&world)["vim.1.register.a"].contains("secret"));
    world.uis[0]
        .app
        .ws
        .store(view, apex_replica::model::records::PRIVATE.set("yes"));
    world.vim(0, "l");
    world.pass(2000);
    let empty_history = ("vim.1.commands".into(), r#"{"commands":[]}"#.into());
    assert_eq!(stored(&world), BTreeMap::from([empty_history]));
}

#[test]
fn an_earlier_uis_register_is_removed_at_once_when_its_file_becomes_private() {
    let (mut world, _) = with_file("/t/f", "|secret\nb\n");
    world.vim(0, "\"add:w<CR>:bd<CR>:e /t/g<CR>ipublic<Esc>\"pyy");
    world.event(0, Event::Quit);
    assert!(stored(&world)["vim.1.register.a"].contains("secret"));

    world.join(80, 24, Takeover::Transfer);
    world.vim(1, ":e /t/f<CR>");
    world.input(1, Input::command("Private".to_owned()));
    let stored = format!("{:?}", stored(&world));
    assert!(
        stored.contains("public") && !stored.contains("secret"),
        "{stored}"
    );
}

#[test]
fn nothing_of_a_private_buffer_is_stored() {
    let (mut world, _) = with_file("/t/f", "|public\nb\n");
    world.vim(0, "\"pyy:e g<CR>");
    let ws = &mut world.uis[0].app.ws;
    ws.store(
        ws.command_view(),
        apex_replica::model::records::PRIVATE.set("yes"),
    );
    world.vim(
        0,
        "qqisecret<Esc>*mAma\"ayy:s/secret/&/<CR>dd:b f<CR>q\"Ayydd/<C-r>a<CR>",
    );
    world.pass(2000);
    let stored = format!("{:?}", stored(&world));
    assert!(
        stored.contains("register.p") && stored.contains("register.1"),
        "{stored}"
    );
    assert!(
        !stored.contains("secret") && !stored.contains("/t/g"),
        "{stored}"
    );
}

#[test]
fn marks_return_when_their_file_is_opened_again() {
    let (mut world, _) = with_file("/t/f", "a|bc\n");
    world.vim(0, "ma:e g<CR>:b f<CR>:bd<CR>:e /t/f<CR>0`ax");
    assert_eq!(world.text_of("/t/f").unwrap(), "ac\n");
}
