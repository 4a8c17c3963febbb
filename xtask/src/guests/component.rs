//! Detects changed sources and installs built components, for tools in every language.

use std::fmt;
use std::path::{Path, PathBuf};

use crate::files::{self, FileError};
use crate::process::ProcessError;
use crate::say::say;

/// The engine of one-file tools. It is built like a bundled tool, but has no manifest.
pub(crate) const ENGINE: &str = "script";

/// Why the tools were not built.
#[derive(Debug)]
pub(crate) enum GuestError {
    /// A file could not be read or written.
    File(FileError),
    /// The build failed.
    Process(ProcessError),
    /// The build went well, and this component is not there.
    NoComponent { tool: String, folder: PathBuf },
    /// No folder in `plugins/` with that name holds a tool.
    NoTool(String),
}

/// Returns the names of the files that a build leaves in `plugins/`, the component first.
pub(crate) fn files_of(name: &str) -> Vec<String> {
    if name == ENGINE {
        return vec![format!("{name}.engine")];
    }
    vec![format!("{name}.wasm"), format!("{name}.toml")]
}

/// Returns the target directory of the optimized tools.
pub(super) fn builds() -> PathBuf {
    files::target().join("guests-build")
}

/// Describes the files in a folder and in these places of the checkout.
pub(super) fn fingerprint(folder: &Path, shared: &[&str]) -> Result<String, FileError> {
    let shared = Vec::from_iter(shared.iter().map(|path| files::root().join(path)));
    let sources = shared.iter().map(PathBuf::as_path).chain([folder]);
    files::fingerprint(&Vec::from_iter(sources))
}

/// Puts a component and its manifest where they belong.
pub(super) fn land(
    name: &str,
    folder: &Path,
    component: &Path,
    out: &Path,
) -> Result<(), GuestError> {
    if !component.is_file() {
        return Err(GuestError::NoComponent {
            tool: name.to_owned(),
            folder: folder.to_owned(),
        });
    }
    let names = files_of(name);
    let wasm = out.join(&names[0]);
    let mut is_new = files::install(component, &wasm)?;
    if let Some(manifest) = names.get(1) {
        is_new |= files::install(&folder.join(manifest), &out.join(manifest))?;
    }
    if is_new {
        say(&format!("updated {}", wasm.display()));
    }
    Ok(())
}

impl From<ProcessError> for GuestError {
    fn from(error: ProcessError) -> Self {
        Self::Process(error)
    }
}

impl From<FileError> for GuestError {
    fn from(error: FileError) -> Self {
        Self::File(error)
    }
}

impl fmt::Display for GuestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(error) => error.fmt(f),
            Self::Process(error) => error.fmt(f),
            Self::NoTool(name) => write!(f, "there is no tool in plugins/{name}"),
            Self::NoComponent { tool, folder } => write!(
                f,
                "building {folder} did not produce {tool}.wasm: its Cargo.toml must name the \
                 package `{tool}` and set `crate-type = [\"cdylib\"]`",
                folder = folder.display()
            ),
        }
    }
}
