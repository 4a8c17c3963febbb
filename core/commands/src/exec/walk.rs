//! The order in which `History earlier` and `History later` visit a file's versions.
//!
//! Each step is an edit, and so becomes a version itself. Like the result of an Undo, such a
//! version stands for the one that it repeats. Otherwise the steps would alternate between two.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use apex_replica::protocol::versions::FileVersion;
use apex_replica::replica::undo::Direction;
use apex_replica::stored::history::UNDONE;

/// The argument of vim's `:earlier` and `:later`.
#[derive(Clone, Copy)]
pub(super) enum Distance {
    Versions(usize),
    Saves(usize),
    Milliseconds(u64),
}

impl Distance {
    pub(super) fn parse(text: &str) -> Option<Self> {
        if text.is_empty() {
            return Some(Self::Versions(1));
        }
        let unit = text.trim_start_matches(|c: char| c.is_ascii_digit());
        let count: usize = text.strip_suffix(unit)?.parse().ok()?;
        let unit_ms: u64 = match unit {
            "" => return Some(Self::Versions(count)),
            "f" => return Some(Self::Saves(count)),
            "s" => 1000,
            "m" => 60 * 1000,
            "h" => 60 * 60 * 1000,
            "d" => 24 * 60 * 60 * 1000,
            _ => return None,
        };
        Some(Self::Milliseconds(unit_ms.saturating_mul(count as u64)))
    }
}

/// The steps taken in one buffer: the id of each destination, by the newest id at that time.
#[derive(Default)]
pub(crate) struct Walk(BTreeMap<u64, u64>);

/// A file's versions without the repeated ones.
pub(super) struct Stops {
    /// Oldest first.
    pub(super) versions: Vec<FileVersion>,
    /// The index of the buffer's text.
    pub(super) position: usize,
}

impl Walk {
    pub(super) fn record(&mut self, newest: u64, destination: u64) {
        self.0.insert(newest, destination);
    }

    /// `versions` starts with the newest.
    pub(super) fn stops(&self, versions: Vec<FileVersion>) -> Stops {
        let mut stops: Vec<FileVersion> = Vec::new();
        let mut index = 0;
        let mut position = None;
        for version in versions.into_iter().rev() {
            let step = self.0.get(&version.id);
            let is_current = version.current;
            let is_same = |it: &FileVersion| it.hash == version.hash;
            if !stops.get(index).is_some_and(is_same) {
                let earlier = if version.reason == UNDONE {
                    &stops[..]
                } else {
                    &[]
                };
                index = earlier.iter().rposition(is_same).unwrap_or(stops.len());
            }
            match stops.get_mut(index) {
                Some(original) => original.saved |= version.saved,
                None => stops.push(version),
            }
            // A step between equal texts stores no version.
            let destination = step.and_then(|id| stops.iter().rposition(|it| it.id == *id));
            if is_current {
                position = destination.filter(|it| stops[*it].current).or(Some(index));
            }
            index = destination.unwrap_or(index);
        }
        Stops {
            versions: stops,
            position: position.unwrap_or(index),
        }
    }
}

impl Stops {
    /// Returns the index of the first version that is far enough away, or else of the last one.
    pub(super) fn destination(&self, direction: Direction, distance: Distance) -> usize {
        let ahead: Vec<usize> = match direction {
            Direction::Back => (0..self.position).rev().collect(),
            Direction::Forth => (self.position + 1..self.versions.len()).collect(),
        };
        let time = |index: usize| self.versions[index].time_ms;
        let mut indexes = ahead.iter().copied();
        let found = match distance {
            Distance::Versions(0) | Distance::Saves(0) | Distance::Milliseconds(0) => {
                Some(self.position)
            }
            Distance::Versions(count) => indexes.nth(count - 1),
            Distance::Saves(count) => indexes.filter(|it| self.versions[*it].saved).nth(count - 1),
            Distance::Milliseconds(ms) => {
                indexes.find(|it| time(*it).abs_diff(time(self.position)) >= ms)
            }
        };
        found.or(ahead.last().copied()).unwrap_or(self.position)
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::String;

    use super::*;

    /// Adds a version, a minute after the last. `!` marks a save, and `<` the result of an Undo.
    fn store(versions: &mut Vec<FileVersion>, word: &str) {
        let id = versions.len() as u64;
        let version = FileVersion {
            id,
            time_ms: id * 60_000,
            time: String::new(),
            author: String::new(),
            reason: if word.ends_with('<') { UNDONE } else { "" }.into(),
            added: 0,
            removed: 0,
            bytes: 0,
            hash: word[..1].into(),
            saved: word.ends_with('!'),
            deleted: false,
            current: false,
        };
        versions.insert(0, version);
    }

    #[test]
    fn steps_visit_the_texts_in_the_order_in_which_they_were_made() {
        for (script, expected) in [
            ("a b c - - - + + +", "baabcc"),
            ("a b c - - d - - -", "bacba"),
            ("a b a< c - - -", "baa"),
            ("a b c b< - +2", "ac"),
            ("a b a c - - - + + +", "ababac"),
            ("a! b c! d e -1f -1f +1f +1f", "cace"),
            ("a b c - b! - +1f", "bab"),
            ("a b c d e -90s -1m +2m -100d +1h -0", "cbdaee"),
        ] {
            let mut versions = Vec::new();
            let mut walk = Walk::default();
            let mut visited = String::new();
            for word in script.split(' ') {
                let direction = match &word[..1] {
                    "-" => Direction::Back,
                    "+" => Direction::Forth,
                    _ => {
                        store(&mut versions, word);
                        continue;
                    }
                };
                let stops = walk.stops(versions.clone());
                let distance = Distance::parse(&word[1..]).unwrap();
                let stop = &stops.versions[stops.destination(direction, distance)];
                walk.record(versions[0].id, stop.id);
                store(&mut versions, &stop.hash);
                visited += &stop.hash;
            }
            assert_eq!(visited, expected, "{script}");
        }
    }
}
