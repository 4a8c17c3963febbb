//! With random files, filters and unsaved text, a panel lists what ripgrep finds, and a replacement
//! does what a plain one would.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Editor, Home, of_run};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};

const DIRECTORIES: [&str; 4] = [".", "src", "src/deep", "docs/src"];
const EXTENSIONS: [&str; 3] = ["py", "md", "c"];
const WORDS: [&str; 8] = [
    "cart", "Cart", "CART", "carts", "écart", "a_cart", "x", "(cart)",
];
/// Each filter with the same for ripgrep, whose later arguments win.
const INCLUDED: [(&str, &str); 4] = [
    ("", ""),
    ("in:src", "-g **/src/**"),
    ("in:*.py in:*.c", "-g *.py -g *.c"),
    ("in:./src/*.md", "-g /src/*.md"),
];
const EXCLUDED: [(&str, &str); 3] = [("", ""), ("not:deep", "-g !deep"), ("not:*.c", "-g !*.c")];
const CASES: [(&str, &str); 3] = [("", "-i"), ("case:yes", "-s"), ("case:no", "-i")];
const EXTENTS: [(&str, &str); 2] = [("", ""), ("is:word", "-w")];

/// The text of each file as the user sees it, by its path.
type Texts = BTreeMap<String, String>;

/// A match that ripgrep has found.
struct Found {
    path: String,
    line: usize,
    /// Its bytes in the file.
    at: std::ops::Range<usize>,
}

#[test]
fn searches_and_replacements_agree_with_ripgrep() {
    for seed in 0..of_run((6, 60)) {
        println!("seed {seed}");
        check(&mut StdRng::seed_from_u64(seed));
    }
}

fn check(random: &mut StdRng) {
    let (mut editor, texts) = project(random);
    let pattern = *["cart", "Cart", "c.rts?"].choose(random).unwrap();
    let tables = [&INCLUDED[..], &EXCLUDED, &CASES, &EXTENTS];
    let (filters, options): (Vec<_>, Vec<_>) = (tables.iter())
        .map(|table| *table.choose(random).unwrap())
        .unzip();
    let query = format!("{pattern} {}", filters.join(" "));
    let expected = ripgrep(&editor.home, &texts, pattern, &options.join(" "));

    editor.command(&format!("GrepList {}", query.trim_end()));
    editor.ui.wait_for("of files/");
    let places = expected.iter().map(|it| format!("{}:{}", it.path, it.line));
    assert_eq!(listed(&editor.home), Vec::from_iter(places), "{query}");
    if expected.is_empty() {
        return;
    }

    editor.ui.keys("r<$$>\ra");
    let mut replaced = texts.clone();
    for found in expected.iter().rev() {
        let text = replaced.get_mut(&found.path).unwrap();
        text.replace_range(found.at.clone(), "<$$>");
    }
    editor.ui.wait_for("Changed ");
    editor.command("Putall");

    let patience = Patience::new();
    for (path, text) in &replaced {
        let actual = || fs::read_to_string(editor.home.files().join(path)).unwrap();
        while actual() != *text {
            patience.check(|| format!("{query}: {path} is {:?}, not {text:?}", actual()));
        }
    }
}

/// Makes files, and gives some of them an unsaved first line.
fn project(random: &mut StdRng) -> (Editor, Texts) {
    let home = Home::new();
    let mut texts = Texts::new();
    for number in 0..12 {
        let directory = DIRECTORIES.choose(random).unwrap();
        let path = format!(
            "{directory}/f{number}.{}",
            EXTENSIONS.choose(random).unwrap()
        );
        let ending = *["\n", "\r\n"].choose(random).unwrap();
        let text = String::from_iter((0..3).map(|_| words(random) + ending));

        fs::create_dir_all(home.files().join(directory)).unwrap();
        home.file(&path, text.as_bytes());
        texts.insert(path.trim_start_matches("./").into(), text);
    }
    home.git(&["init", "-q"]);

    let start = home.file("start", b"");
    let editor = Editor::open(home, "find", &start);
    for (path, contents) in &mut texts {
        if random.random_bool(0.25) {
            let typed = words(random) + " ";
            editor
                .home
                .ok(&["open", text(&editor.home.files().join(path))]);
            let window = editor.home.wait_window_id(path);
            let edit = format!("Edit #0i/{typed}/");
            editor.home.ok(&["window", "-w", &window, "exec", &edit]);
            contents.insert_str(0, &typed);
        }
    }
    (editor, texts)
}

fn words(random: &mut StdRng) -> String {
    Vec::from_iter((0..3).map(|_| *WORDS.choose(random).unwrap())).join(" ")
}

/// Searches a copy of the texts, and returns the matches in the panel's order.
fn ripgrep(home: &Home, texts: &Texts, pattern: &str, options: &str) -> Vec<Found> {
    let copy = home.path().join("copy");
    for (path, text) in texts {
        fs::create_dir_all(copy.join(Path::new(path).parent().unwrap())).unwrap();
        fs::write(copy.join(path), text).unwrap();
    }
    let arguments = [
        "--no-config",
        "--no-ignore",
        "-o",
        "-n",
        "-b",
        "-e",
        pattern,
    ];
    let output = home
        .program(Path::new("rg"), &arguments)
        .args(options.split_whitespace())
        .arg(".")
        .current_dir(copy)
        .output()
        .unwrap();
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");

    let parse = |row: &str| {
        let [path, line, offset, matched] = Vec::from_iter(row.split(':'))[..] else {
            panic!("{row}");
        };
        let start: usize = offset.parse().unwrap();
        Found {
            path: path.trim_start_matches("./").into(),
            line: line.parse().unwrap(),
            at: start..start + matched.len(),
        }
    };
    let mut all = Vec::from_iter(String::from_utf8(output.stdout).unwrap().lines().map(parse));
    all.sort_by(|a, b| (&a.path, a.at.start).cmp(&(&b.path, b.at.start)));
    all
}

/// Reads the panel as a script would, and returns `PATH:LINE` for each match.
fn listed(home: &Home) -> Vec<String> {
    let window = home.wait_window_id("+Search");
    let panel = home.ok(&["window", "-w", &window, "read"]);
    let results = panel.lines().skip_while(|row| !row.contains("of files/"));

    let mut path = String::new();
    let mut places = Vec::new();
    for row in results.skip(1) {
        match Vec::from_iter(row.split_whitespace())[..] {
            ["▾", name, _] => path = name.into(),
            ["▾", name, directory, _] => path = format!("{directory}/{name}"),
            [line, ..] => places.push(format!("{path}:{line}")),
            [] => panic!("{panel}"),
        }
    }
    places
}
