//! The keymaps of one instance: their rules and limits, and the records that publish them.

use std::collections::BTreeMap;

use apex_config::keys::{KeyName, RESERVED, TOOL_ACTIONS};
use apex_config::spelling::nearest;
use apex_replica::ids::AttachmentId;
use apex_replica::model::keymap::{Binding, Keymap, Scope, VimMode};
use apex_replica::model::records::{Setting, TOOL_KEYMAP};

use super::bindings::{Code, Result, check_limit};
use crate::log::visible;
use crate::permissions::capability::Cap;
use crate::permissions::live::Permissions;

const KEYMAP_COUNT_MAX: usize = 128;
const BINDING_COUNT_MAX: usize = 256;
const TOTAL_COUNT_MAX: usize = 4096;
/// The most bytes in each of a binding's strings.
const FIELD_LEN_MAX: usize = 200;
const SEQUENCE_COUNT_MAX: usize = 4;
const MODE_LEN_MAX: usize = 32;

#[derive(Debug, Default)]
pub(super) struct Keymaps {
    /// Each with the number in the key of its record.
    published: BTreeMap<Scope, (usize, Keymap)>,
    /// The tool's commands, once it has listed them.
    commands: Option<Vec<String>>,
}

impl Keymaps {
    pub(super) fn scopes(&self) -> impl Iterator<Item = &Scope> {
        self.published.keys()
    }

    pub(super) fn binds_nothing(&self) -> bool {
        self.published
            .values()
            .all(|(_, it)| it.bindings.is_empty())
    }

    /// Learns the tool's commands. Returns a complaint about each that is bound but not among them.
    pub(super) fn set_commands(&mut self, names: Vec<String>) -> Vec<String> {
        self.commands = Some(names);
        let bindings = self.published.values().flat_map(|(_, it)| &it.bindings);
        let errors = bindings.filter_map(|binding| self.check_command(&binding.command).err());
        errors.map(|error| error.message).collect()
    }

    /// Checks the bindings for a scope, and that there is room for them.
    pub(super) fn check(&self, scope: &Scope, bindings: &[Binding]) -> Result {
        check_limit(bindings.len(), BINDING_COUNT_MAX, "bindings in a keymap")?;
        let others = self.published.iter().filter(|(other, _)| *other != scope);
        let counts: Vec<_> = others.map(|(_, (_, it))| it.bindings.len()).collect();
        if !bindings.is_empty() {
            check_limit(counts.len() + 1, KEYMAP_COUNT_MAX, "keymaps")?;
        }
        let total = counts.iter().sum::<usize>() + bindings.len();
        check_limit(total, TOTAL_COUNT_MAX, "bindings in all keymaps")?;
        let mut bound: Vec<(&str, Vec<KeyName>)> = Vec::new();
        for binding in bindings {
            check_effect(binding)?;
            self.check_command(&binding.command)?;
            let keys = check_keys(scope, &binding.keys)?;
            let clashes = |other: &[KeyName]| keys.starts_with(other) || other.starts_with(&keys);
            if let Some((other, _)) = bound.iter().find(|(_, other)| clashes(other)) {
                let keys = &binding.keys;
                return Err(Code::OutOfRange.error(format!(
                    "the keys {keys:?} clash with {other:?}; a capital letter is written as Shift-G"
                )));
            }
            bound.push((&binding.keys, keys));
        }
        Ok(())
    }

    fn check_command(&self, line: &str) -> Result {
        let name = line.split(' ').next().unwrap_or_default();
        let is_offered = |names: &Vec<String>| names.iter().any(|own| own == name);
        if line.is_empty() || self.commands.as_ref().is_none_or(is_offered) {
            return Ok(());
        }
        let message = format!("cannot bind {name:?}: it is not one of the tool's commands");
        Err(Code::NotGranted.error(message))
    }

    /// Replaces or removes a keymap. Returns the change to its record, if there is one.
    pub(super) fn set(&mut self, tool: AttachmentId, keymap: Keymap) -> Option<Setting> {
        let old = self.published.remove(&keymap.scope);
        let is_free = |number: &usize| self.published.values().all(|(used, _)| used != number);
        let number = old.as_ref().map(|(number, _)| *number);
        let number = number.or_else(|| (0..KEYMAP_COUNT_MAX).find(is_free))?;
        // A UI takes the removal of a keymap for every window as the end of its tool.
        let is_kept = !keymap.bindings.is_empty() || keymap.scope == Scope::Everywhere;
        let new = is_kept.then_some(keymap);
        if let Some(new) = &new {
            self.published
                .insert(new.scope.clone(), (number, new.clone()));
        }
        let has_changed = old.map(|(_, keymap)| keymap) != new;
        has_changed.then(|| TOOL_KEYMAP.at((tool, &number.to_string())).replace(new))
    }

    /// Returns the changes that make the records follow a change of the tool's permissions.
    pub(super) fn refresh(
        &mut self,
        tool: AttachmentId,
        permissions: &Permissions,
    ) -> Vec<Setting> {
        let revised = |(_, old): &(usize, Keymap)| {
            let mut new = permitted(old.scope.clone(), permissions);
            let is_allowed = match &old.scope {
                Scope::Output(name) => check_output(permissions, name).is_ok(),
                _ => true,
            };
            if is_allowed && (&new.readable, &new.bindable) == (&old.readable, &old.bindable) {
                return None;
            }
            new.bindings = old
                .bindings
                .iter()
                .filter(|_| is_allowed)
                .cloned()
                .collect();
            Some(new)
        };
        let revised: Vec<_> = self.published.values().filter_map(revised).collect();
        let changes = revised.into_iter().filter_map(|new| self.set(tool, new));
        changes.collect()
    }
}

/// Returns an empty keymap that applies in the buffers for which a tool has the permissions.
pub(super) fn permitted(scope: Scope, permissions: &Permissions) -> Keymap {
    let patterns = |cap| {
        let granted = permissions.granted(cap);
        let all = granted
            .iter()
            .filter_map(|it| it.scope.strip_prefix("buffer:"));
        let plain = all.filter(|pattern| !pattern.contains(char::is_control));
        plain.map(str::to_owned).collect()
    };
    let mut keymap = Keymap::new(scope);
    if !matches!(keymap.scope, Scope::Output(_)) {
        (keymap.readable, keymap.bindable) = (patterns(Cap::Follow), patterns(Cap::Bind));
    }
    keymap
}

/// Checks that a tool may write and read an output window.
pub(super) fn check_output(permissions: &Permissions, name: &str) -> Result {
    let subject = format!("buffer:{name}");
    permissions.check(Cap::Propose, &subject)?;
    Ok(permissions.check(Cap::Follow, &subject)?)
}

pub(super) fn check_mode(name: &str) -> Result {
    let is_word = |c: char| c.is_ascii_alphanumeric() || c == '-';
    if !(1..=MODE_LEN_MAX).contains(&name.len()) || !name.chars().all(is_word) {
        let message = format!("a mode's name must be 1 to {MODE_LEN_MAX} letters, digits or `-`");
        return Err(Code::OutOfRange.error(message));
    }
    Ok(())
}

pub(super) fn check_action(name: &str) -> Result {
    if TOOL_ACTIONS.split(' ').any(|allowed| allowed == name) {
        return Ok(());
    }
    let name = visible(name, FIELD_LEN_MAX);
    Err(Code::NotGranted.error(format!(
        "{name:?} is not an action that only moves, selects or edits; the most similar is {}",
        nearest(&name, TOOL_ACTIONS.split(' '))
    )))
}

fn check_effect(binding: &Binding) -> Result {
    for field in [&binding.keys, &binding.command] {
        check_limit(field.len(), FIELD_LEN_MAX, "bytes in keys or a command")?;
        if field.contains(char::is_control) {
            let message = "a binding cannot contain control characters; write Enter or Tab";
            return Err(Code::OutOfRange.error(message));
        }
    }
    if let Some(mode) = binding.mode.as_deref().filter(|mode| !mode.is_empty()) {
        check_mode(mode)?;
    }
    match (&*binding.command, &*binding.action) {
        (_, "") => Ok(()),
        ("", action) => check_action(action),
        _ => Err(Code::OutOfRange.error("a binding cannot have both a command and an action")),
    }
}

fn check_keys(scope: &Scope, names: &str) -> Result<Vec<KeyName>> {
    let keys = KeyName::parse_sequence(names).map_err(|why| Code::OutOfRange.error(why))?;
    check_limit(keys.len(), SEQUENCE_COUNT_MAX, "keys in a sequence")?;
    let is_used = |name: &&&str| KeyName::parse(name).is_some_and(|key| keys.contains(&key));
    // Debuggers use F9. The request that it answers comes from a terminal, where Shift-F9 works.
    let mut reserved = RESERVED
        .iter()
        .filter(|it| **it != "F9" || *scope != Scope::Everywhere);
    if let Some(name) = reserved.find(is_used) {
        return Err(Code::NotGranted.error(format!("tools cannot bind {name}; choose another key")));
    }
    // The first character would be lost whenever another one follows.
    if let (Scope::Window(_) | Scope::Vim(VimMode::Insert), [first, _, ..])
    | (Scope::Everywhere, [first, ..]) = (scope, &keys[..])
        && first.is_text()
    {
        return Err(Code::OutOfRange.error(format!(
            "the sequence {names:?} starts with a key that types; bind it in a mode"
        )));
    }
    Ok(keys)
}
