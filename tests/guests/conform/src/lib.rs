//! A tool that calls every function of the interface and prints what it gets and hears. The same
//! tool in another language prints the very same text.
//!
//! The command `Conform` begins. Once all is done, the window `+conform` has a line `NAME VALUE`
//! for each call, then a line `SHARD AUTHOR EVENT` for each entry, shard by shard; `show.rs` says
//! how values are written.

#![cfg(target_family = "wasm")]

mod show;

use std::sync::Mutex;

use apex::tool::positions::{LineColumn, from_line_column, to_line_column};
use apex::tool::proposals::{self, Annotation, Board, Change, Edit, Layer, Replacement};
use apex::tool::types::{Entry, Error, Executed, Span, Splice};
use apex::tool::{desk, process, session, terminal, timers};
use exports::apex::tool::{alarms, children, commands, follower, lifecycle, outcomes};
use show::{Id, Show, shard};

wit_bindgen::generate!({
    path: "../../../wit",
    // The world full-tool without `transfer` and `plumber`, which have little time to answer and no
    // types that the others do not have.
    inline: "
        package apex:tests;
        world conform {
            include apex:tool/follower-tool@1.6.0;
            include apex:tool/command-tool@1.6.0;
            import apex:tool/process@1.6.0;
            import apex:tool/terminal@1.6.0;
            export apex:tool/alarms@1.6.0;
            export apex:tool/children@1.6.0;
        }
    ",
    world: "apex:tests/conform",
    generate_all,
});
export!(Conform);

/// No id, and more than a double holds.
const NOBODY: u64 = u64::MAX;
/// Most of the characters that go wrong.
const WORD: &str = "größer 🦀";
/// More than is taken at once of what a program is to read, in bytes.
const INPUT_LEN: usize = 1_100_000;

/// The command that is at work: its call, its buffer, its window.
static CALL: Mutex<(u64, u64, u64)> = Mutex::new((0, 0, 0));
/// The last proposal, by its place in [`changes`].
static STEP: Mutex<u32> = Mutex::new(0);
/// What must come before the next proposal: `decided`, or an event.
static AWAITED: Mutex<Vec<&str>> = Mutex::new(Vec::new());
/// What the program that runs has printed, by channel.
static OUTPUT: Mutex<[Vec<u8>; 2]> = Mutex::new([Vec::new(), Vec::new()]);
/// What was called and answered.
static CALLS: Mutex<String> = Mutex::new(String::new());
/// What was heard, behind its shard and its place there.
static HEARD: Mutex<Vec<(String, u64, String)>> = Mutex::new(Vec::new());

struct Conform;

impl lifecycle::Guest for Conform {
    fn start(settings: Vec<(String, String)>) -> Result<lifecycle::Interest, Error> {
        print("lifecycle.start", settings);
        Ok(lifecycle::Interest {
            follow: owned(&["buffer:/*", "meta"]),
            history: false,
        })
    }

    fn stop() {}
}

impl follower::Guest for Conform {
    fn apply(batch: Vec<Entry>) -> Result<(), Error> {
        for entry in batch {
            let (shard, event) = (shard(&entry.shard), entry.event.show());
            let line = format!("{shard} {} {event}\n", Id('a', entry.author).show());
            // The end of a buffer has the number 0, and comes last.
            let place = entry.seq.wrapping_sub(1);
            HEARD.lock().unwrap().push((shard, place, line));
            come(event.split('(').next().unwrap());
        }
        Ok(())
    }
}

impl commands::Guest for Conform {
    fn list_commands() -> Vec<commands::Command> {
        vec![commands::Command {
            name: "Conform".to_owned(),
            summary: "calls every function of the interface".to_owned(),
        }]
    }

    fn run(name: String, call: Executed) -> Result<bool, Error> {
        let (buffer, window) = (call.buffer, call.window);
        *CALL.lock().unwrap() = (call.call, buffer, window);
        print("commands.run", (name, call));
        use_session(buffer, window);
        use_positions(buffer);
        use_desk();
        use_others();
        propose();
        Ok(false)
    }
}

fn use_session(b: u64, w: u64) {
    let (start, all) = (span(0, 0), span(0, session::buffer(b).unwrap().length));
    print("session.me", Id('a', session::me()));
    print("session.label", session::label());
    print("session.buffers", session::buffers());
    print("session.windows", session::windows());
    print("session.focus", Id('w', session::focus()));
    print("session.buffer", session::buffer(b));
    print("session.buffer", session::buffer(NOBODY));
    print("session.read", session::read(b, all));
    print("session.read", session::read(b, span(2, 1)));
    print("session.lines", session::lines(b, 1, 2));
    print("session.lines", session::lines(NOBODY, 1, 2));
    print("session.find", session::find(b, all, "[a-z]+", 3));
    print("session.find", session::find(b, all, "(", 3));
    print("session.selection-of", session::selection_of(w, 0));
    print("session.selection-of", session::selection_of(w, 1));
    print("session.selection-of", session::selection_of(NOBODY, 0));
    print("session.address", session::address(b, start, "/two/"));
    print("session.address", session::address(b, start, "/no/"));
    print("session.file-digest", session::file_digest(b));
    print("session.file-digest", session::file_digest(NOBODY));
    let follow = |patterns: &[&str]| session::follow(&owned(patterns));
    print("session.follow", follow(&["buffer:/*", "meta", "layout"]));
    print("session.follow", follow(&["window:*"]));
    print("session.features", session::features());
}

fn use_positions(b: u64) {
    // Before, in the middle of and behind what the units count differently.
    let (line, column) = (1, 5);
    for unit in 0..4 {
        print("positions.to-line-column", to_line_column(b, 12, unit));
        let q = from_line_column(b, LineColumn { line, column }, unit);
        print("positions.from-line-column", q);
    }
}

fn use_desk() {
    desk::log(2, WORD);
    let notice = desk::notify(2, WORD);
    desk::clear(*notice.as_ref().unwrap());
    desk::clear(NOBODY);
    print("desk.notify", notice);
    print("desk.setting", desk::setting("tool.conform.word"));
    print("desk.setting", desk::setting("tool.conform.none"));
    print("desk.set", desk::set("tool.conform.own", WORD));
    print("desk.set", desk::set("tool.other.own", WORD));
    let rule = desk::add_rule(0, "[0-9]+", "port");
    desk::remove_rule(*rule.as_ref().unwrap_or(&NOBODY));
    desk::remove_rule(NOBODY);
    print("desk.add-rule", rule);
    print("desk.add-rule", desk::add_rule(0, "(", "port"));
    print("desk.take-commands", desk::take_commands(NOBODY, "port"));
    desk::done(NOBODY, Ok(()));
}

fn use_others() {
    print("timers.set", timers::set(1, 1));
    timers::cancel(1);
    timers::cancel(NOBODY);
    print("terminal.read", terminal::read(NOBODY, 1));
    print("terminal.send", terminal::send(NOBODY, b"\n"));
    start(&["true"], "/");
    start(&["no-such-program"], "/");
    start(&["cat"], "/no/such/directory");
    start(&[], "/");
    print("process.write", process::write(NOBODY, &[0]));
    process::close_stdin(NOBODY);
    process::kill(NOBODY);
}

fn start(argv: &[&str], directory: &str) -> u64 {
    let environment = [("WORD".to_owned(), WORD.to_owned())];
    let program = process::start(&owned(argv), directory, &environment);
    let id = *program.as_ref().unwrap_or(&0);
    print("process.start", program.map(|program| Id('p', program)));
    id
}

/// Makes the next proposal, or goes on with a timer behind the last.
fn propose() {
    let mut step = STEP.lock().unwrap();
    *step += 1;
    let changes = changes(*step);
    let deed = match *step {
        12 | 14 => "saved",
        15 | 16 => "selected",
        _ => "",
    };
    drop(step);
    if changes.is_empty() {
        return print("timers.set", timers::set(1, NOBODY));
    }
    let proposed = proposals::propose(&changes);
    let is_refused = proposed.is_err();
    print("proposals.propose", proposed);
    if is_refused {
        return propose();
    }
    *AWAITED.lock().unwrap() = vec!["decided", deed];
}

/// Takes note that something has come, and goes on if it was the last that was awaited.
fn come(what: &str) {
    let mut awaited = AWAITED.lock().unwrap();
    let is_awaited = awaited.contains(&what);
    awaited.retain(|awaited| *awaited != what && !awaited.is_empty());
    if is_awaited && awaited.is_empty() {
        drop(awaited);
        propose();
    }
}

/// The changes of a proposal; none behind the last.
fn changes(step: u32) -> Vec<Change> {
    let (_, buffer, window) = *CALL.lock().unwrap();
    let info = session::buffer(buffer).unwrap();
    let (base, word) = (info.version, WORD.to_owned());
    match step {
        1 => vec![edit(base, span(0, 0), "größer 🦀\n")],
        2 => vec![edit(base, span(NOBODY, NOBODY), "")],
        // The first is carried over the edit before; then somebody has changed that very text.
        3 => vec![edit(base - 1, span(0, 1), "O")],
        4 => vec![edit(base - 1, span(9, 10), "0")],
        5 => {
            let text = session::read(buffer, span(0, info.length)).unwrap();
            let text = text.replace("two", "2");
            vec![Change::Replace(Replacement { buffer, base, text })]
        }
        6 => vec![Change::Annotate(layer(buffer, base))],
        7 => vec![board("+board", word, 1)],
        8 => vec![Change::Select((window, span(1, 3)))],
        9 => vec![Change::Show((buffer, "2".to_owned()))],
        10 => vec![Change::TagSegment((window, word.clone(), word))],
        11 => vec![Change::Errors((info.directory, word + "\n"))],
        12 => {
            let put = Change::Put((buffer, base));
            vec![edit(base, span(0, 1), "G"), put]
        }
        13 => vec![Change::Put((buffer, base - 1))],
        14 => vec![Change::GetIfClean((buffer, base))],
        15 => vec![Change::Look((window, "O".to_owned()))],
        16 => {
            let place = format!("{}/b.txt:2", info.directory);
            vec![Change::Open(place)]
        }
        17 => vec![Change::Close(session::focus())],
        18 => vec![edit(base, span(0, 1), "g"), Change::Close(window)],
        19 => vec![Change::Other((word, "{}".to_owned()))],
        _ => vec![],
    }
}

fn edit(base: u64, at: Span, text: &str) -> Change {
    let text = text.to_owned();
    Change::Edit(Edit {
        buffer: CALL.lock().unwrap().1,
        base,
        splices: vec![Splice { at, text }],
    })
}

fn layer(buffer: u64, base: u64) -> Layer {
    let annotation = Annotation {
        at: span(0, 6),
        style: "error".to_owned(),
        severity: 4,
        message: WORD.to_owned(),
    };
    Layer {
        buffer,
        base,
        name: WORD.to_owned(),
        annotations: vec![annotation],
    }
}

fn board(name: &str, text: String, column: u64) -> Change {
    let name = name.to_owned();
    Change::Board(Board { name, text, column })
}

impl outcomes::Guest for Conform {
    fn decided(proposal: u64, outcome: Result<Vec<outcomes::Landed>, Error>) {
        print("outcomes.decided", (proposal, outcome));
        come("decided");
    }
}

impl alarms::Guest for Conform {
    fn fired(tag: u64) {
        print("alarms.fired", tag);
        let script = r#"printf "\000\377$WORD"; printf wrong >&2; exit 3"#;
        start(&["sh", "-c", script], "/");
    }
}

impl children::Guest for Conform {
    fn output(_process: u64, channel: u32, bytes: Vec<u8>) {
        OUTPUT.lock().unwrap()[channel as usize - 1].extend(bytes);
    }

    fn writable(process: u64) {
        print("children.writable", Id('p', process));
        let rest = vec![b'x'; INPUT_LEN - (1 << 20)];
        print("process.write", process::write(process, &rest));
        process::close_stdin(process);
    }

    fn exited(process: u64, code: i32, signal: i32) {
        let [out, errors] = std::mem::take(&mut *OUTPUT.lock().unwrap());
        print("children.output", (out, errors));
        print("children.exited", (Id('p', process), (code, signal)));
        match Id('p', process).show().as_str() {
            "p1" => {
                let (cat, input) = (start(&["cat"], "/"), vec![b'x'; INPUT_LEN]);
                print("process.write", process::write(cat, &input));
            }
            "p2" => process::kill(start(&["cat"], "/")),
            _ => finish(),
        }
    }
}

/// Shows all that was noted, and ends the command.
fn finish() {
    let mut text = CALLS.lock().unwrap().clone();
    let mut heard = HEARD.lock().unwrap();
    heard.sort_by(|a, b| (&a.0, a.1).cmp(&(&b.0, b.1)));
    text.extend(heard.iter().map(|(_, _, line)| line.as_str()));
    proposals::propose(&[board("+conform", text, 0)]).unwrap();
    let error = Error {
        code: 11,
        message: WORD.to_owned(),
        retry: false,
    };
    desk::done(CALL.lock().unwrap().0, Err(&error));
}

fn span(q0: u64, q1: u64) -> Span {
    Span { q0, q1 }
}

fn owned(words: &[&str]) -> Vec<String> {
    words.iter().map(|&word| word.to_owned()).collect()
}

fn print(name: &str, value: impl Show) {
    *CALLS.lock().unwrap() += &format!("{name} {}\n", value.show());
}
