//! Where the visible bodies are, for front ends that do more with a frame than show its cells.

use apex_replica::ids::{ViewId, WindowId};

use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::names;
use crate::app::workspace::kind::WindowKind;
use crate::layout::Rect;

/// The body of a visible window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Region {
    /// The window.
    pub window: WindowId,
    /// The name of its buffer.
    pub name: String,
    /// Its cells, with the scroll bar and the gutter.
    pub body: Rect,
    /// The cells of its text.
    pub text: Rect,
    /// Whether the body has the focus.
    pub is_focused: bool,
    /// Whether it shows a terminal.
    pub is_terminal: bool,
    /// Whether it is a tool's panel.
    pub is_panel: bool,
    /// The words by which the user knows it.
    pub label: String,
}

pub(crate) fn visible(ws: &Workspace) -> Vec<Region> {
    let windows = ws.geometry.visible.windows();
    let shown = windows.filter(|window| window.body.height > 0 && ws.session.is_attached());
    shown
        .filter_map(|window| {
            let view = ViewId::Body(window.id);
            Some(Region {
                window: window.id,
                name: ws.buffer(view)?.name().to_owned(),
                label: label(ws, window.id),
                body: window.body,
                text: ws.geometry.text_area(view)?,
                is_focused: ws.focus == Some(view),
                is_panel: ws.kind(view) == WindowKind::List,
                is_terminal: ws.kind(view) == WindowKind::Terminal,
            })
        })
        .collect()
}

/// Returns a window's title, or its name within the project. A side of a comparison adds its label.
pub(crate) fn label(ws: &Workspace, window: WindowId) -> String {
    let view = ViewId::Body(window);
    let name = || {
        ws.relative(
            ws.state()
                .buffer_of(view)
                .map_or("", |id| ws.state().shown_name(id)),
        )
    };
    let title = names::title(ws.state(), window).unwrap_or_else(name);
    let open = ws.comparisons.shown();
    match open.zip(ws.comparisons.side_of(view)) {
        Some((open, side)) => {
            format!(
                "{title}, {}",
                ws.relative(&open.record.description.labels[side])
            )
        }
        None if title.is_empty() => "(unnamed)".into(),
        None => title,
    }
}
