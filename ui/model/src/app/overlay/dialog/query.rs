//! How well a picker's item matches the query, which may be a path as a program printed it.

use std::cmp::Reverse;

use apex_commands::exec::PastedLocation;
use apex_commands::exec::path::join;
use apex_replica::protocol::overlay::{Item, Location};

use crate::app::overlay::fuzzy::{self, composed};

/// Orders matches, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Score {
    kind: Kind,
    fuzzy: Reverse<u32>,
    /// Whether the item matches only as a pasted path, so that the position in the query applies.
    is_pasted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// The label is the query, byte for byte.
    Literal,
    /// The label is, or ends with, this reading of the query as a path.
    Path {
        reading: usize,
        is_partial: bool,
    },
    /// A word of the query is the last component of the label.
    Name {
        differs_in_case: bool,
    },
    /// The same without its extension.
    Stem {
        differs_in_case: bool,
    },
    /// The same without any of its extensions.
    ShortStem {
        differs_in_case: bool,
    },
    Fuzzy,
}

impl Score {
    pub(super) const WEAKEST: Self = Self::new(Kind::Fuzzy, 0, false);
    /// The score of a file that the query names but the list lacks.
    pub(super) const UNLISTED: Self = Self::new(Kind::Literal, 0, true);

    const fn new(kind: Kind, fuzzy: u32, is_pasted: bool) -> Self {
        Self {
            kind,
            fuzzy: Reverse(fuzzy),
            is_pasted,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Query {
    text: String,
    typed: Words,
    pasted: PastedLocation,
    /// The readings of the query as a path, relative to the picker's directory if possible.
    paths: Vec<String>,
    /// The first of those, if it differs from the query.
    path_words: Option<Words>,
}

impl Query {
    pub(super) fn new(text: &str, directory: &str) -> Self {
        let pasted = PastedLocation::parse(text);
        let prefix = join(&composed(directory), "");
        let relative = |name: &String| {
            let path = join(&prefix, &composed(name));
            // The program that printed the path may have run in a subdirectory.
            let rest = path.strip_prefix(&prefix);
            rest.map_or(&*path, |rest| rest.trim_start_matches("../"))
                .to_owned()
        };
        let paths: Vec<_> = pasted.names.iter().map(relative).collect();
        let different = paths.first().filter(|path| **path != composed(text));
        Self {
            text: text.into(),
            typed: Words::new(text),
            path_words: different.map(|path| Words::new(path)),
            pasted,
            paths,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.typed.fuzzy.is_empty()
    }

    pub(super) fn score(&self, item: &Item) -> Option<Score> {
        if item.label == self.text {
            return Some(Score::new(Kind::Literal, 0, false));
        }
        let label = composed(&item.label);
        if !is_path(item) {
            return self.typed.score(&label, false);
        }
        let exact = self.paths.iter().enumerate().find_map(|(reading, path)| {
            let start = label.strip_suffix(path.as_str())?;
            let is_partial = !start.is_empty();
            (!is_partial || start.ends_with('/')).then_some(Kind::Path {
                reading,
                is_partial,
            })
        });
        exact
            .map(|kind| Score::new(kind, 0, true))
            .or_else(|| self.typed.score(&label, false))
            .or_else(|| self.path_words.as_ref()?.score(&label, true))
    }

    /// Returns the paths that the query may mean and that would be better than the best match.
    pub(super) fn better_paths(&self, best: Score) -> Vec<String> {
        let count = match best.kind {
            Kind::Literal => 0,
            Kind::Path {
                reading,
                is_partial,
            } => reading + usize::from(is_partial),
            _ => usize::MAX,
        };
        let names = self.pasted.names.iter().take(count);
        let paths = names.filter(|name| name.contains('/') || self.pasted.line > 0);
        paths.cloned().collect()
    }

    /// Returns the indices of the grapheme clusters to highlight in a label.
    pub(super) fn indices(&self, label: &str, score: Score) -> Vec<u32> {
        let words = self.path_words.as_ref().filter(|_| score.is_pasted);
        words.unwrap_or(&self.typed).fuzzy.indices(label)
    }

    /// Moves a matching item's location to the position in the query.
    pub(super) const fn position(&self, mut location: Location, score: Score) -> Location {
        if score.is_pasted {
            location.line = self.pasted.line;
            location.column = self.pasted.column;
        }
        location
    }
}

/// Returns whether an item's label is the path that it opens.
pub(super) fn is_path(item: &Item) -> bool {
    item.location.as_ref().is_some_and(|at| at.path.is_empty())
}

#[derive(Debug, Default)]
struct Words {
    fuzzy: fuzzy::Query,
    words: Vec<String>,
}

impl Words {
    fn new(text: &str) -> Self {
        Self {
            fuzzy: fuzzy::Query::new(text),
            words: composed(text).split_whitespace().map(Into::into).collect(),
        }
    }

    fn score(&self, label: &str, is_pasted: bool) -> Option<Score> {
        let fuzzy = self.fuzzy.score(label)?;
        let kinds = self.words.iter().filter_map(|word| name_kind(label, word));
        Some(Score::new(
            kinds.min().unwrap_or(Kind::Fuzzy),
            fuzzy,
            is_pasted,
        ))
    }
}

/// Compares a word with as many of a label's last components as it has itself.
fn name_kind(label: &str, word: &str) -> Option<Kind> {
    let after = |slash: Option<(usize, &str)>| slash.map_or(0, |(at, _)| at + 1);
    let name_start = after(label.rmatch_indices('/').next());
    let start = after(label.rmatch_indices('/').nth(word.matches('/').count()));
    let compare = |end: usize| {
        let lowercase = |text| str::chars(text).flat_map(char::to_lowercase);
        let name = &label[start..end];
        lowercase(name).eq(lowercase(word)).then(|| name != word)
    };
    let mut dots = (label[name_start..].match_indices('.'))
        .filter(|(at, _)| *at > 0)
        .map(|(at, _)| name_start + at);
    let name = compare(label.len()).map(|differs_in_case| Kind::Name { differs_in_case });
    name.or_else(|| {
        let differs_in_case = compare(dots.next_back()?)?;
        Some(Kind::Stem { differs_in_case })
    })
    .or_else(|| {
        let differs_in_case = dots.find_map(compare)?;
        Some(Kind::ShortStem { differs_in_case })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const LABELS: [&str; 18] = [
        "test/test_compat.py",
        "src/click/_compat.py",
        "src/domain.rs",
        "src/deep/down/main.rs",
        "main/lib.rs",
        "lib.rs",
        "Makefile",
        "templates/c/Makefile",
        "docs/README.md",
        "readme/x",
        "app.test.ts",
        "web/source/app.ts",
        "log",
        "log:3",
        "cafe\u{301}/한글.md",
        "\u{1112}\u{1161}\u{11ab}.txt",
        "é",
        "e\u{301}",
    ];

    /// Returns the best label and the line that it opens at.
    fn best(text: &str) -> Option<(&'static str, u32)> {
        let query = Query::new(text, "/my prøject");
        let score = |label: &'static str| {
            let item = Item {
                label: label.into(),
                location: Some(Location::default()),
                ..Item::default()
            };
            Some((query.score(&item)?, label.len(), label))
        };
        let (score, _, label) = LABELS.into_iter().filter_map(score).min()?;
        Some((label, query.position(Location::default(), score).line))
    }

    #[test]
    fn an_exact_name_is_first() {
        for (query, label) in [
            ("_compat", "src/click/_compat.py"),
            ("py _compat", "src/click/_compat.py"),
            ("main", "src/deep/down/main.rs"),
            ("main.rs", "src/deep/down/main.rs"),
            ("lib.rs", "lib.rs"),
            ("readme", "docs/README.md"),
            ("app", "web/source/app.ts"),
            ("c/Makefile", "templates/c/Makefile"),
            ("log:3", "log:3"),
        ] {
            assert_eq!(best(query), Some((label, 0)), "{query}");
        }
    }

    #[test]
    fn a_pasted_path_selects_its_file_and_line() {
        for (query, label, line) in [
            ("./lib.rs", "lib.rs", 0),
            ("/my prøject/main/lib.rs:7:2", "main/lib.rs", 7),
            ("../down/main.rs(7,2)", "src/deep/down/main.rs", 7),
            ("b/Makefile", "Makefile", 0),
            ("domai:7", "src/domain.rs", 7),
            ("log:4", "log", 4),
        ] {
            assert_eq!(best(query), Some((label, line)), "{query}");
        }
        assert_eq!(best("/elsewhere/lib.rs"), None);
    }

    #[test]
    fn either_normal_form_matches_the_other() {
        for (query, label) in [
            ("café/", LABELS[14]),
            ("\u{1100}\u{1173}\u{11af}", LABELS[14]),
            ("한.txt", LABELS[15]),
            ("é", "é"),
            ("e\u{301}", "e\u{301}"),
        ] {
            assert_eq!(best(query), Some((label, 0)), "{query}");
        }
    }
}
