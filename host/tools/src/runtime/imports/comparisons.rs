//! The `comparisons` interface.

use std::collections::BTreeSet;
use std::ops::Range;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::model::comparison::{Comparison, Description, Mode, TEXT_LEN_MAX};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::FOLLOW_ROWS;
use apex_replica::protocol::comparison::{ComparisonRequest, Content, Show};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::text::diff;

use super::panels::{check_access, check_command, check_output_name};
use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::comparisons as wit;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::check_name;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::requests::{ComparisonChange, Pending};

const COMPARISON_COUNT_MAX: usize = 8;
const COMMAND_COUNT_MAX: usize = 8;
const FOLLOWED_COUNT_MAX: usize = 64;

impl wit::Host for Guest {
    fn changes(&mut self, before: String, after: String) -> Result<Vec<wit::Change>> {
        check_len(&before)?;
        check_len(&after)?;
        let mut old = line_counter(&before);
        let mut new = line_counter(&after);
        let change = |bytes: diff::ChangedLines| wit::Change {
            before: old(bytes.old),
            after: new(bytes.new),
        };
        Ok(diff::changed_lines(&before, &after)
            .into_iter()
            .map(change)
            .collect())
    }

    fn show(&mut self, call: u64, options: wit::Comparison, focus: bool) -> Result {
        check_own(self, &options.name)?;
        self.calls.get(call)?;
        let mut names = open_names(self);
        names.insert(options.name.clone());
        check_limit(names.len(), COMPARISON_COUNT_MAX, "comparisons of one tool")?;
        let show = checked(self, options, if focus { Mode::Focus } else { Mode::Show })?;
        self.serve(call);
        ask_to_show(self, show)
    }

    fn update(&mut self, options: wit::Comparison) -> Result {
        let name = &options.name;
        check_own(self, name)?;
        if !open_names(self).contains(name) {
            return Err(Code::NotFound.error(format!("the comparison {name} is not open")));
        }
        let show = checked(self, options, Mode::Update)?;
        ask_to_show(self, show)
    }

    fn close(&mut self, name: String) -> Result {
        check_own(self, &name)?;
        if !open_names(self).contains(&name) {
            return Ok(());
        }
        let change = ComparisonChange {
            name: name.clone(),
            opens: false,
            texts: [None; 2],
        };
        ask(self, change, ComparisonRequest::Close(name))
    }

    fn place_of(&mut self, call: u64) -> Option<wit::Place> {
        let (seen, place) = self.calls.get(call).ok()?.place.as_ref()?;
        check_access(self, "comparison", &place.name).ok()?;
        let is_own = *seen.description.tool == *self.identity.tool;
        (is_own && is_current(self, seen)).then(|| place.clone())
    }

    fn follow_rows(&mut self, panel: String, command: String) -> Result {
        check_access(self, "panel", &panel)?;
        check_command(&command)?;
        self.check_not_answering()?;
        self.check_request()?;
        let command = (!command.is_empty()).then_some(command.as_str());
        let setting = FOLLOW_ROWS.at((self.identity.me, &panel)).replace(command);
        let followed = &mut self.panels.followed;
        followed.remove(&panel);
        if command.is_some() {
            check_limit(followed.len() + 1, FOLLOWED_COUNT_MAX, "followed panels")?;
            followed.insert(panel);
        }
        self.request(Effect::Set(setting))
    }
}

/// Returns a function that numbers ascending byte ranges of whole lines.
fn line_counter(text: &str) -> impl FnMut(Range<usize>) -> wit::Lines {
    let mut offset = 0;
    let mut end = 0;
    move |bytes| {
        let start = end + text[offset..bytes.start].lines().count() as u64;
        offset = bytes.end;
        end = start + text[bytes].lines().count() as u64;
        wit::Lines { start, end }
    }
}

/// Returns whether a comparison has the texts that the tool has given it last.
fn is_current(guest: &Guest, seen: &Comparison) -> bool {
    let state = &guest.state;
    let hash = |window| {
        let id = state
            .buffer_of(ViewId::Body(window))
            .filter(|id| state.is_fixed(*id))?;
        Some(blake3::hash(
            state.buffer(id)?.text().to_string().as_bytes(),
        ))
    };
    let changes = guest.requests.comparisons();
    let next = changes.filter(|it| it.name == seen.description.name).last();
    // A side gets a new window with each new text.
    seen.windows.iter().all(|window| state.is_side(*window))
        && next.is_none_or(|it| it.texts == seen.windows.map(hash))
}

fn ask_to_show(guest: &mut Guest, show: Box<Show>) -> Result {
    let change = ComparisonChange {
        name: show.description.name.clone(),
        opens: !matches!(show.mode, Mode::Update),
        texts: show.sides.each_ref().map(|side| match side {
            Content::Text(text) => Some(blake3::hash(text.as_bytes())),
            _ => None,
        }),
    };
    ask(guest, change, ComparisonRequest::Show(show))
}

fn ask(guest: &mut Guest, change: ComparisonChange, request: ComparisonRequest) -> Result {
    guest.check_proposal()?;
    let request = Request::File(FileRequest::Comparison(request));
    guest.ask(Pending::Comparison(change), request).map(drop)
}

/// Returns the names of the tool's comparisons, including those that are about to open.
fn open_names(guest: &Guest) -> BTreeSet<String> {
    let shown = guest.state.comparisons().map(|it| it.description);
    let own = shown
        .filter(|it| *it.tool == *guest.identity.tool)
        .map(|it| it.name);
    let opening = guest.requests.comparisons().filter(|it| it.opens);
    own.chain(opening.map(|it| it.name.clone())).collect()
}

/// Checks that the tool may use a name, and that nobody else does.
fn check_own(guest: &Guest, name: &str) -> Result {
    check_access(guest, "comparison", name)?;
    check_output_name("comparison", name)?;
    let mut shown = guest.state.comparisons().map(|it| it.description);
    if shown.any(|it| it.name == name && *it.tool != *guest.identity.tool) {
        let message = format!("another comparison is named {name}; close it first");
        return Err(Code::Refused.error(message));
    }
    Ok(())
}

fn checked(guest: &Guest, options: wit::Comparison, mode: Mode) -> Result<Box<Show>> {
    let wit::Comparison {
        name,
        path,
        before,
        after,
        line,
        panel,
        commands,
    } = options;
    check_limit(
        commands.len(),
        COMMAND_COUNT_MAX,
        "commands in a comparison",
    )?;
    for command in &commands {
        check_name("a command line", command)?;
    }
    // These can contain a file's name, and so any character.
    for text in [&path, &before.label, &after.label] {
        check_limit(text.len(), NAME_LEN_MAX, "bytes in a path or a label")?;
    }
    let tool = guest.identity.tool.to_string();
    if !panel.is_empty() {
        check_access(guest, "panel", &panel)?;
        let dock = guest
            .state
            .buffer_named(&panel)
            .and_then(|id| guest.state.dock(id));
        if dock.is_some_and(|dock| dock.tool != tool) {
            return Err(Code::Refused.error(format!("{panel} is not this tool's panel")));
        }
    }
    let labels = [before.label, after.label];
    Ok(Box::new(Show {
        description: Description {
            name,
            path,
            labels,
            line,
            panel,
            commands,
            tool,
        },
        sides: [
            content(guest, before.content)?,
            content(guest, after.content)?,
        ],
        is_private: false,
        mode,
    }))
}

fn check_len(text: &str) -> Result {
    check_limit(text.len(), TEXT_LEN_MAX, "bytes in a compared text")
}

fn content(guest: &Guest, content: wit::Content) -> Result<Content> {
    match content {
        wit::Content::Text(text) => {
            check_len(&text)?;
            Ok(Content::Text(text))
        }
        wit::Content::Buffer(raw) => {
            let id = BufferId::new(raw);
            let buffer = guest.readable(raw)?;
            guest.check_buffer(Cap::Propose, buffer.name())?;
            let is_text = matches!(buffer.kind(), BufferKind::File | BufferKind::Scratch);
            if !is_text || guest.state.dock(id).is_some() || guest.state.is_fixed(id) {
                return Err(Code::Refused.error("a side must be a file or an output window"));
            }
            Ok(Content::Buffer(id))
        }
    }
}
