//! The roots that share one server, as its workspace folders.

use serde_json::{Value, json};

use crate::protocol::uri;

/// Beyond this, a new folder replaces one that has no open files.
const WARM_COUNT_MAX: usize = 8;

/// The first is the directory of the process, and is never removed.
pub struct Folders(Vec<String>);

impl Folders {
    pub fn new(root: String) -> Self {
        Self(vec![root])
    }

    pub fn all(&self) -> &[String] {
        &self.0
    }

    /// Returns the protocol's list of them.
    pub fn describe(&self) -> Value {
        self.0.iter().map(|root| describe(root)).collect()
    }

    /// Adds a root, and returns the protocol's event. `open` has the paths of the open files.
    pub fn add(&mut self, root: &str, open: &[&str]) -> Value {
        let is_idle = |it: &String| open.iter().all(|path| uri::relative(path, it).is_none());
        let idle = self.0.iter().skip(1).position(is_idle);
        let idle = idle.filter(|_| self.0.len() >= WARM_COUNT_MAX);
        let removed = idle.map(|index| describe(&self.0.remove(index + 1)));
        self.0.push(root.into());
        json!({"added": [describe(root)], "removed": Vec::from_iter(removed)})
    }
}

pub fn describe(root: &str) -> Value {
    json!({"uri": uri::from_path(root), "name": root.rsplit('/').next()})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_idle_folder_makes_room() {
        let mut folders = Folders::new("/0".into());
        for index in 1..WARM_COUNT_MAX {
            assert_eq!(folders.add(&format!("/{index}"), &[])["removed"], json!([]));
        }
        let event = folders.add("/new", &["/1/a"]);
        assert_eq!(event["removed"], json!([{"uri": "file:///2", "name": "2"}]));
        assert_eq!(folders.all()[..3], ["/0", "/1", "/3"]);
    }
}
