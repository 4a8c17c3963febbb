//! Build commands, forms of errors and signs of formatters that a package or the user adds.

use std::fs;

use apex_core::model::records::PACKAGED;
use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};

use super::{current, in_window, try_in_window, wait_output, write};

const TABLES: &str = r#"
[builder.toy]
files = ["toy project"]
command = "toyc --all"

[errors.toy]
positions = ["{file} @ row {line}, place {column}"]
program = "toyc"
entering = ["now in"]

[formatter-sign.toy]
formatter = "black"
languages = ["c"]
files = ["toy project"]
words = ["style: black"]
"#;

/// Only the announcement tells which of the two files is meant.
const TOYC: &str = r#"#!/bin/sh
echo "toyc: now in 'b'"
echo "a.c @ row 2, place 3 is wrong"
"#;

/// Returns a user who has opened a file in a project that is not trusted.
fn user(settings: &str) -> Home {
    let home = Home::new();
    let directory = home.path().join("config/apex");
    fs::create_dir_all(&directory).unwrap();
    fs::write(directory.join("settings.toml"), settings).unwrap();

    home.add_program("toyc", TOYC);
    home.add_program("black", "#!/bin/sh\nexec tr a-z A-Z\n");
    write(&home, ".git/HEAD", "");
    write(&home, "lib/toy project", "style: black\n");
    write(&home, "lib/a.c", "one\ntwo\n");
    write(&home, "lib/b/a.c", "three\nfour\n");
    write(&home, "lib/main.c", "main\n");
    home.ok(&["open", "lib/main.c"]);
    home
}

fn grant_package(home: &Home) {
    let manifest = home.path().join("toy.toml");
    let head = "id = 'org.example.toy'\nversion = '1'\nsummary = 'Builds Toy.'\n";
    fs::write(&manifest, format!("{head}{TABLES}")).unwrap();

    let request = home.ok(&["tool", "install", text(&manifest)]);
    assert!(request.contains("Run `toyc --all`"), "{request}");
    home.ok(&["tool", "grant", "toy"]);
    Peer::follow(home).wait(|peer| PACKAGED.members(peer.state().meta()).next().map(drop));
}

#[track_caller]
fn assert_builds_with(home: &Home, command: &str) {
    in_window(home, "main.c", &["exec", "--wait", "Build"]);
    let output = wait_output(home, "+Build", "status 0\n");
    let heading = format!("$ cd ./lib && {command}\n");
    assert!(output.starts_with(&heading), "{output}");

    in_window(home, "main.c", &["exec", "NextError"]);
    assert_eq!(current(home), "lib/b/a.c:2:3");
}

#[track_caller]
fn assert_formats(home: &Home) {
    home.add_tool("fmt");
    Peer::follow(home).wait_attached("fmt");
    in_window(home, "main.c", &["exec", "Fmt"]);
    assert_eq!(home.ok(&["cat", "lib/main.c"]), "MAIN\n");
}

#[test]
fn the_user_adds_a_build_command_a_form_of_errors_and_a_sign() {
    let home = user(TABLES);
    assert_builds_with(&home, "toyc --all");
    assert_formats(&home);
}

#[test]
fn a_package_adds_them_and_its_build_command_needs_trust() {
    let home = user("");
    grant_package(&home);

    let refused = try_in_window(&home, "main.c", &["exec", "--wait", "Build"]);
    let says_why = refused.stderr.contains("toyc --all") && refused.stderr.contains("`Trust`");
    assert!(refused.code != Some(0) && says_why, "{refused:?}");

    home.ok(&["trust"]);
    assert_builds_with(&home, "toyc --all");
    assert_formats(&home);
}

#[test]
fn the_users_command_wins_over_a_packages() {
    let home = user("builder.toy.command = 'toyc --mine'");
    grant_package(&home);
    assert_builds_with(&home, "toyc --mine");
}

#[test]
fn a_project_adds_no_builder_even_if_it_is_trusted() {
    let home = user("");
    write(&home, ".apex/settings.toml", TABLES);
    home.ok(&["trust"]);
    home.ok(&["daemon", "stop"]);
    home.ok(&["open", "lib/main.c"]);

    let refused = try_in_window(&home, "main.c", &["exec", "--wait", "Build"]);
    assert!(refused.stderr.contains("no build command"), "{refused:?}");
}
