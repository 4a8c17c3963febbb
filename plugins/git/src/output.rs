//! `+Git`, which lists the commands that change a repository, with their output.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use apex_sdk::panels::{self, Panel, Row};
use apex_sdk::{Call, Error, ExitStatus, Result, tasks};

use crate::keys;
use crate::transcript::{self, Segments, Transcript};

pub const SUFFIX: &str = "/+Git";
/// The code of the error for a git command that has failed. It is none of apex's, so a refusal
/// stays recognizable in every function that returns the SDK's errors.
const REFUSAL_CODE: u32 = u32::MAX;
const ENTRY_COUNT_MAX: usize = 200;
/// The empty last row. It is the current one, so that a stray Enter takes no offered step.
const END: &str = "end";
const BOTTOM: u32 = 2;

thread_local! {
    /// Oldest first, for all repositories.
    static ENTRIES: RefCell<VecDeque<Entry>> = const { RefCell::new(VecDeque::new()) };
    static LAST_NUMBER: Cell<u64> = const { Cell::new(0) };
    /// The repository and the rows of each slow command that is still running, by process.
    static RUNNING: RefCell<BTreeMap<u64, (String, Vec<Row>)>> = RefCell::default();
    /// The calls for whose hooks the panel was opened.
    static OPENED_FOR: RefCell<BTreeSet<u64>> = RefCell::default();
}

/// A command that has ended.
struct Entry {
    number: u64,
    root: String,
    command: String,
    status: ExitStatus,
    transcript: Transcript,
    /// The label of the next step, and its text after `Git`.
    offer: Option<(String, String)>,
}

/// Lists a running command with the last lines of its output.
pub fn set_running(process: u64, root: &str, command: &str, lines: &[Segments]) {
    let title = Row::new(format!("running:{process}"), 0).text(format!("$ {command}"), "keyword");
    let mut rows = vec![title.text(" (running)", "ui.virtual")];
    for (index, line) in lines.iter().enumerate() {
        rows.push(styled(
            Row::new(format!("running:{process}:{index}"), 0),
            line,
        ));
    }

    RUNNING.with_borrow_mut(|running| running.insert(process, (root.into(), rows)));
    repaint(root);
}

pub fn remove_running(process: u64) {
    RUNNING.with_borrow_mut(|running| running.remove(&process));
}

/// Returns a function that shows the panel the first time that a hook has output. If that opens
/// it, [`Since::present`] closes it again after a success.
pub fn revealer(call: &Call, root: &str, takes_keyboard: bool) -> impl FnMut(bool) {
    let mut is_due = call.is_interactive();
    move |has_output| {
        if !has_output || !is_due {
            return;
        }
        is_due = false;

        if panels::window_of(&format!("{root}{SUFFIX}")).is_none() {
            OPENED_FOR.with_borrow_mut(|calls| calls.insert(call.call));
        }
        tasks::logged(show(root, takes_keyboard.then_some(call)));
    }
}

/// Lists a command that has exited.
pub fn add(root: &str, command: String, status: ExitStatus, transcript: Transcript) {
    LAST_NUMBER.set(LAST_NUMBER.get() + 1);
    let entry = Entry {
        number: LAST_NUMBER.get(),
        root: root.into(),
        command,
        status,
        transcript,
        offer: None,
    };

    ENTRIES.with_borrow_mut(|entries| {
        entries.push_back(entry);
        let mut len = 0;
        let mut line_count = 0;
        let fitting = entries.iter().rev().take(ENTRY_COUNT_MAX);
        let fitting = fitting.take_while(|entry| {
            len += entry.transcript.len;
            line_count += entry.transcript.lines.len();
            len <= transcript::LEN_MAX && line_count <= transcript::LINE_COUNT_MAX
        });
        let count = fitting.count();
        entries.drain(..entries.len() - count);
    });
    repaint(root);
}

/// Adds a warning of the tool's own to a repository's last command.
pub fn warn(root: &str, warning: &str) {
    let text = format!("warning: {warning}\n");
    amend(root, |entry| entry.transcript.add(true, text.as_bytes()));
}

/// Offers a step after a repository's last command. `line` is its text after `Git`.
pub fn offer(root: &str, label: &str, line: &str) {
    amend(root, |entry| {
        entry.offer = Some((label.into(), line.into()))
    });
}

/// The change is shown only by [`Since::present`], because an offered step would be refused while
/// the operation is still being recorded.
fn amend(root: &str, change: impl FnOnce(&mut Entry)) {
    ENTRIES.with_borrow_mut(|entries| entries.iter_mut().rfind(|it| it.root == root).map(change));
}

pub fn is_on_offer(call: &Call) -> bool {
    panels::row_of(call.call).is_some_and(|id| id.starts_with("offer:"))
}

/// Returns the step that is offered in a command's row, or else the latest one.
pub fn offered(root: &str, call: &Call) -> Result<String> {
    let row = panels::row_of(call.call);
    let number = row.and_then(|id| id.strip_prefix("offer:")?.parse().ok());
    let offer = ENTRIES.with_borrow(|entries| {
        let mut own = entries.iter().filter(|entry| entry.root == root);
        let entry = own.rfind(|entry| number.is_none_or(|number: u64| number == entry.number))?;
        entry.offer.clone()
    });
    let missing = || Error::failed("git's last command has no next step; `Git output` shows it");
    Ok(offer.ok_or_else(missing)?.1)
}

/// Returns the line of output in a command's row.
pub fn line_at(call: &Call) -> Option<String> {
    let id = panels::row_of(call.call)?;
    let (number, index) = id.strip_prefix("line:")?.split_once(':')?;
    ENTRIES.with_borrow(|entries| {
        let entry = entries.iter().find(|it| number.parse() == Ok(it.number))?;
        Some(entry.transcript.lines.get(index.parse().ok()?)?.text())
    })
}

/// Returns the error for a git command that has failed.
pub fn refusal(reason: &str) -> Error {
    Error {
        code: REFUSAL_CODE,
        ..Error::failed(format!("git refused: {reason}"))
    }
}

pub fn is_refusal(error: &Error) -> bool {
    error.code == REFUSAL_CODE
}

/// Returns an error as apex must get it, to which a refusal is an ordinary failure.
pub fn for_apex(error: Error) -> Error {
    if is_refusal(&error) {
        return Error::failed(error.message);
    }
    error
}

/// The commands that end after this moment.
pub struct Since(u64);

impl Since {
    pub fn now() -> Self {
        Self(LAST_NUMBER.get())
    }

    /// Shows the output if it has the reason for a failure, a warning or an offer. The error then
    /// needs only one line. If `is_covered` by another tab, a failure takes the keyboard.
    pub fn present(&self, call: &Call, root: &str, is_covered: bool, result: Result) -> Result {
        let is_refused = result.as_ref().is_err_and(is_refusal);
        let (is_notable, reason) = ENTRIES.with_borrow(|entries| {
            let own = entries
                .iter()
                .filter(|it| it.number > self.0 && it.root == root);
            let failure = own.clone().rfind(|entry| !entry.has_succeeded());
            (
                own.clone().any(Entry::is_notable),
                failure.and_then(|entry| entry.transcript.reason()),
            )
        });
        if LAST_NUMBER.get() > self.0 {
            repaint(root);
        }

        let has_opened = OPENED_FOR.with_borrow_mut(|calls| calls.remove(&call.call));
        if has_opened && result.is_ok() && !is_notable {
            tasks::logged(panels::close(&format!("{root}{SUFFIX}")));
        }

        let focus = (is_covered && is_refused).then_some(call);
        if !call.is_interactive() || !is_notable && !is_refused || show(root, focus).is_err() {
            return result;
        }
        if is_refused && let Some(reason) = reason {
            return Err(refusal(&format!("{reason:.120}")));
        }
        result
    }
}

/// `Git output`
pub fn command(call: &Call, root: &str) -> Result {
    if call.is_interactive() {
        return show(root, Some(call));
    }
    let lines = rows(root)
        .into_iter()
        .filter(|row| row.id != END)
        .map(|row| String::from_iter(row.segments.into_iter().map(|segment| segment.text)) + "\n");
    call.print(&String::from_iter(lines))
}

fn show(root: &str, focus: Option<&Call>) -> Result {
    let options = Panel {
        name: format!("{root}{SUFFIX}"),
        side: BOTTOM,
        size: 0,
        activate: "GitOpen".into(),
        toggle: String::new(),
    };
    keys::bind(&options.name, keys::OUTPUT);
    panels::show(
        &options,
        &rows(root),
        Some(END),
        focus.map(|call| call.call),
    )
}

fn repaint(root: &str) {
    let name = format!("{root}{SUFFIX}");
    if panels::window_of(&name).is_some() {
        tasks::logged(panels::update(&name, &rows(root), Some(END)));
    }
}

fn rows(root: &str) -> Vec<Row> {
    let mut rows = ENTRIES.with_borrow(|entries| {
        let own = entries.iter().filter(|entry| entry.root == root);
        Vec::from_iter(own.flat_map(Entry::rows))
    });
    RUNNING.with_borrow(|running| {
        let own = running.values().filter(|(directory, _)| directory == root);
        rows.extend(own.flat_map(|(_, rows)| rows).cloned());
    });

    if rows.is_empty() {
        rows.push(Row::new("empty", 0).text("No command has changed anything yet", "ui.virtual"));
    }
    rows.push(Row::new(END, 0));
    rows
}

impl Entry {
    fn has_succeeded(&self) -> bool {
        self.status == ExitStatus::Code(0)
    }

    /// The tool expects some failures, and reports the others.
    fn is_notable(&self) -> bool {
        self.offer.is_some() || self.has_succeeded() && self.transcript.is_notable()
    }

    fn rows(&self) -> Vec<Row> {
        let number = self.number;
        let row = |kind: &str| Row::new(format!("{kind}:{number}"), 0);
        let status = match self.status {
            ExitStatus::Code(0) => String::new(),
            ExitStatus::Code(code) => format!(" (exit code {code})"),
            ExitStatus::Signal(signal) => format!(" (signal {signal})"),
        };
        let title = row("command").text(format!("$ {}", self.command), "keyword");
        let mut rows = vec![title.text(status, "error")];
        if let count @ 1.. = self.transcript.dropped_count {
            let note = format!("{count} earlier lines are not kept");
            rows.push(row("dropped").text(note, "ui.virtual"));
        }
        for (index, line) in self.transcript.lines.iter().enumerate() {
            let row = Row::new(format!("line:{number}:{index}"), 0);
            rows.push(styled(row, &line.segments));
        }
        if let Some((label, _)) = &self.offer {
            let offer = row("offer").text(format!("→ {label}"), "markup.link");
            rows.push(offer.text("  click, or N in the git menu", "ui.virtual"));
        }
        rows
    }
}

fn styled(row: Row, segments: &Segments) -> Row {
    (segments.iter()).fold(row, |row, (text, style)| row.text(text, style))
}
