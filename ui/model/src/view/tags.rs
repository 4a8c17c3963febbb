//! The words of a tag that the standard preset does not paint. The tag's text keeps them.

use apex_core::ids::{ViewId, WindowId};
use apex_core::model::entry::BufferKind;
use apex_core::model::state::State;
use apex_core::replica::tag_text::{split_tag, tag_name};
use apex_core::text::Span;

/// The scratch windows that hold the user's own text.
const USERS_TEXTS: [&str; 2] = ["+Recovered", "+Stdin"];

/// Returns the commands that a window has no use for, or that its tag repeats. Spans may be empty.
pub(super) fn omitted(state: &State, window: WindowId, tag: &str) -> [Span; 2] {
    let Some((left, user)) = split_tag(tag) else {
        return Default::default();
    };
    let name = tag_name(tag);
    let commands = &left[name.len()..];
    let position = |offset: usize| tag[..offset].chars().count() as u64;
    // The span leaves out the space after the word.
    let first = |spaced: &str| {
        let start = name.len() + commands.find(spaced)?;
        Some(Span::new(
            position(start),
            position(start + spaced.len() - 1),
        ))
    };
    let spans = if is_for_reading(state, window) {
        let is_default = left.ends_with(' ') && matches!(user, " Look " | " Look Send ");
        let rest = is_default.then(|| Span::new(position(left.len()), position(tag.len())));
        [first(" Snarf "), rest]
    } else {
        let is_repeated = commands.split(' ').filter(|word| *word == "Put").count() > 1;
        [first(" Put ").filter(|_| is_repeated), None]
    };
    spans.map(Option::unwrap_or_default)
}

/// Returns whether a window is a tool's panel, or output or a page such as `+Help`.
fn is_for_reading(state: &State, window: WindowId) -> bool {
    let Some(id) = state.buffer_of(ViewId::Body(window)) else {
        return false;
    };
    let scratch = state
        .buffer(id)
        .filter(|it| it.kind() == BufferKind::Scratch);
    let name = scratch.and_then(|it| it.name().rsplit('/').next());
    let is_users = |name: &str| USERS_TEXTS.iter().any(|it| name.starts_with(it));
    state.dock(id).is_some()
        || state.is_fixed(id)
        || name.is_some_and(|it| it.starts_with('+') && !is_users(it))
}
