//! The user's plumbing rules, which give Look a meaning for text that matches a pattern.

use alloc::format;
use alloc::string::String;

use crate::sam::regexp::{Dialect, Regexp};

/// The longest pattern or template, in bytes.
const PART_LEN_MAX: usize = 1000;

/// What a rule does with its template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Opens it as `FILE[:ADDRESS]`.
    Open,
    /// Opens it in the browser.
    Url,
    /// Runs it as a shell command.
    Run,
}

impl Action {
    const fn name(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Url => "url",
            Self::Run => "run",
        }
    }
}

/// One rule.
#[derive(Clone, Copy, Debug)]
pub struct Rule<'a> {
    pattern: &'a str,
    action: Action,
    template: &'a str,
}

impl<'a> Rule<'a> {
    /// Creates a rule.
    ///
    /// # Errors
    /// A message for the user if the pattern is invalid or either part is too long.
    pub fn new(pattern: &'a str, action: Action, template: &'a str) -> Result<Self, String> {
        if pattern.len().max(template.len()) > PART_LEN_MAX {
            return Err(format!(
                "a pattern or action is longer than {PART_LEN_MAX} bytes"
            ));
        }
        if pattern.contains('\n') {
            return Err("a pattern must be one line".into());
        }
        Regexp::with_dialect(pattern, Dialect::Extended)
            .map_err(|error| format!("invalid pattern: {error}"))?;
        Ok(Self {
            pattern,
            action,
            template,
        })
    }

    /// Returns the regular expression, in the extended dialect.
    #[must_use]
    pub const fn pattern(self) -> &'a str {
        self.pattern
    }

    /// Returns the action for a match.
    #[must_use]
    pub const fn action(self) -> Action {
        self.action
    }

    /// Returns the action's text, in which `$0` to `$9` stand for the captures.
    #[must_use]
    pub const fn template(self) -> &'a str {
        self.template
    }

    /// Encodes the rule as the value of a setting.
    #[must_use]
    pub(crate) fn to_setting(self) -> String {
        format!("{} {}\n{}", self.action.name(), self.pattern, self.template)
    }

    pub(crate) fn from_setting(value: &'a str) -> Option<Self> {
        let (name, rest) = value.split_once(' ')?;
        let (pattern, template) = rest.split_once('\n')?;
        let action = [Action::Open, Action::Url, Action::Run]
            .into_iter()
            .find(|action| action.name() == name)?;
        Some(Self {
            pattern,
            action,
            template,
        })
    }
}
