//! Converts log entries to the events that tools receive.

use std::sync::Arc;

use apex_config::{servers, settings};
use apex_replica::bytes::Bytes;
use apex_replica::ids::{AttachmentId, BufferId, GroupId, Seq, Shard, TermId, ViewId, WindowId};
use apex_replica::log::{Record, SharedRecord};
use apex_replica::model::buffer::{Buffer, Effect};
use apex_replica::model::card::Profile;
use apex_replica::model::entry::{
    AttachmentKind, BufferKind, BufferOp, Exec, LayoutOp, MetaOp, Op, SaveCause, TermLine, TermOp,
};
use apex_replica::model::packaged::Packaged;
use apex_replica::model::preset;
use apex_replica::model::records::{
    self, ANSWERS_OFFERS, Codec as _, PROJECT_MARKERS, PROJECT_SETTING, TOOL_LANGUAGES,
    TOOL_PROFILE,
};
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::conventions::{ConventionKey, Topic};
use apex_replica::settings::language::{self, Property};
use apex_replica::settings::{claims, roles};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::bindings::wit::session::EditCause;
use super::bindings::{Entry, Event, wit::types as wit};
use super::edit_causes::cause_of;
use super::side_event::{BatchItem, SideEvent};
use crate::packages::start::FileEvent;

/// The buffer settings, by prefix, whose changes are reported.
const REPORTED_SETTINGS: [&str; 4] = ["language", "tab", "indent", "tool."];

/// One log entry, prepared for all tools of a session.
///
/// Each tool converts an edit on its own thread, because allocating on one CPU and freeing on
/// another costs more than repeating the work. Other entries are rare, and are converted once.
#[derive(Clone, Debug)]
pub struct ToolEvent {
    shard: Shard,
    seq: Seq,
    author: AttachmentId,
    bytes_len: usize,
    /// The name of the secret buffer that the entry is about. It may be closed by now.
    secret_name: Option<Box<str>>,
    body: Body,
}

#[derive(Clone, Debug)]
enum Body {
    /// One short splice. It is stored inline, so that a tool's thread follows no pointers.
    Keystroke(Edit, Span, Bytes),
    /// Any other edit. The record has its splices.
    Edit(Edit, SharedRecord),
    Converted(Box<Converted>),
}

#[derive(Clone, Debug)]
struct Converted {
    record: SharedRecord,
    /// An Undo has one for each step.
    items: Vec<BatchItem>,
    name: Option<String>,
    /// Whether the entry has changed the roles in a tool's card.
    moves_roles: bool,
    /// The tool that a UI's command was for when the entry was made.
    recipient: Option<Box<str>>,
}

/// Returns the tool that runs an entry, if that is a UI's command.
fn recipient<'a>(op: &Op, state: &'a State) -> Option<&'a str> {
    let Op::Meta(MetaOp::Exec(exec)) = op else {
        return None;
    };
    // A script may wait for a tool that has just lost the command, and which has to say so.
    let caller = state.meta().attachments.get(&exec.asked_by)?;
    if exec.is_look || caller.kind != AttachmentKind::Ui {
        return None;
    }

    claims::command_tool(state, exec.text.split_whitespace().next()?, exec.view)
}

/// Returns whether an entry changes a tool's roles, given the state before it. Most changes of a
/// card do not, such as each start of its tool.
pub(super) fn moves_roles(op: &Op, before: &State) -> bool {
    let Op::Meta(MetaOp::Setting { key, value }) = op else {
        return false;
    };
    let Some(tool) = TOOL_PROFILE.parameter(key) else {
        return false;
    };

    let new = value
        .as_deref()
        .and_then(Profile::decode)
        .unwrap_or_default();
    new.roles != roles::profile(before.meta(), tool).roles
}

/// Returns the name of a shard that is a secret buffer.
pub(super) fn secret_name(state: &State, shard: Shard) -> Option<&str> {
    match shard {
        Shard::Buffer(id) if state.is_secret(id) => Some(state.buffer(id)?.name()),
        _ => None,
    }
}

impl ToolEvent {
    /// Prepares a record, given its effect on a buffer and the state right after it.
    #[must_use]
    pub fn new(
        record: &SharedRecord,
        (effect, state): (&Effect, &State),
        moves_roles: bool,
    ) -> Self {
        let (shard, entry) = (record.shard, &record.entry);
        let author = entry.origin.map_or(entry.attachment, |it| it.author);
        let body = match (&entry.op, shard) {
            (Op::Buffer(BufferOp::Edit { splices, group, .. }), Shard::Buffer(id)) => {
                let edit = Edit::new(id, *group, record, state);
                match splices.as_slice() {
                    [splice] if splice.text.len() <= Bytes::INLINE_LEN_MAX => {
                        Body::Keystroke(edit, splice.at, splice.text.as_bytes().into())
                    }
                    _ => Body::Edit(edit, record.clone()),
                }
            }
            _ => {
                let shard: Arc<str> = shard.to_string().into();
                let wrap = |event| {
                    let item = Entry::new(Arc::clone(&shard), entry.seq, author, event);
                    match (&item.event, record.shard) {
                        (Event::Edited(_), Shard::Buffer(id)) => {
                            BatchItem::Edit(item, cause_of(entry, id, state))
                        }
                        _ => BatchItem::Entry(item),
                    }
                };
                let items = match side_event(record) {
                    Some(event) => vec![event.into()],
                    None => convert(record, effect, state)
                        .into_iter()
                        .map(wrap)
                        .collect(),
                };
                Body::Converted(Box::new(Converted {
                    record: record.clone(),
                    items,
                    name: new_name(record, state),
                    moves_roles,
                    recipient: recipient(&entry.op, state).map(Box::from),
                }))
            }
        };
        // A command's arguments can quote the text of its window.
        let subject = match &entry.op {
            Op::Meta(MetaOp::Exec(exec)) => Shard::Buffer(exec.buffer),
            _ => shard,
        };
        Self {
            shard,
            seq: entry.seq,
            author,
            bytes_len: record.bytes.len(),
            secret_name: secret_name(state, subject).map(Box::from),
            body,
        }
    }

    /// Returns the shard whose log has the entry.
    #[must_use]
    pub const fn shard(&self) -> Shard {
        self.shard
    }

    pub(super) fn secret_name(&self) -> Option<&str> {
        self.secret_name.as_deref()
    }

    /// Returns the length of the encoded entry.
    #[must_use]
    pub const fn bytes_len(&self) -> usize {
        self.bytes_len
    }

    /// Returns the buffer's name if the entry may have changed it, except for a tag.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        self.converted()?.name.as_deref()
    }

    /// Returns whether the entry may have changed the language of any buffer, its properties, its
    /// tool, or a setting that tools read with them.
    pub(super) fn changes_languages(&self) -> bool {
        let Some(MetaOp::Setting { key, .. }) = self.meta_op() else {
            return false;
        };
        let moves_roles = self.converted().is_some_and(|entry| entry.moves_roles)
            || PROJECT_MARKERS.parameter(key).is_some();
        let is_packaged = matches!(
            records::PACKAGED.parameter(key),
            Some(Packaged::Property { .. } | Packaged::Convention(_) | Packaged::Programs)
        );
        let is_sign =
            ConventionKey::parse(key).is_some_and(|key| key.topic == Topic::FormatterSign);
        if moves_roles || is_packaged || is_sign || TOOL_LANGUAGES.parameter(key).is_some() {
            return true;
        }
        let key = PROJECT_SETTING
            .parameter(key)
            .map_or(&**key, |(_, key)| key);
        let is_read = |key| {
            settings::for_tools().any(|setting| setting.key == key)
                || ToolRole::ALL.iter().any(|role| role.setting() == key)
        };
        match language::split_key(key) {
            Some((_, key)) => Property::parse(key).is_some() || is_read(key),
            None => key == preset::SETTING || is_read(key) || servers::is_key(key),
        }
    }

    /// Returns the item that tells a buffer's follower about [`Self::changes_languages`].
    pub(super) fn language_changed(buffer: BufferId) -> BatchItem {
        let key = language::SETTING.into();
        SideEvent::SettingChanged { buffer, key }.into()
    }

    /// Returns the shard that the entry deleted.
    #[must_use]
    pub fn gone(&self) -> Option<Shard> {
        match self.meta_op()? {
            MetaOp::ShardDel(shard) => Some(*shard),
            _ => None,
        }
    }

    /// Returns the command or lookup that the entry records, and whether tools must claim it.
    #[must_use]
    pub fn exec(&self) -> Option<(&Exec, bool)> {
        match self.meta_op()? {
            MetaOp::Exec(exec) => Some((exec, exec.is_look)),
            MetaOp::Offer(exec) => Some((exec, true)),
            _ => None,
        }
    }

    /// Returns whether the entry is a command that was never this tool's, even if the tool has
    /// taken over its name since.
    pub(super) fn is_command_of_another(&self, tool: &str) -> bool {
        let recipient = self
            .converted()
            .and_then(|entry| entry.recipient.as_deref());
        recipient.is_some_and(|recipient| recipient != tool)
    }

    /// Returns whether the entry only changes a buffer's text, selections or scroll position.
    pub(super) fn is_typing(&self) -> bool {
        let op = self.converted().map(|entry| &entry.record.entry.op);
        matches!(
            op,
            None | Some(Op::Buffer(BufferOp::Select(_) | BufferOp::Origin { .. }))
        )
    }

    pub(crate) fn meta_op(&self) -> Option<&MetaOp> {
        match &self.converted()?.record.entry.op {
            Op::Meta(op) => Some(op),
            _ => None,
        }
    }

    /// Returns whether a file may have been opened, closed, renamed, read or written.
    pub(super) fn affects_files(&self) -> bool {
        let op = self.converted().map(|it| &it.record.entry.op);
        matches!(op, Some(Op::Buffer(BufferOp::Saved(_))))
            || self.name().is_some()
            || self.gone().is_some()
    }

    /// Returns whether the entry edits or saves its buffer.
    pub(super) fn file_event(&self) -> Option<FileEvent> {
        match self.converted().map(|it| &it.record.entry.op) {
            None | Some(Op::Buffer(BufferOp::Undo { .. } | BufferOp::Redo { .. })) => {
                Some(FileEvent::Edit)
            }
            Some(Op::Buffer(BufferOp::Saved(saved))) if saved.cause != SaveCause::Load => {
                Some(FileEvent::Save)
            }
            Some(_) => None,
        }
    }

    /// Returns the buffer whose name, file or settings, and so whose language, may have changed.
    pub(super) fn redetected(&self) -> Option<BufferId> {
        let op = &self.converted()?.record.entry.op;
        let is_setting = matches!(op, Op::Buffer(BufferOp::Setting { .. }));
        match self.shard {
            Shard::Buffer(id) if is_setting || self.affects_files() => Some(id),
            _ => None,
        }
    }

    /// Returns the items for a tool. `shard` is the tool's copy of the shard's name.
    pub(super) fn items(&self, shard: &Arc<str>) -> impl Iterator<Item = BatchItem> {
        let edit = match &self.body {
            Body::Keystroke(edit, at, text) => {
                let (at, text) = ((*at).into(), String::from_utf8_lossy(text).into_owned());
                Some((edit.event_of(vec![wit::Splice { at, text }]), edit.cause))
            }
            Body::Edit(edit, record) => match &record.entry.op {
                Op::Buffer(BufferOp::Edit { splices, .. }) => {
                    Some((edit.event(splices), edit.cause))
                }
                _ => None,
            },
            Body::Converted(_) => None,
        };
        let edit = edit.map(|(event, cause)| {
            let entry = Entry::new(Arc::clone(shard), self.seq, self.author, event);
            BatchItem::Edit(entry, cause)
        });
        let converted = self.converted().into_iter().flat_map(|it| &it.items);
        edit.into_iter().chain(converted.cloned())
    }

    /// Returns the last entry for a buffer that this entry deleted.
    pub(super) fn closed(&self, buffer: BufferId, shard: Arc<str>) -> Arc<Entry> {
        let event = opened(buffer, WindowId::new(0), false);
        Entry::new(shard, Seq::default(), self.author, event)
    }

    /// Returns a `reset` of the shard, to send in place of this entry.
    pub(super) fn reset(&self) -> Arc<Entry> {
        let shard = self.shard.to_string();
        let event = Event::Reset(vec![shard.clone()]);
        Entry::new(shard.into(), self.seq, self.author, event)
    }

    fn converted(&self) -> Option<&Converted> {
        match &self.body {
            Body::Converted(converted) => Some(converted),
            Body::Keystroke(..) | Body::Edit(..) => None,
        }
    }
}

/// An `edited` event without its splices.
#[derive(Clone, Copy, Debug)]
struct Edit {
    buffer: BufferId,
    /// The version after the edit.
    version: u64,
    group: u64,
    cause: EditCause,
    is_by_proposal: bool,
}

impl Edit {
    fn new(buffer: BufferId, group: Option<GroupId>, record: &Record, state: &State) -> Self {
        Self {
            buffer,
            version: state.buffer(buffer).map_or(0, |it| it.version().raw()),
            group: group.map_or(0, GroupId::raw),
            cause: cause_of(&record.entry, buffer, state),
            is_by_proposal: record.entry.origin.is_some(),
        }
    }

    fn event(self, splices: &[Splice]) -> Event {
        let convert = |splice: &Splice| wit::Splice {
            at: splice.at.into(),
            text: splice.text.to_string(),
        };
        self.event_of(splices.iter().map(convert).collect())
    }

    fn event_of(self, splices: Vec<wit::Splice>) -> Event {
        Event::Edited(wit::Edited {
            buffer: self.buffer.raw(),
            before: self.version.saturating_sub(1),
            after: self.version,
            splices,
            group: self.group,
            undo: matches!(self.cause, EditCause::Undo | EditCause::Redo),
            by_proposal: self.is_by_proposal,
        })
    }
}

fn new_name(record: &Record, state: &State) -> Option<String> {
    use BufferOp::{Create, Name, Redo, Undo};
    let (Op::Buffer(op), Shard::Buffer(id)) = (&record.entry.op, record.shard) else {
        return None;
    };
    let may_rename = matches!(op, Create { .. } | Name { .. } | Undo { .. } | Redo { .. });
    let buffer = state.buffer(id)?;
    (may_rename && buffer.kind() != BufferKind::Tag).then(|| buffer.name().to_owned())
}

fn convert(record: &Record, effect: &Effect, state: &State) -> Vec<Event> {
    let (op, id) = match (&record.entry.op, record.shard) {
        (Op::Buffer(op), Shard::Buffer(id)) => (op, id),
        (Op::Layout(LayoutOp::Focus(view)), _) => {
            let window = view.and_then(ViewId::window);
            return vec![Event::Focused(window.map_or(0, WindowId::raw))];
        }
        (Op::Meta(op), _) => return Vec::from_iter(meta_event(op, state)),
        (Op::Term(op), Shard::Term(id)) => return Vec::from_iter(term_event(op, id, state)),
        _ => return Vec::new(),
    };
    let buffer = state.buffer(id);
    let edit = |group| Edit::new(id, group, record, state);
    let named = || {
        let (buffer, name) = (id.raw(), buffer.map_or("", Buffer::name).to_owned());
        Event::Named(wit::Named { buffer, name })
    };
    match (op, effect) {
        (BufferOp::Load { text }, _) => {
            let end = buffer.map_or(0, |buffer| buffer.text().len());
            let at = Span::at(end.saturating_sub(text.chars().count() as u64));
            vec![edit(None).event(&[Splice::new(at, text.clone())])]
        }
        // A rename makes a version and is undone like an edit, but has no splices.
        (BufferOp::Name { group, .. }, _) => vec![edit(*group).event(&[]), named()],
        (BufferOp::Undo { group, .. } | BufferOp::Redo { group, .. }, Effect::Steps(steps)) => {
            let mut step = edit(Some(*group));
            step.version = step.version.saturating_sub(steps.len() as u64);
            let edits = steps.iter().map(|splices| {
                step.version += 1;
                step.event(splices)
            });
            let rename = steps.iter().any(Vec::is_empty).then(named);
            edits.chain(rename).collect()
        }
        _ => Vec::from_iter(buffer_event(op, id)),
    }
}

/// Converts an operation that does not make a new version.
fn buffer_event(op: &BufferOp, id: BufferId) -> Option<Event> {
    Some(match op {
        BufferOp::Saved(saved) => Event::Saved(wit::Saved {
            buffer: id.raw(),
            version: saved.version.raw(),
            path: saved.path.clone(),
            cause: match saved.cause {
                SaveCause::Put => 0,
                SaveCause::Tool => 1,
                SaveCause::PutAll => 2,
                SaveCause::Load => 3,
            },
        }),
        // The tags of columns and the top row have no window, so tools do not see them.
        BufferOp::Select(dot) => Event::Selected(wit::Selection {
            window: dot.view.window()?.raw(),
            part: matches!(dot.view, ViewId::Tag(_)).into(),
            at: dot.at.into(),
        }),
        BufferOp::ViewAdd(ViewId::Body(window)) => opened(id, *window, true),
        BufferOp::ViewDel(ViewId::Body(window)) => opened(id, *window, false),
        _ => return None,
    })
}

fn side_event(record: &Record) -> Option<SideEvent> {
    let is_reported = |key: &str| {
        REPORTED_SETTINGS
            .iter()
            .any(|prefix| key.starts_with(prefix))
    };
    Some(match (&record.entry.op, record.shard) {
        (Op::Meta(MetaOp::Attach { id, name, .. }), _) => SideEvent::Attached {
            client: *id,
            name: name.clone(),
        },
        (Op::Meta(MetaOp::Detach(id)), _) => SideEvent::Detached(*id),
        (Op::Meta(MetaOp::Label(label)), _) => SideEvent::SessionRenamed(label.clone()),
        (Op::Buffer(BufferOp::Setting { key, .. }), Shard::Buffer(buffer)) if is_reported(key) => {
            SideEvent::SettingChanged {
                buffer,
                key: key.clone(),
            }
        }
        _ => return None,
    })
}

fn opened(buffer: BufferId, window: WindowId, is_open: bool) -> Event {
    Event::Opened(wit::Opened {
        buffer: buffer.raw(),
        window: window.raw(),
        is_open,
    })
}

/// Returns whether a record is only for UIs. Tools get no events for it.
fn is_for_uis(key: &str) -> bool {
    ANSWERS_OFFERS.parameter(key).is_some()
        || records::TOOL_STARTED.parameter(key).is_some()
        || records::TOOL_CARD.parameter(key).is_some()
        || records::PACKAGED.parameter(key).is_some()
        || records::UNRECORDED.parameter(key).is_some()
        || key == records::TOOLS_UNLISTED.key()
        || key == records::FILE_PROGRESS.key()
        || key == records::HISTORY_REVISION.key()
}

fn meta_event(op: &MetaOp, state: &State) -> Option<Event> {
    Some(match op {
        MetaOp::Setting { key, .. } if is_for_uis(key) => return None,
        MetaOp::Setting { key, value } => {
            Event::Setting((key.clone(), value.clone().unwrap_or_default()))
        }
        MetaOp::Exec(exec) => Event::Executed(executed(exec, state)),
        _ => return None,
    })
}

/// Converts a command or lookup, for `commands.run` and as an event.
pub(super) fn executed(exec: &Exec, state: &State) -> wit::Executed {
    let window = exec.view.window();
    let body = window.map(ViewId::Body);
    let dot = body.and_then(|view| Some(state.buffer(state.buffer_of(view)?)?.view(view)?.dot));
    wit::Executed {
        call: exec.id.raw(),
        asked_by: exec.asked_by.raw(),
        window: window.map_or(0, WindowId::raw),
        buffer: exec.buffer.raw(),
        version: exec.version.raw(),
        at: exec.at.into(),
        text: exec.text.clone(),
        body_selection: dot.unwrap_or_default().into(),
        argument: exec.argument.clone(),
        argument_address: String::new(),
        look: exec.is_look,
    }
}

/// Returns the text that scrolled off a terminal's screen, if any.
fn term_event(op: &TermOp, id: TermId, state: &State) -> Option<Event> {
    let text = match op {
        TermOp::Scrolled(lines) => lines.iter().map(line_text).collect(),
        TermOp::Rolled(count) => {
            let lines = &state.term(id)?.scrollback;
            let first = lines.len().saturating_sub((*count).into());
            lines.range(first..).map(|line| line_text(line)).collect()
        }
        _ => return None,
    };
    let term = id.raw();
    Some(Event::Term(wit::TermOutput { term, text }))
}

/// Returns a terminal's line, with a line feed unless it wraps.
fn line_text(line: &TermLine) -> String {
    let mut text: String = line.shown().map(|run| run.text.as_str()).collect();
    if !line.is_wrapped {
        text.truncate(text.trim_end_matches(' ').len());
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::testing::Script;

    /// Returns the events for the records since the last call.
    fn events(script: &mut Script) -> Vec<Event> {
        let (events, shard) = (script.take_events(), "buffer/7".into());
        let entries = events.iter().flat_map(|event| event.items(&shard));
        entries
            .map(|item| item.as_entry().unwrap().event.clone())
            .collect()
    }

    fn only_edit(script: &mut Script) -> wit::Edited {
        match events(script).as_slice() {
            [Event::Edited(edited)] => edited.clone(),
            events => panic!("{events:?}"),
        }
    }

    fn session() -> Script {
        let mut script = Script::new();
        script.buffer(7, "/a", "one\n");
        script.take_events();
        script
    }

    #[test]
    fn an_edit_names_its_versions_and_an_undo_each_step() {
        let mut script = session();
        script.edit(7, Span::new(0, 1), "T");
        let edited = only_edit(&mut script);
        assert_eq!((edited.before, edited.after), (1, 2));
        let splice = &edited.splices[0];
        assert_eq!((splice.at.q1, splice.text.as_str()), (1, "T"));
        assert!(!edited.undo && !edited.by_proposal);
        let (group, view) = (GroupId::new(2), None);
        script.buffer_op(7, BufferOp::Undo { group, view });
        let undone = only_edit(&mut script);
        assert_eq!((undone.before, undone.after, undone.undo), (2, 3, true));
        assert_eq!(undone.splices[0].text, "o");
    }

    #[test]
    fn a_loaded_piece_is_an_insertion_at_the_end() {
        let (mut script, text) = (session(), "two\n".into());
        script.buffer_op(7, BufferOp::Load { text });
        let at = only_edit(&mut script).splices[0].at;
        assert_eq!(Span::from(at), Span::at(4));
    }

    #[test]
    fn a_save_is_reported_with_its_cause() {
        use SaveCause::{Load, Put, PutAll, Tool};
        let mut script = session();
        for (cause, expected) in [(Put, 0), (Tool, 1), (PutAll, 2), (Load, 3)] {
            script.save(7, cause, [0; 32]);
            let events = events(&mut script);
            let [Event::Saved(saved)] = events.as_slice() else {
                panic!("{events:?}")
            };
            assert_eq!((saved.cause, saved.version), (expected, 1));
        }
    }

    #[test]
    fn windows_open_and_close_and_the_focus_moves() {
        let mut script = session();
        script.window(9, 7);
        script.focus(9);
        script.buffer_op(7, BufferOp::ViewDel(ViewId::Body(WindowId::new(9))));
        let events = events(&mut script);
        let [Event::Opened(new), Event::Focused(9), Event::Opened(gone)] = events.as_slice() else {
            panic!("{events:?}")
        };
        assert!(new.is_open && !gone.is_open && new.buffer == 7 && new.window == 9);
    }
}
