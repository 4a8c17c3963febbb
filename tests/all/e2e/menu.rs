//! The menu's jobs that need a real disk.

use std::fs;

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
    ui.keys(&format!("{MENU}Fac.txt\r"));
    ui.wait_for("c.txt Del Snarf Undo |");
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
    let patience = Patience::new();
    let expected = "# mine\ntheme = \"dracula\"\nwrap = false\n";
    while fs::read_to_string(&settings).unwrap() != expected {
        patience.check(|| ui.text());
    }
}
