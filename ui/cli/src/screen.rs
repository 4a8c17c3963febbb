//! `apex` without a command: a session in the terminal.

mod handover;

use apex_config::settings::KEYMAPS;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::path::Path;

use apex_client::client::spool::{Orphan, SpoolFile};
use apex_client::client::{self, Start};
use apex_client::config;
use apex_client::keep::spool_dir;
use apex_client::link::LinkError;
use apex_client::link::connection::Connection;
use apex_client::link::route::Route;
use apex_client::path::{name_of, path_of};
use apex_client::tui::{Screen, UiError};
use apex_replica::ids::SessionId;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::request::Inspection;
use apex_replica::protocol::{ErrorCode, Hello, SessionName, Takeover};
use apex_sys::process::{self, Process};
use apex_sys::project;
use apex_ui_model::input::Input;
use apex_ui_model::shutdown::{Sequel, Switch};
use apex_ui_model::spool::Recording;
use apex_ui_model::{FileArgument, Opening};

pub(super) use self::handover::Handover;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::{Output, complain};
use crate::place::{Place, absolute};

/// How the files on the command line are treated.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct FileOptions {
    /// Whether they become private buffers.
    pub(super) is_private: bool,
    /// Whether the UI exits when their windows are closed.
    pub(super) waits: bool,
}

/// How to start a UI.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) takeover: Takeover,
    pub(super) places: Vec<Place>,
    /// Two paths to compare.
    pub(super) comparison: Option<[String; 2]>,
    pub(super) options: FileOptions,
    /// Inputs to route once the files are open.
    pub(super) inputs: Vec<Input>,
    /// The user's choice of this session in another.
    pub(super) switch: Option<Switch>,
    /// Whether the session already has something to show, such as standard input, and so needs no
    /// directory listing.
    pub(super) has_input: bool,
    /// Whether the session's programs should get this process's environment.
    pub(super) shares_environment: bool,
    /// Whether the daemon must treat the UI as a viewer.
    pub(super) is_read_only: bool,
    /// The name that the user chose for the UI.
    pub(super) name: Option<String>,
    /// Whether the UI has vim keys, if the user chose that for it.
    pub(super) vim_keys: Option<bool>,
    /// What an earlier release has passed on, if this UI continues one.
    pub(super) handover: Option<Handover>,
}

impl Request {
    pub(super) fn new(places: Vec<Place>) -> Self {
        Self {
            takeover: Takeover::Transfer,
            places,
            comparison: None,
            options: FileOptions::default(),
            inputs: Vec::new(),
            switch: None,
            has_input: false,
            shares_environment: false,
            is_read_only: false,
            name: None,
            vim_keys: None,
            handover: None,
        }
    }

    /// Returns the command line that continues this UI in the same session and role.
    fn restart_arguments(&self, context: &Context) -> Vec<OsString> {
        let mut options = vec![format!("--session={}", context.session)];
        if let Route::Ssh(remote) = &context.route {
            options.push(format!("--ssh={}", remote.destination()));
        }
        options.extend(self.name.iter().map(|name| format!("--name={name}")));
        let keymap = self.vim_keys.map(|is_vim| KEYMAPS[usize::from(is_vim)]);
        options.extend(keymap.map(|keymap| format!("--keys={keymap}")));

        let waits = self.options.waits;
        let flags = [
            ("--read-only", self.is_read_only),
            ("--watch", self.takeover == Takeover::Watch),
            ("--wait", waits),
            ("--private", waits && self.options.is_private),
        ];
        let flags = flags.into_iter().filter(|(_, is_set)| *is_set);
        options.extend(flags.map(|(flag, _)| flag.into()));

        // Only a UI that waits for its files has to know them. They are open already.
        let files = self.places.iter().filter(|_| waits);
        let files = files.map(|place| path_of(&place.path).into());
        options.into_iter().map(Into::into).chain(files).collect()
    }

    /// A viewer has nothing to see in a daemon that it starts.
    const fn missing(&self) -> Missing {
        if self.is_read_only {
            Missing::Untouched
        } else {
            Missing::Start
        }
    }
}

/// Opens the context's session, and files in it, until the user leaves.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    mut request: Request,
    output: &mut Output,
) -> Result<(), CliError> {
    let mut context = context.clone();
    // A switch shows the other session as it is, and brings this login to it.
    let template = Request {
        takeover: if request.takeover == Takeover::Watch {
            Takeover::Watch
        } else {
            Takeover::Transfer
        },
        has_input: true,
        shares_environment: request.shares_environment,
        name: request.name.clone(),
        vim_keys: request.vim_keys,
        ..Request::new(Vec::new())
    };
    let directory = context.directory.clone();
    if request.handover.is_some() {
        // Like a switch, it shows the session as it is.
        (context.directory, request.has_input) = ("/".into(), true);
    }

    let modes = request.handover.as_ref().and_then(Handover::user_modes);
    let mut arguments = request.restart_arguments(&context);
    let mut start = prepare(&context, request).await?;
    let mut screen = Screen::enter(modes).map_err(CliError::Screen)?;
    let farewell = loop {
        let (farewell, sequel) = screen.show(start).await.map_err(CliError::Screen)?;
        let switch = match sequel {
            Some(Sequel::Session(switch)) => switch,
            Some(Sequel::Restart(keys)) => return Err(handover::restart(screen, &arguments, keys)),
            None => break farewell,
        };

        context = context.in_session(&switch.label);
        arguments = template.restart_arguments(&context);
        let loss = switch.loss();
        let request = Request {
            switch: Some(switch),
            ..template.clone()
        };
        let prepared = prepare_switch(&mut context, request, &directory).await;
        start = match prepared {
            Ok(start) => start,
            Err(error) => {
                // Anything that is printed before the terminal is restored disappears with it.
                drop(screen);
                complain(&failed_switch(&context, loss));
                return Err(error);
            }
        };
    };

    drop(screen);
    if !farewell.is_empty() {
        output.line(context.route.advise(&farewell))?;
    }
    Ok(())
}

/// Like [`prepare`]. A session that does not exist yet starts in `directory`.
async fn prepare_switch(
    context: &mut Context,
    mut request: Request,
    directory: &Path,
) -> Result<Start, CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let sessions = asker.sessions().await?;
    context.first.replace(Some(asker));

    let exists = sessions.iter().any(|info| info.label == context.session);
    request.has_input = exists;
    // The root is in no project, so each project keeps its environment.
    context.directory = if exists { "/".into() } else { directory.into() };
    prepare(context, request).await
}

/// Returns the lines that precede the cause of a failed switch.
fn failed_switch(context: &Context, loss: Option<String>) -> String {
    let failure = format!("cannot switch to the session {}", context.session);
    let lines = [failure].into_iter().chain(loss);
    lines.map(|line| format!("apex: {line}\n")).collect()
}

/// Returns whether a local argument says more about the project than the working directory does.
fn names_project(path: &str, directory: &str) -> bool {
    Path::new(path).is_dir() || project::root(&project::resolve(Path::new(directory))).is_none()
}

/// Returns a path whose project the UI shows, in place of that of its working directory.
fn project_path(
    context: &Context,
    files: &[FileArgument],
    options: FileOptions,
    directory: &str,
) -> Option<String> {
    if let Some(chosen) = &context.chosen
        && chosen.root.is_some()
    {
        return chosen.root.clone();
    }

    let named = &files.first()?.path;
    let is_project = context.route.is_remote() || names_project(named, directory);
    (is_project && !options.waits).then(|| named.clone())
}

/// Returns [`Opening::further_roots`]. A folder inside a project is not one, because adding it
/// would add more than the user has named.
fn further_roots(files: &[FileArgument]) -> BTreeMap<String, String> {
    let mut roots = BTreeMap::new();
    let Some((first, others)) = files.split_first() else {
        return roots;
    };
    if !path_of(&first.path).is_dir() {
        return roots;
    }

    for file in others {
        let real = project::resolve(&path_of(&file.path));
        if real.is_dir() && project::root(&real) == Some(real.as_path()) {
            roots.insert(file.path.clone(), format!("{}/", name_of(&real)));
        }
    }
    roots
}

/// Connects, and gathers what the UI of one session starts with.
async fn prepare(context: &Context, request: Request) -> Result<Start, CliError> {
    let (takeover, options, missing) = (request.takeover, request.options, request.missing());
    let to_file = |Place { path, address }| FileArgument { path, address };
    let files = request.places.into_iter().map(to_file).collect();
    let directory = absolute(".", &context.directory)?;
    if !io::stdin().is_terminal() || !io::stdout().is_terminal() {
        return Err(CliError::Screen(UiError::NotATerminal));
    }
    let mut asker = Asker::connect(context, missing).await?;
    let is_remote = context.route.is_remote();
    let dir = spool_dir(is_remote).map_err(CliError::System)?;
    let (mut left, mut words) = Orphan::find(&dir);
    if takeover == Takeover::Watch || request.is_read_only {
        left.clear();
    }
    let mut session = context.session_name();
    if !left.is_empty() {
        match sift(&mut left, &mut asker, context).await {
            // The label could pass to another session before the UI attaches.
            Ok(id) => session = id.map_or(session, SessionName::Id),
            Err(error) => {
                left.clear();
                // What was asked on the old one may still be answered there.
                asker = Asker::connect(context, Missing::Start).await?;
                words.push(format!(
                    "cannot recover the edits of an earlier UI: {error}"
                ));
            }
        }
    }
    let keys = config::read(client::keys::NAME, &mut words);
    let snippets = config::snippet_files(&mut words);
    let mut opening = Opening::default();
    (opening.files, opening.is_remote) = (files, is_remote);
    if let Route::Ssh(remote) = &context.route {
        opening.server = Some(remote.server());
    }
    opening.directory = Some(context.start_directory()?);
    opening.skips_listing = request.has_input;
    opening.project_path = project_path(context, &opening.files, options, &directory);
    if !is_remote && !options.waits && !options.is_private {
        opening.further_roots = further_roots(&opening.files);
    }
    for orphan in &left {
        opening.inherit(&orphan.recording);
    }
    opening.complaint = words.into_iter().next();
    (opening.is_private, opening.waits) = (options.is_private, options.waits);
    (opening.keys, opening.snippets) = (keys, snippets);
    opening.inputs = request.inputs;
    opening.name = Some(request.name.unwrap_or_else(user_name));
    opening.switch = request.switch;
    opening.has_neighbours = context.other_sessions().next().is_some();
    opening.comparison = request.comparison;
    opening.vim_keys = request.vim_keys;
    if let Some(handover) = &request.handover {
        opening.unsent_keys.clone_from(&handover.unsent_keys);
    }
    opening.keys_path = client::keys::path().map(|path| name_of(&path));
    let hello = Hello {
        session,
        kind: AttachmentKind::Ui,
        name: name(),
        takeover,
        ..super::join::hello(context, "", true)
    };
    let mut connection = Connection::new(asker.into_link(), context.route.clone().behind_screen());
    if request.is_read_only {
        connection.restrict(context.session_name());
    } else if request.shares_environment {
        connection.share_environment(directory);
    }
    Ok(Start {
        connection,
        hello,
        opening,
        spool: SpoolFile::new(dir),
        orphans: left,
    })
}

/// Leaves of what earlier screens left behind that of the context's session which the daemon does
/// not have, and that of sessions which are no more: a daemon that ends in its first moment takes
/// its new session with it. Returns the id of the context's session, if that exists.
async fn sift(
    left: &mut Vec<Orphan>,
    asker: &mut Asker,
    context: &Context,
) -> Result<Option<SessionId>, CliError> {
    let sessions = asker.sessions().await?;
    // Of other machines' sessions nobody can say which machine has them.
    let is_gone = |id| !context.route.is_remote() && !sessions.iter().any(|info| info.id == id);
    let session = sessions.iter().find(|info| info.label == context.session);
    let session = session.map(|info| info.id);
    for mut orphan in std::mem::take(left) {
        match orphan.session() {
            Some(of) if Some(of) == session => {
                forget_arrived(&mut orphan.recording, asker, of).await?;
                if orphan.recording.is_empty() {
                    orphan.remove().map_err(CliError::System)?;
                } else {
                    left.push(orphan);
                }
            }
            Some(of) if is_gone(of) => left.push(orphan),
            Some(_) => {}
            None => orphan.remove().map_err(CliError::System)?,
        }
    }
    Ok(session)
}

/// Removes the entries that the daemon has from a recording.
async fn forget_arrived(
    recording: &mut Recording,
    asker: &mut Asker,
    session: SessionId,
) -> Result<(), CliError> {
    let what = "the log request";
    while let Some((shard, from)) = recording.next_unchecked() {
        let (session, query) = (SessionName::Id(session), Inspection::entries(shard, from));
        let entries = match asker.inspect(what, session, query).await {
            Ok(found) => found.entries,
            // The buffer was closed, or never reached the daemon.
            Err(CliError::Answer(error)) if error.code == ErrorCode::NotFound => Vec::new(),
            Err(error) => return Err(error),
        };
        recording
            .forget_arrived(&entries)
            .map_err(|error| LinkError::Wire(error.into()))?;
    }
    Ok(())
}

/// Returns the name that other UIs see, unless the user chooses one.
fn user_name() -> String {
    let mut values = ["APEX_NAME", "USER", "LOGNAME"]
        .map(std::env::var)
        .into_iter();
    let name = values.find_map(|value| value.ok().filter(|name| !name.is_empty()));
    // A container often sets none of them.
    name.unwrap_or_else(|| "user".into())
}

/// Returns what other parties see of this screen: the program, the machine and the terminal, as
/// far as the system tells them.
fn name() -> String {
    let host = process::hostname();
    let terminal = Process::current().input().unwrap_or_default();
    let terminal = terminal.strip_prefix("/dev").unwrap_or(&terminal).display();
    format!("apex@{host}:{terminal}")
}
