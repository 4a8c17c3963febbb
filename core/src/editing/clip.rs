//! Copying and pasting, with one piece of text for each selection.

use alloc::string::String;
use alloc::vec::Vec;

use ecow::EcoString;

use super::context::Context;
use super::lines;
use super::motion::{self, Target};
use super::plan::{Plan, PlanError};
use super::selection::Selection;
use crate::text::Span;
use crate::text::edit::Splice;

/// The most bytes that a paste adds by repeating its text at several selections.
pub(super) const REPEATED_LEN_MAX: usize = 16 << 20;

/// Copied text, and how it was divided among the selections.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clip {
    text: String,
    /// The byte ranges of the pieces in `text`. Text from another program has none.
    pieces: Vec<(usize, usize)>,
    shape: Shape,
}

/// The form of a part of a text, which also decides how a copy of it is pasted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Shape {
    /// Any run of characters.
    #[default]
    Characters,
    /// Whole lines.
    Lines,
    /// The same columns of adjacent lines.
    Block,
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
    /// Returns a clip of one piece. Lines must include their endings.
    #[must_use]
    pub fn new(text: String, shape: Shape) -> Self {
        let pieces = alloc::vec![(0, text.len())];
        Self {
            text,
            pieces,
            shape,
        }
    }

    /// Copies the selections. Other programs see them with a line break between each two.
    #[must_use]
    pub fn of_selections(cx: &Context<'_>) -> Self {
        let pieces = cx.selections.spans().map(|span| cx.text.chunks_of(span));
        Self::of_pieces(cx, Shape::Characters, pieces)
    }

    /// Copies the line of each cursor, with an ending even if it has none.
    #[must_use]
    pub fn of_lines(cx: &Context<'_>) -> Self {
        let starts = motion::go(cx, Target::LineStart, false);
        let pieces = starts.iter().map(|start| {
            let line = lines::content(&cx.text, &cx.row(cx.text.line_of(start.head)));
            (cx.text.chunks_of(line)).chain([cx.ending(line.q0).as_str()])
        });
        Self::of_pieces(cx, Shape::Lines, pieces)
    }

    /// Joins pieces that are each given in parts. Lines must include their endings.
    pub(super) fn of_pieces(
        cx: &Context<'_>,
        shape: Shape,
        pieces: impl Iterator<Item = impl IntoIterator<Item = impl AsRef<str>>>,
    ) -> Self {
        let ending = cx.ending(cx.selections.primary().head).as_str();
        let mut clip = Self {
            shape,
            ..Self::default()
        };
        for parts in pieces {
            if shape != Shape::Lines && !clip.pieces.is_empty() {
                clip.text += ending;
            }
            let start = clip.text.len();
            parts
                .into_iter()
                .for_each(|part| clip.text += part.as_ref());
            clip.pieces.push((start, clip.text.len()));
        }
        clip
    }

    /// Returns the shape. Text from another program is lines if it ends with a line break.
    #[must_use]
    pub fn shape(&self) -> Shape {
        let is_foreign = self.pieces.is_empty() && self.shape == Shape::Characters;
        match is_foreign && self.text.ends_with('\n') {
            true => Shape::Lines,
            false => self.shape,
        }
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
        let is_lines = self.shape == Shape::Lines;
        let is_above = is_lines && are_cursors && !is_selected && cx.is_source();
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
    pub(super) fn distribute(&self, count: usize) -> Option<Vec<&str>> {
        if count == 1 {
            return None;
        }
        if self.pieces.len() == count {
            let piece = |(start, end): &(usize, usize)| &self.text[*start..*end];
            return Some(self.pieces.iter().map(piece).collect());
        }
        let lines: Vec<_> = self.text.lines().take(count + 1).collect();
        // A text that starts with a line break is one thing to append, not a list.
        let is_list = lines.len() == count && self.shape != Shape::Lines && !lines[0].is_empty();
        is_list.then_some(lines)
    }
}
