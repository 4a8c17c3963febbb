//! Which of several tools does a job.

use std::fs;

use apex_core::model::records::PROJECT_MARKERS;
use apex_tests::harness::{Peer, Pty};
use serde_json::json;

use super::{FOLLOW, User, printer};

#[test]
fn the_most_specific_tool_wins_then_the_users_and_a_setting_overrides_both() {
    let user = User::new();
    user.home.share_one_session();
    user.home.install("find");
    for name in [
        "b.lua",
        "c.spec.lua",
        "project/Makefile",
        "project/src/d.txt",
    ] {
        user.open(name);
    }
    for (tool, coverage) in [
        ("general", ""),
        ("by-project", "projects = ['.marker']"),
        ("by-language", "languages = ['lua']"),
        ("by-name", "files = ['*.spec.*']"),
    ] {
        let role = format!("roles.search = {{ {coverage} }}");
        user.add(tool, &[&role], &printer("Grep", tool));
    }
    let winners =
        || ["a.txt", "b.lua", "c.spec.lua", "d.txt"].map(|it| user.exec(it, "Grep START"));
    let roles = |tool| user.home.tool(tool).unwrap()["roles"].clone();
    assert_eq!(winners(), ["general", "by-language", "by-name", "general"]);
    assert_eq!(roles("find"), json!(["files"]));
    assert!(user.home.ok(&["tools"]).contains("[search in lua]"));

    user.home.file("project/.marker", b"");
    Peer::follow(&user.home).wait(|peer| {
        let mut projects = PROJECT_MARKERS.members(peer.state().meta());
        projects.any(|(_, it)| it == [".marker"]).then_some(())
    });
    assert_eq!(
        winners(),
        ["general", "by-language", "by-name", "by-project"]
    );

    user.home.ok(&["set", "role.search", "by-language"]);
    assert_eq!(
        winners(),
        ["general", "by-language", "by-language", "by-project"]
    );
    user.home.ok(&["set", "role.search", "find"]);
    assert!(winners().iter().all(|it| it.contains("START")));
    assert_eq!(roles("find"), json!(["files", "search"]));
    assert_eq!(roles("by-name"), json!(null));

    user.home.ok(&["set", "role.search", "misspelt"]);
    assert_eq!(
        roles("general"),
        json!(["search while misspelt is not running"])
    );
}

#[test]
fn a_new_repository_above_an_open_file_gets_its_tool() {
    let user = User::new();
    user.open("new/src/b.txt");
    let role = "roles.version-control.projects = ['.hg']";
    user.add("hg", &[role], &printer("Status", "by hg"));
    user.expect("b.txt", "Status", "only for other files");

    fs::create_dir(user.home.files().join("new/.hg")).unwrap();
    Peer::follow(&user.home).wait(|peer| {
        let mut projects = PROJECT_MARKERS.members(peer.state().meta());
        projects.find(|(_, markers)| *markers == [".hg"]).map(drop)
    });
    user.expect("b.txt", "Status", "by hg");
}

#[test]
fn a_tool_gets_the_keys_and_rows_of_its_role_without_declaring_them() {
    let user = User::new();
    let body = "let count = 0; for (const name of ['Files', 'Status'])
        apex.command(name, '', (call) => call.print(`${name} ${++count}`));";
    user.add(
        "mine",
        &["roles = { files = {}, version-control = {} }"],
        body,
    );
    user.expect("a.txt", "Files", "Files 1");

    let mut ui = Pty::apex(&user.home, &["a.txt"]);
    ui.wait_for("START");
    for (keys, shown) in [
        ("\x10", "Files 2"),
        ("\x0bf", "Files 3"),
        ("\x0bg", "Show mine status"),
        ("g", "Status 4"),
    ] {
        ui.keys(keys);
        ui.wait_for(shown);
    }
}

#[test]
fn each_fallback_is_tried_until_one_accepts_and_a_role_puts_it_first() {
    let user = User::new();
    user.home.install("lsp");
    user.home.install("fmt");
    let fallback = |name: &str| format!("commands.{name}.fallback-for = 'Format'");
    let declines = "apex.command('Picky', '', () => apex.decline('not for me'));";
    user.add("picky", &[FOLLOW, &fallback("Picky")], declines);
    user.expect("a.txt", "Format", "picky: not for me; fmt: ");

    user.add(
        "willing",
        &[FOLLOW, &fallback("Willing")],
        &printer("Willing", "by willing"),
    );
    assert_eq!(user.exec("a.txt", "Format"), "by willing");
    let mut ui = Pty::apex(&user.home, &["a.txt"]);
    ui.wait_for("START");
    ui.keys("\x1b=");
    ui.wait_for("by willing");

    let role = "roles.format.files = ['*.txt']";
    user.add(
        "zealous",
        &[FOLLOW, role, &fallback("Zeal")],
        &printer("Zeal", "by zealous"),
    );
    assert_eq!(user.exec("a.txt", "Format"), "by zealous");
    ui.keys("\x1b[C");
    ui.wait_gone("by willing");
    ui.catch_up(&user.home);
    ui.keys("\x1b=");
    ui.wait_for("by zealous");
}

#[test]
fn saving_runs_only_the_formatter_that_has_the_role() {
    let user = User::new();
    user.open("b.lua");
    let wants = "want = [{ cap = 'shard.follow', scope = 'buffer:*' }, \
                 { cap = 'shard.propose', scope = 'buffer:*' }]";
    for (tool, coverage) in [("general", ""), ("special", "languages = ['lua']")] {
        let hook = format!("apex.beforeSave((it) => it.setText('{tool} ' + it.read()));");
        let role = format!("roles = {{ format = {{ {coverage} }}, tests = {{}} }}");
        user.add(tool, &[wants, &role], &(hook + &printer("Format", tool)));
    }

    for (file, tool) in [("a.txt", "general"), ("b.lua", "special")] {
        user.expect(file, "Format", tool);
        user.exec(file, "Put");
        let saved = fs::read_to_string(user.home.files().join(file)).unwrap();
        assert_eq!(saved, format!("{tool} START\n"));
    }
}

#[test]
fn the_only_tool_with_a_role_still_gets_no_other_files() {
    let user = User::new();
    user.add(
        "ledger",
        &["roles.format.files = ['*.ledger']"],
        &printer("Format", "formatted"),
    );
    user.expect("a.txt", "Format", "ledger has Format only for other files");
}
