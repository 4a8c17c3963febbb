//! The rules of the language at a position, which may be embedded in the buffer's own.

use alloc::string::String;

use super::context::Context;
use super::language::{Languages, Property};
use crate::text::Span;

/// How far before a position its syntax is read, in characters.
pub(super) const LOOKBEHIND_COUNT: u64 = 200_000;

/// A language, and where its text starts.
#[derive(Clone, Copy)]
pub(super) struct Syntax<'a> {
    languages: &'a Languages<'a>,
    name: &'a str,
    pub(super) start: u64,
    /// Whether the text is in a fence or an element, whose own language may be unknown.
    pub(super) is_embedded: bool,
}

impl<'a> Syntax<'a> {
    /// Returns the language of the line that contains `q`.
    pub(super) fn at(cx: &'a Context<'a>, q: u64) -> Option<Self> {
        let mut outer = Self {
            languages: cx.settings.languages(),
            name: cx.language_name()?,
            start: cx.text.content_start(),
            is_embedded: false,
        };
        let has_fences = outer.has(Property::Fences);
        if !has_fences && !outer.has(Property::Tags) {
            return Some(outer);
        }
        let line = cx.text.line_content(q);
        let from = line.q0.saturating_sub(LOOKBEHIND_COUNT).max(outer.start);
        let before = cx.text.slice(Span::new(from, line.q0));
        let own = cx
            .text
            .slice(Span::new(line.q0, line.q1.min(line.q0 + 256)));
        let found = if has_fences {
            open_fence(&before, own.trim())
        } else {
            open_element(outer.languages, &before, own.trim())
        };
        outer.is_embedded = found.is_some();
        let inner = found.and_then(|(name, offset)| {
            Some(Self {
                name: outer.languages.of_fence(&name)?,
                start: from + before[..offset].chars().count() as u64,
                ..outer
            })
        });
        Some(inner.unwrap_or(outer))
    }

    /// Returns the language at the primary cursor.
    pub(super) fn of(cx: &'a Context<'a>) -> Option<Self> {
        Self::at(cx, cx.selections.primary().span().q0)
    }

    /// Returns a property, which is empty if the language lacks it.
    pub(super) fn get(self, property: Property) -> &'a str {
        self.languages.property(self.name, property).unwrap_or("")
    }

    pub(super) fn has(self, property: Property) -> bool {
        self.languages.has(self.name, property)
    }

    /// Returns the marks that start and end a comment. The second is empty for a line comment.
    pub(super) fn comment_marks(self) -> Option<[&'a str; 2]> {
        let marks = [Property::Comment, Property::CommentEnd].map(|it| self.get(it));
        (!marks[0].is_empty()).then_some(marks)
    }
}

/// Returns the language and the offset of a fenced block that is open after `before`, unless the
/// next line ends it.
fn open_fence(before: &str, next: &str) -> Option<(String, usize)> {
    let (mut open, mut offset) = (None::<(&str, &str, usize)>, 0);
    let closes = |line: &str, fence: &str| {
        line.starts_with(fence) && line.trim_start_matches(['`', '~']).is_empty()
    };
    for line in before.split_inclusive('\n') {
        offset += line.len();
        let line = line.trim();
        let info = line.trim_start_matches(['`', '~']);
        let fence = &line[..line.len() - info.len()];
        match open {
            Some((fence, ..)) if closes(line, fence) => open = None,
            None if fence.len() >= 3 && !info.contains('`') => open = Some((fence, info, offset)),
            _ => {}
        }
    }
    let (_, info, offset) = open.filter(|(fence, ..)| !closes(next, fence))?;
    let name = info
        .split([' ', ',', '{', '}', '.'])
        .find(|word| !word.is_empty());
    Some((name.unwrap_or("").into(), offset))
}

/// Like [`open_fence`], for a `script` or `style` element.
fn open_element(languages: &Languages<'_>, before: &str, next: &str) -> Option<(String, usize)> {
    let before = before.to_ascii_lowercase();
    let mut rest = before.as_str();
    loop {
        rest = rest.split_once('<')?.1;
        if rest.starts_with("!--") {
            rest = rest.split_once("-->")?.1;
            continue;
        }
        let (tag, default) = match rest.split(['<', '>', ' ', '\t', '\r', '\n']).next() {
            Some("script") => ("</script", "javascript"),
            Some("style") => ("</style", "css"),
            _ => continue,
        };
        let (attributes, inside) = rest.split_once('>')?;
        if attributes.ends_with('/') {
            rest = inside;
        } else if let Some((_, after)) = inside.split_once(tag) {
            rest = after;
        } else {
            let value = attributes.split_once("lang=").map_or("", |(_, rest)| rest);
            let named = value.split(['"', '\'', ' ']).find(|it| !it.is_empty());
            let name = named.and_then(|it| languages.named(it)).unwrap_or(default);
            return (!next.starts_with("</")).then(|| (name.into(), before.len() - inside.len()));
        }
    }
}
