//! A pattern means the same in the search bar, the project's search, `Edit` and an address.

use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home};

use super::replace::wait_texts;

/// A text, a pattern, its first match after the start, a replacement, and the text afterwards.
const CASES: [[&str; 5]; 16] = [
    [" <b>keep</b> me\n", "<.*?>", "<b>", "_", " _keep_ me\n"],
    ["a 2024 12345\n", r"\b\d{4}\b", "2024", "N", "a N 12345\n"],
    ["x = 0\ny = 1", "1$", "1", "2", "x = 0\ny = 2"],
    ["a\n\nb\n", "$", "", ";", "a;\n;\nb;\n"],
    ["ab\r\ncd\r\ne", ".$", "b", r"[\0]", "a[b]\r\nc[d]\r\n[e]"],
    ["\u{FEFF}ab\r\nc", "^.", "a", r">\0", "\u{FEFF}>ab\r\n>c"],
    ["a \r\n\r\nb\t", r"\s+$", " ", "_", "a_\r\n\r\nb_"],
    [",a\nb,c", "[^,]+", "a", "x", ",x\nx,x"],
    [" abc", "a|ab", "a", "_", " _bc"],
    ["baac\n", "a*", "aa", "-", "-b-c-\n"],
    ["é É a1", r"\p{Lu}|[[:digit:]]", "É", "_", "é _ a_"],
    [" Total total", "Total", "Total", "_", " _ total"],
    [" Total total", "(?i)TOTAL", "Total", "_", " _ _"],
    [
        " k=v",
        r"(?<key>\w)(x)?=(\w)",
        "k=v",
        r"$3\2\1$4\$1",
        " vk$4$1",
    ],
    ["a,b\r\n", ",", ",", r"\n\t\\", "a\r\n\t\\b\r\n"],
    ["écart cart", r"\<cart\>", "cart", "bag", "écart bag"],
];

fn editor() -> Editor {
    let home = Home::new();
    let start = home.file("start", b"START\n");
    Editor::open(home, "find", &start)
}

#[test]
fn every_search_has_the_same_matches_and_replacements() {
    let mut editor = editor();
    editor.ui.keys("\x06\x1br\x1bc\x1b[27u");

    for (index, [before, pattern, first, replacement, after]) in CASES.into_iter().enumerate() {
        let names = ["bar", "edit", "project"].map(|place| format!("{place}{index}"));
        let paths = (names.each_ref()).map(|name| editor.home.file(name, before.as_bytes()));
        let [bar, edit, project] = &names;

        editor.command(&format!("New {bar}"));
        editor.ui.wait_tag(bar);
        editor.ui.keys(&format!("\x12{pattern}\r{replacement}\ra"));
        wait_texts(&editor.home, &paths[..1], &[after]);

        editor.command(&format!("New {edit}"));
        editor.ui.wait_tag(edit);
        let id = editor.home.window_id(text(&paths[1]));
        let in_window =
            |verb, argument: &str| editor.home.ok(&["window", "-w", &id, verb, argument]);
        assert_eq!(
            in_window("read", &format!("0/{pattern}/")),
            first,
            "{pattern}"
        );
        in_window("exec", &format!("Edit ,s/{pattern}/{replacement}/g"));
        assert_eq!(in_window("read", ","), after, "{pattern}");

        editor.command(&format!(
            "GrepReplace {pattern} is:regex case:yes in:{project}"
        ));
        editor.ui.keys(&format!("{replacement}\ra"));
        wait_texts(&editor.home, &paths[2..], &[after]);
        editor.ui.wait_gone("Options");
    }
}

#[test]
fn replacing_in_the_project_starts_with_plain_text() {
    let mut editor = editor();
    for (name, before, keys, after) in [
        (
            "a",
            "helper() helper",
            "\x0bRhelper()\raide()\ra",
            "aide() helper",
        ),
        ("b", "x.y xzy", "\x0bRx.y\r$1\\n\\0\ra", "$1\\n\\0 xzy"),
        ("c", "p, q,r", "\x0bR, \r; \ra", "p; q,r"),
        ("d", "m1 m22", "\x0bRm(\\d+) is:regex\r$1m\ra", "1m 22m"),
        ("e", "n+ nn", "\x0bRn+\rN\ra", "N nn"),
        ("f", "Total total", "\x0bRTotal\rsum\ra", "sum sum"),
        (
            "g",
            "Cost cost Costs",
            "\x0bRCost is:word case:yes\rfee\ra",
            "fee cost Costs",
        ),
        // A search in the panel becomes a replacement.
        (
            "h",
            "other() other",
            "\x1b?other()\rrwho()\ra",
            "who() other",
        ),
        ("i", "w1 w22", "\x1b?w\\d+\rr<\\0>\ra", "<w1> <w22>"),
    ] {
        let paths = [editor.home.file(name, before.as_bytes())];
        editor.ui.keys(keys);
        wait_texts(&editor.home, &paths, &[after]);
        editor.ui.wait_gone("Options");
    }
}

#[test]
fn the_project_refuses_a_pattern_that_would_mean_something_else() {
    let mut editor = editor();
    for (pattern, message) in [(r"\ASTART", "use ^ or $"), ("START(", "unclosed group")] {
        editor.command(&format!("GrepReplace {pattern} is:regex"));
        editor.ui.keys("new\ra");
        editor.ui.wait_for(message);
        editor.ui.wait_for("there is nothing to replace");
        editor.ui.keys("q");
        editor.ui.wait_gone("Options");
    }
    assert_eq!(editor.home.ok(&["cat", "start"]), "START\n");
}
