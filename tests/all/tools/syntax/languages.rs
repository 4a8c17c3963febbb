//! The languages of a fresh install: detection, colours and comments.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::settings::language::{Languages, Property, detect_in};
use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Peer, is_left_to_long};

use super::{TO_START, open, wait_colours};

const TOGGLE_COMMENT: &str = "\x1f";
/// A little of every kind of language.
const PROBE: &str = include_str!("../../../data/languages/probe.txt");

/// The most used languages and file types: a file, its language, a line with a comment, and a line
/// with the string `inch`.
#[rustfmt::skip]
const MOST_USED: [[&str; 4]; 40] = [
    ["a.js", "javascript", "// remark", "let a = 'inch';"],
    ["a.ts", "typescript", "// remark", "let a: string = 'inch';"],
    ["a.tsx", "tsx", "// remark", "let a = <b c=\"inch\" />;"],
    ["a.py", "python", "# remark", "a = 'inch'"],
    ["a.java", "java", "// remark", "class A { String a = \"inch\"; }"],
    ["a.c", "c", "// remark", "char *a = \"inch\";"],
    ["a.h", "cpp", "// remark", "namespace a { auto b = \"inch\"; }"],
    ["a.cs", "csharp", "// remark", "var a = \"inch\";"],
    ["a.go", "go", "// remark", "var a = \"inch\""],
    ["a.rs", "rust", "// remark", "const A: &str = \"inch\";"],
    ["a.php", "php", "// remark", "$a = 'inch';"],
    ["a.rb", "ruby", "# remark", "a = 'inch'"],
    ["a.kt", "kotlin", "// remark", "val a = \"inch\""],
    ["a.swift", "swift", "// remark", "let a = \"inch\""],
    ["a.dart", "dart", "// remark", "var a = 'inch';"],
    ["a.scala", "scala", "// remark", "val a = \"inch\""],
    ["a.lua", "lua", "-- remark", "local a = 'inch'"],
    ["a.pl", "perl", "# remark", "my $a = 'inch';"],
    ["a.R", "r", "# remark", "a <- \"inch\""],
    ["a.hs", "haskell", "-- remark", "a = \"inch\""],
    ["a.ex", "elixir", "# remark", "a = \"inch\""],
    ["a.m", "objective-c", "// remark", "NSString *a = @\"inch\";"],
    ["a.zig", "zig", "// remark", "const a = \"inch\";"],
    ["build.gradle", "groovy", "// remark", "def a = 'inch'"],
    ["a.sql", "sql", "-- remark", "SELECT 'inch';"],
    ["a.sh", "bash", "# remark", "a='inch'"],
    ["a.ps1", "powershell", "# remark", "$a = 'inch'"],
    ["a.html", "html", "<!-- remark -->", "<a title=\"inch\"></a>"],
    ["a.vue", "vue", "<!-- remark -->", "<script lang=\"ts\">let a = 'inch'</script>"],
    ["a.css", "css", "/* remark */", "a { content: 'inch'; }"],
    ["a.scss", "scss", "// remark", "$a: 'inch';"],
    ["a.json", "json", "// remark", "[\"inch\"]"],
    ["a.yaml", "yaml", "# remark", "a: 'inch'"],
    ["a.toml", "toml", "# remark", "a = 'inch'"],
    ["a.xml", "xml", "<!-- remark -->", "<a b=\"inch\"/>"],
    ["a.md", "markdown", "<!-- remark -->", "<div title=\"inch\">"],
    ["Makefile", "make", "# remark", "A = inch"],
    ["Dockerfile", "dockerfile", "# remark", "LABEL a=\"inch\""],
    ["CMakeLists.txt", "cmake", "# remark", "set(A \"inch\")"],
    ["a.tf", "hcl", "# remark", "a = \"inch\""],
];

fn open_another(editor: &mut Editor, name: &str, source: &str) {
    editor.path = editor.home.file(name, source.as_bytes());
    editor.home.ok(&["open", text(&editor.path)]);
    Peer::follow(&editor.home).wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
}

/// Returns what `Styles` prints for the whole file.
fn styles(editor: &Editor) -> String {
    editor.window(&["select", ","]);
    editor.window(&["exec", "Styles"]).text()
}

/// Returns the style of the first part that contains a word, up to its first dot.
fn style_of<'a>(styles: &'a str, word: &str) -> Option<&'a str> {
    let line = styles.lines().find(|line| line.contains(word))?;
    line.split([' ', '.']).nth(1)
}

#[test]
fn the_most_used_languages_are_detected_coloured_and_commented() {
    let mut editor = open("first.txt", "");
    let mut peer = Peer::follow(&editor.home);
    for [name, language, comment, code] in MOST_USED {
        let head = match language {
            "php" => "<?php\n",
            "dockerfile" => "FROM scratch\n",
            _ => "",
        };
        open_another(&mut editor, name, &format!("{head}{comment}\n{code}\n"));
        let detected = editor.window(&["exec", "Syntax"]).text();
        assert_eq!(detected.trim(), language);
        let styles = styles(&editor);
        let found = ["remark", "inch"].map(|word| style_of(&styles, word));
        assert_eq!(found, [Some("comment"), Some("string")], "{name}\n{styles}");
        editor.sync();
        let down = if head.is_empty() { "" } else { "\x1b[B" };
        editor.ui.keys(&format!("{TO_START}{down}{TOGGLE_COMMENT}"));
        let bare = format!("{head}remark\n{code}\n");
        peer.wait_buffer(&editor.path, |buffer| buffer.text().to_string() == bare);
        editor.ui.keys(TOGGLE_COMMENT);
        let commented = bare.replace("remark", comment);
        peer.wait_buffer(&editor.path, |it| it.text().to_string() == commented);
    }
}

/// Languages that colour the same text alike count once, as do an alias and one that is only like
/// another.
#[test]
fn at_least_200_languages_are_detected_and_have_colours_of_their_own() {
    if is_left_to_long("programs") {
        return;
    }

    let languages = Languages::default();
    let property = |name, property| languages.property(name, property).unwrap_or("");
    let mut keywords = BTreeSet::new();
    for name in languages.names() {
        let extension = property(name, Property::Extensions).split(' ').next();
        let file = property(name, Property::Files).split(' ').next();
        let path = match (extension.unwrap(), file.unwrap()) {
            ("", file) if file.starts_with('/') => file.to_owned(),
            ("", file) => format!("/a/{}", file.replace('*', "a")),
            (extension, _) => format!("/a/b.{extension}"),
        };
        assert_eq!(detect_in(&languages, &path, &"".into()), Some(name));
        keywords.extend(property(name, Property::Keywords).split(' ').take(3));
    }
    let keywords = Vec::from_iter(keywords).join(" ");
    let editor = open("probe", &format!("{keywords}\n{PROBE}"));
    let mut peer = Peer::follow(&editor.home);
    peer.wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
    editor.window(&["select", ","]);
    let (_, buffer) = peer.buffer(&editor.path).unwrap();
    let window = buffer.views().find_map(|(view, _)| view.window());
    let window = window.unwrap().raw().to_string();
    let exec = |command: &str| editor.home.run(&["window", "-w", &window, "exec", command]);
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for name in languages.names() {
        exec(&format!("Syntax {name}"));
        peer.wait_buffer(&editor.path, |it| it.setting("language") == Some(name));
        groups.entry(exec("Styles").text()).or_default().push(name);
    }
    let plain = groups.remove("").unwrap_or_default();
    let alike = Vec::from_iter(groups.values().filter(|names| names.len() > 1));
    let count = groups.len();
    assert!(count >= 200, "{count}; plain: {plain:?}; alike: {alike:?}");
    assert_eq!(editor.home.tool("syntax").unwrap()["restarts"], 0);
}

#[test]
fn a_language_without_a_grammar_has_colours_after_a_jump_and_an_edit() {
    let source = "puts 1\n".repeat(5000) + "while going do end # remark\n";
    let mut editor = open("a.rb", &source);
    editor.ui.keys(crate::e2e::TO_END);
    wait_colours(&editor, ["while", "remark"], false);
    let mut peer = Peer::follow(&editor.home);
    peer.wait_buffer(&editor.path, |buffer| buffer.saved().is_some());
    let start = apex_core::text::Span::at(0);
    peer.edit(&editor.path, start, "=begin\n").unwrap();
    wait_colours(&editor, ["while", "going"], true);
    wait_colours(&editor, ["while", "remark"], true);
    editor.command("Syntax Lua");
    wait_colours(&editor, ["while", "going"], false);
}

#[test]
fn the_users_languages_and_the_tables_aliases_have_colours() {
    let source = "```PAGE\n<!-- one -->\n```\n\n```rb\n# two\n```\n\n```tiny\n! three\n```\n";
    let mut editor = open("a.md", source);
    for [key, value] in [
        ["Page.like", "HTML"],
        ["Page.extensions", "page"],
        ["tiny.comment", "!"],
    ] {
        editor.home.ok(&["set", &format!("language.{key}"), value]);
    }
    let fenced = styles(&editor);
    let found = ["one", "two", "three"].map(|word| style_of(&fenced, word));
    assert_eq!(found, [Some("comment"); 3], "{fenced}");
    open_another(&mut editor, "a.page", "<!-- four -->\n");
    assert_eq!(style_of(&styles(&editor), "four"), Some("comment"));
}
