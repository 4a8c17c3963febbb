//! Grammars that packages bring. The one here is TOML's, changed to hang on `!` and crash on `?`.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{env, fs, thread};

use apex_tests::harness::deadlines::{self, Deadline};
use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer};
use sha2::{Digest as _, Sha256};

use super::language_packages::{build, wait_claim};
use super::syntax::wait_colours;

const SCANNER: &str = r#"
#include <stdio.h>
#define tree_sitter_toml_external_scanner_scan real_scan
#include "real.c"
#undef tree_sitter_toml_external_scanner_scan

bool tree_sitter_toml_external_scanner_scan(void *state, TSLexer *lexer, const bool *valid) {
  for (volatile bool hangs = lexer->lookahead == '!'; hangs;) {}
  if (lexer->lookahead == '?') {
    fprintf(stderr, "no answer\n");
    exit(1);
  }
  return real_scan(state, lexer, valid);
}
"#;
const RECIPE: &str = r##"
language = "toy"
grammar.path = "grammar"
licence = { name = "MIT", copyright = "Copyright (c) Ika" }
highlights.query = "(comment) @comment (string) @string"
sample = { text = "# remark\n", styles.remark = "comment" }
"##;
const MANIFEST: &str = r#"
id = "org.example.toy"
version = "1.0.0"
summary = "Toy."
languages = ["toy"]
language.toy.extensions = ["toy"]

[grammar.toy]
highlights.query = "(comment) @comment (string) @string"
outline.query = "(table (bare_key) @name) @definition.class"
"#;
const SOURCE: &str = "# remark\n[shape]\nname = 'quoted'\n";

/// The `.wasm` file that `apex language add` makes of a recipe.
static GRAMMAR: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let home = user();
    let (from, to) = (toml_sources(), home.files().join("grammar"));
    run(&home, "cp", &["-R", text(&from), text(&to)]);
    fs::rename(to.join("src/scanner.c"), to.join("src/real.c")).unwrap();
    fs::write(to.join("src/scanner.c"), SCANNER).unwrap();

    home.file("recipe.toml", RECIPE.as_bytes());
    let ended = build(&home, "recipe.toml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let built = "cache/apex/languages/packages/syntax-toy/tree-sitter-toy.wasm";
    fs::read(home.path().join(built)).unwrap()
});

/// Returns the crate that cargo has downloaded for the bundled tool.
fn toml_sources() -> PathBuf {
    let cargo = env::var_os("CARGO_HOME").map(PathBuf::from);
    let cargo = cargo.unwrap_or_else(|| env::home_dir().unwrap().join(".cargo"));
    let entries = |path: PathBuf| {
        path.read_dir()
            .into_iter()
            .flatten()
            .map(|it| it.unwrap().path())
    };
    let mut crates = entries(cargo.join("registry/src")).flat_map(entries);
    crates
        .find(|it| text(it).contains("/tree-sitter-toml-ng-"))
        .unwrap()
}

fn run(home: &Home, program: &str, arguments: &[&str]) -> Vec<u8> {
    let output = home
        .program(Path::new(program), arguments)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    output.stdout
}

fn user() -> Home {
    let home = Home::new();
    home.add_tool("syntax");
    home
}

fn add_package(home: &Home, manifest: &str) {
    home.file("tree-sitter-toy.wasm", &GRAMMAR);
    home.file("toy.toml", manifest.as_bytes());
    home.ok(&["tool", "install", "./toy.toml"]);
    home.ok(&["tool", "grant", "toy"]);
}

fn open(home: Home, source: &str) -> Editor {
    let path = home.file("a.toy", source.as_bytes());
    Editor::open(home, "syntax", &path)
}

fn check_colours_and_outline(editor: &mut Editor) {
    wait_claim(&editor.home, "toy", Some("toy"));
    editor.sync();
    wait_colours(editor, ["remark", "name"], false);
    wait_colours(editor, ["quoted", "name"], false);
    let printed = editor.window(&["exec", "Structure"]);
    assert!(printed.text().ends_with(":2:2: shape\n"), "{printed:?}");
}

#[test]
fn a_grammar_beside_a_manifest_colours_an_open_file() {
    let mut editor = open(user(), SOURCE);
    add_package(&editor.home, MANIFEST);
    check_colours_and_outline(&mut editor);
}

#[test]
fn a_grammar_embeds_a_bundled_one_across_several_nodes() {
    let home = user();
    let injection = r#"injections.query = """
        ((string) @injection.content (#offset! @injection.content 0 1 0 -1)
         (#set! injection.language "html") (#set! injection.combined))""""#;
    add_package(&home, &format!("{MANIFEST}{injection}"));

    let editor = open(
        home,
        "a = '<b>loud</b><!-- start'\nb = 'inside --> after'\n",
    );
    wait_colours(&editor, ["start", "loud"], false);
    wait_colours(&editor, ["start", "inside"], true);
    wait_colours(&editor, ["after", "inside"], false);
}

#[test]
fn a_grammar_that_hangs_or_crashes_costs_only_that_file_its_colours() {
    let home = deadlines::with_real(Deadline::ToolCall, user);
    add_package(&home, MANIFEST);
    let mut editor = open(home, SOURCE);
    check_colours_and_outline(&mut editor);

    for (name, source) in [("crash.toy", "a = 1?\n"), ("hang.toy", "a = 1!\n")] {
        editor.home.file(name, source.as_bytes());
        editor.home.ok(&["open", name]);
        Peer::follow(&editor.home).wait(|peer| {
            let mut texts = peer.state().meta().notices.values().map(|it| &it.text);
            texts
                .find(|it| it.contains(name) && it.contains("grammar"))
                .map(drop)
        });
    }

    editor.home.ok(&["open", "a.toy"]);
    editor.ui.wait_for("quoted");
    editor.window(&["exec", "Edit $a/# later\\n/"]);
    editor.window(&["select", "#0"]);
    wait_colours(&editor, ["later", "remark"], true);
    check_colours_and_outline(&mut editor);
}

#[test]
fn a_file_that_is_no_grammar_is_named() {
    let home = user();
    home.file("toy.toml", MANIFEST.as_bytes());
    let (empty_module, cut) = (b"\0asm\x01\0\0\0", &GRAMMAR[..GRAMMAR.len() / 2]);
    for bytes in [b"<html>", &empty_module[..], cut] {
        home.file("tree-sitter-toy.wasm", bytes);
        let ended = home.run(&["tool", "check", "toy.toml"]);
        assert_eq!(ended.code, Some(1), "{ended:?}");
        assert!(ended.stderr.contains("tree-sitter-toy.wasm"), "{ended:?}");
    }
}

/// Answers every request for the archive of `tree-sitter-toy`, and returns the registry's address.
fn serve(archive: Vec<u8>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}/", listener.local_addr().unwrap());
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let request = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
            assert!(request[0].starts_with("GET /tree-sitter-toy/-/tree-sitter-toy-1.0.0.tgz "));
            write!(
                stream,
                "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n",
                archive.len()
            )
            .unwrap();
            stream.write_all(&archive).unwrap();
        }
    });
    address
}

#[test]
fn a_grammar_comes_from_the_users_registry_and_must_have_its_hash_and_suit_its_queries() {
    let home = user();
    fs::create_dir(home.files().join("package")).unwrap();
    home.file("package/tree-sitter-toy.wasm", &GRAMMAR);
    let archive = run(&home, "tar", &["czf", "-", "package"]);
    let hash = String::from_iter(
        Sha256::digest(&archive)
            .iter()
            .map(|it| format!("{it:02x}")),
    );
    fs::write(
        home.path().join(".npmrc"),
        format!("registry={}\n", serve(archive)),
    )
    .unwrap();
    let grant = |manifest: &str, hash: &str| {
        let manifest = format!("{manifest}npm = 'tree-sitter-toy@1.0.0'\nsha256 = '{hash}'\n");
        home.file("toy.toml", manifest.as_bytes());
        home.ok(&["tool", "install", "./toy.toml"]);
        home.run(&["tool", "grant", "toy"])
    };

    let refused = grant(MANIFEST, &"0".repeat(64));
    assert!(
        refused.code == Some(1) && refused.stderr.contains(&hash),
        "{refused:?}"
    );
    let refused = grant(&MANIFEST.replace("(comment)", "(nothing)"), &hash);
    assert!(
        refused.code == Some(1) && refused.stderr.contains("highlights query"),
        "{refused:?}"
    );
    let granted = grant(MANIFEST, &hash);
    assert_eq!(granted.code, Some(0), "{granted:?}");
    check_colours_and_outline(&mut open(home, SOURCE));
}
