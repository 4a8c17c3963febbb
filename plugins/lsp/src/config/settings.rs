//! Puts a server's settings into the forms in which servers read them.
//!
//! One server reads `check.command`, another `pylsp.plugins`, and its manual may show either. The
//! user can therefore write the settings with or without their section, and the server gets both.

use serde_json::Value;

/// The sections under which a server may look for its settings. Any may be empty.
pub struct Sections<'a> {
    pub of_program: [&'a str; 3],
    /// The name of its table.
    pub name: &'a str,
}

impl Sections<'_> {
    /// Returns the settings and the initialization options. `base` is a built-in server's table,
    /// and `layers` are the tables that override it.
    pub fn combine(&self, base: Option<&Value>, layers: &[Value]) -> (Value, Value) {
        const OPTIONS: &str = "initialization-options";
        let base = base.unwrap_or(&Value::Null);
        let (mut settings, mut options) = (base["settings"].clone(), base[OPTIONS].clone());
        let has_options = layers.iter().any(|layer| layer.get(OPTIONS).is_some());
        for layer in layers {
            if let Some(own) = layer.get(OPTIONS) {
                merge(&mut options, own.clone());
            }
            if let Some(written) = layer.get("settings").filter(|it| !is_empty(it)) {
                merge(&mut settings, self.with_sections(written));
                if !has_options {
                    merge(&mut options, self.without_section(written));
                }
            }
        }
        (settings, options)
    }

    fn with_sections(&self, written: &Value) -> Value {
        let Some(mut all) = written.as_object().cloned() else {
            return written.clone();
        };
        let sections = self.of_program.into_iter().chain([self.name]);
        let sections = Vec::from_iter(sections.filter(|section| !section.is_empty()));
        let inner = sections.iter().find_map(|it| written.get(it));
        let inner = inner.filter(|_| all.len() == 1).unwrap_or(written);
        for section in sections {
            all.entry(section).or_insert_with(|| inner.clone());
        }
        all.into()
    }

    fn without_section(&self, written: &Value) -> Value {
        let only = written.as_object().filter(|all| all.len() == 1);
        match only.and_then(|all| all.iter().next()) {
            Some((key, inner)) if self.of_program.contains(&key.as_str()) => inner.clone(),
            // The name may be the section, or may match a key by chance.
            Some((key, inner)) if key == self.name && inner.is_object() => {
                let mut both = inner.clone();
                merge(&mut both, written.clone());
                both
            }
            _ => written.clone(),
        }
    }
}

/// Returns whether there are no settings.
pub fn is_empty(settings: &Value) -> bool {
    settings.is_null() || settings.as_object().is_some_and(|all| all.is_empty())
}

pub fn merge(base: &mut Value, overrides: Value) {
    match (base, overrides) {
        (Value::Object(base), Value::Object(overrides)) => {
            for (key, value) in overrides {
                merge(base.entry(key).or_insert(Value::Null), value);
            }
        }
        (base, value) => *base = value,
    }
}
