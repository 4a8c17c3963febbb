//! `apex export`: a session as a file.

use apex_replica::protocol::request::Inspection;
use std::io;
use std::path::{Path, PathBuf};

use apex_sys::private::Draft;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;
use crate::replay::verify_export;

/// What the daemon is asked.
const WHAT: &str = "the export request";

/// Writes a session to a file, with text, windows, undo history and log; prints the file's name.
///
/// The session keeps running. `apex import` creates a session from the file, on this or another
/// machine; `apex replay` shows its state at any entry in the file.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The session's name.
    name: String,
    /// The output file, created with mode 0600; `-` is standard output. The default is NAME.apex.
    file: Option<PathBuf>,
    /// Overwrites an existing file.
    #[arg(long)]
    force: bool,
}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let context = context.in_session(&arguments.name);
    let mut asker = Asker::connect(&context, Missing::Fail).await?;
    asker.check_session(&context).await?;
    let path = match &arguments.file {
        Some(path) if path.as_os_str() == "-" => {
            return asker.copy(WHAT, &context, Inspection::Export, output).await;
        }
        Some(path) => path.clone(),
        None => PathBuf::from(format!("{}.apex", arguments.name.replace('/', "-"))),
    };
    let draft = begin(&path, arguments.force)?;
    let mut written = Output::new(draft.file());
    tokio::select! {
        copied = asker.copy(WHAT, &context, Inspection::Export, &mut written) => copied?,
        interrupt = tokio::signal::ctrl_c() => {
            interrupt.map_err(CliError::System)?;
            return Err(fail(&path)(io::ErrorKind::Interrupted.into()));
        }
    }
    written.flush()?;
    drop(written);
    verify_export(draft.path()).map_err(fail(&path))?;
    finish(draft, &path, arguments.force)?;
    output.line(path.display())
}

fn begin(path: &Path, is_forced: bool) -> Result<Draft, CliError> {
    match path.symlink_metadata() {
        Ok(_) if !is_forced => Err(CliError::Exists(path.to_owned())),
        // Renaming would destroy a device or a link.
        Ok(there) if !there.is_file() => {
            Err(fail(path)(io::Error::other("it is not a regular file")))
        }
        Ok(_) | Err(_) => Draft::create(path).map_err(fail(path)),
    }
}

fn finish(draft: Draft, path: &Path, is_forced: bool) -> Result<(), CliError> {
    let finished = if is_forced {
        draft.replace()
    } else {
        draft.add()
    };
    finished.map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => CliError::Exists(path.to_owned()),
        _ => fail(path)(error),
    })
}

/// Returns how an error of the system is told.
fn fail(path: &Path) -> impl Fn(io::Error) -> CliError {
    |source| CliError::File {
        doing: "write",
        path: path.to_owned(),
        source: source.into(),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::Write as _;
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::*;
    use crate::scratch::Scratch;

    #[test]
    fn a_file_is_there_once_it_is_whole_and_for_the_user_alone() {
        let scratch = Scratch::new();
        let path = scratch.path().join("main.apex");
        let draft = begin(&path, false).unwrap();
        draft.file().write_all(b"one").unwrap();
        assert!(!path.exists());
        finish(draft, &path, false).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"one");
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        drop(begin(&scratch.path().join("other"), false).unwrap());
        assert_eq!(fs::read_dir(scratch.path()).unwrap().count(), 1);
    }

    #[test]
    fn what_is_there_is_written_over_only_by_force_and_if_it_is_a_file() {
        let scratch = Scratch::new();
        let path = scratch.path().join("main.apex");
        let early = begin(&path, false).unwrap();
        fs::write(&path, "mine").unwrap();
        assert!(matches!(begin(&path, false), Err(CliError::Exists(_))));
        assert!(matches!(
            finish(early, &path, false),
            Err(CliError::Exists(_))
        ));
        assert_eq!(fs::read(&path).unwrap(), b"mine");
        finish(begin(&path, true).unwrap(), &path, true).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"");
        let link = scratch.path().join("link");
        symlink(&path, &link).unwrap();
        assert!(matches!(begin(&link, true), Err(CliError::File { .. })));
    }
}
