//! No code recognizes a failure of apex by its words, so that any message can be reworded.

use super::{Source, code, hold, without_tests};

/// The one module that may, and the files whose texts are not apex's messages.
const EXEMPT: [&str; 8] = [
    "core/replica/src/protocol/wording",
    // The reason of a stored version, which is a keyword.
    "core/commands/src/exec/walk.rs",
    // The TLS library.
    "host/tools/src/runtime/imports/http.rs",
    // The runtime of a tool's language.
    "host/tools/src/runtime/instance.rs",
    // Debug adapters.
    "plugins/debug/src/messages.rs",
    "plugins/debug/src/session.rs",
    // pytest.
    "plugins/test/src/package_run.rs",
    // ssh.
    "ui/model/src/app/overlay/protected/secret.rs",
];

/// How the expression for a message usually ends.
const MESSAGES: [&str; 7] = [
    "message",
    "message.text",
    "error",
    "reason",
    "why",
    "cause",
    ".to_string()",
];

const TESTS: [&str; 6] = [
    ".contains(",
    ".starts_with(",
    ".ends_with(",
    ".strip_prefix(",
    ".strip_suffix(",
    " == ",
];

/// Returns whether a line compares a message with a literal or a constant.
fn matches_wording(line: &str) -> bool {
    let mut places = TESTS.iter().flat_map(|test| line.match_indices(test));
    places.any(|(at, test)| {
        let is_message = MESSAGES.iter().any(|name| line[..at].ends_with(name));
        is_message && starts_with_fixed_text(&line[at + test.len()..])
    })
}

fn starts_with_fixed_text(code: &str) -> bool {
    let is_in_path = |c: char| c.is_alphanumeric() || "_:".contains(c);
    let path = code.split(|c| !is_in_path(c)).next().unwrap_or_default();
    let name = path.rsplit(':').next().unwrap_or_default();
    let is_constant = !name.is_empty() && name.chars().all(|c| c.is_uppercase() || c == '_');
    is_constant || code.starts_with('"')
}

#[test]
fn only_the_adapter_matches_the_wording_of_messages() {
    let mut code: Vec<Source> = ["config", "core", "host", "plugins", "ui"]
        .into_iter()
        .flat_map(code)
        .collect();
    code.retain(|source| {
        let is_test = source.is_test() || source.path.contains("/tests/");
        !is_test && !EXEMPT.iter().any(|start| source.path.starts_with(start))
    });

    hold(&code, |path, text| {
        let lines = without_tests(text).lines().map(str::trim);
        lines
            .filter(|line| matches_wording(line))
            .map(|line| format!("{path}: use a type, or protocol::wording, for `{line}`"))
            .collect()
    });
}

/// Returns whether a line advises a command without the backticks by which a UI finds its label.
fn advises_bare_command(line: &str) -> bool {
    let verbs = ["; run ", "; choose ", "; use ", "; see "];
    let mut places = verbs.iter().flat_map(|verb| line.match_indices(verb));
    places.any(|(at, verb)| {
        let advice = &line[at + verb.len()..];
        // No row of the menu stands for a command with such an argument.
        advice.starts_with(char::is_uppercase) && !advice.starts_with("Grant {")
    })
}

#[test]
fn advice_quotes_its_commands_so_that_the_menus_labels_replace_them() {
    let folders = ["core/commands", "plugins/git"];
    let mut code = Vec::from_iter(folders.into_iter().flat_map(code));
    code.retain(|source| !source.is_test());

    hold(&code, |path, text| {
        let lines = without_tests(text).lines().map(str::trim);
        lines
            .filter(|line| !line.starts_with("//") && advises_bare_command(line))
            .map(|line| format!("{path}: put the command in backticks in {line}"))
            .collect()
    });
}

#[test]
fn the_rule_tells_wording_from_values() {
    assert!(matches_wording(
        "error.message.starts_with(output::REFUSED)"
    ));
    assert!(matches_wording("error.to_string().contains(\"stopped\")"));
    assert!(matches_wording("error.message == INTERRUPTED"));
    assert!(!matches_wording("message.starts_with(path)"));
    assert!(!matches_wording("reason == Reason::Saved"));
}
