//! The default screen: window sizes, tags, the gutter and themes.

use std::fs;

use apex_tests::harness::home::program;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Home, Pty};

fn start(home: &Home, arguments: &[&str], width: u16, height: u16) -> Pty {
    Pty::program(home, (&program("apex"), arguments), (width, height), |_| {})
}

/// Writes a file whose lines are its name and their number.
fn numbered(home: &Home, name: &str) {
    let lines: String = (1..=99).map(|line| format!("{name}-{line}.\n")).collect();
    home.file(name, lines.as_bytes());
}

fn run(ui: &mut Pty, command: &str) {
    ui.keys(&format!("\x1b[19~{command}\r"));
}

#[test]
fn a_file_gets_the_screen_and_grants_get_one_line() {
    let home = Home::new();
    numbered(&home, "a");
    home.install("plumb");
    let mut ui = start(&home, &["a"], 80, 24);
    for expected in ["needs permission", "21 a-21.", " 1:1"] {
        ui.wait_for(expected);
    }
    ui.click(Button::B1, ui.wait_for("-20."));
    ui.wait_for(" 20:2");
    run(&mut ui, "Grants");
    ui.wait_for("Grant plumb");
    ui.wait_for("a-2");
    run(&mut ui, "seq -f out%g 50");
    ui.wait_for("out50");
    ui.wait_for("out46");
}

#[test]
fn paths_are_relative_to_the_repository_and_panes_survive_a_reattach() {
    let home = Home::new();
    fs::create_dir_all(home.files().join("src")).unwrap();
    home.git(&["init"]);
    numbered(&home, "src/a");
    numbered(&home, "src/b");
    let start_in_src = |arguments: &[&str]| {
        Pty::program(&home, (&program("apex"), arguments), (100, 24), |command| {
            command.cwd(home.files().join("src"));
        })
    };
    let mut ui = start_in_src(&["a"]);
    ui.wait_for("▎ src/a");
    ui.wait_for("Ctrl-K menu");
    ui.keys("\x1b3");
    run(&mut ui, "New b");
    assert_eq!(ui.wait_for("▎ src/b"), (50, 1));
    run(&mut ui, "no-such-program");
    assert_eq!(ui.wait_for("not found").1, 23, "a short error is a message");
    run(&mut ui, "echo $((6*7))!");
    ui.wait_for("▎ Output");
    ui.wait_for("│ 42!");
    ui.keys("\x11");
    ui.end();
    let ui = start_in_src(&[]);
    for expected in ["▎ src/a", "▎ src/b", "│ 42!"] {
        ui.wait_for(expected);
    }
}

#[test]
fn twenty_files_leave_room_for_the_focused_one() {
    let home = Home::new();
    home.use_columns();
    numbered(&home, "f0");
    let mut ui = start(&home, &["f0"], 80, 24);
    for n in 1..20 {
        numbered(&home, &format!("f{n}"));
        run(&mut ui, &format!("New f{n}"));
        ui.wait_for(&format!("f{n}-19."));
    }
    ui.wait_for("17 more");
    run(&mut ui, "New f3");
    ui.wait_for("f3-19.");
    run(&mut ui, "Del");
    ui.wait_for("f19-19.");
    ui.keys("\x1b[1;3B");
    ui.wait_for("f0-19.");
}

#[test]
fn a_new_window_takes_empty_rows_first() {
    let home = Home::new();
    home.use_columns();
    home.file("short", b"first\nlast\n");
    numbered(&home, "long");
    let mut ui = start(&home, &["short"], 80, 50);
    run(&mut ui, "New long");
    ui.wait_for("long-40.");
    ui.wait_for("2 last");
}

#[test]
fn output_gets_a_second_column_on_a_wide_screen() {
    let home = Home::new();
    home.use_columns();
    numbered(&home, "a");
    numbered(&home, "b");
    let mut ui = start(&home, &["a"], 160, 50);
    run(&mut ui, "echo b:$((6*7))");
    let location = ui.wait_for("b:42");
    assert!(location.0 > 80, "{ui:?}");
    ui.wait_for("a-47.");
    ui.click(Button::B1, location);
    ui.click(Button::B3, location);
    assert!(ui.wait_for("b-42.").0 < 80, "{ui:?}");
    ui.point_at_tag("+Errors");
    let (x, y) = ui.wait_for("+Errors Del");
    ui.click(Button::B2, (x + 9, y));
    ui.wait("one column", |screen| {
        (screen.row(1).matches("Delcol").count() == 1).then_some(())
    });
}

#[test]
fn a_long_path_is_shortened_and_lines_wrap_at_words() {
    let home = Home::new();
    let directory = "directory/".repeat(9);
    fs::create_dir_all(home.files().join(&directory)).unwrap();
    let name = format!("{directory}notes");
    home.file(
        &name,
        format!("{}overflowing", "word ".repeat(14)).as_bytes(),
    );
    let mut ui = start(&home, &[&name], 80, 24);
    ui.wait_for("↪ overflowing");
    ui.keys("typed");
    let (x, y) = ui.wait_for("• …");
    ui.keys(&format!("\x1b[<35;{};{}M", x + 3, y + 1));
    let undo = ui.wait_for("Undo Put");
    assert_eq!(undo.1, 1);
    ui.click(Button::B2, undo);
    ui.wait_gone("typed");
    home.ok(&["set", "line-numbers", "off"]);
    ui.wait_for("│↪overflowing");
    ui.click(Button::B1, ui.wait_for("…/directory"));
    ui.wait_gone("…/directory");
}

#[test]
fn the_acme_preset_keeps_the_listing_and_has_no_gutter() {
    let home = Home::new();
    home.use_acme_preset();
    numbered(&home, "a");
    let ui = start(&home, &["a"], 80, 24);
    assert_eq!(ui.wait_for("a-1."), (1, 14));
    ui.wait_tag("files/");
}

#[test]
fn themes_follow_the_terminal_and_come_from_files() {
    let home = Home::new();
    numbered(&home, "a");
    let mut ui = start(&home, &["a"], 80, 24);
    let changed = |ui: &Pty, old| {
        ui.wait("another colour", |screen| {
            screen.colour_of("a-1.").filter(|new| Some(*new) != old)
        })
    };
    let dark = changed(&ui, None);
    ui.keys("\x1b]11;rgb:ffff/ffff/ffff\x1b\\");
    let light = changed(&ui, Some(dark));
    let path = home.path().join("config/apex/themes/mine.toml");
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, "[palette]\ntext = 'maroon'").unwrap();
    run(&mut ui, "Theme mine");
    ui.wait_for("themes/mine.toml:2: unknown colour");
    fs::write(&path, "[palette]\ntext = '#800000'").unwrap();
    run(&mut ui, "Theme mine");
    assert_ne!(changed(&ui, Some(light)), dark);
}

#[test]
fn the_theme_picker_previews_a_file_in_helixs_directory() {
    let home = Home::new();
    numbered(&home, "a");
    let path = home.path().join("config/helix/themes/zzsea.toml");
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, "'ui.text' = '#00ff00'").unwrap();
    let mut ui = start(&home, &["a"], 80, 24);
    let before = ui.wait("the text", |screen| screen.colour_of("a-1."));
    run(&mut ui, "Theme");
    ui.keys("zzsea");
    ui.wait_for("from Helix");
    ui.wait("the preview", |screen| {
        screen.colour_of("a-1.").filter(|colour| *colour != before)
    });
    ui.keys("\x1b");
    ui.wait("the old colour", |screen| {
        screen.colour_of("a-1.").filter(|colour| *colour == before)
    });
}

#[test]
fn a_new_file_with_a_bad_address_gets_the_screen() {
    let home = Home::new();
    let ui = start(&home, &["new:4:16"], 160, 24);
    ui.wait_tag("new");
    ui.wait("no listing", |screen| {
        screen.find_tag("/").is_none().then_some(())
    });
}
