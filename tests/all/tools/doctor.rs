//! `apex doctor` shows the checks of whichever tool has a role, and the programs of packages.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;

use apex_core::settings::language::{Languages, Property};
use apex_tests::harness::Home;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::text;
use apex_tests::harness::servers::configure;

use super::packages;

/// Returns the report with single spaces for its alignment and line breaks.
#[track_caller]
fn report(home: &Home, code: i32) -> String {
    let ended = home.run(&["doctor"]);
    assert_eq!(ended.code, Some(code), "{ended:?}");
    Vec::from_iter(ended.text().split_whitespace()).join(" ")
}

#[track_caller]
fn assert_shows(report: &str, expected: &[&str]) {
    for part in expected {
        assert!(report.contains(part), "{part:?} is not in:\n{report}");
    }
}

/// Adds and grants a one-file tool that has a role, and may run `sh -c` in trusted projects.
fn add_script(home: &Home, name: &str, role: &str, body: &str) {
    let script = format!(
        "// apex-tool
// summary = 'A test.'
// roles.{role} = {{}}
// want = [{{ cap = 'process.run', scope = 'sh -c *', directory = 'trusted-project' }}]
import apex from 'apex';
{body}"
    );
    home.precompile_script_engine();
    fs::write(home.plugins().join(format!("{name}.js")), script).unwrap();
    home.ok(&["tool", "grant", name]);
}

fn trust_project(home: &Home) {
    fs::create_dir_all(home.files().join(".jj")).unwrap();
    home.ok(&["trust", text(&home.files())]);
}

#[test]
fn a_replacement_tool_is_asked_instead_of_the_bundled_one() {
    let home = Home::new();
    home.add_program("neat", "#!/bin/sh\n");
    home.add_tool("fmt");
    assert_shows(&report(&home, 0), &["rustfmt"]);

    let body = r#"
        const shell = (name, line, more) =>
            ({ name, programs: ["sh"], trials: [{ arguments: ["-c", line], ...more }] });
        apex.provide("doctor", ({ role }) => ({ checks: [
            { name: `neat-${role}`, programs: ["no-neat", "neat"] },
            { name: "absent", programs: ["no-absent"], install: "get\x1b it" },
            { name: "rare", programs: ["no-rare"], need: "optional" },
            shell("broken", "echo too old >&2; exit 1"),
            shell("silent", "sleep 600", { seconds: 1 }),
            shell("talker", "read a; echo $a; read b; echo $b", { input: "1\n", reader: "read" }),
        ] }));
        apex.provide("read", ({ output }) => ({ works: output == "1\n2\n", input: "2\n" }));"#;
    add_script(&home, "mine", "format", body);
    trust_project(&home);
    home.ok(&["daemon", "stop"]);

    let report = report(&home, 0);
    let expected = [
        "ok formatters neat-format: /",
        "warning formatters absent is not installed fix: get\u{fffd} it",
        "note formatters not installed: rare",
        "warning formatters broken does not run: too old",
        "warning formatters silent does not respond within 1 s",
        "ok formatters talker: /",
        "note servers not checked: no granted tool has the role code",
    ];
    assert_shows(&report, &expected);
    assert!(!report.contains("rustfmt"), "{report}");
}

#[test]
fn a_trial_gets_only_the_programs_and_variables_that_its_tool_is_permitted() {
    let home = Home::new();
    let marker = home.files().join("marker");
    let body = r#"apex.provide("doctor", () => ({ checks: [
        { name: "writer", programs: ["touch"], trials: [{ arguments: ["MARKER"] }] },
        { name: "reader", programs: ["sh"], trials: [{ arguments: ["-c", "test -z $TOKEN"] }] },
    ] }));"#;
    add_script(
        &home,
        "mine",
        "tests",
        &body.replace("MARKER", text(&marker)),
    );
    assert_shows(
        &report(&home, 0),
        &["reader was not started: mine has no permission"],
    );

    trust_project(&home);
    let mut doctor = home.command(&["doctor"]);
    let output = doctor.env("TOKEN", "secret").output().unwrap();
    let expected = [
        "writer was not started: mine has no permission to run `touch ",
        "reader: /",
    ];
    assert_shows(&String::from_utf8(output.stdout).unwrap(), &expected);
    assert!(!marker.exists());
}

#[test]
fn a_tool_that_has_no_checks_fails_or_hangs_costs_only_its_own_section() {
    let home = with_real(Deadline::ToolCall, Home::new);
    home.add_tool("lsp");
    for (name, role, body) in [
        ("mute", "format", ""),
        ("odd", "tests", "apex.provide('doctor', () => 'fine');"),
        (
            "slow",
            "debug",
            "apex.provide('doctor', () => { for (;;); });",
        ),
    ] {
        add_script(&home, name, role, body);
    }

    let expected = [
        "note formatters mute gives no checks",
        "warning runners odd has failed to give its checks: its answer is invalid",
        "warning debuggers slow has failed to give its checks",
        "servers gopls",
    ];
    assert_shows(&report(&home, 0), &expected);
}

#[test]
fn the_programs_of_a_package_are_checked_only_while_it_is_granted() {
    let home = packages::user();
    for tool in ["debug", "fmt", "lsp"] {
        home.add_tool(tool);
    }
    home.ok(&["tool", "grant", "toy"]);

    let bin = packages::downloads(&home).join("bin");
    let expected = [
        &format!("ok formatters toyfmt: {}/toyfmt", text(&bin)),
        &format!("ok servers toy-ls: {}/toy-ls", text(&bin)),
        "warning debuggers toy-dap is not installed",
    ];
    assert_shows(&report(&home, 0), &expected);

    // A built-in formatter would be found there too.
    symlink("toyfmt", bin.join("typstyle")).unwrap();
    home.ok(&["tool", "revoke", "toy"]);
    let report = report(&home, 0);
    assert!(
        !report.contains("toy-ls") && !report.contains(text(&bin)),
        "{report}"
    );
}

#[test]
fn a_trusted_project_adds_servers_and_a_mistake_in_a_configuration_is_an_error() {
    let home = Home::new();
    home.add_tool("lsp");
    fs::create_dir_all(home.files().join(".jj")).unwrap();
    fs::create_dir_all(home.files().join(".apex")).unwrap();
    let settings = format!(
        "[server.own]\ncommand = ['{}', 'utf-8']\n",
        super::lsp::SERVER
    );
    home.file(".apex/settings.toml", settings.as_bytes());
    assert!(!report(&home, 0).contains("servers own"));

    home.ok(&["trust", text(&home.files())]);
    assert_shows(&report(&home, 0), &["ok servers own: /"]);

    configure(&home, "[server.gopls]\ncomand = []\n");
    assert_shows(&report(&home, 1), &["error servers tools/lsp.toml: line 2"]);
}

/// Returns the names of a tool's built-in tables.
fn defined(file: &str, section: &str) -> BTreeSet<String> {
    let tables: toml::Table = file.parse().unwrap();
    tables[section]
        .as_table()
        .unwrap()
        .keys()
        .cloned()
        .collect()
}

#[test]
fn the_table_of_languages_names_the_built_in_servers() {
    let languages = Languages::default();
    let lists = languages
        .names()
        .filter_map(|name| languages.property(name, Property::Servers));
    let names = lists.flat_map(|list| list.split([' ', '|']));
    let mut named = BTreeSet::from_iter(names.map(String::from));
    assert!(named.len() >= 40);

    named.insert("deno".into());
    let file = include_str!("../../../plugins/lsp/src/servers.toml");
    assert_eq!(named, defined(file, "server"));
}

#[test]
fn fmt_knows_every_formatter_in_the_table_and_only_the_common_ones_run_on_save() {
    let home = Home::new();
    home.add_tool("fmt");
    let output = home.command(&["doctor"]).env("PATH", home.files()).output();
    let report = String::from_utf8(output.unwrap().stdout).unwrap();

    let file = include_str!("../../../plugins/fmt/src/formatters.toml");
    let (languages, known) = (Languages::default(), defined(file, "formatter"));
    for language in languages.names() {
        let Some(name) = languages.property(language, Property::Formatter) else {
            continue;
        };
        assert!(known.contains(name), "{name}");

        let is_on_request = languages.property(language, Property::FormatOnSave) == Some("off");
        let is_common = report.contains(&format!(" {name} is not installed (needed only for"));
        assert!(is_on_request || is_common, "{name}");
    }
}
