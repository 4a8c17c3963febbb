//! The settings as rows of a picker: apex's own, and those of tools.

use std::collections::BTreeSet;

use apex_config::actions;
use apex_config::settings::{self, SETTINGS, Setting};
use apex_replica::model::records::{self, PROJECT_SETTING, PathDigest, Scope};

use crate::app::table::{Answers, ArgumentPrompt, Purpose, setting_key};
use crate::app::workspace::Workspace;

/// A setting, and the question that changes it.
#[derive(Debug)]
pub(super) struct Listed {
    pub(super) key: String,
    pub(super) help: String,
    pub(super) prompt: ArgumentPrompt,
}

impl Listed {
    fn new(key: &str, help: &str, answers: Answers, present: Option<&str>) -> Self {
        let advice = match answers {
            Answers::OneOf(_) => "",
            _ => " (leave empty to follow settings.toml)",
        };
        let prompt = ArgumentPrompt {
            title: format!("{key}{advice}"),
            purpose: Purpose::Setting {
                key: key.into(),
                root: None,
            },
            tool: String::new(),
            answers,
            present: present.map(String::from),
        };
        Self {
            key: key.into(),
            help: help.replace('`', "\""),
            prompt,
        }
    }

    pub(super) fn of(ws: &Workspace, setting: &Setting) -> Self {
        let choices = Vec::from_iter(
            setting
                .listed_choices()
                .iter()
                .map(|choice| (*choice).to_owned()),
        );
        let answers = match choices.is_empty() {
            true => Answers::Text,
            false => Answers::OneOf(choices),
        };
        let value = Some(value_of(ws, setting)).filter(|value| *value != settings::UNSET);
        Self::new(
            setting.key,
            setting.help,
            answers,
            value.map(|it| setting.canonical(it)),
        )
    }

    pub(super) fn detail(&self) -> String {
        let value = self.prompt.present.as_deref().unwrap_or(settings::UNSET);
        format!("= {value:9} {}", self.help)
    }
}

/// Returns the value of a setting that is in effect.
pub(super) fn value_of<'a>(ws: &'a Workspace, setting: &Setting) -> &'a str {
    let default = setting.default_in(ws.session.is_acme());
    ws.session.setting(setting.key).unwrap_or(default)
}

/// Returns the settings that tools describe in their manifests, and any others that are set.
pub(super) fn of_tools(ws: &Workspace) -> Vec<Listed> {
    let meta = ws.state().meta();
    let mut known = BTreeSet::from_iter(SETTINGS.iter().map(|setting| setting.key.to_owned()));

    let mut all = Vec::new();
    for (tool, row) in actions::published(meta).filter(|(_, row)| !row.setting.is_empty()) {
        let key = setting_key(tool, &row);
        if settings::reserved(&key).is_none() && known.insert(key.clone()) {
            let answers = row.argument.as_ref().map_or(Answers::Text, Answers::from);
            all.push(Listed::new(
                &key,
                &row.label,
                answers,
                ws.session.setting(&key),
            ));
        }
    }

    for (key, value) in &meta.settings {
        let is_users = key.starts_with("tool.") && records::find(Scope::Session, key).is_none();
        if is_users && !known.contains(key) {
            all.push(Listed::new(
                key,
                "A tool's setting.",
                Answers::Text,
                Some(value),
            ));
        }
    }
    all
}

/// Returns the settings that a project can have, with its own values where it has them.
pub(super) fn of_project(ws: &Workspace, root: &str) -> Vec<Listed> {
    let id = PathDigest::of(root.trim_end_matches('/'));
    let is_allowed = |it: &&Setting| settings::refusal_for_project(it.key, true).is_none();

    let listed = |setting: &Setting| {
        let mut listed = Listed::of(ws, setting);
        let own = PROJECT_SETTING.at((id, setting.key)).get(ws.state().meta());
        let prompt = &mut listed.prompt;
        prompt.present = own.map(String::from).or(prompt.present.take());
        prompt.title = format!("{} in this project", setting.key);
        prompt.purpose = Purpose::Setting {
            key: setting.key.into(),
            root: Some(root.into()),
        };
        listed
    };
    SETTINGS.iter().filter(is_allowed).map(listed).collect()
}
