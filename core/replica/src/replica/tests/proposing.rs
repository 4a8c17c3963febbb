//! Proposals are routed, rebased and applied atomically, once.

use super::*;

#[test]
fn a_proposal_is_rebased_over_concurrent_typing() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    let (id, message) = world.prepare(tool, edit(buffer, 6, (3, 6), "DEF"));
    world.peer(tool).queue(message);
    world.prepend(ui, view, "12");
    let landed = world.outcome(tool, id).unwrap().unwrap();
    assert_eq!(world.text(buffer), "12abcDEF");
    assert_eq!(landed[0].version, Version::new(9));
    world.undo(ui, view);
    world.run();
    assert_eq!(world.text(buffer), "12abcdef", "one proposal is one undo");
    world.check();
}

#[test]
fn a_file_is_edited_while_it_is_loaded() {
    let (mut world, ui, ..) = with_tool();
    let buffer = world.new_file("/tmp/big");
    world.authority.begin_load(Shard::Buffer(buffer));
    world.load(buffer, "abc\n");
    world.settle();
    let version = world.buffer(buffer).version().raw();
    let (id, message) = world.prepare(ui, edit(buffer, version, (0, 1), "X"));
    world.load(buffer, "def\n");
    world.send(ui, message);
    world.assert_accepted(ui, id);
    world.check_text(buffer, "Xbc\ndef\n");
}

#[test]
fn an_overlap_is_a_conflict_and_nothing_is_applied() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    let (other, _) = world.open(ui, "/tmp/y");
    world.type_at(ui, view, Span::new(2, 4), "!");
    world.run();
    let before = world.state().hash();
    let changes = vec![
        edit(other, 0, (0, 0), "new"),
        append("/tmp/+Errors", "x"),
        edit(buffer, 6, (3, 6), "DEF"),
    ];
    let refusal = world.decide(tool, changes).unwrap_err();
    assert!(matches!(refusal, Refusal::Conflict { .. }), "{refusal:?}");
    assert_eq!(world.state().hash(), before);
    world.check();
    world.type_and_run(ui, view, "?");
    world.check();
}

#[test]
fn the_daemon_decides_when_no_ui_is_attached() {
    let mut world = World::new();
    let tool = world.tool();
    let landed = world.decide(tool, [board("+Todo", "one\n")]).unwrap();
    assert_eq!(world.text(landed[0].buffer.unwrap()), "one\n");
    assert!(landed[0].window.is_some());
    world.check();
}

#[test]
fn bad_proposals_are_refused_with_what_is_wrong() {
    let (mut world, _, tool, buffer, _) = with_tool();
    let missing = BufferId::new(99);
    let out_of_range: fn(&Refusal) -> bool = |it| matches!(it, Refusal::OutOfRange(_));
    let too_long = |it: &Refusal| matches!(it, Refusal::OutOfRange(_) | Refusal::Refused(_));
    let stale = |it: &Refusal| matches!(it, Refusal::Stale { .. });
    let not_found = |it: &Refusal| matches!(it, Refusal::NotFound(_));
    let before = world.state().hash();
    for (change, is_right) in [
        (edit(buffer, 6, (4, 3), ""), out_of_range),
        (edit(buffer, 6, (4, 9), ""), too_long),
        (edit(buffer, 7, (0, 0), ""), stale),
        (edit(missing, 0, (0, 0), ""), not_found),
        (Change::Close(WindowId::new(99)), not_found),
    ] {
        let refusal = world.decide(tool, [change.clone()]).unwrap_err();
        assert!(is_right(&refusal), "{change:?}: {refusal:?}");
        assert_eq!(world.state().hash(), before, "{change:?}");
        world.check();
    }
}

#[test]
fn positions_are_checked_against_their_base_version() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    world.type_at(ui, view, Span::at(0), "123");
    let first = edit(buffer, 6, (0, 0), "x");
    for (changes, span) in [
        (vec![edit(buffer, 6, (7, 7), "!")], "#7,#7"),
        (vec![edit(buffer, 6, (3, u64::MAX), "!")], "#3,#18446"),
        // Rebased over the typing, these would wrap around to 0.
        (vec![edit(buffer, 6, (u64::MAX, u64::MAX), "!")], "#18446"),
        (vec![first, edit(buffer, 6, (u64::MAX, u64::MAX), "!")], ""),
    ] {
        let refusal = world.decide(tool, changes.clone()).unwrap_err();
        assert!(matches!(refusal, Refusal::OutOfRange(_)), "{changes:?}");
        let message = refusal.to_string();
        assert!(message.contains(span), "{message}");
        assert!(message.contains("of 6 code points"), "{message}");
        assert_eq!(world.text(buffer), "123abcdef");
    }
    world.check();
}

#[test]
fn a_version_in_the_middle_of_an_append_is_a_valid_base() {
    for base in 1..=6 {
        let (mut world, ui, tool, buffer, _) = with_tool();
        world.disconnect(ui);
        world.pass(GRACE_UI_MS);
        // The daemon leads now, and it got all six letters in one append.
        let outcome = world.decide(tool, [edit(buffer, base, (0, 1), "A")]);
        assert!(outcome.is_ok(), "on version {base}: {outcome:?}");
        world.check_text(buffer, "Abcdef");
    }
}

#[test]
fn a_put_saves_the_edited_version_unless_the_user_has_typed_since() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    let put = |version| Change::Put {
        buffer,
        version: Version::new(version),
    };
    let id = world.propose(tool, vec![edit(buffer, 6, (6, 6), "\n"), put(6)]);
    world.outcome(tool, id).unwrap().unwrap();
    let (version, cause) = (Version::new(7), SaveCause::Tool);
    let save = crate::replica::judge::FollowUp::Put {
        buffer,
        version,
        cause,
    };
    let is_save = |it: &ClientEvent| matches!(it, ClientEvent::FollowUp(it) if *it == save);
    assert_eq!(world.count_events(ui, is_save), 1);
    world.type_and_run(ui, view, "z");
    let landed = world
        .decide(tool, [edit(buffer, 7, (0, 0), "#"), put(7)])
        .unwrap();
    assert!(matches!(landed[1].refusal, Some(Refusal::Stale { .. })));
    world.check();
}

#[test]
fn a_proposal_that_was_rerouted_is_applied_once() {
    let (mut world, first, tool, buffer, _) = with_tool();
    world.peer(first).is_asleep = true;
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    assert!(world.outcome(tool, id).is_none());
    world.peer(first).is_asleep = false;
    world.peer(first).is_held = true;
    world.run();
    let second = world.ui();
    world.wake(first);
    world.pass(TRANSFER_MS);
    assert!(world.is_leading(second));
    world.assert_accepted(tool, id);
    world.check_text(buffer, "#abcdef");
}

#[test]
fn a_new_ui_decides_the_proposals_of_a_disconnected_leader() {
    let (mut world, first, tool, buffer, _) = with_tool();
    world.disconnect(first);
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    assert!(world.outcome(tool, id).is_none(), "it waits");
    let second = world.ui();
    assert!(world.is_leading(second));
    world.assert_accepted(tool, id);
    world.check_text(buffer, "#abcdef");
}

#[test]
fn a_proposal_waits_for_a_transfer_and_goes_to_the_new_leader() {
    let (mut world, first, tool, buffer, _) = with_tool();
    world.peer(first).is_asleep = true;
    let second = world.ui();
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    assert!(world.outcome(tool, id).is_none(), "it waits");
    world.wake(first);
    assert!(world.is_leading(second));
    world.assert_accepted(tool, id);
    world.check_text(buffer, "#abcdef");
}

#[test]
fn a_disconnected_leader_means_retry_for_clients_but_the_daemon_waits() {
    let (mut world, first, tool, buffer, _) = with_tool();
    world.disconnect(first);
    let id = world.propose(tool, [edit(buffer, 6, (0, 0), "#")]);
    assert!(world.outcome(tool, id).is_none());
    let own = world.propose_as_server(edit(buffer, 6, (6, 6), "!"));
    world.pass(limits::PROPOSAL_WAIT_MS);
    assert!(matches!(world.refusal(tool, id), Refusal::Retry(_)));
    world.pass(GRACE_UI_MS);
    assert_eq!(world.text(buffer), "abcdef!");
    let is_decided = |output: &Output| matches!(output, Output::Decided(id, Ok(_)) if *id == own);
    assert!(world.host.iter().any(is_decided));
    world.check();
}

#[test]
fn a_proposal_with_another_authors_name_is_refused() {
    let (mut world, _, tool, buffer, _) = with_tool();
    let id = ProposalId::new(77);
    let forged = proposal(SERVER, id, vec![edit(buffer, 6, (0, 0), "#")]);
    world.send(tool, ClientMessage::Propose(forged));
    assert!(world.outcome(tool, id).unwrap().is_err());
    assert_eq!(world.text(buffer), "abcdef");
}

fn annotated(world: &World, buffer: BufferId) -> Vec<Span> {
    let layers = world.buffer(buffer).layers();
    let annotations = layers.flat_map(|(_, _, layer)| layer.iter());
    annotations.map(|(at, _)| at).collect()
}

#[test]
fn annotations_of_an_older_version_are_rebased_or_refused() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    world.prepend(ui, view, "xx");
    for (at, expected) in [
        (Span::new(2, 4), Some(Span::new(4, 6))),
        (Span::new(0, 6), Some(Span::new(0, 8))),
        (Span::new(2, u64::MAX), None),
        (Span::new(4, 2), None),
    ] {
        let outcome = world.decide(tool, [annotate(buffer, at)]);
        assert_eq!(outcome.is_ok(), expected.is_some(), "{at:?}");
        let now = annotated(&world, buffer).first().copied();
        assert_eq!(now.filter(|_| expected.is_some()), expected);
    }
    world.check();
}

#[test]
fn annotations_move_with_edits_and_go_with_their_owner() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    world.propose(tool, [annotate(buffer, Span::new(2, 4))]);
    world.prepend(ui, view, "xx");
    assert_eq!(annotated(&world, buffer), [Span::new(4, 6)]);
    world.detach(tool);
    assert_eq!(annotated(&world, buffer), []);
    world.check();
}

#[test]
fn a_scripts_notice_stays_and_a_tools_leaves_with_it() {
    let mut world = World::new();
    for name in ["apex notify", "tidy"] {
        let peer = world.join_as(tool_hello(name, Takeover::Watch));
        world.request_meta(peer, notify(0, name));
        world.detach(peer);
    }
    let notices = world.state().meta().notices.values();
    let texts: Vec<_> = notices.map(|notice| notice.text.clone()).collect();
    assert_eq!(texts, ["apex notify"]);
}

#[test]
fn a_refusal_names_every_conflicting_buffer_and_its_version() {
    let (mut world, ui, tool, buffer, view) = with_tool();
    let (other, other_view) = world.open(ui, "/tmp/y");
    world.type_text(ui, other_view, "abcdef");
    let (third, _) = world.open(ui, "/tmp/z");
    for view in [view, other_view] {
        world.type_at(ui, view, Span::new(2, 4), "!");
    }
    world.run();
    let changes = |base| {
        vec![
            edit(buffer, base, (1, 2), "B"),
            edit(buffer, base, (1, 3), "BC"),
            edit(third, 0, (0, 0), "z"),
            edit(other, base, (1, 3), "BC"),
        ]
    };
    let refusal = world.decide(tool, changes(6)).unwrap_err();
    let Refusal::Several(all) = refusal else {
        panic!("{refusal:?}");
    };
    let named: Vec<_> = all
        .iter()
        .map(|refusal| match refusal {
            Refusal::Conflict {
                buffer, version, ..
            } => (*buffer, version.raw()),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(named, [(buffer, 7), (other, 7)]);
    assert_eq!(world.text(third), "");
    world.decide(tool, changes(named[0].1)).unwrap();
    world.check_text(other, "aBCef");
}

#[test]
fn a_resent_append_is_applied_once_across_a_takeover() {
    let (mut world, first, tool, ..) = with_tool();
    let change = append("/tmp/+Errors", "x\n");
    let id = world.propose(tool, [change.clone()]);
    world.assert_accepted(tool, id);
    // It is resent to another leader, as after a lost outcome.
    let second = world.ui();
    assert!(!world.is_leading(first) && world.is_leading(second));
    world.resend(tool, id, change).unwrap();
    assert_eq!(world.text_named("/tmp/+Errors").unwrap(), "x\n");
    world.check();
}

#[test]
fn the_daemon_rebases_proposals_over_a_uis_batched_typing() {
    let (mut world, ui, tool, buffer, _) = with_tool();
    world.disconnect(ui);
    world.pass(GRACE_UI_MS);
    // All three are based on "abcdef", which arrived in one append. The daemon decides.
    for change in [
        edit(buffer, 6, (6, 6), "!"),
        edit(buffer, 6, (3, 4), "D"),
        edit(buffer, 6, (0, 1), "A"),
    ] {
        world.decide(tool, [change]).unwrap();
    }
    world.check_text(buffer, "AbcDef!");
}

#[test]
fn a_cancelled_proposal_is_not_sent_after_a_reconnection() {
    let (mut world, _, tool, buffer, _) = with_tool();
    let (id, _) = world.prepare(tool, edit(buffer, 6, (0, 0), "x"));
    world.peer(tool).client.cancel_proposal(id);
    world.cut(tool);
    world.rejoin(tool);
    assert_eq!(world.outcomes(tool, id), []);
    assert_eq!(world.text(buffer), "abcdef");
}

#[test]
fn a_tools_tag_segment_is_left_of_the_bar_and_leaves_with_it() {
    let (mut world, ui, tool, _, view) = with_tool();
    let window = view.window().unwrap();
    let set = |world: &mut World, text: &str| {
        let (name, text) = ("count".into(), text.into());
        world
            .decide(tool, [Change::TagSegment { window, name, text }])
            .unwrap();
    };
    let tag = |world: &mut World| {
        tags::refresh(world.node(ui)).unwrap();
        world.run();
        tags::text(world.node(ui), window).unwrap()
    };
    let plain = tag(&mut world);
    let with = |words: &str| plain.replacen(" |", &format!("{words} |"), 1);
    set(&mut world, "12L | 34w\n");
    assert_eq!(tag(&mut world), with(" 12L 34w"));
    set(&mut world, "");
    assert_eq!(tag(&mut world), plain);
    set(&mut world, &"x".repeat(500));
    assert_eq!(tag(&mut world), with(&format!(" {}", "x".repeat(79))));
    world.send(tool, ClientMessage::Detach);
    assert_eq!(tag(&mut world), plain);
}
