//! Damaged or removed state is reported and salvaged, and closed files free their space.

use apex_core::replica::buffers;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use apex_core::model::entry::AttachmentKind;
use apex_core::model::proposal::Change;
use apex_core::protocol::Takeover;
use apex_tests::harness::home::{Daemon, Patience, text};
use apex_tests::harness::{Home, Peer, Pty, of_run};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use super::{TO_END, execute, open, screen, wait_end, wait_window};

/// Alt-! as a terminal sends it.
const NOTICES: &str = "\x1b!";
/// Seeds of the property test in a normal and in a long run.
const SEED_COUNTS: (usize, usize) = (60, 3000);

/// A session with unsaved text in one file.
struct Scene {
    daemon: Option<Daemon>,
    home: Home,
    path: PathBuf,
    typed: String,
}

impl Scene {
    fn new() -> Self {
        let home = Home::new();
        let path = home.file("a.txt", b"");
        let mut scene = Self {
            daemon: None,
            home,
            path,
            typed: String::new(),
        };
        scene.start();
        scene.type_words(&["one ", "two ", "three ", "four "]);
        scene
    }

    /// Types each word as a separate journal item.
    fn type_words(&mut self, words: &[&str]) {
        let mut ui = Peer::join(&self.home, AttachmentKind::Ui, Takeover::Steal);
        let (_, view) = open(&mut ui, text(&self.path));
        for word in words {
            let node = ui.client().node_mut().unwrap();
            let group = node.new_group();
            buffers::type_text(node, view, word, group).unwrap();
            ui.flush();
            ui.wait(|ui| (ui.unkept_count() == 0).then_some(()));
            self.typed.push_str(word);
        }
        self.home.wait_kept();
    }

    fn start(&mut self) {
        self.daemon = Some(self.home.daemon_of(|command| {
            command.arg("--no-tools");
        }));
    }

    fn stop(&mut self) {
        self.home.ok(&["daemon", "stop"]);
        assert!(self.daemon.take().unwrap().wait());
    }

    fn kill(&mut self) {
        self.daemon = None;
    }

    fn state(&self, name: &str) -> PathBuf {
        self.home.path().join("state/apex").join(name)
    }

    /// Removes the state directory in one step, because a daemon starts to rewrite it at once.
    fn remove_state(&self) {
        let removed = self.home.path().join("removed");
        fs::rename(self.state(""), &removed).unwrap();
        fs::remove_dir_all(removed).unwrap();
    }

    fn newest(&self, extension: &str) -> Option<PathBuf> {
        let mut paths = files(&self.state("sessions")).into_keys();
        paths.rfind(|path| path.extension().is_some_and(|found| found == extension))
    }

    /// Flips a bit in the journal item that holds `word`.
    fn damage(&self, word: &str) {
        for (path, mut bytes) in files(&self.state("sessions")) {
            let at = bytes
                .windows(word.len())
                .position(|part| part == word.as_bytes());
            if let Some(at) = at {
                bytes[at] ^= 1;
                return fs::write(path, bytes).unwrap();
            }
        }
        panic!("{word:?} is not in the journal");
    }

    fn text(&self) -> String {
        self.home.run(&["cat", text(&self.path)]).text()
    }

    fn warning(&self) -> String {
        self.home.run(&["ls"]).stderr
    }

    fn has_file(&self, dir: &str, contents: &[u8]) -> bool {
        files(&self.state(dir))
            .values()
            .any(|bytes| bytes == contents)
    }

    /// Starts a UI that cannot start a daemon.
    fn ui(&self, arguments: &[&str]) -> Pty {
        let pty = Pty::apex_of(&self.home, arguments, |command| {
            command.env("APEXD", self.home.path().join("none"));
        });
        wait_window(&pty, &self.path);
        pty
    }
}

/// Returns the files below a directory, which a daemon may be changing.
fn files(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        match fs::read(entry.path()) {
            Ok(bytes) => drop(found.insert(entry.path(), bytes)),
            Err(_) => found.extend(files(&entry.path())),
        }
    }
    found
}

#[test]
fn a_flip_or_cut_after_a_clean_stop_gives_the_whole_text_or_a_warning_and_the_files() {
    let mut scene = Scene::new();
    scene.stop();
    let first_run = (files(&scene.state("")), scene.typed.clone());
    scene.start();
    scene.type_words(&["five ", "six "]);
    scene.stop();
    let runs = [first_run, (files(&scene.state("")), scene.typed.clone())];
    let mut warning_count = 0;
    for seed in 0..of_run(SEED_COUNTS) {
        let mut random = StdRng::seed_from_u64(seed as u64);
        let (mut state, typed) = runs[seed % runs.len()].clone();
        let mut targets: Vec<_> = state.iter_mut().filter(|file| !file.1.is_empty()).collect();
        let (path, bytes) = targets.swap_remove(random.random_range(0..targets.len()));
        let at = random.random_range(0..bytes.len());
        if random.random() {
            bytes[at] ^= 1 << random.random_range(0..8);
        } else {
            bytes.truncate(at);
        }
        let case = format!("seed {seed}, byte {at} of {}", path.display());
        fs::remove_dir_all(scene.state("")).unwrap();
        for (path, bytes) in &state {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        scene.start();
        let found = scene.text();
        assert!(typed.starts_with(&found), "{case}: {found:?}");
        if found != typed {
            warning_count += 1;
            let warning = scene.warning();
            assert!(
                warning.contains("damaged journal") && !warning.contains("in full"),
                "{case}: {warning}"
            );
            // The file history stays with a session that could be restored.
            state.retain(|path, _| !(path.ends_with("history.sqlite") && path.exists()));
            assert!(
                state
                    .values()
                    .all(|bytes| scene.has_file("quarantine", bytes)),
                "{case}"
            );
        }
        scene.kill();
    }
    assert!(warning_count > 0);
}

#[test]
fn damage_is_reported_everywhere_until_the_quarantined_files_are_removed() {
    let mut scene = Scene::new();
    scene.home.ok(&["new", "other"]);
    scene.stop();
    scene.damage("three ");
    for _ in 0..3 {
        scene.start();
        assert_eq!(scene.text(), "one two ");
        scene.stop();
    }
    scene.start();
    let warning = scene.warning();
    assert_eq!(warning.lines().count(), 1, "{warning}");
    for part in [
        "main lost its latest changes",
        text(&scene.path),
        "quarantine",
    ] {
        assert!(warning.contains(part), "{warning}");
    }
    assert_eq!(scene.home.run(&["status"]).stderr, warning);
    assert!(scene.has_file("quarantine", b"four "));
    for session in ["main", "other", "new"] {
        Pty::apex(&scene.home, &["--session", session]).wait_for("damaged journal");
    }
    fs::remove_dir_all(scene.state("quarantine")).unwrap();
    assert_eq!(scene.warning(), "");
    let peer = Peer::follow(&scene.home);
    let mut notices = peer.state().meta().notices.values();
    assert!(notices.all(|notice| !notice.text.contains("damaged")));
}

#[test]
fn a_salvaged_session_does_not_take_the_label_of_an_intact_one() {
    for (word, label) in [("four ", "renamed"), ("renamed", "main 2")] {
        let mut scene = Scene::new();
        scene.home.ok(&["rename", "main", "renamed"]);
        scene.home.ok(&["new", "main"]);
        scene.stop();
        scene.damage(word);
        scene.start();
        let found = scene
            .home
            .ok(&["--session", label, "cat", text(&scene.path)]);
        assert!(found.starts_with("one two three "), "{found}");
    }
}

#[test]
fn without_its_checkpoint_the_text_is_rebuilt_from_the_log() {
    let mut scene = Scene::new();
    scene.kill();
    fs::remove_file(scene.newest("checkpoint").unwrap()).unwrap();
    let log = fs::read(scene.newest("log").unwrap()).unwrap();
    scene.start();
    assert!(scene.warning().contains(".checkpoint is missing"));
    assert!(scene.has_file("quarantine", &log));
    assert!(scene.has_file("quarantine", scene.typed.as_bytes()));
}

#[test]
fn a_torn_tail_after_a_crash_is_not_reported() {
    let mut scene = Scene::new();
    scene.stop();
    scene.start();
    scene.type_words(&["five "]);
    scene.kill();
    let log = scene.newest("log").unwrap();
    let bytes = fs::read(&log).unwrap();
    fs::write(log, &bytes[..bytes.len() - 3]).unwrap();
    scene.start();
    assert_eq!(scene.text(), scene.typed);
    assert_eq!(scene.warning(), "");
}

#[test]
fn a_running_ui_puts_its_text_back_and_continues() {
    // Damage at the file's name loses the buffer itself.
    for word in ["two ", "a.txt"] {
        let mut scene = Scene::new();
        let mut pty = scene.ui(&[text(&scene.path)]);
        pty.keys(TO_END);
        pty.keys("online ");
        wait_end(&mut Peer::follow(&scene.home), &scene.path, "online ");
        scene.home.wait_kept();
        scene.kill();
        scene.damage(word);
        pty.wait_for("offline");
        pty.keys("unsent ");
        pty.wait_for("unsent");
        scene.start();
        let mut peer = Peer::follow(&scene.home);
        wait_end(&mut peer, &scene.path, "unsent ");
        pty.keys("after");
        wait_end(&mut peer, &scene.path, "after");
        assert_eq!(scene.text(), "one two three four online unsent after");
    }
}

#[test]
fn a_ui_does_not_overwrite_edits_made_after_the_salvage() {
    let mut scene = Scene::new();
    let pty = scene.ui(&[]);
    pty.signal(rustix::process::Signal::STOP);
    scene.kill();
    scene.damage("two ");
    scene.start();
    scene.type_words(&["newer"]);
    pty.signal(rustix::process::Signal::CONT);
    let recovered = scene.home.files().join("+Recovered");
    wait_end(
        &mut Peer::follow(&scene.home),
        &recovered,
        "one two three four ",
    );
    assert_eq!(scene.text(), "one newer");
}

#[test]
fn a_ui_saves_its_buffers_if_the_session_is_lost_but_not_if_it_is_deleted() {
    for is_lost in [true, false] {
        let mut scene = Scene::new();
        let pty = scene.ui(&[]);
        if is_lost {
            scene.kill();
            fs::remove_dir_all(scene.state("sessions")).unwrap();
            scene.start();
        } else {
            scene.home.ok(&["kill", "main"]);
        }
        let (_, last) = pty.end();
        assert_eq!(last.contains("buffers were written to"), is_lost, "{last}");
        assert_eq!(scene.has_file("rescued", scene.typed.as_bytes()), is_lost);
    }
}

#[test]
fn a_removed_state_directory_is_rewritten_when_idle_before_a_reply_and_at_a_stop() {
    let mut scene = Scene::new();
    let ends: [fn(&mut Scene); 3] = [
        |scene| {
            let patience = Patience::new();
            while scene.newest("checkpoint").is_none() || !scene.state("sessions/lock").exists() {
                patience.check(|| "the journal was not rewritten".into());
            }
        },
        |scene| scene.type_words(&["five "]),
        Scene::stop,
    ];
    for end in ends {
        scene.home.wait_kept();
        scene.remove_state();
        end(&mut scene);
        scene.kill();
        scene.start();
        assert_eq!(scene.text(), scene.typed);
        assert_eq!(scene.warning(), "");
    }
}

#[test]
fn an_export_is_complete_even_if_the_journal_was_damaged_or_removed() {
    for is_removed in [false, true] {
        let scene = Scene::new();
        if is_removed {
            scene.remove_state();
        } else {
            scene.damage("two ");
        }
        scene.home.ok(&["export", "main"]);
        scene.home.ok(&["replay", "main.apex"]);
        scene.home.ok(&["import", "main.apex", "--name", "copy"]);
        let copy = scene
            .home
            .ok(&["--session", "copy", "cat", text(&scene.path)]);
        assert_eq!(copy, scene.typed);
    }
}

#[test]
fn replaying_a_truncated_journal_fails() {
    let mut scene = Scene::new();
    scene.stop();
    let log = scene.newest("log").unwrap();
    fs::write(&log, &fs::read(&log).unwrap()[..100]).unwrap();
    let ended = scene.home.run(&["replay", text(log.parent().unwrap())]);
    assert_eq!(ended.code, Some(1));
    assert!(ended.stderr.contains("truncated at byte 100"), "{ended:?}");
}

#[test]
fn closing_a_large_file_frees_its_space() {
    let mut scene = Scene::new();
    let large = "a line of a large file\n".repeat(200_000);
    let path = scene.home.file("large.txt", large.as_bytes());
    let mut pty = screen(&scene.home, &path);
    Peer::follow(&scene.home).wait_buffer(&path, |buffer| buffer.saved().is_some());
    scene.home.wait_kept();
    let used = || {
        files(&scene.state(""))
            .values()
            .map(Vec::len)
            .sum::<usize>()
    };
    assert!(used() > large.len());
    execute(&mut pty, &path, "Del");
    let patience = Patience::new();
    while used() > large.len() / 10 {
        patience.check(|| format!("{} bytes are still in use", used()));
    }
    pty.kill();
    scene.kill();
    scene.start();
    assert_eq!(scene.text(), scene.typed);
    assert_eq!(scene.warning(), "");
}

#[test]
fn recovered_text_counts_as_modified_but_is_not_written_by_putall() {
    let scene = Scene::new();
    let mut pty = scene.ui(&[]);
    let path = scene.home.files().join("+Recovered");
    let append = Change::Append {
        name: text(&path).into(),
        text: "precious".into(),
    };
    Peer::follow(&scene.home).propose(vec![append]).unwrap();
    assert!(scene.home.ok(&["ls"]).contains("+Recovered"));
    let window = scene.home.window_id("+Recovered");
    assert_ne!(
        scene.home.run(&["window", "-w", &window, "del"]).code,
        Some(0)
    );
    scene.home.ok(&["window", "-w", &window, "exec", "Putall"]);
    Peer::follow(&scene.home).wait_buffer(&scene.path, |buffer| !buffer.is_modified());
    execute(&mut pty, &path, "Del");
    pty.wait_for("Discard and close");
    assert_eq!(scene.home.ok(&["cat", text(&path)]), "precious");
    // The script has not seen the user's question.
    let del = scene.home.run(&["window", "-w", &window, "exec", "Del"]);
    assert_ne!(del.code, Some(0));
    pty.choose(2);
    pty.wait_gone("precious");
    assert!(!path.exists());
}

#[test]
fn a_damaged_spool_is_quarantined_and_its_readable_edits_are_recovered() {
    let home = super::released::home_with(&["state"]);
    let state = home.path().join("state/apex");
    let (path, mut bytes) = files(&state.join("spool")).pop_first().unwrap();
    let in_last_frame = bytes.len() - 30;
    bytes[in_last_frame] = 0;
    fs::write(path, &bytes).unwrap();
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for("typed offlin");
    pty.keys(NOTICES);
    pty.wait_for("damaged recovery file");
    assert!(home.run(&["ls"]).stderr.contains("damaged recovery file"));
    assert!(
        files(&state.join("quarantine"))
            .values()
            .any(|copy| *copy == bytes)
    );
}
