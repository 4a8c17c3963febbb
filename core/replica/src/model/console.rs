//! Consoles, each a transcript that only its tool changes and a field for the user.
//!
//! 1. The field is an ordinary buffer, and Enter is an ordinary edit that appends a mark. A message
//!    therefore survives whatever typing survives, and keeps its place among the others.
//! 2. The tool host delivers the text before each mark, and then removes it from the field.
//! 3. A mark has a unique id, which the session remembers. A message that Redo or a restored draft
//!    brings back is not delivered again, and a merge cannot take two equal messages for one.

use alloc::format;
use alloc::string::String;
use core::iter;

use crate::ids::{AttachmentId, GroupId};
use crate::limits::COUNTER_BITS;
use crate::text::{Span, Text};

/// Follows the name of a transcript in that of its field.
pub const FIELD_SUFFIX: &str = ".input";
/// The name of the tag segment that is shown above the field.
pub const STATUS_SEGMENT: &str = "status";

const MARK_START: &str = "\u{a0}⏎";
const MARK_END: char = '\u{a0}';

/// A message that the user has sent, and that is still in the field.
#[derive(Debug, PartialEq, Eq)]
pub struct Message {
    pub id: String,
    pub text: Span,
    pub mark: Span,
    /// Where the next message starts.
    pub end: u64,
}

/// Returns the text that ends a message. `group` must be new.
#[must_use]
pub fn mark(group: GroupId) -> String {
    let author = AttachmentId::issuer_of(group.raw());
    let counter = group.raw() % (1 << COUNTER_BITS);
    format!("{MARK_START}{author}.{counter}{MARK_END}\n")
}

/// Returns a text of the same length and look that ends no message.
#[must_use]
pub fn without_marks(text: &str) -> String {
    text.replace(MARK_START, " ⏎")
}

/// Returns the messages in a field's text, oldest first.
pub fn messages(text: &Text) -> impl Iterator<Item = Message> {
    iter::successors(message_at(text, 0), |last| message_at(text, last.end))
}

fn message_at(text: &Text, start: u64) -> Option<Message> {
    let find = |from| text.find(MARK_START, from);
    iter::successors(find(start), |last| find(last.q1)).find_map(|found| {
        let is_of_id = |c: &char| c.is_ascii_digit() || *c == '.';
        let id: String = text.chars_from(found.q1).take_while(is_of_id).collect();
        let last = found.q1 + id.len() as u64;
        (!id.is_empty() && text.char_at(last) == Some(MARK_END)).then(|| Message {
            id,
            text: Span::new(start, found.q0),
            mark: Span::new(found.q0, last + 1),
            end: last + 1 + u64::from(text.char_at(last + 1) == Some('\n')),
        })
    })
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    /// Sessions store this text, so it must keep its meaning.
    #[test]
    fn only_a_whole_mark_ends_a_message() {
        let stored = "a\nb\u{a0}⏎3.7\u{a0}\nc\u{a0}⏎d\u{a0}⏎3.9\u{a0}rest\u{a0}⏎3.";
        assert!(stored.contains(&mark(GroupId::new((3 << COUNTER_BITS) + 7))));
        let text = Text::from(stored);
        let found = messages(&text).map(|it| format!("{}={}", it.id, text.slice(it.text)));
        assert_eq!(Vec::from_iter(found), ["3.7=a\nb", "3.9=c\u{a0}⏎d"]);
        assert_eq!(messages(&without_marks(stored).as_str().into()).count(), 0);
    }
}
