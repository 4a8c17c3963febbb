//! Creates the user's `settings.toml`, and writes a chosen setting to it.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use apex_config::{settings, settings_file};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_sys::private;

use crate::channels::reply::Response;
use crate::lock::lock;
use crate::storage::{disk, files};
use crate::{project, tasks};

static WRITING: Mutex<()> = Mutex::new(());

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
pub(super) async fn keep(path: PathBuf, key: String, value: String) -> Response {
    let failure = format!(
        "{key} is set only for this session: cannot change {}",
        path.display()
    );
    let write = move || {
        if settings::SETTINGS.iter().all(|setting| setting.key != key) {
            return Err("this daemon does not know the setting; restart it".into());
        }

        // Two quick choices must not both start from the old text.
        let _turn = lock(&WRITING);
        create_missing(&path)?;
        let old = project::read_config(&path).map_err(|error| error.to_string())?;
        let new = settings_file::with_value(&old.unwrap_or_default(), &key, &value)
            .ok_or("it is not on a line of its own; edit it with Settings")?;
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
