//! Finds the project that a file belongs to and reads its configuration.
//!
//! These functions access the disk. Project files are untrusted input, so reads are bounded.

pub mod buffers;
pub(crate) mod changes;
mod editorconfig;
pub(crate) mod file_watch;
mod filter;
pub mod git;
mod gitignore;
pub mod path_filter;
pub mod protection;
pub mod search;
pub(crate) mod survey;
pub mod walk;
pub mod watch;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use apex_replica::model::records::{self, PathDigest};
use apex_replica::text::charset::Charset;
pub use apex_sys::project::{is_marked, is_repository, is_vcs_metadata, resolve, root};

use crate::storage::files::name_of;

/// Size limit of a configuration file, in bytes.
pub const CONFIG_LEN_MAX: u64 = 1 << 20;

/// Why a project's configuration file is unusable.
#[derive(Debug, thiserror::Error)]
pub enum ProjectError {
    #[error("cannot read {path}: {source}")]
    Read { path: PathBuf, source: io::Error },
    #[error("{path}:{line}: {problem}")]
    Invalid {
        path: PathBuf,
        line: usize,
        problem: &'static str,
    },
}

/// Returns the buffer settings that follow from a file's location, as listed in `project.wit`.
pub fn settings(file: &Path) -> BTreeMap<String, String> {
    let file = resolve(file);
    let mut settings = BTreeMap::from([records::PROJECT_FILE.entry(&name_of(&file))]);
    if let Some(root) = file.parent().and_then(root) {
        settings.extend([records::PROJECT_ROOT.entry(&name_of(root))]);
    }
    if let Some(work_tree) = git::work_tree(&file) {
        settings.extend([records::PROJECT_GIT.entry(&name_of(work_tree))]);
    }
    match editorconfig::properties(&file) {
        Ok(properties) => {
            for (key, value) in properties {
                settings.extend([records::EDITORCONFIG.at(&key).entry(&value)]);
            }
        }
        Err(error) => settings.extend([records::PROJECT_ERROR.entry(&error.to_string())]),
    }
    settings
}

/// Returns the encoding that `.editorconfig` declares for a file.
pub fn charset(file: &Path) -> Option<Charset> {
    let properties = editorconfig::properties(&resolve(file)).ok()?;
    let (_, name) = properties.into_iter().find(|(key, _)| key == "charset")?;
    Charset::named(&name)
}

/// Returns the settings to store in a new buffer for clients. They are journaled, so they are
/// limited to the project's id, the standard EditorConfig properties and the line length.
pub(crate) fn stored_settings(file: &Path) -> BTreeMap<String, String> {
    let mut settings = settings(file);
    let id = records::PROJECT_ROOT.get(&settings).map(PathDigest::of);
    settings.retain(|key, value| {
        let property = records::EDITORCONFIG.parameter(key).unwrap_or_default();
        let is_standard = ec4rs::property::STANDARD_KEYS.contains(&property);
        (is_standard || property == "max_line_length") && value.len() <= 32
    });
    settings.extend(id.map(|id| records::PROJECT_ID.entry(id)));
    settings
}

/// Returns the text of a configuration file, or `None` if there is no regular file at `path`.
pub fn read_config(path: &Path) -> Result<Option<String>, ProjectError> {
    let bytes = read_bounded(path, CONFIG_LEN_MAX).map_err(|source| ProjectError::Read {
        path: path.to_owned(),
        source,
    })?;
    // A byte order mark selects the encoding and is removed.
    Ok(bytes.map(|bytes| encoding_rs::UTF_8.decode(&bytes).0.into_owned()))
}

/// Like [`read_config`] for a project's own file, which must not be a link to one elsewhere.
pub(crate) fn read_inside(root: &Path, name: &str) -> Result<Option<String>, ProjectError> {
    let path = root.join(name);
    let resolved = resolve(&path);
    if resolved.is_file() && !resolved.starts_with(root) {
        let source = io::Error::other("it is a link out of the project; replace it with a copy");
        return Err(ProjectError::Read { path, source });
    }
    read_config(&resolved)
}

/// Returns the bytes of a file, or `None` if there is no regular file at `path`.
fn read_bounded(path: &Path, len_max: u64) -> io::Result<Option<Vec<u8>>> {
    let read = || apex_sys::file::read_bounded(path, len_max);
    path.is_file().then(read).transpose()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_new_file_behind_a_link_has_the_settings_of_its_real_location() {
        let temp = TempDir::new();
        let real = resolve(temp.path()).join("real");
        fs::create_dir_all(real.join(".git")).unwrap();
        fs::write(real.join(".editorconfig"), "[new/*]\ncharset = UTF-8").unwrap();
        std::os::unix::fs::symlink(&real, temp.path().join("link")).unwrap();
        let settings = settings(&temp.path().join("link/new/a.c"));
        assert_eq!(settings["project.root"], name_of(&real));
        assert_eq!(settings["project.file"], name_of(&real.join("new/a.c")));
        assert_eq!(settings["editorconfig.charset"], "utf-8");
    }
}
