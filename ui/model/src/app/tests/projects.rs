//! Several projects in one session.

use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::protocol::shell::Project;

use super::panes::{project, screen, visible};
use super::*;
use crate::input::key::Sequence;

const PANES_OF_T: &str = "*b 40x20, b 40x20, +Build 80x3";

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

fn run(world: &mut World, command: &'static str) {
    world.input(1, Input::command(command));
}

/// Takes the second UI to its previous project.
fn switch(world: &mut World) {
    for key in &*Sequence::parse("Alt-H R Enter").unwrap() {
        world.input(1, (*key).into());
    }
}

fn print(world: &mut World, name: &str) {
    world.propose(vec![Change::Append {
        name: name.into(),
        text: "a:1\n".into(),
    }]);
}

fn start(world: &mut World, directory: &str, files: &[&str]) {
    let argument = |path: &&str| FileArgument {
        path: (*path).into(),
        address: String::new(),
    };
    let opening = Opening {
        directory: Some(directory.into()),
        files: files.iter().map(argument).collect(),
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    world.run();
}

/// The first UI has a split and output in /t, and the second has a file in /u.
fn two_projects() -> World {
    let mut world = project(80, 25, &["a", "b"]);
    home::set(&mut world.uis[0].app.ws, "/t", "/t");
    world.act(0, "key Alt-3\nkey Alt-Left");
    print(&mut world, "/t/+Build");
    start(&mut world, "/u", &["/u/c"]);
    world.find_project(1, "/u");
    world
}

#[test]
fn each_project_keeps_its_row_and_its_panes() {
    let mut world = two_projects();
    for _ in 0..2 {
        print(&mut world, "/t/+Errors");
        assert!(screen(&world, 1)[0].starts_with(" u  c"));
        assert_eq!(visible(&world, 1), "*c 80x23");
        switch(&mut world);
        assert_eq!(visible(&world, 1), PANES_OF_T);
        assert_eq!(visible(&world, 0), PANES_OF_T);
        assert!(!screen(&world, 1)[0].contains(" c "));
        switch(&mut world);
    }
    world.check_hashes();
}

#[test]
fn keys_typed_before_the_project_is_known_reach_its_restored_pane() {
    let mut world = two_projects();
    start(&mut world, "/t/sub", &[]);
    world.act(2, "type x");
    world.find_project(2, "/t");
    assert_eq!(visible(&world, 2), PANES_OF_T);
    assert_eq!(world.text_of("/t/b").unwrap(), "xB\n");
    assert_eq!(world.text_of("/u/c").unwrap(), "");
}

#[test]
fn windows_from_outside_stay_with_the_project_that_opened_them() {
    let mut world = two_projects();
    for command in ["New /lib/x", "New", "New /t/a"] {
        run(&mut world, command);
    }
    start(&mut world, "/u", &[]);
    assert_eq!(visible(&world, 2), "*/t/a 80x23");
    assert!(screen(&world, 2)[0].starts_with(" u  a  c  x  (unnamed)"));
    assert_eq!(screen(&world, 0)[0], " t  a  b");
}

#[test]
fn closing_and_stepping_stay_in_the_project() {
    let mut world = two_projects();
    for command in ["Delothers", "NextError"] {
        run(&mut world, command);
        world.act(1, "wait 1100\nkey Shift-F2\nwait 1100");
    }
    world.act(1, "key Alt-Shift-L\nkey Ctrl-PageDown");
    assert_eq!(visible(&world, 1), "*c 80x23");
    world.act(1, "key Alt-D\ntype x");
    assert_eq!(visible(&world, 1), "");
    switch(&mut world);
    assert_eq!(visible(&world, 1), PANES_OF_T);
    assert_eq!(world.text_of("/t/b").unwrap(), "B\n");
}

#[test]
fn a_picked_file_is_shown_in_its_project_and_exit_names_unsaved_files_elsewhere() {
    let mut world = two_projects();
    world.act(1, "type x\nkey Alt-W\ntype t/a\nkey Enter");
    assert!(visible(&world, 1).starts_with("*a 40x20, b"));
    run(&mut world, "Exit");
    assert!(world.status(1).ends_with(": u/c"), "{}", world.status(1));
}

#[test]
fn bufdo_and_a_forced_quit_leave_other_projects_alone() {
    let mut world = two_projects();
    world.act(1, "type x");
    switch(&mut world);
    world.act(1, "type y");
    world.set("keys", "vim");
    world.vim(1, "<Esc>:bufdo s/x/z/<CR>:qa!<CR>");
    assert_eq!(world.text_of("/t/b").unwrap(), "B\n");
    assert_eq!(world.text_of("/u/c").unwrap(), "x");
}

#[test]
fn a_remote_ui_without_files_returns_to_the_last_project() {
    let mut world = two_projects();
    let opening = Opening {
        directory: Some("/home/me".into()),
        is_remote: true,
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    world.run();
    assert_eq!(visible(&world, 2), "*c 80x23");
    assert_eq!(world.uis[2].app.ws.project(), Some("/u/"));
}
