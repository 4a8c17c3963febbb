//! Looks for mistakes in the user's `settings.toml`, and in that of the current project.

use std::io;
use std::path::{Path, PathBuf};

use apex_client::config;
use apex_config::settings_file::{NAME, PROJECT_PATH, SettingsFile};
use apex_sys::project;
use serde::Deserialize;

use super::report::Finding;
use crate::set;

const PROJECT_FILE_LEN_MAX: u64 = 1 << 20;

/// The user's decisions, as in `trust.toml`.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Decisions {
    trusted: Vec<PathBuf>,
    denied: Vec<PathBuf>,
}

pub(super) async fn check(directory: &Path) -> Vec<Finding> {
    let mut mistakes = set::file::warnings().await;
    if let Some(root) = project::root(&project::resolve(directory)) {
        let path = root.join(PROJECT_PATH);
        let causes = match read_project_file(root) {
            Ok(file) => file.mistakes(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => vec![error.to_string()],
        };
        let describe = |cause: &String| format!("{}: {cause}", path.display());
        mistakes.extend(causes.iter().map(describe));
    }

    if mistakes.is_empty() {
        return vec![Finding::ok(format!("no mistakes in {NAME}"))];
    }
    let fix = "correct the file; `Help settings` describes it";
    let warn = |mistake| Finding::warning(mistake, fix);
    mistakes.into_iter().map(warn).collect()
}

fn read_project_file(root: &Path) -> io::Result<SettingsFile> {
    let bytes = apex_sys::file::read_bounded(&root.join(PROJECT_PATH), PROJECT_FILE_LEN_MAX)?;
    let text = config::decode(&bytes);
    Ok(SettingsFile::parse_for_project(&text, is_trusted(root)))
}

fn is_trusted(root: &Path) -> bool {
    // As in the daemon, an invalid file trusts nothing.
    let decisions: Decisions = config::load("trust.toml", config::from_toml).unwrap_or_default();
    let has = |roots: &[PathBuf]| roots.iter().any(|other| other == root);
    has(&decisions.trusted) && !has(&decisions.denied)
}
