//! Lists the files from which the bundled tools and grammars are built.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::{env, fs};

/// Everything at or below these paths is embedded. Watching all of `plugins/` would rebuild this
/// crate whenever a component is built. A test checks that no tool is missing.
const PATHS: &[&str] = &[
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "plugins/Cargo.lock",
    "plugins/Cargo.toml",
    "plugins/agent",
    "plugins/catalogue",
    "plugins/debug",
    "plugins/find",
    "plugins/fmt",
    "plugins/formatting",
    "plugins/git",
    "plugins/lexer",
    "plugins/lsp",
    "plugins/runners",
    "plugins/script",
    "plugins/sdks",
    "plugins/syntax",
    "plugins/task",
    "plugins/templates",
    "plugins/test",
    "plugins/tidy",
    "plugins/tree",
    "plugins/watch",
    "xtask/toolchains/packages.sh",
    "xtask/toolchains/rust.sh",
];
/// It is about the repository, and not about the copies of the interface.
const WIT_README: &str = "plugins/sdks/rust/wit/README.md";
const BUILD_OUTPUT: [&str; 3] = ["target", "node_modules", "__pycache__"];

fn main() -> io::Result<()> {
    for path in PATHS {
        writeln!(io::stdout(), "cargo::rerun-if-changed=../../{path}")?;
    }
    let mut code = String::from("&[\n");
    for path in files()? {
        let source = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/../../\", {path:?})");
        code.push_str(&format!("({path:?}, include_bytes!({source})),\n"));
    }
    code.push_str("]\n");
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join("files.rs"), code)
}

fn files() -> io::Result<Vec<PathBuf>> {
    let mut pending: Vec<PathBuf> = PATHS.iter().map(PathBuf::from).collect();
    let mut files = Vec::new();
    while let Some(path) = pending.pop() {
        let source = Path::new("../..").join(&path);
        if !source.is_dir() {
            files.push(path);
            continue;
        }
        for entry in fs::read_dir(source)? {
            let name = entry?.file_name();
            let text = name.to_string_lossy();
            let is_hidden = text.starts_with('.') && text != ".gitignore";
            if !is_hidden && !BUILD_OUTPUT.contains(&&*text) {
                pending.push(path.join(name));
            }
        }
    }
    files.retain(|path| path != Path::new(WIT_README));
    files.sort();
    Ok(files)
}
