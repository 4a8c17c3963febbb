//! Each limit is accepted, and one more is refused atomically, with a message.

use super::*;
use crate::replica::judge;

use crate::model::entry::Exec;
use crate::protocol::wire::WireError;

/// A limit's name, its value, an action of a given size, and the message for exceeding it.
type Row = (
    &'static str,
    usize,
    fn(&mut Node, BufferId, usize) -> Result<(), String>,
    &'static str,
);

fn to_message<T, E: ToString>(result: Result<T, E>) -> Result<(), String> {
    result.map(|_| ()).map_err(|error| error.to_string())
}

fn apply(node: &mut Node, id: BufferId, op: BufferOp) -> Result<(), String> {
    to_message(node.append_buffer(id, op))
}

/// Appends an entry of exactly `len` bytes.
fn entry_of(node: &mut Node, id: BufferId, len: usize) -> Result<(), String> {
    let of = |len: usize| edit_op(Span::at(0), &"x".repeat(len), Some(GroupId::new(1)));
    let entry = |op| next_entry(node.log(), Shard::Buffer(id), Op::Buffer(op));
    let rest = stored::encode_entry(&entry(of(len))).len() - len;
    let op = of(len - rest);
    assert_eq!(stored::encode_entry(&entry(op.clone())).len(), len);
    apply(node, id, op)
}

fn propose(node: &mut Node, id: BufferId, texts: &[String]) -> Result<(), String> {
    let base = node.state.buffer(id).unwrap().version().raw();
    let changes = texts.iter().map(|text| edit(id, base, (0, 0), text));
    let proposal = proposal(SERVER, node.new_proposal(), changes.collect());
    to_message(judge::decide(node, &proposal).0)
}

const ROWS: [Row; 10] = [
    (
        "name of a buffer",
        limits::NAME_LEN_MAX,
        |node, _, n| to_message(node.new_buffer(BufferKind::File, &"x".repeat(n))),
        "the name: more than 4096",
    ),
    (
        "name in a rename",
        limits::NAME_LEN_MAX,
        |node, id, n| {
            let (name, group) = ("x".repeat(n), None);
            apply(node, id, BufferOp::Name { name, group })
        },
        "the name: more than 4096",
    ),
    (
        "name of a setting",
        limits::NAME_LEN_MAX,
        |node, id, n| {
            let (key, value) = ("x".repeat(n), None);
            apply(node, id, BufferOp::Setting { key, value })
        },
        "the name of the setting: more than 4096",
    ),
    (
        "label",
        limits::NAME_LEN_MAX,
        |node, _, n| to_message(node.append_meta(MetaOp::Label("x".repeat(n)))),
        "the name: more than 4096",
    ),
    (
        "notice",
        limits::MESSAGE_LEN_MAX,
        |node, _, n| to_message(node.append_meta(notify(1, &"x".repeat(n)))),
        "the notice: more than 16384",
    ),
    (
        "load",
        limits::PIECE_LEN_MAX,
        |node, id, n| {
            let text = "x".repeat(n);
            apply(node, id, BufferOp::Load { text })
        },
        "the text to load: more than 1048576",
    ),
    (
        "entry",
        limits::ENTRY_LEN_MAX,
        entry_of,
        "bytes at once: more than 4194304",
    ),
    (
        "splices",
        limits::SPLICE_COUNT_MAX,
        |node, id, n| {
            let splices = vec![Splice::new(Span::at(0), "x"); n].into();
            let (group, dot) = (Some(GroupId::new(1)), None);
            apply(
                node,
                id,
                BufferOp::Edit {
                    splices,
                    group,
                    dot,
                },
            )
        },
        "too many changes in one edit: 262145 (the limit is 262144)",
    ),
    (
        "annotations",
        limits::ANNOTATION_COUNT_MAX,
        |node, id, n| {
            let annotate = BufferOp::Annotate {
                owner: SERVER,
                layer: "lint".into(),
                spans: vec![annotation(Span::at(0), ""); n],
            };
            apply(node, id, annotate)
        },
        "annotations in one layer: limit reached",
    ),
    (
        "changes of a proposal",
        limits::CHANGE_COUNT_MAX,
        |node, id, n| propose(node, id, &vec!["x".into(); n]),
        "more than 4096 changes",
    ),
];

#[test]
fn each_limit_is_accepted_and_one_more_is_refused_atomically() {
    for (what, limit, reach, message) in ROWS {
        let mut node = Node::authority();
        let id = node.new_buffer(BufferKind::File, "/a").unwrap();
        let text = "text".into();
        apply(&mut node, id, BufferOp::Load { text }).unwrap();
        for n in [limit - 1, limit] {
            assert_eq!(reach(&mut node, id, n), Ok(()), "{what}: {n} of {limit}");
        }
        let before = (node.state.hash(), node.log.marks());
        let refused = reach(&mut node, id, limit + 1).unwrap_err();
        assert!(refused.contains(message), "{what}: {refused}");
        assert!((node.state.hash(), node.log.marks()) == before, "{what}");
        let small = if what == "entry" { 100 } else { 1 };
        assert_eq!(reach(&mut node, id, small), Ok(()));
    }
}

#[test]
fn an_oversized_proposal_is_refused_atomically() {
    let mut node = Node::authority();
    let id = node.new_buffer(BufferKind::File, "/a").unwrap();
    let half = limits::PROPOSAL_LEN_MAX / 2;
    let of = |len: usize| vec!["x".repeat(half), "x".repeat(len)];
    propose(&mut node, id, &of(half - 100)).unwrap();
    let before = (node.state.hash(), node.log.marks());
    let refused = propose(&mut node, id, &of(half + 1)).unwrap_err();
    assert!(refused.contains("more than 3 MiB at once"), "{refused}");
    assert!((node.state.hash(), node.log.marks()) == before);
}

#[test]
fn the_number_of_shards_is_limited() {
    let mut node = Node::authority();
    while node.state.shard_count() < limits::SHARD_COUNT_MAX as u64 {
        let id = BufferId::new(node.alloc());
        node.create_shard(Shard::Buffer(id)).unwrap();
    }
    let before = node.log.marks();
    let refused = node.new_buffer(BufferKind::File, "/a").unwrap_err();
    assert_eq!(refused.to_string(), "buffers and windows: more than 80000");
    assert!(node.log.marks() == before);
    assert_eq!(node.state.shard_count(), limits::SHARD_COUNT_MAX as u64);
}

#[test]
fn the_oldest_notices_and_commands_are_dropped() {
    let mut node = Node::authority();
    for number in 1..=limits::NOTICE_COUNT_MAX + 1 {
        node.append_meta(notify(number as u64, "")).unwrap();
        let known = &node.state.meta().notices;
        assert_eq!(known.len(), number.min(limits::NOTICE_COUNT_MAX));
    }
    assert!(!node.state.meta().notices.contains_key(&NoticeId::new(1)));
    for number in 1..=limits::EXEC_COUNT_MAX + 1 {
        let exec = Exec {
            id: ExecId::new(number as u64),
            asked_by: SERVER,
            view: ViewId::Top,
            buffer: BufferId::new(1),
            version: Version::new(1),
            at: Span::at(0),
            text: String::new(),
            argument: String::new(),
            is_look: false,
        };
        node.append_meta(MetaOp::Exec(exec.into())).unwrap();
        let known = &node.state.meta().execs;
        assert_eq!(known.len(), number.min(limits::EXEC_COUNT_MAX));
    }
    assert_eq!(node.state.meta().execs[0].id, ExecId::new(2));
}

#[test]
fn a_clients_appends_have_the_same_limits() {
    let (mut world, ui, buffer, _) = opened();
    let shard = Shard::Buffer(buffer);
    let truth = |world: &World| world.log().mark(shard).unwrap();
    let attachment = world.id(ui);
    let text = |len: usize| edit_op(Span::at(0), &"x".repeat(len), Some(GroupId::new(1)));
    let name = |len: usize| BufferOp::Name {
        name: "x".repeat(len),
        group: None,
    };
    let half = limits::APPEND_LEN_MAX / 2;
    for (ops, message) in [
        (vec![name(limits::NAME_LEN_MAX + 1)], "the name: more than"),
        (
            vec![text(limits::ENTRY_LEN_MAX)],
            "bytes at once: more than",
        ),
        (
            vec![text(half), text(half)],
            "bytes in one append: more than",
        ),
        (vec![name(limits::NAME_LEN_MAX)], ""),
    ] {
        let before = truth(&world);
        let seqs = (before.seq.raw() + 1..).map(Seq::new);
        let encode = |(seq, op)| {
            let entry = next_entry(world.log(), shard, Op::Buffer(op));
            stored::encode_entry(&Entry { seq, ..entry })
        };
        let entries: Vec<_> = seqs.zip(ops).map(encode).collect();
        let node = world.authority.node_mut();
        let accepted = node.accept(attachment, &[(shard, entries)]);
        match accepted {
            Ok(_) => assert_eq!(message, ""),
            Err(error) => {
                let error = error.to_string();
                assert!(!message.is_empty() && error.starts_with(message), "{error}");
                assert_eq!(truth(&world), before);
            }
        }
    }
}

#[test]
fn a_pasted_text_of_any_length_arrives_and_is_one_step_of_undo() {
    let mut world = World::new();
    let (ui, other) = (world.ui(), world.watcher());
    let (buffer, view) = world.open(ui, "/a");
    world.is_marking = false;
    let text = "é漢\n".repeat(limits::ENTRY_LEN_MAX / 5);
    assert!(text.len() > limits::ENTRY_LEN_MAX);
    let node = world.node(ui);
    let group = node.new_group();
    buffers::type_text(node, view, "old", group).unwrap();
    buffers::select(node, view, Span::new(0, 3)).unwrap();
    let group = node.new_group();
    let all = Span::new(0, text.chars().count() as u64);
    buffers::replace(node, view, Splice::new(Span::new(0, 3), &*text), all, group).unwrap();
    assert_eq!(node.view(view).unwrap().dot, all);
    world.peer(ui).flush();
    for message in &world.peer(ui).to_daemon {
        assert!(encode_client(message).len() <= limits::FRAME_LEN_MAX);
    }
    world.run();
    assert!(world.text(buffer) == text);
    assert!(world.text_in(other, buffer) == text);
    let node = world.node(ui);
    node.append_buffer(buffer, BufferOp::Undo { group, view: None })
        .unwrap();
    assert_eq!(world.text_in(ui, buffer), "old");
}

#[test]
fn frames_and_noise_have_their_limits() {
    let frame = |whole: usize| {
        let len = u32::try_from(whole - 4).unwrap();
        let mut frames = Frames::new(len.to_le_bytes().to_vec());
        frames.push(&[9, 0]);
        frames.next_client()
    };
    assert_eq!(frame(limits::FRAME_LEN_MAX - 1), Ok(None));
    assert_eq!(frame(limits::FRAME_LEN_MAX), Ok(None));
    let len = limits::FRAME_LEN_MAX + 1;
    assert_eq!(frame(len), Err(WireError::Length(len as u64)));
    for (noise, is_taken) in [
        (wire::NOISE_LEN_MAX - 1, true),
        (wire::NOISE_LEN_MAX, true),
        (wire::NOISE_LEN_MAX + 1, false),
    ] {
        let mut reader = wire::PreambleReader::default();
        let mut stream = vec![b'x'; noise];
        stream.extend(wire::Preamble::new("b").encode());
        let found = stream
            .chunks(997)
            .try_fold(None, |found, piece| match found {
                Some(found) => Ok(Some(found)),
                None => reader.push(piece),
            });
        assert_eq!(
            found.is_ok_and(|found| found.is_some()),
            is_taken,
            "{noise}"
        );
    }
}
