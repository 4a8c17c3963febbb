//! Real servers without any configuration. Each must find a real mistake.

use apex_tests::harness::home::toolchains;
use apex_tests::harness::{Home, is_left_to_long, servers};

use super::{Window, assert_contains, start_with, wait_text};

/// Two servers would download a catalogue of schemas, which a test must not do.
const OFFLINE: &str = "server.yaml-language-server.settings.schemaStore.enable = false\n\
                       server.taplo.settings.schema.catalogs = []";

/// Opens the first file, and waits for a diagnostic from the server with this name.
fn check(name: &str, files: &[(&str, &str)], problem: &str) -> Option<Home> {
    if is_left_to_long("servers") {
        return None;
    }
    let package = if name.starts_with("vscode") {
        "vscode"
    } else {
        name
    };
    // These are installed for other tests, and would come first.
    let config = match name {
        "pylsp" | "ty" => format!("{OFFLINE}\nserver.pyright.enabled = false"),
        "tsc" => format!("{OFFLINE}\nserver.typescript-language-server.enabled = false"),
        _ => OFFLINE.into(),
    };
    let home = start_with(servers::environment_with(&[package]), &config, files);
    if name.contains("eslint") {
        let library = toolchains().join("servers/eslint/node_modules");
        std::os::unix::fs::symlink(library, super::path(&home, "node_modules")).unwrap();
    }
    let window = Window::open(&home, files[0].0);
    wait_text(problem, || {
        let listed = window.run("Diagnostics").text();
        match listed.contains(problem) {
            true => listed,
            false => format!("{listed}{}", window.logs().replace(problem, "...")),
        }
    });
    let status = window.exec("Lsp");
    let mut lines = status.lines().filter_map(|line| line.split_once('\t'));
    assert!(lines.any(|(found, _)| found == name), "{status}");
    Some(home)
}

const PYTHON: (&str, &str) = ("a.py", "import os\n\ncount: int = 'many'\nprint(nothing)\n");

#[test]
fn ruff_beside_pyright() {
    let files = [PYTHON];
    let Some(home) = check("ruff", &files, "`os` imported but unused") else {
        return;
    };
    let window = Window::open(&home, "a.py");
    wait_text("is not assignable", || window.exec("Diagnostics"));
    window.move_after("import o");
    assert_contains(&window.exec("Actions"), "Remove unused import");
}

#[test]
fn pylsp() {
    check("pylsp", &[PYTHON], "undefined name 'nothing'");
}

#[test]
fn ty() {
    check("ty", &[PYTHON], "is not assignable to `int`");
}

#[test]
fn typescript_7() {
    let files = [
        ("a.ts", "const a: number = 'b';\n"),
        ("tsconfig.json", "{}"),
    ];
    check("tsc", &files, "is not assignable to type 'number'");
}

#[test]
fn json() {
    let files = [("a.json", "[1,]\n"), ("tsconfig.json", "// comment\n{}\n")];
    let name = "vscode-json-language-server";
    if let Some(home) = check(name, &files, "Trailing comma") {
        let listed = Window::open(&home, "tsconfig.json").exec("Diagnostics");
        assert!(!listed.contains("tsconfig.json"), "{listed}");
    }
}

#[test]
fn css() {
    let files = [("a.scss", "$a: 1;\nb { colr: $a; }\n")];
    check(
        "vscode-css-language-server",
        &files,
        "Unknown property: 'colr'",
    );
}

#[test]
fn html() {
    let files = [("a.html", "<style>b { colr: red; }</style>\n")];
    check(
        "vscode-html-language-server",
        &files,
        "Unknown property: 'colr'",
    );
}

#[test]
fn yaml() {
    let files = [("a.yaml", "a: 1\na: 2\n")];
    check("yaml-language-server", &files, "Map keys must be unique");
}

#[test]
fn bash() {
    // The server gets this from ShellCheck, which the lint checks install.
    let files = [("a.sh", "#!/bin/sh\nunused=1\n")];
    check("bash-language-server", &files, "unused appears unused");
}

#[test]
fn lua() {
    let files = [("a.lua", "print(nothing)\n")];
    check("lua-language-server", &files, "Undefined global `nothing`");
}

#[test]
fn toml() {
    let files = [("a.toml", "a = 1\na = 2\n")];
    check("taplo", &files, "conflicting keys");
}

#[test]
fn markdown() {
    let files = [("a.md", "# A\n\n[[nowhere]]\n"), (".marksman.toml", "")];
    check("marksman", &files, "non-existent document 'nowhere'");
}

#[test]
fn dockerfile() {
    let files = [("Dockerfile", "FROM scratch\nRUM true\n")];
    check("docker-langserver", &files, "Unknown instruction: RUM");
}

#[test]
fn eslint() {
    let config = "export default [{rules: {'no-var': 'error'}}];\n";
    let files = [("a.js", "var a = 1;\n"), ("eslint.config.mjs", config)];
    check("vscode-eslint-language-server", &files, "Unexpected var");
}

#[test]
fn tailwind() {
    let files = [
        ("a.html", "<p class=\"flex block\"></p>\n"),
        ("a.css", "@import \"tailwindcss\";\n"),
    ];
    check(
        "tailwindcss-language-server",
        &files,
        "applies the same CSS properties",
    );
}

#[test]
fn vue() {
    let source = "<script setup lang=\"ts\">\nconst a: number = 'b'\n</script>\n\
        <template><p>{{ a }}</template>\n";
    let files = [("a.vue", source), ("tsconfig.json", "{}")];
    if let Some(home) = check("vue-language-server", &files, "missing end tag") {
        let window = Window::open(&home, "a.vue");
        wait_text("is not assignable to type 'number'", || {
            window.exec("Diagnostics")
        });
    }
}
