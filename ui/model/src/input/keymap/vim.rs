//! The built-in layers of vim keys.

use std::sync::OnceLock;

use apex_replica::small_map::SmallMap;

use super::layer::{Binding, Layer, Target};
use crate::input::action::{Definition, Input};
use crate::input::key::{Code, Key, Sequence};
use crate::input::vim::notation;
use crate::input::vim::table::{self, Meaning};
use crate::input::vim::word::{Mode, Token};

/// The layers are built on first use, so that they cost a modeless UI nothing.
#[derive(Clone, Debug, Default)]
pub(super) struct BuiltIn {
    layers: OnceLock<SmallMap<Mode, Layer>>,
    /// A key that opens the menu as Space does.
    leader: Option<Key>,
}

impl BuiltIn {
    pub(super) const fn new(leader: Option<Key>) -> Self {
        Self {
            layers: OnceLock::new(),
            leader,
        }
    }

    pub(super) fn layer(&self, mode: Mode, actions: &[Definition]) -> Option<&Layer> {
        self.layers
            .get_or_init(|| build(actions, self.leader))
            .get(&mode)
    }
}

impl PartialEq for BuiltIn {
    /// The layers follow from the actions, whether or not they have been built.
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for BuiltIn {}

/// Reads keys in vim's notation, for a binding.
pub(super) fn sequence(text: &str) -> Sequence {
    let keys = notation::parse(text).into_iter().map(Key::canonical);
    keys.collect::<Vec<_>>().into()
}

/// Returns the target that presses keys, without the user's mappings.
pub(super) fn pressing(text: &str) -> Target {
    let keys = notation::parse(text).into_iter();
    Target {
        inputs: keys.map(|key| Token::Unmapped(key).into()).collect(),
        switch: None,
    }
}

/// Replaces each `<Leader>` by the user's key, if there is one.
pub(super) fn with_leader(text: &str, leader: Option<Key>) -> String {
    let mut replaced = text.to_owned();
    if let Some(leader) = leader {
        for (at, name) in text.to_ascii_lowercase().rmatch_indices("<leader>") {
            replaced.replace_range(at..at + name.len(), &notation::print(&[leader]));
        }
    }
    replaced
}

/// Returns whether lists and the help have their own use for a key, which no mapping may take.
pub(super) fn is_for_panels(key: Key) -> bool {
    let mut own = table::rows()
        .filter(|row| row.modes == [Mode::Panel])
        .flat_map(|row| row.keys.split(' '));
    key == Key::new(key.code) && !matches!(key.code, Code::Char(_) | Code::F(_))
        || own.any(|keys| sequence(keys)[0] == key)
}

/// Returns a binding's other forms: after the leader, and with the menu's `w` for Ctrl-W.
fn in_menu(keys: &str, binding: &Binding, leader: Option<Key>) -> Vec<Binding> {
    let leader = leader.map(|key| notation::print(&[key]));
    let twin = |start: &str, rest: &str, source: &str| Binding {
        keys: sequence(&format!("{start}{rest}")),
        source: source.into(),
        ..binding.clone()
    };
    if let Some(rest) = keys.strip_prefix("<C-w>").filter(|rest| !rest.is_empty()) {
        // Without a description, they leave it to the menu to list its own rows.
        let starts = leader.as_deref().into_iter().chain(["<Space>"]);
        return Vec::from_iter(starts.map(|start| twin(start, &format!("w{rest}"), "")));
    }
    let rest = keys.strip_prefix("<Space>").filter(|rest| !rest.is_empty());
    let pair = leader.zip(rest);
    Vec::from_iter(pair.map(|(leader, rest)| twin(&leader, rest, &binding.source)))
}

fn build(actions: &[Definition], leader: Option<Key>) -> SmallMap<Mode, Layer> {
    let mut layers = SmallMap::<Mode, Layer>::new();
    for row in table::rows() {
        for (keys, meaning) in row.bindings() {
            let target = match meaning {
                Meaning::Word(word) => Input::from(Token::Word(word)).into(),
                Meaning::Command(line) => Input::command(line).into(),
                Meaning::Keys(others) => pressing(others),
                Meaning::Action(name) => {
                    let action = actions.iter().find(|action| action.name == name);
                    action.map(|it| it.input.clone().into()).unwrap_or_default()
                }
                Meaning::Digits | Meaning::Object(_) => continue,
            };
            let binding = Binding {
                keys: sequence(&keys),
                target,
                source: row.help.into(),
                is_vim: true,
            };
            let twins = in_menu(&keys, &binding, leader);
            for mode in row.modes {
                if *mode == Mode::Panel && row.modes.len() > 1 && is_for_panels(binding.keys[0]) {
                    continue;
                }
                layers
                    .get_or_default(*mode)
                    .extend([binding.clone()].into_iter().chain(twins.clone()));
            }
        }
    }
    layers
}
