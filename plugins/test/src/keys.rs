//! The keys of the results panel, which are those of the test menu.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::{Error, Result};

/// The argument of `Test` that has no key, because apex closes every panel with `q`.
const HIDE: &str = "hide";
/// A key and its argument of `Test`.
const KEYS: [(&str, &str); 11] = [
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
    ("c", "clear"),
];

pub fn bind_panel(name: &str) -> Result {
    let keys = KEYS.map(|(key, argument)| Binding::to_command(key, &format!("Test {argument}")));
    keymaps::bind(&Scope::Output(name.into()), &keys)
}

pub fn usage() -> Error {
    let arguments = KEYS.map(|(_, argument)| argument).join(", ");
    Error::failed(format!("use Test with one of {arguments}, {HIDE}"))
}
