//! Keymaps: tables from sequences of keys to inputs.
//!
//! A keymap is a stack of layers: the keymaps of tools, the current mode, the user's bindings,
//! those of packages, the defaults, the keys in tools' manifests, and the spare keys. The first
//! layer that knows a sequence decides what it does.

mod file;
mod layer;
mod vim;

use std::borrow::Cow;

use apex_commands::exec::Kind;

pub use self::file::Problem;
use self::layer::Mode;
pub(crate) use self::layer::{Binding, Layer, Lookup, Switch, Target};
use super::action::{Action, Definition, Input, ToolUse};
use super::key::{Code, Key, Sequence};
use super::vim::word::{self, Token, Word};

/// The default key bindings, and the user's from `keys.toml`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keymap {
    actions: Vec<Definition>,
    standard: Defaults,
    acme: Defaults,
    spare: Layer,
    is_acme: bool,
    user: file::Layers,
    vim: vim::BuiltIn,
}

/// The default bindings of a preset.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Defaults {
    editor: Layer,
    terminal: Layer,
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
    /// A window with vim keys.
    Vim {
        mode: word::Mode,
        /// Whether the user's mappings apply.
        is_mapped: bool,
        tools: &'a ToolLayers<'a>,
    },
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
        Self {
            standard: Defaults::new(&actions, |action| action.keys),
            acme: Defaults::new(&actions, |action| action.acme_keys),
            spare: default_layer(&actions, |action| action.spare_keys),
            actions,
            ..Self::default()
        }
    }

    /// Chooses the default bindings of the acme preset, or the standard ones.
    pub(crate) const fn set_acme(&mut self, is_acme: bool) {
        self.is_acme = is_acme;
    }

    const fn defaults(&self) -> &Defaults {
        if self.is_acme {
            &self.acme
        } else {
            &self.standard
        }
    }

    /// Reads the contents of `keys.toml`. Returns the lines that it had to ignore.
    pub fn load(&mut self, text: &str) -> Vec<Problem> {
        let (layers, problems) = self.parse(text);
        self.vim = vim::BuiltIn::new(layers.leader);
        self.user = layers;
        problems
    }

    /// Adds a package's bindings below those that are loaded. Returns the lines that it ignores.
    pub(crate) fn load_below(&mut self, text: &str) -> Vec<Problem> {
        let (lower, problems) = self.parse(text);
        let user = &mut self.user;
        for (own, lower) in [
            (&mut user.editor, lower.editor),
            (&mut user.terminal, lower.terminal),
        ] {
            let free = Vec::from_iter(lower.iter().filter(|it| !own.hides(it)).cloned());
            own.extend(free);
        }
        problems
    }

    fn parse(&self, text: &str) -> (file::Layers, Vec<Problem>) {
        // A file means the same with either preset, and as it did before they differed.
        let mut defaults = self.acme.editor.clone();
        let standard = self.standard.editor.iter().chain(self.spare.iter());
        defaults.extend(standard.filter(|it| !self.acme.editor.hides(it)).cloned());
        file::parse(text, &self.actions, &defaults)
    }

    /// Returns every action, group by group.
    #[must_use]
    pub fn actions(&self) -> &[Definition] {
        &self.actions
    }

    pub(crate) fn action(&self, name: &str) -> Option<&Definition> {
        self.actions.iter().find(|action| action.name == name)
    }

    /// Returns the user's command for Alt-A, say, if the keys are Alt-Shift-A. In a file for the
    /// first release, the capital letter in a name stood for Shift.
    fn user_capital(&self, keys: &[Key]) -> Option<Lookup> {
        let &[mut key] = keys else { return None };
        let is_capital = key.alt && key.shift && !key.ctrl && matches!(key.code, Code::Char(_));
        if !is_capital {
            return None;
        }

        key.shift = false;
        let found = self.user.editor.lookup(&[key])?;
        match found.clone().into_input() {
            Some(Input::Edit(edit)) if edit.changes_text() => None,
            _ => Some(found),
        }
    }

    /// Returns the mode that the UI starts in.
    pub(crate) fn initial_mode(&self) -> Option<&str> {
        let mut modes = self.user.modes.iter();
        modes.find_map(|(name, mode)| mode.is_initial.then_some(name.as_str()))
    }

    /// Returns whether the user's file chooses vim keys, if it chooses at all.
    pub(crate) const fn has_vim_keys(&self) -> Option<bool> {
        self.user.has_vim_keys
    }

    pub(crate) fn has_mode(&self, name: &str) -> bool {
        self.user.modes.contains_key(name)
    }

    /// Returns the action with this name, if tools may run it.
    pub(crate) fn action_for_tools(&self, name: &str) -> Option<&Definition> {
        self.action(name).filter(|it| it.tools == ToolUse::Allowed)
    }

    /// Returns the bindings whose keys no tool may take, both the default ones and the user's.
    pub(crate) fn reserved(&self) -> Vec<&Binding> {
        let is_reserved = |input: &Input| {
            let mut actions = self.actions.iter();
            input.kind() == Kind::Exit
                || actions.any(|it| it.tools == ToolUse::Reserved && it.input == *input)
        };
        let modes = self.user.modes.values().map(|mode| &mode.layer);
        // Released tools may bind the keys that only the standard preset has.
        let layers = [&self.acme.editor, &self.user.editor]
            .into_iter()
            .chain(modes);
        let all = layers.flat_map(Layer::iter);
        all.filter(|binding| binding.target.inputs.iter().any(is_reserved))
            .collect()
    }

    /// Returns whether a key starts one of [`Self::reserved`].
    pub(crate) fn is_reserved(&self, key: Key) -> bool {
        let starts = |it: &&Binding| key.forms().any(|key| it.keys[0] == key);
        key.text().is_none() && self.reserved().iter().any(starts)
    }

    /// Returns the key that the user has chosen beside Space for the menu of vim keys.
    pub(crate) const fn leader(&self) -> Option<Key> {
        self.user.leader
    }

    pub(crate) fn is_mapped_by_user(&self, mode: word::Mode, binding: &Binding) -> bool {
        self.user.vim.get(&mode).is_some_and(|it| it.hides(binding))
    }

    /// Returns apex's own bindings in a mode of vim keys.
    pub(crate) fn built_in(&self, mode: word::Mode) -> impl Iterator<Item = &Binding> {
        let vim = self
            .vim
            .layer(mode, &self.actions)
            .into_iter()
            .flat_map(Layer::iter);
        let vim: Vec<_> = vim.collect();
        let all = vim.clone().into_iter().chain(self.defaults().editor.iter());
        // A key that starts sequences, such as the leader, has lost any meaning of its own.
        all.filter(move |it| !vim.iter().any(|longer| longer.continues(&it.keys)))
    }

    /// Returns whether the user has given a binding's keys a meaning outside modes and terminals.
    pub(crate) fn is_bound_by_user(&self, binding: &Binding) -> bool {
        self.user.editor.hides(binding)
    }

    /// Returns whether the user has given a key a meaning in terminals.
    pub(crate) fn is_bound_for_terminals(&self, key: Key) -> bool {
        self.user.terminal.lookup(&[key.canonical()]).is_some()
    }

    /// Returns what `key` does after the keys `typed`. `tools` is asked after the defaults.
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
        let defaults = if key.is_control_character {
            &self.acme
        } else {
            self.defaults()
        };
        // Every form of a key that is not reserved belongs to the program.
        let mut forms = key.forms().take(if is_terminal { 1 } else { usize::MAX });
        let found = forms.find_map(|key| {
            let keys = match typed {
                [] => Cow::Borrowed(std::slice::from_ref(&key)),
                _ => Cow::Owned([typed, &[key]].concat()),
            };
            let mut layers = self.layers(scope, defaults);
            let found = layers.find_map(|layer| layer.lookup(&keys).filter(applies));
            if found.is_some() || is_text || is_terminal {
                return found;
            }
            tools(&keys)
                .or_else(|| self.user_capital(&keys))
                .or_else(|| self.spare.lookup(&keys))
        });
        if !typed.is_empty() || is_terminal {
            return found;
        }
        let binds = |layer: &Layer| key.forms().any(|key| layer.lookup(&[key]).is_some());
        if let Scope::Vim { mode, tools, .. } = scope
            && mode != word::Mode::Insert
        {
            let is_own = mode == word::Mode::Panel || tools.layers.iter().copied().any(binds);
            let types = match &found {
                // Enter and Tab choose and follow in a list.
                Some(Lookup::Bound(_)) if is_own => false,
                Some(Lookup::Bound(target)) => target.inputs.iter().any(Input::is_typing),
                Some(Lookup::Prefix(_)) => false,
                None => is_text,
            };
            return if types {
                Some(Lookup::of(Token::Word(Word::Unknown)))
            } else {
                found
            };
        }
        let found = found.or_else(|| Some(Lookup::of(Input::typed(key.text()?))));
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

    /// Returns the first keys that perform an input. Unlike [`Self::bindings`], it is cheap enough
    /// for every frame.
    pub(crate) fn first_binding<'a>(
        &'a self,
        scope: Scope<'a>,
        input: &Input,
    ) -> Option<&'a Binding> {
        let layers = || self.layers(scope, self.defaults());
        layers().enumerate().find_map(|(depth, layer)| {
            layer.iter().find(|binding| {
                binding.target.inputs == std::slice::from_ref(input)
                    && !layers().take(depth).any(|above| above.hides(binding))
            })
        })
    }

    /// Returns whether keys open the menu by default, whatever sequences have been added to them.
    pub(crate) fn opens_menu(&self, keys: &[Key]) -> bool {
        self.defaults().editor.lookup(keys) == Some(Lookup::of(Input::Action(Action::MENU)))
    }

    /// Returns the bindings that no higher layer hides, the highest first.
    pub(crate) fn bindings<'a>(
        &'a self,
        scope: Scope<'a>,
        tools: &'a Layer,
    ) -> impl Iterator<Item = &'a Binding> {
        self.continuations(scope, tools, &[])
    }

    /// Returns those of [`Self::bindings`] that start with `typed`.
    pub(crate) fn continuations<'a>(
        &'a self,
        scope: Scope<'a>,
        tools: &'a Layer,
        typed: &'a [Key],
    ) -> impl Iterator<Item = &'a Binding> {
        let mut layers: Vec<_> = self.layers(scope, self.defaults()).chain([tools]).collect();
        if !matches!(scope, Scope::Terminal) {
            layers.push(&self.spare);
        }
        (0..layers.len()).flat_map(move |depth| {
            let above = layers[..depth].to_vec();
            layers[depth].iter().filter(move |binding| {
                binding.continues(typed) && !above.iter().any(|layer| layer.hides(binding))
            })
        })
    }

    fn mode(&self, scope: Scope<'_>) -> Option<&Mode> {
        match scope {
            Scope::Tools(_, tools) if tools.is_modal => None,
            Scope::Editor(name) | Scope::Tools(name, _) => self.user.modes.get(name?),
            Scope::Overlay | Scope::Terminal | Scope::Vim { .. } => None,
        }
    }

    fn layers<'a>(
        &'a self,
        scope: Scope<'a>,
        defaults: &'a Defaults,
    ) -> impl Iterator<Item = &'a Layer> {
        let tools = match scope {
            Scope::Tools(_, tools) | Scope::Vim { tools, .. } => tools.layers.as_slice(),
            _ => &[],
        };
        let (mode, vim) = match scope {
            Scope::Vim {
                mode, is_mapped, ..
            } => {
                let mapped = self.user.vim.get(&mode).filter(|_| is_mapped);
                (mapped, self.vim.layer(mode, &self.actions))
            }
            _ => (self.mode(scope).map(|mode| &mode.layer), None),
        };
        let (user, defaults) = match scope {
            Scope::Terminal => (&self.user.terminal, &defaults.terminal),
            _ => (&self.user.editor, &defaults.editor),
        };
        (tools.iter().copied().chain(mode))
            .chain([user])
            .chain(vim)
            .chain([defaults])
    }

    /// Returns whether keys start one of the user's vim mappings, and would mean something else
    /// without it.
    pub(crate) fn is_ambiguous(&self, mode: word::Mode, keys: &[Key]) -> bool {
        let is_prefix = |layer: Option<&Layer>| {
            matches!(
                layer.and_then(|it| it.lookup(keys)),
                Some(Lookup::Prefix(_))
            )
        };
        is_prefix(self.user.vim.get(&mode)) && !is_prefix(self.vim.layer(mode, &self.actions))
    }

    /// Returns whether a key with Alt is better taken for Esc and that key, with vim keys. That is
    /// so while Esc has something to end, and otherwise for characters and for unbound keys. In a
    /// view that has a `mode`, it is also so for the keys that edit.
    pub(crate) fn prefers_escape(&self, key: Key, is_busy: bool, mode: Option<word::Mode>) -> bool {
        let has_modes = mode.is_some();
        let keys = [key.canonical()];
        let mut users = mode
            .and_then(|it| self.user.vim.get(&it))
            .into_iter()
            .chain([&self.user.editor]);
        if users.any(|layer| layer.lookup(&keys).is_some()) {
            return false;
        }
        match key.code {
            Code::Char(_) => true,
            Code::Backspace => has_modes,
            Code::Enter | Code::Tab | Code::Delete => has_modes || is_busy,
            _ => is_busy || self.defaults().editor.lookup(&keys).is_none(),
        }
    }

    /// Returns whether the acme preset leaves a key to programs even if it is reserved by default.
    pub(crate) fn is_free_in_acme(&self, key: Key) -> bool {
        // No program expects a Ctrl-Shift-V, which is how a browser pastes.
        matches!(key.code, Code::Char(_) | Code::F(10..))
            && !key.is_ctrl('V')
            && !self.is_bound_for_terminals(key)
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
        let vim = word::Mode::NAMED
            .iter()
            .filter_map(|(name, mode)| Some((name, self.user.vim.get(mode)?)));
        places
            .extend(vim.map(|(name, layer)| (layer, format!("in vim's {name} mode: "), "nothing")));
        let mut text = String::new();
        for (layer, place, unbound) in places {
            for binding @ Binding { source, .. } in layer.iter() {
                let keys = binding.label();
                let meaning = if source.is_empty() { unbound } else { source };
                text += &format!("{keys:21} {place}{meaning}\n");
                let mut keys = binding.keys.iter();
                if let Some((key, sent)) = keys.find_map(|key| Some((key, key.legacy_form()?))) {
                    text += &format!("{:21} (not in terminals that send {sent} for {key})\n", "");
                }
            }
        }
        text
    }
}

impl Defaults {
    fn new(actions: &[Definition], keys: fn(&Definition) -> &str) -> Self {
        let editor = default_layer(actions, keys);
        let mut terminal = default_layer(actions, |action| action.terminal_keys);
        terminal.extend(editor.iter().filter_map(in_terminal));
        Self { editor, terminal }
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
