//! Recognizes the lines of a file in a later text of it.
//!
//! A diff would pair equal lines even where it has to guess. This pairs only those that leave no
//! doubt, because a wrong guess would replace a match that the user has left out.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::LineMatch;

use crate::lines::content;

/// The known lines of a file at one time.
pub struct Outline {
    /// The numbers of the lines that have each text, ascending.
    by_text: BTreeMap<String, Vec<u64>>,
    /// `None` if only the lines with a match are known.
    line_count: Option<u64>,
}

/// A file in which the user has left out some matches, as it was then.
pub struct Guard {
    pub outline: Rc<Outline>,
    /// The lines of those matches.
    pub left_out: BTreeSet<u64>,
}

/// The lines of an outline that a later one certainly still has.
pub struct Trace {
    /// The earlier number of each, by its later one.
    origins: BTreeMap<u64, u64>,
    /// Whether a line that was looked for is not among them.
    has_lost: bool,
}

/// The earlier identity of a line of the later outline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    Line(u64),
    /// It may be one of the lines that were looked for.
    Doubtful,
    /// It is none of those.
    Other,
}

impl Outline {
    pub fn of_text(text: &str) -> Self {
        let lines = (0..).zip(text.split_inclusive('\n'));
        let lines = lines.map(|(number, line)| (number, &line[content(line, number)]));
        Self {
            line_count: Some(text.split_inclusive('\n').count() as u64),
            ..Self::of_lines(lines)
        }
    }

    /// Returns the outline of a searched file: all of `text`, unless that has changed since.
    pub fn of_matches(matches: &[LineMatch], text: Option<&str>) -> Self {
        let is_current = |whole: &Self| {
            let has = |found: &LineMatch| whole.twins(&found.text).binary_search(&found.line);
            matches.iter().all(|found| has(found).is_ok())
        };
        let lines = matches.iter().map(|found| (found.line, &*found.text));

        let whole = text.map(Self::of_text).filter(is_current);
        whole.unwrap_or_else(|| Self::of_lines(lines))
    }

    fn of_lines<'a>(lines: impl Iterator<Item = (u64, &'a str)>) -> Self {
        let mut by_text = BTreeMap::<_, Vec<_>>::new();
        for (number, text) in lines {
            by_text.entry(text.into()).or_default().push(number);
        }
        Self {
            by_text,
            line_count: None,
        }
    }

    /// Finds its lines in a later outline. `wanted` are the lines whose loss casts doubt on others.
    pub fn trace(&self, later: &Self, wanted: &BTreeSet<u64>) -> Trace {
        let runs = Runs::between(self, later);

        let mut origins = BTreeMap::new();
        for (text, old) in &self.by_text {
            let new = later.twins(text);
            for (rank, &line) in old.iter().enumerate() {
                let same_rank = (old.len() == new.len()).then(|| new[rank]);
                let found = match &runs {
                    Some(runs) => runs.place(line, same_rank),
                    None if old.len() == 1 || old == new => same_rank,
                    None => None,
                };
                origins.extend(found.map(|found| (found, line)));
            }
        }

        let found = origins.values().filter(|line| wanted.contains(line));
        Trace {
            has_lost: found.count() < wanted.len(),
            origins,
        }
    }

    fn twins(&self, text: &str) -> &[u64] {
        self.by_text.get(text).map_or(&[], Vec::as_slice)
    }

    /// Returns every line in order, if all are known.
    fn lines(&self) -> Option<Vec<&str>> {
        let mut lines = vec![""; self.line_count? as usize];
        for (text, numbers) in &self.by_text {
            for &number in numbers {
                lines[number as usize] = text;
            }
        }
        Some(lines)
    }
}

impl Guard {
    pub fn trace(&self, later: &Outline) -> Trace {
        self.outline.trace(later, &self.left_out)
    }
}

impl Trace {
    pub fn origin(&self, line: u64) -> Origin {
        match self.origins.get(&line) {
            Some(&earlier) => Origin::Line(earlier),
            None if self.has_lost => Origin::Doubtful,
            None => Origin::Other,
        }
    }

    /// Returns whether a line can be taken for the one that had its number before.
    pub fn is_in_place(&self, line: u64) -> bool {
        [Origin::Line(line), Origin::Other].contains(&self.origin(line))
    }
}

/// Where each earlier line is, going by the unchanged run of lines that joins it to a landmark.
/// A landmark is an end of the file, or a line that occurs once in both texts.
struct Runs {
    from_above: Vec<Option<usize>>,
    from_below: Vec<Option<usize>>,
}

impl Runs {
    fn between(earlier: &Outline, later: &Outline) -> Option<Self> {
        let old = earlier.lines()?;
        let new = later.lines()?;

        // Both walks start at an end of the file, and start afresh at each landmark.
        let walk = |lines: &mut dyn Iterator<Item = usize>, start: Option<usize>, step: isize| {
            let mut places = vec![None; old.len()];
            let mut expected = start;
            for line in lines {
                places[line] = match (earlier.twins(old[line]), later.twins(old[line])) {
                    ([_], [landmark]) => Some(*landmark as usize),
                    _ => expected.filter(|&place| new.get(place) == Some(&old[line])),
                };
                expected = places[line].and_then(|place| place.checked_add_signed(step));
            }
            places
        };

        Some(Self {
            from_above: walk(&mut (0..old.len()), Some(0), 1),
            from_below: walk(&mut (0..old.len()).rev(), new.len().checked_sub(1), -1),
        })
    }

    /// Two of three signs have to agree, and neither run may lead elsewhere. The third sign is
    /// `same_rank`: the place of the line among its equals, if their number is unchanged.
    fn place(&self, line: u64, same_rank: Option<u64>) -> Option<u64> {
        let line = line as usize;
        match (self.from_above[line], self.from_below[line]) {
            (Some(above), Some(below)) => (above == below).then_some(above as u64),
            (Some(only), None) | (None, Some(only)) => {
                same_rank.filter(|&place| place == only as u64)
            }
            (None, None) => None,
        }
    }
}
