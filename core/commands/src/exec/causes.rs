//! A UI's record of the commands that have caused what it receives.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{BufferId, Millis, NoticeId, RequestId, ViewId, WindowId};
use apex_replica::model::entry::{BufferKind, Origin};
use apex_replica::model::proposal::{Change, Proposal};
use apex_replica::protocol::cause::{Attribution, Cause, Subject, needs_right};
use apex_replica::protocol::{ClientMessage, ServerMessage};
use apex_replica::replica::judge::SAME_SELECTION;
use apex_replica::replica::node::Node;
use apex_replica::replica::windows;

use super::keyboard::{Keyboard, Right};

/// The most announced writes that have yet to arrive.
const WRITE_COUNT_MAX: usize = 256;

/// Why text arrives in an output window, in the order of its claim to the user's attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writer {
    /// Another UI's command writes it.
    Foreign,
    /// A command of this UI appends it.
    Own,
    /// A tool or a program that this UI has used replaces the window's text.
    Update,
    /// It is a tool's first answer to a command of this UI.
    Answer,
}

#[derive(Debug)]
struct Write {
    window: String,
    writer: Writer,
    /// The proposal that appends. A rewrite may change nothing, and then leaves no trace.
    origin: Option<Origin>,
}

/// A place that was not shown, because the user had moved on.
#[derive(Clone, Copy, Debug)]
pub struct Background {
    pub window: WindowId,
    /// Counted from 1. Set if the user is in that window.
    pub line: Option<u64>,
    pub since: Millis,
}

/// The attributions whose subjects have yet to be dealt with.
#[derive(Debug, Default)]
pub struct Causes {
    /// Decides who may move the focus.
    pub keyboard: Keyboard,
    /// The last place that was denied the keyboard.
    pub background: Option<Background>,
    next: Option<Cause>,
    /// The last announced notice, and whether this UI has caused it.
    notice: Option<(NoticeId, bool)>,
    writes: VecDeque<Write>,
    /// The last command that a tool has answered in a window.
    answered: Option<(RequestId, String)>,
    /// The right of the last proposal that asked for the keyboard.
    pub(super) proposed: Right,
    /// The right of the last change that needed a pause. No earlier one is decided later.
    pub(super) postponed: Right,
    /// The changes that ask for the keyboard, until the engine takes them.
    pub(super) moves: Vec<(Right, Change)>,
    /// Those of the proposal on which the client is deciding.
    undecided: Vec<Change>,
    /// The last buffer that a proposal has asked this UI to show.
    pub(super) shown: Option<BufferId>,
}

impl Causes {
    /// Sees a message before the client does.
    pub fn before(
        &mut self,
        node: &Node,
        focus: Option<ViewId>,
        now: Millis,
        message: &mut ServerMessage,
    ) {
        if let ServerMessage::Attribution(Attribution(cause, subject)) = message {
            self.note(node, *cause, subject.clone());
        } else if let ServerMessage::Propose(proposal) = message {
            self.admit(node, focus, now, proposal);
        } else if matches!(
            message,
            ServerMessage::Welcome(_) | ServerMessage::Resumed(_)
        ) {
            self.next = None;
        }
    }

    /// Sees the client's answers to that message.
    pub fn after(&mut self, sent: &[ClientMessage]) {
        let changes = mem::take(&mut self.undecided);
        let accepts = |it| matches!(it, &ClientMessage::Decided { outcome: Ok(_), .. });
        if sent.iter().any(accepts) {
            for change in changes {
                self.push_move(self.proposed, change);
            }
        }
    }

    /// Returns whether this UI has caused a notice, or `None` if no UI has.
    #[must_use]
    pub fn is_own_notice(&self, id: NoticeId) -> Option<bool> {
        let (notice, is_own) = self.notice?;
        (notice == id).then_some(is_own)
    }

    /// Returns the change that the engine will follow first when it is polled.
    #[must_use]
    pub fn next_move(&self) -> Option<&Change> {
        self.moves.first().map(|(_, change)| change)
    }

    /// Returns who is writing to a window, or `None` if no UI has caused it.
    #[must_use]
    pub fn writer(&self, window: &str) -> Option<Writer> {
        let writes = self.writes.iter().filter(|it| it.window == window);
        writes.map(|it| it.writer).max()
    }

    /// Forgets the writes that have arrived.
    pub fn forget_written(&mut self, node: &Node) {
        self.writes.retain(|write| !write.has_arrived(node));
    }

    /// Returns the right of the proposal or the script's command that has just arrived.
    pub(super) fn take_right(&mut self, node: &Node) -> Right {
        match self.next.take() {
            Some(cause) if cause.ui != node.attachment() => Right::Foreign,
            cause => self.keyboard.right_of(cause),
        }
    }

    fn note(&mut self, node: &Node, cause: Cause, subject: Subject) {
        let is_own = cause.ui == node.attachment();
        match subject {
            Subject::Next => self.next = Some(cause),
            Subject::Notice(id) => self.notice = Some((id, is_own)),
            Subject::Append(window, origin) => {
                let writer = if is_own { Writer::Own } else { Writer::Foreign };
                self.expect(window, writer, Some(origin));
            }
            Subject::Rewrite(window) => {
                let answer = Some((cause.request, window.clone()));
                let writer = if !is_own {
                    Writer::Foreign
                } else if cause.is_answer && self.answered != answer {
                    self.answered = answer;
                    Writer::Answer
                } else {
                    Writer::Update
                };
                self.expect(window, writer, None);
            }
            Subject::Missed(change) => self.push_move(self.keyboard.right_of(Some(cause)), change),
        }
    }

    fn admit(&mut self, node: &Node, focus: Option<ViewId>, now: Millis, proposal: &mut Proposal) {
        let mut is_allowed = true;
        if proposal.changes.iter().any(needs_right) {
            self.proposed = self.take_right(node);
            is_allowed = self.keyboard.allows(self.proposed, now) == Ok(true);
        }
        // A tool that expands what is being typed must be able to put the cursor after its edit.
        let focused = focus.and_then(|view| node.state().buffer_of(view));
        let edits_focus = proposal
            .changes
            .iter()
            .any(|it| matches!(it, Change::Edit { buffer, .. } if Some(*buffer) == focused));
        for change in &mut proposal.changes {
            match change {
                Change::Show { buffer, address } => {
                    // Deciding selects the address, and the user's next key would replace that.
                    let body = windows::window_of_buffer(node, *buffer).map(ViewId::Body);
                    let address = if !is_allowed && body.is_some() && body == focus {
                        mem::take(address)
                    } else {
                        String::new()
                    };
                    let buffer = *buffer;
                    self.undecided.push(Change::Show { buffer, address });
                }
                Change::Select { view, at }
                    if at.is_empty() && (edits_focus || !is_file(node, *view)) => {}
                Change::Select { view, at } if !is_allowed && focus == Some(*view) => {
                    let at = mem::replace(at, SAME_SELECTION);
                    self.undecided.push(Change::Select { view: *view, at });
                }
                _ => {}
            }
            if change.takes_focus() {
                self.undecided.push(change.clone());
            }
        }
        if matches!(self.proposed, Right::InPause(..)) && !self.undecided.is_empty() {
            self.postponed = self.proposed;
        }
    }

    fn push_move(&mut self, right: Right, change: Change) {
        if let Change::Show { buffer, .. } = change
            && right != Right::Foreign
        {
            self.shown = Some(buffer);
        }
        self.moves.push((right, change));
    }

    fn expect(&mut self, window: String, writer: Writer, origin: Option<Origin>) {
        if self.writes.len() >= WRITE_COUNT_MAX {
            self.writes.pop_front();
        }
        self.writes.push_back(Write {
            window,
            writer,
            origin,
        });
    }
}

/// Other windows belong to programs such as `win`, which keep the cursor after their output.
fn is_file(node: &Node, view: ViewId) -> bool {
    let state = node.state();
    let buffer = state.buffer_of(view).and_then(|id| state.buffer(id));
    buffer.is_some_and(|it| it.kind() == BufferKind::File)
}

impl Write {
    fn has_arrived(&self, node: &Node) -> bool {
        let Some(id) = node.state().buffer_named(&self.window) else {
            return false;
        };
        let is_applied = |origin: Origin| {
            let buffer = node.state().buffer(id);
            buffer.and_then(|it| it.accepted(origin.author)) >= Some(origin.id)
                || !node.is_attached(origin.author)
        };
        windows::window_of_buffer(node, id).is_some() && self.origin.is_none_or(is_applied)
    }
}
