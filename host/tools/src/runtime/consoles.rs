//! A tool's consoles, which outlive its instances: what each should show, and the user's messages.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::Arc;

use apex_replica::ids::{AttachmentId, BufferId, ProposalId};
use apex_replica::model::console::{self, STATUS_SEGMENT};
use apex_replica::model::decoration::Layer;
use apex_replica::model::proposal::{self, Change, Outcome};
use apex_replica::model::records::{
    CONSOLE_CLOSED, CONSOLE_DELIVERED, CONSOLE_TRANSCRIPT, Setting, TAG_SEGMENT,
};
use apex_replica::model::state::State;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use super::bindings::wit::panels::Segment;
use super::transcript::Transcript;

/// The most ids that are remembered. As many delivered messages may wait for their removal.
const DELIVERED_COUNT_MAX: usize = 64;
/// After this many refusals in a row, nothing is proposed until the next request or message.
const REFUSAL_COUNT_MAX: u32 = 16;

/// A call to the interface.
#[derive(Debug)]
pub(super) enum Request {
    /// The call has made this proposal. The change repeats it without taking the keyboard.
    Show(ProposalId, Box<Change>),
    Append(Vec<Segment>),
    Clear,
    Status(String),
    Close,
}

/// The part of the consoles that an instance's calls see.
#[derive(Debug, Default)]
pub(super) struct ConsoleCalls {
    /// The consoles that exist or are being created.
    pub(super) names: BTreeSet<String>,
    /// The requests of the current call.
    pub(super) count: usize,
    /// Their bytes.
    pub(super) len: usize,
}

/// The changes that the session lacks.
#[derive(Debug, Default)]
pub(super) struct Updates {
    pub(super) proposals: Vec<(ProposalId, Vec<Change>)>,
    pub(super) settings: Vec<Setting>,
    pub(super) styles: Vec<(BufferId, Layer)>,
}

/// A message for the tool.
#[derive(Debug)]
pub(super) struct Input {
    pub(super) text: String,
    /// Keeps a later attachment of the tool from getting it again.
    pub(super) receipt: Setting,
}

#[derive(Debug)]
pub(super) struct Consoles {
    tool: Arc<str>,
    me: AttachmentId,
    by_name: BTreeMap<String, Console>,
}

#[derive(Debug, Default)]
struct Console {
    /// The transcript and the field, once the session has them.
    buffers: Option<[BufferId; 2]>,
    /// Creates them, until a leader has accepted that.
    opening: Option<Change>,
    transcript: Transcript,
    status: String,
    /// Whether to hide or to show it, until that is sent.
    closes: Option<bool>,
    /// The ids of the last messages, oldest first.
    delivered: Vec<String>,
    /// At most one of each kind, apart from the tool's own calls to `show`.
    undecided: BTreeMap<ProposalId, Job>,
    refusal_count: u32,
}

#[derive(Clone, Copy, Debug)]
enum Job {
    Open,
    /// Writes the transcript up to this position.
    Write(u64),
    RemoveMessages,
    Status,
}

impl Consoles {
    pub(super) const fn new(tool: Arc<str>, me: AttachmentId) -> Self {
        let by_name = BTreeMap::new();
        Self { tool, me, by_name }
    }

    /// Takes over the tool's consoles for a new instance.
    pub(super) fn adopt(&mut self, state: &State) {
        for (_, buffer) in state.buffers() {
            if CONSOLE_TRANSCRIPT.get(buffer).is_some()
                && let Some(buffers) = state.console_named(buffer.name(), &self.tool)
            {
                let console = self.by_name.entry(buffer.name().into()).or_default();
                console.attach(state, buffers);
                console.transcript.restyle();
                console.status.clear();
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_name.is_empty()
    }

    pub(super) fn names(&self) -> BTreeSet<String> {
        self.by_name.keys().cloned().collect()
    }

    /// Notices the consoles that were created or deleted.
    pub(super) fn follow(&mut self, state: &State) {
        self.by_name.retain(|name, console| {
            let found = state.console_named(name, &self.tool);
            if let Some(buffers) = found {
                console.attach(state, buffers);
            }
            console.buffers == found
        });
    }

    pub(super) fn request(&mut self, name: String, request: Request) {
        let console = self.by_name.entry(name).or_default();
        console.refusal_count = 0;
        match request {
            Request::Show(id, change) => {
                console.undecided.insert(id, Job::Open);
                console.opening = Some(*change);
                console.closes = Some(false);
            }
            Request::Append(segments) => {
                for segment in segments {
                    console.transcript.append(&segment.text, segment.style);
                }
            }
            Request::Clear => console.transcript.clear(),
            Request::Status(text) => console.status = text,
            Request::Close => console.closes = Some(true),
        }
    }

    pub(super) fn has_proposed(&self, id: ProposalId) -> bool {
        self.by_name
            .values()
            .any(|it| it.undecided.contains_key(&id))
    }

    /// Notes an outcome. Returns a warning if the console gives up.
    pub(super) fn decided(&mut self, id: ProposalId, outcome: &Outcome) -> Option<String> {
        let mut all = self.by_name.iter_mut();
        let (job, name, console) =
            all.find_map(|(name, it)| Some((it.undecided.remove(&id)?, name, it)))?;
        match (outcome, job) {
            (Err(_), _) if proposal::is_put_off(outcome) => return None,
            (Err(refusal), _) => {
                console.refusal_count += 1;
                let gives_up = console.refusal_count == REFUSAL_COUNT_MAX;
                return gives_up.then(|| format!("cannot update {name}: {refusal}"));
            }
            (Ok(landed), Job::Write(position)) => {
                let version = landed.iter().map(|it| it.version).max();
                console
                    .transcript
                    .on_written(position, version.unwrap_or_default());
            }
            (Ok(_), Job::Open) => console.opening = None,
            (Ok(_), Job::RemoveMessages | Job::Status) => {}
        }
        console.refusal_count = 0;
        None
    }

    /// Returns the oldest message of a console that the tool has not had.
    pub(super) fn take_input(&mut self, state: &State, name: &str) -> Option<Input> {
        let console = self.by_name.get_mut(name)?;
        let [_, field] = console.buffers?;
        let text = state.buffer(field)?.text();
        let mut waiting = console::messages(text).take(DELIVERED_COUNT_MAX);
        let message = waiting.find(|it| !console.delivered.contains(&it.id))?;
        if console.delivered.len() >= DELIVERED_COUNT_MAX {
            console.delivered.remove(0);
        }
        console.delivered.push(message.id);
        console.refusal_count = 0;
        let ids = console.delivered.iter().map(String::as_str).collect();
        Some(Input {
            text: text.slice(message.text).trim_matches('\n').into(),
            receipt: CONSOLE_DELIVERED.at(field).set(ids),
        })
    }

    pub(super) fn take_updates(
        &mut self,
        state: &State,
        name: &str,
        next_id: impl Fn() -> ProposalId,
    ) -> Updates {
        let mut updates = Updates::default();
        let Some(console) = self.by_name.get_mut(name) else {
            return updates;
        };
        for job in [Job::Open, Job::RemoveMessages, Job::Status, Job::Write(0)] {
            let is_same = |other: &Job| discriminant(other) == discriminant(&job);
            if console.refusal_count < REFUSAL_COUNT_MAX
                && !console.undecided.values().any(is_same)
                && let Some((job, changes)) = console.plan(state, self.me, job)
            {
                let id = next_id();
                console.undecided.insert(id, job);
                updates.proposals.push((id, changes));
            }
        }
        if let Some([transcript, field]) = console.buffers {
            if let Some(closes) = console.closes.take() {
                updates.settings = obsolete_records(state);
                updates
                    .settings
                    .push(CONSOLE_CLOSED.at(field).replace(closes.then_some("1")));
            }
            let layer = state
                .buffer(transcript)
                .and_then(|it| console.transcript.take_styles(it));
            updates.styles.extend(layer.map(|it| (transcript, it)));
        }
        updates
    }
}

impl Console {
    fn attach(&mut self, state: &State, buffers: [BufferId; 2]) {
        if self.buffers.is_none() {
            let stored = CONSOLE_DELIVERED.at(buffers[1]).get(state.meta());
            self.delivered = stored.into_iter().flatten().map(String::from).collect();
            self.buffers = Some(buffers);
        }
    }

    /// Returns the proposal for a kind of job, if there is any such work.
    fn plan(&self, state: &State, me: AttachmentId, job: Job) -> Option<(Job, Vec<Change>)> {
        let change = match (job, self.buffers) {
            (Job::Open, None) => self.opening.clone()?,
            (Job::Open, Some(_)) | (_, None) => return None,
            (Job::Write(_), Some([id, _])) => {
                let (changes, position) = self.transcript.write(id, state.buffer(id)?)?;
                return Some((Job::Write(position), changes));
            }
            (Job::RemoveMessages, Some([_, id])) => {
                let field = state.buffer(id)?;
                let all = console::messages(field.text());
                let last = all
                    .take_while(|it| self.delivered.contains(&it.id))
                    .last()?;
                Change::Edit {
                    buffer: id,
                    base: field.version(),
                    splices: vec![Splice::new(Span::new(0, last.end), "")],
                }
            }
            (Job::Status, Some([_, id])) => {
                let window = state.windows_of(id).next()?;
                let shown = TAG_SEGMENT
                    .at((me, STATUS_SEGMENT))
                    .get(state.window(window)?);
                (shown.unwrap_or_default() != self.status).then(|| Change::TagSegment {
                    window,
                    name: STATUS_SEGMENT.into(),
                    text: self.status.clone(),
                })?
            }
        };
        Some((job, vec![change]))
    }
}

/// Returns the writes that remove the records of deleted consoles.
fn obsolete_records(state: &State) -> Vec<Setting> {
    let closed = CONSOLE_CLOSED.members(state.meta()).map(|it| it.0);
    let fields = closed.chain(CONSOLE_DELIVERED.members(state.meta()).map(|it| it.0));
    fields
        .filter(|id| state.buffer(*id).is_none())
        .flat_map(|id| {
            [
                CONSOLE_CLOSED.at(id).clear(),
                CONSOLE_DELIVERED.at(id).clear(),
            ]
        })
        .collect()
}
