//! The tree and the panel share one status, which is updated by changed path.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Editor, Home, Peer, Pty, of_run, skip};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};

use super::staging::set_identity;
use super::wait_sign;
use crate::e2e::PUT;

/// The file with the command line of each run of git.
const LOG: &str = "runs";
/// The end of the command line with which the tool `git` reads everything for the tree.
const SHARED_STATUS: &str = "--untracked-files=all --ignored=matching --";
const REPORTS_IN_VAIN: &str = "the portable layer takes a new file for a change to the repository";
const COMMAND_LINE: &str = "\x1b[19~";
const NAMES: [&str; 8] = ["a", "b", "a/a", "a/b", "a/b/a", "b/x.log", "sub/a", "é"];

/// Has the tree, the panel and `a.txt` open.
struct Project {
    editor: Editor,
    marker_count: usize,
}

impl Project {
    fn open() -> Self {
        let home = Home::new();
        let log = home.path().join(LOG);
        let script = format!(
            "#!/bin/sh\necho \"$*\" >>{}\nPATH=${{PATH#*:}} exec git \"$@\"\n",
            text(&log)
        );
        home.add_program("git", &script);
        set_identity(&home);
        fs::create_dir(home.files().join("sub")).unwrap();
        home.file("sub/a", b"in a submodule\n");
        for command in ["init", "add .", "commit -m First"] {
            home.git(&Vec::from_iter(
                ["-C", "sub"].into_iter().chain(command.split(' ')),
            ));
        }
        home.file(".gitignore", b"*.log\nmarker*\n");
        home.file("dev.log", b"");
        home.file("b.txt", b"beta\n");
        let path = home.file("a.txt", b"alpha\n");
        home.commit_files();
        home.ok(&["trust"]);
        home.add_tool("tree");

        let mut editor = Editor::open(home, "git", &path);
        editor.command("Status");
        editor.ui.wait_for("No changes");
        editor.command("Tree");
        editor.ui.wait_for("dev.log");
        editor.command("New a.txt");
        editor.ui.catch_up(&editor.home);
        Self {
            editor,
            marker_count: 0,
        }
    }

    /// Waits until both tools have handled all changes so far, and returns the runs of git since
    /// the last call. A new ignored file passes through both, and gets a run of its own only then.
    fn take_runs(&mut self) -> Vec<String> {
        let home = &self.editor.home;
        let log = home.path().join(LOG);
        let patience = Patience::new();
        let first = self.marker_count;
        loop {
            let runs = fs::read_to_string(&log).unwrap();
            let mut markers = (first..self.marker_count).map(|number| format!("marker{number}"));
            let has_run = |marker: String| runs.contains(&format!(":(literal){marker}\n"));
            if markers.any(has_run) {
                fs::write(&log, "").unwrap();
                let runs = runs.lines().filter(|run| !is_only_for_markers(run));
                return runs.map(String::from).collect();
            }

            patience.check(|| runs);
            let marker = format!("marker{}", self.marker_count);
            home.file(&marker, b"");
            self.marker_count += 1;
            self.wait_panel("+tree", |rows| rows.contains(&marker));
            fs::remove_file(home.files().join(&marker)).unwrap();
            self.wait_panel("+tree", |rows| !rows.contains(&marker));
        }
    }

    fn take_whole_statuses(&mut self) -> Vec<String> {
        let mut runs = self.take_runs();
        runs.retain(|run| run.contains(" status ") && !run.contains(":(literal)"));
        runs
    }

    #[track_caller]
    fn wait_panel(&self, name: &str, is_expected: impl Fn(&str) -> bool) {
        let mut peer = Peer::follow(&self.editor.home);
        peer.wait_buffer(&self.path(name), |panel| {
            is_expected(&panel.text().to_string())
        });
    }

    fn path(&self, name: &str) -> PathBuf {
        self.editor.home.files().join(name)
    }

    /// Returns the panel's rows for the files in a status that a script reads.
    fn fresh_rows(&self) -> Vec<String> {
        let status = self.editor.window(&["exec", "Status"]).text();
        let items = status.lines().filter_map(|line| line.strip_prefix("  "));
        let row = |item: &str| {
            let (letter, path) = item.split_once(' ').unwrap();
            let parts = path.rsplit_once('/').filter(|(_, name)| !name.is_empty());
            let (directory, name) = parts.unwrap_or(("", path));
            let row = format!("{} {name} {directory}", letter.replace('?', "U"));
            row.trim_end().to_owned()
        };
        items.map(row).collect()
    }

    /// Most of these fail if a file or a directory is in the way, which changes nothing.
    fn change(&self, rng: &mut StdRng) {
        let home = &self.editor.home;
        let path = self.path(NAMES.choose(rng).unwrap());
        let other = self.path(NAMES.choose(rng).unwrap());
        fs::create_dir_all(path.parent().unwrap()).ok();

        match rng.random_range(0..12) {
            0 => drop(fs::remove_file(path)),
            1 => drop(fs::remove_dir_all(path)),
            2 => drop(fs::rename(other, path)),
            3 => drop(symlink("a.txt", path)),
            4 => {
                let mode = Permissions::from_mode(*[0o644, 0o755].choose(rng).unwrap());
                fs::set_permissions(self.path("b.txt"), mode).unwrap();
            }
            5 => drop(home.file(".gitignore", [&b"b\n"[..], b"*.log\n"].choose(rng).unwrap())),
            6 => drop(home.file(".ignore", [&b"b.txt\n"[..], b""].choose(rng).unwrap())),
            7 => {
                home.git(&["add", "--all"]);
                home.git(&["commit", "--allow-empty", "-m", "More"]);
            }
            _ if path.is_symlink() => {}
            _ => drop(fs::write(path, rng.random::<u32>().to_string())),
        }
    }
}

fn is_only_for_markers(run: &str) -> bool {
    let mut paths = run.split(" :(literal)").skip(1).peekable();
    paths.peek().is_some() && paths.all(|path| path.starts_with("marker"))
}

#[test]
fn git_runs_only_for_what_has_changed() {
    if apex_sys::IS_PORTABLE {
        return skip(REPORTS_IN_VAIN);
    }

    let mut project = Project::open();
    for (name, word) in [("b.txt", "beta"), ("a.txt", "alpha")] {
        let editor = &mut project.editor;
        editor.command(&format!("New {name}"));
        editor.ui.wait_for(word);
        editor.ui.keys("1");
        wait_sign(editor, word, Some('~'));
    }
    project.take_runs();
    project.take_runs();

    project.editor.home.file("dev.log", b"a line\n");
    for (name, word) in [("b.txt", "beta"), ("a.txt", "alpha")] {
        project.editor.command(&format!("New {name}"));
        wait_sign(&project.editor, word, Some('~'));
    }
    assert_eq!(project.take_runs(), [""; 0]);

    project.editor.ui.keys(PUT);
    project.wait_panel("+tree", |rows| rows.contains("a.txt M"));
    project.wait_panel("+Status", |rows| rows.contains("M a.txt"));
    assert_eq!(project.take_whole_statuses(), [""; 0]);

    for (command, row) in [("Stage", "Staged"), ("Commit More", "No changes")] {
        project.editor.command(command);
        project.wait_panel("+Status", |rows| rows.contains(row));

        // How many there are depends on when git writes each of its files.
        let whole = project.take_whole_statuses();
        let is_shared = |run: &String| run.ends_with(SHARED_STATUS);
        assert!(whole.iter().all(is_shared), "{command}: {whole:#?}");
    }
    project.wait_panel("+tree", |rows| !rows.contains("a.txt M"));
}

#[test]
fn the_panel_comes_to_equal_a_fresh_status_after_random_changes() {
    let project = Project::open();
    let mut rng = StdRng::seed_from_u64(1);
    for _ in 0..of_run((30, 300)) {
        project.change(&mut rng);

        let expected = project.fresh_rows();
        project.wait_panel("+Status", |rows| {
            let is_file = |row: &&str| row.split(' ').next().is_some_and(|word| word.len() == 1);
            rows.lines().map(str::trim).filter(is_file).eq(&expected)
        });
    }
}

#[test]
fn the_tree_reads_the_status_itself_while_the_tool_has_none_for_it() {
    if apex_sys::IS_PORTABLE {
        return skip(REPORTS_IN_VAIN);
    }

    let mut project = Project::open();
    project.take_runs();

    let home = &project.editor.home;
    home.git(&["config", "status.showUntrackedFiles", "no"]);
    home.file("new.txt", b"");
    project.wait_panel("+tree", |rows| rows.contains("new.txt U"));

    home.file("b.txt", b"changed\n");
    project.wait_panel("+tree", |rows| rows.contains("b.txt M"));
    home.file("sub/a", b"changed in a collapsed directory\n");
    project.wait_panel("+tree", |rows| rows.contains("sub •"));
}

#[test]
fn a_file_that_exists_only_while_git_runs_leaves_the_panel() {
    let project = Project::open();
    let home = &project.editor.home;
    let script = r#"#!/bin/sh
export PATH=${PATH#*:}
case "$*" in
*"--ignored=matching --") rm ../haunted 2>/dev/null && : >ghost ;;
esac
git "$@"
status=$?
rm -f ghost
exit $status
"#;
    home.add_program("git", script);
    let flag = home.files().join("../haunted");
    fs::write(&flag, "").unwrap();

    home.file("b.txt", b"changed\n");
    home.git(&["add", "b.txt"]);
    project.wait_panel("+Status", |rows| {
        rows.contains("Staged") && !rows.contains("ghost")
    });
    assert!(!flag.exists());
}

#[test]
fn the_panel_says_that_it_polls_if_the_files_cannot_be_watched() {
    let home = Home::new();
    let path = home.file("a.txt", b"alpha\n");
    home.commit_files();
    home.ok(&["trust"]);

    home.install("git");
    let manifest = home.plugins().join("git.toml");
    let whole = fs::read_to_string(&manifest).unwrap();
    let tables = whole.split("[[want]]");
    let without_watch = Vec::from_iter(tables.filter(|table| !table.contains("\"dir.")));
    fs::write(&manifest, without_watch.join("[[want]]")).unwrap();
    home.ok(&["tool", "grant", "git"]);

    let mut ui = Pty::apex(&home, &[text(&path)]);
    home.wait_tool("git", |tool| tool["state"] == "running");
    ui.wait_for("alpha");
    ui.catch_up(&home);
    ui.keys(&format!("{COMMAND_LINE}Status\r"));
    ui.wait_for("Polling for changes");

    ui.keys(&format!("{COMMAND_LINE}New a.txt\r1{PUT}"));
    ui.wait_for("Changed 1");
}

#[test]
fn the_panel_lists_changes_in_a_directory_that_searches_leave_out() {
    let mut editor = super::workflow::start(&[
        "mkdir -p vendor/deep out; echo | tee vendor/deep/library out/kept; echo out >.gitignore
        printf 'vendor\nout\n' >.ignore; git add -f .; git commit -m more",
    ]);
    editor.command("Status");
    editor.ui.wait_for("No changes");

    for name in ["vendor/deep/library", "vendor/deep/fresh", "out/kept"] {
        editor.home.file(name, b"changed\n");
        editor.ui.wait_for(name.rsplit('/').next().unwrap());
    }
}
