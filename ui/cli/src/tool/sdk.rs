//! `apex tool sdk`: renews a project's copy of the SDK and the interface.
//!
//! Everything is checked before the first write. Each file is replaced whole and the checksums come
//! last, so a second run completes an interrupted one.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use std::{fs, io, process};

use apex_replica::text::name::one_line;

use super::checksums::{self, Checksums};
use super::new::Language;
use crate::error::CliError;

/// A file by which each language's SDK is recognized.
const MARKERS: [(&str, Language); 6] = [
    ("sdk/wit/worlds.wit", Language::Rust),
    ("sdk/apex_sdk.h", Language::C),
    ("sdk/exports.go", Language::Go),
    ("sdk/apex_exports.py", Language::Python),
    ("sdk/apex.d.ts", Language::Js),
    ("apex.d.ts", Language::Script),
];
/// The directories from which files that the SDK no longer has are removed.
const DIRECTORIES: [&str; 3] = ["sdk", "wit", "runtime"];

/// Updates a project's copy of the SDK and the interface to those of this apex.
///
/// If that would replace a file that you have changed, it names the file and changes nothing.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A project that `apex tool new` has created.
    #[arg(default_value = ".")]
    directory: PathBuf,
    /// Replaces changed files too, and keeps each as FILE.orig.
    #[arg(long)]
    force: bool,
}

#[derive(Default)]
struct Plan {
    updates: Vec<Update>,
    /// The files that the author has changed, and apex has not.
    kept: Vec<PathBuf>,
}

/// The change to one file.
struct Update {
    path: PathBuf,
    /// `None` removes the file.
    text: Option<String>,
    has_own_changes: bool,
}

/// Returns the lines to print.
pub(super) fn renew(Arguments { directory, force }: &Arguments) -> Result<Vec<String>, CliError> {
    let recorded = read(directory, checksums::FILE)?;
    let recorded = recorded.map(|bytes| Checksums::parse(&String::from_utf8_lossy(&bytes)));
    let language = language_of(directory, recorded.as_ref())?;
    let files = language.sdk_files();
    let Plan { updates, kept } = plan(directory, recorded.as_ref(), &files)?;

    let changed = updates.iter().filter(|update| update.has_own_changes);
    let changed = Vec::from_iter(changed.map(|update| display(&update.path)));
    if !force && !changed.is_empty() {
        return Err(CliError::Tool(format!(
            "nothing was updated, because {} shows changes of yours in {}; add --force to go on \
             and keep your version as FILE.orig",
            checksums::FILE,
            changed.join(", ")
        )));
    }

    let describe = |path: &PathBuf| format!("kept {}, which has no new version", display(path));
    let mut lines = Vec::from_iter(kept.iter().map(describe));
    for update in &updates {
        let backup = update
            .apply()
            .map_err(|error| failure("update", &update.path, error))?;
        lines.extend(backup.map(|backup| format!("kept your version as {}", display(&backup))));
    }
    let path = directory.join(checksums::FILE);
    replace(&path, &checksums::text(&files)).map_err(|error| failure("write", &path, error))?;

    lines.push(match updates.len() {
        0 => "the SDK is up to date".into(),
        1 => "updated 1 file".into(),
        count => format!("updated {count} files"),
    });
    if language == Language::Js && !updates.is_empty() {
        lines.push("in your own imports from apex:tool, use the version in wit/worlds.wit".into());
    }
    Ok(lines)
}

fn language_of(project: &Path, recorded: Option<&Checksums>) -> Result<Language, CliError> {
    let was_written =
        |marker: &str| recorded.is_some_and(|all| all.paths().any(|path| path == marker));
    let found = MARKERS
        .iter()
        .find(|(marker, _)| project.join(marker).is_file() || was_written(marker));
    found.map(|(_, language)| *language).ok_or_else(|| {
        CliError::Tool(format!(
            "{} has no SDK; name the root of a project from `apex tool new`, or get only the \
             interface with `apex tool wit`",
            display(project)
        ))
    })
}

fn plan(
    project: &Path,
    recorded: Option<&Checksums>,
    files: &[(String, String)],
) -> Result<Plan, CliError> {
    let released = Checksums::of_releases();
    let written = recorded.unwrap_or(&released);

    let former = written.paths().filter(|path| is_removable(path));
    let mut wanted = BTreeMap::from_iter(former.map(|path| (path, None)));
    wanted.extend(files.iter().map(|(path, text)| (path.as_str(), Some(text))));

    let mut plan = Plan::default();
    for (path, text) in wanted {
        let present = read(project, path)?;
        if present.as_deref() == text.map(String::as_bytes) {
            continue;
        }

        // The Makefiles of Go projects without checksums generate these.
        let is_build_output =
            recorded.is_none() && path.starts_with("sdk/api/") && path.ends_with(".go");
        let has_own_changes =
            !is_build_output && present.is_some_and(|bytes| !written.has(path, &bytes));
        let has_new_version =
            text.is_some_and(|text| recorded.is_none() || !written.has(path, text.as_bytes()));
        if has_own_changes && !has_new_version {
            plan.kept.push(project.join(path));
            continue;
        }
        plan.updates.push(Update {
            path: project.join(path),
            text: text.cloned(),
            has_own_changes,
        });
    }
    Ok(plan)
}

/// The checksums come with the project, and could name any file.
fn is_removable(path: &str) -> bool {
    let path = Path::new(path);
    DIRECTORIES
        .iter()
        .any(|directory| path.starts_with(directory))
        && path
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
}

/// Reads a file of the project, if it exists. Links are refused: others may share their targets.
fn read(project: &Path, relative: &str) -> Result<Option<Vec<u8>>, CliError> {
    let mut path = project.to_owned();
    for part in Path::new(relative) {
        path.push(part);
        if path.is_symlink() {
            return Err(CliError::Tool(format!(
                "nothing was updated, because {} is a link; replace it with a copy",
                display(&path)
            )));
        }
    }

    match fs::read(&path) {
        // git may have converted the line ends, which is not a change by the author.
        Ok(bytes) => Ok(Some(
            bytes.into_iter().filter(|byte| *byte != b'\r').collect(),
        )),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(failure("read", &path, error)),
    }
}

impl Update {
    /// Returns the path of the author's version, if there is one.
    fn apply(&self) -> io::Result<Option<PathBuf>> {
        let backup = self
            .has_own_changes
            .then(|| back_up(&self.path))
            .transpose()?;
        match &self.text {
            Some(text) => replace(&self.path, text)?,
            None => fs::remove_file(&self.path)?,
        }
        Ok(backup)
    }
}

fn back_up(path: &Path) -> io::Result<PathBuf> {
    let mut backup = path.to_owned();
    while backup.symlink_metadata().is_ok() {
        backup.add_extension("orig");
    }
    fs::copy(path, &backup)?;
    Ok(backup)
}

fn replace(path: &Path, text: &str) -> io::Result<()> {
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    let staged = path.with_added_extension(format!("apex-{}", process::id()));
    let mut file = fs::File::create_new(&staged)?;
    io::Write::write_all(&mut file, text.as_bytes())
        .and_then(|()| fs::rename(&staged, path))
        .inspect_err(|_| drop(fs::remove_file(&staged)))
}

fn display(path: &Path) -> String {
    one_line(&path.to_string_lossy()).to_string()
}

fn failure(doing: &'static str, path: &Path, source: io::Error) -> CliError {
    CliError::File {
        doing,
        path: path.to_owned(),
        source: source.into(),
    }
}

#[cfg(test)]
mod tests;
