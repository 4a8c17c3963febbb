//! acme's features, row by row of its table: a text before, what the hands do, a text after. The
//! last action of a case is the feature; without it the text must come out otherwise.

use super::*;

/// Row, text before, actions, text after. Rows are numbered as in the table of features that apex
/// was made by: mouse 1, keys 3, look 4, commands 5, the shell 6, Edit 7, undo 9.
const CASES: &[(&str, &str, &str, &str)] = &[
    ("1 B1 click", "one two|", "b1 one", "|one two"),
    ("1 B1 sweep", "one two x|", "b1 one .. x", "«one two »x"),
    (
        "1 double click, word",
        "one two|",
        "b1 two\nb1 two",
        "one «two»",
    ),
    (
        "1 double click, brackets",
        "f(a b)|",
        "b1 a b\nb1 a b",
        "f(«a b»)",
    ),
    (
        "1 double click, quotes",
        "say 'a b'|",
        "b1 a b\nb1 a b",
        "say '«a b»'",
    ),
    (
        "1 double click, line",
        "one\ntwo|",
        "b1 one\nb1 one",
        "«one\n»two",
    ),
    (
        "1 double click, element",
        "<p>a <b>x</b></p>|",
        "b1 a <b>\nb1 a <b>",
        "<p>«a <b>x</b>»</p>",
    ),
    (
        "1 chord 1-2 cuts",
        "one two|",
        "press1 one\ndrag two\npress2 two",
        "|two",
    ),
    (
        "1 chord 1-3 pastes",
        "a «one» b",
        "key Ctrl-C\npress1 b\npress3 b",
        "a one «one»b",
    ),
    (
        "1 chord 1-2-3 snarfs",
        "one two|",
        "press1 one\ndrag two\npress2 two\npress3 two",
        "«one »two",
    ),
    (
        "1 chord 1-3-2 does nothing",
        "«x» one",
        "key Ctrl-C\npress1 one\npress3 one\npress2 one",
        "x |one",
    ),
    ("1 B2 executes", "«one» two Cut", "b2 Cut", "| two Cut"),
    (
        "1 chord 2-1 passes an argument",
        "«two» Look two",
        "press2 Look\npress1 Look\nrelease1 Look\nrelease2 Look",
        "two Look «two»",
    ),
    ("1 B3 looks", "foo bar foo|", "b3 foo bar", "foo bar «foo»"),
    (
        "1 B3 backwards",
        "ab x ab y «ab»",
        "key Shift-F6",
        "ab x «ab» y ab",
    ),
    ("3 Left", "ab|", "key Left", "a|b"),
    ("3 Home and End", "one\ntwo|", "key Home", "one\n|two"),
    ("3 Ctrl-A", "one two|", "key Ctrl-A", "|one two"),
    ("3 Ctrl-E", "|one two", "key Ctrl-E", "one two|"),
    ("3 Ctrl-H", "ab|", "key Ctrl-H", "a|"),
    ("3 Ctrl-W", "one two|", "key Ctrl-W", "one |"),
    ("3 Ctrl-U", "x\none two|", "key Ctrl-U", "x\n|"),
    (
        "3 Esc selects what was typed",
        "a|",
        "type bc\nkey Esc",
        "a«bc»",
    ),
    ("3 Esc cuts what is selected", "a«bc»", "key Esc", "a|"),
    (
        "3 Ins completes a name",
        "see su|",
        "key Insert",
        "see sub/|",
    ),
    (
        "3 typing is undone by the line",
        "|",
        "type a\\nbc\nkey Ctrl-Z",
        "a\n|",
    ),
    (
        "3 Indent",
        "  x|",
        "key F8\ntype Indent on\\n\ntype \\n",
        "  x\n  |",
    ),
    ("4 an address", "a\nb\n:1|", "b3 :1", "«a\n»b\n:1"),
    ("4 a text", "é x\né|", "b3 é x", "é x\n«é»"),
    (
        "5 Cut",
        "a«b»c",
        "key Alt-E\nkey F4\nkey End\ntype Cut\nkey Alt-E",
        "a|c",
    ),
    (
        "5 Paste",
        "«b»c",
        "key Ctrl-C\nkey Right\nkey Ctrl-V",
        "b«b»c",
    ),
    ("5 Undo", "a|", "type b\nkey Ctrl-Z", "a|"),
    ("5 Redo", "a|", "type b\nkey Ctrl-Z\nkey Ctrl-Y", "a«b»"),
    ("5 Look", "|Look b\nb", "b2 Look b .. @20,14", "Look «b»\nb"),
    ("6 |cmd", "«b\na\n»", "key F8\ntype |sort\\n", "«a\nb\n»"),
    (
        "6 <cmd",
        "x|",
        "key F8\ntype <names\\n",
        "x«b.txt:2\nc.txt\n»",
    ),
    (
        "7 Edit",
        "«one» one",
        "key F8\ntype Edit ,s/one/1/g\\n",
        "«1 1»",
    ),
    (
        "9 Undo selects what was touched",
        "a|bc",
        "type X\nkey End\nkey Ctrl-Z",
        "a|bc",
    ),
];

/// Rows whose feature is not to be seen in one text: the file of tests, and the test.
const ELSEWHERE: &[(&str, &str, &str)] = &[
    (
        "1 2-3, 3-1 and 3-2 call it off",
        "mouse",
        "another_button_calls_a_sweep_off",
    ),
    (
        "1 wheel",
        "mouse",
        "a_click_gives_the_keyboard_and_the_wheel_does_not",
    ),
    (
        "1 selecting beyond the edge",
        "mouse",
        "dragging_below_the_window_scrolls",
    ),
    (
        "2 words of the tag",
        "editing",
        "a_modified_file_shows_put_and_undo_in_its_tag",
    ),
    (
        "2 rename",
        "files",
        "a_name_in_the_tag_renames_when_the_keyboard_leaves_it",
    ),
    (
        "2 Del of what is modified",
        "windows",
        "del_warns_once_of_a_modified_file",
    ),
    (
        "4 files and windows",
        "files",
        "look_opens_files_with_addresses_and_finds_open_windows",
    ),
    (
        "4 <name> and Incl",
        "commands",
        "an_included_name_is_looked_for_where_incl_says",
    ),
    (
        "5 New, Newcol, Zerox",
        "windows",
        "new_newcol_and_zerox_make_windows",
    ),
    (
        "5 Put and its guard",
        "files",
        "a_file_that_changed_on_disk_is_put_by_force_only",
    ),
    ("5 Exit", "windows", "exit_warns_once_and_leaves"),
    (
        "5 Delcol, Sort",
        "windows",
        "delcol_and_sort_act_on_their_column",
    ),
    ("5 Tab, ID", "commands", "tab_indent_and_id_tell_what_is"),
    ("5 Local", "commands", "local_runs_a_command"),
    ("5 Dump, Load", "commands", "a_dump_is_written_and_loaded"),
    ("6 unknown words run", "files", "unknown_words_run_outside"),
    (
        "6 2-1 argument byte for byte",
        "mouse",
        "a_two_one_chord_passes_the_selection_as_one_argument",
    ),
    ("8 boxes", "windows", "boxes_grow_windows"),
    (
        "8 scroll bar",
        "mouse",
        "the_scroll_bar_goes_up_and_down_by_the_same_rows",
    ),
];

/// Returns the text that a case ends with.
fn outcome(before: &str, script: &str) -> String {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    world.disk.insert("/t/".into(), "a.txt\nsub/\n".into());
    let window = world.open("/t/f", before);
    world.act(0, script);
    world.check_hashes();
    world.shown(0, ViewId::Body(window))
}

#[test]
fn each_row_does_what_acme_does() {
    let outcomes = CASES
        .iter()
        .map(|(row, before, script, _)| (*row, outcome(before, script)));
    let wanted = CASES
        .iter()
        .map(|(row, _, _, after)| (*row, (*after).to_owned()));
    let wrong: Vec<_> = outcomes
        .zip(wanted)
        .filter(|(found, want)| found != want)
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_case_fails_without_its_feature() {
    for (row, before, script, after) in CASES {
        let others = script.rsplit_once('\n').map_or("", |(others, _)| others);
        assert_ne!(outcome(before, others), *after, "{row}");
    }
}

#[test]
fn each_other_row_has_its_test() {
    for (row, file, test) in ELSEWHERE {
        let path = format!("{}/src/app/tests/{file}.rs", env!("CARGO_MANIFEST_DIR"));
        let source = std::fs::read_to_string(path).unwrap();
        assert!(source.contains(&format!("fn {test}()")), "{row}: {test}");
    }
}
