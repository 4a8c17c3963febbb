//! The user's snippets, and completion at several cursors.

use super::*;
use crate::app::overlay::assist::library::Library;

const RUST: &str = include_str!("rust.json");

fn library(files: &[(&str, &str)]) -> Library {
    let files = files.iter().map(|&(name, text)| (name.into(), text.into()));
    Library::new(&files.collect::<Vec<_>>())
}

/// Opens a file in a UI that has the snippets of [`RUST`], and runs a script.
pub(super) fn after(name: &str, before: &str, script: &str) -> (World, ViewId) {
    let mut world = World::new(80, 24);
    let shared = r#"{ "a": { "prefix": "any", "body": "ANY" },
        "b": { "scope": "python, shellscript", "prefix": "sh", "body": "SH" } }"#;
    let library = library(&[("my.code-snippets", shared), ("rust.json", RUST)]);
    assert_eq!(library.problems, [""; 0]);
    world.uis[0].app.router.overlays.assist.library = library;
    let view = ViewId::Body(world.open(name, before));
    world.act(0, script);
    (world, view)
}

#[test]
fn tab_expands_a_prefix_and_visits_the_stops() {
    for (before, script, expected) in [
        ("|", "type fn\\t", "fn «name»() {\n    \n}"),
        (
            "\t|\r\n",
            "type func\\tf\\ta\\tb",
            "\tfn f(a) {\r\n\t\tb|\r\n\t}\r\n",
        ),
        ("fn|", "key Tab", "fn «name»() {\n    \n}"),
        ("|", "type fu\\t", "fn «name»() {\n    \n}"),
        ("|", "type #d\\t", "#[derive(«Debug»)]"),
        ("|", "type url\\t", "// https://example.org/é|"),
        ("|", "type let\\tab\\tc\\t", "let ab = ab.c;|"),
        ("|", "type fn\\t\nkey Ctrl-Z", "fn|"),
        ("|", "type xfn\\t", "xfn |"),
        ("|", "type fn\\n", "fn\n|"),
        (
            "|",
            "key Ctrl-Space\nkey Down\nkey Down\nkey Enter",
            "#[derive(«Debug»)]",
        ),
    ] {
        let (world, view) = after("/t/f.rs", before, script);
        assert_eq!(world.shown(0, view), expected, "{script}");
    }
}

#[test]
fn stops_survive_erasing_and_end_with_undo() {
    let file = r#"{ "a": { "prefix": "nest", "body": "${1:a ${2:b}}.$3;" },
        "b": { "prefix": "twin", "body": "<${1:x}></${1:x}>" } }"#;
    for (before, script, expected) in [
        ("|", "type nest\\t", "«a b».;"),
        ("|", "type nest\\t\\t", "a «b».;"),
        ("|", "type nest\\txy\nkey Backspace\ntype \\t!", "x.!|;"),
        ("|", "type nest\\t\nkey Delete\ntype \\t!", ".!|;"),
        ("|", "type nest\\t\nkey Ctrl-Z\nkey Tab", "«a b».;"),
        ("|", "type twin\\t\nkey Ctrl-Z\ntype !", "twin!|"),
        ("|", "type twin\\tp\nkey Esc\ntype !", "<p!|></p>"),
        (
            "|q q",
            "key Ctrl-D\nkey Ctrl-D\ntype twin\\tp\\t!",
            "<p></p>! <p></p>!|",
        ),
    ] {
        let (mut world, view) = after("/t/f", before, "");
        world.uis[0].app.router.overlays.assist.library = library(&[("plaintext.json", file)]);
        world.act(0, script);
        assert_eq!(world.shown(0, view), expected, "{script}");
    }
}

#[test]
fn in_a_snippet_tab_accepts_only_a_selected_row() {
    for (select, expected) in [("", "fn add(|) {"), ("key Ctrl-N\n", "fn addition|() {")] {
        let (mut world, view) = after("/t/f.rs", "|\naddition", "type fn\\tadd\nwait 1000");
        assert!(world.screen_has("Tab moves on, Ctrl-N selects"));
        world.act(0, &format!("{select}key Tab"));
        assert_eq!(world.shown(0, view).lines().next(), Some(expected));
    }
}

#[test]
fn a_call_without_placeholders_leaves_tab_to_complete_its_arguments() {
    for body in ["f($1)", "f(${1:})$0", "f($0)"] {
        let file = serde_json::json!({"a": { "prefix": "call", "body": body }});
        let (mut world, view) = after("/t/f.go", "|\naddition", "");
        world.uis[0].app.router.overlays.assist.library =
            library(&[("go.json", &file.to_string())]);
        world.act(0, "type call\\tcall\\tadd\nwait 1000\ntype \\t), x);");
        assert_eq!(world.shown(0, view), "f(f(addition), x);|\naddition");
    }
}

#[test]
fn snippets_belong_to_their_languages() {
    for (name, prefix, expected) in [
        ("/t/f.txt", "any", "ANY|"),
        ("/t/f.sh", "sh", "SH|"),
        ("/t/f.go", "sh", "sh\t|"),
        ("/t/f.go", "fn", "fn\t|"),
    ] {
        let (world, view) = after(name, "|", &format!("type {prefix}\\t"));
        assert_eq!(world.shown(0, view), expected, "{name}");
    }
}

#[test]
fn with_the_acme_preset_only_the_menu_inserts_snippets() {
    let (mut world, view) = after("/t/f.txt", "|", "");
    world.use_acme_preset();
    world.act(0, "type any\\tan\nkey Ctrl-Space\nkey Enter");
    assert_eq!(world.shown(0, view), "any\tANY|");
}

#[test]
fn completions_and_snippets_apply_at_every_cursor() {
    for (script, expected) in [
        (
            "type let\\tv\\tw\\t!",
            "let v = v.w;!\n  let v = v.w;!\nsomething",
        ),
        (
            "type so\nkey Ctrl-Space\ntype m\\n!",
            "something!\n  something!\nsomething",
        ),
        ("type let\\t\nkey Ctrl-Z", "let\n  let\nsomething"),
    ] {
        let script = format!("key Ctrl-D\nkey Ctrl-D\n{script}");
        let (world, _) = after("/t/f.rs", "|q\n  q\nsomething", &script);
        assert_eq!(world.text_of("/t/f.rs").unwrap(), expected, "{script}");
    }
}

#[test]
fn keys_typed_while_the_file_loads_expand_the_same_snippet() {
    let (mut world, _) = after("/t/f", "|", "");
    world.disk.insert("/t/big.rs".into(), "\n2\n3\n4\n".into());
    world.is_slow = true;
    world.act(0, "key Alt-X\ntype New big.rs\\nlet\\tv\\tw\\t!");
    world.read_on();
    assert_eq!(
        world.text_of("/t/big.rs").unwrap(),
        "let v = v.w;!\n2\n3\n4\n"
    );
}

#[test]
fn a_bad_entry_costs_only_itself() {
    for (entry, cause) in [
        (r#""x": { "prefix": "x" },"#, "x: missing field `body`"),
        (r#""x": { "prefix": 1, "body": "" },"#, "x: prefix must be"),
        (r#""x": { "prefix": "x" "body": "" },"#, "x: expected"),
        (
            r#""x": { "prefix": "x", "body": "\d" },"#,
            "x: invalid escape",
        ),
        (
            r#""x": { "prefix": "x", "body": "open },"#,
            "x: control character",
        ),
        (r#""x": { "prefix": "x", "body": [ },"#, "x: expected"),
        (r#""x": "body","#, "not a snippet"),
    ] {
        let good = |name| format!(r#""{name}": {{ "prefix": "{name}", "body": "{name}!" }},"#);
        let file = format!("{{\n{}\n{entry}\n{}\n}}", good("a"), good("b"));
        let library = library(&[("plaintext.json", &file)]);
        let is_right =
            |text: &str| text.contains("plaintext.json: line 3: ") && text.contains(cause);
        assert!(
            matches!(&library.problems[..], [only] if is_right(only)),
            "{entry}: {library:?}"
        );
        let (mut world, view) = after("/t/f", "|", "");
        world.uis[0].app.router.overlays.assist.library = library;
        world.act(0, "type a\\t b\\t");
        assert_eq!(world.shown(0, view), "a! b!|", "{entry}");
    }
}

#[test]
fn snippets_nest_and_mirror() {
    const INNER: &str = "i n n Ctrl-Space Enter";
    for (body, keys, expected) in [
        ("f(${1:a}, ${2:b})", "INNER 1 Tab Tab", "f(g(1), «b»)"),
        (
            "f(${1:a}, ${2:b})",
            "INNER 1 Tab Tab Shift-Tab",
            "f(«g(1)», b)",
        ),
        ("f(${1:a}, ${2:b})", "Tab INNER Shift-Tab", "f(«a», g(x))"),
        ("${1:a} $1 ${2:b}", "INNER 1 Tab Tab", "g(1) g(1) «b»"),
        ("${1:a} ${2:$1};", "x y Tab", "xy «xy»;"),
        ("${1:a} ${2:get_$1};", "x y Tab", "xy «get_xy»;"),
        ("${1:a ${2:b}} $1;", "Tab x Tab", "a x a x;|"),
        ("${1:a ${2:b}} $2;", "x Tab y", "x y|;"),
        ("${1:a}${2:b}$3;", "x y Tab z Tab w", "xyzw|;"),
        (
            "$1 ${1/(.*)/set${1:/capitalize}/} $2;",
            "x y Tab Shift-Tab Tab",
            "xy setXy |;",
        ),
    ] {
        let file = serde_json::json!({
            "a": { "prefix": "out", "body": body },
            "b": { "prefix": "inn", "body": "g(${1:x})" },
        });
        let (mut world, view) = after("/t/f", "out|", "");
        world.uis[0].app.router.overlays.assist.library =
            library(&[("plaintext.json", &file.to_string())]);
        world.keys(&format!("Tab {}", keys.replace("INNER", INNER)));
        assert_eq!(world.shown(0, view), expected, "{body} {keys}");
    }
}
