//! Glyphs, rows, and the loop that breaks a text into them.

use std::rc::Rc;

use apex_replica::model::decoration::Kind;
use apex_replica::text::lines::BOM;
use apex_replica::text::{Span, Text, cluster, escaped_byte};
use unicode_segmentation::UnicodeSegmentation;
use unicode_width::UnicodeWidthChar;

use super::decor::{Decor, Inlay, Virtual, width_of};
use super::ghost::{self, Spill};

/// Code points after which a line is broken whatever its width.
pub(crate) const SEGMENT_COUNT: u64 = 1 << 14;
/// The most cells of one inline text.
const INLAY_WIDTH_MAX: u16 = 256;

/// How a text is laid out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// Cells in a row; at least 1.
    pub width: u16,
    /// Cells between tab stops; at least 1.
    pub tab: u16,
    /// Whether the text is a terminal's, where characters without a width take no cells.
    pub is_of_cells: bool,
}

/// How a cluster is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shown {
    /// One character, as it is.
    Char(char),
    /// Several code points that make one character.
    Cluster(Rc<str>),
    /// Blanks up to the next tab stop.
    Tab,
    /// The end of the line: no cell.
    Newline,
    /// Something the terminal must not see, spelled out.
    Spelled(Rc<str>),
    /// A byte that is not UTF-8, spelled out.
    Byte(u8),
}

/// One cluster in a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Glyph {
    /// Where it is in the text.
    pub q: u64,
    /// How many code points it has.
    pub count: u32,
    /// Its first cell in the row.
    pub column: u16,
    /// Its cells; 0 for a newline.
    pub width: u16,
    /// How it is shown.
    pub shown: Shown,
}

impl Glyph {
    pub(super) fn without_cells(&self, column: u16) -> Self {
        Self {
            q: self.q,
            count: self.count,
            column,
            width: 0,
            shown: Shown::Spelled(Rc::default()),
        }
    }
}

/// One visual row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Where it begins in the text.
    pub start: u64,
    /// Where the next row begins; the end of the text for the last.
    pub end: u64,
    /// Its clusters, left to right.
    pub glyphs: Vec<Glyph>,
    /// Whether no row follows.
    pub is_last: bool,
}

impl Row {
    /// Returns whether the position is shown in this row; a row break belongs to the next row.
    #[must_use]
    pub const fn holds(&self, q: u64) -> bool {
        q >= self.start && (q < self.end || self.is_last && q == self.end)
    }

    /// Returns the cell of a position in this row; the cell after its text for the end.
    #[must_use]
    pub fn column_of(&self, q: u64) -> u16 {
        let index = self
            .glyphs
            .partition_point(|glyph| glyph.q + u64::from(glyph.count) <= q);
        match self.glyphs.get(index) {
            Some(glyph) => glyph.column,
            None => self
                .glyphs
                .last()
                .map_or(0, |glyph| glyph.column + glyph.width),
        }
    }

    /// Returns the text of its glyphs. That is less than the row's if its line is cut.
    pub(crate) fn visible(&self) -> Span {
        match self.glyphs.first().zip(self.glyphs.last()) {
            Some((first, last)) => Span::new(first.q, last.q + u64::from(last.count)),
            None => Span::new(self.start, self.end),
        }
    }

    /// Returns the position nearest to a cell of this row.
    #[must_use]
    pub(crate) fn position_at(&self, column: u16) -> u64 {
        for glyph in &self.glyphs {
            if column < glyph.column + glyph.width || glyph.shown == Shown::Newline {
                return glyph.q;
            }
        }
        // Past the text of a wrapped row: its last cluster, because its end is in the next row.
        match self.glyphs.last() {
            Some(last) if !self.is_last => last.q,
            _ => self.end,
        }
    }
}

impl Shape {
    /// Returns after how many code points a line is broken whatever its width. A terminal knows no
    /// such break: there it is where a row of narrow characters ends anyway.
    fn segment_count(self) -> u64 {
        let width = u64::from(self.width.max(1));
        if self.is_of_cells {
            (SEGMENT_COUNT / width).max(1) * width
        } else {
            SEGMENT_COUNT
        }
    }
}

/// Returns the latest position at or before `q` at which layout may start.
pub(super) fn segment_start(text: &Text, q: u64, shape: Shape) -> u64 {
    let (line, count) = (text.line_start(text.line_of(q)), shape.segment_count());
    let start = line + (q - line) / count * count;
    if start > line && text.is_inside_crlf(start) {
        start - count
    } else {
        start
    }
}

/// Code points one after another, read from the pieces of a text: a printable ASCII character
/// costs a look at two bytes.
struct Source<'t, I: Iterator<Item = &'t str>> {
    piece: &'t str,
    at: usize,
    rest: I,
}

impl<'t, I: Iterator<Item = &'t str>> Source<'t, I> {
    /// Returns the next byte, with the piece that it is in at hand.
    fn byte(&mut self) -> Option<u8> {
        loop {
            if let Some(byte) = self.piece.as_bytes().get(self.at) {
                return Some(*byte);
            }
            self.piece = self.rest.next()?;
            self.at = 0;
        }
    }

    fn peek(&mut self) -> Option<char> {
        let byte = self.byte()?;
        if byte.is_ascii() {
            return Some(char::from(byte));
        }
        self.piece[self.at..].chars().next()
    }

    /// Returns whether a line ending comes next. A CRLF is never split between pieces.
    fn is_at_newline(&mut self) -> bool {
        self.byte() == Some(b'\n') || self.piece[self.at..].starts_with("\r\n")
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.at += c.len_utf8();
        Some(c)
    }
}

/// Lays out row after row.
pub(super) struct Rows<'t, I: Iterator<Item = &'t str>> {
    source: Source<'t, I>,
    /// Position of the next code point of `source`.
    q: u64,
    /// A cluster that did not fit into the row before.
    pub(super) held: Option<Glyph>,
    /// Where the next forced break is.
    break_at: u64,
    /// A position that no row extends past.
    pub(super) stop_at: u64,
    /// Text that takes no cells.
    pub(super) omitted: [Span; 2],
    shape: Shape,
    pub(super) keeps_glyphs: bool,
    /// The first column of the next row. It is less than the width.
    pub(super) indent: u16,
    /// Whether the last row ended its line.
    pub(super) has_ended_line: bool,
    decor: Decor<'t>,
    /// No inline text is left before this position.
    inlay_at: u64,
    /// The inline text of the last row.
    pub(super) inlays: Vec<Inlay<'t>>,
    /// Its ghost text, if that has wrapped.
    pub(super) spill: Option<Box<Spill<'t>>>,
    /// Its concealed text, unless it has ended its line.
    pub(super) concealed: Vec<Span>,
}

/// Starts to lay out at a row start.
pub(super) fn layout(text: &Text, from: u64, shape: Shape) -> Rows<'_, impl Iterator<Item = &str>> {
    let from = from.min(text.len());
    Rows {
        break_at: segment_start(text, from, shape) + shape.segment_count(),
        ..Rows::unbroken(text.chunks_from(from), from, shape)
    }
}

impl<'t, I: Iterator<Item = &'t str>> Rows<'t, I> {
    /// Starts at a cluster, given the pieces of text from there on. Its line has no forced break.
    pub(super) fn unbroken(rest: I, q: u64, shape: Shape) -> Self {
        Self {
            source: Source {
                piece: "",
                at: 0,
                rest,
            },
            q,
            held: None,
            break_at: u64::MAX,
            stop_at: u64::MAX,
            omitted: Default::default(),
            shape: Shape {
                width: shape.width.max(1),
                tab: shape.tab.max(1),
                ..shape
            },
            keeps_glyphs: true,
            indent: 0,
            has_ended_line: false,
            decor: Decor::default(),
            inlay_at: u64::MAX,
            inlays: Vec::new(),
            spill: None,
            concealed: Vec::new(),
        }
    }

    /// Makes room for inline text from here on.
    pub(super) fn decorated(mut self, text: &Text, decor: Decor<'t>) -> Self {
        if decor.has_inlays {
            let is_first = self.q == 1 && text.content_start() == 1;
            self.inlay_at = decor.next_inlay(if is_first { 0 } else { self.q });
            self.decor = decor;
        }
        self
    }

    /// Returns where the next cluster is.
    pub(super) fn at(&self) -> u64 {
        self.held.as_ref().map_or(self.q, |glyph| glyph.q)
    }

    /// Lays out the next row. Returns whether it ended because the next cluster did not fit.
    pub(super) fn fill_row(&mut self, row: &mut Row) -> bool {
        let start = self.at();
        if start == self.break_at {
            self.break_at += self.shape.segment_count();
            // Layout may start here, without knowing what was concealed before.
            self.concealed.clear();
        }
        self.concealed.retain(|at| at.q1 > start);
        self.break_at = self.break_at.min(self.stop_at);
        row.start = start;
        row.is_last = false;
        row.glyphs.clear();
        self.inlays.clear();
        if self.q == 0 && self.source.peek() == Some(BOM) {
            self.source.next();
            self.q = 1;
        }
        self.has_ended_line = false;
        let (mut column, mut has_overflowed) = (self.indent, false);
        while self.at() != self.break_at {
            if self.held.is_none() && self.take_ascii(row, &mut column, self.shape.width) {
                continue;
            }
            let is_full = column >= self.shape.width;
            if self.held.is_none() {
                if self.source.byte().is_none() {
                    // A full last row has a row after it, where typing goes on.
                    row.is_last = !is_full;
                    let mut inlays = self.inlays_before(self.q, u64::MAX);
                    if !is_full {
                        column = self.wrap_ghost(&mut inlays, column, None).unwrap_or(column);
                    }
                    self.place(inlays, column.into(), self.shape.width);
                    break;
                }
                if is_full && !self.source.is_at_newline() && !self.enter_concealed() {
                    has_overflowed = true;
                    break;
                }
            }
            let Some(mut glyph) = self.held.take().or_else(|| self.next_glyph(column)) else {
                break;
            };
            if !self.fit(&mut glyph, column) {
                self.held = Some(glyph);
                break;
            }
            column = glyph.column + glyph.width;
            self.has_ended_line = glyph.shown == Shown::Newline;
            if self.keeps_glyphs {
                row.glyphs.push(glyph);
            }
            if self.has_ended_line {
                break;
            }
        }
        row.end = self.at();
        has_overflowed || self.held.is_some()
    }

    /// Puts a cluster and the inline text before it at a column, and cuts them to the row's width.
    /// Returns false if they belong in the next row instead.
    fn fit(&mut self, glyph: &mut Glyph, mut column: u16) -> bool {
        let (width, end) = (self.shape.width, glyph.q + u64::from(glyph.count));
        let mut inlays = self.inlays_before(glyph.q, end);
        let is_moved_tab = glyph.shown == Shown::Tab && !inlays.is_empty();
        let own = if is_moved_tab { 1 } else { glyph.width };
        let is_too_wide = own + width_of(&inlays) > width - column;
        let next = (glyph.shown != Shown::Newline).then_some(own);
        if let Some(after) = self.wrap_ghost(&mut inlays, column, next) {
            column = after;
        } else if is_too_wide && column > self.indent && next.is_some() {
            return false;
        }
        let limit = width.saturating_sub(own).max(column);
        glyph.column = self.place(inlays, column.into(), limit);
        if is_moved_tab {
            glyph.width = self.tab_width(glyph.column);
        }
        glyph.width = glyph.width.min(width - glyph.column);
        self.pass_inlays(end);
        true
    }

    /// Takes and places the first inlay if it is ghost text, and returns the column after it.
    /// `next` is the width of the cluster that follows, unless the line ends.
    fn wrap_ghost(
        &mut self,
        inlays: &mut Vec<Inlay<'t>>,
        column: u16,
        next: Option<u16>,
    ) -> Option<u16> {
        if inlays.first()?.content.kind != Kind::Ghost || self.spill.is_some() {
            return None;
        }
        let inlay = inlays.remove(0);
        let Shape { width, tab, .. } = self.shape;
        let clusters = |line: &'t str| virtual_glyphs(line, tab).map(|it| (it.count, it.width));
        let mut rows = ghost::wrap(inlay.whole, column, width, clusters);
        let end = rows.last()?.1 + if rows.len() == 1 { column } else { 0 };
        if end > 0 && next.is_some_and(|cells| cells > width - end) {
            rows.push(("", 0));
        }
        let piece = |(text, width): (&'t str, u16)| Inlay {
            content: Virtual {
                text,
                ..inlay.content
            },
            width,
            ..inlay
        };
        let after_head = self.place(vec![piece(rows.remove(0))], column.into(), width);
        if rows.is_empty() {
            return Some(after_head);
        }
        let last = rows.pop_if(|_| next.is_some());
        self.spill = Some(Box::new(Spill {
            q: inlay.q,
            column,
            lines: rows.into_iter().map(|row| piece(row).content).collect(),
            tail: last.map(|_| self.inlays.len()),
        }));
        Some(last.map_or(after_head, |row| self.place(vec![piece(row)], 0, width)))
    }

    /// Notes any concealed text that starts at the next cluster. Returns whether that is concealed.
    fn enter_concealed(&mut self) -> bool {
        if self.q >= self.inlay_at && !self.is_concealed() {
            let found = self.decor.concealed_at(self.q);
            self.concealed.extend(found.map(|(item, _)| item.at));
        }
        self.is_concealed()
    }

    fn is_concealed(&self) -> bool {
        self.concealed.last().is_some_and(|at| self.q < at.q1)
    }

    /// Returns the inline text that is left before `end`, for the cluster at `q`.
    pub(super) fn inlays_before(&self, q: u64, end: u64) -> Vec<Inlay<'t>> {
        let is_inside = |at: &Span| at.q0 < q && q < at.q1;
        if end <= self.inlay_at || self.concealed.last().is_some_and(is_inside) {
            return Vec::new();
        }
        let mut inlays = self.decor.inlays(Span::new(self.inlay_at, end), q);
        inlays.retain_mut(|inlay| {
            let glyphs = virtual_glyphs(inlay.content.text, inlay.content.tab(self.shape.tab));
            let ends = glyphs.map(|glyph| glyph.column + glyph.width);
            let last = ends.take_while(|end| *end <= INLAY_WIDTH_MAX).last();
            inlay.width = last.unwrap_or(0);
            inlay.width > 0 || inlay.content.kind == Kind::Ghost
        });
        inlays
    }

    pub(super) fn pass_inlays(&mut self, end: u64) {
        if end > self.inlay_at {
            self.inlay_at = self.decor.next_inlay(end);
        }
    }

    /// Adds inlays to the row from column `x`, which may be left of it, and cuts them at `limit`.
    /// Returns the column after them.
    pub(super) fn place(&mut self, inlays: Vec<Inlay<'t>>, mut x: i32, limit: u16) -> u16 {
        let cell = |x: i32| u16::try_from(x.max(0)).map_or(limit, |x| x.min(limit));
        for inlay in inlays {
            let end = x + i32::from(inlay.width);
            if cell(x) < cell(end) {
                self.inlays.push(Inlay {
                    column: cell(x),
                    width: cell(end) - cell(x),
                    skipped: u16::try_from(-x).unwrap_or(0),
                    is_cut: end > i32::from(limit),
                    ..inlay
                });
            }
            x = end;
        }
        cell(x)
    }

    /// Takes the next cluster and the inline text before it, as if that stood at a column.
    pub(super) fn next_unit(&mut self, column: u16) -> Option<(Glyph, Vec<Inlay<'t>>)> {
        let mut glyph = self.next_glyph(column)?;
        let inlays = self.inlays_before(glyph.q, self.q);
        self.pass_inlays(self.q);
        if glyph.shown == Shown::Tab {
            glyph.width = self.tab_width(column + width_of(&inlays));
        }
        Some((glyph, inlays))
    }

    fn tab_width(&self, column: u16) -> u16 {
        let Shape { width, tab, .. } = self.shape;
        (tab - column % tab).min(width - column)
    }

    /// Passes the clusters of one line that end by position `end` and fit in `width` cells. Returns
    /// the position and the column after them.
    pub(super) fn skip(mut self, end: u64, width: u16) -> (u64, u16) {
        self.keeps_glyphs = false;
        let mut column = 0;
        while self.q < end {
            let (q, count) = (self.q, u16::try_from(end - self.q).unwrap_or(u16::MAX));
            let limit = width.min(count.saturating_add(column));
            if self.take_ascii(&mut Row::default(), &mut column, limit) {
                continue;
            }
            let unit = self.next_unit(column);
            match unit.map(|(glyph, inlays)| glyph.width + width_of(&inlays)) {
                Some(cells) if self.q <= end && cells <= width - column => column += cells,
                _ => return (q, column),
            }
        }
        (self.q, column)
    }

    /// Takes printable ASCII characters that stand alone, up to the column `limit` or the end of
    /// the segment or of the piece, or up to inline text. Returns whether there were any.
    pub(super) fn take_ascii(&mut self, row: &mut Row, column: &mut u16, limit: u16) -> bool {
        if self.source.byte().is_none() || self.is_concealed() {
            return false;
        }
        let room = usize::from(limit - *column);
        let omitted_at = self.next_omitted().map_or(u64::MAX, |at| at.q0);
        let plain_end = self.break_at.min(self.inlay_at).min(omitted_at);
        let plain_count = plain_end.saturating_sub(self.q);
        let room = room.min(usize::try_from(plain_count).unwrap_or(usize::MAX));
        let bytes = &self.source.piece.as_bytes()[self.source.at..];
        let is_plain = |byte: &u8| matches!(byte, b' '..=b'~');
        let run = bytes
            .iter()
            .take(room)
            .take_while(|byte| is_plain(byte))
            .count();
        // What follows the last one may join it.
        let is_certain = bytes.get(run).is_some_and(u8::is_ascii);
        let count = if is_certain {
            run
        } else {
            run.saturating_sub(1)
        };
        if self.keeps_glyphs {
            let places = (self.q..).zip(*column..);
            row.glyphs.extend(
                bytes[..count]
                    .iter()
                    .zip(places)
                    .map(|(byte, (q, column))| Glyph {
                        q,
                        count: 1,
                        column,
                        width: 1,
                        shown: Shown::Char(char::from(*byte)),
                    }),
            );
        }
        *column += u16::try_from(count).unwrap_or(0);
        self.q += count as u64;
        self.source.at += count;
        count > 0
    }

    fn next_omitted(&self) -> Option<Span> {
        self.omitted.into_iter().find(|at| self.q < at.q1)
    }

    /// Takes the next cluster, as if it stood at a column.
    fn next_glyph(&mut self, column: u16) -> Option<Glyph> {
        let q = self.q;
        let omitted = self.next_omitted().filter(|at| at.q0 <= q);
        let is_concealed = self.enter_concealed();
        let mut first = self.source.next()?;
        if first == '\r' && self.source.byte() == Some(b'\n') {
            first = self.source.next()?;
            self.q += 1;
        }
        self.q += 1;
        let (width, shown) = match first {
            _ if let Some(at) = omitted => {
                for _ in self.q..at.q1 {
                    self.source.next();
                }
                self.q = at.q1;
                (0, Shown::Tab)
            }
            ' '..='~' if self.source.peek().is_none_or(|next| next.is_ascii()) => {
                (1, Shown::Char(first))
            }
            '\n' => {
                self.break_at = self.q + self.shape.segment_count();
                self.concealed.clear();
                (0, Shown::Newline)
            }
            '\t' => (self.tab_width(column), Shown::Tab),
            // A terminal has no raw bytes, so there this is a character.
            _ if self.shape.is_of_cells && escaped_byte(first).is_some() => self.gather(first),
            _ => spell(first).unwrap_or_else(|| self.gather(first)),
        };
        let glyph = Glyph {
            q,
            count: u32::try_from(self.q - q).unwrap_or(u32::MAX),
            column,
            width,
            shown,
        };
        if is_concealed && glyph.shown != Shown::Newline {
            return Some(glyph.without_cells(column));
        }
        Some(glyph)
    }

    /// Gathers the code points that join `first`, which was taken already.
    fn gather(&mut self, first: char) -> (u16, Shown) {
        let extends = if self.shape.is_of_cells {
            cluster::extends_cell
        } else {
            cluster::extends
        };
        let may_extend = |next| self.shape.is_of_cells || cluster::may_extend(first, next);
        if !self.source.peek().is_some_and(may_extend) {
            let width = cluster::width(first.encode_utf8(&mut [0; 4]));
            return (width, Shown::Char(first));
        }
        let mut cluster = String::from(first);
        while let Some(next) = self.source.peek() {
            if self.q >= self.break_at || escaped_byte(next).is_some() || !extends(&cluster, next) {
                break;
            }
            cluster.push(next);
            let _next = self.source.next();
            self.q += 1;
        }
        let width = cluster::width(&cluster);
        if cluster.len() == first.len_utf8() {
            return (width, Shown::Char(first));
        }
        (width, Shown::Cluster(Rc::from(cluster)))
    }
}

/// Returns the glyphs of one line of virtual text, with a tab stop every `tab` cells.
pub(crate) fn virtual_glyphs(line: &str, tab: u16) -> impl Iterator<Item = Glyph> {
    let shape = Shape {
        width: u16::MAX,
        tab,
        is_of_cells: false,
    };
    let (mut rows, mut next) = (Rows::unbroken(std::iter::once(line), 0, shape), 0);
    std::iter::from_fn(move || {
        let (column, glyph) = (next, rows.next_glyph(next)?);
        next = column.checked_add(glyph.width)?;
        Some(Glyph { column, ..glyph })
    })
}

/// Returns a line with its control characters and raw bytes spelled out as in a body.
pub(crate) fn spelled(line: &str) -> String {
    if line.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        return line.into();
    }
    let cluster = |cluster: &str| {
        if cluster.starts_with(|c| spell(c).is_none()) {
            return cluster.to_owned();
        }
        let forms = cluster.chars().map(|c| match spell(c) {
            Some((_, Shown::Byte(byte))) => format!("\\x{byte:02X}"),
            Some((_, Shown::Spelled(form))) => form.to_string(),
            _ => c.to_string(),
        });
        forms.collect()
    };
    line.graphemes(true).map(cluster).collect()
}

/// Returns the form of a code point that a terminal must not or cannot show as it is.
fn spell(c: char) -> Option<(u16, Shown)> {
    if let Some(byte) = escaped_byte(c) {
        return Some((4, Shown::Byte(byte)));
    }
    let spelled = match c {
        '\0'..='\u{1f}' => format!("^{}", char::from_u32(u32::from(c) ^ 0x40).unwrap_or('?')),
        '\u{7f}' => String::from("^?"),
        _ => match c.width() {
            None | Some(0) => format!("\\u{:04x}", u32::from(c)),
            Some(_) => return None,
        },
    };
    Some((
        u16::try_from(spelled.len()).unwrap_or(2),
        Shown::Spelled(Rc::from(spelled)),
    ))
}
