//! The text of keys that have not been interpreted.
//!
//! After a key that leads to a terminal, a private buffer or a tool's prompt, the rest may be a
//! password. It is kept apart, and never written to a disk.

use apex_commands::exec::Kind;

use super::course::Course;
pub(crate) use super::course::Letters;
use crate::app::bindings::Bindings;
use crate::app::target::{Secrecy, Target};
use crate::app::workspace::Workspace;
use crate::input::{Edit, Erase, Input};
use crate::spool::Stranded;

#[derive(Clone, Debug)]
pub(crate) struct Transcript {
    /// Its secrecy is that of the next key.
    target: Target,
    course: Course,
    plain: String,
    private: String,
    /// Whether the cursor may have moved since the last text.
    has_gap: bool,
}

impl Transcript {
    pub(crate) const fn new(target: Target, letters: Letters) -> Self {
        Self {
            target,
            course: Course::new(letters),
            plain: String::new(),
            private: String::new(),
            has_gap: false,
        }
    }

    pub(crate) fn push(&mut self, ws: &Workspace, bindings: &Bindings, input: &Input) {
        let bound = if self.course.is_in_shortcut() && matches!(input, Input::Key(_)) {
            None
        } else {
            bindings.keymap.resolve(input.clone())
        };
        if self.course.follow(ws, bindings, input) {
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

    pub(crate) fn awaits_vim_command(&self) -> bool {
        self.course.awaits_vim_command()
    }

    pub(crate) const fn has_private_text(&self) -> bool {
        !self.private.is_empty()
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
