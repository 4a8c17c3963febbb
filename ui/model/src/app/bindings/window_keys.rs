//! The keys that apply only in a comparison or in a list.

use apex_replica::ids::ViewId;

use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::input::Input;
use crate::input::key::{Key, Sequence};
use crate::input::keymap::{Binding, Keymap, Layer};
use crate::input::vim::notation;
use crate::input::vim::word::{Mode, Token, Word};

const SHOW_KEYS: &str = "show-keys";
pub(crate) const CLOSE_PANEL: &str = "close-panel";
pub(crate) const FILTER_ROWS: &str = "filter-rows";

/// The layers for the focused view.
#[derive(Debug, Default)]
pub(crate) struct WindowKeys {
    view: Option<ViewId>,
    standard: Layer,
    /// The letters of a comparison's built-in list. They apply while the keys are listed.
    listed: Layer,
    vim: Layer,
    /// The keys that follow vim's `d`.
    operator: Layer,
}

impl WindowKeys {
    pub(crate) fn new(ws: &Workspace, keymap: &Keymap) -> Self {
        let state = ws.state();
        let view = ws.command_view();
        let mut new = Self {
            view: Some(view),
            ..Self::default()
        };
        let is_list = ws.kind(view) == WindowKind::List;
        let letters = if is_list {
            &mut new.standard
        } else {
            &mut new.listed
        };
        for (key, line) in state
            .buffer_of(view)
            .into_iter()
            .flat_map(|id| state.list_keys(id))
        {
            let input = Input::Tool {
                tool: String::new(),
                line: line.into(),
            };
            letters.extend(Sequence::parse(key).map(|keys| Binding::new(keys, input)));
        }
        let is_side = ws.comparisons.side_of(view).is_some();
        let is_read_only = is_list || is_side && ws.require_writable(view).is_err();
        if is_read_only && ws.has_vim_keys() {
            // `?` searches backwards.
            new.add_vim_keys("g?", SHOW_KEYS, "list the keys");
        } else if is_list {
            let keys = Sequence::parse("?");
            new.standard
                .extend(keys.map(|keys| Binding::new(keys, Input::action(SHOW_KEYS))));
        }
        if is_list {
            new.add_list_keys(ws, keymap);
        }
        let list = ws.comparisons.shown().and_then(|open| open.list(state));
        let is_in_list = list.map(ViewId::Body) == Some(view);
        for action in keymap.actions() {
            let Some([key, vim_keys]) = action.listing.comparison_keys else {
                continue;
            };
            let applies = match action.name {
                // In the list, these keys close the list as they do any window.
                "close-comparison" => is_side,
                "next-compared-file" | "previous-compared-file" if list.is_none() => false,
                _ => is_side || is_in_list,
            };
            if !applies {
                continue;
            }
            let standard =
                Sequence::parse(key).map(|keys| Binding::new(keys, action.input.clone()));
            let standard = standard.ok();
            new.standard
                .extend(standard.filter(|binding| !keymap.is_bound_by_user(binding)));
            new.add_vim_keys(vim_keys, action.name, action.help);
        }
        new
    }

    /// Adds the keys that all lists have, unless their tool binds them.
    fn add_list_keys(&mut self, ws: &Workspace, keymap: &Keymap) {
        let mut keys = vec![("q", CLOSE_PANEL)];
        if ws.has_vim_keys() {
            // `/` searches, and `j` and `k` are motions anyway.
            self.add_vim_keys("g/", FILTER_ROWS, "filter the rows");
        } else {
            keys.extend([("/", FILTER_ROWS), ("j", "cursor-down"), ("k", "cursor-up")]);
        }

        for (key, name) in keys {
            let found = Sequence::parse(key).ok().zip(keymap.action(name));
            let binding = found.map(|(keys, action)| Binding::new(keys, action.input.clone()));
            self.standard.extend(binding);
        }
    }

    fn add_vim_keys(&mut self, keys: &str, action: &'static str, help: &str) {
        let (layer, keys) = match keys.strip_prefix('d') {
            Some(rest) => (&mut self.operator, rest),
            None => (&mut self.vim, keys),
        };
        let keys = Vec::from_iter(notation::parse(keys).into_iter().map(Key::canonical));
        layer.extend([Binding {
            source: help.into(),
            is_vim: true,
            ..Binding::new(keys.into(), Token::Word(Word::Counted(action)).into())
        }]);
    }

    /// Returns the layers that apply in a mode of vim keys, or without them.
    pub(crate) fn layers(
        &self,
        ws: &Workspace,
        mode: Option<Mode>,
        are_listed: bool,
    ) -> impl Iterator<Item = &Layer> + use<'_> {
        let listed = are_listed.then_some(&self.listed);
        let layers = match mode {
            _ if ws.focus != self.view => [None; 3],
            None | Some(Mode::Insert) => [listed, Some(&self.standard), None],
            Some(Mode::Operator) => [Some(&self.operator), None, None],
            Some(Mode::Normal | Mode::Visual | Mode::Panel) => {
                [listed, Some(&self.standard), Some(&self.vim)]
            }
        };
        layers
            .into_iter()
            .flatten()
            .filter(|layer| layer.iter().next().is_some())
    }
}
