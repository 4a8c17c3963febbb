//! Underlines the location or the URL under the pointer, where a Ctrl-click would open it.
//!
//! A plain click does not open it. The keys that follow a click in a terminal are for its program,
//! and must not end up in a file.

use std::rc::Rc;

use apex_commands::exec;
use apex_replica::ids::{Version, ViewId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::term::mode;
use apex_replica::text::Span;

use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::layout::Target;
use crate::view::grid::Grid;

/// The second is a literal style, for the themes that lack the first.
const STYLES: [&str; 2] = ["markup.link", "underline"];

#[derive(Debug, Default)]
pub(crate) struct PointedLink(Option<Link>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Link {
    view: ViewId,
    at: Span,
    /// Once the text has changed or scrolled, something else may be under the pointer.
    version: Version,
    origin: u64,
}

impl PointedLink {
    /// Follows the pointer. Returns whether it has reached or left a link.
    pub(crate) fn point_at(&mut self, ws: &Workspace, cell: (u16, u16)) -> bool {
        let link = Link::at(ws, cell);
        std::mem::replace(&mut self.0, link) != link
    }

    /// Says how to open the link.
    pub(crate) fn hint(&self, ws: &Workspace) -> Option<String> {
        self.current(ws).map(|_link| "Ctrl-click to open".into())
    }

    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        if let Some(link) = self.current(ws) {
            link.paint(ws, Rc::make_mut(grid));
        }
    }

    fn current(&self, ws: &Workspace) -> Option<Link> {
        let link = self.0?;
        let (_, buffer, shown) = ws.text(link.view)?;
        let is_in_place = buffer.version() == link.version && shown.origin == link.origin;
        let is_visible = ws.geometry.visible_bodies().any(|view| view == link.view);
        (is_in_place && is_visible).then_some(link)
    }
}

impl Link {
    fn at(ws: &Workspace, cell: (u16, u16)) -> Option<Self> {
        let (view, q) = character_at(ws, cell)?;
        if !opens_links(ws, view) {
            return None;
        }

        let (_, buffer, shown) = ws.text(view)?;
        Some(Self {
            view,
            at: exec::link_at(ws.state(), buffer.text(), q)?,
            version: buffer.version(),
            origin: shown.origin,
        })
    }

    fn paint(self, ws: &Workspace, grid: &mut Grid) -> Option<()> {
        let (area, (flow, height)) = ws.geometry.text_area(self.view).zip(ws.flow(self.view))?;
        let text = ws.buffer(self.view)?.text();
        let positions = self.at.q0..self.at.q1;

        let mut y = area.y;
        flow.for_screen_rows(
            text,
            flow.top(text, self.origin),
            height,
            &mut |row, line| {
                let is_text = line.is_none();
                for glyph in &row.glyphs {
                    if is_text && positions.contains(&glyph.q) && glyph.column < area.width {
                        for style in STYLES {
                            grid.add_style(area.x + glyph.column, y, style);
                        }
                    }
                }
                y += 1;
            },
        );
        Some(())
    }
}

/// Returns the view and the position of the character in a cell.
pub(crate) fn character_at(ws: &Workspace, (x, y): (u16, u16)) -> Option<(ViewId, u64)> {
    let Target::Text(view) = ws.geometry.visible.target(x, y) else {
        return None;
    };
    let (_, buffer, shown) = ws.text(view)?;
    let area = ws.geometry.text_area(view)?;
    let column = x.checked_sub(area.x)?;
    let row = (shown.origin, y.checked_sub(area.y)?);

    let (flow, _) = ws.flow(view)?;
    let position = flow.read_row(buffer.text(), row, |row| {
        let mut glyphs = row.glyphs.iter();
        let glyph = glyphs.find(|glyph| column < glyph.column + glyph.width)?;
        (glyph.column <= column).then_some(glyph.q)
    })??;
    Some((view, position))
}

/// Returns whether a Ctrl-click in a view is Look. In a file it goes to a definition, in a list it
/// selects a row, and a program can ask for the mouse.
fn opens_links(ws: &Workspace, view: ViewId) -> bool {
    let is_output = matches!(view, ViewId::Body(_))
        && ws.kind(view) != WindowKind::List
        && (ws.buffer(view)).is_some_and(|buffer| buffer.kind() != BufferKind::File);
    let is_for_program = ws
        .terminal(view)
        .is_some_and(|(_, term)| term.is_running() && term.modes & mode::MOUSE != 0);
    is_output && !is_for_program && !ws.session.is_acme() && ws.session.client.can_lead()
}
