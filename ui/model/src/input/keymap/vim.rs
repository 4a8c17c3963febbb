//! The built-in layers of vim keys.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use super::layer::{Binding, Layer, Target};
use crate::input::action::{Definition, Input};
use crate::input::key::{Key, Sequence};
use crate::input::vim::notation;
use crate::input::vim::table::{self, Meaning};
use crate::input::vim::word::{Mode, Token};

/// The layers are built on first use, so that they cost a modeless UI nothing.
#[derive(Clone, Debug, Default)]
pub(super) struct BuiltIn(OnceLock<BTreeMap<Mode, Layer>>);

impl BuiltIn {
    pub(super) fn layer(&self, mode: Mode, actions: &[Definition]) -> Option<&Layer> {
        self.0.get_or_init(|| build(actions)).get(&mode)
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

fn build(actions: &[Definition]) -> BTreeMap<Mode, Layer> {
    let mut layers = BTreeMap::<Mode, Layer>::new();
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
            for mode in row.modes {
                layers.entry(*mode).or_default().extend([binding.clone()]);
            }
        }
    }
    layers
}
