//! Tools' buttons and quick fixes: which ones a click or a list reaches, and what a press runs.
//!
//! A press can wait behind other input, or in an open list, while others edit. It therefore names
//! its button, and runs only if the tool still has that button on the same text.

use apex_commands::exec::Invocation;
use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::model::decoration::{ButtonPlace, Item, Kind};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::viewer::READ_ONLY;
use apex_replica::sort::Sort as _;
use apex_replica::text::Span;

use crate::app::failure::{Failure, Result, fail, miss};
use crate::app::tools;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::input::{Button, Mouse, MouseKind};
use crate::layout::differences::BEFORE;
use crate::layout::folds::line_at;
use crate::layout::{Rect, Target, buttons};

/// The standard command that lists quick fixes.
pub(crate) const QUICK_FIX: &str = "Actions";
/// The most buttons in a list.
const LISTED_COUNT_MAX: usize = 1000;
/// The most characters of a button's line in a list.
const EXCERPT_LEN_MAX: u64 = 200;

/// A button as the user has seen it.
#[derive(Clone, Debug)]
pub(crate) struct ToolButton {
    view: ViewId,
    pub(crate) tool: AttachmentId,
    pub(crate) label: String,
    command: String,
    /// Counted from 1.
    pub(crate) line: u64,
    /// The start of that line, which tells apart the buttons with the same label.
    pub(crate) excerpt: String,
    /// The first character of its text.
    start: Anchor<Span>,
}

impl ToolButton {
    fn new(ws: &Workspace, view: ViewId, tool: AttachmentId, item: &Item) -> Option<Self> {
        let (label, command) = item.label_and_command()?;
        let text = ws.buffer(view)?.text();
        let start = first_character(item, text.len());
        let Span { q0, q1 } = text.line_content(start.q0);
        let excerpt = text.slice(Span::new(q0, q1.min(q0 + EXCERPT_LEN_MAX)));

        Some(Self {
            view,
            tool,
            label: label.into(),
            command: command.into(),
            line: text.line_of(start.q0) + 1,
            excerpt: excerpt.trim().into(),
            start: ws.anchor(view, start, Gravity::Inward)?,
        })
    }

    /// Returns the button under a press of the first mouse button.
    pub(crate) fn at(ws: &Workspace, mouse: Mouse) -> Option<Self> {
        let is_plain_click =
            mouse.kind == MouseKind::Down(Button::First) && !mouse.is_marked && !mouse.is_shifted;
        let Target::Text(view @ ViewId::Body(_)) = ws.geometry.target(mouse.x, mouse.y) else {
            return None;
        };
        let holder = holder(ws, view);
        if !is_plain_click || items(ws, holder).next().is_none() {
            return None;
        }

        let ((flow, height), (_, buffer, shown)) = ws.flow(view).zip(ws.text(view))?;
        let (area, text) = (ws.geometry.text_area(view)?, buffer.text());
        let (index, top) = (mouse.y.checked_sub(area.y)?, flow.top(text, shown.origin));
        let is_covered = usize::from(index) < flow.pins(text, top, height).len();
        if is_covered {
            return None;
        }

        let (mut y, mut hit) = (area.y, None);
        flow.for_screen_rows(text, top, index + 1, &mut |row, line| {
            let cells = Rect::row(area.x, y, area.width);
            let placed = buttons::in_row(flow.decor, text, (row, line), cells);
            hit = placed.into_iter().find(|button| mouse.is_in(button.area));
            y += 1;
        });
        let hit = hit?.item;
        let (tool, item) = items(ws, holder).find(|(_, item)| std::ptr::eq(*item, hit))?;
        Self::new(ws, holder, tool, item)
    }

    /// Like [`Self::press`] from a list, which also has buttons that are not on the screen.
    pub(crate) fn choose(&self, ws: &mut Workspace) -> Result<Invocation> {
        let invocation = self.press(ws)?;
        if let Some((view, q)) = self.place(ws) {
            reveal(ws, view, q, Reveal::Quarter);
        }
        Ok(invocation)
    }

    /// Returns the view that shows it, and its position there.
    fn place(&self, ws: &Workspace) -> Option<(ViewId, u64)> {
        let q = self.start.exact(ws.node())?.q0;
        let Some(sides) = Sides::of(ws).filter(|sides| sides.views[BEFORE] == self.view) else {
            return Some((self.view, q));
        };
        if sides.side == BEFORE {
            return Some((self.view, q));
        }

        let differences = sides.differences;
        let line = differences.counterpart(BEFORE, differences.texts[BEFORE].line_of(q));
        Some((sides.views[sides.side], sides.line_start(sides.side, line)))
    }

    /// Returns the command that a press runs now.
    pub(crate) fn press(&self, ws: &mut Workspace) -> Result<Invocation> {
        if ws.session.is_viewer() {
            return fail(READ_ONLY);
        }
        ws.follow_decorations();
        let (id, buffer, _) = ws.text(self.view).ok_or(Failure::Evident)?;
        // The tool has never seen the version that a draft shows.
        if ws.node().has_draft(id) {
            return miss("your last edits have not reached the session yet; try again");
        }

        let start = self.start.exact(ws.node());
        let is_same = |(tool, item): &(AttachmentId, &Item)| {
            *tool == self.tool
                && item.label_and_command() == Some((&self.label, &self.command))
                && Some(first_character(item, buffer.text().len())) == start
        };
        let Some((tool, item)) = items(ws, self.view).find(is_same) else {
            return miss(format!(
                "{} was not run: its text has changed; choose it again",
                self.label
            ));
        };
        // Without a name, the line would be a built-in command.
        let name = tools::name(ws, tool);
        if name.is_empty() {
            return miss(format!("{} was not run: its tool has stopped", self.label));
        }

        Ok(Invocation::Tool {
            view: self.view,
            place: Some((buffer.version(), item.at.clamped(buffer.text().len()))),
            tool: name.into(),
            text: self.command.clone(),
        })
    }
}

/// Returns the buttons that a view's text has. The innermost one around the cursor comes first, and
/// the others follow by their distance from it.
pub(crate) fn nearest_first(ws: &Workspace, view: ViewId) -> Vec<ToolButton> {
    let view = holder(ws, view);
    let Some((_, buffer, shown)) = ws.text(view) else {
        return Vec::new();
    };
    let line = line_at(buffer.text(), shown.dot.q0);

    let is_shown = |(_, item): &(AttachmentId, &Item)| !is_quick_fix(item);
    let mut all = Vec::from_iter(items(ws, view).filter(is_shown));
    all.order_by_key(|(_, item)| {
        let is_in_line = (line.q0..line.q1).contains(&item.at.q0);
        let distance = item.at.q0.abs_diff(line.q0);
        (!touches(item, line), !is_in_line, distance)
    });
    listed(ws, view, all.into_iter())
}

/// Returns the quick fixes for the lines of a view's selection.
pub(crate) fn quick_fixes(ws: &Workspace, view: ViewId) -> Vec<ToolButton> {
    let Some((_, buffer, shown)) = ws.text(view) else {
        return Vec::new();
    };
    let Span { q0, q1 } = shown.dot;
    let last = q1.saturating_sub(1).max(q0);
    let lines = Span::new(
        line_at(buffer.text(), q0).q0,
        line_at(buffer.text(), last).q1,
    );

    let fixes = items(ws, view).filter(|(_, item)| is_quick_fix(item) && touches(item, lines));
    listed(ws, view, fixes)
}

/// Returns the view whose text has the buttons that a view shows.
fn holder(ws: &Workspace, view: ViewId) -> ViewId {
    match Sides::of(ws) {
        Some(sides) if sides.views.contains(&view) && sides.is_fixed(BEFORE) => sides.views[BEFORE],
        _ => view,
    }
}

fn listed<'a>(
    ws: &Workspace,
    view: ViewId,
    items: impl Iterator<Item = (AttachmentId, &'a Item)>,
) -> Vec<ToolButton> {
    let buttons = items.filter_map(|(tool, item)| ToolButton::new(ws, view, tool, item));
    buttons.take(LISTED_COUNT_MAX).collect()
}

/// Returns the buttons on the text that a view shows, each with its tool.
fn items(ws: &Workspace, view: ViewId) -> impl Iterator<Item = (AttachmentId, &Item)> {
    let layers = ws.text(view).into_iter().flat_map(move |(id, buffer, _)| {
        let all = ws.decorations.owned_layers_with(id, &Kind::BUTTONS);
        all.filter(move |(_, layer)| layer.version() == buffer.version())
    });
    layers
        .flat_map(|(tool, layer)| layer.items().iter().map(move |item| (tool, item)))
        .filter(|(_, item)| matches!(item.kind, Kind::Button(_)))
}

fn is_quick_fix(item: &Item) -> bool {
    item.kind == Kind::Button(ButtonPlace::QuickFix)
}

fn touches(item: &Item, lines: Span) -> bool {
    item.at.q0 < lines.q1 && lines.q0 < item.at.q1.max(item.at.q0 + 1)
}

fn first_character(item: &Item, text_len: u64) -> Span {
    Span::new(item.at.q0, item.at.q0 + 1).clamped(text_len)
}
