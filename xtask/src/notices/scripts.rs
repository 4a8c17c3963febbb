//! Credits the page's icons, and checks that its scripts bundle no other npm package.

use std::path::Path;

use super::notice::{Notice, Text};
use super::texts;
use crate::ChoreError;
use crate::files;

/// Returns the notice for the icon font and its style sheet, given their package.
pub(super) fn icons(package: &Path) -> Result<Notice, ChoreError> {
    let text = |name: &str| {
        let body = texts::read(&package.join(name))?;
        let origin = name.into();
        Ok::<_, ChoreError>(Text { origin, body })
    };
    let facts = [
        "Licence: CC-BY-4.0 for the icons, and MIT for their style sheet. Both are unchanged.",
        "Authors: Microsoft Corporation",
        "Source: https://github.com/microsoft/vscode-codicons",
    ];
    Ok(Notice {
        title: "Codicons".into(),
        facts: facts.map(Into::into).into(),
        texts: vec![text("LICENSE")?, text("LICENSE-CODE")?],
    })
}

/// Fails if a script in or below `directory` imports a package.
pub(super) fn check(directory: &Path) -> Result<(), ChoreError> {
    for path in files::list(directory)? {
        if path.is_dir() {
            check(&path)?;
        } else if path.extension().is_some_and(|it| it == "ts" || it == "js") {
            check_script(&path)?;
        }
    }
    Ok(())
}

fn check_script(path: &Path) -> Result<(), ChoreError> {
    let script = files::read_or_empty(path)?;
    let mut modules = script.lines().filter_map(imported_module);
    match modules.find(|module| !module.starts_with('.') || module.contains("node_modules")) {
        None => Ok(()),
        Some(package) => Err(ChoreError::Licence(format!(
            "{} imports the npm package {package}, which has no notice; \
             remove the import, or extend xtask/src/notices to credit npm packages",
            path.display()
        ))),
    }
}

fn imported_module(line: &str) -> Option<&str> {
    let mut parts = line.split(['"', '\'']);
    let before = parts.next()?.trim_start();
    let is_comment = before.starts_with(['/', '*']);
    let keywords = [" from ", "import ", "import("];
    let is_import = keywords.iter().any(|keyword| before.ends_with(keyword));
    parts.next().filter(|_| is_import && !is_comment)
}
