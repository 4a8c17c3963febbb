//! A plain program as a command, a formatter and a checker.

use std::fs;

use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Pty};

use super::{add_changed, assert_has, exec};
use crate::tools::hostile::probe::{Probe, session};

fn session_with_program() -> Home {
    let home = session();
    home.add_tool("plain");
    home
}

#[test]
fn a_command_replaces_the_selection_or_the_text_and_is_one_undo_step() {
    let home = session_with_program();
    exec(&home, "a.txt", "Plain upper");
    assert_eq!(home.ok(&["cat", "a.txt"]), "ONE\nTWO\n");
    exec(&home, "a.txt", "Undo");

    home.ok(&["window", "-w", &home.window_id("a.txt"), "select", "2"]);
    let mut ui = Pty::apex(&home, &[]);
    ui.wait_for("two");
    ui.keys("\x0b");
    ui.wait_for("Shout");
    ui.keys("N");
    ui.wait_for("TWO");
    ui.wait_for("one");
}

#[test]
fn names_and_arguments_reach_it_as_text() {
    let home = session_with_program();
    home.file("-$& x.txt", b"");
    home.ok(&["open", "./-$& x.txt"]);
    let printed = exec(&home, "x.txt", "Words 'a b' $HOME >c --help");
    assert_eq!(
        printed,
        r#"["./-$& x.txt", "a b", "$HOME", ">c", "--help"]"#
    );
}

#[test]
fn whatever_goes_wrong_leaves_the_text() {
    let home = session_with_program();
    for (action, words) in [
        ("fail", "status 1: bad input"),
        ("crash", "plain/src/main.rs:"),
        ("nothing", "printed nothing"),
        ("binary", "not UTF-8"),
        ("flood", "more than 4 MiB"),
    ] {
        assert_has(&exec(&home, "a.txt", &format!("Plain {action}")), words);
    }

    exec(&home, "a.txt", "Edit ,");
    assert_has(&exec(&home, "a.txt", "Plain nothing"), "printed nothing");

    add_changed(
        &home,
        "plain",
        "timeout-seconds = 60",
        "timeout-seconds = 1",
    );
    assert_has(&exec(&home, "a.txt", "Plain hang"), "did not finish in 1 s");
    assert_eq!(home.ok(&["cat", "a.txt"]), "one\ntwo\n");
}

#[test]
fn line_ends_and_a_byte_order_mark_stay() {
    let home = session_with_program();
    home.file("dos.txt", "\u{feff}a\r\nb\r\nc\r\n".as_bytes());
    home.ok(&["open", "dos.txt"]);
    for line in ["Plain reverse", "Edit 2,3", "Plain reverse", "Put"] {
        exec(&home, "dos.txt", line);
    }
    let saved = fs::read_to_string(home.files().join("dos.txt")).unwrap();
    assert_eq!(saved, "\u{feff}C\r\nA\r\nB\r\n");
}

#[test]
fn an_edit_during_a_run_stays_in_its_line() {
    let home = session();
    add_changed(
        &home,
        "plain",
        "[program]",
        "want = [{ cap = 'dir.write', scope = '.' }]\n[program]",
    );
    std::thread::scope(|scope| {
        let run = scope.spawn(|| exec(&home, "a.txt", "Plain wait"));
        let patience = Patience::new();
        while !home.files().join("started").exists() {
            patience.check(|| "the program has not started".into());
        }
        exec(&home, "a.txt", "Edit /two/a/ more/");
        home.file("go", b"");
        assert_has(&run.join().unwrap(), "edited while it ran");
    });
    assert_eq!(home.ok(&["cat", "a.txt"]), "one\ntwo more\n");
}

#[test]
fn a_save_that_cannot_be_formatted_is_written_and_says_so() {
    let home = session();
    add_changed(&home, "plain", r#"format = ["upper"]"#, "format = ['fail']");
    assert_has(&exec(&home, "a.txt", "Format"), "bad input");
    exec(&home, "a.txt", "Edit 1d");
    exec(&home, "a.txt", "Put");

    assert_eq!(fs::read(home.files().join("a.txt")).unwrap(), b"two\n");
    Peer::follow(&home).wait(|peer| {
        let mut notices = peer.state().meta().notices.values();
        notices
            .find(|notice| notice.text.contains("a.txt is saved without formatting"))
            .map(drop)
    });
}

#[test]
fn it_formats_only_its_files_and_on_save_only_with_the_permission() {
    let home = session();
    home.install("plain");
    home.ok(&["tool", "grant", "--needed", "plain"]);
    home.file("b.md", b"other\n");
    home.ok(&["open", "b.md"]);
    assert_has(&exec(&home, "b.md", "Plain upper"), "works only on *.txt");
    assert_has(&exec(&home, "b.md", "Format"), "only for other files");
    exec(&home, "a.txt", "Format");

    let save = |line: &str| {
        exec(&home, "a.txt", &format!("Edit $a/{line}\\n/"));
        exec(&home, "a.txt", "Put");
        fs::read_to_string(home.files().join("a.txt")).unwrap()
    };
    assert_eq!(save("three"), "ONE\nTWO\nthree\n");
    home.ok(&["tool", "grant", "plain"]);
    assert_eq!(save("four"), "ONE\nTWO\nTHREE\nFOUR\n");
}

#[test]
fn a_pattern_for_files_does_not_match_their_directory() {
    let home = session();
    add_changed(&home, "plain", r#""*.txt""#, "'test_*', 'test_data/*.sql'");
    fs::create_dir(home.files().join("test_data")).unwrap();
    for name in ["test_a", "test_data/b", "test_data/c.sql"] {
        home.file(name, b"one\n");
        home.ok(&["open", name]);
    }

    assert_has(&exec(&home, "test_a", "Words"), "test_a");
    assert_has(&exec(&home, "test_data/b", "Words"), "works only on test_*");
    assert_has(&exec(&home, "test_data/c.sql", "Words"), "c.sql");
}

#[test]
fn its_messages_become_diagnostics_that_follow_the_unsaved_text() {
    let home = session_with_program();
    let wants = "{ cap = 'diagnostics.read', scope = 'buffer:*' }, \
                 { cap = 'shard.follow', scope = 'buffer:*' }";
    let probe = Probe::start(&home, "Probe", wants);
    let list = "const all = await apex.diagnostics();
        return `[${all.map((one) => [one.start, one.end, one.severity, one.message])}]`";

    for (text, expected) in [
        (r"a\n😀 teh end", "[4,7,warning,a typo]"),
        ("crash", "not checked: it exited with status 134"),
        ("the end", "[]"),
    ] {
        exec(&home, "a.txt", &format!("Edit ,c/{text}/"));
        let patience = Patience::new();
        while !probe.eval(list).contains(expected) {
            patience.check(|| probe.eval(list));
        }
    }
}

#[test]
fn a_checker_may_name_its_file_by_the_absolute_path() {
    let home = session();
    let path = home.files().join("a.txt");
    home.install("plain");
    let manifest = format!(
        "id = 'a.b'\nversion = '1'\nsummary = 'A test.'\n\
         want = [{{ cap = 'dir.read', scope = '.' }}]\n\
         [program]\nfiles = ['*.txt']\ncheck = ['check', {path:?}]"
    );
    fs::write(home.plugins().join("plain.toml"), manifest).unwrap();
    home.ok(&["tool", "grant", "plain"]);
    let wants = "{ cap = 'diagnostics.read', scope = 'buffer:*' }, \
                 { cap = 'shard.follow', scope = 'buffer:*' }";
    let probe = Probe::start(&home, "Probe", wants);

    exec(&home, "a.txt", "Edit ,c/teh/");
    let list = "return `[${(await apex.diagnostics()).map((one) => one.message)}]`";
    let patience = Patience::new();
    while !probe.eval(list).contains("[a typo]") {
        patience.check(|| probe.eval(list));
    }
}
