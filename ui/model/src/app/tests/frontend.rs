//! The tests' front end, and the order of the model's effects.

use std::ops::{Deref, DerefMut};

use super::*;
use crate::browser::BrowserEffect;
use crate::shutdown::Cleanup;
use crate::spool;

impl Deref for Ui {
    type Target = Model;

    fn deref(&self) -> &Model {
        &self.model
    }
}

impl DerefMut for Ui {
    fn deref_mut(&mut self) -> &mut Model {
        &mut self.model
    }
}

impl World {
    /// Reports an event and carries out its effects. Messages wait for [`Self::sent`].
    pub(super) fn update(&mut self, ui: usize, event: Event) {
        self.uis[ui].handle(self.now, event);
        self.carry_out(ui);
    }

    /// Takes the messages that a UI has sent.
    pub(super) fn sent(&mut self, ui: usize) -> Vec<ClientMessage> {
        self.uis[ui].touch();
        self.carry_out(ui);
        std::mem::take(&mut self.uis[ui].to_daemon)
    }

    /// Passes a UI's reports of activity to the daemon. Returns whether there were any.
    pub(super) fn report_activities(&mut self, ui: usize) -> bool {
        let (activities, mut out) = (std::mem::take(&mut self.uis[ui].activities), Vec::new());
        if let Some(id) = self.authority.attachment_of(self.uis[ui].connection) {
            for buffer in &activities {
                (self.authority).note_activity(self.now, id, *buffer, &mut out);
            }
        }
        self.deliver(out);
        !activities.is_empty()
    }

    /// Gives a UI a new connection, and returns the first message on it.
    pub(super) fn hello(&mut self, ui: usize) -> ClientMessage {
        self.uis[ui].to_daemon.clear();
        self.uis[ui].link.reset();
        self.update(ui, Event::Connected);
        self.uis[ui].to_daemon.remove(0)
    }

    fn carry_out(&mut self, ui: usize) {
        let ui = &mut self.uis[ui];
        loop {
            match ui.next_effect() {
                Effect::Wait { .. } => return,
                Effect::Send(ClientMessage::Request(id, request)) if !ui.is_hosted(&request) => {
                    match request {
                        Request::Active(buffer) => ui.activities.push(buffer),
                        Request::Feed(it) => ui.link.request(self.now, it),
                        request => ui.requests.push((id, request)),
                    }
                }
                Effect::Send(message) => ui.to_daemon.push(message),
                Effect::Job(job) => ui.jobs.push(job),
                Effect::Spool(spool::Change::Append(frames)) => ui.spool.extend(frames),
                Effect::Spool(spool::Change::Clear) => ui.spool.clear(),
                Effect::Copy(text) => ui.copied = text,
                Effect::Select(text) => ui.offered = text,
                Effect::AskClipboard { .. } => ui.asked_count += 1,
                Effect::Media(_, media) => ui.media.push(media),
                Effect::Browser(BrowserEffect::Menu(groups, _)) => ui.menu = groups.concat(),
                Effect::Login(effect) => ui.logins.push(effect),
                Effect::Title(title) => ui.title = title,
                Effect::TrackMotion(is_wanted) => ui.tracks_motion = is_wanted,
                Effect::HangUp(error) => ui.hung_up = Some(error),
                Effect::Recovered => ui.is_recovered = true,
                Effect::Keep { name, bytes } => {
                    ui.handle(self.now, Event::Kept(Ok(format!("/state/{name}"))));
                    self.kept.push((name, bytes));
                }
                Effect::Probe { probe, mut paths } => {
                    paths.retain(|path| self.disk.contains_key(path));
                    ui.handle(
                        self.now,
                        Event::Probed {
                            probe,
                            found: paths,
                        },
                    );
                }
                Effect::Shutdown(shutdown) => {
                    let (Ok(message) | Err(message)) = shutdown.message(Cleanup::default());
                    ui.left = Some(message);
                }
                _ => {}
            }
        }
    }

    /// Reports an event to the first UI, and returns the names of its effects.
    pub(super) fn effects(&mut self, event: Event) -> String {
        self.uis[0].handle(self.now, event);
        let mut names = Vec::new();
        loop {
            let effect = format!("{:?}", self.uis[0].next_effect());
            match effect.split(['(', ' ']).next().unwrap() {
                "Wait" => return names.join(" "),
                name => names.push(name.to_owned()),
            }
            names.dedup();
        }
    }
}

impl Ui {
    /// Returns whether the world answers a request. The others are left to the test.
    fn is_hosted(&self, request: &Request) -> bool {
        use {DaemonRequest as D, FileRequest as F, ProcessRequest as P, TerminalRequest as T};
        match request {
            Request::File(F::Save(save)) => save.sudo.is_none(),
            Request::File(F::Locate(..)) | Request::Daemon(D::RequireTrust(_)) => {
                !self.app.router.commands.has_workers
            }
            Request::File(F::Open { .. } | F::Read { .. } | F::Reload(_))
            | Request::Process(P::Run(_) | P::Pipe(_) | P::Kill(_))
            | Request::Terminal(T::Open(..) | T::Resize(..))
            | Request::Daemon(
                D::ListSessions | D::ListTools | D::ManageTool(_) | D::ExistingFiles(_),
            ) => true,
            _ => false,
        }
    }
}

fn editing() -> World {
    let mut world = World::new(80, 24);
    world.open("/t/f", "text|");
    world
}

#[test]
fn a_key_is_painted_then_spooled_then_sent() {
    let effects = editing().effects(Event::Input(Input::typed('a')));
    assert!(effects.starts_with("Paint Pause Spool Send"), "{effects}");
}

#[test]
fn a_lost_connection_is_retried_until_the_user_leaves() {
    let mut world = editing();
    let lost = Event::Lost("closed".into());
    assert_eq!(world.effects(lost), "Reconnect Paint Pause");
    assert_eq!(world.effects(Event::Quit), "Send Shutdown");
    assert_eq!(world.effects(Event::Lost("closed".into())), "");
}

#[test]
fn leaving_waits_for_the_daemon_but_not_for_ever() {
    for is_answered in [true, false] {
        let mut world = editing();
        world.update(0, Event::Input(Input::typed('a')));
        world.update(0, Event::Quit);
        world.update(0, Event::Input(Input::typed('b')));
        assert_eq!(world.uis[0].left, None);
        let expected = if is_answered {
            world.run();
            assert_eq!(world.text_of("/t/f").unwrap(), "texta");
            ""
        } else {
            world.now = world.now.after(2000);
            world.update(0, Event::Due);
            "typed in /t/f, but not yet journaled:\na"
        };
        assert_eq!(world.uis[0].left.as_deref(), Some(expected));
        assert_eq!(world.uis[0].spool.is_empty(), is_answered);
    }
}

#[test]
fn a_full_disk_is_reported_once_and_tried_again_at_the_end() {
    let mut world = editing();
    world.effects(Event::Input(Input::typed('a')));
    world.update(
        0,
        Event::SpoolFailed(std::io::ErrorKind::StorageFull.into()),
    );
    assert!(world.status(0).starts_with("the disk is full"));
    world.update(0, Event::Input(Input::typed('b')));
    assert!(world.uis[0].spool.is_empty());
    world.update(0, Event::Fatal("why".into()));
    let typed = spool::Recording::decode(&world.uis[0].spool).typed();
    assert_eq!(typed, [("/t/f".to_owned(), "ab".to_owned())]);
}
