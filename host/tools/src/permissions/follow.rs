//! What a tool follows: patterns over the names of shards.

use std::collections::BTreeSet;

use apex_replica::ids::Shard;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::text::wildcard;

use crate::limits;

/// The patterns of one tool: `meta`, `layout`, `buffer:GLOB` or `term:GLOB`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Patterns(Vec<String>);

impl Patterns {
    /// Checks the syntax of patterns.
    ///
    /// # Errors
    /// There are too many, or one is invalid.
    pub fn parse(texts: &[String]) -> Result<Self, String> {
        if texts.len() > limits::PATTERN_COUNT_MAX {
            return Err(format!("more than {} patterns", limits::PATTERN_COUNT_MAX));
        }
        let is_valid = |text: &str| match text.split_once(':') {
            Some(("buffer" | "term", glob)) => glob.len() <= limits::MANIFEST_STRING_LEN_MAX,
            _ => matches!(text, "meta" | "layout"),
        };
        if let Some(text) = texts.iter().find(|text| !is_valid(text)) {
            let advice = "use meta, layout, buffer:GLOB or term:GLOB";
            return Err(format!("{text:?} is no pattern: {advice}"));
        }
        Ok(Self(texts.to_vec()))
    }

    /// Returns the patterns as they are written.
    pub fn texts(&self) -> impl Iterator<Item = String> + '_ {
        self.0.iter().cloned()
    }

    /// Returns whether a shard is followed. The name matters only for buffers and terminals.
    #[must_use]
    pub fn matches(&self, shard: Shard, name: &str) -> bool {
        let matches = |pattern: &String| match (shard, pattern.split_once(':')) {
            (Shard::Meta, _) => pattern == "meta",
            (Shard::Layout, _) => pattern == "layout",
            (Shard::Buffer(_), Some(("buffer", glob))) | (Shard::Term(_), Some(("term", glob))) => {
                wildcard::matches(glob, name)
            }
            _ => false,
        };
        self.0.iter().any(matches)
    }

    /// Returns the followed shards of a state.
    #[must_use]
    pub fn shards_of(&self, state: &State) -> BTreeSet<Shard> {
        let is_followed = |shard: &Shard| {
            followed_name(state, *shard).is_some_and(|name| self.matches(*shard, &name))
        };
        let shards = state.marks().map(|(shard, _)| shard);
        shards.filter(is_followed).collect()
    }
}

/// Returns the name by which patterns match a shard. Tags and windows cannot be followed.
#[must_use]
pub(crate) fn followed_name(state: &State, shard: Shard) -> Option<String> {
    match shard {
        Shard::Meta | Shard::Layout => Some(String::new()),
        Shard::Buffer(id) => {
            let buffer = state.buffer(id)?;
            (buffer.kind() != BufferKind::Tag).then(|| buffer.name().to_owned())
        }
        Shard::Term(id) => state.term(id).map(|term| term.command.clone()),
        Shard::Window(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::BufferId;

    use super::*;

    #[test]
    fn a_pattern_matches_its_kind_of_shard_only() {
        let patterns = Patterns::parse(&["buffer:/src/*".to_owned(), "meta".to_owned()]).unwrap();
        let buffer = Shard::Buffer(BufferId::new(1));
        assert!(patterns.matches(buffer, "/src/x") && patterns.matches(Shard::Meta, ""));
        assert!(!patterns.matches(buffer, "/etc/x") && !patterns.matches(Shard::Layout, ""));
        assert_eq!(Vec::from_iter(patterns.texts()), ["buffer:/src/*", "meta"]);
    }

    #[test]
    fn what_is_no_pattern_is_refused() {
        for bad in ["", "buffers:*", "window:*", "buffer", "meta:"] {
            assert!(Patterns::parse(&[bad.to_owned()]).is_err(), "{bad}");
        }
        assert!(Patterns::parse(&vec!["meta".to_owned(); 65]).is_err());
    }
}
