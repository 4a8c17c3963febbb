//! Replaces a file's contents through `sudo`, in the same two ways as [`super::save`].
//!
//! 1. The contents travel in files. On standard input, they would be taken for further passwords
//!    after a wrong one, and a password that `sudo` does not ask for would end up in the file.
//! 2. `-k` keeps `sudo` from remembering the password for the daemon's other children.
//! 3. `sudo` is found in the daemon's own `PATH`, which no script or project can change.

use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::process::Output;
use std::time::Duration;

use apex_replica::model::records::Unwritable;
use apex_replica::protocol::request::Save;
use apex_sys::xdg;
use rustix::fs::Access;
use tokio::process::Command;

use super::backup::{Backup, copy_all};
use super::save::fill;
use super::temporary::Temporary;
use super::umask::Umask;
use super::{DiskError, Stamp, WRITE, Written, check_writable, describe, digest, stamp, system};

const SCRIPT: &str = include_str!("sudo.sh");
/// The script prints this, so its absence means that `sudo` has refused.
const STARTED: &str = "apex-started";
const TIMEOUT: Duration = Duration::from_mins(2);

#[derive(Debug, thiserror::Error)]
pub(crate) enum SudoError {
    #[error("not saved: {0}")]
    Refused(String),
    #[error(transparent)]
    Disk(#[from] DiskError),
}

/// Returns why the user may not write or create a file.
pub(crate) fn obstacle(path: &Path) -> Option<Unwritable> {
    let kind = match path.metadata() {
        Ok(metadata) => match check_writable(path, &metadata).err()? {
            DiskError::ReadOnly(_) => return Some(Unwritable::Mode),
            DiskError::System { source, .. } => source.kind(),
            _ => return None,
        },
        Err(_) => rustix::fs::access(path.parent()?, Access::WRITE_OK)
            .err()?
            .kind(),
    };
    match kind {
        io::ErrorKind::PermissionDenied => Some(Unwritable::Owner),
        io::ErrorKind::ReadOnlyFilesystem => Some(Unwritable::FileSystem),
        _ => None,
    }
}

/// Writes the file at a canonical path. A backup stays in `backups` if the file may be damaged.
pub(crate) fn save(
    target: &Path,
    pieces: impl Iterator<Item = Vec<u8>>,
    backups: Option<&Path>,
    password: &[u8],
) -> Result<Written, SudoError> {
    let fail = system(WRITE, target);
    let new = stage().map_err(&fail)?;
    let new_digest = fill(&new.file, pieces).map_err(&fail)?;
    let old = stage().map_err(&fail)?;
    let backup = stamp(target)?.map(|_| Backup::create(target, backups));
    let backup = backup.transpose().map_err(&fail)?;
    let old_digest = digest(target).ok();

    let copied = backup
        .iter()
        .try_for_each(|it| copy_all(&it.file, &old.file));
    let output = copied.and_then(|()| run(target, new.path.as_ref(), old.path.as_ref(), password));
    let has_succeeded = output.as_ref().is_ok_and(|it| it.status.success());
    let found = digest(target).ok();
    // A new file may be readable only by root.
    let is_written = has_succeeded && found.is_none_or(|it| it == new_digest);
    if !is_written && found != old_digest {
        let kept = backup.and_then(|it| it.path);
        let advice = kept.map(|path| format!(" or restore it from {}", path.display()));
        let message = format!(
            "the file may be damaged, so choose `Put!`{}",
            advice.unwrap_or_default()
        );
        return Err(system("finish writing", target)(io::Error::other(message)).into());
    }
    if let Some(backup) = backup {
        backup.remove();
    }
    let output = output.map_err(&fail)?;
    if is_written {
        let stamp = Stamp::of(&target.metadata().map_err(&fail)?);
        return Ok(Written {
            digest: new_digest,
            stamp,
        });
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    let cause = errors.trim().lines().last().unwrap_or("sudo failed");
    if String::from_utf8_lossy(&output.stdout).contains(STARTED) {
        return Err(fail(io::Error::other(cause)).into());
    }
    Err(SudoError::Refused(cause.into()))
}

/// Creates a file in the runtime directory, which is private and normally in memory.
fn stage() -> io::Result<Temporary> {
    let [own, shared] = ["APEX_RUNTIME_DIR", "XDG_RUNTIME_DIR"].map(xdg::environment);
    let path = xdg::runtime_dir(own, shared, rustix::process::getuid().as_raw()).join("sudo");
    super::temporary::remove_abandoned(std::slice::from_ref(&path));
    Temporary::beside(&path, 0o600, Umask::default())
}

fn run(target: &Path, new: &Path, old: &Path, password: &[u8]) -> io::Result<Output> {
    let (input, mut writer) = io::pipe()?;
    let mut command = Command::new("sudo");
    if password.is_empty() {
        command.args(["-k", "-n"]);
    } else {
        command.args(["-k", "-S", "-p", ""]);
        writer.write_all(&password[..password.len().min(Save::PASSWORD_LEN_MAX)])?;
        writer.write_all(b"\n")?;
    }
    drop(writer);
    command
        .args(["--", "/bin/sh", "-c", SCRIPT, "apex"])
        .args([target, new, old]);
    if !target.metadata().is_ok_and(|it| it.nlink() > 1) {
        command.arg(target.with_file_name(format!(".apex-{}", uuid::Uuid::new_v4().simple())));
    }
    command.stdin(input).current_dir("/").kill_on_drop(true);
    let finished = async { tokio::time::timeout(TIMEOUT, command.output()).await? };
    let output = tokio::runtime::Handle::current().block_on(finished);
    output.map_err(|error| io::Error::other(format!("cannot run sudo: {}", describe(&error))))
}
