//! `apex tutor`: a lesson above a practice file, in a session of their own.

use std::fs;
use std::path::Path;

use apex_client::keep::state_dir;
use apex_replica::model::records::Setting;
use apex_replica::protocol::request::DaemonRequest;
use apex_ui_model::input::Input;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::join::Joined;
use crate::output::Output;
use crate::screen;

const SESSION: &str = "tutor";
const LESSON: &str = "lesson.txt";
const PRACTICE: &str = "practice.txt";
const FILES: [(&str, &str); 3] = [
    (LESSON, include_str!("../../tutor/lesson.txt")),
    (PRACTICE, include_str!("../../tutor/practice.txt")),
    ("notes.txt", include_str!("../../tutor/notes.txt")),
];
/// The settings that the lesson depends on, whatever the user's file says.
const SETTINGS: [(&str, &str); 2] = [("preset", "standard"), ("layout", "panes")];

/// Starts a five-minute interactive lesson, replacing any session named `tutor`.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {}

/// Runs the command.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(context: &Context, output: &mut Output) -> Result<(), CliError> {
    let directory = state_dir(SESSION).map_err(CliError::System)?;
    write(&directory).map_err(|source| CliError::File {
        doing: "write",
        path: directory.clone(),
        source: source.into(),
    })?;
    let context = Context::new(context.route.clone(), SESSION.into(), directory);
    create_session(&context).await?;
    let mut request = screen::Request::new(vec![context.place(LESSON.as_ref())?]);
    // The lesson teaches the standard keys.
    request.vim_keys = Some(false);
    request.inputs = vec![
        Input::action("split-down"),
        Input::command(format!("New {PRACTICE}")),
        Input::action("shrink-window"),
        Input::action("focus-up"),
    ];
    Box::pin(screen::run(&context, request, output)).await
}

async fn create_session(context: &Context) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let sessions = asker.sessions().await?;
    if sessions.iter().any(|info| info.label == SESSION) {
        let label = SESSION.into();
        let delete = DaemonRequest::DeleteSession(label);
        asker.order("deleting the old session", delete).await?;
    }
    let label = SESSION.into();
    let create = DaemonRequest::CreateSession(label);
    asker.order("creating the session", create).await?;
    let mut joined = Joined::join(context, "tutor").await?;
    for (key, value) in SETTINGS {
        let op = Setting::new(key, Some(value.into())).into();
        joined.request("the setting", op).await?;
    }
    joined.leave().await
}

fn write(directory: &Path) -> std::io::Result<()> {
    fs::create_dir_all(directory)?;
    for (name, text) in FILES {
        fs::write(directory.join(name), text)?;
    }
    Ok(())
}
