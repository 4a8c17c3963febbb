//! Tools that sleep until something in their `[start]` table needs them.

use std::fs;
use std::time::Duration;

use apex_tests::harness::home::{Ended, program, text};
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Peer, Proxy, Pty};

use super::{Author, HEADER, assert_has, state};

/// Starts a script with these keys in its `start` table, and waits until it sleeps.
fn sleeper(start: &str, keys: &str, body: &str) -> Author {
    let author = Author::new("");
    let tables = format!("start = {{ {start} }}\n// keys = {{ {keys} }}");
    let header = HEADER
        .replace("WANTS", "{ cap = 'keys.bind', scope = 'buffer:*' }")
        .replace("limits = { LIMITS }", &tables);
    fs::write(&author.script, header + body).unwrap();
    author.home.ok(&["tool", "grant", "t"]);
    wait_asleep(&author.home);
    author
}

fn wait_asleep(home: &Home) {
    let tool = home.wait_tool("t", |tool| tool["asleep"] == true);
    assert_eq!((state(&tool), &tool["memory_len"]), ("running", &0.into()));
}

#[test]
fn keys_typed_ahead_land_once_and_in_order_also_during_an_idle_stop() {
    let body = "apex.command('Ask', '', async (call) => {
            await call.buffer.replace(call.selection, `<${await call.prompt('Word')}>`);
            call.action('cursor-end');
        }, { prompts: true });
        apex.on('stop', () => {
            console.log('stopping');
            for (const end = Date.now() + 500; Date.now() < end; );
        });";
    let start = "commands = { Ask = '' }, prompts = ['Ask'], idle-seconds = 1";
    let author = sleeper(start, "Alt-J = 'Ask'", body);
    author.wait_command("Ask");
    let mut ui = Pty::apex(&author.home, &[text(&author.home.files().join("a.txt"))]);
    ui.wait_for("a.txt");
    ui.keys("1\x1bjab\r2");
    ui.wait_for("1<ab>2");
    author.wait_log("stopping");
    ui.keys("\x1bjcd\r3");
    ui.wait_for("1<ab>2<cd>3");
    wait_asleep(&author.home);
    let link = Proxy::slow(&author.home, Duration::from_millis(100));
    let mut second = Pty::apex_of(&author.home, &["a.txt"], |ui| {
        ui.env("APEX_RUNTIME_DIR", link.runtime());
    });
    second.wait_for("<cd>3");
    second.keys("\x1b[F\x1bjef\r4");
    ui.wait_for("1<ab>2<cd>3<ef>4");
}

#[test]
fn a_tool_sleeps_only_once_it_has_given_its_keys_back() {
    let body = "apex.command('On', '', () => apex.bind({ everywhere: true }, { F5: 'Off' }));
        apex.command('Off', '', () => apex.bind({ everywhere: true }, {}));";
    let start = "commands = { On = '', Off = '' }, idle-seconds = 1";
    let author = sleeper(start, "", body);
    author.exec("On").unwrap();
    #[expect(clippy::disallowed_methods, reason = "no event says it is awake")]
    std::thread::sleep(Duration::from_secs(2));
    assert_ne!(author.home.tool("t").unwrap()["asleep"], true);
    author.exec("Off").unwrap();
    wait_asleep(&author.home);
}

#[test]
fn a_tool_gets_the_event_that_wakes_it() {
    for (start, event) in [
        ("languages = ['Rust']", "open"),
        ("buffers = ['*/b.*']", "open"),
        ("events = ['edit']", "edit"),
        ("events = ['save']", "save"),
    ] {
        let body = format!("apex.on('{event}', (buffer) => console.log(buffer.name));");
        let author = sleeper(start, "", &body);
        let home = &author.home;
        home.ok(&["open", text(&home.file("b.rs", b"x"))]);
        for command in ["Edit ,d", "Put"] {
            home.ok(&["window", "-w", &home.window_id("b.rs"), "exec", command]);
        }
        let log = author.wait_log("b.rs");
        assert_eq!(log.matches("b.rs").count(), 1, "{start}: {log}");
    }
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs /proc")]
fn a_sleeping_tool_loads_no_code_and_wakes_as_the_version_that_was_granted() {
    let body = "apex.command('Say', '', (call) => call.print('granted'));";
    let author = sleeper("commands = { Say = '' }", "", body);
    let home = &author.home;
    home.ok(&["daemon", "stop"]);
    let daemon = home.daemon();
    home.window_id("a.txt");
    wait_asleep(home);
    let maps = || fs::read_to_string(format!("/proc/{}/maps", daemon.pid())).unwrap();
    assert!(!maps().contains(".image"));
    author.write(&body.replace("granted", "other"));
    author.wait_note("its file has changed");
    assert_eq!(author.exec("Say").unwrap().trim(), "granted");
    assert!(maps().contains(".image"));
}

#[test]
fn a_tool_that_fails_to_wake_says_why() {
    let author = sleeper("commands = { Missing = '' }", "Alt-J = 'Missing'", "");
    author.wait_command("Missing");
    let mut ui = Pty::apex(&author.home, &[text(&author.home.files().join("a.txt"))]);
    ui.wait_for("a.txt");
    ui.keys("\x1bj");
    ui.wait_for("it has no command Missing");
    assert_eq!(state(&author.wait_note("start.commands")), "failed");
}

#[test]
fn a_tool_that_only_commands_wake_cannot_start_with_vim_keys() {
    let body = "apex.command('Say', '', () => {}); apex.bind({ vim: 'normal' }, { 'g s': 'Say' });";
    let author = sleeper("commands = { Say = '' }", "Alt-J = 'Say'", body);
    author.wait_command("Say");
    let mut ui = Pty::apex(&author.home, &[text(&author.home.files().join("a.txt"))]);
    ui.wait_for("a.txt");
    ui.keys("\x1bj");
    assert_eq!(state(&author.wait_note("has no vim keys")), "failed");
}

#[test]
fn tools_are_compiled_ahead_or_with_a_notice() {
    let home = Home::with_empty_cache();
    home.install("watch");
    fs::write(home.plugins().join("bad.js"), "").unwrap();
    let compile = || {
        let mut command = home.program(
            &program("apexd"),
            &["--plugins", text(&home.plugins()), "compile"],
        );
        Ended::new(command.output().unwrap())
    };
    let first = compile();
    assert_eq!((first.code, &*first.text()), (Some(1), "Compiling watch\n"));
    assert_has(&first.stderr, &["cannot compile", "bad.js"]);
    assert_eq!(compile().text(), "");

    home.ok(&["new", "main"]);
    let mut peer = Peer::follow(&home);
    let has_notice = |peer: &Peer| {
        let mut notices = peer.state().meta().notices.values();
        notices.any(|it| it.text == "compiling tools for their first use: syntax")
    };
    home.install("syntax");
    peer.wait(|peer| has_notice(peer).then_some(()));
    fs::remove_file(home.plugins().join("syntax.wasm")).unwrap();
    peer.wait(|peer| (!has_notice(peer)).then_some(()));
}

#[test]
fn a_click_in_the_gutter_wakes_a_tool_and_so_does_what_it_has_stored() {
    let start = "commands = { Mark = '' }, stored = 'mark', \
        gutter = { command = 'Mark', buffers = ['*.c'] }";
    let body = "apex.command('Mark', '', (call) => {
            apex.projectStorage(call.buffer.name.replace('/b.c', '')).set('marks', 1);
            call.print('marked');
        });
        apex.on('open', (buffer) => console.log(buffer.name));";
    let author = sleeper(start, "", body);
    let home = &author.home;
    author.wait_command("Mark");
    fs::create_dir(home.files().join("a")).unwrap();
    let file = home.file("a/b.c", b"int x;\n");
    let mut ui = Pty::apex(home, &[text(&file)]);
    let (x, y) = ui.wait_for("int x;");
    ui.click(Button::B1, (x - 2, y));
    ui.wait_for("marked");
    home.ok(&["window", "-w", &home.window_id("b.c"), "exec", "Del"]);
    ui.kill();
    home.ok(&["daemon", "stop"]);
    home.ok(&["open", "a.txt"]);
    wait_asleep(home);
    home.ok(&["open", text(&file)]);
    author.wait_log("b.c");
}

#[test]
fn a_users_command_comes_before_a_bundled_one_that_starts_later() {
    let body = "apex.command('Tree', '', (call) => call.print('mine'));";
    let author = sleeper("commands = { Tree = '' }", "", body);
    let home = &author.home;
    home.add_tool("tree");
    assert_eq!(author.exec("Tree").unwrap().trim(), "mine");
    fs::remove_file(&author.script).unwrap();
    Peer::follow(home).wait(|it| (it.state().meta().tool_of("Tree")? == "tree").then_some(()));
}

#[test]
fn a_users_tool_named_test_replaces_the_bundled_one() {
    let mut author = Author::new("");
    author.script.set_file_name("test.js");
    let home = &author.home;
    home.add_tool("test");
    author.write("apex.command('Test', '', (call) => call.print('mine'));");
    home.wait_tool("test", |tool| tool["id"] != "org.apex.test");
    home.ok(&["tool", "grant", "test"]);
    author.wait_command("Test");
    assert!(!home.ok(&["tools"]).contains("invalid"));
    let mut ui = Pty::apex(home, &["a.txt"]);
    ui.wait_for("a.txt");
    ui.keys("\x1bUtyped\x1bxtest 1 = 1 && expr 1200 + 34\r");
    for shown in ["mine", "typed", "1234"] {
        ui.wait_for(shown);
    }
    fs::remove_file(&author.script).unwrap();
    home.wait_tool("test", |tool| {
        tool["id"] == "org.apex.test" && state(tool) == "running"
    });
}
