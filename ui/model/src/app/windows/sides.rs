//! Reads the shown comparison together with its windows.

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::text::Span;

use crate::app::failure::{Result, miss};
use crate::app::workspace::Workspace;
use crate::app::workspace::comparisons::Open;
use crate::layout::differences::{Differences, SIDES, other};
use crate::layout::wrap::Top;

#[derive(Clone, Copy)]
pub(crate) struct Sides<'a> {
    ws: &'a Workspace,
    pub(crate) open: &'a Open,
    pub(crate) differences: &'a Differences,
    pub(crate) views: [ViewId; 2],
    pub(crate) buffers: [BufferId; 2],
    /// The side with the cursor.
    pub(crate) side: usize,
}

impl<'a> Sides<'a> {
    pub(crate) fn of(ws: &'a Workspace) -> Option<Self> {
        let open = ws.comparisons.shown()?;
        Some(Self {
            ws,
            open,
            differences: open.differences(ws.session.client.node()?)?,
            views: open.views(),
            buffers: open.buffers(ws.state())?,
            side: open.side,
        })
    }

    /// Like [`Self::of`], for an action, which needs the whole texts.
    pub(crate) fn require(ws: &'a mut Workspace) -> Result<Self> {
        ws.follow_decorations();
        match Self::of(ws) {
            None => miss("no comparison is shown; choose `Compare` to open one"),
            Some(sides) if sides.open.is_loading => miss("the texts are still loading; try again"),
            Some(sides) => Ok(sides),
        }
    }

    pub(crate) fn is_fixed(self, side: usize) -> bool {
        self.ws.state().is_fixed(self.buffers[side])
    }

    pub(crate) fn is_visible(self, side: usize) -> bool {
        self.ws
            .geometry
            .visible_bodies()
            .any(|view| view == self.views[side])
    }

    pub(crate) fn list(self) -> Option<ViewId> {
        self.open.list(self.ws.state()).map(ViewId::Body)
    }

    pub(crate) fn dot(self, side: usize) -> Span {
        self.ws.dot(self.views[side])
    }

    /// Returns the line of a side's cursor.
    pub(crate) fn line(self, side: usize) -> u64 {
        self.differences.texts[side].line_of(self.dot(side).q0)
    }

    pub(crate) fn line_start(self, side: usize, line: u64) -> u64 {
        let text = &self.differences.texts[side];
        text.align(text.line_start(line))
    }

    /// Returns how far a side is scrolled down and sideways.
    pub(crate) fn scroll(self, side: usize) -> (Top, u64) {
        let view = self.views[side];
        let start = self.ws.text(view).map_or(0, |(.., shown)| shown.origin);
        let skip = self.ws.decor(view).skip;
        (
            Top { start, skip },
            self.ws.lefts.get(&view).copied().unwrap_or(0),
        )
    }

    /// Returns the parts of each text that are on the screen, in either window.
    pub(crate) fn visible_spans(self) -> [Vec<Span>; 2] {
        let mut spans: [Vec<Span>; 2] = Default::default();
        let texts = &self.differences.texts;
        for side in SIDES.into_iter().filter(|side| self.is_visible(*side)) {
            let Some((flow, height)) = self.ws.flow(self.views[side]) else {
                continue;
            };
            let top = flow.top(&texts[side], self.scroll(side).0.start);
            flow.for_screen_rows(&texts[side], top, height, &mut |row, line| {
                let foreign = line.and_then(|line| line.other_row);
                let (of, start) = foreign.map_or((side, row.start), |start| (other(side), start));
                let end = texts[of].line_end(start);
                match spans[of].last_mut() {
                    Some(last) if start <= last.q1 + 1 => last.q1 = end,
                    _ => spans[of].push(Span::new(start, end)),
                }
            });
        }
        spans
    }
}
