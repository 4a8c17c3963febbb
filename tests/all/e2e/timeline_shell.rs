//! The commands of terminals and of the command line as operations.

use std::fs;

use apex_tests::harness::history::{History, store_path};
use apex_tests::harness::home::Patience;
use apex_tests::harness::{Home, Peer, Pty};
use serde_json::Value;

use super::private::contains;
use super::term_cli::Terminal;
use super::timeline::sh;
use super::timeline_git::state;

pub(super) const BASH: &str = "bash --norc";

/// A shell in the project, which has a file `keep` open.
pub(crate) struct Shell<'a> {
    home: &'a Home,
    pub(super) term: Terminal<'a>,
}

impl<'a> Shell<'a> {
    pub(crate) fn start(home: &'a Home, program: &str) -> Self {
        let term = Terminal::new(home, program);
        term.wait(r"[$#%>] *\n");
        Self { home, term }
    }

    /// Types a line once the project's snapshot is ready, which any other command waits for.
    pub(crate) fn send(&self, line: &str) {
        exec(self.home, "true");
        self.term.send(line);
    }

    /// Runs a line that changes the project, and returns its row.
    pub(crate) fn run(&self, line: &str) -> Value {
        let known = rows(self.home).len();
        self.send(line);
        self.wait_row(known)
    }

    /// Waits for a row of a shell beyond the `known` ones.
    pub(super) fn wait_row(&self, known: usize) -> Value {
        let patience = Patience::new();
        loop {
            let mut all = rows(self.home);
            if all.len() > known {
                return all.swap_remove(0);
            }
            patience.check(|| format!("no new row in {all:?}\n{}", self.term.read()));
        }
    }
}

/// Returns the rows of the commands that have ended, newest first.
pub(crate) fn rows(home: &Home) -> Vec<Value> {
    let all = home.json(&["history", "timeline", "--json"]);
    let all = all.as_array().unwrap().iter();
    all.filter(|row| row["author"] == "shell" && row["running"] == false)
        .cloned()
        .collect()
}

pub(crate) fn wait_file(home: &Home, name: &str) {
    let patience = Patience::new();
    while !home.files().join(name).exists() {
        patience.check(|| format!("{name} does not appear"));
    }
}

pub(super) fn exec(home: &Home, command: &str) {
    let window = home.wait_window_id("/keep");
    home.ok(&["window", "-w", &window, "exec", "--wait", command]);
}

fn wait_keep(home: &Home, is_so: impl Fn(&str) -> bool) {
    let path = home.files().join("keep");
    Peer::follow(home).wait_buffer(&path, |buffer| is_so(&buffer.text().to_string()));
}

/// Types at the start of the file, as the user.
pub(super) fn type_in_keep(home: &Home, ui: &mut Pty, text: &str) {
    ui.wait_for("1 keep");
    ui.keys(&format!("\x1b[1;5H{text}"));
    wait_keep(home, |all| all.starts_with(text));
}

/// On a busy machine any command can take over two seconds.
pub(super) fn undo(home: &Home, row: &Value) {
    let ended = home.run(&["history", "undo", "--yes", &row["id"].to_string()]);
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

pub(super) fn project() -> Home {
    let home = Home::new();
    sh(
        &home,
        "git init -q; git checkout -qb main; git config user.name A
        git config user.email a@example.org; echo '*.log' >.gitignore; mkdir -p d/e
        for f in keep a d/b d/e/c; do echo $f >$f; done; git add .; git commit -qm base
        echo untracked >d/e/u; echo work >>a",
    );
    home.ok(&["open", "keep"]);
    home.ok(&["trust"]);
    home
}

fn check_commands(program: &str) {
    let home = project();
    let shell = Shell::start(&home, program);
    for (line, summary) in [
        ("rm -r d", "rm"),
        ("sed -i s/c/secret/ d/e/c", "sed"),
        ("git reset --hard", "git reset"),
        (
            "git add -A; sleep 0.3; git commit -qm one",
            "git add, sleep, git commit",
        ),
        ("mv d n; mkdir -p d/e; echo new >d/e/c", "mv, mkdir, echo"),
        ("chmod 700 d/e d/b", "chmod"),
    ] {
        let before = state(&home);
        let row = shell.run(line);
        assert_eq!(row["summary"], summary, "{}", shell.term.read());

        undo(&home, &row);
        assert_eq!(state(&home), before, "{line}");
    }

    let all = home.ok(&["history", "timeline"]);
    assert!(
        !all.contains("other changes") && !all.contains("secret"),
        "{all}"
    );
}

#[test]
fn commands_in_bash_are_taken_back() {
    check_commands(BASH);
}

#[test]
fn commands_in_sh_are_taken_back() {
    check_commands("sh");
}

#[test]
fn other_shells_need_no_set_up_either() {
    check_commands("fish --no-config");
    check_commands("zsh -f");
}

#[test]
fn other_shells_may_sleep_between_drawing_a_line_and_running_it() {
    let home = project();
    let settings = "zmodload zsh/zselect
        late() { zle -R; zselect -t 50; zle .accept-line }
        zle -N accept-line late";
    fs::write(home.path().join(".zshrc"), settings).unwrap();

    let shell = Shell::start(&home, "zsh --no-globalrcs");

    assert_eq!(shell.run("rm -r d")["summary"], "rm");
}

#[test]
fn the_command_line_and_a_terminals_own_program_are_operations() {
    let home = project();
    let before = state(&home);

    exec(&home, "rm -r d");
    assert_eq!(rows(&home)[0]["summary"], "rm");
    undo(&home, &rows(&home)[0]);
    assert_eq!(state(&home), before);

    Terminal::new(&home, "git stash -u").status();
    assert_eq!(rows(&home)[0]["summary"], "git stash");
    undo(&home, &rows(&home)[0]);
    assert_eq!(state(&home), before);
}

#[test]
fn a_command_owns_neither_earlier_changes_nor_ignored_files_nor_the_users_saves() {
    let home = project();
    let shell = Shell::start(&home, BASH);
    home.ok(&["history", "mark", "m"]);
    sh(&home, "echo outside >>d/b");

    shell.send("touch ../started; echo >x.log; read; echo more >>x.log; rm a");
    wait_file(&home, "../started");
    let mut ui = Pty::apex(&home, &["keep"]);
    type_in_keep(&home, &mut ui, "saved ");
    exec(&home, "Put");
    shell.term.send("secret");
    let row = shell.wait_row(0);
    assert_eq!(row["file_count"], 1, "{row}");
    assert!(!row["summary"].to_string().contains("secret"), "{row}");

    home.ok(&["history", "undo", &row["id"].to_string(), "a"]);
    let text = sh(&home, "cat a d/b keep");
    assert_eq!(text, "a\nwork\nd/b\noutside\nsaved keep\n");
    assert!(home.ok(&["history", "timeline"]).contains("other changes"));
}

#[test]
fn a_draft_that_was_discarded_before_a_command_does_not_return() {
    let home = project();
    let mut ui = Pty::apex(&home, &["keep"]);
    for retypes in [false, true] {
        type_in_keep(&home, &mut ui, "discarded ");
        sh(&home, "echo >>a");
        exec(&home, "true");
        ui.keys("\x1b[19~Get\r");
        ui.wait_for("Discard and reload");
        ui.choose(1);
        ui.wait_gone("discarded");
        if retypes {
            type_in_keep(&home, &mut ui, "typed ");
        }

        exec(&home, "sed -i '$a more' keep");
        undo(&home, &rows(&home)[0]);

        let expected = if retypes { "typed keep\n" } else { "keep\n" };
        wait_keep(&home, |text| text == expected);
        assert_eq!(sh(&home, "cat keep"), "keep\n");
    }
}

#[test]
fn a_command_that_changes_nothing_or_runs_while_it_is_off_or_untrusted_has_no_row() {
    let home = project();
    let shell = Shell::start(&home, BASH);
    exec(&home, "echo >x.log; git status");

    home.ok(&["set", "history.commands", "off"]);
    exec(&home, "rm d/b");
    home.ok(&["set", "history.commands", "on"]);
    home.ok(&["trust", "--revoke"]);
    exec(&home, "rm d/e/c");
    home.ok(&["trust"]);

    let row = shell.run("rm a");
    assert_eq!(rows(&home), std::slice::from_ref(&row));
    assert_eq!(row["file_count"], 1);
}

#[test]
fn a_server_does_not_own_what_changes_while_it_runs() {
    let home = project();
    let server = Shell::start(&home, BASH);
    let shell = Shell::start(&home, BASH);
    server.send("sleep 11; touch ../old; cat; exit");

    undo(&home, &shell.run("rm -r d"));
    wait_file(&home, "../old");
    sh(&home, "echo outside >>d/b");
    home.ok(&["history", "mark", "noon"]);
    sh(&home, "echo outside >>a");
    server.term.send("\u{4}");
    server.term.status();

    let row = &rows(&home)[1];
    assert_eq!(row["summary"], "changes while sleep, touch, cat ran");
    let refused = home.run(&["history", "undo", &row["id"].to_string()]);
    assert!(refused.stderr.contains("--yes"), "{refused:?}");
    assert_eq!(sh(&home, "tail -qn1 a d/b"), "outside\noutside\n");
}

#[test]
fn what_a_script_does_after_a_command_is_not_part_of_it() {
    let home = project();
    for round in 0..10 {
        // Git's state takes the snapshot some time to read.
        let line = format!("git tag {round}; echo >own{round}");
        if round % 2 == 0 {
            exec(&home, &line);
        } else {
            Terminal::new(&home, &line).status();
        }
        fs::write(home.files().join(format!("later{round}")), "").unwrap();
        assert_eq!(rows(&home)[0]["file_count"], 1, "{line}");
    }
}

#[test]
fn a_command_says_that_its_previous_state_was_not_ready() {
    let home = project();
    // No snapshot is taken while the shell is busy with its start.
    fs::write(home.path().join(".bashrc"), "touch ../started; cat ../go\n").unwrap();
    sh(&home, "mkfifo ../go");
    let shell = Shell {
        home: &home,
        term: Terminal::new(&home, "bash"),
    };
    wait_file(&home, "../started");

    shell.term.send("rm a");
    sh(&home, "echo >../go");

    let summary = shell.wait_row(0)["summary"].to_string();
    assert!(
        summary.contains("the previous state was not ready"),
        "{summary}"
    );
}

#[test]
fn a_private_or_excluded_file_stays_so_after_a_rename() {
    let home = project();
    home.ok(&["set", "history.exclude", "*.key:data/:*.log"]);
    sh(
        &home,
        "mkdir data; for f in x.key data/y z.log; do echo secret >$f; done",
    );

    exec(&home, "mv x.key x; mv data moved; mv z.log z");
    exec(&home, "mv x again; echo more >>z");
    home.ok(&["daemon", "restart"]);
    home.ok(&["history", "mark", "m"]);

    for name in ["again", "moved/y", "z"] {
        home.ok(&["open", name]);
        let listed = home.run(&["history", "list", name]);
        assert!(listed.stderr.contains("history.exclude"), "{listed:?}");
    }
    assert!(!contains(&store_path(&home), "secret"));
}

#[test]
fn a_secret_that_another_branch_does_not_ignore_is_not_stored() {
    let home = project();
    sh(
        &home,
        "git branch old; echo .env >>.gitignore; git commit -qam ignore; echo K=v >.env",
    );

    exec(&home, "git checkout -q old");
    exec(&home, "echo >new");

    assert_eq!(History::connect(&home).forget(".env"), 0);
}
