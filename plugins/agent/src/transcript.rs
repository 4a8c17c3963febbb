//! A project's console, as a list of entries. Changes are passed on once for each call from apex.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::mem::take;

use apex_sdk::consoles::{self, Console};
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::Segment;
use apex_sdk::{Call, Result, session};

use crate::calls::ToolCall;
use crate::markdown::{self, push};
use crate::protocol::updates::{CallUpdate, Status, UpdateKind};
use crate::text::one_line;

pub const SUFFIX: &str = "/+Agent";
const RIGHT: u32 = 1;
const WIDTH: u32 = 56;
/// A console keeps more, so its lines are those of the entries. Old ones go in batches.
const LEN_MAX: usize = 450_000;
const DROPPED_LEN: usize = 50_000;
/// A longer text goes on in a new entry, so that each chunk renders only this much.
const TEXT_LEN_MAX: usize = 16_000;
/// The hidden output of older calls is forgotten.
const CALL_COUNT_MAX: usize = 512;

/// The source of a text, which decides its style.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Voice {
    User,
    Agent,
    Thought,
    Action,
    Note,
    Problem,
}

#[derive(Default)]
pub struct Transcript {
    root: String,
    name: String,
    entries: RefCell<Entries>,
    status: RefCell<String>,
}

#[derive(Default)]
struct Entries {
    all: VecDeque<Entry>,
    len: usize,
    /// The segments to append to the console. They are ignored if it is outdated.
    unsent: Vec<Segment>,
    is_outdated: bool,
    expands_all: bool,
    /// The fence of a block of code that another entry has interrupted.
    fence: Option<String>,
}

struct Entry {
    source: Source,
    segments: Vec<Segment>,
}

enum Source {
    Fixed,
    /// A text that may go on.
    Stream(Voice, String),
    Call(Box<ToolCall>),
}

impl Transcript {
    pub fn new(root: &str) -> Self {
        let name = format!("{root}{SUFFIX}");
        let mut entries = Entries::default();
        // An earlier instance has written it.
        let old = session::buffers().into_iter().find(|it| it.name == name);
        if let Some(text) = old.and_then(|it| it.text().ok()) {
            let lines = Vec::from_iter(text.split_inclusive('\n'));
            for chunk in lines.chunks(100) {
                entries.add(Source::Fixed, styled(Voice::Agent, &chunk.concat()));
            }
            entries.unsent.clear();
        }
        Self {
            root: root.into(),
            name,
            entries: RefCell::new(entries),
            status: RefCell::default(),
        }
    }

    pub fn exists(&self) -> bool {
        consoles::exists(&self.name)
    }

    pub fn show(&self, focus: Option<&Call>) -> Result {
        self.bind_keys()?;
        self.status.take();
        let options = Console {
            name: self.name.clone(),
            side: RIGHT,
            size: WIDTH,
        };
        consoles::show(&options, focus.map(|it| it.call))
    }

    pub fn hide(&self) -> Result {
        consoles::close(&self.name)
    }

    pub fn bind_keys(&self) -> Result {
        // With vim keys, most terminals cannot send Alt with a letter.
        let keys = [
            Binding::to_command("Ctrl-G", "Agent cancel"),
            Binding::to_command("Ctrl-L", "Agent review"),
            Binding::to_command("Ctrl-O", "Agent output"),
        ];
        keymaps::bind(&Scope::Output(self.name.clone()), &keys)
    }

    /// Adds whole lines.
    pub fn line(&self, voice: Voice, text: &str) {
        let segments = styled(voice, &format!("{}\n", text.trim_end()));
        self.entries.borrow_mut().add(Source::Fixed, segments);
    }

    /// Continues the last entry if it has the same voice.
    pub fn stream(&self, voice: Voice, text: &str) {
        let entries = &mut *self.entries.borrow_mut();
        let text = &text[text.floor_char_boundary(text.len().saturating_sub(LEN_MAX / 2))..];
        let source = match entries.all.back_mut().map(|it| &mut it.source) {
            _ if text.is_empty() => return,
            Some(Source::Stream(last, source)) if *last == voice && !is_full(source) => source,
            _ => {
                entries.end_stream();
                let source = match entries.fence.as_ref().filter(|_| voice == Voice::Agent) {
                    Some(fence) => format!("{fence}\n{text}"),
                    None => text.into(),
                };
                let segments = render(voice, &source);
                return entries.add(Source::Stream(voice, source), segments);
            }
        };
        source.push_str(text);
        let segments = render(voice, source);
        entries.replace(entries.all.len() - 1, segments);
    }

    /// Ends the agent's text, even inside a block of code.
    pub fn end_message(&self) {
        let entries = &mut *self.entries.borrow_mut();
        entries.end_stream();
        entries.fence = None;
    }

    /// Adds or changes the row of a tool call, and returns the call.
    pub fn update_call(&self, update: &CallUpdate) -> ToolCall {
        let entries = &mut *self.entries.borrow_mut();
        let id = one_line(&update.tool_call_id);
        // An id can be used again in a later turn, also by a request for permission.
        let is_new = update.session_update != UpdateKind::ToolCallUpdate;
        let mut calls = entries.calls();
        let found = calls.rfind(|it| it.1.id == id && !(is_new && it.1.has_ended()));
        let known = found.map(|it| it.0);
        drop(calls);
        let index = known.unwrap_or_else(|| entries.add_call(id));
        entries.change_call(index, &self.root, |it| it.update(update))
    }

    /// Marks the calls that have not ended. The agent need not report them again.
    pub fn cancel_calls(&self) {
        let cancellation = CallUpdate {
            status: Some(Status::Cancelled),
            ..CallUpdate::default()
        };

        let entries = &mut *self.entries.borrow_mut();
        let open = entries.calls().filter(|it| !it.1.has_ended());
        for index in Vec::from_iter(open.map(|it| it.0)) {
            entries.change_call(index, &self.root, |call| call.update(&cancellation));
        }
    }

    /// Expands or collapses the call that has a line, or returns the file that the line names.
    pub fn activate(&self, line: usize) -> Option<String> {
        let entries = &mut *self.entries.borrow_mut();
        let mut rest = line;
        let index = entries.all.iter().position(|entry| {
            let count = entry
                .segments
                .iter()
                .map(|it| it.text.matches('\n').count());
            rest.checked_sub(count.sum()).map(|it| rest = it).is_none()
        })?;
        let Source::Call(call) = &entries.all[index].source else {
            return None;
        };
        let location = rest.checked_sub(1).and_then(|it| call.locations.get(it));
        if let Some(location) = location.filter(|_| call.is_expanded) {
            return Some(location.clone());
        }
        entries.change_call(index, &self.root, |it| it.is_expanded ^= true);
        None
    }

    /// Expands or collapses all calls, also later ones.
    pub fn toggle_all(&self) {
        let entries = &mut *self.entries.borrow_mut();
        entries.expands_all ^= true;
        let is_expanded = entries.expands_all;
        for index in Vec::from_iter(entries.calls().map(|it| it.0)) {
            entries.change_call(index, &self.root, |it| it.is_expanded = is_expanded);
        }
    }

    pub fn flush(&self, status: &str) -> Result {
        let entries = &mut *self.entries.borrow_mut();
        if !self.exists() {
            *entries = Entries::default();
            return Ok(());
        }
        entries.trim();
        let mut unsent = take(&mut entries.unsent);
        if take(&mut entries.is_outdated) {
            consoles::clear(&self.name)?;
            unsent = Vec::from_iter(entries.all.iter().flat_map(|it| it.segments.clone()));
        }
        if !unsent.is_empty() {
            consoles::append(&self.name, &unsent)?;
        }
        if self.status.replace(status.into()) != status {
            consoles::set_status(&self.name, status)?;
        }
        Ok(())
    }
}

impl Entries {
    fn calls(&self) -> impl DoubleEndedIterator<Item = (usize, &ToolCall)> {
        let all = self.all.iter().enumerate();
        all.filter_map(|(index, entry)| match &entry.source {
            Source::Call(call) => Some((index, &**call)),
            _ => None,
        })
    }

    fn end_stream(&mut self) {
        if let Some(last) = self.all.back_mut()
            && let Source::Stream(voice, source) = &last.source
        {
            if *voice == Voice::Agent {
                self.fence = markdown::open_fence(source).map(Into::into);
            }
            last.source = Source::Fixed;
        }
    }

    fn add(&mut self, source: Source, segments: Vec<Segment>) {
        self.end_stream();
        if let Some(last) = self.all.back_mut()
            && last
                .segments
                .last()
                .is_some_and(|it| !it.text.ends_with('\n'))
        {
            push(&mut last.segments, "\n", "");
            push(&mut self.unsent, "\n", "");
            self.len += 1;
        }
        self.len += len(&segments);
        self.unsent.extend_from_slice(&segments);
        self.all.push_back(Entry { source, segments });
    }

    fn add_call(&mut self, id: String) -> usize {
        let oldest = self.calls().nth_back(CALL_COUNT_MAX).map(|it| it.0);
        if let Some(index) = oldest {
            self.all[index].source = Source::Fixed;
        }
        let mut call = ToolCall::default();
        call.id = id;
        call.is_expanded = self.expands_all;
        self.add(Source::Call(Box::new(call)), Vec::new());
        self.all.len() - 1
    }

    fn change_call(
        &mut self,
        index: usize,
        root: &str,
        change: impl FnOnce(&mut ToolCall),
    ) -> ToolCall {
        let Source::Call(call) = &mut self.all[index].source else {
            return ToolCall::default();
        };
        change(call);
        let call = (**call).clone();
        self.replace(index, call.render(root));
        call
    }

    fn replace(&mut self, index: usize, segments: Vec<Segment>) {
        let is_last = index + 1 == self.all.len();
        let old = &self.all[index].segments;
        match continuation(old, &segments) {
            Some(more) if is_last || more.is_empty() => self.unsent.extend(more),
            _ => self.is_outdated = true,
        }
        self.len = self.len - len(old) + len(&segments);
        self.all[index].segments = segments;
    }

    fn trim(&mut self) {
        if self.len <= LEN_MAX {
            return;
        }
        while self.len > LEN_MAX - DROPPED_LEN && self.all.len() > 1 {
            self.len -= self.all.pop_front().map_or(0, |it| len(&it.segments));
        }
        self.is_outdated = true;
    }
}

fn len(segments: &[Segment]) -> usize {
    segments.iter().map(|it| it.text.len()).sum()
}

fn is_full(source: &str) -> bool {
    source.len() > TEXT_LEN_MAX && (source.ends_with('\n') || source.len() > 2 * TEXT_LEN_MAX)
}

/// Returns what to append to one text to get another, if that is enough.
fn continuation(old: &[Segment], new: &[Segment]) -> Option<Vec<Segment>> {
    let Some((last, before)) = old.split_last() else {
        return Some(new.into());
    };
    let (grown, after) = new.strip_prefix(before)?.split_first()?;
    let mut more = Vec::new();
    let added = grown
        .text
        .strip_prefix(&last.text)
        .filter(|_| grown.style == last.style)?;
    push(&mut more, added, &grown.style);
    more.extend_from_slice(after);
    Some(more)
}

fn render(voice: Voice, source: &str) -> Vec<Segment> {
    match voice {
        Voice::Agent => markdown::render(source),
        _ => styled(voice, source),
    }
}

fn styled(voice: Voice, text: &str) -> Vec<Segment> {
    let style = match voice {
        Voice::User => "keyword",
        Voice::Agent => "",
        Voice::Thought => "comment",
        Voice::Action => "function",
        Voice::Note => "ui.virtual",
        Voice::Problem => "diff.minus",
    };
    let mut segments = Vec::new();
    push(&mut segments, text, style);
    segments
}

pub fn file_count(count: usize) -> String {
    format!("{count} file{}", if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_block_of_code_goes_on_after_a_call_but_not_in_the_next_message() {
        let out = Transcript::default();
        out.stream(Voice::Agent, "````md\n```\n");
        out.update_call(&read(&json!({"toolCallId": "1", "title": "Look"})));
        out.stream(Voice::Thought, "hm");
        out.stream(Voice::Agent, "# *a*\n````\n*b*\n~~~\n");
        out.cancel_calls();
        out.end_message();
        out.stream(Voice::Agent, "*c*");
        let all = &out.entries.borrow().all;
        let segments = all.iter().flat_map(|it| &it.segments);
        let text = String::from_iter(segments.map(|it| it.text.as_str()));
        assert_eq!(text, "```\n  - Look\nhm\n# *a*\n\nb\nc");
    }

    #[test]
    fn a_request_does_not_show_an_ended_call_with_the_same_id() {
        let out = Transcript::default();
        let content = json!([{"content": {"text": "old"}}]);
        out.update_call(&read(
            &json!({"toolCallId": "1", "status": "completed", "content": content}),
        ));
        let call = out.update_call(&read(&json!({"toolCallId": "1", "rawInput": "new"})));
        assert_eq!([call.content, call.input], ["", "\"new\""]);
    }
}
