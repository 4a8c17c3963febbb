//! The tool service: the session's side of the tool host, and of the channel between tools and UIs.

mod cards;
mod decorations;
mod feed;
mod leases;
mod long_calls;
mod markers;
mod packages;
mod unread;

use std::collections::BTreeSet;

use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::log::SharedRecord;
use apex_replica::model::decoration::Viewport;
use apex_replica::model::entry::{AttachmentKind, MetaOp, Op};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::Setting;
use apex_replica::protocol::ErrorCode;
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::request::ToolRequest;
use tokio::task::JoinSet;

use self::decorations::Decorations;
use self::feed::Feed;
use self::leases::Leases;
use self::long_calls::LongCalls;
use self::markers::Markers;
use self::packages::PackageNotices;
use self::unread::UnreadOutput;
use crate::channels::decorations::Update;
use crate::channels::reply::{Peer, Reply};
use crate::channels::session_link::SessionLink;
use crate::channels::tool_channel::{Channel, UI_MESSAGE_LEN_MAX};
use crate::channels::tool_host::{SessionOpened, ToolHandle, ToolHostMessage};
use crate::mailbox::Mailbox;
use crate::session::context::{Context, InToolHost, Then};

#[derive(Debug)]
pub(in crate::session) enum Event {
    Decorations(Update),
    InventoryChanged,
    MarkersChanged,
    /// The tool host, which fell behind, has processed every record that it was sent.
    CaughtUp,
}

#[derive(Debug)]
pub(in crate::session) struct Tools {
    host: ToolHandle,
    link: SessionLink,
    feed: Feed,
    decorations: Decorations,
    leases: Leases,
    pub(in crate::session) long_calls: LongCalls,
    markers: Markers,
    package_notices: PackageNotices,
    /// Watches the grants until it is dropped.
    _watch: JoinSet<()>,
}

impl Tools {
    pub(in crate::session) fn new(
        mailbox: Mailbox<Event>,
        host: ToolHandle,
        mut link: SessionLink,
    ) -> Self {
        link.is_live = true;
        link.channel = Channel::new(mailbox.map(Event::Decorations));
        let caught_up = mailbox.map(|()| Event::CaughtUp);
        let unread = UnreadOutput::new(link.terminal_readers.clone());
        let feed = Feed::new(host.clone(), link.buffers.clone(), unread, caught_up);
        let markers = Markers::new(mailbox.map(|()| Event::MarkersChanged));
        let mut watch = JoinSet::new();
        let mut inventory = host.inventory.subscribe();
        watch.spawn(async move {
            while mailbox.post(Event::InventoryChanged) && inventory.changed().await.is_ok() {}
        });
        Self {
            host,
            feed,
            decorations: Decorations::new(link.channel.clone()),
            link,
            leases: Leases::default(),
            long_calls: LongCalls::default(),
            markers,
            package_notices: PackageNotices::default(),
            _watch: watch,
        }
    }

    /// Records the tools in a session that has no followers yet.
    pub(in crate::session) fn start(&mut self, ctx: &mut Context) {
        ctx.awaited_tools = self.host.awaited.clone();
        cards::start(ctx, &self.host);
        self.markers.advance(ctx);
    }

    /// Has the tool host run the session's tools, unless it does already.
    pub(in crate::session) fn resume(&self, ctx: &mut Context) {
        let session = self.link.session.id;
        match std::mem::replace(&mut ctx.in_tool_host, InToolHost::Used) {
            InToolHost::Unknown => {
                let link = self.link.clone();
                let opened = SessionOpened { session, link };
                self.host.send(ToolHostMessage::SessionOpened(opened));
            }
            InToolHost::Unused => self.host.send(ToolHostMessage::SessionUsed(session)),
            InToolHost::Used => {}
        }
    }

    /// Lets the tool host stop the session's tools.
    pub(in crate::session) fn suspend(&self, ctx: &mut Context) {
        if ctx.in_tool_host != InToolHost::Unknown {
            ctx.in_tool_host = InToolHost::Unused;
            let session = self.link.session.id;
            self.host.send(ToolHostMessage::SessionUnused(session));
        }
    }

    pub(in crate::session) fn close(&self) {
        let session = self.link.session.id;
        self.host.send(ToolHostMessage::SessionClosed { session });
    }

    /// Starts or stops the tool host's replica. All entries must have been published.
    pub(in crate::session) fn follow(&mut self, ctx: &Context, number: Option<u64>) {
        self.feed.follow(&ctx.authority, number);
    }

    pub(in crate::session) const fn is_followed(&self) -> bool {
        self.feed.is_followed()
    }

    pub(in crate::session) fn published(&mut self, ctx: &Context, records: Vec<SharedRecord>) {
        self.decorations.advance(ctx.authority.node());
        self.markers.published(&records);
        for record in &records {
            if let Op::Meta(MetaOp::Exec(exec)) = &record.entry.op
                && let Some(cause) = ctx.authority.cause_of_program(exec.id)
            {
                self.link.channel.note_command(exec.id, cause.request);
            }
        }
        self.feed.publish(&ctx.authority, records);
    }

    /// Gives the tool host the terminals' output that none of its tools has needed yet.
    pub(in crate::session) fn send_unread(&mut self, ctx: &Context) {
        self.feed.send_unread(&ctx.authority);
    }

    /// All entries must have been published before [`Event::CaughtUp`].
    pub(in crate::session) fn event(&mut self, ctx: &mut Context, event: Event) {
        match event {
            Event::Decorations(update) => self.decorations.apply(ctx.authority.node(), update),
            Event::InventoryChanged => {
                cards::publish(ctx, &self.host);
                let inventory = self.host.inventory.borrow().clone();
                self.package_notices
                    .update(ctx, &inventory, self.link.session.id);
                // A command that has waited for a role must also see where that applies.
                self.markers.outdate();
                self.markers.advance(ctx);
                ctx.settle();
            }
            Event::MarkersChanged => self.markers.outdate(),
            Event::CaughtUp => self.feed.caught_up(&ctx.authority),
        }
    }

    pub(in crate::session) fn advance(&mut self, ctx: &mut Context) {
        self.leases.advance(ctx);
        self.long_calls.advance(ctx);
        self.markers.advance(ctx);
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: ToolRequest,
    ) {
        match request {
            ToolRequest::Message(message) => self.message(ctx, &reply, &message),
            ToolRequest::Diagnostics => {
                let answer = self.decorations.diagnostics(ctx.authority.node());
                ctx.answer(&reply, answer);
            }
            ToolRequest::DiagnosticsOf(buffers) => {
                let answer = self
                    .decorations
                    .diagnostics_of(ctx.authority.node(), &buffers);
                ctx.answer(&reply, answer);
            }
            ToolRequest::Set(id, key, value) => {
                let change = Change::Set(id, Setting::new(key, value));
                ctx.propose_then(vec![change], Then::Answer(reply));
            }
            ToolRequest::AcquireLease(buffer, ms) => self.leases.acquire(ctx, reply, buffer, ms),
            ToolRequest::ReleaseLease(buffer) => {
                self.leases.release(reply.attachment, Some(buffer));
            }
            ToolRequest::Await(name) => ctx.await_tool(&name),
            ToolRequest::Reset => self.leases.release(reply.attachment, None),
        }
    }

    /// Admits a UI to the channel, and sends it the current decorations.
    pub(in crate::session) fn subscribe(&mut self, ctx: &mut Context, ui: Reply) {
        let attached = ctx.state().meta().attachments.get(&ui.attachment);
        let is_ui =
            attached.is_some_and(|it| it.kind == AttachmentKind::Ui) || ui.attachment.is_viewer();
        let Some(queue) = ui.peer().and_then(Peer::socket).filter(|_| is_ui) else {
            return ctx.refuse(
                &ui,
                ErrorCode::Denied,
                "only a UI can open the tool channel",
            );
        };
        // A UI repeats its request after a snapshot. Its commands and dialogs go on.
        if self.link.channel.has_subscription(ui.attachment, ui.id) {
            return self.decorations.replay(ctx.authority.node(), ui.attachment);
        }
        self.link
            .channel
            .subscribe(ui.attachment, queue.clone(), ui.id);
        self.decorations.replay(ctx.authority.node(), ui.attachment);
        // This replaces the subscription of the same UI's earlier connection.
        let is_old = |topic: &Topic, old: &Reply| {
            *topic == Topic::ToolChannel && old.attachment == ui.attachment
        };
        ctx.subscriptions.remove(is_old);
        ctx.subscriptions.add(Topic::ToolChannel, ui);
    }

    /// Keeps the decorations of these buffers from viewers.
    pub(in crate::session) fn withhold(&self, buffers: &BTreeSet<BufferId>) {
        self.link.channel.withhold(buffers);
    }

    pub(in crate::session) fn set_viewports(
        &self,
        ctx: &Context,
        ui: AttachmentId,
        all: &[Viewport],
    ) {
        if self.link.channel.is_subscribed(ui) {
            self.decorations
                .set_viewports(ctx.authority.node(), ui, all);
        }
    }

    pub(in crate::session) fn unsubscribed(&self, ui: AttachmentId) {
        self.link.channel.unsubscribe(ui);
    }

    fn message(&self, ctx: &mut Context, ui: &Reply, message: &ToTool) {
        if message.encoded_len() > UI_MESSAGE_LEN_MAX {
            return ctx.refuse(ui, ErrorCode::Limit, "a message to a tool exceeds 64 KiB");
        }
        let (channel, ui) = (&self.link.channel, ui.attachment);
        match message {
            _ if !channel.is_subscribed(ui) => {}
            ToTool::Viewports(all) => self.set_viewports(ctx, ui, all),
            _ => channel.send_to_tools(ui, message),
        }
    }
}
