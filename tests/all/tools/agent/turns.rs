//! Reviewing a turn and taking it back.

use super::*;

/// Prints every path with its permissions and contents.
const TREE: &str =
    "find . -name .git -prune -o -printf '%p %m %l\\n' -type f -exec cksum {} + | sort";

#[test]
fn every_kind_of_change_is_taken_back_and_can_be_had_again() {
    let project = Project::new();
    project.sh(
        "mkdir bin out; echo run > bin/run; chmod 750 bin/run; printf '\\0\\377' > binary
         echo out > .gitignore; echo mine > out/old; echo 1 > moved; echo 2 > mode; echo 3 > kind
         echo key > secret; ln -s a.txt link; truncate -s 9M large",
    );
    project.0.home.ok(&["open", "--private", "secret"]);
    let before = project.sh(TREE);
    project.ask(
        "sh rm -r bin kind .gitignore; mkdir -p kind/deep; echo new > kind/deep/new; \
         echo more >> binary; mv moved there; chmod +x mode; ln -sf mode link; \
         sed -i s/two/TWO/ a.txt",
    );
    let text = project.hear("Turn 1 changed");
    for skipped in ["file-size): large", "private): secret"] {
        assert!(text.contains(skipped), "{text}");
    }
    let expected = "D .gitignore\nM a.txt\nD bin/run\nM binary\nD kind\nA kind/deep/new\n\
        M link\nM mode\nD moved\nA there\n";
    assert_eq!(project.exec("Agent review").unwrap(), expected);
    project.exec("Agent revert all").unwrap();
    assert_eq!(project.sh(TREE), before);
    let restore = "history restore --since agent-revert --save a.txt there";
    project.0.home.ok(&Vec::from_iter(restore.split(' ')));
    assert_eq!(project.sh("grep TWO a.txt; cat there"), "TWO\n1\n");

    project.ask("sh echo >> large; touch small");
    project.hear("! large (cannot be taken back");
    let error = project.exec("Agent revert all").unwrap_err();
    assert!(error.contains("large was not taken back"), "{error}");
    project.sh("test -s large; test ! -e small");
}

#[test]
fn what_the_user_typed_before_during_and_after_a_turn_stays() {
    let mut project = Project::new();
    project.0.ui.keys("before ");
    project.wait_text("a.txt", &format!("before {TEXT}"));
    project.ask("edit a.txt three THREE | wait go");
    project.hear("<waiting for go>");
    project.0.ui.keys("during ");
    project.wait_until("a.txt", |it| it.contains("during "));
    assert!(
        project
            .exec("Agent revert all")
            .unwrap_err()
            .contains("working")
    );
    project.release("go");
    project.hear("Turn 1 changed 1");
    project.0.ui.keys(&format!("{TO_END}after"));
    project.0.command("Agent revert a.txt");
    let typed = format!("before during {TEXT}after");
    project.wait_text("a.txt", &typed);
    assert_eq!(project.sh("cat a.txt"), TEXT);

    // The agent writes the file beneath the unsaved text.
    project.ask("sh echo other > a.txt");
    project.hear("Turn 2 changed 1");
    project.exec("Agent revert all").unwrap();
    assert_eq!(project.sh("cat a.txt"), TEXT);
    project.0.ui.keys(PUT);
    Peer::follow(&project.0.home).wait_buffer(&project.0.path, |it| !it.is_modified());
    assert_eq!(project.sh("cat a.txt"), typed);
}

#[test]
fn typing_inside_a_change_is_dropped_only_by_force_and_stays_in_the_history() {
    let mut project = Project::new();
    for (turn, is_during) in [(1, true), (2, false)] {
        project.ask(&format!("sh sed -i s/one/ONE/ a.txt | wait {turn}"));
        project.hear(&format!("<waiting for {turn}>"));
        let end = |project: &Project| {
            project.release(&turn.to_string());
            project.hear(&format!("Turn {turn} changed 1"));
        };
        if !is_during {
            end(&project);
        }
        project.exec("Get").unwrap();
        project.0.ui.wait_for("1 ONE");
        project.0.ui.keys(&format!("\x1b[1;5Hmine{turn} {PUT}"));
        let typed = TEXT.replace("one", &format!("mine{turn} ONE"));
        Peer::follow(&project.0.home).wait_buffer(&project.0.path, |it| {
            it.text().to_string() == typed && !it.is_modified()
        });
        end(&project);
        let error = project.exec("Agent revert all").unwrap_err();
        assert!(
            error.contains(&format!("Agent revert! {turn} a.txt")),
            "{error}"
        );
        assert_eq!(project.sh("cat a.txt"), typed);
        project
            .exec(&format!("Agent revert! {turn} a.txt"))
            .unwrap();
        project.wait_text("a.txt", TEXT);
        let mut history = apex_tests::harness::history::History::connect(&project.0.home);
        assert!(history.texts("a.txt").contains(&typed));
    }
}

#[test]
fn a_review_takes_back_one_file_or_all_also_after_a_restart() {
    let mut project = Project::new();
    project.ask("sh echo $((111*2)) > b; echo $((111*3)) > c; echo > d");
    project.hear("Turn 1 changed 3");
    project.0.ui.keys(&format!("{AGENT}\x0c"));
    project.0.ui.wait_for("222");
    project.0.ui.keys("\x1b[B");
    project.0.ui.wait_for("333");
    project.0.ui.keys("r");
    project.0.ui.wait_for("c (taken back)");
    assert_eq!(project.sh("ls"), "a.txt\nb\nd\n");
    project.0.kill_daemon();
    project.0.command("Agent review");
    project.0.ui.keys("R");
    project.0.ui.wait_for("delete d");
    project.0.ui.choose(1);
    project.hear("Took back turn 1 in 2 files");
    project.0.ui.keys("q");
    project.0.ui.wait_gone("take back all");
    assert_eq!(project.sh("ls"), "a.txt\n");
}

#[test]
fn ignored_files_are_moved_back_or_named() {
    let project = Project::new();
    project.sh("mkdir -p app/data; echo /app/data/ >.gitignore; echo 1 | tee app/main app/data/db");
    let before = project.sh(TREE);
    project.ask("sh mv app web");
    project.hear("Turn 1 changed");
    project.exec("Agent revert all").unwrap();
    assert_eq!(project.sh(TREE), before);
    project.ask("sh rm app/data/db");
    project.hear("! app/data/db (cannot be taken back: it is ignored)");
    let error = project.exec("Agent revert all").unwrap_err();
    assert!(error.contains("app/data/db was not taken back"), "{error}");
}

#[test]
fn work_that_is_reported_after_a_turn_is_a_turn_of_its_own() {
    let project = Project::new();
    project.ask("later until [ -e ../go ]; do sleep 0.02; done; echo >late");
    project.hear("Turn 1 changed 0");
    project.release("go");
    project.hear("Turn 2 changed 1");
    assert_eq!(project.exec("Agent review").unwrap(), "A late\n");
}
