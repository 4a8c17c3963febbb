//! The table of debug adapters. `docs/tools/reference/program-tables.md` describes the keys.

use apex_sdk::{Error, Level, Result, config, desk, log};
use serde::Deserialize;
use serde_json::{Map, Value};

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Adapter {
    #[serde(skip)]
    pub name: String,
    /// Whether a package of the built-in catalogue installs its program.
    #[serde(skip)]
    has_package: bool,
    pub types: Vec<String>,
    pub files: Vec<String>,
    pub command: Vec<String>,
    /// Other names for the command's program.
    pub programs: Vec<String>,
    /// Arguments with which the program prints its version, or fails if it has no adapter.
    pub check: Vec<String>,
    /// Whether the debugged program inherits the adapter's input and output.
    pub terminal: bool,
    pub install: String,
    pub prepare: Option<Prepare>,
    /// The keys that it receives unchanged. Without this, it receives all.
    pub options: Option<String>,
    /// The keys that only an extension of VS Code understands.
    pub refused: String,
    pub defaults: Map<String, Value>,
    pub overrides: Map<String, Value>,
}

/// The step that builds the program and translates a configuration, as VS Code's extensions do.
#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Prepare {
    Python,
    Go,
    Native,
}

/// The user's come first.
pub struct Adapters(Vec<Adapter>);

impl Adapter {
    pub fn missing(&self) -> Error {
        Error::failed(format!("{} is not installed; {}", self.name, self.remedy()))
    }

    /// Says how to get its program.
    pub fn remedy(&self) -> String {
        let offer = if self.has_package {
            "use `Tools -offer`, or "
        } else {
            ""
        };
        match self.install.as_str() {
            "" => format!("{offer}add {} to PATH", self.command[0]),
            install => format!("{offer}run `{install}`"),
        }
    }
}

impl Adapters {
    pub fn load() -> Result<Self> {
        let file = config::read()?;
        let packaged = desk::setting("package.adapters").unwrap_or_default();
        let mut texts = Vec::new();
        for table in packaged.split_terminator('\0') {
            match Self::of_files(&[table]) {
                Ok(_) => texts.push(table),
                Err(why) => log(
                    Level::Warning,
                    &format!("skipped a package's adapter: {why}"),
                ),
            }
        }
        texts.push(&file.text);

        let adapters = Self::of_files(&texts);
        let mut adapters =
            adapters.map_err(|why| Error::failed(format!("{}: {why}", file.path)))?;
        for adapter in &mut adapters.0 {
            let key = format!("package.with.{}", adapter.command[0]);
            adapter.has_package = desk::setting(&key).is_some();
        }
        Ok(adapters)
    }

    #[cfg(test)]
    pub fn with(text: &str) -> Result<Self, String> {
        Self::of_files(&[text])
    }

    /// Later files override earlier ones.
    fn of_files(texts: &[&str]) -> Result<Self, String> {
        let built_in = include_str!("adapters.toml");
        let mut adapters = Vec::new();
        let built_in = runners::BuiltIn {
            extended: built_in,
            replaceable: "",
        };
        for (name, mut adapter) in runners::definitions::<Adapter>("adapter", &built_in, texts)? {
            if adapter.command.is_empty() {
                return Err(format!(
                    "adapter.{name}: `command` is missing; add the program and its arguments"
                ));
            }
            if adapter.types.is_empty() {
                adapter.types.push(name.clone());
            }
            adapters.push(Adapter { name, ..adapter });
        }
        Ok(Self(adapters))
    }

    pub fn iter(&self) -> impl Iterator<Item = &Adapter> {
        self.0.iter()
    }

    pub fn built_in(&self, name: &str) -> &Adapter {
        let adapter = self.0.iter().find(|it| it.name == name);
        adapter.expect("the user's file cannot remove an adapter")
    }

    pub fn for_type(&self, kind: &str) -> Result<&Adapter, String> {
        let found = self
            .0
            .iter()
            .find(|it| it.types.iter().any(|it| it == kind));
        found.ok_or_else(|| {
            let types = self.0.iter().flat_map(|it| &it.types).map(String::as_str);
            format!(
                "the type {kind:?} is not supported; add an adapter (`Help debugging`), \
                 run `Debug file`, or use one of {}",
                Vec::from_iter(types).join(", ")
            )
        })
    }

    pub fn for_file(&self, path: &str) -> Option<&Adapter> {
        let has_name = |glob: &String| runners::is_named(path, glob);
        self.0.iter().find(|it| it.files.iter().any(has_name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_adapter_says_how_to_install_it() {
        for adapter in Adapters::with("").unwrap().0 {
            assert!(adapter.missing().message.contains("; run `"));
        }
    }

    #[test]
    fn the_user_adds_adapters_and_changes_the_built_in_ones() {
        let adapters = Adapters::with(include_str!("../../fixtures/config-1.toml")).unwrap();
        assert_eq!(adapters.for_file("/a.toy").unwrap().types, ["toy"]);
        let node = adapters.for_type("node").unwrap();
        assert_eq!(node.command[0], "~/js-debug/src/dapDebugServer.js");
        assert_eq!(node.overrides["type"], "pwa-node");
        for (text, expected) in [
            ("adapter.a.files = []", "adapter.a: `command`"),
            ("adapter.dlv.comand = []", "adapter.dlv: unknown field"),
            ("\n[adapters.a]", "line 2: unknown field"),
        ] {
            assert!(Adapters::with(text).err().unwrap().starts_with(expected));
        }
    }
}
