//! The tool with the newest git, which also has hooks in its configuration.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, is_left_to_long, running};

use super::hooks::SLOW;
use super::keyboard::menu;
use super::log::THREE;
use super::staging::refuse;
use super::workflow::{sh, start_in};
use super::{rebases, twin};
use crate::tools::seeds;

/// Keeps these seeds apart from those for the system's git.
const FIRST_SEED: u64 = 1000;

fn home() -> Home {
    let home = Home::new();
    let git = running::directory("git").join("bin/git");
    home.add_program("git", &format!("#!/bin/sh\nexec '{}' \"$@\"\n", text(&git)));
    home
}

fn hook(event: &str, script: &str) -> String {
    format!("git config hook.own.event {event}; git config hook.own.command '{script}'")
}

#[test]
fn random_operations_agree_with_the_command_line() {
    if is_left_to_long("programs") {
        return;
    }

    let seeds = seeds((1, 15));
    twin::compare_seeds(home, FIRST_SEED + seeds.start..FIRST_SEED + seeds.end);
}

#[test]
fn a_rebase_opens_the_messages_that_it_needs() {
    rebases::write_each_message(home());
}

#[test]
fn a_configured_hook_can_refuse_prepare_a_message_and_be_stopped() {
    let mut editor = start_in(
        home(),
        &[THREE, &hook("pre-rebase", "echo not today; false")],
    );
    refuse(&editor, "0", "Git squash HEAD", "not today");

    sh(&editor.home, "echo staged >a; git add a");
    sh(&editor.home, &hook("pre-commit", &format!("{SLOW}; :")));
    editor.command("Commit one");
    editor.ui.wait_for("linting");
    menu(&mut editor, "k");
    editor.ui.wait_for("git was stopped");
    assert_eq!(sh(&editor.home, "git status -s"), "M  a");

    sh(
        &editor.home,
        &hook("prepare-commit-msg", r#"sed -i 1s/^/T-1:/ "$1" #"#),
    );
    editor.command("Git amend");
    editor.ui.wait_for("T-1:# z");
}
