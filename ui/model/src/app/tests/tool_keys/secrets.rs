//! Passwords for tools and their programs.

use apex_replica::protocol::overlay::SecretQuestion;

use super::*;

fn ask(rig: &mut Rig, program: Option<&str>, text: &str) {
    let question = SecretQuestion {
        id: 1,
        command: Some(rig.origin().request),
        program: program.map(Into::into),
        text: text.into(),
        is_echoed: text == "Name:",
    };
    rig.send(ToUi::Overlay(rig.tool, Update::Secret(question)));
}

fn answers(rig: &Rig) -> Vec<&str> {
    let requests = rig.world.uis[0].requests.iter();
    let answers = requests.filter_map(|(_, request)| match request {
        Request::Tool(ToolRequest::Message(ToTool::Secret(.., answer))) => {
            str::from_utf8(answer).ok()
        }
        _ => None,
    });
    answers.collect()
}

fn shows(rig: &Rig, text: &str) -> bool {
    rig.world.uis[0].app.grid().to_text().contains(text)
}

fn in_background() -> Rig {
    let mut rig = Rig::new("|");
    rig.keys("F12");
    rig.step(None, Step::Background);
    rig
}

#[test]
fn an_early_password_reaches_the_prompt_and_later_keys_the_file() {
    for declared in ["Go", "Other"] {
        let mut rig = Rig::new("|");
        rig.world.set("tool.t.overlay-commands", declared);
        rig.keys("F12 a Enter b Enter c");
        ask(&mut rig, None, "Token:");
        ask(&mut rig, None, "Again:");
        assert_eq!(answers(&rig), ["a", "b"]);
        assert_eq!(rig.finish(), "c|");
    }
}

#[test]
fn no_macro_or_register_has_the_password() {
    for (keys, record) in [("standard", "Alt-H Q"), ("vim", "q a")] {
        let mut rig = Rig::new("|");
        rig.world.set("keys", keys);
        rig.keys(&format!("{record} F12"));
        let router = &rig.world.uis[0].app.router;
        assert!(router.macros.is_active() || router.vim.recording().is_some());
        ask(&mut rig, None, "Token:");
        rig.keys("ж");
        assert!(shows(&rig, "> ****") && !shows(&rig, "ж"));
        rig.keys("Enter");
        assert_eq!(answers(&rig), ["ж"]);
        assert!(!format!("{:?}", rig.world.uis[0].app.router).contains('ж'));
    }
}

#[test]
fn a_withdrawn_question_keeps_the_keyboard() {
    let closed = |tool| ToUi::Overlay(tool, Update::Close(1));
    for withdraw in [closed, ToUi::ToolStopped] {
        let mut rig = in_background();
        ask(&mut rig, Some("git"), "Password:");
        rig.send(withdraw(rig.tool));
        assert_eq!(rig.keys("a b Enter c"), "c|");
        assert!(answers(&rig).is_empty());
    }
}

#[test]
fn keys_between_questions_answer_only_a_hidden_one() {
    let mut rig = in_background();
    ask(&mut rig, Some("git"), "Name:");
    rig.keys("a Enter b Enter");
    ask(&mut rig, Some("git"), "Password:");
    rig.keys("ж Enter");
    ask(&mut rig, Some("git"), "Name:");
    assert!(!shows(&rig, "ж"));
    rig.keys("c Enter");
    assert_eq!(answers(&rig), ["a", "b", "c"]);
    rig.send(ToUi::Overlay(rig.tool, Update::Close(1)));
    assert_eq!(rig.keys("d"), "d|");
}

#[test]
fn a_late_question_waits_until_the_user_opens_it() {
    let mut rig = in_background();
    rig.world.pass(60_000);
    assert!(!shows(&rig, "Go"));
    assert_eq!(rig.keys("a"), "a|");
    ask(&mut rig, Some("git"), "Password:");
    assert_eq!(rig.keys("b"), "ab|");
    assert!(shows(&rig, "git has a question (Alt-Shift-Z)") && !shows(&rig, "Password"));
    assert_eq!(rig.keys("Alt-Shift-Z c Enter Esc d"), "abd|");
    assert_eq!(answers(&rig), ["c"]);
}

#[test]
fn a_question_is_painted_on_the_smallest_screens() {
    let mut rig = in_background();
    ask(&mut rig, Some("ssh"), "漢字 \x1b[2J\nsecond line");
    for (width, height) in [(1, 1), (3, 9), (4, 3), (5, 4), (30, 2), (30, 9)] {
        rig.world.update(0, Event::Resize(Size { width, height }));
        assert!(!shows(&rig, "\x1b"));
    }
    assert!(shows(&rig, "second line"));
}

#[test]
fn a_token_from_the_clipboard_reaches_only_the_prompt() {
    for (last, expected) in [("Enter", &["token!"][..]), ("Esc", &[])] {
        let mut rig = in_background();
        rig.world.event(0, Event::ClipboardProgram(true));
        ask(&mut rig, Some("git"), "Password:");
        rig.keys(&format!("Ctrl-V ! {last}"));
        rig.world.event(0, Event::Clipboard("token\n".into()));
        assert_eq!(answers(&rig), expected);
        assert_eq!(rig.shown(), "|");
    }
}
