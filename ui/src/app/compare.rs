//! A file that changed on disk while its text was changed here: both are shown, before either is
//! written over.

use apex_core::format;
use apex_core::ids::{BufferId, WindowId};
use apex_core::message::PipeInput;
use apex_core::node::NodeError;
use apex_core::node::windows::Placement;
use apex_core::text::Span;

use super::App;
use super::files::directory_of;
use super::printing::{Then, quoted};

/// What the name of the window ends with that shows the difference.
const DIFFERENCE: &str = "+Diff";

impl App {
    /// Asks how a text differs from its file.
    pub(super) fn compare(&mut self, buffer: BufferId) {
        let Some(text) = self.node().state().buffer(buffer) else {
            return;
        };
        let (name, len) = (text.name().to_owned(), text.text().len());
        let input = PipeInput {
            buffer,
            version: text.version(),
            at: Span::new(0, len),
        };
        let file = quoted(&name);
        let diff = "diff -u --label 'on disk' --label 'here' --";
        let command = match format::charset_of(text).setting() {
            None => format!("{diff} {file} -"),
            // The buffer arrives on standard input as UTF-8.
            Some(from) => {
                format!("{{ iconv -c -f {from} -t UTF-8 <{file} | {diff} - /dev/fd/3; }} 3<&0")
            }
        };
        // Status 1 only means that the two differ.
        let command = format!("{command} || [ $? = 1 ]");
        let place = ("diff", directory_of(&name));
        self.print_by(place, (command, Some(input)), Then::Compare(buffer));
    }

    /// Shows how a text differs from its file.
    pub(super) fn show_difference(&mut self, buffer: BufferId, difference: &str) {
        if difference.is_empty() || !self.client.is_leading() {
            return;
        }
        let Some((name, _)) = self.difference_of(buffer) else {
            return;
        };
        let file = name.trim_end_matches(DIFFERENCE);
        let text = format!(
            "{file} changed on disk. In its window, Put! overwrites the file and Get \
             reloads it.\n{difference}"
        );
        if let Err(error) = self.fill_difference(&name, &text) {
            self.complain(&error);
        }
    }

    fn fill_difference(&mut self, name: &str, text: &str) -> Result<(), NodeError> {
        let (buffer, _) = self
            .node_mut()
            .scratch_window(name, Placement::LastColumn)?;
        self.fill(buffer, text)
    }

    /// Closes the window with the difference: it is settled.
    pub(super) fn forget_difference(&mut self, buffer: BufferId) {
        if let Some((_, Some(window))) = self.difference_of(buffer)
            && self.client.is_leading()
            && let Err(error) = self.node_mut().close_window(window)
        {
            self.complain(&error);
        }
    }

    /// Returns the name of the window with a text's difference, and the window if there is one.
    fn difference_of(&self, buffer: BufferId) -> Option<(String, Option<WindowId>)> {
        let state = self.node().state();
        let name = format!("{}{DIFFERENCE}", state.buffer(buffer)?.name());
        let shown = state.buffer_named(&name);
        let window = shown.and_then(|shown| self.node().window_of_buffer(shown));
        Some((name, window))
    }
}
