//! The disk that the daemon keeps sessions on is full.

use std::fs;
use std::path::Path;

use apex_tests::harness::disk::Disk;
use apex_tests::harness::history::History;
use apex_tests::harness::home::{Daemon, Patience, tag_of, text};
use apex_tests::harness::{Home, Peer, Pty, skip};

use crate::e2e::{PUT, TO_END, screen, wait_end};

/// A user whose sessions are on a disk of their own. Where this user may not mount one, the daemon
/// may not write long files.
struct Narrow {
    // In this order: it is mounted below the home.
    disk: Option<Disk>,
    home: Home,
}

impl Narrow {
    fn new() -> Self {
        let home = Home::new();
        let disk = Disk::mount(&home.path().join("state"), "size=1m");
        Self { disk, home }
    }

    /// Sets how long files of a daemon may get.
    fn limit(daemon: &Daemon, len: Option<u64>) {
        let len = len.map_or("unlimited".into(), |len| len.to_string());
        #[expect(clippy::disallowed_methods, reason = "it needs no home")]
        let mut command = std::process::Command::new("prlimit");
        command.args([format!("--pid={}", daemon.pid()), format!("--fsize={len}:")]);
        assert!(command.status().unwrap().success());
    }

    /// From now on there is no room.
    fn fill(&self, daemon: &Daemon) {
        match &self.disk {
            Some(disk) => disk.fill(),
            None => Self::limit(daemon, Some(0)),
        }
    }

    /// Starts a daemon while there is no room.
    fn daemon(&self) -> Daemon {
        match &self.disk {
            Some(_) => self.home.daemon(),
            // Room for a process id, which is in the runtime directory.
            None => Home::start(self.home.daemon_after("ulimit -S -f 1")),
        }
    }

    /// There is room again.
    fn free(&self, daemon: &Daemon) {
        match &self.disk {
            Some(disk) => disk.free(),
            None => Self::limit(daemon, None),
        }
    }

    /// Waits until something that was typed is in a file of its screen.
    #[track_caller]
    fn wait_spooled(&self) {
        let spool = self.home.path().join("state/apex/spool");
        let patience = Patience::new();
        let is_empty = |file: fs::DirEntry| file.metadata().unwrap().len() == 0;
        while fs::read_dir(&spool)
            .unwrap()
            .all(|file| is_empty(file.unwrap()))
        {
            patience.check(|| format!("nothing is in {}", spool.display()));
        }
    }
}

/// Returns how often the user was told something.
fn told_count(peer: &Peer, words: &str) -> usize {
    let notices = peer.state().meta().notices.values();
    notices.filter(|notice| notice.text.contains(words)).count()
}

const NOT_KEPT: &str = "edits are not journaled";
const KEPT_AGAIN: &str = "edits are journaled again";

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs tmpfs or prlimit")]
fn on_a_full_disk_typing_goes_on_and_all_of_it_is_kept_once_there_is_room() {
    let narrow = Narrow::new();
    let home = &narrow.home;
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    let mut pty = Pty::apex_of(home, &[text(&path)], |command| {
        // It cannot start one by itself.
        command.env("APEXD", home.path().join("none"));
    });
    pty.wait_tag(&tag_of(&path));
    let mut peer = Peer::follow(home);
    home.wait_kept();
    narrow.fill(&daemon);
    // More than the last page of any file has room for.
    let mut typed = "typed without room\r".repeat(500).replace('\r', "\n");
    pty.keys(TO_END);
    pty.keys(&typed.replace('\n', "\r"));
    wait_end(&mut peer, &path, &typed);
    peer.wait(|peer| (told_count(peer, NOT_KEPT) > 0).then_some(()));
    if narrow.disk.is_some() {
        assert!(told_count(&peer, "the disk is full") > 0);
        // The screen shows the latest notice, which can be the history's.
        pty.wait_for("disk is full");
    }
    let window = home.window_id("a.txt");
    for arguments in [
        &["window", "-w", &window, "exec", "Snarf"][..],
        &["window", "-w", &window, "exec", "--wait", "echo output"],
        &["notify", "x"],
        &["--wait", "a.txt"],
    ] {
        let failed = home.run(arguments);
        assert_eq!(failed.code, Some(1));
        assert!(failed.stderr.contains(NOT_KEPT), "{}", failed.stderr);
    }
    // What nobody could keep is with the screen when the daemon is killed.
    drop(daemon);
    pty.wait_for("offline, trying again");
    pty.keys("and without a daemon");
    typed.push_str("and without a daemon");
    let daemon = narrow.daemon();
    let refused = home.run(&["notify", "x"]);
    assert_ne!(refused.code, Some(0));
    assert!(refused.stderr.contains(NOT_KEPT), "{}", refused.stderr);
    pty.keys(", still");
    typed.push_str(", still");
    pty.wait_for(", still");
    narrow.free(&daemon);
    pty.wait_gone("offline");
    let mut peer = Peer::follow(home);
    peer.wait_buffer(&path, |buffer| *buffer.text() == typed.as_str().into());
    peer.wait(|peer| (told_count(peer, KEPT_AGAIN) > 0).then_some(()));
    assert_eq!(
        (told_count(&peer, NOT_KEPT), told_count(&peer, KEPT_AGAIN)),
        (1, 1)
    );
    home.wait_kept();
    drop(daemon);
    pty.wait_for("offline, trying again");
    pty.keys("last words");
    narrow.wait_spooled();
    pty.kill();

    let _daemon = home.daemon();
    assert_eq!(home.ok(&["cat", text(&path)]), typed);
    let next = Pty::apex(home, &[]);
    next.wait_for("last words");
    wait_end(&mut Peer::follow(home), &path, ", stilllast words");
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs tmpfs or prlimit")]
fn what_a_full_disk_did_not_take_is_elsewhere_when_the_daemon_is_told_to_end() {
    let narrow = Narrow::new();
    let Some(disk) = &narrow.disk else {
        // What keeps a daemon from writing long files does so on every disk.
        return skip("needs permission to mount a tmpfs");
    };
    let home = &narrow.home;
    let path = home.file("a.txt", b"");
    let daemon = home.daemon();
    let mut pty = Pty::apex(home, &[text(&path)]);
    pty.wait_tag(&tag_of(&path));
    let mut peer = Peer::follow(home);
    home.wait_kept();
    disk.fill();
    let typed = "typed without room\n".repeat(500);
    pty.keys(TO_END);
    pty.keys(&typed.replace('\n', "\r"));
    wait_end(&mut peer, &path, &typed);
    pty.kill();
    home.ok(&["daemon", "stop"]);
    drop(daemon);

    let rescued = home.runtime().join("rescued");
    let dir = fs::read_dir(&rescued).unwrap().next().unwrap();
    let dir = dir.unwrap().path();
    let files: Vec<_> = fs::read_dir(&dir).unwrap().collect();
    let [Ok(file)] = files.as_slice() else {
        panic!("{files:?}");
    };
    assert_eq!(fs::read_to_string(file.path()).unwrap(), typed);
    disk.free();
    let _daemon = home.daemon();
    let mut peer = Peer::follow(home);
    peer.wait(|peer| (told_count(peer, text(&dir)) == 1).then_some(()));
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs tmpfs or prlimit")]
fn on_a_full_disk_two_uis_take_turns_to_type_and_save() {
    let narrow = Narrow::new();
    let Some(disk) = &narrow.disk else {
        return skip("needs to mount a disk");
    };
    let home = &narrow.home;
    let path = home.file("a.txt", b"");
    let _daemon = home.daemon();
    let mut uis = [(); 2].map(|()| {
        let pty = Pty::apex(home, &[text(&path)]);
        pty.wait_tag(&tag_of(&path));
        pty
    });
    let mut peer = Peer::follow(home);
    home.wait_kept();
    disk.fill();
    let mut typed = "typed without room\n".repeat(500);
    uis[0].keys(&typed.replace('\n', "\r"));
    wait_end(&mut peer, &path, &typed);
    for turn in 1..7 {
        let pty = &mut uis[turn % 2];
        let word = format!("turn{turn} ");
        pty.keys(&format!("{TO_END}{word}{PUT}"));
        typed += &word;
        let patience = Patience::new();
        while fs::read_to_string(&path).unwrap() != typed {
            patience.check(|| format!("turn {turn} is not saved:\n{}", pty.text()));
        }
        uis[1 - turn % 2].wait_for(word.trim_end());
    }
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs tmpfs or prlimit")]
fn on_a_full_disk_a_ui_that_exits_writes_its_unsent_text_to_a_rescue_file() {
    let narrow = Narrow::new();
    let Some(disk) = &narrow.disk else {
        return skip("needs to mount a disk");
    };
    let home = &narrow.home;
    let path = home.file("a.txt", b"");
    let elsewhere = home.path().join("elsewhere");
    fs::create_dir(&elsewhere).unwrap();
    let daemon = home.daemon();
    let mut pty = Pty::apex_of(home, &[text(&path)], |command| {
        command.env("APEXD", home.path().join("none"));
        command.env("TMPDIR", &elsewhere);
    });
    pty.wait_tag(&tag_of(&path));
    home.wait_kept();
    disk.fill();
    drop(daemon);
    pty.wait_for("offline, trying again");
    let typed = "typed without room\n".repeat(500) + "last words";
    pty.keys(&typed.replace('\n', "\r"));
    pty.wait_for("last words");
    pty.keys("\x11");
    pty.wait_for("Quit again");
    pty.keys("\x11");
    pty.end();

    let only = |dir: &Path| fs::read_dir(dir).unwrap().next().unwrap().unwrap().path();
    assert_eq!(fs::read_to_string(only(&only(&elsewhere))).unwrap(), typed);
}

#[test]
#[cfg_attr(target_os = "macos", ignore = "needs tmpfs or prlimit")]
fn on_a_full_disk_saving_goes_on_and_its_version_is_stored_once_there_is_room() {
    let narrow = Narrow::new();
    let Some(disk) = &narrow.disk else {
        return skip("needs to mount a disk");
    };
    let home = &narrow.home;
    let _daemon = home.daemon();
    let path = home.file("a.txt", b"one");
    let mut pty = screen(home, &path);
    let mut peer = Peer::follow(home);
    let mut history = History::connect(home);
    peer.wait_buffer(&path, |it| it.saved().is_some());
    assert_eq!(history.texts("a.txt"), ["one"]);
    disk.fill();
    pty.keys(&format!("x{PUT}"));
    peer.wait(|peer| (told_count(peer, "cannot store versions") > 0).then_some(()));
    peer.wait_buffer(&path, |it| !it.is_modified());
    assert_eq!(fs::read(&path).unwrap(), b"xone");
    assert_eq!(history.texts("a.txt"), ["one"]);
    disk.free();
    assert_eq!(history.texts("a.txt"), ["one", "xone"]);
    peer.wait(|peer| (told_count(peer, "cannot store versions") == 0).then_some(()));
}
