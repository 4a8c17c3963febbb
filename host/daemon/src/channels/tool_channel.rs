//! A session's channel between tools and UIs. No sender ever waits, and every queue is
//! bounded.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex};

use apex_replica::bytes::Bytes;
use apex_replica::ids::{AttachmentId, BufferId, ExecId, RequestId};
use apex_replica::limits::APPEND_LEN_MAX;
use apex_replica::model::decoration::{Layer, LayerId};
use apex_replica::model::entry::Exec;
use apex_replica::model::state::State;
use apex_replica::protocol::ServerMessage;
use apex_replica::protocol::call::{Origin, Step};
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::event::Event;
use apex_replica::small_map::SmallMap;
use tokio::sync::Notify;

use crate::channels::decorations::{Exchange, Update};
use crate::channels::send_queue::SendQueue;
use crate::lock::lock;
use crate::mailbox::Mailbox;
use crate::tasks;

/// The most bytes that wait for one UI. Beyond that, it has to subscribe again.
const UI_QUEUE_LEN_MAX: usize = 32 << 20;
/// The memory that a queued message takes besides its bytes.
const OVERHEAD_LEN: usize = 64;
/// Messages enter a connection's queue only while it is shorter than this, so that entries and
/// replies do not wait behind a long list.
const OUTLET_SHARE_LEN: usize = 64 << 10;
/// The most messages that wait for one tool. Beyond that, the oldest is dropped.
const TOOL_QUEUE_COUNT_MAX: usize = 256;
/// The most commands whose requests are remembered.
const COMMAND_COUNT_MAX: usize = 1024;
/// The longest message from a UI, in bytes.
pub(crate) const UI_MESSAGE_LEN_MAX: usize = 64 << 10;

/// The channel. Cheap to clone, and usable from any thread.
#[derive(Clone, Debug, Default)]
pub struct Channel(Arc<Mutex<Members>>);

#[derive(Debug, Default)]
struct Members {
    uis: SmallMap<AttachmentId, Arc<Subscriber>>,
    tools: SmallMap<AttachmentId, Arc<Inbox>>,
    decorations: Arc<Exchange>,
    /// Each tool's latest message on each topic, for the UIs that subscribe later.
    published: SmallMap<(AttachmentId, &'static str), Bytes>,
    /// The request that carried each recent command.
    requests: BTreeMap<ExecId, RequestId>,
    /// The buffers whose decorations viewers do not get. They get no other message at all.
    withheld: BTreeSet<BufferId>,
    /// Takes the messages in place of the UIs, in a dry run.
    recorder: Option<Mailbox<ToUi>>,
}

#[derive(Debug)]
struct Subscriber {
    queue: SendQueue,
    request: RequestId,
    backlog: Mutex<Backlog>,
    changed: Notify,
}

#[derive(Debug, Default)]
struct Backlog {
    messages: VecDeque<Bytes>,
    len: usize,
    is_closed: bool,
}

#[derive(Debug, Default)]
struct Inbox {
    messages: Mutex<VecDeque<(AttachmentId, ToTool)>>,
    changed: Notify,
}

impl Channel {
    /// Returns a channel whose tools send their decorations to a session.
    pub fn new(session: Mailbox<Update>) -> Self {
        Self(Arc::new(Mutex::new(Members {
            decorations: Arc::new(Exchange::new(session)),
            ..Members::default()
        })))
    }

    /// Diverts all messages for UIs to a mailbox.
    pub fn record(&self, recorder: Mailbox<ToUi>) {
        lock(&self.0).recorder = Some(recorder);
    }

    /// Subscribes a UI, replacing its previous subscription.
    pub fn subscribe(&self, ui: AttachmentId, queue: SendQueue, request: RequestId) {
        let subscriber = Arc::new(Subscriber {
            queue,
            request,
            backlog: Mutex::default(),
            changed: Notify::new(),
        });
        self.unsubscribe(ui);
        lock(&self.0).add_ui(ui, &subscriber);
        let channel = self.clone();
        tasks::spawn(async move {
            subscriber.forward().await;
            let mut members = lock(&channel.0);
            if members
                .uis
                .get(&ui)
                .is_some_and(|current| Arc::ptr_eq(current, &subscriber))
            {
                members.uis.remove(&ui);
                members.send_to_tools(ui, &ToTool::Disconnected);
            }
        });
    }

    pub(crate) fn unsubscribe(&self, ui: AttachmentId) {
        let mut members = lock(&self.0);
        if let Some(subscriber) = members.uis.remove(&ui) {
            lock(&subscriber.backlog).close();
            subscriber.changed.notify_one();
            members.send_to_tools(ui, &ToTool::Disconnected);
        }
    }

    pub(crate) fn withhold(&self, buffers: &BTreeSet<BufferId>) {
        lock(&self.0).withheld.clone_from(buffers);
    }

    pub fn is_subscribed(&self, ui: AttachmentId) -> bool {
        lock(&self.0).uis.contains_key(&ui)
    }

    /// Returns whether a UI is subscribed under this request.
    pub(crate) fn has_subscription(&self, ui: AttachmentId, request: RequestId) -> bool {
        lock(&self.0)
            .uis
            .get(&ui)
            .is_some_and(|it| it.request == request && !it.queue.is_closed())
    }

    /// Sends a message to one UI, or to all of them. It must encode to at most 4 MiB.
    pub fn send_to_ui(&self, ui: Option<AttachmentId>, message: &ToUi) {
        if let Some(recorder) = &lock(&self.0).recorder {
            recorder.post(message.clone());
            return;
        }
        let Some(bytes) = encode(message) else { return };
        for (id, subscriber) in lock(&self.0).uis.iter() {
            if ui.is_none_or(|ui| ui == *id) && !id.is_viewer() {
                subscriber.send(bytes.clone());
            }
        }
    }

    /// Sends a layer of decorations, in place of any older version that still waits for a slow UI.
    pub(crate) fn send_layer(&self, ui: Option<AttachmentId>, id: &LayerId, layer: Option<&Layer>) {
        // Without the byte for `None`, this starts every message about the layer and no other.
        let mut prefix = ToUi::Decorations(id.clone(), None).encode();
        prefix.pop();
        let is_public = !lock(&self.0).withheld.contains(&id.buffer);
        let Some(message) = encode(&ToUi::Decorations(id.clone(), layer.cloned())) else {
            return;
        };
        for (other, subscriber) in lock(&self.0).uis.iter() {
            if ui.is_none_or(|ui| ui == *other) && (is_public || !other.is_viewer()) {
                lock(&subscriber.backlog).withdraw(&prefix);
                subscriber.send(message.clone());
            }
        }
    }

    /// Sends a message to all UIs, and to later ones until it is replaced or the instance ends.
    pub fn publish(&self, tool: AttachmentId, topic: &'static str, message: &ToUi) {
        lock(&self.0)
            .published
            .insert((tool, topic), message.encode().into());
        self.send_to_ui(None, message);
    }

    pub fn decorations(&self) -> Arc<Exchange> {
        lock(&self.0).decorations.clone()
    }

    pub fn send_to_tools(&self, ui: AttachmentId, message: &ToTool) {
        let members = lock(&self.0);
        members.send_to_tools(ui, message);
        // Keys do not wait for a tool that is restarting, or that runs outside the daemon.
        if let ToTool::Origin(tool, origin) = message
            && !members.tools.contains_key(tool)
            && let Some(subscriber) = members.uis.get(&ui)
        {
            for step in [Step::Missed, Step::Finish] {
                let message = ToUi::Step {
                    request: origin.request,
                    after: None,
                    step,
                };
                subscriber.send(message.encode().into());
            }
        }
    }

    /// Notes the request that carried a command, before its tool sees it. Nothing else tells the
    /// origins of two commands with the same name and place apart.
    pub fn note_command(&self, id: ExecId, request: RequestId) {
        let requests = &mut lock(&self.0).requests;
        requests.insert(id, request);
        if requests.len() > COMMAND_COUNT_MAX {
            requests.pop_first();
        }
    }

    /// Connects an instance of a tool.
    pub fn connect(&self, tool: AttachmentId) -> Port {
        let inbox = Arc::new(Inbox::default());
        lock(&self.0).tools.insert(tool, Arc::clone(&inbox));
        Port {
            channel: self.clone(),
            tool,
            inbox,
        }
    }
}

fn encode(message: &ToUi) -> Option<Bytes> {
    let bytes = Bytes::from(message.encode());
    if bytes.len() > APPEND_LEN_MAX {
        tracing::error!("dropped an oversized message to a UI");
        return None;
    }
    Some(bytes)
}

impl Members {
    fn add_ui(&mut self, ui: AttachmentId, subscriber: &Arc<Subscriber>) {
        self.uis.insert(ui, Arc::clone(subscriber));
        for message in self.published.values().filter(|_| !ui.is_viewer()) {
            subscriber.send(message.clone());
        }
    }

    fn send_to_tools(&self, ui: AttachmentId, message: &ToTool) {
        if *message == ToTool::Disconnected {
            self.decorations.set_viewports(ui, Vec::new());
        }
        // A viewer that kept subscribing would push other UIs' messages out of the inboxes.
        for (tool, inbox) in self.tools.iter().filter(|_| !ui.is_viewer()) {
            if message
                .recipient()
                .is_some_and(|recipient| recipient != *tool)
            {
                continue;
            }
            let mut messages = lock(&inbox.messages);
            messages.retain(|(sender, older)| *sender != ui || !message.supersedes(older));
            if messages.len() >= TOOL_QUEUE_COUNT_MAX {
                messages.pop_front();
            }
            messages.push_back((ui, message.clone()));
            // An origin is taken together with its command.
            if !matches!(message, ToTool::Origin(..)) {
                inbox.changed.notify_one();
            }
        }
    }
}

impl Backlog {
    fn withdraw(&mut self, prefix: &[u8]) {
        let index = self
            .messages
            .iter()
            .position(|bytes| bytes.starts_with(prefix));
        if let Some(bytes) = index.and_then(|index| self.messages.remove(index)) {
            self.len -= bytes.len() + OVERHEAD_LEN;
        }
    }

    fn close(&mut self) {
        *self = Self {
            is_closed: true,
            ..Self::default()
        };
    }
}

impl Subscriber {
    fn send(&self, bytes: Bytes) {
        let mut backlog = lock(&self.backlog);
        if backlog.is_closed {
            return;
        }
        if backlog.messages.is_empty() && self.queue.figures().len < OUTLET_SHARE_LEN as u64 {
            return self.write(bytes);
        }
        backlog.len += bytes.len() + OVERHEAD_LEN;
        backlog.messages.push_back(bytes);
        if backlog.len > UI_QUEUE_LEN_MAX {
            backlog.close();
            self.write(ToUi::Overflowed.encode().into());
        }
        self.changed.notify_one();
    }

    fn write(&self, bytes: Bytes) {
        let (request, answer) = (self.request, Event::FromTool(bytes).into_answer());
        self.queue.send(&ServerMessage::Reply { request, answer });
    }

    /// Moves the backlog to the connection as that drains, until the subscription ends.
    async fn forward(&self) {
        loop {
            self.queue.shorter_than(OUTLET_SHARE_LEN).await;
            {
                let mut backlog = lock(&self.backlog);
                if backlog.is_closed || self.queue.is_closed() {
                    return;
                }
                if let Some(bytes) = backlog.messages.pop_front() {
                    backlog.len -= bytes.len() + OVERHEAD_LEN;
                    self.write(bytes);
                    continue;
                }
            }
            self.changed.notified().await;
        }
    }
}

/// The receiving end of one tool instance. Dropping it tells the UIs that the instance has ended.
#[derive(Debug)]
pub struct Port {
    channel: Channel,
    tool: AttachmentId,
    inbox: Arc<Inbox>,
}

impl Port {
    /// Waits for a message that a tool which has seen `state` can understand, and returns it with
    /// its sender. Cancelling the wait loses nothing.
    pub async fn receive(&self, state: &State) -> (AttachmentId, ToTool) {
        loop {
            if let Some(next) = self.take(state) {
                return next;
            }
            self.inbox.changed.notified().await;
        }
    }

    /// Takes the origin that a UI sent ahead of a command, and drops its earlier ones, whose
    /// commands never arrived.
    pub fn take_origin(&self, exec: &Exec) -> Option<Origin> {
        let request = *lock(&self.channel.0).requests.get(&exec.id)?;
        let is_own = |origin: &Origin| origin.request == request && origin.describes(exec);
        let mut messages = lock(&self.inbox.messages);
        let origin = messages.iter().rev().find_map(|message| match message {
            (ui, ToTool::Origin(_, origin)) if *ui == exec.asked_by && is_own(origin) => {
                Some(origin.clone())
            }
            _ => None,
        })?;
        messages.retain(|(ui, message)| match message {
            ToTool::Origin(_, other) => *ui != exec.asked_by || other.request > origin.request,
            _ => true,
        });
        Some(origin)
    }

    /// Takes a UI's next change of mode, which must not be overtaken by its later commands.
    pub fn take_mode(&self, ui: AttachmentId) -> Option<ToTool> {
        let mut messages = lock(&self.inbox.messages);
        let index = messages
            .iter()
            .position(|it| it.0 == ui && matches!(it.1, ToTool::Mode(..)))?;
        Some(messages.remove(index)?.1)
    }

    fn take(&self, state: &State) -> Option<(AttachmentId, ToTool)> {
        let mut messages = lock(&self.inbox.messages);
        let ready = messages.iter().position(|(_, message)| {
            let is_origin = matches!(message, ToTool::Origin(..));
            !is_origin
                && message.required_version().is_none_or(|(id, version)| {
                    state
                        .buffer(id)
                        .is_some_and(|buffer| buffer.version() >= version)
                })
        })?;
        messages.remove(ready)
    }
}

impl Drop for Port {
    fn drop(&mut self) {
        lock(&self.channel.0).tools.remove(&self.tool);
        lock(&self.channel.0)
            .published
            .retain(|(tool, _), _| *tool != self.tool);
        self.channel.send_to_ui(None, &ToUi::ToolStopped(self.tool));
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::{Version, ViewId};

    use apex_replica::protocol::overlay::{Event, Update};
    use apex_replica::protocol::wire::Frames;
    use apex_replica::text::Span;

    use super::*;

    const UI: AttachmentId = AttachmentId::new(1);
    const TOOL: AttachmentId = AttachmentId::new(2);

    #[test]
    fn commands_with_the_same_name_and_place_get_their_own_origins() {
        let channel = Channel::default();
        let port = channel.connect(TOOL);
        let exec = |number| Exec {
            id: ExecId::new(number),
            asked_by: UI,
            view: ViewId::Top,
            buffer: BufferId::new(1),
            version: Version::new(1),
            at: Span::at(0),
            text: "Git".into(),
            argument: String::new(),
            is_look: false,
        };
        for number in 1..=3 {
            let origin = Origin::new(RequestId::new(number), &exec(0), None);
            channel.send_to_tools(UI, &ToTool::Origin(TOOL, origin));
        }
        // The first command was refused.
        for (id, request) in [(7, RequestId::new(2)), (8, RequestId::new(3))] {
            channel.note_command(ExecId::new(id), request);
            assert_eq!(port.take_origin(&exec(id)).unwrap().request, request);
        }
    }

    #[tokio::test]
    async fn a_ui_that_stops_reading_is_unsubscribed() {
        let (channel, queue) = (Channel::default(), SendQueue::new());
        let port = channel.connect(TOOL);
        channel.subscribe(UI, queue.clone(), RequestId::new(1));
        let large = ToUi::Overlay(TOOL, Update::CommandFinished("x".repeat(1 << 20)));
        for _ in 0..40 {
            channel.send_to_ui(None, &large);
        }
        assert!(queue.figures().len < 2 << 20);
        queue.next(&mut Vec::new()).await;
        assert_eq!(
            port.receive(&State::new()).await,
            (UI, ToTool::Disconnected)
        );
        assert!(!channel.is_subscribed(UI));
    }

    #[tokio::test]
    async fn a_viewer_gets_only_public_decorations_and_reaches_no_tool() {
        let (channel, queue) = (Channel::default(), SendQueue::new());
        let viewer = AttachmentId::of_viewer(apex_replica::ids::ConnectionId::new(1));
        let port = channel.connect(TOOL);
        let layer = |buffer| LayerId {
            buffer: BufferId::new(buffer),
            tool: TOOL,
            name: "syntax".into(),
        };
        channel.withhold(&[BufferId::new(1)].into());
        channel.subscribe(viewer, queue.clone(), RequestId::new(1));
        let finished = Update::CommandFinished("Files".into());
        channel.send_to_ui(None, &ToUi::Overlay(TOOL, finished));
        channel.send_layer(None, &layer(1), None);
        assert_eq!(queue.figures().len, 0);
        channel.send_layer(None, &layer(2), None);
        assert_ne!(queue.figures().len, 0);
        channel.unsubscribe(viewer);
        assert_eq!(port.take(&State::new()), None);
    }

    #[tokio::test]
    async fn a_slow_ui_receives_only_the_latest_version_of_each_layer() {
        let (channel, queue) = (Channel::default(), SendQueue::new());
        channel.subscribe(UI, queue.clone(), RequestId::new(1));
        let filler = ToUi::Overlay(TOOL, Update::CommandFinished("x".repeat(OUTLET_SHARE_LEN)));
        channel.send_to_ui(None, &filler);
        let id = |name: &str| LayerId {
            buffer: BufferId::new(1),
            tool: TOOL,
            name: name.into(),
        };
        let layer =
            |version| Layer::new(Version::new(version), vec!["x".repeat(1 << 20)], Vec::new());
        channel.send_layer(None, &id("ab"), Some(&layer(0)));
        channel.send_layer(None, &id("removed"), Some(&layer(0)));
        // Together these would overflow the UI's queue.
        for version in 1..=40 {
            channel.send_layer(None, &id("a"), Some(&layer(version)));
        }
        channel.send_layer(None, &id("removed"), None);
        channel.send_layer(Some(UI.next()), &id("a"), None);

        let (mut frames, mut batch) = (Frames::default(), Vec::new());
        let expected = [
            filler,
            ToUi::Decorations(id("ab"), Some(layer(0))),
            ToUi::Decorations(id("a"), Some(layer(40))),
            ToUi::Decorations(id("removed"), None),
        ];
        for (index, message) in expected.into_iter().enumerate() {
            let answer = loop {
                if let Some(ServerMessage::Reply { answer, .. }) = frames.next_server().unwrap() {
                    break answer.unwrap();
                }
                queue.next(&mut batch).await;
                frames.push(&batch);
            };
            assert!(
                ToUi::from_answer(&answer) == Some(message),
                "message {index}"
            );
        }
    }

    #[test]
    fn a_busy_tool_gets_a_bounded_queue_and_only_the_latest_query() {
        let (channel, state) = (Channel::default(), State::new());
        let (port, other) = (channel.connect(TOOL), channel.connect(TOOL.next()));
        let query = |generation| {
            ToTool::Overlay(
                TOOL,
                Event::Query {
                    id: 1,
                    generation,
                    text: String::new(),
                },
            )
        };
        channel.send_to_tools(UI, &query(1));
        channel.send_to_tools(UI, &query(2));
        assert_eq!(port.take(&state), Some((UI, query(2))));
        for id in 0..1000 {
            channel.send_to_tools(UI, &ToTool::Overlay(TOOL, Event::Cancelled(id)));
        }
        assert_eq!(
            std::iter::from_fn(|| port.take(&state)).count(),
            TOOL_QUEUE_COUNT_MAX
        );
        assert_eq!(other.take(&state), None);
    }
}
