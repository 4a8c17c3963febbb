//! Comparisons, each of which is two windows that carry the same record.
//!
//! 1. The windows exist only for the comparison, so closing it closes none of the user's own.
//! 2. A text that is not the user's is a *fixed* buffer: read-only, and never journaled. Another
//!    text gets another buffer, so nothing accumulates as the user steps through a list.
//! 3. The differences are not stored. Each UI computes them.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, BufferId, WindowId};

/// The largest fixed text, in bytes.
pub const TEXT_LEN_MAX: usize = 16 << 20;
/// Separates the fields of a record. A path can contain any other character.
const SEPARATOR: &str = "\0";

/// What a comparison is about, apart from its texts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Description {
    /// Identifies it within a UI, and names its fixed buffers.
    pub name: String,
    /// The file that the texts belong to, or empty.
    pub path: String,
    /// The titles of the sides, before and after.
    pub labels: [String; 2],
    /// The line of the second side for the cursor, counted from 1, or 0 to leave it to the UI.
    pub line: u32,
    /// The name of the panel whose rows the user steps through, or empty.
    pub panel: String,
    /// The command lines that are offered with it.
    pub commands: Vec<String>,
    /// The name of the tool that owns it, or empty if it is built in.
    pub tool: String,
}

/// An open comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    pub description: Description,
    /// The sides, before and after.
    pub windows: [WindowId; 2],
    /// The UI that asked for it.
    pub ui: AttachmentId,
    /// Differs each time that it is shown or updated.
    pub serial: u64,
    /// How that was done the last time.
    pub mode: Mode,
}

/// How a comparison appears. Encoded by index: add variants at the end only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// It opens and takes the keyboard.
    Focus,
    /// It opens without the keyboard.
    Show,
    /// It only replaces one that is open.
    Update,
}

/// A request to the layout's leader to open or replace a comparison.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparing {
    pub description: Description,
    /// The texts, before and after.
    pub buffers: [BufferId; 2],
    /// The UI that asks, or `SERVER` for whichever leads.
    pub ui: AttachmentId,
    pub mode: Mode,
}

impl Mode {
    fn decode(index: u64) -> Option<Self> {
        [Self::Focus, Self::Show, Self::Update]
            .into_iter()
            .find(|it| *it as u64 == index)
    }
}

impl Description {
    fn encode<const N: usize>(&self, numbers: [u64; N]) -> String {
        let [before, after] = &self.labels;
        let line = self.line.to_string();
        let commands = self.commands.join("\n");
        let texts = [
            &self.name,
            &self.path,
            before,
            after,
            &line,
            &self.panel,
            &commands,
            &self.tool,
        ];
        let mut fields = Vec::from(numbers.map(|it| it.to_string()));
        fields.extend(texts.map(|it| it.replace(SEPARATOR, "")));
        fields.join(SEPARATOR)
    }

    /// Ignores further fields, so that later releases can add some.
    fn decode<const N: usize>(text: &str) -> Option<(Self, [u64; N])> {
        let mut fields = text.split(SEPARATOR);
        let mut numbers = [0; N];
        for number in &mut numbers {
            *number = fields.next()?.parse().ok()?;
        }
        let description = Self {
            name: fields.next()?.into(),
            path: fields.next()?.into(),
            labels: [fields.next()?.into(), fields.next()?.into()],
            line: fields.next()?.parse().ok()?,
            panel: fields.next()?.into(),
            commands: fields.next()?.lines().map(String::from).collect(),
            tool: fields.next()?.into(),
        };
        Some((description, numbers))
    }

    /// Returns the name of the built-in list that it belongs to.
    pub(crate) fn list(&self) -> Option<&str> {
        (self.tool.is_empty() && !self.panel.is_empty()).then_some(&self.panel)
    }
}

impl Comparison {
    pub(super) fn to_setting(&self) -> String {
        let [before, after] = self.windows.map(WindowId::raw);
        self.description
            .encode([before, after, self.ui.raw(), self.serial, self.mode as u64])
    }

    pub(super) fn from_setting(text: &str) -> Option<Self> {
        let (description, [before, after, ui, serial, mode]) = Description::decode(text)?;
        Some(Self {
            description,
            windows: [before, after].map(WindowId::new),
            ui: AttachmentId::new(ui),
            serial,
            mode: Mode::decode(mode)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_record_keeps_its_encoding_and_later_fields_are_ignored() {
        let stored = "1|2|3|4|2|/+Diff|/a\tb\n|old|new|5|/+git|Stage\nGo on|git".replace('|', "\0");
        let comparison = Comparison::from_setting(&(stored.clone() + "\0later")).unwrap();
        assert_eq!(comparison.description.path, "/a\tb\n");
        assert_eq!(comparison.description.commands, ["Stage", "Go on"]);
        assert_eq!(comparison.to_setting(), stored);
    }
}
