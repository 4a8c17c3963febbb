//! Look on URLs and on text that matches one of the user's rules.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{look, shell};
use crate::exec::context::Context;
use crate::exec::effect::UiCommand;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::location;
use crate::ids::ViewId;
use crate::model::records;
use crate::model::rule::Action;
use crate::text::name::quote;
use crate::text::{Span, Text};

/// An action with its final text.
pub(super) struct Plumbed {
    action: Action,
    text: String,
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

pub(super) fn perform(cx: &mut Context<'_>, view: ViewId, plumbed: Plumbed) -> Result {
    let Plumbed { action, text } = plumbed;
    match action {
        Action::Open => look::open_named(cx, view, &text),
        Action::Url
            if !text.starts_with(|c: char| c.is_ascii_alphabetic()) || !text.contains(':') =>
        {
            Err(Error::alert(format!(
                "{text:.40} is not a URL; correct the rule in plumbing.toml"
            )))
        }
        Action::Url => {
            cx.task().title = "opening a URL".into();
            cx.in_ui(view, UiCommand::OpenUrl(text))
        }
        Action::Run => {
            cx.env.require_lead()?;
            cx.expect_output(cx.env.state().is_private_view(view));
            shell::run(cx, text, shell::variables(&cx.env, view, false))
        }
    }
}
