//! The offset after the pattern of `/` or `?`, as in `/word/e+1`.

use apex_editing::Context;
use apex_editing::vi::lines;
use apex_editing::vi::region::Reach;
use apex_replica::text::Span;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Offset {
    #[default]
    None,
    /// Characters from the first one of the match.
    Start(i32),
    /// Characters from its last one.
    End(i32),
    Lines(i32),
}

impl Offset {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let number = |text: &str| match text {
            "" => Some(0),
            "+" => Some(1),
            "-" => Some(-1),
            _ => text.parse().ok(),
        };
        match text.chars().next() {
            None => Some(Self::None),
            Some('s' | 'b') => number(&text[1..]).map(Self::Start),
            Some('e') => number(&text[1..]).map(Self::End),
            Some(_) => number(text).map(Self::Lines),
        }
    }

    /// Returns the destination for a match, and how much of it an operator takes.
    pub(crate) fn apply(self, cx: &Context<'_>, found: Span) -> (u64, Reach) {
        match self {
            Self::None => (found.q0, Reach::Exclusive),
            Self::Start(count) => (walk(cx, found.q0, count.into()), Reach::Exclusive),
            Self::End(count) => (walk(cx, last_of(cx, found), count.into()), Reach::Inclusive),
            Self::Lines(count) => {
                let line = lines::number(cx.text(), found.q0).saturating_add_signed(count.into());
                (lines::content(cx.text(), line).q0, Reach::Lines)
            }
        }
    }

    /// Returns the position in a match from which the offset leads to `q`.
    pub(super) fn undo(self, cx: &Context<'_>, q: u64) -> u64 {
        match self {
            Self::Start(count) | Self::End(count) => walk(cx, q, -i64::from(count)),
            Self::None | Self::Lines(_) => q,
        }
    }
}

pub(super) fn last_of(cx: &Context<'_>, found: Span) -> u64 {
    lines::before(cx, found.q1).max(found.q0)
}

/// Moves by characters. Line endings do not count.
fn walk(cx: &Context<'_>, mut q: u64, count: i64) -> u64 {
    let text = cx.text();
    for _ in 0..count.unsigned_abs() {
        let next = match lines::after_character(cx, q) {
            _ if count < 0 => lines::before(cx, q),
            next if next < lines::around(text, q).q1 => next,
            _ => (text.line_end(q) + 1).min(text.len()),
        };
        if std::mem::replace(&mut q, lines::on_character(cx, next)) == q {
            break;
        }
    }
    q
}
