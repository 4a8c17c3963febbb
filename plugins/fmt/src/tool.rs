//! The tool itself: hears of a Put, has the text formatted, proposes what came of it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::config::ConfigFile;
use crate::formatters::{Settings, command};
use crate::plan::{Plan, plan, restore_conventions};
use apex::tool::types::{Entry, Error, Event, Span};
use apex::tool::{desk, editor, process, project, proposals, session, timers};
use exports::apex::tool::{alarms, children, follower, lifecycle, outcomes, save_hook};

wit_bindgen::generate!({
    path: "../../wit/1.1",
    // Only what this tool uses: apex looks at what is there.
    inline: "
        package apex:fmt;
        world fmt {
            import apex:tool/session@1.1.0;
            import apex:tool/proposals@1.1.0;
            import apex:tool/desk@1.1.0;
            import apex:tool/editor@1.1.0;
            import apex:tool/project@1.1.0;
            import apex:tool/process@1.1.0;
            import apex:tool/timers@1.1.0;
            export apex:tool/lifecycle@1.1.0;
            export apex:tool/follower@1.1.0;
            export apex:tool/outcomes@1.1.0;
            export apex:tool/save-hook@1.1.0;
            export apex:tool/children@1.1.0;
            export apex:tool/alarms@1.1.0;
        }
    ",
    world: "apex:fmt/fmt",
    generate_all,
});
export!(Fmt);

/// The position among save hooks, and how long a Put waits for this one.
const HOOK_ORDER: u32 = 200;
const HOOK_MS: u32 = 1500;
/// The causes of a `saved` event that are the user's: Put and Putall.
const CAUSES: [u32; 2] = [0, 2];
/// The cause of a `saved` event for a save by a tool.
const BY_TOOL: u32 = 1;
/// As many code points as are never more than 1 MiB of UTF-8, the most that one read gives.
const PIECE: u64 = 1 << 18;
/// Longest text in bytes: what is proposed must fit into one proposal.
const LENGTH_MAX: usize = 3 << 20;
/// Most formatters at once; the other texts wait.
const RUNS_MAX: usize = 4;
/// How long a formatter may take, in milliseconds.
const RUN_MS: u64 = 30_000;
/// Longest output of a formatter in bytes: what is proposed must fit into one proposal.
const OUTPUT_MAX: usize = LENGTH_MAX + LENGTH_MAX / 4;
/// How often one Put leads to a run, where other tools change the text meanwhile.
const TRIES_MAX: u32 = 3;
/// Levels of `desk.log`.
const INFO: u32 = 2;
/// Codes of an error that say: the text has moved on.
const MOVED_ON: [u32; 3] = [5, 8, 12];
const NOT_GRANTED: u32 = 1;
const PENDING_GRANT: u32 = 2;
const NOT_FOUND: u32 = 3;
const FAILED: u32 = 11;
/// Only the message of `process.start` tells a missing program from a missing directory.
const NO_PROGRAM: &str = "there is no program";
/// Marks of a buffer: it is modified; its file is not valid UTF-8.
const MODIFIED: u64 = 1;
const LOSSY: u64 = 16;

/// A text that is to be formatted.
#[derive(Clone)]
struct Text {
    buffer: u64,
    version: u64,
    path: String,
    tries: u32,
}

/// A formatter at work.
struct Run {
    text: Text,
    program: String,
    input: Vec<u8>,
    /// How much of the input was taken.
    taken: usize,
    output: Vec<u8>,
    errors: Vec<u8>,
    /// Whether it was ended.
    is_over: bool,
}

/// What is under way: formatters by their numbers, texts that wait for one, and texts by their
/// proposals.
#[derive(Default)]
struct Work {
    runs: BTreeMap<u64, Run>,
    waiting: VecDeque<Text>,
    proposed: BTreeMap<u64, Text>,
    /// Saved files that wait for a trust decision or for another tool's save, by buffer.
    deferred: BTreeMap<u64, Text>,
    /// The problems that the user has been shown.
    reported: BTreeSet<String>,
    /// The Puts that wait for a formatter, by buffer.
    puts: BTreeMap<u64, u64>,
    /// The buffers whose next `saved` event belongs to a Put that the hook has handled.
    hooked: BTreeSet<u64>,
}

static WORK: Mutex<Work> = Mutex::new(Work {
    runs: BTreeMap::new(),
    waiting: VecDeque::new(),
    proposed: BTreeMap::new(),
    deferred: BTreeMap::new(),
    reported: BTreeSet::new(),
    puts: BTreeMap::new(),
    hooked: BTreeSet::new(),
});

struct Fmt;

impl lifecycle::Guest for Fmt {
    fn start(_settings: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        // Without the hook, as in a replay, files are changed after they are saved.
        editor::hook_put(HOOK_ORDER, HOOK_MS).ok();
        Ok(lifecycle::Interest {
            follow: vec!["buffer:*".to_owned()],
            history: false,
        })
    }

    fn stop() {}
}

impl save_hook::Guest for Fmt {
    fn before_put(put: u64, buffer: u64) -> bool {
        work().hooked.insert(buffer);
        work().puts.insert(buffer, put);
        work().deferred.remove(&buffer);
        let result = session::buffer(buffer).and_then(|info| {
            format(Text {
                buffer,
                version: info.version,
                path: info.name,
                tries: 0,
            })
        });
        if let Err(error) = result {
            desk::log(INFO, &error.message);
        }
        continue_puts();
        false
    }
}

/// Continues the Puts for which no formatter is running or queued.
fn continue_puts() {
    let Work {
        runs,
        waiting,
        puts,
        ..
    } = &mut *work();
    let running = runs
        .values()
        .filter(|run| !run.is_over)
        .map(|run| &run.text);
    let busy: BTreeSet<u64> = running.chain(&*waiting).map(|text| text.buffer).collect();
    for (_, put) in puts.extract_if(.., |buffer, _| !busy.contains(buffer)) {
        editor::continue_put(put);
    }
}

impl follower::Guest for Fmt {
    fn apply(batch: Vec<Entry>) -> Result<(), Error> {
        // Two Puts of one buffer in one batch are one text to format.
        let mut puts = BTreeMap::new();
        let mut resumed = BTreeMap::new();
        for entry in batch {
            match &entry.event {
                Event::Other(other) if other.kind == "trust" => {
                    resumed.append(&mut work().deferred)
                }
                Event::Saved(saved)
                    if CAUSES.contains(&saved.cause) && work().hooked.remove(&saved.buffer) =>
                {
                    continue;
                }
                Event::Saved(saved) => {
                    let deferred = work().deferred.remove_entry(&saved.buffer);
                    resumed.extend(deferred.filter(|_| saved.cause == BY_TOOL));
                }
                _ => {}
            }
            if let Event::Saved(saved) = entry.event
                && CAUSES.contains(&saved.cause)
            {
                let text = Text {
                    buffer: saved.buffer,
                    version: saved.version,
                    path: saved.path,
                    tries: 0,
                };
                puts.insert(text.buffer, text);
            }
        }
        resumed.into_values().for_each(again);
        // One file that cannot be formatted is no reason to leave the next.
        let outcomes: Vec<_> = puts.into_values().map(format).collect();
        outcomes.into_iter().collect()
    }
}

impl children::Guest for Fmt {
    fn output(process: u64, channel: u32, bytes: Vec<u8>) {
        let mut work = work();
        let Some(run) = work.runs.get_mut(&process) else {
            return;
        };
        if run.output.len() + run.errors.len() + bytes.len() > OUTPUT_MAX {
            run.end(process, "its output is too long");
        } else if channel == 1 {
            run.output.extend(bytes);
        } else {
            run.errors.extend(bytes);
        }
    }

    fn writable(process: u64) {
        if let Some(run) = work().runs.get_mut(&process) {
            feed(process, run);
        }
    }

    fn exited(process: u64, code: i32, signal: i32) {
        let ended = work().runs.remove(&process);
        timers::cancel(process);
        let ended = match ended {
            // The log says why it was ended.
            Some(run) if run.is_over => Ok(()),
            Some(run) if code == 0 => take(run),
            Some(run) => complain(&run, code, signal),
            None => Ok(()),
        };
        if let Err(error) = ended {
            desk::log(INFO, &error.message);
        }
        // Not every text needs a formatter: those behind it must not wait for another end.
        while let Some(text) = next_waiting() {
            if let Err(error) = format(text) {
                desk::log(INFO, &error.message);
            }
        }
        continue_puts();
    }
}

/// Returns a text that waits, if there is room for a formatter.
fn next_waiting() -> Option<Text> {
    let mut work = work();
    let has_room = work.runs.len() < RUNS_MAX;
    has_room.then(|| work.waiting.pop_front()).flatten()
}

impl alarms::Guest for Fmt {
    fn fired(tag: u64) {
        if let Some(run) = work().runs.get_mut(&tag) {
            run.end(tag, "it timed out");
        }
    }
}

impl Run {
    /// Ends a formatter of which nothing is wanted any more.
    fn end(&mut self, id: u64, why: &str) {
        self.is_over = true;
        process::kill(id);
        let path = &self.text.path;
        desk::log(
            INFO,
            &format!("{} was stopped for {path}: {why}", self.program),
        );
    }
}

impl outcomes::Guest for Fmt {
    fn decided(id: u64, outcome: Result<Vec<outcomes::Landed>, Error>) {
        let Some(text) = work().proposed.remove(&id) else {
            return;
        };
        if let Err(error) = outcome {
            if MOVED_ON.contains(&error.code) {
                again(text);
            } else {
                desk::log(INFO, &format!("{}: {}", text.path, error.message));
            }
        }
    }
}

/// Has the text formatted that has just been put, in place of what it was before.
fn format(text: Text) -> Result<(), Error> {
    {
        let mut work = work();
        work.waiting.retain(|other| other.buffer != text.buffer);
        let old = work
            .runs
            .iter_mut()
            .find(|(_, run)| run.text.buffer == text.buffer && !run.is_over);
        if let Some((id, run)) = old {
            run.end(*id, "the file was saved again");
        }
        if work.runs.len() >= RUNS_MAX {
            work.waiting.push_back(text);
            return Ok(());
        }
    }
    let info = match session::buffer(text.buffer) {
        Ok(info) => info,
        Err(error) if error.code == NOT_FOUND => return Ok(()),
        Err(error) => return Err(error),
    };
    if info.marks & LOSSY != 0 {
        // Of bytes that are no text a formatter makes something else.
        return Ok(());
    }
    if info.version != text.version {
        again(text);
        return Ok(());
    }
    match start(text.clone(), info.length) {
        // The daemon is asking the user whether to trust the project.
        Err(error) if error.code == PENDING_GRANT => defer(Text { tries: 0, ..text }),
        Err(error) if error.code == NOT_GRANTED => {
            desk::log(
                INFO,
                &format!("{} was not formatted: {}", text.path, error.message),
            );
        }
        Err(error) => report_once(&text, info.directory, error.message)?,
        Ok(()) => {}
    }
    Ok(())
}

/// Starts the formatter that the project wants for a file, if any.
fn start(text: Text, length: u64) -> Result<(), Error> {
    let value = |key| desk::setting(key).unwrap_or_default();
    let settings = Settings {
        off: value("tool.fmt.off"),
        edition: value("tool.fmt.edition"),
    };
    let has_server = desk::setting(&format!("tool.lsp.formats.{}", text.buffer))
        .is_some_and(|value| value == "on");
    if has_server || command(&text.path, &settings).is_none() {
        return Ok(());
    }
    let file: BTreeMap<_, _> = project::buffer_settings(text.buffer)?.into_iter().collect();
    // Trust applies to the resolved path, so the formatter must find its configuration from there.
    let path = file.get("project.file");
    let Some(path) = path.filter(|_| !file.contains_key("encoding")) else {
        return Ok(());
    };
    let directory = &path[..path.rfind('/').unwrap_or(0).max(1)];
    let root = file.get("project.root").map_or(directory, String::as_str);
    let plan = plan(path, root, &settings, &|name| {
        config_files(text.buffer, name)
    });
    let failed = |message| Error {
        code: FAILED,
        message,
        retry: false,
    };
    let Some(Plan { words, needs_trust }) = plan.map_err(failed)? else {
        desk::log(
            INFO,
            &format!("skipped {path}: ignored, or no style is configured"),
        );
        return Ok(());
    };
    let Some(input) = read(text.buffer, length)? else {
        desk::log(INFO, &format!("{path} is too long to format"));
        return Ok(());
    };
    if input.contains(&0) {
        return Ok(());
    }
    if needs_trust {
        project::require_trust(text.buffer, &words[0])?;
    }
    let id = process::start(&words, directory, &[]).map_err(|error| match error.code {
        NOT_FOUND if error.message.starts_with(NO_PROGRAM) => {
            failed(format!("{}; install it or set tool.fmt.off", error.message))
        }
        _ => error,
    })?;
    let mut run = Run {
        text,
        program: words[0].clone(),
        input,
        taken: 0,
        output: Vec::new(),
        errors: Vec::new(),
        is_over: false,
    };
    feed(id, &mut run);
    timers::set(RUN_MS, id)?;
    work().runs.insert(id, run);
    Ok(())
}

fn config_files(buffer: u64, name: &str) -> Result<Vec<ConfigFile>, String> {
    let files = project::config_files(buffer, name).map_err(|error| error.message)?;
    let convert = |project::ConfigFile { directory, text }| ConfigFile { directory, text };
    Ok(files.into_iter().map(convert).collect())
}

fn defer(text: Text) {
    work().deferred.insert(text.buffer, text);
}

/// Shows a problem in `+Errors` the first time that it occurs.
fn report_once(text: &Text, directory: String, problem: String) -> Result<(), Error> {
    let line = format!("fmt: {} was not formatted: {problem}\n", text.path);
    if work().reported.insert(problem) {
        desk::log(INFO, &line);
        proposals::propose(&[proposals::Change::Errors((directory, line))])?;
    }
    Ok(())
}

/// Returns the text of a buffer; none when it is too long.
fn read(buffer: u64, length: u64) -> Result<Option<Vec<u8>>, Error> {
    let (mut bytes, mut q0) = (Vec::new(), 0);
    while q0 < length {
        let q1 = length.min(q0 + PIECE);
        bytes.extend(session::read(buffer, Span { q0, q1 })?.into_bytes());
        if bytes.len() > LENGTH_MAX {
            return Ok(None);
        }
        q0 = q1;
    }
    Ok(Some(bytes))
}

/// Gives a formatter what it takes of its text.
fn feed(id: u64, run: &mut Run) {
    match process::write(id, &run.input[run.taken..]) {
        Ok(taken) => run.taken += usize::try_from(taken).unwrap_or(0),
        // It has ended, and that will be told.
        Err(_) => return,
    }
    if run.taken == run.input.len() {
        process::close_stdin(id);
    }
}

/// Proposes what a formatter made of a text, and a Put of it.
fn take(run: Run) -> Result<(), Error> {
    let Run {
        text,
        program,
        input,
        output,
        ..
    } = run;
    if input == output {
        return Ok(());
    }
    let Ok(formatted) = String::from_utf8(output) else {
        desk::log(
            INFO,
            &format!("{program} printed invalid UTF-8 for {}", text.path),
        );
        return Ok(());
    };
    if formatted.is_empty() {
        desk::log(
            INFO,
            &format!("{program} printed nothing for {}", text.path),
        );
        return Ok(());
    }
    let formatted = restore_conventions(&String::from_utf8_lossy(&input), formatted);
    if formatted.as_bytes() == input {
        return Ok(());
    }
    let replacement = proposals::Replacement {
        buffer: text.buffer,
        base: text.version,
        text: formatted,
    };
    let put = (text.buffer, text.version);
    let changes = [
        proposals::Change::Replace(replacement),
        proposals::Change::Put(put),
    ];
    match proposals::propose(&changes) {
        Ok(id) => {
            work().proposed.insert(id, text);
        }
        Err(error) if MOVED_ON.contains(&error.code) => again(text),
        Err(error) => return Err(error),
    }
    Ok(())
}

/// Formats a text again that another tool has changed and put. What the user is typing waits for
/// the next Put.
fn again(text: Text) {
    let Ok(info) = session::buffer(text.buffer) else {
        return;
    };
    if info.marks & MODIFIED != 0 {
        return defer(text);
    }
    if text.tries + 1 >= TRIES_MAX {
        return;
    }
    let text = Text {
        version: info.version,
        tries: text.tries + 1,
        ..text
    };
    if let Err(error) = format(text) {
        desk::log(INFO, &error.message);
    }
}

/// Shows what a formatter says of a text that it does not take.
fn complain(run: &Run, code: i32, signal: i32) -> Result<(), Error> {
    let info = session::buffer(run.text.buffer)?;
    let mut words = String::from_utf8_lossy(&run.errors).into_owned();
    if words.trim().is_empty() {
        words = format!("{} exited with code {code}, signal {signal}\n", run.program);
    }
    // rustup installs a `rustfmt` that only says that the real one is missing.
    if run.program == "rustfmt" && words.contains("is not installed for") {
        return report_once(&run.text, info.directory, words.trim_end().to_owned());
    }
    // What it read came from no file; an address is of use only with the file's name.
    let words = words
        .replace("<stdin>", &run.text.path)
        .replace("<standard input>", &run.text.path);
    proposals::propose(&[proposals::Change::Errors((info.directory, words))])?;
    Ok(())
}

fn work() -> MutexGuard<'static, Work> {
    WORK.lock().unwrap_or_else(PoisonError::into_inner)
}
