//! `apex tool wit`: writes the interface between apex and its tools.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use crate::error::CliError;
use crate::output::Output;
use crate::sources;

/// Returns the name and text of each WIT file.
pub(super) fn files() -> impl Iterator<Item = (String, String)> {
    sources::files_in("plugins/sdks/rust/wit")
}

/// Writes the files that a directory lacks.
///
/// # Errors
/// A file cannot be written, or exists with other contents. In the latter case nothing is written.
pub(super) fn write(directory: &Path, output: &mut Output<impl io::Write>) -> Result<(), CliError> {
    let failed = |path: &Path, source: io::Error| CliError::File {
        doing: "write",
        path: path.to_owned(),
        source: source.into(),
    };
    fs::create_dir_all(directory).map_err(|source| failed(directory, source))?;
    let mut missing = Vec::new();
    for (name, text) in files() {
        let path = directory.join(name);
        if path.symlink_metadata().is_err() {
            missing.push((path, text));
        } else if !path.is_file() || !fs::read(&path).is_ok_and(|old| old == text.as_bytes()) {
            return Err(CliError::Tool(format!(
                "{} exists with other contents; remove the old files or name another directory",
                path.display()
            )));
        }
    }
    for (path, text) in missing {
        let file = fs::File::create_new(&path);
        file.and_then(|mut file| file.write_all(text.as_bytes()))
            .map_err(|source| failed(&path, source))?;
    }
    let worlds = directory.join("worlds.wit");
    output.line(format_args!(
        "wrote the interface; start with {}",
        worlds.display()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_files_are_written_and_a_changed_one_stops_everything() {
        let directory = std::env::temp_dir().join(format!("apex-wit-{}", std::process::id()));
        let write = || write(&directory, &mut Output::new(Vec::new()));
        let (first, last) = (directory.join("alarms.wit"), directory.join("worlds.wit"));
        write().unwrap();
        let worlds = fs::read_to_string(&last).unwrap();
        assert!(worlds.contains("package apex:tool@1.6.0;"));
        fs::remove_file(&first).unwrap();
        write().unwrap();
        fs::remove_file(&first).unwrap();
        fs::write(&last, "mine").unwrap();
        let error = write().unwrap_err().to_string();
        assert!(error.contains("worlds.wit exists"), "{error}");
        assert_eq!(fs::read_to_string(&last).unwrap(), "mine");
        assert!(!first.exists());
        fs::remove_dir_all(&directory).unwrap();
    }
}
