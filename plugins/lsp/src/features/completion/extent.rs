//! Decides how much text around the cursor an item replaces, where its server has not said.
//!
//! Languages differ in what a name can contain, as `#secret`, `$var` and `font-size` show. So the
//! item's own text decides whether the punctuation next to the word belongs to it.

use ropey::Rope;

use crate::text::is_word;

/// The most code points that are considered on each side of the cursor.
const REACH_COUNT: usize = 100;

/// The text on both sides of the cursor, up to the next blank.
pub struct Surroundings {
    before: String,
    after: String,
    /// Whether the user asked for the menu here, as opposed to typing.
    is_requested: bool,
}

impl Surroundings {
    pub fn new(text: &Rope, cursor: usize, is_requested: bool) -> Self {
        let is_filled = |c: &char| !c.is_whitespace();
        let backwards = text.chars_at(cursor).reversed().take(REACH_COUNT);
        let backwards = Vec::from_iter(backwards.take_while(is_filled));
        let forwards = text.chars_at(cursor).take(REACH_COUNT);
        Self {
            before: backwards.into_iter().rev().collect(),
            after: forwards.take_while(is_filled).collect(),
            is_requested,
        }
    }

    /// Returns the part of the word that is before the cursor.
    pub fn word(&self) -> &str {
        &self.before[self.before.trim_end_matches(is_word).len()..]
    }

    /// Returns the longest text before the word with which a name starts, such as `#` or `font-`.
    pub fn lead(&self, name: &str) -> &str {
        let rest = self.before.trim_end_matches(is_word);
        let is_lead = |start: &usize| {
            let (outside, lead) = rest.split_at(*start);
            let splits_word = outside.ends_with(is_word) && lead.starts_with(is_word);
            // An item that is all lead, as `../` after `../`, is meant to be repeated.
            !splits_word && name.len() > lead.len() && name.starts_with(lead)
        };
        let mut starts = rest.char_indices().map(|(start, _)| start);
        starts.find(is_lead).map_or("", |start| &rest[start..])
    }

    /// Returns the text after the cursor that a name replaces.
    ///
    /// Someone who types in front of a word usually wants to keep it. It goes only if the name
    /// ends with it, or if the user asked for completions in the middle of it.
    pub fn trail(&self, name: &str) -> &str {
        let is_trail = |end: &usize| {
            let (trail, outside) = self.after.split_at(*end);
            let ends_word = trail.ends_with(is_word) && !outside.starts_with(is_word);
            ends_word && name.len() > trail.len() && name.ends_with(trail)
        };
        let characters = self.after.char_indices().rev();
        let mut ends = characters.map(|(start, c)| start + c.len_utf8());
        if let Some(end) = ends.find(is_trail) {
            return &self.after[..end];
        }

        if !self.is_requested || self.word().is_empty() {
            return "";
        }
        let rest = self.after.trim_start_matches(is_word);
        &self.after[..self.after.len() - rest.len()]
    }
}

/// Returns the name that an item inserts, without its arguments or tab stops.
pub fn name_in(text: &str, is_snippet: bool) -> String {
    let mut name = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' if is_snippet => name.extend(characters.next()),
            '$' if is_snippet => break,
            '(' | ' ' | '\n' => break,
            _ => name.push(character),
        }
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Completes at the `|` in a line.
    fn complete(line: &str, name: &str, is_requested: bool) -> String {
        let (before, after) = line.split_once('|').unwrap();
        let text = Rope::from(format!("{before}{after}"));
        let around = Surroundings::new(&text, before.chars().count(), is_requested);

        let start = before.len() - around.word().len() - around.lead(name).len();
        format!(
            "{}{name}{}",
            &before[..start],
            &after[around.trail(name).len()..]
        )
    }

    #[test]
    fn punctuation_is_replaced_only_if_the_name_has_it() {
        for (line, name, expected) in [
            ("this.#sec|", "#secret", "this.#secret"),
            ("this.#|", "#secret", "this.#secret"),
            ("this.sec|", "#secret", "this.#secret"),
            ("é = $va|;", "$var", "é = $var;"),
            ("$va|", "var", "$var"),
            ("@dec|", "@decorator", "@decorator"),
            ("{font-s|}", "font-size", "{font-size}"),
            ("var(--my-c|)", "--my-colour", "var(--my-colour)"),
            ("total-co|", "count", "total-count"),
            ("data-b|", "a-bar", "data-a-bar"),
            ("../|", "../", "../../"),
        ] {
            assert_eq!(complete(line, name, false), expected);
        }
    }

    #[test]
    fn a_following_word_stays_unless_it_is_the_rest_of_this_one() {
        for (line, name, is_requested, expected) in [
            ("get|Value()", "getOldValue", false, "getOldValue()"),
            ("fo|nt-size:", "font-size", false, "font-size:"),
            ("wr|items", "wrap", false, "wrapitems"),
            ("f|foo", "foo", false, "foofoo"),
            ("get|Value()", "getName", true, "getName()"),
            ("a.|items", "first", true, "a.firstitems"),
        ] {
            assert_eq!(complete(line, name, is_requested), expected);
        }
    }

    #[test]
    fn a_name_ends_before_arguments_and_tab_stops() {
        assert_eq!(name_in("\\$var$0", true), "$var");
        assert_eq!(name_in("$var", false), "$var");
        assert_eq!(name_in("area(${1:w})", true), "area");
    }
}
