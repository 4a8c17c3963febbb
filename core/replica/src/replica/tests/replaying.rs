//! Replaying a journal up to any entry, and copying a session from it.

use super::recovering::{TOOL, UI, paused};
use super::*;
use crate::journal::{JournalError, Kept, Marks, MemoryFolder, Writer, salvage, write_checkpoint};
use crate::replica::replay::{ReplayError, replay};

/// Writes one run of the daemon as the next files of a journal.
fn write(folder: &mut MemoryFolder, number: u64, kept: &Kept) {
    let session = kept.checkpoint.session;
    let at = (number, kept.checkpoint.upto);
    let mut writer = Writer::begin(folder.clone(), session, at, Marks::default()).unwrap();
    write_checkpoint(folder, number, &kept.checkpoint).unwrap();
    writer.note_checkpoint(number);
    for (place, item) in &kept.items {
        writer.put(*place, item);
    }
    writer.write().unwrap();
    writer.sync().unwrap();
}

#[test]
fn every_version_can_be_replayed_even_across_a_restart() {
    let mut folder = MemoryFolder::new();
    assert_eq!(
        replay(&folder, None).err(),
        Some(ReplayError::Journal(JournalError::Nothing))
    );
    let (mut world, ui, buffer, view) = opened();
    let shard = Shard::Buffer(buffer);
    let applied = |world: &World, shard| world.state().applied(shard).unwrap();
    let mut texts = Vec::new();
    let mut type_some = |world: &mut World, typed: &str| {
        for c in typed.chars() {
            world.type_and_run(ui, view, &c.to_string());
            texts.push((applied(world, shard), world.text(buffer)));
        }
    };
    type_some(&mut world, "abc");
    write(&mut folder, 1, &world.disk.kept().unwrap());
    let last = applied(&world, Shard::Meta);
    world.crash(None);
    let next = applied(&world, Shard::Meta);
    world.rejoin(ui);
    type_some(&mut world, "de");
    write(&mut folder, 2, &world.disk.kept().unwrap());
    assert_eq!(texts.last().unwrap().1, "abcde");
    for (seq, text) in &texts {
        let node = replay(&folder, Some((shard, *seq))).unwrap();
        let found = node.state().buffer(buffer).unwrap().text().to_string();
        assert_eq!(found, *text, "{shard}:{seq}");
        assert_eq!(node.state().applied(shard), Some(*seq));
    }
    let (end, truth) = (replay(&folder, None).unwrap(), world.authority.node());
    assert_eq!(end.log().marks(), truth.log().marks());
    assert_eq!(end.state().hash(), truth.state().hash());
    // The entries that recovery appends cannot be replayed one by one.
    let between = last.next();
    assert!(between < next);
    let error = replay(&folder, Some((Shard::Meta, between))).err();
    assert_eq!(error, Some(ReplayError::Passed(Shard::Meta, between, next)));
    let head = texts.last().unwrap().0;
    let error = replay(&folder, Some((shard, head.next()))).err();
    let missing = ReplayError::Missing(shard, head.next(), Some(head));
    assert_eq!(error, Some(missing));
    let (shard, first) = (Shard::Buffer(BufferId::new(99)), Seq::new(1));
    let error = replay(&folder, Some((shard, first))).err();
    assert_eq!(error, Some(ReplayError::Missing(shard, first, None)));
}

#[test]
fn a_copy_has_the_same_text_and_undo_history_but_no_attachments() {
    let (mut world, buffer, view) = paused();
    let (key, value) = ("tool.x".into(), Some("on".into()));
    world.request_meta(TOOL, MetaOp::Setting { key, value });
    world.type_and_run(UI, view, "cd");
    world.sync_items(usize::MAX);
    let mut folder = MemoryFolder::new();
    write(&mut folder, 1, &world.disk.kept().unwrap());
    let ids = |id| {
        let (session, run) = (Uuid::from_u128(id), Uuid::from_u128(id + 1));
        (SessionId(session), Incarnation(run))
    };
    let kept = || salvage(&folder).unwrap().prefix.unwrap();
    let mut copy = Authority::recover_copy(kept(), ids(70), world.now).unwrap();
    let other = Authority::recover_copy(kept(), ids(80), world.now).unwrap();
    assert_ne!(copy.session(), other.session());
    let truth = world.authority.node();
    assert!(truth.state().meta().settings.contains_key("tool.x"));
    let (state, shard) = (copy.node().state(), Shard::Buffer(buffer));
    for (shard, seq) in truth.state().marks().filter(|(s, _)| *s != Shard::Meta) {
        assert_eq!(state.applied(shard), Some(seq), "{shard}");
        let (found, want) = (state.shard_hash(shard), truth.state().shard_hash(shard));
        assert_eq!(found, want, "{shard}");
    }
    assert!(state.meta().attachments.is_empty());
    assert!(state.meta().settings.is_empty(), "it went with its tool");
    let lease = copy.node().log().lease(shard).unwrap();
    assert_eq!(lease.holder, SERVER);
    assert!(lease.epoch > truth.log().lease(shard).unwrap().epoch);
    assert_eq!(copy.begin_journal().incarnations, [ids(70).1]);
    undo::step(copy.node_mut(), view, Direction::Back).unwrap();
    let text = copy.node().state().buffer(buffer).unwrap().text();
    assert_eq!(text.to_string(), "ab");
}
