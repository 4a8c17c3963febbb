//! Changing the case of letters.

use alloc::string::String;

use apex_replica::plan::Plan;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use apex_replica::word::is_word;

use super::context::Context;
use super::cursors;
use super::planning;

/// Converts each selection, or the word at each cursor, with a function such as
/// [`str::to_uppercase`].
#[must_use]
pub fn change(cx: &Context<'_>, convert: fn(&str) -> String) -> Plan {
    let converted = |at: Span| {
        let old = cx.text.slice(at);
        let new = convert(&old);
        (new != old).then(|| Splice::new(at, new))
    };
    let splices = cursors::words(cx).spans().filter_map(converted).collect();
    planning::in_place(splices, &cx.selections)
}

/// Returns a text with the first letter of each word in upper case, and the others in lower case.
#[must_use]
pub fn to_titlecase(text: &str) -> String {
    let (mut title, mut is_in_word) = (String::new(), false);
    for c in text.chars() {
        if is_in_word {
            title.extend(c.to_lowercase());
        } else {
            title.extend(c.to_uppercase());
        }
        is_in_word = is_word(c) || is_in_word && matches!(c, '\'' | '’');
    }
    title
}
