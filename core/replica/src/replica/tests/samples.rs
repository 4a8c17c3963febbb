//! Constructors for the messages, changes and entries that the tests use.

use super::*;

pub(super) fn hello(takeover: Takeover) -> Hello {
    ui_hello(SessionName::Label("main".into()), "test".into(), takeover)
}

pub(super) fn tool_hello(name: &str, takeover: Takeover) -> Hello {
    let (kind, name) = (AttachmentKind::Tool, name.into());
    Hello {
        kind,
        name,
        ..hello(takeover)
    }
}

pub(super) fn incarnation(number: u128) -> Incarnation {
    Incarnation(Uuid::from_u128(number))
}

pub(super) fn text(node: &Node, buffer: BufferId) -> String {
    node.state().buffer(buffer).unwrap().text().to_string()
}

pub(super) fn proposal(author: AttachmentId, id: ProposalId, changes: Vec<Change>) -> Proposal {
    Proposal {
        author,
        id,
        atomicity: Atomicity::All,
        changes,
    }
}

/// Returns an edit of one span, computed on version `base`.
pub(super) fn edit(buffer: BufferId, base: u64, (q0, q1): (u64, u64), text: &str) -> Change {
    Change::Edit {
        buffer,
        base: Version::new(base),
        splices: vec![Splice::new(Span::new(q0, q1), text)],
    }
}

pub(super) fn append(name: &str, text: &str) -> Change {
    let (name, text) = (name.into(), text.into());
    Change::Append { name, text }
}

/// Returns a layer with one annotation, computed on the text of [`with_tool`].
pub(super) fn annotate(buffer: BufferId, at: Span) -> Change {
    Change::Annotate {
        buffer,
        base: Version::new(6),
        layer: "check".into(),
        spans: vec![annotation(at, "old")],
    }
}

pub(super) fn annotation(at: Span, message: &str) -> Annotation {
    Annotation {
        at,
        style: String::new(),
        severity: 1,
        message: message.into(),
    }
}

pub(super) fn edit_op(at: Span, text: &str, group: Option<GroupId>) -> BufferOp {
    let (splices, dot) = (Splice::new(at, text).into(), None);
    BufferOp::Edit {
        splices,
        group,
        dot,
    }
}

/// Returns the entry that records a Put of a buffer's current text.
pub(super) fn saved(buffer: &Buffer) -> BufferOp {
    BufferOp::Saved(Saved {
        path: buffer.name().into(),
        version: buffer.version(),
        content: buffer.content(),
        digest: [0; 32],
        cause: SaveCause::Put,
    })
}

pub(super) fn notify(id: u64, text: &str) -> MetaOp {
    MetaOp::Notify {
        notice: NoticeId::new(id),
        owner: SERVER,
        level: 1,
        text: text.into(),
    }
}

/// Returns the entry that would come next in a shard, from its leader.
pub(super) fn next_entry(log: &Log, shard: Shard, op: Op) -> Entry {
    let lease = log.lease(shard).unwrap();
    Entry {
        seq: log.mark(shard).unwrap().seq.next(),
        attachment: lease.holder,
        epoch: lease.epoch,
        origin: None,
        op,
    }
}

pub(super) fn board(name: &str, text: &str) -> Change {
    let (name, text, column) = (name.into(), text.into(), None);
    Change::Board { name, text, column }
}

pub(super) fn is_error(event: &ClientEvent, code: ErrorCode) -> bool {
    matches!(event, ClientEvent::Error(error) if error.code == code)
}

pub(super) fn is_rejection(message: &ServerMessage, code: ErrorCode) -> bool {
    matches!(message, ServerMessage::Error { error, .. } if error.code == code)
}
