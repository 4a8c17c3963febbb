//! The tool host whole, with the components that `cargo xtask plugins` builds, against a session
//! that is scripted: what tools are told, what they propose, and what becomes of bad ones.

#[path = "../../../../tests/src/harness/products.rs"]
mod products;

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use apex_daemon::channels::reply::Response;
use apex_daemon::channels::session::Input;
use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_host::{
    RESTART_WAIT_MS, SessionOpened, SessionRecords, SessionSnapshot, ToolConfig, ToolHandle,
    ToolHostMessage,
};
use apex_replica::ids::{
    AttachmentId, ConnectionId, Incarnation, RequestId, Secret, SessionId, Version,
};
use apex_replica::model::entry::SaveCause;
use apex_replica::model::proposal::{Change, Landed, Proposal};
use apex_replica::protocol::{ClientMessage, ServerMessage, ToolInfo, ToolOrder, Welcome};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use tokio::sync::{Semaphore, mpsc, oneshot};

use super::testing::{Script, UNKNOWN_IMPORT};
use crate::ToolHost;
use crate::testing::TempDir;

const SESSION: SessionId = SessionId(uuid::Uuid::nil());
/// The pause between two requests for the list of tools.
const POLL: Duration = Duration::from_millis(5);

/// A tool host, its directories, and one scripted session.
struct Bench {
    dir: TempDir,
    handle: ToolHandle,
    script: Script,
    inputs: mpsc::UnboundedReceiver<Input>,
    subscription: Option<u64>,
    /// Attachments given so far.
    attached: Vec<(ConnectionId, String)>,
    /// Proposals that came and were not taken.
    proposals: Vec<(ConnectionId, Proposal)>,
    detached: Vec<ConnectionId>,
    hash_marks: Vec<Vec<apex_replica::protocol::ShardHash>>,
}

impl Drop for Bench {
    fn drop(&mut self) {
        let (reply, _answer) = oneshot::channel();
        self.handle.send(ToolHostMessage::Shutdown { reply });
    }
}

impl Bench {
    async fn new() -> Self {
        Self::with_restart_wait(RESTART_WAIT_MS).await
    }

    /// Returns one whose tools are started again after this wait.
    async fn with_restart_wait(restart_wait_ms: u64) -> Self {
        let temp = TempDir::new();
        let dir = temp.path();
        fs::create_dir_all(dir.join("plugins")).unwrap();
        let handle = ToolHost::start(ToolConfig {
            plugin_dirs: vec![dir.join("plugins"), dir.join("data/plugins")],
            grants_path: dir.join("config/grants.toml"),
            // Shared by all tests, so that a component is compiled once.
            cache_dir: std::env::temp_dir().join("apex-test-cache"),
            filters_dir: dir.join("filters"),
            starts_dir: dir.join("starting"),
            data_dir: dir.join("data/tool"),
            packages_dir: dir.join("data/packages"),
            restart_wait_ms,
        });
        let mut script = Script::new();
        script.buffer(7, "/src/x.rs", "fn a() {}  \nlast");
        script.window(9, 7);
        script.take();
        let (link, inputs) = SessionLink::detached();
        handle.send(ToolHostMessage::SessionOpened(SessionOpened {
            session: SESSION,
            link,
        }));
        Self {
            dir: temp,
            handle,
            script,
            inputs,
            subscription: None,
            attached: Vec::new(),
            proposals: Vec::new(),
            detached: Vec::new(),
            hash_marks: Vec::new(),
        }
    }

    async fn with_tidy() -> Self {
        let mut bench = Self::new().await;
        bench.install("tidy").await;
        bench
    }

    /// Adds a tool, grants it and waits until it runs.
    async fn install(&mut self, name: &str) {
        self.drop_in(name);
        self.until_state(name, "waiting").await;
        self.grant(name).await;
    }

    fn plugin(&self, file: &str) -> PathBuf {
        self.dir.path().join("plugins").join(file)
    }

    /// Puts a built tool into the plugin directory, manifest first.
    fn drop_in(&self, name: &str) {
        for end in ["toml", "wasm"] {
            fs::copy(built(name, end), self.plugin(&format!("{name}.{end}"))).unwrap();
        }
    }

    /// Sends a snapshot if the tool host has subscribed.
    fn serve(&mut self, wish: Option<u64>) {
        self.subscription = wish;
        if let Some(wish) = self.subscription {
            self.handle.send(ToolHostMessage::Snapshot(SessionSnapshot {
                session: SESSION,
                wish,
                snapshot: self.script.state.clone(),
                marks: self.script.marks(),
            }));
        }
    }

    async fn until_subscription(&mut self, wish: Option<u64>) {
        while self.subscription != wish {
            self.step().await;
        }
    }

    /// Waits until so many attachments have left.
    async fn until_left(&mut self, count: usize) {
        while self.detached.len() < count {
            self.step().await;
        }
        assert_eq!(self.detached.len(), count);
    }

    fn publish(&mut self) {
        let records: Arc<[_]> = self.script.take().into();
        if self.subscription.is_none() {
            return;
        }
        let permit = Arc::new(Semaphore::new(1)).try_acquire_owned().unwrap();
        let records = SessionRecords {
            session: SESSION,
            records,
            permit,
        };
        self.handle.send(ToolHostMessage::Records(records));
    }

    /// The user puts buffer 7.
    fn put(&mut self) {
        self.script.save(7, SaveCause::Put, [0; 32]);
        self.publish();
    }

    fn say(&self, connection: ConnectionId, message: ServerMessage) {
        self.handle.send(ToolHostMessage::FromDaemon {
            session: SESSION,
            connection,
            message,
        });
    }

    /// Plays the session for one message of a tool.
    async fn step(&mut self) {
        let input = self.inputs.recv().await;
        self.take(input.expect("the tool host lives"));
    }

    fn take(&mut self, input: Input) {
        if let Input::Follow(wish) = input {
            self.serve(wish);
        } else if let Input::Messages(connection, messages) = input {
            for message in messages {
                self.hear(connection, message);
            }
        }
    }

    fn hear(&mut self, connection: ConnectionId, message: ClientMessage) {
        match message {
            ClientMessage::Hello(hello) => {
                self.attached.push((connection, hello.name));
                let welcome = Welcome {
                    attachment: AttachmentId::new(connection.raw() + 100),
                    secret: Secret(uuid::Uuid::nil()),
                    incarnation: Incarnation(uuid::Uuid::nil()),
                    session: SESSION,
                    label: "main".to_owned(),
                    counter_floor: 1,
                    marks: Vec::new(),
                    snapshot_len: 0,
                };
                self.say(connection, ServerMessage::Welcome(welcome));
            }
            ClientMessage::Propose(proposal) => self.proposals.push((connection, proposal)),
            ClientMessage::Detach => self.detached.push(connection),
            ClientMessage::HashMark { hashes, .. } => self.hash_marks.push(hashes),
            _ => {}
        }
    }

    async fn log(&self, name: &str) -> Vec<String> {
        let tool = name.to_owned();
        let log = |reply| ToolHostMessage::Log { tool, reply };
        self.handle.ask(log).await.unwrap().unwrap()
    }

    /// Asks a tool for its hashes and checks that they are the session's.
    async fn check_hashes(&mut self) {
        let connection = self.attached.last().unwrap().0;
        self.hash_marks.clear();
        self.say(connection, ServerMessage::HashQuery(RequestId::new(3)));
        while self.hash_marks.is_empty() {
            self.step().await;
        }
        let state = &self.script.state;
        let hashes = &self.hash_marks[0];
        assert_eq!(hashes.len(), state.marks().count());
        for (shard, seq) in state.marks() {
            let hash = hashes.iter().find(|hash| hash.shard == shard).unwrap();
            let expected = (seq, state.shard_hash(shard));
            assert_eq!((hash.seq, hash.state), expected, "{shard}");
        }
    }

    async fn order(&self, kind: fn(String) -> ToolOrder, name: &str) -> Response {
        let order = kind(name.to_owned());
        let message = |reply| ToolHostMessage::Order { order, reply };
        self.handle.ask(message).await.unwrap()
    }

    async fn grant(&mut self, name: &str) {
        self.order(ToolOrder::Grant, name).await.unwrap();
        while !self.attached.iter().any(|(_, attached)| attached == name) {
            self.step().await;
        }
        self.until_state(name, "running").await;
    }

    async fn until_state(&mut self, name: &str, state: &str) -> ToolInfo {
        self.until(name, |tool| tool.state.name() == state).await
    }

    async fn until_note(&mut self, name: &str, part: &str) -> ToolInfo {
        self.until(name, |tool| tool.note.contains(part)).await
    }

    /// Asks for the list until a tool is as it should be; each question is an event of its own.
    async fn until(&mut self, name: &str, is_so: impl Fn(&ToolInfo) -> bool) -> ToolInfo {
        loop {
            let tools = self.handle.list().await;
            if let Some(tool) = tools.into_iter().find(|it| it.name == name && is_so(it)) {
                return tool;
            }
            // What the tools say meanwhile is heard, so that none waits for the session.
            while let Ok(input) = self.inputs.try_recv() {
                self.take(input);
            }
            tokio::time::sleep(POLL).await;
        }
    }

    async fn proposal(&mut self) -> (ConnectionId, Proposal) {
        while self.proposals.is_empty() {
            self.step().await;
        }
        self.proposals.remove(0)
    }
}

fn is_well(tool: &ToolInfo) -> bool {
    tool.state.name() == "running" && tool.note.is_empty()
}

#[track_caller]
fn assert_note(tool: &ToolInfo, part: &str) {
    assert!(tool.note.contains(part), "{}: {}", tool.name, tool.note);
}

/// Returns where a built tool's file is.
fn built(name: &str, end: &str) -> PathBuf {
    let source = products::root().join("plugins").join(name);
    products::tool_file(&format!("{name}.{end}"), &[source])
}

#[tokio::test]
async fn a_tool_waits_for_its_grant_and_then_answers_a_put_by_a_proposal() {
    let mut bench = Bench::new().await;
    bench.drop_in("tidy");
    let tool = bench.until_state("tidy", "waiting").await;
    assert_note(&tool, "shard.propose");
    assert_note(&tool, "apex tool grant tidy");
    assert!(bench.attached.is_empty(), "nothing runs without a grant");
    bench.grant("tidy").await;
    bench.put();
    let (connection, proposal) = bench.proposal().await;
    let [Change::Edit { base, splices, .. }, Change::Put { .. }] = &proposal.changes[..] else {
        panic!("{proposal:?}")
    };
    assert_eq!(*base, bench.script.version(7));
    assert_eq!(splices[0].at, Span::new(9, 11));
    assert_eq!(splices[1], Splice::new(Span::at(16), "\n"));
    let landed = Landed {
        version: Version::new(9),
        ..Landed::default()
    };
    let (id, outcome) = (proposal.id, Ok(vec![landed.clone(), landed]));
    let calls = bench.until("tidy", |tool| tool.entries >= 2).await.calls;
    bench.say(connection, ServerMessage::ProposeResult { id, outcome });
    bench.until("tidy", |tool| tool.calls > calls).await;
    let list = bench.handle.list().await;
    assert_eq!(list[0].attachments[0].1.raw(), connection.raw() + 100);
}

#[tokio::test]
async fn a_tool_reports_the_hash_of_the_tool_hosts_own_replica() {
    let mut bench = Bench::with_tidy().await;
    bench.script.edit(7, Span::at(0), "// é\n");
    bench.publish();
    bench.check_hashes().await;
}

#[tokio::test]
async fn a_trapping_a_looping_and_a_hoarding_tool_leave_their_neighbour_alone() {
    let mut bench = Bench::new().await;
    for name in ["tidy", "trap", "loop", "alloc"] {
        bench.install(name).await;
    }
    bench.put();
    let (_, proposal) = bench.proposal().await;
    assert_eq!(proposal.changes.len(), 2, "tidy works beside them");
    // Each of them waits before its two restarts, in its own time.
    let mut waiting = std::collections::BTreeMap::new();
    while waiting.len() < 3 {
        let tools = bench.handle.list().await;
        let waits = tools
            .into_iter()
            .filter(|tool| tool.state.name() == "restarting");
        waiting.extend(waits.map(|tool| (tool.name, tool.note)));
        tokio::time::sleep(POLL).await;
    }
    for (name, what) in [
        ("trap", "trapped"),
        ("loop", "CPU time"),
        ("alloc", "32 MiB"),
    ] {
        let note = &waiting[name];
        assert!(
            note.contains(what) && note.contains("restarting"),
            "{name}: {note}"
        );
        let is_over =
            |tool: &ToolInfo| tool.state.name() == "running" && tool.note.contains("skipped");
        let tool = bench.until(name, is_over).await;
        assert_eq!(tool.restarts, 2, "{name}: {}", tool.note);
        assert_note(&tool, what);
    }
    assert_eq!(bench.until("tidy", |_| true).await.restarts, 0);
}

#[tokio::test]
async fn a_replaced_file_waits_and_a_broken_one_is_listed_while_the_old_one_runs() {
    let mut bench = Bench::with_tidy().await;
    let good = fs::read(built("tidy", "wasm")).unwrap();
    let path = bench.plugin("tidy.wasm");
    fs::write(&path, b"garbage").unwrap();
    let is_kept =
        |tool: &ToolInfo| tool.state.name() == "running" && tool.note.contains("cannot be loaded");
    let tool = bench.until("tidy", is_kept).await;
    assert_note(&tool, "not a WebAssembly component");
    fs::write(&path, &good[..good.len() / 2]).unwrap();
    bench.until_note("tidy", "does not compile").await;
    fs::write(&path, &good).unwrap();
    bench.until("tidy", is_well).await;
    assert_eq!(bench.attached.len(), 1, "the same bytes start nothing");
    // The same component with an empty custom section behind it: other bytes.
    fs::write(&path, [good.as_slice(), &[0, 2, 1, b'x']].concat()).unwrap();
    let tool = bench.until_note("tidy", "changed since the grant").await;
    assert_eq!(tool.state.name(), "running");
    bench.order(ToolOrder::Grant, "tidy").await.unwrap();
    bench.until("tidy", is_well).await;
    while bench.attached.len() < 2 || bench.detached.is_empty() {
        bench.step().await;
    }
    fs::remove_file(&path).unwrap();
    bench.until_left(2).await;
    assert!(bench.handle.list().await.is_empty());
}

#[tokio::test]
async fn a_revoked_tool_leaves_and_waits() {
    let mut bench = Bench::with_tidy().await;
    bench.order(ToolOrder::Revoke, "tidy").await.unwrap();
    bench.until_left(1).await;
    bench.until_state("tidy", "waiting").await;
    let error = bench.order(ToolOrder::Reload, "tidy").await.unwrap_err();
    assert!(error.message.contains("apex tool grant tidy"), "{error}");
    let error = bench.order(ToolOrder::Grant, "tydi").await.unwrap_err();
    assert!(error.message.contains("there are tidy"), "{error}");
}

#[tokio::test]
async fn a_session_is_followed_only_while_a_tool_is_there() {
    let mut bench = Bench::new().await;
    bench.drop_in("tidy");
    bench.until_state("tidy", "waiting").await;
    assert_eq!(
        bench.subscription, None,
        "no tool, no second copy of the texts"
    );
    bench.grant("tidy").await;
    assert_eq!(bench.subscription, Some(1));
    bench.check_hashes().await;
    bench.order(ToolOrder::Revoke, "tidy").await.unwrap();
    bench.until_subscription(None).await;
    bench.script.edit(7, Span::at(0), "meanwhile\n");
    bench.publish();
    bench.attached.clear();
    bench.grant("tidy").await;
    assert_eq!(bench.subscription, Some(2));
    bench.script.edit(7, Span::at(0), "and on\n");
    bench.publish();
    bench.check_hashes().await;
}

#[tokio::test]
async fn a_replica_that_stands_still_says_what_helps_and_that_helps() {
    let mut bench = Bench::with_tidy().await;
    bench.script.edit(7, Span::at(0), "lost on the way\n");
    bench.script.take();
    bench.script.edit(7, Span::at(0), "and another\n");
    bench.publish();
    let tool = bench.until_state("tidy", "failed").await;
    assert_note(&tool, "out of sync");
    let advice = "run `apex tool reload tidy`";
    assert_note(&tool, advice);
    bench.order(ToolOrder::Reload, "tidy").await.unwrap();
    bench.until_subscription(Some(2)).await;
    bench.until("tidy", is_well).await;
    bench.check_hashes().await;
    bench.put();
    assert_eq!(bench.proposal().await.1.changes.len(), 2, "it works again");
}

#[tokio::test]
async fn a_tool_that_ends_six_times_is_given_up_and_followed_no_more() {
    let mut bench = Bench::with_restart_wait(1).await;
    bench.install("trap").await;
    // It ends twice on each put, whose entry is skipped then.
    for restarts in [2, 4] {
        bench.put();
        let is_back = |tool: &ToolInfo| tool.state.name() == "running" && tool.restarts == restarts;
        bench.until("trap", is_back).await;
    }
    bench.put();
    let tool = bench.until_state("trap", "failed").await;
    assert_eq!(tool.restarts, 5);
    for words in [
        "trapped",
        "disabled after 5 restarts within 60 s",
        "`apex tool reload trap`",
    ] {
        assert_note(&tool, words);
    }
    bench.until_subscription(None).await;
    assert_eq!(bench.attached.len(), 1, "it was attached once");
    bench.until_left(1).await;
    bench.order(ToolOrder::Reload, "trap").await.unwrap();
    bench.until_subscription(Some(2)).await;
    let is_anew = |tool: &ToolInfo| tool.state.name() == "running" && tool.restarts == 0;
    bench.until("trap", is_anew).await;
}

#[tokio::test]
async fn what_is_no_tool_is_listed_with_the_reason_and_looked_at_once() {
    let mut bench = Bench::new().await;
    let good = fs::read(built("trap", "wasm")).unwrap();
    let cases: [(&str, &[u8], &str); 5] = [
        ("empty", b"", "not a WebAssembly component"),
        ("module", b"\0asm\x01\0\0\0", "not a component"),
        ("short", &good[..good.len() / 3], "does not compile"),
        (
            "import",
            UNKNOWN_IMPORT,
            "an import that this apex does not have",
        ),
        (
            "export",
            b"\0asm\x0d\0\x01\0",
            "does not export the required apex:tool/lifecycle",
        ),
    ];
    for (name, bytes, _) in cases {
        fs::copy(built("trap", "toml"), bench.plugin(&format!("{name}.toml"))).unwrap();
        fs::write(bench.plugin(&format!("{name}.wasm")), bytes).unwrap();
    }
    bench.drop_in("tidy");
    for (name, _, why) in cases {
        let tool = bench.until_state(name, "invalid").await;
        assert_note(&tool, why);
        let next = "checked again when the file changes";
        assert_note(&tool, next);
        let error = bench.order(ToolOrder::Grant, name).await;
        let error = error.unwrap_err().to_string();
        assert!(error.contains(why), "{name}: {error}");
    }
    let tool = bench.until("import", |_| true).await;
    assert_note(&tool, "launch");
    bench.until_state("tidy", "waiting").await;
    bench.grant("tidy").await;
    // Each list and each order was a look at the directories.
    for (name, ..) in cases {
        let log = bench.log(name).await;
        let refusals = log.iter().filter(|line| line.contains("cannot load"));
        assert_eq!(refusals.count(), 1, "{name}: {log:?}");
    }
    assert_eq!(bench.attached.len(), 1, "tidy alone runs");
}
