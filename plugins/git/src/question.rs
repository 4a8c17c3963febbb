//! Asks before a step. With the acme preset, the questions are pickers.

use apex_sdk::overlays::Item;
use apex_sdk::{Call, Result, ask, desk};

/// Asks before a step that can be taken back. A script agrees.
pub async fn confirm(call: &Call, question: &str, step: &str) -> Result<bool> {
    if is_acme() || !call.is_interactive() {
        return ask::confirm(call, question, step).await;
    }
    Ok(ask::offer(call, question, "", &[step]).await?.is_some())
}

/// Offers steps that are hard to take back, each with its consequence as its detail. Returns the
/// index of the chosen one.
pub async fn warn(call: &Call, warning: &str, steps: &[Item]) -> Result<Option<usize>> {
    if !is_acme() {
        return choose(call, warning, steps).await;
    }

    // Enter cancels, because it may be typed ahead.
    let items = [&[ask::item("Cancel", "")], steps].concat();
    let index = ask::pick(call, warning, &items).await?;
    Ok(index.and_then(|index| index.checked_sub(1)))
}

/// Offers several ways to go on, and returns the index of the chosen one.
pub async fn choose(call: &Call, problem: &str, steps: &[Item]) -> Result<Option<usize>> {
    if is_acme() {
        return ask::pick(call, problem, steps).await;
    }

    let labels = Vec::from_iter(steps.iter().map(|step| step.label.as_str()));
    let explained = steps.iter().filter(|step| !step.detail.is_empty());
    let lines = Vec::from_iter(explained.map(|step| format!("{}: {}", step.label, step.detail)));
    ask::offer(call, problem, &lines.join("\n"), &labels).await
}

pub fn is_acme() -> bool {
    desk::setting("preset").as_deref() == Some("acme")
}
