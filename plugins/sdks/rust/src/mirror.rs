//! A copy of a buffer's text that follows its edits.

use crate::types::{Edited, Version};
use crate::{BufferInfo, Error, ErrorKind, Result, Rope, Splice};

/// A buffer's text at one version. Clones are cheap. Load it again after [`crate::Event::Reset`].
#[derive(Clone, Debug)]
pub struct Mirror {
    text: Rope,
    version: Version,
}

impl Mirror {
    /// Creates a mirror of a known text.
    pub fn new(text: &str, version: Version) -> Self {
        Self {
            text: Rope::from_str(text),
            version,
        }
    }

    /// Reads a buffer. `buffer` must come from the current call into the tool.
    pub fn load(buffer: &BufferInfo) -> Result<Self> {
        Ok(Self::new(&buffer.text()?, buffer.version))
    }

    /// Returns the text. Its character indices are apex's positions.
    pub fn text(&self) -> &Rope {
        &self.text
    }

    /// Returns the version of the text.
    pub fn version(&self) -> Version {
        self.version
    }

    /// Applies an edit, unless the text already included it when it was loaded.
    ///
    /// Fails with [`ErrorKind::Stale`], and changes nothing, if the mirror missed an edit.
    pub fn apply(&mut self, edit: &Edited) -> Result {
        self.apply_with(edit, |_, _| {})
    }

    /// Like [`Self::apply`], and calls `observe` with the text just before each splice is made.
    /// Splices are made from last to first, so their positions are valid in that text.
    pub fn apply_with(&mut self, edit: &Edited, mut observe: impl FnMut(&Rope, &Splice)) -> Result {
        if edit.after <= self.version {
            return Ok(());
        }
        let end = edit.splices.last().map_or(0, |splice| splice.at.q1);
        if edit.before != self.version || end > self.text.len_chars() as u64 {
            return Err(Error::new(
                ErrorKind::Stale,
                "the mirror missed an edit; load it again",
            ));
        }
        for splice in edit.splices.iter().rev() {
            observe(&self.text, splice);
            self.text.remove(splice.at.range());
            self.text.insert(splice.at.range().start, &splice.text);
        }
        self.version = edit.after;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_edit_applies_once_and_a_gap_is_an_error() {
        let edit = |before| Edited {
            buffer: 1,
            before,
            after: before + 1,
            splices: [0..1, 2..3]
                .map(|at| Splice {
                    at: at.into(),
                    text: "xy".into(),
                })
                .into(),
            group: 0,
            undo: false,
            by_proposal: false,
        };
        let mut mirror = Mirror::new("é😀c\r\n", 4);
        for before in [3, 4, 4] {
            mirror.apply(&edit(before)).unwrap();
        }
        assert_eq!(mirror.apply(&edit(6)).unwrap_err().kind(), ErrorKind::Stale);
        assert_eq!(mirror.text(), "xy😀xy\r\n");
        assert_eq!(mirror.version(), 5);
    }
}
