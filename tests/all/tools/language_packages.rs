//! `apex language`, and tools whose manifests name languages.
//!
//! The package here has a component: a copy of the bundled tool.

use std::ffi::OsString;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::{env, fs};

use apex_core::settings::claims;
use apex_core::text::Span;
use apex_tests::harness::home::{built, text};
use apex_tests::harness::{Editor, Ended, Home, Peer, Pty, is_left_to_long};

use super::state;
use super::syntax::wait_colours;

const SOURCE: &str = "# remark\ndef area(width):\n    return width\n";
const RECIPE: &str = include_str!("../../data/language-recipe-1.toml");
const MANIFEST: &str = "
id = 'org.example.snake'
version = '1'
summary = 'S'
languages = ['Python']
want = [
  { cap = 'shard.follow', scope = 'buffer:*', reason = 'parses' },
  { cap = 'shard.propose', scope = 'buffer:*', reason = 'selects' },
  { cap = 'file.open', scope = '*', reason = 'previews' },
]
limits = { memory-mib = 256, call-ms = 10000 }
";

/// Installs and grants the tool `snake`, which serves Python.
fn add_package(home: &Home) {
    home.file("snake.toml", MANIFEST.as_bytes());
    let component = built("syntax", "wasm");
    home.precompile(&component);
    home.file("snake.wasm", &component);
    home.ok(&["language", "add", "snake.wasm"]);
    home.ok(&["tool", "grant", "snake"]);
}

pub(super) fn wait_claim(home: &Home, language: &str, tool: Option<&str>) {
    let is_claimed = |peer: &Peer| claims::highlighter(peer.state().meta(), language) == tool;
    Peer::follow(home).wait(|peer| is_claimed(peer).then_some(()));
}

fn open(name: &str, source: &str) -> Editor {
    let home = Home::new();
    let path = home.file(name, source.as_bytes());
    Editor::open(home, "syntax", &path)
}

/// Uses the colours, the outline and `Expand`, which a tool must provide.
fn use_syntax(editor: &mut Editor, tool: &str) {
    editor.sync();
    wait_colours(editor, ["remark", "return"], false);
    editor.ui.keys("\x1buarea");
    editor.ui.wait_for("┐");
    match tool {
        "syntax" => assert!(!editor.ui.text().contains("via ")),
        _ => _ = editor.ui.wait_for(&format!("via {tool}")),
    }
    editor.ui.keys("\r");
    editor.wait_selection(Span::at(13));
    editor.ui.keys("\x1bv");
    editor.wait_selection(Span::new(13, 17));
    let printed = editor.window(&["exec", "Structure"]);
    assert!(printed.text().ends_with(":2:5: area\n"), "{printed:?}");
}

#[test]
fn a_package_takes_over_an_open_file_until_it_is_removed() {
    let mut editor = open("a.py", SOURCE);
    add_package(&editor.home);
    wait_claim(&editor.home, "python", Some("snake"));
    use_syntax(&mut editor, "snake");
    let listed = editor.home.json(&["language", "ls", "--json"]);
    assert_eq!(
        [&listed[0]["language"], &listed[0]["tool"]],
        ["python", "snake"]
    );

    editor.home.ok(&["language", "rm", "PY"]);
    wait_claim(&editor.home, "python", None);
    use_syntax(&mut editor, "syntax");
    assert_eq!(editor.home.run(&["language", "rm", "python"]).code, Some(3));
}

#[test]
fn a_package_is_idle_until_a_preview_needs_it_and_leaves_other_languages_alone() {
    let mut editor = open("a.rs", "fn main() {}\n");
    editor.home.file("b.py", SOURCE.as_bytes());
    add_package(&editor.home);
    let tool = editor.home.tool("snake").unwrap();
    assert_eq!(state(&tool), "idle");
    assert_eq!([&tool["calls"], &tool["memory_len"]], [0, 0]);

    editor.home.add_tool("find");
    Peer::follow(&editor.home).wait(|peer| peer.state().meta().tool_of("Apply").map(drop));
    editor.sync();
    editor.ui.keys("\x10b.py");
    wait_colours(&editor, ["remark", "return"], false);
    wait_claim(&editor.home, "python", Some("snake"));
    let printed = editor.window(&["exec", "Structure"]);
    assert!(printed.text().ends_with(":1:4: main\n"), "{printed:?}");
}

#[test]
fn a_package_needs_no_other_tool_and_starts_again_with_the_daemon() {
    let home = Home::new();
    add_package(&home);
    home.ok(&["open", text(&home.file("a.py", SOURCE.as_bytes()))]);
    wait_claim(&home, "python", Some("snake"));
    home.ok(&["daemon", "stop"]);
    let ui = Pty::apex(&home, &["a.py"]);
    ui.wait("colours", |screen| {
        (screen.colour_of("remark")? != screen.colour_of("return")?).then_some(())
    });
    let offers = |peer: &Peer| peer.state().meta().tool_of("Expand") == Some("snake");
    Peer::follow(&home).wait(|peer| offers(peer).then_some(()));
}

#[test]
fn a_package_answers_for_the_bundled_service() {
    let mut w = super::hostile_services::workspace(&[
        ("service.call", "syntax.node"),
        ("shard.follow", "buffer:*.py"),
    ]);
    w.write("b.py", SOURCE);
    w.open("b.py");
    w.home.add_tool("syntax");
    w.home.wait_tool("syntax", |tool| state(tool) == "running");
    add_package(&w.home);
    wait_claim(&w.home, "python", Some("snake"));
    // The bundled tool itself refuses a claimed buffer.
    let answer = w.call(r#"services,call,syntax.node,.,{"position":14},60000"#);
    assert!(answer.contains(r#""kind":"identifier""#), "{answer}");
}

#[test]
fn a_missing_recipe_or_compiler_is_explained() {
    let home = Home::new();
    let unknown = home.run(&["language", "add", "lua", "klingon"]);
    assert_eq!((unknown.code, unknown.text()), (Some(3), String::new()));
    assert!(unknown.stderr.contains("no recipe for klingon"));

    let (bin, path) = (home.path().join("few"), env::var_os("PATH").unwrap());
    fs::create_dir(&bin).unwrap();
    for program in ["cc", "dirname"] {
        let mut found = env::split_paths(&path).map(|it| it.join(program));
        symlink(found.find(|it| it.exists()).unwrap(), bin.join(program)).unwrap();
    }
    let mut add = home.command(&["language", "add", "Swift"]);
    let ended = Ended::new(add.env("PATH", bin).output().unwrap());
    assert!(ended.text().starts_with("building tree-sitter-swift"));
    assert!(ended.stderr.contains("install Rust from"), "{ended:?}");
    assert_eq!(ended.code, Some(1));
}

/// Runs `apex language add` with the compilers and the downloads of the real user.
pub(super) fn build(home: &Home, language: &str) -> Ended {
    let mut add = home.command(&["language", "add", language]);
    for (variable, default) in [("CARGO_HOME", ".cargo"), ("RUSTUP_HOME", ".rustup")] {
        let default = PathBuf::from(env::var_os("HOME").unwrap()).join(default);
        add.env(
            variable,
            env::var_os(variable).unwrap_or(OsString::from(default)),
        );
    }
    Ended::new(add.output().unwrap())
}

#[test]
fn a_long_run_builds_every_recipe_and_refuses_wrong_ones() {
    let editor = open("a.lua", "-- remark\nfunction area()\n  return 1\nend\n");
    let (home, recipes) = (
        &editor.home,
        editor.home.json(&["language", "ls", "--json"]),
    );
    let recipes = recipes.as_array().unwrap();
    assert!(recipes.len() >= 20);
    if is_left_to_long("recipes") {
        return;
    }
    for [right, wrong, message] in [
        ["sha256 = \"", "sha256 = \"0", "but the recipe expects"],
        ["\"comment\"", "\"type\"", "\"note\" is comment, not type"],
        [
            "(do_statement)",
            "(nothing)",
            "the folds query does not suit",
        ],
    ] {
        home.file("wrong.toml", RECIPE.replace(right, wrong).as_bytes());
        let ended = build(home, "wrong.toml");
        assert!(ended.stderr.contains(message), "{ended:?}");
        assert!(home.tool("syntax-lua").is_none());
    }
    for recipe in recipes {
        let ended = build(home, recipe["language"].as_str().unwrap());
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    }
    wait_claim(home, "lua", Some("syntax-lua"));
    wait_colours(&editor, ["remark", "return"], false);
    assert_eq!(state(&home.tool("syntax-ruby").unwrap()), "idle");
}
