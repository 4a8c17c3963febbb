//! Runs the model between the page's inputs and outputs.

use std::collections::VecDeque;

use apex_commands::exec::Job;
use apex_replica::protocol::feed::Delivery;
use apex_replica::protocol::wire::WireError;
use apex_replica::protocol::{ClientMessage, HEARTBEAT, ServerMessage};
use apex_ui_model::handshake::Handshake;
use apex_ui_model::heartbeat::Heartbeat;
use apex_ui_model::input::Buttons;
use apex_ui_model::remote::{LoginEffect, LoginEvent, is_denial};
use apex_ui_model::shutdown::{Cleanup, Sequel, Shutdown, Switch};
use apex_ui_model::spool::{Change, Recording};
use apex_ui_model::{Effect, Event, Model};

use crate::frame::Encoder;
use crate::imports::{self, now};
use crate::input::{Input, Report};
use crate::link::Link;
use crate::media::Previews;
use crate::output::Output;
use crate::startup::Startup;

#[derive(Debug, Default)]
pub(crate) struct Driver {
    startup: Startup,
    /// `None` during start-up.
    model: Option<Model>,
    link: Link,
    heartbeat: Heartbeat,
    buttons: Buttons,
    encoder: Encoder,
    previews: Previews,
    outputs: VecDeque<Output>,
    /// The job that the page has been warned of.
    job: Option<Job>,
    /// Whether the model wants its effects taken before the next message.
    is_paused: bool,
    /// The paste event whose text the page keeps for the model.
    paste_event: Option<u32>,
    has_spool: bool,
    /// Whether the user has asked for the current attempt to connect.
    is_logging_in: bool,
    snapshot_len_max: u64,
}

impl Driver {
    /// Handles an input. Returns whether more may follow before the outputs are taken.
    pub(crate) fn handle(&mut self, input: Input, bytes: &[u8]) -> bool {
        match input {
            // These are about the connection of the session that was left.
            Input::Connected | Input::Received | Input::Ping | Input::Lost(_)
                if self.model.is_none() && !self.startup.has_start => {}
            Input::Orphan(path) => drop(self.startup.found.insert(path, Recording::decode(bytes))),
            Input::Claimed(paths) => {
                self.startup.adopt(&paths);
                self.join();
            }
            Input::Start(start) => {
                self.startup.has_start = true;
                self.snapshot_len_max = start.snapshot_len_max;
                self.startup.start = *start;
            }
            Input::Connected => {
                self.link = Link::Opening(Handshake::default());
                self.heartbeat = Heartbeat::default();
            }
            Input::Received => {
                self.heartbeat = Heartbeat::default();
                self.receive(bytes);
            }
            Input::Ping => self.beat(),
            Input::Lost(reason) => self.lose(reason),
            Input::Report(Report::PasteEvent(serial)) => self.paste_event = Some(serial),
            Input::Report(report) => {
                if let Some(event) = report.into_event(&mut self.buttons) {
                    self.report(event);
                }
            }
        }
        !self.is_paused
    }

    pub(crate) fn next_output(&mut self) -> Output {
        loop {
            if let Some(output) = self.outputs.pop_front() {
                return output;
            }
            if let Some(job) = self.job.take() {
                self.report(Event::JobDone(job.run_polling(imports::is_cancelled)));
            }
            let Some(model) = &mut self.model else {
                return Output::IDLE;
            };
            match model.next_effect() {
                Effect::Wait { .. } if self.is_paused => {
                    self.is_paused = false;
                    self.receive(&[]);
                }
                Effect::Wait {
                    deadline,
                    has_idle_work,
                } => {
                    if let Some(serial) = self.paste_event.take_if(|_| !model.holds_input()) {
                        return Output::PasteEventOver { serial };
                    }
                    return Output::Wait {
                        delay_ms: deadline.map(|due| due.raw().saturating_sub(now().raw())),
                        has_idle_work,
                        is_settled: model.is_settled(),
                        is_at_risk: model.is_at_risk(),
                    };
                }
                Effect::Paint(grid, scheme) => {
                    let embeds = self.previews.place(model.embeds(&grid));
                    let frame = self.encoder.encode(grid, scheme, model);
                    // The page places media when it paints.
                    if embeds.is_some() || !frame.changes_nothing {
                        self.outputs
                            .extend(embeds.map(|embeds| Output::Embeds { embeds }));
                        self.outputs.push_back(Output::Frame(frame));
                    }
                }
                // Reading the clipboard can make the browser ask for permission.
                Effect::AskClipboard { .. } if !model.awaits_clipboard() => {}
                effect => self.apply(effect),
            }
        }
    }

    fn report(&mut self, event: Event) {
        match (&mut self.model, event) {
            (Some(model), event) => self.is_paused |= !model.handle(now(), event),
            (None, Event::Lost(message) | Event::Fatal(message)) => {
                self.outputs.push_back(Output::Ended {
                    message,
                    is_error: true,
                    next_session: None,
                });
            }
            (None, event) => self.startup.events.push(event),
        }
    }

    fn receive(&mut self, bytes: &[u8]) {
        match self.decode(bytes) {
            Ok(()) => {}
            Err(WireError::Version { ours, theirs })
                if ours.is_older_than(&theirs) && self.model.is_some() =>
            {
                self.link = Link::Down;
                self.report(Event::Superseded);
            }
            Err(error @ WireError::Version { .. }) => self.fail(format!(
                "{error}\nrun `apex web start` with the newer of these versions"
            )),
            Err(error) => self.lose(error.to_string()),
        }
    }

    fn decode(&mut self, bytes: &[u8]) -> Result<(), WireError> {
        if let Some(bytes) = self.link.push(bytes)? {
            self.outputs.push_back(Output::Send { bytes });
            // The first ping must precede any long upload.
            self.ping();
            self.join();
        }
        while !self.is_paused
            && let Some(message) = self.link.next_message()?
        {
            let session_len = match &message {
                ServerMessage::Welcome(welcome) => welcome.snapshot_len,
                ServerMessage::Delivery(Delivery::Omitted(omitted)) => omitted.whole_len,
                _ => 0,
            };
            match message {
                ServerMessage::Pong(_) => {}
                _ if session_len > self.snapshot_len_max => self.refuse(session_len),
                message if self.model.is_some() => self.report(Event::Message(message)),
                message => {
                    if self.startup.receive(message, &mut self.outputs)? {
                        self.join();
                    }
                }
            }
        }
        Ok(())
    }

    /// Gives the model the connection, or takes the next step towards creating it.
    fn join(&mut self) {
        if self.model.is_none() {
            if let Some(query) = self.startup.next_query() {
                return self.send(&query);
            }
            if !self.startup.has_edits() {
                self.outputs.push_back(Output::RemoveOrphans);
            }
            self.model = Some(std::mem::take(&mut self.startup).into_model());
        }
        if self.link.is_up() {
            self.is_logging_in = false;
            self.report(Event::Connected);
        }
    }

    fn beat(&mut self) {
        // An ssh login behind the gateway is silent.
        self.heartbeat.is_patient = match &self.link {
            Link::Down => return,
            Link::Opening(_) => true,
            Link::Up(_) => false,
        };
        match self.heartbeat.beat(now()) {
            Ok(()) => self.ping(),
            Err(reason) => self.lose(reason),
        }
    }

    fn ping(&mut self) {
        self.send(&ClientMessage::Ping(HEARTBEAT));
    }

    fn refuse(&mut self, snapshot_len: u64) {
        self.send(&ClientMessage::Detach);
        self.fail(format!(
            "this session is too large for this browser: it has {} MiB, and the limit is {} MiB\n\
             close its largest files with `apex` in a terminal, then reload",
            snapshot_len.div_ceil(1 << 20),
            self.snapshot_len_max >> 20
        ));
    }

    fn lose(&mut self, reason: String) {
        self.link = Link::Down;
        // A gateway's ssh cannot ask for anything, but the user can unlock its agent.
        if self.model.is_some() && (self.is_logging_in || is_denial(&reason)) {
            return self.report(Event::Login(LoginEvent::Needed(reason)));
        }
        self.report(Event::Lost(reason));
    }

    fn fail(&mut self, reason: String) {
        self.link = Link::Down;
        self.report(Event::Fatal(reason));
    }

    fn send(&mut self, message: &ClientMessage) {
        if let Some(bytes) = self.link.encode(message) {
            self.outputs.push_back(Output::Send { bytes });
        }
    }

    fn apply(&mut self, effect: Effect) {
        let output = match effect {
            Effect::Send(message) => return self.send(&message),
            Effect::HangUp(error) => return self.lose(error.message),
            Effect::Shutdown(shutdown) => return self.shut_down(shutdown),
            Effect::Redraw => return self.encoder = Encoder::default(),
            Effect::Suspend => {
                return self.report(Event::Failed("a page cannot be suspended; u undoes".into()));
            }
            Effect::Keep { .. } => {
                return self.report(Event::Kept(Err("a browser has no state directory".into())));
            }
            Effect::Media(window, media) => Output::Media(self.previews.encode(window, media)),
            Effect::Browser(effect) => Output::Browser { effect },
            Effect::Ring => Output::Ring,
            Effect::Title(title) => Output::Title { title },
            Effect::TrackMotion(is_wanted) => Output::TrackMotion { is_wanted },
            Effect::Reconnect(retry) => Output::Reconnect {
                delay_ms: retry.delay_ms,
                may_start: retry.may_start,
            },
            Effect::Login(LoginEffect::Start) => {
                self.is_logging_in = true;
                Output::Reconnect {
                    delay_ms: 0,
                    may_start: true,
                }
            }
            Effect::Spool(change) => {
                self.has_spool = change != Change::Clear;
                match change {
                    Change::Append(bytes) => Output::AppendSpool { bytes },
                    Change::Clear => Output::ClearSpool,
                }
            }
            Effect::Recovered => Output::RemoveOrphans,
            Effect::Copy(text) => Output::Copy { text },
            Effect::AskClipboard { .. } => Output::AskClipboard,
            Effect::OpenUrl(url) => Output::OpenUrl { url },
            Effect::Job(job) => {
                self.job = Some(job);
                Output::JobStarts
            }
            // A page has no primary selection, and a remote UI neither probes nor creates files.
            _ => return,
        };
        self.outputs.push_back(output);
    }

    /// Starts afresh, so that the keys from now on wait for the next session.
    fn begin_switch(&mut self, switch: Switch) {
        *self = Self {
            outputs: std::mem::take(&mut self.outputs),
            ..Self::default()
        };
        self.startup.switch = Some(switch);
    }

    fn shut_down(&mut self, shutdown: Shutdown) {
        let mut cleanup = Cleanup {
            spool: self.has_spool.then(|| "this browser's storage".into()),
            ..Cleanup::default()
        };
        for buffer in &shutdown.sole_copies {
            let bytes = buffer.text().byte_pieces().flatten().collect();
            let name = buffer.name().to_owned();
            self.outputs.push_back(Output::Rescue { name, bytes });
            cleanup.rescued = Some(Ok("the links below; download them before you leave".into()));
        }
        let mut message = shutdown.message(cleanup);
        let mut next_session = None;
        match shutdown.sequel {
            Some(Sequel::Session(switch)) => {
                next_session = Some(switch.label.clone());
                self.begin_switch(switch);
            }
            // They may be a password, so the browser's storage must not carry them over.
            Some(Sequel::Restart(keys)) if !keys.is_empty() => {
                let lost = "apex was upgraded before a terminal got your last keys; reload";
                message = Err(lost.into());
            }
            Some(Sequel::Restart(_)) | None => {}
        }
        self.outputs.push_back(Output::Ended {
            is_error: message.is_err(),
            message: message.unwrap_or_else(|message| message),
            next_session,
        });
    }
}
