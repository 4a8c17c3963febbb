//! `apex tool install --bundled`: builds the bundled tools for an installation that lacks them.
//!
//! The sources are embedded in the program, so they always match this version of apex.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use apex_client::link::LinkError;
use apex_client::link::start::Launch;
use tokio::process::Command;

use crate::error::CliError;
use crate::output::{Output, complain};
use crate::sources;

/// The package of the JavaScript engine, which is built like a tool but has no manifest.
const ENGINE: &str = "script";

/// Builds the tools and puts them where `apexd` looks for them. A tool that fails to build keeps
/// its installed version, if any, and the others are still installed.
///
/// # Errors
/// The installation is not writable, or a tool cannot be built.
pub(super) async fn install(output: &mut Output) -> Result<(), CliError> {
    let apexd = Launch::of_process().map_err(LinkError::from)?.program;
    let destination = directory_for(&apexd.canonicalize().map_err(CliError::System)?);
    let cannot_write = |error: io::Error| {
        CliError::Tool(format!(
            "cannot write to {}: {error}; run this as the user who installed apex",
            destination.display()
        ))
    };
    fs::create_dir_all(&destination).map_err(cannot_write)?;
    let lock = fs::File::open(&destination).map_err(cannot_write)?;
    lock.lock().map_err(cannot_write)?;
    // Not under /tmp: cargo obeys configuration files in every parent directory.
    let sources = Sources::unpack(destination.join(".build")).map_err(cannot_write)?;
    sources.set_up().await?;
    let mut installed = Vec::new();
    let mut failed = Vec::new();
    for tool in sources::tools().chain([ENGINE]) {
        if let Err(error) = sources.build(tool).await {
            complain(&format!("apex: cannot build {tool}: {error}\n"));
            failed.push(tool);
            continue;
        }
        sources.install(tool, &destination).map_err(cannot_write)?;
        if tool != ENGINE {
            installed.push(tool);
        }
    }
    if !installed.is_empty() {
        compile(&apexd).await;
        output.line(format_args!(
            "installed {} in {}\nto format and tidy on save, run `apex tool grant fmt` and \
             `apex tool grant tidy`",
            installed.join(", "),
            destination.display()
        ))?;
    }
    if failed.is_empty() {
        return Ok(());
    }
    Err(CliError::Tool(format!(
        "cannot build {}; fix the errors above, and run this command again",
        failed.join(", ")
    )))
}

/// Spares the first start this work. Under sudo, it would fill the wrong user's cache.
async fn compile(apexd: &Path) {
    let is_set = |name: &str| env::var_os(name).is_some_and(|value| !value.is_empty());
    if is_set("SUDO_USER") || is_set("APEX_SKIP_COMPILE") {
        return;
    }
    let status = Command::new(apexd)
        .arg("compile")
        .stdout(io::stderr())
        .status()
        .await;
    if !status.is_ok_and(|status| status.success()) {
        complain("apex will try to compile these tools when it starts\n");
    }
}

/// Returns the first directory in which the given `apexd` looks for bundled tools.
fn directory_for(apexd: &Path) -> PathBuf {
    match apexd.parent() {
        Some(bin) if bin.ends_with("bin") => bin.with_file_name("lib").join("apex/plugins"),
        _ => apexd.with_file_name("plugins"),
    }
}

/// The embedded sources in a temporary directory, laid out as in the repository.
struct Sources(PathBuf);

impl Sources {
    fn unpack(root: PathBuf) -> io::Result<Self> {
        let sources = Self(root);
        sources::unpack(&sources.0)?;
        Ok(sources)
    }

    fn of(&self, tool: &str) -> PathBuf {
        self.0.join("plugins").join(tool)
    }

    /// Returns the script that runs cargo for WebAssembly.
    fn cargo(&self) -> Command {
        let mut cargo = Command::new("/bin/sh");
        cargo.arg(self.0.join("xtask/toolchains/rust.sh"));
        cargo.arg(self.0.join("toolchains")).current_dir(&self.0);
        cargo
    }

    /// Provides the compiler that every tool needs, so that its absence is reported only once.
    async fn set_up(&self) -> Result<(), CliError> {
        let status = self.cargo().arg("setup").status().await;
        if status.map_err(CliError::System)?.success() {
            return Ok(());
        }
        Err(CliError::Tool(
            "a compiler is missing, so no tool was installed; see the messages above".into(),
        ))
    }

    /// Builds a tool, and copies its component next to its manifest.
    async fn build(&self, tool: &str) -> io::Result<()> {
        let target = match env::var_os("CARGO_TARGET_DIR") {
            Some(directory) => std::path::absolute(directory)?,
            None => self.0.join("target"),
        };
        let mut cargo = self.cargo();
        cargo.args(["build", "--release", "--locked", "--target-dir"]);
        let status = cargo
            .arg(&target)
            .current_dir(self.of(tool))
            .status()
            .await?;
        if !status.success() {
            return Err(io::Error::other(format!("the build failed ({status})")));
        }
        let built = format!("wasm32-wasip2/release/{}.wasm", tool.replace('-', "_"));
        let component = self.of(tool).join(format!("{tool}.wasm"));
        fs::copy(target.join(built), component).map(drop)
    }

    /// Moves a built tool's files into a directory.
    fn install(&self, tool: &str, directory: &Path) -> io::Result<()> {
        let built = |extension: &str| self.of(tool).join(tool).with_extension(extension);
        let installed = |extension: &str| directory.join(tool).with_extension(extension);
        if tool == ENGINE {
            return fs::rename(built("wasm"), installed("engine"));
        }
        fs::rename(built("toml"), installed("toml"))?;
        fs::rename(built("wasm"), installed("wasm"))
    }
}

impl Drop for Sources {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}
