//! What the user sees, as a grid of cells: a pure function of the session and a size.
//!
//! It does not know the terminal: roles, not colours; cells, not escape sequences.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_core::buffer::layer::Note;
use apex_core::buffer::{Buffer, View};
use apex_core::entry::BufferKind;
use apex_core::ids::{BufferId, Seq, Version, ViewId, WindowId};
use apex_core::state::State;
use apex_core::term::{Style, Styles, Term, mode};
use apex_core::text::Span;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::layout::wrap::{self, Glyph, Row, Shape, Shown};
use crate::layout::{ColumnSpec, Rect, Screen, Size, WindowSpec, arrange};
use crate::theme::{Look, Mark, Role, Surface, Tone};

mod expected;
pub mod grid;
mod looks;
pub(crate) mod overlays;

pub use expected::Expected;
use expected::Extent;
use grid::{Grid, Looks};

/// Cells between tab stops where no setting says otherwise; acme's.
pub const TAB_DEFAULT: u16 = 4;
/// Most rows that a tag may take.
const TAG_ROWS_MAX: u16 = 5;

/// A sweep of the second or third button, as far as it has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sweep {
    /// Over which text.
    pub view: ViewId,
    /// What it covers.
    pub at: Span,
    /// [`Mark::Executing`] or [`Mark::Looking`].
    pub mark: Mark,
}

/// What the top row says at its right end.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Status {
    /// The words.
    pub text: String,
    /// Whether something is wrong.
    pub is_alarm: bool,
}

/// What the user types in the top row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The words.
    pub text: String,
    /// How many bytes of them are before the cursor.
    pub at: usize,
    /// What is said behind them.
    pub hint: String,
}

/// All that the view shows.
#[derive(Debug)]
pub struct Scene<'a> {
    /// The session.
    pub state: &'a State,
    /// Where things are.
    pub screen: &'a Screen,
    /// The selections and origins that are this user's own while somebody else leads.
    pub local: &'a BTreeMap<ViewId, View>,
    /// Which view has the keyboard.
    pub focus: Option<ViewId>,
    /// A sweep in progress.
    pub sweep: Option<Sweep>,
    /// What the top row says.
    pub status: &'a Status,
    /// What is typed there, while something is.
    pub entry: Option<&'a Entry>,
    /// The looks of all grids so far.
    pub looks: &'a Looks,
    /// What was typed into a program that did not show it yet.
    pub expected: Option<Expected<'a>>,
    /// The version of each text whose end was in sight last.
    pub seen: &'a BTreeMap<ViewId, Version>,
    /// Several selections of one view's text, in order; the last is also the view's own.
    pub selections: Option<(ViewId, &'a [Span])>,
}

/// Lays the session's windows out.
#[must_use]
pub fn screen(state: &State, size: Size) -> Screen {
    let Some(layout) = state.layout() else {
        return arrange(size, &[], &mut |_, _| 1);
    };
    let columns: Vec<ColumnSpec> = layout
        .columns
        .iter()
        .map(|column| ColumnSpec {
            id: column.id,
            weight: column.weight,
            windows: column
                .windows
                .iter()
                .map(|slot| WindowSpec {
                    id: slot.window,
                    weight: slot.weight,
                })
                .collect(),
        })
        .collect();
    arrange(size, &columns, &mut |view, width| {
        state
            .buffer_of(view)
            .and_then(|id| state.buffer(id))
            .map_or(1, |tag| {
                let shape = Shape {
                    width,
                    tab: TAB_DEFAULT,
                    is_of_cells: false,
                };
                let rows = wrap::rows(tag.text(), 0, shape, TAG_ROWS_MAX.into());
                let filled = rows.iter().filter(|row| !row.glyphs.is_empty()).count();
                u16::try_from(filled).unwrap_or(TAG_ROWS_MAX)
            })
    })
}

/// Returns how a text is laid out: that of a terminal as its program thinks it is, whatever room
/// there is.
#[must_use]
pub fn shape(state: &State, (id, buffer): (BufferId, &Buffer), area: Rect) -> Shape {
    if let Some(term) = state.term(id.term()) {
        return Shape {
            width: term.columns,
            tab: TAB_DEFAULT,
            is_of_cells: true,
        };
    }
    let tab = buffer
        .setting("tab")
        .and_then(|tab| tab.parse().ok())
        .unwrap_or(TAB_DEFAULT);
    Shape {
        width: area.width.max(1),
        tab: tab.clamp(1, 64),
        is_of_cells: false,
    }
}

/// A grid, and what it was made of, so that the next one is made of what changed.
#[derive(Debug)]
pub struct Frame {
    /// The grid.
    pub grid: Rc<Grid>,
    screen: Screen,
    status: Status,
    entry: Option<Entry>,
    painted: Vec<Painted>,
}

impl Frame {
    /// Returns the views whose texts are in sight to their ends.
    pub fn ends<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (ViewId, Version)> + 'a {
        self.painted.iter().filter_map(|painted| {
            let buffer = state.buffer(painted.key.buffer)?;
            let is_end = painted.shown.q1 >= buffer.text().len();
            is_end.then(|| (painted.key.id, buffer.version()))
        })
    }
}

/// All that the cells of a text depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Key {
    id: ViewId,
    buffer: BufferId,
    /// The last entry of the buffer's shard: every change of it is one.
    seq: Option<Seq>,
    area: Rect,
    surface: Surface,
    view: View,
    has_focus: bool,
    sweep: Option<Sweep>,
    /// How many further selections are shown.
    selection_count: usize,
    /// What is expected of its program.
    expected: Option<Extent>,
}

/// A text in a grid.
#[derive(Clone, Copy, Debug)]
struct Painted {
    key: Key,
    /// What is in sight.
    shown: Span,
    cursor: Option<(u16, u16)>,
    /// The row in which the screen of its program begins, if the program's cursor is to be seen.
    program_y: Option<u16>,
    cursor_shape: u8,
}

/// Returns the grid.
#[must_use]
pub fn view(scene: &Scene<'_>) -> Grid {
    Rc::unwrap_or_clone(next_frame(scene, None).grid)
}

/// Returns the grid, leaving texts as they are in the last frame where they did not change.
#[must_use]
pub fn next_frame(scene: &Scene<'_>, last: Option<&Frame>) -> Frame {
    // Clusters are numbered per grid, so cells with clusters are not taken over.
    let last = last.filter(|last| {
        let is_alike = last.screen == *scene.screen && last.status == *scene.status;
        is_alike && last.entry.as_ref() == scene.entry && !last.grid.has_clusters()
    });
    let mut grid = match last {
        Some(last) => Grid::clone(&last.grid),
        None => Grid::new(scene.screen.size),
    };
    grid.cursor = None;
    grid.cursor_shape = 0;
    grid.looks = scene.looks.clone();
    let mut painter = Painter {
        grid,
        scene,
        last,
        painted: Vec::with_capacity(16),
    };
    let typed_at = painter.top();
    for column in &scene.screen.columns {
        let tag = column.tag;
        painter.handle(tag, '▓', Surface::Handle);
        painter.text(
            ViewId::Column(column.id),
            tag.after_first_column(),
            Surface::Tag,
        );
        for window in &column.windows {
            if window.area.height > 0 {
                painter.window(window.id, window.tag, window.body);
            }
        }
        let below = column
            .windows
            .iter()
            .map(|w| w.area.bottom())
            .max()
            .unwrap_or(tag.bottom());
        let height = column.area.bottom().saturating_sub(below);
        let empty = Rect {
            y: below,
            height,
            ..column.area
        };
        painter.grid.fill(empty, Role::plain(Surface::Body));
    }
    if typed_at.is_some() {
        (painter.grid.cursor, painter.grid.cursor_shape) = (typed_at, 0);
    }
    Frame {
        grid: Rc::new(painter.grid),
        screen: scene.screen.clone(),
        status: scene.status.clone(),
        entry: scene.entry.cloned(),
        painted: painter.painted,
    }
}

struct Painter<'a> {
    grid: Grid,
    scene: &'a Scene<'a>,
    /// The frame that the grid began as: one of the same layout and status.
    last: Option<&'a Frame>,
    painted: Vec<Painted>,
}

impl Painter<'_> {
    /// Shows the top row. Returns where the cursor is if something is typed there.
    fn top(&mut self) -> Option<(u16, u16)> {
        let area = self.scene.screen.top;
        self.grid
            .fill(area.first_column(), Role::plain(Surface::Tag));
        if let Some(entry) = self.scene.entry {
            return overlays::prompt(&mut self.grid, entry);
        }
        self.text(ViewId::Top, area.after_first_column(), Surface::Tag);
        let status = self.scene.status;
        if status.text.is_empty() || area.height == 0 {
            return None;
        }
        let surface = if status.is_alarm {
            Surface::Alarm
        } else {
            Surface::Status
        };
        let words = format!(" {} ", status.text);
        let width = u16::try_from(words.width())
            .unwrap_or(area.width)
            .min(area.width);
        let at = Rect {
            x: area.right() - width,
            width,
            ..area
        };
        self.grid.words(at, &words, Role::plain(surface));
        None
    }

    fn window(&mut self, id: WindowId, tag: Rect, body: Rect) {
        let has_focus = self.scene.focus.and_then(ViewId::window) == Some(id);
        let surface = if has_focus {
            Surface::TagFocused
        } else {
            Surface::Tag
        };
        let is_dirty = self
            .buffer(ViewId::Body(id))
            .is_some_and(|(_, b)| is_dirty(b));
        self.grid.fill(tag.first_column(), Role::plain(surface));
        if is_dirty {
            self.handle(tag, '■', Surface::HandleModified);
        } else {
            self.handle(tag, '□', Surface::Handle);
        }
        self.text(ViewId::Tag(id), tag.after_first_column(), surface);
        if body.height > 0 {
            let shown = self.text(ViewId::Body(id), body.after_first_column(), Surface::Body);
            self.scroll_bar(id, body.first_column(), shown);
            if self.has_news(ViewId::Body(id), shown) {
                let last = Rect {
                    y: body.bottom() - 1,
                    height: 1,
                    ..body.first_column()
                };
                self.grid
                    .words(last, "▼", Role::plain(Surface::HandleModified));
            }
        }
    }

    /// Returns whether output has come below what is in sight since its end was.
    fn has_news(&self, view: ViewId, shown: Span) -> bool {
        let Some((_, buffer)) = self.buffer(view) else {
            return false;
        };
        let seen = self.scene.seen.get(&view);
        let is_new = seen.is_some_and(|seen| *seen != buffer.version());
        buffer.kind() == BufferKind::Scratch && is_new && shown.q1 < buffer.text().len()
    }

    fn handle(&mut self, tag: Rect, shape: char, surface: Surface) {
        let at = Rect {
            height: tag.height.min(1),
            ..tag.first_column()
        };
        self.grid
            .words(at, shape.encode_utf8(&mut [0; 4]), Role::plain(surface));
    }

    fn buffer(&self, view: ViewId) -> Option<(BufferId, &'_ Buffer)> {
        let id = self.scene.state.buffer_of(view)?;
        Some((id, self.scene.state.buffer(id)?))
    }

    /// Shows a view's text; returns the span that is in sight.
    fn text(&mut self, id: ViewId, area: Rect, surface: Surface) -> Span {
        let state = self.scene.state;
        let Some((buffer_id, buffer)) = state
            .buffer_of(id)
            .and_then(|buffer| Some((buffer, state.buffer(buffer)?)))
        else {
            self.grid.fill(area, Role::plain(surface));
            return Span::default();
        };
        let expected = self.scene.expected.and_then(|typed| typed.of(buffer_id));
        let key = Key {
            id,
            buffer: buffer_id,
            seq: state.applied(state.shard_of(buffer_id)),
            area,
            surface,
            view: view_of(self.scene, buffer, id),
            has_focus: self.scene.focus == Some(id),
            sweep: self.scene.sweep.filter(|sweep| sweep.view == id),
            selection_count: selections_of(self.scene, id).len(),
            expected: expected.map(Expected::extent),
        };
        let mut painted = self
            .painted_before(key)
            .unwrap_or_else(|| self.paint(buffer, key));
        if let Some((typed, y)) = expected.zip(painted.program_y) {
            let cursor = typed.show(&mut self.grid, (area, surface), y);
            painted.cursor = cursor.or(painted.cursor);
        }
        painted.key = key;
        if painted.cursor.is_some() {
            self.grid.cursor = painted.cursor;
            self.grid.cursor_shape = painted.cursor_shape;
        }
        self.painted.push(painted);
        painted.shown
    }

    /// Returns what the last frame has of a text, if that is there still and lacks at most what is
    /// expected of its program.
    fn painted_before(&self, key: Key) -> Option<Painted> {
        let goes_on = |before: &&Painted| {
            let is_same = Key {
                expected: key.expected,
                ..before.key
            } == key;
            is_same
                && match key.expected {
                    Some(extent) => extent.goes_on(before.key.expected),
                    None => before.key.expected.is_none(),
                }
        };
        self.last?.painted.iter().find(goes_on).copied()
    }

    fn paint(&mut self, buffer: &Buffer, key: Key) -> Painted {
        let Key {
            area,
            surface,
            view,
            ..
        } = key;
        self.grid.fill(area, Role::plain(surface));
        let state = self.scene.state;
        let shape = shape(state, (key.buffer, buffer), area);
        let origin = wrap::row_start(buffer.text(), view.origin, shape);
        let program = Program::new(state.term(key.buffer.term()), key.has_focus);
        let selections = selections_of(self.scene, key.id);
        let printed = program.styles_from(origin, self.scene.looks);
        let mut inks = Inks::new(&key, selections, printed);
        let has_cursor = key.has_focus && view.dot.is_empty() && !program.is_running;
        let (mut end, mut y, mut cursor, mut screen_y) = (origin, area.y, None, None);
        let grid = &mut self.grid;
        let count = usize::from(area.height);
        wrap::for_rows(buffer.text(), origin, shape, count, &mut |row| {
            if y >= area.bottom() {
                return;
            }
            inks.note(buffer, Span::new(end, row.end));
            end = row.end;
            show_row(
                grid,
                Rect {
                    y,
                    height: 1,
                    ..area
                },
                row,
                surface,
                &mut inks,
            );
            if has_cursor && row.holds(view.dot.q0) {
                let column = row.column_of(view.dot.q0).min(area.width.saturating_sub(1));
                cursor = Some((area.x + column, y));
            }
            if program.screen.is_some_and(|screen| row.start == screen) {
                screen_y = Some(y);
            }
            y += 1;
        });
        let at = screen_y.zip(program.cursor);
        let at = at.map(|(y, (row, column))| (area.x + column, y + row));
        let at = at.filter(|(x, y)| area.contains(*x, *y));
        Painted {
            key,
            shown: Span::new(origin, end),
            cursor: cursor.or(at),
            program_y: at.and(screen_y),
            cursor_shape: program.cursor_shape,
        }
    }

    fn scroll_bar(&mut self, id: WindowId, bar: Rect, shown: Span) {
        let len = self
            .buffer(ViewId::Body(id))
            .map_or(0, |(_, buffer)| buffer.text().len());
        let height = u64::from(bar.height);
        let from = (shown.q0 * height).checked_div(len).unwrap_or(0);
        let to = if len == 0 {
            height
        } else {
            (shown.q1 * height).div_ceil(len).max(from + 1)
        };
        for (row, y) in (0_u64..).zip(bar.y..bar.bottom()) {
            let is_thumb = row >= from && row < to;
            let (shape, surface) = if is_thumb {
                ('█', Surface::Thumb)
            } else {
                ('│', Surface::Track)
            };
            let at = Rect {
                y,
                height: 1,
                ..bar
            };
            if bar.width > 0 {
                self.grid.set(at, shape, Role::plain(surface));
            }
        }
    }
}

/// Returns whether a window on this buffer shows that it is modified.
#[must_use]
pub fn is_dirty(buffer: &Buffer) -> bool {
    buffer.is_unsaved()
}

/// Returns whether a file holds commands to be executed beside a project, as acme has it.
#[must_use]
pub fn is_guide(name: &str) -> bool {
    name.ends_with("/guide")
}

/// Returns a view's selection and origin: the user's own ones while watching.
#[must_use]
pub fn view_of(scene: &Scene<'_>, buffer: &Buffer, id: ViewId) -> View {
    let len = buffer.text().len();
    match scene.local.get(&id) {
        Some(local) => View {
            dot: local.dot.clamped(len),
            origin: local.origin.min(len),
        },
        None => buffer.view(id).unwrap_or_default(),
    }
}

/// Returns the selections of a view's text, if there are several.
fn selections_of<'a>(scene: &Scene<'a>, id: ViewId) -> &'a [Span] {
    let several = scene.selections.filter(|(view, _)| *view == id);
    several.map_or(&[], |(_, spans)| spans)
}

/// What a terminal adds to its text.
#[derive(Default)]
struct Program<'a> {
    term: Option<&'a Term>,
    is_running: bool,
    /// Where its screen begins, while it has the keyboard and shows a cursor.
    screen: Option<u64>,
    /// Row and column there.
    cursor: Option<(u16, u16)>,
    cursor_shape: u8,
}

impl<'a> Program<'a> {
    fn new(term: Option<&'a Term>, has_focus: bool) -> Self {
        let Some(term) = term else {
            return Self::default();
        };
        let (row, column, is_visible) = term.cursor;
        let is_running = term.is_running();
        let is_shown = is_running && is_visible && has_focus;
        Self {
            term: Some(term),
            is_running,
            screen: is_shown.then(|| term.screen()),
            cursor: is_shown.then_some((row, column)),
            cursor_shape: if is_shown {
                mode::cursor_shape(term.modes)
            } else {
                0
            },
        }
    }

    fn styles_from(&self, q: u64, looks: &'a Looks) -> Printed<'a> {
        let mut styles = self.term.map(|term| term.styles_from(q));
        let next = styles.as_mut().and_then(Iterator::next);
        Printed {
            styles,
            next,
            looks,
        }
    }
}

/// The looks of a terminal's text, from its first visible row on.
struct Printed<'a> {
    styles: Option<Styles<'a>>,
    next: Option<(Span, Style)>,
    looks: &'a Looks,
}

impl Printed<'_> {
    /// Returns the look at a position, which is behind those that were asked for before.
    fn look(&mut self, q: u64) -> Look {
        while self.next.is_some_and(|(at, _)| at.q1 <= q) {
            self.next = self.styles.as_mut().and_then(Iterator::next);
        }
        match self.next {
            Some((at, style)) if at.q0 <= q => self.looks.number(style),
            _ => Look::default(),
        }
    }
}

/// Which marks the glyphs of one text get.
struct Inks<'a> {
    dot: Span,
    /// Further selections, in order.
    selections: &'a [Span],
    sweep: Option<Sweep>,
    /// The annotations of the row that is being painted: a layer may have very many.
    notes: Vec<(Span, Tone)>,
    printed: Printed<'a>,
}

impl<'a> Inks<'a> {
    const fn new(key: &Key, selections: &'a [Span], printed: Printed<'a>) -> Self {
        Self {
            printed,
            dot: key.view.dot,
            selections,
            sweep: key.sweep,
            notes: Vec::new(),
        }
    }

    /// Turns to the row that shows this span.
    fn note(&mut self, buffer: &Buffer, row: Span) {
        self.notes.clear();
        for (_, _, layer) in buffer.layers() {
            let toned =
                |(at, note): (Span, &Note)| Some((at, Tone::of(&note.style, note.severity)?));
            self.notes
                .extend(layer.touching(row).into_iter().filter_map(toned));
        }
    }

    fn mark(&self, glyph: &Glyph) -> Mark {
        let covers = |span: Span| {
            !span.is_empty() && glyph.q < span.q1 && span.q0 < glyph.q + u64::from(glyph.count)
        };
        if let Some(sweep) = self.sweep.filter(|sweep| covers(sweep.at)) {
            return sweep.mark;
        }
        let is_cursor = glyph.shown != Shown::Newline && self.is_cursor(glyph.q);
        if covers(self.dot) || is_cursor || self.selection_from(glyph.q).is_some_and(covers) {
            return Mark::Selected;
        }
        let tones = self.notes.iter().filter(|(at, _)| covers(*at));
        if let Some(tone) = tones.map(|(_, tone)| *tone).max() {
            return Mark::Noted(tone);
        }
        match glyph.shown {
            Shown::Spelled(_) | Shown::Byte(_) => Mark::Spelled,
            Shown::Char(_) | Shown::Cluster(_) | Shown::Tab | Shown::Newline => Mark::Plain,
        }
    }

    /// Returns the first of the further selections that ends behind a position.
    fn selection_from(&self, q: u64) -> Option<Span> {
        let next = self.selections.partition_point(|at| at.q1 <= q);
        self.selections.get(next).copied()
    }

    /// Returns whether one of the further selections is a cursor there.
    fn is_cursor(&self, q: u64) -> bool {
        let at = Span::at(q);
        at != self.dot && self.selections.binary_search(&at).is_ok()
    }

    /// Returns the mark of the cells after a row's text.
    fn filler(&self, row: &Row) -> Mark {
        match row.glyphs.last() {
            Some(last) if last.shown == Shown::Newline => match self.mark(last) {
                Mark::Noted(_) => Mark::Plain,
                mark => mark,
            },
            _ => Mark::Plain,
        }
    }
}

fn show_row(grid: &mut Grid, place: Rect, row: &Row, surface: Surface, inks: &mut Inks<'_>) {
    for glyph in &row.glyphs {
        // A terminal may be wider than its window.
        if glyph.column + glyph.width > place.width {
            break;
        }
        let role = Role {
            surface,
            mark: inks.mark(glyph),
            look: inks.printed.look(glyph.q),
        };
        put(grid, place.x + glyph.column, place.y, glyph, role);
    }
    // A cursor where no character stands.
    let last = row.glyphs.last();
    let newline = last.filter(|glyph| glyph.shown == Shown::Newline);
    let end = newline.map_or(row.end, |glyph| glyph.q);
    if inks.is_cursor(end) && row.holds(end) && row.column_of(end) < place.width {
        let at = Rect {
            x: place.x + row.column_of(end),
            width: 1,
            ..place
        };
        let mark = Mark::Selected;
        grid.fill(
            at,
            Role {
                mark,
                ..Role::plain(surface)
            },
        );
    }
    let filler = inks.filler(row);
    if filler != Mark::Plain {
        // A selected newline shows as the rest of its row.
        let from = row.glyphs.last().map_or(0, |glyph| glyph.column);
        let from = from.min(place.width);
        let rest = Rect {
            x: place.x + from,
            width: place.width - from,
            ..place
        };
        let role = Role {
            mark: filler,
            ..Role::plain(surface)
        };
        grid.fill(rest, role);
    }
}

fn put(grid: &mut Grid, x: u16, y: u16, glyph: &Glyph, role: Role) {
    let at = Rect {
        x,
        y,
        width: glyph.width,
        height: 1,
    };
    match &glyph.shown {
        // A wide character in a column of one cell would push the next column aside.
        Shown::Char(c) if !c.is_ascii() && c.width().unwrap_or(1) > usize::from(glyph.width) => {
            grid.words(at, "?", role);
        }
        Shown::Char(c) => grid.set(at, *c, role),
        Shown::Cluster(cluster) => grid.set_cluster(at, cluster.clone(), role),
        Shown::Tab => grid.fill(at, role),
        Shown::Newline => {}
        Shown::Spelled(text) => grid.words(at, text, role),
        Shown::Byte(byte) => grid.words(at, &format!("\\x{byte:02X}"), role),
    }
}
