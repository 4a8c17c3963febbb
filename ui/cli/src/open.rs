//! `apex open`: shows a file in a session without being a screen.

use std::ffi::OsString;

use apex_replica::ids::BufferId;
use apex_replica::model::proposal::Change;
use apex_replica::protocol::SessionInfo;
use apex_replica::sam::address::AddressError;
use apex_replica::text::{Span, Text};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::{Following, Opened, Reading};
use crate::output::{Output, complain};
use crate::place::Place;
use crate::project::Subject;

/// The most files that get their windows in one proposal.
const UNSHOWN_COUNT_MAX: usize = 256;

/// Opens files or directories in a session and shows them there; prints the ids of their buffers.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Each file with an optional address: FILE, FILE:LINE, FILE:LINE:COLUMN or FILE:#POSITION.
    #[arg(value_name = "FILE[:ADDR]", required = true)]
    files: Vec<OsString>,
    /// Keeps the files out of the journal, exports and tools.
    #[arg(long)]
    private: bool,
}

impl Arguments {
    /// The first file decides for all of them.
    pub(super) fn subject(&self, context: &Context) -> Result<Subject, CliError> {
        Ok(match self.files.first() {
            Some(file) => Subject::Path(context.place(file)?.path),
            None => Subject::Nothing,
        })
    }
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
    let places: Vec<Place> = arguments
        .files
        .iter()
        .map(|file| context.place(file))
        .collect::<Result<_, _>>()?;
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let others = others(&mut asker, context).await?;
    let mut following = Following::join(asker, context, "open").await?;
    following.begin_in(context).await?;
    let report = |following: &Following, buffer| {
        if let Some(opened) = following.node().state().buffer(buffer) {
            warn_if_unsaved_elsewhere(opened.name(), &others);
        }
        output.line(buffer)
    };
    open_all(&mut following, &places, arguments.private, report).await?;
    following.await_keyboard().await;
    following.leave().await
}

/// Describes the other sessions, if any project has one.
async fn others(asker: &mut Asker, context: &Context) -> Result<Vec<SessionInfo>, CliError> {
    if context.other_sessions().next().is_none() {
        return Ok(Vec::new());
    }

    let mut sessions = asker.sessions().await?;
    sessions.retain(|session| session.label != context.session);
    Ok(sessions)
}

fn warn_if_unsaved_elsewhere(name: &str, others: &[SessionInfo]) {
    let has_it = |other: &&SessionInfo| other.modified.iter().any(|unsaved| unsaved == name);
    if let Some(SessionInfo { label, .. }) = others.iter().find(has_it) {
        complain(&format!(
            "apex: {name} has unsaved changes in the session {label}\n"
        ));
    }
}

/// Shows places in their order, up to the first that fails, and reports the buffer of each.
///
/// The last file will be in front, so it is shown as soon as something of it is there. Those before
/// it get their windows together, which spares the screen and the tools a look at each.
///
/// # Errors
/// [`CliError`].
pub(super) async fn open_all(
    following: &mut Following,
    places: &[Place],
    is_private: bool,
    mut report: impl FnMut(&Following, BufferId) -> Result<(), CliError>,
) -> Result<(), CliError> {
    let mut unshown = Vec::new();
    let opening = async {
        for (index, place) in places.iter().enumerate() {
            let opened = following.open_as(&place.path, is_private).await?;

            let is_last = index + 1 == places.len();
            if is_last || !place.address.is_empty() || unshown.len() >= UNSHOWN_COUNT_MAX {
                show_together(following, &mut unshown).await?;
                show(following, place, opened).await?;
            } else {
                unshown.push(opened.buffer);
                following.read_to_end(opened).await?;
            }
            report(following, opened.buffer)?;
        }
        Ok(())
    };

    let result: Result<(), CliError> = opening.await;
    result.and(show_together(following, &mut unshown).await)
}

async fn show_together(
    following: &mut Following,
    buffers: &mut Vec<BufferId>,
) -> Result<(), CliError> {
    if buffers.is_empty() {
        return Ok(());
    }

    let changes = buffers.drain(..).map(|buffer| Change::Show {
        buffer,
        address: String::new(),
    });
    following.propose(changes.collect()).await.map(drop)
}

/// Shows a place in a file that has been opened.
pub(super) async fn show(
    following: &mut Following,
    place: &Place,
    opened: Opened,
) -> Result<BufferId, CliError> {
    let (Place { path, address }, buffer) = (place, opened.buffer);
    let show = |address: &str| {
        let address = address.into();
        vec![Change::Show { buffer, address }]
    };
    if address.is_empty() || opened.reading != Reading::Done {
        following.propose(show("")).await?;
    }
    following.read_to_end(opened).await?;
    if address.is_empty() {
        return Ok(buffer);
    }
    let text = following
        .node()
        .state()
        .buffer(buffer)
        .map(|b| b.text().clone());
    let text = text.unwrap_or_default();
    let found = super::window::resolve(following.node(), &text, Span::at(0), address);
    if let Err(AddressError::Regexp(error)) = &found {
        complain(&format!("apex: {error}\n"));
    }
    let Ok(Span { q0, q1 }) = found else {
        following.propose(show("")).await?;
        following.await_keyboard().await;
        return Err(CliError::NoAddress {
            name: path.clone(),
            address: address.clone(),
            line_count: lines_of(&text),
        });
    };
    // The leader would read a pattern in sam's syntax, so it gets positions.
    following.propose(show(&format!("#{q0},#{q1}"))).await?;
    Ok(buffer)
}

/// Returns how many lines a text has for people: a newline at its end begins none.
fn lines_of(text: &Text) -> u64 {
    let len = text.len();
    let newlines = text.line_of(len);
    newlines + u64::from(text.line_start(newlines) < len)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_counted_as_people_do() {
        for (text, count) in [("", 0), ("a", 1), ("a\n", 1), ("a\nb", 2), ("\n\n", 2)] {
            assert_eq!(lines_of(&Text::from(text)), count, "{text:?}");
        }
    }
}
