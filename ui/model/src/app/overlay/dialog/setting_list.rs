//! The settings as rows of a picker: apex's own, and those of tools.

use std::collections::BTreeSet;

use apex_commands::exec;
use apex_config::actions;
use apex_config::settings::{self, SETTINGS, Setting};
use apex_replica::model::records::{self, PROJECT_SETTING, PathDigest, Scope};
use apex_replica::protocol::overlay::Item;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::language::Property;

use super::list::item;
use super::sources::{Entries, Target};
use crate::app::table::{
    Answers, ArgumentPrompt, Purpose, capitalized, format_on_save_state, setting_key,
};
use crate::app::workspace::Workspace;
use crate::view::file_row::shortened;

/// The cells of the column of values.
const VALUE_WIDTH: usize = 10;

/// A setting, and the question that changes it.
#[derive(Debug)]
pub(super) struct Listed {
    pub(super) key: String,
    pub(super) label: String,
    pub(super) help: String,
    pub(super) prompt: ArgumentPrompt,
}

impl Listed {
    fn new(key: &str, label: &str, help: &str, answers: Answers, present: Option<&str>) -> Self {
        let advice = match answers {
            Answers::OneOf(_) => "",
            _ => " (leave empty for the default)",
        };
        let prompt = ArgumentPrompt {
            title: format!("{label}{advice}"),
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
            label: label.into(),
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
            setting.label,
            setting.help,
            answers,
            value.map(|it| setting.canonical(it)),
        )
    }

    pub(super) fn detail(&self) -> String {
        let value = self.prompt.present.as_deref().unwrap_or(settings::UNSET);
        let value = shortened(value, VALUE_WIDTH);
        let help = format!("{} Key: {}", self.help, self.key);
        format!("= {value:VALUE_WIDTH$} {}", help.trim_start())
    }

    fn asking(&self) -> Target {
        Target::Ask(self.prompt.clone().into())
    }
}

/// Returns apex's settings, and then those of tools, each with what choosing it does.
pub(super) fn of_user(ws: &Workspace) -> Vec<(Listed, Target)> {
    let own = SETTINGS.iter().map(|setting| {
        let target = match setting.key {
            settings::THEME => Target::command("Theme".into()),
            settings::PER_PROJECT => Target::command("Settings".into()),
            _ => Target::Setting(setting),
        };
        (Listed::of(ws, setting), target)
    });
    let others = formatter(ws).into_iter().chain(of_tools(ws)).map(|listed| {
        let target = listed.asking();
        (listed, target)
    });
    own.chain(others).collect()
}

/// Returns the setting for the formatter of the focused file's language.
fn formatter(ws: &Workspace) -> Option<Listed> {
    let settings = BufferSettings::new(ws.state(), ws.buffer(ws.focused_body()?)?);
    let language = settings.language()?;
    let usual = settings.property(Property::Formatter)?;
    let is_chosen = settings.languages().is_set(language, Property::Formatter);

    Some(Listed::new(
        &format!("language.{language}.{}", Property::Formatter.key()),
        &format!("Formatter for {language}"),
        &format!("The name of a program, such as `{usual}`, in place of the project's own."),
        Answers::Text,
        is_chosen.then_some(usual),
    ))
}

/// Returns the list of the user's settings. Unlike the palette, it always shows the choices before
/// it changes anything.
pub(super) fn user_entries(ws: &Workspace) -> Entries {
    let entry = |(listed, target): (Listed, Target)| {
        let target = match target {
            Target::Setting(_) => listed.asking(),
            other => other,
        };
        (item(listed.label.clone(), listed.detail()), target)
    };
    let settings = of_user(ws).into_iter().map(entry);
    settings.chain(format_on_save(ws)).collect()
}

/// This is a permission of tools and has no key, but people look for it among the settings.
fn format_on_save(ws: &Workspace) -> Option<(Item, Target)> {
    let command = exec::find("FormatOnSave")?;
    let answers = Answers::OneOf(vec!["on".into(), "off".into()]);
    let value = format_on_save_state(ws);
    let prompt = ArgumentPrompt {
        present: Some(value.into()),
        ..ArgumentPrompt::for_command(command.label, command.name, answers)
    };
    let detail = format!("= {value:VALUE_WIDTH$} {}.", capitalized(command.help));
    Some((
        item(command.label.into(), detail),
        Target::Ask(prompt.into()),
    ))
}

/// Returns the value of a setting that is in effect.
pub(super) fn value_of<'a>(ws: &'a Workspace, setting: &Setting) -> &'a str {
    let default = setting.default_in(ws.session.is_acme());
    ws.session.setting(setting.key).unwrap_or(default)
}

/// Returns the settings that tools describe in their manifests, and any others that are set.
fn of_tools(ws: &Workspace) -> Vec<Listed> {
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
                "",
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
pub(super) fn project_entries(ws: &Workspace, root: &str) -> Entries {
    let id = PathDigest::of(root.trim_end_matches('/'));
    let is_allowed = |it: &Listed| settings::refusal_for_project(&it.key, true).is_none();

    let entry = |mut listed: Listed| {
        let own = PROJECT_SETTING.at((id, &listed.key)).get(ws.state().meta());
        let prompt = &mut listed.prompt;
        prompt.present = own.map(String::from).or(prompt.present.take());
        prompt.title = format!("{} in this project", listed.label);
        prompt.purpose = Purpose::Setting {
            key: listed.key.clone(),
            root: Some(root.into()),
        };
        (item(listed.label.clone(), listed.detail()), listed.asking())
    };
    let own = SETTINGS.iter().map(|setting| Listed::of(ws, setting));
    let all = own.chain(formatter(ws));
    all.filter(is_allowed).map(entry).collect()
}
