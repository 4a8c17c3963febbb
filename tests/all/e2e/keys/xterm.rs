//! Presses the bound keys in a real xterm, on an X server of the test's own.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Stdio};

use apex_config::{bundled, keys, presets};
use apex_tests::harness::Home;
use apex_tests::harness::home::{Patience, program, text};
use apex_ui_model::default_keymap;
use apex_ui_model::input::key::{Code, Key};
use rustix::process::{Pid, Signal, kill_process};

use super::decode;

/// A killed UI leaves the terminal in its modes, so `cat` gets the bytes that the UI would get.
const SCRIPT: &str = r#"sh -c 'echo $$ >pid; exec "$0" a.txt' "$0"; stty raw -echo; cat >keys"#;
/// The actions that remove no text, among those whose key tmux sends in place of another.
const HARMLESS: &str =
    "complete cursor-line-end find go-to-line jump-back menu newline redraw replace tab";

struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        kill_process(Pid::from_child(&self.0), Signal::TERM).ok();
        self.0.wait().ok();
    }
}

/// Starts an X server, and returns the name of its display.
fn start_display(home: &Home) -> (Process, String) {
    let arguments = ["-displayfd", "1", "-nolisten", "tcp", "-noreset"];
    let mut command = home.program(Path::new("Xvfb"), &arguments);
    let mut server = Process(command.stderr(Stdio::null()).spawn().unwrap());
    let mut lines = BufReader::new(server.0.stdout.as_mut().unwrap()).lines();
    let display = format!(":{}", lines.next().unwrap().unwrap());
    (server, display)
}

fn bound_keys() -> Vec<Key> {
    let of_tools = bundled::keys().chain(presets::STANDARD_KEYS);
    let first_keys = of_tools.filter_map(|(keys, _)| keys.split(' ').next());
    let names = keys::SHORTCUTS.split(' ').chain(first_keys);
    names
        .map(|name| Key::parse(name).unwrap().normalized())
        .collect()
}

/// Returns xdotool's name for a key.
fn chord(key: Key) -> String {
    let base = match key.code {
        Code::Char(c) => format!("{:#x}", u32::from(c.to_ascii_lowercase())),
        // By name, xdotool would add Alt to these. The X server numbers them in two runs.
        Code::F(number @ ..=10) => (66 + number).to_string(),
        Code::F(number) => (84 + number).to_string(),
        Code::Enter => "Return".into(),
        Code::Backspace => "BackSpace".into(),
        Code::PageUp => "Prior".into(),
        Code::PageDown => "Next".into(),
        code => Key::new(code).to_string(),
    };
    let modifiers = [
        (key.ctrl, "ctrl+"),
        (key.alt, "alt+"),
        (key.shift, "shift+"),
    ];
    let held = modifiers.iter().filter(|(is_held, _)| *is_held);
    held.map(|(_, name)| *name).collect::<String>() + &base
}

fn wait_file(home: &Home, name: &str, is_ready: impl Fn(&str) -> bool) -> String {
    let patience = Patience::new();
    loop {
        match fs::read_to_string(home.files().join(name)) {
            Ok(text) if is_ready(&text) => return text,
            other => patience.check(|| format!("{name}: {other:?}")),
        }
    }
}

/// Runs apex in xterm after the words of `wrapper`, and checks that Ctrl-H deletes nothing.
/// Returns each bound key that arrives as another one, with that one.
fn changed_keys(home: &Home, wrapper: &[&str]) -> Vec<(Key, Key)> {
    let _daemon = home.daemon();
    home.ok(&["new", "main"]);
    home.file("a.txt", b"text");
    let (_server, display) = start_display(home);
    let apex = program("apex");
    let options = ["-geometry", "80x24+0+0", "-e"];
    let arguments = [&options, wrapper, &["sh", "-c", SCRIPT, text(&apex)]].concat();
    let mut xterm = home.program(Path::new("xterm"), &arguments);
    xterm.env("DISPLAY", &display).env("LC_ALL", "C.UTF-8");
    xterm.env("TMUX_TMPDIR", home.path()).env_remove("TMUX");
    let _xterm = Process(xterm.spawn().unwrap());
    let press = |chords: &str| {
        let mut xdotool = home.program(Path::new("xdotool"), &["mousemove", "30", "30", "key"]);
        xdotool.args(chords.split(' ')).env("DISPLAY", &display);
        assert!(xdotool.status().unwrap().success());
    };
    home.wait_window_id("a.txt");
    // Where Shift is lost, Ctrl-Shift-H is this key too.
    press("End shift+a at ctrl+h ctrl+s");
    assert_eq!(wait_file(home, "a.txt", |text| text != "text"), "textA@");

    let pid = wait_file(home, "pid", |_| true).trim().parse().unwrap();
    kill_process(Pid::from_raw(pid).unwrap(), Signal::KILL).unwrap();
    wait_file(home, "keys", |_| true);
    let keys = bound_keys();
    let chords = Vec::from_iter(keys.iter().map(|key| chord(*key) + " percent"));
    press(&chords.join(" "));
    let received = wait_file(home, "keys", |text| text.matches('%').count() == keys.len());
    let mut changed = Vec::new();
    for (key, bytes) in keys.into_iter().zip(received.split('%')) {
        let others = decode(bytes.as_bytes())
            .into_iter()
            .filter(|other| *other != key);
        changed.extend(others.map(|other| (key, other)));
    }
    changed
}

#[test]
fn in_xterm_the_bound_keys_arrive_as_themselves() {
    let changed = changed_keys(&Home::new(), &[]);
    let names = changed
        .iter()
        .map(|(key, other)| format!("{key} as {other}"));
    // Each of these does what its key would do, or a part of that.
    assert_eq!(
        Vec::from_iter(names),
        ["Ctrl-Backspace as Ctrl-H", "Ctrl-I as Tab"]
    );
}

#[test]
fn in_tmux_no_bound_key_arrives_as_a_destructive_one() {
    let keymap = default_keymap();
    let action = |key: Key| {
        let input = keymap.resolve(key.into())?;
        let found = keymap.actions().iter().find(|action| action.input == input);
        found.map(|action| action.name)
    };
    for extended in ["off", "on"] {
        let home = Home::new();
        let settings = format!(
            "set -g destroy-unattached on\nset -g prefix None\nset -s escape-time 0\n\
             set -s extended-keys {extended}\n"
        );
        home.file("tmux.conf", settings.as_bytes());
        let mut harmful = Vec::new();
        for (key, other) in changed_keys(&home, &["tmux", "-f", "tmux.conf", "new-session"]) {
            if let Some(name) = action(other)
                && action(key) != Some(name)
                && !HARMLESS.split(' ').any(|harmless| harmless == name)
            {
                harmful.push(format!("{key} runs {name}"));
            }
        }
        assert!(harmful.is_empty(), "extended-keys {extended}: {harmful:?}");
    }
}
