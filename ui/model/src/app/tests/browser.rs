//! The controls that a page draws, and presses on them.

use super::panels::{TREE, commands, numbered, with_tree};
use super::panes::{project, visible};
use super::*;
use crate::browser::parts::{self, List, Part};
use crate::input::control::{Gesture, Press, Token};
use crate::input::key::Code;

impl World {
    pub(super) fn use_page(&mut self, ui: usize) {
        self.uis[ui].app.ws.geometry.is_browser = true;
        self.event(ui, Event::Due);
    }

    pub(super) fn parts(&mut self, ui: usize) -> Vec<Part> {
        let grid = self.uis[ui].app.frame();
        let parts = self.uis[ui].app.controls(&grid, &mut |_| 0);
        parts.into_iter().map(|(_, part)| part).collect()
    }

    pub(super) fn buttons(&mut self, ui: usize) -> Vec<parts::Button> {
        let of_part = |part| match part {
            Part::Bar { buttons, .. } => buttons,
            Part::Title { tabs, buttons, .. } => [tabs, buttons].concat(),
            Part::Panel { list, hints, .. } => {
                let in_rows = list.rows.into_iter().flat_map(|row| row.buttons);
                in_rows.chain(hints).collect()
            }
            Part::Start { groups, .. } | Part::Menu { groups, .. } => {
                groups.into_iter().flat_map(|it| it.buttons).collect()
            }
            Part::Dialog(dialog) => [dialog.choices, dialog.buttons].concat(),
            _ => Vec::new(),
        };
        let shown = self.parts(ui).into_iter().flat_map(of_part);
        shown.chain(self.uis[ui].menu.clone()).collect()
    }

    /// Returns the topmost control with a label.
    #[track_caller]
    fn control(&mut self, label: &str) -> Token {
        let buttons = self.buttons(0);
        let found = buttons.iter().rfind(|it| it.label == label);
        let control = found.and_then(|it| it.control.clone());
        control.unwrap_or_else(|| panic!("no {label} in {buttons:#?}"))
    }

    /// Returns the topmost list.
    fn list(&mut self) -> List {
        let mut lists = self.parts(0).into_iter().filter_map(|part| match part {
            Part::Panel { list, .. } => Some(list),
            Part::Dialog(dialog) => dialog.list,
            _ => None,
        });
        lists.next_back().unwrap()
    }

    pub(super) fn gesture(&mut self, control: &Token, gesture: Gesture) {
        // The page returns a control as JSON.
        let control = serde_json::from_value(serde_json::json!(control)).unwrap();
        let press = BrowserEvent::Pressed(Press(control, gesture));
        self.event(0, Event::Browser(press));
    }

    #[track_caller]
    pub(super) fn click_on(&mut self, label: &str) {
        let control = self.control(label);
        self.gesture(&control, Gesture::Click);
    }
}

fn label(row: &parts::Row) -> String {
    row.text.iter().map(|span| &*span.0).collect()
}

#[test]
fn every_item_of_the_menu_does_what_its_key_does() {
    let opened = |path: &[String]| {
        let mut world = menu::equipped(120);
        world.use_page(0);
        world.click_on("Menu");
        path.iter().for_each(|label| world.click_on(label));
        world
    };
    for path in [vec![], vec!["Git…".into()], vec!["Window…".into()]] {
        let Some(Part::Menu { groups, .. }) = opened(&path).parts(0).pop() else {
            panic!("{path:?} is no menu");
        };
        for item in groups.into_iter().flat_map(|group| group.buttons) {
            let (mut clicked, mut typed) = (opened(&path), opened(&path));
            clicked.click_on(&item.label);
            let letter = item.key.split(' ').next().unwrap().parse().unwrap_or(' ');
            typed.input(0, Key::new(Code::Char(letter)).into());
            assert_eq!(clicked.parts(0), typed.parts(0), "{}", item.label);
        }
    }
}

#[test]
fn arrows_and_enter_choose_from_the_menu() {
    let mut world = menu::equipped(120);
    world.use_page(0);
    let current = |world: &mut World| {
        let Some(Part::Menu { groups, .. }) = world.parts(0).pop() else {
            return None;
        };
        let mut items = groups.into_iter().flat_map(|group| group.buttons);
        items.find(|it| it.is_current).map(|it| it.label)
    };
    world.keys("Ctrl-K");
    assert_eq!(current(&mut world), None);
    world.keys("Down Down");
    assert_eq!(current(&mut world).unwrap(), "Search project");
    world.keys("Home Up");
    assert_eq!(current(&mut world).unwrap(), "Close");
    world.keys("Enter");
    assert_eq!(world.text_of("/t/a.rs"), None);
}

#[test]
fn a_tree_has_levels_and_its_rows_run_the_commands_of_the_panel() {
    let (mut world, _tool) = with_tree(80, 25, TREE);
    world.use_page(0);
    let list = world.list();
    let rows = list.rows.iter();
    let rows = rows.map(|row| (label(row), row.place.unwrap(), row.is_expanded));
    let expected = [
        ("src".into(), [1, 1, 2], Some(true)),
        ("deep".into(), [2, 1, 2], Some(false)),
        ("lib.rs".into(), [2, 2, 2], None),
        ("README".into(), [1, 2, 2], None),
    ];
    assert_eq!(
        (list.is_tree, Vec::from_iter(rows)),
        (true, expected.into())
    );
    world.gesture(&list.rows[1].control, Gesture::Toggle);
    assert_eq!(commands(&world), ["Toggle ▸ deep"]);
}

#[test]
fn a_press_keeps_to_its_row_or_does_nothing() {
    let (mut world, mut tool) = with_tree(80, 25, TREE);
    world.use_page(0);
    let rows = world.list().rows;
    tool.edit(&mut world, Span::new(7, 29), "     new\n");
    world.gesture(&rows[2].control, Gesture::Click);
    assert_eq!(world.status(0), "the row that you clicked is gone");
    assert_eq!(commands(&world), [""; 0]);
    world.gesture(&rows[3].control, Gesture::Click);
    assert_eq!(commands(&world), ["Open README"]);
}

#[test]
fn a_long_list_has_only_the_rows_near_the_visible_ones_and_the_current_one() {
    let (mut world, _tool) = with_tree(80, 25, &numbered(20_000));
    world.use_page(0);
    let name = world.list().name;
    for (first, last_index) in [(10_000, 10_043), (usize::MAX, 19_999)] {
        let scrolled = BrowserEvent::Scrolled(name.clone(), first, 20);
        world.event(0, Event::Browser(scrolled));
        let list = world.list();
        assert_eq!((list.count, list.current), (20_000, Some(0)));
        assert!(list.rows.len() < 100 && label(&list.rows[0]) == "row 0");
        assert_eq!(
            label(list.rows.last().unwrap()),
            format!("row {last_index}")
        );
    }
}

#[test]
fn a_press_waits_behind_the_keys_that_were_typed_before_it() {
    let mut world = project(80, 24, &["a.rs"]);
    world.disk.insert("/t/b.rs".into(), "old".into());
    world.use_page(0);
    let tab = world.control("a.rs");
    world.uis[0].is_frozen = true;
    world.input(0, Input::command("New /t/b.rs"));
    world.act(0, "type first");
    world.gesture(&tab, Gesture::Click);
    world.act(0, "type second");
    world.uis[0].is_frozen = false;
    world.run();
    assert_eq!(world.text_of("/t/b.rs").unwrap(), "firstold");
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "secondA.RS\n");
}

#[test]
fn the_button_of_a_dialog_that_has_closed_types_nothing() {
    let mut world = project(80, 24, &["a.rs"]);
    world.use_page(0);
    world.keys("Ctrl-K");
    let letter = world.control("Switch file");
    world.keys("b");
    let (accept, item) = (world.control("Accept"), world.list().rows.remove(0).control);
    world.keys("Esc");
    for control in [letter, accept, item] {
        world.gesture(&control, Gesture::Click);
        assert!(world.status(0).starts_with("nothing was done"));
    }
    assert_eq!(world.text_of("/t/a.rs").unwrap(), "A.RS\n");
}

#[test]
fn closing_a_tab_discards_nothing_and_acts_once() {
    let mut world = project(80, 24, &["a.rs", "b.rs", "c.rs"]);
    world.use_page(0);
    world.act(0, "type mine");
    for name in ["a.rs", "c.rs"] {
        let tab = world.control(name);
        world.gesture(&tab, Gesture::Close);
        world.gesture(&tab, Gesture::Close);
    }
    let texts = ["/t/a.rs", "/t/b.rs", "/t/c.rs"].map(|name| world.text_of(name));
    assert_eq!(
        texts,
        [None, Some("B.RS\n".into()), Some("mineC.RS\n".into())]
    );
}

#[test]
fn save_and_close_closes_only_a_file_that_was_saved() {
    let mut world = project(80, 24, &["a.rs", "b.rs"]);
    world.use_page(0);
    let save_and_close = |world: &mut World| {
        let tab = world.control("b.rs");
        world.gesture(&tab, Gesture::Close);
        world.pass(400);
        world.click_on("Save and close");
    };
    world.cut(0);
    world.act(0, "type one");
    save_and_close(&mut world);
    save_and_close(&mut world);
    world.connect(0);
    world.pass(1000);
    assert_eq!(world.disk["/t/b.rs"], "oneB.RS\n");
    world.act(0, "type two");
    save_and_close(&mut world);
    assert_eq!(world.disk["/t/b.rs"], "onetwoB.RS\n");
    assert_eq!(world.text_of("/t/b.rs"), None);
}

#[test]
fn a_phone_shows_one_window_and_has_a_tab_for_the_panel() {
    let (mut world, _tool) = with_tree(44, 30, TREE);
    world.use_page(0);
    let shown = |world: &World| visible(world, 0).split(' ').next().unwrap().to_owned();
    let panel = shown(&world);
    world.click_on("a.rs");
    assert_eq!(visible(&world, 0), "*a.rs 44x28");
    world.click_on("Tree");
    assert_eq!(shown(&world), panel);
}

#[test]
fn a_viewer_has_controls_only_for_looking() {
    let (mut world, _) = presence::viewed("text");
    world.use_page(1);
    let buttons = world.buttons(1).into_iter();
    let usable = buttons.filter(|it| it.control.is_some() || it.can_close);
    let usable = usable.map(|it| (it.label, it.can_close));
    let expected = ["f", "Log out…"].map(|label| (label.to_owned(), false));
    assert_eq!(Vec::from_iter(usable), expected);
}
