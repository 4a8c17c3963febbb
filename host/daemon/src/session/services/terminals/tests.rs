//! Drives the terminal service with real programs, without holders.

use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::event::Event as ClientEvent;

use super::*;

/// Returns a service that runs a command, its queue and the new terminal.
fn start(
    ctx: &mut Context,
    owner: &Reply,
    command: &str,
) -> (Terminals, mpsc::UnboundedReceiver<Event>, TermId) {
    let (mailbox, events) = Mailbox::channel();
    let mut terminals = Terminals::new(mailbox, Launcher::default(), None, Routes::default());
    let run = Run {
        directory: "/".into(),
        command: command.into(),
        input: String::new(),
        environment: Vec::new(),
    };
    terminals.request(ctx, owner, TerminalRequest::Open(run, (20, 4)));
    assert!(matches!(
        ctx.answers(owner)[..],
        [Ok(Answer::Opened { .. })]
    ));
    (terminals, events, ctx.state().terms().next().unwrap().0)
}

#[tokio::test]
async fn an_exited_terminal_waits_for_the_journal() {
    let mut ctx = Context::for_test();
    let script = ctx.attach(1, AttachmentKind::Tool);
    let (mut terminals, mut events, term) = start(&mut ctx, &script, "read line");
    terminals.request(
        &mut ctx,
        &script,
        TerminalRequest::Type(term, b"\n".to_vec().into()),
    );
    while terminals.count() > 0 {
        terminals.event(&mut ctx, events.recv().await.unwrap());
        terminals.advance(&mut ctx);
    }
    assert!(!ctx.state().term(term).unwrap().is_running());
    terminals.journal_written(Place::new(1));
    terminals.journal_flushed(Place::new(2));
    terminals.journal_written(Place::new(1));
    assert_eq!(terminals.exits.len(), 1);
    terminals.journal_written(Place::new(2));
    terminals.tasks.join_next().await.unwrap().unwrap();
}

#[tokio::test]
async fn the_size_and_the_clipboard_follow_the_sharing_ui_that_typed_last() {
    let mut ctx = Context::for_test();
    let [first, second] = [1, 2].map(|number| ctx.attach(number, AttachmentKind::Ui));
    let script = r"while read line; do printf '\033]52;c;aGk=\a'; done";
    let (mut terminals, mut events, term) = start(&mut ctx, &first, script);
    terminals.request(&mut ctx, &first, TerminalRequest::Resize(term, (30, 5)));
    terminals.request(&mut ctx, &second, TerminalRequest::Resize(term, (40, 6)));
    for (ui, columns) in [(&second, 40), (&first, 30), (&second, 40)] {
        ctx.out.clear();
        let keys = TerminalRequest::Type(term, b"\n".to_vec().into());
        terminals.request(&mut ctx, ui, keys);
        let copied = |output: &Output| match output {
            Output::Send(to, ServerMessage::Copied { .. }) => Some(*to),
            _ => None,
        };
        while ctx.state().term(term).unwrap().columns != columns
            || ctx.out.iter().find_map(copied).is_none()
        {
            terminals.event(&mut ctx, events.recv().await.unwrap());
        }
        assert_eq!(ctx.out.iter().find_map(copied), ui.connection());
    }
    ctx.authority
        .disconnect(ctx.clock.now(), ConnectionId::new(2), &mut ctx.out);
    terminals.advance(&mut ctx);
    while ctx.state().term(term).unwrap().columns != 30 {
        terminals.event(&mut ctx, events.recv().await.unwrap());
    }
    terminals
        .stop(&mut ctx, StopCause::Deleted, &mut events, Some)
        .await;
}

#[test]
fn a_window_has_one_subscriber_for_its_keys() {
    let mut ctx = Context::for_test();
    let (ui, program) = (
        ctx.attach(1, AttachmentKind::Ui),
        ctx.attach(2, AttachmentKind::Tool),
    );
    let window = ctx.state().windows().next().unwrap().0;
    let keys = apex_replica::bytes::Bytes::from(b"a".to_vec());
    assert!(relay::forward(&mut ctx, &ui, window, keys.clone()).is_err());
    subscribe(&mut ctx, &program, window);
    subscribe(&mut ctx, &ui, window);
    assert!(ctx.answers(&ui)[0].is_err());
    assert!(relay::forward(&mut ctx, &program, window, keys.clone()).is_err());
    relay::forward(&mut ctx, &ui, window, keys.clone()).unwrap();
    let event = ClientEvent::WindowInput(keys).into_answer();
    assert_eq!(ctx.answers(&program), [Ok(Answer::Done), event]);
}

#[tokio::test]
async fn a_missed_notification_is_kept_and_a_command_is_never_restarted() {
    let mut ctx = Context::for_test();
    let ui = ctx.attach(1, AttachmentKind::Ui);
    let (mut terminals, mut events, term) = start(&mut ctx, &ui, r"printf '\033]9;done\a'");
    while terminals.count() > 0 {
        terminals.event(&mut ctx, events.recv().await.unwrap());
    }
    assert_eq!(ctx.state().term(term).unwrap().bells, 1);
    terminals.watch(&mut ctx, ui.clone());
    let activities = [
        Activity::Typist(Some(ui.attachment)),
        Activity::Notification("done".into()),
    ];
    let events = activities.map(|it| ClientEvent::Terminal(term, it).into_answer());
    assert_eq!(ctx.answers(&ui), events);
    terminals.watch(&mut ctx, ui.clone());
    assert_eq!(ctx.answers(&ui), events[..1]);
    terminals.request(&mut ctx, &ui, TerminalRequest::RestartShell(term));
    assert!(matches!(&ctx.answers(&ui)[..], [Err(error)] if error.code == ErrorCode::BadOp));
}
