//! The words of a tag that the standard preset does not paint. The tag's text keeps them.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::replica::tag_text::{split_tag, tag_name};
use apex_replica::text::Span;

/// The scratch windows that hold the user's own text.
const USERS_TEXTS: [&str; 2] = ["+Recovered", "+Stdin"];

/// The commands with which every tag starts, and those that can follow them, in their order.
const COMMANDS: [&str; 6] = [" Del", " Snarf", " Undo", " Redo", " Put", " Get"];
/// The remedies that follow a note such as `gone-from-disk`.
const REMEDIES: [&str; 4] = [" Merge", " Get", " Put", " Put!"];
/// The words with which the user's part starts in a new window.
const FIRST_WORDS: [&str; 2] = [" Look", " Send"];

/// Returns the commands that apex has put in a tag, which has neither the cursor nor the pointer.
/// The name, the notes and the user's own words remain.
pub(super) fn all_commands(tag: &str) -> [Span; 2] {
    let Some((left, user)) = split_tag(tag) else {
        return Default::default();
    };
    let name = tag_name(tag);
    let notes = without_first(&left[name.len()..], &COMMANDS);
    let notes_start = left.len() - notes.len();

    let strip_last = |rest, word| str::strip_suffix(rest, word).unwrap_or(rest);
    let notes = REMEDIES.into_iter().fold(notes.trim_end(), strip_last);
    let own_start = tag.len() - without_first(user, &FIRST_WORDS).len();

    let position = |offset: usize| tag[..offset].chars().count() as u64;
    let spans = [
        (name.len(), notes_start),
        (notes_start + notes.len(), own_start),
    ];
    spans.map(|(start, end)| Span::new(position(start), position(end)))
}

/// Removes those of the words that a text starts with, in their order.
fn without_first<'a>(text: &'a str, words: &[&str]) -> &'a str {
    words.iter().fold(text, |rest, word| {
        let is_whole = |after: &&str| after.is_empty() || after.starts_with(' ');
        rest.strip_prefix(word).filter(is_whole).unwrap_or(rest)
    })
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quiet_tag_keeps_the_name_the_notes_and_the_users_words() {
        for (tag, quiet) in [
            ("/é/a Del Snarf | Look ", "/é/a "),
            (
                "/a Del Snarf Undo Redo Put | Look make |sort",
                "/a make |sort",
            ),
            (
                "/a Del Snarf Put [CRLF] gone-from-disk Put! | Look ",
                "/a [CRLF] gone-from-disk ",
            ),
            (
                "/a Del Snarf newer-on-disk Get Merge | Lookup",
                "/a newer-on-disk Lookup",
            ),
            ("/-sh Del Snarf ended | Look Send ", "/-sh ended "),
            ("/a Del Snarf Putty | Look", "/a Putty"),
            ("no bar", "no bar"),
        ] {
            let spans = all_commands(tag);
            let is_kept = |q: &u64| spans.iter().all(|at| !(at.q0..at.q1).contains(q));
            let kept = (0..).zip(tag.chars()).filter(|(q, _)| is_kept(q));
            assert_eq!(String::from_iter(kept.map(|(_, c)| c)), quiet);
        }
    }
}
