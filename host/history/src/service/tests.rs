//! Drives a follower with chosen times, and reads the timelines of released stores.

use std::path::Path;
use std::sync::Arc;

use apex_replica::ids::{Epoch, GroupId, SERVER, Seq};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp, Entry, Op, SaveCause, Saved};
use apex_replica::model::state::State;
use apex_replica::stored::history::Period;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::follower::{Arrival, Follower, PAUSE_MS};
use super::{History, Timeline};
use crate::model::author::Author;
use crate::model::ids::OperationId;
use crate::model::operation::Job;
use crate::model::tree::{Gap, Kind};
use crate::store::version::Update;
use crate::store::{NAME, Store, origins};
use crate::testing::TempDir;

#[test]
fn typing_becomes_a_version_at_a_pause_or_after_a_minute() {
    let mut follower = Follower::new(Buffer::new(BufferKind::File, "/a".into()));
    let mut out = Vec::new();
    for second in 0..70 {
        let op = BufferOp::Edit {
            splices: vec![Splice::new(Span::at(0), "x")].into(),
            group: Some(GroupId::new(1)),
            dot: None,
        };
        let limits = State::new().meta().limits;
        let (entry, at) = arrive(&op, second * 1000, &limits);
        assert!(follower.apply(&entry, &op, &at, &mut out));
    }
    follower.tick(69_000 + PAUSE_MS, &mut out);
    let [Update::Add(first), Update::Add(second)] = &out[..] else {
        panic!("{out:?}")
    };
    assert_eq!([first.bytes.len(), second.bytes.len()], [60, 70]);
}

#[test]
fn removals_within_an_undo_step_make_a_version_only_if_their_text_has_none() {
    let mut follower = Follower::new(Buffer::new(BufferKind::File, "/a".into()));
    let limits = State::new().meta().limits;
    let mut version_count_after = |at: Span, text: &str, group: u64| {
        let op = BufferOp::Edit {
            splices: vec![Splice::new(at, text)].into(),
            group: Some(GroupId::new(group)),
            dot: None,
        };
        let (entry, arrival) = arrive(&op, 0, &limits);
        let mut out = Vec::new();
        assert!(follower.apply(&entry, &op, &arrival, &mut out));
        out.len()
    };

    assert_eq!(version_count_after(Span::at(0), &"a".repeat(1000), 1), 0);
    assert_eq!(version_count_after(Span::new(0, 100), "b", 2), 1);
    for start in 1..5 {
        let line = Span::new(start, start + 100);
        assert_eq!(version_count_after(line, "b", 2), 0);
    }
    assert_eq!(version_count_after(Span::new(4, 104), "", 2), 1);
}

fn timeline_of(dir: &TempDir, fixture: &[u8]) -> Timeline {
    dir.write(NAME, fixture);
    let history = History::start(dir.path(), |_| false, drop);
    Timeline::open(&history, "/project".into(), SERVER)
}

#[test]
fn the_snapshots_of_format_2_stay_readable() {
    let dir = TempDir::new();
    let timeline = timeline_of(
        &dir,
        include_bytes!("../../../../tests/data/history-2.sqlite"),
    );
    assert_eq!(timeline.names().unwrap(), ["agent-1-end", "agent-1"]);
    let snapshot = timeline.mark("agent-1").unwrap().unwrap().snapshot.unwrap();
    let entry = |name| snapshot.entry(name).unwrap();
    assert!(entry("dir").is_directory() && entry(".git").kind == Kind::Unknown);
    assert_eq!(
        entry("link").gap().unwrap().to_string(),
        "it is a symbolic link"
    );
    assert_eq!(entry("a").mode, Some(0o755));
    assert_eq!(
        timeline
            .contents(entry("a").version().unwrap())
            .unwrap()
            .text(),
        "old\n"
    );
}

#[test]
fn the_timeline_of_format_3_stays_readable() {
    let dir = TempDir::new();
    let fixture = include_bytes!("../../../../tests/data/history-3.sqlite");
    let timeline = timeline_of(&dir, fixture);
    let records = timeline.records().unwrap();
    let summaries = Vec::from_iter(records.iter().map(|it| it.about.summary.as_str()));
    let gap = "edits and other changes";
    let undo = format!("took back \"{gap}\"");
    let commit = "committed [main d6a235b] two";
    let expected = [commit, gap, &undo, "mark second", gap, "mark first"];
    assert_eq!(summaries, expected);
    assert_eq!(records[2].about.undoes, [OperationId::new(2)]);
    let commit = timeline.record(OperationId::new(6)).unwrap();
    assert!(commit.about.command == "Git undo" && commit.note.starts_with("[{\"States\""));

    let snapshot = timeline.mark("first").unwrap().unwrap().snapshot.unwrap();
    let entry = |name| snapshot.entry(name).unwrap();
    let text = |id| timeline.contents(id).unwrap().text();
    assert_eq!(text(entry("dir/b").version().unwrap()), "inner\n");
    assert_eq!(text(snapshot.unsaved["dir/b"]), "typed inner\n");
    assert_eq!(entry("run").mode, Some(0o755));
    assert_eq!(entry("link").kind, Kind::Link("a".into()));
    assert_eq!(entry("build.log").gap(), Some(&Gap::Ignored));
}

#[test]
fn the_commands_and_the_repositories_of_format_4_stay_readable() {
    let dir = TempDir::new();
    let fixture = include_bytes!("../../../../tests/data/history-4.sqlite");
    let timeline = timeline_of(&dir, fixture);
    let records = timeline.records().unwrap();
    let summaries = Vec::from_iter(records.iter().map(|row| row.about.summary.as_str()));
    assert_eq!(summaries, ["git merge", "mv"]);
    assert_eq!(records[0].about.author, Author::Shell);

    let snapshot = timeline
        .snapshot(records[0].stage.after().unwrap())
        .unwrap();
    assert_eq!(snapshot.last_operation, Some(records[1].id));
    let state = snapshot.repository.unwrap();
    assert_eq!(state.head, "refs/heads/main");
    assert!(state.refs.contains_key("refs/tags/v1") && state.stashes.len() == 1);
    assert_eq!(state.staged["a"][1].stages().len(), 3);
    assert!(
        state
            .stop
            .unwrap()
            .files
            .unwrap()
            .contains_key("MERGE_HEAD")
    );

    let origins = Store::new(dir.path(), Arc::new(drop)).read(origins::load);
    assert_eq!(
        origins.unwrap()[Path::new("/project/y")],
        Path::new("/project/x.key")
    );
}

#[test]
fn the_details_and_the_jobs_of_format_5_stay_readable() {
    let dir = TempDir::new();
    let fixture = include_bytes!("../../../../tests/data/history-5.sqlite");
    let timeline = timeline_of(&dir, fixture);
    let [command, undo, replacement, ..] = &timeline.records().unwrap()[..] else {
        panic!("a row is missing");
    };

    let details = &command.details;
    assert!(command.is_running_command() && details.terminal == Some(7));
    assert!(details.had_company && details.cannot_move && !details.was_unready);
    assert!(details.arrivals.covers("new") && details.saves[0].1.hash().is_some());

    assert!(undo.details.is_interrupted);
    let Some(Job::TakeBack {
        period,
        paths,
        spared,
    }) = timeline.job(undo.id).unwrap()
    else {
        panic!("the take-back has no job");
    };
    assert_eq!(period, Period::Operations(vec![1]));
    assert_eq!([paths, spared], [["d"], ["d/b"]]);

    let Some(Job::EditLines(files)) = timeline.job(replacement.id).unwrap() else {
        panic!("the replacement has no job");
    };
    let (name, edits) = &files[0];
    assert_eq!((&**name, edits[0].line, &*edits[0].after), ("a", 2, "new"));
}

#[test]
fn a_long_file_that_only_grows_is_stored_before_something_else_replaces_it() {
    let mut follower = Follower::new(Buffer::new(BufferKind::File, "/log".into()));
    let (limits, mut lens) = (State::new().meta().limits, Vec::new());
    let long = "x".repeat(100_000);
    for (at, added) in [(0, &*long), (100_000, "a"), (100_001, "b"), (0, "c")] {
        let edit = BufferOp::Edit {
            splices: vec![Splice::new(Span::at(at), added)].into(),
            group: Some(GroupId::new(at + 1)),
            dot: None,
        };
        let version = follower.buffer.version().next();
        let saved = BufferOp::Saved(Saved {
            version,
            content: version,
            digest: [added.as_bytes()[0]; 32],
            path: "/log".into(),
            cause: SaveCause::Load,
        });
        let mut out = Vec::new();
        for op in [edit, saved] {
            let (entry, at) = arrive(&op, 0, &limits);
            assert!(follower.apply(&entry, &op, &at, &mut out));
        }
        follower.tick(u64::MAX, &mut out);
        lens.extend(out.iter().filter_map(|update| match update {
            Update::Add(new) => Some(new.bytes.len()),
            _ => None,
        }));
    }
    lens.dedup();
    assert_eq!(lens[lens.len() - 3..], [100_000, 100_002, 100_003]);
}

fn arrive<'a>(op: &BufferOp, time_ms: u64, limits: &'a ApplyLimits) -> (Entry, Arrival<'a>) {
    let entry = Entry {
        seq: Seq::default(),
        attachment: SERVER,
        epoch: Epoch::default(),
        origin: None,
        op: Op::Buffer(op.clone()),
    };
    let arrival = Arrival {
        time_ms,
        author: &Author::User,
        is_stepwise: false,
        is_recovery: false,
        limits,
    };
    (entry, arrival)
}
