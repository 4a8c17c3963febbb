//! The `tree` tool, driven by keyboard.

use std::fs;
use std::os::unix::fs::symlink;

use apex_tests::harness::home::Patience;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home, Peer, Pty};

use super::first_start::trust_for;
use crate::e2e::PUT;

const TREE: &str = "\x1bB";
const DOWN: &str = "\x1b[B";
const HOME: &str = "\x1b[H";
const CLEAR: &str = "\x15";

fn project(is_trusted: bool) -> Editor {
    let home = Home::new();
    for directory in ["src/deep", "out"] {
        fs::create_dir_all(home.files().join(directory)).unwrap();
    }
    home.file(".gitignore", b"out\n");
    home.file("src/deep/at-12:30", b"half past twelve\n");
    home.file("src/next.txt", b"the next file\n");
    let path = home.file("src/main.txt", b"the main file\n");
    home.commit_files();
    if is_trusted {
        home.ok(&["trust"]);
    }
    Editor::open(home, "tree", &path)
}

#[track_caller]
fn wait_text(editor: &Editor, name: &str, expected: &str) {
    let path = editor.home.files().join(name);
    Peer::follow(&editor.home).wait_buffer(&path, |it| it.text().to_string() == expected);
}

/// Except for the answers about the trash, each key is typed before the tree has reacted.
fn create_rename_and_delete(editor: &mut Editor, round: usize) {
    let (old, new) = (format!("old{round}.txt"), format!("new{round}.txt"));
    editor.ui.keys(&format!("{TREE}a{old}\rone"));
    editor.ui.keys(&format!("{TREE}r{CLEAR}{new}\r\r two"));
    wait_text(editor, &format!("src/{new}"), "one two");
    editor.ui.keys(&format!("{TREE}d"));
    editor.ui.choose(1);
    editor.ui.wait_for("unsaved changes");
    editor.ui.keys(&format!("\r{PUT}"));
    editor.ui.wait_for(&format!("{new} U"));
    editor.ui.keys(&format!("{TREE}d\x1b[27ud"));
    editor.ui.choose(1);
    // The question covers the row.
    editor.ui.wait_gone("to the trash?");
    editor.ui.wait_for("main.txt");
    editor.ui.wait_gone(&format!("{new} U"));
    let trashed = editor.home.path().join("data/Trash/files").join(new);
    assert_eq!(fs::read_to_string(trashed).unwrap(), "one two");
    assert!(!editor.home.files().join("src").join(old).exists());
    editor.command("New src/main.txt");
    editor.ui.wait_for("the main file");
}

#[test]
fn files_are_managed_over_a_slow_link_and_after_every_disruption() {
    let mut editor = project(true);
    editor.through_disruptions(create_rename_and_delete);
    editor.take_over_slowly();
    create_rename_and_delete(&mut editor, 9);
}

#[test]
fn the_tree_follows_the_disk_and_git_and_opens_any_name() {
    let mut editor = project(true);
    editor.ui.keys(TREE);
    editor.ui.wait_for("next.txt");
    assert!(!editor.ui.text().contains("at-12:30"));
    assert!(!editor.ui.text().contains("▸ .git"));
    editor.home.file("src/next.txt", b"changed\n");
    editor.home.file("src/evil\x1b[2J\nname", b"");
    editor.ui.wait_for("next.txt M");
    editor.ui.wait_for("name U");
    editor.home.git(&["commit", "-qam", "Change a file"]);
    editor.ui.wait_gone("next.txt M");
    editor.ui.keys(&format!("{HOME}{DOWN}jj\rj\r!"));
    wait_text(&editor, "src/deep/at-12:30", "!half past twelve\n");
    editor.ui.keys(&format!("{TREE}q"));
    editor.ui.wait_gone("next.txt");
}

#[test]
fn a_click_shows_a_file_and_the_trees_letters_wait_for_a_motion() {
    let mut editor = project(true);
    editor.ui.keys(TREE);
    let row = editor.ui.wait_for("next.txt");
    editor.ui.click(Button::B1, row);
    editor.ui.keys("import os\r");
    editor.ui.wait_for("not typed");

    // Renaming selects the name without its extension.
    editor.ui.keys(&format!("\x1b[A{DOWN}rlast\r"));
    wait_text(&editor, "src/last.txt", "the next file\n");
    editor.ui.wait_for("the next file");
}

#[test]
fn open_buffers_follow_a_renamed_directory_and_nothing_is_overwritten() {
    let mut editor = project(true);
    editor.ui.keys(&format!("typed {TREE}r{CLEAR}next.txt\r"));
    editor.ui.wait_for("next.txt already exists");
    editor.ui.keys(&format!("{HOME}jjr{CLEAR}lib\r"));
    wait_text(&editor, "lib/main.txt", "typed the main file\n");
    let next = editor.home.files().join("lib/next.txt");
    assert_eq!(fs::read_to_string(next).unwrap(), "the next file\n");
    editor.ui.keys(&format!("\x1b[27u{PUT}"));
    editor.command("RenameFile Main.txt");
    wait_text(&editor, "lib/Main.txt", "typed the main file\n");
    assert!(!editor.home.files().join("src").exists());
}

#[test]
fn a_name_that_exists_is_refused_for_that_reason_even_if_its_file_is_open() {
    let editor = project(true);
    editor.home.ok(&["open", "src/next.txt"]);
    for command in ["NewFile", "NewFolder", "RenameFile"] {
        let error = editor
            .window(&["exec", &format!("{command} next.txt")])
            .stderr;
        let cause = "src/next.txt already exists; choose another name";
        assert!(error.contains(cause), "{command}: {error}");
    }
    assert_eq!(editor.home.ok(&["cat", "src/next.txt"]), "the next file\n");
}

#[test]
fn a_closed_recent_file_follows_a_renamed_directory_with_its_cursor() {
    let mut editor = project(true);
    editor.command("New next.txt:1:5");
    editor.ui.wait_for("the next file");
    editor.command("Del");
    editor.ui.wait_for("the main file");

    editor.ui.keys(&format!("{TREE}{HOME}jjr{CLEAR}lib\r"));
    editor.ui.keys("\x0bonext\rvery ");
    wait_text(&editor, "lib/next.txt", "the very next file\n");
}

#[test]
fn a_buffer_keeps_its_new_name_through_undo_and_in_another_session() {
    let mut editor = project(true);
    editor
        .home
        .ok(&["--session", "other", "open", "src/main.txt"]);
    editor.ui.keys("typo ");
    editor.command("RenameFile new.txt");
    wait_text(&editor, "src/new.txt", "typo the main file\n");
    editor.command("Undo");
    wait_text(&editor, "src/new.txt", "the main file\n");
    let buffers = || editor.home.ok(&["--session", "other", "ls", "--buffers"]);
    let patience = Patience::new();
    while !buffers().contains("src/new.txt") {
        patience.check(buffers);
    }
    editor
        .home
        .ok(&["--session", "other", "put", "src/new.txt"]);
    assert!(!editor.home.files().join("src/main.txt").exists());
}

#[test]
fn a_link_is_deleted_without_its_target_after_one_question() {
    let mut editor = project(false);
    let files = editor.home.files();
    symlink("src", files.join("a-directory")).unwrap();
    symlink("src/next.txt", files.join("a-file")).unwrap();
    editor.command("New ../a-file");
    editor.ui.wait_for("the next file");
    editor.command("DeleteFile");
    editor.ui.wait_for("tree wants to change files");
    trust_for(&mut editor.ui, "DeleteFile");
    editor.ui.wait_for("Move a-file to the trash?");
    editor.ui.choose(1);
    editor.ui.keys(TREE);
    editor.ui.wait_for("a-directory@");
    editor.ui.keys(&format!("{HOME}jd"));
    editor.ui.choose(1);
    editor.ui.wait_gone("to the trash?");
    editor.ui.wait_gone("a-directory@");
    assert!(!files.join("a-file").is_symlink() && files.join("src/next.txt").exists());
    assert!(!editor.home.ok(&["trust", "--list"]).contains("trusted "));

    editor.command("Del");
    editor.ui.wait_gone(".gitignore");
    editor.ui.keys(TREE);
    editor.ui.wait_for(".gitignore");
}

#[test]
fn two_uis_in_two_projects_each_have_their_tree() {
    let mut editor = project(false);
    editor.ui.keys(TREE);
    editor.ui.wait_for("next.txt");
    let root = editor.home.path().join("other");
    fs::create_dir_all(root.join(".git")).unwrap();
    fs::write(root.join(".git/HEAD"), "ref: refs/heads/main\n").unwrap();
    fs::write(root.join("open.txt"), "the other project\n").unwrap();
    fs::write(root.join("beside.txt"), "").unwrap();
    let mut other = Pty::apex_of(&editor.home, &["open.txt"], |command| command.cwd(&root));
    other.wait_for("the other project");
    other.keys(TREE);
    other.wait_for("beside.txt");
    other.wait_gone("next.txt");
    editor.ui.keys(&format!("{DOWN}\r"));
    editor.ui.wait_for("the next file");
    assert!(!editor.ui.text().contains("beside.txt"));
}

#[test]
fn a_project_gets_its_tree_back_after_a_switch_and_in_a_new_ui() {
    let mut editor = project(false);
    editor.ui.keys(TREE);
    editor.ui.wait_for("next.txt");
    editor.ui.keys("\x11");
    editor.ui.end();
    let root = editor.home.path().join("other");
    fs::create_dir_all(&root).unwrap();
    fs::write(root.join("open.txt"), "the other project\n").unwrap();
    fs::write(root.join("beside.txt"), "").unwrap();
    let mut ui = Pty::apex_of(&editor.home, &["open.txt"], |command| command.cwd(&root));
    ui.wait_for("the other project");
    ui.wait_gone("main.txt");
    ui.keys(TREE);
    ui.wait_for("beside.txt");
    ui.keys("\x1bhr\r");
    ui.wait_for("the main file");
    ui.wait_for("next.txt");
    ui.wait_gone("open.txt");
    ui.keys("\x11");
    ui.end();
    let ui = Pty::apex_of(&editor.home, &[], |command| command.cwd(&root));
    ui.wait_for("the other project");
    ui.wait_for("beside.txt");
    ui.wait_gone("main.txt");
}

#[test]
fn the_first_screen_follows_the_directory_in_which_apex_starts() {
    let home = Home::new();
    fs::create_dir(home.files().join("src")).unwrap();
    home.file("src/inner.txt", b"");
    home.commit_files();
    home.add_tool("tree");

    // The home directory is not a project, and has no tree.
    let mut ui = Pty::apex_of(&home, &[], |command| command.cwd(home.path()));
    ui.wait_for("New here?");
    let mut peer = Peer::follow(&home);
    peer.wait(|peer| peer.state().meta().execs.back().map(drop));
    ui.keys("\x11");
    ui.end();

    for directory in ["src", ""] {
        let directory = home.files().join(directory);
        let mut ui = Pty::apex_of(&home, &[], |command| command.cwd(&directory));
        ui.wait_for("▾ src");
        ui.wait_for("New here?");
        ui.keys("\x11");
        ui.end();
    }
    assert!(!home.ok(&["window", "ls"]).contains("+Errors"));
}

#[test]
fn every_folder_of_the_project_has_a_row_that_opens_its_tree() {
    let home = Home::new();
    let folders = ["shop", "blog", "api"];
    for folder in folders {
        fs::create_dir_all(home.files().join(folder).join(".git")).unwrap();
        home.file(&format!("{folder}/.git/config"), b"");
        home.file(&format!("{folder}/{folder}.txt"), b"");
    }
    home.add_tool("tree");
    let mut ui = Pty::apex_of(&home, &folders, |command| command.cwd(home.files()));
    ui.wait_for("shop.txt");

    for folder in ["api", "blog", "shop"] {
        let row = ui.wait_for(&format!("▸ {folder}"));
        ui.click(Button::B1, row);
        ui.wait_for(&format!("{folder}.txt"));
    }
    ui.wait_gone("blog.txt");
}

#[test]
fn a_deleted_file_takes_its_window_with_it() {
    let mut editor = project(true);
    editor.command("New next.txt");
    editor.ui.wait_tag("src/next.txt");

    editor.command("DeleteFile");
    editor.ui.choose(1);
    editor.ui.wait_tag("src/main.txt");
    editor.ui.wait_gone("next.txt");
}

#[test]
fn a_folder_that_is_not_deleted_keeps_its_windows() {
    let mut editor = project(true);
    editor.ui.keys("unsaved ");
    wait_text(&editor, "src/main.txt", "unsaved the main file\n");
    editor.command("New next.txt");
    editor.ui.wait_tag("src/next.txt");

    editor.command("New .");
    editor.ui.wait_for("deep/");
    editor.command("DeleteFile");
    editor.ui.wait_for("Move all of src/ to the trash?");
    editor.ui.choose(1);
    editor.ui.wait_for("it has unsaved changes");
    assert!(editor.home.ok(&["window", "ls"]).contains("src/next.txt"));
}

#[test]
fn selected_files_are_copied_moved_and_deleted_together() {
    const SHIFT_DOWN: &str = "\x1b[1;2B";
    let mut editor = project(true);
    let files = editor.home.files();
    editor.ui.keys(TREE);
    editor.ui.wait_for("next.txt");

    editor.ui.keys(&format!("{SHIFT_DOWN}r"));
    editor.ui.wait_for("several files cannot get one name");
    editor.ui.keys("\x03\x16");
    editor.ui.wait_for("next-copy.txt");
    let copy = fs::read_to_string(files.join("src/main-copy.txt"));
    assert_eq!(copy.unwrap(), "the main file\n");

    editor.ui.keys(&format!("{SHIFT_DOWN}x/out\rp"));
    editor.ui.wait_for("▾ out");
    editor.ui.keys(&format!("/next-copy\r{SHIFT_DOWN}d"));
    editor.ui.wait_for("Move 2 items to the trash?");
    assert_eq!(fs::read_dir(files.join("out")).unwrap().count(), 2);
    editor.ui.choose(1);
    editor.ui.wait_gone("to the trash?");
    editor.ui.wait_for("main-copy.txt");
    editor.ui.wait_gone("next");
    assert_eq!(fs::read_dir(files.join("out")).unwrap().count(), 0);

    editor.ui.keys("/main.txt\r");
    editor.command("TreeDuplicate");
    editor.ui.wait_for("main-copy2.txt");
}

#[test]
fn the_first_screen_has_the_tree_until_a_file_is_opened_from_elsewhere() {
    let mut editor = project(true);
    editor.command("Del");
    editor.ui.wait_for("▸ src");
    editor.ui.wait_for("Recent files");

    editor.ui.keys(&format!("{DOWN}\r!"));
    wait_text(&editor, "src/main.txt", "!the main file\n");
    editor.ui.wait_gone("▸ out");
}

#[test]
fn a_folder_does_not_expand_while_it_is_dragged() {
    let mut editor = project(true);
    editor.home.file("out/main.txt", b"another\n");
    editor.ui.keys(TREE);
    let [from, to] = ["▸ out", "▾ src"].map(|text| editor.ui.wait_for(text));
    let report = |(x, y): (u16, u16), end| format!("\x1b[<0;{};{}{end}", x + 4, y + 1);

    editor.ui.keys(&report(from, 'M'));
    editor.sync();
    editor.ui.keys(&report(to, 'm'));
    editor.ui.wait_for("Move all of out/ into src/?");
    editor.ui.keys("\x1b[27u");
    editor.ui.wait_gone("Move all of");
    assert_eq!(editor.ui.wait_for("▸ out"), from);
}

#[test]
fn a_dragged_file_moves_after_a_question_and_replaces_none() {
    let mut editor = project(true);
    let files = editor.home.files();
    editor.home.file("out/main.txt", b"another\n");
    editor.ui.keys(TREE);

    for (name, outcome) in [("main.txt", "would be there twice"), ("next.txt", "▾ out")] {
        let [from, to] = [&format!("    {name}"), "▸ out"].map(|text| editor.ui.wait_for(text));
        let report = |(x, y): (u16, u16), end| format!("\x1b[<0;{};{}{end}", x + 6, y + 1);
        editor.ui.keys(&(report(from, 'M') + &report(to, 'm')));
        editor.ui.wait_for(&format!("Move {name} into out/?"));
        editor.ui.choose(1);
        editor.ui.wait_for(outcome);
    }

    let read = |name| fs::read_to_string(files.join(name)).unwrap();
    assert_eq!(read("out/main.txt"), "another\n");
    assert_eq!(read("out/next.txt"), "the next file\n");
    assert!(!files.join("src/next.txt").exists());
}
