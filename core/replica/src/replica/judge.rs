//! A leader's decision on a proposal, which it applies whole or not at all.
//!
//! Every entry carries the id of its proposal, and each buffer remembers every author's highest id.
//! That is part of the replicated state, so any later leader recognizes a repeated proposal.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::strokes;
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, BufferId, GroupId, ProposalId, SERVER, Shard, TermId, Version, ViewId, WindowId,
};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::buffer::layer::Layer;
use crate::model::comparison::Comparing;
use crate::model::dock_order::DockOrder;
use crate::model::entry::{Annotation, BufferOp, SaveCause};
use crate::model::panel::Docking;
use crate::model::proposal::{Atomicity, Change, Landed, Outcome, Parts, Proposal, Refusal};
use crate::model::records::{self, Setting};
use crate::replica::node::refusals::refused;
use crate::replica::node::{Node, NodeError};
use crate::replica::undo::{self, Direction, formats, reactions};
use crate::replica::windows::{self, Placement, comparisons, consoles, panels, sides, tags};
use crate::replica::{buffers, rewriting, transcripts};
use crate::sort::Gather;
use crate::text::Span;
use crate::text::edit::{self, Composition};

/// Replaces the span of a [`Change::Select`] that the leading UI postpones. It is never sent.
pub const SAME_SELECTION: Span = Span::at(u64::MAX - 1);

/// Work outside the logs that a leader does after it has applied a proposal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FollowUp {
    /// Save a buffer.
    Put {
        /// The buffer to save.
        buffer: BufferId,
        /// Its version after the proposal's edits.
        version: Version,
        /// Whether it counts as the user's Put or as a tool's.
        cause: SaveCause,
    },
    /// Read a buffer's file again.
    Get(BufferId),
    /// Open a file and show it at an address.
    Open {
        /// An absolute path.
        path: String,
        /// A line number, `#n` or nothing.
        address: String,
    },
    /// The same, beside the panel, console or terminal that has the keyboard.
    OpenBeside { path: String, address: String },
    /// Run Look in a window.
    Look {
        /// The window to start in.
        window: WindowId,
        /// The text to look for.
        text: String,
    },
}

/// The buffers' record of a proposal.
#[derive(Clone, Copy, Debug)]
enum Precedent {
    Unseen,
    /// A buffer has its id. Proposals are applied whole, so all of it was applied.
    Applied,
    /// A buffer has a later id of its author. Either it was never applied and is now out of order,
    /// or it was applied and its author already has the outcome.
    Superseded,
}

/// The results that accumulate over the parts of one proposal.
#[derive(Default)]
struct Accepted {
    /// The bytes of the entries, which must fit into one append.
    len: usize,
    follow_ups: Vec<FollowUp>,
}

/// Decides on a proposal for shards that this node leads. Its edits are applied as one undo
/// group, unless it is refused or was applied before. Returns the outcome and the work that
/// remains outside the logs.
pub fn decide(node: &mut Node, proposal: &Proposal) -> (Outcome, Vec<FollowUp>) {
    if !node.is_attached(proposal.author) {
        // Its data was removed when it detached, and nobody would remove new data.
        let refusal = Refusal::Refused(String::from("the proposal's author has disconnected"));
        return (Err(refusal), Vec::new());
    }
    if proposal.changes.is_empty() {
        // The daemon only wants an answer, and would reject entries for an outdated tag.
        return (Ok(Vec::new()), Vec::new());
    }
    let parts = match proposal.atomicity {
        Atomicity::All => BTreeMap::new(),
        Atomicity::Each => parts_of(node, proposal),
    };
    let mut accepted = Accepted::default();
    if parts.len() <= 1 {
        let outcome = repeated_outcome(node, proposal);
        let outcome = outcome.unwrap_or_else(|| transact(node, proposal, &mut accepted));
        return (outcome, accepted.follow_ups);
    }
    // The layout's part comes last, because it may show the result of the edits. All parts are
    // looked up first: applying one can leave the shared id in a tag that another one edits.
    let parts = parts.into_values().rev().map(|indexes| {
        let part = proposal.part(&indexes);
        (repeated_outcome(node, &part), indexes, part)
    });
    let mut outcomes = Parts::new(proposal.changes.len());
    for (outcome, indexes, part) in parts.collect::<Vec<_>>() {
        let outcome = outcome.unwrap_or_else(|| transact(node, &part, &mut accepted));
        outcomes.note(&indexes, places_of(node, &part), outcome);
    }
    (outcomes.outcome(), accepted.follow_ups)
}

/// Returns the outcome of a proposal that must not be applied now.
fn repeated_outcome(node: &Node, proposal: &Proposal) -> Option<Outcome> {
    let why = "a later proposal from the same author arrived first; propose this one again";
    match precedent(node, proposal) {
        Precedent::Unseen => None,
        Precedent::Applied => Some(Ok(places_of(node, proposal))),
        Precedent::Superseded => Some(Err(Refusal::Refused(why.into()))),
    }
}

fn precedent(node: &Node, proposal: &Proposal) -> Precedent {
    if canary::is_on(Canary::DedupeSkipped) {
        return Precedent::Unseen;
    }
    let highest = |id: BufferId| node.state().buffer(id)?.accepted(proposal.author);
    let buffers = proposal.changes.iter().filter_map(|c| marked_by(node, c));
    let ids: Vec<ProposalId> = buffers.filter_map(highest).collect();
    if ids.contains(&proposal.id) {
        Precedent::Applied
    } else if ids.iter().any(|id| *id > proposal.id) {
        Precedent::Superseded
    } else {
        Precedent::Unseen
    }
}

/// Applies all of a proposal's changes, or rolls them back.
fn transact(node: &mut Node, proposal: &Proposal, accepted: &mut Accepted) -> Outcome {
    let (landed, follow_ups) = node.transact(proposal, &mut accepted.len, |node| {
        let applied = apply_changes(node, proposal)?;
        // An outdated tag is not a reason to refuse.
        tags::refresh(node).ok();
        Ok(applied)
    })?;
    accepted.follow_ups.extend(follow_ups);
    Ok(landed)
}

/// Splits an `Each` proposal: returns the indexes of each shard's changes.
#[must_use]
pub(crate) fn parts_of(node: &Node, proposal: &Proposal) -> BTreeMap<Shard, Vec<usize>> {
    let named: BTreeSet<BufferId> = proposal.changes.iter().filter_map(Change::buffer).collect();
    let mut parts: BTreeMap<Shard, Vec<usize>> = BTreeMap::new();
    for (i, change) in proposal.changes.iter().enumerate() {
        // A buffer that is given once by name and once by id forms one part.
        let marked = marked_by(node, change).filter(|id| named.contains(id));
        let shard = marked.map_or_else(|| shard_of(node, change), Shard::Buffer);
        parts.entry(shard).or_default().push(i);
    }
    parts
}

/// Returns the shard whose leader decides on a change: the one that it changes, or the layout
/// if that does not exist yet.
#[must_use]
pub(crate) fn shard_of(node: &Node, change: &Change) -> Shard {
    let shown = |name: &str| {
        let buffer = node.state().buffer_named(name)?;
        windows::window_of_buffer(node, buffer).map(|_| buffer)
    };
    let buffer = match change {
        Change::Select { view, .. } => node.state().buffer_of(*view),
        Change::Board { name, .. } | Change::Append { name, .. } => shown(name),
        Change::TagSegment { window, .. } if node.state().window(*window).is_some() => {
            return Shard::Window(*window);
        }
        change => change.buffer(),
    };
    buffer.map_or(Shard::Layout, Shard::Buffer)
}

/// Returns the shards that one attachment must lead to apply a change.
#[must_use]
pub(crate) fn shards_of(node: &Node, change: &Change) -> Vec<Shard> {
    let mut shards = vec![shard_of(node, change)];
    if let Some(id) = change.closed_window()
        && let Some(window) = node.state().window(id)
    {
        shards.extend([Shard::Window(id), Shard::Buffer(window.tag)]);
        let body = node.state().buffer_of(ViewId::Body(id));
        // A terminal's text has no shard.
        let body = body.filter(|it| node.state().term(it.term()).is_none());
        shards.extend(body.map(Shard::Buffer));
    }
    shards
}

/// Returns the buffer of each change, with its current version.
#[must_use]
pub(crate) fn places_of(node: &Node, proposal: &Proposal) -> Vec<Landed> {
    let place = |change: &Change| result_for(node, change.buffer(), None);
    proposal.changes.iter().map(place).collect()
}

/// Returns the buffer in which a change leaves its proposal's id.
fn marked_by(node: &Node, change: &Change) -> Option<BufferId> {
    match change {
        Change::Board { name, .. } | Change::Append { name, .. } => node.state().buffer_named(name),
        Change::Put { .. } | Change::GetIfClean(_) => None,
        change => change.buffer(),
    }
}

fn result_for(node: &Node, buffer: Option<BufferId>, window: Option<WindowId>) -> Landed {
    let version = buffer.map(|id| node.version_of(id));
    Landed {
        buffer,
        version: version.unwrap_or_default(),
        window,
        refusal: None,
    }
}

fn apply_changes(
    node: &mut Node,
    proposal: &Proposal,
) -> Result<(Vec<Landed>, Vec<FollowUp>), Refusal> {
    if proposal.changes.len() > limits::CHANGE_COUNT_MAX {
        let most = limits::CHANGE_COUNT_MAX;
        return Err(Refusal::Refused(alloc::format!("more than {most} changes")));
    }
    if proposal.author != SERVER && proposal.changes.iter().any(Change::is_daemons) {
        return Err(Refusal::NotGranted(
            "only the daemon may propose this".into(),
        ));
    }
    if let Some((id, output)) = transcripts::output_of(node, proposal) {
        transcripts::insert(node, id, output).map_err(refused)?;
        return Ok((places_of(node, proposal), Vec::new()));
    }
    let versions = versions_before(node, proposal);
    let joined = match proposal.reaction() {
        Some((buffer, trigger)) => reactions::join(node, buffer, trigger)?,
        None => None,
    };
    let group = joined.unwrap_or_else(|| group_of(node, proposal));
    if !strokes::apply(node, proposal, group)? {
        apply_edits(node, proposal, group)?;
    }
    let mut landed = Vec::new();
    let mut follow_ups = Vec::new();
    // Closing a window cannot be rolled back, so it is checked first and done last.
    let (closing, staying): (Vec<_>, Vec<_>) =
        (0..proposal.changes.len()).partition(|i| is_closing(&proposal.changes[*i]));
    landed.resize(proposal.changes.len(), Landed::default());
    for i in &closing {
        check_close(node, &proposal.changes[*i])?;
    }
    for i in staying.into_iter().chain(closing) {
        let (change, origin) = (&proposal.changes[i], (proposal.author, group));
        landed[i] = apply_change(node, origin, change, &versions, &mut follow_ups)?;
    }
    Ok((landed, follow_ups))
}

fn versions_before(node: &Node, proposal: &Proposal) -> BTreeMap<BufferId, Version> {
    let buffers = proposal.changes.iter().filter_map(Change::buffer);
    buffers
        .filter_map(|id| Some((id, node.state().buffer(id)?.version())))
        .gather()
}

/// Returns a proposal's undo group, which is the same for all its parts and leaders.
fn group_of(node: &mut Node, proposal: &Proposal) -> GroupId {
    let id = proposal.id.raw();
    if AttachmentId::issuer_of(id) == proposal.author {
        // All ids of an attachment come from one counter, so no other group has this one.
        GroupId::new(id)
    } else {
        GroupId::new(node.alloc())
    }
}

/// Composes the edits of each buffer, rebases them and appends them as one group.
fn apply_edits(node: &mut Node, proposal: &Proposal, group: GroupId) -> Result<(), Refusal> {
    let mut planned: BTreeMap<BufferId, (Version, Composition)> = BTreeMap::new();
    for change in &proposal.changes {
        let Change::Edit {
            buffer,
            base,
            splices,
        } = change
        else {
            continue;
        };
        edit::check(splices, u64::MAX).map_err(|error| Refusal::OutOfRange(error.to_string()))?;
        let new = || (*base, Composition::default());
        let (first_base, edits) = planned.entry(*buffer).or_insert_with(new);
        if first_base != base {
            return Err(node.stale(*buffer));
        }
        edits.push(splices.clone());
    }
    let mut rebased = Vec::new();
    let mut refusals = Vec::new();
    for (id, (base, edits)) in planned {
        let splices = edits.finish();
        match node.rebase(id, base, splices) {
            Ok(splices) => rebased.push((id, splices)),
            Err(refusal) => refusals.push(refusal),
        }
    }
    if let Some(refusal) = Refusal::of_all(refusals) {
        return Err(refusal);
    }
    for (id, splices) in rebased {
        let cursors = transcripts::cursors_after_output(node, id, &splices);
        rewriting::append_proposed(node, id, splices, group)?;
        for (view, at) in cursors {
            buffers::select(node, view, at).map_err(refused)?;
        }
    }
    Ok(())
}

/// Applies one change. The proposal's edits have been applied already.
fn apply_change(
    node: &mut Node,
    (author, group): (AttachmentId, GroupId),
    change: &Change,
    versions: &BTreeMap<BufferId, Version>,
    follow_ups: &mut Vec<FollowUp>,
) -> Result<Landed, Refusal> {
    match change {
        Change::Edit { buffer, .. } | Change::JoinGroup(buffer, _) | Change::ReactTo(buffer, _) => {
            Ok(result_for(node, Some(*buffer), None))
        }
        Change::Select { view, at } => {
            if *at != SAME_SELECTION {
                buffers::select(node, *view, *at).map_err(refused)?;
            }
            Ok(result_for(
                node,
                node.state().buffer_of(*view),
                view.window(),
            ))
        }
        Change::Show { buffer, address } => show(node, *buffer, address),
        Change::Annotate {
            buffer,
            base,
            layer,
            spans,
        } => annotate(node, author, *buffer, (*base, layer), spans),
        Change::Board { name, text, column } => {
            let placement = column.map_or(Placement::LastColumn, Placement::Column);
            board(node, name, text, placement)
        }
        Change::Append { name, text } => {
            let (buffer, window) = windows::append_scratch(node, name, text).map_err(refused)?;
            Ok(result_for(node, Some(buffer), Some(window)))
        }
        Change::TagSegment { window, name, text } => {
            let text = Some(text.as_str()).filter(|text| !text.is_empty());
            let segment = records::TAG_SEGMENT.at((author, name)).replace(text);
            node.append_window(*window, segment.into())
                .map_err(refused)?;
            Ok(result_for(node, None, Some(*window)))
        }
        Change::Close(window) | Change::Surrender(window, _) => close(node, *window),
        Change::Saved { buffer, saved } => {
            node.append_buffer(*buffer, BufferOp::Saved(saved.clone()))
                .map_err(refused)?;
            Ok(result_for(node, Some(*buffer), None))
        }
        Change::Name { buffer, name } => {
            let op = BufferOp::Name {
                name: name.clone(),
                // The daemon reports that the file has moved, which Undo cannot take back.
                group: (author != SERVER).then_some(group),
            };
            node.append_buffer(*buffer, op).map_err(refused)?;
            Ok(result_for(node, Some(*buffer), None))
        }
        Change::Undo { buffer, group: of } => {
            step_alone(node, (author, group), *buffer, (*of, Direction::Back))
        }
        Change::Redo { buffer, group: of } => {
            step_alone(node, (author, group), *buffer, (*of, Direction::Forth))
        }
        Change::Set(buffer, Setting { key, value }) => {
            formats::set_in_group(node, *buffer, group, key, value.as_deref()).map_err(refused)?;
            Ok(result_for(node, Some(*buffer), None))
        }
        Change::Dock(_, order) => dock(node, docking(order)?),
        Change::OpenConsole(_, order) => consoles::open(node, docking(order)?).map(no_place),
        Change::Unload(buffer) => unload(node, *buffer).map(no_place).map_err(refused),
        Change::Compare(_, comparing) => compare(node, comparing).map(no_place).map_err(refused),
        Change::EndComparison(_, ui, name) => comparisons::close(node, name, *ui)
            .map(no_place)
            .map_err(refused),
        Change::AddTerminal(_, term) => add_terminal(node, *term).map(no_place).map_err(refused),
        Change::Put { .. }
        | Change::GetIfClean(_)
        | Change::Open { .. }
        | Change::OpenBeside { .. }
        | Change::Look { .. } => follow_up(node, author, change, versions, follow_ups),
    }
}

fn no_place<T>(_: T) -> Landed {
    Landed::default()
}

fn docking(order: &DockOrder) -> Result<Docking<'_>, Refusal> {
    let invalid = || Refusal::Refused("the description of the panel is invalid".into());
    order.docking().ok_or_else(invalid)
}

fn dock(node: &mut Node, docking: Docking<'_>) -> Result<Landed, Refusal> {
    let (buffer, window) = panels::dockable(node, docking.name)?;
    panels::dock(node, (buffer, window), docking).map_err(refused)?;
    Ok(result_for(node, Some(buffer), Some(window)))
}

fn compare(node: &mut Node, comparing: &Comparing) -> Result<(), NodeError> {
    // The user may have closed the list while its row was on the way.
    let list = comparing.description.list();
    if list.is_none_or(|name| node.state().buffer_named(name).is_some()) {
        comparisons::open(node, comparing.clone())?;
    }
    Ok(())
}

fn add_terminal(node: &mut Node, term: TermId) -> Result<(), NodeError> {
    if windows::window_of_buffer(node, term.text()).is_none() {
        let window = windows::new_window(node, term.text(), Placement::LastColumn)?;
        node.append_window(window, records::OUTPUT_TERMINAL.set("1").into())?;
    }
    Ok(())
}

/// Undoes or redoes a group in one buffer. Its other buffers get separate proposals.
fn step_alone(
    node: &mut Node,
    proposal: (AttachmentId, GroupId),
    id: BufferId,
    step: (GroupId, Direction),
) -> Result<Landed, Refusal> {
    undo::step_for(node, proposal, id, step)?;
    Ok(result_for(node, Some(id), None))
}

/// Queues work for the daemon. Refusing it does not roll back the edits.
fn follow_up(
    node: &Node,
    author: AttachmentId,
    change: &Change,
    versions: &BTreeMap<BufferId, Version>,
    follow_ups: &mut Vec<FollowUp>,
) -> Result<Landed, Refusal> {
    let mut landed = result_for(node, change.buffer(), None);
    match change {
        Change::Put { buffer, version } => {
            let target = node.target(*buffer)?;
            if versions.get(buffer) == Some(version) {
                let buffer = *buffer;
                let version = target.version();
                let cause = cause_of(node, author);
                follow_ups.push(FollowUp::Put {
                    buffer,
                    version,
                    cause,
                });
            } else {
                landed.refusal = Some(node.stale(*buffer));
            }
        }
        Change::GetIfClean(buffer) => {
            let target = node.target(*buffer)?;
            if target.is_modified() {
                landed.refusal = Some(Refusal::Refused(String::from("the buffer is modified")));
            } else {
                follow_ups.push(FollowUp::Get(*buffer));
            }
        }
        Change::Open { path, address } => {
            let path = path.clone();
            let address = address.clone();
            follow_ups.push(FollowUp::Open { path, address });
        }
        Change::OpenBeside { path, address } => {
            let (path, address) = (path.clone(), address.clone());
            follow_ups.push(FollowUp::OpenBeside { path, address });
        }
        Change::Look { window, text } => {
            follow_ups.push(FollowUp::Look {
                window: *window,
                text: text.clone(),
            });
        }
        _ => {}
    }
    Ok(landed)
}

/// Returns whether an author's save counts as the user's or as a tool's.
fn cause_of(node: &Node, author: AttachmentId) -> SaveCause {
    if node.is_command(author) {
        SaveCause::Put
    } else {
        SaveCause::Tool
    }
}

/// Shows a buffer at an address, in a new window if it has none.
///
/// # Errors
/// No such buffer, or not led by this node.
pub fn show(node: &mut Node, buffer: BufferId, address: &str) -> Result<Landed, Refusal> {
    let window = match windows::own_window(node, buffer) {
        Some(window) => window,
        None => windows::new_window(node, buffer, Placement::Active).map_err(refused)?,
    };
    let view = ViewId::Body(window);
    let text = node
        .state()
        .buffer(buffer)
        .map(|buffer| buffer.text().clone());
    let span = text.and_then(|text| crate::sam::address::resolve(&text, address));
    windows::focus(node, Some(view)).map_err(refused)?;
    let mut landed = result_for(node, Some(buffer), Some(window));
    if !address.is_empty() && !node.leads(Shard::Buffer(buffer)) {
        let words = String::from("the file is still being read, so nothing is selected");
        landed.refusal = Some(Refusal::Retry(words));
    } else if let Some(span) = span {
        buffers::select(node, view, span).map_err(refused)?;
    } else if !address.is_empty() {
        landed.refusal = Some(Refusal::OutOfRange(alloc::format!("address {address}")));
    }
    Ok(landed)
}

fn annotate(
    node: &mut Node,
    author: AttachmentId,
    id: BufferId,
    (base, layer): (Version, &str),
    spans: &[Annotation],
) -> Result<Landed, Refusal> {
    let changes = node.changes_since(id, base).ok_or_else(|| node.stale(id))?;
    let mut rebased = spans.to_vec();
    if !changes.is_empty() {
        // No text since the base was longer than this.
        let removed = changes.iter().flat_map(|splices| splices.iter());
        let removed: u64 = removed.map(|splice| splice.at.len()).sum();
        let len = removed
            + node
                .state()
                .buffer(id)
                .map_or(0, |buffer| buffer.text().len());
        if let Some(wrong) = spans.iter().find(|annotation| !annotation.at.fits(len)) {
            let Span { q0, q1 } = wrong.at;
            return Err(Refusal::OutOfRange(alloc::format!("#{q0},#{q1}")));
        }
        let mut layer = Layer::new(spans);
        changes.iter().for_each(|splices| layer.apply(splices));
        for (annotation, (at, _)) in rebased.iter_mut().zip(layer.iter()) {
            annotation.at = at;
        }
    }
    let op = BufferOp::Annotate {
        owner: author,
        layer: layer.into(),
        spans: rebased,
    };
    node.append_buffer(id, op).map_err(refused)?;
    Ok(result_for(node, Some(id), None))
}

fn board(node: &mut Node, name: &str, text: &str, placement: Placement) -> Result<Landed, Refusal> {
    let (id, window) = windows::scratch_window(node, name, placement).map_err(refused)?;
    let old = node
        .state()
        .buffer(id)
        .map(|buffer| buffer.text().clone())
        .unwrap_or_default();
    if let Some(splice) = edit::difference(&old, &text.into()) {
        node.append_edit(id, splice, None).map_err(refused)?;
    }
    Ok(result_for(node, Some(id), Some(window)))
}

/// Checks that a window can be closed without discarding changes.
fn check_close(node: &Node, change: &Change) -> Result<(), Refusal> {
    let Some(window) = &change.closed_window() else {
        return Ok(());
    };
    windows::check_closing(node, *window).map_err(refused)?;
    let body = node.state().buffer_of(ViewId::Body(*window));
    if body.is_some_and(|id| node.state().console(id).is_some()) {
        // Somebody may be typing in it.
        return Err(Refusal::Refused("only `Del` deletes a console".into()));
    }
    let is_terminal = body.is_some_and(|id| node.state().term(id.term()).is_some());
    if is_terminal && windows::focus_view(node).and_then(ViewId::window) == Some(*window) {
        // The next keys would land in a file.
        return Err(Refusal::Refused(
            "the terminal has the keyboard, so it stays open".into(),
        ));
    }
    let is_shared = body.is_some_and(|body| node.state().own_windows_of(body).nth(1).is_some());
    let body = body.and_then(|body| node.state().buffer(body));
    let is_copied = matches!(change, Change::Surrender(_, version)
        if body.is_some_and(|body| body.version() == *version));
    let is_kept = is_shared || is_copied;
    if body.is_some_and(Buffer::is_unsaved) && !is_kept && !node.state().is_side(*window) {
        let words = "the window's buffer is modified";
        return Err(Refusal::Refused(String::from(words)));
    }
    Ok(())
}

fn close(node: &mut Node, window: WindowId) -> Result<Landed, Refusal> {
    let body = node.state().buffer_of(ViewId::Body(window));
    // An earlier change may have closed it together with another window.
    if body.is_some() {
        sides::close_with_dependents(node, window).map_err(refused)?;
    }
    Ok(result_for(node, body, None))
}

/// Deletes a buffer that was loaded without a window, unless it is in use.
fn unload(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    // Only the layout's leader knows about every window, but a fixed text gets no new one.
    let is_known = node.leads(Shard::Layout) || node.state().is_fixed(id);
    let is_hidden = is_known && windows::window_of_buffer(node, id).is_none();
    if is_hidden && node.state().buffer(id).is_some_and(|it| !it.is_unsaved()) {
        node.delete_shard(Shard::Buffer(id))?;
    }
    Ok(())
}

fn is_closing(change: &Change) -> bool {
    change.closed_window().is_some()
}
