//! Finds what to highlight in the rows of a live picker. Its tool does the matching, and does not
//! say where a row has matched.

use apex_replica::protocol::overlay::Item;
use apex_replica::text::{Span, Text};
use unicode_segmentation::UnicodeSegmentation as _;

use crate::app::overlay::fuzzy;
use crate::app::overlay::search::Pattern;

/// More than a row has room for.
const MATCH_COUNT_MAX: usize = 32;

/// The query that a tool has answered.
#[derive(Debug)]
pub(super) struct Searched {
    /// For lines of files.
    pattern: Option<Pattern>,
    /// For names.
    letters: fuzzy::Query,
}

impl Searched {
    pub(super) fn new(query: &str) -> Self {
        let query = without_filters(query);
        Self {
            pattern: Pattern::lenient(query),
            letters: fuzzy::Query::new(query),
        }
    }

    /// Returns the indices of the grapheme clusters to highlight in an item's label.
    pub(super) fn indices(&self, item: &Item) -> Vec<u32> {
        let Some(line) = line_in(item) else {
            return self.letters.indices(&item.label);
        };
        let Some(pattern) = &self.pattern else {
            return Vec::new();
        };
        let text = Text::from(line);
        let found = pattern.all(&text, Span::new(0, text.len()), MATCH_COUNT_MAX);

        let address = &item.label[..item.label.len() - line.len()];
        let indices = (0..).skip(address.graphemes(true).count());
        let mut highlighted = Vec::new();
        let mut q = 0;
        for (index, cluster) in indices.zip(line.graphemes(true)) {
            if found.iter().any(|span| (span.q0..span.q1).contains(&q)) {
                highlighted.push(index);
            }
            q += cluster.chars().count() as u64;
        }
        highlighted
    }
}

/// Returns the text of a label that has the form `PATH:LINE: TEXT`.
fn line_in(item: &Item) -> Option<&str> {
    let number = item.location.as_ref()?.line;
    Some(item.label.split_once(&format!(":{number}: "))?.1)
}

/// Leaves out the last words of a query if they have the form `in:src`.
fn without_filters(mut query: &str) -> &str {
    let is_filter = |word: &str| {
        word.split_once(':').is_some_and(|(key, value)| {
            key.chars().all(char::is_alphabetic) && !value.starts_with(':')
        })
    };
    while let Some((rest, word)) = query.rsplit_once(' ')
        && is_filter(word)
    {
        query = rest;
    }
    query
}

#[cfg(test)]
mod tests {
    use apex_replica::protocol::overlay::Location;

    use super::*;

    #[test]
    fn a_line_shows_its_matches_and_a_name_its_letters() {
        for (query, label, highlighted) in [
            ("cart", "cart.py:7: Cart(cart)", "Cartcart"),
            ("^t.t", "a.py:7: total = tot", "tot"),
            ("sum( in:src is:word", "a.py:7: sum(src)", "sum("),
            ("use a::b", "a.rs:7: use a::b;", "use a::b"),
            ("b", "é.py:7: e\u{301}b", "b"),
            ("ct", "Cart", "Ct"),
        ] {
            let item = Item {
                label: label.into(),
                detail: String::new(),
                location: Some(Location {
                    line: 7,
                    ..Location::default()
                }),
            };
            let indices = Searched::new(query).indices(&item);
            let clusters = (0..).zip(label.graphemes(true));
            let shown = clusters.filter(|(index, _)| indices.contains(index));
            let shown = String::from_iter(shown.map(|(_, cluster)| cluster));
            assert_eq!(shown, highlighted, "{query}");
        }
    }
}
