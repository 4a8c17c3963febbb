//! Converts a tool's proposals to the model's changes, and their outcomes back.

use apex_daemon::storage::files::path_of;
use apex_replica::ids::{BufferId, GroupId, Version, ViewId, WindowId};
use apex_replica::limits::{ANNOTATION_COUNT_MAX, CHANGE_COUNT_MAX, NAME_LEN_MAX};
use apex_replica::model::buffer::{Buffer, errors_name};
use apex_replica::model::entry::{Annotation, Body, BufferKind};
use apex_replica::model::proposal::{Change, Outcome, Refusal};
use apex_replica::model::state::State;
use apex_replica::sam::address;
use apex_replica::text::Span;
use apex_replica::text::diff;
use apex_replica::text::edit::{self, EditError, Splice};

use super::bindings::exports::outcomes::Landed;
use super::bindings::wit::proposals::JumpOptions;
use super::bindings::wit::{proposals, types};
use super::bindings::{Code, Error, Result, check_limit, missing};
use crate::limits;
use crate::permissions::capability::Cap;
use crate::permissions::live::{Permissions, check_unreserved};

/// The [`kinds`] of a reaction.
const REACTION: [&str; 2] = ["edit", "reaction"];

/// Checks the permissions, positions and sizes of a proposal against the state that the tool sees.
pub(super) fn convert(
    changes: Vec<proposals::Change>,
    state: &State,
    permissions: &Permissions,
) -> Result<Vec<Change>> {
    if changes.is_empty() || changes.len() > CHANGE_COUNT_MAX {
        let message = format!("a proposal must have 1 to {CHANGE_COUNT_MAX} changes");
        return Err(Code::Limit.error(message));
    }
    let mut builder = Builder {
        state,
        permissions,
        changes: Vec::with_capacity(changes.len()),
    };
    let mut len = 0;
    for change in changes {
        let change = builder.convert(change)?;
        len += postcard::serialized_size(&change).expect("a change always encodes");
        // A leader has a lower limit for what it appends, and layers are appended whole.
        let most = match change {
            Change::Annotate { .. } => apex_replica::limits::PROPOSAL_LEN_MAX,
            _ => limits::PROPOSAL_LEN_MAX,
        };
        if len > most {
            return Err(Code::Limit.error(format!("a proposal may have at most {most} bytes")));
        }
        builder.changes.push(change);
    }
    Ok(builder.changes)
}

/// Returns the changes of `proposals.react`.
pub(super) fn reaction(
    group: u64,
    edit: proposals::Edit,
    state: &State,
    permissions: &Permissions,
) -> Result<Vec<Change>> {
    if group == 0 {
        let message = "an edit with group 0 cannot be undone, so it has no step to join; \
            propose an ordinary edit";
        return Err(Code::OutOfRange.error(message));
    }

    let buffer = BufferId::new(edit.buffer);
    let mut changes = convert(vec![proposals::Change::Edit(edit)], state, permissions)?;
    changes.push(Change::ReactTo(buffer, GroupId::new(group)));
    Ok(changes)
}

/// Returns the change of `proposals.jump`.
pub(super) fn jump(
    place: &str,
    options: JumpOptions,
    state: &State,
    permissions: &Permissions,
) -> Result<Change> {
    check_limit(place.len(), limits::PROPOSAL_LEN_MAX, "bytes in a place")?;
    let builder = Builder {
        state,
        permissions,
        changes: Vec::new(),
    };
    builder.jump(place, options)
}

struct Builder<'a> {
    state: &'a State,
    permissions: &'a Permissions,
    /// The changes converted so far.
    changes: Vec<Change>,
}

impl Builder<'_> {
    fn convert(&self, change: proposals::Change) -> Result<Change> {
        use proposals::Change as Wit;
        Ok(match change {
            Wit::Edit(edit) => self.edit(edit)?,
            Wit::Replace(replacement) => self.replace(&replacement)?,
            Wit::Annotate(layer) => self.annotate(layer)?,
            Wit::Board(board) => self.board(board)?,
            Wit::Open(place) => {
                let (path, address) = self.place(&place)?;
                Change::Open { path, address }
            }
            Wit::Close(window) => Change::Close(self.window(window)?),
            Wit::Select((window, at)) => Change::Select {
                view: ViewId::Body(self.window(window)?),
                at: checked_span(at)?,
            },
            Wit::Show((buffer, address)) => {
                let (buffer, _) = self.buffer(Cap::Propose, buffer)?;
                Change::Show { buffer, address }
            }
            Wit::TagSegment((window, name, text)) => {
                let window = self.window(window)?;
                Change::TagSegment { window, name, text }
            }
            Wit::Errors((directory, text)) => {
                let name = errors_name(&directory);
                self.check(Cap::Propose, &format!("buffer:{name}"))?;
                Change::Append { name, text }
            }
            Wit::Put((buffer, version)) => Change::Put {
                buffer: self.buffer(Cap::Put, buffer)?.0,
                version: Version::new(version),
            },
            Wit::GetIfClean((buffer, version)) => {
                Change::GetIfClean(self.current(Cap::Get, buffer, version)?.0)
            }
            Wit::Look((window, text)) => {
                self.check(Cap::Open, &text)?;
                // A path through `..` can lead anywhere.
                if has_parent_step(&text) {
                    self.check(Cap::Open, "/")?;
                }
                let window = self.window(window)?;
                Change::Look { window, text }
            }
            Wit::Other((kind, body)) if kind == "jump" => self.jump_from_json(&body)?,
            Wit::Other((kind, _)) => {
                let message = format!("this apex knows no change of the kind {kind:?}");
                return Err(Code::Unsupported.error(message));
            }
        })
    }

    fn check(&self, cap: Cap, subject: &str) -> Result {
        Ok(self.permissions.check(cap, subject)?)
    }

    /// Returns a buffer for which the tool has a permission. Only apex edits tags.
    fn buffer(&self, cap: Cap, raw: u64) -> Result<(BufferId, &Buffer)> {
        let id = BufferId::new(raw);
        let buffer = self.state.buffer(id);
        let buffer = buffer.filter(|buffer| buffer.kind() != BufferKind::Tag);
        let buffer = buffer.ok_or_else(|| missing("buffer", raw))?;
        self.permissions.check_buffer(cap, id, buffer.name())?;
        Ok((id, buffer))
    }

    /// Like [`Self::buffer`], but the buffer must also be at this version.
    fn current(&self, cap: Cap, raw: u64, version: u64) -> Result<(BufferId, &Buffer)> {
        let (id, buffer) = self.buffer(cap, raw)?;
        let now = buffer.version().raw();
        let code = match version.cmp(&now) {
            std::cmp::Ordering::Equal => return Ok((id, buffer)),
            std::cmp::Ordering::Less => Code::Stale,
            std::cmp::Ordering::Greater => Code::OutOfRange,
        };
        Err(code.error(format!("buffer {id} is at version {now}, not {version}")))
    }

    /// Returns a window whose body the tool may change.
    fn window(&self, raw: u64) -> Result<WindowId> {
        let id = WindowId::new(raw);
        match self.state.window(id).map(|window| window.body) {
            Some(Body::Buffer(buffer)) => self.buffer(Cap::Propose, buffer.raw()).map(|_| id),
            Some(Body::Term(_)) => Err(Code::Unsupported.error("the window shows a terminal")),
            None => Err(missing("window", raw)),
        }
    }

    fn has_edited(&self, id: BufferId) -> bool {
        let edits = |it: &Change| matches!(it, Change::Edit { buffer, .. } if *buffer == id);
        self.changes.iter().any(edits)
    }

    fn edit(&self, edit: proposals::Edit) -> Result<Change> {
        let (id, buffer) = self.buffer(Cap::Propose, edit.buffer)?;
        let splices: Vec<Splice> = edit.splices.into_iter().map(Splice::from).collect();
        // Only the leader can check positions that refer to a different text.
        let len = match buffer.version().raw() == edit.base && !self.has_edited(id) {
            true => buffer.text().len(),
            false => u64::MAX,
        };
        edit::check(&splices, len).map_err(|why| match why {
            EditError::TooMany { .. } => Code::Limit.error(why.to_string()),
            _ => Code::OutOfRange.error(why.to_string()),
        })?;
        Ok(Change::Edit {
            buffer: id,
            base: Version::new(edit.base),
            splices,
        })
    }

    fn replace(&self, new: &proposals::Replacement) -> Result<Change> {
        let (id, buffer) = self.current(Cap::Propose, new.buffer, new.base)?;
        if self.has_edited(id) {
            let message = "a replace must be the only change of its buffer's text in a proposal";
            return Err(Code::Unsupported.error(message));
        }
        let most = limits::PROPOSAL_LEN_MAX;
        if new.text.len() > most {
            return Err(Code::Limit.error(format!("a replacement may have at most {most} bytes")));
        }
        Ok(Change::Edit {
            buffer: id,
            base: buffer.version(),
            splices: diff::splices(buffer.text(), &new.text.as_str().into()),
        })
    }

    fn annotate(&self, layer: proposals::Layer) -> Result<Change> {
        let (buffer, _) = self.buffer(Cap::Propose, layer.buffer)?;
        check_name("a layer's name", &layer.name)?;
        if layer.annotations.len() > ANNOTATION_COUNT_MAX {
            let message = format!("a layer may have at most {ANNOTATION_COUNT_MAX} annotations");
            return Err(Code::Limit.error(message));
        }
        let spans = layer.annotations.into_iter().map(annotation);
        Ok(Change::Annotate {
            buffer,
            base: Version::new(layer.base),
            layer: layer.name,
            spans: spans.collect::<Result<_>>()?,
        })
    }

    fn board(&self, board: proposals::Board) -> Result<Change> {
        let (name, text) = (board.name, board.text);
        check_name("a board's name", &name)?;
        self.check(Cap::Propose, &format!("buffer:{name}"))?;
        let index = usize::try_from(board.column).unwrap_or(0).checked_sub(1);
        let column = index.and_then(|index| Some(self.state.layout()?.columns.get(index)?.id));
        Ok(Change::Board { name, text, column })
    }

    /// Opens a file with a cursor at the start of its address, instead of a selection.
    fn jump_from_json(&self, body: &str) -> Result<Change> {
        let body: serde_json::Value = serde_json::from_str(body).unwrap_or_default();
        let invalid = || Code::OutOfRange.error("a jump needs a `place` such as \"/path:12\"");
        let place = body["place"].as_str().ok_or_else(invalid)?;

        let mut options = JumpOptions::empty();
        if body["existing"] == true {
            options |= JumpOptions::EXISTING;
        }
        if body["focus"] == false {
            options |= JumpOptions::KEEP_FOCUS;
        }
        self.jump(place, options)
    }

    fn jump(&self, place: &str, options: JumpOptions) -> Result<Change> {
        let (path, address) = self.place(place)?;
        let address = address::start_of(&address);
        if options.contains(JumpOptions::EXISTING) && !path_of(&path).is_file() {
            return Err(Code::NotFound.error(format!("there is no file {path}")));
        }
        if options.contains(JumpOptions::KEEP_FOCUS) {
            return Ok(Change::OpenBeside { path, address });
        }
        Ok(Change::Open { path, address })
    }

    /// Returns the path and the address of a place that the tool may open.
    fn place(&self, place: &str) -> Result<(String, String)> {
        // A file's name can end in what looks like an address, such as a time of day.
        let is_file = || self.check(Cap::Open, place).is_ok() && path_of(place).exists();
        let (path, address) = match address::split(place) {
            (_, address) if !address.is_empty() && is_file() => (place, ""),
            parts => parts,
        };
        if !path.starts_with('/') {
            return Err(Code::OutOfRange.error("the path to open must be absolute"));
        }
        // Otherwise the file that is opened could differ from the path that is checked.
        if has_parent_step(path) {
            return Err(Code::OutOfRange.error("the path to open must not contain `..`"));
        }
        self.check(Cap::Open, path)?;
        check_unreserved(path)?;
        Ok((path.into(), address.into()))
    }
}

pub(super) fn has_parent_step(path: &str) -> bool {
    path.split('/').any(|part| part == "..")
}

fn annotation(annotation: proposals::Annotation) -> Result<Annotation> {
    let severity = u8::try_from(annotation.severity).ok();
    Ok(Annotation {
        at: checked_span(annotation.at)?,
        style: annotation.style,
        severity: severity.filter(|severity| *severity <= 4).unwrap_or(0),
        message: annotation.message,
    })
}

fn checked_span(types::Span { q0, q1 }: types::Span) -> Result<Span> {
    if q0 > q1 {
        return Err(Code::OutOfRange.error(format!("the span #{q0},#{q1} is reversed")));
    }
    Ok(Span::new(q0, q1))
}

/// Checks a name that the user will read.
pub(super) fn check_name(what: &str, name: &str) -> Result {
    if name.is_empty() || name.len() > NAME_LEN_MAX || name.contains(char::is_control) {
        let message = format!("{what} must be one line of 1 to {NAME_LEN_MAX} bytes");
        return Err(Code::Limit.error(message));
    }
    Ok(())
}

/// Converts an outcome. An action that failed after the edits were applied makes it an error.
/// `kinds` is the proposal's result of [`kinds`].
pub(super) fn decided(outcome: Outcome, kinds: &[&str]) -> Result<Vec<Landed>> {
    let applied = outcome.map_err(|why| refusal(&why))?;
    let convert = |(index, change): (usize, apex_replica::model::proposal::Landed)| {
        if let Some(mut error) = change.refusal.as_ref().map(refusal) {
            let kind = kinds.get(index).unwrap_or(&"an action");
            error.message = format!("{kind}: {}; the edits stand", error.message);
            return Err(error);
        }
        Ok(Landed {
            buffer: change.buffer.map_or(0, BufferId::raw),
            version: change.version.raw(),
            window: change.window.map_or(0, WindowId::raw),
        })
    };
    // The tool has proposed a reaction as one change.
    let count = if kinds == REACTION { 1 } else { usize::MAX };
    let items = applied.into_iter().take(count);
    items.enumerate().map(convert).collect()
}

/// Names the changes, for an error. Edits cannot fail once accepted, so they alone need no names.
pub(super) fn kinds(changes: &[Change]) -> Vec<&'static str> {
    if changes.iter().all(|it| matches!(it, Change::Edit { .. })) {
        return Vec::new();
    }
    changes.iter().map(kind).collect()
}

const fn kind(change: &Change) -> &'static str {
    match change {
        Change::Edit { .. } | Change::JoinGroup(..) => "edit",
        Change::ReactTo(..) => REACTION[1],
        Change::Select { .. } => "select",
        Change::Show { .. } => "show",
        Change::Annotate { .. } => "annotate",
        Change::Board { .. } => "board",
        Change::Append { .. } => "errors",
        Change::TagSegment { .. } => "tag-segment",
        Change::Open { .. } | Change::OpenBeside { .. } => "open",
        Change::Put { .. } => "put",
        Change::GetIfClean(_) => "get-if-clean",
        Change::Close(_) | Change::Surrender(..) => "close",
        Change::Look { .. } => "look",
        Change::Saved { .. } => "saved",
        Change::Name { .. } => "name",
        Change::Undo { .. } => "undo",
        Change::Redo { .. } => "redo",
        Change::Dock(..) => "panel",
        Change::OpenConsole(..) => "console",
        Change::Set(..) => "setting",
        Change::Unload(_) => "unload",
        Change::Compare(..) | Change::EndComparison(..) => "comparison",
        Change::AddTerminal(..) => "terminal",
    }
}

fn refusal(why: &Refusal) -> Error {
    let code = match why {
        Refusal::Conflict { .. } | Refusal::Diverged { .. } | Refusal::Several(_) => Code::Conflict,
        Refusal::Stale { .. } => Code::Stale,
        Refusal::NotFound(_) => Code::NotFound,
        Refusal::OutOfRange(_) => Code::OutOfRange,
        Refusal::SplitLeadership => Code::Split,
        Refusal::Retry(_) => Code::Retry,
        Refusal::NotGranted(_) => Code::NotGranted,
        Refusal::Refused(_) => Code::Refused,
    };
    code.error(why.to_string())
}

#[cfg(test)]
mod tests;
