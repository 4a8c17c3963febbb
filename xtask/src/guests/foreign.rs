//! Finds the tools in other languages than Rust, and builds those that have changed.

use std::path::PathBuf;

use super::component::{GuestError, builds, fingerprint, land};
use crate::files::{self, FileError};
use crate::languages::Makefile;

/// The shared sources of the tools in other languages.
const FOREIGN_SOURCES: &[&str] = &[
    "wit",
    "plugins/todo/component",
    "tests/guests/go.mk",
    "tests/guests/js.mk",
    "tests/guests/python.mk",
];

/// A tool in another language.
#[derive(Debug)]
pub(super) struct Foreign {
    pub(super) name: String,
    folder: PathBuf,
    pub(super) makefile: Makefile,
}

/// The tools in other languages, including those that tests use.
pub(super) fn makefiles() -> Result<Vec<Foreign>, GuestError> {
    let mut tools = Vec::new();
    for place in ["plugins", "tests/guests"] {
        for folder in files::list(&files::root().join(place))? {
            let name = folder.file_name().and_then(|name| name.to_str());
            if let Some(name) = name.map(str::to_owned)
                && let Some(makefile) = Makefile::of(&folder)
            {
                tools.push(Foreign {
                    name,
                    folder,
                    makefile,
                });
            }
        }
    }
    Ok(tools)
}

pub(super) fn in_c() -> Result<Vec<Foreign>, GuestError> {
    let mut tools = makefiles()?;
    tools.retain(|tool| tool.makefile.is_c());
    Ok(tools)
}

impl Foreign {
    fn component(&self) -> PathBuf {
        self.folder.join(format!("{}.wasm", self.name))
    }

    fn stamp(&self) -> PathBuf {
        builds().join(format!("{}.stamp", self.name))
    }

    /// Returns the fingerprint of its sources if it needs to be built.
    pub(super) fn changes(&self) -> Result<Option<String>, FileError> {
        let now = fingerprint(&self.folder, FOREIGN_SOURCES)?;
        let is_current = self.component().is_file() && files::read_or_empty(&self.stamp())? == now;
        Ok((!is_current).then_some(now))
    }
}

/// Builds a tool in another language if its sources have changed, and copies it into place.
pub(super) fn make_foreign(tool: &Foreign) -> Result<(), GuestError> {
    let Foreign { name, folder, .. } = tool;
    if let Some(now) = tool.changes()? {
        tool.makefile.make(&format!("{name}.wasm"))?;
        files::write_if_changed(&tool.stamp(), now.as_bytes())?;
    }
    let is_bundled = folder.starts_with(files::root().join("plugins"));
    let out = if is_bundled {
        files::root().join("plugins")
    } else {
        files::target().join("guests")
    };
    land(name, folder, &tool.component(), &out)
}
