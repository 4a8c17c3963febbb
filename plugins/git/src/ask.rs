//! Asks the user who ran a command. An answer is none if the user cancels.

use apex_sdk::overlays::{self, Item};
use apex_sdk::{Call, Error, Result};

use crate::tasks;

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
    tasks::pick(call, title, items).await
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
    Ok(tasks::submitted(prompt).await.map(|it| it.trim().into()))
}

fn check_interactive(call: &Call) -> Result {
    if !call.is_interactive() {
        return Err(Error::failed(
            "a script cannot be asked; give the command an argument",
        ));
    }
    Ok(())
}
