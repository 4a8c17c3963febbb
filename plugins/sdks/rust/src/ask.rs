//! Asks the user. An answer is none if the user cancels.
//!
//! Pickers and prompts open in the UI that ran an unfinished command, and fail for a script.

use crate::overlays::{self, Item, Picker};
use crate::{Call, Error, Event, OverlayEvent, Result, prompts, questions, tasks};

/// The most items that a picker is given at once.
const BATCH_COUNT_MAX: usize = 1000;

/// Returns a row for [`pick`]. The detail may be empty.
pub fn item(label: &str, detail: &str) -> Item {
    Item {
        label: label.into(),
        detail: detail.into(),
        location: None,
    }
}

/// Returns the index of the item that the user picks.
pub async fn pick(call: &Call, title: &str, items: &[Item]) -> Result<Option<usize>> {
    check_interactive(call)?;
    let options = Picker {
        title: title.into(),
        query: String::new(),
        directory: "/".into(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    for batch in items.chunks(BATCH_COUNT_MAX) {
        overlays::add_items(picker, 0, batch, false)?;
    }
    overlays::add_items(picker, 0, &[], true)?;
    Ok(picked(picker, items.len()).await)
}

/// Offers a command's next steps, and returns the index of the one that the user chooses. Unlike
/// in a picker, keys that were typed ahead cannot answer. Cuts each text to the allowed length.
pub async fn offer(
    call: &Call,
    title: &str,
    detail: &str,
    steps: &[&str],
) -> Result<Option<usize>> {
    check_interactive(call)?;
    let offer = questions::offer(call.call, &clipped(title, detail, steps))?;
    Ok(picked(offer, steps.len()).await)
}

/// Asks in a picker before a step that can be taken back. Enter agrees, and so does a script.
pub async fn confirm(call: &Call, question: &str, verb: &str) -> Result<bool> {
    let items = [item(verb, ""), item("Cancel", "")];
    Ok(!call.is_interactive() || pick(call, question, &items).await? == Some(0))
}

/// The same for a step that is hard to take back. Enter cancels, because it may be typed ahead.
pub async fn warn(call: &Call, warning: &str, step: Item) -> Result<bool> {
    Ok(pick(call, warning, &[item("Cancel", ""), step]).await? == Some(1))
}

/// Returns a line exactly as the user typed it.
pub async fn line(call: &Call, title: &str, initial: &str) -> Result<Option<String>> {
    check_interactive(call)?;
    Ok(submitted(overlays::prompt(call.call, title, initial)?).await)
}

/// The same without the white space around it.
pub async fn text(call: &Call, title: &str, initial: &str) -> Result<Option<String>> {
    let line = line(call, title, initial).await?;
    Ok(line.map(|line| line.trim().into()))
}

/// Like [`line()`], but hides the typed text.
pub async fn secret(call: &Call, title: &str) -> Result<Option<String>> {
    check_interactive(call)?;
    Ok(submitted(prompts::ask_secret(call.call, title)?).await)
}

/// Waits for the next event of a prompt or picker.
pub async fn event(overlay: u64) -> OverlayEvent {
    tasks::until(|event| match event {
        Event::Overlay(id, event) if *id == overlay => Some(event.clone()),
        _ => None,
    })
    .await
}

/// An open prompt or picker. It closes if its task is dropped, as by a timeout.
struct Dialog(u64);

impl Dialog {
    async fn result(self) -> OverlayEvent {
        let result = event(self.0).await;
        // The user has closed it.
        std::mem::forget(self);
        result
    }
}

impl Drop for Dialog {
    fn drop(&mut self) {
        overlays::close(self.0);
    }
}

async fn picked(overlay: u64, count: usize) -> Option<usize> {
    let OverlayEvent::Picked(choice) = Dialog(overlay).result().await else {
        return None;
    };
    let index = choice.index? as usize;
    (index < count).then_some(index)
}

async fn submitted(prompt: u64) -> Option<String> {
    match Dialog(prompt).result().await {
        OverlayEvent::Submitted(text) => Some(text),
        _ => None,
    }
}

fn check_interactive(call: &Call) -> Result {
    if !call.is_interactive() {
        return Err(Error::failed(
            "a script cannot be asked; give the command an argument",
        ));
    }
    Ok(())
}

/// An open question that needs no command, and that typing cannot answer. Dropping withdraws it.
pub struct Question {
    id: u64,
    answers: tasks::Inbox<usize>,
}

impl Question {
    /// Requires `notify`. Cuts each text to the length that apex allows.
    pub fn ask(title: &str, detail: &str, choices: &[&str]) -> Result<Self> {
        let id = questions::ask(&clipped(title, detail, choices))?;
        let answers = tasks::Inbox::new(move |event| choice_for(id, event));
        Ok(Self { id, answers })
    }

    /// Returns the id in [`Event::Answered`].
    pub fn id(&self) -> u64 {
        self.id
    }

    /// Returns the index of the choice, if the event is the answer.
    pub fn choice_in(&self, event: &Event) -> Option<usize> {
        choice_for(self.id, event)
    }

    /// Waits for the index of the choice.
    pub async fn answer(self) -> usize {
        self.answers.receive().await
    }
}

impl Drop for Question {
    fn drop(&mut self) {
        questions::withdraw(self.id);
    }
}

fn clipped(title: &str, detail: &str, choices: &[&str]) -> questions::Question {
    questions::Question {
        title: clip(title, 900),
        detail: clip(detail, 60_000),
        choices: choices.iter().map(|choice| clip(choice, 200)).collect(),
    }
}

fn choice_for(id: u64, event: &Event) -> Option<usize> {
    match *event {
        Event::Answered { question, choice } if question == id => Some(choice),
        _ => None,
    }
}

/// Keeps the first bytes of a text, and says how many are missing.
pub fn clip(text: &str, len_max: usize) -> String {
    match text.split_at(text.floor_char_boundary(len_max)) {
        (all, "") => all.into(),
        (start, rest) => format!("{start}… ({} more bytes not shown)", rest.len()),
    }
}
