//! The built-in servers on projects with CRLF line endings and characters outside the BMP.

use apex_tests::harness::{Home, is_left_to_long, servers};
use serde_json::json;

use super::{Window, assert_contains, on_disk, path, start, wait_text, write};

/// The first file calls `area` after an emoji, on line 4, and has a type error on line 5. The
/// second defines it on line 2 and is never opened.
fn check(files: &[(&str, &str)]) -> Home {
    let texts = Vec::from_iter(files.iter().map(|(_, text)| text.replace('\n', "\r\n")));
    let files = Vec::from_iter(
        files
            .iter()
            .zip(&texts)
            .map(|((name, _), text)| (*name, &**text)),
    );
    let place = |file: usize, line: usize| {
        let (name, text) = files[file];
        let text = text.lines().nth(line - 1).unwrap();
        let column = text[..text.find("area").unwrap()].chars().count() + 1;
        format!("{name}:{line}:{column}: {}\n", text.trim())
    };
    let home = start(&servers::config(), &files);
    // clangd indexes only the files in a compilation database.
    let unit = json!({"directory": path(&home, ""), "file": "main.c", "command": "cc main.c"});
    write(&home, "compile_commands.json", &json!([unit]).to_string());
    let main = Window::open(&home, files[0].0);
    wait_text(&format!("{}:5:", files[0].0), || main.exec("Diagnostics"));
    main.move_after("are");
    assert_eq!(main.exec("Def"), place(1, 2));
    assert_contains(&wait_text(&place(1, 2), || main.exec("Refs")), &place(0, 4));
    assert_contains(&main.exec("Hover"), "side");
    assert_contains(&main.exec("Completions"), "area");
    assert_contains(&main.exec("Symbols"), ": main");

    assert_eq!(
        main.exec("Rename surface"),
        "changed 2 files without saving; choose `Putall`\n"
    );
    assert_eq!(on_disk(&path(&home, files[1].0)), files[1].1);
    main.exec("Undo");
    assert_eq!(main.text(), files[0].1);
    assert_eq!(Window::open(&home, files[1].0).text(), files[1].1);
    main.exec("Redo");
    main.exec("Putall");
    for (name, text) in files {
        assert_eq!(on_disk(&path(&home, name)), text.replace("area", "surface"));
    }
    main.move_after("surface(");
    wait_text("side", || main.run("Signature").text());
    main.assert_understood();
    home
}

/// Replaces the text of a file, and runs a command with the cursor after `before`.
#[track_caller]
fn run_on(window: &Window<'_>, text: &str, before: &str, command: &str) -> String {
    window.replace(0..window.text().chars().count() as u64, text);
    window.move_after(before);
    window.exec("Diagnostics");
    window.exec(command);
    window.text()
}

fn check_in_long_run(files: &[(&str, &str)]) -> Option<Home> {
    if is_left_to_long("servers") {
        return None;
    }
    Some(check(files))
}

#[test]
fn rust_analyzer() {
    let main = "mod shapes;\n\nfn main() {\n    let _ = (\"😀\", shapes::area(2));\n\
                let _: u32 = true;\n}\n";
    let shapes = "\n/* 😀 */ pub fn area(side: u32) -> u32 { side }\n";
    let home = check(&[
        ("main.rs", main),
        ("shapes.rs", shapes),
        ("Cargo.toml", servers::CARGO_TOML),
    ]);
    let main = Window::open(&home, "main.rs");
    main.move_after("mod sha");
    assert_contains(&main.exec("Rename forms"), "moved shapes.rs to forms.rs");
    assert_contains(&main.text(), "mod forms;");
    main.move_after("surf");
    wait_text("forms.rs:2:", || main.run("Def").text());
    assert_contains(&main.exec("Callers"), "main.rs:4:26: main: ");
}

#[test]
fn rust_analyzer_writes_more_than_a_name() {
    if is_left_to_long("servers") {
        return;
    }
    let files = [("main.rs", "\n"), ("Cargo.toml", servers::CARGO_TOML)];
    let home = start(&servers::config(), &files);
    let main = Window::open(&home, "main.rs");
    let source = |body: &str| format!("struct P {{ a: u8 }}\nfn f<'t>(p: &'t P) {{ {body} }}\n");
    for (old, before, command, new) in [
        (
            "let a = 1; P { a };",
            "let a",
            "Rename b",
            "let b = 1; P { a: b };",
        ),
        (
            "let b = 1; P { a: b };",
            "let b",
            "Rename a",
            "let a = 1; P { a };",
        ),
        (
            "let P { ref a } = *p; a;",
            "; a",
            "Rename b",
            "let P { a: ref b } = *p; b;",
        ),
        (
            "let P { a: ref b } = *p; b;",
            "; b",
            "Rename a",
            "let P { ref a } = *p; a;",
        ),
        (
            "let k = 1; k;",
            "let k",
            "Rename type",
            "let r#type = 1; r#type;",
        ),
        (
            "let r#type = 1; r#type;",
            "let r",
            "Rename k",
            "let k = 1; k;",
        ),
        (
            "'x: loop { break 'x; }",
            "break ",
            "Rename 'y",
            "'y: loop { break 'y; }",
        ),
        (
            "let k = 1; k + 1;",
            "; k",
            "Actions Inline variable",
            "1 + 1;",
        ),
    ] {
        assert_eq!(run_on(&main, &source(old), before, command), source(new));
    }
    assert_eq!(
        run_on(&main, "fn  main( ) {}\n", "fn", "Format"),
        "fn main() {}\n"
    );
}

#[test]
fn pyright() {
    let main = "import shapes\n\ndef main() -> int:\n print('😀', shapes.area(2))\n return ''\n";
    let shapes = "# 😀\ndef area(side: int) -> int:\n return len('😀') + area(side)\n";
    check(&[("main.py", main), ("shapes.py", shapes)]);
}

#[test]
fn gopls() {
    let main = "package main\n\nfunc main() {\n\tprintln(\"😀\", area(2))\n\tunused := 1\n}\n";
    let shapes = "package main\nfunc /* 😀 */ area(side int) int { return side }\n";
    let home = check_in_long_run(&[
        ("main.go", main),
        ("shapes.go", shapes),
        ("go.mod", "module demo\ngo 1.21\n"),
        (
            "old/a.go",
            "// Package old is a test.\npackage old\n\nconst A = 1\n",
        ),
    ]);
    let Some(home) = home else { return };
    let main = Window::open(&home, "main.go");
    let source = |import: &str, name: &str| {
        format!("package main\n\nimport {import}\n\nfunc main() {{ println({name}.A) }}\n")
    };
    let plain = source("\"demo/old\"", "old");
    let aliased = source("own \"demo/old\"", "own");
    assert_eq!(run_on(&main, &plain, "(ol", "Rename own"), aliased);
    assert_eq!(run_on(&main, &aliased, "(ow", "Rename old"), plain);
    assert_eq!(
        run_on(&main, &plain.replace("() ", "( )"), "func", "Format"),
        plain
    );
    let unused = plain.replace("import", "import \"os\"\nimport");
    assert_eq!(
        run_on(&main, &unused, "func", "Actions Organize Imports"),
        plain
    );

    main.exec("Putall");
    let package = Window::open(&home, "old/a.go");
    package.move_after("package ol");
    package.exec("Rename fresh");
    assert_eq!(main.text(), source("\"demo/fresh\"", "fresh"));
}

#[test]
fn gopls_sees_generated_code_that_is_ignored() {
    if is_left_to_long("servers") {
        return;
    }
    let main = "package main\n\nimport \"demo/gen\"\n\nfunc main() { println(gen.A) }\n";
    let files = [
        ("main.go", main),
        ("go.mod", "module demo\ngo 1.21\n"),
        (".gitignore", "gen\n"),
    ];
    let home = start(&servers::config(), &files);
    let main = Window::open(&home, "main.go");
    wait_text("could not import", || main.run("Diagnostics").text());

    write(&home, "gen/a.go", "package gen\n\nconst B = 1\n");
    wait_text("undefined: gen.A", || main.run("Diagnostics").text());
}

#[test]
fn clangd() {
    let main = "#include \"shapes.h\"\n\nint main(void) {\n/* 😀 */ area(2);\nreturn missing;\n}\n";
    let shapes = "#pragma once\n/* 😀 */ int area(int side) { return side; }\n";
    let home = check_in_long_run(&[("main.c", main), ("shapes.h", shapes)]);
    let Some(home) = home else { return };
    let main = Window::open(&home, "main.c");
    assert_eq!(
        run_on(&main, "int  a=1;\n", "int", "Format"),
        "int a = 1;\n"
    );
    let fixed = run_on(&main, "int a = 1", "= 1", "Actions insert ';'");
    assert_eq!(fixed, "int a = 1;");
}

#[test]
fn typescript() {
    let main = "import * as shapes from './shapes';\n\nexport function main(): number {\n\
                console.log('😀', shapes.area(2));\nreturn '';\n}\n";
    let shapes = "\n/* 😀 */ export function area(side: number) { return side; }\n";
    let home = check_in_long_run(&[
        ("main.ts", main),
        ("shapes.ts", shapes),
        ("tsconfig.json", "{}"),
    ]);
    let Some(home) = home else { return };
    let main = Window::open(&home, "main.ts");
    home.ok(&["window", "-w", &main.id, "select", "0/'😀'/"]);
    main.exec("Actions Extract to constant in enclosing scope");
    main.exec("Format");
    assert_contains(&main.text(), "const newLocal = '😀';\r\n");
}
