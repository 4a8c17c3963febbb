//! One text with its name, views, undo history and annotations.
//!
//! Views live here, not with their windows, because an edit moves them: selection and edit need
//! one order. Undo lives here so that it survives the UI that made it.

pub(crate) mod excerpt;
pub mod hash;
pub mod history;
pub mod layer;
pub(crate) mod parts;
pub(crate) mod private;
pub(crate) mod timeline;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use self::history::{Group, History, Standing, Step};
use self::layer::Layer;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, GroupId, ProposalId, Version, ViewId};
use crate::model::entry::{Annotation, ApplyLimits, BufferKind, BufferOp, Dot, Origin, Saved};
use crate::model::records::{BLANK_CONTENT, Store};
use crate::text::edit::{self, Splice};
use crate::text::{Span, Text};

/// Why an operation does not apply to the state it meets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpError {
    /// The shard already has its first entry, or does not have it yet.
    #[error("Create must be a shard's first entry and cannot be repeated")]
    Create,
    /// An edit does not fit the text.
    #[error(transparent)]
    Edit(edit::EditError),
    /// A span or position is outside the text.
    #[error("a position is outside the text")]
    OutOfRange,
    /// It names something that does not exist; says what.
    #[error("{0} does not exist")]
    Missing(&'static str),
    /// It names something that exists already; says what.
    #[error("{0} already exists")]
    Exists(&'static str),
    /// A limit was reached; says which.
    #[error("{0}: limit reached")]
    Limit(&'static str),
}

const NO_VIEW: OpError = OpError::Missing("the view");

const ERRORS: &str = "+Errors";

/// Returns the name of the window that complaints and output about a directory go to, as in acme;
/// the directory may end in a slash or not.
#[must_use]
pub fn errors_name(directory: &str) -> String {
    alloc::format!("{}/{ERRORS}", directory.trim_end_matches('/'))
}

/// Returns whether a name is that of a directory's error window, or of its private counterpart.
#[must_use]
pub fn is_errors_name(name: &str) -> bool {
    name.ends_with(ERRORS)
}

/// Returns whether a name is that of a window with recovered text.
#[must_use]
pub fn is_recovered_name(name: &str) -> bool {
    name.ends_with("+Recovered")
}

/// One text's selection and the position at which its first visible line begins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// What is selected.
    pub dot: Span,
    /// Where the first visible line begins.
    pub origin: u64,
}

/// What an operation did to the text, one list of splices for each version it made.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Effect {
    /// Nothing to the text.
    #[default]
    None,
    /// The splices of the entry itself.
    Edited,
    /// A text of this many code points was appended.
    Loaded(u64),
    /// These splices, one version each.
    Steps(Vec<Vec<Splice>>),
}

/// A buffer. Cloning is cheap: text and history share structure.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Buffer {
    kind: BufferKind,
    name: String,
    text: Text,
    version: Version,
    /// The version at which the present content first arose; undo goes back to older ones.
    content: Version,
    /// The content that the file has.
    clean: Version,
    saved: Option<Saved>,
    views: BTreeMap<ViewId, View>,
    history: History,
    settings: BTreeMap<String, String>,
    layers: BTreeMap<(AttachmentId, String), Layer>,
    /// Highest accepted proposal of each live author.
    authors: BTreeMap<AttachmentId, ProposalId>,
}

impl Store for Buffer {
    fn stored(&self) -> &BTreeMap<String, String> {
        &self.settings
    }
}

impl Buffer {
    /// Returns an empty buffer, as its Create entry makes it.
    #[must_use]
    pub fn new(kind: BufferKind, name: String) -> Self {
        Self {
            kind,
            name,
            text: Text::new(),
            version: Version::default(),
            content: Version::default(),
            clean: Version::default(),
            saved: None,
            views: BTreeMap::new(),
            history: History::default(),
            settings: BTreeMap::new(),
            layers: BTreeMap::new(),
            authors: BTreeMap::new(),
        }
    }

    /// Returns what it is for.
    #[must_use]
    pub const fn kind(&self) -> BufferKind {
        self.kind
    }

    /// Returns its name: an absolute path, a scratch name, or nothing.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns its text.
    #[must_use]
    pub const fn text(&self) -> &Text {
        &self.text
    }

    /// Returns how many changes it has had.
    #[must_use]
    pub const fn version(&self) -> Version {
        self.version
    }

    /// Returns the version at which the present content first arose.
    #[must_use]
    pub const fn content(&self) -> Version {
        self.content
    }

    /// Returns whether a file's text differs from what is on disk; never for other kinds.
    #[must_use]
    pub fn is_modified(&self) -> bool {
        let is_blank = || self.saved.is_none() && BLANK_CONTENT.get(self) == Some(self.content);
        self.kind == BufferKind::File && self.content != self.clean && !is_blank()
    }

    /// Returns whether closing it would lose the user's work: it is a modified file, or a
    /// `+Recovered` that is not empty.
    #[must_use]
    pub fn is_unsaved(&self) -> bool {
        let is_recovered = self.kind == BufferKind::Scratch && is_recovered_name(&self.name);
        self.is_modified() || (is_recovered && !self.text.is_empty())
    }

    /// Returns the file that should hold a copy of its text, if that is neither unsaved nor empty.
    #[must_use]
    pub fn stored_copy(&self) -> Option<&str> {
        if self.is_unsaved() || self.text.is_empty() {
            return None;
        }
        Some(&self.saved.as_ref()?.path)
    }

    /// Returns what was last written to or read from its file.
    #[must_use]
    pub const fn saved(&self) -> Option<&Saved> {
        self.saved.as_ref()
    }

    /// Returns a view.
    #[must_use]
    pub fn view(&self, view: ViewId) -> Option<View> {
        self.views.get(&view).copied()
    }

    /// Returns all views, in order.
    pub fn views(&self) -> impl Iterator<Item = (ViewId, View)> + '_ {
        self.views.iter().map(|(id, view)| (*id, *view))
    }

    /// Returns about how many bytes the undo history holds.
    #[must_use]
    pub const fn undo_len(&self) -> u64 {
        self.history.len_bytes()
    }

    /// Returns the group that Undo would undo.
    #[must_use]
    pub fn undo_group(&self) -> Option<GroupId> {
        self.history.last().map(Group::id)
    }

    /// Returns the groups that can be undone, newest first.
    pub fn undo_groups(&self) -> impl Iterator<Item = &Group> {
        let (top, below, _) = self.history.parts();
        top.into_iter()
            .chain(below.iter().rev().map(|group| &**group))
    }

    /// Returns the group that Redo would redo.
    #[must_use]
    pub fn redo_group(&self) -> Option<GroupId> {
        self.history.last_undone().map(Group::id)
    }

    /// Returns how it stands to undoing a group that was made in several buffers.
    #[must_use]
    pub fn undo_standing(&self, group: GroupId) -> Standing {
        self.history.undo_standing(group)
    }

    /// Returns how it stands to redoing a group that was undone in several buffers.
    #[must_use]
    pub(crate) fn redo_standing(&self, group: GroupId) -> Standing {
        self.history.redo_standing(group)
    }

    /// Returns all settings of the buffer, sorted by key.
    pub fn settings(&self) -> impl Iterator<Item = (&str, &str)> {
        self.settings
            .iter()
            .map(|(key, value)| (key.as_str(), value.as_str()))
    }

    /// Returns a setting of the buffer.
    #[must_use]
    pub fn setting(&self, key: &str) -> Option<&str> {
        self.settings.get(key).map(String::as_str)
    }

    /// Returns the annotation layers: owner, name and annotations.
    pub fn layers(&self) -> impl Iterator<Item = (AttachmentId, &str, &Layer)> {
        self.layers
            .iter()
            .map(|((owner, name), layer)| (*owner, name.as_str(), layer))
    }

    /// Returns the highest proposal of an author that was accepted here.
    #[must_use]
    pub fn accepted(&self, author: AttachmentId) -> Option<ProposalId> {
        self.authors.get(&author).copied()
    }

    /// Applies an operation other than Create.
    ///
    /// # Errors
    /// The operation does not fit; nothing was changed.
    pub fn apply(
        &mut self,
        op: &BufferOp,
        origin: Option<Origin>,
        limits: &ApplyLimits,
    ) -> Result<Effect, OpError> {
        if let BufferOp::Edit {
            splices,
            group,
            dot,
        } = op
        {
            self.edit(splices, *group, *dot, limits)?;
            self.note_origin(origin);
            // Said here: an effect that comes through memory keeps typing waiting.
            return Ok(Effect::Edited);
        }
        let effect = self.apply_other(op, limits)?;
        self.note_origin(origin);
        Ok(effect)
    }

    /// Gives a copy that belongs to no log a version of its own.
    pub(crate) const fn renumber(&mut self, version: Version) {
        self.version = version;
    }

    /// Notes the highest proposal of an author that was accepted here.
    fn note_origin(&mut self, origin: Option<Origin>) {
        if let Some(origin) = origin {
            let highest = self.authors.entry(origin.author).or_default();
            *highest = (*highest).max(origin.id);
        }
    }

    /// Applies an operation that is no edit: out of the way of typing.
    #[inline(never)]
    fn apply_other(&mut self, op: &BufferOp, limits: &ApplyLimits) -> Result<Effect, OpError> {
        match op {
            BufferOp::Create { .. } | BufferOp::Edit { .. } => return Err(OpError::Create),
            BufferOp::Load { text } => return Ok(self.load(text)),
            BufferOp::Undo { group, view } => return self.undo(*group, *view),
            BufferOp::Redo { group, view } => return self.redo(*group, *view),
            BufferOp::Name { name, group } => return Ok(self.rename(name, *group, limits)),
            BufferOp::Select(dot) => {
                self.check_dot(*dot, self.text.len())?;
                self.view_mut(dot.view)?.dot = dot.at;
            }
            BufferOp::Origin { at, .. } if *at > self.text.len() => {
                return Err(OpError::OutOfRange);
            }
            BufferOp::Origin { view, at } => self.view_mut(*view)?.origin = *at,
            BufferOp::ViewAdd(view) if self.views.contains_key(view) => {
                return Err(OpError::Exists("the view"));
            }
            BufferOp::ViewAdd(view) => _ = self.views.insert(*view, View::default()),
            BufferOp::ViewDel(view) => _ = self.views.remove(view).ok_or(NO_VIEW)?,
            BufferOp::Saved(saved) => self.save(saved)?,
            BufferOp::Annotate {
                owner,
                layer,
                spans,
            } => self.annotate(*owner, layer, spans, limits)?,
            BufferOp::Setting { key, value } => set(&mut self.settings, key, value.as_ref()),
            BufferOp::Forget(attachment) => {
                self.layers.retain(|(owner, _), _| owner != attachment);
                self.authors.remove(attachment);
            }
        }
        Ok(Effect::None)
    }

    /// Returns whether all that it keeps of positions lies in its text, as `apply` leaves it.
    #[must_use]
    pub(crate) fn is_sound(&self) -> bool {
        let len = self.text.len();
        let fits = |view: &View| view.dot.fits(len) && view.origin <= len;
        self.views.values().all(fits) && self.layers.values().all(|layer| layer.end() <= len)
    }

    /// Returns whether it keeps anything of an attachment.
    #[must_use]
    pub(crate) fn is_owned_by(&self, attachment: AttachmentId) -> bool {
        self.authors.contains_key(&attachment)
            || self.layers.keys().any(|(owner, _)| *owner == attachment)
    }

    /// Returns the attachments of which it keeps something, some more than once.
    pub fn owners(&self) -> impl Iterator<Item = AttachmentId> + '_ {
        let layers = self.layers.keys().map(|(owner, _)| *owner);
        self.authors.keys().copied().chain(layers)
    }

    fn load(&mut self, text: &str) -> Effect {
        let is_clean = self.content == self.clean;
        let end = self.text.len();
        self.text.replace(Span::at(end), text);
        self.version = self.version.next();
        self.content = self.version;
        if is_clean {
            self.clean = self.content;
        }
        Effect::Loaded(self.text.len() - end)
    }

    fn edit(
        &mut self,
        splices: &[Splice],
        group: Option<GroupId>,
        dot: Option<Dot>,
        limits: &ApplyLimits,
    ) -> Result<(), OpError> {
        edit::check(splices, self.text.len()).map_err(OpError::Edit)?;
        if let Some(dot) = dot {
            self.check_dot(dot, edit::len_after(self.text.len(), splices))?;
        }
        let before = self.content;
        let is_behind = matches!(splices, [splice] if splice.at == Span::at(self.text.len()));
        let inverse = self.change(splices, dot);
        self.content = self.version;
        match group {
            Some(group) => {
                self.history
                    .push(group, inverse, (before, self.content), limits);
            }
            // Behind all that older steps are about: they fit still.
            None if is_behind => {}
            // What cannot be undone must not leave older steps that no longer fit.
            None => self.history.clear(limits),
        }
        Ok(())
    }

    fn check_dot(&self, dot: Dot, len: u64) -> Result<(), OpError> {
        if !self.views.contains_key(&dot.view) {
            return Err(NO_VIEW);
        }
        if dot.at.fits(len) {
            Ok(())
        } else {
            Err(OpError::OutOfRange)
        }
    }

    /// Changes the text and moves everything that edits move; the one place that does. `dot` is
    /// what the edit itself selects.
    fn change(&mut self, splices: &[Splice], dot: Option<Dot>) -> Step {
        let inverse = match splices {
            [splice] => Step::Splice(edit::apply_one(&mut self.text, splice)),
            splices => Step::Splices(edit::apply(&mut self.text, splices)),
        };
        for (id, view) in &mut self.views {
            let selected = dot.filter(|dot| dot.view == *id);
            let stays = canary::is_on(Canary::ViewsStay).then(|| view.dot.clamped(self.text.len()));
            view.dot = match (selected, stays) {
                (Some(dot), _) => dot.at,
                (None, Some(stays)) => stays,
                (None, None) => edit::map_span(splices, view.dot),
            };
            view.origin = edit::map(splices, view.origin, edit::Bias::Left);
        }
        for layer in self.layers.values_mut() {
            layer.apply(splices);
        }
        self.version = self.version.next();
        inverse
    }

    fn undo(&mut self, group: GroupId, view: Option<ViewId>) -> Result<Effect, OpError> {
        let is_next = self.undo_group() == Some(group) || canary::is_on(Canary::UndoOfOthers);
        let group = is_next.then(|| self.history.pop()).flatten();
        let group = group.ok_or(OpError::Missing("the latest undo group"))?;
        let (before, after) = group.content();
        let is_known = self.content == after;
        let (steps, effect) = self.take_back(&group, view);
        // What was changed since without a step is in the text still: that content is a new one.
        self.content = if is_known { before } else { self.version };
        self.history.push_undone(group.inverted(steps));
        Ok(effect)
    }

    fn redo(&mut self, group: GroupId, view: Option<ViewId>) -> Result<Effect, OpError> {
        let is_next = self.redo_group() == Some(group);
        let group = is_next.then(|| self.history.pop_undone()).flatten();
        let group = group.ok_or(OpError::Missing("the latest redo group"))?;
        let (before, after) = group.content();
        let is_known = self.content == before;
        let (steps, effect) = self.take_back(&group, view);
        self.content = if is_known { after } else { self.version };
        self.history.push_redone(group.inverted(steps));
        Ok(effect)
    }

    /// Applies a group's steps from the last to the first; returns the steps that go back.
    fn take_back(&mut self, group: &Group, view: Option<ViewId>) -> (Vec<Step>, Effect) {
        let mut steps = Vec::with_capacity(group.iter_steps().count());
        let mut changes = Vec::new();
        for step in group.iter_steps().rev() {
            if let Step::Name(name) = step {
                let old = core::mem::replace(&mut self.name, name.clone());
                self.version = self.version.next();
                steps.push(Step::Name(old));
            } else {
                steps.push(self.change(step.splices(), None));
            }
            changes.push(step.splices().to_vec());
        }
        let touched = changes.iter().rev().find_map(|splices| splices.first());
        if let Some(splice) = touched
            && let Some(view) = view.and_then(|view| self.views.get_mut(&view))
        {
            view.dot = Span::new(splice.at.q0, splice.at.q0 + splice.count());
        }
        (steps, Effect::Steps(changes))
    }

    fn view_mut(&mut self, view: ViewId) -> Result<&mut View, OpError> {
        self.views.get_mut(&view).ok_or(NO_VIEW)
    }

    fn rename(&mut self, name: &str, group: Option<GroupId>, limits: &ApplyLimits) -> Effect {
        let old = core::mem::replace(&mut self.name, name.into());
        let before = self.content;
        self.version = self.version.next();
        self.content = self.version;
        if let Some(group) = group {
            self.history
                .push(group, Step::Name(old), (before, self.content), limits);
        }
        Effect::Steps(alloc::vec![Vec::new()])
    }

    fn save(&mut self, saved: &Saved) -> Result<(), OpError> {
        if saved.version > self.version {
            return Err(OpError::Missing("the saved version"));
        }
        if saved.path == self.name {
            self.clean = saved.content;
            self.saved = Some(saved.clone());
        }
        Ok(())
    }

    fn annotate(
        &mut self,
        owner: AttachmentId,
        layer: &str,
        spans: &[Annotation],
        limits: &ApplyLimits,
    ) -> Result<(), OpError> {
        if spans.len() as u64 > limits.annotation_count {
            return Err(OpError::Limit("annotations in one layer"));
        }
        if !spans.iter().all(|span| span.at.fits(self.text.len())) {
            return Err(OpError::OutOfRange);
        }
        let key = (owner, String::from(layer));
        if spans.is_empty() {
            self.layers.remove(&key);
        } else {
            self.layers.insert(key, Layer::new(spans));
        }
        Ok(())
    }
}

/// Sets or removes one setting.
pub(crate) fn set(settings: &mut BTreeMap<String, String>, key: &str, value: Option<&String>) {
    match value {
        Some(value) => settings.insert(key.into(), value.clone()),
        None => settings.remove(key),
    };
}

#[cfg(test)]
mod tests;
