//! Each SDK receives every event of `events.wit`. A tool in each language logs the same lines.

use std::collections::BTreeSet;
use std::fs;

use apex_tests::harness::home::{Patience, built, text};
use apex_tests::harness::{Home, Pty, is_left_to_long};

use crate::tools::hostile::probe::{Probe, open};
use crate::tools::templates::{Project, fixture};

const ESCAPE: &str = "\x1b[27u";

struct Scene<'a> {
    home: &'a Home,
    /// The names of the events that have arrived as expected.
    received: BTreeSet<String>,
}

impl Scene<'_> {
    /// Runs a command that may fail because it has to ask.
    fn exec(&self, line: &str) {
        let window = self.home.window_id("a.txt");
        self.home.run(&["window", "-w", &window, "exec", line]);
    }

    #[track_caller]
    fn expect(&mut self, line: &str) {
        let log = || self.home.ok(&["tool", "log", "listener"]);
        let patience = Patience::new();
        while !log().contains(&format!("info: {line}\n")) {
            patience.check(|| format!("the log lacks {line:?}:\n{}", log()));
        }
        self.received
            .extend(line.split(' ').next().map(String::from));
    }

    fn without_a_ui(&mut self) {
        let home = self.home;
        self.exec("Do grow");
        self.expect("memory-requested");
        home.ok(&["rename", "main", "größer"]);
        home.ok(&["rename", "größer", "main"]);
        self.expect("session-renamed größer");

        let wants = "{ cap = 'shard.follow', scope = 'buffer:*' }, \
            { cap = 'shard.propose', scope = 'buffer:*' }, \
            { cap = 'dir.read', scope = 'ask' }, { cap = 'service.call', scope = 'listener.*' }";
        let probe = Probe::start(home, "Probe", wants);
        let buffer = probe.eval("return call.buffer.id");
        let client = probe.eval("return (await import('apex:tool/session@1.6.0')).me()");
        self.expect(&format!("attached {client} probe"));
        probe.eval("call.buffer.decorate('a', [{ start: 0, end: 1, kind: 'warning', text: 'é' }])");
        self.expect("diagnostics-changed 2 é");
        probe.check("return apex.ask('listener.later', null)", "7");
        self.expect("deferred");
        home.ok(&["tool", "revoke", "probe"]);
        self.expect(&format!("detached {client}"));

        self.exec("Tab 3");
        self.expect(&format!("setting-changed {buffer}"));
        home.file("a.txt", b"other\n");
        self.expect(&format!("file {buffer}"));
        home.file("a.txt", b"one\ntwo\n");
        self.expect(&format!("file-restored {buffer}"));

        let root = home.files();
        self.exec("Do trust");
        home.ok(&["trust"]);
        self.expect(&format!("trust-decided {} 0 true", text(&root)));
        self.exec("Do watch");
        home.git(&["add", "a.txt"]);
        self.expect(&format!("repository-changed {buffer}"));
        self.exec(&format!("Do {}/a.txt", text(&root)));
        home.ok(&["trust", "--deny", "--read", "listener", text(&root)]);
        self.expect(&format!("access-decided 1 {} false", text(&root)));
    }

    fn with_a_ui(&mut self) {
        let mut ui = Pty::apex(self.home, &["a.txt"]);
        ui.wait_for("two");
        self.expect("viewports-changed");

        ui.point_at("wo");
        ui.wait_for("pointed");
        self.expect("hover-requested 5");

        ui.keys("\x1bxDo key\rß");
        self.expect("key-read ß");
        ui.keys("\x1bxDo mode\r");
        ui.wait_for("quiet");
        ui.keys(ESCAPE);
        self.expect("mode-ended quiet");
        ui.keys("\x1bxDo key\r");
        ui.wait_for("reading");
        ui.keys(ESCAPE);
        self.expect("key-read none");

        ui.keys("ze\0");
        ui.wait_for("zebra");
        ui.keys("\t");
        self.expect("completion-accepted 0");

        self.exec("Do ask");
        ui.wait_for("Which?");
        ui.keys("\x1bZ");
        ui.wait_for("second");
        ui.choose(2);
        self.expect("answered 1");

        ui.keys("\x1bxDo console\r");
        ui.wait_for("Enter sends");
        ui.keys("a\\é\r");
        self.expect("message-sent +chat a\\é");
    }
}

/// Plays every event for a tool with this file name, and returns its log.
fn check(file: &str, contents: &[u8]) -> String {
    let home = Home::new();
    if file.ends_with(".wasm") {
        home.precompile(contents);
        fs::write(
            home.plugins().join("listener.toml"),
            built("listener", "toml"),
        )
        .unwrap();
    }
    fs::write(home.plugins().join(file), contents).unwrap();
    home.git(&["init", "-q"]);
    open(&home);
    home.ok(&["tool", "grant", "listener"]);

    let mut scene = Scene {
        home: &home,
        received: BTreeSet::new(),
    };
    scene.without_a_ui();
    scene.with_a_ui();

    let interface = include_str!("../../../../wit/events.wit").lines();
    for (name, _) in interface.filter_map(|line| line.trim().split_once(": func(")) {
        assert!(
            scene.received.contains(name),
            "this test does not cause {name}"
        );
    }
    home.ok(&["tool", "log", "listener"])
}

fn check_template(language: &str, source: &str, listener: &str) {
    check(
        "listener.wasm",
        &Project::new(language).build(source, &fixture(listener)),
    );
}

#[test]
fn rust_receives_every_event() {
    check("listener.wasm", &built("listener", "wasm"));
}

#[test]
fn c_receives_every_event() {
    check_template("c", "src/tool.c", "listener.c");
}

#[test]
fn go_python_and_compiled_javascript_receive_every_event() {
    if is_left_to_long("languages") {
        return;
    }
    check_template("go", "main.go", "listener.go");
    check_template("js", "src/tool.ts", "listener.js");
    check_template("python", "src/tool.py", "listener.py");
}

#[test]
fn a_script_receives_every_event_and_none_as_json() {
    let manifest = String::from_utf8(built("listener", "toml")).unwrap();
    let header: String = manifest
        .lines()
        .map(|line| format!("// {line}\n"))
        .collect();
    let script = format!("// apex-tool\n{header}\n{}", fixture("listener.js"));
    let log = check("listener.js", script.as_bytes());
    assert!(!log.contains("info: other"), "{log}");
}
