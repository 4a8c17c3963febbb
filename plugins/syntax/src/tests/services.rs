use apex_sdk::ErrorKind;
use serde_json::{Value, json};
use syntax_engine::service;

use super::*;

#[test]
fn the_node_and_language_are_found_inside_embedded_code() {
    let text = "é *word*\n\n```py\nf(name)\n```\n\n```Elm\nother\n```\n";
    let document = parse("markdown", text);
    let ask = |request: &str| service::node(document.parsed().unwrap(), 3, request);
    let at = |word: &str| {
        let position = text[..text.find(word).unwrap()].chars().count();
        let answer = ask(&json!({"position": position, "version": 3}).to_string());
        serde_json::from_str::<Value>(&answer.unwrap()).unwrap()
    };
    for (word, language, kind) in [
        ("word", "markdown", "emphasis"),
        ("py", "markdown", "language"),
        ("name", "python", "identifier"),
        ("other", "elm", "code_fence_content"),
    ] {
        let node = at(word);
        assert_eq!([&node["language"], &node["kind"]], [language, kind]);
    }
    let parents = at("name")["parents"].as_array().unwrap().clone();
    let arguments = json!({"kind": "argument_list", "start": 17, "end": 23});
    assert_eq!(parents[0], arguments);
    assert_eq!(parents.last().unwrap()["kind"], "document");
    ask(&json!({"position": text.chars().count()}).to_string()).unwrap();
    for (request, kind) in [
        ("", ErrorKind::OutOfRange),
        ("[1]", ErrorKind::OutOfRange),
        (r#"{"position": -1}"#, ErrorKind::OutOfRange),
        (r#"{"position": 4294967296}"#, ErrorKind::OutOfRange),
        (r#"{"position": 0, "version": 2}"#, ErrorKind::Stale),
    ] {
        assert_eq!(ask(request).unwrap_err().kind(), kind, "{request}");
    }
    let empty = parse("rust", "");
    service::node(empty.parsed().unwrap(), 0, r#"{"position": 0}"#).unwrap();
}

#[test]
fn nodes_are_listed_by_kind_within_a_span() {
    let document = parse("python", "# é\na = 'b'\nc = \"\"\"\nd\n\"\"\"\n");
    let ask = |request: Value| service::nodes(document.parsed().unwrap(), 3, &request.to_string());
    let starts = |request: Value| {
        let answer: Value = serde_json::from_str(&ask(request).unwrap()).unwrap();
        let nodes = answer["nodes"].as_array().unwrap().iter();
        Vec::from_iter(nodes.map(|it| it["start"].as_u64().unwrap()))
    };
    assert_eq!(starts(json!({"kinds": ["comment", "assign"]})), [0, 4, 12]);
    assert_eq!(starts(json!({"kinds": ["assign"], "end": 11})), [4]);
    assert_eq!(
        starts(json!({"kinds": ["assign"], "start": 20, "end": 99})),
        [12]
    );
    assert_eq!(
        starts(json!({"kinds": ["assign"], "multiline": true})),
        [12]
    );
    assert_eq!(ask(json!({})).unwrap_err().kind(), ErrorKind::OutOfRange);
    let stale = ask(json!({"kinds": [], "version": 2}));
    assert_eq!(stale.unwrap_err().kind(), ErrorKind::Stale);
}

#[test]
fn a_text_outside_buffers_is_coloured_in_its_context() {
    let runs = highlight::runs_of_text("py", "'''\nif\n'''\nif a: b", &(4..13)).unwrap();
    let runs = Vec::from_iter(runs.into_iter().map(|run| (run.at, run.style)));
    assert_eq!(runs, [(4..10, "string"), (11..13, "keyword")]);
    let signature = highlight::runs_of_text("rust", "pub fn f(a: u8) -> B", &(0..20));
    assert_eq!(signature.unwrap()[0].style, "keyword");
    assert_eq!(
        highlight::runs_of_text("unknown", "1", &(0..1)),
        Some(vec![])
    );
    assert_eq!(
        highlight::runs_of_text("md", &">".repeat(400), &(0..1)),
        None
    );
}
