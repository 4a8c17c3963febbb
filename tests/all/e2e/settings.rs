//! `apex settings`, and mistakes in settings and key bindings.

use std::fs;

use apex_tests::harness::{Home, Pty};

fn configure(home: &Home, name: &str, text: impl AsRef<[u8]>) {
    let path = home.path().join("config/apex").join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

#[test]
fn settings_are_listed_and_misspelled_keys_get_a_warning() {
    let home = Home::new();
    let _daemon = home.daemon();
    home.ok(&["open", "a.txt"]);
    let warning = home.run(&["set", "theme", "drak"]).stderr;
    assert!(warning.contains("no theme \"drak\""), "{warning}");
    fs::create_dir_all(home.path().join("config/apex/themes")).unwrap();
    configure(&home, "themes/mine.toml", "inherits = 'dark'");
    for theme in ["mine", "dark"] {
        assert_eq!(home.run(&["set", "theme", theme]).stderr, "");
    }
    assert_eq!(home.run(&["set", "tool.mine.size", "3"]).stderr, "");
    let set = home.run(&["set", "line_numbers", "off"]);
    assert_eq!(set.code, Some(0));
    assert!(
        set.stderr.contains("did you mean line-numbers?"),
        "{}",
        set.stderr
    );
    let warning = home.run(&["set", "wrap", "never"]).stderr;
    assert!(
        warning.contains("use prose or words or off or characters"),
        "{warning}"
    );
    for record in ["command.Foo", "trust.question.0.lsp"] {
        let set = home.run(&["set", record, "x"]);
        assert!(
            set.code == Some(2) && set.stderr.contains("internal state"),
            "{}",
            set.stderr
        );
    }
    let list = home.ok(&["settings"]);
    for line in [
        "theme = dark  (default: auto)",
        "indent = on",
        "tool.mine.size = 3",
    ] {
        assert!(list.contains(line), "{list}");
    }
    for (text, expected) in [
        (
            "\u{feff}\r\nthme = 'dark'\r\n",
            "line 2: unknown setting thme; did you mean theme?",
        ),
        (
            "[tool.tidy]\n\noff = ['a']",
            "line 3: tool.tidy.off must be a string",
        ),
        (
            "\u{feff}indent = false\r\nterminal.copy = true\r\n",
            "line 2: unknown value \"true\" for terminal.copy; use yes or no",
        ),
        ("\ntheme = dark", "settings.toml: line 2: "),
    ] {
        configure(&home, "settings.toml", text);
        let warnings = home.run(&["settings"]).stderr;
        assert!(warnings.contains(expected), "{warnings}");
    }
}

#[test]
fn the_configuration_files_open_with_a_template_and_saving_them_takes_effect() {
    let home = Home::new();
    let _daemon = home.daemon();
    fs::write(home.files().join("a.py"), "pass\n").unwrap();
    let mut ui = Pty::apex(&home, &["a.py"]);
    ui.wait_for("pass");
    ui.keys("\x1bxSettings\r");
    ui.wait_for("# apex's settings");
    ui.keys("pairs = false\rthme = 1\r\x13");
    ui.wait_for("settings.toml: line 2");
    assert!(home.run(&["settings"]).text().contains("pairs = false"));

    ui.keys("\x1bpopen-keys\r");
    ui.wait_for("# Your key bindings");
    // Creating the file reloads it too. An error separates that message from the one for the save.
    ui.keys("actions.F10 = 'palettes'\r\x13");
    ui.wait_for("keys.toml: line 1");
    ui.wait_gone("keys.toml was reloaded");
    ui.keys("\x1b[D\x1b[D\x7f\x13");
    ui.wait_for("keys.toml was reloaded");
    ui.keys("\x1b[21~");
    ui.wait_for("Enter accept");
}

#[test]
fn a_program_gets_the_keys_of_sequences_and_modes_unless_they_are_reserved() {
    let home = Home::new();
    let _daemon = home.daemon();
    let keys = "[terminal]\n'Ctrl-B X' = 'command-line'\n[mode.m]\ninitial = true\nq = 'quit'";
    configure(&home, "keys.toml", keys);
    let mut ui = Pty::apex(&home, &[]);
    ui.wait_for("[m]");
    ui.keys("\x1bxTerm sh -c 'echo re''ady; cat'\r");
    ui.wait_for("ready");
    ui.keys("\x1bhq\x02");
    ui.wait_for("x Command line");
    ui.keys("yz");
    ui.wait_for("^[hqz");
}

#[test]
fn snippets_are_read_from_the_configuration_directory() {
    let home = Home::new();
    let _daemon = home.daemon();
    fs::write(home.files().join("a.py"), "pass\n").unwrap();
    let snippets = r#"{ "a": { "prefix": "d" }, "b": { "prefix": "im", "body": "import $1\n" } }"#;
    configure(&home, "snippets/python.json", snippets);
    let mut ui = Pty::apex(&home, &["a.py"]);
    ui.wait_for("snippets/python.json: line 1: a: missing field");
    ui.keys("im\tos");
    ui.wait_for("import os");
}

#[test]
fn actions_are_bound_by_name_and_mistakes_are_located() {
    let home = Home::new();
    let _daemon = home.daemon();
    fs::write(home.files().join("a.py"), "pass\n").unwrap();
    configure(&home, "keys.toml", "[actions]\nCtrl-T = 'toggle-comment'");
    let mut ui = Pty::apex(&home, &["a.py"]);
    ui.wait_for("pass");
    ui.keys("\x14");
    ui.wait_for("# pass");
    configure(&home, "keys.toml", "[actions]\nCtrl-T = 'sav'");
    Pty::apex(&home, &["a.py"]).wait_for("keys.toml: line 2: unknown action sav");
}

#[test]
fn configuration_files_work_with_any_line_ending_and_in_utf_16() {
    let utf16: fn(&str) -> Vec<u8> = |text| {
        let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    let with_cr: fn(&str) -> Vec<u8> = |text| text.replace('\n', "\r").into();

    for encode in [with_cr, utf16] {
        let home = Home::new();
        let keys = "# Mine\n[actions]\nCtrl-T = 'toggle-comment'\n";
        configure(&home, "keys.toml", encode(keys));
        let settings = "# Mine\nbuild.command = 'echo mine'\ntab = [\n";
        configure(&home, "settings.toml", encode(settings));
        let snippets = "// Mine\n{ \"a\": { \"prefix\": \"im\", \"body\": \"import\" } }\n";
        configure(&home, "snippets/python.json", encode(snippets));
        home.file("a.py", b"pass\n");

        let _daemon = home.daemon();
        let mut ui = Pty::apex(&home, &["a.py"]);
        ui.wait_for("pass");
        ui.keys("im\t \x14");
        ui.wait_for("# import pass");
        ui.keys("\x1bb");
        ui.wait_for("$ echo mine");

        let report = home.run(&["doctor"]).text();
        assert!(report.contains(" settings.toml: line 3: "), "{report}");
    }
}

#[test]
fn the_doctor_names_mistakes_in_the_settings_of_the_user_and_of_the_project() {
    let home = Home::new();
    let _daemon = home.daemon();
    configure(&home, "settings.toml", "wrap = 'off'\nthme = 'dark'\n");
    fs::create_dir(home.files().join(".apex")).unwrap();
    home.file(".apex/settings.toml", b"tab = [\n");
    home.commit_files();

    let report = home.run(&["doctor"]).text();
    for mistake in [
        " settings.toml: line 2: unknown setting thme; did you mean theme?",
        "/.apex/settings.toml: line 1: ",
    ] {
        let is_warning = |line: &str| line.starts_with("warning") && line.contains(mistake);
        assert!(report.lines().any(is_warning), "{report}");
    }
}
