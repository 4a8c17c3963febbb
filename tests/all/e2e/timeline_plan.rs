//! The plan of a take-back, who has to approve it, and what a command's row knows.

use std::fs;
use std::time::Duration;

use apex_tests::harness::home::Patience;
use apex_tests::harness::proxy::Proxy;
use apex_tests::harness::{Home, Pty};
use serde_json::{Value, json};

use super::timeline::{last, sh};
use super::timeline_git::state;
use super::timeline_shell::{BASH, Shell, exec, project, rows, type_in_keep, undo, wait_file};

/// Returns the id of a command that has removed `a` and `d/b`, and has run for a long time.
fn slow_command(home: &Home) -> String {
    exec(home, "rm a d/b; sleep 2.1");
    rows(home)[0]["id"].to_string()
}

fn wait_running(home: &Home) -> Value {
    let patience = Patience::new();
    loop {
        let all = home.json(&["history", "timeline", "--json"]);
        let mut rows = all.as_array().unwrap().iter();
        if let Some(row) = rows.find(|row| row["running"] == true) {
            return row.clone();
        }
        patience.check(|| format!("nothing runs in {all}"));
    }
}

#[test]
fn a_script_gets_the_plan_and_confirms_what_may_be_someone_elses() {
    let home = project();
    let before = state(&home);
    exec(&home, "rm a; echo >new; mv d/b d/c; git tag v1; sleep 2.1");
    let id = rows(&home)[0]["id"].to_string();
    let after = state(&home);

    let planned = home.json(&["history", "undo", &id, "--dry-run", "--json"]);
    let steps = planned["plan"].as_array().unwrap().iter();
    let steps = Value::from_iter(steps.map(|step| json!([step["action"], step["path"]])));
    let expected = [
        ["git", ".git"],
        ["delete", "new"],
        ["move", "d/c"],
        ["restore", "a"],
    ];
    assert_eq!(steps, json!(expected));

    let refused = home.run(&["history", "undo", &id]);
    assert_eq!(refused.code, Some(4), "{refused:?}");
    assert!(refused.text().contains("delete new\n"), "{refused:?}");
    assert_eq!(state(&home), after);

    // The answer is about the author, and does not overwrite later work.
    sh(&home, "echo later >a");
    assert_eq!(home.run(&["history", "undo", &id, "--yes"]).code, Some(4));
    assert_eq!(sh(&home, "cat a; rm a"), "later\n");

    let done = home.json(&["history", "undo", &id, "--yes", "--json"]);
    assert_eq!(done["plan"], planned["plan"]);
    assert_eq!(state(&home), before);
}

#[test]
fn a_plan_is_shown_again_if_it_has_changed_and_files_can_be_left_out() {
    let home = project();
    let id = slow_command(&home);
    let proxy = Proxy::slow(&home, Duration::from_millis(150));
    let mut ui = Pty::apex_of(&home, &["keep"], |ui| {
        ui.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    ui.wait_for("1 keep");

    ui.keys(&format!("\x1b[19~History undo {id}\r"));
    ui.wait_for("over two seconds");
    ui.wait_for("restore d/b");
    sh(&home, "echo later >a");
    ui.choose(1);
    ui.wait_for("in the way a");
    assert_eq!(sh(&home, "cat a; rm a; ls d"), "later\ne\n");

    ui.choose(2);
    ui.wait_for("[x] a ");
    ui.keys(" ");
    ui.wait_for("[ ] a ");
    ui.keys("u");
    ui.wait_for("(in part)");
    assert_eq!(sh(&home, "ls . d"), ".:\nd\nkeep\n\nd:\nb\ne\n");
    assert_eq!(rows(&home)[0]["undone"], false);
}

#[test]
fn the_command_line_asks_in_a_terminal() {
    let home = project();
    let before = state(&home);
    let id = slow_command(&home);
    let answer = |keys: &str, result: &str| {
        let mut cli = Pty::apex(&home, &["history", "undo", &id]);
        cli.wait_for("[y/N]");
        cli.wait_for("restore d/b");
        cli.keys(keys);
        cli.wait_for(result);
    };

    answer("\r", "nothing was taken back");
    assert!(!home.files().join("a").exists());
    answer("y\r", "took back");
    assert_eq!(state(&home), before);
}

#[test]
fn a_running_command_is_listed_casts_doubt_and_outlasts_a_restart() {
    let home = project();
    let shell = Shell::start(&home, BASH);
    shell.send("rm a secret.log; cat; rm d/b");
    let running = wait_running(&home);
    assert_eq!(running["summary"], "rm, cat");

    exec(&home, "rm d/e/c");
    let id = rows(&home)[0]["id"].to_string();
    assert_eq!(home.run(&["history", "undo", &id]).code, Some(4));

    home.ok(&["daemon", "restart"]);
    assert_eq!(wait_running(&home), running);
    shell.term.send("\u{4}");
    shell.wait_row(1);

    let row = &rows(&home)[1];
    assert_eq!(
        [&row["id"], &row["time_ms"]],
        [&running["id"], &running["time_ms"]]
    );
    undo(&home, row);
    assert_eq!(sh(&home, "cat a d/b; ls d/e"), "a\nwork\nd/b\nu\n");
}

#[test]
fn a_file_that_may_have_been_moved_here_is_never_deleted() {
    let home = project();
    exec(&home, "true");
    sh(
        &home,
        "echo only >../new; echo copy >../old; touch -d yesterday ../old; sleep 0.1",
    );

    // The last one is what a move from another file system does.
    exec(&home, "mv ../new .; echo >made; cp -p ../old far");
    let first = rows(&home)[0].clone();
    exec(&home, "cp -p ../old copied");
    undo(&home, &rows(&home)[0]);
    assert!(!home.files().join("copied").exists());

    let ended = home.run(&["history", "undo", "--since", &first["id"].to_string()]);
    assert!(ended.stderr.contains("new was kept"), "{ended:?}");
    assert_eq!(sh(&home, "ls"), "a\nd\nfar\nkeep\nnew\n");
}

#[test]
fn a_save_that_no_snapshot_has_is_part_of_a_commands_previous_state() {
    let home = project();
    let shell = Shell::start(&home, BASH);
    let mut ui = Pty::apex(&home, &["keep"]);
    type_in_keep(&home, &mut ui, "saved ");

    shell.send("touch ../started; read; git reset -q --hard");
    wait_file(&home, "../started");
    exec(&home, "Put");
    shell.term.send("go");

    let patience = Patience::new();
    // git deletes the file before it writes the new one.
    while sh(&home, "cat keep 2>&1 || true") != "keep\n" {
        patience.check(|| "the file is not reset".into());
    }
    let row = shell.wait_row(0);
    home.ok(&["history", "undo", "--force", &row["id"].to_string()]);
    assert_eq!(sh(&home, "cat keep a"), "saved keep\na\nwork\n");
}

#[test]
fn a_background_program_of_a_start_up_file_hides_no_command() {
    let home = project();
    fs::write(home.path().join(".bashrc"), "sleep 60 & disown\n").unwrap();
    let shell = Shell::start(&home, "bash");

    undo(&home, &shell.run("rm d/e/u"));
    assert_eq!(sh(&home, "cat d/e/u"), "untracked\n");
}

#[test]
fn a_terminal_says_why_it_is_not_recorded() {
    let home = project();
    home.ok(&["trust", "--revoke"]);
    let mut ui = Pty::apex(&home, &["keep"]);
    ui.wait_for("1 keep");

    ui.keys("\x1b[19~Term\r");
    ui.wait_for("not recorded: untrusted project");
    home.ok(&["trust"]);
    ui.wait_gone("not recorded");
}

#[test]
fn open_lists_follow_the_history() {
    let home = project();
    exec(&home, "rm a");
    let mut ui = Pty::apex(&home, &["keep"]);
    ui.wait_for("1 keep");

    ui.keys("\x1b[19~History timeline\r");
    ui.wait_for("shell  rm");
    exec(&home, "touch new");
    ui.wait_for("shell  touch");

    // The row that the user is on stays the current one.
    ui.keys("\r");
    ui.wait_for("a  deleted");
    undo(&home, &rows(&home)[1]);
    ui.wait_for("taken back");
}

#[test]
fn a_submodule_ends_up_restored_or_clean() {
    let home = project();
    sh(
        &home,
        "git init -q ../lib; cd ../lib; git config user.name A; git config user.email a@example.org
        echo 1 >f; git add f; git commit -qm one; echo 2 >f; git commit -qam two; cd - >/dev/null
        git -c protocol.file.allow=always submodule -q add ../lib sub; git commit -qm sub",
    );

    exec(&home, "git -C sub checkout -q HEAD~; rm a");
    undo(&home, &rows(&home)[0]);
    assert_eq!(
        sh(&home, "git -C sub status -s; cat sub/f a"),
        "1\na\nwork\n"
    );

    sh(
        &home,
        "git submodule -q update; echo work >>sub/f; sleep 0.1",
    );
    for line in ["git -C sub reset -q --hard", "rm -rf sub"] {
        exec(&home, line);
        undo(&home, &rows(&home)[0]);
        assert_eq!(
            sh(&home, "git -C sub status -s; cat sub/f"),
            " M f\n2\nwork\n"
        );
    }
}

#[test]
fn work_trees_of_every_kind_are_taken_back() {
    for layout in [
        "git init -q --separate-git-dir ../apart",
        "mv .git ../main.git; git -C ../main.git config core.bare true
        mv keep ..; rm -r .gitignore a d
        git -C ../main.git worktree add -q \"$PWD\" main; rm ../keep",
    ] {
        let home = project();
        sh(&home, layout);
        let describe = || sh(&home, "git log --oneline; git status -s; cat a d/b");
        let before = describe();

        exec(&home, "echo more >>a; git rm -q d/b; git commit -qam two");
        undo(&home, &rows(&home)[0]);
        assert_eq!(describe(), before, "{layout}");
    }
}

#[test]
fn large_output_does_not_push_out_the_only_copy_of_a_small_file() {
    let home = project();
    home.ok(&["set", "history.size", "8M"]);
    exec(&home, "rm d/e/u");
    let removal = rows(&home)[0].clone();

    for _ in 0..8 {
        exec(&home, "head -c 1500000 /dev/urandom >output");
    }
    undo(&home, &removal);
    assert_eq!(sh(&home, "cat d/e/u"), "untracked\n");
    assert_ne!(last(&home), removal["id"].to_string());
}

#[test]
fn undoing_a_rebase_does_not_claim_to_remove_the_commits_of_its_base() {
    let home = project();
    sh(
        &home,
        "git commit -qam upstream; git checkout -qb topic HEAD~
        git commit -q --allow-empty -m mine",
    );

    exec(&home, "git rebase -q main");
    let printed = home.ok(&["history", "undo", "--yes", &last(&home)]);
    assert!(printed.contains("git: move topic from"), "{printed}");
    assert!(
        printed.contains("mine") && !printed.contains("upstream"),
        "{printed}"
    );
}
