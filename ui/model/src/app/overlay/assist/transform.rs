//! A snippet's replacement by regular expression, as in `${1/(.*)/${1:/upcase}/}`.

use regex_automata::meta::Regex;

#[derive(Debug)]
pub(super) struct Transform {
    pub(super) pattern: String,
    pub(super) format: Vec<Piece>,
    pub(super) flags: String,
}

#[derive(Debug)]
pub(super) enum Piece {
    Text(String),
    /// A group's number, and what follows its colon.
    Group(usize, String),
}

impl Transform {
    /// Returns `None` if the pattern is not supported.
    pub(super) fn apply(&self, text: &str) -> Option<String> {
        let flags = self.flags.replace(|c| !"ims".contains(c), "");
        let regex = Regex::new(&format!("(?{flags}:{})", self.pattern)).ok()?;
        let count = if self.flags.contains('g') {
            usize::MAX
        } else {
            1
        };
        let mut new = String::new();
        let mut end = 0;
        for groups in regex.captures_iter(text).take(count) {
            let found = groups.get_match()?;
            new += &text[end..found.start()];
            end = found.end();
            new.extend(self.format.iter().map(|piece| match piece {
                Piece::Text(literal) => literal.clone(),
                Piece::Group(number, how) => convert(
                    groups.get_group(*number).map_or("", |at| &text[at.range()]),
                    how,
                ),
            }));
        }
        Some(new + &text[end..])
    }
}

fn convert(group: &str, how: &str) -> String {
    let capitalize = |word: &str| with_initial(word, str::to_uppercase);
    let words = group.split(|c: char| !c.is_alphanumeric()).map(capitalize);
    let (present, absent) = match how.split_at_checked(1) {
        Some(("/", "upcase")) => return group.to_uppercase(),
        Some(("/", "downcase")) => return group.to_lowercase(),
        Some(("/", "capitalize")) => return capitalize(group),
        Some(("/", "pascalcase")) => return words.collect(),
        Some(("/", "camelcase")) => {
            return with_initial(&words.collect::<String>(), str::to_lowercase);
        }
        Some(("/", _)) => (group, ""),
        Some(("+", text)) => (text, ""),
        Some(("?", texts)) => texts.split_once(':').unwrap_or((texts, "")),
        Some(("-", text)) => (group, text),
        _ => (group, how),
    };
    String::from(if group.is_empty() { absent } else { present })
}

fn with_initial(word: &str, change: fn(&str) -> String) -> String {
    let (initial, rest) = word.split_at(word.chars().next().map_or(0, char::len_utf8));
    change(initial) + rest
}
