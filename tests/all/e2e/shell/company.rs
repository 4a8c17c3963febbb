//! Terminals and commands of two UIs that share a session.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Pty};

use super::{command, terminal_of, write};

/// Runs a line in the focused shell until the terminal has this many columns.
#[track_caller]
fn wait_columns(ui: &mut Pty, columns: u16) {
    let test = format!("until stty size | grep -q ' {columns}$'; do sleep 0.1; done");
    ui.keys(&format!("clear; {test}; echo $((1000 + {columns}))\r"));
    ui.wait_for(&(1000 + columns).to_string());
}

#[test]
fn a_terminal_follows_the_typist_and_a_command_has_its_own_uis_environment() {
    let home = Home::new();
    write(&home, "project/f", "text\n");
    let start =
        |name, size| terminal_of(&home, &format!("cd project; WHO={name} exec apex f"), size);
    let mut first = start("first", (100, 30));
    first.wait_for("text");
    let mut second = start("second", (70, 20));
    second.wait_for("text");
    for (ui, name) in [(&mut first, "first"), (&mut second, "second")] {
        command(ui, "echo I am $WHO");
        ui.wait_for(&format!("I am {name}"));
    }

    command(&mut first, "Term");
    first.wait_for("ready>");
    wait_columns(&mut first, 98);
    let tab = second.wait("the terminal's tab", |screen| screen.find(" sh "));
    second.click(Button::B1, tab);
    second.wait_for("ready>");
    wait_columns(&mut second, 68);
    second.keys("until stty size | grep -q ' 98$'; do sleep 0.1; done; echo $((6 * 7))nd\r");
    first.wait_for("7))nd");
    second.kill();
    first.wait_for("42nd");
}
