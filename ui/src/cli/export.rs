//! `apex export`: a session as a file.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use apex_core::protocol::v2::Query;
use rustix::fs::{CWD, RenameFlags, renameat_with};
use rustix::io::Errno;

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::output::Output;
use crate::cli::replay::verify_export;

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
    let context = Context {
        session: arguments.name.clone(),
        ..context.clone()
    };
    let mut asker = Asker::connect(&context, Missing::Fail).await?;
    asker.check_session(&context).await?;
    let path = match &arguments.file {
        Some(path) if path.as_os_str() == "-" => {
            return asker.copy(WHAT, &context, Query::Export, output).await;
        }
        Some(path) => path.clone(),
        None => PathBuf::from(format!("{}.apex", arguments.name.replace('/', "-"))),
    };
    let draft = Draft::begin(&path, arguments.force)?;
    let mut written = Output::new(&draft.file);
    tokio::select! {
        copied = asker.copy(WHAT, &context, Query::Export, &mut written) => copied?,
        interrupt = tokio::signal::ctrl_c() => {
            interrupt.map_err(CliError::System)?;
            return Err(fail(&path)(io::ErrorKind::Interrupted.into()));
        }
    }
    written.flush()?;
    drop(written);
    verify_export(&draft.beside).map_err(fail(&path))?;
    draft.finish()?;
    output.line(path.display())
}

/// A file that gets its name when it is whole; gone if it never is.
struct Draft<'a> {
    path: &'a Path,
    is_forced: bool,
    beside: PathBuf,
    file: File,
}

impl Drop for Draft<'_> {
    fn drop(&mut self) {
        // Once it has its name there is none to remove.
        fs::remove_file(&self.beside).ok();
    }
}

impl<'a> Draft<'a> {
    fn begin(path: &'a Path, is_forced: bool) -> Result<Self, CliError> {
        match path.symlink_metadata() {
            Ok(_) if !is_forced => return Err(CliError::Exists(path.to_owned())),
            // A device or a link would be gone.
            Ok(there) if !there.is_file() => {
                return Err(fail(path)(io::Error::other("it is not a regular file")));
            }
            Ok(_) | Err(_) => {}
        }
        let beside = path.with_file_name(format!(".apex-{}", uuid::Uuid::new_v4()));
        let mut options = OpenOptions::new();
        options.write(true).create_new(true).mode(0o600);
        let file = options.open(&beside).map_err(fail(path))?;
        Ok(Self {
            path,
            is_forced,
            beside,
            file,
        })
    }

    fn finish(self) -> Result<(), CliError> {
        let path = self.path;
        self.file.sync_all().map_err(fail(path))?;
        let flags = match self.is_forced {
            true => RenameFlags::empty(),
            false => RenameFlags::NOREPLACE,
        };
        match renameat_with(CWD, &self.beside, CWD, path, flags) {
            Ok(()) => {}
            Err(Errno::EXIST) => return Err(CliError::Exists(path.to_owned())),
            // Some file systems replace always or not at all; what was there was looked for.
            Err(Errno::INVAL) => fs::rename(&self.beside, path).map_err(fail(path))?,
            Err(error) => return Err(fail(path)(error.into())),
        }
        let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty());
        let dir = File::open(dir.unwrap_or(Path::new(".")));
        dir.and_then(|dir| dir.sync_all()).map_err(fail(path))
    }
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
    use std::io::Write as _;
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::*;
    use crate::link::scratch::Scratch;

    #[test]
    fn a_file_is_there_once_it_is_whole_and_for_the_user_alone() {
        let scratch = Scratch::new();
        let path = scratch.path().join("main.apex");
        let mut draft = Draft::begin(&path, false).unwrap();
        draft.file.write_all(b"one").unwrap();
        assert!(!path.exists());
        draft.finish().unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"one");
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        drop(Draft::begin(&scratch.path().join("other"), false).unwrap());
        assert_eq!(fs::read_dir(scratch.path()).unwrap().count(), 1);
    }

    #[test]
    fn what_is_there_is_written_over_only_by_force_and_if_it_is_a_file() {
        let scratch = Scratch::new();
        let path = scratch.path().join("main.apex");
        let early = Draft::begin(&path, false).unwrap();
        fs::write(&path, "mine").unwrap();
        assert!(matches!(
            Draft::begin(&path, false),
            Err(CliError::Exists(_))
        ));
        assert!(matches!(early.finish(), Err(CliError::Exists(_))));
        assert_eq!(fs::read(&path).unwrap(), b"mine");
        Draft::begin(&path, true).unwrap().finish().unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"");
        let link = scratch.path().join("link");
        symlink(&path, &link).unwrap();
        assert!(matches!(
            Draft::begin(&link, true),
            Err(CliError::File { .. })
        ));
    }
}
