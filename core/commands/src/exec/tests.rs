//! Scheduling, tested by holding jobs back. The commands themselves are tested end to end.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use apex_replica::protocol::request::{FileRequest, Request, Save};
use apex_replica::replica::buffers;
use apex_replica::replica::windows;

use apex_replica::ids::{Incarnation, Millis, RequestId, SessionId, ViewId, WindowId};
use apex_replica::model::entry::{ApplyLimits, BufferKind, BufferOp};
use apex_replica::model::state::State;
use apex_replica::protocol::exec::{Mode, Report, Submission};
use apex_replica::protocol::versions::Contents;
use apex_replica::protocol::{ClientMessage, ErrorCode, ErrorMessage};
use apex_replica::replica::authority::{Authority, Genesis};
use apex_replica::replica::client::ClientEvent;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::effect::Effect;
use super::env::Env;
use super::restoration::{self, Restoration};
use super::{Engine, Job, commands, completions};

struct Session {
    authority: Authority,
    engine: Engine,
    window: WindowId,
    jobs: VecDeque<Job>,
    reports: Vec<Report>,
    puts: Vec<RequestId>,
}

impl Session {
    fn new(text: &str) -> Self {
        let mut authority = Authority::new(Genesis {
            session: SessionId(uuid::Uuid::nil()),
            incarnation: Incarnation(uuid::Uuid::nil()),
            label: "main".into(),
            limits: ApplyLimits::default(),
        });
        let node = authority.node_mut();
        windows::init_session(node, "/t/", "").unwrap();
        let buffer = node.new_buffer(BufferKind::File, "/t/f").unwrap();
        node.append_buffer(buffer, BufferOp::Load { text: text.into() })
            .unwrap();
        let window = windows::new_window(node, buffer, Placement::Active).unwrap();
        Self {
            authority,
            engine: Engine::default(),
            window,
            jobs: VecDeque::new(),
            reports: Vec::new(),
            puts: Vec::new(),
        }
    }

    fn call(&mut self, call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<Effect>) {
        let mut out = Vec::new();
        let env = Env::daemon(&mut self.authority, &mut out, Millis::new(0));
        for effect in call(&mut self.engine, env) {
            match effect {
                Effect::Send(ClientMessage::Request(
                    request,
                    Request::File(FileRequest::Save(Save { .. })),
                )) => self.puts.push(request),
                Effect::Job(job) => self.jobs.push_back(job),
                Effect::Done { report, .. } => self.reports.push(report),
                _ => {}
            }
        }
    }

    fn start(&mut self, text: &str) {
        let submission = Submission {
            window: self.window,
            text: text.into(),
            mode: Mode::Execute,
        };
        self.call(|engine, env| engine.submit(env, 1, submission));
    }

    fn type_text(&mut self, text: &str) {
        let node = self.authority.node_mut();
        let group = node.new_group();
        buffers::type_text(node, ViewId::Body(self.window), text, group).unwrap();
    }

    /// Runs all jobs and returns the resulting text.
    fn finish(&mut self) -> String {
        while let Some(job) = self.jobs.pop_front() {
            self.call(|engine, env| engine.job_done(env, job.run()));
        }
        let state = self.authority.node().state();
        let buffer = state.buffer(state.buffer_named("/t/f").unwrap());
        buffer.unwrap().text().to_string()
    }

    fn error(&self) -> &str {
        &self.reports[0].error.as_ref().unwrap().message
    }
}

#[test]
fn commands_in_one_buffer_take_effect_in_order() {
    let mut session = Session::new("a");
    for command in ["Edit ,s/a/b/", "Edit ,s/b/c/", "Undo", "Edit $a/!/"] {
        session.start(command);
    }
    assert_eq!(session.finish(), "b!");
}

#[test]
fn progress_appears_after_200_ms_and_kill_discards_the_result() {
    let mut session = Session::new("a");
    session.start("Edit ,d");
    assert_eq!(session.engine.deadline(), Some(Millis::new(200)));
    assert_eq!(session.engine.progress(Millis::new(199)), None);
    let progress = session.engine.progress(Millis::new(200));
    assert!(progress.unwrap().starts_with("Edit"));
    session.start("Kill Edit");
    assert_eq!(session.finish(), "a");
    assert_eq!(session.error(), "Edit: cancelled; nothing was changed");
    assert_eq!(session.engine.deadline(), None);
}

#[test]
fn cancelling_undoes_changes_that_were_committed_for_a_pipe() {
    let mut session = Session::new("a");
    session.start("Edit ,c/b/\n,|cat");
    assert_eq!(session.finish(), "b");
    session.call(Engine::cancel);
    assert_eq!(session.finish(), "a");
}

#[test]
fn text_typed_during_a_job_is_kept() {
    for (command, expected) in [
        ("Edit ,s/b/c/", "xa c"),
        ("Edit D", "xa b"),
        ("Edit e", "xa b"),
    ] {
        let mut session = Session::new("a b");
        session.start(command);
        session.type_text("x");
        assert_eq!(session.finish(), expected);
        assert_eq!(session.reports[0].error.is_some(), expected == "xa b");
    }
}

#[test]
fn a_replacement_over_the_limit_is_not_built() {
    let text = "a".repeat(100_000);
    let mut session = Session::new(&text);
    session.start(&format!("Edit ,s/.*/{}/", "&".repeat(100_000)));
    assert_eq!(session.finish(), text);
    assert!(session.error().contains("too large"));
}

#[test]
fn more_replacements_than_one_entry_holds_are_one_undo() {
    let text = "a ".repeat(apex_replica::limits::SPLICE_COUNT_MAX + 1);
    let mut session = Session::new(&text);
    session.start("Edit ,x/a/ c/bb/");
    assert!(session.finish() == text.replace('a', "bb"));
    session.start("Undo");
    assert!(session.finish() == text);
}

#[test]
fn completion_follows_the_table() {
    assert!(commands().is_sorted_by(|a, b| a.name < b.name));
    assert!(commands().iter().all(|command| !command.help.is_empty()));
    for (line, expected) in [
        ("Pu", Some("Put Put! Putall")),
        ("He", Some("Help")),
        ("Eol c", Some("crlf")),
        ("Del ", Some("")),
        ("Put a", None),
        ("make a", None),
        ("./a", None),
    ] {
        let names = completions(&State::new(), line).map(|names| names.join(" "));
        assert_eq!(names.as_deref(), expected);
    }
}

#[test]
fn repeating_del_during_a_put_that_fails_discards_nothing() {
    let mut session = Session::new("a");
    session.type_text("x");
    for command in ["Put", "Del", "Del"] {
        session.start(command);
    }
    let failure = ClientEvent::Reply {
        request: session.puts[0],
        answer: Err(ErrorMessage::new(ErrorCode::System, "the disk is full")),
    };
    session.call(|engine, env| engine.handle(env, &failure));
    assert_eq!(session.reports.len(), 3);
    assert_eq!(session.finish(), "xa");
    session.start("Del");
    assert_eq!(session.authority.node().state().buffer_named("/t/f"), None);
}

#[test]
fn a_restore_that_has_lost_its_base_keeps_later_edits_or_is_refused() {
    for (q, expected) in [(9, "old\nsame\n!"), (1, "n!ew\nsame\n")] {
        let mut session = Session::new("new\nsame\n");
        let mut out = Vec::new();
        let env = Env::daemon(&mut session.authority, &mut out, Millis::new(0));
        let started = Restoration::new(&env, ViewId::Body(session.window)).unwrap();
        let id = started.buffer;
        let prepared = started.towards(
            1,
            Contents {
                bytes: b"old\nsame\n".to_vec().into(),
                encoding: None,
            },
        );
        let node = session.authority.node_mut();
        let base = node.revision(id);
        let mut at = Span::at(q);
        for _ in 0..20_000 {
            let edit = BufferOp::Edit {
                splices: Splice::new(at, "!").into(),
                group: None,
                dot: None,
            };
            node.append_buffer(id, edit).unwrap();
            at = Span::new(q, q + 1);
        }
        assert!(node.edits_since(base).is_none());
        assert_eq!(restoration::apply(node, &[prepared]).is_ok(), q == 9);
        let text = node.state().buffer(id).unwrap().text();
        assert_eq!(text.to_string(), expected);
    }
}
