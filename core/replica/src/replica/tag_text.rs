//! Finds the name and the bar in a tag, whatever characters the name contains.

use alloc::borrow::Cow;
use alloc::string::{String, ToString};

use crate::ids::{BufferId, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::state::State;
use crate::text::name;

/// The text that follows the name in a tag.
pub(super) const NAME_END: &str = " Del Snarf";

/// Returns the name in a tag, as it is written there: up to ` Del Snarf` if that precedes the bar,
/// else up to the first blank. Use [`name::unquote`] to get the buffer name.
#[must_use]
pub fn tag_name(tag: &str) -> &str {
    name_in(tag, "")
}

/// Splits a tag at the bar between the editor's part and the user's part.
#[must_use]
pub fn split_tag(tag: &str) -> Option<(&str, &str)> {
    split_after(tag, tag_name(tag))
}

/// Returns whether a change at a position would reach into the editor's part of a tag, which has
/// the name and ends with the bar.
#[must_use]
pub fn is_in_editors_part(tag: &str, q: u64) -> bool {
    split_tag(tag).is_none_or(|(left, _)| q <= left.chars().count() as u64)
}

/// Returns a buffer name as it is written in a tag: quoted if it would be ambiguous.
pub(super) fn written(name: &str) -> Cow<'_, str> {
    match name::one_line(name) {
        Cow::Borrowed(name) if name.contains(" |") || name.contains(NAME_END) => name::quote(name),
        line => line,
    }
}

/// Like [`tag_name`], but if the user has edited ` Del Snarf` and the tag still starts with the
/// `current` name, that name is kept. Cutting it at a blank would rename the buffer.
pub(super) fn name_in<'a>(tag: &'a str, current: &str) -> &'a str {
    if let Some((_, rest)) = name::split_quoted(tag)
        && rest.starts_with(NAME_END)
    {
        return &tag[..tag.len() - rest.len()];
    }
    let left = tag.split_once(" |").map_or(tag, |(left, _)| left);
    let is_current = tag
        .strip_prefix(current)
        .is_some_and(|rest| rest.starts_with(' '));
    match left.find(NAME_END) {
        Some(end) if !is_current || end >= current.len() => &tag[..end],
        _ if is_current => &tag[..current.len()],
        _ => left
            .split([' ', '\t', '\n', '|'])
            .next()
            .unwrap_or_default(),
    }
}

/// Splits a tag that starts with `name` at the first bar after that name.
pub(super) fn split_after<'a>(tag: &'a str, name: &str) -> Option<(&'a str, &'a str)> {
    let bar = name.len() + tag[name.len()..].find('|')?;
    Some((&tag[..bar], &tag[bar + 1..]))
}

/// Returns the text of a window's tag.
pub(super) fn of(state: &State, window: WindowId) -> Option<String> {
    let tag = state.window(window)?.tag;
    state.buffer(tag).map(|tag| tag.text().to_string())
}

/// Returns the unquoted name in a view, if that is a window's tag.
pub(super) fn name_in_tag(state: &State, view: ViewId) -> Option<String> {
    let ViewId::Tag(window) = view else {
        return None;
    };
    let tag = of(state, window)?;
    let current = body_buffer(state, window).map_or("", |(_, body)| body.name());
    Some(name::unquote(name_in(&tag, &written(current))).into_owned())
}

/// Returns the buffer that a window's tag describes.
pub(super) fn body_buffer(state: &State, window: WindowId) -> Option<(BufferId, &Buffer)> {
    let id = state.window(window)?.body.text();
    Some((id, state.buffer(id)?))
}

/// Like [`body_buffer`], but only if the user may rename it. Terminals and panels name themselves.
pub(super) fn nameable(state: &State, window: WindowId) -> Option<(BufferId, &Buffer)> {
    let body = body_buffer(state, window);
    body.filter(|(id, _)| state.term(id.term()).is_none() && state.dock(*id).is_none())
        .filter(|(id, buffer)| !buffer.is_fixed() && state.console(*id).is_none())
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn any_name_is_read_back_from_its_tag() {
        for name in [
            "/a b",
            "/in|out",
            "/a | b",
            "/x Del Snarf |",
            "/a\nb",
            "'q'",
            "/it's ",
            "",
        ] {
            let written = written(name);
            let tag = format!("{written} Del Snarf Undo | Look 'x' |sort");
            assert_eq!(name::unquote(tag_name(&tag)), name);
            assert_eq!(split_tag(&tag).unwrap().1, " Look 'x' |sort");
            assert_eq!(
                name_in(&format!("{written} Dl Snarf | Look"), &written),
                written
            );
        }
    }

    #[test]
    fn a_tags_name_ends_where_acme_ends_it() {
        for (tag, name) in [
            ("/a/b Del Snarf | Look ", "/a/b"),
            ("/a b/c d Del Snarf Undo | Look ", "/a b/c d"),
            ("/a b | Del Snarf", "/a"),
            ("x", "x"),
            ("", ""),
            (" Del Snarf |", ""),
            ("a\tb", "a"),
        ] {
            assert_eq!(tag_name(tag), name, "{tag}");
        }
    }
}
