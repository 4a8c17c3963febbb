//! The mode, the model and the other options of a session, in any of the protocol's three forms.

use crate::protocol::agent::ChangeSetting;
use crate::protocol::state::{ConfigOption, OptionKind, SelectItem, StateChange};
use crate::text::one_line;

pub const MODE: &str = "mode";
pub const MODEL: &str = "model";

#[derive(Default)]
pub struct Settings {
    pub all: Vec<Setting>,
    /// The share of the model's context that is used, in per cent.
    usage: Option<u64>,
}

#[derive(Clone)]
pub struct Setting {
    /// None for the older forms, which have a method of their own.
    id: Option<String>,
    pub name: String,
    pub category: String,
    pub current: String,
    pub values: Vec<Choice>,
}

#[derive(Clone)]
pub struct Choice {
    pub id: String,
    pub name: String,
    pub description: String,
}

impl Settings {
    pub fn receive(&mut self, change: &StateChange) {
        if let Some(options) = &change.config_options {
            self.all.retain(|setting| setting.id.is_none());
            let selects = options
                .iter()
                .filter(|option| option.kind == OptionKind::Select);
            self.all.splice(..0, selects.map(Setting::of_option));
        }

        if let Some(modes) = &change.modes {
            self.add_if_missing(MODE, &modes.current_mode_id, &modes.available_modes);
        }
        if let Some(models) = &change.models {
            self.add_if_missing(MODEL, &models.current_model_id, &models.available_models);
        }
        if let Some(id) = &change.current_mode_id {
            self.set(MODE, id);
        }

        if let Some(used) = change.used
            && let Some(size @ 1..) = change.size
        {
            self.usage = Some(used.saturating_mul(100) / size);
        }
    }

    pub fn find(&self, category: &str) -> Option<&Setting> {
        self.all.iter().find(|it| it.category == category)
    }

    pub fn set(&mut self, category: &str, id: &str) {
        self.add_if_missing(category, id, &[]);

        let mut all = self.all.iter_mut();
        if let Some(setting) = all.find(|it| it.category == category) {
            setting.current = id.into();
        }
    }

    /// Returns the parts of the status line.
    pub fn summary(&self) -> Vec<String> {
        let shown = [MODE, MODEL].into_iter().filter_map(|it| self.find(it));
        let mut parts = Vec::from_iter(shown.map(|it| {
            let name = it.choice().name;
            // The line is short.
            format!("{:.20}", name.split(" (").next().unwrap_or_default())
        }));
        parts.extend(self.usage.map(|it| format!("{it}% used")));
        parts
    }

    fn add_if_missing(&mut self, category: &str, current: &str, values: &[SelectItem]) {
        if self.find(category).is_none() {
            self.all
                .push(Setting::of_category(category, current, values));
        }
    }
}

impl Setting {
    /// Returns a setting in one of the older forms.
    pub fn of_category(category: &str, current: &str, values: &[SelectItem]) -> Self {
        Self {
            id: None,
            name: category.into(),
            category: category.into(),
            current: current.into(),
            values: values.iter().map(Choice::new).collect(),
        }
    }

    fn of_option(option: &ConfigOption) -> Self {
        let values = option.options.iter().flat_map(SelectItem::ungrouped);
        Self {
            id: Some(option.id.clone()),
            name: one_line(&option.name),
            category: option.category.as_ref().unwrap_or(&option.id).clone(),
            current: option.current_value.clone(),
            values: values.map(Choice::new).collect(),
        }
    }

    pub fn choice(&self) -> Choice {
        let known = self.values.iter().find(|choice| choice.id == self.current);
        known.cloned().unwrap_or_else(|| Choice {
            id: self.current.clone(),
            name: one_line(&self.current),
            description: String::new(),
        })
    }

    /// Returns a sentence about its value.
    pub fn describe(&self) -> String {
        let Choice {
            name, description, ..
        } = self.choice();
        let line = format!("The {} is {name}. {description}", self.name.to_lowercase());
        line.trim_end().into()
    }

    /// Returns the request that changes it.
    pub fn request<'a>(&'a self, session_id: &'a str, value: &'a str) -> ChangeSetting<'a> {
        match &self.id {
            Some(config_id) => ChangeSetting::ConfigOption {
                session_id,
                config_id,
                value,
            },
            None if self.category == MODE => ChangeSetting::Mode {
                session_id,
                mode_id: value,
            },
            None => ChangeSetting::Model {
                session_id,
                model_id: value,
            },
        }
    }
}

impl Choice {
    fn new(item: &SelectItem) -> Self {
        Self {
            id: item.id().into(),
            name: one_line(item.name.as_deref().unwrap_or(item.id())),
            description: one_line(&item.description),
        }
    }
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::json;

    use super::*;
    use crate::protocol::rpc::Request as _;

    #[test]
    fn options_replace_the_older_forms_and_updates_change_them() {
        let modes = json!({"currentModeId": "a", "availableModes": [{"id": "a", "name": "Ask"}]});
        let group = json!([{"group": "g", "options": [{"value": "m", "name": "Big (new)"}]}]);
        let model = json!({"id": "x", "category": "model", "type": "select", "currentValue": "m",
            "options": group});
        let mut settings = Settings::default();
        settings.receive(&read(
            &json!({"modes": modes, "models": {}, "configOptions": [model]}),
        ));
        assert_eq!(settings.summary(), ["Ask", "Big"]);
        let method = |category| settings.find(category).unwrap().request("s", "v").method();
        assert_eq!(
            [MODE, MODEL].map(method),
            ["session/set_mode", "session/set_config_option"]
        );
        settings.receive(&read(&json!({"currentModeId": "unlisted"})));
        settings.receive(&read(&json!({"used": 50, "size": 200})));
        assert_eq!(settings.summary(), ["unlisted", "Big", "25% used"]);
    }
}
