//! A warning about unsaved files covers all of them, and so do the saves before a build.

use std::fs;

use apex_tests::harness::Home;

use super::{command, in_window, terminal_of, try_in_window, write};

/// Returns a user who has changed `p/a`, `p/b` and `p/c`, the last through a symbolic link.
fn three_modified_files() -> Home {
    let home = Home::new();
    write(&home, "p/.git/HEAD", "");
    std::os::unix::fs::symlink("p", home.files().join("link")).unwrap();
    for name in ["p/a", "p/b", "link/c"] {
        write(&home, name, "");
        home.ok(&["open", name]);
        in_window(&home, name, &["exec", "Edit a/x/"]);
    }
    home
}

#[test]
fn a_build_saves_the_files_of_its_project_and_no_others() {
    for window in ["p/a", "link/c"] {
        let home = three_modified_files();
        write(&home, "p2/d", "");
        home.ok(&["open", "p2/d"]);
        in_window(&home, "p2/d", &["exec", "Edit a/x/"]);

        in_window(&home, window, &["exec", "--wait", "Build cat a b c >built"]);
        let read = |name| fs::read_to_string(home.files().join(name)).unwrap();
        assert_eq!([read("p/built"), read("p2/d")], ["xxx", ""], "{window}");
    }
}

#[test]
fn a_build_does_not_start_if_a_file_cannot_be_saved() {
    let home = three_modified_files();
    write(&home, "p/b", "theirs");

    let refused = try_in_window(&home, "p/a", &["exec", "--wait", "Build touch built"]);
    assert_eq!(refused.code, Some(4), "{refused:?}");
    assert!(refused.stderr.contains("p/b"), "{refused:?}");
    assert_eq!(fs::read(home.files().join("p/b")).unwrap(), b"theirs");
    assert!(!home.files().join("p/built").exists());
}

#[test]
fn commands_name_every_file_in_one_warning() {
    let home = three_modified_files();
    let close = ["exec", "Edit X/'/D"];
    let refused = try_in_window(&home, "p/a", &close);
    assert!(refused.stderr.contains("3 files ("), "{refused:?}");
    in_window(&home, "p/b", &["exec", "Edit a/y/"]);
    let refused = try_in_window(&home, "p/a", &["exec", "Delcol"]);
    let summary = refused.stderr.lines().next().unwrap();
    assert!(summary.contains("3 files ("), "{refused:?}");
}

#[test]
fn exit_counts_private_files_and_those_that_it_has_warned_about() {
    let home = three_modified_files();
    in_window(&home, "p/a", &["exec", "Private"]);
    let mut ui = terminal_of(&home, "exec apex p/b", (300, 24));
    ui.wait_tag("b");
    command(&mut ui, "Del");
    ui.wait_for("Discard and close");
    command(&mut ui, "Exit");
    ui.wait_for("3 files are unsaved; unsaved private text is lost if the daemon stops: ");
    ui.wait_for("stay in the session: 2 files (");
}

#[test]
fn a_script_closes_the_only_copy_of_a_deleted_file_only_by_force() {
    let home = Home::new();
    for close in [&["del"][..], &["exec", "Del"], &["exec", "Edit D"]] {
        write(&home, "a", "the only copy\n");
        home.ok(&["open", "a"]);
        fs::remove_file(home.files().join("a")).unwrap();

        let refused = try_in_window(&home, "a", close);
        assert!(
            refused.stderr.contains("was deleted on disk"),
            "{refused:?}"
        );
        assert_eq!(home.ok(&["cat", "a"]), "the only copy\n");

        in_window(&home, "a", &["del", "--force"]);
        assert_ne!(home.run(&["cat", "a"]).code, Some(0));
    }
}
