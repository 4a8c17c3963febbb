//! Opens and replaces comparisons. The daemon prepares the texts, which can be too large for a
//! proposal, and the layout's leader opens the windows.

use alloc::string::String;
use alloc::vec::Vec;

use super::sides;
use crate::ids::{AttachmentId, BufferId, SERVER, Shard, ViewId, WindowId};
use crate::limits::PIECE_LEN_MAX;
use crate::model::comparison::{Comparing, Comparison, Description, Mode, TEXT_LEN_MAX};
use crate::model::entry::{BufferOp, LayoutOp, Op};
use crate::model::format::{Eol, EolCounts};
use crate::model::records::{self, Setting, Store as _};
use crate::model::state::State;
use crate::protocol::comparison::{Content, Show};
use crate::replica::buffers;
use crate::replica::node::{Node, NodeError};
use crate::replica::private::{RECOVERED, is_private_name};
use crate::replica::windows::{self, Placement};
use crate::settings::language::{self, Languages};
use crate::text::{Span, Text};

/// Gives each side a buffer. With `may_reuse`, a fixed text that has not changed keeps its own.
///
/// # Errors
/// A text is too large or has not been read, or a buffer does not exist.
pub fn prepare(
    node: &mut Node,
    show: Show,
    ui: AttachmentId,
    may_reuse: bool,
) -> Result<Comparing, NodeError> {
    let Show {
        description,
        sides,
        mode,
        ..
    } = show;
    let state = node.state().clone();
    let mut is_secret = is_private_name(&state, &description.path)
        || state.is_secret_name(&description.path)
        || description.name.contains(RECOVERED);
    for side in &sides {
        match side {
            Content::Buffer(id) => {
                is_secret |= node.existing(*id)?.is_private() || state.is_secret(*id);
            }
            Content::Text(text) if text.len() <= TEXT_LEN_MAX => {}
            Content::Text(_) => return Err(NodeError::Limit("bytes in a text", TEXT_LEN_MAX)),
            Content::Disk(_) => return Err(NodeError::Missing("the file's text")),
        }
    }
    let is_private = show.is_private || is_secret;
    let old = state.replaced_comparison(&description, ui, mode);
    let old = old.filter(|it| may_reuse && it.description.path == description.path);
    let mut buffers = [BufferId::new(0); 2];
    for (index, side) in sides.iter().enumerate() {
        let shown = old
            .as_ref()
            .and_then(|it| state.buffer_of(ViewId::Body(it.windows[index])));
        buffers[index] = match (side, shown) {
            (Content::Buffer(id), _) => *id,
            (Content::Text(text), Some(id)) if has_text(&state, id, text, is_private) => id,
            (Content::Text(text) | Content::Disk(text), _) => {
                let id = new_text(node, &description, text, is_private)?;
                if is_private && !is_secret {
                    node.append_buffer(id, records::MAY_HIGHLIGHT.set("1").into())?;
                }
                id
            }
        };
    }
    Ok(Comparing {
        description,
        buffers,
        ui,
        mode,
    })
}

fn has_text(state: &State, id: BufferId, text: &str, is_private: bool) -> bool {
    state.buffer(id).is_some_and(|it| {
        it.is_fixed()
            && it.is_private() == is_private
            && it.text().len_bytes() == text.len() as u64
            && *it.text() == Text::from(text)
    })
}

/// Creates a fixed text that looks like the description's file.
///
/// # Errors
/// As [`Node::append`].
pub fn new_text(
    node: &mut Node,
    description: &Description,
    mut text: &str,
    is_private: bool,
) -> Result<BufferId, NodeError> {
    let id = buffers::new_fixed(node, &description.name, is_private)?;
    while !text.is_empty() {
        let (piece, rest) = text.split_at(text.floor_char_boundary(PIECE_LEN_MAX));
        node.append(
            Shard::Buffer(id),
            Op::Buffer(BufferOp::Load { text: piece.into() }),
        )?;
        text = rest;
    }
    for setting in appearance(node.state(), &description.path, node.existing(id)?.text()) {
        node.append_buffer(id, setting.into())?;
    }
    Ok(id)
}

/// Returns the settings for a text's language, line endings and tab width.
fn appearance(state: &State, path: &str, text: &Text) -> Vec<Setting> {
    let file = state.buffer_named(path).filter(|_| !path.is_empty());
    let file = file.and_then(|id| state.buffer(id));
    let languages = Languages::of(state, file);
    let detected = language::detect_in(&languages, path, text);
    let mut settings = Vec::from([
        Setting::new(language::SETTING, detected.map(String::from)),
        records::EOL.replace(EolCounts::of(text).majority().and_then(Eol::setting)),
    ]);
    for (key, value) in file.into_iter().flat_map(|it| it.stored().iter()) {
        if [language::SETTING, "tab", records::PROJECT_ID.key()].contains(&key.as_str())
            || records::EDITORCONFIG.parameter(key).is_some()
        {
            settings.push(Setting::new(key, Some(value.clone())));
        }
    }
    settings
}

/// Opens a comparison, in place of the same UI's with that name. A side keeps its window if it
/// keeps its buffer.
///
/// # Errors
/// A buffer or the comparison to update does not exist, or as [`Node::append`].
pub fn open(node: &mut Node, comparing: Comparing) -> Result<Comparison, NodeError> {
    let Comparing {
        description,
        buffers,
        mut ui,
        mode,
    } = comparing;
    if ui == SERVER {
        ui = node.attachment();
    }
    let old = node.state().replaced_comparison(&description, ui, mode);
    if mode == Mode::Update {
        ui = old.as_ref().ok_or(NodeError::Missing("the comparison"))?.ui;
    }
    let mut sides = [WindowId::new(0); 2];
    let mut placement = Placement::Active;
    let weights = weights(node.state());
    for (index, buffer) in buffers.into_iter().enumerate() {
        sides[index] = match &old {
            Some(old) => {
                let is_same_file = old.description.path == description.path;
                successor(node, old.windows[index], buffer, is_same_file)?
            }
            None => new_side(node, buffer, placement)?,
        };
        placement = Placement::Below(sides[index]);
    }
    let comparison = Comparison {
        description,
        windows: sides,
        ui,
        serial: node.alloc(),
        mode,
    };
    record(node, &comparison, buffers)?;
    if mode == Mode::Focus {
        windows::focus(node, Some(ViewId::Body(sides[1])))?;
    }
    // This comes last, because closing a window cannot be rolled back.
    if let Some(old) = old.filter(|it| it.windows != sides) {
        hand_over(node, old.windows, sides, weights)?;
    }
    Ok(comparison)
}

/// Opens a side at the place where the buffer's own window is.
fn new_side(node: &mut Node, id: BufferId, placement: Placement) -> Result<WindowId, NodeError> {
    let own = windows::window_of_buffer(node, id);
    let side = windows::new_window(node, id, placement)?;
    if let Some(own) = own.filter(|_| node.leads(Shard::Buffer(id))) {
        let view = node.view(ViewId::Body(own))?;
        buffers::select(node, ViewId::Body(side), view.dot)?;
        buffers::set_origin(node, ViewId::Body(side), view.origin)?;
    }
    Ok(side)
}

/// Returns the window that shows a buffer in place of a side.
fn successor(
    node: &mut Node,
    old: WindowId,
    id: BufferId,
    keeps_line: bool,
) -> Result<WindowId, NodeError> {
    windows::check_frame(node, old)?;
    let old_body = node.buffer_of(ViewId::Body(old))?;
    if old_body == id {
        return Ok(old);
    }
    let side = new_side(node, id, Placement::Below(old))?;
    if keeps_line && node.leads(Shard::Buffer(id)) {
        let view = node.view(ViewId::Body(old))?;
        let from = node.existing(old_body)?.text();
        let to = node.existing(id)?.text();
        let [dot, origin] = [view.dot.q0, view.origin].map(|q| to.line_start(from.line_of(q)));
        buffers::select(node, ViewId::Body(side), Span::at(dot))?;
        buffers::set_origin(node, ViewId::Body(side), origin)?;
    }
    Ok(side)
}

fn record(
    node: &mut Node,
    comparison: &Comparison,
    buffers: [BufferId; 2],
) -> Result<(), NodeError> {
    let (used, unused) = if buffers.iter().any(|id| node.state().is_private(*id)) {
        (records::PRIVATE_COMPARISON, records::COMPARISON)
    } else {
        (records::COMPARISON, records::PRIVATE_COMPARISON)
    };
    for side in comparison.windows {
        node.append_window(side, used.set(comparison.clone()).into())?;
        node.append_window(side, unused.clear().into())?;
    }
    Ok(())
}

fn weights(state: &State) -> Vec<(WindowId, u32)> {
    let columns = state.layout().into_iter().flat_map(|it| &it.columns);
    let slots = columns.flat_map(|column| &column.windows);
    slots.map(|slot| (slot.window, slot.weight)).collect()
}

/// Closes the replaced sides. Their successors get their focus and their earlier `sizes`.
fn hand_over(
    node: &mut Node,
    old: [WindowId; 2],
    new: [WindowId; 2],
    mut sizes: Vec<(WindowId, u32)>,
) -> Result<(), NodeError> {
    for (old, new) in old.into_iter().zip(new).filter(|(old, new)| old != new) {
        if windows::focus_view(node).and_then(ViewId::window) == Some(old) {
            windows::focus(node, Some(ViewId::Body(new)))?;
        }
        sides::retire(node, old)?;
        for (window, _) in sizes.iter_mut().filter(|(window, _)| *window == old) {
            *window = new;
        }
    }
    let current = weights(node.state());
    sizes.retain(|size| !current.contains(size));
    node.append_layout(LayoutOp::WindowWeights(sizes))?;
    Ok(())
}

/// Closes a UI's comparison with a name, or for `SERVER` every one with that name.
pub(in crate::replica) fn close(
    node: &mut Node,
    name: &str,
    ui: AttachmentId,
) -> Result<(), NodeError> {
    sides::end(node, |it| {
        it.description.name == name && (ui == SERVER || it.ui == ui)
    })?;
    Ok(())
}
