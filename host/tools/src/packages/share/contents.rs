//! Tells commands that need no daemon what the installed packages contain, in lines of JSON.

use std::io::{self, Write as _};
use std::path::PathBuf;

use serde_json::json;

use super::{Grants, Installed, Paths, Result};
use crate::packages::data::theme_name;
use crate::packages::package::Package;
use crate::packages::sections;
use crate::packages::watch::{self, Contents};

struct Readable {
    name: String,
    path: PathBuf,
    file: Contents,
    package: Package,
}

fn readable(paths: &Paths) -> Result<Vec<Readable>> {
    let installed = Installed::read(&paths.plugins())?;
    let all = installed.pins().iter().filter_map(|pin| {
        let path = installed.path_of(&pin.name);
        let file = watch::read(&path).ok()?;
        Some(Readable {
            name: pin.name.clone(),
            package: Package::of(&file).ok()?,
            path,
            file,
        })
    });
    Ok(all.collect())
}

/// Prints each language of each tool that could colour it.
pub(super) fn languages(paths: &Paths) -> Result {
    let grants = Grants::read(&paths.grants())?;
    for tool in readable(paths)? {
        if tool.package.is_only_data(&tool.file.bytes) {
            continue;
        }

        let manifest = &tool.package.manifest;
        for language in &manifest.languages {
            let row = json!({
                "language": language,
                "tool": tool.name,
                "summary": manifest.summary,
                "path": tool.path.to_string_lossy(),
                "is_granted": grants.status(&tool.path, &tool.package).is_granted(),
            });
            writeln!(io::stdout(), "{row}")?;
        }
    }
    Ok(())
}

/// Prints the name and the text of each theme.
pub(super) fn themes(paths: &Paths) -> Result {
    for tool in readable(paths)? {
        for theme in &tool.package.manifest.data.themes {
            let contents = sections::file(&tool.file.bytes, &theme.0).unwrap_or_default();
            let row = json!([theme_name(theme), String::from_utf8_lossy(contents)]);
            writeln!(io::stdout(), "{row}")?;
        }
    }
    Ok(())
}
