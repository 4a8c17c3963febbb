//! The special keys in vim's command line and search line.

use super::LinePrefix;
use super::keys::Keys;
use super::scene::uses_clipboard;
use crate::app::workspace::Workspace;
use crate::input::key::{Code, Key};
use crate::input::vim::notation;
use crate::input::{Edit, Input, Motion};

impl Keys<'_> {
    /// Returns the inputs that a key stands for in such a line, unless it has its usual meaning.
    pub(crate) fn in_line(&mut self, ws: &mut Workspace, input: &Input) -> Option<Vec<Input>> {
        let prefix = self.vim.line_prefix.take();
        let key = match *input {
            Input::Key(key) if self.overlays.has_vim_line() => key,
            _ => return None,
        };
        let Key {
            code, ctrl, shift, ..
        } = key.canonical();
        let edit = match (prefix, code) {
            (Some(prefix), _) => self.after_line_prefix(ws, prefix, key),
            _ if key.alt => return None,
            (_, Code::Char(letter)) if ctrl => match letter {
                'b' => Some(Edit::Move(Motion::LineStart)),
                'p' => Some(Edit::Move(Motion::Up)),
                'n' => Some(Edit::Move(Motion::Down)),
                'd' | 'i' => Some(Edit::Tab),
                // It is for the keys of `:normal`.
                'o' if !shift => Some(Edit::Type('\x0f'.into())),
                'm' => Some(Edit::Newline),
                '[' => Some(Edit::Escape),
                'a' | 'c' | 'e' | 'h' | 'j' | 'u' | 'w' if !shift => return None,
                _ => {
                    self.vim.line_prefix = prefix_of(letter);
                    None
                }
            },
            (_, Code::Left) if shift => Some(Edit::Move(Motion::WordLeft)),
            (_, Code::Right) if shift => Some(Edit::Move(Motion::WordRight)),
            (_, Code::Enter) if ctrl => Some(Edit::Newline),
            (_, Code::F(2..)) => None,
            _ => return None,
        };
        Some(Vec::from_iter(edit.map(Input::Edit)))
    }

    fn after_line_prefix(
        &mut self,
        ws: &mut Workspace,
        prefix: LinePrefix,
        key: Key,
    ) -> Option<Edit> {
        self.vim.line_prefix = match (prefix, key.code) {
            (LinePrefix::Register, Code::Char('r' | 'o')) if key.ctrl => Some(prefix),
            (LinePrefix::Register, _) => return self.insertion_for(ws, key),
            (LinePrefix::Literal, _) => {
                let c = notation::character_of(key).filter(|c| *c != '\n')?;
                return Some(Edit::Type(c.into()));
            }
            (LinePrefix::Backslash, Code::Char('n' | 'g')) if key.ctrl => {
                return Some(Edit::Escape);
            }
            (LinePrefix::Digraph(2), Code::Char(_)) => Some(LinePrefix::Digraph(1)),
            (LinePrefix::Backslash | LinePrefix::Digraph(_), _) => None,
        };
        None
    }

    /// Returns the edit that Ctrl-R and a key stand for.
    fn insertion_for(&mut self, ws: &mut Workspace, key: Key) -> Option<Edit> {
        if key.text().is_some_and(|name| uses_clipboard(ws, name)) {
            return Some(Edit::Paste { selects: false });
        }
        let (vim, parts) = self.parts(ws);
        vim.text_for_line(parts, key).map(Edit::Insert)
    }
}

/// Returns the sequence that Ctrl and a letter start.
const fn prefix_of(letter: char) -> Option<LinePrefix> {
    match letter {
        'r' => Some(LinePrefix::Register),
        'v' | 'q' => Some(LinePrefix::Literal),
        'k' => Some(LinePrefix::Digraph(2)),
        '\\' => Some(LinePrefix::Backslash),
        _ => None,
    }
}
