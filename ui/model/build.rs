//! Lists the files that `Help` embeds: the pages directly in `docs/`, and the tools' interface.

use std::io::{self, Write as _};
use std::path::Path;
use std::{env, fs};

fn main() -> io::Result<()> {
    list("../../docs", ".md", "pages.rs")?;
    list("../../wit/1.2", ".wit", "wit.rs")
}

/// Writes a table with the name and text of each file in a directory that has this extension.
fn list(directory: &str, extension: &str, table: &str) -> io::Result<()> {
    writeln!(io::stdout(), "cargo::rerun-if-changed={directory}")?;
    let mut names = Vec::new();
    for entry in fs::read_dir(directory)? {
        let file = entry?.file_name();
        let file = file.to_string_lossy();
        let name = file.strip_suffix(extension);
        names.extend(name.filter(|it| !it.starts_with('.')).map(str::to_owned));
    }
    names.sort();
    let row = |name: &String| {
        let path = format!("/{directory}/{name}{extension}");
        format!("({name:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?}))),\n")
    };
    let code = format!("&[\n{}]\n", names.iter().map(row).collect::<String>());
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join(table), code)
}
