//! Keeps the folds, the cursor and the scroll position of one side in step with the other's.

use apex_replica::ids::ViewId;
use apex_replica::text::Span;

use super::actions;
use crate::app::part::Part;
use crate::app::windows::scroll::sideways;
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::app::workspace::comparisons::Start;
use crate::layout::differences::{AFTER, BEFORE, SIDES, other};
use crate::layout::folds::Fold;
use crate::layout::wrap::Top;

#[derive(Debug, Default)]
pub(crate) struct Link {
    last: Option<Linked>,
    /// Whether the user has stepped back into the next comparison, and expects its last change.
    pub(crate) enters_at_end: bool,
}

/// The sides at the last update.
#[derive(Clone, Copy, Debug)]
struct Linked {
    views: [ViewId; 2],
    revision: u64,
    scrolls: [(Top, u64); 2],
}

impl Part for Link {
    fn before_input(&mut self, _ws: &Workspace) {
        self.enters_at_end = false;
    }

    fn settle(&mut self, ws: &mut Workspace) {
        if ws.comparisons.shown().is_some() {
            ws.follow_decorations();
            self.start(ws);
            self.update(ws);
        }
    }
}

impl Link {
    /// Places the cursor and the folds in new texts.
    fn start(&mut self, ws: &mut Workspace) -> Option<()> {
        let sides = Sides::of(ws).filter(|it| !it.open.is_loading && it.is_visible(it.side))?;
        let Sides {
            differences,
            views,
            side,
            ..
        } = sides;
        let start = sides.open.start?;
        let changes = &differences.changes;
        let change = if self.enters_at_end {
            changes.last()
        } else {
            changes.first()
        };
        let within = |line: u64| line.min(differences.texts[AFTER].line_count() - 1);
        let line = match start {
            Start::FirstChange => change.map_or(0, |it| it[side].start),
            Start::Line(line) if side == AFTER => within(line),
            Start::Line(line) => differences.counterpart(AFTER, within(line)),
            Start::Cursor => sides.line(side),
        };
        let moves = start == Start::FirstChange || line != sides.line(side);
        let cursor = Span::at(sides.line_start(side, line));
        let folds = if changes.is_empty() {
            Vec::new()
        } else {
            differences.folds(side, Some(line))
        };

        let open = ws.comparisons.shown_mut()?;
        open.start = None;
        open.has_moved = false;
        *self = Self::default();
        if moves {
            ws.set_dot(views[side], cursor);
        }
        for view in views {
            ws.outlines.open(view, |_| true);
        }
        ws.close_folds(views[side], folds);
        if start != Start::Cursor {
            ws.set_top(views[side], Top::default());
        }
        actions::reveal_change(ws, views[side])
    }

    pub(crate) fn update(&mut self, ws: &mut Workspace) -> Option<()> {
        match_folds(ws)?;
        let sides = Sides::of(ws).filter(|it| it.open.start.is_none() && it.is_visible(it.side))?;
        let Sides {
            differences,
            views,
            side,
            ..
        } = sides;
        let revision = ws.comparisons.revision;
        let last = self
            .last
            .filter(|it| (it.views, it.revision) == (views, revision));
        let has_scrolled =
            |side: usize| last.is_some_and(|it| it.scrolls[side] != sides.scroll(side));
        // The mouse can scroll the side without the cursor.
        let is_led =
            has_scrolled(other(side)) && !has_scrolled(side) && sides.is_visible(other(side));
        let leader = if is_led { other(side) } else { side };
        let (origin, left) = sides.scroll(leader);
        let (flow, _) = ws.flow(views[leader])?;
        let top = flow.level(flow.top(&differences.texts[leader], origin.start))?;
        let own = sides.line(side);
        // At lines that this side lacks, the other cursor goes to the first of them.
        let change = differences
            .change_at(side, own)
            .map(|it| &differences.changes[it]);
        let missing = change.filter(|it| it[side].is_empty());
        let line = missing.map_or(differences.counterpart(side, own), |it| {
            it[other(side)].start
        });
        let is_level = sides.line(other(side)) == line;
        let cursor = Span::at(sides.line_start(other(side), line));

        if !is_level {
            ws.set_dot(views[other(side)], cursor);
        }
        ws.set_top(views[other(leader)], top);
        sideways::set(ws, views[other(leader)], left);
        let sides = Sides::of(ws)?;
        self.last = Some(Linked {
            views,
            revision,
            scrolls: SIDES.map(|it| sides.scroll(it)),
        });
        Some(())
    }
}

/// Opens the folds that the other side lacks, or that hide a difference.
fn match_folds(ws: &mut Workspace) -> Option<()> {
    let Sides {
        open,
        differences,
        views,
        ..
    } = Sides::of(ws)?;
    let closed = views.map(|view| ws.outlines.closed(view));
    if !open.has_moved && closed[BEFORE].len() == closed[AFTER].len() {
        return Some(());
    }
    let has = |all: &[Fold], fold: Fold| {
        all.binary_search_by_key(&fold.hidden, |it| it.hidden)
            .is_ok()
    };
    let pairs = closed[BEFORE]
        .iter()
        .filter_map(|it| Some((*it, differences.mirrored(BEFORE, *it)?)));
    let (before, after): (Vec<_>, Vec<_>) =
        pairs.filter(|(_, twin)| has(closed[AFTER], *twin)).unzip();
    ws.outlines.open(views[BEFORE], |fold| !has(&before, fold));
    ws.outlines.open(views[AFTER], |fold| !has(&after, fold));
    ws.comparisons.shown_mut()?.has_moved = false;
    Some(())
}
