//! apex among the user's other programs: builds, their output, environments and shell habits.

mod build;
mod company;
mod conventions;
mod environment;
mod habits;
mod locations;
mod origins;
mod unnamed;
mod unsaved;
mod workday;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use apex_core::model::state::State;
use apex_tests::harness::home::{program, text};
use apex_tests::harness::{Ended, Home, Peer, Pty};

const CLOSE: &str = "\x1bd";
const LOOK: &str = "\x1b[17~";

/// Writes an executable file and its directories.
fn write(home: &Home, name: &str, contents: &str) {
    let path = home.files().join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, contents).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Runs a shell script that starts `apex` in an 80x24 terminal.
fn terminal(home: &Home, script: &str) -> Pty {
    terminal_of(home, script, (80, 24))
}

fn terminal_of(home: &Home, script: &str, size: (u16, u16)) -> Pty {
    let apex = program("apex");
    let script = format!(
        "export PATH='{}':$PATH SHELL=/bin/sh PS1='ready> '; {script}",
        text(apex.parent().unwrap())
    );
    Pty::program(home, (Path::new("/bin/sh"), &["-c", &script]), size, |_| {})
}

/// Types a command into the command line.
fn command(ui: &mut Pty, line: &str) {
    ui.keys(&format!("\x1b[19~{line}\r"));
}

/// Runs `apex window` in the window whose name ends with `name`.
#[track_caller]
fn in_window(home: &Home, name: &str, arguments: &[&str]) {
    let ended = try_in_window(home, name, arguments);
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
}

fn try_in_window(home: &Home, name: &str, arguments: &[&str]) -> Ended {
    home.run(&[&["window", "-w", &home.wait_window_id(name)], arguments].concat())
}

/// Returns the focused cursor as `NAME:LINE:COLUMN`, relative to the user's files.
fn cursor(home: &Home, state: &State) -> Option<String> {
    let view = state.layout()?.focus?;
    let buffer = state.buffer(state.buffer_of(view)?)?;
    let q = buffer.view(view)?.dot.q0;
    let line = buffer.text().line_of(q);
    let name = buffer
        .name()
        .strip_prefix(text(&home.files()))?
        .strip_prefix('/')?;
    Some(format!(
        "{name}:{}:{}",
        line + 1,
        q - buffer.text().line_start(line) + 1
    ))
}

fn current(home: &Home) -> String {
    cursor(home, Peer::follow(home).state()).unwrap()
}

#[track_caller]
fn wait_cursor(home: &Home, expected: &str) {
    Peer::follow(home).wait(|peer| cursor(home, peer.state()).filter(|found| found == expected));
}

/// Waits until a buffer ends with `end`, and returns its text.
#[track_caller]
fn wait_output(home: &Home, name: &str, end: &str) -> String {
    let path = home.files().join(name);
    Peer::follow(home).wait(|peer| {
        Some(peer.buffer(&path)?.1.text().to_string()).filter(|text| text.ends_with(end))
    })
}
