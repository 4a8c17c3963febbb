//! The mode, the model and the other options of a session, in any of the protocol's three forms.

use serde_json::{Value, json};

use crate::json::{items, one_line, text};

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
    /// Takes any response or update that can have some.
    pub fn receive(&mut self, body: &Value) {
        if let Some(options) = body["configOptions"].as_array() {
            self.all.retain(|it| it.id.is_none());
            let selects = options.iter().filter(|it| it["type"] == "select");
            self.all.splice(..0, selects.map(Setting::of_option));
        }
        for (category, group, current, list) in [
            (MODE, "modes", "currentModeId", "availableModes"),
            (MODEL, "models", "currentModelId", "availableModels"),
        ] {
            let group = &body[group];
            if !group.is_null() && self.find(category).is_none() {
                self.all.push(Setting {
                    id: None,
                    name: category.into(),
                    category: category.into(),
                    current: text(&group[current]).into(),
                    values: items(&group[list]).iter().map(Choice::new).collect(),
                });
            }
        }
        if let Some(id) = body["currentModeId"].as_str() {
            self.set(MODE, id);
        }
        if let (Some(used), Some(size @ 1..)) = (body["used"].as_u64(), body["size"].as_u64()) {
            self.usage = Some(used.saturating_mul(100) / size);
        }
    }

    pub fn find(&self, category: &str) -> Option<&Setting> {
        self.all.iter().find(|it| it.category == category)
    }

    pub fn set(&mut self, category: &str, id: &str) {
        if self.find(category).is_none() {
            self.all.push(Setting {
                id: None,
                name: category.into(),
                category: category.into(),
                current: String::new(),
                values: Vec::new(),
            });
        }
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
}

impl Setting {
    fn of_option(option: &Value) -> Self {
        let grouped = items(&option["options"]).iter();
        let values = grouped.flat_map(|it| match it["options"].as_array() {
            Some(group) => group.as_slice(),
            None => std::slice::from_ref(it),
        });
        let id = text(&option["id"]);
        Self {
            id: Some(id.into()),
            name: one_line(text(&option["name"])),
            category: option["category"].as_str().unwrap_or(id).into(),
            current: text(&option["currentValue"]).into(),
            values: values.map(Choice::new).collect(),
        }
    }

    pub fn choice(&self) -> Choice {
        let known = self.values.iter().find(|it| it.id == self.current);
        known
            .cloned()
            .unwrap_or_else(|| Choice::new(&json!({"id": self.current})))
    }

    /// Returns a sentence about its value.
    pub fn describe(&self) -> String {
        let Choice {
            name, description, ..
        } = self.choice();
        let line = format!("The {} is {name}. {description}", self.name.to_lowercase());
        line.trim_end().into()
    }

    /// Returns the method and the parameters that change it.
    pub fn request(&self, session: &str, value: &str) -> (&'static str, Value) {
        let (method, mut params) = match &self.id {
            Some(id) => (
                "session/set_config_option",
                json!({"configId": id, "value": value}),
            ),
            None if self.category == MODE => ("session/set_mode", json!({"modeId": value})),
            None => ("session/set_model", json!({"modelId": value})),
        };
        params["sessionId"] = session.into();
        (method, params)
    }
}

impl Choice {
    fn new(value: &Value) -> Self {
        let ids = ["value", "id", "modelId"].map(|it| text(&value[it]));
        let id = ids
            .into_iter()
            .find(|it| !it.is_empty())
            .unwrap_or_default();
        Self {
            id: id.into(),
            name: one_line(value["name"].as_str().unwrap_or(id)),
            description: one_line(text(&value["description"])),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_replace_the_older_forms_and_updates_change_them() {
        let modes = json!({"currentModeId": "a", "availableModes": [{"id": "a", "name": "Ask"}]});
        let group = json!([{"group": "g", "options": [{"value": "m", "name": "Big (new)"}]}]);
        let model = json!({"id": "x", "category": "model", "type": "select", "currentValue": "m",
            "options": group});
        let mut settings = Settings::default();
        settings.receive(&json!({"modes": modes, "models": {}, "configOptions": [model]}));
        assert_eq!(settings.summary(), ["Ask", "Big"]);
        let method = |category| settings.find(category).unwrap().request("s", "v").0;
        assert_eq!(
            [MODE, MODEL].map(method),
            ["session/set_mode", "session/set_config_option"]
        );
        settings.receive(&json!({"currentModeId": "unlisted"}));
        settings.receive(&json!({"used": 50, "size": 200}));
        assert_eq!(settings.summary(), ["unlisted", "Big", "25% used"]);
    }
}
