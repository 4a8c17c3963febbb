//! One invocation of a command.

use crate::proposals::{self, Change};
use crate::{BufferInfo, Error, ErrorKind, Result, Span, desk, editor, session};

/// One invocation of a command.
pub type Call = crate::types::Executed;

impl Call {
    /// Returns the command's name.
    pub fn name(&self) -> &str {
        self.text.split_whitespace().next().unwrap_or_default()
    }

    /// Returns the text after the name, or else the argument of the mouse chord.
    pub fn arguments(&self) -> &str {
        let rest = self.text.trim().split_once(char::is_whitespace);
        rest.map_or(self.argument.as_str(), |(_, rest)| rest).trim()
    }

    /// Returns the buffer in the body of the window where the command ran.
    pub fn body(&self) -> Result<BufferInfo> {
        match session::windows()
            .iter()
            .find(|window| window.id == self.window)
        {
            Some(window) if window.body != 0 => session::buffer(window.body),
            _ => Err(Error::new(
                ErrorKind::NotFound,
                "there is no buffer here; run the command in a file's window",
            )),
        }
    }

    /// Returns whether a UI ran the command. Scripts cannot show overlays.
    pub fn is_interactive(&self) -> bool {
        editor::is_ui(self.asked_by)
    }

    /// Adds to the command's output, which goes to the script or to `+Errors`.
    pub fn print(&self, text: &str) -> Result {
        editor::print(self.call, text)
    }

    /// Proposes a selection in the window's body.
    pub fn select(&self, at: Span) -> Result {
        proposals::propose(&[Change::Select((self.window, at))]).map(drop)
    }

    /// Ends a command that returned [`crate::Progress::Pending`].
    pub fn finish(&self, result: Result) {
        desk::done(self.call, result.as_ref().copied());
    }
}
