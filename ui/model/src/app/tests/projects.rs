//! A session and the projects in the other sessions.

use apex_replica::protocol::event::{Topic, TypedTopic};
use apex_replica::protocol::projects::{ChosenSession, UnsavedElsewhere};
use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::protocol::shell::Project;

use super::panes::{project, visible};
use super::*;

impl World {
    /// Answers a UI's request for its project.
    fn find_project(&mut self, ui: usize, root: &str) {
        let mut requests = self.uis[ui].requests.iter();
        let asked =
            requests.find(|it| matches!(it.1, Request::Daemon(DaemonRequest::FindProject(_))));
        let request = asked.unwrap().0;
        let answer = TypedDaemonRequest::find_project().encode(&Project {
            root: root.into(),
            real_root: root.into(),
            session: String::new(),
        });
        self.send(
            self.uis[ui].connection,
            ServerMessage::Reply { request, answer },
        );
        self.run();
    }

    /// Answers the first UI's request for the versions of a file.
    pub(super) fn list_no_versions(&mut self) {
        let mut requests = self.uis[0].requests.iter();
        let asked = requests.rfind(|it| matches!(it.1, Request::Versions(_)));
        let (request, answer) = (asked.unwrap().0, Ok(Answer::Done));
        self.send(
            self.uis[0].connection,
            ServerMessage::Reply { request, answer },
        );
        self.run();
    }
}

fn start(world: &mut World, directory: &str, is_remote: bool) {
    let opening = Opening {
        directory: Some(directory.into()),
        is_remote,
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    world.run();
}

/// Returns a session whose UI has split the files `a` and `b` of /t.
fn split() -> World {
    let mut world = project(80, 25, &["a", "b"]);
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.act(0, "key Alt-3\nkey Alt-Left");
    world
}

/// Answers the last UI's latest request of some kind.
fn answer(world: &mut World, is_meant: fn(&Request) -> bool, answer: Result<Answer, ErrorMessage>) {
    let ui = world.uis.last().unwrap();
    let mut requests = ui.requests.iter();
    let request = requests.rfind(|(_, request)| is_meant(request)).unwrap().0;
    world.send(ui.connection, ServerMessage::Reply { request, answer });
    world.run();
}

fn report_unsaved(world: &mut World, name: &str, has_ui: bool) {
    let others = vec![UnsavedElsewhere {
        label: "u-123456".into(),
        project: Some("/u/".into()),
        has_ui,
        names: vec![name.into()],
    }];
    let is_meant = |request: &Request| *request == Request::Subscribe(Topic::OtherSessions);
    answer(
        world,
        is_meant,
        TypedTopic::other_sessions().encode(&others),
    );
}

#[test]
fn the_first_keys_wait_for_the_unsaved_buffers_of_other_projects() {
    let mut world = split();
    let opening = Opening {
        has_neighbours: true,
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    world.run();
    world.pass(1000);
    assert!(!world.uis[1].app.router.startup.is_finished());

    report_unsaved(&mut world, "/u/notes", false);
    assert!(world.uis[1].app.router.startup.is_finished());
}

#[test]
fn quitting_during_a_switch_warns_of_the_project_that_was_left() {
    let mut world = split();
    let switch = Switch {
        label: "main".into(),
        origin: "u-123456".into(),
        keys: Vec::new(),
    };
    let opening = Opening {
        switch: Some(switch),
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    assert!(!world.uis[1].app.ws.session.is_attached());
    world.input(1, Input::command("Exit"));

    // The daemon has yet to notice that this UI has left.
    report_unsaved(&mut world, "/u/c", true);
    assert_eq!(world.uis[1].left, None);
    assert!(world.status(1).ends_with(": u/c"), "{}", world.status(1));
}

#[test]
fn keys_typed_before_the_project_is_known_reach_its_restored_pane() {
    let mut world = split();
    start(&mut world, "/t/sub", false);
    world.act(1, "type x");
    world.find_project(1, "/t");
    assert_eq!(visible(&world, 1), "*b 40x23, b 40x23");
    assert_eq!(world.text_of("/t/b").unwrap(), "xB\n");
}

#[test]
fn a_remote_ui_without_files_returns_to_the_sessions_project() {
    let mut world = split();
    start(&mut world, "/home/me", true);
    assert_eq!(visible(&world, 1), "*b 40x23, b 40x23");
    assert_eq!(world.uis[1].app.ws.project(), Some("/t/"));
}

#[test]
fn exit_warns_once_of_unsaved_files_in_a_project_without_a_ui() {
    let mut world = split();
    report_unsaved(&mut world, "/u/c", false);
    world.input(0, Input::command("Exit"));
    assert!(world.status(0).ends_with(": u/c"), "{}", world.status(0));
    assert_eq!(world.uis[0].left, None);

    world.input(0, Input::command("Exit"));
    let farewell = world.uis[0].left.clone().unwrap();
    assert!(
        farewell.ends_with("unsaved in other projects: u/c"),
        "{farewell}"
    );
}

#[test]
fn recovered_text_of_another_project_is_only_named_in_the_farewell() {
    let mut world = split();
    report_unsaved(&mut world, "/u/+Recovered", false);
    world.input(0, Input::command("Exit"));
    let farewell = world.uis[0].left.clone().unwrap();
    assert!(farewell.ends_with(": u/+Recovered"), "{farewell}");
}

#[test]
fn exit_leaves_the_warning_to_the_ui_of_the_other_project() {
    let mut world = split();
    report_unsaved(&mut world, "/u/c", true);
    world.input(0, Input::command("Exit"));
    assert!(world.uis[0].left.is_some());
}

#[test]
fn a_file_that_is_unsaved_in_another_session_says_so_when_it_gets_the_focus() {
    let mut world = split();
    report_unsaved(&mut world, "/t/a", true);
    assert!(!world.status(0).contains("unsaved"));

    world.input(0, Input::command("New /t/a"));
    assert_eq!(
        world.status(0),
        "a has unsaved changes in the session u-123456"
    );
}

#[test]
fn a_picked_folder_opens_in_the_session_that_the_daemon_chooses() {
    for (label, next) in [("u-123456", Some("u-123456")), ("main", None)] {
        let mut world = split();
        world.disk.insert("/u/".into(), "c\n".into());
        let app = &mut world.uis[0].app;
        app.router.overlays.dialogs.open_folder(&mut app.ws, "/u/");
        world.act(0, "type x");

        let chosen = ChosenSession {
            label: label.into(),
            root: None,
            directory: "/u/".into(),
            others: Vec::new(),
        };
        let is_meant =
            |request: &Request| matches!(request, Request::Daemon(DaemonRequest::ChooseSession(_)));
        answer(
            &mut world,
            is_meant,
            TypedDaemonRequest::choose_session().encode(&chosen),
        );
        let app = &world.uis[0].app;
        assert_eq!(app.switch().map(|switch| switch.label.as_str()), next);
        assert_eq!(
            app.switch().map(|switch| switch.keys.len()),
            next.map(|_| 1)
        );
        assert_eq!(world.text_of("/t/b").unwrap(), "B\n");
        assert_eq!(app.ws.project() == Some("/u/"), next.is_none());
    }
}
