//! Tells the session's other UIs where this one is, and describes where they are.

pub(crate) mod follow;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::protocol::call::SelectionList;
use apex_replica::protocol::presence::{
    Participant, Position, SELECTION_COUNT_MAX, WINDOW_COUNT_MAX,
};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::selection::Selections;
use apex_replica::small_map::SmallMap;
use unicode_width::UnicodeWidthStr as _;

use super::workspace::geometry::catalog::last_component;
use super::workspace::kind::WindowKind;
use crate::app::terminal::attention;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::names;
use crate::view::Frame;
use crate::view::cursors::Peer;
use crate::view::file_row::shortened;

const PLACE_WIDTH_MAX: usize = 20;

/// Reports this UI's position if another UI is connected. `frame` is what the user sees.
pub(crate) fn report(ws: &mut Workspace, frame: &Frame) {
    if ws.peers.others.is_empty() {
        return;
    }
    let visible = ws.geometry.visible_windows();
    let mut position = Position {
        window: ws.window_for(ws.command_view()),
        following: ws.peers.following,
        visible: visible.take(WINDOW_COUNT_MAX).collect(),
        ..Position::default()
    };
    if let (Some(window), None) = (position.window, position.following) {
        add_selections(ws, frame, window, &mut position);
    }
    ws.peers.report(&mut ws.session, position);
}

fn add_selections(ws: &Workspace, frame: &Frame, window: WindowId, position: &mut Position) {
    let view = ViewId::Body(window);
    // A terminal's text changes without edits, so its positions could not be moved.
    if ws.kind(view) == WindowKind::Terminal {
        return;
    }
    let Some((id, _, shown)) = ws.text(view) else {
        return;
    };
    let node = ws.node();
    let all = ws.selections(view);
    let first = all.primary_index().saturating_sub(SELECTION_COUNT_MAX / 2);
    let nearest = all[first..].iter().take(SELECTION_COUNT_MAX).copied();
    let nearest = Selections::new(nearest, all.primary_index() - first);
    let Some((nearest, logged)) = nearest.zip(ws.state().buffer(id)) else {
        return;
    };
    // Other UIs lack this one's draft.
    let revision = node.revision(id).logged();
    let nearest = Anchor::new(revision, nearest, Gravity::Inward).get(node);
    position.selections = SelectionList::new(id, logged.version(), &nearest);
    if let Some(mut viewport) = frame.viewports().find(|viewport| viewport.window == window) {
        viewport.advance(node);
        let is_away = !(viewport.at.q0..=viewport.at.q1).contains(&nearest.primary().head);
        let origin = || Anchor::new(revision, shown.origin, Gravity::Left).get(node);
        position.origin = is_away.then(origin);
    }
}

/// Returns the other UIs' selections. Those for a version that has yet to arrive are left out.
pub(crate) fn cursors(ws: &Workspace) -> Vec<Peer<'_>> {
    let others = ws.peers.others.iter();
    let peers = others.filter_map(|other| {
        let list = other.position.selections.as_ref()?;
        if ws.state().buffer(list.buffer)?.version() != list.version {
            return None;
        }
        let selections = list.selections()?;
        let revision = ws.node().revision(list.buffer).with_version(list.version);
        Some(Peer {
            name: &other.name,
            number: other.number,
            buffer: list.buffer,
            selections: Anchor::new(revision, selections, Gravity::Left).get(ws.node()),
        })
    });
    peers.collect()
}

/// Says who else is connected, in as much detail as fits in two fifths of the top row.
pub(crate) fn summary(ws: &Workspace, has_room: bool) -> Option<String> {
    if let Some(followed) = ws.peers.followed() {
        return Some(format!("following {}", followed.name));
    }
    let others = &ws.peers.others;
    if others.is_empty() || !has_room {
        return None;
    }
    let mut groups: SmallMap<String, Vec<&str>> = SmallMap::new();
    for other in others {
        let group = match place(ws, other) {
            _ if other.id.is_viewer() => " viewing".into(),
            Some(place) => format!(" in {}", shortened(&place, PLACE_WIDTH_MAX)),
            None => String::new(),
        };
        groups.get_or_default(group).push(&other.name);
    }
    let groups = groups.iter().map(|(group, names)| names.join(", ") + group);
    let names = others.iter().map(|other| other.name.as_str());
    let texts = [
        Vec::from_iter(groups).join("; "),
        Vec::from_iter(names).join(", "),
    ];
    let room = usize::from(ws.geometry.size.width) * 2 / 5;
    let mut texts = texts.into_iter().map(|text| format!("also here: {text}"));
    let fitting = texts.find(|text| text.width() <= room);
    Some(fitting.unwrap_or_else(|| format!("{} more here", others.len())))
}

/// Describes another UI for the list that `Follow` shows.
pub(crate) fn detail(ws: &Workspace, other: &Participant) -> String {
    let leader = other.position.following;
    let parts = [
        place(ws, other).map(|place| format!("in {place}")),
        leader.map(|id| match ws.peers.get(id) {
            Some(leader) => format!("follows {}", leader.name),
            None => "follows you".into(),
        }),
        other.id.is_viewer().then(|| "read-only".into()),
    ];
    Vec::from_iter(parts.into_iter().flatten()).join(", ")
}

/// Returns the short name of the window that another UI is in.
fn place(ws: &Workspace, other: &Participant) -> Option<String> {
    let window = other.position.window?;
    let buffer = ws.buffer(ViewId::Body(window))?;
    let name = || match last_component(buffer.name()) {
        "" => "(unnamed)".into(),
        name => name.into(),
    };
    let title = attention::title(ws, window).or_else(|| names::title(ws.state(), window));
    Some(title.unwrap_or_else(name))
}
