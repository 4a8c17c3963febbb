//! One layer of a keymap: a list of bindings.

use std::collections::BTreeMap;

use apex_replica::ids::AttachmentId;

use crate::input::action::Input;
use crate::input::key::{Code, Key, Sequence};
use crate::input::vim::notation;

/// What a complete sequence of keys does. The default is nothing, which disables a lower binding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Target {
    pub(crate) inputs: Vec<Input>,
    pub(crate) switch: Option<Switch>,
}

/// A change of mode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Switch {
    Enter(String),
    Leave,
    /// Enters a tool's mode, or leaves it if the name is empty.
    Tool(AttachmentId, String),
}

impl Target {
    pub(crate) const fn is_nothing(&self) -> bool {
        self.inputs.is_empty() && self.switch.is_none()
    }
}

impl From<Input> for Target {
    fn from(input: Input) -> Self {
        Self {
            inputs: vec![input],
            switch: None,
        }
    }
}

impl From<Switch> for Target {
    fn from(switch: Switch) -> Self {
        Self {
            inputs: Vec::new(),
            switch: Some(switch),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Binding {
    pub(crate) keys: Sequence,
    pub(crate) target: Target,
    /// The target as the user wrote it, or a description of a tool's. It is empty by default.
    pub(crate) source: String,
    /// Whether its keys are shown in vim's notation.
    pub(crate) is_vim: bool,
}

impl Binding {
    pub(crate) fn new(keys: Sequence, input: Input) -> Self {
        Self {
            keys,
            target: input.into(),
            source: String::new(),
            is_vim: false,
        }
    }

    /// Returns its keys as the user reads them.
    pub(crate) fn label(&self) -> String {
        if self.is_vim {
            notation::label(&self.keys)
        } else {
            self.keys.to_string()
        }
    }

    /// Returns whether `keys` are an incomplete start of this binding.
    pub(crate) fn continues(&self, keys: &[Key]) -> bool {
        self.keys.len() > keys.len() && self.keys.starts_with(keys) && !self.target.is_nothing()
    }

    /// Returns whether this binding would hide another, or use its only key within a sequence.
    pub(crate) fn takes_keys_of(&self, other: &Self) -> bool {
        other.conflicts_with(&self.keys) || matches!(*other.keys, [key] if self.keys.contains(&key))
    }

    /// Returns whether some keys would mean both this binding and one for `keys`.
    pub(crate) fn conflicts_with(&self, keys: &[Key]) -> bool {
        keys.starts_with(&self.keys) || self.continues(keys)
    }
}

/// What the keys pressed so far mean.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Lookup {
    Bound(Target),
    /// They start a longer sequence, in this form.
    Prefix(Sequence),
}

impl Lookup {
    pub(crate) fn of(input: impl Into<Input>) -> Self {
        Self::Bound(input.into().into())
    }

    /// Returns the first input of a complete sequence.
    pub(crate) fn into_input(self) -> Option<Input> {
        match self {
            Self::Bound(target) => target.inputs.into_iter().next(),
            Self::Prefix(_) => None,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Layer {
    bindings: Vec<Binding>,
    /// The indexes of the bindings, by the character of their first key.
    by_initial: BTreeMap<Option<char>, Vec<usize>>,
}

impl Layer {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Binding> {
        self.bindings.iter()
    }

    pub(crate) fn lookup(&self, keys: &[Key]) -> Option<Lookup> {
        let indexes = self.by_initial.get(&initial(keys))?;
        let candidates = || indexes.iter().map(|index| &self.bindings[*index]);
        if candidates().any(|binding| binding.continues(keys)) {
            return Some(Lookup::Prefix(keys.to_vec().into()));
        }
        // A binding for the start of the keys hides the sequences of lower layers.
        let found = candidates().filter(|binding| keys.starts_with(&binding.keys));
        let longest = found.max_by_key(|binding| binding.keys.len())?;
        let target = (longest.keys.len() == keys.len()).then(|| longest.target.clone());
        Some(Lookup::Bound(target.unwrap_or_default()))
    }

    /// Returns whether this layer makes a binding of a lower layer unreachable.
    pub(super) fn hides(&self, lower: &Binding) -> bool {
        self.iter().any(|own| own.conflicts_with(&lower.keys))
    }
}

impl Extend<Binding> for Layer {
    fn extend<T: IntoIterator<Item = Binding>>(&mut self, bindings: T) {
        for binding in bindings {
            let indexes = self.by_initial.entry(initial(&binding.keys)).or_default();
            indexes.push(self.bindings.len());
            self.bindings.push(binding);
        }
    }
}

impl FromIterator<Binding> for Layer {
    fn from_iter<T: IntoIterator<Item = Binding>>(bindings: T) -> Self {
        let mut layer = Self::default();
        layer.extend(bindings);
        layer
    }
}

fn initial(keys: &[Key]) -> Option<char> {
    match keys.first()?.code {
        Code::Char(c) => Some(c),
        _ => None,
    }
}

/// A named layer that applies from a key that enters it to a key that leaves it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Mode {
    pub(super) layer: Layer,
    /// Whether keys that the mode does not bind still type.
    pub(super) is_typing: bool,
    pub(super) is_initial: bool,
}

impl Mode {
    /// Returns the meaning of a key that the mode does not bind, given its meaning outside it.
    pub(super) fn fall_through(&self, key: Key, outside: Option<Lookup>) -> Option<Lookup> {
        if key == Key::new(Code::Esc) {
            return Some(Lookup::Bound(Switch::Leave.into()));
        }
        outside.filter(|found| match found {
            Lookup::Bound(target) => self.is_typing || !target.inputs.iter().any(Input::is_typing),
            Lookup::Prefix(_) => true,
        })
    }
}
