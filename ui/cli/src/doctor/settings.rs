//! Looks for mistakes in the user's `settings.toml`, and in that of the current project.

use std::io;
use std::path::Path;

use apex_client::config;
use apex_config::settings_file::{NAME, PROJECT_PATH, SettingsFile};

use super::programs::Programs;
use super::report::Finding;
use crate::set;

const PROJECT_FILE_LEN_MAX: u64 = 1 << 20;

pub(super) fn check(programs: &Programs) -> Vec<Finding> {
    let mut mistakes = set::file::warnings();
    if let Some(root) = programs.root() {
        let path = root.join(PROJECT_PATH);
        let causes = match read_project_file(root, programs.trusted_root().is_some()) {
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

pub(super) fn read_project_file(root: &Path, is_trusted: bool) -> io::Result<SettingsFile> {
    let bytes = apex_sys::file::read_bounded(&root.join(PROJECT_PATH), PROJECT_FILE_LEN_MAX)?;
    let text = config::decode(&bytes);
    Ok(SettingsFile::parse_for_project(&text, is_trusted))
}
