//! The menu of `Test`. Its keys also work in the results panel.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::overlays::{self, Popup};
use apex_sdk::{Call, Error, Result};

const MODE: &str = "test";

/// A key, its argument of `Test` and its description, in three columns.
const KEYS: [(&str, &str, &str); 11] = [
    ("t", "cursor", "this test"),
    ("f", "file", "file"),
    ("p", "package", "package"),
    ("x", "failed", "failed tests"),
    ("a", "last", "last run again"),
    ("s", "stop", "stop"),
    ("n", "next", "next failure"),
    ("r", "results", "results"),
    ("o", "output", "output"),
    ("q", "hide", "hide results"),
    ("c", "clear", "clear results"),
];

pub fn open_menu(call: &Call) -> Result {
    if !call.is_interactive() {
        return Err(usage());
    }
    let cells = KEYS.map(|(key, _, description)| format!("{key}  {description:16}"));
    let rows = cells
        .chunks(3)
        .map(|row| row.concat().trim_end().to_owned());
    let popup = Popup {
        window: call.window,
        version: call.body()?.version,
        at: call.body_selection,
        text: Vec::from_iter(rows).join("\n"),
        emphasis: (0..0).into(),
        sticky: false,
    };
    let leaving = bindings().map(|it| Binding {
        mode: Some(String::new()),
        ..it
    });
    keymaps::bind(&Scope::Mode(MODE.into()), &leaving)?;
    keymaps::enter_mode(call.call, MODE)?;
    overlays::show_popup(&popup).map(drop)
}

pub fn bind_panel(name: &str) -> Result {
    keymaps::bind(&Scope::Output(name.into()), &bindings())
}

pub fn usage() -> Error {
    Error::failed(format!(
        "use Test with one of {}",
        KEYS.map(|it| it.1).join(", ")
    ))
}

fn bindings() -> [Binding; KEYS.len()] {
    KEYS.map(|(key, argument, _)| Binding::to_command(key, &format!("Test {argument}")))
}
