//! The keys that apply only in a comparison and in its list.

use apex_core::ids::ViewId;

use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Key, Sequence};
use crate::input::keymap::{Binding, Keymap, Layer};
use crate::input::vim::notation;
use crate::input::vim::word::{Mode, Token, Word};

/// The comparisons in which an action is of use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Needs {
    Nothing,
    List,
    Editable,
    BothEditable,
}

pub(crate) struct Row {
    pub(crate) action: &'static str,
    pub(crate) label: &'static str,
    pub(crate) key: &'static str,
    pub(crate) vim_keys: &'static str,
    pub(crate) needs: Needs,
}

/// In the order in which they are shown.
#[rustfmt::skip]
pub(crate) const ROWS: [Row; 10] = [
    row(["next-change", "next", "Alt-J", "]c"], Needs::Nothing),
    row(["previous-change", "previous", "Alt-Shift-J", "[c"], Needs::Nothing),
    row(["take-change", "take", "Alt-T", "do"], Needs::Editable),
    row(["other-side", "other side", "Alt-O", "<C-w>w"], Needs::Nothing),
    row(["close-comparison", "close", "Alt-D", "<Space>c"], Needs::Nothing),
    row(["next-compared-file", "next file", "Alt-.", "]f"], Needs::List),
    row(["previous-compared-file", "previous file", "Alt-,", "[f"], Needs::List),
    row(["give-change", "give", "Alt-G", "dp"], Needs::BothEditable),
    row(["take-all-changes", "take all", "Alt-Shift-T", "dO"], Needs::Editable),
    row(["toggle-inline", "layout", "Alt-C", "<Space>i"], Needs::Nothing),
];

const fn row([action, label, key, vim_keys]: [&'static str; 4], needs: Needs) -> Row {
    Row {
        action,
        label,
        key,
        vim_keys,
        needs,
    }
}

/// The layers for the focused view.
#[derive(Debug, Default)]
pub(crate) struct ComparisonKeys {
    view: Option<ViewId>,
    standard: Layer,
    vim: Layer,
    /// The keys that follow vim's `d`.
    operator: Layer,
}

impl ComparisonKeys {
    pub(crate) fn new(ws: &Workspace, keymap: &Keymap) -> Self {
        let state = ws.state();
        let view = ws.command_view();
        let mut new = Self {
            view: Some(view),
            ..Self::default()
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
            new.standard
                .extend(Sequence::parse(key).map(|keys| Binding::new(keys, input)));
        }
        let list = ws
            .comparisons
            .shown()
            .and_then(|open| open.list(state))
            .map(ViewId::Body);
        let is_in_list = list == Some(view);
        if ws.comparisons.side_of(view).is_none() && !is_in_list {
            return new;
        }
        let rows = ROWS
            .iter()
            .filter(|row| row.needs != Needs::List || list.is_some());
        // In the list, these keys close the list as they do any window.
        for row in rows.filter(|row| !is_in_list || row.action != "close-comparison") {
            let standard =
                Sequence::parse(row.key).map(|keys| Binding::new(keys, Input::action(row.action)));
            new.standard.extend(
                standard
                    .ok()
                    .filter(|binding| !keymap.is_bound_by_user(binding)),
            );
            let (layer, keys) = match row.vim_keys.strip_prefix('d') {
                Some(rest) => (&mut new.operator, rest),
                None => (&mut new.vim, row.vim_keys),
            };
            let keys: Vec<_> = notation::parse(keys)
                .into_iter()
                .map(Key::canonical)
                .collect();
            layer.extend([Binding {
                source: keymap
                    .action(row.action)
                    .map_or("", |action| action.help)
                    .into(),
                is_vim: true,
                ..Binding::new(keys.into(), Token::Word(Word::Counted(row.action)).into())
            }]);
        }
        new
    }

    /// Returns the layers that apply in a mode of vim keys, or without them.
    pub(crate) fn layers(
        &self,
        ws: &Workspace,
        mode: Option<Mode>,
    ) -> impl Iterator<Item = &Layer> + use<'_> {
        let layers = match mode {
            _ if ws.focus != self.view => [None, None],
            None | Some(Mode::Insert) => [Some(&self.standard), None],
            Some(Mode::Operator) => [Some(&self.operator), None],
            Some(Mode::Normal | Mode::Visual | Mode::Panel) => {
                [Some(&self.standard), Some(&self.vim)]
            }
        };
        layers
            .into_iter()
            .flatten()
            .filter(|layer| layer.iter().next().is_some())
    }
}
