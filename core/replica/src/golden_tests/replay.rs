//! A golden log: what `apply` makes of some thousand entries, as a hash.
//!
//! The golden bytes say that a stored entry is read as it was written; this says that it still does
//! what it did, refusals and bounds included. Who changes that raises `APPLY_VERSION`, which adds a
//! line, or makes a new operation.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;

use super::*;
use crate::dice::Dice;
use crate::ids::{
    AttachmentId, BufferId, ColumnId, ExecId, GroupId, NoticeId, ProcessId, ProposalId, RuleId,
    Seq, Shard, TermId, Version, ViewId, WindowId,
};
use crate::model::entry::{
    APPLY_VERSION, Annotation, ApplyLimits, AttachmentKind, Body, BufferKind, BufferOp, ChainHash,
    Dot, Entry, Exec, LayoutOp, MetaOp, Op, Origin, SaveCause, Saved, TermLine, TermOp, TermRun,
    WindowOp,
};
use crate::model::state::State;
use crate::text::Span;
use crate::text::edit::Splice;

const ENTRY_COUNT: u64 = 40_000;

/// A log in the making: it knows the state, so that most of what it says applies.
struct Writer {
    dice: Dice,
    state: State,
    /// Which operations applied: the kind of their shard, and their name.
    applied: BTreeSet<(&'static str, &'static str)>,
    refused_count: u64,
}

impl Writer {
    fn id(&mut self, count: u64) -> u64 {
        1 + self.dice.below(count)
    }

    fn words(&mut self) -> String {
        let all = [
            "",
            "x",
            "\n",
            "é漢",
            "one two\n",
            "\u{10FE80}\0",
            "🙂 a longer text\n",
        ];
        let at = usize::try_from(self.dice.below(all.len() as u64)).unwrap();
        all[at].into()
    }

    fn span(&mut self, len: u64) -> Span {
        let q0 = self.dice.below(len + 1);
        Span::new(
            q0,
            (q0 + self.dice.below(4)).min(len + self.dice.below(20) / 19),
        )
    }

    fn view(&mut self) -> ViewId {
        match self.dice.below(3) {
            0 => ViewId::Tag(WindowId::new(self.id(4))),
            1 => ViewId::Column(ColumnId::new(self.id(3))),
            _ => ViewId::Body(WindowId::new(self.id(4))),
        }
    }

    fn apply(&mut self, shard: Shard, op: Op) {
        let name = match &op {
            Op::Meta(op) => ("Meta", (meta::META_OPS.name_of)(op)),
            Op::Layout(op) => ("Layout", (ops::LAYOUT_OPS.name_of)(op)),
            Op::Buffer(op) => ("Buffer", (ops::BUFFER_OPS.name_of)(op)),
            Op::Window(op) => ("Window", (ops::WINDOW_OPS.name_of)(op)),
            Op::Term(op) => ("Term", (ops::TERM_OPS.name_of)(op)),
        };
        let origin = (self.dice.below(9) == 0).then(|| Origin {
            author: AttachmentId::new(self.id(5)),
            id: ProposalId::new(self.id(1000)),
        });
        let seq = self.state.applied(shard).unwrap_or_default().next();
        let entry = Entry {
            seq,
            origin,
            ..ops::entry(op)
        };
        match self.state.apply(shard, &entry) {
            Ok(_) => drop(self.applied.insert(name)),
            Err(_) => self.refused_count += 1,
        }
    }

    fn splices(&mut self, len: u64) -> Vec<Splice> {
        let mut from = self.dice.below(len + 1);
        let count = 1 + self.dice.below(3) * self.dice.below(2);
        let mut splices = Vec::new();
        for _ in 0..count {
            let at = Span::new(from, (from + self.dice.below(5)).min(len));
            splices.push(Splice::new(at, self.words()));
            from = (at.q1 + self.dice.below(3)).min(len);
        }
        splices
    }

    fn buffer(&mut self) {
        let id = BufferId::new(self.id(4));
        let known = self.state.buffer(id);
        let (len, version) = known.map_or((0, 0), |it| (it.text().len(), it.version().raw()));
        let (undo, redo) = (
            known.and_then(crate::model::buffer::Buffer::undo_group),
            known.and_then(crate::model::buffer::Buffer::redo_group),
        );
        let view = self.view();
        let group = GroupId::new(version / 6 + self.dice.below(2));
        let op = match self.dice.below(24) {
            0 => BufferOp::Create {
                kind: BufferKind::File,
                name: self.words(),
            },
            1 => BufferOp::Load { text: self.words() },
            2..=4 => BufferOp::Undo {
                group: undo.unwrap_or(group),
                view: Some(view),
            },
            5 | 6 => BufferOp::Redo {
                group: redo.unwrap_or(group),
                view: None,
            },
            7 => BufferOp::Select(Dot {
                view,
                at: self.span(len),
            }),
            8 => BufferOp::Origin {
                view,
                at: self.span(len).q1,
            },
            9 => BufferOp::ViewAdd(view),
            10 if self.dice.below(3) == 0 => BufferOp::ViewDel(view),
            10 | 11 => BufferOp::Name {
                name: self.words(),
                group: Some(group),
            },
            12 => BufferOp::Saved(self.saved(id, version)),
            13 => self.annotate(len),
            14 => BufferOp::Setting {
                key: self.words(),
                value: (self.dice.below(3) > 0).then(|| self.words()),
            },
            15 if self.dice.below(4) == 0 => BufferOp::Forget(AttachmentId::new(self.id(5))),
            _ => BufferOp::Edit {
                splices: self.splices(len).into(),
                group: (self.dice.below(40) > 0).then_some(group),
                dot: (self.dice.below(3) == 0).then(|| Dot {
                    view,
                    at: self.span(len),
                }),
            },
        };
        self.apply(Shard::Buffer(id), Op::Buffer(op));
    }

    fn saved(&mut self, id: BufferId, version: u64) -> Saved {
        let known = self.state.buffer(id);
        Saved {
            version: Version::new(version),
            content: known
                .map(crate::model::buffer::Buffer::content)
                .unwrap_or_default(),
            digest: [7; 32],
            path: known.map_or("", crate::model::buffer::Buffer::name).into(),
            cause: SaveCause::Put,
        }
    }

    fn annotate(&mut self, len: u64) -> BufferOp {
        let count = self.dice.below(12);
        let spans = (0..count).map(|number| Annotation {
            at: self.span(len),
            style: "red".into(),
            severity: 4,
            message: number.to_string(),
        });
        let spans = spans.collect();
        BufferOp::Annotate {
            owner: AttachmentId::new(self.id(5)),
            layer: "lint".into(),
            spans,
        }
    }

    fn layout(&mut self) {
        let (window, column) = (WindowId::new(self.id(5)), ColumnId::new(self.id(3)));
        let (index, weight) = (u32::try_from(self.id(4)).unwrap() - 1, 500);
        let windows = self.state.layout().and_then(|layout| layout.column(column));
        let windows = windows.map_or(Vec::new(), |column| column.windows.clone());
        let op = match self.dice.below(12) {
            0 => LayoutOp::Create {
                top: BufferId::new(1),
            },
            1 | 2 => LayoutOp::ColumnAdd {
                column,
                tag: BufferId::new(1),
                index,
                weight,
            },
            3 => LayoutOp::ColumnDel(column),
            4 => LayoutOp::ColumnMove { column, index },
            5 | 6 => LayoutOp::WindowAdd {
                window,
                column,
                index,
                weight,
            },
            7 => LayoutOp::WindowDel(window),
            8 => LayoutOp::WindowMove {
                window,
                column,
                index,
                weight,
            },
            9 => LayoutOp::ColumnWeights(vec![(column, index)]),
            10 => LayoutOp::WindowWeights(vec![(window, index)]),
            _ if self.dice.below(2) == 0 => LayoutOp::Focus(Some(self.view())),
            _ => LayoutOp::Sort {
                column,
                windows: windows.iter().rev().map(|slot| slot.window).collect(),
            },
        };
        self.apply(Shard::Layout, Op::Layout(op));
    }

    fn window(&mut self) {
        let id = WindowId::new(self.id(4));
        let body = match self.dice.below(3) {
            0 => Body::Term(TermId::new(1)),
            _ => Body::Buffer(BufferId::new(self.id(4))),
        };
        let op = match self.dice.below(3) {
            0 => WindowOp::Create {
                tag: BufferId::new(1),
                body,
            },
            1 => WindowOp::Body(body),
            _ => WindowOp::Setting {
                key: self.words(),
                value: Some(self.words()),
            },
        };
        self.apply(Shard::Window(id), Op::Window(op));
    }

    fn term(&mut self) {
        let line = TermLine {
            runs: vec![TermRun {
                text: self.words(),
                style: 1,
            }],
            is_wrapped: self.dice.below(2) == 0,
        };
        let lines = vec![line; usize::try_from(self.id(3)).unwrap()];
        let (columns, rows) = (80, u16::try_from(self.id(6)).unwrap());
        let op = match self.dice.below(12) {
            0 => TermOp::Create {
                columns,
                rows,
                command: "rc".into(),
            },
            1 => TermOp::Resize { columns, rows },
            2 | 3 => TermOp::Rows { first: rows, lines },
            4 | 5 => TermOp::Scrolled(lines),
            6 => TermOp::Cursor {
                row: rows,
                column: 3,
                is_visible: true,
            },
            7 => TermOp::Modes(self.id(9)),
            8 => TermOp::Title(self.words()),
            9 => TermOp::Cwd(self.words()),
            10 => TermOp::Prompt(self.id(900)),
            _ if self.dice.below(2) == 0 => TermOp::Bell,
            _ => TermOp::Exit { code: -1 },
        };
        self.apply(Shard::Term(TermId::new(1)), Op::Term(op));
    }

    fn party(&mut self) {
        let known: Vec<_> = self.state.meta().attachments.keys().copied().collect();
        let id = AttachmentId::new(self.id(6));
        let shard = match self.dice.below(3) {
            0 => Shard::Layout,
            1 => Shard::Window(WindowId::new(self.id(4))),
            _ => Shard::Buffer(BufferId::new(self.id(4))),
        };
        let epoch = self.state.meta().lease(shard).unwrap_or_default().epoch;
        let (epoch, head, chain) = (epoch.next(), Seq::new(3), ChainHash([1; 32]));
        let by = known.first().copied().unwrap_or(id);
        let op = match self.dice.below(9) {
            0 => MetaOp::Attach {
                id: self.state.meta().next_attachment(),
                kind: AttachmentKind::Tool,
                name: self.words(),
            },
            1 if known.len() > 2 => MetaOp::Detach(by),
            1 | 2 => MetaOp::LeaseGrant {
                shard,
                to: by,
                epoch,
                head,
                chain,
            },
            3 => MetaOp::LeaseRequest { shard, by },
            4 => MetaOp::LeaseRelease { shard, seq: head },
            5 => MetaOp::LeaseReclaim {
                shard,
                epoch,
                head,
                chain,
            },
            6 => MetaOp::LeaseRefuse { shard, by },
            // Rare, so that the shards live to have a history.
            7 if self.dice.below(60) == 0 => MetaOp::ShardDel(shard),
            _ => MetaOp::ShardNew(shard),
        };
        self.apply(Shard::Meta, Op::Meta(op));
    }

    fn desk(&mut self, number: u64) {
        let owner = AttachmentId::new(self.id(6));
        let text = self.words();
        let tool = String::from("fmt");
        let op = match self.dice.below(13) {
            0 => MetaOp::Label(text),
            1 => MetaOp::RuleAdd {
                rule: RuleId::new(self.id(9)),
                owner,
                window: None,
                pattern: text,
                port: "edit".into(),
            },
            2 => MetaOp::RuleDel(RuleId::new(self.id(9))),
            3 => MetaOp::Setting {
                key: text,
                value: (self.dice.below(3) > 0).then(|| self.words()),
            },
            4 if self.dice.below(9) == 0 => MetaOp::NotifyClear(NoticeId::new(number - 9)),
            5 => MetaOp::ProcStart {
                process: ProcessId::new(self.id(20)),
                owner,
                command: text,
            },
            6 => MetaOp::ProcExit {
                process: ProcessId::new(self.id(20)),
                code: 1,
            },
            7 => MetaOp::Exec(Box::new(Exec {
                id: ExecId::new(number),
                asked_by: owner,
                view: self.view(),
                buffer: BufferId::new(1),
                version: Version::new(number),
                at: Span::at(0),
                text,
                argument: String::new(),
                is_look: false,
            })),
            8 => MetaOp::Claim {
                exec: self
                    .state
                    .meta()
                    .execs
                    .back()
                    .map_or(ExecId::new(1), |it| it.id),
                by: owner,
                ms: 5,
            },
            9 => MetaOp::GrantAsked {
                tool,
                sha256: [2; 32],
                wants: vec![text],
            },
            10 => MetaOp::GrantDecided {
                tool,
                sha256: [2; 32],
                is_granted: self.dice.below(2) == 0,
            },
            // Many, so that the oldest go.
            _ => MetaOp::Notify {
                notice: NoticeId::new(number),
                // Of nobody, or all would go with their owners.
                owner: AttachmentId::new(0),
                level: 1,
                text,
            },
        };
        self.apply(Shard::Meta, Op::Meta(op));
    }
}

impl Writer {
    /// Applies the operations that came when the hash of the others was written down.
    fn apply_later(&mut self) {
        let offer = MetaOp::Offer(Box::new(Exec {
            id: ExecId::new(ENTRY_COUNT),
            asked_by: AttachmentId::new(1),
            view: ViewId::Top,
            buffer: BufferId::new(1),
            version: Version::new(1),
            at: Span::at(0),
            text: "Reply".into(),
            argument: String::new(),
            is_look: false,
        }));
        self.apply(Shard::Meta, Op::Meta(offer));
        for op in [TermOp::Rolled(1), TermOp::Recalled(1)] {
            self.apply(Shard::Term(TermId::new(1)), Op::Term(op));
        }
    }
}

fn written() -> Writer {
    let mut writer = Writer {
        dice: Dice(3),
        state: State::new(),
        applied: BTreeSet::new(),
        refused_count: 0,
    };
    let limits = ApplyLimits {
        undo_len: 4000,
        annotation_count: 8,
        scrollback_count: 20,
    };
    let begin = [
        MetaOp::Genesis { format: 1, limits },
        MetaOp::Identity(meta::session()),
        MetaOp::ShardNew(Shard::Term(TermId::new(1))),
    ];
    for op in begin {
        writer.apply(Shard::Meta, Op::Meta(op));
    }
    for number in 10..ENTRY_COUNT {
        match writer.dice.below(20) {
            0 => writer.layout(),
            1 => writer.window(),
            2 => writer.term(),
            3 => writer.party(),
            4 => writer.desk(number),
            _ => writer.buffer(),
        }
    }
    writer
}

#[test]
fn a_stored_log_replays_to_the_state_that_it_made() {
    let mut written = written();
    let hash = written.state.hash();
    written.apply_later();
    let all = [
        ("Meta", meta::META_OPS.names),
        ("Layout", ops::LAYOUT_OPS.names),
        ("Buffer", ops::BUFFER_OPS.names),
        ("Window", ops::WINDOW_OPS.names),
        ("Term", ops::TERM_OPS.names),
    ];
    for (kind, names) in all {
        for name in names {
            let applied = written.applied.contains(&(kind, name));
            assert!(applied, "no {name} of {kind} was applied");
        }
    }
    let meta = written.state.meta();
    assert_eq!(
        (meta.notices.len(), meta.execs.len()),
        (256, 64),
        "bounds are met"
    );
    assert!(written.refused_count > 1000, "{}", written.refused_count);
    let file = golden!("replays.txt");
    let name = format!("v{APPLY_VERSION} hash");
    let mut lines = vec![line(&name, &hash)];
    let older = file.all().into_iter().filter(|(older, _)| *older != name);
    lines.extend(older.map(|(name, bytes)| line(&name, &bytes)));
    check_lines(file, &lines);
}
