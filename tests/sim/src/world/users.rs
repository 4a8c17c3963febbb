//! What users do at their screens, as the screen program does it.

use apex_core::ids::{BufferId, GroupId, RequestId, Shard, ViewId, WindowId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{AttachmentKind, Body, BufferKind, SaveCause};
use apex_core::protocol::request::{FileRequest, ProcessRequest, Save};
use apex_core::protocol::{Answer, ClientMessage, ErrorCode, ErrorMessage, Run};
use apex_core::replica::buffers;
use apex_core::replica::client::{Client, ClientEvent};
use apex_core::replica::judge;
use apex_core::replica::judge::FollowUp;
use apex_core::replica::node::{Node, NodeError};
use apex_core::replica::undo::Direction;
use apex_core::replica::windows;
use apex_core::replica::windows::Placement;
use apex_core::replica::windows::tags;
use apex_core::text::Span;
use apex_core::text::edit::Splice;

use super::World;
use super::tooling::BOARD;
use super::typing::note_refusals;
use crate::oracle::hold;
use crate::oracle::typed::gone;
use crate::plan::{Kind, Step};
use crate::process::{Process, Request};
use crate::random::Random;

const MODEL: &str = "a key does what it says (8)";

/// Returns the text of a view's buffer, as a plain string.
pub(super) fn text_of(node: &Node, buffer: BufferId) -> String {
    let buffer = node.state().buffer(buffer);
    buffer.map_or_else(String::new, |buffer| buffer.text().to_string())
}

fn dot_of(node: &Node, view: ViewId) -> Span {
    node.view(view).map_or(Span::at(0), |view| view.dot)
}

impl World {
    pub(super) fn user_step(&mut self, step: Step, random: &mut Random) -> bool {
        let Some(id) = self.process_of(step.slot, AttachmentKind::Ui) else {
            return false;
        };
        let mut is_done = false;
        self.with(id, |world, process| {
            let is_there = process.client.node().is_some() && process.frozen_us <= world.now_us;
            if is_there {
                is_done = world.act_and_report(process, step.kind, random);
            }
        });
        is_done
    }

    pub(super) fn act(&mut self, process: &mut Process, kind: Kind, random: &mut Random) -> bool {
        let is_asking = matches!(
            kind,
            Kind::TakeOver
                | Kind::Steal
                | Kind::Open
                | Kind::Run
                | Kind::Put
                | Kind::Get
                | Kind::Pipe
        );
        if is_asking && process.client.is_disconnected() {
            return false;
        }
        match kind {
            Kind::TakeOver | Kind::Steal => return self.take_over(process, kind == Kind::Steal),
            // Whoever does something else has left the tag in which he typed a name.
            _ => self.leave_tag(process),
        }
        match kind {
            Kind::Open | Kind::Run => return self.ask_daemon(process, kind, random),
            Kind::Script => return self.script(process, random),
            Kind::New if process.client.is_leading() => {
                return self.new_window(process, Placement::Active);
            }
            Kind::New => return false,
            Kind::NewColumn
            | Kind::DelColumn
            | Kind::Move
            | Kind::MoveColumn
            | Kind::Resize
            | Kind::Sort => return self.arrange(process, kind, random),
            _ => {}
        }
        let Some((window, buffer)) = choose(process, random) else {
            return false;
        };
        let view = ViewId::Body(window);
        match kind {
            Kind::Type => {
                let count = random.range(1, 9);
                let text = self.oracles.typed.text(process.id, random, count);
                self.type_text(process, (view, buffer), &text)
            }
            Kind::TypeTag => self.type_in_tag(process, window, random),
            Kind::NameTag => self.rename_in_tag(process, (window, buffer), random),
            Kind::Name => self.rename(process, buffer),
            Kind::Scroll => self.scroll(process, (view, buffer), random),
            Kind::Focus => self.focus(process, view),
            Kind::Zerox => self.zerox(process, window, buffer),
            Kind::Close => self.close_windows(process, &[window], |node| {
                windows::close_window(node, window)
            }),
            Kind::Put => self.put_file(process, buffer),
            Kind::Get => self.get_file(process, buffer),
            Kind::Pipe => self.pipe(process, (view, buffer), random),
            _ => self.edit(process, (view, buffer), kind, random),
        }
    }

    /// Opens a file, or runs a command.
    fn ask_daemon(&mut self, process: &mut Process, kind: Kind, random: &mut Random) -> bool {
        let request = process.client.next_request();
        let directory = "/w/".into();
        let (message, asked) = if kind == Kind::Open {
            let path = format!("f{}", random.below(7));
            let message = ClientMessage::request(request, FileRequest::Open { directory, path });
            (message, Request::Open)
        } else {
            let (input, environment) = (String::new(), Vec::new());
            let command = format!("said {}\n", random.below(100));
            let run = Run {
                directory,
                command,
                input,
                environment,
            };
            (
                ClientMessage::request(request, ProcessRequest::Run(run)),
                Request::Plain,
            )
        };
        process.requests.insert(request, asked);
        self.oracles.told.ask(process.id, request);
        self.say(process, vec![message]);
        true
    }

    pub(super) fn take_over(&mut self, process: &mut Process, is_steal: bool) -> bool {
        if process.client.is_leading() {
            return false;
        }
        process.is_watcher = false;
        self.say(process, vec![Client::take_over(is_steal)]);
        true
    }

    /// Makes a window on an empty text.
    pub(super) fn new_window(&mut self, process: &mut Process, placement: Placement) -> bool {
        process.named += 1;
        let name = format!("/w/n{}.{}", process.id, process.named);
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        let made = node.new_buffer(BufferKind::File, &name);
        let made = made.and_then(|buffer| windows::new_window(node, buffer, placement));
        if let Ok(window) = made {
            process.focus = Some(ViewId::Body(window));
        }
        self.flush_soon(process, 400);
        made.is_ok()
    }

    fn zerox(&mut self, process: &mut Process, window: WindowId, buffer: BufferId) -> bool {
        let is_leading = process.client.is_leading();
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        if !is_leading || !node.leads(Shard::Buffer(buffer)) {
            return false;
        }
        let is_done = windows::zerox(node, window).is_ok();
        self.flush_soon(process, 400);
        is_done
    }

    fn put_file(&mut self, process: &mut Process, buffer: BufferId) -> bool {
        let mut out = Vec::new();
        process.client.flush(&mut out);
        self.say(process, out);
        let Some(node) = process.client.node() else {
            return false;
        };
        let found = node
            .state()
            .buffer(buffer)
            .filter(|b| b.kind() == BufferKind::File);
        let (Some(found), true) = (found, node.leads(Shard::Buffer(buffer))) else {
            return false;
        };
        let version = found.version();
        let epoch = node.log().epoch(Shard::Buffer(buffer));
        let request = process.client.next_request();
        let (path, is_forced, cause) = (None, true, SaveCause::Put);
        let message = ClientMessage::request(
            request,
            FileRequest::Save(Save {
                path,
                is_forced,
                ..Save::new(buffer, version, epoch, cause)
            }),
        );
        process.requests.insert(request, Request::Plain);
        self.oracles.told.ask(process.id, request);
        self.say(process, vec![message]);
        true
    }

    fn get_file(&mut self, process: &mut Process, buffer: BufferId) -> bool {
        let request = process.client.next_request();
        process.requests.insert(request, Request::Plain);
        self.oracles.told.ask(process.id, request);
        self.say(
            process,
            vec![ClientMessage::request(request, FileRequest::Reload(buffer))],
        );
        true
    }

    /// Types where this screen leads, key by key, and checks each against a plain list.
    pub(super) fn type_here(
        &mut self,
        process: &mut Process,
        (view, buffer): (ViewId, BufferId),
        text: &str,
    ) {
        let Some(node) = process.client.node_mut() else {
            return;
        };
        for key in text.chars() {
            let dot = dot_of(node, view);
            let is_going_on = process.typing.filter(|(of, group, at)| {
                let latest = node.state().buffer(buffer).and_then(Buffer::undo_group);
                *of == view && dot == Span::at(*at) && latest == Some(*group)
            });
            let group = is_going_on.map_or_else(|| node.new_group(), |(_, group, _)| group);
            let mut model: Vec<char> = text_of(node, buffer).chars().collect();
            let (q0, q1) = (index(dot.q0), index(dot.q1));
            let gone: String = model.splice(q0..q1, [key]).collect();
            self.oracles.typed.remove(&gone);
            let mut utf8 = [0; 4];
            let key_text = key.encode_utf8(&mut utf8);
            let done = buffers::type_text(node, view, key_text, group);
            self.oracles.typed.group(key_text, Some(group));
            let is_same = model.iter().copied().eq(text_of(node, buffer).chars());
            self.oracles.take(hold(done.is_ok() && is_same, MODEL, || {
                format!("{key} in buffer {buffer}: {done:?}, as the model: {is_same}")
            }));
            process.typing = (key != '\n').then(|| (view, group, dot_of(node, view).q1));
        }
        process.focus = Some(view);
        // What another leads is refreshed by him.
        let _ = tags::refresh(node).is_ok();
        self.flush_soon(process, 700);
    }

    fn edit(
        &mut self,
        process: &mut Process,
        (view, buffer): (ViewId, BufferId),
        kind: Kind,
        random: &mut Random,
    ) -> bool {
        let is_idle = process.pending.is_empty();
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        if !is_idle || !node.leads(Shard::Buffer(buffer)) {
            return kind == Kind::Select && self.click(process, view, random);
        }
        process.focus = Some(view);
        process.last_typed.remove(&view);
        if matches!(kind, Kind::Undo | Kind::Redo) {
            let is_undo = kind == Kind::Undo;
            return self.undo(process, view, is_undo);
        }
        let before = text_of(node, buffer);
        let mut model: Vec<char> = before.chars().collect();
        let len = model.len() as u64;
        let dot = dot_of(node, view);
        let at = random.below(len + 1);
        let span = Span::new(at, (at + random.below(6)).min(len));
        let mut pasted = String::new();
        let (done, span) = match kind {
            Kind::Erase => {
                let back = dot.q0.saturating_sub(random.range(1, 4));
                let span = if dot.is_empty() {
                    Span::new(back, dot.q0)
                } else {
                    dot
                };
                let group = node.new_group();
                (delete(node, view, span, group), span)
            }
            Kind::Cut => {
                let group = node.new_group();
                let done = buffers::select(node, view, span);
                (done.and_then(|()| delete(node, view, span, group)), span)
            }
            Kind::Paste => {
                pasted = self.oracles.typed.text(process.id, random, 5);
                let group = node.new_group();
                self.oracles.typed.group(&pasted, Some(group));
                (paste(node, view, &pasted, group), dot)
            }
            _ => (buffers::select(node, view, span), Span::at(0)),
        };
        let gone: String = model
            .splice(index(span.q0)..index(span.q1), pasted.chars())
            .collect();
        self.oracles.typed.remove(&gone);
        let is_same = model.iter().copied().eq(text_of(node, buffer).chars());
        self.oracles.take(hold(done.is_ok() && is_same, MODEL, || {
            format!("{kind} in buffer {buffer}: {done:?}, as the model: {is_same}")
        }));
        process.typing = None;
        let _ = tags::refresh(node).is_ok();
        self.flush_soon(process, 700);
        true
    }

    fn undo(&mut self, process: &mut Process, view: ViewId, is_undo: bool) -> bool {
        let Some(node) = process.client.node() else {
            return false;
        };
        let name_of = |node: &Node, id| node.state().buffer(id).map(|b| b.name().to_owned());
        let buffers = node.state().buffers();
        let before: Vec<(BufferId, String, Option<String>)> = buffers
            .map(|(id, buffer)| (id, buffer.text().to_string(), name_of(node, id)))
            .collect();
        let direction = if is_undo {
            Direction::Back
        } else {
            Direction::Forth
        };
        let mut out = Vec::new();
        let undone = process.client.step(view, direction, &mut out);
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        for (id, old, name) in &before {
            if name_of(node, *id) != *name {
                self.oracles.named.drop_of(process.id, *id);
            }
            let new = text_of(node, *id);
            if *old != new {
                let group = undone.as_ref().ok().and_then(|undone| undone.group);
                let gone = if is_undo {
                    gone(old, &new)
                } else {
                    String::new()
                };
                let found = self.oracles.typed.undo(&gone, group);
                self.oracles.take(found);
                self.oracles.typed.turn(old, &new);
            }
        }
        for id in undone.iter().flat_map(|undone| &undone.elsewhere) {
            // Who leads it decides what goes, and what comes back.
            let text = text_of(node, *id);
            self.oracles.typed.remove(&text);
            self.oracles.typed.put_again(&text);
        }
        let _ = tags::refresh(node).is_ok();
        process.typing = None;
        self.say(process, out);
        self.flush_soon(process, 700);
        undone.is_ok_and(|undone| undone.group.is_some())
    }

    pub(super) fn take_event(&mut self, process: &mut Process, event: ClientEvent) {
        match event {
            ClientEvent::Welcome => {
                process.pending.on_reconnect();
                process.stand_anew();
                self.inherit_spool(process);
                if let Some(node) = process.client.node() {
                    let mut drafted: String = process.pending.unapplied_texts().collect();
                    // A new leader has already appended its draft.
                    drafted.extend(process.client.drafted_texts().map(|(_, text)| text));
                    self.oracles.typed.renew_groups(&drafted, node.attachment());
                }
                if core::mem::take(&mut process.is_back) {
                    self.go_on_as_before(process);
                }
                process.typing = None;
                process.focus = process.client.node().and_then(windows::focus_view);
            }
            ClientEvent::Resumed => {
                process.pending.on_reconnect();
                process.is_back = false;
                self.go_on_as_before(process);
            }
            ClientEvent::Reply { request, answer } => self.take_answer(process, request, answer),
            ClientEvent::Decided { id, outcome } => {
                let Some(author) = process.client.node().map(Node::attachment) else {
                    return;
                };
                let found = self.oracles.told.hear((author, id), &outcome);
                self.oracles.take(found);
                if process.asked.contains_key(&id) {
                    self.asked_decided(process, (author, id), &outcome);
                }
            }
            ClientEvent::FollowUp(FollowUp::Put { buffer, .. }) => {
                self.put_file(process, buffer);
            }
            ClientEvent::FollowUp(FollowUp::Get(buffer)) => {
                self.get_file(process, buffer);
            }
            ClientEvent::Diverged(divergence) => {
                let found = hold(false, "equal entries make equal states", || {
                    format!("process {}: {divergence:?}", process.id)
                });
                self.oracles.take(found);
            }
            ClientEvent::Error(error) => {
                let id = process.id;
                self.trace
                    .note(self.now_us, &[], || format!("process {id} hears: {error}"));
                if error.code == ErrorCode::Retry {
                    self.come_again(process);
                }
            }
            ClientEvent::Overtaken { splices, .. } => {
                for splice in splices {
                    self.oracles.typed.group(&splice.text, None);
                }
            }
            ClientEvent::Entries(records) => note_refusals(process, &records),
            ClientEvent::LeadershipChanged
            | ClientEvent::Recovered(_)
            | ClientEvent::FollowUp(_) => {}
        }
    }

    fn take_answer(
        &mut self,
        process: &mut Process,
        request: RequestId,
        answer: Result<Answer, ErrorMessage>,
    ) {
        self.oracles.told.answer(process.id, request);
        match (process.requests.remove(&request), answer) {
            (Some(Request::Open), Ok(Answer::Opened { buffer, .. })) => {
                self.show(process, buffer);
            }
            (Some(Request::Pipe(view, input)), Ok(Answer::Text(output))) => {
                self.take_output(process, (view, input), &output);
            }
            (Some(Request::Meta(op)), answer) => {
                self.take_meta_answer(process.kind, &op, &answer);
            }
            _ => {}
        }
    }

    fn show(&mut self, process: &mut Process, buffer: BufferId) {
        if !process.client.is_leading() {
            return;
        }
        if let Some(node) = process.client.node_mut()
            && node.state().buffer(buffer).is_some()
            && let Ok(landed) = judge::show(node, buffer, "")
        {
            process.focus = landed.window.map(ViewId::Body);
        }
        self.flush_soon(process, 200);
    }
}

/// Returns the windows with texts that users type in.
pub(super) fn windows_of(process: &Process) -> Vec<(WindowId, BufferId)> {
    let Some(node) = process.client.node() else {
        return Vec::new();
    };
    node.state()
        .windows()
        .filter_map(|(id, window)| match window.body {
            Body::Buffer(body) => Some((id, body)),
            Body::Term(_) => None,
        })
        // A board is its tool's: what is typed there goes with the next one.
        .filter(|(_, body)| {
            let buffer = node.state().buffer(*body);
            buffer.is_some_and(|buffer| buffer.name() != BOARD)
        })
        .collect()
}

/// Returns the window that the user works in: mostly where he was.
pub(super) fn choose(process: &Process, random: &mut Random) -> Option<(WindowId, BufferId)> {
    let windows = windows_of(process);
    let here = process.focus.and_then(ViewId::window);
    let here = windows.iter().find(|(id, _)| Some(*id) == here).copied();
    here.filter(|_| random.percent(70))
        .or_else(|| random.pick(&windows))
}

fn index(q: u64) -> usize {
    usize::try_from(q).unwrap_or(usize::MAX)
}

fn delete(node: &mut Node, view: ViewId, span: Span, group: GroupId) -> Result<(), NodeError> {
    if span.is_empty() {
        return Ok(());
    }
    buffers::replace(node, view, Splice::new(span, ""), Span::at(span.q0), group)
}

/// Replaces the selection, and selects the new text.
fn paste(node: &mut Node, view: ViewId, text: &str, group: GroupId) -> Result<(), NodeError> {
    let splice = Splice::new(node.view(view)?.dot, text);
    let dot = Span::new(splice.at.q0, splice.at.q0 + splice.count());
    buffers::replace(node, view, splice, dot, group)
}
