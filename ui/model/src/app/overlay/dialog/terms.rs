//! How well the words for a row of the palette match a query.

use crate::app::overlay::fuzzy;

/// Orders matches, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Fit {
    closeness: Closeness,
    standing: Standing,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Closeness {
    /// The query is its name or its key, letter for letter. Names such as `Look` and `look` differ
    /// only so.
    Name,
    /// The query is its label, or another spelling of its key.
    Label,
    /// The query has the words of its label, of a name, or of one of its other phrases.
    Phrase,
    /// Its label or a name starts with the query.
    Start,
    /// Each word of the query starts a word of its label.
    InLabel,
    /// The same for its label, names and phrases together.
    InPhrases,
    /// A setting of which the query names only a part.
    Setting,
    /// The same with its description.
    InHelp,
    /// A name has the query's letters.
    Letters,
    /// A tool to install. Such rows arrive late, and must not change what Enter does.
    Catalogue,
}

/// Orders rows that match equally well.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Standing {
    /// It applies, and this many others have been chosen since.
    Recent(usize),
    /// It applies, and is one of the few that the help starts with.
    Main,
    /// It applies, and is common enough to be in the menu.
    Common,
    Applicable,
    Setting,
    Elsewhere,
    Catalogue,
}

#[derive(Debug)]
pub(super) struct Terms {
    /// The names that `keys.toml` and the command line know it by.
    pub(super) names: Vec<String>,
    pub(super) keys: Vec<String>,
    pub(super) label: String,
    /// Separated by commas.
    pub(super) phrases: String,
    pub(super) help: String,
    pub(super) standing: Standing,
}

impl Fit {
    pub(super) fn is_exact(self) -> bool {
        self.closeness <= Closeness::Phrase
    }
}

impl Terms {
    pub(super) fn fit(&self, query: &str) -> Option<Fit> {
        let closeness = match (self.closeness(query.trim())?, self.standing) {
            (Closeness::Letters, Standing::Catalogue) => return None,
            (_, Standing::Catalogue) => Closeness::Catalogue,
            (Closeness::Start | Closeness::InLabel | Closeness::InPhrases, Standing::Setting) => {
                Closeness::Setting
            }
            (closeness, _) => closeness,
        };
        let standing = self.standing;
        Some(Fit {
            closeness,
            standing,
        })
    }

    fn closeness(&self, query: &str) -> Option<Closeness> {
        if query.is_empty() {
            return Some(Closeness::Name);
        }
        let wanted = words(query);
        let label = words(&self.label);
        let names = Vec::from_iter(self.names.iter().map(|name| words(name)));
        let phrases = Vec::from_iter(self.phrases.split(',').map(words));
        let others = [names.concat(), phrases.concat()].concat();
        let has_all = |known: &[&[String]]| {
            let starts = |word: &String| {
                known
                    .iter()
                    .copied()
                    .flatten()
                    .any(|own| own.starts_with(word))
            };
            !wanted.is_empty() && wanted.iter().all(starts)
        };
        let titles = || [&label].into_iter().chain(&names);
        let letters = fuzzy::Query::new(query);
        // A key such as Delete or vim's `dd` would push aside the rows that have those letters.
        let is_word = query.chars().all(char::is_alphabetic);
        let keys = if is_word { &[][..] } else { &self.keys };
        Some(if self.names.iter().chain(keys).any(|name| name == query) {
            Closeness::Name
        } else if keys.iter().any(|key| spelling(key) == spelling(query)) {
            Closeness::Label
        } else if wanted.is_empty() {
            self.label.contains(query).then_some(Closeness::InLabel)?
        } else if self.label.eq_ignore_ascii_case(query) {
            Closeness::Label
        } else if titles().chain(&phrases).any(|own| *own == wanted) {
            Closeness::Phrase
        } else if titles().any(|own| own.join(" ").starts_with(&wanted.join(" "))) {
            Closeness::Start
        } else if has_all(&[&label]) {
            Closeness::InLabel
        } else if has_all(&[&label, &others]) {
            Closeness::InPhrases
        } else if has_all(&[&label, &others, &words(&self.help)]) {
            Closeness::InHelp
        } else {
            self.names.iter().find_map(|name| letters.score(name))?;
            Closeness::Letters
        })
    }
}

/// Returns the same text for `Alt-Left` and `alt+left`.
fn spelling(key: &str) -> String {
    key.to_lowercase().replace('+', "-")
}

/// Returns the words of a text in lower case, without punctuation.
fn words(text: &str) -> Vec<String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    Vec::from_iter(words.filter(|word| !word.is_empty()).map(str::to_lowercase))
}
