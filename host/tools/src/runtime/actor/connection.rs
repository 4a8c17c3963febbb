//! An actor's attachment to its session.

use std::collections::VecDeque;
use std::sync::Arc;

use apex_daemon::channels::reply::Delivery;
use apex_daemon::channels::tool_port::ToolPort;
use apex_replica::ids::ConnectionId;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::{ClientMessage, Hello, ServerMessage, SessionName, Takeover};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::config::{Config, End};
use super::pace::Pace;
use super::pending::PendingRequests;
use crate::limits;
use crate::runtime::guest::Identity;

pub(super) struct Connection<'a> {
    config: &'a Config,
    id: ConnectionId,
    mailbox: mpsc::UnboundedReceiver<Vec<Delivery>>,
    /// Mail that was received but not handled.
    inbox: VecDeque<Delivery>,
    pace: Pace,
    was_throttled: bool,
}

impl<'a> Connection<'a> {
    pub(super) async fn attach(config: &'a Config) -> Result<(Self, Identity), End> {
        let id = config.link.connect().await?;
        let (tool, mailbox) = (&config.tool, config.registry.add(id));
        let hello = ClientMessage::Hello(Hello {
            session: SessionName::Id(config.session),
            kind: AttachmentKind::Tool,
            name: tool.name.to_string(),
            takeover: Takeover::Watch,
            is_follower: false,
            resume: None,
        });
        config.link.send(id, vec![hello]).await?;
        let mut this = Self {
            config,
            id,
            mailbox,
            inbox: VecDeque::new(),
            pace: Pace(Instant::now()),
            was_throttled: false,
        };
        let refused = |why| End::Failed(format!("the session refused it: {why}"));
        let me = loop {
            match this.pop() {
                Some(Delivery::Message(ServerMessage::Welcome(welcome))) => {
                    break welcome.attachment;
                }
                Some(Delivery::Message(ServerMessage::Error { error, .. })) => {
                    return Err(refused(error.to_string()));
                }
                Some(Delivery::Closed(why)) => return Err(refused(why.message)),
                Some(Delivery::Message(_)) => {}
                None => this.receive().await?,
            }
        };
        config.status.attachment.get_or_init(|| me);
        let identity = Identity {
            tool: Arc::clone(&tool.name),
            me,
            permissions: tool.permissions.clone(),
            log: Arc::clone(&tool.log),
            counters: Arc::default(),
            suspects: Arc::default(),
            services: config.services.clone(),
            owner: tool.owner.clone(),
            trust: config.trust.clone(),
            link: config.link.clone(),
            port: ToolPort::new(&config.link, id),
        };
        Ok((this, identity))
    }

    /// Waits for mail, and moves it to the inbox. Cancel safe.
    pub(super) async fn receive(&mut self) -> Result<(), End> {
        self.inbox
            .extend(self.mailbox.recv().await.ok_or(End::SessionClosed)?);
        while self.inbox.len() < limits::MAIL_COUNT_MAX
            && let Ok(mails) = self.mailbox.try_recv()
        {
            self.inbox.extend(mails);
        }
        Ok(())
    }

    pub(super) fn pop(&mut self) -> Option<Delivery> {
        self.inbox.pop_front()
    }

    /// Sends the queued messages within the rate limit, then runs deferred actions that are due.
    pub(super) async fn send(&mut self, pending: &mut PendingRequests) -> Result<(), End> {
        // If a command's error arrived before its end, the user's next key would count as typed
        // ahead of the dialog that the command has failed to open.
        if pending.steps.has_failure() {
            pending.send_steps();
        }
        let messages = std::mem::take(&mut pending.outgoing);
        if !messages.is_empty() {
            let is_proposal = |it: &&ClientMessage| matches!(it, ClientMessage::Propose(_));
            let proposals = messages.iter().filter(is_proposal);
            if let Some(until) = self.pace.take(proposals.count(), Instant::now()) {
                if !std::mem::replace(&mut self.was_throttled, true) {
                    let most = limits::PROPOSALS_PER_SECOND;
                    let line = format!("throttled for making more than {most} proposals a second");
                    self.config.log(&line);
                }
                tokio::select! {
                    // Requests made before the stop are still sent.
                    () = self.config.stopped() => {}
                    () = sleep_until(until) => {}
                }
            }
            for (command, run) in pending.by_command(messages) {
                pending.announce(command);
                self.config.link.send(self.id, run).await?;
            }
        }
        pending.run_deferred();
        Ok(())
    }

    pub(super) async fn detach(self, mut last: Vec<ClientMessage>) {
        self.config.registry.remove(self.id);
        last.push(ClientMessage::Detach);
        // A closed session has no attachments.
        let _ = self.config.link.send(self.id, last).await;
    }
}
