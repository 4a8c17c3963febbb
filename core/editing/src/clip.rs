//! Copying and pasting, with one piece of text for each selection.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::selection::Selection;
use apex_replica::text::Span;
use apex_replica::text::edit::{self, Composition, Splice};
use ecow::EcoString;

use super::context::Context;
use super::motion::{self, Target};
use super::planning::{self, Builder, PlanError};
use super::reindent::pasted::Shifter;
use super::{cells, lines};

/// The most bytes that a paste adds by repeating its text at several selections.
pub(super) const REPEATED_LEN_MAX: usize = 16 << 20;
/// The setting that turns the indentation of pasted code `on` or `off`.
const INDENT_SETTING: &str = "paste.indent";
/// The most bytes of a paste that is indented, over all selections.
const INDENTED_LEN_MAX: usize = 256 << 10;
/// The most selections at which a paste is indented. The code is read once for each.
const INDENTED_COUNT_MAX: usize = 64;
/// How many characters before a copy identify its place.
const CONTEXT_COUNT: u64 = 256;

/// Copied text, and how it was divided among the selections.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clip {
    text: String,
    /// The byte ranges of the pieces in `text`. Text from another program has none.
    pieces: Vec<(usize, usize)>,
    shape: Shape,
    source: Option<Source>,
}

/// The place at which a copy started.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Source {
    /// The indentation of its line.
    margin: String,
    before: String,
}

impl Source {
    fn at(cx: &Context<'_>, q: u64) -> Self {
        Self {
            margin: cx.text.slice(cells::margin(&cx.text, q)),
            before: cx.text.slice(Span::new(q.saturating_sub(CONTEXT_COUNT), q)),
        }
    }
}

/// The form of a part of a text, which also decides how a copy of it is pasted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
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
            source: None,
        }
    }

    /// Copies the selections. Other programs see them with a line break between each two.
    #[must_use]
    pub fn of_selections(cx: &Context<'_>) -> Self {
        // Within a line, a goal column is the mark of a block's row.
        let line = |q| cx.text.line_of(q);
        let is_row = |it: &Selection| it.goal.is_some() && line(it.anchor) == line(it.head);
        let is_block = cx.selections.len() > 1
            && cx.selections.iter().all(is_row)
            && cx
                .selections
                .is_sorted_by(|a, b| line(a.head) < line(b.head));
        if is_block {
            return Self::of_block(cx);
        }
        let pieces = cx.selections.spans().map(|span| cx.copied(span));
        Self {
            source: Some(Source::at(cx, cx.selections[0].span().q0)),
            ..Self::of_pieces(cx, Shape::Characters, pieces)
        }
    }

    /// Copies the rows of a block. A line that is too short to have a selection is an empty row.
    fn of_block(cx: &Context<'_>) -> Self {
        let line = |it: &Selection| cx.text.line_of(it.head);
        let ending = cx.ending(cx.selections.primary().head).as_str();
        let mut clip = Self {
            shape: Shape::Block,
            ..Self::default()
        };
        let mut above = line(&cx.selections[0]);
        for selection in cx.selections.iter() {
            clip.text
                .extend(cx.rows(above..line(selection)).map(|_| ending));
            above = line(selection);
            let start = clip.text.len();
            clip.text.extend(cx.text.chunks_of(selection.span()));
            clip.pieces.push((start, clip.text.len()));
        }
        clip
    }

    /// Copies the line of each cursor, with an ending even if it has none.
    #[must_use]
    pub fn of_lines(cx: &Context<'_>) -> Self {
        let starts = motion::go(cx, Target::LineStart, false);
        let pieces = starts.iter().map(|start| {
            let line = lines::content(&cx.text, &cx.row(cx.text.line_of(start.head)));
            let ending = cx.ending(line.q0).as_str();
            cx.copied(line).into_iter().chain([ending.into()])
        });
        Self {
            source: Some(Source::at(cx, starts[0].head)),
            ..Self::of_pieces(cx, Shape::Lines, pieces)
        }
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
    /// the cursors' lines. Code that is not selected takes the indentation of its place.
    ///
    /// # Errors
    /// [`PlanError::PasteTooLarge`] if repeating the text would add more than 16 MiB.
    pub fn paste(&self, cx: &Context<'_>, is_selected: bool) -> Result<Plan, PlanError> {
        let plan = self.insert(cx, is_selected)?;
        let count = cx.selections.len();
        let is_indented = !is_selected
            && self.pieces.len() <= 1
            && count <= INDENTED_COUNT_MAX
            && self.text.len().saturating_mul(count) <= INDENTED_LEN_MAX
            && self.text.contains('\n')
            && self.distribute(count).is_none()
            && cx.indents_with(INDENT_SETTING);
        let indented = is_indented.then(|| self.indent(cx, &plan)).flatten();
        Ok(indented.unwrap_or(plan))
    }

    /// Returns the plan of a paste with its indentation corrected, if that is needed and safe.
    fn indent(&self, cx: &Context<'_>, plan: &Plan) -> Option<Plan> {
        let mut builder = Builder::default();
        let mut splices = Vec::new();
        for paste in &plan.splices {
            let start = builder.replace(paste.at, paste.text.clone()).q0;
            let moved = |q: u64| start + (q - paste.at.q0);
            for Splice { at, text } in self.shift(cx, paste).unwrap_or_default() {
                splices.push(Splice::new(Span::new(moved(at.q0), moved(at.q1)), text));
            }
        }
        if splices.is_empty() || edit::check(&splices, cx.after(&plan.splices).text.len()).is_err()
        {
            return None;
        }
        let shifted = Plan::following(splices, &plan.selections);
        let mut whole = Composition::default();
        whole.push(plan.splices.clone());
        whole.push(shifted.splices);
        Some(Plan::new(whole.finish(), shifted.selections))
    }

    /// Returns the changes of indentation after one paste, as if there were no others.
    fn shift(&self, cx: &Context<'_>, paste: &Splice) -> Option<Vec<Splice>> {
        let source = self.source.as_ref();
        let at = Span::new(paste.at.q0, paste.at.q0 + paste.count());
        // Cutting and pasting back changes nothing.
        if source.is_some_and(|it| it.before == Source::at(cx, at.q0).before) {
            return None;
        }
        let after = cx
            .after(core::slice::from_ref(paste))
            .with_selections(at.into());
        Shifter::new(&after)?.shift(at, source.map(|it| it.margin.as_bytes()))
    }

    fn insert(&self, cx: &Context<'_>, is_selected: bool) -> Result<Plan, PlanError> {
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
        Ok(planning::at_each(&cx.selections, |out, selection| {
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
