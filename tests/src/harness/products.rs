//! Builds what the tests run if plain cargo has started them, and finds the built tools.
//!
//! The tool host's unit tests include this file too.

use std::env;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{self, Command};
use std::sync::Once;

/// Returns the root of the checkout.
pub(super) fn root() -> &'static Path {
    let mut above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    let root = above.find(|it| it.join("wit").is_dir());
    root.expect("the tests are in a checkout")
}

/// Runs cargo, unless xtask has built everything and has named the programs' directory. A failure
/// ends the process, because every further test would only repeat it.
#[expect(clippy::disallowed_methods, reason = "the one place that runs cargo")]
pub(super) fn build(arguments: &str) {
    let (Some(cargo), None) = (env::var_os("CARGO"), env::var_os("APEX_BIN")) else {
        return;
    };

    let mut command = Command::new(cargo);
    command.args(arguments.split(' ')).current_dir(root());
    // Build scripts that watch these would run again, and again in the next plain build.
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            command.env_remove(name);
        }
    }

    if !command.status().is_ok_and(|status| status.success()) {
        // Unlike `eprintln`, this is not captured.
        let advice = format!("these tests need `cargo {arguments}`, which failed; run it yourself");
        drop(writeln!(io::stderr(), "{advice}"));
        process::exit(1);
    }
}

/// Returns a file of a built tool, which is in its usual place or in one of these directories.
#[track_caller]
pub(super) fn tool_file(file: &str, elsewhere: &[PathBuf]) -> PathBuf {
    static BUILT: Once = Once::new();
    BUILT.call_once(|| build("xtask plugins --quick"));

    let usual = [root().join("plugins"), root().join("target/guests")];
    let mut paths = usual.iter().chain(elsewhere).map(|it| it.join(file));
    let found = paths.find(|path| path.exists());
    found.unwrap_or_else(|| panic!("{file} is not built; run `cargo xtask plugins`"))
}
