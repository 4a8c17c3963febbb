//! Ends a session without losing its text.

use apex_replica::protocol::ErrorMessage;
use apex_sys::allocator;

use super::context::Context;
use super::services::terminals::StopCause;
use super::{Config, Event, Failure, Queue, Session, rescue};
use crate::channels::session::{Input, Stop};
use crate::storage::summary::Summary;
use crate::tasks;

impl Session {
    /// Stops the services in the order that loses nothing: terminals, saves, then the journal.
    pub(super) async fn stop(
        mut self,
        stop: Stop,
        panic: Option<String>,
        mut queue: Queue,
    ) -> Option<Failure> {
        // The next daemon must look after terminals that outlive this one.
        let can_wait =
            self.assignment.is_assigned && panic.is_none() && self.terminals.count() == 0;
        let (ctx, mut reason) = (&mut self.ctx, stop.reason);
        let cause = match (&panic, stop.is_deleted) {
            (Some(_), _) => StopCause::Panic,
            (None, true) => StopCause::Deleted,
            (None, false) => StopCause::DaemonExit,
        };
        let select = |event| match event {
            Event::Terminals(event) => Some(event),
            _ => None,
        };
        self.terminals.stop(ctx, cause, &mut queue, select).await;
        rescue::log_unsaved_private(ctx.state());
        if panic.is_none() {
            self.files.flush_saves(ctx);
        }
        self.processes.kill_all();
        self.journal.flush(ctx);
        self.versions.stop(stop.is_deleted).await;
        let rescued = if stop.is_deleted {
            self.journal.delete(ctx).await;
            None
        } else if self.journal.close(ctx, panic.is_none()).await {
            if can_wait {
                leave_summary(ctx, &self.config, self.journal.len()).await;
            }
            None
        } else {
            Some(rescue::save(ctx.state(), &self.config.rescue_dirs).await)
        };
        if panic.is_some() {
            reason.message += &format!("; {}", rescue::whereabouts(rescued.as_deref()));
        }
        ctx.clients.close_all(None, &reason);
        self.viewers.close_all(&reason);
        // Any sooner, a client that is typing would find the session gone, and not learn why.
        close_queue(queue, &reason);
        self.tools.close();
        allocator::release_soon();
        let rescued = rescued.unwrap_or_default();
        drop(stop.stopped.send(rescued.clone()));
        panic.map(|_| Failure { rescued })
    }
}

/// Lets the next daemon list the session without restoring it.
async fn leave_summary(ctx: &mut Context, config: &Config, journal_len: u64) {
    let info = ctx.authority.info();
    let dir = config.journals_dir.join(info.id.to_string());
    // Private buffers end with the daemon.
    let unsaved = ctx.state().buffers().map(|(_, buffer)| buffer);
    let unsaved = unsaved.filter(|buffer| buffer.is_unsaved() && !buffer.is_private());
    let summary = Summary {
        id: info.id,
        label: info.label,
        window_count: info.windows,
        modified: unsaved.map(|buffer| buffer.name().into()).collect(),
        folders: Vec::from_iter(ctx.state().added_folders().into_iter().map(Into::into)),
        journal_len,
    };
    drop(tasks::run_blocking(move || summary.write(&dir)).await);
}

/// Closes a session's queue, and refuses the connections and requests that still wait in it.
fn close_queue(mut queue: Queue, reason: &ErrorMessage) {
    queue.close();
    while let Ok(event) = queue.try_recv() {
        let Event::Input(queued) = event else {
            continue;
        };
        match queued.input {
            Input::Connect(_, peer) => peer.close(reason.clone()),
            Input::Viewer(reply, _) => {
                if let Some(peer) = reply.peer() {
                    peer.close(reason.clone());
                }
            }
            Input::Request(reply, _) => reply.send(Err(reason.clone())),
            _ => {}
        }
    }
}
