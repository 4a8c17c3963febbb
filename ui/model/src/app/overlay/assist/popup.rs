//! A tool's text next to the cursor, such as documentation or a signature.

use std::cell::Cell;

use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::protocol::overlay;
use apex_replica::replica::anchor::{Anchor, Gravity};
use unicode_segmentation::UnicodeSegmentation as _;

use crate::app::overlay::canvas::add_dialog;
use crate::app::screen::sheet::Sheet;
use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::browser::parts::{Dialog, Seat};
use crate::layout::wrap::spelled;
use crate::view::floating::cursor::{Note, Space};
use crate::view::grid::Grid;

const ROW_COUNT_MAX: u16 = 20;
const STICKY_ROW_COUNT_MAX: u16 = 4;

#[derive(Debug)]
pub(crate) struct Popup {
    pub(super) tool: AttachmentId,
    pub(super) id: u64,
    contents: overlay::Popup,
    /// Whether it answers the user's last input. Otherwise they may not have seen it.
    pub(super) is_requested: bool,
    page: usize,
    /// Known only after painting.
    page_count: Cell<usize>,
}

impl Popup {
    pub(crate) const fn new(
        tool: AttachmentId,
        id: u64,
        contents: overlay::Popup,
        is_requested: bool,
    ) -> Self {
        Self {
            tool,
            id,
            contents,
            is_requested,
            page: 0,
            page_count: Cell::new(1),
        }
    }

    pub(super) const fn is_sticky(&self) -> bool {
        self.contents.is_sticky
    }

    pub(super) fn text(&self) -> &str {
        &self.contents.text
    }

    /// Catches up with edits. Returns `None` if the popup no longer describes the cursor's text.
    pub(super) fn follow(mut self, ws: &Workspace) -> Option<Self> {
        let overlay::Popup {
            window,
            version,
            at,
            is_sticky,
            ..
        } = &mut self.contents;
        let (id, buffer, shown) = ws.text(ViewId::Body(*window))?;
        if ws.focused_window() != Some(*window) || !*is_sticky && buffer.version() != *version {
            return None;
        }
        let revision = ws.node().revision(id).with_version(*version);
        *at = Anchor::new(revision, *at, Gravity::Outward).exact(ws.node())?;
        *version = buffer.version();
        (at.q0 <= shown.dot.q1 && shown.dot.q0 <= at.q1).then_some(self)
    }

    /// Returns whether it is for this UI, given that it is at this UI's cursor. The UI that has
    /// typed holds the buffer, unless another has taken it since.
    pub(super) fn is_own(&self, ws: &Workspace) -> bool {
        let view = ViewId::Body(self.contents.window);
        let at = self.contents.at;
        let logged = ws.node().view(view).unwrap_or_default().dot;
        ws.leads_text(view) || logged.q1 < at.q0 || at.q1 < logged.q0
    }

    /// Turns the page, and returns whether there are several.
    pub(super) fn turn(&mut self, pages: isize) -> bool {
        self.page = self
            .page
            .saturating_add_signed(pages)
            .min(self.page_count.get() - 1);
        self.page_count.get() > 1 && self.is_requested && !self.is_sticky()
    }

    pub(super) fn paint(
        &self,
        ws: &Workspace,
        grid: &mut Grid,
        space: &mut Space,
        styles: &[StyledSpan],
    ) {
        let origin = tools::badge(ws, tools::name(ws, self.tool));
        self.page_count
            .set(space.note(grid, &self.note(&origin, styles)));
    }

    /// With `has_menu`, the room below the cell is taken.
    pub(super) fn describe(
        &self,
        ws: &Workspace,
        sheet: &mut Sheet<'_>,
        cell: (u16, u16),
        styles: &[StyledSpan],
        has_menu: bool,
    ) {
        let origin = tools::badge(ws, tools::name(ws, self.tool));
        let mut note = self.note(&origin, styles);
        note.prefers_above |= has_menu;
        note.page = Some(self.page);

        self.page_count.set(note.page_count());
        add_note(sheet, "note", &note, cell);
    }

    fn note<'a>(&'a self, origin: &'a str, styles: &'a [StyledSpan]) -> Note<'a> {
        Note {
            origin,
            text: &self.contents.text,
            emphasis: self.contents.emphasis,
            styles,
            page: (self.is_requested && !self.is_sticky()).then_some(self.page),
            row_count_max: if self.is_sticky() {
                STICKY_ROW_COUNT_MAX
            } else {
                ROW_COUNT_MAX
            },
            prefers_above: self.is_sticky(),
        }
    }
}

/// Describes a popup next to a cell for a page.
pub(crate) fn add_note(sheet: &mut Sheet<'_>, id: &str, note: &Note<'_>, cell: (u16, u16)) {
    let mut emphasis = Vec::new();
    let mut position = 0;
    for (index, cluster) in (0..).zip(note.text.graphemes(true)) {
        if (note.emphasis.q0..note.emphasis.q1).contains(&position) {
            emphasis.push(index);
        }
        position += cluster.chars().count() as u64;
    }

    let role = sheet.role(&["ui.popup"]);
    let dialog = Dialog {
        seat: if note.prefers_above {
            Seat::Above
        } else {
            Seat::Below
        },
        cell: Some(cell),
        origin: spelled(note.origin),
        text: sheet.spans(note.text.trim_end(), role, &emphasis, note.styles),
        scroll: [note.page.unwrap_or(0), note.page_count() - 1],
        ..Dialog::default()
    };
    add_dialog(sheet, id, dialog);
}
