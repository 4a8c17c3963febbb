//! The text on its way to a console's transcript, and the styles of what has arrived.
//!
//! One write is proposed at a time, and the next takes all that was appended meanwhile. A flood or
//! a slow link thus costs a bounded queue, and a refused write can be repeated in its place.

use std::collections::VecDeque;

use apex_replica::ids::{BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::{Item, Kind, Layer};
use apex_replica::model::proposal::Change;
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text};

/// The most code points in a transcript. They fit into one proposal.
const CHAR_COUNT_MAX: u64 = 500_000;
/// The most code points that are dropped beyond the excess, to reach the start of a line.
const LINE_COUNT_MAX: u64 = 4096;
const RUN_COUNT_MAX: usize = 1024;

/// Positions count the code points that were ever appended, so dropping text moves nothing.
#[derive(Debug, Default)]
pub(super) struct Transcript {
    /// The text that no leader has accepted yet.
    unwritten: Text,
    /// The position of its end.
    end: u64,
    /// The position of the buffer's end. If `unwritten` starts later, the buffer is obsolete.
    written: u64,
    /// The buffer's version after the last write.
    version: Version,
    runs: VecDeque<(Span, String)>,
    /// The position up to which the session has the styles.
    styled: u64,
}

impl Transcript {
    pub(super) fn append(&mut self, text: &str, style: String) {
        let start = self.end;
        self.end += text.chars().count() as u64;
        self.unwritten.replace(Span::at(self.unwritten.len()), text);
        self.unwritten.replace(excess(&self.unwritten, 0), "");
        match self.runs.back_mut() {
            _ if style.is_empty() || text.is_empty() => {}
            Some((at, last)) if at.q1 == start && *last == style => at.q1 = self.end,
            _ => self.runs.push_back((Span::new(start, self.end), style)),
        }
        if self.runs.len() > RUN_COUNT_MAX {
            self.runs.pop_front();
        }
    }

    pub(super) fn clear(&mut self) {
        self.unwritten = Text::new();
        self.runs.clear();
        // The gap makes the buffer obsolete.
        self.end += 1;
    }

    /// Returns the changes that bring the buffer up to date, and the position that they reach.
    pub(super) fn write(&self, id: BufferId, buffer: &Buffer) -> Option<(Vec<Change>, u64)> {
        if self.written == self.end || buffer.version() < self.version {
            return None;
        }
        let (splice, added) = if self.written < self.start() {
            replacement(buffer.text(), &self.unwritten)
        } else {
            let dropped = excess(buffer.text(), self.unwritten.len());
            (Splice::new(dropped, ""), self.unwritten.to_string())
        };
        let is_empty = splice.at.is_empty() && splice.text.is_empty();
        // Even an empty edit keeps the append from creating a window that the user has closed.
        let edit = Change::Edit {
            buffer: id,
            base: buffer.version(),
            splices: Vec::from_iter((!is_empty).then_some(splice)),
        };
        let append = (!added.is_empty()).then(|| Change::Append {
            name: buffer.name().into(),
            text: added,
        });
        Some(([edit].into_iter().chain(append).collect(), self.end))
    }

    pub(super) fn on_written(&mut self, position: u64, version: Version) {
        let count = position.saturating_sub(self.start());
        self.unwritten.replace(Span::new(0, count), "");
        self.written = position;
        self.version = version;
    }

    /// Notes that the styles have ended with their instance.
    pub(super) const fn restyle(&mut self) {
        self.styled = 0;
    }

    /// Returns the buffer's styles, if the session lacks any.
    pub(super) fn take_styles(&mut self, buffer: &Buffer) -> Option<Layer> {
        let has_news = self.styled < self.runs.back()?.0.q1.min(self.written);
        if !has_news || buffer.version() != self.version {
            return None;
        }
        self.styled = self.written;
        let place = |q: u64| {
            buffer
                .text()
                .len()
                .saturating_sub(self.written.saturating_sub(q))
        };
        let mut styles: Vec<String> = Vec::new();
        let mut items = Vec::new();
        for (at, style) in &self.runs {
            let known = styles.iter().position(|it| it == style);
            items.push(Item {
                at: Span::new(place(at.q0), place(at.q1)),
                kind: Kind::Style,
                style: known.unwrap_or(styles.len()),
                text: String::new(),
            });
            styles.extend(known.is_none().then(|| style.clone()));
        }
        items.retain(|it| !it.at.is_empty());
        Some(Layer::new(self.version, styles, items))
    }

    fn start(&self) -> u64 {
        self.end - self.unwritten.len()
    }
}

/// Returns the splice and the appended text that turn a transcript into another. What they have in
/// common stays, so a tool can write all again to change one row, and the reader keeps their place.
fn replacement(old: &Text, new: &Text) -> (Splice, String) {
    match edit::difference(old, new) {
        // A window follows only text that is appended.
        Some(splice) if old.len() - splice.at.q1 <= 1 => {
            let rest = new.slice(Span::new(splice.at.q0, new.len()));
            (Splice::new(Span::new(splice.at.q0, old.len()), ""), rest)
        }
        splice => (
            splice.unwrap_or(Splice::new(Span::at(0), "")),
            String::new(),
        ),
    }
}

/// Returns the lines to drop from a text, to make room for `added` code points.
fn excess(text: &Text, added: u64) -> Span {
    match (text.len() + added)
        .saturating_sub(CHAR_COUNT_MAX)
        .min(text.len())
    {
        0 => Span::at(0),
        count => {
            let end = (text.line_end(count - 1) + 1).min(count + LINE_COUNT_MAX);
            Span::new(0, end.min(text.len()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::testing::Script;

    /// Returns what the next write drops from the buffer "old\n", and what it appends.
    fn next_write(transcript: &Transcript) -> Option<(u64, String)> {
        let mut script = Script::new();
        script.buffer(1, "+t", "old\n");
        let id = BufferId::new(1);
        let mut result = (0, String::new());
        for change in transcript.write(id, script.state.buffer(id)?)?.0 {
            match change {
                Change::Edit { splices, .. } => result.0 = splices.iter().map(|it| it.at.q1).sum(),
                Change::Append { text, .. } => result.1 = text,
                _ => unreachable!(),
            }
        }
        Some(result)
    }

    #[test]
    fn a_write_has_only_what_is_new_even_after_a_clear_on_the_way() {
        let mut transcript = Transcript::default();
        assert_eq!(next_write(&transcript), None);
        transcript.append("ab", String::new());
        transcript.on_written(1, Version::default());
        assert_eq!(next_write(&transcript), Some((0, "b".into())));
        transcript.clear();
        transcript.append("c", String::new());
        transcript.on_written(2, Version::default());
        assert_eq!(next_write(&transcript), Some((4, "c".into())));
    }

    #[test]
    fn a_flood_that_nobody_accepts_keeps_its_last_whole_lines() {
        let mut transcript = Transcript::default();
        for number in 0..2000 {
            transcript.append(&format!("{number:<998}\n"), format!("s{}", number % 2));
        }
        let (dropped, text) = next_write(&transcript).unwrap();
        assert_eq!((dropped, text.len(), &text[..5]), (4, 499_500, "1500 "));
        assert_eq!(transcript.runs.len(), RUN_COUNT_MAX);
    }
}
