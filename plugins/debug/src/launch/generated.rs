//! The configurations that this tool writes itself, in the form of `launch.json`.

use runners::environment::Environment;
use runners::lenient;
use serde::Serialize;
use serde_json::{Map, Value, json};

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Generated {
    pub name: Option<String>,
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub request: Option<&'static str>,
    pub program: Option<String>,
    pub args: Option<Vec<String>>,
    pub cwd: Option<String>,
    pub env: Option<Environment>,
    pub process_id: Option<u32>,

    // Python.
    pub python: Option<Vec<String>>,
    pub module: Option<String>,
    pub code: Option<String>,

    // Go.
    pub mode: Option<&'static str>,

    // Node.
    pub runtime_executable: Option<String>,

    // Rust.
    pub cargo: Option<CargoBuild>,
    pub source_languages: Option<&'static [&'static str]>,
}

#[derive(Serialize)]
pub struct CargoBuild {
    pub args: Vec<String>,
    pub cwd: String,
    pub env: Environment,
}

impl Generated {
    pub fn of_type(kind: &str) -> Self {
        Self {
            kind: Some(kind.into()),
            ..Self::default()
        }
    }

    pub fn launch(self, name: &str) -> Map<String, Value> {
        self.into_keys(name, "launch")
    }

    pub fn attach(mut self, name: &str, pid: u32) -> Map<String, Value> {
        self.process_id = Some(pid);
        self.into_keys(name, "attach")
    }

    /// Leaves out the keys that are not set, so that defaults apply to them.
    fn into_keys(mut self, name: &str, request: &'static str) -> Map<String, Value> {
        self.name = Some(name.into());
        self.request = Some(request);

        let mut keys: Map<String, Value> = lenient::read_owned(json!(self));
        keys.retain(|_, value| !value.is_null());
        keys
    }
}
