//! Tools' panels, and clicks in the gutter.

use apex_replica::ids::{AttachmentId, ProposalId};
use apex_replica::model::entry::AttachmentKind;
use apex_replica::model::panel::{Dock, Docking, Side};
use apex_replica::model::proposal::{Atomicity, Proposal};
use apex_replica::model::records::{COMMAND, GUTTER_CLICK, Setting};

use super::company::take_turn;
use super::panes::{project, screen, visible};
use super::*;

pub(super) const TREE: &str = " ▾ src\n   ▸ deep\n     lib.rs\n   README\n";
const CONNECTION: ConnectionId = ConnectionId::new(99);

/// The tool `tree`, with the commands `Open` and `Toggle`.
pub(super) struct Tool {
    id: AttachmentId,
    proposal_count: u64,
}

impl Tool {
    pub(super) fn start(world: &mut World) -> Self {
        let hello = Hello {
            session: SessionName::Label("main".into()),
            kind: AttachmentKind::Tool,
            name: "tree".into(),
            takeover: Takeover::Watch,
            is_follower: false,
            resume: None,
        };
        world.receive(CONNECTION, ClientMessage::Hello(hello));
        for name in ["Open", "Toggle"] {
            set(world, COMMAND.at(name).set(("tree", "")));
        }
        Self {
            id: world.authority.attachment_of(CONNECTION).unwrap(),
            proposal_count: 0,
        }
    }

    pub(super) fn offer(world: &mut World, command: &str) {
        set(world, COMMAND.at(command).set(("tree", "")));
    }

    fn propose(&mut self, world: &mut World, changes: Vec<Change>) {
        self.proposal_count += 1;
        let proposal = Proposal {
            author: self.id,
            id: ProposalId::new(self.proposal_count),
            atomicity: Atomicity::All,
            changes,
        };
        world.receive(CONNECTION, ClientMessage::Propose(proposal));
        world.run();
    }

    pub(super) fn show(&mut self, world: &mut World, docking: Docking<'_>, text: &str) {
        let top = world.authority.node().buffer_of(ViewId::Top).unwrap();
        let (name, text, column) = (docking.name.into(), text.into(), None);
        let dock = Change::Dock(top, docking.into());
        self.propose(world, vec![Change::Board { name, text, column }, dock]);
        // No command has asked for the panel, so the focus waits for a pause.
        world.pass(1000);
    }

    pub(super) fn edit(&mut self, world: &mut World, at: Span, text: &str) {
        let state = world.authority.node().state();
        let buffer = state.buffer_named("+tree").unwrap();
        let edit = Change::Edit {
            buffer,
            base: state.buffer(buffer).unwrap().version(),
            splices: vec![Splice::new(at, text)],
        };
        self.propose(world, vec![edit]);
    }
}

fn set(world: &mut World, setting: Setting) {
    let (request, op) = (RequestId::default(), setting.into());
    world.receive(CONNECTION, ClientMessage::MetaRequest { request, op });
    world.run();
}

pub(super) fn docking(name: &str, side: Side) -> Docking<'_> {
    let mut dock = Dock::new("tree", side);
    (dock.activate, dock.toggle) = ("Open", "Toggle");
    let mut docking = Docking::new(name, dock);
    docking.takes_focus = true;
    docking
}

pub(super) fn with_tree(width: u16, height: u16, text: &str) -> (World, Tool) {
    let mut world = project(width, height, &["a.rs"]);
    let mut tool = Tool::start(&mut world);
    tool.show(&mut world, docking("+tree", Side::Left), text);
    (world, tool)
}

/// Returns the text of the highlighted cells.
fn current(world: &World, ui: usize) -> String {
    let grid = world.uis[ui].app.grid();
    let cells = (0..grid.size.height).flat_map(|y| grid.row(y));
    let marked = cells.filter(|cell| {
        let names = grid.looks.names(cell.role.look);
        names.last().is_some_and(|name| name.contains(".select"))
    });
    let chars = marked.filter_map(|cell| match grid.content(*cell) {
        view::grid::Content::Char(c) => Some(c),
        _ => None,
    });
    chars.collect::<String>().trim().into()
}

/// Returns the commands that tools were sent, each with the line that it points at now.
pub(super) fn commands(world: &World) -> Vec<String> {
    let state = world.authority.node().state();
    let described = state.meta().execs.iter().map(|exec| {
        let text = state.buffer(exec.buffer).unwrap().text();
        let line = text.slice(text.line_content(exec.at.q0));
        format!("{} {}", exec.text, line.trim())
    });
    described.collect()
}

pub(super) fn numbered(count: u32) -> String {
    let rows: Vec<_> = (0..count).map(|n| format!(" row {n}\n")).collect();
    rows.concat()
}

#[test]
fn a_panel_is_a_sidebar_without_a_tab() {
    let (mut world, _) = with_tree(80, 7, &TREE.replace("lib.rs", &"x".repeat(40)));
    let expected = [
        " t  a.rs",
        "▎ Tree                    ▎ a.rs",
        "█ ▾ src                   │   1 A.RS",
        "█   ▸ deep                │   2",
        "█     xxxxxxxxxxxxxxxxxxx›│",
        " q close  / filter  ? more│",
        "                                                                    Ctrl-K menu",
    ];
    assert_eq!(screen(&world, 0), expected);
    assert_eq!(current(&world, 0), "▾ src");
    world.act(0, "key Esc\nkey Esc");
    assert_eq!(visible(&world, 0), "*a.rs 54x5, +tree 26x5");
    world.act(0, "key Alt-Left");
    world.disk.insert("/t/b.rs".into(), String::new());
    world.input(0, Input::command("New /t/b.rs"));
    assert_eq!(visible(&world, 0), "*b.rs 54x5, +tree 26x5");
    for key in ["Alt-0", "Alt-D"] {
        let (mut world, _) = with_tree(80, 7, TREE);
        world.act(0, &format!("key {key}"));
        assert_eq!(visible(&world, 0), "*a.rs 80x5");
        world.check_hashes();
    }
}

#[test]
fn keys_move_among_the_rows_without_the_tool() {
    let (mut world, _) = with_tree(80, 25, TREE);
    for (key, row) in [
        ("Up", "▾ src"),
        ("Right", "▸ deep"),
        ("Down", "lib.rs"),
        ("Right", "lib.rs"),
        ("Left", "▾ src"),
        ("End", "README"),
        ("Down", "README"),
        ("Left", "README"),
        ("Home", "▾ src"),
        ("PageDown", "README"),
    ] {
        world.act(0, &format!("key {key}"));
        assert_eq!(current(&world, 0), row, "{key}");
    }
    assert_eq!(commands(&world), [""; 0]);
}

#[test]
fn keys_and_clicks_run_the_commands_of_the_panel() {
    for (script, expected) in [
        ("key Left", "Toggle ▾ src"),
        ("key Down\nkey Right", "Toggle ▸ deep"),
        ("key Down\nkey Enter", "Open ▸ deep"),
        ("b1 lib.rs", "Open lib.rs"),
        ("b1 lib.rs\nb1 lib.rs", "Open lib.rs"),
        ("b1 ▸", "Toggle ▸ deep"),
        ("b2 lib.rs\nb3 README\nb1 @5,20\nkey Enter", "Open README"),
    ] {
        let (mut world, _) = with_tree(80, 25, TREE);
        world.act(0, &format!("{script}\nwait 6000"));
        assert_eq!(commands(&world), [expected], "{script}");
        assert_eq!(world.ran, []);
    }
}

#[test]
fn a_held_click_keeps_to_its_row() {
    let (mut world, mut tool) = with_tree(80, 25, TREE);
    let (x, y) = world.find(0, "README");
    let mouse = Mouse {
        x,
        y,
        kind: MouseKind::Down(Button::First),
        is_marked: false,
        is_shifted: false,
    };
    let app = &mut world.uis[0].app;
    let clicks = &mut app.router.clicks;
    clicks.on_arrival(&app.ws, &Input::Mouse(mouse), true);
    tool.edit(&mut world, Span::at(7), "     new\n");
    let app = &mut world.uis[0].app;
    app.router.press(&mut app.ws, &Input::Mouse(mouse)).unwrap();
    world.pass(1);
    assert_eq!(commands(&world), ["Open README"]);
}

#[test]
fn a_double_click_does_not_hit_the_row_that_moves_under_the_pointer() {
    let (mut world, mut tool) = with_tree(80, 25, TREE);
    world.act(0, "b1 @7,4");
    tool.edit(&mut world, Span::at(7), "     new\n");
    world.act(0, "b1 @7,4\nwait 6000");
    assert_eq!(commands(&world).len(), 1);
    assert_eq!(current(&world, 0), "lib.rs");
}

#[test]
fn a_panel_keeps_its_width_when_the_last_file_closes() {
    let (mut world, _) = with_tree(80, 25, TREE);
    world.act(0, "key Esc\nkey Alt-D\nkey Alt-D");
    assert_eq!(visible(&world, 0), "*+tree 26x23");
    world.act(0, "b3 README\nkey Esc\nkey Alt-3\nkey Alt-1\nkey Alt->");
    world.input(0, Input::command("New /t/a.rs"));
    assert_eq!(visible(&world, 0), "*a.rs 49x23, +tree 31x23");
}

#[test]
fn nothing_but_its_tool_changes_a_panel() {
    let (mut world, _) = with_tree(80, 25, TREE);
    for script in [
        "type x",
        "key Backspace",
        "key Ctrl-X",
        "paste y",
        "key Ctrl-Down",
    ] {
        world.act(0, script);
        assert!(world.status(0).contains("read-only"), "{script}");
    }
    world.edit(0, ",d");
    let (name, text) = ("+tree".into(), "more".into());
    world.propose(vec![Change::Append { name, text }]);
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.text_of("+tree").unwrap(), TREE);
    let (mut world, _) = with_tree(80, 25, TREE);
    world.act(0, "key Esc");
    world.edit(0, "X/tree|a.rs/ ,x/R/ c/r/");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.rS\n");
    assert_eq!(world.text_of("+tree").unwrap(), TREE);
}

#[test]
fn a_command_line_runs_only_if_it_is_the_tools_own() {
    let (mut world, mut tool) = with_tree(80, 25, TREE);
    let mut docking = docking("+tree", Side::Left);
    for line in ["touch x", "Del"] {
        docking.dock.activate = line;
        tool.show(&mut world, docking, TREE);
        world.act(0, "key Enter");
        assert!(world.status(0).starts_with("tree has no command"), "{line}");
    }
    world.receive(CONNECTION, ClientMessage::Detach);
    world.act(0, "wait 1\nkey Down\nkey Right");
    assert_eq!(world.status(0), "tree is not running; see `apex tools`");
    assert_eq!((world.ran.len(), commands(&world).len()), (0, 0));
}

#[test]
fn the_current_row_stays_in_view_unless_the_user_scrolls_away() {
    let (mut world, mut tool) = with_tree(80, 14, &numbered(100));
    let top = |world: &World| {
        screen(world, 0)[2]
            .chars()
            .skip(2)
            .take(6)
            .collect::<String>()
    };
    world.act(0, "key End");
    assert_eq!(top(&world), "row 90");
    world.act(0, "wheel 5 row 95");
    assert_eq!(top(&world), "row 90");
    world.act(0, "key Home\nwheel 20 row 5");
    tool.edit(&mut world, Span::at(0), " first\n");
    assert_eq!((&*top(&world), &*current(&world, 0)), ("row 20", ""));
    world.act(0, "key Down");
    assert_eq!(current(&world, 0), "row 1");
    let mut docking = docking("+tree", Side::Left);
    (docking.current, docking.takes_focus) = (Some(60), false);
    tool.show(&mut world, docking, &numbered(100));
    assert_eq!(current(&world, 0), "row 60");
    tool.show(&mut world, docking, &numbered(3));
    assert_eq!((&*top(&world), &*current(&world, 0)), ("row 0 ", "row 2"));
    tool.show(&mut world, docking, "");
    world.act(0, "key Down\nkey Enter\nkey Left");
    assert_eq!(commands(&world), [""; 0]);
}

#[test]
fn a_panel_takes_room_as_it_fills_and_does_not_give_it_back() {
    let mut world = project(100, 30, &["a.rs"]);
    let mut tool = Tool::start(&mut world);
    let mut docking = docking("+tree", Side::Bottom);
    docking.takes_focus = false;
    tool.show(&mut world, docking, "");
    assert_eq!(visible(&world, 0), "*a.rs 100x28");

    for (added, expected) in [
        (" 1\n", "*a.rs 100x23, +tree 100x5"),
        (" 2\n 3\n", "*a.rs 100x23, +tree 100x5"),
        (" 4\n", "*a.rs 100x17, +tree 100x11"),
    ] {
        tool.edit(&mut world, Span::at(0), added);
        assert_eq!(visible(&world, 0), expected);
    }
    tool.edit(&mut world, Span::new(0, 12), "");
    assert_eq!(visible(&world, 0), "*a.rs 100x17, +tree 100x11");
}

#[test]
fn the_panel_of_a_removed_tool_goes_once_the_focus_has_left_it() {
    let (mut world, _) = with_tree(80, 25, TREE);
    world.describe("tree", |_card| {});
    let mut out = Vec::new();
    let authority = &mut world.authority;
    authority.disconnect(world.now, CONNECTION, &mut out);
    authority.detach_former_tool(world.now, "tree", &mut out);
    world.deliver(out);
    world.act(0, "key Esc");
    assert_eq!(visible(&world, 0), "*a.rs 54x23, +tree 26x23");

    world.act(0, "key Alt-Left");
    let removal = TOOL_CARD.at("tree").clear().into();
    world.authority.node_mut().append_meta(removal).unwrap();
    world.pass(0);
    assert_eq!(visible(&world, 0), "a.rs 54x23, *+tree 26x23");
    world.act(0, "key Esc");
    assert_eq!(visible(&world, 0), "*a.rs 80x23");
}

#[test]
fn panels_stack_resize_and_survive_a_takeover() {
    let (mut world, mut tool) = with_tree(120, 32, TREE);
    world.act(0, "key End");
    for (name, side) in [
        ("+b", Side::Left),
        ("+r", Side::Right),
        ("+s", Side::Bottom),
    ] {
        let mut docking = docking(name, side);
        docking.takes_focus = false;
        tool.show(&mut world, docking, &" \n".repeat(4));
    }
    let all = "a.rs 56x19, +s 56x11, *+tree 32x30, +r 32x30";
    assert_eq!(visible(&world, 0), all);
    world.act(0, "press1 @32,5\ndrag @40,5\nrelease1 @40,5\nkey Alt->");
    world.act(0, "press1 @88,5\ndrag @119,5\nrelease1 @119,5");
    let all = "a.rs 63x19, +s 63x11, *+tree 45x30, +r 12x30";
    assert_eq!(visible(&world, 0), all);
    let narrow = world.uis[0].app.ws.geometry.visible.columns[3].windows[0];
    assert_eq!(narrow.tag.height, 1);
    world.join(120, 32, Takeover::Transfer);
    assert_eq!(visible(&world, 1), all);
    assert_eq!(current(&world, 1), "README");
    world.check_hashes();
}

#[test]
fn each_sharing_ui_shows_and_hides_a_panel_for_itself() {
    let mut world = project(80, 25, &["a.rs"]);
    world.join(80, 25, Takeover::Transfer);
    let mut tool = Tool::start(&mut world);
    set(&mut world, COMMAND.at("Tree").set(("tree", "")));
    let (with, without) = ("a.rs 54x23, *+tree 26x23", "*a.rs 80x23");
    tool.show(&mut world, docking("+tree", Side::Left), TREE);
    assert_eq!([0, 1].map(|ui| visible(&world, ui)), [without, with]);
    take_turn(&mut world, 0, "key Right");
    tool.show(&mut world, docking("+tree", Side::Left), TREE);
    world.act(0, "key End");
    assert_eq!([0, 1].map(|ui| current(&world, ui)), ["README", "▾ src"]);
    world.input(0, Input::command("Tree"));
    assert_eq!([0, 1].map(|ui| visible(&world, ui)), [without, with]);
    assert_eq!(commands(&world), [""; 0]);
}

#[test]
fn without_room_a_panel_shows_only_while_it_has_the_focus() {
    let (mut world, mut tool) = with_tree(30, 9, TREE);
    assert_eq!(visible(&world, 0), "*+tree 30x7");
    world.act(0, "key Esc");
    assert_eq!(visible(&world, 0), "*a.rs 30x7");
    for (name, side) in [
        ("+r", Side::Right),
        ("+s", Side::Bottom),
        ("+t", Side::Bottom),
    ] {
        tool.show(&mut world, docking(name, side), TREE);
    }
    for (width, height) in [(0, 0), (1, 1), (2, 3), (33, 2), (45, 4), (200, 5)] {
        world.event(0, Event::Resize(Size { width, height }));
        world.act(
            0,
            "key Down\nkey PageDown\nkey Alt-Left\nkey Alt-<\nkey Alt-G",
        );
    }
    world.check_hashes();
}

#[test]
fn with_columns_a_side_has_a_column_of_its_own() {
    let mut world = project(120, 24, &[]);
    world.set("layout", "columns");
    let mut tool = Tool::start(&mut world);
    tool.show(&mut world, docking("+tree", Side::Left), TREE);
    assert_eq!(visible(&world, 0), "*+tree 32x22, /t/ 88x22");
    world.input(0, Input::command("New /t/b.rs"));
    assert!(visible(&world, 0).starts_with("+tree 32x22, /t/ 88x"));
    world.act(0, "b3 README\nkey Alt-D");
    assert!(visible(&world, 0).starts_with("/t/ 120x"));
    world.check_hashes();
}

#[test]
fn an_output_window_opens_in_the_requested_column() {
    let mut world = World::in_columns(160, 40);
    let layout = |world: &World| world.authority.node().state().layout().unwrap().clone();
    let (name, text) = ("+out".into(), "x\n".into());
    let column = Some(layout(&world).columns[0].id);
    world.propose(vec![Change::Board { name, text, column }]);
    let columns = layout(&world).columns;
    assert_eq!((columns.len(), columns[0].windows.len()), (1, 2));
}

#[test]
fn a_click_in_the_gutter_runs_the_command_and_leaves_the_selection() {
    let mut world = project(80, 25, &[]);
    Tool::start(&mut world);
    let click = GUTTER_CLICK.at("tree");
    set(&mut world, click.set(("Toggle", vec!["buffer:*.c"])));
    let other = ViewId::Body(world.open("/t/a.txt", "|one\ntwo\n"));
    world.act(0, "b1 @3,3");
    assert_eq!(world.shown(0, other), "one\n|two\n");
    world.set("wrap", "words");
    let wrapped = "word ".repeat(20);
    let text = format!("«one»\n{wrapped}\nthree\n");
    let source = ViewId::Body(world.open("/t/a.c", &text));
    world.act(0, "b1 @3,4\nwait 6000\nb1 @3,5\nwait 6000");
    assert_eq!(world.shown(0, source), text);
    world.act(0, "b1 @3,20");
    let second = format!("Toggle {}", wrapped.trim());
    assert_eq!(commands(&world), [&second, "Toggle three"]);
}

#[test]
fn a_gutter_click_that_two_tools_want_offers_both_commands() {
    let mut world = project(80, 25, &[]);
    Tool::start(&mut world);
    for (tool, line) in [("marks", "Bookmark"), ("tree", "Toggle")] {
        set(
            &mut world,
            GUTTER_CLICK.at(tool).set((line, vec!["buffer:*"])),
        );
    }
    world.open("/t/a.c", "|one\ntwo\n");
    world.act(0, "b1 @3,3");
    assert!(world.uis[0].app.grid().to_text().contains("Bookmark"));
    world.keys("Down Enter");
    assert_eq!(commands(&world), ["Toggle two"]);
}

#[test]
fn vims_counts_motions_and_searches_work_in_a_list() {
    let (mut world, _) = with_tree(80, 25, &numbered(60));
    world.set("keys", "vim");
    for (keys, row) in [
        ("3j", 3),
        ("2k", 1),
        ("12<Down>", 13),
        ("5G", 4),
        ("G", 59),
        ("gg", 0),
        ("/row 2<CR>", 2),
        ("3n", 22),
        ("N", 21),
        ("?w 1$<CR>", 1),
        ("ggjH", 0),
        ("ddxj", 1),
    ] {
        world.vim(0, keys);
        assert_eq!(current(&world, 0), format!("row {row}"), "{keys}");
    }
    assert_eq!(world.text_of("+tree").unwrap(), numbered(60));
}
