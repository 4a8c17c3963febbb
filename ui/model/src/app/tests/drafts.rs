//! Typing in a buffer that another UI leads, over slow links.

mod like_git;
mod merging;
mod random;
mod together;

use apex_replica::limits::GRACE_UI_MS;
use apex_replica::model::decoration::{Item, Kind, Layer, LayerId};
use apex_replica::protocol::channel::ToUi;

use super::*;
use crate::app::tools::channel::Received;

const FILE: &str = "/t/f.rs";
const TICK_MS: u64 = 50;

/// UIs that show one file, each behind a link that delays its messages.
struct Room {
    world: World,
    view: ViewId,
    links: Vec<Link>,
}

#[derive(Default)]
struct Link {
    /// The delay in each direction.
    delay_ms: u64,
    up: VecDeque<(Millis, ClientMessage)>,
    activities: VecDeque<(Millis, Option<BufferId>)>,
    down: VecDeque<(Millis, ServerMessage)>,
}

impl Room {
    /// Returns UIs that all have the selection of `source`. The last one leads the file.
    fn new(source: &str, delays_ms: &[u64]) -> Self {
        let mut world = World::new(60, 14);
        let view = ViewId::Body(world.open(FILE, source));
        for _ in 1..delays_ms.len() {
            world.join(60, 14, Takeover::Transfer);
        }
        let link = |delay_ms: &u64| Link {
            delay_ms: *delay_ms,
            ..Link::default()
        };
        let links = delays_ms.iter().map(link).collect();
        let mut room = Self { world, view, links };
        room.ask_for_lease(delays_ms.len() - 1);
        room.world.run();
        for ui in 0..delays_ms.len() {
            room.select(ui, marked(source).1);
        }
        // Acting in the file keeps its lease for a while.
        room.press(delays_ms.len() - 1, "Ctrl-C");
        room.world.run();
        room
    }

    fn ws(&self, ui: usize) -> &Workspace {
        &self.world.uis[ui].app.ws
    }

    fn select(&mut self, ui: usize, at: Span) {
        let ws = &mut self.world.uis[ui].app.ws;
        ws.set_focus(self.view);
        ws.set_dot(self.view, at);
        self.world.update(ui, Event::Due);
    }

    /// Requests the file's lease at once, as a command does.
    fn ask_for_lease(&mut self, ui: usize) {
        let ws = &mut self.world.uis[ui].app.ws;
        let shard = Shard::Buffer(ws.state().buffer_of(self.view).unwrap());
        let request = ws.session.client.request_leases(&[shard]);
        ws.session.outbox.extend(request);
    }

    fn input(&mut self, ui: usize, input: Input) {
        self.world.update(ui, Event::Input(input));
    }

    /// Presses keys while no message moves. Words that do not name a key are typed.
    fn press(&mut self, ui: usize, keys: &str) {
        inputs(keys).for_each(|input| self.input(ui, input));
    }

    /// Lets a little time pass, and delivers the messages that are due.
    fn tick(&mut self) {
        let world = &mut self.world;
        for (ui, link) in self.links.iter_mut().enumerate() {
            let due = world.now.after(link.delay_ms);
            link.up
                .extend(world.sent(ui).into_iter().map(|it| (due, it)));
            link.down
                .extend(world.uis[ui].from_daemon.drain(..).map(|it| (due, it)));
        }
        for (ui, link) in world.uis.iter_mut().zip(&mut self.links) {
            let due = world.now.after(link.delay_ms);
            (link.activities).extend(ui.activities.drain(..).map(|it| (due, it)));
        }
        world.now = world.now.after(TICK_MS);
        let now = world.now;
        for (ui, link) in self.links.iter_mut().enumerate() {
            while let Some((_, message)) = link.up.pop_front_if(|(due, _)| *due <= now) {
                world.tell_daemon(ui, message);
            }
            while let Some((_, buffer)) = link.activities.pop_front_if(|(due, _)| *due <= now) {
                world.uis[ui].activities.push(buffer);
                world.report_activities(ui);
            }
            while let Some((_, message)) = link.down.pop_front_if(|(due, _)| *due <= now) {
                world.update(ui, Event::Message(message));
            }
            if world.uis[ui].app.deadline().is_some_and(|due| due <= now) {
                world.update(ui, Event::Due);
            }
        }
        let mut out = Vec::new();
        world.authority.tick(now, &mut out);
        world.deliver(out);
        while let Some((place, _)) = world.authority.take_items().pop() {
            world.sync_journal_to(place);
        }
    }

    fn wait(&mut self, ms: u64) {
        (0..ms / TICK_MS).for_each(|_| self.tick());
    }

    /// Delivers everything, and returns the text that all agree on.
    fn finish(&mut self) -> String {
        for (ui, link) in self.links.iter_mut().enumerate() {
            for (_, message) in link.down.drain(..).rev() {
                self.world.uis[ui].from_daemon.push_front(message);
            }
            for (_, message) in link.up.drain(..) {
                self.world.tell_daemon(ui, message);
            }
        }
        self.world.run();
        self.world.pass(1000);
        self.world.check_hashes();
        assert!((0..self.links.len()).all(|ui| self.ws(ui).pending.is_empty()));
        self.world.text_of(FILE).unwrap()
    }

    fn shown(&self, ui: usize) -> String {
        self.world.shown(ui, self.view)
    }

    fn recovered(&self) -> Option<String> {
        self.world.text_of("/t/+Recovered")
    }

    /// Returns the cursor, and the cells of the body with its gutter and position.
    fn screen(&mut self, ui: usize) -> (Option<(u16, u16)>, Vec<String>) {
        self.world.check_frame(ui);
        let area = self.ws(ui).geometry.text_area(self.view).unwrap();
        let grid = self.world.uis[ui].app.grid();
        let text = grid.to_text();
        let rows = text.lines().zip(0..).skip(area.y.into());
        let row = |(text, y): (&str, u16)| {
            let cells = grid.row(y).iter().skip(area.x.into());
            let marks = cells.map(|cell| format!("{:?}", cell.role));
            format!("{text} {}", marks.collect::<String>())
        };
        (grid.cursor, rows.map(row).collect())
    }

    /// Gives a UI a tool's layer for the version of the file that is in its log.
    fn decorate(&mut self, ui: usize, items: &[(Kind, Span, &str)]) {
        let app = &mut self.world.uis[ui].app;
        let buffer = app.ws.state().buffer_of(self.view).unwrap();
        let item = |&(kind, at, text): &(Kind, Span, &str)| Item {
            at,
            kind,
            style: 0,
            text: text.into(),
        };
        let version = app.ws.state().buffer(buffer).unwrap().version();
        let items = items.iter().map(item).collect();
        let layer = Layer::new(version, vec!["keyword".into()], items);
        let (tool, name) = (SERVER, "main".into());
        let message = ToUi::Decorations(LayerId { buffer, tool, name }, Some(layer));
        (app.router).route_channel(&mut app.ws, Received::Message(message));
        self.world.update(ui, Event::Due);
    }
}

fn inputs(keys: &str) -> impl Iterator<Item = Input> {
    keys.split(' ').flat_map(|word| match Key::parse(word) {
        Ok(key) => vec![key.into()],
        Err(_) => word.chars().map(Input::typed).collect(),
    })
}

/// Checks that a UI that does not lead shows what it would alone, after each key and each message.
fn check_like_alone(source: &str, prepare: impl Fn(&mut Room), keys: &str) {
    let [mut alone, mut room] = [&[0][..], &[100, 100]].map(|delays| Room::new(source, delays));
    prepare(&mut alone);
    prepare(&mut room);
    for input in inputs(keys) {
        room.press(1, "Ctrl-C");
        alone.input(0, input.clone());
        alone.world.run();
        room.input(0, input.clone());
        let expected = alone.screen(0);
        for _ in 0..2 {
            assert_eq!(room.shown(0), alone.shown(0), "{input:?}");
            assert!(room.screen(0) == expected, "{input:?}: {}", room.shown(0));
            room.tick();
        }
    }
    assert!(!room.ws(0).leads_text(room.view));
    assert_eq!(room.finish(), alone.finish());
    assert!(room.screen(0) == alone.screen(0));
}

#[test]
fn keys_show_at_once_as_they_would_alone() {
    let keys = "fn Space a( ) Space { Enter let Space x Space = Space [1 Backspace Backspace \
                \"b Right ; Enter Enter Enter Enter Enter Enter Enter Enter Enter Enter Enter end \
                Up Up Ctrl-Home Delete Delete Shift-End Ctrl-X Ctrl-End Ctrl-V Ctrl-V";
    check_like_alone("|\n", |_| {}, keys);
}

#[test]
fn several_cursors_show_at_once() {
    let keys = "Ctrl-D Ctrl-D Ctrl-D xy ( z Backspace ) Enter Left Backspace Esc !";
    check_like_alone("|a b\na c a\n", |_| {}, keys);
}

#[test]
fn colours_hints_and_folds_move_with_a_draft() {
    let decorate = |room: &mut Room| {
        let items = [
            (Kind::Style, Span::new(1, 3), ""),
            (Kind::Inline, Span::at(5), ": hint"),
            (Kind::Folded, Span::new(1, 14), ""),
        ];
        room.decorate(0, &items);
        assert!(!room.ws(0).decor(room.view).hidden.is_empty());
    };
    let keys = "ab Enter cd Backspace Enter Down Down efg";
    check_like_alone("|\nfn a {\n  b;\n}\nlast\n", decorate, keys);
}

#[test]
fn a_layer_that_arrives_under_a_draft_is_shown_on_its_text() {
    let [mut alone, mut room] = [&[0][..], &[100, 100]].map(|it| Room::new("|fn a", it));
    alone.press(0, "xy");
    alone.decorate(0, &[(Kind::Style, Span::new(5, 6), "")]);
    room.press(0, "xy");
    room.decorate(0, &[(Kind::Style, Span::new(3, 4), "")]);
    assert!(room.screen(0) == alone.screen(0));
}

#[test]
fn the_first_key_marks_the_file_as_modified() {
    let mut room = Room::new("|", &[100, 100]);
    let is_marked = |room: &Room| room.world.uis[0].app.grid().to_text().contains('•');
    assert!(!is_marked(&room));
    room.press(0, "a");
    assert!(is_marked(&room));
}

#[test]
fn a_click_and_a_search_find_text_that_is_only_in_the_draft() {
    let mut room = Room::new("|", &[100, 100]);
    room.press(0, "one Space two Space three");
    let (x, y) = room.world.find(0, "two");
    for kind in [MouseKind::Down, MouseKind::Up].map(|kind| kind(Button::First)) {
        let (is_marked, is_shifted) = (false, false);
        room.input(
            0,
            Input::Mouse(Mouse {
                x,
                y,
                kind,
                is_marked,
                is_shifted,
            }),
        );
    }
    room.press(0, "_ Ctrl-F thr Esc #");
    assert_eq!(room.shown(0), "one _two #|ee");
    assert_eq!(room.finish(), "one _two #ee");
}

#[test]
fn one_proposal_keeps_the_undo_steps_of_local_typing() {
    let steps = |delays: &[u64]| {
        let mut room = Room::new("|", delays);
        room.press(0, "ab Enter cd Backspace Backspace ef Home gh");
        room.finish();
        let state = room.world.authority.node().state();
        let mut buffer = state
            .buffer(state.buffer_named(FILE).unwrap())
            .unwrap()
            .clone();
        let mut texts = Vec::new();
        while let Some(group) = buffer.undo_group() {
            let undo = BufferOp::Undo { group, view: None };
            buffer.apply(&undo, None, &state.meta().limits).unwrap();
            texts.push(buffer.text().to_string());
        }
        texts
    };
    assert_eq!(steps(&[0]).len(), 5);
    assert_eq!(steps(&[100, 100]), steps(&[0]));
}

#[test]
fn the_backlog_stays_within_two_trips_to_the_leader() {
    let mut room = Room::new("|\n\n", &[100, 100]);
    room.select(1, Span::at(2));
    let mut most = 0;
    for input in inputs(&"if Space a(b[1]) Space { Enter c.d(); Backspace ; Down Enter ".repeat(6))
    {
        for ui in 0..2 {
            room.input(ui, input.clone());
        }
        room.wait(100);
        let unapplied = |ui| {
            room.ws(ui)
                .pending
                .unapplied_texts()
                // The editor adds the indentation and the closing brackets.
                .flat_map(|text| text.matches(|c| !" \t)]}".contains(c)))
                .count()
        };
        most = most.max(unapplied(0)).max(unapplied(1));
    }
    assert!((1..=8).contains(&most), "{most} keys");
    room.finish();
    assert_eq!(room.recovered(), None);
}

#[test]
fn keys_show_while_offline_and_arrive_however_long_that_takes() {
    for absence_ms in [100, 2 * GRACE_UI_MS] {
        let mut room = Room::new("one|\ntwo\n", &[0, 0]);
        room.world.cut(0);
        room.press(0, "( ab Backspace c Right ;");
        assert_eq!(room.shown(0), "one(ac);|\ntwo\n");
        room.press(1, "Ctrl-End !");
        room.world.pass(absence_ms);
        room.world.connect(0);
        room.press(0, "#");
        assert_eq!(room.finish(), "one(ac);#\ntwo\n!");
    }
}

#[test]
fn a_draft_in_deleted_text_is_recovered() {
    let mut room = Room::new("one |two\n", &[100, 0]);
    room.press(0, "abc");
    room.press(1, "Home Shift-End x");
    assert_eq!(room.finish(), "x\n");
    assert!(
        room.recovered()
            .unwrap()
            .contains("\nx\n=======\none abctwo\n")
    );
    assert_eq!(room.shown(0).replace('|', ""), "x\n");
}

#[test]
fn a_paste_that_is_larger_than_a_proposal_arrives_whole() {
    let mut room = Room::new("|", &[0, 0]);
    let text = format!("{}\n", "x".repeat(63)).repeat(1 << 16);
    room.input(0, Input::Edit(Edit::Insert(text.clone())));
    room.press(0, "!");
    assert!(room.finish() == text + "!");
}
