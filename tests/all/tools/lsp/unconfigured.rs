//! Real servers with their built-in configuration. Each must find a real mistake, and then rename,
//! format or apply an action, as far as it can.

use apex_tests::harness::home::toolchains;
use apex_tests::harness::{Home, is_left_to_long, servers};

use super::{Window, assert_contains, path, start_with, wait_text, write};

/// A server, and the first file of its project.
struct Served {
    home: Home,
    name: &'static str,
    file: &'static str,
}

impl Served {
    fn start(name: &'static str, files: &[(&'static str, &str)]) -> Option<Self> {
        if is_left_to_long("servers") {
            return None;
        }
        let package = if name.starts_with("vscode") {
            "vscode"
        } else {
            name
        };
        let choice = match name {
            // These are installed for other tests, and would come first.
            "pylsp" | "ty" | "basedpyright" | "jedi-language-server" => "pyright.enabled = false",
            "tsc" | "vtsls" => "typescript-language-server.enabled = false",
            "deno" => "deno.languages = ['typescript']\ntypescript-language-server.enabled = false",
            _ => "",
        };
        let config = format!("[server]\n{}{choice}", servers::OFFLINE);
        let home = start_with(servers::environment_with(&[package]), &config, files);
        if name.contains("eslint") {
            let library = toolchains().join("servers/eslint/node_modules");
            std::os::unix::fs::symlink(library, path(&home, "node_modules")).unwrap();
        }

        let served = Self {
            home,
            name,
            file: files[0].0,
        };
        let window = served.window();
        wait_text(&format!("\n{name}\t"), || {
            format!("\n{}", window.exec("Lsp"))
        });
        Some(served)
    }

    fn window(&self) -> Window<'_> {
        Window::open(&self.home, self.file)
    }

    #[track_caller]
    fn finds(&self, problem: &str) {
        let window = self.window();
        wait_text(problem, || {
            let listed = window.run("Diagnostics").text();
            match listed.contains(problem) {
                true => listed,
                false => format!("{listed}{}", window.logs().replace(problem, "...")),
            }
        });

        // A script that asks at once must not be told that all is well.
        window.exec("Lsp restart");
        assert_contains(&window.exec("Diagnostics"), problem);
    }

    /// Writes a file that is not open, and waits for the problem that this causes.
    #[track_caller]
    fn notices(&self, name: &str, contents: &str, problem: &str) {
        let window = self.window();
        write(&self.home, name, contents);
        wait_text(problem, || window.run("Diagnostics").text());
    }

    /// Runs a command in a new file without mistakes, with the cursor at `‸`.
    #[track_caller]
    fn changes(&self, marked: &str, command: &str, expected: &str) {
        let extension = self.file.rsplit('.').next().unwrap();
        let directory = self
            .file
            .rsplit_once('/')
            .map_or(".", |(directory, _)| directory);
        let count = std::fs::read_dir(path(&self.home, directory))
            .unwrap()
            .count();
        let name = format!("{directory}/other{count}.{extension}").replace("./", "");
        write(&self.home, &name, &marked.replace('‸', ""));

        let window = Window::open(&self.home, &name);
        let cursor = marked.chars().position(|c| c == '‸').unwrap_or(0);
        self.home
            .ok(&["window", "-w", &window.id, "select", &format!("#{cursor}")]);
        window.exec("Diagnostics");
        window.exec(command);
        assert_eq!(window.text(), expected, "{}: {command}", self.name);
        window.assert_understood();
    }
}

macro_rules! server_tests {
    ($($test:ident($name:expr, $files:expr, $problem:expr) $check:expr;)*) => {$(
        #[test]
        fn $test() {
            let served = Served::start($name, &$files);
            served.iter().for_each(|served| served.finds($problem));
            served.iter().for_each($check);
        }
    )*};
}

const PYTHON: [(&str, &str); 1] = [("a.py", "import os\n\ncount: int = 'many'\nprint(nothing)\n")];
const TYPESCRIPT: [(&str, &str); 2] = [
    ("a.ts", "const a: number = 'b';\n"),
    ("tsconfig.json", "{}"),
];
const NOT_A_NUMBER: &str = "is not assignable to type 'number'";
const MISSPELLED: &str = "Unknown property: 'colr'";

server_tests! {
    ruff_beside_pyright("ruff", PYTHON, "`os` imported but unused") ruff;
    basedpyright("basedpyright", PYTHON, "is not assignable") rename_python;
    ty("ty", PYTHON, "is not assignable to `int`") rename_python;
    pylsp("pylsp", PYTHON, "undefined name 'nothing'") |served| {
        rename_python(served);
        served.changes("a=1\n", "Format", "a = 1\n");
    };

    typescript_5("typescript-language-server", TYPESCRIPT, NOT_A_NUMBER) typescript;
    typescript_7("tsc", TYPESCRIPT, NOT_A_NUMBER) typescript;
    vtsls("vtsls", TYPESCRIPT, NOT_A_NUMBER) typescript;
    deno("deno", [TYPESCRIPT[0], ("deno.json", "{}")], NOT_A_NUMBER) typescript;
    eslint("vscode-eslint-language-server", ESLINT, "Unexpected var") |served| {
        let action = "Actions Fix this no-var problem";
        served.changes("‸var b = 1;\nexport { b };\n", action, "let b = 1;\nexport { b };\n");
        let rules = "export default [{rules: {'no-unused-vars': 'error'}}];\n";
        served.notices("eslint.config.mjs", rules, "never used");
    };
    vue("vue-language-server", VUE, "missing end tag") |served| {
        served.finds(NOT_A_NUMBER);
        let old = "<script setup>\nconst a‸rea = 1\n</script>\n<template>{{ area }}</template>\n";
        served.changes(old, "Rename size", &renamed(old, "area", "size"));
    };
    svelte("svelteserver", SVELTE, "should have an alt attribute") |served| {
        let old = "<script>\nlet a‸rea = 1;\n</script>\n<p>{area}</p>\n";
        served.changes(old, "Rename size", &renamed(old, "area", "size"));
    };
    tailwind("tailwindcss-language-server", TAILWIND, "applies the same CSS") |served| {
        let old = "<p class=\"f‸lex block\"></p>\n";
        served.changes(old, "Actions Delete 'block'", "<p class=\"flex\"></p>\n");
    };

    css("vscode-css-language-server", [("a.scss", "b { colr: red; }\n")], MISSPELLED) |served| {
        let old = "b { --my-‸tint: red; color: var(--my-tint); }\n$tint: 1;\n";
        served.changes(old, "Rename --ink", &renamed(old, "--my-tint", "--ink"));
        served.changes("b{top:0}\r\n", "Format", "b {\r\n  top: 0\r\n}\r\n");
        served.changes("b { co‸lr: red; }\n", "Actions Rename to 'color'", "b { color: red; }\n");
    };
    html("vscode-html-language-server", HTML, MISSPELLED) |served| {
        served.changes("<my-‸tag>a</my-tag>\n", "Rename p", "<p>a</p>\n");
        served.changes("<p  id=\"a\">b</p>\n", "Format", "<p id=\"a\">b</p>\n");
    };
    json("vscode-json-language-server", JSON, "Trailing comma") |served| {
        let listed = Window::open(&served.home, "tsconfig.json").exec("Diagnostics");
        assert!(!listed.contains("tsconfig.json"), "{listed}");
        served.changes("{\"a\":1}\n", "Format", "{\n  \"a\": 1\n}\n");
        write(&served.home, "schema.json", r#"{"required": ["first"]}"#);
        write(&served.home, "b.json", r#"{"$schema": "./schema.json"}"#);
        assert_contains(&Window::open(&served.home, "b.json").exec("Diagnostics"), "first");
        served.notices("schema.json", r#"{"required": ["second"]}"#, "second");
    };
    yaml("yaml-language-server", [("a.yaml", "a: 1\na: 2\n")], "Map keys must be unique") |served| {
        served.changes("a:   1\r\nb:   2\r\n", "Format", "a: 1\r\nb: 2\r\n");
        served.changes("a: &o‸ld 1\nb: *old\n", "Rename new", "a: &new 1\nb: *new\n");
    };
    taplo("taplo", TOML, "conflicting keys") |served| {
        served.changes("a=1\n", "Format", "a = 1\n");
        served.changes("[o‸ld.a]\n[old.b]\n", "Rename new", "[new.a]\n[new.b]\n");
    };
    tombi("tombi", TOML, "duplicate key") |served| served.changes("a=1\n", "Format", "a = 1\n");
    markdown("marksman", MARKDOWN, "non-existent document 'nowhere'") |served| {
        let old = "# B\n\n## Get ‸Started!\n\n[see](#get-started)\n";
        served.changes(old, "Rename First Steps", "# B\n\n## First Steps\n\n[see](#first-steps)\n");
    };

    // The server gets its diagnostics from ShellCheck, and formats with shfmt.
    bash("bash-language-server", [("a.sh", "#!/bin/sh\nunused=1\n")], "appears unused") |served| {
        let old = "#!/bin/sh\no‸ld=1\necho \"$old ${old}\"\n";
        served.changes(old, "Rename new", &renamed(old, "old", "new"));
        served.changes("#!/bin/sh\necho   a\n", "Format", "#!/bin/sh\necho a\n");
    };
    dockerfile("docker-langserver", DOCKER, "Unknown instruction") |served| {
        let old = "FROM scratch AS o‸ld\nFROM scratch\nCOPY --from=old a b\n";
        served.changes(old, "Rename new", &renamed(old, "old", "new"));
        served.changes("  FROM scratch\n", "Format", "FROM scratch\n");
    };
    lua("lua-language-server", [("a.lua", "print(nothing)\n")], "Undefined global") |served| {
        let old = "---@param old number\nreturn function(o‸ld) return old end\n";
        served.changes(old, "Rename new", &renamed(old, "old", "new"));
        served.changes("print( 1 )\n", "Format", "print(1)\n");
    };
    gleam("gleam", GLEAM, "Unknown variable") |served| {
        served.changes("pub fn   a() { 1 }\n", "Format", "pub fn a() {\n  1\n}\n");
    };
    // Renaming and actions need a paid licence.
    php("intelephense", PHP, "Undefined function 'nothing'") |served| {
        served.changes("<?php\r\n$a=['😀',1];\r\n", "Format", "<?php\r\n$a = ['😀', 1];\r\n");
    };
    jdtls("jdtls", JAVA, "cannot convert from String to int") java;
    dart("dart", DART, "can't be assigned to a variable of type 'int'") |served| {
        let old = "int a‸rea(int side) => side;\r\nvar all = ['😀', area(2), '${area(3)}'];\r\n";
        served.changes(old, "Rename surface", &renamed(old, "area", "surface"));
        served.changes("final  b=1;\n", "Format", "final b = 1;\n");
        let old = "import 'dart:‸io';\n\nfinal c = 1;\n";
        served.changes(old, "Actions Remove unused import", "\nfinal c = 1;\n");
    };
    // The server formats with Terraform.
    terraform("terraform-ls", TERRAFORM, "No declaration found for \"var.nothing\"") |served| {
        served.changes("locals {\nb=\"😀\"\n}\n", "Format", "locals {\n  b = \"😀\"\n}\n");
        served.notices("c.tf", "locals {\n  c = var.absent\n}\n", "var.absent");
    };
    // Its rename leaves out the definition.
    cmake("neocmakelsp", CMAKE, "Grammar error") |served| {
        served.changes("if(A)\nset(B 1)\nendif()\n", "Format", "if(A)\n    set(B 1)\nendif()\n");
    };
}

const ESLINT: [(&str, &str); 2] = [
    ("a.js", "var a = 1;\n"),
    (
        "eslint.config.mjs",
        "export default [{rules: {'no-var': 'error'}}];\n",
    ),
];
const VUE: [(&str, &str); 2] = [
    (
        "a.vue",
        "<script setup lang=\"ts\">\nconst a: number = 'b'\n</script>\n\
         <template><p>{{ a }}</template>\n",
    ),
    ("tsconfig.json", r#"{"compilerOptions": {"allowJs": true}}"#),
];
const SVELTE: [(&str, &str); 2] = [("a.svelte", "<img src=\"a\">\n"), ("package.json", "{}")];
const TAILWIND: [(&str, &str); 2] = [
    ("a.html", "<p class=\"flex block\"></p>\n"),
    ("a.css", "@import \"tailwindcss\";\n"),
];
const HTML: [(&str, &str); 1] = [("a.html", "<style>b { colr: red; }</style>\n")];
const DOCKER: [(&str, &str); 1] = [("a.dockerfile", "FROM scratch\nRUM true\n")];
const JSON: [(&str, &str); 2] = [("a.json", "[1,]\n"), ("tsconfig.json", "// comment\n{}\n")];
const TOML: [(&str, &str); 1] = [("a.toml", "a = 1\na = 2\n")];
const MARKDOWN: [(&str, &str); 2] = [("a.md", "# A\n\n[[nowhere]]\n"), (".marksman.toml", "")];
const GLEAM: [(&str, &str); 2] = [
    ("src/a.gleam", "pub fn a() { nothing }\n"),
    ("gleam.toml", "name = 'a'\nversion = '1.0.0'\n"),
];
const PHP: [(&str, &str); 2] = [("a.php", "<?php\nnothing();\n"), ("composer.json", "{}")];
const JAVA: [(&str, &str); 3] = [
    ("src/Main.java", "class Main { int a = \"b\"; }\n"),
    ("src/Shape.java", "public class Shape {}\n"),
    ("src/User.java", "class User { Shape shape; }\n"),
];
const DART: [(&str, &str); 2] = [
    ("lib/a.dart", "int a = 'b';\n"),
    ("pubspec.yaml", "name: a\nenvironment:\n  sdk: ^3.0.0\n"),
];
const TERRAFORM: [(&str, &str); 1] = [("a.tf", "locals {\n  a = var.nothing\n}\n")];
const CMAKE: [(&str, &str); 2] = [("a.cmake", "set(A 1\n"), ("CMakeLists.txt", "project(a)\n")];

fn renamed(marked: &str, old: &str, new: &str) -> String {
    marked.replace('‸', "").replace(old, new)
}

/// It reports on no file whose URI has an escape, as all in this project have.
#[test]
fn jedi() {
    let files = [("a.py", "def area(): pass\narea()\n")];
    let Some(served) = Served::start("jedi-language-server", &files) else {
        return;
    };
    let window = served.window();
    window.move_after("are");
    window.exec("Rename surface");
    assert_eq!(window.text(), "def surface(): pass\nsurface()\n");
    window.incomplete("Diagnostics", "no report on a.py");
}

fn ruff(served: &Served) {
    served.finds("is not assignable");
    let action = "Actions Ruff (F401): Remove unused import: `os`";
    served.changes("import o‸s\n\nprint(1)\n", action, "\nprint(1)\n");
    served.changes("a=1\r\n", "Format", "a = 1\r\n");
}

fn java(served: &Served) {
    let old = "class B {\r\n  int a‸rea;\r\n  String all = \"😀\" + area + this.area;\r\n}\r\n";
    served.changes(old, "Rename surface", &renamed(old, "area", "surface"));
    served.changes(
        "class C {\nint c=1;\n}\n",
        "Format",
        "class C {\n    int c = 1;\n}\n",
    );
    served.changes(
        "import java.util.Map;\n\nclass D { Map<D, Bit‸Set> d; }\n",
        "Actions Import 'BitSet' (java.util)",
        "import java.util.BitSet;\nimport java.util.Map;\n\nclass D { Map<D, BitSet> d; }\n",
    );

    let user = Window::open(&served.home, "src/User.java");
    user.move_after("Sha");
    assert_contains(
        &user.exec("Rename Form"),
        "moved src/Shape.java to src/Form.java",
    );
    assert_eq!(user.text(), "class User { Form shape; }\n");
    let moved = Window::open(&served.home, "src/Form.java");
    assert_eq!(moved.text(), "public class Form {}\n");
}

fn rename_python(served: &Served) {
    let old =
        "def a‸rea(side):\r\n    return side\r\n\r\n\r\nprint('é', area(2), f'{area(3)}')\r\n";
    served.changes(old, "Rename surface", &renamed(old, "area", "surface"));
}

fn typescript(served: &Served) {
    served.changes(
        "const a‸rea = 1;\nconst all = { area };\nexport { area, all };\n",
        "Rename size",
        "const size = 1;\nconst all = { area: size };\nexport { size as area, all };\n",
    );
    served.changes("export const  b=1;\n", "Format", "export const b = 1;\n");
}
