//! Keeps local selections and pending steps in place while daemon messages change the buffers.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{AttachmentId, BufferId, ProposalId, Seq, Shard};
use apex_core::log::Record;
use apex_core::model::entry::{BufferOp, Op, Origin};
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::{ClientMessage, ServerMessage};
use apex_core::replica::client::ClientEvent;
use apex_core::text::Span;
use apex_core::text::edit::{self, Bias, Splice};

use super::pending::Pending;
use super::step::map_span;
use crate::app::windows;
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(crate) struct Positions {
    /// Overtaken edits that this UI has reapplied itself. Another takeover can undo that, so
    /// positions move only when the daemon confirms it.
    reapplied: BTreeMap<ProposalId, (BufferId, Vec<Splice>)>,
}

impl Positions {
    /// Passes a message to the client, updates all positions, and returns the client's events.
    pub(crate) fn receive(
        &mut self,
        ws: &mut Workspace,
        pending: &mut Pending,
        message: ServerMessage,
    ) -> Vec<ClientEvent> {
        let led = ws.focus.filter(|view| ws.leads_text(*view));
        let before = led.and_then(|view| Some((view, ws.text(view)?.2)));
        let focused = ws.focus.and_then(|view| ws.state().buffer_of(view));
        ws.session.client.reserve_buffer(focused);
        let (shown, sent) = (shown_buffers(&message), ws.session.outbox.len());
        let mut heads = local_heads(ws);
        let events = ws.session.client.receive(message, &mut ws.session.outbox);
        if !ws.session.is_attached() {
            return events;
        }
        let is_snapshot = events
            .iter()
            .any(|event| matches!(event, ClientEvent::Welcome));
        // A displaced user continues at their own cursor, not at the new leader's.
        if let Some((view, place)) = before
            && (is_snapshot || !ws.leads_text(view))
        {
            ws.local.entry(view).or_insert(place);
        }
        if is_snapshot {
            ws.geometry.invalidate();
            heads = local_heads(ws)
                .into_keys()
                .map(|shard| (shard, Seq::default()))
                .collect();
        }
        for event in &events {
            self.on_event(ws, pending, event);
        }
        let accepted = accepted_proposals(&ws.session.outbox[sent..]);
        if !accepted.is_empty() {
            let is_accepted = |origin: Origin| accepted.contains(&(origin.author, origin.id));
            let records = heads
                .iter()
                .flat_map(|(shard, head)| ws.node().log().after(*shard, *head));
            let records: Vec<_> = records
                .filter(|record| record.entry.origin.is_some_and(is_accepted))
                .cloned()
                .collect();
            for record in &records {
                self.follow(ws, pending, record);
            }
            for buffer in shown {
                if ws.session.is_leading()
                    && let Some(window) = ws.node().window_of_buffer(buffer)
                {
                    windows::show(ws, window);
                }
            }
        }
        self.settle_reapplied(ws, pending, &events);
        pending.release_views(ws);
        events
    }

    /// Moves positions across the reapplied edits that the daemon has confirmed.
    fn settle_reapplied(
        &mut self,
        ws: &mut Workspace,
        pending: &mut Pending,
        events: &[ClientEvent],
    ) {
        let is_confirmed = events
            .iter()
            .any(|event| matches!(event, ClientEvent::Recovered(_)));
        self.reapplied.retain(|id, (buffer, splices)| {
            let is_open = is_recovery(ws, *id);
            if !is_open && is_confirmed {
                let dot = |_, span| map_span(splices, span, Bias::Right);
                let dot = pending.unmoved.restrict(Some(*id), dot);
                pending.map_positions(ws, *buffer, dot, |q| edit::map(splices, q, Bias::Left));
            } else if !is_open {
                pending.unmoved.forget(*id);
            }
            is_open
        });
    }

    fn on_event(&mut self, ws: &mut Workspace, pending: &mut Pending, event: &ClientEvent) {
        match event {
            ClientEvent::Entries(records) => {
                for record in records {
                    self.follow(ws, pending, record);
                }
            }
            ClientEvent::Overtaken { buffer, splices } => {
                let back = |q| edit::map_back(splices, q);
                pending.map_positions(
                    ws,
                    *buffer,
                    |_, dot| Span::new(back(dot.q0), back(dot.q1)),
                    back,
                );
            }
            _ => {}
        }
    }

    fn follow(&mut self, ws: &mut Workspace, pending: &mut Pending, record: &Record) {
        let (Shard::Buffer(buffer), Op::Buffer(op)) = (record.shard, &record.entry.op) else {
            return;
        };
        let splices: &[Splice] = match op {
            BufferOp::Edit { splices, .. } => splices,
            BufferOp::Undo { .. } | BufferOp::Redo { .. } => {
                let splices = ws
                    .node()
                    .change_of(buffer, record.entry.seq)
                    .unwrap_or_default()
                    .to_vec();
                return map_across(ws, pending, buffer, &splices, Bias::Left);
            }
            _ => return,
        };
        let me = ws.node().attachment();
        let Some(Origin { id, .. }) = record.entry.origin.filter(|origin| origin.author == me)
        else {
            return map_across(ws, pending, buffer, splices, Bias::Left);
        };
        if record.entry.attachment == me {
            if is_recovery(ws, id) {
                self.reapplied
                    .entry(id)
                    .or_insert((buffer, splices.to_vec()));
            } else if pending.position(id, buffer).is_none() {
                return map_across(ws, pending, buffer, splices, Bias::Right);
            }
            pending.on_applied(ws, id, buffer);
        } else if !pending.on_entry(ws, id, buffer, splices) {
            // The user continues after their own text.
            self.reapplied.remove(&id);
            pending.unmoved.forget(id);
            map_across(ws, pending, buffer, splices, Bias::Right);
        }
    }
}

fn is_recovery(ws: &Workspace, id: ProposalId) -> bool {
    ws.session.client.is_recovery(Origin {
        author: ws.node().attachment(),
        id,
    })
}

fn map_across(
    ws: &mut Workspace,
    pending: &mut Pending,
    buffer: BufferId,
    splices: &[Splice],
    bias: Bias,
) {
    pending.map_positions(
        ws,
        buffer,
        |_, span| map_span(splices, span, bias),
        |q| edit::map(splices, q, Bias::Left),
    );
}

/// Returns the last entry of each buffer that has a local view.
fn local_heads(ws: &Workspace) -> BTreeMap<Shard, Seq> {
    let shards = ws
        .local
        .keys()
        .filter_map(|view| ws.state().buffer_of(*view))
        .map(Shard::Buffer);
    shards
        .filter_map(|shard| Some((shard, ws.state().applied(shard)?)))
        .collect()
}

/// Returns the buffers that a proposal asks to show.
fn shown_buffers(message: &ServerMessage) -> Vec<BufferId> {
    let ServerMessage::Propose(proposal) = message else {
        return Vec::new();
    };
    proposal
        .changes
        .iter()
        .filter_map(|change| match change {
            Change::Show { buffer, .. } => Some(*buffer),
            _ => None,
        })
        .collect()
}

fn accepted_proposals(sent: &[ClientMessage]) -> BTreeSet<(AttachmentId, ProposalId)> {
    sent.iter()
        .filter_map(|message| match message {
            ClientMessage::Decided {
                author,
                id,
                outcome: Ok(_),
            } => Some((*author, *id)),
            _ => None,
        })
        .collect()
}
