//! Lists the pages of the manual that `Help` embeds: every Markdown file directly in `docs/`.

use std::io::{self, Write as _};
use std::path::Path;
use std::{env, fs};

const DOCS: &str = "../../docs";

fn main() -> io::Result<()> {
    writeln!(io::stdout(), "cargo::rerun-if-changed={DOCS}")?;
    let mut names = Vec::new();
    for entry in fs::read_dir(DOCS)? {
        let file = entry?.file_name();
        let file = file.to_string_lossy();
        let name = file.strip_suffix(".md").filter(|it| !it.starts_with('.'));
        names.extend(name.map(str::to_owned));
    }
    names.sort();
    let row = |name: &String| {
        let path = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/{DOCS}/{name}.md\")");
        format!("({name:?}, include_str!({path})),\n")
    };
    let code = format!("&[\n{}]\n", names.iter().map(row).collect::<String>());
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join("pages.rs"), code)
}
