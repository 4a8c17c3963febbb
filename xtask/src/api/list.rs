//! A list of public items, and its text.
//!
//! Each path is on a line of its own, followed by one indented line for each fact about it. The
//! traits that need no more than a name share one line.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The facts about each path. Code that uses a crate may rely on any of them.
#[derive(Debug, Default, PartialEq)]
pub(super) struct List(BTreeMap<String, BTreeSet<String>>);

impl List {
    pub(super) fn parse(text: &str) -> Self {
        let (mut list, mut path) = (Self::default(), "");
        for line in text.lines() {
            if let Some(traits) = line.strip_prefix("\tis ") {
                list.add(path, traits.split(' ').map(|name| format!("is {name}")));
            } else if let Some(fact) = line.strip_prefix('\t') {
                list.add(path, [fact.to_owned()]);
            } else {
                path = line;
            }
        }
        list
    }

    pub(super) fn add(&mut self, path: &str, facts: impl IntoIterator<Item = String>) {
        self.0.entry(path.to_owned()).or_default().extend(facts);
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    pub(super) fn count(&self) -> usize {
        self.0.values().map(BTreeSet::len).sum()
    }

    /// Returns one line for each path or fact that the other list lacks.
    pub(super) fn missing_from(&self, other: &Self) -> Vec<String> {
        let mut lines = Vec::new();
        for (path, facts) in &self.0 {
            match other.0.get(path) {
                Some(kept) => lines.extend(facts.difference(kept).map(|f| format!("{path}: {f}"))),
                None => lines.push(path.clone()),
            }
        }
        lines.retain(|line| !self.is_listed_under_its_target(line));
        lines
    }

    /// Rustdoc lists a conversion under its source type too, but only within one crate.
    fn is_listed_under_its_target(&self, line: &str) -> bool {
        line.split_once(": impl From<Self> for ")
            .is_some_and(|(_, target)| self.has(&format!("apex_{target}")))
    }
}

impl fmt::Display for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (path, facts) in &self.0 {
            writeln!(f, "{path}")?;
            let mut traits = Vec::new();
            for fact in facts {
                match fact.strip_prefix("is ") {
                    Some(name) => traits.push(name),
                    None => writeln!(f, "\t{fact}")?,
                }
            }
            if !traits.is_empty() {
                writeln!(f, "\tis {}", traits.join(" "))?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_conversion_is_checked_under_its_target() {
        let source = "apex_a::A\n\tstruct\n";
        let target = "apex_a::B\n\tis From<a::A>\n";
        let released = List::parse(&format!("{source}\timpl From<Self> for a::B\n{target}"));
        let moved = List::parse(&format!("{source}{target}"));
        assert_eq!(released.missing_from(&moved), [""; 0]);
        let removed = List::parse(&format!("{source}apex_a::B\n\tstruct\n"));
        assert_eq!(
            released.missing_from(&removed),
            ["apex_a::B: is From<a::A>"]
        );
    }

    #[test]
    fn what_is_lost_is_a_break_and_what_is_added_is_not() {
        let text = "a::A\n\tstruct\n\tis Clone Send\na::b\n\tmod\n";
        let released = List::parse(text);
        assert_eq!(released.to_string(), text);
        let today = List::parse("a::A\n\tstruct\n\tis Clone Copy\na::c\n\tmod\n");
        assert_eq!(released.missing_from(&today), ["a::A: is Send", "a::b"]);
    }
}
