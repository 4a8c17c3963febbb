//! Compiles the grammar, and copies the files that `apex language add` has prepared for the crate.
//!
//! Without them the crate can be linted, but not linked.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{env, fs};

/// The directory with the grammar's `parser.c`.
const GRAMMAR: &str = "APEX_GRAMMAR";
/// The directory with [`INPUTS`].
const RECIPE: &str = "APEX_RECIPE";
const INPUTS: [&str; 5] = [
    "name",
    "first-pattern-wins",
    "highlights",
    "outline",
    "folds",
];

fn main() -> Result<(), Box<dyn Error>> {
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let [grammar, recipe] = [GRAMMAR, RECIPE].map(|variable| {
        println!("cargo::rerun-if-env-changed={variable}");
        let directory = PathBuf::from(env::var_os(variable)?);
        println!("cargo::rerun-if-changed={}", directory.display());
        Some(directory)
    });
    for name in INPUTS {
        let text = recipe.as_ref().map(|it| fs::read(it.join(name)));
        fs::write(out.join(name), text.transpose()?.unwrap_or_default())?;
    }
    grammar.map_or(Ok(()), |directory| compile(&directory))
}

fn compile(directory: &Path) -> Result<(), Box<dyn Error>> {
    let (parser, scanner) = (directory.join("parser.c"), directory.join("scanner.c"));
    let source = fs::read_to_string(&parser)?;
    let entry = source.rfind("*tree_sitter_").map(|at| &source[at + 1..]);
    let entry = entry.and_then(|rest| rest.split('(').next());
    println!("cargo::rerun-if-changed=grammar.c");
    cc::Build::new()
        .std("gnu11")
        .opt_level_str("s")
        .include(directory)
        .define(
            "APEX_LANGUAGE",
            entry.ok_or("parser.c defines no language")?,
        )
        .file("grammar.c")
        .files(scanner.exists().then_some(scanner))
        .try_compile("grammar")?;
    Ok(())
}
