//! Sessions in memory: an authority, its clients, and queues of messages that a test can delay.

mod anchoring;
mod arranging;
mod authors;
mod bounds;
mod disk;
mod each;
mod hashing;
mod leading;
mod leases;
mod leaving;
mod marks;
mod naming;
mod overtaken;
mod private;
mod proposing;
mod reacting;
mod recovering;
mod rejoining;
mod replaying;
mod restarts;
mod retaining;
mod rewriting;
mod samples;
mod tools;
mod undoing;

use crate::replica::buffers;
use crate::replica::undo;
use crate::replica::undo::Direction;
use crate::replica::windows;
use crate::replica::windows::tags;
use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use uuid::Uuid;

use self::disk::Disk;
use self::samples::*;
use super::authority::{Authority, Genesis, Output};
use super::client::{Client, ClientEvent, ui_hello};
use super::node::*;
use super::windows::Placement;
use crate::bytes::Bytes;
use crate::ids::{
    AttachmentId, BufferId, ColumnId, ConnectionId, Epoch, ExecId, GroupId, Incarnation, Millis,
    NoticeId, ProposalId, RequestId, SERVER, Secret, Seq, SessionId, Shard, Version, ViewId,
    WindowId,
};
use crate::limits::{self, GRACE_TOOL_MS, GRACE_UI_MS, PROPOSAL_DECIDE_MS, TRANSFER_MS};
use crate::log::{Log, Record, SharedRecord};
use crate::model::buffer::Buffer;
use crate::model::entry::{
    Annotation, ApplyLimits, AttachmentKind, BufferKind, BufferOp, Dot, Entry, LayoutOp, MetaOp,
    Op, SaveCause, Saved,
};
use crate::model::meta::Lease;
use crate::model::proposal::{Atomicity, Change, Outcome, Proposal, Refusal};
use crate::model::state::State;
use crate::protocol::wire::{self, Frames, encode_client, encode_server};
use crate::protocol::{
    ClientMessage, ErrorCode, ErrorMessage, Hello, Resume, ServerMessage, SessionName, Takeover,
};
use crate::stored;
use crate::stored::Mark;
use crate::text::Span;
use crate::text::edit::Splice;

/// A client, and the messages in transit on its connection.
struct Peer {
    client: Client,
    connection: ConnectionId,
    to_daemon: VecDeque<ClientMessage>,
    to_client: VecDeque<ServerMessage>,
    events: Vec<ClientEvent>,
    /// Its messages are not delivered to the daemon.
    is_held: bool,
    /// The daemon's messages are not delivered to it.
    is_asleep: bool,
}

impl Peer {
    fn flush(&mut self) {
        let mut out = Vec::new();
        self.client.flush(&mut out);
        self.to_daemon.extend(out);
    }

    fn queue(&mut self, message: ClientMessage) {
        self.to_daemon.push_back(message);
    }

    fn receive(&mut self, message: ServerMessage) {
        let mut out = Vec::new();
        self.events.extend(self.client.receive(message, &mut out));
        self.to_daemon.extend(out);
    }

    /// Drops the queued entries, as the daemon does for a client that falls behind.
    fn drop_entries(&mut self) {
        self.to_client
            .retain(|it| !matches!(it, ServerMessage::Entries(_)));
    }
}

/// An authority with its journal, its peers and a clock. Methods name a peer by its index.
struct World {
    authority: Authority,
    peers: BTreeMap<usize, Peer>,
    now: Millis,
    /// The outputs that are not messages.
    host: Vec<Output>,
    /// Whether hashes are compared after every message, so that each test detects false alarms.
    is_marking: bool,
    disk: Disk,
    /// Whether the journal is written and synced only when the test says so.
    is_disk_paused: bool,
    last_id: usize,
}

/// Returns a session in which a UI has opened the empty file `/tmp/x`.
fn opened() -> (World, usize, BufferId, ViewId) {
    let mut world = World::new();
    let ui = world.ui();
    let (buffer, view) = world.open(ui, "/tmp/x");
    (world, ui, buffer, view)
}

/// Like [`opened`], after typing. Each character makes one version.
fn with_text(text: &str) -> (World, usize, BufferId, ViewId) {
    let (mut world, ui, buffer, view) = opened();
    world.type_and_run(ui, view, text);
    (world, ui, buffer, view)
}

/// Returns a session with a UI that has typed "abcdef", and a tool.
fn with_tool() -> (World, usize, usize, BufferId, ViewId) {
    let mut world = World::new();
    let (ui, tool) = (world.ui(), world.tool());
    let (buffer, view) = world.open(ui, "/tmp/x");
    world.type_and_run(ui, view, "abcdef");
    (world, ui, tool, buffer, view)
}

/// Joining and leaving.
impl World {
    fn new() -> Self {
        let mut authority = Authority::new(Genesis {
            session: SessionId(Uuid::from_u128(1)),
            incarnation: incarnation(2),
            label: String::from("main"),
            limits: ApplyLimits::default(),
        });
        // `check` replays the whole log.
        authority.set_retention(usize::MAX, usize::MAX);
        let node = authority.node_mut();
        windows::init_session(node, "/home/", "a\nb/\n").unwrap();
        authority.settle(Millis::default(), &mut Vec::new());
        let mut world = Self {
            authority,
            peers: BTreeMap::new(),
            now: Millis::new(1),
            host: Vec::new(),
            is_marking: true,
            disk: Disk::default(),
            is_disk_paused: false,
            last_id: 0,
        };
        world.begin_journal();
        world
    }

    fn join_as(&mut self, hello: Hello) -> usize {
        let (client, connection) = (Client::new(hello), self.new_connection());
        let peer = Peer {
            to_daemon: VecDeque::from([client.hello()]),
            to_client: VecDeque::new(),
            client,
            connection,
            events: Vec::new(),
            is_held: false,
            is_asleep: false,
        };
        let index = self.last_id;
        self.peers.insert(index, peer);
        self.run();
        index
    }

    fn new_connection(&mut self) -> ConnectionId {
        self.last_id += 1;
        ConnectionId::new(self.last_id as u64)
    }

    /// Adds a UI that asks the others for the lead.
    fn ui(&mut self) -> usize {
        self.join_as(hello(Takeover::Transfer))
    }

    /// Adds a UI that asks the others for every lease.
    fn take_over(&mut self) -> usize {
        let ui = self.ui();
        self.send(ui, Client::take_over(false));
        ui
    }

    /// Adds a UI that takes the session without asking.
    fn steal(&mut self) -> usize {
        self.join_as(hello(Takeover::Steal))
    }

    fn watcher(&mut self) -> usize {
        self.join_as(hello(Takeover::Watch))
    }

    fn tool(&mut self) -> usize {
        self.join_as(tool_hello("test", Takeover::Watch))
    }

    /// Returns the hello of a new process that resumes a peer's attachment without its replica.
    fn resuming_hello(&self, index: usize, takeover: Takeover) -> Hello {
        let welcome = self.peers[&index].client.welcome().unwrap();
        let resume = Some(Resume {
            attachment: welcome.attachment,
            secret: welcome.secret,
            incarnation: welcome.incarnation,
            marks: Vec::new(),
        });
        Hello {
            resume,
            ..hello(takeover)
        }
    }

    fn detach(&mut self, index: usize) {
        self.send(index, ClientMessage::Detach);
        self.peers.remove(&index);
    }

    /// Kills a peer. Its attachment enters the grace period.
    fn disconnect(&mut self, index: usize) {
        self.cut(index);
        self.peers.remove(&index);
    }

    /// Breaks a peer's connection. The messages in transit are lost.
    fn cut(&mut self, index: usize) {
        let old = self.cut_unnoticed(index);
        self.act(|authority, now, out| authority.disconnect(now, old, out));
        self.run();
    }

    /// Like [`Self::cut`], but the daemon does not notice. Returns the old connection.
    fn cut_unnoticed(&mut self, index: usize) -> ConnectionId {
        let fresh = self.new_connection();
        let peer = self.peer(index);
        peer.client.lose_connection();
        peer.to_daemon.clear();
        peer.to_client.clear();
        core::mem::replace(&mut peer.connection, fresh)
    }

    fn rejoin(&mut self, index: usize) {
        let peer = self.peer(index);
        peer.to_daemon = VecDeque::from([peer.client.rejoin()]);
        self.run();
    }

    /// Lets a peer rejoin on a connection that delays nothing.
    fn wake_and_rejoin(&mut self, index: usize) {
        let peer = self.peer(index);
        (peer.is_held, peer.is_asleep) = (false, false);
        self.rejoin(index);
    }
}

/// The daemon and its journal.
impl World {
    /// Calls the authority and queues its outputs.
    fn act<T>(&mut self, f: impl FnOnce(&mut Authority, Millis, &mut Vec<Output>) -> T) -> T {
        let mut out = Vec::new();
        let result = f(&mut self.authority, self.now, &mut out);
        self.deliver(out);
        result
    }

    /// Advances the clock by some milliseconds, and runs.
    fn pass(&mut self, ms: u64) {
        self.now = self.now.after(ms);
        self.act(Authority::tick);
        self.run();
    }

    /// Publishes the daemon's own entries, and runs.
    fn settle(&mut self) {
        self.act(Authority::settle);
        self.run();
    }

    /// Creates a buffer that the daemon leads.
    fn new_file(&mut self, name: &str) -> BufferId {
        let node = self.authority.node_mut();
        node.new_buffer(BufferKind::File, name).unwrap()
    }

    fn load(&mut self, buffer: BufferId, text: &str) {
        let (node, text) = (self.authority.node_mut(), text.into());
        node.append_buffer(buffer, BufferOp::Load { text }).unwrap();
    }

    fn propose_as_server(&mut self, change: Change) -> ProposalId {
        self.act(|authority, now, out| authority.propose_as_server(now, vec![change], out))
    }

    fn allow_leases(&mut self, tool: usize, ms: Option<u64>) {
        self.authority.allow_leases(self.now, self.id(tool), ms);
    }

    /// Sends a peer a snapshot that it has not asked for.
    fn push_snapshot(&mut self, index: usize) {
        let connection = self.peer(index).connection;
        self.act(|authority, now, out| authority.resync(now, connection, out));
    }

    fn begin_journal(&mut self) {
        self.disk.checkpoint(self.authority.begin_journal());
        self.sync_items(usize::MAX);
    }

    fn sync_items(&mut self, count: usize) {
        self.disk.write(count);
        self.disk.sync();
        self.report_journal();
    }

    /// Syncs the whole journal, and runs.
    fn sync(&mut self) {
        self.sync_items(usize::MAX);
        self.run();
    }

    fn report_journal(&mut self) {
        let marks = self.disk.marks();
        self.act(|authority, _, out| authority.note_journal_progress(marks, out));
    }

    /// Restarts the daemon after a kill (`None`) or a power failure. In a power failure, `lucky`
    /// items survive although they were not synced.
    fn crash(&mut self, lucky: Option<usize>) {
        match lucky {
            None => self.disk.kill(),
            Some(lucky) => self.disk.cut_power(lucky),
        }
        for index in Vec::from_iter(self.peers.keys().copied()) {
            self.cut_unnoticed(index);
        }
        self.last_id += 1;
        let run = incarnation(1000 + self.last_id as u128);
        self.authority = Authority::recover(self.disk.kept().unwrap(), run, self.now).unwrap();
        self.begin_journal();
    }
}

/// The network. Every message passes through its encoding, as on a socket.
impl World {
    /// Delivers messages until only delayed ones are left.
    fn run(&mut self) {
        for _ in 0..100_000 {
            let mut is_idle = true;
            for index in Vec::from_iter(self.peers.keys().copied()) {
                is_idle &= !self.step_daemon(index);
                is_idle &= !self.step_client(index);
            }
            if is_idle {
                return;
            }
        }
        panic!("the messages never end");
    }

    /// Delays a peer's messages in both directions.
    fn freeze(&mut self, index: usize) {
        let peer = self.peer(index);
        (peer.is_held, peer.is_asleep) = (true, true);
    }

    /// Stops delaying a peer's messages, and runs.
    fn wake(&mut self, index: usize) {
        let peer = self.peer(index);
        (peer.is_held, peer.is_asleep) = (false, false);
        self.run();
    }

    fn step_daemon(&mut self, index: usize) -> bool {
        let peer = self.peer(index);
        let Some(message) = peer.to_daemon.pop_front_if(|_| !peer.is_held) else {
            return false;
        };
        let decoded = Frames::new(encode_client(&message)).next_client();
        self.receive(index, decoded.unwrap().unwrap());
        true
    }

    fn step_client(&mut self, index: usize) -> bool {
        let (peer, mut out) = (self.peer(index), Vec::new());
        if peer.is_asleep {
            return false;
        }
        match peer.to_client.pop_front() {
            Some(message) => peer.receive(message),
            None if peer.client.has_idle_work() => {
                peer.events.extend(peer.client.do_idle_work(&mut out));
                peer.to_daemon.extend(out);
            }
            None => return false,
        }
        true
    }

    /// Gives the authority a peer's message, ahead of its queued ones.
    fn receive(&mut self, index: usize, message: ClientMessage) {
        let mut out = self.outputs_of(index, message);
        if self.is_marking {
            self.authority.mark_some(&mut out);
        }
        self.deliver(out);
    }

    /// Like [`Self::receive`], for the deletion of a shard that the peer leads.
    fn receive_deletion(&mut self, index: usize, shard: Shard) {
        let epoch = self.log().lease(shard).unwrap().epoch;
        self.receive(index, ClientMessage::DeleteShard(shard, epoch));
    }

    /// Like [`Self::receive`], but returns the outputs instead of delivering them.
    fn outputs_of(&mut self, index: usize, message: ClientMessage) -> Vec<Output> {
        let secret = Secret(Uuid::from_u128(index as u128));
        let (from, mut out) = ((self.peer(index).connection, secret), Vec::new());
        self.authority.replicate(self.now, from, message, &mut out);
        out
    }

    /// Tells a peer that its entries in a shard were rejected, so that it asks for a snapshot.
    fn refuse(&mut self, index: usize, shard: Shard) {
        let (error, shards) = (ErrorMessage::new(ErrorCode::BadOp, "test"), vec![shard]);
        self.peer(index)
            .receive(ServerMessage::Error { error, shards });
    }

    fn deliver(&mut self, mut outputs: Vec<Output>) {
        for (place, item) in self.authority.take_items() {
            self.disk.put(place, item);
        }
        if !self.is_disk_paused {
            self.disk.write(usize::MAX);
            self.disk.sync();
            let marks = self.disk.marks();
            self.authority.note_journal_progress(marks, &mut outputs);
        }
        for output in outputs {
            match output {
                Output::Send(to, message) => self.transmit(to, &message),
                Output::Publish { except, records } => {
                    let entries = records.iter().map(|it| (it.shard, it.bytes.clone()));
                    self.broadcast(except, &ServerMessage::Entries(entries.collect()));
                }
                Output::Marks { except, marks } => {
                    self.broadcast(except, &ServerMessage::HashMarks(marks));
                }
                Output::Welcome(to, welcome, mut snapshot) => {
                    self.transmit(to, &ServerMessage::Welcome(welcome));
                    while let Some(snapshot) = snapshot.as_mut().filter(|all| all.left() > 0) {
                        let mut piece = Vec::new();
                        snapshot.write(100, &mut piece);
                        self.transmit(to, &ServerMessage::Snapshot(Bytes::from(piece)));
                    }
                }
                other => self.host.push(other),
            }
        }
    }

    fn broadcast(&mut self, except: Option<ConnectionId>, message: &ServerMessage) {
        for to in Vec::from_iter(self.authority.followers().filter(|to| Some(*to) != except)) {
            self.transmit(to, message);
        }
    }

    fn transmit(&mut self, to: ConnectionId, message: &ServerMessage) {
        let decoded = Frames::new(encode_server(message)).next_server().unwrap();
        assert_eq!(decoded.as_ref(), Some(message));
        if let Some(peer) = self.peers.values_mut().find(|peer| peer.connection == to) {
            peer.to_client.extend(decoded);
        }
    }
}

/// The actions of peers.
impl World {
    fn peer(&mut self, index: usize) -> &mut Peer {
        self.peers.get_mut(&index).unwrap()
    }

    fn node(&mut self, index: usize) -> &mut Node {
        self.peer(index).client.node_mut().unwrap()
    }

    /// Queues a message, and runs.
    fn send(&mut self, index: usize, message: ClientMessage) {
        self.peer(index).queue(message);
        self.run();
    }

    /// Queues a peer's new entries, and runs.
    fn flush(&mut self, index: usize) {
        self.peer(index).flush();
        self.run();
    }

    fn request_lease(&mut self, index: usize, shard: Shard, steal: bool) {
        let shards = vec![shard];
        self.send(index, ClientMessage::LeaseRequest { shards, steal });
    }

    fn request_meta(&mut self, index: usize, op: MetaOp) {
        let request = RequestId::new(1);
        self.send(index, ClientMessage::MetaRequest { request, op });
    }

    /// Returns a new proposal, for the test to send.
    fn prepare(&mut self, index: usize, change: Change) -> (ProposalId, ClientMessage) {
        self.peer(index).client.propose(vec![change]).unwrap()
    }

    /// Sends a proposal, and runs.
    fn propose(&mut self, index: usize, changes: impl Into<Vec<Change>>) -> ProposalId {
        let (id, message) = self.peer(index).client.propose(changes.into()).unwrap();
        self.send(index, message);
        id
    }

    /// Proposes, and returns the outcome.
    fn decide(&mut self, index: usize, changes: impl Into<Vec<Change>>) -> Outcome {
        let id = self.propose(index, changes);
        self.outcome(index, id).unwrap()
    }

    /// Sends a proposal under an id that was used before, and returns the new outcome.
    fn resend(&mut self, index: usize, id: ProposalId, change: Change) -> Outcome {
        self.peer(index).events.clear();
        let proposal = proposal(self.id(index), id, vec![change]);
        self.send(index, ClientMessage::Propose(proposal));
        self.outcome(index, id).unwrap()
    }

    /// Creates a file buffer with a window, and runs.
    fn open(&mut self, index: usize, name: &str) -> (BufferId, ViewId) {
        let node = self.node(index);
        let buffer = node.new_buffer(BufferKind::File, name).unwrap();
        let window = windows::new_window(node, buffer, Placement::Active).unwrap();
        self.flush(index);
        (buffer, ViewId::Body(window))
    }

    /// Closes a view's window, and queues the entries.
    fn close(&mut self, index: usize, view: ViewId) {
        windows::close_window(self.node(index), view.window().unwrap()).unwrap();
        self.peer(index).flush();
    }

    /// Undoes one group, and queues the entries.
    fn undo(&mut self, index: usize, view: ViewId) {
        undo::step(self.node(index), view, Direction::Back).unwrap();
        self.peer(index).flush();
    }

    fn delete(&mut self, index: usize, view: ViewId, at: Span) {
        let node = self.node(index);
        let group = node.new_group();
        buffers::replace(node, view, Splice::new(at, ""), Span::at(at.q0), group).unwrap();
    }

    /// Types one group, and queues the entries.
    fn type_text(&mut self, index: usize, view: ViewId, text: &str) {
        let node = self.node(index);
        let group = node.new_group();
        for c in text.chars() {
            buffers::type_text(node, view, &c.to_string(), group).unwrap();
        }
        tags::refresh(node).unwrap();
        self.peer(index).flush();
    }

    fn type_at(&mut self, index: usize, view: ViewId, at: Span, text: &str) {
        buffers::select(self.node(index), view, at).unwrap();
        self.type_text(index, view, text);
    }

    fn type_and_run(&mut self, index: usize, view: ViewId, text: &str) {
        self.type_text(index, view, text);
        self.run();
    }

    /// Types at the start of a buffer, and runs.
    fn prepend(&mut self, index: usize, view: ViewId, text: &str) {
        self.type_at(index, view, Span::at(0), text);
        self.run();
    }
}

/// Observations. Those that name no peer are of the daemon's replica.
impl World {
    fn state(&self) -> &State {
        self.authority.node().state()
    }

    fn log(&self) -> &Log {
        self.authority.node().log()
    }

    fn lease(&self, shard: Shard) -> Lease {
        self.log().lease(shard).unwrap()
    }

    fn buffer(&self, id: BufferId) -> &Buffer {
        self.state().buffer(id).unwrap()
    }

    fn text(&self, buffer: BufferId) -> String {
        text(self.authority.node(), buffer)
    }

    /// Returns a buffer's text in a peer's replica.
    fn text_in(&self, index: usize, buffer: BufferId) -> String {
        text(self.client(index).node().unwrap(), buffer)
    }

    fn text_named(&self, name: &str) -> Option<String> {
        self.state().buffer_named(name).map(|id| self.text(id))
    }

    fn recovered(&self) -> Option<String> {
        self.text_named("/tmp/+Recovered")
    }

    fn client(&self, index: usize) -> &Client {
        &self.peers[&index].client
    }

    fn id(&self, index: usize) -> AttachmentId {
        self.client(index).node().unwrap().attachment()
    }

    fn is_leading(&self, index: usize) -> bool {
        self.client(index).is_leading()
    }

    fn count_events(&self, index: usize, condition: impl Fn(&ClientEvent) -> bool) -> usize {
        self.peers[&index]
            .events
            .iter()
            .filter(|it| condition(it))
            .count()
    }

    fn snapshot_count(&self, index: usize) -> usize {
        self.count_events(index, |event| matches!(event, ClientEvent::Welcome))
    }

    fn outcomes(&self, index: usize, proposal: ProposalId) -> Vec<Outcome> {
        let outcome = |event: &ClientEvent| match event {
            ClientEvent::Decided { id, outcome } if *id == proposal => Some(outcome.clone()),
            _ => None,
        };
        self.peers[&index]
            .events
            .iter()
            .filter_map(outcome)
            .collect()
    }

    /// Returns the outcome of a proposal, which must not have been reported twice.
    #[track_caller]
    fn outcome(&self, index: usize, id: ProposalId) -> Option<Outcome> {
        let mut outcomes = self.outcomes(index, id);
        assert!(outcomes.len() <= 1, "{outcomes:?}");
        outcomes.pop()
    }

    /// Returns the refusal of a proposal that must have been refused, once.
    #[track_caller]
    fn refusal(&self, index: usize, id: ProposalId) -> Refusal {
        self.outcome(index, id).unwrap().unwrap_err()
    }

    #[track_caller]
    fn assert_accepted(&self, index: usize, id: ProposalId) {
        self.outcome(index, id).unwrap().unwrap();
    }

    /// Checks that the daemon's state equals a replay of its log, a recovery from its journal, and
    /// every replica whose messages are not delayed.
    fn check(&self) {
        let (state, log) = (self.state(), self.log());
        if log.shards().all(|it| log.floor(it) == Some(Seq::new(1))) {
            let mut replay = State::new();
            for shard in log.shards() {
                for record in log.after(shard, Seq::default()) {
                    if shard == Shard::Meta || replay.applied(shard).is_some() {
                        replay.apply(shard, &record.entry).unwrap();
                    }
                }
            }
            assert_eq!(replay.hash(), state.hash(), "replay equals live");
        }
        if !self.is_disk_paused {
            let journal = self.disk.kept().unwrap();
            let restarted = Authority::recover(journal, incarnation(99), self.now).unwrap();
            for shard in log.shards().filter(|shard| *shard != Shard::Meta) {
                assert_eq!(restarted.node().log().mark(shard), log.mark(shard));
                let hash = restarted.node().state().shard_hash(shard);
                assert_eq!(hash, state.shard_hash(shard), "{shard}");
            }
        }
        if self.is_marking {
            let mut events = self.peers.values().flat_map(|peer| &peer.events);
            assert!(!events.any(|it| matches!(it, ClientEvent::Diverged(_))));
            assert!(!self.host.iter().any(|it| matches!(it, Output::Diverged(_))));
        }
        let current = self
            .peers
            .values()
            .filter(|it| !it.is_asleep && !it.is_held);
        for node in current.filter_map(|peer| peer.client.node()) {
            assert_eq!(node.log().marks(), log.marks());
            assert_eq!(node.state().hash(), state.hash());
        }
    }

    /// Like [`Self::check`], and also checks a buffer's text.
    #[track_caller]
    fn check_text(&self, buffer: BufferId, expected: &str) {
        assert_eq!(self.text(buffer), expected);
        self.check();
    }
}
