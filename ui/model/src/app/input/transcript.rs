//! The text of keys that have not been interpreted.
//!
//! After a key that could have led to a terminal or a prompt, the rest may be a password. It is
//! kept apart, and never written to a disk.

use apex_core::exec::Kind;

use crate::app::target::{Secrecy, Target};
use crate::app::workspace::Workspace;
use crate::input::keymap::Keymap;
use crate::input::{Edit, Erase, Input};
use crate::spool::Stranded;

/// The commands of vim's Normal mode that take no argument and stay in their window.
const VIM_LOCAL: &str = "hjklwbeWBEGxXDJpPuUYnN0123456789$^{}%.~*#+-";
const VIM_INSERTING: &str = "iaoIAOsSCRc";
const VIM_DOUBLED: &str = "dyg<>";

#[derive(Clone, Debug)]
pub(crate) struct Transcript {
    /// Its secrecy is that of the next key.
    target: Target,
    letters: Letters,
    plain: String,
    private: String,
    /// Whether the cursor may have moved since the last text.
    has_gap: bool,
}

/// The meaning of printable keys: text or vim commands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Letters {
    #[default]
    Text,
    VimText,
    /// Commands of vim keys, perhaps after the first key of one such as `dd`.
    VimCommands(Option<char>),
}

impl Transcript {
    pub(crate) const fn new(target: Target, letters: Letters) -> Self {
        Self {
            target,
            letters,
            plain: String::new(),
            private: String::new(),
            has_gap: false,
        }
    }

    pub(crate) fn push(&mut self, keymap: &Keymap, input: &Input) {
        let bound = keymap.resolve(input.clone());
        let stays = match &bound {
            Some(Input::Edit(edit)) => self.letters.follow(edit),
            Some(Input::Command(line)) if matches!(&**line, "Undo" | "Redo") => true,
            other => other
                .as_ref()
                .is_some_and(|input| input.kind() == Kind::Save),
        };
        if !stays {
            self.target.secrecy = self.target.secrecy.max(Secrecy::Private);
        }
        let text = match self.target.secrecy {
            Secrecy::Plain => &mut self.plain,
            Secrecy::Private => &mut self.private,
            Secrecy::Secret => return,
        };
        match &bound {
            Some(Input::Edit(Edit::Erase(Erase::Char))) if !self.has_gap => _ = text.pop(),
            Some(Input::Edit(edit)) if let Some(typed) = edit.text() => {
                if std::mem::take(&mut self.has_gap) && !text.is_empty() {
                    text.push('\n');
                }
                text.push_str(typed);
            }
            Some(input) if input.kind() == Kind::Save => {}
            _ => self.has_gap = true,
        }
    }

    /// Returns the name of the window that the latest text belongs in, if there is any text.
    pub(crate) const fn window(&self) -> Option<&'static str> {
        match (self.plain.is_empty(), self.private.is_empty()) {
            (true, true) => None,
            (false, true) => Some("+Recovered"),
            (true, false) => Some("+Private+Recovered"),
            (false, false) => Some("+Recovered and +Private+Recovered"),
        }
    }

    /// Moves the text so far to its window.
    pub(crate) fn recover(&mut self, ws: &mut Workspace) {
        for (text, is_private) in [(&mut self.plain, false), (&mut self.private, true)] {
            let text = std::mem::take(text);
            if !text.is_empty() {
                let meant = (&*self.target.name, is_private);
                ws.pending
                    .recover(&ws.session.client, ws.command_view(), meant, text);
            }
        }
    }

    /// Returns the text that may be written to a disk.
    pub(crate) fn into_stranded(self) -> Option<Stranded> {
        (!self.plain.is_empty()).then(|| Stranded {
            target: self.target.name.to_string(),
            text: self.plain,
        })
    }
}

impl Letters {
    /// Follows vim's mode through a key. Returns whether the key is known to stay in its window.
    fn follow(&mut self, edit: &Edit) -> bool {
        *self = match (*self, edit) {
            (Self::Text, _) => Self::Text,
            (_, Edit::Escape | Edit::Copy) => Self::VimCommands(None),
            (Self::VimText, _) | (_, Edit::Move(_) | Edit::Insert(_) | Edit::Newline) => *self,
            (Self::VimCommands(first), Edit::Type(text)) => match (first, text.parse::<char>()) {
                (Some(first), Ok(key)) if key == first => Self::VimCommands(None),
                (None, Ok(key)) if VIM_LOCAL.contains(key) => *self,
                (None, Ok(key)) if VIM_INSERTING.contains(key) => Self::VimText,
                (None, Ok(key)) if VIM_DOUBLED.contains(key) => Self::VimCommands(Some(key)),
                _ => return false,
            },
            (Self::VimCommands(_), _) => return false,
        };
        true
    }
}
