//! Logging in again over ssh, behind the screen.

use super::*;

const OPEN: &str = "key Alt-Shift-Z";

fn denied(keys: &str) -> (World, ViewId) {
    let mut world = World::new(100, 24);
    let view = ViewId::Body(world.open("/t/f", "|"));
    world.set("keys", keys);
    world.cut(0);
    deny(&mut world);
    (world, view)
}

fn deny(world: &mut World) {
    let effects = world.effects(Event::Login(LoginEvent::Needed("refused".into())));
    assert!(!effects.contains("Reconnect"), "{effects}");
}

fn ask(world: &mut World, text: &str) {
    let (text, is_echoed) = (text.into(), text.ends_with('?'));
    world.event(0, Event::Login(LoginEvent::Question { text, is_echoed }));
}

/// Takes the user's steps.
fn steps(world: &mut World) -> String {
    let steps = world.uis[0].logins.drain(..).map(|it| match it {
        LoginEffect::Answer(answer) => String::from_utf8_lossy(&answer).into(),
        step => format!("{step:?}"),
    });
    Vec::from_iter(steps).join(" ")
}

fn shows(world: &World, text: &str) -> bool {
    world.uis[0].app.grid().to_text().contains(text)
}

#[test]
fn only_the_user_starts_a_login_and_its_answers_go_nowhere_else() {
    for (keys, insert) in [("standard", ""), ("vim", "i")] {
        let (mut world, view) = denied(keys);
        world.act(0, &format!("type {insert}one"));
        let status = world.status(0);
        assert!(status.contains("password or key (Alt-Shift-Z) | offline: refused"));
        assert_eq!(steps(&mut world), "");
        world.act(0, &format!("{OPEN}\ntype ear"));
        ask(&mut world, "Password:");
        world.act(0, "type ly\nkey Enter");
        world.event(
            0,
            Event::Login(LoginEvent::Printed("Open your app.".into())),
        );
        ask(&mut world, "Code:");
        assert!(shows(&world, "Open your app."));
        world.act(0, "paste 123");
        assert!(shows(&world, "Code:") && !shows(&world, "123"));
        world.act(0, "key Enter");
        assert_eq!(steps(&mut world), "Start early 123");
        world.connect(0);
        world.act(0, "type two");
        assert_eq!(world.shown(0, view), "onetwo|");
        assert!(!world.status(0).contains("Alt-Shift-Z"));
        assert!(!String::from_utf8_lossy(&world.uis[0].spool).contains("early"));
    }
}

#[test]
fn no_question_is_answered_before_it_is_shown() {
    let (mut world, _) = denied("standard");
    world.act(0, &format!("{OPEN}\ntype yes"));
    ask(&mut world, "Trust it?");
    world.act(0, "type yes\nkey Enter\ntype for another host\nkey Enter");
    ask(&mut world, "Password:");
    world.act(0, "type wrong\nkey Enter\ntype 123\nkey Enter");
    ask(&mut world, "Password:");
    assert_eq!(steps(&mut world), "Start yes wrong");
    assert!(shows(&world, "The last answer was wrong"));
}

#[test]
fn a_login_that_ends_keeps_the_rest_of_a_password_from_the_file() {
    let (mut world, view) = denied("standard");
    world.act(0, &format!("{OPEN}\ntype sec"));
    deny(&mut world);
    world.act(0, "type ret\nkey Enter");
    world.act(0, &format!("{OPEN}\nkey Esc\n{OPEN}\ntype sec"));
    world.connect(0);
    world.act(0, "type ret\nkey Enter\ntype x");
    assert_eq!(steps(&mut world), "Start Start Cancel Start");
    assert_eq!(world.shown(0, view), "x|");
}

#[test]
fn a_login_that_asks_nothing_waits_for_enter() {
    let (mut world, view) = denied("standard");
    world.act(0, OPEN);
    world.connect(0);
    assert!(shows(&world, "You are logged in."));
    world.act(0, "type secret\nkey Enter\ntype x");
    assert_eq!(world.shown(0, view), "x|");
}

#[test]
fn a_changed_host_key_keeps_its_warning_and_invites_no_password() {
    let (mut world, _) = denied("standard");
    world.act(0, OPEN);
    let why = "Host key verification failed.";
    world.event(
        0,
        Event::Login(LoginEvent::Printed(format!("It has changed!\n{why}"))),
    );
    world.event(0, Event::Login(LoginEvent::Needed(why.into())));
    assert!(shows(&world, "It has changed!"));
    world.act(0, "key Enter");
    assert!(
        world
            .status(0)
            .starts_with("check the host key of the server")
    );
}

#[test]
fn a_login_overtakes_held_keys_and_leaves_them_for_their_window() {
    let (mut world, view) = denied("standard");
    world.event(0, Event::ClipboardProgram(true));
    world.act(0, "leave\nreturn\nkey Ctrl-V\ntype held\nwait 4000");
    assert!(world.status(0).contains("(Alt-Shift-Z) | keys wait"));
    world.act(0, OPEN);
    ask(&mut world, "Password:");
    world.act(0, "type secret\nkey Enter");
    assert_eq!(steps(&mut world), "Start secret");
    world.connect(0);
    world.event(0, Event::Clipboard("pasted ".into()));
    assert_eq!(world.shown(0, view), "pasted held|");
}
