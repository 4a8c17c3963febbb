//! Key to frame for every editing action, with few selections and with ten times as many.
//!
//! The UI model runs in this process, on a session that it leads, so the figures are its own work.

use apex_core::replica::buffers;
use apex_core::replica::windows;
use std::collections::VecDeque;

use apex_core::ids::{ConnectionId, Incarnation, Millis, Secret, SessionId, ViewId};
use apex_core::model::entry::{ApplyLimits, BufferKind};
use apex_core::protocol::{ClientMessage, ServerMessage, SessionName, Takeover};
use apex_core::replica::authority::{Authority, Genesis, Output};
use apex_core::replica::client::ui_hello;
use apex_core::replica::windows::Placement;
use apex_core::text::Span;
use apex_core::text::edit::Splice;
use apex_ui_model::input::{Edit, Input};
use apex_ui_model::layout::Size;
use apex_ui_model::{Effect, Event, Model, Opening, default_keymap};
use uuid::Uuid;

use super::BenchError;
use super::stats::{Samples, timed};
use super::table::{Table, figure, ratio};

/// The text of each selection and its surroundings. Every line action has something to do in it.
const UNIT: &str = "fn f() {\n    g(item, \"b\");\n}\n";
const WORD: Span = Span::new(15, 19);
const NOW: Millis = Millis::new(0);

/// A UI on a file in which every `item` is selected and on the clipboard.
struct Ui(Model);

impl Ui {
    fn new(count: usize) -> Result<Self, BenchError> {
        let mut daemon = session(&UNIT.repeat(count))?;
        let hello = ui_hello(
            SessionName::Label("main".into()),
            "bench".into(),
            Takeover::Transfer,
        );
        let size = Size {
            width: 160,
            height: 50,
        };
        let mut ui = Self(Model::new(hello, Opening::default(), size, 0));
        let mut events = VecDeque::from([Event::Connected]);
        while let Some(event) = events.pop_front() {
            ui.0.handle(NOW, event);
            for message in ui.finish() {
                events.extend(
                    replies(&mut daemon, message)
                        .into_iter()
                        .map(Event::Message),
                );
            }
        }
        let keymap = default_keymap();
        let mut actions = keymap.actions().iter();
        let select = actions.find(|action| action.name == "select-all-occurrences");
        for input in select
            .map(|action| action.input.clone())
            .into_iter()
            .chain([Input::Edit(Edit::Copy)])
        {
            ui.0.handle(NOW, Event::Input(input));
        }
        let mut copied = 0;
        ui.run_until(|effect| {
            if let Effect::Copy(text) = effect {
                copied = text.lines().count();
            }
            matches!(effect, Effect::Wait { .. })
        });
        let wrong = || BenchError::Wrong(format!("{copied} selections instead of {count}"));
        (copied == count).then_some(ui).ok_or_else(wrong)
    }

    /// Returns the milliseconds from an input to its frame.
    fn press(&mut self, input: Input) -> f64 {
        let ((), ns) = timed(|| {
            self.0.handle(NOW, Event::Input(input));
            self.run_until(|effect| matches!(effect, Effect::Paint(..) | Effect::Wait { .. }));
        });
        ns / 1e6
    }

    /// Lets the UI finish its work, and returns its messages to the daemon.
    fn finish(&mut self) -> Vec<ClientMessage> {
        let mut sent = Vec::new();
        self.run_until(|effect| {
            // Only a real daemon serves requests.
            if let Effect::Send(message) = effect
                && !matches!(message, ClientMessage::Request(..))
            {
                sent.push(message.clone());
            }
            matches!(effect, Effect::Wait { .. })
        });
        sent
    }

    fn run_until(&mut self, mut is_last: impl FnMut(&Effect) -> bool) {
        while !is_last(&self.0.next_effect()) {}
    }
}

/// Returns a daemon's session with one window, on a Rust file.
fn session(text: &str) -> Result<Authority, BenchError> {
    let mut daemon = Authority::new(Genesis {
        session: SessionId(Uuid::from_u128(1)),
        incarnation: Incarnation(Uuid::from_u128(2)),
        label: "main".into(),
        limits: ApplyLimits::default(),
    });
    let node = daemon.node_mut();
    windows::init_session(node, "/bench/", "")?;
    let buffer = node.new_buffer(BufferKind::File, "/bench/f.rs")?;
    let view = ViewId::Body(windows::new_window(node, buffer, Placement::Active)?);
    let group = node.new_group();
    buffers::replace(node, view, Splice::new(Span::at(0), text), WORD, group)?;
    windows::focus(node, Some(view))?;
    daemon.settle(NOW, &mut Vec::new());
    Ok(daemon)
}

fn replies(daemon: &mut Authority, message: ClientMessage) -> Vec<ServerMessage> {
    let (mut outputs, mut replies) = (Vec::new(), Vec::new());
    let sender = (ConnectionId::new(1), Secret(Uuid::from_u128(3)));
    daemon.replicate(NOW, sender, message, &mut outputs);
    for output in outputs {
        match output {
            Output::Send(_, message) => replies.push(message),
            Output::Welcome(_, welcome, snapshot) => {
                // The snapshot includes the entries that were published before it.
                replies = vec![ServerMessage::Welcome(welcome)];
                replies.extend(snapshot.into_iter().flatten().map(ServerMessage::Snapshot));
            }
            Output::Publish {
                except: None,
                records,
            } => {
                let entries = records
                    .iter()
                    .map(|record| (record.shard, record.bytes.clone()));
                replies.push(ServerMessage::Entries(entries.collect()));
            }
            _ => {}
        }
    }
    replies
}

/// Measures each action `rounds` times with `count` selections and with ten times as many.
///
/// # Errors
/// The selections cannot be made.
pub fn run(count: usize, rounds: usize) -> Result<Table, BenchError> {
    let (few, many) = (count.to_string(), (10 * count).to_string());
    let title = "selections: ms from a key to its frame";
    let mut table = Table::new(title, &["action", &few, &many, "growth"]);
    let keymap = default_keymap();
    let edits = keymap
        .actions()
        .iter()
        .filter(|action| matches!(action.input, Input::Edit(_)));
    let single = edits.map(|action| (action.name, vec![action.input.clone()]));
    // Only the last input of each is timed. A first letter replaces the selections with cursors.
    let typing = [
        ("type a letter", vec![Input::typed('a'), Input::typed('b')]),
        ("type a bracket", vec![Input::typed('a'), Input::typed('(')]),
        ("type a quote", vec![Input::typed(' '), Input::typed('"')]),
        ("undo", vec![Input::typed('a'), Input::command("Undo")]),
    ];
    for (name, inputs) in typing.into_iter().chain(single) {
        let median = |count| {
            let mut samples = Samples::default();
            for _ in 0..rounds {
                let (mut ui, mut ms) = (Ui::new(count)?, 0.0);
                for input in &inputs {
                    ms = ui.press(input.clone());
                    ui.finish();
                }
                samples.push(ms);
            }
            Ok::<_, BenchError>(samples.median())
        };
        let (few, many) = (median(count)?, median(10 * count)?);
        table.row([name.into(), figure(few), figure(many), ratio(many, few)]);
    }
    table.remark("linear growth is 10; a frame is 16 ms");
    Ok(table)
}
