//! Searching in a panel, and replacing in more files than can be open.

use std::fs;

use apex_tests::harness::home::Patience;
use apex_tests::harness::processes::listener;
use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home, of_run};
use rustix::process::{Signal, kill_process};

const ESC: &str = "\x1b[27u";

fn project() -> Editor {
    let home = Home::new();
    fs::create_dir(home.files().join("lib")).unwrap();
    home.file("lib/b.txt", b"Needle two\nneedles three\n");
    home.file("a.txt", b"first\nneedle one\n");
    let start = home.file("start", b"START\n");
    Editor::open(home, "find", &start)
}

#[test]
fn the_pickers_results_stay_in_a_panel_while_they_are_visited() {
    let mut editor = project();
    editor.ui.keys("\x1b/needle");
    editor.ui.wait_for("3/3");
    editor.ui.keys("\x1b?\r");
    editor.ui.wait_for("3 results in 2 files of files/");

    // The line moves before its result is visited.
    editor.home.file("a.txt", b"new\nfirst\nneedle one\n");
    editor.ui.keys("\rpin");
    editor.ui.wait_for("pin one");
    assert_eq!(editor.home.ok(&["cat", "a.txt"]), "new\nfirst\npin one\n");

    editor.ui.keys("\x0bEF\rq");
    editor.ui.wait_gone("3 results");
}

#[test]
fn fields_and_switches_search_again() {
    let mut editor = project();
    editor.command("GrepList needle");
    editor.ui.wait_for("3 results");

    let switch = editor.ui.wait_for("[ ] Whole word");
    editor.ui.click(Button::B1, switch);
    editor.ui.wait_for("2 results");
    editor.ui.keys("\x1bc");
    editor.ui.wait_for("1 result in 1 file");

    editor.ui.keys("\x1b[B/Not\r\ra.*\r");
    editor.ui.wait_for("No matches");
    editor.ui.keys("f\x15two\rrtoo\r");
    editor.ui.wait_for("1 of 1 change");
    editor.ui.keys("a");
    editor.ui.wait_for("Changed 1 line");
    let text = editor.home.ok(&["cat", "lib/b.txt"]);
    assert_eq!(text, "Needle too\nneedles three\n");
}

#[test]
fn clicks_through_the_results_leave_one_tab() {
    let mut editor = project();
    editor.command("GrepList needle");

    for (row, shown) in [("needle one", "first"), ("needles three", "▎ lib/b.txt")] {
        let place = editor.ui.wait_for(row);
        editor.ui.click(Button::B1, place);
        editor.ui.wait_for(shown);
    }
    editor.ui.wait_for("start  b.txt");
}

#[test]
fn closing_a_panel_closes_its_comparison() {
    let mut editor = project();
    editor.command("GrepReplace needle");
    editor.ui.keys("pin\r");
    editor.ui.wait_for("pin one");

    editor.ui.keys("q");
    editor.ui.wait_for("START");
    editor.ui.wait_gone("after replacing");
    assert!(!editor.home.ok(&["window", "ls"]).contains('+'));
}

#[test]
fn saving_a_replacement_opens_no_file_and_the_timeline_takes_it_back() {
    let home = Home::new();
    let closed = ["a", "b"].map(|name| home.file(name, b"the old text\r\n"));
    let start = home.file("start", b"old start\n");
    home.commit_files();
    home.ok(&["trust"]);
    let on_disk = || {
        closed
            .each_ref()
            .map(|path| fs::read_to_string(path).unwrap())
    };

    let mut editor = Editor::open(home, "find", &start);
    editor.command("GrepReplace old");
    editor.ui.keys("new\r");
    editor.ui.wait_for("3 of 3 changes");
    editor.ui.keys("A");
    editor.ui.wait_for("Changed 3 lines in 3 files");

    let home = &editor.home;
    assert_eq!(on_disk(), ["the new text\r\n"; 2]);
    assert_eq!(home.ok(&["cat", "start"]), "new start\n");
    assert_eq!(fs::read_to_string(&start).unwrap(), "old start\n");
    assert!(!home.ok(&["window", "ls"]).contains("files/b"));

    let id = home.json(&["history", "timeline", "--json"])[0]["id"].to_string();
    home.ok(&["history", "undo", &id, "--yes"]);
    assert_eq!(on_disk(), ["the old text\r\n"; 2]);
    assert_eq!(home.ok(&["cat", "start"]), "old start\n");
}

#[test]
fn an_interrupted_replacement_is_reported_and_can_be_finished() {
    let home = Home::new();
    let paths = Vec::from_iter((1000..3500).map(|number| home.file(&number.to_string(), b"old\n")));
    let start = home.file("start", b"START\n");
    home.commit_files();
    home.ok(&["trust"]);
    let count = |text: &str| {
        let texts = paths.iter().map(|path| fs::read_to_string(path).unwrap());
        texts.filter(|found| found == text).count()
    };

    // Replacing a second time would give another result.
    let mut editor = Editor::open(home, "find", &start);
    let daemon = listener(&editor.home.socket()).unwrap();
    editor.command("GrepReplace old");
    editor.ui.keys("older\r");
    editor.ui.wait_for("2500 of 2500 changes");
    editor.ui.keys("a");
    editor.ui.choose(1);

    let patience = Patience::new();
    while fs::read(&paths[0]).unwrap() == b"old\n" {
        patience.check_briefly(|| "nothing is replaced".into());
    }
    kill_process(daemon, Signal::KILL).unwrap();

    editor.ui.wait_for("replace (interrupted)");
    assert!(count("old\n") > 0);
    let id = editor.home.json(&["history", "timeline", "--json"])[0]["id"].to_string();

    // A file that is left out can be finished later.
    editor.command(&format!("History finish {id}"));
    editor.ui.wait_for("End: choices");
    editor.ui.keys("\x1b[F");
    editor.ui.wait_for("Leave files out");
    editor.ui.choose(2);
    editor.ui.wait_for("[x] ");
    editor.ui.keys(" ");
    editor.ui.wait_for("[ ] ");
    editor.ui.keys("u");
    editor.ui.wait_for("(in part)");
    assert_eq!(count("old\n"), 1);
    let row = editor.home.json(&["history", "timeline", "--json"])[0].to_string();
    assert!(row.contains("left out"), "{row}");

    editor.home.ok(&["history", "finish", &id]);
    assert_eq!(count("older\n"), paths.len());
}

#[test]
fn a_large_replacement_is_one_operation_that_skips_what_has_changed() {
    let file_count = of_run((1100, 10_000));
    let home = Home::new();
    let name = |number: usize| format!("d{}/f{number}", number % 50);
    let old = "old old\r\n".repeat(5);
    for number in 0..file_count {
        fs::create_dir_all(home.files().join(format!("d{}", number % 50))).unwrap();
        home.file(&name(number), old.as_bytes());
    }
    home.commit_files();
    home.ok(&["trust"]);

    let open = home.files().join(name(0));
    let mut editor = Editor::open(home, "find", &open);
    let on_disk =
        |home: &Home, number| fs::read_to_string(home.files().join(name(number))).unwrap();
    editor.command("GrepReplace old");
    editor.ui.keys("new\r");
    let total = file_count * 10;
    editor.ui.wait_for(&format!("{total} of {total} changes"));

    editor.ui.keys("a");
    editor.ui.wait_for("closed files on disk?");
    editor.ui.keys(&format!("{ESC}a"));
    editor.home.file(&name(1), b"mine\n");
    assert_eq!(on_disk(&editor.home, 2), old);
    editor.ui.choose(1);

    let new = old.replace("old", "new");
    let mut in_order = Vec::from_iter(2..file_count);
    in_order.sort_by_key(|number| name(*number));
    for number in in_order {
        let patience = Patience::new();
        while on_disk(&editor.home, number) != new {
            patience.check(|| format!("{} is not replaced", name(number)));
        }
    }
    editor.ui.wait_for("line 1 has changed or moved");
    assert_eq!(on_disk(&editor.home, 1), "mine\n");
    assert_eq!(on_disk(&editor.home, 0), old);
    assert_eq!(editor.home.ok(&["cat", &name(0)]), new);

    let patience = Patience::new();
    let newest = || editor.home.json(&["history", "timeline", "--json"])[0].take();
    while newest()["summary"] != format!("replace {} lines", (file_count - 1) * 5) {
        patience.check(|| newest().to_string());
    }
    editor
        .home
        .ok(&["history", "undo", &newest()["id"].to_string()]);
    assert!((2..file_count).all(|number| on_disk(&editor.home, number) == old));
    assert_eq!(on_disk(&editor.home, 1), "mine\n");
    assert_eq!(editor.home.ok(&["cat", &name(0)]), old);
}

#[test]
fn a_definition_is_found_by_its_keyword() {
    let mut editor = project();
    editor.home.file("a.py", b"x = Shop()\nclass BigShop:\n");
    editor
        .home
        .file("b.go", b"func (s *T) Shop() {}\n// a Shop\n");

    editor.command("GrepSymbols");
    editor.ui.keys("Shop");
    editor.ui.wait_for("2/2");
    let (_, partial_row) = editor.ui.wait_for("a.py:2: class BigShop");
    let (_, exact_row) = editor.ui.wait_for("b.go:1: func");
    assert!(exact_row < partial_row);

    editor.ui.keys(" in:*.py\r!");
    editor.ui.wait_for("class !BigShop");
}

#[test]
fn a_name_leads_to_its_definition_and_its_uses_without_a_server() {
    let mut editor = project();
    editor.home.file("a.shop", b"Shop()\nplace = Shop(Till)\n");
    editor.home.file("b.shop", b"# Shops\nclass Shop:\n");
    editor.home.add_tool("lsp");
    editor.home.ok(&["trust"]);
    editor.command("New a.shop");
    editor.ui.wait_for("place = Shop");

    editor.command("Refs");
    editor.ui.wait_for("lines with the word Shop");
    editor.ui.wait_for("3/3");
    editor.ui.keys(ESC);

    editor.command("Def");
    editor.ui.wait_for("# Shops");
    editor.ui.keys("Big");
    editor.ui.wait_for("class BigShop:");
}

#[test]
fn renaming_without_a_server_is_a_replacement_to_review() {
    let mut editor = project();
    editor.home.file("a.shop", b"till tills Till\n");
    editor.home.file("b.shop", b"(till)\n");
    editor.home.add_tool("lsp");
    editor.home.ok(&["trust"]);
    editor.command("New a.shop");
    editor.ui.wait_for("till tills");

    editor.command("Rename");
    editor.ui.keys("$1\r");
    editor.ui.wait_for("2 of 2 changes");
    editor.ui.keys("a");
    editor.ui.wait_for("Changed 2 lines");
    assert_eq!(editor.home.ok(&["cat", "a.shop"]), "$1 tills Till\n");
}

#[test]
fn a_picker_that_is_opened_again_still_hands_over_the_last_search() {
    let mut editor = project();
    editor.ui.keys("\x1b/needle");
    editor.ui.wait_for("3/3");
    editor.ui.keys(&format!("{ESC}\x1b/"));
    editor.ui.wait_for("the last search");
    editor.ui.keys("\x1b?\r");
    editor.ui.wait_for("3 results in 2 files");
}

#[test]
fn the_keys_for_a_replacement_without_matches_stay_out_of_the_file() {
    let mut editor = project();
    editor.command("GrepReplace (?<=absent) is:regex");
    editor.ui.keys("new\ra");
    editor.ui.wait_for("there is nothing to replace");
    editor.ui.wait_for("invalid pattern: look-around");
    editor.ui.keys("qtyped ");
    editor.ui.wait_for("typed START");
}

#[test]
fn a_change_stays_left_out_when_the_replacement_changes() {
    let mut editor = project();
    editor.home.file("twins", b"x pin\nx pin\n");
    editor.command("GrepReplace pin");
    editor.ui.keys("nail\r ");
    editor.ui.wait_for("1 of 2 changes");

    editor.home.file("twins", b"\nx pin\nx pin\n");
    editor.ui.keys("rtack\ra");
    editor.ui.wait_for("Changed 1 line");
    assert_eq!(editor.home.ok(&["cat", "twins"]), "\nx pin\nx tack\n");

    // Undo selects the text that it restores, which must not be the whole line.
    editor.ui.keys("\x1aZ");
    editor.ui.wait_for("3 x Z");
}

/// Proposes to replace the two equal lines of `twins`, and leaves the first one out.
fn twins_with_the_first_left_out() -> Editor {
    let mut editor = project();
    editor.home.file("twins", b"head\npin\npin\ntail\n");
    editor.command("GrepReplace pin");
    editor.ui.keys("nail\r ");
    editor.ui.wait_for("1 of 2 changes");
    editor
}

#[test]
fn a_line_that_was_left_out_is_not_replaced_in_the_place_of_its_twin() {
    let mut editor = twins_with_the_first_left_out();
    editor.home.file("twins", b"\nhead\npin\npin\ntail\n");
    editor.ui.keys("a");
    editor.ui.wait_for("twins:3: skipped");

    editor.command("GrepReplace pin");
    editor.ui.keys("nail\ra");
    editor.ui.wait_for("Changed 1 line");
    let text = editor.home.ok(&["cat", "twins"]);
    assert_eq!(text, "\nhead\npin\nnail\ntail\n");
}

#[test]
fn a_change_stays_left_out_when_its_file_is_renamed() {
    let mut editor = twins_with_the_first_left_out();
    let files = editor.home.files();
    fs::rename(files.join("twins"), files.join("pair")).unwrap();
    editor.ui.keys("s");
    editor.ui.wait_for("2 unticked: may be what you left out");
    editor.ui.keys("a");
    editor.ui.wait_for("every change is left out");
}

#[test]
fn a_restart_of_the_tool_does_not_tick_a_change_again() {
    let mut editor = twins_with_the_first_left_out();
    editor.restart_tool();
    editor.command("GrepReplace pin");
    editor.ui.keys("nail\r");
    editor.ui.wait_for("2 unticked: may be what you left out");
}
