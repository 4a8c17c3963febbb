//! Walks and scrolls visual rows, which may be wrapped, indented, cut, elided or folded.

use apex_replica::model::term::Term;
use apex_replica::text::{Span, Text};
use unicode_segmentation::UnicodeSegmentation as _;

use super::decor::{Decor, is_in_any};
use super::decorated::DecoratedRow;
use super::rows::{Glyph, Row, Shape, Shown, layout, segment_start};
use super::screen;
use super::unwrapped::{self, Line};

/// A word is cut instead of moved to the next row if this many of its characters fit.
const WORD_COUNT_MAX: usize = 24;
/// The code points on each side of a cut row that count as visible, for matches that cross an edge.
const CUT_CONTEXT_COUNT: u64 = 256;

/// What happens to a line that is wider than its view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Wrap {
    #[default]
    Characters,
    Words,
    /// It is cut, and the view scrolls sideways.
    Off,
}

/// Everything that decides where a view's rows break.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flow<'a> {
    pub(crate) shape: Shape,
    pub(crate) wrap: Wrap,
    /// Whether the further rows of a line start at its indentation, up to half of the width.
    pub(crate) keeps_indent: bool,
    /// The first column in view. It is 0 if lines wrap at the width of the view.
    pub(crate) left: u64,
    /// The code points at the start of the text that are not shown.
    pub(crate) elided: u16,
    /// Whether an ellipsis stands for them.
    pub(crate) has_ellipsis: bool,
    /// Words of a tag that take no cells.
    pub(crate) omitted: [Span; 2],
    /// The terminal whose text this is. Only its scrollback is wrapped here.
    pub(crate) term: Option<&'a Term>,
    pub(crate) decor: Decor<'a>,
}

impl From<Shape> for Flow<'_> {
    fn from(shape: Shape) -> Self {
        Self {
            shape,
            wrap: Wrap::Characters,
            keeps_indent: false,
            left: 0,
            elided: 0,
            has_ellipsis: true,
            omitted: Default::default(),
            term: None,
            decor: Decor::default(),
        }
    }
}

impl<'a> Flow<'a> {
    pub(crate) const fn decorated(self, decor: Decor<'a>) -> Self {
        Self { decor, ..self }
    }

    /// Returns the flow scrolled sideways to a column, unless its lines wrap to fit the view.
    pub(crate) fn scrolled_to(self, left: u64) -> Self {
        let is_cut = self.wrap == Wrap::Off || self.term.is_some();
        let left = if is_cut { left } else { 0 };
        Self { left, ..self }
    }

    /// Returns the column of a position in its row, wherever the view is scrolled to.
    pub(crate) fn column_of(self, text: &Text, q: u64) -> u64 {
        if self.wrap == Wrap::Off {
            return Line::at(text, q, self.shape, self.decor).column_of(q);
        }
        self.row_of(text, q).column_of(q).into()
    }

    /// Like [`Self::column_of`], given the position's row.
    pub(crate) fn column_in(self, text: &Text, row: &DecoratedRow<'_>, q: u64) -> u64 {
        if self.wrap == Wrap::Off {
            return self.column_of(text, q);
        }
        row.column_of(q).into()
    }

    /// Returns the position nearest to a column of a row, wherever the view is scrolled to.
    pub(crate) fn position_in(self, text: &Text, row: &Row, column: u64) -> u64 {
        if self.wrap == Wrap::Off {
            return Line::at(text, row.start, self.shape, self.decor)
                .position_at(column)
                .0;
        }
        row.position_at(column.try_into().unwrap_or(u16::MAX))
    }

    /// Lays out the row that holds `q`.
    pub(crate) fn row_of(self, text: &'a Text, q: u64) -> DecoratedRow<'a> {
        self.walk(text, self.row_start(text, q), true, &mut |_| false)
    }

    /// Returns whether one of this flow's rows has a cell for a position.
    pub(crate) fn shows(self, row: &Row, q: u64) -> bool {
        let Span { q0, q1 } = row.visible();
        row.holds(q) && (self.left == 0 || q0 <= q) && (q < q1 || q1 == row.end)
    }

    /// Returns the text of `count` rows, without the bulk of what is cut off. It is sorted, and its
    /// length does not depend on the length of the lines.
    pub(crate) fn visible_spans(self, text: &Text, from: u64, count: usize) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        self.for_rows(text, self.row_start(text, from), count, &mut |row| {
            let Span { q0, q1 } = row.visible();
            let q0 = q0.saturating_sub(CUT_CONTEXT_COUNT).max(row.start);
            let q1 = (q1 + CUT_CONTEXT_COUNT).min(row.shown_end());
            match spans.last_mut() {
                Some(last) if last.q1 == q0 => last.q1 = q1,
                _ => spans.push(Span::new(q0, q1)),
            }
        });
        spans
    }

    /// Lays out at least one and at most `count` rows. `from` must start a row.
    pub(crate) fn rows(self, text: &Text, from: u64, count: usize) -> Vec<Row> {
        let mut found = Vec::new();
        self.for_rows(text, from, count, &mut |row| found.push(Row::clone(row)));
        found
    }

    /// Like [`Self::rows`], but reuses one row's memory.
    pub(crate) fn for_rows(
        self,
        text: &Text,
        from: u64,
        mut count: usize,
        show: &mut dyn FnMut(&DecoratedRow<'_>),
    ) {
        self.walk(text, from, true, &mut |row| {
            show(row);
            count = count.saturating_sub(1);
            count > 0
        });
    }

    /// Visits rows for [`Self::column_in`] and [`Self::position_in`], until `visit` returns false.
    pub(crate) fn rows_while(
        self,
        text: &Text,
        from: u64,
        visit: &mut dyn FnMut(&DecoratedRow<'_>) -> bool,
    ) {
        self.walk(text, from, self.wrap != Wrap::Off, visit);
    }

    /// Returns whether `q` is in the `count` rows from `from`, and the end of its row or the last.
    pub(crate) fn sight(self, text: &Text, from: u64, q: u64, mut count: usize) -> (bool, u64) {
        if count == 0 {
            return (false, from);
        }
        let last = self.walk(text, from, false, &mut |row| {
            count -= 1;
            count > 0 && !row.holds(q)
        });
        (last.holds(q), last.end)
    }

    /// Returns the start of the row that holds `q`.
    pub(crate) fn row_start(self, text: &Text, q: u64) -> u64 {
        self.bare_row_of(text, q).start
    }

    /// Returns the row that holds `q`, without its glyphs.
    pub(super) fn bare_row_of(self, text: &'a Text, q: u64) -> DecoratedRow<'a> {
        let q = q.min(text.len());
        let from = self.segment_start(text, q);
        self.walk(text, from, false, &mut |row| !row.holds(q))
    }

    /// Returns the start of the row `delta` rows below, or above if negative. Stops at both ends.
    pub(crate) fn scroll(self, text: &Text, from: u64, mut delta: i64) -> u64 {
        let mut at = self.row_start(text, from);
        if delta >= 0 {
            let last = self.walk(text, at, false, &mut |_| {
                delta -= 1;
                delta >= 0
            });
            return last.start;
        }
        let mut wanted = usize::try_from(delta.unsigned_abs()).unwrap_or(usize::MAX);
        while at > 0 {
            let (segment, mut starts) = (self.segment_start(text, at - 1), Vec::new());
            self.walk(text, segment, false, &mut |row| {
                starts.push(row.start);
                row.end < at
            });
            if starts.len() >= wanted {
                return starts[starts.len() - wanted];
            }
            wanted -= starts.len();
            at = segment;
        }
        0
    }

    /// Returns the latest position at or before `q` from which rows can be visited.
    fn segment_start(self, text: &Text, q: u64) -> u64 {
        let q = self.decor.shown(q);
        if self.wrap == Wrap::Off {
            return text.line_start(text.line_of(q));
        }
        let screen = self.term.map(Term::screen).filter(|screen| *screen <= q);
        screen.unwrap_or_else(|| segment_start(text, q, self.shape))
    }

    /// Visits rows until `visit` returns false or the text ends. Returns the last one.
    pub(super) fn walk(
        self,
        text: &'a Text,
        from: u64,
        keeps_glyphs: bool,
        visit: &mut dyn FnMut(&DecoratedRow<'_>) -> bool,
    ) -> DecoratedRow<'a> {
        if self.wrap == Wrap::Off {
            let left = keeps_glyphs.then_some(self.left);
            return unwrapped::walk(text, from, (self.shape, self.decor), left, visit);
        }
        if let Ok(left @ 1..) = u16::try_from(self.left) {
            let visit = &mut |row: &DecoratedRow<'_>| visit(&screen::cut(row, left));
            let last = self.scrolled_to(0).walk(text, from, keeps_glyphs, visit);
            return screen::cut(&last, left);
        }
        let is_elided = from == 0 && (1..text.len()).contains(&self.elided.into());
        let start = |q| layout(text, q, self.shape).decorated(text, self.decor);
        let mut rows = start(if is_elided { self.elided.into() } else { from });
        rows.held = is_elided.then(|| Glyph {
            q: 0,
            count: self.elided.into(),
            column: 0,
            width: self.has_ellipsis.into(),
            shown: if self.has_ellipsis {
                Shown::Char('…')
            } else {
                Shown::Tab
            },
        });
        let mut row = DecoratedRow::default();
        let stop_at = self.term.map_or(u64::MAX, Term::screen);
        let mut is_continued =
            self.keeps_indent && from > 0 && text.char_at(from - 1) != Some('\n');
        let mut indent = None;
        loop {
            if let Some(term) = self.term.filter(|_| rows.at() >= stop_at) {
                return screen::walk(term, rows.at(), visit);
            }
            (rows.keeps_glyphs, rows.stop_at) = (keeps_glyphs, stop_at);
            indent = is_continued.then(|| indent.unwrap_or_else(|| self.indent(text, rows.at())));
            rows.omitted = self.omitted;
            rows.indent = indent.unwrap_or(0);
            let has_overflowed = rows.fill_row(&mut row);
            std::mem::swap(&mut row.inlays, &mut rows.inlays);
            row.spill = rows.spill.take();
            is_continued = self.keeps_indent && !rows.has_ended_line;
            row.ends_line = rows.has_ended_line || row.is_last;
            let fold = rows
                .has_ended_line
                .then(|| self.decor.fold_after(row.end - 1));
            row.hide(fold.flatten(), text.len());
            if has_overflowed
                && self.wrap == Wrap::Words
                && let Some(end) = self.word_start(text, &row, &rows.concealed)
                && row.spill.as_ref().is_none_or(|spill| spill.q < end)
            {
                row.end = end;
                row.glyphs.retain(|glyph| glyph.q < end);
                row.inlays.retain(|inlay| inlay.q < end);
                rows = start(end);
            } else if row.hidden.is_some() {
                rows = start(row.end);
            }
            if !visit(&row) || row.is_last {
                return row;
            }
        }
    }

    /// Returns the first column of the further rows of the line that holds `q`.
    fn indent(self, text: &Text, q: u64) -> u16 {
        let (limit, tab) = (self.shape.width / 2, self.shape.tab.max(1));
        let start = text.align(text.line_start(text.line_of(q)));
        let mut column = 0;
        for c in text.chars_from(start) {
            match c {
                ' ' if column < limit => column += 1,
                '\t' if column < limit => column += tab - column % tab,
                _ => break,
            }
        }
        column.min(limit)
    }

    /// Returns the start of a full row's last word, unless the word is long or the only one.
    fn word_start(self, text: &Text, row: &Row, concealed: &[Span]) -> Option<u64> {
        let is_blank = |c| matches!(c, ' ' | '\t');
        let positions = (row.start.max(self.elided.into())..row.end).rev();
        let mut before = text
            .chars_before(row.end)
            .zip(positions)
            .filter(|(_, q)| !is_in_any(concealed, *q));
        let (_, blank) = before
            .by_ref()
            .take(WORD_COUNT_MAX)
            .find(|(c, _)| is_blank(*c))?;
        let next = text.char_at(blank + 1)?;
        let is_boundary = next.is_ascii() || format!(" {next}").graphemes(true).count() == 2;
        (is_boundary && before.any(|(c, _)| !is_blank(c))).then_some(blank + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flow(width: u16) -> Flow<'static> {
        Flow {
            shape: Shape {
                width,
                tab: 4,
                is_of_cells: false,
            },
            wrap: Wrap::Words,
            keeps_indent: true,
            left: 0,
            elided: 0,
            has_ellipsis: true,
            omitted: Default::default(),
            term: None,
            decor: Decor::default(),
        }
    }

    #[test]
    fn rows_break_after_blanks() {
        for (source, expected) in [
            ("one two three four", "one two |three |four"),
            ("1234 6789\r\nx", "1234 6789\r\n|x"),
            ("  indentation", "  indenta|tion"),
            ("a 漢字漢字", "a |漢字漢字"),
            ("abc \u{301}defghij", "abc \u{301}defgh|ij"),
        ] {
            let text = Text::from(source);
            let rows = flow(9).rows(&text, 0, 9);
            let rows = rows
                .iter()
                .map(|row| text.slice(Span::new(row.start, row.end)));
            assert_eq!(rows.collect::<Vec<_>>().join("|"), expected);
        }
    }

    #[test]
    fn further_rows_keep_up_to_half_a_row_of_indentation() {
        for (source, expected) in [
            ("  one two three\nfour five six", &[0, 2, 0, 0][..]),
            ("\tone two three", &[0, 4, 4]),
            ("\t\t漢字漢字漢", &[0, 5, 5]),
        ] {
            let rows = flow(10).rows(&Text::from(source), 0, 9);
            let columns = rows
                .iter()
                .filter_map(|row| Some(row.glyphs.first()?.column));
            assert_eq!(columns.collect::<Vec<_>>(), expected, "{source:?}");
        }
    }

    #[test]
    fn layout_and_scrolling_agree_at_every_width() {
        let text =
            Text::from("\u{feff} \ta bb\tccc 漢字 e\u{301} \u{1} long-long-word  x\r\n\n  end ");
        for flow in (1..30).flat_map(|width| {
            [0, 4].map(|elided| Flow {
                elided,
                ..flow(width)
            })
        }) {
            for pair in flow.rows(&text, 0, 99).windows(2) {
                assert_eq!(flow.rows(&text, pair[0].start, 2), pair);
                assert_eq!(flow.scroll(&text, pair[0].start, 1), pair[1].start);
                assert_eq!(flow.scroll(&text, pair[1].start, -1), pair[0].start);
            }
        }
    }
}
