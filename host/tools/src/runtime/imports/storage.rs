//! The `storage` interface.

use std::path::{Path, PathBuf};

use apex_replica::limits::NAME_LEN_MAX;

use crate::runtime::bindings::wit::storage::Host;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::has_parent_step;
use crate::runtime::guest::Guest;

const KEY_LEN_MAX: usize = 1024;
const VALUE_LEN_MAX: usize = 1 << 20;

impl Host for Guest {
    fn load(&mut self, project: Option<String>, key: String) -> Result<Option<Vec<u8>>> {
        self.storage.load(&name(project, key)?)
    }

    fn store(&mut self, project: Option<String>, key: String, value: Option<Vec<u8>>) -> Result {
        let len = value.as_ref().map_or(0, Vec::len);
        check_limit(len, VALUE_LEN_MAX, "bytes in a value")?;
        self.storage.store(name(project, key)?, value)
    }

    fn keys(&mut self, project: Option<String>, prefix: String) -> Result<Vec<String>> {
        self.storage.keys(&name(project, prefix)?)
    }
}

/// Links in the root are not resolved, because that would tell the tool where they lead.
fn name(project: Option<String>, key: String) -> Result<(String, String)> {
    check_limit(key.len(), KEY_LEN_MAX, "bytes in a key")?;
    let Some(root) = project else {
        return Ok((String::new(), key));
    };
    check_limit(root.len(), NAME_LEN_MAX, "bytes in a path")?;
    if !root.starts_with('/') || has_parent_step(&root) {
        return Err(Code::OutOfRange.error("the project must be an absolute path without `..`"));
    }
    let root: PathBuf = Path::new(&root).components().collect();
    Ok((root.to_string_lossy().into_owned(), key))
}
