//! Columns and windows, as users arrange them at their screens.

use apex_core::ids::{BufferId, ColumnId, Shard, ViewId, WindowId};
use apex_core::model::entry::{Body, LayoutOp};
use apex_core::model::layout::Column;
use apex_core::replica::buffers;
use apex_core::replica::node::{Node, NodeError};
use apex_core::replica::windows;
use apex_core::replica::windows::Placement;
use apex_core::replica::windows::tags;

use super::World;
use super::users::text_of;
use crate::oracle::hold;
use crate::plan::Kind;
use crate::process::Process;
use crate::random::Random;

const MODEL: &str = "windows stand where their user puts them (4)";

/// A column as a plain list: its weight, and its windows with theirs.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Place {
    column: ColumnId,
    weight: u32,
    windows: Vec<(WindowId, u32)>,
}

impl Place {
    fn new(column: &Column) -> Self {
        let windows = column.windows.iter();
        Self {
            column: column.id,
            weight: column.weight,
            windows: windows.map(|slot| (slot.window, slot.weight)).collect(),
        }
    }
}

fn places(node: &Node) -> Vec<Place> {
    let layout = node.state().layout();
    let columns = layout.map_or(&[][..], |layout| &layout.columns);
    columns.iter().map(Place::new).collect()
}

impl World {
    /// A user who leads the session arranges it.
    pub(super) fn arrange(
        &mut self,
        process: &mut Process,
        kind: Kind,
        random: &mut Random,
    ) -> bool {
        let is_leading = process.client.is_leading();
        let Some(node) = process.client.node_mut().filter(|_| is_leading) else {
            return false;
        };
        let mut model = places(node);
        let op = match kind {
            Kind::NewColumn => return self.new_column(process),
            Kind::DelColumn => return self.del_column(process, random),
            Kind::Move => move_window(&mut model, random),
            Kind::MoveColumn => move_column(&mut model, random),
            Kind::Sort => sort(node, &mut model, random),
            _ => resize(&mut model, random),
        };
        let Some(op) = op else { return false };
        let done = node.append_layout(op.clone()).map(drop);
        let (is_done, now) = (done.is_ok(), places(node));
        let found = hold(is_done && now == model, MODEL, || {
            format!("{op:?}: {done:?}, {now:?} for {model:?}")
        });
        self.oracles.take(found);
        self.flush_soon(process, 300);
        true
    }

    /// A user scrolls: where his screen leads the text, the session knows where he looks.
    pub(super) fn scroll(
        &mut self,
        process: &mut Process,
        (view, buffer): (ViewId, BufferId),
        random: &mut Random,
    ) -> bool {
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        if !node.leads(Shard::Buffer(buffer)) {
            return false;
        }
        let len = node.state().buffer(buffer).map_or(0, |b| b.text().len());
        let at = random.below(len + 1);
        let done = buffers::set_origin(node, view, at);
        let origin = node.view(view).map(|view| view.origin);
        let found = hold(done.is_ok() && origin == Ok(at), MODEL, || {
            format!("{view:?} shows {origin:?} and not {at}: {done:?}")
        });
        self.oracles.take(found);
        self.flush_soon(process, 700);
        true
    }

    /// A user goes to another text. A name that he was typing in a tag is the text's name then.
    pub(super) fn focus(&mut self, process: &mut Process, view: ViewId) -> bool {
        let is_leading = process.client.is_leading();
        (process.focus, process.typing) = (Some(view), None);
        if let Some(node) = process.client.node_mut().filter(|_| is_leading) {
            let done = tags::commit_rename(node).and_then(|()| windows::focus(node, Some(view)));
            let found = hold(done.is_ok(), MODEL, || format!("{view:?}: {done:?}"));
            self.oracles.take(found);
            self.flush_soon(process, 300);
        }
        true
    }

    fn new_column(&mut self, process: &mut Process) -> bool {
        let Some(node) = process.client.node_mut() else {
            return false;
        };
        let before = places(node);
        let Ok(column) = windows::new_column(node) else {
            return false;
        };
        let is_made = self.new_window(process, Placement::Column(column));
        let now = process.client.node().map(places).unwrap_or_default();
        let is_beside = now.last().is_some_and(|new| new.column == column);
        let is_kept =
            |(old, new): (&Place, &Place)| old.column == new.column && old.windows == new.windows;
        let is_same = now.len() == before.len() + 1 && before.iter().zip(&now).all(is_kept);
        let found = hold(is_made && is_beside && is_same, MODEL, || {
            format!("a new column {column}: {now:?} behind {before:?}")
        });
        self.oracles.take(found);
        true
    }

    fn del_column(&mut self, process: &mut Process, random: &mut Random) -> bool {
        let model = process.client.node().map(places).unwrap_or_default();
        let Some(place) = random.pick_one(&model) else {
            return false;
        };
        let windows: Vec<WindowId> = place.windows.iter().map(|(id, _)| *id).collect();
        self.close_windows(process, &windows, |node| {
            windows::close_column(node, place.column)
        })
    }

    /// Closes windows as the screen program does: where it leads the session and their texts. All
    /// of them are closed, or nothing happens.
    pub(super) fn close_windows(
        &mut self,
        process: &mut Process,
        windows: &[WindowId],
        close: impl FnOnce(&mut Node) -> Result<(), NodeError>,
    ) -> bool {
        let is_leading = process.client.is_leading();
        let Some(node) = process.client.node_mut().filter(|_| is_leading) else {
            return false;
        };
        let body = |id: &WindowId| match node.state().window(*id)?.body {
            Body::Buffer(body) => Some(body),
            Body::Term(_) => None,
        };
        let bodies: Vec<BufferId> = windows.iter().filter_map(body).collect();
        let is_free = |id: &BufferId| {
            let is_awaited = process.pending.texts(node).any(|(buffer, _)| buffer == *id);
            node.leads(Shard::Buffer(*id)) && !is_awaited
        };
        if !bodies.iter().all(is_free) {
            return false;
        }
        let is_shown_elsewhere = |id: &BufferId| {
            let mut others = node.state().windows_of(*id);
            others.any(|window| !windows.contains(&window))
        };
        let tags = windows.iter().filter_map(|id| node.state().window(*id));
        let mut ended: Vec<BufferId> = tags.map(|window| window.tag).collect();
        ended.extend(bodies.iter().filter(|id| !is_shown_elsewhere(id)));
        let gone: String = ended.iter().map(|id| text_of(node, *id)).collect();
        let before = places(node);
        let closed = close(node);
        match &closed {
            Ok(()) => {
                self.oracles.typed.remove(&gone);
                for id in ended {
                    self.oracles.named.drop_of(process.id, id);
                }
            }
            Err(error) => {
                let is_there = |id: &BufferId| node.state().buffer(*id).is_some();
                let is_whole = places(node) == before && ended.iter().all(is_there);
                let found = hold(is_whole, MODEL, || format!("half closed: {error}"));
                self.oracles.take(found);
            }
        }
        self.flush_soon(process, 300);
        closed.is_ok()
    }
}

/// Returns an index of a list as an entry has it; past the end is the end.
fn index_for(len: usize, random: &mut Random) -> (usize, u32) {
    let index = random.index(len + 1);
    let is_far = index == len && random.percent(50);
    let told = u32::try_from(index).unwrap_or(u32::MAX);
    (index, if is_far { u32::MAX } else { told })
}

fn weight(random: &mut Random) -> u32 {
    u32::try_from(random.below(5) * 10).unwrap_or_default()
}

fn move_window(model: &mut [Place], random: &mut Random) -> Option<LayoutOp> {
    let all = model.iter().flat_map(|place| &place.windows);
    let all: Vec<WindowId> = all.map(|(id, _)| *id).collect();
    let window = random.pick(&all)?;
    for place in &mut *model {
        place.windows.retain(|(id, _)| *id != window);
    }
    let at = random.index(model.len());
    let place = &mut model[at];
    let (index, told) = index_for(place.windows.len(), random);
    let weight = weight(random);
    place.windows.insert(index, (window, weight));
    Some(LayoutOp::WindowMove {
        window,
        column: place.column,
        index: told,
        weight,
    })
}

fn move_column(model: &mut Vec<Place>, random: &mut Random) -> Option<LayoutOp> {
    if model.len() < 2 {
        return None;
    }
    let place = model.remove(random.index(model.len()));
    let column = place.column;
    let (at, index) = index_for(model.len(), random);
    model.insert(at, place);
    Some(LayoutOp::ColumnMove { column, index })
}

fn resize(model: &mut [Place], random: &mut Random) -> Option<LayoutOp> {
    if random.percent(30) {
        let set = |place: &mut Place| {
            place.weight = weight(random) + 1;
            (place.column, place.weight)
        };
        let weights = model.iter_mut().map(set).collect();
        return Some(LayoutOp::ColumnWeights(weights));
    }
    let index = random.index(model.len().max(1));
    let place = model.get_mut(index)?;
    for (_, old) in &mut place.windows {
        *old = weight(random);
    }
    Some(LayoutOp::WindowWeights(place.windows.clone()))
}

/// Sorts the windows of a column by the names of their texts.
fn sort(node: &Node, model: &mut [Place], random: &mut Random) -> Option<LayoutOp> {
    let index = random.index(model.len().max(1));
    let place = model.get_mut(index)?;
    let name = |window: WindowId| {
        let body = node.state().buffer_of(ViewId::Body(window));
        let body = body.and_then(|id| node.state().buffer(id));
        body.map_or("", |body| body.name())
    };
    place.windows.sort_by_key(|(window, _)| name(*window));
    let windows = place.windows.iter().map(|(id, _)| *id).collect();
    let column = place.column;
    Some(LayoutOp::Sort { column, windows })
}
