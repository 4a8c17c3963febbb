//! The table of debug adapters.

use std::collections::BTreeMap;

use apex_sdk::Error;
use serde::Deserialize;

#[derive(Deserialize)]
pub struct Adapter {
    #[serde(default)]
    pub programs: Vec<String>,
    /// Arguments with which the program prints its version, or fails if it has no adapter.
    #[serde(default)]
    pub check: Vec<String>,
    pub install: String,
    pub options: String,
}

impl Adapter {
    pub fn named(name: &str) -> Self {
        let tables: BTreeMap<String, BTreeMap<String, Self>> =
            toml::from_str(include_str!("adapters.toml")).expect("the table is tested");
        let adapter = tables.into_values().find_map(|mut it| it.remove(name));
        adapter.expect("the table has every adapter")
    }

    pub fn missing(name: &str) -> Error {
        let install = Self::named(name).install;
        Error::failed(format!("{name} is not installed; run `{install}`"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_adapter_says_how_to_install_it() {
        for name in ["debugpy", "dlv", "lldb-dap", "gdb"] {
            assert!(Adapter::missing(name).message.contains(" install "));
        }
    }
}
