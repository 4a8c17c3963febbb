//! The keys of the results panel, which are those of the test menu.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::{Error, Result};

/// A key and its argument of `Test`.
const KEYS: [(&str, &str); 12] = [
    ("t", "cursor"),
    ("f", "file"),
    ("p", "package"),
    ("Shift-P", "project"),
    ("x", "failed"),
    ("a", "last"),
    ("s", "stop"),
    ("n", "next"),
    ("r", "results"),
    ("o", "output"),
    ("q", "hide"),
    ("c", "clear"),
];

pub fn bind_panel(name: &str) -> Result {
    // apex closes every panel with that key.
    let own = KEYS.iter().filter(|(_, argument)| *argument != "hide");
    let keys = own.map(|(key, argument)| Binding::to_command(key, &format!("Test {argument}")));
    keymaps::bind(&Scope::Output(name.into()), &Vec::from_iter(keys))
}

pub fn usage() -> Error {
    Error::failed(format!(
        "use Test with one of {}",
        KEYS.map(|it| it.1).join(", ")
    ))
}
