//! Finds the session of a command, if the user has named none.

use apex_client::link::LinkError;
use apex_config::settings;
use apex_replica::ids::Shard;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::projects::{MAIN_SESSION, SessionQuery, SessionUsage};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage, SessionInfo};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;

/// The part of a command line that says which session it is about.
#[derive(Debug, Default)]
pub(crate) enum Subject {
    /// Only the working directory does.
    #[default]
    Nothing,
    /// An absolute path.
    Path(String),
    /// An absolute directory that takes the place of the working directory.
    Directory(String),
    /// The number of a window, or of a buffer or terminal that a window shows.
    Number(u64),
    /// The user must see the result, and there is no terminal for a UI of its own.
    RunningUi,
}

/// How a command uses its session.
#[derive(Debug)]
pub(crate) struct Need {
    pub(crate) subject: Subject,
    pub(crate) usage: SessionUsage,
    pub(crate) missing: Missing,
}

impl Subject {
    pub(crate) const fn of_shard(shard: Shard) -> Self {
        match shard {
            Shard::Buffer(id) => Self::Number(id.raw()),
            Shard::Window(id) => Self::Number(id.raw()),
            Shard::Term(id) => Self::Number(id.text().raw()),
            Shard::Meta | Shard::Layout => Self::Nothing,
        }
    }

    /// Returns the need of a command that opens something, and starts the daemon for it.
    pub(crate) const fn opening(self) -> Need {
        Need {
            subject: self,
            usage: SessionUsage::Open,
            missing: Missing::Start,
        }
    }

    /// Returns the need of a command that opens a file for a UI to show.
    pub(crate) fn showing(self) -> Need {
        Need {
            usage: SessionUsage::Show,
            ..self.opening()
        }
    }

    /// Returns the need of a command that works with what is open already.
    pub(crate) const fn existing(self, missing: Missing) -> Need {
        Need {
            subject: self,
            usage: SessionUsage::Existing,
            missing,
        }
    }
}

/// Returns whether `session.per-project` is on. The daemon reports errors in the settings file.
pub(super) fn is_automatic() -> bool {
    let file = super::set::file::read(&mut Vec::new());
    let value = file.values.get(settings::PER_PROJECT);
    value.is_none_or(|value| settings::truth(value) != Some(false))
}

/// Switches the context to the session that `--project` names: the one with the project's label.
pub(super) async fn select_by_label(context: &mut Context, need: Need) -> Result<(), CliError> {
    let Some(mut asker) = connect(context, need.missing).await? else {
        return Ok(());
    };
    let path = match need.subject {
        Subject::Path(path) | Subject::Directory(path) => path,
        Subject::Nothing | Subject::Number(_) | Subject::RunningUi => context.absolute(".")?,
    };

    let request = DaemonRequest::find_project(path);
    context.session = asker
        .ask_typed("the project lookup", request)
        .await?
        .session;
    context.first.replace(Some(asker));
    Ok(())
}

/// Switches the context to the session that the daemon chooses.
pub(super) async fn select(context: &mut Context, need: Need) -> Result<(), CliError> {
    let Some(mut asker) = connect(context, need.missing).await? else {
        return Ok(());
    };
    let (path, directory) = match &need.subject {
        Subject::Path(path) => (Some(path.clone()), context.absolute(".")?),
        Subject::Directory(directory) => (None, directory.clone()),
        _ => (None, context.absolute(".")?),
    };
    let query = SessionQuery {
        path,
        directory,
        usage: need.usage,
    };

    match asker
        .ask_typed("the project lookup", DaemonRequest::choose_session(query))
        .await
    {
        Ok(chosen) => {
            context.session.clone_from(&chosen.label);
            context.chosen = Some(chosen);
        }
        // ssh has been forced to run `apex proxy --read-only`, which has chosen the session.
        Err(CliError::Answer(error)) if error.code == ErrorCode::Denied => {}
        Err(error) => return Err(error),
    }

    let has_others = context.other_sessions().next().is_some();
    let other = match need.subject {
        Subject::Number(number) if has_others => find_number(&mut asker, context, number).await?,
        Subject::RunningUi if has_others => find_ui(&mut asker, context).await?,
        _ => None,
    };
    if let Some(other) = other {
        *context = other;
    }
    context.first.replace(Some(asker));
    Ok(())
}

/// Returns `None` if no daemon of this protocol runs. The command reports that, if it needs one.
async fn connect(context: &Context, missing: Missing) -> Result<Option<Asker>, CliError> {
    match Asker::connect(context, missing).await {
        Err(CliError::Link(LinkError::NoDaemon { .. } | LinkError::Mismatch { .. })) => Ok(None),
        connected => connected.map(Some),
    }
}

/// Returns the session that has a window or a buffer with this number.
///
/// Sessions have numbers of their own, except those that `--project` has made, which count from the
/// same start as `main`. The likely sessions are asked first, because the others may be dormant.
async fn find_number(
    asker: &mut Asker,
    context: &Context,
    number: u64,
) -> Result<Option<Context>, CliError> {
    let all = asker.listed_sessions(context).await?.into_iter();
    let is_likely =
        |other: &Context| other.session == context.session || other.session == MAIN_SESSION;
    let (likely, others): (Vec<_>, Vec<_>) = all.partition(is_likely);

    for group in [likely, others] {
        let mut found = Vec::new();
        for session in group {
            let mut windows = asker.windows(&session).await?.into_iter();
            if windows.any(|window| [window.id.raw(), window.buffer.raw()].contains(&number)) {
                found.push(session);
            }
        }
        if let [first, second, ..] = &found[..] {
            let message = format!(
                "the sessions {} and {} both have the number {number}; choose one with --session",
                first.session, second.session
            );
            return Err(CliError::Answer(ErrorMessage::new(
                ErrorCode::Exists,
                message,
            )));
        }
        if let Some(session) = found.pop() {
            return Ok(Some(session));
        }
    }
    Ok(None)
}

/// Returns the project in which a UI was used last, unless the context's own has one.
async fn find_ui(asker: &mut Asker, context: &Context) -> Result<Option<Context>, CliError> {
    let has_ui = |session: &SessionInfo| {
        let mut attachments = session.attachments.iter();
        attachments.any(|(_, kind, _, is_leading)| *kind == AttachmentKind::Ui && *is_leading)
    };
    let mut attended = asker.sessions().await?;
    attended.retain(has_ui);
    if attended.iter().any(|info| info.label == context.session) {
        return Ok(None);
    }

    attended.sort_by_key(|info| info.recency);
    let find = |info: &SessionInfo| {
        let mut others = context.other_sessions();
        others.find(|other| other.session == info.label)
    };
    Ok(attended.iter().rev().find_map(find))
}
