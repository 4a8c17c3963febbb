//! Asks the user who ran a command. An answer is none if the user cancels.

use apex_sdk::overlays::{self, Item, Picker};
use apex_sdk::{Call, Error, Event, OverlayEvent, Result};

use crate::tasks;

/// The most items that a picker is given at once.
const BATCH_COUNT_MAX: usize = 1000;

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
    let OverlayEvent::Picked(choice) = answer(picker).await else {
        return Ok(None);
    };
    let index = choice.index.map(|index| index as usize);
    Ok(index.filter(|index| *index < items.len()))
}

/// Asks before a step that can be taken back. Enter agrees, and so does a script.
pub async fn confirm(call: &Call, question: &str, verb: &str) -> Result<bool> {
    let items = [item(verb, ""), item("Cancel", "")];
    Ok(!call.is_interactive() || pick(call, question, &items).await? == Some(0))
}

/// Asks before a step that is hard to take back. Enter cancels, because it may be typed ahead.
pub async fn warn(call: &Call, warning: &str, step: Item) -> Result<bool> {
    Ok(pick(call, warning, &[item("Cancel", ""), step]).await? == Some(1))
}

pub async fn text(call: &Call, title: &str, initial: &str) -> Result<Option<String>> {
    check_interactive(call)?;
    let prompt = overlays::prompt(call.call, title, initial)?;
    Ok(match answer(prompt).await {
        OverlayEvent::Submitted(text) => Some(text.trim().into()),
        _ => None,
    })
}

async fn answer(overlay: u64) -> OverlayEvent {
    tasks::until(|event| match event {
        Event::Overlay(id, answer) if *id == overlay => Some(answer.clone()),
        _ => None,
    })
    .await
}

fn check_interactive(call: &Call) -> Result {
    if !call.is_interactive() {
        return Err(Error::failed(
            "a script cannot be asked; give the command an argument",
        ));
    }
    Ok(())
}
