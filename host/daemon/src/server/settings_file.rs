//! Creates the user's `settings.toml`, and writes a chosen theme to it.

use std::path::{Path, PathBuf};

use apex_config::{settings, settings_file};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_sys::private;

use crate::channels::reply::Response;
use crate::storage::{disk, files};
use crate::{project, tasks};

/// Creates the file unless it exists, and answers with its path.
pub(super) async fn create(path: PathBuf) -> Response {
    let name = files::name_of(&path);
    run(format!("cannot create {name}"), move || {
        create_missing(&path)
    })
    .await?;
    Ok(Answer::Lines(vec![name]))
}

/// Changes one line of the file, and leaves the user's other lines and comments as they are.
pub(super) async fn keep_theme(path: PathBuf, theme: String) -> Response {
    let failure = format!(
        "the theme is only for this session: cannot change {}",
        path.display()
    );
    let write = move || {
        create_missing(&path)?;
        let old = project::read_config(&path).map_err(|error| error.to_string())?;
        let new = settings_file::with_value(&old.unwrap_or_default(), settings::THEME, &theme)
            .ok_or("its theme is not on a line of its own; edit it with Settings")?;
        let written = disk::write(&path, [new.into_bytes()].into_iter());
        written.map(drop).map_err(|error| error.to_string())
    };
    run(failure, write).await?;
    Ok(Answer::Done)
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
