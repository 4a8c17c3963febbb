//! Paints the text of one view.

use std::ops::Range;

use apex_replica::ids::{BufferId, Seq, Version, ViewId};
use apex_replica::model::buffer::{Buffer, View};
use apex_replica::model::decoration::Layer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::term::{Term, mode};
use apex_replica::selection::Selection;
use apex_replica::text::Span;

use super::cursors::Peer;
use super::expected::Extent;
use super::grid::Grid;
use super::margins::{self, Line, Margins, OpenMarks};
use super::preferences::{Numbers, Preferences};
use super::roles::{Marks, Roles};
use super::scene::{Caret, Extras, Scene, Sweep, spans_of};
use super::{changes, covers, diagnostics, glyphs, guides, metrics};
use crate::layout::differences::other;
use crate::layout::wrap::{Compared, Decor, DecoratedRow, Flow, Glyph, Pin, Row, Shown, Top};
use crate::layout::{Rect, buttons};
use crate::theme::{Mark, Role, Surface};

/// Everything that the cells of a view depend on, apart from what the whole frame depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) id: ViewId,
    pub(super) buffer: BufferId,
    pub(super) version: Version,
    /// The last entry of the buffer's shard.
    pub(super) seq: Option<Seq>,
    pub(super) gutter: Rect,
    pub(super) area: Rect,
    pub(super) surface: Surface,
    pub(super) view: View,
    /// The column that it is scrolled to if its lines are cut.
    pub(super) left: u64,
    /// The rows that it is scrolled past its origin.
    pub(super) skip: usize,
    /// The revision of all decorations, for a body.
    pub(super) decorations: Option<u64>,
    /// The revision of its folds and active lines.
    pub(super) folds: u64,
    /// These two can depend on the buffer's language and project.
    pub(super) preferences: Preferences,
    pub(super) tab: u16,
    pub(super) has_focus: bool,
    pub(super) is_copying: bool,
    pub(super) caret: Option<Caret>,
    pub(super) sweep: Option<Sweep>,
    /// Whether it has several selections, or other UIs'. They can move without a change of key.
    pub(super) has_several: bool,
    /// The predicted echo of its program.
    pub(super) expected: Option<Extent>,
}

impl Key {
    pub(super) fn cursor(&self) -> u64 {
        self.caret.map_or(self.view.dot.q0, |caret| caret.at)
    }
}

/// A view in a grid.
#[derive(Clone, Copy, Debug)]
pub(super) struct Painted {
    pub(super) key: Key,
    /// The visible text.
    pub(super) shown: Span,
    /// The blank cells at the end of the bottom row.
    pub(super) free: Rect,
    pub(super) cursor: Option<(u16, u16)>,
    /// The row where its program's screen starts, if the program's cursor is visible.
    pub(super) program_y: Option<u16>,
    pub(super) cursor_shape: u8,
}

/// The inputs for painting one view.
pub(super) struct TextView<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) extras: &'a Extras<'a>,
    pub(super) buffer: &'a Buffer,
    pub(super) flow: Flow<'a>,
    pub(super) selections: &'a [Selection],
    pub(super) key: Key,
}

impl<'a> TextView<'a> {
    /// Paints all of the view.
    pub(super) fn paint(&self, grid: &mut Grid) -> Painted {
        let (key, text) = (self.key, self.buffer.text());
        let top = self.flow.top(text, key.view.origin);
        let visible = || self.visible(top.start, None, key.area.height);
        let compared = self.flow.decor.compared;
        let marks = compared.map(|it| changes::layer(it, visible(), key.version));
        let layers: Vec<_> = marks.iter().chain(self.layers()).collect();
        let mut painted = self.unpainted(top.start);
        let rows = self.paint_rows(grid, (top, None), key.area.y, &layers, &mut painted);
        let count = u16::try_from(rows.len()).expect("a view has few rows");
        self.paint_blank(grid, key.area.y + count..key.area.bottom());
        self.paint_pins(grid, top);
        painted
    }

    /// Returns the view before any row from `origin` is painted.
    pub(super) fn unpainted(&self, origin: u64) -> Painted {
        let Key { area, caret, .. } = self.key;
        let own_shape = caret.map_or(0, |it| it.shape as u8);
        let program = self.program();
        Painted {
            key: self.key,
            shown: Span::at(origin),
            free: Rect::row(area.x, area.bottom() - 1, area.width),
            cursor: None,
            program_y: None,
            cursor_shape: program.map_or(own_shape, |term| mode::cursor_shape(term.modes)),
        }
    }

    /// Paints from screen row `y` on, until the view is full or a line starts at `until`. Returns
    /// the position of each row, and of the first that did not fit.
    pub(super) fn paint_rows(
        &self,
        grid: &mut Grid,
        (top, until): (Top, Option<u64>),
        y: u16,
        layers: &[&Layer],
        painted: &mut Painted,
    ) -> Vec<u64> {
        let (key, text) = (&self.key, self.buffer.text());
        let (area, q) = (key.area, key.cursor());
        let (flow, preferences, program) = (self.flow, self.preferences(), self.program());
        let height = area.bottom() - y;
        let mut roles = self.roles(layers, (top.start, until), height);
        let is_point = key.view.dot.is_empty() || key.caret.is_some();
        let has_cursor = key.has_focus && is_point && program.is_none();
        let prompt = program.filter(|term| key.has_focus && term.cursor.2);
        let mut prompt_row = prompt.map(|term| term.start_of_row(term.cursor.0));
        let (mut starts, mut lines) = (Vec::new(), Vec::new());
        let (mut other_rows, mut named) = (Vec::new(), Vec::new());
        let mut at = Rect::row(area.x, y, area.width);
        flow.for_screen_rows_until(text, (top, until), height + 1, &mut |row, line| {
            starts.push(row.start);
            if at.y == area.bottom() {
                return;
            }
            painted.shown.q1 = row.end;
            grid.fill(self.across(at.y..at.y + 1), roles.plain);
            let buttons = buttons::in_row(flow.decor, text, (row, line), at);
            if !buttons.is_empty() && line.is_some() {
                glyphs::buttons(grid, &buttons, at, roles.plain);
            } else if let Some(line) = line {
                other_rows.extend(line.other_row.map(|start| (at.y, start)));
                glyphs::line(grid, at, line, flow);
            } else {
                roles.start_row(self.buffer, row.visible());
                let rest = paint_row(grid, at, row, flow, &mut roles);
                let rest = glyphs::buttons(grid, &buttons, rest, roles.base);
                guides::whitespace(grid, at, text, row, preferences.whitespace);
                covers::paint(grid, at, text, row, flow);
                let peers = self.peers().filter(|it| it.mark(grid, at, row, flow));
                named.extend(peers.map(|peer| (peer, at.y)));
                margins::add_row(&mut lines, text, row, rest, roles.base);
                if has_cursor && flow.shows(row, q) {
                    let column = row.column_of(q).min(area.width.saturating_sub(1));
                    painted.cursor = Some((area.x + column, at.y));
                }
                if prompt_row.take_if(|q| *q == row.start).is_some() {
                    let (cursor, program_y) = self.program_cursor(at.y).unzip();
                    (painted.cursor, painted.program_y) = (cursor, program_y.flatten());
                }
                if rest.y == painted.free.y {
                    painted.free = rest;
                }
            }
            at.y += 1;
        });
        self.paint_margins(grid, &lines, layers);
        for run in other_rows.chunk_by(|a, b| a.0 + 1 == b.0) {
            self.paint_other_side(grid, run);
        }
        for (peer, y) in named {
            peer.label(grid, &lines, y);
        }
        self.paint_rulers(grid, y..at.y);
        starts
    }

    /// Paints rows below the text.
    pub(super) fn paint_blank(&self, grid: &mut Grid, rows: Range<u16>) {
        grid.fill(self.across(rows.clone()), Role::plain(self.key.surface));
        self.paint_rulers(grid, rows);
    }

    fn paint_rulers(&self, grid: &mut Grid, rows: Range<u16>) {
        let area = self.across(rows).indented(self.key.gutter.width);
        guides::rulers(grid, area, &self.preferences().rulers, self.flow.left);
    }

    /// Paints the pinned rows over the others, and returns them.
    pub(super) fn paint_pins(&self, grid: &mut Grid, top: Top) -> Range<u16> {
        let area = self.key.area;
        let mut rows = area.y..area.y;
        for pin in self.flow.pins(self.buffer.text(), top, area.height) {
            self.paint_pin(grid, pin, rows.end);
            rows.end += 1;
        }
        rows
    }

    /// Returns some of the view's rows, with their gutter.
    pub(super) const fn across(&self, rows: Range<u16>) -> Rect {
        let Key { gutter, area, .. } = self.key;
        Rect {
            x: gutter.x,
            y: rows.start,
            width: gutter.width + area.width,
            height: rows.end.saturating_sub(rows.start),
        }
    }

    /// Returns the terminal if its program has the cursor.
    fn program(&self) -> Option<&'a Term> {
        let term = self.term();
        term.filter(|term| term.is_running() && !self.key.is_copying)
    }

    /// Paints adjacent rows of an inline comparison's other side, given each one's `y` and start.
    fn paint_other_side(&self, grid: &mut Grid, rows: &[(u16, u64)]) -> Option<Painted> {
        let compared = self.flow.decor.compared?;
        let side = other(compared.side);
        let id = self.extras.options.compared?.views[side];
        let (buffer_id, buffer) = metrics::text_of(self.scene.state, id)?;
        let (y, origin) = *rows.first()?;
        let height = u16::try_from(rows.len()).ok()?;
        let mut decor = Decor::default();
        decor.compared = Some(Compared { side, ..compared });
        let key = Key {
            id,
            buffer: buffer_id,
            version: buffer.version(),
            ..self.key
        };
        Some(
            Self {
                buffer,
                key,
                ..*self
            }
            .paint_excerpt(grid, (y, height), origin, decor),
        )
    }

    fn paint_pin(&self, grid: &mut Grid, pin: Pin<'_>, y: u16) {
        let (row, gutter) = (self.across(y..y + 1), self.key.gutter);
        if pin.content.text.is_empty() {
            self.paint_excerpt(grid, (y, 1), pin.start, Decor::default());
        } else {
            let role = grid.looks.role(pin.content.style);
            grid.fill(row, Role::default());
            glyphs::note(grid, row.indented(gutter.width), pin.content.text, role);
        }
        for x in row.x..row.right() {
            grid.add_style(x, y, "ui.pinned");
        }
    }

    /// Paints the text from `origin` into some of the view's rows, without selections.
    fn paint_excerpt(
        &self,
        grid: &mut Grid,
        (y, height): (u16, u16),
        origin: u64,
        decor: Decor<'a>,
    ) -> Painted {
        let key = Key {
            gutter: Rect {
                y,
                height,
                ..self.key.gutter
            },
            area: Rect {
                y,
                height,
                ..self.key.area
            },
            view: View {
                dot: Span::default(),
                origin,
            },
            has_focus: false,
            sweep: None,
            ..self.key
        };
        let view = Self {
            flow: self.flow.decorated(decor),
            selections: &[],
            key,
            ..*self
        };
        view.paint(grid)
    }

    /// Returns the cell of the program's cursor, which is in row `y`, and the row where its screen
    /// starts if the screen's corner is in view.
    fn program_cursor(&self, y: u16) -> Option<((u16, u16), Option<u16>)> {
        let ((row, column, _), area) = (self.term()?.cursor, self.key.area);
        let left = u16::try_from(self.flow.left).ok()?;
        let x = area.x + column.checked_sub(left)?;
        let top = y.checked_sub(row).filter(|top| *top >= area.y && left == 0);
        area.contains(x, y).then_some(((x, y), top))
    }

    /// Returns the preferences for guides, which only files and comparisons have.
    pub(super) fn preferences(&self) -> Preferences {
        if self.buffer.kind() == BufferKind::File || self.flow.decor.compared.is_some() {
            self.key.preferences
        } else {
            Preferences::default()
        }
    }

    pub(super) fn peers(&self) -> impl Iterator<Item = &'a Peer<'a>> {
        let (all, buffer) = (self.extras.peers.iter(), self.key.buffer);
        all.filter(move |peer| peer.buffer == buffer)
    }

    pub(super) fn term(&self) -> Option<&'a Term> {
        self.scene.state.term(self.key.buffer.term())
    }

    pub(super) fn layers(&self) -> Vec<&'a Layer> {
        let store = self
            .extras
            .decorations
            .filter(|_| matches!(self.key.id, ViewId::Body(_)));
        let layers = store
            .into_iter()
            .flat_map(|store| store.layers(self.key.buffer));
        let colours = self
            .flow
            .decor
            .compared
            .and_then(|it| it.colours[it.side].as_ref());
        layers
            .chain(colours)
            .filter(|layer| layer.version() == self.key.version)
            .collect()
    }

    fn roles<'r>(
        &'r self,
        layers: &[&'r Layer],
        (origin, until): (u64, Option<u64>),
        height: u16,
    ) -> Roles<'r> {
        let (key, text) = (&self.key, self.buffer.text());
        let marks = Marks {
            dot: key.view.dot,
            selections: self.selections,
            matches: spans_of(self.extras.matches, key.id),
            sweep: key.sweep,
        };
        let mut roles = Roles::new(key.surface, marks, self.scene.looks);
        roles.printed = self.term().map(|term| term.styles_from(origin).peekable());
        if self.extras.options.has_trim && matches!(key.id, ViewId::Tag(_)) {
            roles.add_path(metrics::file_name(self.buffer));
        }
        if self.extras.options.has_trim && self.buffer.kind() == BufferKind::Directory {
            roles.add_listing(text, self.visible(origin, until, height));
        }
        if !layers.is_empty() {
            let visible = self.visible(origin, until, height);
            let decor = self.flow.decor;
            let has_trim = self.extras.options.has_trim;
            roles.add_layers(layers, text, visible, decor);
            roles.add_underlines(self.diagnostic_layers(), text, visible, decor, has_trim);
        }
        roles
    }

    /// Returns a span that includes all text of `height` rows, or that before `until`.
    fn visible(&self, origin: u64, until: Option<u64>, height: u16) -> Span {
        let text = self.buffer.text();
        let end = match (until, self.flow.decor.hidden) {
            (Some(until), _) => until,
            (_, []) => text.line_start(text.line_of(origin) + u64::from(height)),
            _ => self.flow.sight(text, origin, u64::MAX, height.into()).1,
        };
        Span::new(origin, end)
    }

    fn paint_margins(&self, grid: &mut Grid, lines: &[Line], layers: &[&Layer]) {
        let (key, text) = (&self.key, self.buffer.text());
        let Some(first) = lines.first() else { return };
        if key.gutter.width > 0 && matches!(key.id, ViewId::Body(_)) && self.term().is_none() {
            let current = key.has_focus.then(|| text.line_of(key.cursor()) + 1);
            margins::numbers(
                grid,
                key.gutter,
                lines,
                text.line_of(first.start) + 1,
                current,
                self.preferences().numbers == Numbers::Relative,
            );
        }
        if !layers.is_empty() || !self.flow.decor.hidden.is_empty() {
            // The signs of tools would be mistaken for a comparison's.
            let count = self.flow.decor.compared.map_or(layers.len(), |_| 1);
            let margins = Margins {
                gutter: key.gutter,
                text,
                decor: self.flow.decor,
                layers: &layers[..count],
                shows_diagnostics: self.shows_diagnostics(),
                open_marks: self.open_marks(),
            };
            margins.paint(grid, lines);
        }
    }

    fn open_marks(&self) -> OpenMarks {
        if self.extras.options.attended.contains(&Some(self.key.id)) {
            OpenMarks::All
        } else if self.key.has_focus {
            OpenMarks::At(self.key.cursor())
        } else {
            OpenMarks::None
        }
    }

    /// Returns whether its buffer has diagnostics, and no reason to hide them.
    pub(super) fn shows_diagnostics(&self) -> bool {
        self.diagnostic_layers().next().is_some()
    }

    fn diagnostic_layers(&self) -> impl Iterator<Item = &'a Layer> + use<'a> {
        let (buffer, version) = (self.key.buffer, self.key.version);
        let stores = self.extras.decorations.into_iter();
        let layers = stores.flat_map(move |store| diagnostics::layers(store, buffer));
        layers.filter(move |layer| layer.version() == version)
    }
}

fn newline(row: &Row) -> Option<&Glyph> {
    let last = row.glyphs.last();
    last.filter(|glyph| glyph.shown == Shown::Newline)
}

/// Paints a row, and returns the cells after its text.
fn paint_row(
    grid: &mut Grid,
    place: Rect,
    row: &DecoratedRow<'_>,
    flow: Flow<'_>,
    roles: &mut Roles<'_>,
) -> Rect {
    if roles.base != roles.plain {
        grid.fill(place, roles.base);
    }
    for inlay in &row.inlays {
        glyphs::inlay(grid, place, inlay, flow, roles.between(inlay.q));
    }
    // A terminal may be wider than its window.
    for glyph in row
        .glyphs
        .iter()
        .take_while(|glyph| glyph.column + glyph.width <= place.width)
    {
        let at = Rect {
            x: place.x + glyph.column,
            width: glyph.width,
            ..place
        };
        glyphs::put(grid, at, glyph, roles.of(glyph));
    }
    let rest = place.indented(row.width());
    let newline = newline(row);
    let end = newline.map_or(row.end, |glyph| glyph.q);
    if roles.marks.has_cursor(end) && row.holds(end) {
        grid.fill(
            rest.first_column(),
            Role {
                mark: Mark::Selected,
                ..roles.base
            },
        );
    }
    // A selected newline shows as the rest of its row.
    if let Some(mark @ (Mark::Selected | Mark::Executing | Mark::Looking)) =
        newline.map(|glyph| roles.of(glyph).mark)
    {
        grid.fill(rest, Role { mark, ..roles.base });
    }
    rest
}
