//! Asking the daemon: requests and their answers on one connection, without joining a session.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::ffi::OsStr;
use std::io::Write;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use apex_client::link::Link;
use apex_client::link::route::Route;
use apex_client::path::{name_of, path_of};
use apex_commands::exec::path::expand_home;
use apex_replica::ids::RequestId;
use apex_replica::model::registry::RegistryOp;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::projects::ChosenSession;
use apex_replica::protocol::request::{DaemonRequest, Inspection, Request};
use apex_replica::protocol::typed::{Payload, Typed};
use apex_replica::protocol::{
    Answer, Asking, BufferInfo, ClientMessage, DaemonStatus, ErrorCode, ServerMessage, SessionInfo,
    SessionName, WindowInfo,
};
use apex_replica::timeouts::Deadline;
use tokio::time::timeout;

use crate::error::CliError;
use crate::incumbent::ANSWER_SECONDS;
use crate::output::Output;
use crate::place::Place;
use crate::upgrade;

/// How long the rest of what was sent may take to leave, in seconds.
const LEAVE_SECONDS: u64 = 1;

/// What every command knows.
#[derive(Clone, Debug)]
pub struct Context {
    /// The way to the daemon.
    pub route: Route,
    /// Label of the session that the command is about.
    pub session: String,
    /// Where relative names start, on the daemon's machine.
    pub directory: PathBuf,
    /// The daemon's answer, if the user has left it the choice of the session.
    pub chosen: Option<ChosenSession>,
    /// A connection that was needed to know all this, for who connects first.
    pub first: Rc<RefCell<Option<Asker>>>,
}

impl Context {
    /// Returns what a command knows that runs on the daemon's machine, in a directory.
    #[must_use]
    pub fn new(route: Route, session: String, directory: PathBuf) -> Self {
        Self {
            route,
            session,
            directory,
            chosen: None,
            first: Rc::default(),
        }
    }

    /// Returns the context for another session of the same daemon.
    pub(crate) fn in_session(&self, label: &str) -> Self {
        Self {
            session: label.into(),
            chosen: None,
            ..self.clone()
        }
    }

    /// Returns the sessions of the other projects, unless the user has named a session.
    pub(crate) fn other_sessions(&self) -> impl Iterator<Item = Self> {
        let labels = self.chosen.iter().flat_map(|chosen| &chosen.others);
        labels.map(|label| self.in_session(label))
    }

    /// Returns the directory in which a UI works, and which a new session lists.
    pub(crate) fn start_directory(&self) -> Result<String, CliError> {
        let chosen = self.chosen.as_ref().map(|chosen| chosen.directory.as_str());
        crate::place::absolute(chosen.unwrap_or("."), &self.directory)
    }

    /// Returns what a command knows that runs elsewhere. Names begin where a login there does.
    ///
    /// # Errors
    /// [`CliError::Link`], or as [`Asker::ask`].
    pub async fn afar(route: Route, session: String) -> Result<Self, CliError> {
        let link = route.connect_or_start().await?;
        Self::connected(route, session, link).await
    }

    /// Like [`Self::afar`], with a connection that is open already.
    pub(crate) async fn connected(
        route: Route,
        session: String,
        link: Link,
    ) -> Result<Self, CliError> {
        let mut context = Self::new(route, session, "/".into());
        let mut asker = Asker::new(link);
        match asker.status().await {
            Ok(daemon) => context.directory.push(daemon.home),
            // ssh has been forced to run `apex proxy --read-only`.
            Err(CliError::Answer(error)) if error.code == ErrorCode::Denied => {}
            Err(error) => return Err(error),
        }
        context.first.replace(Some(asker));
        Ok(context)
    }

    /// Returns what `FILE[:ADDR]` means. Which files another machine has is not known here: there
    /// an address is what reads as one.
    ///
    /// # Errors
    /// As [`Place::parse`].
    pub fn place(&self, argument: &OsStr) -> Result<Place, CliError> {
        let argument = path_of(&self.expand_home(&name_of(argument)));
        Place::parse(argument.as_os_str(), &self.directory, |path| {
            !self.route.is_remote() && path.symlink_metadata().is_ok()
        })
    }

    /// Returns the absolute path of an argument on the daemon's machine.
    pub(crate) fn absolute(&self, name: &str) -> Result<String, CliError> {
        crate::place::absolute(&self.expand_home(name), &self.directory)
    }

    fn expand_home(&self, name: &str) -> String {
        let home = if self.route.is_remote() {
            Some(self.directory.clone())
        } else {
            // A wildcard or a script may have produced the name of a file that is called `~`.
            std::env::home_dir().filter(|_| !self.directory.join(path_of(name)).exists())
        };
        expand_home(name, home.map(name_of).as_deref())
    }

    /// Returns the name of the session that the command is about.
    #[must_use]
    pub fn session_name(&self) -> SessionName {
        SessionName::Label(self.session.clone())
    }
}

/// What to do when no daemon runs. One of an earlier protocol is replaced, unless noted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// Start it.
    Start,
    /// Fail: what is asked for cannot be there.
    Fail,
    /// Fail, also if an older daemon runs. A viewer changes nothing.
    Untouched,
}

/// A connection with requests on it.
#[derive(Debug)]
pub struct Asker {
    link: Link,
    last_request: RequestId,
    aside: VecDeque<ServerMessage>,
}

impl Asker {
    /// Connects.
    ///
    /// # Errors
    /// [`CliError::Link`].
    pub async fn connect(context: &Context, missing: Missing) -> Result<Self, CliError> {
        if let Some(first) = context.first.take() {
            return Ok(first);
        }
        let connect = async || match missing {
            Missing::Start => context.route.connect_or_start().await,
            Missing::Fail | Missing::Untouched => context.route.connect().await,
        };
        let link = match (connect().await, &context.route) {
            (Err(error), Route::Socket(directory, _))
                if error.is_daemon_older() && missing != Missing::Untouched =>
            {
                Box::pin(upgrade::replace_older(directory)).await?;
                connect().await?
            }
            (link, _) => link?,
        };
        Ok(Self::new(link))
    }

    fn new(link: Link) -> Self {
        Self {
            link,
            last_request: RequestId::default(),
            aside: VecDeque::new(),
        }
    }

    /// Sends a message that has no answer, or whose answer is received with [`Self::receive`].
    ///
    /// # Errors
    /// [`CliError::Link`].
    pub fn send(&mut self, message: &ClientMessage) -> Result<(), CliError> {
        Ok(self.link.send(message)?)
    }

    /// Waits for the next message that is no answer, however long that takes.
    ///
    /// # Errors
    /// [`CliError::Link`].
    pub async fn receive(&mut self) -> Result<ServerMessage, CliError> {
        match self.aside.pop_front() {
            Some(message) => Ok(message),
            None => Ok(self.link.receive().await?),
        }
    }

    /// Returns the next message that came before an answer that was waited for, and is none.
    pub fn set_aside(&mut self) -> Option<ServerMessage> {
        self.aside.pop_front()
    }

    /// Sends a request and waits for its answer.
    ///
    /// # Errors
    /// [`CliError::Answer`] when the daemon refuses, [`CliError::Silent`] when it says nothing.
    pub async fn ask(
        &mut self,
        what: &'static str,
        message: impl Asking,
    ) -> Result<Answer, CliError> {
        self.ask_for((what, ANSWER_SECONDS), message).await
    }

    /// As [`Self::ask`], for something that may take the daemon so many seconds.
    ///
    /// # Errors
    /// As [`Self::ask`].
    pub async fn ask_for(
        &mut self,
        (what, seconds): (&'static str, u64),
        message: impl Asking,
    ) -> Result<Answer, CliError> {
        let request = self.begin(message)?;
        within(seconds, what, self.answer(request)).await
    }

    /// Like [`Self::ask`]. An answer of another type is [`CliError::Unexpected`].
    pub(crate) async fn ask_typed<T: Payload>(
        &mut self,
        what: &'static str,
        Typed { request, codec }: Typed<impl Asking, T>,
    ) -> Result<T, CliError> {
        let answer = self.ask(what, request).await?;
        codec.decode(&answer).or(Err(CliError::Unexpected(what)))
    }

    /// Like [`Self::ask_typed`], about the named session.
    pub(crate) async fn inspect<T: Payload>(
        &mut self,
        what: &'static str,
        session: SessionName,
        inspection: Typed<Inspection, T>,
    ) -> Result<T, CliError> {
        let request = inspection.map(|it| Request::Inspect(Some(session), it));
        self.ask_typed(what, request).await
    }

    /// Orders something that has no more to say than that it was done.
    ///
    /// # Errors
    /// As [`Self::ask`].
    pub async fn order(
        &mut self,
        what: &'static str,
        message: impl Asking,
    ) -> Result<Vec<String>, CliError> {
        match self.ask(what, message).await? {
            Answer::Done => Ok(Vec::new()),
            Answer::Lines(lines) => Ok(lines),
            _ => Err(CliError::Unexpected(what)),
        }
    }

    /// Describes the daemon.
    ///
    /// # Errors
    /// As [`Self::ask`].
    pub async fn status(&mut self) -> Result<DaemonStatus, CliError> {
        self.ask_typed("the status request", DaemonRequest::status())
            .await
    }

    /// Returns the sessions.
    ///
    /// # Errors
    /// As [`Self::ask`].
    pub async fn sessions(&mut self) -> Result<Vec<SessionInfo>, CliError> {
        let what = "the session list request";
        self.ask_typed(what, DaemonRequest::list_sessions()).await
    }

    /// Follows the registry until the daemon ends: tells what happens to each session, at first
    /// that it is there.
    ///
    /// # Errors
    /// As [`Self::ask`]; the daemon's end is one.
    pub(crate) async fn follow_registry(
        &mut self,
        mut tell: impl FnMut(&RegistryOp, &str) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        let what = "the registry request";
        let request = self.begin(Topic::Sessions)?;
        let Answer::Registry(mut registry) =
            within(ANSWER_SECONDS, what, self.answer(request)).await?
        else {
            return Err(CliError::Unexpected(what));
        };
        for (session, label) in registry.sessions() {
            let new = RegistryOp::SessionNew {
                session,
                label: label.into(),
            };
            tell(&new, "")?;
            if registry.is_assigned(session) {
                tell(&RegistryOp::SessionAssigned(session), label)?;
            }
        }
        loop {
            let Answer::Registered(entry) = self.answer(request).await? else {
                return Err(CliError::Unexpected(what));
            };
            let old = match &entry.op {
                RegistryOp::SessionNew { session, .. }
                | RegistryOp::SessionRename { session, .. }
                | RegistryOp::SessionAssigned(session)
                | RegistryOp::SessionDel(session) => registry.label(*session).unwrap_or_default(),
            };
            tell(&entry.op, old)?;
            registry
                .apply(&entry)
                .map_err(|_| CliError::Unexpected(what))?;
        }
    }

    /// Fails unless the session of the context exists.
    ///
    /// # Errors
    /// [`CliError::NoSession`], or as [`Self::ask`].
    pub async fn check_session(&mut self, context: &Context) -> Result<(), CliError> {
        let labels: Vec<String> = self
            .sessions()
            .await?
            .into_iter()
            .map(|session| session.label)
            .collect();
        if labels.contains(&context.session) {
            return Ok(());
        }
        Err(CliError::NoSession {
            label: context.session.clone(),
            labels,
        })
    }

    /// Returns the buffers of the context's session.
    ///
    /// # Errors
    /// [`CliError::NoSession`], or as [`Self::ask`].
    pub async fn buffers(&mut self, context: &Context) -> Result<Vec<BufferInfo>, CliError> {
        self.check_session(context).await?;
        let what = "the buffer list request";
        let summary = self.inspect(what, context.session_name(), Inspection::summary());
        Ok(summary.await?.buffers)
    }

    /// Returns the windows of the context's session.
    pub(crate) async fn windows(&mut self, context: &Context) -> Result<Vec<WindowInfo>, CliError> {
        let what = "the window list request";
        self.inspect(what, context.session_name(), Inspection::windows())
            .await
    }

    /// Returns the sessions that a list covers: that of the context if it exists, and those of the
    /// other projects.
    pub(crate) async fn listed_sessions(
        &mut self,
        context: &Context,
    ) -> Result<Vec<Context>, CliError> {
        let others = Vec::from_iter(context.other_sessions());
        match self.check_session(context).await {
            Ok(()) => Ok([vec![context.clone()], others].concat()),
            Err(CliError::NoSession { .. }) if !others.is_empty() => Ok(others),
            Err(error) => Err(error),
        }
    }

    /// Copies the bytes that answer a query to an output; every piece has its own time limit.
    ///
    /// # Errors
    /// As [`Self::ask`], and [`CliError::Output`].
    pub async fn copy<W: Write>(
        &mut self,
        what: &'static str,
        context: &Context,
        query: Inspection,
        output: &mut Output<W>,
    ) -> Result<(), CliError> {
        let session = Some(context.session_name());
        let take = |bytes: &[u8]| output.bytes(bytes);
        self.pieces(what, (session, query), take).await
    }

    /// Waits for the bytes that answer a query about the session that was joined.
    ///
    /// # Errors
    /// As [`Self::ask`].
    pub async fn skip(&mut self, what: &'static str, query: Inspection) -> Result<(), CliError> {
        self.pieces(what, (None, query), |_| Ok(())).await
    }

    async fn pieces(
        &mut self,
        what: &'static str,
        (session, query): (Option<SessionName>, Inspection),
        mut take: impl FnMut(&[u8]) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        let request = self.begin(Request::Inspect(session, query))?;
        loop {
            let answer = within(ANSWER_SECONDS, what, self.answer(request)).await?;
            let Answer::Piece { bytes, is_last } = answer else {
                return Err(CliError::Unexpected(what));
            };
            take(&bytes)?;
            if is_last {
                return Ok(());
            }
        }
    }

    /// Returns the connection; everything that was asked on it was answered.
    #[must_use]
    pub(crate) fn into_link(self) -> Link {
        self.link
    }

    /// Waits until what was sent has left.
    ///
    /// # Errors
    /// [`CliError::Link`] when it cannot leave.
    pub async fn leave(mut self) -> Result<(), CliError> {
        let seconds = Deadline::Answer.scale(LEAVE_SECONDS);
        match timeout(Duration::from_secs(seconds), self.link.flush()).await {
            Ok(result) => Ok(result?),
            Err(_) => Err(CliError::Silent {
                what: "the last message",
                seconds,
            }),
        }
    }

    /// Sends a request without waiting. Returns the id of its reply.
    pub(crate) fn begin(&mut self, message: impl Asking) -> Result<RequestId, CliError> {
        self.last_request = self.last_request.next();
        self.link.send(&message.into_message(self.last_request))?;
        Ok(self.last_request)
    }

    async fn answer(&mut self, wanted: RequestId) -> Result<Answer, CliError> {
        loop {
            match self.link.receive().await? {
                ServerMessage::Reply { request, answer } if request == wanted => {
                    return answer.map_err(CliError::Answer);
                }
                ServerMessage::Error { error, .. } => return Err(CliError::Answer(error)),
                message => self.aside.push_back(message),
            }
        }
    }
}

/// Waits at most so many seconds for the answer to `what`.
///
/// # Errors
/// [`CliError::Silent`] then; otherwise what `answer` says.
pub async fn within<T>(
    seconds: u64,
    what: &'static str,
    answer: impl Future<Output = Result<T, CliError>>,
) -> Result<T, CliError> {
    let seconds = Deadline::Answer.scale(seconds);
    match timeout(Duration::from_secs(seconds), answer).await {
        Ok(result) => result,
        Err(_) => Err(CliError::Silent { what, seconds }),
    }
}

/// Returns the buffer that a person means: by id, by its name, or by a name from `context`'s
/// directory.
///
/// # Errors
/// [`CliError::NoBuffer`], and [`CliError::ManyBuffers`] where a name is not enough.
pub(crate) fn find_buffer<'a>(
    buffers: &'a [BufferInfo],
    wanted: &str,
    context: &Context,
) -> Result<&'a BufferInfo, CliError> {
    let by_id = buffers
        .iter()
        .find(|buffer| buffer.id.to_string() == wanted);
    if let Some(buffer) = by_id {
        return Ok(buffer);
    }
    let path = context.absolute(wanted)?;
    for name in [wanted, &path] {
        let found: Vec<_> = buffers
            .iter()
            .filter(|buffer| is_named(buffer, name))
            .collect();
        match found.as_slice() {
            [] => {}
            [buffer] => return Ok(buffer),
            several => {
                return Err(CliError::ManyBuffers {
                    name: name.into(),
                    ids: several.iter().map(|buffer| buffer.id.to_string()).collect(),
                });
            }
        }
    }
    Err(CliError::NoBuffer(wanted.into()))
}

/// Names of directories end in a slash, which nobody types.
fn is_named(buffer: &BufferInfo, name: &str) -> bool {
    !name.is_empty() && (buffer.name == name || buffer.name.strip_suffix('/') == Some(name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use apex_client::link::runtime::{RuntimeDir, Surroundings};
    use apex_client::link::start::Launch;
    use apex_replica::ids::{BufferId, SERVER, Version};

    fn buffer(id: u64, name: &str) -> BufferInfo {
        BufferInfo {
            id: BufferId::new(id),
            name: name.into(),
            version: Version::new(1),
            len: 0,
            is_modified: false,
            leader: SERVER,
        }
    }

    #[test]
    fn a_buffer_is_found_by_id_then_name_then_name_from_here() {
        let dir = RuntimeDir::find(&Surroundings::default()).unwrap();
        let route = Route::Socket(dir, Launch::of_process);
        let context = Context::new(route, "main".into(), "/src".into());
        let buffers = [
            buffer(1, "/src/a"),
            buffer(2, "/src/d/"),
            buffer(3, "+Recovered"),
            buffer(4, "/src/twice"),
            buffer(5, "/src/twice"),
            buffer(6, ""),
        ];
        for (wanted, id) in [
            ("1", 1),
            ("/src/a", 1),
            ("a", 1),
            ("./a", 1),
            ("d", 2),
            ("d/", 2),
            ("+Recovered", 3),
        ] {
            let found = find_buffer(&buffers, wanted, &context).unwrap();
            assert_eq!(found.id, BufferId::new(id), "{wanted}");
        }
        let many = find_buffer(&buffers, "twice", &context).unwrap_err();
        assert_eq!(
            many.words(),
            "apex: 2 buffers have the name \"/src/twice\"\napex: use one of these ids instead: \
             4, 5\n"
        );
        for wanted in ["b", "9", ""] {
            let error = find_buffer(&buffers, wanted, &context).unwrap_err();
            assert!(matches!(error, CliError::NoBuffer(_)), "{wanted}: {error}");
        }
    }
}
