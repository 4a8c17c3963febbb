//! Fits the end of a program's output to the text that it replaces.
//!
//! Most programs end their output with a line break whatever their input was, and a few never do.
//! Taken as it is, the first kind would split a line, and the second would join two.

use alloc::string::String;

use apex_replica::text::lines::LineEnding;
use apex_replica::text::{Span, Text};

/// Makes `new` end in a line break exactly if the text at `at` does.
pub(super) fn fit_end(text: &Text, at: Span, new: &mut String) {
    let is_binary = new.contains('\0');
    if is_binary {
        return;
    }

    let line = text.line_content(at.q0);
    let starts_line = at.q0 <= line.q0;
    let ends_in_break = !at.is_empty() && text.char_at(at.q1 - 1) == Some('\n');
    if ends_in_break {
        let deletes_whole_lines = new.is_empty() && starts_line;
        if !new.ends_with('\n') && !deletes_whole_lines {
            let ending = match text.line_ending_at(at.q1 - 1) {
                Some(ending) if !new.ends_with('\r') => ending,
                _ => LineEnding::Lf,
            };
            new.push_str(ending.as_str());
        }
        return;
    }

    // Lines that are inserted before a line stay apart from it. A blank line is filled instead.
    let is_blank_line = line.is_empty() && at.q0 < text.len();
    let is_between_lines = at.is_empty() && starts_line && !is_blank_line;
    if !is_between_lines && let Some(rest) = new.strip_suffix('\n') {
        let len = rest.strip_suffix('\r').unwrap_or(rest).len();
        new.truncate(len);
    }
}
