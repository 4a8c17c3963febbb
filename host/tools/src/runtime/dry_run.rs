//! Runs a tool against a recorded session, and lists its requests.
//!
//! The tool receives the recorded entries. Its proposals are reported as accepted, but never
//! applied. Time is virtual, no program runs and no file is watched, so a recording gives the same
//! lines on any machine.

mod shown;

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use apex_daemon::channels::decorations;
use apex_daemon::channels::reply::{Delivery, Reply};
use apex_daemon::channels::send_queue::SendQueue;
use apex_daemon::channels::session::Input;
use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_channel::Channel;
use apex_daemon::channels::tool_host::RESTART_WAIT_MS;
use apex_daemon::mailbox::Mailbox;
use apex_daemon::storage::journal::directory::Directory;
use apex_replica::ids::{
    AttachmentId, BufferId, ConnectionId, Incarnation, RequestId, Secret, SessionId, ViewId,
};
use apex_replica::journal::{Exported, Item, read_from};
use apex_replica::log::SharedRecord;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::Viewport;
use apex_replica::model::entry::{AttachmentKind, MetaOp, Op};
use apex_replica::model::proposal::{Change, Landed};
use apex_replica::model::records::{ANSWERS_OFFERS, TOOL_STARTED};
use apex_replica::model::state::State;
use apex_replica::model::tool::Launch;
use apex_replica::protocol::call::Origin;
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, NO_REPLY, ServerMessage, Welcome,
};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;

use super::actor::{self, Config, Registry, Tool};
use super::calls::logged_selection;
use super::code::Code;
use super::loader::Loader;
use super::replica::Replica;
use super::services;
use super::status::Phase;
use crate::permissions::capability::Cap;
use crate::permissions::live::Permissions;

/// How long each step of the session takes.
const STEP: Duration = Duration::from_millis(100);
/// How long the tool runs after the last step.
const FINAL_WAIT: Duration = Duration::from_secs(10);
/// The attachment of a tool that is not in the recording.
const NEW_ATTACHMENT: AttachmentId = AttachmentId::new(1 << 40);
/// The UI to which the viewports belong.
const VIEWER: AttachmentId = AttachmentId::new(1 << 41);

/// Replays a recorded session to a tool, and returns a line for each of its requests.
///
/// # Errors
/// A file is invalid, or the tool failed.
pub fn run_simulated(cache_dir: &Path, component: &Path, session: &Path) -> Result<String, String> {
    replay(cache_dir, component, session, true)
}

/// Like [`run_simulated`], without UIs and files, for a stored expectation that was recorded so.
///
/// # Errors
/// A file is invalid, or the tool failed.
pub fn run(cache_dir: &Path, component: &Path, session: &Path) -> Result<String, String> {
    replay(cache_dir, component, session, false)
}

fn replay(
    cache_dir: &Path,
    component: &Path,
    session: &Path,
    is_simulated: bool,
) -> Result<String, String> {
    let (_loader, mut loaded) = Loader::load_file(cache_dir, component)?;
    if !is_simulated {
        // Such expectations have the message about a permission that the manifest lacks.
        let wants = &mut loaded.manifest.wants;
        wants.retain(|want| !matches!(want.cap, Cap::Run | Cap::Connect));
    }
    let name = component.file_stem().unwrap_or_default().to_string_lossy();
    let (mut link, inputs) = SessionLink::detached();
    let (recorder, outputs) = Mailbox::channel();
    if is_simulated {
        link.is_simulated = true;
        link.channel = Channel::new(recorder.map(Output::Decorations));
        link.channel.record(recorder.map(Output::Message));
    }
    let (stop, stop_receiver) = watch::channel(false);
    let config = Config {
        tool: Tool {
            name: name.as_ref().into(),
            permissions: Permissions::for_replay(&loaded.manifest.wants),
            code: Code::Loaded(Arc::new(loaded)),
            log: Arc::default(),
            owner: None,
        },
        session: SessionId(uuid::Uuid::nil()),
        link,
        backlog: Arc::default(),
        status: Arc::default(),
        registry: Registry::default(),
        services: services::Directory::default(),
        report_language: Box::new(drop),
        launch: Launch::default(),
        report_commands: Box::new(drop),
        restart_wait_ms: RESTART_WAIT_MS,
        trust: None,
        trial_end: None,
        stop: stop_receiver,
    };
    let player = Player {
        config: Arc::new(config),
        me: NEW_ATTACHMENT,
        state: State::new(),
        heading: Some("start".into()),
        inputs,
        outputs,
        viewports: Vec::new(),
        lines: String::new(),
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build()
        .map_err(|error| error.to_string())?;
    let played = runtime.block_on(player.play(session));
    // Dropping this earlier would stop the actor.
    drop(stop);
    played
}

/// Something that a tool sends to UIs.
enum Output {
    Decorations(decorations::Update),
    Message(ToUi),
}

/// Plays the session's part.
struct Player {
    config: Arc<Config>,
    /// The tool's attachment in the recording, if it had one.
    me: AttachmentId,
    state: State,
    /// Names the newest entry. It is printed before the first request after that entry.
    heading: Option<String>,
    inputs: mpsc::UnboundedReceiver<Input>,
    outputs: mpsc::UnboundedReceiver<Output>,
    viewports: Vec<Viewport>,
    lines: String,
}

impl Player {
    async fn play(mut self, session: &Path) -> Result<String, String> {
        let failed = |error: &dyn std::fmt::Display| format!("{}: {error}", session.display());
        let dir = session.parent().unwrap_or(Path::new("."));
        let name = session.file_name().and_then(|name| name.to_str());
        let name = name.ok_or_else(|| failed(&"not a file"))?;
        let exported = Exported::open(Directory::at(dir), name).map_err(|error| failed(&error))?;
        let mut config = Some(Arc::clone(&self.config));
        let (mut number, mut count) = (Some(0), 0);
        while let Some(first) = number
            && let Some(stretch) = read_from(&exported, first).map_err(|error| failed(&error))?
        {
            number = stretch.next;
            let checkpoint = stretch.kept.checkpoint;
            let mut replica = Replica::new(checkpoint.state, &checkpoint.marks);
            replica.count_from(count);
            self.state = replica.state().clone();
            self.config.backlog.begin(&replica);
            if let Some(config) = config.take() {
                self.me = self.own_attachment();
                tokio::spawn(async move { actor::run(&config, None, &|| None).await });
            }
            self.serve(STEP).await;
            for (_, item) in stretch.kept.items {
                let Item::Entries(records) = item else {
                    continue;
                };
                let chunks = replica.apply(&records).map_err(|error| failed(&error))?;
                self.state = replica.state().clone();
                let name = |last: &SharedRecord| format!("{}:{}", last.shard, last.entry.seq);
                self.heading = Some(records.last().map_or_else(|| "start".into(), name));
                records
                    .iter()
                    .for_each(|record| self.imitate_origin(record));
                self.config.backlog.push(&chunks);
                self.serve(STEP).await;
            }
            count = replica.count();
        }
        self.serve(FINAL_WAIT).await;
        let tool = &self.config.tool.name;
        match self.config.status.phase() {
            (Phase::Failed, why) => Err(format!("{}{tool}: {why}", self.lines)),
            _ => Ok(self.lines),
        }
    }

    fn own_attachment(&self) -> AttachmentId {
        let (all, name) = (&self.state.meta().attachments, &*self.config.tool.name);
        let mut tools = all.iter().filter(|(_, it)| it.kind == AttachmentKind::Tool);
        let own = tools.find(|(_, it)| it.name == name);
        own.map_or(NEW_ATTACHMENT, |(id, _)| *id)
    }

    /// Answers the tool until this much virtual time has passed.
    async fn serve(&mut self, time: Duration) {
        if self.config.link.is_simulated {
            self.imitate_uis();
        }
        let end = sleep(time);
        tokio::pin!(end);
        loop {
            tokio::select! {
                biased;
                Some(output) = self.outputs.recv() => self.show(&output),
                input = self.inputs.recv() => match input {
                    Some(Input::Messages(connection, messages)) => {
                        messages.into_iter().for_each(|message| self.receive(connection, message));
                    }
                    Some(Input::Request(reply, request)) => self.answer(&reply, &request),
                    Some(_) => {}
                    None => return,
                },
                () = &mut end => return,
            }
        }
    }

    /// Lets each recorded UI open dialogs. All text of all windows counts as visible.
    fn imitate_uis(&mut self) {
        let (channel, state) = (&self.config.link.channel, &self.state);
        let attachments = state.meta().attachments.iter();
        let uis = attachments.filter(|(_, it)| it.kind == AttachmentKind::Ui);
        let uis: Vec<_> = uis.map(|(id, _)| *id).collect();
        for ui in uis.iter().filter(|ui| !channel.is_subscribed(**ui)) {
            channel.subscribe(*ui, SendQueue::new(), RequestId::default());
        }
        let viewports = state.windows().filter_map(|(window, _)| {
            let buffer = state.buffer_of(ViewId::Body(window))?;
            let body = state.buffer(buffer)?;
            let (version, at) = (body.version(), Span::new(0, body.text().len()));
            Some(Viewport {
                window,
                buffer,
                version,
                at,
            })
        });
        let viewports: Vec<_> = viewports.collect();
        if !uis.is_empty() && viewports != self.viewports {
            self.viewports.clone_from(&viewports);
            channel.decorations().set_viewports(VIEWER, viewports);
        }
    }

    /// Announces a command as its UI would, so that it can set selections and run actions.
    fn imitate_origin(&self, record: &SharedRecord) {
        let (channel, state) = (&self.config.link.channel, &self.state);
        if let Op::Meta(MetaOp::Exec(exec)) = &record.entry.op
            && channel.is_subscribed(exec.asked_by)
        {
            let request = RequestId::new(exec.id.raw());
            let origin = Origin::new(request, exec, logged_selection(exec, state));
            channel.note_command(exec.id, request);
            channel.send_to_tools(exec.asked_by, &ToTool::Origin(self.me, origin));
        }
    }

    fn show(&mut self, output: &Output) {
        let lines = match output {
            Output::Decorations(decorations::Update::Change(change, _)) => {
                shown::decorations(&self.name_of(change.id.buffer), change)
            }
            Output::Decorations(_) => Vec::new(),
            Output::Message(message) => shown::message(message),
        };
        for line in lines {
            self.print(&line);
        }
    }

    /// Reports success, except for loading a file that the recording lacks.
    fn answer(&mut self, reply: &Reply, request: &Request) {
        if let Some(line) = shown::request(request) {
            self.print(&line);
        }
        let answer = match request {
            Request::File(FileRequest::Load(name)) => {
                let (buffer, is_new) = (self.state.buffer_named(name), false);
                let opened = buffer.map(|buffer| Answer::Opened { buffer, is_new });
                let message = format!("{name} is not a file of the recording");
                opened.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
            }
            _ => Ok(Answer::Done),
        };
        if let Some(connection) = reply.connection().filter(|_| reply.id != NO_REPLY) {
            let request = reply.id;
            let mail = Delivery::Message(ServerMessage::Reply { request, answer });
            self.config.registry.post(connection, vec![mail]);
        }
    }

    fn receive(&mut self, connection: ConnectionId, message: ClientMessage) {
        let answer = match message {
            ClientMessage::Hello(_) => ServerMessage::Welcome(Welcome {
                attachment: self.me,
                secret: Secret(uuid::Uuid::nil()),
                incarnation: Incarnation(uuid::Uuid::nil()),
                session: SessionId(uuid::Uuid::nil()),
                label: self.state.meta().label.clone(),
                counter_floor: 1,
                marks: Vec::new(),
                snapshot_len: 0,
            }),
            ClientMessage::Propose(proposal) => {
                let landed = proposal.changes.iter().map(|change| self.landed(change));
                let outcome = Ok(landed.collect());
                for change in &proposal.changes {
                    let line = self.describe(change);
                    self.print(&line);
                }
                ServerMessage::ProposeResult {
                    id: proposal.id,
                    outcome,
                }
            }
            ClientMessage::MetaRequest { request, op } => {
                if !is_from_host(&op) {
                    self.print(&describe_op(&op));
                }
                let answer = Ok(Answer::Done);
                ServerMessage::Reply { request, answer }
            }
            _ => return,
        };
        let mails = vec![Delivery::Message(answer)];
        self.config.registry.post(connection, mails);
    }

    fn landed(&self, change: &Change) -> Landed {
        let buffer = change.buffer();
        let found = buffer.and_then(|buffer| self.state.buffer(buffer));
        Landed {
            buffer,
            version: found.map(Buffer::version).unwrap_or_default(),
            ..Landed::default()
        }
    }

    fn print(&mut self, line: &str) {
        self.lines.extend(self.heading.take().map(|it| it + "\n"));
        self.lines.push_str(&format!("  {line}\n"));
    }

    fn name_of(&self, id: BufferId) -> String {
        let buffer = self.state.buffer(id).map(Buffer::name);
        buffer.map_or_else(|| format!("buffer/{id}"), str::to_owned)
    }

    fn describe(&self, change: &Change) -> String {
        if let Some(docking) = change.docking() {
            let side = format!("{:?}", docking.dock.side).to_lowercase();
            return format!("panel {} {side}", docking.name);
        }
        let named = |id| self.name_of(id);
        match change {
            Change::Edit {
                buffer, splices, ..
            } => format!("edit {}{}", named(*buffer), describe_splices(splices)),
            Change::Annotate {
                buffer,
                layer,
                spans,
                ..
            } => {
                let mut line = format!("annotate {} {layer}", named(*buffer));
                for span in spans {
                    let (at, style, message) = (span.at, &span.style, &span.message);
                    // Writing to a String cannot fail.
                    let _ = write!(line, " #{},#{} {style} {message:?}", at.q0, at.q1);
                }
                line
            }
            Change::Board { name, text, .. } => format!("board {name} {text:?}"),
            Change::Append { name, text } => format!("append {name} {text:?}"),
            Change::TagSegment { window, name, text } => {
                let body = self.state.buffer_of(ViewId::Body(*window)).map(named);
                format!("tag {} {name} {text:?}", body.unwrap_or_default())
            }
            Change::Open { path, address } => format!("open {path}:{address}"),
            Change::OpenBeside { path, address } => format!("open {path}:{address} beside"),
            Change::Put { buffer, .. } => format!("put {}", named(*buffer)),
            Change::GetIfClean(buffer) => format!("get {}", named(*buffer)),
            Change::Show { buffer, address } => format!("show {}:{address}", named(*buffer)),
            other => format!("{other:?}"),
        }
    }
}

fn describe_splices(splices: &[Splice]) -> String {
    let splices = splices.iter();
    let each =
        splices.map(|splice| format!(" #{},#{} {:?}", splice.at.q0, splice.at.q1, splice.text));
    each.collect()
}

/// Returns whether a request is none of the tool's doing.
fn is_from_host(op: &MetaOp) -> bool {
    matches!(op, MetaOp::Setting { key, .. }
        if ANSWERS_OFFERS.parameter(key).is_some() || TOOL_STARTED.parameter(key).is_some())
}

fn describe_op(op: &MetaOp) -> String {
    match op {
        MetaOp::Setting {
            key,
            value: Some(value),
        } => format!("set {key} {value:?}"),
        MetaOp::Setting { key, value: None } => format!("unset {key}"),
        MetaOp::Notify { level, text, .. } => format!("notify {level} {text:?}"),
        MetaOp::RuleAdd { pattern, port, .. } => format!("rule {pattern} {port}"),
        MetaOp::Claim { ms, .. } => {
            format!("claim {}", *ms != apex_replica::model::plumb::DECLINED_MS)
        }
        other => format!("{other:?}"),
    }
}
