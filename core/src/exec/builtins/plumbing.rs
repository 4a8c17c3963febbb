//! Look on URLs and on text that matches one of the user's rules.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::exec::env::Env;
use crate::exec::location;
use crate::model::records;
use crate::model::rule::Action;
use crate::text::name::quote;
use crate::text::{Span, Text};

/// An action with its final text.
pub(super) struct Plumbed {
    pub(super) action: Action,
    pub(super) text: String,
}

/// Returns the action for a click or selection, if a rule matches or it is a URL.
pub(super) fn find(env: &Env<'_>, text: &Text, at: Span) -> Option<Plumbed> {
    let mut rules = records::PLUMBING_RULE.members(env.state().meta());
    let matched = rules.find_map(|(_, rule)| {
        let captures = rule.captures(text, at)?;
        let text = if rule.action == Action::Run {
            // As positional parameters, the captures are never parsed as shell code.
            let words: Vec<_> = captures.iter().map(|capture| quote(capture)).collect();
            format!("sh -c {} {}", quote(rule.template), words.join(" "))
        } else {
            rule.expand(&captures)
        };
        Some(Plumbed {
            action: rule.action,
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
