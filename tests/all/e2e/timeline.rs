//! Snapshots of a project, and taking its operations back.

use std::fs;
use std::time::Duration;

use apex_tests::harness::history::{History, store_path};
use apex_tests::harness::proxy::Proxy;
use apex_tests::harness::{Ended, Home, Peer, Pty};

use super::private::{SECRET, contains};

/// Prints every path with its kind, permissions, target and contents.
pub(crate) const TREE: &str =
    "find . -name .git -prune -o -printf '%p %y %m %l\\n' -type f -exec cksum {} + | sort | cat -v";

#[track_caller]
pub(crate) fn sh(home: &Home, script: &str) -> String {
    let script = format!("unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE\n{script}");
    let ended = Ended::new(
        home.program("sh".as_ref(), &["-ec", &script])
            .output()
            .unwrap(),
    );
    assert_eq!(ended.code, Some(0), "{script}: {}", ended.stderr);
    ended.text()
}

/// Returns the id of the newest operation, which may be made of the latest changes.
pub(crate) fn last(home: &Home) -> String {
    home.json(&["history", "timeline", "--json"])[0]["id"].to_string()
}

/// Starts a session in a repository, and sets the mark `m`.
fn start(script: &str) -> Home {
    let home = Home::new();
    sh(
        &home,
        &format!("git init -q; echo '*.log' >.gitignore\n{script}"),
    );
    home.ok(&["new", "main"]);
    home.ok(&["history", "mark", "m"]);
    home
}

/// Makes an operation of a script's changes, and returns its id.
fn change(home: &Home, script: &str) -> String {
    sh(home, script);
    last(home)
}

#[track_caller]
fn fails(home: &Home, line: &str, words: &[&str]) {
    let ended = home.run(&Vec::from_iter(line.split(' ')));
    let is_told = words.iter().all(|it| ended.stderr.contains(it));
    assert!(ended.code != Some(0) && is_told, "{ended:?}");
}

fn exec(home: &Home, name: &str, command: &str) {
    home.ok(&["open", name]);
    home.ok(&["cat", name]);
    let window = home.wait_window_id(&format!("/{name}"));
    home.ok(&["window", "-w", &window, "exec", command]);
}

#[test]
fn every_kind_of_change_is_taken_back_and_that_is_taken_back_too() {
    let home = start(
        r#"mkdir -p d/e empty
        for f in a b c f d/e/g d/x.log "$(printf 'odd\377\n name')"; do echo "$f" >"$f"; done
        chmod 600 b; chmod 700 d; ln -s a link; printf '\0\377' >binary; truncate -s 9M large"#,
    );
    for script in [
        "sed -i s/a/A/ a; echo >>binary; rm b odd*; rmdir empty; mkdir -p n/e; echo >n/e/w",
        "chmod 755 a; chmod 444 c; chmod 755 d; chmod 600 large",
        "ln -sf b link; ln -s nowhere dangling",
        "rm link; echo file >link; rm a; ln -s b a",
        "rm -r d/e; echo file >d/e; rm f; mkdir f; echo inner >f/i",
        "mv d moved; mv large moved/e/large; echo more >>moved/e/g",
        "mv a t; mv b a; mv t b; mv c f",
        "sed -i.bak s/a/A/ a",
        "mv d old; mkdir d; echo other >d/y",
        "mkdir top; mv d top/d; mv top/d/e e",
    ] {
        let before = sh(&home, TREE);
        let id = change(&home, script);
        let after = sh(&home, TREE);
        let undo = home.json(&["history", "undo", &id, "--json"]);
        assert_eq!(sh(&home, TREE), before, "{script}");
        let redo = home.json(&["history", "undo", &undo["id"].to_string(), "--json"]);
        assert_eq!(sh(&home, TREE), after, "{script}");
        home.ok(&["history", "undo", &redo["id"].to_string()]);
        assert_eq!(sh(&home, TREE), before, "{script}");
    }
}

#[test]
fn later_changes_stay_even_after_a_move_and_one_in_the_way_stops_everything() {
    let home = start("mkdir d; seq 9 | tee d/a b");
    let id = change(&home, "sed -i s/1/one/ d/a b");
    sh(&home, "echo later >>d/a; mv d e; sed -i s/one/uno/ b");
    let before = sh(&home, TREE);
    fails(&home, &format!("history undo {id}"), &["nothing was", "b "]);
    assert_eq!(sh(&home, TREE), before);
    home.ok(&["history", "undo", &id, "--force"]);
    assert_eq!(
        sh(&home, "head -qn1 e/a b; tail -n1 e/a; ls"),
        "1\n1\nlater\nb\ne\n"
    );
    let texts = History::connect(&home).texts("b");
    assert!(texts.iter().any(|it| it.starts_with("uno")), "{texts:?}");
    fails(&home, &format!("history undo {id}"), &["nothing is left"]);
    fails(&home, "history undo 999", &["no operation 999"]);
}

#[test]
fn whatever_is_not_stored_is_named_and_never_deleted() {
    let home = start(
        "echo 1 | tee a x.log key.raw; truncate -s 9M large; echo old >../outside; sleep 0.1",
    );
    home.ok(&["set", "history.exclude", "*.raw"]);
    assert_eq!(
        home.ok(&["history", "mark", "m"]),
        "key.raw was not stored: it matches history.exclude\n\
         large was not stored: it is larger than history.file-size\n"
    );
    let id = change(
        &home,
        "rm x.log; echo 2 | tee -a a large key.raw new.log new.raw; mv ../outside .",
    );
    let named = [
        "x.log was not",
        "large was not",
        "key.raw was not",
        "outside was kept",
        "new.raw was kept",
    ];
    fails(&home, &format!("history undo {id}"), &named);
    assert_eq!(
        sh(&home, "cat a; ls"),
        "1\na\nkey.raw\nlarge\nnew.log\nnew.raw\noutside\n"
    );
    for save in ["", " --save"] {
        fails(
            &home,
            &format!("history restore --since m{save}"),
            &["x.log", "large", "key.raw"],
        );
    }
}

#[test]
fn a_large_ignored_directory_is_one_row_and_moves_back_whole() {
    let home = start(
        "echo /app/build >.gitignore; mkdir -p app/build; cd app/build; seq 1500 | xargs touch",
    );
    let before = sh(&home, TREE);
    let id = change(&home, "mv app web");
    home.ok(&["history", "undo", &id]);
    assert_eq!(sh(&home, TREE), before);
    sh(&home, "rm app/build/1");
    fails(
        &home,
        "history restore --since m --save",
        &["app/build was not restored"],
    );
}

#[test]
fn restoring_to_a_mark_covers_unopened_files_and_deletes_nothing() {
    let home = start("echo 1 | tee changed moved secret; chmod 600 secret; ln -s changed link");
    sh(
        &home,
        "echo 2 | tee changed new; mv moved there; rm secret link",
    );
    fails(
        &home,
        "history restore --since m",
        &["link was not restored", "kept the new file"],
    );
    assert_eq!(
        sh(&home, "cat changed moved; stat -c %a secret"),
        "2\n1\n600\n"
    );
    assert_eq!(home.ok(&["cat", "changed"]), "1\n");
    let saved = home.run(&["history", "restore", "--since", "m", "--save"]);
    assert_eq!(saved.code, Some(0), "{saved:?}");
    assert_eq!(sh(&home, "cat link new there"), "1\n2\n1\n");
    let path = home.files().join("changed");
    Peer::follow(&home).wait_buffer(&path, |it| !it.is_modified());
}

#[test]
fn unsaved_text_comes_back_to_its_buffer_and_never_to_the_disk() {
    let home = start("echo disk >a");
    exec(&home, "a", "Edit ,c/draft/");
    home.ok(&["history", "mark", "m"]);
    let mark = last(&home);
    for command in ["Edit ,c/later/", "Put"] {
        exec(&home, "a", command);
    }
    home.ok(&["history", "undo", &mark]);
    assert_eq!(
        [sh(&home, "cat a"), home.ok(&["cat", "a"])],
        ["disk\n", "draft"]
    );
    exec(&home, "a", "Put");
    assert_eq!(sh(&home, "cat a"), "draft");
}

#[test]
fn unsaved_text_follows_its_file_back_to_a_name_that_is_still_open() {
    let home = start("mkdir src; echo disk >src/a; echo old >b");
    exec(&home, "src/a", "Get");
    let moved = change(&home, "mv src lib; echo new >b");
    exec(&home, "lib/a", "Edit ,c/draft/");

    // Neither of two drafts can give way.
    exec(&home, "src/a", "Edit ,c/other/");
    fails(&home, &format!("history undo {moved}"), &["src/a", "both"]);
    assert_eq!(sh(&home, "ls; cat b"), "b\nlib\nnew\n");
    assert_eq!(home.ok(&["cat", "src/a"]), "other");

    exec(&home, "src/a", "Undo");
    home.ok(&["history", "undo", &moved]);
    home.ok(&["put", "src/a"]);
    assert_eq!(sh(&home, "ls; cat b src/a"), "b\nsrc\nold\ndraft");
}

#[test]
fn a_time_without_a_snapshot_restores_only_what_changed_after_it() {
    let home = Home::new();
    sh(&home, "git init -q; echo old | tee read damaged gone");
    for name in ["read", "damaged", "gone"] {
        exec(&home, name, "Del");
    }
    History::connect(&home).list("read");
    sh(&home, "echo pulled >read; rm gone; sleep 0.05");
    let moment = sh(&home, "date -u +%FT%T.%NZ; sleep 0.05");
    exec(&home, "read", "Del");
    sh(&home, "echo bad >damaged");
    home.ok(&["history", "restore", "--since", moment.trim(), "--save"]);
    assert_eq!(
        sh(&home, "ls; cat read damaged"),
        "damaged\nread\npulled\nold\n"
    );
}

#[test]
fn snapshots_keep_the_limit_and_push_out_no_draft() {
    let home = start("echo base >a");
    home.ok(&["set", "history.size", "1MB"]);
    for command in ["Edit ,c/draft/", "Delete"] {
        exec(&home, "a", command);
    }
    for round in 0..8 {
        sh(
            &home,
            "head -c 200000 /dev/urandom >x; cp x ../x; head -c 200000 /dev/urandom >y",
        );
        home.ok(&["history", "mark", &round.to_string()]);
        assert!(store_path(&home).metadata().unwrap().len() <= 1_000_000);
    }
    assert!(History::connect(&home).texts("a").contains(&"draft".into()));
    sh(&home, "rm x");
    home.ok(&["history", "restore", "--since", "7", "--save"]);
    sh(&home, "cmp x ../x");
    fails(
        &home,
        "history restore --since 0",
        &["no snapshot any more"],
    );
}

#[test]
fn forgetting_a_file_or_making_it_private_reaches_its_snapshots() {
    let home = start(&format!("printf {SECRET} | tee a b"));
    let hash = blake3::hash(SECRET.as_bytes());
    let has_hash = || {
        fs::read(store_path(&home))
            .unwrap()
            .windows(16)
            .any(|it| *it == hash.as_bytes()[..16])
    };
    assert!(has_hash() && contains(&store_path(&home), SECRET));
    home.ok(&["history", "forget", "--yes", "a"]);
    home.ok(&["open", "--private", "b"]);
    sh(&home, "echo >a");
    fails(
        &home,
        "history restore --since m --save",
        &["a was not restored"],
    );
    assert!(!has_hash() && !contains(&store_path(&home), SECRET));
}

#[test]
fn the_timeline_is_browsed_and_taken_back_with_either_keys() {
    for keys in ["standard", "vim"] {
        let home = start("echo one >a; echo two >b");
        sh(&home, "echo uno >a; echo dos >b");
        let mut ui = Pty::apex(&home, &["--keys", keys, "a"]);
        ui.wait_for("uno");
        ui.keys(if keys == "vim" { " Ht" } else { "\x0bHt" });
        ui.wait_for("other changes  2 files");
        ui.keys("\r");
        ui.wait_for("one");
        ui.keys("\x1b[B");
        ui.wait_for("two");
        ui.keys("r");
        ui.wait_for("changed  taken back");
        assert_eq!(sh(&home, "cat a b"), "uno\ntwo\n");
        ui.keys("u");
        ui.wait_for("restore a");
        ui.choose(1);
        ui.wait_for("[taken back] edits");
        assert_eq!(sh(&home, "cat a b"), "one\ntwo\n");
    }
}

#[test]
fn a_second_ui_takes_back_what_the_first_has_typed_into() {
    let home = start("seq 9 >a");
    let id = change(&home, "sed -i s/9/nine/ a");
    let mut first = Pty::apex(&home, &["a"]);
    first.wait_for("nine");
    let proxy = Proxy::slow(&home, Duration::from_millis(100));
    let mut second = Pty::apex_of(&home, &["a"], |ui| {
        ui.env("APEX_RUNTIME_DIR", proxy.runtime());
    });
    second.wait_for("nine");
    first.keys("typed");
    second.wait_for("typed1");
    second.keys(&format!("\x1b[19~History undo {id}\r"));
    second.choose(1);
    second.wait_for("took back");
    first.wait_gone("nine");
    first.keys(super::PUT);
    Peer::follow(&home).wait_buffer(&home.files().join("a"), |it| !it.is_modified());
    assert_eq!(sh(&home, "sed -n '1p;9p' a"), "typed1\n9\n");
}

#[test]
fn files_with_the_names_of_the_new_commands_are_still_listed() {
    let home = start("echo | tee timeline undo");
    for name in ["timeline", "undo"] {
        assert_eq!(home.json(&["history", name, "--json"])[0]["bytes"], 1);
    }
}

#[test]
fn unsaved_text_that_stays_because_its_file_is_not_stored_is_named() {
    let home = start("echo one | tee a >b.log");
    exec(&home, "b.log", "Edit , c/draft/");
    let id = change(&home, "echo two >a");
    let ended = home.run(&["history", "undo", &id]);
    assert!(ended.stderr.contains("b.log was kept"), "{ended:?}");
    assert_eq!(home.ok(&["cat", "b.log"]), "draft");
    assert_eq!(sh(&home, "cat a b.log"), "one\none\n");
}
