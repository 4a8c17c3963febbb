//! Lists the source files that `apex tool` and `apex language` embed.
//!
//! `cargo install` copies only programs, so the program itself carries the sources of the tools.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The bundled tools. They are named here because watching all of `plugins/` would rebuild this
/// crate whenever a component is built. The installation test checks that none is missing.
const TOOLS: &[&str] = &[
    "find", "fmt", "git", "lsp", "syntax", "tidy", "tree", "watch",
];

fn main() -> io::Result<()> {
    let shared = ["wit", "plugins/Cargo.toml", "plugins/Cargo.lock"];
    let mut pending = Vec::from(shared.map(PathBuf::from));
    for script in ["packages.sh", "rust.sh"] {
        pending.push(Path::new("xtask/toolchains").join(script));
    }
    for file in ["Cargo.toml", "src", "wit"] {
        pending.push(Path::new("plugins/sdk").join(file));
    }
    for file in ["Cargo.toml", "generate", "src", "sdk", "jsconfig.json"] {
        pending.push(Path::new("plugins/script").join(file));
    }
    for directory in ["engine", "package", "recipes"] {
        pending.push(Path::new("plugins/syntax").join(directory));
    }
    pending.extend(["LICENSE-APACHE", "LICENSE-MIT"].map(PathBuf::from));
    for tool in TOOLS {
        for file in ["Cargo.toml", "src", &format!("{tool}.toml")] {
            pending.push(Path::new("plugins").join(tool).join(file));
        }
    }
    let mut paths = Vec::new();
    while let Some(path) = pending.pop() {
        let source = Path::new("..").join(&path);
        writeln!(io::stdout(), "cargo::rerun-if-changed={}", source.display())?;
        if !source.is_dir() {
            paths.push(path);
            continue;
        }
        for entry in fs::read_dir(source)? {
            let name = entry?.file_name();
            if !name.to_string_lossy().starts_with('.') {
                pending.push(path.join(name));
            }
        }
    }
    paths.sort();
    let mut code = format!("const TOOLS: &[&str] = &{TOOLS:?};\n");
    code.push_str("static SOURCES: &[(&str, &[u8])] = &[\n");
    for path in paths {
        let source = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/../\", {path:?})");
        code.push_str(&format!("({path:?}, include_bytes!({source})),\n"));
    }
    code.push_str("];\n");
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join("bundled.rs"), code)
}
