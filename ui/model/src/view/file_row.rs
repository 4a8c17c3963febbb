//! Paints the project and the open files in the top row.

use apex_core::ids::{AttachmentId, WindowId};
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::{Role, Surface};

#[derive(Clone, Copy, Debug)]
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
}

#[derive(Clone, Debug)]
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
pub(super) fn paint(grid: &mut Grid, mut area: Rect, segments: &[Segment]) -> Rect {
    let plain = Role::plain(Surface::Tag);
    grid.fill(area, plain);
    for segment in segments {
        let role = match segment.part {
            Part::Project | Part::Tool(_) => Role::plain(Surface::Status),
            Part::Window {
                is_focused: true, ..
            } => grid.looks.over(Role::default(), "ui.path.file"),
            Part::Window {
                is_visible: true, ..
            } => Role::default(),
            Part::Window { .. } | Part::More => plain,
        };
        grid.words(area, &segment.text, role);
        area = area.indented(u16::try_from(segment.text.width()).unwrap_or(u16::MAX));
    }
    area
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
