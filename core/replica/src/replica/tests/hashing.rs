//! Incremental hashes always equal those computed from scratch.

use super::*;
use crate::dice::Dice;
use crate::model::entry::ChainHash;
use crate::replica::judge;

const VIEW: ViewId = ViewId::Top;

/// A leader and a follower of one buffer, whose undo history is limited to 4,000 bytes.
struct Pair {
    leader: Node,
    follower: Node,
    buffer: BufferId,
    dice: Dice,
}

impl Pair {
    fn new() -> Self {
        let mut leader = Node::authority();
        let limits = ApplyLimits {
            undo_len: 4000,
            ..ApplyLimits::default()
        };
        let genesis = MetaOp::Genesis { format: 1, limits };
        leader.append_meta(genesis).unwrap();
        let marks = leader.log().marks();
        let follower = Node::mirror(AttachmentId::new(1), leader.state().clone(), &marks, 1);
        let buffer = leader.new_buffer(BufferKind::File, "/a").unwrap();
        leader
            .append_buffer(buffer, BufferOp::ViewAdd(VIEW))
            .unwrap();
        let mut pair = Self {
            leader,
            follower,
            buffer,
            dice: Dice(11),
        };
        pair.follow();
        pair
    }

    fn shard(&self) -> Shard {
        Shard::Buffer(self.buffer)
    }

    fn follow(&mut self) {
        for shard in [Shard::Meta, self.shard()] {
            let seq = self.follower.state().applied(shard).unwrap_or_default();
            let records: Vec<SharedRecord> = self.leader.log().after(shard, seq).cloned().collect();
            for record in records {
                self.follower.follow(shard, &record.bytes).unwrap();
            }
        }
    }

    fn act(&mut self) {
        let buffer = self.leader.state().buffer(self.buffer).unwrap();
        let len = buffer.text().len();
        let q0 = self.dice.below(len + 1);
        let at = Span::new(q0, (q0 + self.dice.below(9)).min(len));
        let (undo, redo) = (buffer.undo_group(), buffer.redo_group());
        let view = Some(VIEW);
        let op = match (self.dice.below(12), undo, redo) {
            (0, Some(group), _) => BufferOp::Undo { group, view },
            (1, _, Some(group)) => BufferOp::Redo { group, view },
            (2, ..) => BufferOp::Load {
                text: "loaded\n".repeat(50),
            },
            (3, ..) => BufferOp::Name {
                name: format!("/{q0}"),
                group: undo,
            },
            (4, ..) => BufferOp::Select(Dot { view: VIEW, at }),
            (5, ..) => {
                let count = self.dice.below(200);
                self.annotate(count)
            }
            (6, ..) if self.dice.below(9) == 0 => edit_op(at, "", None),
            (7, ..) => edit_op(at, &"long é ".repeat(70), Some(self.leader.new_group())),
            _ => {
                let group = undo.unwrap_or(self.leader.new_group());
                edit_op(at, "x", Some(group))
            }
        };
        self.leader.append_buffer(self.buffer, op).unwrap();
    }

    /// Returns annotations anywhere in the text, most of them short.
    fn annotate(&mut self, count: u64) -> BufferOp {
        let buffer = self.leader.state().buffer(self.buffer).unwrap();
        let len = buffer.text().len();
        let mut anywhere = |number| {
            let q0 = self.dice.below(len + 1);
            let q1 = (q0 + self.dice.below(5)).min(len);
            annotation(Span::new(q0, q1), &format!("{number}"))
        };
        BufferOp::Annotate {
            owner: AttachmentId::new(1),
            layer: String::from("check"),
            spans: (0..count).map(&mut anywhere).collect(),
        }
    }

    /// Proposes two changes. The second is refused, so the first is rolled back.
    fn fail(&mut self) {
        let buffer = self.buffer;
        let base = self.leader.state().buffer(buffer).unwrap().version().raw();
        let changes = vec![
            edit(buffer, base, (0, 0), "rolled back"),
            edit(buffer, base + 1, (u64::MAX, u64::MAX), "refused"),
        ];
        let proposal = proposal(AttachmentId::new(1), ProposalId::new(1), changes);
        let before = self.leader.state().shard_hash(self.shard());
        assert!(judge::decide(&mut self.leader, &proposal).0.is_err());
        assert_eq!(self.leader.state().shard_hash(self.shard()), before);
    }
}

#[test]
fn an_incremental_hash_equals_one_computed_from_scratch() {
    let mut pair = Pair::new();
    let shard = pair.shard();
    for round in 0..300 {
        for _ in 0..pair.dice.below(20) {
            pair.act();
            if pair.dice.below(30) == 0 {
                pair.fail();
            }
        }
        pair.follow();
        if round % 5 == 0 {
            pair.leader.prepare_hash(shard, 300);
        }
        let fresh = pair.leader.state().shard_hash(shard);
        assert_eq!(pair.leader.shard_hash(shard), fresh, "round {round}");
        // The follower hashes at other times, and its rope has other pieces.
        if pair.dice.below(3) == 0 {
            assert_eq!(pair.follower.shard_hash(shard), fresh, "round {round}");
        }
        if round % 20 == 0 {
            let bytes = pair.leader.state().to_snapshot();
            let read = State::from_snapshot(&bytes).unwrap();
            assert_eq!(read.shard_hash(shard), fresh, "from its snapshot");
            assert_eq!(read.to_snapshot(), bytes);
        }
    }
}

#[test]
fn shards_of_all_kinds_are_hashed_again_when_they_have_new_entries() {
    let mut world = World::new();
    let node = world.authority.node_mut();
    let shards: Vec<Shard> = node.log().shards().collect();
    let hashes = |node: &mut Node| -> Vec<[u8; 32]> {
        shards.iter().map(|shard| node.shard_hash(*shard)).collect()
    };
    let before = hashes(node);
    assert_eq!(hashes(node), before);
    windows::focus(node, Some(ViewId::Top)).unwrap();
    let after = hashes(node);
    for ((shard, before), after) in shards.iter().zip(before).zip(after) {
        assert_eq!(before == after, *shard != Shard::Layout, "{shard}");
        assert_eq!(after, node.state().shard_hash(*shard));
    }
}

#[test]
fn a_hash_costs_what_changed_and_a_long_text_is_read_ahead() {
    let mut pair = Pair::new();
    let shard = pair.shard();
    let text = "x".repeat(100_000);
    let load = BufferOp::Load { text };
    pair.leader.append_buffer(pair.buffer, load).unwrap();
    assert_eq!(pair.leader.hash_cost(shard), 100_000);
    assert!(!pair.leader.prepare_hash(shard, 50_000));
    assert!((40_000..60_000).contains(&pair.leader.hash_cost(shard)));
    assert!(pair.leader.prepare_hash(shard, 100_000));
    assert_eq!(pair.leader.hash_cost(shard), 0);
    pair.leader.shard_hash(shard);
    for q in 0..300 {
        let group = Some(GroupId::new(1));
        let op = edit_op(Span::at(50_000 + q), "y", group);
        pair.leader.append_buffer(pair.buffer, op).unwrap();
    }
    let cost = pair.leader.hash_cost(shard);
    assert!((300..3000).contains(&cost), "{cost}");
    let fresh = pair.leader.state().shard_hash(shard);
    assert_eq!(pair.leader.shard_hash(shard), fresh);
    assert_eq!(pair.leader.hash_cost(shard), 0, "nothing came since");
}

#[test]
fn a_buffer_with_the_most_annotations_can_be_marked_during_typing() {
    let mut pair = Pair::new();
    let shard = pair.shard();
    let text = "x".repeat(300_000);
    let load = BufferOp::Load { text };
    pair.leader.append_buffer(pair.buffer, load).unwrap();
    let all = pair.annotate(limits::ANNOTATION_COUNT_MAX as u64);
    pair.leader.append_buffer(pair.buffer, all).unwrap();
    // Their messages are hashed ahead, in slices.
    let mut turns = 1;
    while !pair.leader.prepare_hash(shard, limits::MARK_LEN_MAX) {
        turns += 1;
    }
    assert!((10..20).contains(&turns), "{turns}");
    assert_eq!(pair.leader.hash_cost(shard), 0);
    pair.leader.shard_hash(shard);
    let group = Some(GroupId::new(1));
    for q in 0..limits::MARK_COUNT_MIN {
        let op = edit_op(Span::at(150_000 + q), "y", group);
        pair.leader.append_buffer(pair.buffer, op).unwrap();
    }
    let cost = pair.leader.hash_cost(shard);
    let earned = limits::MARK_COUNT_MIN * limits::MARK_EARNED_LEN;
    assert!(cost < earned, "{cost} bytes for {earned}");
    let same = |pair: &mut Pair| {
        let read = State::from_snapshot(&pair.leader.state().to_snapshot()).unwrap();
        assert_eq!(pair.leader.shard_hash(shard), read.shard_hash(shard));
    };
    same(&mut pair);
    // First many annotations collapse to one position, then all.
    for at in [Span::new(1000, 200_000), Span::new(0, 101_000)] {
        let op = edit_op(at, "z", group);
        pair.leader.append_buffer(pair.buffer, op).unwrap();
        same(&mut pair);
    }
}

#[test]
fn the_metalog_of_many_shards_is_hashed_at_the_cost_of_what_changed() {
    let mut node = Node::authority();
    let shard = |number| Shard::Buffer(BufferId::new(number));
    let count = 20_000;
    for number in 0..count {
        node.append_meta(MetaOp::ShardNew(shard(number))).unwrap();
    }
    let reclaim = |number, epoch| MetaOp::LeaseReclaim {
        shard: shard(number),
        epoch: Epoch::new(epoch),
        head: Seq::default(),
        chain: ChainHash::default(),
    };
    let mut seen = BTreeSet::new();
    // Two leases with each other's epochs are not the same as before.
    let ops = [
        MetaOp::ShardDel(shard(7)),
        reclaim(1, 2),
        reclaim(2, 3),
        reclaim(1, 3),
        reclaim(2, 4),
        reclaim(1, 4),
    ];
    for op in ops {
        node.append_meta(op).unwrap();
        assert!(node.hash_cost(Shard::Meta) < limits::MARK_EARNED_LEN);
        let hash = node.shard_hash(Shard::Meta);
        assert!(seen.insert(hash));
        let read = State::from_snapshot(&node.state().to_snapshot()).unwrap();
        assert_eq!(read.shard_hash(Shard::Meta), hash);
    }
}
