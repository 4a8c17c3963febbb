//! The model as a user meets it: a text before, what the hands do, a text after. One authority,
//! any number of UIs, a disk in memory; no terminal.

mod accidents;
mod blocks;
mod browser;
mod causes;
mod clipboard;
mod closing;
mod coding;
mod commands;
mod company;
mod comparing;
mod consent;
mod decorations;
mod drafts;
mod dragging;
mod each;
mod editing;
mod failures;
mod feed;
mod fields;
mod files;
mod frontend;
mod habits;
mod help;
mod keymaps;
mod languages;
mod leading;
mod lessons;
mod line_endings;
mod login;
mod macros;
mod media;
mod menu;
mod mouse;
mod notices;
mod offline;
mod offline_saves;
mod overlays;
mod panels;
mod panes;
mod parts;
mod patterns;
mod pending;
mod pipes;
mod presence;
mod private;
mod projects;
mod random;
mod reading;
mod reapply;
mod reflow;
mod reloads;
mod rows;
mod saving;
mod screens;
mod script;
mod scrolling;
mod search;
mod sharing;
mod sides;
mod slow;
mod snippets;
mod starting;
mod tables;
mod terminals;
mod themes;
mod timing;
mod tool_keys;
mod trust;
mod undo;
mod vim;
mod windows;

use apex_replica::protocol::shell::{self, Mention};
use apex_replica::replica::buffers;
use apex_replica::replica::terminals::new_term;
use apex_replica::replica::windows::tags;
use apex_replica::replica::windows::{init_session, new_window};
use std::collections::{BTreeMap, VecDeque};

use apex_commands::exec::{Engine, Invocation, Kind};
use apex_replica::ids::{
    BufferId, ConnectionId, Incarnation, ProcessId, SERVER, Secret, SessionId, Shard, ViewId,
    WindowId,
};
use apex_replica::model::card::ToolCard;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::entry::{ApplyLimits, BufferOp, MetaOp, Saved};
use apex_replica::model::format::{EOL, Eol, EolCounts};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::TOOL_CARD;
use apex_replica::protocol::request::{
    DaemonRequest, FileRequest, ProcessRequest, Request, Save, TerminalRequest,
};
use apex_replica::protocol::{
    Answer, ErrorCode, ErrorMessage, Pipe, PipeOutput, SessionName, Takeover,
};
use apex_replica::replica::authority::{Asker, Authority, Genesis, Output};
use apex_replica::replica::client::ui_hello;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::intent::Intent;
use super::windows::home;
use super::*;
use crate::input::key::Key;
use crate::input::{Button, Edit, Mouse, MouseKind, MouseReport};
use crate::remote::LoginEffect;
use crate::{Model, view};

impl App {
    fn route(&mut self, intent: Option<Intent>) {
        self.router.route_late(&mut self.ws, intent);
    }

    fn run(&mut self, view: ViewId, command: &str) {
        self.route(Some(Intent::command(view, command)));
    }

    /// Paints the screen from scratch.
    pub(crate) fn grid(&self) -> Grid {
        let mut grid = self.paint(self.status(), false).grid;
        self.router.paint_over(&self.ws, &mut grid);
        Rc::unwrap_or_clone(grid)
    }

    /// Returns an error that the user has not seen, or says that the user has aborted.
    pub(crate) fn complaint(&self) -> Option<String> {
        let error = self.ws.unseen_error().cloned();
        error.or_else(|| awaited::failure(&self.ws))
    }

    fn open(&mut self, directory: &str, name: &str) {
        self.route(Some(Intent::Run(Invocation::Open {
            path: format!("{directory}{name}"),
            address: String::new(),
            placement: None,
            is_private: false,
        })));
    }

    fn is_displaced(&self, view: ViewId) -> bool {
        !self.ws.leads_text(view)
            && !self.ws.session.is_watcher
            && apex_replica::replica::pending::can_propose(
                self.client(),
                self.ws.text(view).unwrap().0,
            )
    }
}

/// A front end in memory.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Ui {
    model: Model,
    /// What the model has sent and the daemon has not received.
    to_daemon: Vec<ClientMessage>,
    requests: Vec<(RequestId, Request)>,
    /// The buffers in its reports of activity that the daemon has not received.
    activities: Vec<Option<BufferId>>,
    /// Whether [`World::run`] neither delivers nor takes its messages.
    is_frozen: bool,
    jobs: Vec<exec::Job>,
    spool: Vec<u8>,
    media: Vec<Media>,
    /// The items of the last context menu.
    menu: Vec<crate::browser::parts::Button>,
    logins: Vec<LoginEffect>,
    connection: ConnectionId,
    from_daemon: VecDeque<ServerMessage>,
    /// Whether its connection was told what entries go on from.
    is_told: bool,
    pub(super) left: Option<String>,
    /// Why it gave a connection up.
    pub(super) hung_up: Option<ErrorMessage>,
    /// Whether what an earlier screen left behind may be forgotten.
    pub(super) is_recovered: bool,
    pub(super) copied: String,
    /// What the desktop was told is selected.
    pub(super) offered: String,
    /// How often the desktop was asked for its clipboard.
    pub(super) asked_count: u32,
    title: Option<String>,
    tracks_motion: bool,
    /// The daemon's side of a remote UI's link.
    link: feed::Link,
}

pub(super) struct World {
    pub(super) authority: Authority,
    pub(super) uis: Vec<Ui>,
    now: Millis,
    pub(super) disk: BTreeMap<String, String>,
    pub(super) ran: Vec<(String, String)>,
    /// What was kept for whoever looks for a fault.
    pub(super) kept: Vec<(String, Vec<u8>)>,
    /// Whether files are read in two halves, the second by [`World::read_on`].
    pub(super) is_slow: bool,
    reading: Vec<(BufferId, String)>,
    /// What the shell was given: the command and its input.
    pub(super) piped: Vec<(String, String)>,
    /// Commands named `slow` that have not printed what they read.
    slow: Vec<(Asker, String)>,
    /// The requests that only a real daemon can serve.
    unserved: Vec<Request>,
    /// The messages for connections other than the UIs'.
    to_tools: Vec<ServerMessage>,
}

impl World {
    /// A session with one UI of that size that leads, and a directory window.
    pub(super) fn new(width: u16, height: u16) -> Self {
        let genesis = Genesis {
            session: SessionId(uuid::Uuid::from_u128(1)),
            incarnation: Incarnation(uuid::Uuid::from_u128(2)),
            label: "main".into(),
            limits: ApplyLimits::default(),
        };
        let mut authority = Authority::new(genesis);
        init_session(authority.node_mut(), "/t/", "a.txt\nsub/\n").unwrap();
        authority.settle(Millis::new(0), &mut Vec::new());
        let (uis, disk, ran) = (Vec::new(), BTreeMap::new(), Vec::new());
        let mut world = Self {
            authority,
            uis,
            now: Millis::new(1000),
            disk,
            ran,
            kept: Vec::new(),
            is_slow: false,
            reading: Vec::new(),
            piped: Vec::new(),
            slow: Vec::new(),
            unserved: Vec::new(),
            to_tools: Vec::new(),
        };
        world.join(width, height, Takeover::Transfer);
        world
    }

    /// Attaches another UI.
    pub(super) fn join(&mut self, width: u16, height: u16, takeover: Takeover) {
        self.enter(width, height, takeover);
        self.run();
    }

    /// Has another UI say hello, and nobody hear more.
    fn enter(&mut self, width: u16, height: u16, takeover: Takeover) {
        self.add_ui(Size { width, height }, takeover);
    }

    fn add_ui(&mut self, size: Size, takeover: Takeover) {
        self.add_ui_with(Opening::default(), size, takeover);
    }

    fn add_ui_with(&mut self, opening: Opening, size: Size, takeover: Takeover) {
        let name = format!("ui{}", self.uis.len() + 1);
        let hello = ui_hello(SessionName::Label("main".into()), name, takeover);
        let connection = ConnectionId::new(self.uis.len() as u64 + 1);
        let seed = connection.raw() << 32;
        let mut model = Model::new(hello, opening, size, seed);
        model.app.router.commands.has_workers = false;
        let (from_daemon, copied) = (VecDeque::new(), String::new());
        self.uis.push(Ui {
            model,
            to_daemon: Vec::new(),
            requests: Vec::new(),
            activities: Vec::new(),
            is_frozen: false,
            jobs: Vec::new(),
            spool: Vec::new(),
            media: Vec::new(),
            menu: Vec::new(),
            logins: Vec::new(),
            connection,
            from_daemon,
            is_told: false,
            left: None,
            hung_up: None,
            is_recovered: false,
            copied,
            offered: String::new(),
            asked_count: 0,
            title: None,
            tracks_motion: false,
            link: feed::Link::default(),
        });
        let ui = self.uis.len() - 1;
        let hello = self.hello(ui);
        self.tell_daemon(ui, hello);
    }

    fn tell_daemon(&mut self, ui: usize, message: ClientMessage) {
        let connection = self.uis[ui].connection;
        self.receive(connection, message);
    }

    /// Handles a message as a session does.
    fn receive(&mut self, connection: ConnectionId, message: ClientMessage) {
        match message {
            ClientMessage::Request(id, request) => self.admit(connection, id, request),
            message => {
                let secret = Secret(uuid::Uuid::from_u128(connection.raw().into()));
                let mut out = Vec::new();
                self.authority
                    .replicate(self.now, (connection, secret), message, &mut out);
                self.deliver(out);
            }
        }
    }

    fn admit(&mut self, connection: ConnectionId, id: RequestId, request: Request) {
        let Some(attachment) = self.authority.attachment_of(connection) else {
            return;
        };
        let asker = Asker {
            connection: Some(connection),
            attachment,
            request: id,
        };
        match self.authority.check_request(attachment, &request) {
            Ok(()) => self.host(asker, request),
            Err(error) => self.answer(asker, Err(error)),
        }
    }

    fn deliver(&mut self, outputs: Vec<Output>) {
        for output in outputs {
            match output {
                Output::Send(to, message) => self.send(to, message),
                Output::Publish { except, records } => {
                    for to in self.authority.followers().collect::<Vec<_>>() {
                        if Some(to) != except {
                            self.send_entries(to, &records);
                        }
                    }
                }
                Output::Welcome(to, mut welcome, mut snapshot) => {
                    self.reduce(to, &mut welcome, snapshot.as_mut());
                    self.send(to, ServerMessage::Welcome(welcome));
                    for piece in snapshot.into_iter().flatten() {
                        self.send(to, ServerMessage::Snapshot(piece));
                    }
                }
                Output::File(request) => self.host(Asker::SERVER, Request::File(request)),
                Output::Marks { except, marks } => {
                    for to in self.authority.followers().collect::<Vec<_>>() {
                        if Some(to) != except {
                            self.send(to, ServerMessage::HashMarks(marks.clone()));
                        }
                    }
                }
                Output::Diverged(divergence) => panic!("a leader went wrong: {divergence:?}"),
                Output::Decided(..) | Output::Close(_) => {}
            }
        }
    }

    fn send(&mut self, to: ConnectionId, message: ServerMessage) {
        if let Some(ui) = self.uis.iter_mut().find(|ui| ui.connection == to) {
            let is_first = matches!(
                message,
                ServerMessage::Welcome(_) | ServerMessage::Resumed(_)
            );
            ui.is_told |= is_first;
            let is_early = matches!(
                message,
                ServerMessage::Entries(_) | ServerMessage::HashMarks(_)
            );
            if is_early && !ui.is_told {
                return;
            }
            ui.link.note(&message);
            ui.from_daemon.push_back(message);
        } else {
            self.to_tools.push(message);
        }
    }

    /// Does what the daemon's host would do, on the disk in memory.
    fn host(&mut self, asker: Asker, request: Request) {
        let answer = match request {
            Request::Process(ProcessRequest::Pipe(pipe)) => return self.host_pipe(asker, &pipe),
            Request::File(FileRequest::Read { directory, path }) => {
                let path = exec::path::join(&directory, &path);
                let listing = self.disk.get(&format!("{path}/"));
                match self.disk.get(&path).or(listing).cloned() {
                    None => Err(ErrorMessage::new(
                        ErrorCode::NotFound,
                        format!("no file {path}"),
                    )),
                    Some(text) => {
                        self.reply(asker, Answer::Text(text));
                        Ok(Answer::Done)
                    }
                }
            }
            Request::File(FileRequest::Save(Save {
                buffer,
                part: Some(at),
                path: Some(path),
                ..
            })) => {
                let state = self.authority.node().state();
                let part = state.buffer(buffer).unwrap().text().slice(at);
                self.disk.insert(path, part);
                Ok(Answer::Done)
            }
            Request::File(FileRequest::Open { path, .. }) if path == "/forbidden" => {
                Err(ErrorMessage::new(ErrorCode::Denied, "permission denied"))
            }
            Request::File(FileRequest::Open { directory, path }) => {
                Ok(self.host_open(&exec::path::join(&directory, &path)))
            }
            Request::File(FileRequest::Save(save)) => self.host_put(save),
            Request::Process(ProcessRequest::Run(run)) => {
                if !run.input.is_empty() {
                    self.piped.push((run.command.clone(), run.input));
                }
                self.ran.push((run.directory, run.command));
                Ok(Answer::Done)
            }
            Request::Terminal(TerminalRequest::Open(run, size))
                if run.directory.starts_with("/shells/") =>
            {
                let node = self.authority.node_mut();
                let (term, _) = new_term(node, size, "/bin/sh".into(), run.directory).unwrap();
                Ok(Answer::Opened {
                    buffer: term.text(),
                    is_new: false,
                })
            }
            Request::Daemon(DaemonRequest::ExistingFiles(mut names)) => {
                names.retain(|name| self.disk.contains_key(name));
                Ok(Answer::Lines(names))
            }
            Request::Daemon(DaemonRequest::RequireTrust(_)) => {
                Err(ErrorMessage::new(ErrorCode::Denied, "not trusted"))
            }
            Request::File(FileRequest::Locate(directory, mentions)) => {
                Ok(Answer::Lines(self.host_locate(&directory, &mentions)))
            }
            other => {
                let message = format!("no host: {other:?}");
                self.unserved.push(other);
                Err(ErrorMessage::new(ErrorCode::System, message))
            }
        };
        let mut out = Vec::new();
        self.authority.settle(self.now, &mut out);
        self.deliver(out);
        self.answer(asker, answer);
    }

    /// Returns the index of the first mention that names a file in `directory`, and its path.
    fn host_locate(&self, directory: &str, mentions: &[(Mention, shell::Origin)]) -> Vec<String> {
        let exists = |path: &String| {
            self.disk.contains_key(path) || self.disk.contains_key(&format!("{path}/"))
        };
        let mut found = mentions
            .iter()
            .enumerate()
            .filter_map(|(index, (mention, _))| {
                let mut paths = mention
                    .names
                    .iter()
                    .map(|it| exec::path::join(directory, it));
                Some(vec![index.to_string(), paths.find(exists)?])
            });
        found.next().unwrap_or_default()
    }

    fn reply(&mut self, asker: Asker, answer: Answer) {
        self.answer(asker, Ok(answer));
    }

    fn answer(&mut self, asker: Asker, answer: Result<Answer, ErrorMessage>) {
        let Some(connection) = asker.connection else {
            return;
        };
        let mut out = Vec::new();
        self.authority
            .reply(connection, asker.request, answer, &mut out);
        self.deliver(out);
    }

    /// Executes `Edit` with a script in the text that has the keyboard.
    pub(super) fn edit(&mut self, ui: usize, script: &str) {
        let app = &mut self.uis[ui].app;
        let view = app.ws.focus.unwrap();
        app.run(view, &format!("Edit {script}"));
        app.update(self.now, Event::Due);
        self.check_frame(ui);
        self.run();
    }

    fn host_open(&mut self, path: &str) -> Answer {
        if let Some(buffer) = self.authority.node().state().buffer_named(path) {
            return Answer::Opened {
                buffer,
                is_new: false,
            };
        }
        let name = format!("{}/", path.trim_end_matches('/'));
        if let Some(listing) = self.disk.get(&name).cloned() {
            let node = self.authority.node_mut();
            let buffer = node.new_buffer(BufferKind::Directory, &name).unwrap();
            let load = BufferOp::Load { text: listing };
            node.append_buffer(buffer, load).unwrap();
            self.authority.grant_to_leading_ui(Shard::Buffer(buffer));
            return Answer::Opened {
                buffer,
                is_new: false,
            };
        }
        let text = self.disk.get(path).cloned();
        let node = self.authority.node_mut();
        let buffer = node.new_buffer(BufferKind::File, path).unwrap();
        let (first, rest) = match &text {
            Some(text) if self.is_slow => text.split_at(text.len() / 2),
            Some(text) => (text.as_str(), ""),
            None => ("", ""),
        };
        let ending = EolCounts::of(&first.into()).majority();
        if let Some(setting) = ending.and_then(Eol::setting) {
            buffers::set_buffer(node, buffer, EOL, Some(setting)).unwrap();
        }
        let load = |text: &str| BufferOp::Load { text: text.into() };
        if !first.is_empty() {
            node.append_buffer(buffer, load(first)).unwrap();
        }
        if rest.is_empty() {
            self.authority.grant_to_leading_ui(Shard::Buffer(buffer));
        } else {
            self.authority.begin_load(Shard::Buffer(buffer));
            self.reading.push((buffer, rest.into()));
        }
        Answer::Opened {
            buffer,
            is_new: text.is_none(),
        }
    }

    fn host_put(&mut self, save: Save) -> Result<Answer, ErrorMessage> {
        let Save {
            buffer,
            version,
            path,
            is_forced,
            cause,
            ..
        } = save;
        let state = self.authority.node().state();
        let target = state.buffer(buffer).unwrap();
        if target.version() < version {
            let words = "not written: the latest edits did not reach the daemon";
            return Err(ErrorMessage::new(ErrorCode::Retry, words));
        }
        assert_eq!(target.version(), version);
        let own = target.name().to_owned();
        let (text, content) = (target.text().to_string(), target.content());
        let file = path.clone().unwrap_or_else(|| own.clone());
        let is_changed = self
            .disk
            .get(&file)
            .is_some_and(|on_disk| on_disk.starts_with("other"));
        if is_changed && !is_forced {
            let words = format!("{file} changed on disk since it was read; choose `Get` or `Put!`");
            return Err(ErrorMessage::new(ErrorCode::ChangedOnDisk, words));
        }
        let mut digest = [0; 32];
        digest[..4].copy_from_slice(&crc32fast::hash(text.as_bytes()).to_le_bytes());
        self.disk.insert(file.clone(), text);
        if path.is_none() {
            let saved = Saved {
                version,
                content,
                digest,
                path: file,
                cause,
            };
            let mut out = Vec::new();
            let changes = vec![Change::Saved { buffer, saved }];
            self.authority
                .propose_as_server(self.now, changes, &mut out);
            self.deliver(out);
        }
        Ok(Answer::Done)
    }

    /// Reads the second halves of the files that were opened slowly.
    pub(super) fn read_on(&mut self) {
        for (buffer, text) in std::mem::take(&mut self.reading) {
            let node = self.authority.node_mut();
            node.append_buffer(buffer, BufferOp::Load { text }).unwrap();
            self.authority.end_load(Shard::Buffer(buffer));
        }
        let mut out = Vec::new();
        self.authority.settle(self.now, &mut out);
        self.deliver(out);
        self.run();
    }

    /// Tells the user something, as a tool or the daemon does.
    pub(super) fn notify(&mut self, level: u8, text: &str) {
        let notice = self.authority.node_mut().new_notice();
        let (owner, text) = (SERVER, text.into());
        let op = MetaOp::Notify {
            notice,
            owner,
            level,
            text,
        };
        self.authority.node_mut().append_meta(op).unwrap();
        self.pass(1);
    }

    /// Proposes changes as a command of the user does, which has a window shown, say.
    pub(super) fn propose(&mut self, changes: Vec<Change>) {
        self.pass(0);
        let mut out = Vec::new();
        self.authority
            .propose_as_server(self.now, changes, &mut out);
        self.deliver(out);
        self.run();
    }

    /// Delivers everything until all is quiet.
    pub(super) fn run(&mut self) {
        loop {
            let mut is_quiet = true;
            for ui in 0..self.uis.len() {
                if self.uis[ui].is_frozen {
                    continue;
                }
                while let Some(message) = self.uis[ui].from_daemon.pop_front() {
                    is_quiet = false;
                    self.update(ui, Event::Message(message));
                }
                while self.uis[ui].left.is_none() && self.uis[ui].app.can_rest() {
                    self.update(ui, Event::Rest);
                }
                for message in self.sent(ui) {
                    is_quiet = false;
                    self.tell_daemon(ui, message);
                }
                is_quiet &= !self.report_activities(ui);
                is_quiet &= !self.serve_comparison(ui);
                is_quiet &= !self.advance_feed(ui);
            }
            if let Some((place, _)) = self.authority.take_items().pop() {
                self.sync_journal_to(place);
            } else if is_quiet {
                return;
            }
        }
    }

    /// A frame made of the last one equals one made anew.
    fn check_frame(&mut self, ui: usize) {
        let app = &mut self.uis[ui].app;
        let (frame, whole) = (app.frame(), app.grid());
        assert_eq!(frame.cursor, whole.cursor);
        for y in 0..whole.size.height {
            for (a, b) in frame.row(y).iter().zip(whole.row(y)) {
                assert!(frame.looks_like(*a, &whole, *b), "{}", whole.to_text());
            }
        }
    }

    /// Lets time pass in the daemon.
    pub(super) fn pass(&mut self, ms: u64) {
        self.now = self.now.after(ms);
        for ui in 0..self.uis.len() {
            let due = self.uis[ui].app.deadline();
            if due.is_some_and(|due| due <= self.now) {
                self.update(ui, Event::Due);
            }
        }
        let mut out = Vec::new();
        self.authority.tick(self.now, &mut out);
        self.deliver(out);
        self.run();
    }

    /// Opens a window of the first UI on a text with its cursor or selection: `|` or `«»`.
    pub(super) fn open(&mut self, name: &str, source: &str) -> WindowId {
        let app = &mut self.uis[0].app;
        let node = app.ws.node_mut();
        let buffer = node.new_buffer(BufferKind::File, name).unwrap();
        let (text, dot) = marked(source);
        let group = node.new_group();
        let window = new_window(node, buffer, Placement::Active).unwrap();
        let view = ViewId::Body(window);
        if !text.is_empty() {
            let splice = Splice::new(Span::at(0), text);
            buffers::replace(node, view, splice, dot, group).unwrap();
        }
        app.ws.set_focus(view);
        app.settle();
        self.run();
        window
    }

    /// Returns a view's text with its cursor or selection.
    pub(super) fn shown(&self, ui: usize, view: ViewId) -> String {
        let (_, buffer, shown) = self.uis[ui].app.ws.text(view).unwrap();
        let mut chars: Vec<char> = buffer.text().to_string().chars().collect();
        let at = |q: u64| usize::try_from(q).unwrap();
        if shown.dot.is_empty() {
            chars.insert(at(shown.dot.q0), '|');
        } else {
            chars.insert(at(shown.dot.q1), '»');
            chars.insert(at(shown.dot.q0), '«');
        }
        chars.into_iter().collect()
    }

    /// Returns a window's tag.
    pub(super) fn tag(&self, window: WindowId) -> String {
        tags::text(self.uis[0].app.ws.node(), window).unwrap()
    }

    pub(super) fn status(&self, ui: usize) -> String {
        self.uis[ui].app.status().text
    }

    /// Returns the text of the buffer of a name, in the daemon.
    pub(super) fn text_of(&self, name: &str) -> Option<String> {
        let state = self.authority.node().state();
        state
            .buffer_named(name)
            .map(|id| state.buffer(id).unwrap().text().to_string())
    }

    /// Does what a script says, an action a line: `type TEXT`, `key NAME`, `paste TEXT`,
    /// `b1 TEXT`, `b2 FROM .. TO`, `press2 TEXT`, `drag TEXT`, `release2 TEXT`, `wheel ROWS TEXT`,
    /// `wait MS`. A TEXT of a mouse action is found on the screen, from the bottom up.
    pub(super) fn act(&mut self, ui: usize, script: &str) {
        for line in script
            .lines()
            .map(str::trim_start)
            .filter(|line| !line.is_empty())
        {
            let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
            let rest = rest.replace("\\n", "\n").replace("\\t", "\t");
            match verb {
                "type" => rest.chars().for_each(|c| self.input(ui, Input::typed(c))),
                "key" => {
                    let key = Key::parse(&rest).unwrap();
                    self.input(ui, key.into());
                }
                "paste" => self.input(ui, Input::Edit(Edit::Insert(rest))),
                "leave" => self.event(ui, Event::Foreground(false)),
                "return" => self.event(ui, Event::Foreground(true)),
                "wait" => self.pass(rest.parse().unwrap()),
                "wheel" => {
                    let (rows, text) = rest.split_once(' ').unwrap();
                    self.mouse(ui, MouseKind::Wheel(rows.parse().unwrap()), text);
                }
                "drag" => self.mouse(ui, MouseKind::Drag, &rest),
                _ => self.button(ui, verb, &rest),
            }
        }
    }

    fn button(&mut self, ui: usize, verb: &str, rest: &str) {
        let (what, number) = verb.split_at(verb.len() - 1);
        let button = match number {
            "1" => Button::First,
            "2" => Button::Second,
            "3" => Button::Third,
            _ => panic!("no action {verb}"),
        };
        match what {
            "press" => self.mouse(ui, MouseKind::Down(button), rest),
            "release" => self.mouse(ui, MouseKind::Up(button), rest),
            "b" => {
                let (from, to) = rest.split_once(" .. ").unwrap_or((rest, rest));
                self.mouse(ui, MouseKind::Down(button), from);
                if to != from {
                    self.mouse(ui, MouseKind::Drag, to);
                }
                self.mouse(ui, MouseKind::Up(button), to);
            }
            _ => panic!("no action {verb}"),
        }
    }

    fn input(&mut self, ui: usize, input: Input) {
        self.event(ui, Event::Input(input));
    }

    fn event(&mut self, ui: usize, event: Event) {
        if matches!(event, Event::Input(Input::Mouse(_)) | Event::Mouse(..)) {
            // A click is aimed at the last frame.
            self.check_frame(ui);
        }
        self.update(ui, event);
        self.check_frame(ui);
        self.run();
    }

    /// Uses the mouse at the cell where a text begins on the screen, or at `@X,Y`.
    fn mouse(&mut self, ui: usize, kind: MouseKind, place: &str) {
        let (x, y) = match place
            .strip_prefix('@')
            .and_then(|place| place.split_once(','))
        {
            Some((x, y)) => (x.parse().unwrap(), y.parse().unwrap()),
            None => {
                self.point_at_tag_with(ui, place);
                self.find(ui, place)
            }
        };
        self.input(
            ui,
            Input::Mouse(Mouse {
                x,
                y,
                kind,
                is_marked: false,
                is_shifted: false,
            }),
        );
    }

    /// Moves the pointer over the tags until one shows a text, unless the screen has it already.
    fn point_at_tag_with(&mut self, ui: usize, text: &str) {
        let windows = self.uis[ui].app.ws.geometry.visible.windows();
        for tag in Vec::from_iter(windows.map(|window| window.tag)) {
            if !self.uis[ui].app.grid().to_text().contains(text) {
                let (x, y) = (tag.x, tag.y);
                self.event(
                    ui,
                    Event::Mouse(
                        MouseReport {
                            x,
                            y,
                            ..MouseReport::default()
                        },
                        None,
                    ),
                );
            }
        }
    }

    /// Takes a step of the open question, counted from 1, once it can be answered.
    fn choose(&mut self, step: usize) {
        self.pass(400);
        self.keys(&format!("{}Enter", "Down ".repeat(step)));
    }

    fn find(&self, ui: usize, text: &str) -> (u16, u16) {
        let grid = self.uis[ui].app.grid();
        for y in (0..grid.size.height).rev() {
            let first = |cell: &view::grid::Cell| match grid.content(*cell) {
                view::grid::Content::Char(c) => c,
                view::grid::Content::Cluster(cluster) => cluster.chars().next().unwrap(),
                view::grid::Content::Half => '\0',
            };
            let row: Vec<char> = grid.row(y).iter().map(first).collect();
            let wanted: Vec<char> = text.chars().collect();
            if let Some(x) = row
                .windows(wanted.len())
                .position(|window| window == wanted)
            {
                return (u16::try_from(x).unwrap(), y);
            }
        }
        panic!("{text:?} is not on the screen:\n{}", grid.to_text());
    }

    /// Every replica equals the daemon's.
    pub(super) fn check_hashes(&self) {
        for ui in &self.uis {
            let state = ui.app.ws.node().state();
            assert_eq!(state.hash(), self.authority.node().state().hash());
        }
    }
}

fn key(name: &str) -> Input {
    Key::parse(name).unwrap().into()
}

fn marked(source: &str) -> (String, Span) {
    let mut text = String::new();
    let mut dot = Span::at(0);
    let mut q = 0;
    for c in source.chars() {
        match c {
            '|' => dot = Span::at(q),
            '«' => dot.q0 = q,
            '»' => dot.q1 = q,
            c => {
                text.push(c);
                q += 1;
            }
        }
    }
    (text, dot)
}

impl World {
    /// Returns a session whose windows are all tiled.
    fn in_columns(width: u16, height: u16) -> Self {
        let mut world = Self::new(width, height);
        world.set("layout", "columns");
        world
    }

    fn use_acme_preset(&mut self) {
        self.set("preset", "acme");
    }

    /// Changes a tool's card, as the daemon would.
    fn describe<'a>(&mut self, tool: &str, change: impl FnOnce(&mut ToolCard<'a>)) {
        let record = TOOL_CARD.at(tool);
        let settings = Box::leak(Box::new(
            self.authority.node().state().meta().settings.clone(),
        ));
        let mut card = record.get(settings).unwrap_or_default();
        change(&mut card);
        let op = record.set(card).into();
        self.authority.node_mut().append_meta(op).unwrap();
        self.pass(0);
    }

    fn declare_commands(&mut self, tool: &str, table: &str) {
        let declarations = apex_config::commands::parse(&table.parse().unwrap()).unwrap();
        self.describe(tool, |card| card.declarations = declarations);
    }

    fn set(&mut self, key: &str, value: &str) {
        let (key, value) = (key.into(), Some(value.into()));
        let op = MetaOp::Setting { key, value };
        self.authority.node_mut().append_meta(op).unwrap();
        self.pass(1);
    }
}

/// Opens a window of 80x24 on a text, does what the script says, and compares the body.
pub(super) fn check(before: &str, script: &str, after: &str) {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", before);
    world.act(0, script);
    assert_eq!(
        world.shown(0, ViewId::Body(window)),
        after,
        "{before:?}, {script}"
    );
    world.check_hashes();
}
