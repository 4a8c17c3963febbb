//! Creates the user's `settings.toml`, and writes a chosen setting to it or to a project's.

use std::fs;
use std::path::{Path, PathBuf};

use apex_config::{settings, settings_file};
use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::protocol::typed::Lines;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_sys::private;
use tokio::sync::oneshot;

use crate::channels::reply::Response;
use crate::storage::disk::{self, DiskError};
use crate::storage::files;
use crate::{project, tasks};

#[derive(Debug)]
pub(super) enum File {
    OfUser(PathBuf),
    /// That of the project with this root.
    OfProject(PathBuf),
}

/// Writes settings in the order of their requests, so that the last of two quick choices wins.
#[derive(Debug, Default)]
pub(super) struct Writer {
    /// Closes when the latest write has ended.
    latest: Option<oneshot::Receiver<()>>,
}

/// Creates the file unless it exists, and answers with its path.
pub(super) async fn create(path: PathBuf) -> Response {
    let name = files::name_of(&path);
    run(format!("cannot create {name}"), move || {
        create_missing(&path)
    })
    .await?;
    TypedDaemonRequest::settings_file().encode(&Lines(vec![name]))
}

impl Writer {
    /// Changes one line of a file, and leaves its other lines and comments as they are. An empty
    /// value removes the line.
    pub(super) fn keep(
        &mut self,
        file: File,
        key: String,
        value: String,
    ) -> impl Future<Output = Response> + use<> {
        let (turn, ended) = oneshot::channel();
        let earlier = self.latest.replace(ended);
        let failure = match &file {
            File::OfUser(path) => {
                format!(
                    "{key} is set only for this session: cannot change {}",
                    path.display()
                )
            }
            File::OfProject(root) => format!("cannot set {key} for {}", root.display()),
        };

        async move {
            if let Some(earlier) = earlier {
                drop(earlier.await);
            }
            let result = run(failure, move || write(&file, &key, &value)).await;
            drop(turn);
            result.and_then(|()| TypedDaemonRequest::keep_setting().encode(&()))
        }
    }
}

fn write(file: &File, key: &str, value: &str) -> Result<(), String> {
    if let Some(cause) = settings::reserved(key).or_else(|| settings::warning(key)) {
        return Err(cause);
    }
    let path = match file {
        File::OfUser(path) => create_missing(path).map(|()| path.clone())?,
        File::OfProject(root) => prepare_for_project(root, key)?,
    };

    let old = project::read_config(&path).map_err(|error| error.to_string())?;
    let old = old.unwrap_or_default();
    let new = match value {
        "" => settings_file::without_key(&old, key),
        _ => settings_file::with_value(&old, key, value),
    };
    let new = new.ok_or("it is not on a line of its own; edit the file instead")?;
    if new == old {
        return Ok(());
    }

    let written = disk::write(&path, [new.into_bytes()].into_iter());
    written.map(drop).map_err(|error| match error {
        // Its usual advice, to save under another name, would save the user's file.
        DiskError::ReadOnly(_) => "it is read-only; allow writing, or edit it yourself".into(),
        other => other.to_string(),
    })
}

/// Returns the path of a project's file, once its directory exists.
fn prepare_for_project(root: &Path, key: &str) -> Result<PathBuf, String> {
    if let Some(cause) = settings::refusal_for_project(key, true) {
        return Err(cause);
    }
    let root = root.canonicalize().map_err(|error| error.to_string())?;
    let path = root.join(settings_file::PROJECT_PATH);

    // The project's author could point a link at any of the user's files.
    let directory = path.parent().unwrap_or(&root);
    if directory.is_symlink() || path.is_symlink() {
        return Err("its settings are behind a link; edit the file instead".into());
    }
    fs::create_dir_all(directory).map_err(|error| error.to_string())?;
    Ok(path)
}

fn create_missing(path: &Path) -> Result<(), String> {
    private::create_missing(path, settings_file::template().as_bytes())
        .map_err(|error| error.to_string())
}

async fn run(
    failure: String,
    work: impl FnOnce() -> Result<(), String> + Send + 'static,
) -> Result<(), ErrorMessage> {
    let result = tasks::run_blocking(work).await;
    let result = result.unwrap_or_else(|error| Err(error.to_string()));
    result.map_err(|why| ErrorMessage::new(ErrorCode::System, format!("{failure}: {why}")))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn an_empty_value_takes_back_an_earlier_one() {
        let directory = TempDir::new();
        let path = directory.write("settings.toml", "tab = 4\n");

        for value in ["88", ""] {
            write(&File::OfUser(path.clone()), "rulers", value).unwrap();
        }
        assert_eq!(fs::read_to_string(path).unwrap(), "tab = 4\n");
    }

    #[test]
    fn a_read_only_file_stays_as_it_is() {
        let directory = TempDir::new();
        let path = directory.write("settings.toml", "tab = 4\n");
        fs::set_permissions(&path, PermissionsExt::from_mode(0o444)).unwrap();

        let error = write(&File::OfUser(path.clone()), "wrap", "off").unwrap_err();
        assert_eq!(error, "it is read-only; allow writing, or edit it yourself");
        assert_eq!(fs::read_to_string(path).unwrap(), "tab = 4\n");
    }
}
