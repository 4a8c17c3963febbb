//! Reads the user's `plumbing.toml` and publishes its rules as session settings.

use std::collections::BTreeMap;
use std::path::Path;

use apex_replica::model::records::PLUMBING_RULE;
use apex_replica::model::rule::{Action, Rule};
use apex_replica::stored::warning::Warning;
use serde::Deserialize;
use toml::Spanned;

use super::context::Context;
use crate::project;

const RULE_COUNT_MAX: usize = 100;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    rule: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    pattern: Spanned<String>,
    open: Option<String>,
    url: Option<String>,
    run: Option<String>,
}

impl Entry {
    fn rule(&self) -> Result<Rule<'_>, String> {
        let (action, template) = match (&self.open, &self.url, &self.run) {
            (Some(template), None, None) => (Action::Open, template),
            (None, Some(template), None) => (Action::Url, template),
            (None, None, Some(template)) => (Action::Run, template),
            _ => return Err("a rule needs exactly one of `open`, `url` and `run`".into()),
        };
        Rule::new(self.pattern.get_ref(), action, template)
    }
}

/// Makes the session's rules equal to the file's. Rules in an imported session are thus dropped.
pub(super) fn refresh(ctx: &mut Context, path: &Path) {
    let rules = read(path);
    let warning = rules.as_ref().err().map(|error| format!("{error:.1000}"));
    for change in PLUMBING_RULE.mirror(ctx.state().meta(), &rules.unwrap_or_default()) {
        ctx.append_meta(change.into());
    }
    let warning = warning.map(|detail| Warning::Plumbing.text(&detail));
    ctx.replace_warnings(Warning::Plumbing, Vec::from_iter(warning));
}

fn read(path: &Path) -> Result<BTreeMap<String, String>, String> {
    let text = project::read_config(path)
        .map_err(|error| error.to_string())?
        .unwrap_or_default();
    let located = |offset: usize, cause: &str| {
        let line = 1 + text.bytes().take(offset).filter(|it| *it == b'\n').count();
        format!("{}:{line}: {cause}", path.display())
    };
    let file: File = toml::from_str(&text)
        .map_err(|error| located(error.span().map_or(0, |span| span.start), error.message()))?;
    let mut settings = BTreeMap::new();
    for (index, entry) in file.rule.iter().enumerate() {
        let offset = entry.pattern.span().start;
        if index == RULE_COUNT_MAX {
            let cause = format!("more than {RULE_COUNT_MAX} rules");
            return Err(located(offset, &cause));
        }
        let rule = entry.rule().map_err(|cause| located(offset, &cause))?;
        settings.extend([PLUMBING_RULE.at(index).entry(rule)]);
    }
    Ok(settings)
}
