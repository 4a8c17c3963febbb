//! Keymaps: tables from sequences of keys to inputs.
//!
//! A keymap is a stack of layers: the keymaps of tools, the current mode, the user's bindings, the
//! defaults, and the keys in tools' manifests. The first layer that knows a sequence decides what
//! it does.

mod file;
mod layer;

use apex_core::exec::Kind;

pub use self::file::Problem;
use self::layer::Mode;
pub(crate) use self::layer::{Binding, Layer, Lookup, Switch, Target};
use super::action::{Definition, Input, ToolUse};
use super::key::{Code, Key, Sequence};

/// The default key bindings, and the user's from `keys.toml`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keymap {
    actions: Vec<Definition>,
    defaults: Layer,
    terminal_defaults: Layer,
    user: file::Layers,
}

/// What has the keyboard, which decides the layers that apply.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Scope<'a> {
    /// A window, in a mode or in none.
    Editor(Option<&'a str>),
    /// A window in which keymaps of tools apply. A tool's mode takes the place of the user's.
    Tools(Option<&'a str>, &'a ToolLayers<'a>),
    /// A line of input or a picker. Modes do not apply there, and neither do the keys that enter
    /// them, so Esc still closes it.
    Overlay,
    /// A program in a terminal.
    Terminal,
}

/// The keymaps of tools that apply in a window, the highest first.
#[derive(Debug, Default)]
pub(crate) struct ToolLayers<'a> {
    pub(crate) layers: Vec<&'a Layer>,
    /// Whether one of them is a mode, in which other keys do not type.
    pub(crate) is_modal: bool,
}

impl Keymap {
    /// Returns the default keymap of these actions.
    pub(crate) fn new(actions: Vec<Definition>) -> Self {
        let defaults = default_layer(&actions, |action| action.keys);
        let mut terminal_defaults = default_layer(&actions, |action| action.terminal_keys);
        terminal_defaults.extend(defaults.iter().filter_map(in_terminal));
        Self {
            actions,
            defaults,
            terminal_defaults,
            user: file::Layers::default(),
        }
    }

    /// Reads the contents of `keys.toml`. Returns the lines that it had to ignore.
    pub fn load(&mut self, text: &str) -> Vec<Problem> {
        let (layers, problems) = file::parse(text, &self.actions, &self.defaults);
        self.user = layers;
        problems
    }

    /// Returns every action, group by group.
    #[must_use]
    pub fn actions(&self) -> &[Definition] {
        &self.actions
    }

    /// Returns the inputs that the user has bound a single key to, outside modes and terminals.
    /// Returns the key itself if it starts a sequence or changes the mode.
    #[must_use]
    pub fn user_binding(&self, key: Key) -> Option<Vec<Input>> {
        let found = key.forms().find_map(|key| self.user.editor.lookup(&[key]));
        Some(match found? {
            Lookup::Bound(target) if target.switch.is_none() => target.inputs,
            _ => vec![Input::Key(key)],
        })
    }

    /// Returns whether both keymaps have the same bindings of the user.
    #[must_use]
    pub fn has_same_user_bindings(&self, other: &Self) -> bool {
        self.user == other.user
    }

    /// Returns the mode that the UI starts in.
    pub(crate) fn initial_mode(&self) -> Option<&str> {
        let mut modes = self.user.modes.iter();
        modes.find_map(|(name, mode)| mode.is_initial.then_some(name.as_str()))
    }

    pub(crate) fn has_mode(&self, name: &str) -> bool {
        self.user.modes.contains_key(name)
    }

    /// Returns the action with this name, if tools may run it.
    pub(crate) fn action_for_tools(&self, name: &str) -> Option<&Definition> {
        let mut actions = self.actions.iter();
        actions.find(|action| action.name == name && action.tools == ToolUse::Allowed)
    }

    /// Returns the bindings whose keys no tool may take, both the default ones and the user's.
    pub(crate) fn reserved(&self) -> Vec<&Binding> {
        let is_reserved = |input: &Input| {
            let mut actions = self.actions.iter();
            input.kind() == Kind::Exit
                || actions.any(|it| it.tools == ToolUse::Reserved && it.input == *input)
        };
        let modes = self.user.modes.values().map(|mode| &mode.layer);
        let layers = [&self.defaults, &self.user.editor].into_iter().chain(modes);
        let all = layers.flat_map(Layer::iter);
        all.filter(|binding| binding.target.inputs.iter().any(is_reserved))
            .collect()
    }

    /// Returns whether the user has given a binding's keys a meaning outside modes and terminals.
    pub(crate) fn is_bound_by_user(&self, binding: &Binding) -> bool {
        self.user.editor.hides(binding)
    }

    /// Returns what `key` does after the keys `typed`. `tools` is asked last.
    pub(crate) fn lookup(
        &self,
        scope: Scope<'_>,
        typed: &[Key],
        key: Key,
        tools: impl Fn(&[Key]) -> Option<Lookup>,
    ) -> Option<Lookup> {
        let is_text = typed.is_empty() && key.text().is_some();
        let applies = |found: &Lookup| match (scope, found) {
            (Scope::Overlay, Lookup::Bound(target)) => target.switch.is_none(),
            _ => true,
        };
        let is_terminal = matches!(scope, Scope::Terminal);
        // Every form of a key that is not reserved belongs to the program.
        let mut forms = key.forms().take(if is_terminal { 1 } else { usize::MAX });
        let found = forms.find_map(|key| {
            let keys = [typed, &[key]].concat();
            let mut layers = self.layers(scope);
            let found = layers.find_map(|layer| layer.lookup(&keys).filter(applies));
            found.or_else(|| (!is_text && !is_terminal).then(|| tools(&keys))?)
        });
        if !typed.is_empty() || is_terminal {
            return found;
        }
        let found = found.or_else(|| Some(Lookup::Bound(Input::typed(key.text()?).into())));
        let binds = |layer: &Layer| key.forms().any(|key| layer.lookup(&[key]).is_some());
        match (scope, self.mode(scope)) {
            (Scope::Tools(_, tools), _) if tools.layers.iter().copied().any(binds) => found,
            (Scope::Tools(_, tools), _) if tools.is_modal => {
                Mode::default().fall_through(key, found)
            }
            (_, Some(mode)) if !binds(&mode.layer) => mode.fall_through(key, found),
            _ => found,
        }
    }

    /// Returns what a key does on its own in a window, without modes and tools.
    #[must_use]
    pub fn resolve(&self, input: Input) -> Option<Input> {
        let Input::Key(key) = input else {
            return Some(input);
        };
        self.lookup(Scope::Editor(None), &[], key, |_| None)?
            .into_input()
    }

    /// Returns the bindings that no higher layer hides, the highest first.
    pub(crate) fn bindings<'a>(
        &'a self,
        scope: Scope<'a>,
        tools: &'a Layer,
    ) -> impl Iterator<Item = &'a Binding> {
        let layers: Vec<_> = self.layers(scope).chain([tools]).collect();
        (0..layers.len()).flat_map(move |depth| {
            let above = layers[..depth].to_vec();
            layers[depth].iter().filter(move |binding| {
                !binding.target.is_nothing() && !above.iter().any(|layer| layer.hides(binding))
            })
        })
    }

    fn mode(&self, scope: Scope<'_>) -> Option<&Mode> {
        match scope {
            Scope::Tools(_, tools) if tools.is_modal => None,
            Scope::Editor(name) | Scope::Tools(name, _) => self.user.modes.get(name?),
            Scope::Overlay | Scope::Terminal => None,
        }
    }

    fn layers<'a>(&'a self, scope: Scope<'a>) -> impl Iterator<Item = &'a Layer> {
        let tools = match scope {
            Scope::Tools(_, tools) => tools.layers.as_slice(),
            _ => &[],
        };
        let base = match scope {
            Scope::Terminal => [&self.user.terminal, &self.terminal_defaults],
            _ => [&self.user.editor, &self.defaults],
        };
        let mode = self.mode(scope).map(|mode| &mode.layer);
        tools.iter().copied().chain(mode).chain(base)
    }

    /// Returns whether the acme preset leaves a key to programs even if it is reserved by default.
    pub(crate) fn is_free_in_acme(&self, key: Key) -> bool {
        matches!(key.code, Code::Char(_) | Code::F(10..))
            && self.user.terminal.lookup(&[key.canonical()]).is_none()
    }

    /// Lists the user's bindings, one per line.
    #[must_use]
    pub fn help(&self) -> String {
        let mut places = vec![
            (&self.user.editor, String::new(), "nothing"),
            (
                &self.user.terminal,
                "in a terminal: ".into(),
                "sent to the program",
            ),
        ];
        let modes = self.user.modes.iter();
        places.extend(modes.map(|(name, mode)| (&mode.layer, format!("in {name}: "), "nothing")));
        let mut text = String::new();
        for (layer, place, unbound) in places {
            for Binding { keys, source, .. } in layer.iter() {
                let meaning = if source.is_empty() { unbound } else { source };
                text += &format!("{keys:21} {place}{meaning}\n");
            }
        }
        text
    }
}

fn default_layer(actions: &[Definition], keys: fn(&Definition) -> &str) -> Layer {
    let bindings = actions.iter().flat_map(|action| {
        let sequences = keys(action).split(", ").flat_map(Sequence::parse);
        sequences.map(|keys| Binding::new(keys, action.input.clone()))
    });
    bindings.collect()
}

/// Returns the form in which a default binding also works while a program has the focus:
/// Alt-arrows as they are, and function keys with Shift.
fn in_terminal(binding: &Binding) -> Option<Binding> {
    let &[key] = &*binding.keys else { return None };
    let reserved = match key.code {
        Code::Up | Code::Down | Code::Left | Code::Right if key.alt && !key.ctrl => key,
        Code::F(..=9) if key == Key::new(key.code) => Key { shift: true, ..key },
        _ => return None,
    };
    Some(Binding {
        keys: vec![reserved].into(),
        ..binding.clone()
    })
}
