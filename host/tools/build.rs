//! Lists the scripts and packages of the built-in catalogue, and reads the versions in `wit/`.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::{env, fs};

const EXAMPLES: &str = "../../plugins/script/examples";
const PACKAGES: &str = "../../plugins/catalogue";
const WIT: &str = "../../wit";

fn main() -> io::Result<()> {
    write("examples.rs", &embedded(EXAMPLES, &["js", "test"])?)?;
    write("packages.rs", &embedded(PACKAGES, &["toml", "json"])?)?;

    let texts = files(WIT, &["wit"])?.into_iter().map(fs::read_to_string);
    let wit = texts.collect::<io::Result<String>>()?;
    let package = wit
        .lines()
        .find_map(|line| version(line, "package apex:tool@"));
    let package = package.ok_or_else(|| io::Error::other("wit/ declares no package"))?;
    write("version.rs", &format!("{package:?}"))?;
    write("additions.rs", &format!("&{:?}", additions(&wit)))
}

/// Returns the code for a list of files, each with its place in the user's plugin directory.
fn embedded(directory: &str, extensions: &[&str]) -> io::Result<String> {
    let mut rows = String::new();
    for path in files(directory, extensions)? {
        let name = Path::new("examples").join(path.file_name().unwrap_or_default());
        let source = format!("concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?})");
        rows += &format!("({name:?}, include_str!({source})),\n");
    }
    Ok(format!("&[{rows}]"))
}

/// Returns the interfaces that were added after 1.0, in that order.
fn additions(wit: &str) -> Vec<&str> {
    let gated = wit
        .lines()
        .zip(wit.lines().skip(1))
        .filter_map(|(gate, line)| {
            let name = line.strip_prefix("interface ")?.split(' ').next()?;
            Some((version(gate, "@since(version = ")?, name))
        });
    let mut added: Vec<_> = gated.filter(|(since, _)| *since > (1, 0)).collect();
    added.sort_unstable();
    added.into_iter().map(|(_, name)| name).collect()
}

/// Returns the major and minor version that follow a line's prefix.
fn version(line: &str, prefix: &str) -> Option<(u32, u32)> {
    let mut numbers = line.strip_prefix(prefix)?.split('.').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}

/// Returns a directory's files with one of these extensions, sorted.
fn files(directory: &str, extensions: &[&str]) -> io::Result<Vec<PathBuf>> {
    writeln!(io::stdout(), "cargo::rerun-if-changed={directory}")?;
    let paths = fs::read_dir(directory)?.map(|entry| Ok(entry?.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| {
        extensions
            .iter()
            .any(|it| path.extension() == Some(it.as_ref()))
    });
    paths.sort();
    Ok(paths)
}

fn write(name: &str, code: &str) -> io::Result<()> {
    let out = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    fs::write(Path::new(&out).join(name), code)
}
