//! The fields and switches of a search in a panel.

use apex_sdk::Result;

use crate::filters::{Case, Filters};
use crate::pattern::{self, Pattern, Template};

#[derive(Clone)]
pub struct Form {
    pub text: String,
    /// `None` for a search that replaces nothing.
    pub replacement: Option<String>,
    pub filters: Filters,
    pub syntax: Syntax,
}

/// How the text of a search is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    Plain,
    Regex,
    /// The user has not chosen. As in the picker, it is a regular expression if it can be read as
    /// one. Only a search that replaces nothing has this.
    Unstated {
        /// Whether the search has found the text exactly as it is written.
        is_found_as_text: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    Find,
    Replace,
    Include,
    Exclude,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Switch {
    Case,
    Word,
    Regex,
    KeepCase,
}

impl Field {
    pub const ALL: [Self; 4] = [Self::Find, Self::Replace, Self::Include, Self::Exclude];

    /// Returns its word in a command, which is also the id of its row.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Find => "find",
            Self::Replace => "replace",
            Self::Include => "include",
            Self::Exclude => "exclude",
        }
    }

    pub const fn label(self) -> &'static str {
        match self {
            Self::Find => "Find",
            Self::Replace => "Replace",
            Self::Include => "Only",
            Self::Exclude => "Not",
        }
    }

    /// Returns the title of its prompt.
    pub const fn question(self) -> &'static str {
        match self {
            Self::Find => "Find in project",
            Self::Replace => "Replace with",
            Self::Include => "Search only these files (as in: src, *.py)",
            Self::Exclude => "Leave out these files (as in: tests, *.md)",
        }
    }
}

impl Switch {
    pub const ALL: [Self; 4] = [Self::Case, Self::Word, Self::Regex, Self::KeepCase];

    /// Returns its word in a command, which is also the id of its row.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Case => "case",
            Self::Word => "word",
            Self::Regex => "regex",
            Self::KeepCase => "keep-case",
        }
    }

    pub const fn label(self) -> &'static str {
        match self {
            Self::Case => "Match case",
            Self::Word => "Whole word",
            Self::Regex => "Regular expression",
            Self::KeepCase => "Keep case",
        }
    }
}

impl Form {
    /// Reads a pattern and the filters after it, as the picker does.
    pub fn of_query(query: &str) -> Self {
        let (text, filters) = Filters::split(query);
        let unstated = Syntax::Unstated {
            is_found_as_text: false,
        };
        Self::new(text, filters, unstated)
    }

    /// Returns a form without a replacement. It has `syntax` unless a filter says otherwise.
    pub fn new(text: &str, filters: Filters, syntax: Syntax) -> Self {
        Self {
            text: text.into(),
            replacement: None,
            syntax: if filters.is_regex {
                Syntax::Regex
            } else {
                syntax
            },
            filters,
        }
    }

    /// Returns the form that replaces exactly one word, in its own case, with plain text.
    pub fn of_word(old: String, new: String) -> Self {
        let filters = Filters {
            case: Case::Matched,
            is_whole_word: true,
            ..Filters::default()
        };
        Self {
            text: old,
            replacement: Some(new),
            filters,
            syntax: Syntax::Plain,
        }
    }

    pub const fn is_replacing(&self) -> bool {
        self.replacement.is_some()
    }

    pub fn is_regex(&self) -> bool {
        self.syntax != Syntax::Plain
    }

    /// Settles the syntax before a replacement. Someone who has found `helper()` means that text.
    /// As a regular expression, it would leave the parentheses behind.
    pub const fn settle_syntax(&mut self) {
        if let Syntax::Unstated { is_found_as_text } = self.syntax {
            self.syntax = if is_found_as_text {
                Syntax::Plain
            } else {
                Syntax::Regex
            };
        }
    }

    pub fn pattern(&self) -> Result<Pattern> {
        if self.is_regex() {
            pattern::check_anchors(&self.text)?;
        }

        let filters = self.filters.clone();
        match self.syntax {
            Syntax::Plain => Pattern::plain(&self.text, filters),
            Syntax::Regex => Pattern::regex(&self.text, filters),
            Syntax::Unstated { .. } => Pattern::new(&self.text, filters),
        }
    }

    pub fn template(&self, pattern: &Pattern) -> Result<Option<Template>> {
        let replacement = self.replacement.as_deref();
        replacement.map(|text| pattern.template(text)).transpose()
    }

    pub fn value(&self, field: Field) -> String {
        match field {
            Field::Find => self.text.clone(),
            Field::Replace => self.replacement.clone().unwrap_or_default(),
            Field::Include => self.filters.included.join(", "),
            Field::Exclude => self.filters.excluded.join(", "),
        }
    }

    pub fn set(&mut self, field: Field, value: String) {
        match field {
            Field::Find => self.text = value,
            Field::Replace => self.replacement = Some(value),
            Field::Include => self.filters.included = split_globs(&value),
            Field::Exclude => self.filters.excluded = split_globs(&value),
        }
    }

    pub fn is_on(&self, switch: Switch) -> bool {
        match switch {
            Switch::Case => self.filters.case == Case::Matched,
            Switch::Word => self.filters.is_whole_word,
            Switch::Regex => self.is_regex(),
            Switch::KeepCase => self.filters.case == Case::Kept,
        }
    }

    pub fn toggle(&mut self, switch: Switch) {
        let is_on = !self.is_on(switch);
        match switch {
            Switch::Word => self.filters.is_whole_word = is_on,
            Switch::Regex if is_on => self.syntax = Syntax::Regex,
            Switch::Regex => self.syntax = Syntax::Plain,
            Switch::Case if is_on => self.filters.case = Case::Matched,
            Switch::KeepCase if is_on => self.filters.case = Case::Kept,
            Switch::Case | Switch::KeepCase => self.filters.case = Case::Ignored,
        }
    }
}

/// Splits a list at its commas, except for those of a glob such as `*.{c,h}`.
fn split_globs(list: &str) -> Vec<String> {
    let mut depth = 0_usize;
    let is_separator = |c| {
        match c {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        c == ',' && depth == 0
    };

    let globs = list.split(is_separator).map(str::trim);
    globs.filter(|it| !it.is_empty()).map(Into::into).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_files_is_read_back_as_it_is_shown() {
        let mut form = Form::of_query("a");
        form.set(Field::Include, " my docs,*.{c,h} ,, ".into());

        assert_eq!(form.filters.included, ["my docs", "*.{c,h}"]);
        assert_eq!(form.value(Field::Include), "my docs, *.{c,h}");
    }
}
