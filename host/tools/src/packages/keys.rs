//! The default key bindings in a manifest's `[keys]` table.

use std::collections::BTreeMap;

use apex_config::keys::{KeyName, SHORTCUTS, SPECIAL};
use serde::Deserialize;

const KEY_COUNT_MAX: usize = 64;
const BINDING_LEN_MAX: usize = 200;

#[derive(Deserialize)]
struct File {
    keys: BTreeMap<String, toml::Spanned<String>>,
}

pub(crate) fn check(keys: &BTreeMap<String, String>) -> Result<(), String> {
    if keys.len() > KEY_COUNT_MAX {
        return Err(format!("[keys] has more than {KEY_COUNT_MAX} bindings"));
    }
    for (key, command) in keys {
        if !is_shortcut(key) {
            return Err(format!(
                "[keys] cannot bind {key:?}; use a Ctrl, Alt or F key such as Ctrl-P or Shift-F12"
            ));
        }
        if command.trim().is_empty()
            || key.len() + command.len() > BINDING_LEN_MAX
            || command.contains(char::is_control)
        {
            return Err(format!(
                "[keys] {key} needs a one-line command, in at most {BINDING_LEN_MAX} bytes"
            ));
        }
    }
    Ok(())
}

/// Returns the byte offset of the binding that [`check`] rejects with this message.
pub(super) fn locate(manifest: &str, message: &str) -> Option<usize> {
    let File { keys } = toml::from_str(manifest).ok()?;
    keys.into_iter().find_map(|(key, command)| {
        let offset = command.span().start;
        let error = check(&BTreeMap::from([(key, command.into_inner())])).err()?;
        (error == message).then_some(offset)
    })
}

/// Returns a warning for each binding that has no effect in a tool with these commands.
pub(crate) fn warnings(keys: &BTreeMap<String, String>, commands: &[String]) -> Vec<String> {
    let taken: Vec<_> = SHORTCUTS.split(' ').filter_map(KeyName::parse).collect();
    let warning = |(key, command): (&String, &String)| {
        let name = command.split_whitespace().next().unwrap_or_default();
        if !commands.iter().any(|it| it == name) {
            return Some(format!("[keys] {key}: the tool has no command {name}"));
        }
        let why = "apex's own binding takes precedence; choose another key";
        let is_taken = KeyName::parse(key).is_some_and(|key| taken.contains(&key));
        is_taken.then(|| format!("[keys] {key}: {why}"))
    };
    keys.iter().filter_map(warning).collect()
}

fn is_shortcut(mut name: &str) -> bool {
    let mut has_modifier = false;
    while let Some((modifier @ ("Ctrl" | "Alt" | "Shift"), rest)) = name.split_once('-') {
        has_modifier |= modifier != "Shift";
        name = rest;
    }
    let is_key = name.parse::<char>().is_ok_and(|c| c.is_ascii_graphic())
        || SPECIAL.split(' ').any(|known| known == name);
    has_modifier && is_key
        || matches!(
            name.strip_prefix('F').map(str::parse::<u8>),
            Some(Ok(1..=24))
        )
}

#[cfg(test)]
mod tests {
    use crate::packages::manifest::Manifest;

    #[test]
    fn a_manifest_binds_only_shortcuts_to_single_lines() {
        let manifest = |keys| format!("id = 'a.b'\nversion = '1'\nsummary = ''\n[keys]\n{keys}");
        let valid = manifest("Alt-- = 'Less'\nShift-F12 = 'Refs all'");
        let valid = Manifest::parse(&valid).unwrap().keys;
        assert_eq!(Vec::from_iter(valid.keys()), ["Alt--", "Shift-F12"]);
        for keys in [
            "a = 'X'",
            "Shift-Enter = 'X'",
            "Ctrl-Foo = 'X'",
            "F1 = ''",
            "F1 = \"X\\nY\"",
        ] {
            let error = Manifest::parse(&manifest(keys)).unwrap_err().to_string();
            assert!(error.starts_with("[keys]"), "{keys}: {error}");
        }
    }
}
