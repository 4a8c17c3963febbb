//! Finds a name's definition and its uses by their text, for files that no language server serves.

use std::sync::LazyLock;

use apex_sdk::overlays::{Item, Location};
use apex_sdk::positions;
use apex_sdk::proposals::Change;
use apex_sdk::{Call, Error, ErrorKind, LineMatch, Progress, Result, ask, session, tasks};
use regex::Regex;

use crate::filters::{Case, Filters};
use crate::folders::Folders;
use crate::listing::search_all;
use crate::pattern;
use crate::results::label;

/// The keywords before the name in a definition, in most languages. Go's methods have a receiver.
const KEYWORD: &str = concat!(
    r"\b(?:class|def|enum|fn|fun|func|function|interface|module|struct|trait|type)\s+",
    r"(?:\([^)]*\)\s*)?"
);
/// The start of a line that declares a constant or a variable outside any function.
const GLOBAL: &str = r"^(?:(?:pub\S*|export|static|const|let|var|val)\s+)*";

/// Returns the pattern for the definitions of names that contain a text.
pub fn partial_definition(text: &str) -> String {
    format!(r"{KEYWORD}\w*{}", regex::escape(text))
}

/// Returns the column of the name in a line that has matched a [`partial_definition`] at `start`.
pub fn name_column(line: &str, start: u64) -> u64 {
    static LEAD: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(&format!("(?i)^{KEYWORD}")).expect("the pattern is fixed"));

    let rest = String::from_iter(line.chars().skip(start as usize));
    let lead = LEAD.find(&rest).map_or("", |lead| lead.as_str());
    start + lead.chars().count() as u64
}

/// Orders the matches of a [`partial_definition`]: the name itself, then the names that start with
/// it, and then the rest. Shorter names come first, and among those the one with the typed case.
pub fn remoteness(found: &LineMatch, typed: &str) -> (bool, usize, bool) {
    let column = name_column(&found.text, found.at.q0);
    let name = word_at(&found.text, column as usize).unwrap_or_default();

    let is_prefix = name.to_lowercase().starts_with(&typed.to_lowercase());
    (!is_prefix, name.len(), name != typed)
}

fn definition(name: &str) -> String {
    format!(r"{KEYWORD}{name}\b|{GLOBAL}{name}\s*(?::[^=]+)?=[^=]|^#\s*define\s+{name}\b")
}

/// The lines in which a search has found a name.
struct Found {
    folders: Folders,
    name: String,
    lines: Vec<LineMatch>,
    /// An error if the search has left something out.
    completeness: Result,
}

/// Runs `GrepDefinition`.
pub fn go_to_definition(call: Call, folders: Folders) -> Progress {
    call.spawn(async move |call| {
        let found = Found::search(folders, name_at_cursor(call)?, definition).await?;

        match &found.lines[..] {
            [only] if call.is_interactive() && found.completeness.is_ok() => {
                let Location { path, line, column } = found.location(only);
                let address = format!("{path}:{line}:{column}");
                tasks::propose(&[Change::Open(address)]).await.map(drop)
            }
            _ => found.present(call, "lines that seem to define").await,
        }
    })
}

/// Runs `GrepUses`.
pub fn list_uses(call: Call, folders: Folders) -> Progress {
    call.spawn(async move |call| {
        let whole_word = |name: &str| format!(r"\b{name}\b");
        let found = Found::search(folders, name_at_cursor(call)?, whole_word).await?;
        found.present(call, "lines with the word").await
    })
}

/// Returns the word at the cursor. It has no characters that are special in a pattern.
pub fn name_at_cursor(call: &Call) -> Result<String> {
    let buffer = call.body()?.id;
    let at = positions::to_line_column(buffer, call.body_selection.q0, 0)?;
    let line = session::lines(buffer, at.line, 1)?.concat();

    word_at(&line, at.column as usize)
        .ok_or_else(|| Error::failed("there is no name at the cursor; move it to one"))
}

fn word_at(line: &str, column: usize) -> Option<String> {
    let is_word = |c: &&char| c.is_alphanumeric() || **c == '_';
    let chars = Vec::from_iter(line.chars());
    let (before, _) = chars.split_at_checked(column)?;

    let start = column - before.iter().rev().take_while(is_word).count();
    let word = String::from_iter(chars[start..].iter().take_while(is_word));
    (!word.is_empty()).then_some(word)
}

impl Found {
    async fn search(folders: Folders, name: String, source: fn(&str) -> String) -> Result<Self> {
        let filters = Filters {
            case: Case::Matched,
            ..Filters::default()
        };
        let query = pattern::query(&source(&name), true, &filters);
        let (lines, completeness) = search_all(&folders, &filters, &query).await?;

        Ok(Self {
            folders,
            name,
            lines,
            completeness,
        })
    }

    async fn present(&self, call: &Call, kind: &str) -> Result {
        let subject = match &self.completeness {
            Ok(()) => format!("{kind} {}", self.name),
            Err(error) => format!("{kind} {} ({})", self.name, error.message),
        };
        if self.lines.is_empty() {
            let message = match self.completeness {
                Ok(()) => format!("the project has no {subject}"),
                Err(_) => format!("an incomplete search found no {subject}"),
            };
            // The UI then adds the reason why no language server has answered.
            return Err(Error::new(ErrorKind::Unsupported, message));
        }
        if !call.is_interactive() {
            let line = |found: &LineMatch| format!("{}{}\n", label(found), found.text);
            call.print(&String::from_iter(self.lines.iter().map(line)))?;
            return self.completeness.clone();
        }

        let item = |found: &LineMatch| Item {
            label: format!("{} {}", label(found), found.text.trim()),
            detail: String::new(),
            location: Some(self.location(found)),
        };
        let items = Vec::from_iter(self.lines.iter().map(item));
        ask::pick(call, &format!("The {subject}"), &items).await?;
        Ok(())
    }

    /// Returns the place of the name itself, which in a definition comes after the keyword.
    fn location(&self, found: &LineMatch) -> Location {
        let is_name = |column: &usize| word_at(&found.text, *column).as_ref() == Some(&self.name);
        let mut columns = found.at.q0 as usize..found.at.q1 as usize;

        Location {
            path: self.folders.absolute(&found.path),
            line: found.line as u32 + 1,
            column: columns.find(is_name).unwrap_or(0) as u32 + 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_definition_has_a_keyword_or_is_a_global() {
        let pattern = Regex::new(&definition("shop")).unwrap();
        let definitions = [
            "    async def shop(self):",
            "func (s *T) shop() {",
            "pub(crate) const shop: u8 = 1;",
            "export const shop = () => {",
            "shop = 1",
            "#define shop 10",
        ];
        for line in definitions {
            assert!(pattern.is_match(line), "{line}");
        }
        for line in ["def shops():", "    shop = 1", "shop == 1", "x = shop()"] {
            assert!(!pattern.is_match(line), "{line}");
        }
    }

    #[test]
    fn the_name_follows_the_keyword_and_the_receiver() {
        assert_eq!(name_column("    async def shop(self):", 10), 14);
        assert_eq!(name_column("func (é *Shop) BigShop() {", 0), 15);
        assert_eq!(name_column("a line that was cut short", 2000), 2000);
    }

    #[test]
    fn the_cursor_may_be_at_either_end_of_a_name() {
        let words = [0, 2, 4, 6, 7, 9].map(|column| word_at("é_a1 (b)", column));
        let expected = [
            Some("é_a1"),
            Some("é_a1"),
            Some("é_a1"),
            Some("b"),
            Some("b"),
            None,
        ];
        assert_eq!(words.each_ref().map(Option::as_deref), expected);
    }
}
