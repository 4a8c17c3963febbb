//! Decides what a key does, given the focus, the mode, the keys before it and the running tools.

pub(super) mod menu;
mod stranded;
pub(crate) mod tool_keymaps;
pub(super) mod window_keys;

use std::cell::OnceCell;

use apex_commands::exec::Kind;
use apex_config::presets::{ROLE_KEYS, STANDARD_KEYS};
use apex_replica::ids::{Millis, ViewId};
use apex_replica::model::entry::MetaOp;
use apex_replica::model::state::State;
use apex_replica::model::{preset, records};
use apex_replica::settings::{BufferSettings, roles};
use apex_replica::sort::Sort;

use self::tool_keymaps::{Offer, ToolKeymaps};
use self::window_keys::WindowKeys;
use super::intent::is_listing;
use super::table::{Row, Table, Tables, capitalized};
use super::workspace::geometry::catalog::is_help;
use crate::app::part::Part;
use crate::app::terminal::{self, win};
use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::names::words_of;
use crate::input::key::{Code, Key, Sequence};
use crate::input::keymap::{Binding, Keymap, Layer, Lookup, Scope, Switch, ToolLayers};
use crate::input::vim::notation;
use crate::input::vim::word::{Mode, Token, VimInput, Word};
use crate::input::{Action, Edit, Input, MouseKind};
use crate::view::floating::keys::{Hint, KeyHints};

/// Cancels a wait, or acknowledges a refusal. Esc and Ctrl-C cannot, because people type them
/// ahead, and an Alt key can be Esc and a letter.
pub(crate) const CANCEL_KEY: &str = "Shift-F2";

/// How long a sequence of vim keys waits before its popup appears, or before it is no longer taken
/// for the start of a mapping.
const PAUSE_MS: u64 = 700;

#[derive(Debug, Default)]
pub(crate) struct Bindings {
    pub(crate) keymap: Keymap,
    /// The contents of `keys.toml`.
    file: String,
    /// The keymaps of packages, each with its package's name.
    packaged: Vec<(String, String)>,
    /// The lines of these that were ignored.
    pub(crate) problems: Vec<String>,
    /// The same for the user's snippets, which the help lists with them.
    pub(crate) snippet_problems: Vec<String>,
    /// Markdown about the front end's own keys.
    pub(crate) key_note: String,
    pub(crate) tools: ToolKeymaps,
    pub(crate) window: WindowKeys,
    /// They are built on demand, because each command that a tool offers changes them.
    tables: Tables,
    /// The [`tool_layer`], which is built on demand for the same reason.
    tool_defaults: OnceCell<Layer>,
    /// The keys that have led to the open part of the menu.
    menu: Option<Vec<char>>,
    /// The key of the row that is selected there, which Enter stands for.
    selected: Option<Key>,
    mode: Option<String>,
    /// The start of a sequence that waits for its next key.
    typed: Sequence,
    /// When that sequence has paused for [`PAUSE_MS`].
    paused_at: Option<Millis>,
    /// Whether the next key goes to the focused program even if it is reserved.
    is_quoting: bool,
    /// Whether the next key is meant for a tool's menu, even if that has failed to open.
    pub(crate) expects_menu_key: bool,
    /// The last key, if a tool's keymap has bound it to a command and gives it up when hung.
    pub(crate) tool_key: Option<Key>,
    /// The keys that are being pressed, if a tool's keymap has bound them to a command.
    pub(crate) offer: Option<Offer>,
}

/// The receiver of a key, apart from a program in a terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Keyboard {
    Window,
    /// The window's completion menu or snippet, which has a use for this key.
    Assist,
    Overlay,
    Vim(Mode),
    /// A command of vim keys that waits for a character.
    Literal,
}

impl Keyboard {
    const fn vim_mode(self) -> Option<Mode> {
        match self {
            Self::Vim(mode) => Some(mode),
            _ => None,
        }
    }
}

/// The result of an input.
#[derive(Debug)]
pub(crate) enum Press {
    /// It stands for one input, or is unbound. Lists may still give the key their own meaning.
    Single(Option<Input>),
    /// It starts or continues a sequence, whose popup may come later.
    Prefix(Option<KeyHints<Key>>),
    /// It is used up, and stands for these inputs.
    Used(Vec<Input>),
    /// It is bound by a tool that cannot be asked, and has its usual meaning.
    Passed(Offer),
}

impl Bindings {
    /// Adds the contents of `keys.toml` to the default keymap.
    pub(crate) fn new(mut keymap: Keymap, file: &str) -> Self {
        Self {
            problems: keymap
                .load(file)
                .iter()
                .map(|line| format!("keys.toml: {line}"))
                .collect(),
            mode: keymap.initial_mode().map(Into::into),
            keymap,
            file: file.into(),
            ..Self::default()
        }
    }

    pub(crate) fn all_problems(&self) -> impl Iterator<Item = &str> {
        self.problems
            .iter()
            .chain(&self.snippet_problems)
            .map(String::as_str)
    }

    /// Describes the first line or entry of the user's files that was ignored.
    pub(crate) fn first_problem(&self) -> Option<String> {
        let first = self.all_problems().next()?;
        Some(match self.all_problems().count() - 1 {
            0 => first.into(),
            count => format!("{first} (F1 lists {count} more)"),
        })
    }

    /// Replaces the user's bindings. The mode stays as it is, unless it no longer exists.
    pub(crate) fn reload(&mut self, file: &str) {
        let old = std::mem::take(self);
        let had_initial_mode = old.keymap.initial_mode().is_some();
        *self = Self::new(old.keymap, file);
        for (package, text) in &old.packaged {
            let problems = self.keymap.load_below(text);
            self.problems.extend(
                problems
                    .iter()
                    .map(|it| format!("package {package}: {}", it.cause())),
            );
        }
        self.packaged = old.packaged;
        self.tools = old.tools;
        self.snippet_problems = old.snippet_problems;
        self.key_note = old.key_note;
        match old.mode {
            Some(mode) if self.keymap.has_mode(&mode) => self.mode = Some(mode),
            None if had_initial_mode => self.mode = None,
            _ => {}
        }
    }

    /// Replaces the keymaps of packages. Returns whether they have changed.
    pub(crate) fn set_packaged(&mut self, keymaps: Vec<(String, String)>) -> bool {
        let has_changed = self.packaged != keymaps;
        if has_changed {
            self.packaged = keymaps;
            let file = std::mem::take(&mut self.file);
            self.reload(&file);
        }
        has_changed
    }

    /// Reads the preset and the keymaps of tools, after they or the user's bindings have changed.
    pub(crate) fn load_tools(&mut self, ws: &Workspace) {
        if ws.session.is_attached() {
            self.keymap.set_acme(ws.session.is_acme());
            self.tools.load(ws.state(), &self.keymap);
        }
    }

    pub(crate) fn table(&self, ws: &Workspace) -> &Table {
        self.tables.get(ws, self.keymap.actions())
    }

    pub(crate) fn tool_defaults(&self, ws: &Workspace) -> &Layer {
        self.tool_defaults.get_or_init(|| tool_layer(ws.state()))
    }

    /// Drops the table after a change to the session, unless that is known not to affect it.
    /// Returns whether it did.
    pub(crate) fn outdate_table(&mut self, change: Option<&MetaOp>) -> bool {
        if matches!(
            change,
            None | Some(MetaOp::Setting { .. } | MetaOp::Attach { .. } | MetaOp::Detach { .. })
        ) {
            self.tool_defaults.take();
        }

        let is_affected = match change {
            Some(MetaOp::Setting { key, .. }) => {
                records::COMMAND.parameter(key).is_some()
                    || records::LANGUAGE_COMMANDS.parameter(key).is_some()
                    || records::TOOL_CARD.parameter(key).is_some()
                    || records::TOOL_STARTED.parameter(key).is_some()
            }
            Some(op) => matches!(op, MetaOp::Detach { .. }),
            None => true,
        };
        if is_affected {
            self.tables = Tables::default();
        }
        is_affected
    }

    /// Returns the rows of the menu, if it is open.
    pub(crate) fn shown_menu(&self, ws: &Workspace) -> Option<KeyHints<Key>> {
        self.menu.as_ref()?;
        Some(self.next_keys(ws, Keyboard::Window))
    }

    /// Opens a part of the menu, and returns its popup.
    pub(crate) fn open_menu(&mut self, ws: &Workspace, path: Vec<char>) -> KeyHints<Key> {
        self.cancel_sequence();
        self.menu = Some(path);
        self.next_keys(ws, Keyboard::Window)
    }

    /// Names the key that opens the menu from the focused window, if there is one.
    pub(crate) fn menu_key(&self, ws: &Workspace) -> Option<String> {
        let in_terminal = terminal::has_focus(ws);
        if ws.has_vim_keys() && !in_terminal {
            return Some("Space".into());
        }
        let scope = if in_terminal {
            Scope::Terminal
        } else {
            Scope::Editor(None)
        };
        let menu = Input::Action(Action::MENU);
        if let Some(binding) = self.keymap.first_binding(scope, &menu) {
            return Some(binding.label());
        }
        // The user's own sequences may start with the default key.
        let default = Key::parse(self.keymap.action(Action::MENU.0)?.keys).ok()?;
        let found = self.keymap.lookup(scope, &[], default, |_| None);
        let is_shared =
            matches!(found, Some(Lookup::Prefix(keys)) if self.keymap.opens_menu(&keys));
        is_shared.then(|| default.to_string())
    }

    /// Names one way to perform an input: the menu's, or else a key. It is cheap enough for every
    /// frame.
    pub(crate) fn key_for(&self, ws: &Workspace, input: &Input) -> Option<String> {
        let path = self
            .table(ws)
            .row_for(ws, input)
            .and_then(|row| row.listing.menu.first());
        let in_menu = self
            .menu_key(ws)
            .zip(path)
            .map(|(root, path)| menu::label(&root, path));
        let bound = || {
            Some(
                self.keymap
                    .first_binding(Scope::Editor(None), input)?
                    .label(),
            )
        };
        in_menu.or_else(bound)
    }

    /// Returns the names of a row's keys. Those that every terminal can send come first.
    pub(crate) fn keys_of(&self, ws: &Workspace, active: &[Binding], row: &Row) -> Vec<String> {
        let bound = active
            .iter()
            .filter(|binding| matches!(&binding.target.inputs[..], [only] if row.is_for(only)));
        let (mut plain, mut other) = (Vec::new(), Vec::new());
        for binding in bound {
            match binding.keys.iter().all(|key| is_plain(*key)) {
                true => plain.push(binding.label()),
                false => other.push(binding.label()),
            }
        }
        let root = self.menu_key(ws);
        if row.input == Input::Action(Action::MENU) {
            return Vec::from_iter(root);
        }
        let path = row.listing.menu.first();
        let in_menu = root.zip(path).map(|(root, path)| menu::label(&root, path));
        if terminal::has_focus(ws) {
            // The program gets the editor's keys.
            plain.clear();
        }
        plain.into_iter().chain(in_menu).chain(other).collect()
    }

    /// Returns the mode to show: a tool's if it applies in the focused view, or else the user's.
    pub(crate) fn mode(&self, ws: &Workspace) -> Option<String> {
        self.tools.mode_label(ws).or_else(|| self.mode.clone())
    }

    pub(crate) fn is_in_sequence(&self) -> bool {
        !self.typed.is_empty() || self.menu.is_some()
    }

    /// Returns the start of the sequence that waits for its next key.
    pub(crate) fn typed(&self) -> &[Key] {
        &self.typed
    }

    pub(crate) fn cancel_sequence(&mut self) {
        self.tools.declined = None;
        self.typed = Sequence::default();
        self.menu = None;
        self.selected = None;
        self.paused_at = None;
    }

    /// Handles a pause in a sequence of vim keys.
    pub(crate) fn on_deadline(&mut self, ws: &Workspace, to: Option<Keyboard>) -> Option<Press> {
        self.paused_at.take_if(|at| *at <= ws.now)?;
        Some(match to? {
            Keyboard::Vim(mode) if self.keymap.is_ambiguous(mode, &self.typed) => {
                Press::Used(unmapped(&std::mem::take(&mut self.typed)))
            }
            to => Press::Prefix(Some(self.next_keys(ws, to))),
        })
    }

    pub(crate) const fn is_quoting(&self) -> bool {
        self.is_quoting
    }

    pub(crate) fn quote_next_key(&mut self, ws: &mut Workspace) {
        self.is_quoting = true;
        ws.info("the next key goes to the program");
    }

    /// Returns the first input that an input stands for, without acting on it.
    pub(crate) fn peek(&self, ws: &Workspace, input: Input, to: Keyboard) -> Option<Input> {
        let Input::Key(key) = input else {
            return Some(input);
        };
        let key = self.meant_key(key);
        match self.step_in_menu(ws, key, to, true) {
            Some(menu::Step::Chosen(inputs)) => inputs.into_iter().next(),
            Some(menu::Step::Submenu(_) | menu::Step::Nothing) => None,
            None => self.lookup(ws, key, to, true)?.into_input(),
        }
    }

    /// Applies the keymap to an input, which may continue a sequence or change the mode.
    pub(crate) fn press(
        &mut self,
        ws: &mut Workspace,
        input: &Input,
        to: Keyboard,
        is_mapped: bool,
    ) -> Press {
        let press = self.interpret(ws, input, to, is_mapped);
        if !self.is_in_sequence() {
            self.tools.declined = None;
            self.selected = None;
        }
        press
    }

    fn interpret(
        &mut self,
        ws: &mut Workspace,
        input: &Input,
        to: Keyboard,
        is_mapped: bool,
    ) -> Press {
        self.paused_at = None;
        self.tool_key = None;
        let is_for_menu = std::mem::take(&mut self.expects_menu_key);
        let clicked = self.clicked_key(ws, input, to).map(Input::Key);
        let input = clicked.as_ref().unwrap_or(input);
        let &Input::Key(key) = input else {
            if matches!(to, Keyboard::Vim(Mode::Insert))
                && self.keymap.is_ambiguous(Mode::Insert, &self.typed)
                && !self.typed.is_empty()
            {
                let typed = unmapped(&std::mem::take(&mut self.typed));
                return Press::Used([typed, vec![input.clone()]].concat());
            }
            let was_in_sequence = self.is_in_sequence();
            // The release of the click that has opened the popup must not close it.
            if was_in_sequence && matches!(input.mouse_kind(), Some(MouseKind::Up(_))) {
                return Press::Prefix(Some(self.next_keys(ws, to)));
            }
            self.menu = None;
            self.typed = Sequence::default();
            self.is_quoting = false;
            // A click must not reach text that the popup covers.
            let is_click = matches!(input.mouse_kind(), Some(MouseKind::Down(_)));
            if was_in_sequence && is_click {
                return Press::Used(Vec::new());
            }
            return Press::Single(Some(input.clone()));
        };
        if is_for_menu && to != Keyboard::Overlay && self.tools.mode_label(ws).is_none() {
            self.tools.set_mode(None);
            if key.text().is_some() {
                ws.info("the key was ignored, because the menu is not available here");
                return Press::Used(Vec::new());
            }
        }
        if let Some(tool) = self.tools.stranded.owner(key)
            && !(self.is_in_sequence() || to == Keyboard::Overlay || terminal::has_focus(ws))
        {
            ws.error(&format!(
                "{key} was ignored, because {tool} has stopped; try again, or close its panels"
            ));
            return Press::Used(Vec::new());
        }
        let key = self.meant_key(key);
        let step = self.step_in_menu(ws, key, to, is_mapped);
        self.selected = match step {
            Some(menu::Step::Nothing) => menu::selection_after(&self.next_keys(ws, to), key),
            _ => None,
        };
        match step {
            _ if self.selected.is_some() => Press::Prefix(Some(self.next_keys(ws, to))),
            Some(step) => self.follow_menu(ws, key, to, step),
            None => self.follow_keymap(ws, key, to, is_mapped),
        }
    }

    /// Returns the key of the menu's selected row in place of Enter.
    fn meant_key(&self, key: Key) -> Key {
        let selected = self.selected.filter(|_| key == Key::new(Code::Enter));
        selected.unwrap_or(key)
    }

    /// Returns the key of the row in the popup that an input clicks on.
    fn clicked_key(&self, ws: &Workspace, input: &Input, to: Keyboard) -> Option<Key> {
        let Input::Mouse(mouse) = input else {
            return None;
        };
        if !self.is_in_sequence() || !mouse.is_press() || ws.geometry.is_browser {
            return None;
        }
        let size = ws.geometry.inner_size();
        self.next_keys(ws, to).key_at(size, mouse.x, mouse.y)
    }

    /// Returns what a key does in the menu, unless it is closed or a keymap has a use for the key.
    fn step_in_menu(
        &self,
        ws: &Workspace,
        key: Key,
        to: Keyboard,
        is_mapped: bool,
    ) -> Option<menu::Step> {
        let path = self.menu.as_ref()?;
        let step = menu::step(self.table(ws), path, key, terminal::has_focus(ws));
        let own = (!self.typed.is_empty()).then(|| self.lookup(ws, key, to, is_mapped));
        let is_taken = match own.flatten() {
            Some(Lookup::Bound(target)) => !target.is_nothing(),
            Some(Lookup::Prefix(_)) => !matches!(step, menu::Step::Submenu(_)),
            None => false,
        };
        (!is_taken).then_some(step)
    }

    fn follow_menu(
        &mut self,
        ws: &mut Workspace,
        key: Key,
        to: Keyboard,
        step: menu::Step,
    ) -> Press {
        let old = self.menu.take().unwrap_or_default();
        let mut typed = std::mem::take(&mut self.typed).to_vec();
        match step {
            menu::Step::Submenu(path) => {
                if path.len() < old.len() {
                    typed.pop();
                } else if path.len() > old.len() && !typed.is_empty() {
                    typed.push(key.canonical());
                }
                self.typed = typed.into();
                self.menu = Some(path);
                Press::Prefix(Some(self.next_keys(ws, to)))
            }
            menu::Step::Chosen(inputs) => Press::Used(inputs),
            menu::Step::Nothing => {
                if key.code != Code::Esc {
                    ws.info(format!("{} is not in that menu", key.label()));
                }
                // It ends a count, and a macro.
                let has_commands = to.vim_mode().is_some_and(|mode| mode != Mode::Insert);
                let unknown = has_commands.then(|| Token::Word(Word::Unknown).into());
                Press::Used(Vec::from_iter(unknown))
            }
        }
    }

    /// Returns whether the first key of a sequence opens the menu.
    fn starts_menu(&self, keys: &[Key], found: Option<&Lookup>, to: Keyboard) -> bool {
        let is_leader = keys[0].text() == Some(' ')
            || self.keymap.leader().map(Key::canonical) == Some(keys[0]);
        let has_leader = matches!(
            to.vim_mode(),
            Some(Mode::Normal | Mode::Visual | Mode::Panel)
        );
        match found {
            _ if matches!(to, Keyboard::Overlay | Keyboard::Literal) => false,
            Some(Lookup::Bound(target)) => target.inputs == [Input::Action(Action::MENU)],
            Some(Lookup::Prefix(_)) => self.keymap.opens_menu(keys) || is_leader && has_leader,
            None => false,
        }
    }

    fn follow_keymap(
        &mut self,
        ws: &mut Workspace,
        key: Key,
        to: Keyboard,
        is_mapped: bool,
    ) -> Press {
        let found = self.lookup(ws, key, to, is_mapped);
        let was_in_menu = self.menu.take().is_some();
        let typed = std::mem::take(&mut self.typed);
        self.is_quoting = false;
        let first = [key.canonical()];
        if typed.is_empty() && self.starts_menu(&first, found.as_ref(), to) {
            ws.clear_message();
            self.typed = first.to_vec().into();
            self.menu = Some(Vec::new());
            return Press::Prefix(Some(self.next_keys(ws, to)));
        }
        let mut target = match found {
            Some(Lookup::Bound(target)) if typed.is_empty() || !target.is_nothing() => target,
            Some(Lookup::Prefix(keys)) => {
                ws.clear_message();
                let is_prompt = was_in_menu || keys[0].alt || keys[0].text() == Some(' ');
                let waits = matches!(to, Keyboard::Vim(mode) if !is_prompt || mode == Mode::Insert);
                self.typed = keys;
                self.paused_at = waits.then(|| ws.now.after(PAUSE_MS));
                return Press::Prefix((!waits).then(|| self.next_keys(ws, to)));
            }
            _ => return self.unbound(ws, &typed, key, to),
        };
        if !ws.session.is_acme() {
            // A key that the user has bound to a clipboard command acts like the default key.
            for input in &mut target.inputs {
                *input = input.as_clipboard_key().unwrap_or_else(|| input.clone());
            }
        }
        // The tool could have put any text at the cursor.
        if self.tools.declined.is_some() && target.inputs.iter().any(Input::executes_text) {
            ws.error(&"a key that a tool passes on cannot execute text");
            return Press::Used(Vec::new());
        }
        if let (None, [Input::Tool { .. }]) = (&target.switch, &target.inputs[..])
            && let Some((offer, yields)) =
                self.tools.offer(ws, to.vim_mode(), is_mapped, &typed, key)
        {
            if offer.is_typing && ws.session.is_offline() {
                return Press::Passed(offer);
            }
            self.tool_key = yields.then_some(key);
            self.offer = Some(offer);
            return Press::Single(target.inputs.pop());
        }
        match target.switch {
            Some(Switch::Enter(mode)) => self.mode = Some(mode),
            Some(Switch::Leave) if self.tools.mode_label(ws).is_some() => self.tools.set_mode(None),
            Some(Switch::Leave) => self.mode = None,
            Some(Switch::Tool(tool, mode)) => self.tools.switch(tool, mode),
            None if matches!(
                target.inputs[..],
                [Input::Vim(VimInput(Token::Unmapped(_)))]
            ) => {}
            None if typed.is_empty() && target.inputs.len() <= 1 => {
                return Press::Single(target.inputs.pop());
            }
            None => {}
        }
        ws.clear_message();
        Press::Used(target.inputs)
    }

    fn unbound(&self, ws: &mut Workspace, typed: &Sequence, key: Key, to: Keyboard) -> Press {
        let name = key.canonical();
        if typed.is_empty() {
            if key.text().is_some()
                && let Some(mode) = self.mode(ws)
            {
                ws.info(format!("{name} is not bound in the mode {mode}"));
            }
            return Press::Single(None);
        }
        if let Keyboard::Vim(mode) = to {
            let keys = [typed, &[key][..]].concat();
            if self.keymap.is_ambiguous(mode, typed) {
                return Press::Used(unmapped(&keys));
            }
            // A tool's `d x` leaves `d w` as it is.
            if self.tools.continues_in_vim(ws, mode, typed)
                && self
                    .keymap
                    .built_in(mode)
                    .any(|binding| typed.starts_with(&binding.keys))
            {
                let start = notation::as_typed(typed)
                    .into_iter()
                    .map(|key| Input::from(Token::Unmapped(key)));
                return Press::Used(start.chain([key.into()]).collect());
            }
            if key.code != Code::Esc {
                ws.info(format!("{} is not bound", notation::label(&keys)));
            }
            return Press::Used(vec![Token::Word(Word::Unknown).into()]);
        }
        if key.code != Code::Esc {
            ws.info(format!("{typed} {name} is not bound"));
        }
        Press::Used(Vec::new())
    }

    fn next_keys(&self, ws: &Workspace, to: Keyboard) -> KeyHints<Key> {
        let own = self.continuations(ws, to);
        let Some(path) = &self.menu else {
            let title = match to {
                Keyboard::Vim(_) => notation::label(&self.typed),
                _ => self.typed.to_string(),
            };
            return KeyHints::new(title, own);
        };
        let mut popup = menu::popup(ws, self.table(ws), path, own);
        popup.selected = popup
            .hints
            .iter()
            .position(|hint| hint.key == self.selected);
        popup
    }

    /// Lists the keys that the keymaps have after the typed ones.
    fn continuations(&self, ws: &Workspace, to: Keyboard) -> Vec<Hint<Key>> {
        if self.typed.is_empty() {
            return Vec::new();
        }
        let layers = self.tool_layers(ws, to, true);
        let scope = self.scope(ws, to, &layers, true);
        let mut tools = Layer::default();
        if !matches!(scope, Scope::Terminal) {
            tools = tool_layer(ws.state());
        }
        let bindings: Vec<_> = self
            .keymap
            .continuations(scope, &tools, &self.typed)
            .filter(|binding| !binding.is_vim || !binding.source.is_empty())
            .collect();
        let mut hints: Vec<Hint<Key>> = Vec::new();
        for binding in &bindings {
            let (keys, rest) = binding.keys.split_at(self.typed.len() + 1);
            let key = keys[self.typed.len()];
            if hints.iter().any(|hint| hint.key == Some(key)) {
                continue;
            }
            let label = match rest {
                [] => self.describe(ws, binding),
                _ => self.describe_prefix(&bindings, keys),
            };
            let name = match to {
                Keyboard::Vim(_) if self.menu.is_none() => notation::label(&[key]),
                _ => menu::key_name(key),
            };
            hints.push(Hint::new(name, label, Some(key)));
        }
        hints
    }

    pub(crate) fn describe(&self, ws: &Workspace, binding: &Binding) -> String {
        let row = match &binding.target.inputs[..] {
            [only] if binding.target.switch.is_none() => self.table(ws).row_for(ws, only),
            _ => None,
        };
        match (row, &binding.target.inputs[..]) {
            (Some(row), _) => row.label().into(),
            (None, [Input::Tool { line, .. }]) => capitalized(&words_of(line).to_lowercase()),
            _ if binding.is_vim => capitalized(&binding.source),
            _ => binding.source.clone(),
        }
    }

    /// Names the group of the actions whose keys start with `keys`, if they are all in one.
    fn describe_prefix(&self, bindings: &[&Binding], keys: &[Key]) -> String {
        let group = |binding: &&Binding| {
            let mut actions = self.keymap.actions().iter();
            let inputs = &binding.target.inputs;
            let action = actions.find(|action| *inputs == std::slice::from_ref(&action.input));
            action.map(|action| action.group)
        };
        let longer = bindings.iter().filter(|binding| binding.continues(keys));
        let mut groups = longer.map(group);
        match groups.next().flatten() {
            Some(first) if groups.all(|group| group == Some(first)) => format!("{first}…"),
            _ => "More keys…".into(),
        }
    }

    fn scope<'a>(
        &'a self,
        ws: &Workspace,
        to: Keyboard,
        tools: &'a ToolLayers<'a>,
        is_mapped: bool,
    ) -> Scope<'a> {
        let has_overlay = to == Keyboard::Overlay;
        let mode = self.mode.as_deref();
        if !has_overlay && terminal::has_focus(ws) {
            Scope::Terminal
        } else if let (Keyboard::Vim(vim), None, false) = (to, mode, tools.is_modal) {
            Scope::Vim {
                mode: vim,
                is_mapped,
                tools,
            }
        } else if has_overlay
            || to == Keyboard::Literal
            || ws.focus.is_some_and(|view| is_for_letters(ws, view))
        {
            Scope::Overlay
        } else if to == Keyboard::Assist || tools.layers.is_empty() {
            Scope::Editor(mode)
        } else {
            Scope::Tools(mode, tools)
        }
    }

    fn tool_layers(&self, ws: &Workspace, to: Keyboard, is_mapped: bool) -> ToolLayers<'_> {
        let mode = to.vim_mode();
        let mut found = self.tools.layers(ws, mode, is_mapped);
        let of_window = self.window.layers(ws, mode, self.tools.are_listed);
        found.layers.extend(of_window);
        found
    }

    /// A key that a program should receive is bound to itself.
    fn lookup(
        &self,
        ws: &Workspace,
        mut key: Key,
        to: Keyboard,
        is_mapped: bool,
    ) -> Option<Lookup> {
        key.is_control_character |= matches!(key.code, Code::Char('a' | 'h' | 'i' | 'j'))
            && key.ctrl
            && (ws.has_vim_keys() || win::has_program(ws, ws.command_view()));
        let tools = self.tool_layers(ws, to, is_mapped);
        let scope = self.scope(ws, to, &tools, is_mapped);
        let is_first = self.typed.is_empty();
        if is_first
            && !(self.is_quoting || to == Keyboard::Overlay)
            && let Some(found) = self.tools.in_own_terminal(ws, key)
            && !self.keymap.is_bound_for_terminals(key)
        {
            return Some(found);
        }
        let for_program = || Lookup::of(key);
        let found = self.keymap.lookup(scope, &self.typed, key, |keys| {
            if keys == [Key::new(Code::F(2))] && f2_takes_over(ws) {
                return Some(Lookup::of(Input::Action(Action::TAKE_OVER)));
            }
            let found = self.tool_defaults(ws).lookup(keys);
            found.or_else(|| ctrl_shift_v(ws, keys, to).map(Lookup::of))
        });
        if to == Keyboard::Literal
            && !matches!(key.code, Code::Enter | Code::Tab)
            && let Some(c) = notation::character_of(key).filter(char::is_ascii_control)
        {
            return Some(Lookup::of(Token::Word(Word::Control(c))));
        }
        match scope {
            Scope::Terminal if is_first => {
                let found = found.or_else(|| self.in_project_terminal(ws, key));
                let is_free = ws.session.is_acme() && self.keymap.is_free_in_acme(key);
                let is_passed = matches!(&found, Some(Lookup::Bound(to)) if to.is_nothing());
                if found.is_none() || self.is_quoting || is_free || is_passed {
                    return Some(for_program());
                }
                found
            }
            Scope::Tools(..) if opens_for_tool(ws, &tools, &self.typed, key) => None,
            _ => {
                let is_control = to != Keyboard::Overlay && win::control_key(ws, key).is_some();
                if is_control && (is_first || found.is_none()) {
                    return Some(for_program());
                }
                found
            }
        }
    }

    /// The project's terminal leaves the editor its keys for the palette, errors and quitting.
    fn in_project_terminal(&self, ws: &Workspace, key: Key) -> Option<Lookup> {
        if !terminal::project::has_focus(ws) {
            return None;
        }
        let input = self.keymap.resolve(key.into())?;
        matches!(input.kind(), Kind::Palette | Kind::Location | Kind::Exit)
            .then(|| Lookup::of(input))
    }

    /// Returns the bindings that apply in a window outside modes, the user's first.
    pub(crate) fn in_editor(&self, ws: &Workspace) -> Vec<Binding> {
        let tools = tool_layer(ws.state());
        let none = ToolLayers::default();
        let scope = match ws.has_vim_keys() {
            true => Scope::Vim {
                mode: Mode::Normal,
                is_mapped: true,
                tools: &none,
            },
            false => Scope::Editor(None),
        };
        self.keymap.bindings(scope, &tools).cloned().collect()
    }
}

impl Part for Bindings {
    fn settle(&mut self, ws: &mut Workspace) {
        self.tools.report_clashes(ws, &self.keymap);
        self.tools.stranded.release(ws.state());
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.paused_at
    }
}

/// Returns whether a key needs neither Alt nor an F key, and is one that every terminal sends.
pub(crate) const fn is_plain(key: Key) -> bool {
    let is_symbol = matches!(key.code, Code::Char(c) if !c.is_ascii_alphabetic());
    let is_special = key.alt || matches!(key.code, Code::F(_)) || key.legacy_form().is_some();
    !(is_special || key.ctrl && is_symbol)
}

/// Returns the inputs for keys that have turned out not to be a mapping. Only the first is certain
/// not to start one.
fn unmapped(keys: &[Key]) -> Vec<Input> {
    let keys = notation::as_typed(keys).into_iter().enumerate();
    keys.map(|(index, key)| {
        if index == 0 {
            Token::Unmapped(key).into()
        } else {
            key.into()
        }
    })
    .collect()
}

/// Ctrl-Shift-V previews a file, as in VS Code. It remains the terminals' key to paste in a field,
/// and with the keys that do not follow VS Code.
fn ctrl_shift_v(ws: &Workspace, keys: &[Key], to: Keyboard) -> Option<Input> {
    if !matches!(keys, [key] if Input::Key(*key).is_key("Ctrl-Shift-V")) {
        return None;
    }
    if ws.has_vim_keys() || ws.session.is_acme() || to == Keyboard::Overlay {
        return Some(Input::Edit(Edit::Paste { selects: false }));
    }
    Some(Input::command("Preview"))
}

/// F2 takes over where it cannot rename: in a watcher, and in plain text beside another UI.
fn f2_takes_over(ws: &Workspace) -> bool {
    let buffer = ws.focused_body().and_then(|view| ws.buffer(view));
    let is_plain =
        buffer.is_none_or(|buffer| BufferSettings::new(ws.state(), buffer).language().is_none());
    !ws.session.client.can_lead() || is_plain && ws.session.has_company()
}

/// Returns whether a view has a use of its own for letters, which no mode may take from it.
fn is_for_letters(ws: &Workspace, view: ViewId) -> bool {
    win::is_input_hidden(ws, view) || ws.copying == Some(view)
}

/// Returns whether a tool binds keys to `newline` where that opens a file or follows a link.
fn opens_for_tool(ws: &Workspace, tools: &ToolLayers<'_>, typed: &[Key], key: Key) -> bool {
    let view = ws.command_view();
    let opens = is_listing(ws, view) || view.window().is_some_and(|id| is_help(ws.state(), id));
    let bound = |key: Key| {
        let keys = [typed, &[key]].concat();
        tools.layers.iter().find_map(|layer| layer.lookup(&keys))
    };
    let input = || key.forms().find_map(bound)?.into_input();
    opens && input() == Some(Input::Edit(Edit::Newline))
}

/// Returns the names of the keys that perform an action or command.
pub(crate) fn keys_for(bindings: &[Binding], input: &Input) -> Vec<String> {
    let found = bindings.iter().filter(
        |binding| matches!(&binding.target.inputs[..], [only] if input.is_equivalent(only)),
    );
    found.map(Binding::label).collect()
}

/// Returns the default keys of tools, and below them the presets' for the commands of roles.
/// A tool can bind only commands that it offers or is about to offer, and no key that types.
pub(crate) fn tool_layer(state: &State) -> Layer {
    let meta = state.meta();
    let mut layer = Layer::default();
    let mut bind = |name: &str, input: &dyn Fn() -> Option<Input>| {
        if let Ok(keys) = Sequence::parse(name)
            && (keys[0].ctrl || keys[0].alt || matches!(keys[0].code, Code::F(_)))
            && layer.lookup(&keys).is_none()
            && let Some(input) = input()
        {
            layer.extend([Binding::new(keys, input)]);
        }
    };

    let mut all: Vec<_> = records::TOOL_KEYS.members(meta).collect();
    all.order_by_cached_key(|(tool, _)| {
        let profile = roles::profile(meta, tool);
        roles::KeyRank::new(profile.is_bundled, !profile.roles.is_empty())
    });
    for (tool, bindings) in all {
        for (name, line) in bindings {
            bind(name, &|| tools::input_for_key(state, tool, line));
        }
    }
    for &(name, command) in ROLE_KEYS {
        bind(name, &|| {
            meta.tool_of(command).map(|_| Input::command(command))
        });
    }
    if !preset::is_acme(state) {
        for (name, command) in STANDARD_KEYS {
            bind(name, &|| Some(Input::command(command)));
        }
        bind("Shift-F9", &|| Some(Input::Action(Action::ALLOW_COPY)));
    }
    // Released tools may have the last two, so outside terminals they are not among the defaults.
    bind(CANCEL_KEY, &|| Some(Input::Action(Action("cancel-wait"))));
    layer
}
