//! `apexd compile`, which fills the cache so that the first start does not have to.

use std::path::{Path, PathBuf};

use super::loader::Loader;
use crate::log::visible;
use crate::packages::package::{Package, is_plain_filter};
use crate::packages::{script, watch};

const NAME_LEN_MAX: usize = 200;

/// Compiles the tools in these directories, and names each to `progress` first. It runs none.
///
/// # Errors
/// A line for each tool that cannot be compiled or stored. The others are compiled all the same.
pub fn run(cache_dir: &Path, dirs: &[PathBuf], progress: impl Fn(&str)) -> Result<(), String> {
    let loader = Loader::new(cache_dir).map_err(|error| error.to_string())?;
    let mut errors = Vec::new();
    for file in watch::tool_files(dirs) {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        if let Err(why) = compile(&loader, &file, || progress(&visible(&name, NAME_LEN_MAX))) {
            errors.push(format!("cannot compile {}: {why}", file.display()));
        }
    }
    match errors.is_empty() {
        true => Ok(()),
        false => Err(errors.join("\n")),
    }
}

fn compile(loader: &Loader, file: &Path, announce: impl Fn()) -> Result<(), String> {
    let contents = watch::read_outline(loader.receipts(), file)?;
    if is_plain_filter(&contents) {
        return Ok(());
    }
    let package = Package::of(&contents)?;
    // Grammars are compiled when their language is first shown.
    if package.manifest.has_grammars() || package.is_only_data(&contents.bytes) {
        return Ok(());
    }
    if !loader.is_compiled(file, &package) {
        announce();
    }
    let script = script::is_script(file).then_some(&*contents.bytes);
    loader.load_package(file, script, &package)?;
    match loader.is_compiled(file, &package) {
        true => Ok(()),
        false => Err("the cache cannot be written; free some space or set XDG_CACHE_HOME".into()),
    }
}
