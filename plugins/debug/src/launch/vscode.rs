//! The structure of `launch.json`, and the sections for platforms that `tasks.json` has too.

use apex_sdk::Result;
use runners::lenient::{self, Preserved};
use runners::lenient_types;
pub use runners::vscode::read;
use serde_json::{Map, Value};

use super::fields::{OneOrMany, Text, Word};

lenient_types! {
    pub struct LaunchFile {
        configurations: OneOrMany<Preserved<Summary>>,
        compounds: OneOrMany<Preserved<Summary>>,
        inputs: OneOrMany<Preserved<Input>>,
    }

    /// The keys of a configuration that matter before it is launched.
    pub struct Summary {
        /// Messages quote it as it is written.
        pub name: Preserved<Text>,
        #[serde(rename = "type")]
        pub kind: Text,
        request: String,
        purpose: OneOrMany<String>,
        program: Option<Text>,
        module: Option<Text>,
        pub process_id: Option<i64>,
        pub cwd: Option<String>,
    }

    pub struct Input {
        pub id: Text,
        #[serde(rename = "type")]
        pub kind: InputKind,
        pub description: Text,
        pub default: Text,
        pub options: OneOrMany<Word>,
        pub password: bool,
    }

    pub enum InputKind {
        #[default]
        #[serde(rename = "promptString")]
        PromptString,
        #[serde(rename = "pickString")]
        PickString,
        Command,
    }
}

impl LaunchFile {
    pub fn load(folder: &str) -> Result<Self> {
        Ok(lenient::read(&read(folder, "launch.json")?))
    }

    /// Returns the configurations, and then the compounds.
    pub fn entries(&self) -> impl Iterator<Item = &Preserved<Summary>> {
        self.configurations.iter().chain(self.compounds.iter())
    }

    /// Finds an input that the user can be asked for.
    pub fn input(&self, id: &str) -> Option<&Preserved<Input>> {
        let matches =
            |input: &Input| input.id.given() == Some(id) && input.kind != InputKind::Command;
        self.inputs.iter().find(|input| matches(&input.known))
    }
}

impl Summary {
    pub fn name(&self) -> &str {
        self.name.known.as_str()
    }

    pub fn has_program(&self) -> bool {
        self.program.is_some() || self.module.is_some()
    }

    /// Returns whether it has the settings for debugging tests.
    pub fn is_for_tests(&self) -> bool {
        self.request == "test" || self.purpose.iter().any(|purpose| purpose == "debug-test")
    }
}

/// Applies the section for a platform, "linux" or "osx", and removes the others.
pub fn for_platform(value: &Value, platform: &str) -> Value {
    let mut keys: Map<String, Value> = lenient::read(value);
    keys.append(&mut lenient::read(&value[platform]));
    keys.retain(|key, _| !["linux", "osx", "windows"].contains(&key.as_str()));
    keys.into()
}
