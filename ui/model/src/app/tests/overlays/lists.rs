//! How pickers divide their width, and a tool's picker that answers one of apex's questions.

use apex_replica::protocol::comparison::ComparisonRequest;

use super::*;

impl Rig {
    /// Shows one row for line 7 of a file, in a picker that has searched for a query.
    fn show_line(width: u16, query: &str, label: &str) -> Self {
        let mut rig = Self::with_width(width, "|");
        rig.set("command.Files", "ui1: lists files");
        rig.act("key Ctrl-P");
        let options = overlay::Picker {
            query: query.into(),
            is_live: true,
            ..overlay::Picker::default()
        };
        rig.send(Update::Picker(1, options));

        let location = Location {
            path: "/t/a.txt".into(),
            line: 7,
            column: 1,
        };
        let item = Item {
            label: label.into(),
            detail: String::new(),
            location: Some(location),
        };
        rig.send(Update::Items {
            id: 1,
            generation: 0,
            items: vec![item],
            is_done: true,
        });
        rig
    }

    /// Opens the file picker of a project that is not the window's directory.
    fn pick_file() -> Self {
        let mut rig = Self::new("|");
        rig.set("command.Files", "ui1: lists files");
        rig.act("key Ctrl-P");
        let options = overlay::Picker {
            directory: "/p".into(),
            ..overlay::Picker::default()
        };
        rig.send(Update::Picker(1, options));
        rig.list("own.go", true);
        rig
    }
}

#[test]
fn a_file_picker_without_a_match_names_the_ways_to_another_project() {
    let mut rig = Rig::pick_file();
    assert!(!rig.shows("Switch project"));
    rig.act("type shell");
    assert!(rig.shows("“Add folder to project” (Ctrl-K F +) / “Switch project” (Ctrl-K P)"));
}

#[test]
fn tab_completes_a_path_that_leads_out_of_the_project() {
    for (typed, folder) in [("../u/", "/p/../u/"), ("/u/", "/u/")] {
        let mut rig = Rig::pick_file();
        let disk = &mut rig.world.disk;
        disk.insert(folder.into(), "shell.py\nshelf.py\n".into());
        disk.insert(format!("{folder}shell.py"), String::new());

        rig.act(&format!("type {typed}s\nkey Tab"));
        assert!(rig.shows(&format!("> {typed}shel ")) && rig.shows("shell.py shelf.py"));
        rig.act("type l\nkey Tab\ntype \\nx");
        assert_eq!(
            rig.world.text_of(&format!("{folder}shell.py")).unwrap(),
            "x"
        );
    }
}

#[test]
fn a_path_and_a_preview_yield_to_the_text_of_a_row() {
    let path = "deep/".repeat(30) + "cart.py";
    for (width, text_len) in [(80, 50), (100, 60), (120, 75), (160, 60), (180, 65)] {
        let text = "x".repeat(text_len);
        let rig = Rig::show_line(width, "", &format!("{path}:7: {text}"));
        assert!(rig.shows("│ …/deep/"), "{width}");
        assert!(rig.shows(&format!("/cart.py:7: {text} ")), "{width}");
    }
}

#[test]
fn a_long_line_shows_its_match() {
    let padding = "word ".repeat(40);
    let rig = Rig::show_line(80, "needle", &format!("a.txt:7: {padding}NEEDLE {padding}"));
    assert!(rig.shows("│ a.txt:7: …") && rig.shows("word NEEDLE word"));
}

#[test]
fn the_file_to_compare_with_is_picked_among_the_projects_and_is_not_opened() {
    let mut rig = Rig::new("|");
    rig.world.disk.insert("/t/b".into(), "other".into());
    rig.set("command.Files", "ui1: lists files");
    rig.world.keys("Ctrl-K Shift-F Shift-D");
    rig.send(Update::Picker(1, overlay::Picker::default()));
    rig.list("/t/b", true);
    assert!(rig.shows("┌ Compare with ─"));

    assert_eq!(rig.act("type b\\n"), "|");
    assert_eq!(rig.world.text_of("/t/b"), None);
    let mut requests = rig.world.uis[0].requests.iter();
    assert!(requests.any(|(_, request)| matches!(
        request,
        Request::File(FileRequest::Comparison(ComparisonRequest::Pair(paths))) if paths[0] == "/t/b"
    )));
}
