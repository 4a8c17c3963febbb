//! Replay, refusal, snapshot and hash, over a session written by hand.

use alloc::string::{String, ToString};
use alloc::vec;

use super::*;
use crate::ids::{AttachmentId, Epoch, GroupId, SERVER};
use crate::model::entry::{
    ApplyLimits, Body, BufferOp, Dot, Entry, LayoutOp, MetaOp, Op, WindowOp,
};
use crate::text::Span;
use crate::text::edit::Splice;

const BODY: BufferId = BufferId::new(2);
const VIEW: ViewId = ViewId::Body(WindowId::new(1));

/// Returns the entry of SERVER that follows in a shard.
pub(super) fn next(state: &State, shard: Shard, op: Op) -> Entry {
    Entry {
        seq: state.applied(shard).unwrap_or_default().next(),
        attachment: SERVER,
        epoch: Epoch::default(),
        origin: None,
        op,
    }
}

fn replace(at: Span, text: &str, group: Option<u64>) -> BufferOp {
    BufferOp::Edit {
        splices: Splice::new(at, text).into(),
        group: group.map(GroupId::new),
        dot: None,
    }
}

fn select(view: ViewId, at: Span) -> BufferOp {
    BufferOp::Select(Dot { view, at })
}

fn undo(group: u64, view: Option<ViewId>) -> BufferOp {
    let group = GroupId::new(group);
    BufferOp::Undo { group, view }
}

fn redo(group: u64, view: Option<ViewId>) -> BufferOp {
    let group = GroupId::new(group);
    BufferOp::Redo { group, view }
}

/// Appends operations to a state, each with the seq that follows.
struct Script(State);

impl Script {
    fn new() -> Self {
        let (mut script, tag) = (Self(State::new()), BufferId::new(1));
        let (format, limits) = (1, ApplyLimits::default());
        script.meta(MetaOp::Genesis { format, limits });
        let create = |kind| {
            let name = String::from("/tmp/x");
            Op::Buffer(BufferOp::Create { kind, name })
        };
        let window = Op::Window(WindowOp::Create {
            tag,
            body: Body::Buffer(BODY),
        });
        for (shard, op) in [
            (Shard::Layout, Op::Layout(LayoutOp::Create { top: tag })),
            (Shard::Buffer(tag), create(BufferKind::Tag)),
            (Shard::Buffer(BODY), create(BufferKind::File)),
            (Shard::Window(WindowId::new(1)), window),
        ] {
            script.meta(MetaOp::ShardNew(shard));
            script.run(shard, op);
        }
        script.edit(BufferOp::ViewAdd(VIEW));
        script
    }

    fn entry(&self, shard: Shard, op: Op) -> Entry {
        next(&self.0, shard, op)
    }

    fn run(&mut self, shard: Shard, op: Op) {
        let entry = self.entry(shard, op);
        self.0.apply(shard, &entry).unwrap();
    }

    /// Returns why an operation does not apply.
    fn refusal(&mut self, shard: Shard, op: Op) -> ApplyError {
        self.0.apply(shard, &self.entry(shard, op)).unwrap_err()
    }

    fn meta(&mut self, op: MetaOp) {
        self.run(Shard::Meta, Op::Meta(op));
    }

    fn edit(&mut self, op: BufferOp) {
        self.run(Shard::Buffer(BODY), Op::Buffer(op));
    }

    fn insert(&mut self, q: u64, text: &str, group: u64) {
        self.edit(replace(Span::at(q), text, Some(group)));
    }

    fn buffer(&self) -> &Buffer {
        self.0.buffer(BODY).unwrap()
    }
}

#[test]
fn an_entry_of_another_seq_or_shard_is_refused_and_changes_nothing() {
    let mut script = Script::new();
    script.insert(0, "abc", 1);
    let before = script.0.hash();
    let right = script.entry(Shard::Buffer(BODY), Op::Buffer(select(VIEW, Span::at(0))));
    for wrong in [0, right.seq.raw() - 1, right.seq.raw() + 1, u64::MAX] {
        let entry = Entry {
            seq: Seq::new(wrong),
            ..right.clone()
        };
        let error = script.0.apply(Shard::Buffer(BODY), &entry).unwrap_err();
        assert!(matches!(error, ApplyError::WrongSeq { .. }));
    }
    for (shard, error) in [
        (Shard::Layout, ApplyError::DoesNotFit),
        (Shard::Buffer(BufferId::new(99)), ApplyError::UnknownShard),
    ] {
        assert_eq!(script.0.apply(shard, &right), Err(error));
    }
    for op in [
        select(VIEW, Span::new(2, 9)),
        select(ViewId::Top, Span::at(0)),
        replace(Span::new(1, 9), "", None),
        undo(7, None),
        BufferOp::Create {
            kind: BufferKind::File,
            name: String::new(),
        },
        BufferOp::ViewAdd(VIEW),
    ] {
        let error = script.refusal(Shard::Buffer(BODY), Op::Buffer(op));
        assert!(matches!(error, ApplyError::Op(_)));
    }
    assert_eq!(script.0.hash(), before);
}

#[test]
fn a_snapshot_and_the_tail_equal_the_live_state() {
    let mut live = Script::new();
    live.insert(0, "héllo\n", 1);
    let mut copy = Script(State::from_snapshot(&live.0.to_snapshot()).unwrap());
    assert_eq!(copy.0.hash(), live.0.hash());
    for script in [&mut live, &mut copy] {
        script.insert(6, "wörld", 2);
        script.edit(undo(2, Some(VIEW)));
        script.edit(redo(2, None));
    }
    assert_eq!(copy.0.hash(), live.0.hash());
    assert_eq!(live.buffer().text().to_string(), "héllo\nwörld");
    let error = |bytes: &[u8]| State::from_snapshot(bytes).unwrap_err();
    assert_eq!(error(b""), SnapshotError::Bytes);
    assert_eq!(error(&[9]), SnapshotError::Version(9));
    let mut long = live.0.to_snapshot();
    long.push(0);
    assert_eq!(error(&long), SnapshotError::Bytes);
}

#[test]
fn a_clone_does_not_see_later_entries() {
    let mut script = Script::new();
    script.insert(0, "abc", 1);
    let clone = script.0.clone();
    let before = clone.hash();
    script.insert(0, "x", 2);
    assert_eq!(clone.hash(), before);
    assert_ne!(script.0.hash(), before);
}

#[test]
fn the_hash_tells_every_part_apart() {
    let mut script = Script::new();
    let mut seen = vec![script.0.hash()];
    script.insert(0, "abc", 1);
    seen.push(script.0.hash());
    script.edit(select(VIEW, Span::new(0, 1)));
    seen.push(script.0.hash());
    script.edit(BufferOp::Origin { view: VIEW, at: 1 });
    seen.push(script.0.hash());
    script.run(Shard::Layout, Op::Layout(LayoutOp::Focus(Some(VIEW))));
    seen.push(script.0.hash());
    let op = MetaOp::Setting {
        key: String::from("k"),
        value: Some(String::from("v")),
    };
    script.meta(op);
    seen.push(script.0.hash());
    for (i, hash) in seen.iter().enumerate() {
        assert!(!seen[..i].contains(hash), "{i}");
    }
}

#[test]
fn undoing_back_to_the_saved_text_makes_the_buffer_clean() {
    let mut script = Script::new();
    script.insert(0, "a", 1);
    let (version, content) = (script.buffer().version(), script.buffer().content());
    let saved = crate::model::entry::Saved {
        version,
        content,
        digest: [0; 32],
        path: String::from("/tmp/x"),
        cause: crate::model::entry::SaveCause::Put,
    };
    script.insert(1, "b", 2);
    script.edit(BufferOp::Saved(saved));
    assert!(
        script.buffer().is_modified(),
        "typed on while the file was written"
    );
    script.edit(undo(2, None));
    assert!(!script.buffer().is_modified());
    script.edit(redo(2, None));
    assert!(script.buffer().is_modified());
    script.edit(undo(2, None));
    script.edit(undo(1, None));
    assert!(script.buffer().is_modified());
}

#[test]
fn undo_takes_back_groups_and_a_new_edit_ends_redo() {
    let mut script = Script::new();
    for (q, text, group) in [
        (0, "ab", 1),
        (2, "c", 1),
        (0, "X", 2),
        (4, "Y", 2),
        (1, "Z", 3),
    ] {
        script.insert(q, text, group);
    }
    let text = |script: &Script| script.buffer().text().to_string();
    assert_eq!(text(&script), "XZabcY");
    script.edit(undo(3, Some(VIEW)));
    script.edit(undo(2, Some(VIEW)));
    assert_eq!(text(&script), "abc");
    script.edit(redo(2, None));
    assert_eq!(text(&script), "XabcY");
    script.insert(0, "!", 4);
    assert_eq!(script.buffer().redo_group(), None);
    script.edit(undo(4, Some(VIEW)));
    script.edit(undo(2, Some(VIEW)));
    script.edit(undo(1, Some(VIEW)));
    assert_eq!(text(&script), "");
    assert_eq!(script.buffer().undo_group(), None);
}

#[test]
fn history_is_bounded_in_bytes_and_keeps_the_newest_group() {
    let mut script = Script::new();
    let limits = ApplyLimits {
        undo_len: 1000,
        ..ApplyLimits::default()
    };
    let mut buffer = script.buffer().clone();
    for group in 1..=100 {
        for (at, text) in [
            (Span::at(0), "x".repeat(50)),
            (Span::new(0, 50), String::new()),
        ] {
            let edit = replace(at, &text, Some(group));
            buffer.apply(&edit, None, &limits).unwrap();
        }
    }
    let mut count = 0;
    while let Some(group) = buffer.undo_group() {
        buffer
            .apply(&BufferOp::Undo { group, view: None }, None, &limits)
            .unwrap();
        count += 1;
    }
    assert!((1..=6).contains(&count), "{count}");
    script.insert(0, "", 1);
}

#[test]
fn a_deleted_shard_is_unknown_and_its_part_is_gone() {
    let mut script = Script::new();
    script.meta(MetaOp::ShardDel(Shard::Buffer(BODY)));
    assert!(script.0.buffer(BODY).is_none());
    let error = script.refusal(Shard::Buffer(BODY), Op::Buffer(BufferOp::ViewDel(VIEW)));
    assert_eq!(error, ApplyError::UnknownShard);
}

#[test]
fn what_a_party_set_goes_with_it_and_epochs_only_rise() {
    let mut script = Script::new();
    let id = AttachmentId::new(1);
    let attach = MetaOp::Attach {
        id,
        kind: crate::model::entry::AttachmentKind::Tool,
        name: String::new(),
    };
    script.meta(attach.clone());
    let notify = MetaOp::Notify {
        notice: crate::ids::NoticeId::new(1),
        owner: id,
        level: 1,
        text: String::from("hi"),
    };
    script.meta(notify);
    let grant = |epoch| MetaOp::LeaseGrant {
        shard: Shard::Layout,
        to: id,
        epoch: Epoch::new(epoch),
        head: Seq::default(),
        chain: crate::model::entry::ChainHash::default(),
    };
    script.meta(grant(1));
    script.refusal(Shard::Meta, Op::Meta(grant(1)));
    script.meta(MetaOp::Detach(id));
    assert!(script.0.meta().notices.is_empty());
    // An attachment id is never reused.
    script.refusal(Shard::Meta, Op::Meta(attach));
}

#[test]
fn the_windows_of_a_buffer_are_those_that_show_it() {
    let mut script = Script::new();
    let check = |state: &State| {
        for buffer in 0..9 {
            let buffer = BufferId::new(buffer);
            let shows = |window: &Window| window.body == Body::Buffer(buffer);
            let of = state.windows().filter(|(_, it)| shows(it));
            assert!(state.windows_of(buffer).eq(of.map(|(id, _)| id)));
            let with = state
                .windows()
                .filter(|(_, it)| shows(it) || it.tag == buffer);
            assert!(state.windows_with(buffer).eq(with.map(|(id, _)| id)));
        }
    };
    check(&script.0);
    let (other, shard) = (BufferId::new(7), Shard::Window(WindowId::new(5)));
    script.meta(MetaOp::ShardNew(shard));
    let (tag, body) = (other, Body::Buffer(BODY));
    let ops = [
        WindowOp::Create { tag, body },
        WindowOp::Body(Body::Buffer(other)),
        WindowOp::Body(Body::Term(TermId::new(99))),
        WindowOp::Body(body),
    ];
    for op in ops {
        script.run(shard, Op::Window(op));
        check(&script.0);
        check(&State::from_snapshot(&script.0.to_snapshot()).unwrap());
    }
    assert_eq!(script.0.windows_of(BODY).count(), 2);
    script.meta(MetaOp::ShardDel(shard));
    check(&script.0);
    assert_eq!(script.0.windows_with(other).count(), 0);
}

#[test]
fn a_buffer_is_found_by_the_name_that_it_has_by_now() {
    let mut script = Script::new();
    let check = |state: &State| {
        for name in ["/tmp/x", "/tmp/y", "/tmp", ""] {
            let is_named =
                |buffer: &Buffer| buffer.name() == name && buffer.kind() != BufferKind::Tag;
            let first = state.buffers().find(|(_, buffer)| is_named(buffer));
            assert_eq!(state.buffer_named(name), first.map(|(id, _)| id), "{name}");
        }
    };
    check(&script.0);
    let (group, view) = (GroupId::new(1), None);
    let name = |name: &str, group| BufferOp::Name {
        name: name.into(),
        group,
    };
    let ops = [
        name("/tmp/y", Some(group)),
        BufferOp::Undo { group, view },
        BufferOp::Redo { group, view },
        name("", None),
        name("/tmp/x", None),
    ];
    let before = script.0.clone();
    for op in ops {
        script.edit(op);
        check(&script.0);
        check(&State::from_snapshot(&script.0.to_snapshot()).unwrap());
    }
    script.refusal(Shard::Buffer(BODY), Op::Buffer(undo(9, None)));
    check(&script.0);
    // Two of one name: the first is found, then the other.
    let other = Shard::Buffer(BufferId::new(0));
    script.meta(MetaOp::ShardNew(other));
    let create = BufferOp::Create {
        kind: BufferKind::Scratch,
        name: "/tmp/x".into(),
    };
    script.run(other, Op::Buffer(create));
    check(&script.0);
    for shard in [other, Shard::Buffer(BODY)] {
        script.meta(MetaOp::ShardDel(shard));
        check(&script.0);
    }
    check(&before);
}

#[test]
fn a_reader_gets_only_what_has_changed() {
    let mut script = Script::new();
    let mut buffers = script.0.bookmark();
    let mut windows = script.0.bookmark();
    assert!(script.0.changed_buffers(&mut buffers, []).is_empty());
    for _ in 0..3 * changes::KEPT_COUNT {
        for _ in 0..2 {
            script.insert(0, "a", 1);
            assert_eq!(script.0.changed_buffers(&mut buffers, []), [BODY].into());
            assert!(script.0.changed_windows(&mut windows, []).is_empty());
        }
        script.edit(undo(1, None));
        assert_eq!(script.0.changed_windows(&mut windows, []).len(), 1);
    }
    script.meta(MetaOp::ShardDel(Shard::Buffer(BODY)));
    assert_eq!(script.0.changed_buffers(&mut buffers, []), [BODY].into());
    assert_eq!(script.0.buffers_ending_in("x").count(), 0);
}

#[test]
fn everything_has_changed_for_a_reader_of_another_state_or_one_far_behind() {
    let mut script = Script::new();
    let mut fork = Script(script.0.clone());
    script.insert(0, "a", 1);
    fork.insert(0, "b", 1);
    let restored = State::from_snapshot(&script.0.to_snapshot()).unwrap();
    let bookmark = script.0.bookmark();
    for _ in 0..changes::KEPT_COUNT {
        script.edit(undo(1, None));
        script.edit(redo(1, None));
    }
    for state in [fork.0, restored, script.0] {
        let changed = state.changed_buffers(&mut bookmark.clone(), [BufferId::new(9)]);
        assert_eq!(changed, [1, 2, 9].map(BufferId::new).into());
        assert!(state.buffers_ending_in("x").eq([BODY]));
    }
}
