//! A project's watches and its choice of exceptions, which are stored as JSON.

use std::collections::BTreeMap;

use apex_sdk::{Result, storage};
use serde::{Deserialize, Serialize};

use crate::protocol::responses::ExceptionFilter;

const KEY: &str = "preferences";

#[derive(Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Preferences {
    pub watches: Vec<String>,
    /// The filters that the user has switched away from the adapter's default.
    exceptions: BTreeMap<String, bool>,
}

impl Preferences {
    pub fn load(root: &str) -> Result<Self> {
        let bytes = storage::load(Some(root), KEY)?.unwrap_or_default();
        Ok(serde_json::from_slice(&bytes).unwrap_or_default())
    }

    pub fn store(&self, root: &str) -> Result {
        let bytes = serde_json::to_vec(self).ok();
        let bytes = bytes.filter(|_| *self != Self::default());
        storage::store(Some(root), KEY, bytes.as_deref())
    }

    pub fn stops_on(&self, filter: &ExceptionFilter) -> bool {
        let chosen = self.exceptions.get(&filter.id);
        chosen.copied().unwrap_or(filter.default)
    }

    pub fn toggle(&mut self, filter: &ExceptionFilter) {
        let name = &filter.id;
        let is_on = !self.stops_on(filter);
        self.exceptions.remove(name);
        if self.stops_on(filter) != is_on {
            self.exceptions.insert(name.into(), is_on);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_stored_format_is_read() {
        let stored = include_str!("../fixtures/preferences-1.json");
        let read: Preferences = serde_json::from_str(stored).unwrap();
        assert_eq!(read.watches, ["total * 2"]);

        let filter = runners::lenient::read(&serde_json::json!({"filter": "raised"}));
        assert!(read.stops_on(&filter));
    }
}
