//! The field types of `launch.json` and `tasks.json`, where a value can have several forms.

use serde::Deserialize;
use serde_json::Value;

use crate::lenient::{Lenient, read};
use crate::lenient_types;
use crate::vscode::{list, text};

/// A string, or any other value as it is written. Null is empty, but not missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Value")]
pub struct Text(Option<String>);

/// An array, or a single item without brackets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Value", bound = "T: Lenient")]
pub struct OneOrMany<T>(pub Vec<T>);

/// A word of a task or an option of an input: a text, or an object with a `value`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Value")]
pub struct Word {
    pub value: String,
    pub label: String,
}

lenient_types! {
    struct WordObject {
        value: Text,
        label: Text,
    }

    struct CommandObject {
        text: Text,
    }
}

impl Text {
    /// Returns none if the key is missing.
    pub fn given(&self) -> Option<&str> {
        self.0.as_deref()
    }

    pub fn as_str(&self) -> &str {
        self.given().unwrap_or_default()
    }

    /// Falls back on a value that is written in place of an object with this key.
    pub fn or_shorthand(self, json: &Value) -> String {
        self.0.unwrap_or_else(|| text(json))
    }
}

impl Lenient for Text {}

impl From<Value> for Text {
    fn from(json: Value) -> Self {
        Self(Some(text(&json)))
    }
}

impl<T> OneOrMany<T> {
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.iter()
    }
}

impl<T: Lenient> Lenient for OneOrMany<T> {}

impl<T: Lenient> From<Value> for OneOrMany<T> {
    fn from(json: Value) -> Self {
        Self(list(&json).iter().map(read).collect())
    }
}

impl Lenient for Word {}

impl From<Value> for Word {
    fn from(json: Value) -> Self {
        let object: WordObject = read(&json);
        let value = object.value.or_shorthand(&json);
        let label = object.label.given().unwrap_or(&value).into();
        Self { value, label }
    }
}

/// Reads a command for gdb or lldb: a text, or an object with a `text`.
pub fn debugger_command(json: &Value) -> String {
    read::<CommandObject>(json).text.or_shorthand(json)
}
