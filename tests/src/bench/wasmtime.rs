//! Stock wasmtime, the peer for filters. `cargo xtask bench` installs it.

use std::fs::File;
use std::io::Read as _;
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
    /// Returns a command that runs a module or component in the user's files.
    #[must_use]
    pub fn command(self, home: &Home, module: &Path, arguments: &[&str]) -> Command {
        let installed = running::directory("wasmtime");
        let mut command = match self {
            Self::Apex => home.program(&program("apexd"), &["filter", "--"]),
            // The library on PyPI is optimized, which large modules need, but it lacks WASI 0.3.
            Self::Stock if is_component(module) => {
                let command = running::directory("wasmtime-cli").join("bin/wasmtime");
                // The test program imports HTTP, although no comparison sends a request.
                home.program(&command, &["run", "-S", "http", "--dir", "."])
            }
            Self::Stock => {
                let script = include_str!("wasmtime/run.py");
                home.program(&installed.join("bin/python"), &["-c", script])
            }
        };

        // A large module takes minutes to compile, and would evict the tools from the tests' cache.
        command.env("XDG_CACHE_HOME", installed.join("cache"));
        // The command would print its own stack after the cause of a crash.
        command.env("RUST_BACKTRACE", "0");
        command.arg(module).args(arguments);
        command
    }
}

fn is_component(file: &Path) -> bool {
    let mut header = [0; 8];
    let read = File::open(file).and_then(|mut file| file.read_exact(&mut header));
    read.is_ok() && header.ends_with(&[1, 0])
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
