//! What a tool costs in the tool host: the real one, fed as a session feeds it, without a daemon.
//!
//! A session's authority stands behind it and leads: it answers what tools ask, and the records are
//! its own. In the timed part it does nothing: the records are made before.

use std::collections::VecDeque;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use apex_core::ids::{BufferId, ConnectionId, Incarnation, Millis, Secret, SessionId, Version};
use apex_core::limits;
use apex_core::log::SharedRecord;
use apex_core::model::entry::{ApplyLimits, BufferKind, MetaOp};
use apex_core::protocol::{ClientMessage, ServerMessage, ToolOrder};
use apex_core::replica::authority::{Authority, Genesis, Output};
use apex_daemon::channels::session::Input;
use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_host::{
    RESTART_WAIT_MS, SessionOpened, SessionRecords, SessionSnapshot, ToolConfig, ToolHandle,
    ToolHostMessage,
};
use apex_tool_host::ToolHost;
use apex_tool_host::runtime::replica::Replica;
use tokio::sync::{Semaphore, mpsc, oneshot};

use super::BenchError;
use super::sink::{self, BATCH_COUNT, Counts, Typist, built};

const NOW: Millis = Millis::new(0);
/// Nobody meets another session here.
const NIL: uuid::Uuid = uuid::Uuid::nil();
const SESSION: SessionId = SessionId(NIL);
/// In how many portions entries come; the first is the run-up.
const PORTIONS: u64 = 4;

/// The tool host with the tool, and the session that it serves.
#[derive(Debug)]
pub struct Host {
    handle: ToolHandle,
    authority: Authority,
    buffer: BufferId,
    typist: Typist,
    inputs: mpsc::UnboundedReceiver<Input>,
    room: Arc<Semaphore>,
    has_joined: bool,
    /// The tool host has a replica; what was published before is lost on it.
    is_followed: bool,
    /// Lines that it reported and nobody has read.
    reports: VecDeque<String>,
    dir: PathBuf,
}

impl Drop for Host {
    fn drop(&mut self) {
        let (reply, _ended) = oneshot::channel();
        self.handle.send(ToolHostMessage::Shutdown { reply });
        // What is left behind is in a temporary directory.
        drop(fs::remove_dir_all(&self.dir));
    }
}

impl Host {
    /// Starts the tool host with a component that counts as `sink` does, and returns when it has
    /// joined.
    ///
    /// # Errors
    /// The tool is not built, or does not start.
    pub async fn new(component: &str) -> Result<Self, BenchError> {
        let name = format!("apex-bench-{component}-{}", std::process::id());
        let dir = std::env::temp_dir().join(name);
        let plugins = dir.join("plugins");
        let read = |path: PathBuf| move |error| BenchError::Read(path, error);
        fs::create_dir_all(&plugins).map_err(read(plugins.clone()))?;
        for (from, to) in [
            ("sink.toml", "sink.toml"),
            (&format!("{component}.wasm"), "sink.wasm"),
        ] {
            fs::copy(built(from), plugins.join(to)).map_err(read(built(from)))?;
        }
        let handle = ToolHost::start(ToolConfig {
            plugin_dirs: vec![plugins],
            grants_path: dir.join("grants.toml"),
            cache_dir: dir.join("cache"),
            filters_dir: dir.join("filters"),
            starts_dir: dir.join("starting"),
            data_dir: dir.join("data/tool"),
            packages_dir: dir.join("data/packages"),
            restart_wait_ms: RESTART_WAIT_MS,
        });
        let (link, inputs) = SessionLink::detached();
        let mut authority = Authority::new(Genesis {
            session: SESSION,
            incarnation: Incarnation(NIL),
            label: "main".into(),
            limits: ApplyLimits {
                undo_len: limits::UNDO_LEN_DEFAULT,
                annotation_count: limits::ANNOTATION_COUNT_MAX as u64,
                scrollback_count: limits::SCROLLBACK_COUNT_DEFAULT,
            },
        });
        let buffer = authority
            .node_mut()
            .new_buffer(BufferKind::File, "/bench")?;
        authority.settle(NOW, &mut Vec::new());
        handle.send(ToolHostMessage::SessionOpened(SessionOpened {
            session: SESSION,
            link,
        }));
        let mut host = Self {
            handle,
            authority,
            buffer,
            typist: Typist::default(),
            inputs,
            room: Arc::new(Semaphore::new(Semaphore::MAX_PERMITS)),
            has_joined: false,
            is_followed: false,
            reports: VecDeque::new(),
            dir,
        };
        host.grant().await?;
        while !host.has_joined || !host.is_followed {
            host.step().await?;
        }
        Ok(host)
    }

    async fn grant(&self) -> Result<(), BenchError> {
        let (reply, answer) = oneshot::channel();
        let order = ToolOrder::Grant("sink".into());
        self.handle.send(ToolHostMessage::Order { order, reply });
        match answer.await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(BenchError::Wrong(error.message)),
            Err(_) => Err(BenchError::Wrong("the tool host has ended".into())),
        }
    }

    /// Plays the session for what the tool host says next.
    async fn step(&mut self) -> Result<(), BenchError> {
        match self.inputs.recv().await {
            Some(Input::Follow(number)) => return self.open(number).await,
            Some(Input::Messages(connection, messages)) => {
                for message in messages {
                    self.hear(connection, message);
                }
            }
            Some(_) => {}
            None => return Err(BenchError::Wrong("the tool host has ended".into())),
        }
        Ok(())
    }

    /// Answers the wish for a snapshot.
    ///
    /// # Errors
    /// The tool host follows the session no more.
    async fn open(&mut self, number: Option<u64>) -> Result<(), BenchError> {
        let Some(wish) = number else {
            let (reply, lines) = oneshot::channel();
            let tool = "sink".to_owned();
            self.handle.send(ToolHostMessage::Log { tool, reply });
            let lines = lines.await.ok().and_then(Result::ok).unwrap_or_default();
            return Err(BenchError::Wrong(format!(
                "the tool host follows no more; its log: {}",
                lines.join(" / ")
            )));
        };
        self.is_followed = true;
        self.handle.send(ToolHostMessage::Snapshot(SessionSnapshot {
            session: SESSION,
            wish,
            snapshot: self.authority.node().state().clone(),
            marks: self.authority.node().log().marks(),
        }));
        Ok(())
    }

    fn hear(&mut self, connection: ConnectionId, message: ClientMessage) {
        // Not made an entry: the records that are published next were made before.
        if let ClientMessage::MetaRequest {
            op: MetaOp::Notify { text, .. },
            ..
        } = &message
            && let Some(counts) = text.strip_prefix("sink: ")
        {
            return self.reports.push_back(counts.to_owned());
        }
        let mut out = Vec::new();
        let secret = Secret(NIL);
        self.authority
            .replicate(NOW, (connection, secret), message, &mut out);
        for output in out {
            self.deliver(output);
        }
    }

    fn deliver(&mut self, output: Output) {
        match output {
            Output::Send(connection, message) => self.say(connection, message),
            Output::Publish { records, .. } => self.publish(records),
            Output::Welcome(connection, welcome, _) => {
                self.has_joined = true;
                self.say(connection, ServerMessage::Welcome(welcome));
            }
            // A tool compares no hashes.
            Output::Marks { .. } | Output::Diverged(_) => {}
            Output::File(_) | Output::Decided(..) | Output::Close(_) => {}
        }
    }

    fn say(&self, connection: ConnectionId, message: ServerMessage) {
        self.handle.send(ToolHostMessage::FromDaemon {
            session: SESSION,
            connection,
            message,
        });
    }

    fn publish(&self, records: impl Into<Arc<[SharedRecord]>>) {
        // The room is never used up.
        let Ok(permit) = self.room.clone().try_acquire_owned() else {
            return;
        };
        self.handle.send(ToolHostMessage::Records(SessionRecords {
            session: SESSION,
            records: records.into(),
            permit,
        }));
    }

    /// Returns the records that were appended and not published.
    fn appended(&mut self) -> Vec<SharedRecord> {
        let mut out = Vec::new();
        self.authority.settle(NOW, &mut out);
        let records = out.into_iter().filter_map(|output| match output {
            Output::Publish { records, .. } => Some(records),
            _ => None,
        });
        records.flatten().collect()
    }

    fn version(&self) -> Version {
        let buffer = self.authority.node().state().buffer(self.buffer);
        buffer
            .map(apex_core::model::buffer::Buffer::version)
            .unwrap_or_default()
    }

    /// Appends one key.
    fn edit(&mut self) -> Result<(), BenchError> {
        self.typist.key(self.authority.node_mut(), self.buffer)
    }

    /// Appends typing; returns their records, not published.
    fn edits(&mut self, count: u64) -> Result<Vec<SharedRecord>, BenchError> {
        for _ in 0..count {
            self.edit()?;
        }
        Ok(self.appended())
    }

    /// Appends that the user asks the tool what it has counted.
    fn ask(&mut self) -> Result<Vec<SharedRecord>, BenchError> {
        let version = self.version();
        let id = self.authority.node_mut().new_exec();
        self.authority
            .node_mut()
            .append_meta(sink::question(id, self.buffer, version))?;
        Ok(self.appended())
    }

    async fn answer(&mut self) -> Result<Counts, BenchError> {
        loop {
            if let Some(line) = self.reports.pop_front() {
                return Ok(Counts::parse(&line));
            }
            self.step().await?;
        }
    }

    /// Asks the tool what it has counted, once it was told everything up to now.
    async fn report(&mut self) -> Result<Counts, BenchError> {
        let records = self.ask()?;
        self.publish(records);
        self.answer().await
    }

    /// Hands entries over, so many at once, until the tool was told of all. Returns nanoseconds per
    /// entry, and with how many it was called: what comes while it works is told together.
    ///
    /// It is asked for its counts after each portion, and two portions are ahead of what it has
    /// answered: enough to do, and never more than is kept for it. The first portion is the
    /// run-up: threads that have slept find their processors, and nobody counts the time.
    ///
    /// # Errors
    /// It was told another number of entries.
    pub async fn entries(
        &mut self,
        count: u64,
        batch_count: u64,
    ) -> Result<(f64, f64), BenchError> {
        const AHEAD_COUNT: usize = 2;
        let before = self.report().await?;
        let portion_count = count.div_ceil(PORTIONS);
        let mut portions = VecDeque::new();
        let mut made = 0;
        while made < count {
            let edits = self.edits(portion_count.min(count - made))?;
            made += edits.len() as u64;
            let mut batches: Vec<Arc<[SharedRecord]>> =
                batches(&edits, batch_count).map(Arc::from).collect();
            batches.push(self.ask()?.into());
            portions.push_back(batches);
        }
        let (mut after, mut asked) = (before.clone(), 0);
        let mut start = None;
        while asked > 0 || !portions.is_empty() {
            while asked <= AHEAD_COUNT
                && let Some(portion) = portions.pop_front()
            {
                portion.into_iter().for_each(|batch| self.publish(batch));
                asked += 1;
            }
            after = self.answer().await?;
            asked -= 1;
            start.get_or_insert_with(super::stats::now);
        }
        let ns = start.map_or(0.0, |start| start.elapsed().as_secs_f64() * 1e9);
        after.expect(&before, "edited", count)?;
        after.expect(&before, "reset", 0)?;
        let calls = after.since(&before, "batches");
        Ok((
            ns / (count - portion_count) as f64,
            count as f64 / calls as f64,
        ))
    }

    /// Replays entries as the tool host does, with no tool to tell; returns nanoseconds per entry.
    ///
    /// # Errors
    /// An entry did not apply.
    pub fn replay(&mut self, count: u64) -> Result<f64, BenchError> {
        let node = self.authority.node();
        let mut replica = Replica::new(node.state().clone(), &node.log().marks());
        let records = self.edits(count)?;
        let start = super::stats::now();
        for batch in batches(&records, BATCH_COUNT) {
            let chunks = replica.apply(batch);
            drop(chunks.map_err(|error| BenchError::Wrong(error.to_string()))?);
        }
        let ns = start.elapsed().as_secs_f64() * 1e9;
        // The tool follows the same log.
        self.publish(records);
        Ok(ns / count as f64)
    }
}

fn batches(records: &[SharedRecord], count: u64) -> impl Iterator<Item = &[SharedRecord]> {
    records.chunks(usize::try_from(count).unwrap_or(usize::MAX))
}
