//! Finds the built programs and tools.

use std::fs;
use std::path::PathBuf;
use std::sync::Once;

use super::products::{build, root, tool_file};

/// The directory of the one-file tools that come with apex.
const EXAMPLES: &str = "plugins/script/examples";

/// Returns cargo's target directory.
#[must_use]
pub fn target() -> PathBuf {
    root().join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Returns the directory of the programs that xtask installs for tests. `cargo xtask test` hides
/// them with `APEX_TOOLCHAINS`, because a fresh machine does not have them.
#[must_use]
pub fn toolchains() -> PathBuf {
    let chosen = std::env::var_os("APEX_TOOLCHAINS");
    chosen.map_or_else(|| target().join("toolchains"), PathBuf::from)
}

/// A built program: in `$APEX_BIN`, beside this executable, or in its parent directory.
///
/// # Panics
/// When it is not built.
#[must_use]
pub fn program(name: &str) -> PathBuf {
    static BUILT: Once = Once::new();
    BUILT.call_once(|| match cfg!(debug_assertions) {
        true => build("build"),
        false => build("build --release"),
    });

    let here = std::env::current_exe().unwrap();
    let chosen = std::env::var_os("APEX_BIN").map(PathBuf::from);
    let nearby = here.ancestors().skip(1).take(2);
    let mut programs = chosen
        .as_deref()
        .into_iter()
        .chain(nearby)
        .map(|at| at.join(name));
    let program = programs.find(|program| program.is_file());
    program.unwrap_or_else(|| panic!("{name} is not built; run `cargo build`"))
}

/// Returns the extensions of a tool's files, the manifest first.
pub(super) fn extensions(tool: &str) -> &'static [&'static str] {
    if root().join(EXAMPLES).join(format!("{tool}.js")).exists() {
        &["js"]
    } else {
        &["toml", "wasm"]
    }
}

/// A file of a tool as `cargo xtask plugins` or `cargo xtask test` built it.
///
/// # Panics
/// When it is not built.
#[must_use]
#[track_caller]
pub fn built(tool: &str, end: &str) -> Vec<u8> {
    let mut programs = program("apexd");
    programs.pop();
    let elsewhere = [
        root().join(EXAMPLES),
        // Where a target folder of another place has them.
        programs.join("../guests"),
        programs.join("../../guests"),
    ];
    fs::read(tool_file(&format!("{tool}.{end}"), &elsewhere)).unwrap()
}
