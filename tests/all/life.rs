//! The life of the daemon: who starts it, what cleaners take from it, what it says of itself.

use std::fs;
use std::io::Read;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{UnixDatagram, UnixListener, UnixStream};

use apex_tests::harness::home::{Patience, program, text};
use apex_tests::harness::{Ended, Home};

/// Length at which the file of what the daemon says is put aside, in bytes.
const LOG_LEN_MAX: usize = 1 << 20;

/// Waits until the daemon has said something.
#[track_caller]
fn wait_logged(home: &Home, words: &str) {
    let patience = Patience::new();
    while !home.ok(&["daemon", "logs"]).contains(words) {
        patience.check(|| format!("{words} is not in\n{}", home.log()));
    }
}

#[test]
fn a_socket_that_is_handed_over_is_served_and_stays_for_the_next_daemon() {
    let home = Home::new();
    let manager = UnixDatagram::bind(home.path().join("manager")).unwrap();
    let socket = UnixListener::bind(home.socket()).unwrap();
    let mut command = home.daemon_on(socket.try_clone().unwrap());
    command.env("NOTIFY_SOCKET", home.path().join("manager"));
    let daemon = Home::start(command);
    let mut said = [0; 100];
    let len = manager.recv(&mut said).unwrap();
    assert_eq!(&said[..len], b"READY=1");
    home.ok(&["new", "one"]);
    assert_eq!(home.json(&["status", "--json"])["process"], daemon.pid());
    home.ok(&["daemon", "stop"]);
    assert!(daemon.wait());
    assert!(home.socket().exists(), "it is the manager's");
    // Who connects now waits until the manager has started another one.
    let mut early = UnixStream::connect(home.socket()).unwrap();
    let _daemon = Home::start(home.daemon_on(socket));
    early.read_exact(&mut [0]).unwrap();
    assert!(home.ok(&["ls"]).starts_with("one  "));
}

#[test]
fn the_place_of_a_daemon_with_a_managers_socket_is_taken_by_the_next_one_of_that_manager() {
    let home = Home::new();
    let socket = UnixListener::bind(home.socket()).unwrap();
    let old = Home::start(home.daemon_on(socket.try_clone().unwrap()));
    home.ok(&["new", "one"]);
    let mut by_hand = home.program(&program("apexd"), &["--no-tools", "--replace"]);
    let refused = Ended::new(by_hand.output().unwrap());
    assert_eq!(refused.code, Some(1));
    let words = format!("(process {}) is run by a service manager", old.pid());
    assert!(refused.stderr.contains(&words), "{}", refused.stderr);
    assert!(refused.stderr.contains("systemctl --user restart apexd"));
    let mut next = home.daemon_on(socket);
    next.arg("--replace");
    let new = Home::start(next);
    assert!(old.wait(), "it ends well");
    assert_eq!(home.json(&["status", "--json"])["process"], new.pid());
    assert!(home.ok(&["ls"]).starts_with("one  "));
}

#[test]
fn what_is_handed_over_and_no_listening_socket_is_refused_in_words() {
    let home = Home::new();
    let datagrams = UnixDatagram::bind(home.socket()).unwrap();
    let ended = Ended::new(home.daemon_on(datagrams).output().unwrap());
    assert_eq!(ended.code, Some(1));
    let words = format!("one stream socket listening at {}", text(&home.socket()));
    assert!(ended.stderr.contains(&words), "{}", ended.stderr);
}

#[test]
fn a_runtime_directory_that_was_removed_is_made_again_with_all_in_it() {
    let home = Home::new();
    let daemon = home.daemon();
    home.ok(&["new", "one"]);
    // In one step: what is removed file by file is made again meanwhile.
    fs::rename(home.runtime(), home.path().join("removed")).unwrap();
    let patience = Patience::new();
    while home.run(&["ls"]).code != Some(0) {
        patience.check(|| "the socket does not come back".into());
    }
    let status = home.json(&["status", "--json"]);
    assert_eq!(status["process"], daemon.pid());
    assert_eq!(status["sessions"][0]["label"], "one");
    wait_logged(&home, "was removed and has been recreated");
}

#[test]
fn what_the_daemon_says_is_short_private_and_has_no_text_of_the_user() {
    let home = Home::new();
    let log = home.runtime().join("apexd.log");
    let _daemon = home.daemon_of(|command| {
        fs::write(&log, " ".repeat(LOG_LEN_MAX)).unwrap();
        fs::set_permissions(&log, fs::Permissions::from_mode(0o644)).unwrap();
        command.env("APEX_LOG", "trace");
    });
    home.file("a", b"a secret of the user\n");
    home.ok(&["open", "a"]);
    home.ok(&["notify", "a secret too"]);
    home.ok(&["--session", "other", "new", "other"]);
    wait_logged(&home, "session=\"other\"");
    let older = home.runtime().join("apexd.log.old");
    assert_eq!(fs::metadata(&older).unwrap().len(), LOG_LEN_MAX as u64);
    for file in [&log, &older] {
        let mode = fs::metadata(file).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600, "{}", file.display());
    }
    let said = home.log();
    assert!(said.contains("apexd.sock"), "{said}");
    assert!(!said.contains("secret"), "{said}");
}

#[test]
fn a_level_that_does_not_exist_is_refused_with_those_that_do() {
    let home = Home::new();
    let ended = Ended::new(
        home.command(&["new", "a"])
            .env("APEX_LOG", "loud")
            .output()
            .unwrap(),
    );
    assert_eq!(ended.code, Some(5));
    assert!(ended.stderr.contains("loud"), "{}", ended.stderr);
    assert!(ended.stderr.contains("debug"), "{}", ended.stderr);
}

#[test]
fn status_tells_of_sessions_who_is_in_them_and_how_fast_they_are_kept() {
    let home = Home::new();
    let missing = home.run(&["status"]);
    assert_eq!(missing.code, Some(5));
    assert!(
        missing.stderr.contains("no daemon is running"),
        "{}",
        missing.stderr
    );
    home.file("a", b"one\n");
    home.ok(&["open", "a"]);
    let mut follower = home.command(&["log", "meta", "--follow"]).spawn().unwrap();
    let patience = Patience::new();
    let session = loop {
        let status = home.json(&["status", "--json"]);
        let session = &status["sessions"][0];
        let attachments = session["attachments"].as_array().unwrap();
        let is_there = attachments
            .iter()
            .any(|one| one["queue_len_max"].as_u64() > Some(0));
        if is_there && session["synced"]["count"].as_u64() > Some(0) {
            break session.clone();
        }
        patience.check(|| format!("{status:#}"));
    };
    follower.kill().unwrap();
    follower.wait().unwrap();
    assert!(session["journal_len"].as_u64() > Some(0), "{session:#}");
    for kept in ["written", "synced"] {
        let (half, most) = (&session[kept]["p50_us"], &session[kept]["p99_us"]);
        assert!(
            half.as_u64() > Some(0) && half.as_u64() <= most.as_u64(),
            "{session:#}"
        );
    }
    assert!(home.ok(&["status"]).contains("\nmain     0 "));
}
