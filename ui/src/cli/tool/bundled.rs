//! `apex tool install --bundled`: builds the bundled tools for an installation that lacks them.
//!
//! The sources are embedded by `build.rs`, so they always match this version of apex.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use tokio::process::Command;

use crate::cli::error::CliError;
use crate::cli::output::Output;
use crate::link::LinkError;
use crate::link::start::Launch;

include!(concat!(env!("OUT_DIR"), "/bundled.rs"));

/// The names of the bundled tools.
pub(in crate::cli) const NAMES: &[&str] = TOOLS;
/// The package of the JavaScript engine, which is built like a tool but has no manifest.
const ENGINE: &str = "script";

/// Returns the text of each embedded file below a directory, with its path from there.
pub(in crate::cli) fn files_in(directory: &str) -> impl Iterator<Item = (String, String)> {
    SOURCES.iter().filter_map(move |(path, bytes)| {
        let path = path.strip_prefix(directory)?.strip_prefix('/')?;
        Some((path.into(), String::from_utf8_lossy(bytes).into_owned()))
    })
}

/// Returns the text of an embedded file.
pub(in crate::cli) fn file(path: &str) -> Option<&'static str> {
    let (_, bytes) = SOURCES.iter().find(|(other, _)| *other == path)?;
    str::from_utf8(bytes).ok()
}

/// Writes the embedded files into a directory, laid out as in the repository. If they are already
/// there it touches none, so that cargo can reuse an earlier build.
pub(in crate::cli) fn unpack(root: &Path) -> io::Result<()> {
    let is_current =
        |(path, bytes): &(&str, &[u8])| fs::read(root.join(path)).is_ok_and(|old| old == *bytes);
    if SOURCES.iter().all(is_current) {
        return Ok(());
    }
    if root.exists() {
        fs::remove_dir_all(root)?;
    }
    for (path, bytes) in SOURCES {
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap_or(root))?;
        fs::write(path, bytes)?;
    }
    Ok(())
}

/// Builds the tools and puts them where `apexd` looks for them. If a build fails, nothing changes.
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
    for tool in TOOLS.iter().chain([&ENGINE]) {
        sources.build(tool).await?;
    }
    let engine = sources.of(ENGINE).join(format!("{ENGINE}.wasm"));
    fs::rename(engine, destination.join(format!("{ENGINE}.engine"))).map_err(cannot_write)?;
    for tool in TOOLS {
        for file in [format!("{tool}.toml"), format!("{tool}.wasm")] {
            fs::rename(sources.of(tool).join(&file), destination.join(&file))
                .map_err(cannot_write)?;
        }
    }
    output.line(format_args!(
        "installed {} in {}\nto format and tidy on save, run `apex tool grant fmt` and \
         `apex tool grant tidy`",
        TOOLS.join(", "),
        destination.display()
    ))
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
        unpack(&sources.0)?;
        Ok(sources)
    }

    fn of(&self, tool: &str) -> PathBuf {
        self.0.join("plugins").join(tool)
    }

    /// Builds a tool, and copies its component next to its manifest.
    async fn build(&self, tool: &str) -> Result<(), CliError> {
        let failed = |error: io::Error| CliError::Tool(format!("cannot build {tool}: {error}"));
        let target = match env::var_os("CARGO_TARGET_DIR") {
            Some(directory) => std::path::absolute(directory).map_err(failed)?,
            None => self.0.join("target"),
        };
        let status = Command::new("/bin/sh")
            .arg(self.0.join("xtask/toolchains/rust.sh"))
            .arg(self.0.join("toolchains"))
            .args(["build", "--release", "--locked", "--target-dir"])
            .arg(&target)
            .current_dir(self.of(tool))
            .status();
        if !status.await.map_err(failed)?.success() {
            return Err(CliError::Tool(format!(
                "cannot build {tool}, so no tool was installed; see the messages above"
            )));
        }
        let built = format!("wasm32-wasip2/release/{}.wasm", tool.replace('-', "_"));
        let component = self.of(tool).join(format!("{tool}.wasm"));
        fs::copy(target.join(built), component).map_err(failed)?;
        Ok(())
    }
}

impl Drop for Sources {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}
