//! Lists the example scripts and their tests. The scripts are the built-in catalogue.

use std::io::{self, Write as _};
use std::path::Path;
use std::{env, fs};

const EXAMPLES: &str = "../../plugins/script/examples";

fn main() -> io::Result<()> {
    writeln!(io::stdout(), "cargo::rerun-if-changed={EXAMPLES}")?;
    let mut rows = Vec::new();
    for entry in fs::read_dir(EXAMPLES)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|it| it == "js" || it == "test")
        {
            let name = Path::new("examples").join(path.file_name().unwrap_or_default());
            let source = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?})");
            rows.push(format!("({name:?}, include_str!({source})),\n"));
        }
    }
    rows.sort();
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(
        Path::new(&out).join("examples.rs"),
        format!("&[{}]", rows.concat()),
    )
}
