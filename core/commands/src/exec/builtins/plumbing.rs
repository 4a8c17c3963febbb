//! Look on URLs and on text that matches one of the user's rules.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter::once;

use apex_replica::model::records;
use apex_replica::model::rule::{Action, Rule};
use apex_replica::sam::regexp::{Dialect, Regexp};
use apex_replica::text::name::quote;
use apex_replica::text::{Span, Text};

use crate::exec::env::Env;
use crate::exec::location::{self, REACH_COUNT, surroundings};

/// An action with its final text.
pub(super) struct Plumbed {
    pub(super) action: Action,
    pub(super) text: String,
}

/// Returns the action for a click or selection, if a rule matches or it is a URL.
pub(super) fn find(env: &Env<'_>, text: &Text, at: Span) -> Option<Plumbed> {
    let mut rules = records::PLUMBING_RULE.members(env.state().meta());
    let matched = rules.find_map(|(_, rule)| {
        let captures = captures(rule, text, at)?;
        let text = if rule.action() == Action::Run {
            // As positional parameters, the captures are never parsed as shell code.
            let words: Vec<_> = captures.iter().map(|capture| quote(capture)).collect();
            format!("sh -c {} {}", quote(rule.template()), words.join(" "))
        } else {
            expand(rule, &captures)
        };
        Some(Plumbed {
            action: rule.action(),
            text,
        })
    });
    matched.or_else(|| {
        let url = location::url_at(text, at.q0)?;
        (at.is_empty() || at.len() == url.chars().count() as u64).then(|| link(&url))?
    })
}

/// Returns the action for a URL, unless its scheme could start an arbitrary application.
pub(super) fn link(url: &str) -> Option<Plumbed> {
    if let Some(text) = location::file_url_path(url) {
        return Some(Plumbed {
            action: Action::Open,
            text,
        });
    }
    (url.starts_with("https://") || url.starts_with("http://")).then(|| Plumbed {
        action: Action::Url,
        text: url.into(),
    })
}

/// Returns the values of `$0` to `$9` if a rule matches around a click or a whole selection.
fn captures(rule: Rule<'_>, text: &Text, at: Span) -> Option<Vec<String>> {
    let mut regexp = Regexp::with_dialect(rule.pattern(), Dialect::Extended).ok()?;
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

/// Substitutes captures for `$0` to `$9` in a rule's template.
fn expand(rule: Rule<'_>, captures: &[String]) -> String {
    let mut parts = rule.template().split('$');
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
