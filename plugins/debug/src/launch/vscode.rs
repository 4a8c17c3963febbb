//! The structure of `launch.json`.

use apex_sdk::Result;
use runners::fields::{OneOrMany, Text};
use runners::inputs::Inputs;
use runners::lenient::{self, Preserved};
use runners::lenient_types;
pub use runners::vscode::{for_platform, read};

lenient_types! {
    pub struct LaunchFile {
        configurations: OneOrMany<Preserved<Summary>>,
        compounds: OneOrMany<Preserved<Summary>>,
        pub inputs: Inputs,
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
}

impl LaunchFile {
    pub fn load(folder: &str) -> Result<Self> {
        Ok(lenient::read(&read(folder, "launch.json")?))
    }

    /// Returns the configurations, and then the compounds.
    pub fn entries(&self) -> impl Iterator<Item = &Preserved<Summary>> {
        self.configurations.iter().chain(self.compounds.iter())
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
