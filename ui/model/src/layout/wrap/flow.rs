//! Walks and scrolls visual rows, optionally wrapped at words or with an elided start.

use apex_core::model::term::Term;
use apex_core::text::Text;
use unicode_segmentation::UnicodeSegmentation as _;

use super::rows::{Glyph, Row, Shape, Shown, layout, segment_start};
use super::screen;

/// A word is cut instead of moved to the next row if this many of its characters fit.
const WORD_COUNT_MAX: usize = 24;

/// Everything that decides where a view's rows break.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flow<'a> {
    pub(crate) shape: Shape,
    pub(crate) is_by_word: bool,
    /// The code points at the start of the text that are shown as one ellipsis.
    pub(crate) elided: u16,
    /// The terminal whose text this is. Only its scrollback is wrapped here.
    pub(crate) term: Option<&'a Term>,
}

impl From<Shape> for Flow<'_> {
    fn from(shape: Shape) -> Self {
        Self {
            shape,
            is_by_word: false,
            elided: 0,
            term: None,
        }
    }
}

impl Flow<'_> {
    /// Lays out at least one and at most `count` rows. `from` must start a row.
    pub(crate) fn rows(self, text: &Text, from: u64, count: usize) -> Vec<Row> {
        let mut found = Vec::new();
        self.for_rows(text, from, count, &mut |row| found.push(row.clone()));
        found
    }

    /// Like [`Self::rows`], but reuses one row's memory.
    pub(crate) fn for_rows(
        self,
        text: &Text,
        from: u64,
        mut count: usize,
        show: &mut dyn FnMut(&Row),
    ) {
        self.walk(text, from, true, &mut |row| {
            show(row);
            count = count.saturating_sub(1);
            count > 0
        });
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
        let q = q.min(text.len());
        let from = self.segment_start(text, q);
        self.walk(text, from, false, &mut |row| !row.holds(q)).start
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
        let screen = self.term.map(Term::screen).filter(|screen| *screen <= q);
        screen.unwrap_or_else(|| segment_start(text, q, self.shape))
    }

    /// Visits rows until `visit` returns false or the text ends. Returns the last one.
    fn walk(
        self,
        text: &Text,
        from: u64,
        keeps_glyphs: bool,
        visit: &mut dyn FnMut(&Row) -> bool,
    ) -> Row {
        let is_elided = from == 0 && (1..text.len()).contains(&self.elided.into());
        let mut rows = layout(
            text,
            if is_elided { self.elided.into() } else { from },
            self.shape,
        );
        rows.held = is_elided.then(|| Glyph {
            q: 0,
            count: self.elided.into(),
            column: 0,
            width: 1,
            shown: Shown::Char('…'),
        });
        let mut row = Row::default();
        let stop_at = self.term.map_or(u64::MAX, Term::screen);
        loop {
            if let Some(term) = self.term.filter(|_| rows.at() >= stop_at) {
                return screen::walk(term, rows.at(), visit);
            }
            (rows.keeps_glyphs, rows.stop_at) = (keeps_glyphs, stop_at);
            let has_overflowed = rows.fill_row(&mut row);
            if has_overflowed
                && self.is_by_word
                && let Some(end) = self.word_start(text, &row)
            {
                row.end = end;
                row.glyphs.retain(|glyph| glyph.q < end);
                rows = layout(text, end, self.shape);
            }
            if !visit(&row) || row.is_last {
                return row;
            }
        }
    }

    /// Returns the start of a full row's last word, unless the word is long or the only one.
    fn word_start(self, text: &Text, row: &Row) -> Option<u64> {
        let is_blank = |c| matches!(c, ' ' | '\t');
        let positions = (row.start.max(self.elided.into())..row.end).rev();
        let mut before = text.chars_before(row.end).zip(positions);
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
    use apex_core::text::Span;

    use super::*;

    fn flow(width: u16) -> Flow<'static> {
        Flow {
            shape: Shape {
                width,
                tab: 4,
                is_of_cells: false,
            },
            is_by_word: true,
            elided: 0,
            term: None,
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
    fn layout_and_scrolling_agree_at_every_width() {
        let text = Text::from("\u{feff}a bb\tccc 漢字 e\u{301} \u{1} long-long-word  x\r\n\nend ");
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
