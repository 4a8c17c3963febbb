//! When the daemon takes versions of files, who may read them, and how they are erased.

mod random;

use apex_core::protocol::request::CommandRequest;
use apex_core::replica::buffers;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, symlink};
use std::path::Path;

use apex_core::ids::Shard;
use apex_core::model::entry::AttachmentKind;
use apex_core::model::role::Role;
use apex_core::protocol::exec::{Mode, Submission};
use apex_core::protocol::request::Request;
use apex_core::protocol::versions::{ProjectChanges, VersionRequest};
use apex_core::protocol::{ErrorCode, Takeover, payload};
use apex_core::text::Span;
use apex_tests::harness::history::{History, store_path};
use apex_tests::harness::home::{Daemon, Patience};
use apex_tests::harness::{Editor, Home, Peer, Pty};

use super::private::{SECRET, contains};
use super::{PUT, TO_END, UNDO, screen, text, wait_end};

/// Starts a session in which the file `a` is open.
fn start(contents: &[u8]) -> (Home, Daemon, History) {
    let home = Home::new();
    let daemon = home.daemon();
    home.file("a", contents);
    open(&home, "a");
    let history = History::connect(&home);
    (home, daemon, history)
}

fn open(home: &Home, name: &str) {
    home.ok(&["open", name]);
    // This waits for the end of the file.
    assert_eq!(home.run(&["cat", name]).code, Some(0));
}

fn exec(home: &Home, name: &str, commands: &[&str]) {
    let window = home.window_id(&format!("/{name}"));
    for command in commands {
        let ended = home.run(&["window", "-w", &window, "exec", command]);
        assert_eq!(ended.code, Some(0), "{command}: {}", ended.stderr);
    }
}

fn store(history: &mut History, path: &Path) -> Result<(), ErrorCode> {
    let request = VersionRequest::Store {
        path: text(path).into(),
        reason: "before discard".into(),
    };
    history.ask(request).map(drop).map_err(|error| error.code)
}

#[test]
fn text_is_kept_before_anything_discards_it() {
    let (home, _daemon, mut history) = start(b"0");
    let path = home.files().join("a");
    let mut ui = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    ui.keys(&format!("{TO_END}a{UNDO}b{PUT}"));
    peer.wait_buffer(&path, |it| {
        it.text().to_string() == "0b" && !it.is_modified()
    });
    ui.keys("c");
    wait_end(&mut peer, &path, "c");
    peer.edit(&path, Span::at(0), "t").unwrap();
    ui.wait_for("t0bc");
    // The last key and the closing reach the UI together.
    ui.keys("d\x1b[19~Delete\r");
    peer.wait(|peer| peer.buffer(&path).is_none().then_some(()));
    assert_eq!(
        history.texts("a"),
        ["0", "0a", "0b", "0bc", "t0bc", "t0bcd", "0b"]
    );
    let all = history.list("a");
    let authors = Vec::from_iter(all.iter().rev().map(|it| it.author.as_str()));
    assert_eq!(
        authors,
        ["disk", "user", "user", "user", "tool test", "user", "disk"]
    );
    assert_eq!(store_path(&home).metadata().unwrap().mode() & 0o777, 0o600);
}

#[test]
fn a_burst_of_a_tools_edits_is_not_stored_edit_by_edit() {
    let (home, _daemon, mut history) = start(b"0");
    let path = home.files().join("a");
    let mut tool = Peer::follow(&home);
    for _ in 0..10 {
        tool.edit(&path, Span::at(0), "t").unwrap();
    }

    // A busy machine can put a pause between two of them.
    let texts = history.texts("a");
    assert!(texts.len() < 6, "{texts:?}");
    assert_eq!(texts.last().unwrap(), "tttttttttt0");
}

#[test]
fn text_that_is_undone_beside_another_typist_is_kept() {
    let (home, _daemon, mut history) = start(b"one two");
    let path = home.files().join("a");
    let mut first = screen(&home, &path);
    let mut second = screen(&home, &path);
    first.keys("A");
    second.wait_for("Aone");
    second.keys(&format!("{TO_END}B"));
    first.wait_for("twoB");
    first.keys(&format!("{UNDO}C"));
    second.wait_for("Cone twoB");
    assert!(history.texts("a").contains(&"Aone twoB".into()));
}

#[test]
fn no_moment_has_the_text_of_a_buffer_that_was_closed_without_saving() {
    let (home, _daemon, mut history) = start(b"good");
    let path = home.files().join("a");
    Peer::follow(&home)
        .edit(&path, Span::at(0), "junk ")
        .unwrap();
    exec(&home, "a", &["Delete"]);
    home.file("a", b"later");
    open(&home, "a");

    assert_eq!(history.texts("a"), ["good", "junk good", "good", "later"]);
    let versions = history.list("a");
    assert_eq!(versions[1].time_ms, versions[2].time_ms);
}

#[test]
fn quitting_vim_without_saving_keeps_the_text() {
    let (home, _daemon, mut history) = start(b"one\n");
    let mut ui = Pty::apex(&home, &["--keys", "vim", "a"]);
    ui.wait_for("one");
    ui.keys("Ax\x1b[27u:q!\r");
    ui.end();
    assert_eq!(history.texts("a"), ["one\n", "onex\n", "one\n"]);
}

#[test]
fn text_that_is_discarded_offline_is_kept_after_reconnecting() {
    let (home, _daemon, mut history) = start(b"one");
    let path = home.files().join("a");
    let mut ui = Peer::join(&home, AttachmentKind::Ui, Takeover::Steal);
    let (buffer, view) = super::open(&mut ui, text(&path));
    ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
    ui.client().lose_connection();
    let node = ui.client().node_mut().unwrap();
    let group = node.new_group();
    buffers::type_text(node, view, "x", group).unwrap();
    node.delete_shard(Shard::Buffer(buffer)).unwrap();
    ui.rejoin(&home);
    ui.wait(|ui| ui.leader(Shard::Buffer(buffer)).is_none().then_some(()));
    assert_eq!(history.texts("a"), ["one", "xone", "one"]);
}

#[test]
fn a_forced_save_keeps_the_outside_change_in_its_encoding() {
    let (home, _daemon, mut history) = start(b"\xFF\xFEa\0\r\0\n\0");
    home.file("a", b"\xFF\xFEx\0");
    exec(&home, "a", &["Edit ,s/a/é/", "Put!"]);
    assert_eq!(
        history.texts("a"),
        ["\u{feff}a\r\n", "\u{feff}x", "\u{feff}é\r\n"]
    );
    let newest = history.list("a").remove(0);
    assert!(newest.saved && newest.current);
    assert_eq!(
        &*history.read("a", newest.id).bytes,
        b"\xFF\xFE\xE9\0\r\0\n\0"
    );
}

#[test]
fn versions_follow_the_tree_and_outlive_their_files() {
    let home = Home::new();
    fs::create_dir(home.files().join("src")).unwrap();
    home.file("src/closed", b"never opened");
    let path = home.file("src/a", b"one");
    home.commit_files();
    home.ok(&["trust"]);
    let mut editor = Editor::open(home, "tree", &path);
    let mut history = History::connect(&editor.home);
    editor.ui.keys(&format!("x{PUT}\x1bB\x1b[Hjr\x15lib\r"));
    let moved = editor.home.files().join("lib/a");
    Peer::follow(&editor.home).wait_buffer(&moved, |it| !it.is_modified());
    assert_eq!(history.texts("lib/a"), ["one", "xone"]);
    assert_eq!(history.list("src/a"), []);
    editor.ui.wait_for("lib •");
    editor.ui.keys("\x1b[Hjd");
    editor.ui.choose(1);
    let patience = Patience::new();
    while moved.exists() {
        patience.check(|| editor.ui.text());
    }
    assert_eq!(history.texts("lib/closed"), ["never opened"; 2]);
    assert!(history.list("lib/a")[0].deleted);
}

#[test]
fn a_project_lists_what_differs_from_a_mark() {
    let (home, _daemon, mut history) = start(b"one\n");
    for name in ["gone", "same"] {
        home.file(name, b"1\n2\n");
        open(&home, name);
    }
    let directory = || text(&home.files()).to_owned();
    history
        .ask(VersionRequest::Mark {
            directory: directory(),
            name: "m".into(),
        })
        .unwrap();
    exec(&home, "a", &["Edit ,s/one/two/"]);
    exec(&home, "same", &["Edit ,d", "Delete"]);
    fs::remove_file(home.files().join("gone")).unwrap();
    open(&home, "new");
    exec(&home, "new", &["Edit a/x/", "Put"]);
    for since in ["m", "1h"] {
        let answer = history.ask(VersionRequest::Changes {
            directory: directory(),
            since: since.into(),
        });
        let found: ProjectChanges = payload::decode(&answer.unwrap()).unwrap();
        let rows = found.files.iter().map(|it| {
            let name = &it.path[found.root.len()..];
            (name, it.before.is_some(), it.deleted, it.added, it.removed)
        });
        let expected = [
            ("/a", true, false, 1, 1),
            ("/gone", true, true, 0, 2),
            ("/new", false, false, 1, 0),
        ];
        assert_eq!(Vec::from_iter(rows), expected);
        assert_eq!(found.files[0].authors, ["user"]);
    }
}

#[test]
fn the_oldest_version_of_a_full_store_is_restored_before_the_present_text_pushes_it_out() {
    let (home, _daemon, mut history) = start(b"");
    home.ok(&["set", "history.size", "1MB"]);
    // Three of these fit when they are compressed, and four do not.
    let contents = |round: u32| {
        let line = |at| format!("{}\n", blake3::hash(format!("{round} {at}").as_bytes()));
        String::from_iter((0..7000).map(line))
    };
    let path = home.files().join("b");
    for round in 0..3 {
        fs::write(&path, contents(round)).unwrap();
        store(&mut history, &path).unwrap();
    }
    assert!(history.texts("b")[0] == contents(0));
    let oldest = history.list("b").pop().unwrap().id;
    fs::write(&path, contents(3)).unwrap();
    home.ok(&["history", "restore", "b", &oldest.to_string()]);
    assert!(home.run(&["cat", "b"]).text() == contents(0));
    assert!(history.list("b").iter().all(|it| it.id != oldest));
    assert!(history.texts("b").contains(&contents(3)));
}

#[test]
fn some_files_get_no_versions() {
    let (home, _daemon, mut history) = start(b"one");
    home.ok(&["set", "history.file-size", "1KB"]);
    home.ok(&["set", "history.exclude", "*.env"]);
    for directory in ["tmp", ".git", "pass.1"] {
        fs::create_dir(home.files().join(directory)).unwrap();
    }
    rustix::fs::chmod(home.files().join("tmp"), 0o1777.into()).unwrap();
    symlink("x.env", home.files().join("link")).unwrap();
    for name in ["large", "x.env", "link", "tmp/x", ".git/x", "pass.1/x"] {
        let path = home.file(name, &vec![b'x'; 1000 + usize::from(name == "large")]);
        home.ok(&["open", name]);
        assert_eq!(store(&mut history, &path), Err(ErrorCode::Denied), "{name}");
    }
    assert_eq!(
        store(&mut history, &home.files().join("none")),
        Err(ErrorCode::NotFound)
    );
    assert_eq!(history.forget(""), 1);
}

#[test]
fn a_temporary_file_that_a_program_waits_for_gets_no_versions() {
    let (home, _daemon, mut history) = start(b"");
    let secret = home.file("secrets.yaml", b"password");
    let mut ui = Pty::apex_of(&home, &["--wait", text(&secret)], |command| {
        command.env("TMPDIR", home.path());
    });
    ui.wait_for("password");
    ui.keys("#\x13\x11");
    assert_eq!(ui.end().0, 0);
    assert_eq!(fs::read(&secret).unwrap(), b"#password");
    assert_eq!(store(&mut history, &secret), Err(ErrorCode::Denied));
    fs::remove_file(&secret).unwrap();
    let listed = home.run(&["history", "list", text(&secret)]);
    assert!(
        listed.stderr.contains("temporary file"),
        "{}",
        listed.text()
    );
}

#[test]
fn nothing_from_the_time_when_history_was_off_appears_after_a_kill() {
    let (home, daemon, mut history) = start(b"one");
    home.ok(&["set", "history", "off"]);
    assert_eq!(
        store(&mut history, &home.files().join("a")),
        Err(ErrorCode::BadOp)
    );
    exec(
        &home,
        "a",
        &["Edit ,c/two/", "Put", "Edit ,c/three/", "Put"],
    );
    home.ok(&["set", "history", "on"]);
    exec(&home, "a", &["Edit ,c/four/", "Delete"]);
    drop(daemon);
    let _daemon = home.daemon();
    assert_eq!(
        History::connect(&home).texts("a"),
        ["one", "three", "four", "three"]
    );
}

#[test]
fn forgetting_erases_a_file_from_the_store_and_the_journal() {
    let (home, daemon, mut history) = start(SECRET.as_bytes());
    exec(&home, "a", &["Del"]);
    history.list("a");
    // A text this short is stored without compression.
    assert!(contains(&store_path(&home), SECRET));
    assert_eq!(history.forget("a"), 1);
    assert!(!contains(&home.path().join("state"), SECRET));
    drop(daemon);
    let _daemon = home.daemon();
    assert_eq!(History::connect(&home).list("a"), []);
}

#[test]
fn a_private_buffer_loses_its_versions_and_gets_none_after_closing() {
    let (home, _daemon, mut history) = start(SECRET.as_bytes());
    let path = home.files().join("a");
    history.list("a");
    let mut ui = screen(&home, &path);
    ui.keys("\x1b[19~Private\r\x1b[19~Del\r");
    Peer::follow(&home).wait(|peer| peer.buffer(&path).is_none().then_some(()));
    assert_eq!(store(&mut history, &path), Err(ErrorCode::Denied));
    assert!(!contains(&store_path(&home), SECRET));
    home.file("a", b"public");
    open(&home, "a");
    assert_eq!(history.texts("a"), ["public"]);
}

#[test]
fn history_is_not_exported_and_is_deleted_with_its_session() {
    let (home, _daemon, mut history) = start(b"");
    store(&mut history, &home.file("closed", SECRET.as_bytes())).unwrap();
    let export = home.path().join("export");
    home.ok(&["export", "main", text(&export)]);
    assert!(contains(&store_path(&home), SECRET) && !contains(&export, SECRET));
    home.ok(&["kill", "main"]);
    assert!(!contains(&home.path().join("state"), SECRET));
}

#[test]
fn agents_and_unhosted_tools_are_refused() {
    let (home, _daemon, _) = start(b"one");
    for role in [Role::Agent, Role::Tool] {
        let path = text(&home.files().join("a")).into();
        let answer = Peer::in_role(&home, role).ask(VersionRequest::List { path });
        assert_eq!(answer.unwrap_err().code, ErrorCode::Denied);
    }
    let mut agent = Peer::in_role(&home, Role::Agent);
    let (window, _) = agent.state().windows().next().unwrap();
    let command = Request::Command(CommandRequest::Run(Submission {
        window,
        text: "History".into(),
        mode: Mode::Wait,
    }));
    assert_eq!(agent.ask(command).unwrap_err().code, ErrorCode::Denied);
}

#[test]
fn a_damaged_store_is_reported_and_saving_continues() {
    let (home, daemon, mut history) = start(b"one");
    history.list("a");
    drop(daemon);
    fs::write(store_path(&home), "not a database").unwrap();
    let _daemon = home.daemon();
    exec(&home, "a", &["Edit ,c/two/", "Put"]);
    assert_eq!(History::connect(&home).texts("a"), ["one", "two"]);
    screen(&home, &home.files().join("a")).wait_for("the store was damaged");
    assert!(contains(&home.path().join("state"), "not a database"));
}
