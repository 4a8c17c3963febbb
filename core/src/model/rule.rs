//! The user's plumbing rules, which give Look a meaning for text that matches a pattern.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter::once;

use crate::sam::regexp::{Dialect, Regexp};
use crate::text::{Span, Text};

/// The longest pattern or template, in bytes.
const PART_LEN_MAX: usize = 1000;
/// How far from a click a match may extend, in characters.
const REACH_COUNT: u64 = 1024;

/// What a rule does with its template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
    pub(crate) action: Action,
    pub(crate) template: &'a str,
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

    /// Encodes the rule as the value of a setting.
    #[must_use]
    pub fn to_setting(self) -> String {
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

    /// Returns the values of `$0` to `$9` if the rule matches around a click or a whole selection.
    pub(crate) fn captures(self, text: &Text, at: Span) -> Option<Vec<String>> {
        let mut regexp = Regexp::with_dialect(self.pattern, Dialect::Extended).ok()?;
        let found = if at.is_empty() {
            let all = regexp.find_all(text, surroundings(text, at.q0), usize::MAX);
            let is_clicked = |span: &Span| !span.is_empty() && (span.q0..=span.q1).contains(&at.q0);
            all.into_iter().find(is_clicked)?
        } else {
            let first = regexp.find(text, at.clamped(at.q0 + 2 * REACH_COUNT));
            first.filter(|span| *span == at)?
        };
        let groups = regexp.submatches(text, found);
        let spans = once(found).chain(groups.map(Option::unwrap_or_default));
        Some(spans.map(|span| text.slice(span)).collect())
    }

    /// Substitutes captures for `$0` to `$9` in the template.
    pub(crate) fn expand(self, captures: &[String]) -> String {
        let mut parts = self.template.split('$');
        let mut result = String::from(parts.next().unwrap_or_default());
        for part in parts {
            let digit = part.get(..1).and_then(|digit| digit.parse::<usize>().ok());
            match digit.and_then(|digit| captures.get(digit)) {
                Some(capture) => result.extend([capture.as_str(), &part[1..]]),
                None => result.extend(["$", part]),
            }
        }
        result
    }
}

/// Returns the part of a line that Look examines around a position.
pub(crate) fn surroundings(text: &Text, q: u64) -> Span {
    let line = text.line_content(q);
    Span::new(
        line.q0.max(q.saturating_sub(REACH_COUNT)),
        line.q1.min(q + REACH_COUNT),
    )
}
