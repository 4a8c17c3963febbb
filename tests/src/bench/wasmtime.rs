//! Stock wasmtime, the peer for filters. `cargo xtask bench` installs it.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::{BenchError, processes};
use crate::harness::home::program;
use crate::harness::{Home, running};

/// A program that runs WASI commands.
#[derive(Clone, Copy, Debug)]
pub enum Runtime {
    /// `apexd filter`.
    Apex,
    /// wasmtime as its makers built it, with access to the current directory.
    Stock,
}

impl Runtime {
    /// Returns a command that runs a module in the user's files.
    #[must_use]
    pub fn command(self, home: &Home, module: &Path, arguments: &[&str]) -> Command {
        let installed = running::directory("wasmtime");
        let mut command = match self {
            Self::Apex => home.program(&program("apexd"), &["filter", "--"]),
            Self::Stock => {
                let script = include_str!("wasmtime/run.py");
                home.program(&installed.join("bin/python"), &["-c", script])
            }
        };

        // A large module takes minutes to compile, and would evict the tools from the tests' cache.
        command.env("XDG_CACHE_HOME", installed.join("cache"));
        command.arg(module).args(arguments);
        command
    }
}

/// Returns the path of a file in `tests/data/wasi-programs`.
#[must_use]
pub fn source(name: &str) -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.join("data/wasi-programs").join(name)
}

/// Compiles the [`source`] `NAME.zig` into the user's files, and returns the module's path.
///
/// # Errors
/// The compiler fails.
pub fn compile_zig(home: &Home, name: &str) -> Result<PathBuf, BenchError> {
    let installed = running::directory("zig");
    let mut zig = home.program(&installed.join("bin/python"), &["-m", "ziglang"]);
    zig.args("build-exe -target wasm32-wasi -O ReleaseFast -fstrip".split(' '))
        .arg(source(&format!("{name}.zig")))
        .env("XDG_CACHE_HOME", installed.join("cache"));
    processes::run(&mut zig)?;

    Ok(home.files().join(format!("{name}.wasm")))
}
