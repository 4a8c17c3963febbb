//! `apex tutor`: a session whose windows teach apex by having it done.

use std::fs;
use std::path::Path;

use apex_core::protocol::v2::ClientMessage;

use crate::cli::ask::{Asker, Context, Missing};
use crate::cli::error::CliError;
use crate::cli::output::Output;
use crate::cli::screen;
use crate::keep::state_dir;

/// The session of the lessons.
const SESSION: &str = "tutor";
/// The lessons, by the names of their files; the first one is opened.
const FILES: [(&str, &str); 3] = [
    ("lesson.txt", include_str!("../../tutor/lesson.txt")),
    ("fruit.txt", include_str!("../../tutor/fruit.txt")),
    ("hello.sh", include_str!("../../tutor/hello.sh")),
];

/// Starts a ten-minute interactive lesson, replacing any session named `tutor`.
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
    let mut asker = Asker::connect(&context, Missing::Start).await?;
    let sessions = asker.sessions().await?;
    if sessions.iter().any(|info| info.label == SESSION) {
        let delete = |request| ClientMessage::SessionDelete {
            request,
            label: SESSION.into(),
        };
        asker.order("the order to end", delete).await?;
    }
    let request = screen::Request::new(vec![context.place(FILES[0].0.as_ref())?]);
    Box::pin(screen::run(&context, request, output)).await
}

fn write(directory: &Path) -> std::io::Result<()> {
    fs::create_dir_all(directory)?;
    for (name, text) in FILES {
        fs::write(directory.join(name), text)?;
    }
    Ok(())
}
