//! The control keys in vim's command line and search line.

use super::Router;
use crate::app::vim::scene::uses_clipboard;
use crate::app::workspace::Workspace;
use crate::input::key::{Code, Key};
use crate::input::{Edit, Input, Motion};

impl Router {
    /// Returns the inputs that a key stands for in such a line, unless it has its usual meaning.
    pub(super) fn in_vim_line(&mut self, ws: &mut Workspace, input: &Input) -> Option<Vec<Input>> {
        let is_name = std::mem::take(&mut self.vim.line_awaits_register);
        let key = match *input {
            Input::Key(key) if self.overlays.has_vim_line() => key,
            _ => return None,
        };
        let edit = match key {
            _ if is_name => self.insertion_for(ws, key),
            Key {
                ctrl: true,
                alt: false,
                code: Code::Char(letter),
                ..
            } => match letter {
                'b' => Some(Edit::Move(Motion::LineStart)),
                'p' => Some(Edit::Move(Motion::Up)),
                'n' => Some(Edit::Move(Motion::Down)),
                'd' => Some(Edit::Tab),
                'a' | 'c' | 'e' | 'h' | 'j' | 'm' | 'q' | 'u' | 'v' | 'w' | '[' => return None,
                _ => {
                    self.vim.line_awaits_register = letter == 'r';
                    None
                }
            },
            _ => return None,
        };
        Some(Vec::from_iter(edit.map(Input::Edit)))
    }

    /// Returns the edit that Ctrl-R and a key stand for.
    fn insertion_for(&mut self, ws: &mut Workspace, key: Key) -> Option<Edit> {
        if key.text().is_some_and(|name| uses_clipboard(ws, name)) {
            return Some(Edit::Paste { selects: false });
        }
        let (vim, parts) = self.vim_parts(ws);
        vim.text_for_line(parts, key).map(Edit::Insert)
    }
}
