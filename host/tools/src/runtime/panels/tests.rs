use apex_replica::ids::{AttachmentId, ExecId, Incarnation, SessionId, Shard};
use apex_replica::model::entry::{ApplyLimits, AttachmentKind, BufferOp, MetaOp, Op};
use apex_replica::model::panel::{self, Side};
use apex_replica::model::proposal::{Atomicity, Proposal};
use apex_replica::replica::authority::{Authority, Genesis};
use apex_replica::replica::buffers;
use apex_replica::replica::judge;
use apex_replica::replica::node::Node;
use apex_replica::replica::rewriting;
use apex_replica::replica::windows;
use apex_replica::text::edit;
use apex_replica::text::{Span, Text};

use super::past::PAST_LEN_MAX;
use super::*;
use crate::runtime::bindings::wit::panels::{Row, Segment};

const NAME: &str = "+list";
const DOCK: Dock<'static> = Dock::new("lister", Side::Left);

/// Parses words of the form `ID` or `ID=TEXT`.
fn rows(words: &str) -> Rows {
    let row = |word: &str| {
        let (id, text) = word.split_once('=').unwrap_or((word, word));
        let (text, style) = (text.into(), "keyword".into());
        Row {
            id: id.into(),
            depth: 0,
            state: 0,
            segments: vec![Segment { text, style }],
        }
    };
    Rows::new(
        words
            .split(' ')
            .filter(|it| !it.is_empty())
            .map(row)
            .collect(),
    )
    .unwrap()
}

/// A panel, and a leader that decides on its proposals when it is told to.
struct Link {
    node: Node,
    tool: AttachmentId,
    panel: Panel,
    sent: VecDeque<Proposal>,
}

impl Link {
    fn new(words: &str) -> Self {
        let authority = Authority::new(Genesis {
            session: SessionId(uuid::Uuid::from_u128(1)),
            incarnation: Incarnation(uuid::Uuid::from_u128(2)),
            label: "main".into(),
            limits: ApplyLimits::default(),
        });
        let mut node = authority.node().clone();
        windows::init_session(&mut node, "/t/", "").unwrap();
        let id = node.state().meta().next_attachment();
        let (kind, name) = (AttachmentKind::Tool, DOCK.tool.into());
        node.append_meta(MetaOp::Attach { id, kind, name }).unwrap();
        let mut link = Self {
            node,
            tool: id,
            panel: Panel::new(NAME.into(), DOCK),
            sent: VecDeque::new(),
        };
        link.panel.open(DOCK);
        link.update(words, None);
        link
    }

    fn send(&mut self, changes: Vec<Change>) {
        if !changes.is_empty() {
            let id = self.node.new_proposal();
            self.panel.proposed(id);
            self.sent.push_back(Proposal {
                author: self.tool,
                id,
                atomicity: Atomicity::All,
                changes,
            });
        }
    }

    fn update(&mut self, words: &str, current: Option<&str>) {
        let state = self.node.state();
        let changes = self.panel.update(state, rows(words), current, false);
        self.send(changes);
    }

    /// Decides on the oldest proposal, or lets it time out.
    fn decide(&mut self, arrives: bool) {
        let proposal = self.sent.pop_front().unwrap();
        let is_accepted = arrives && judge::decide(&mut self.node, &proposal).0.is_ok();
        let state = self.node.state();
        assert!(self.panel.decided(state, proposal.id, is_accepted));
        let changes = self.panel.follow(state);
        self.send(changes);
    }

    fn settle(&mut self) {
        while !self.sent.is_empty() {
            self.decide(true);
        }
    }

    fn view(&self) -> ViewId {
        let id = self.node.state().buffer_named(NAME).unwrap();
        ViewId::Body(windows::window_of_buffer(&self.node, id).unwrap())
    }

    fn text(&self) -> &Text {
        self.panel.buffer(self.node.state()).unwrap().1.text()
    }

    fn select(&mut self, row: u64) {
        let at = Span::at(panel::cursor(self.text(), row));
        let view = self.view();
        buffers::select(&mut self.node, view, at).unwrap();
    }

    /// Returns the command that the user would run now.
    fn exec(&self) -> Exec {
        let (id, buffer) = self.panel.buffer(self.node.state()).unwrap();
        Exec {
            id: ExecId::new(1),
            asked_by: self.node.attachment(),
            view: self.view(),
            buffer: id,
            version: buffer.version(),
            at: self.node.view(self.view()).unwrap().dot,
            text: String::new(),
            argument: String::new(),
            is_look: false,
        }
    }

    fn current(&mut self) -> Option<&str> {
        let exec = self.exec();
        self.panel.row_of(self.node.state(), &exec)
    }
}

#[test]
fn every_change_of_three_rows_keeps_the_current_row_if_it_remains() {
    let words = ["", "a", "b", "c=x", "d=x", "b=é"];
    let lists = (0..216).map(|n| [n % 6, n / 6 % 6, n / 36].map(|i| words[i]));
    for list in lists {
        let ids: Vec<_> = list.iter().filter_map(|word| word.get(..1)).collect();
        if (1..ids.len()).any(|i| ids[..i].contains(&ids[i])) {
            continue;
        }
        for (row, id) in (0..).zip(["a", "b", "c"]) {
            let mut link = Link::new("a b c");
            link.settle();
            if row > 0 {
                link.select(row);
            }
            link.update(&list.join(" "), None);
            link.settle();
            assert!(rows(&list.join(" ")).has_text(link.text()), "{list:?}");
            if ids.contains(&id) {
                assert_eq!(link.current(), Some(id), "{list:?}");
            }
        }
    }
}

#[test]
fn a_command_gets_the_row_of_the_version_that_the_user_saw() {
    let mut link = Link::new("a=same b=same");
    link.update("z=same a=same b=same", None);
    link.decide(true);
    link.select(1);
    let first = link.exec();
    link.update("y=same x=same z=same a=same b=same", Some("x"));
    link.update("b=same", None);
    link.decide(true);
    link.decide(true);
    let third = link.exec();
    link.settle();
    let state = link.node.state();
    assert_eq!(link.panel.row_of(state, &first), Some("b"));
    assert_eq!(link.panel.row_of(state, &third), Some("x"));
    assert!(!link.panel.has_row("x"));
}

#[test]
fn past_versions_keep_only_their_ids_and_within_a_limit() {
    const ROW_COUNT: usize = 500;
    let ids_in = |round| (0..ROW_COUNT).map(move |row| format!("{round}/{row:0>200}"));
    let show = |link: &mut Link, round: usize| {
        let words: Vec<_> = ids_in(round).map(|id| id + "=text").collect();
        link.update(&words.join(" "), None);
        link.settle();
    };

    let mut link = Link::new("");
    let mut seen = Vec::new();
    for round in 0..50 {
        show(&mut link, round);
        link.select(7);
        seen.push(link.exec());

        assert_eq!(
            link.panel.versions.len(),
            1,
            "only the shown rows are whole"
        );
        assert!(link.panel.past.size() <= PAST_LEN_MAX);
    }

    let state = link.node.state();
    assert_eq!(link.panel.row_of(state, &seen[0]), None);
    for (round, exec) in seen.iter().enumerate().skip(20) {
        let id = ids_in(round).nth(7);
        assert_eq!(link.panel.row_of(state, exec), id.as_deref());
    }
}

#[test]
fn the_user_may_move_while_rows_are_on_their_way() {
    let mut link = Link::new("a b c");
    link.settle();
    link.update("a a1 a2 b b1 c", None);
    link.select(2);
    link.settle();
    assert_eq!(link.current(), Some("c"));
}

#[test]
fn lost_proposals_are_repaired() {
    let mut link = Link::new("a");
    link.decide(false);
    link.settle();
    link.update("a b", None);
    link.update("c a b", None);
    link.decide(false);
    link.settle();
    assert_eq!(link.text().to_string(), " c\n a\n b\n");
    assert_eq!(link.current(), Some("a"));
}

#[test]
fn a_foreign_edit_gives_no_row_and_is_repaired() {
    let mut link = Link::new("a b");
    link.settle();
    let (id, typed) = (link.exec().buffer, edit::Splice::new(Span::at(0), "x\n"));
    assert!(rewriting::set_scratch_text(&mut link.node, id, "x").is_err());
    // The text changes behind the tool's back.
    let (splices, group, dot) = (typed.into(), None, None);
    let op = BufferOp::Edit {
        splices,
        group,
        dot,
    };
    let op = Op::Buffer(op);
    link.node.append(Shard::Buffer(id), op).unwrap();
    assert_eq!(link.current(), None);
    let changes = link.panel.follow(link.node.state());
    link.send(changes);
    link.settle();
    assert_eq!(link.text().to_string(), " a\n b\n");
    assert_eq!(link.current(), Some("a"));
}

#[test]
fn a_new_instance_keeps_the_current_row_by_its_text() {
    let mut link = Link::new("a b c");
    link.settle();
    link.select(1);
    link.panel = Panel::new(NAME.into(), DOCK);
    link.update("z a b", None);
    link.settle();
    assert_eq!(link.current(), Some("b"));
}

#[test]
fn only_show_reopens_a_closed_panel() {
    let mut link = Link::new("a");
    let changes = link.panel.close(link.node.state());
    link.send(changes);
    link.settle();
    assert!(link.panel.is_gone(link.node.state()));

    let mut link = Link::new("a");
    link.settle();
    let changes = link.panel.close(link.node.state());
    link.send(changes);
    link.panel.open(DOCK);
    link.update("a", None);
    link.settle();
    assert_eq!(link.current(), Some("a"));

    link.update("b", None);
    let window = link.view().window().unwrap();
    windows::close_window(&mut link.node, window).unwrap();
    link.settle();
    assert!(link.panel.is_gone(link.node.state()));
}

#[test]
fn a_row_is_one_line_of_plain_text() {
    let rows = rows("a=x\ny\r\u{1b}[31m\t\u{9b}\u{2028}");
    assert_eq!(rows.text(), " x␊y␍␛[31m \u{fffd}\u{fffd}\n");
}

#[test]
fn a_panel_that_comes_back_before_its_first_outcome_knows_its_rows() {
    let apply_next = |link: &mut Link| {
        let proposal = link.sent.pop_front().unwrap();
        judge::decide(&mut link.node, &proposal).0.unwrap();
    };

    for has_seen_window in [false, true] {
        let mut link = Link::new("a");
        link.update("a b", Some("b"));
        apply_next(&mut link);
        if has_seen_window {
            link.panel.observe(link.node.state());
        }

        let window = link.view().window().unwrap();
        windows::close_window(&mut link.node, window).unwrap();
        link.panel.observe(link.node.state());
        apply_next(&mut link);

        link.select(1);
        assert_eq!(link.current(), Some("b"), "{has_seen_window}");
    }
}
