//! Writes tables of embedded files, for the build scripts of the manual and the model.

use std::io::{self, Write as _};
use std::path::Path;
use std::{env, fs};

/// Writes a table with the name and text of each file in some directories that has this extension.
pub(crate) fn write(directories: &[&str], extension: &str, table: &str) -> io::Result<()> {
    let mut names = Vec::new();
    for directory in directories {
        writeln!(io::stdout(), "cargo::rerun-if-changed={directory}")?;
        let first = names.len();
        for entry in fs::read_dir(directory)? {
            let file = entry?.file_name();
            let file = file.to_string_lossy();
            let name = file
                .strip_suffix(extension)
                .filter(|it| !it.starts_with('.'));
            names.extend(name.map(|name| (*directory, name.to_owned())));
        }
        names[first..].sort();
    }
    let row = |(directory, name): &(&str, String)| {
        let path = format!("/{directory}/{name}{extension}");
        format!("({name:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {path:?}))),\n")
    };
    let code = format!("&[\n{}]\n", names.iter().map(row).collect::<String>());
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join(table), code)
}
