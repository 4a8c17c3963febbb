//! Reads tables such as `[builder.NAME]`, which settings and packages write in the same way.

use apex_replica::settings::conventions::{Field, SEPARATOR, Topic};
use toml::Value;

use crate::spelling::nearest;

/// Returns the field with a key.
///
/// # Errors
/// Names the nearest key that the topic has.
pub fn field(topic: Topic, key: &str) -> Result<Field, String> {
    topic.field(key).ok_or_else(|| {
        let nearest = nearest(key, topic.fields().iter().map(|field| field.key()));
        format!("unknown key {key}; did you mean {nearest}?")
    })
}

/// Returns a string, a boolean or a list of strings as the text of a setting.
#[must_use]
pub fn text_of(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Boolean(truth) => Some(truth.to_string()),
        Value::Array(items) => {
            let items: Option<Vec<&str>> = items.iter().map(Value::as_str).collect();
            Some(items?.join(SEPARATOR))
        }
        Value::Integer(_) | Value::Float(_) | Value::Datetime(_) | Value::Table(_) => None,
    }
}
