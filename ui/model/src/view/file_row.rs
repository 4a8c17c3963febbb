//! Rows of named parts: the files at the top, the status at the bottom, and the tabs of a side.

use apex_replica::ids::{AttachmentId, WindowId};
use apex_replica::model::decoration::Severity;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};

/// The cells kept at each end for the number of tabs that do not fit.
const COUNT_WIDTH: usize = 4;
/// The mark of unsaved changes, in a tab and in a title.
pub(crate) const UNSAVED: &str = "•";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Project,
    /// The text of this tool.
    Tool(AttachmentId),
    Window {
        window: WindowId,
        is_focused: bool,
        is_visible: bool,
    },
    /// The number of files that do not fit on one side.
    More,
    /// The mode of vim keys.
    Mode,
    /// The number of the focused file's diagnostics.
    Count(Severity),
    Message {
        is_alarm: bool,
    },
    MenuKey,
    /// The position of the cursor, or blank cells.
    Plain,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Segment {
    pub(crate) part: Part,
    pub(crate) text: String,
}

impl Segment {
    pub(crate) const fn new(part: Part, text: String) -> Self {
        Self { part, text }
    }
}

/// Paints the row, and returns the cells after it.
pub(super) fn paint(grid: &mut Grid, mut area: Rect, segments: &[Segment], plain: Role) -> Rect {
    grid.fill(area, plain);
    for segment in segments {
        let role = match segment.part {
            // In the status row, only the message has the accent, so that the eye finds it.
            Part::Tool(_) if grid.has_status_row => plain,
            Part::Project | Part::Tool(_) | Part::Message { is_alarm: false } => {
                Role::plain(Surface::Status)
            }
            Part::Message { is_alarm: true } => Role::plain(Surface::Alarm),
            Part::Mode => Role::plain(Surface::TagFocused),
            Part::Count(severity) => grid
                .looks
                .over(grid.looks.over(plain, severity.name()), "ui.count"),
            // A title also shows whether its window has the focus.
            Part::Window {
                is_focused: true, ..
            } if plain.surface == Surface::TagFocused => grid.looks.over(plain, "ui.path.file"),
            Part::Window {
                is_focused: true, ..
            } => grid.looks.over(Role::default(), "ui.path.file"),
            Part::Window {
                is_visible: true, ..
            } => Role::default(),
            Part::Window { .. } | Part::More | Part::MenuKey | Part::Plain => plain,
        };
        grid.words(area, &segment.text, role);
        area = area.indented(u16::try_from(segment.text.width()).unwrap_or(u16::MAX));
    }
    area
}

/// Returns the segments around `anchor` that fit, and the numbers of those that do not.
pub(crate) fn fit(
    count: usize,
    anchor: usize,
    room: usize,
    segment: &dyn Fn(usize) -> Segment,
) -> Vec<Segment> {
    let mut shown = Vec::new();
    let mut range = anchor..anchor;
    let mut used = 0;
    // The next file comes before the earlier ones, so that the user sees where a step leads.
    let ahead = anchor..count.min(anchor + 2);
    let before = (0..anchor).rev().take(room);
    let after = (ahead.end..count).take(room);
    for index in ahead.chain(before).chain(after) {
        let start = range.start.min(index);
        let end = range.end.max(index + 1);
        if end - start != range.len() + 1 {
            continue;
        }
        let segment = segment(index);
        let counts = [start > 0, end < count];
        let reserved = COUNT_WIDTH * counts.into_iter().filter(|has| *has).count();
        if used + segment.text.width() + reserved <= room {
            used += segment.text.width();
            shown.insert(if index < anchor { 0 } else { shown.len() }, segment);
            range = start..end;
        }
    }
    if range.start > 0 && !shown.is_empty() {
        shown.insert(0, Segment::new(Part::More, format!("‹{} ", range.start)));
    }
    if range.end < count && !shown.is_empty() {
        shown.push(Segment::new(Part::More, format!(" {}›", count - range.end)));
    }
    shown
}

/// Returns the tabs of a title that fit. The one in front always does, if need be without its end.
pub(crate) fn fit_tabs(tabs: &[Segment], width: u16) -> Vec<Segment> {
    let is_front = |tab: &Segment| {
        matches!(
            tab.part,
            Part::Window {
                is_focused: true,
                ..
            }
        )
    };
    let front = tabs.iter().position(is_front).unwrap_or(0);
    let widths = tabs.iter().map(|tab| tab.text.width());
    if widths.sum::<usize>() <= width.into() {
        return tabs.into();
    }
    let fitted = fit(tabs.len(), front, width.into(), &|index| {
        tabs[index].clone()
    });
    if fitted.iter().any(is_front) {
        fitted
    } else {
        tabs[front..=front].into()
    }
}

/// Cuts the end off a text that is too wide.
pub(crate) fn clipped(text: &str, width: usize) -> String {
    if text.trim_end().width() <= width {
        return text.into();
    }
    let mut used = 1;
    let fitting = text.chars().take_while(|c| {
        used += c.width().unwrap_or(0);
        used <= width
    });
    fitting.chain((width > 0).then_some('…')).collect()
}

/// Spells out control characters, and cuts the middle out of a name that is too wide.
pub(crate) fn shortened(name: &str, width: usize) -> String {
    let name = spelled(name);
    if name.width() <= width {
        return name;
    }
    let within = |limit: usize| {
        let mut used = 0;
        move |c: char| {
            used += c.width().unwrap_or(0);
            used <= limit
        }
    };
    let start = name.len() - name.trim_start_matches(within(width / 2)).len();
    let end = name.trim_end_matches(within((width - 1) / 2)).len();
    format!("{}…{}", &name[..start], &name[end..])
}
