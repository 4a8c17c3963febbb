//! A tool against a session that was recorded: what it asks for is written down, line by line.
//!
//! It is told what happened, entry for entry, as it would have been then. The texts go on as they
//! were recorded: nothing of what it asks for lands in them, though each proposal is told as
//! accepted. Time is virtual. Each step of the session takes a moment, and a timer of the tool
//! fires when nothing else is left to do, so the same recording gives the same lines on any
//! machine. No program runs, and no file is watched.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use apex_core::ids::{
    AttachmentId, ConnectionId, Incarnation, Secret, Seq, SessionId, Shard, ViewId,
};
use apex_core::journal::{Exported, Item, read_from};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{AttachmentKind, MetaOp};
use apex_core::model::proposal::{Change, Landed};
use apex_core::model::state::State;
use apex_core::protocol::v2::{Answer, ClientMessage, ServerMessage, Welcome};
use apex_core::text::edit::Splice;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;

use super::actor::{self, Config, Registry, Tool};
use super::loader::Loader;
use super::replica::{Backlog, Replica};
use super::status::{Phase, Status};
use crate::channels::reply::Delivery;
use crate::channels::session::Input;
use crate::channels::session_link::SessionLink;
use crate::channels::tool_host::RESTART_WAIT_MS;
use crate::storage::journal::directory::Directory;
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::grants::GrantStatus;
use crate::tools::permissions::live::Permissions;

/// How long each step of the session takes.
const STEP: Duration = Duration::from_millis(100);
/// How long the tool goes on behind the last step.
const REST: Duration = Duration::from_secs(10);
/// The attachment of a tool that was not in the session then.
const STRANGER: AttachmentId = AttachmentId::new(1 << 40);

/// Returns what a tool asks for while it is told of a recorded session.
///
/// # Errors
/// Why it cannot be done, or how the tool ended, in words.
pub fn run(cache_dir: &Path, component: &Path, session: &Path) -> Result<String, String> {
    let (_loader, mut loaded) = Loader::load_file(cache_dir, component)?;
    // The output of programs depends on the machine.
    loaded.manifest.wants.retain(|want| want.cap != Cap::Run);
    let name = component.file_stem().unwrap_or_default().to_string_lossy();
    let (link, inputs) = SessionLink::detached();
    let (stop, stop_receiver) = watch::channel(false);
    let config = Config {
        tool: Tool {
            name: name.as_ref().into(),
            permissions: Permissions::of(&loaded.manifest.wants, GrantStatus::GrantedDev),
            loaded: Arc::new(loaded),
            log: Arc::default(),
        },
        session: SessionId(uuid::Uuid::nil()),
        link,
        backlog: Arc::new(Backlog::default()),
        status: Arc::default(),
        registry: Registry::default(),
        restart_wait_ms: RESTART_WAIT_MS,
        trust: None,
        trial_end: None,
        stop: stop_receiver,
    };
    let stage = Stage {
        registry: config.registry.clone(),
        backlog: Arc::clone(&config.backlog),
        status: Arc::clone(&config.status),
        tool: name.into_owned(),
        me: STRANGER,
        state: State::new(),
        place: None,
        is_placed: false,
        inputs,
        lines: String::new(),
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build()
        .map_err(|error| error.to_string())?;
    let played = runtime.block_on(stage.play(config, session));
    // They are the tool's side of what it is told, and end with it.
    drop(stop);
    played
}

/// The session as the tool meets it.
struct Stage {
    registry: Registry,
    backlog: Arc<Backlog>,
    status: Arc<Status>,
    tool: String,
    /// The tool's attachment: the one that it had then, if it was there.
    me: AttachmentId,
    /// What the tool was told of.
    state: State,
    /// The newest entry that it was told of, and whether a line says so.
    place: Option<(Shard, Seq)>,
    is_placed: bool,
    inputs: mpsc::UnboundedReceiver<Input>,
    lines: String,
}

impl Stage {
    async fn play(mut self, config: Config, session: &Path) -> Result<String, String> {
        let failed = |error: &dyn std::fmt::Display| format!("{}: {error}", session.display());
        let dir = session.parent().unwrap_or(Path::new("."));
        let name = session.file_name().and_then(|name| name.to_str());
        let name = name.ok_or_else(|| failed(&"not a file"))?;
        let exported = Exported::open(Directory::at(dir), name).map_err(|error| failed(&error))?;
        let mut config = Some(config);
        let (mut number, mut count) = (Some(0), 0);
        while let Some(first) = number
            && let Some(stretch) = read_from(&exported, first).map_err(|error| failed(&error))?
        {
            number = stretch.next;
            let checkpoint = stretch.kept.checkpoint;
            let mut replica = Replica::new(checkpoint.state, &checkpoint.marks);
            replica.count_from(count);
            self.state = replica.state().clone();
            self.backlog.begin(&replica);
            if let Some(config) = config.take() {
                self.me = self.own_attachment();
                tokio::spawn(async move { actor::run(&config, None, None).await });
            }
            self.listen(STEP).await;
            for (_, item) in stretch.kept.items {
                let Item::Entries(records) = item else {
                    continue;
                };
                let chunks = replica.apply(&records).map_err(|error| failed(&error))?;
                self.state = replica.state().clone();
                let last = records.last();
                self.place = last.map(|record| (record.shard, record.entry.seq));
                self.is_placed = false;
                self.backlog.push(&chunks);
                self.listen(STEP).await;
            }
            count = replica.count();
        }
        self.listen(REST).await;
        match self.status.phase() {
            (Phase::Failed, why) => Err(format!("{}{}: {why}", self.lines, self.tool)),
            _ => Ok(self.lines),
        }
    }

    fn own_attachment(&self) -> AttachmentId {
        let parties = self.state.meta().attachments.iter();
        let mut own = parties
            .filter(|(_, party)| party.kind == AttachmentKind::Tool && party.name == self.tool);
        own.next().map_or(STRANGER, |(id, _)| *id)
    }

    /// Plays the session until the tool has nothing more to do for so long.
    async fn listen(&mut self, time: Duration) {
        let end = sleep(time);
        tokio::pin!(end);
        loop {
            tokio::select! {
                biased;
                input = self.inputs.recv() => match input {
                    Some(Input::Messages(connection, messages)) => {
                        messages.into_iter().for_each(|message| self.hear(connection, message));
                    }
                    Some(_) => {}
                    None => return,
                },
                () = &mut end => return,
            }
        }
    }

    fn hear(&mut self, connection: ConnectionId, message: ClientMessage) {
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
                    let line = self.line(change);
                    self.say(&line);
                }
                ServerMessage::ProposeResult {
                    id: proposal.id,
                    outcome,
                }
            }
            ClientMessage::MetaRequest { request, op } => {
                self.say(&asked(&op));
                let answer = Ok(Answer::Done);
                ServerMessage::Reply { request, answer }
            }
            _ => return,
        };
        let mails = vec![Delivery::Message(answer)];
        self.registry.post(connection, mails);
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

    /// Adds a line, behind one that says where the session was.
    fn say(&mut self, line: &str) {
        if !std::mem::replace(&mut self.is_placed, true) {
            let place = self.place.map(|(shard, seq)| format!("{shard}:{seq}"));
            let place = place.unwrap_or_else(|| "start".into());
            self.lines.push_str(&format!("{place}\n"));
        }
        self.lines.push_str(&format!("  {line}\n"));
    }

    /// Returns a change as a line.
    fn line(&self, change: &Change) -> String {
        let named = |id| {
            let buffer = self.state.buffer(id).map(Buffer::name);
            buffer.map_or_else(|| format!("buffer/{id}"), str::to_owned)
        };
        match change {
            Change::Edit {
                buffer, splices, ..
            } => format!("edit {}{}", named(*buffer), spliced(splices)),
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
            Change::Put { buffer, .. } => format!("put {}", named(*buffer)),
            Change::GetIfClean(buffer) => format!("get {}", named(*buffer)),
            Change::Show { buffer, address } => format!("show {}:{address}", named(*buffer)),
            other => format!("{other:?}"),
        }
    }
}

fn spliced(splices: &[Splice]) -> String {
    let splices = splices.iter();
    let each =
        splices.map(|splice| format!(" #{},#{} {:?}", splice.at.q0, splice.at.q1, splice.text));
    each.collect()
}

/// Returns what is asked of the metalog, as a line.
fn asked(op: &MetaOp) -> String {
    match op {
        MetaOp::Setting {
            key,
            value: Some(value),
        } => format!("set {key} {value:?}"),
        MetaOp::Setting { key, value: None } => format!("unset {key}"),
        MetaOp::Notify { level, text, .. } => format!("notify {level} {text:?}"),
        MetaOp::RuleAdd { pattern, port, .. } => format!("rule {pattern} {port}"),
        MetaOp::Claim { ms, .. } => {
            format!("claim {}", *ms != apex_core::model::plumb::DECLINED_MS)
        }
        other => format!("{other:?}"),
    }
}
