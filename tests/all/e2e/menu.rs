//! The menu's jobs that need a real disk.

use std::fs;
use std::path::Path;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Pty};

const MENU: &str = "\x0b";

#[test]
fn save_as_renames_the_open_file_and_overwrites_no_other() {
    let home = Home::new();
    let (old, other) = (home.file("a.txt", b"one\n"), home.file("b.txt", b"two\n"));
    let mut ui = Pty::apex(&home, &[text(&old)]);
    ui.wait_for("one");
    ui.keys(&format!("x{MENU}Fab.txt\r"));
    ui.wait_for("exists");
    ui.keys(&format!("\x1b[27u{MENU}Fac.txt\r"));
    ui.wait_tag("c.txt");
    ui.wait_gone("•");
    let read = |path| fs::read_to_string(path).unwrap();
    let files = [old, other, home.files().join("c.txt")];
    assert_eq!(files.map(read), ["one\n", "two\n", "xone\n"]);
}

#[test]
fn a_chosen_theme_is_kept_beside_the_other_settings() {
    let home = Home::new();
    let settings = home.path().join("config/apex/settings.toml");
    fs::create_dir_all(settings.parent().unwrap()).unwrap();
    fs::write(&settings, "# mine\ntheme = \"light\"\nwrap = false\n").unwrap();
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("one");
    ui.keys(&format!("{MENU},cdracula\r"));
    wait_file(
        &ui,
        &settings,
        "# mine\ntheme = \"dracula\"\nwrap = false\n",
    );
}

#[test]
fn saving_into_a_missing_folder_offers_to_create_it() {
    let home = Home::new();
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("one");
    ui.keys(&format!("{MENU}Fanew/deep/b.txt\r"));
    ui.wait_for("Create the folder and save");
    assert!(!home.files().join("new").exists());

    ui.choose(1);
    wait_file(&ui, &home.files().join("new/deep/b.txt"), "one\n");
    ui.wait_tag("b.txt");
}

#[test]
fn tab_completes_a_path_that_an_entry_asks_for() {
    let home = Home::new();
    fs::create_dir(home.files().join("my notes")).unwrap();
    home.file("my notes/other.txt", b"two\n");
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("one");
    ui.keys(&format!("{MENU}FDmy\to\t\r"));
    ui.wait_for("two");
}

#[test]
fn a_setting_is_saved_for_the_project_but_not_through_a_link() {
    let home = Home::new();
    let (root, elsewhere) = (home.files(), home.path().join("elsewhere"));
    fs::create_dir(root.join(".git")).unwrap();
    fs::create_dir(&elsewhere).unwrap();
    std::os::unix::fs::symlink(&elsewhere, root.join(".apex")).unwrap();
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("one");

    let choice = format!("{MENU},prulers\r80\r");
    ui.keys(&choice);
    ui.wait_for("behind a link");
    assert_eq!(fs::read_dir(&elsewhere).unwrap().count(), 0);

    fs::remove_file(root.join(".apex")).unwrap();
    ui.keys(&choice);
    wait_file(&ui, &root.join(".apex/settings.toml"), "rulers = \"80\"\n");
}

#[test]
fn the_panel_has_several_terminals_and_returns_to_the_last_used_one() {
    let home = Home::new();
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\n"))]);
    ui.wait_for("one");
    ui.keys(&format!("{MENU}techo first$((1+1))\r"));
    ui.wait_for("first2");
    ui.keys("\x1dwTecho second$((1+1))\r");
    ui.wait_for("second2");
    ui.wait_for("Terminal  Terminal 2");

    ui.keys("\x1dt");
    ui.wait_gone("second2");
    ui.keys(&format!("{MENU}t"));
    ui.wait_for("second2");
}

#[track_caller]
fn wait_file(ui: &Pty, path: &Path, expected: &str) {
    let patience = Patience::new();
    while fs::read_to_string(path).unwrap_or_default() != expected {
        patience.check(|| ui.text());
    }
}
