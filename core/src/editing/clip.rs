//! Copying and pasting, with one piece of text for each selection.

use alloc::string::String;
use alloc::vec::Vec;

use ecow::EcoString;

use super::context::Context;
use super::motion::{self, Target};
use super::plan::{Plan, PlanError};
use super::selection::Selection;
use crate::text::edit::Splice;
use crate::text::{Span, Text};

/// The most bytes that a paste adds by repeating its text at several selections.
const REPEATED_LEN_MAX: usize = 16 << 20;

/// Copied text, and how it was divided among the selections.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clip {
    text: String,
    /// The byte ranges of the pieces in `text`. Text from another program has none.
    pieces: Vec<(usize, usize)>,
    /// Whether the pieces are whole lines that were copied with nothing selected.
    is_lines: bool,
}

impl From<String> for Clip {
    fn from(text: String) -> Self {
        Self {
            text,
            ..Self::default()
        }
    }
}

impl Clip {
    /// Copies the selections. Other programs see them with a line break between each two.
    #[must_use]
    pub fn of_selections(cx: &Context<'_>) -> Self {
        let ending = cx.ending(cx.selections.primary().head).as_str();
        let mut clip = Self::default();
        for span in cx.selections.spans() {
            if !clip.pieces.is_empty() {
                clip.text += ending;
            }
            clip.push(&cx.text, span, "");
        }
        clip
    }

    /// Copies the line of each cursor, with an ending even if it has none.
    #[must_use]
    pub fn of_lines(cx: &Context<'_>) -> Self {
        let mut clip = Self {
            is_lines: true,
            ..Self::default()
        };
        for start in motion::go(cx, Target::LineStart, false).iter() {
            let line = cx.text.line_content(start.head);
            clip.push(&cx.text, line, cx.ending(line.q0).as_str());
        }
        clip
    }

    fn push(&mut self, text: &Text, span: Span, ending: &str) {
        let start = self.text.len();
        self.text.extend(text.chunks_of(span).chain([ending]));
        self.pieces.push((start, self.text.len()));
    }

    /// Returns the whole text, as other programs see it.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Inserts one piece or line at each selection if their numbers agree, and otherwise the whole
    /// text at each. The cursors follow the new text, unless it `is_selected`. Whole lines go above
    /// the cursors' lines.
    ///
    /// # Errors
    /// [`PlanError::PasteTooLarge`] if repeating the text would add more than 16 MiB.
    pub fn paste(&self, cx: &Context<'_>, is_selected: bool) -> Result<Plan, PlanError> {
        let count = cx.selections.len();
        let are_cursors = cx.selections.iter().all(|selection| selection.is_empty());
        // Outside files, the start of the line is a file name or a prompt.
        let is_above = self.is_lines && are_cursors && !is_selected && cx.is_source();
        let pieces = self.distribute(count);
        let len = self.text.len().saturating_mul(count);
        if pieces.is_none() && count > 1 && len > REPEATED_LEN_MAX {
            let mebibytes = len >> 20;
            return Err(PlanError::PasteTooLarge { count, mebibytes });
        }
        let (mut pieces, mut whole) = (pieces.map(Vec::into_iter), None);
        let mut next_text = |q: u64| {
            let ending = cx.ending(q);
            let adapt = |text| EcoString::from(&*cx.text.adapt(q, text, ending));
            if let Some(piece) = pieces.as_mut().and_then(Iterator::next) {
                return adapt(piece);
            }
            // Adapting can read the whole buffer, so cursors in like places share the result.
            let place = (ending, q == 0);
            whole.take_if(|(adapted_for, _)| *adapted_for != place);
            whole
                .get_or_insert_with(|| (place, adapt(&self.text)))
                .1
                .clone()
        };
        if is_above {
            let starts = cx
                .selections
                .iter()
                .map(|at| cx.text.line_content(at.head).q0);
            let splices = starts.map(|q| Splice::new(Span::at(q), next_text(q)));
            return Ok(Plan::following(splices.collect(), &cx.selections));
        }
        Ok(Plan::at_each(&cx.selections, |out, selection| {
            let text = next_text(selection.span().q0);
            if is_selected {
                Selection::from(out.replace(selection.span(), text))
            } else {
                out.insert(selection, text)
            }
        }))
    }

    /// Divides the text among several selections, if it has that many pieces or lines.
    fn distribute(&self, count: usize) -> Option<Vec<&str>> {
        if count == 1 {
            return None;
        }
        if self.pieces.len() == count {
            let piece = |(start, end): &(usize, usize)| &self.text[*start..*end];
            return Some(self.pieces.iter().map(piece).collect());
        }
        let lines: Vec<_> = self.text.lines().take(count + 1).collect();
        // A text that starts with a line break is one thing to append, not a list.
        (lines.len() == count && !self.is_lines && !lines[0].is_empty()).then_some(lines)
    }
}
