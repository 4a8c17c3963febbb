//! One-file tools: their life in the plugin directory, their errors, and the SDK.

mod causes;
mod comparisons;
mod history;
mod long_commands;
mod node_fs;
mod packages;
mod passwords;
mod safety;
mod sleep;

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::{Path, PathBuf};

use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Home, Peer, Pty};

use super::{note, state};

/// A body starts on its last line, which is line 6.
const HEADER: &str = r#"// apex-tool
// want = [{ cap = "shard.follow", scope = "buffer:*" },
//   { cap = "shard.propose", scope = "buffer:*" }, WANTS]
// summary = "A test."
// limits = { LIMITS }
import apex from "apex"; "#;

struct Author {
    home: Home,
    script: PathBuf,
}

impl Author {
    /// Opens a file without a UI.
    fn new(contents: &str) -> Self {
        let home = Home::new();
        home.precompile_script_engine();
        home.ok(&["new", "main"]);
        home.ok(&["open", text(&home.file("a.txt", contents.as_bytes()))]);
        let script = home.plugins().canonicalize().unwrap().join("t.js");
        Self { home, script }
    }

    fn write_with(&self, wants: &str, limits: &str, body: &str) {
        let header = HEADER.replace("WANTS", wants).replace("LIMITS", limits);
        fs::write(&self.script, header + body).unwrap();
    }

    fn write(&self, body: &str) {
        self.write_with("", "", body);
    }

    /// Grants the script, and waits until it offers a command.
    fn start(&self, command: &str) {
        self.home.ok(&["tool", "grant", "t"]);
        self.wait_command(command);
    }

    fn wait_command(&self, command: &str) {
        Peer::follow(&self.home).wait(|peer| peer.state().meta().tool_of(command).map(drop));
    }

    /// Runs a command in the file's window, and returns its output or its error.
    fn exec(&self, command: &str) -> Result<String, String> {
        let path = self.home.files().join("a.txt");
        let window = Peer::follow(&self.home)
            .wait(|peer| peer.buffer(&path)?.1.views().find_map(|it| it.0.window()));
        let window = window.raw().to_string();
        let ended = self.home.run(&["window", "-w", &window, "exec", command]);
        match ended.code {
            Some(0) => Ok(ended.text()),
            _ => Err(ended.stderr),
        }
    }

    fn place(&self, line: usize) -> String {
        format!("{}:{line}:", self.script.display())
    }

    fn wait_note(&self, words: &str) -> serde_json::Value {
        self.home.wait_tool("t", |tool| note(tool).contains(words))
    }

    fn wait_log(&self, words: &str) -> String {
        let patience = Patience::new();
        loop {
            let log = self.home.ok(&["tool", "log", "t"]);
            if log.contains(words) {
                return log;
            }
            patience.check(|| format!("{words:?} is not in\n{log}"));
        }
    }
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    assert!(
        parts.iter().all(|part| text.contains(part)),
        "{parts:?}: {text}"
    );
}

#[test]
fn a_grant_covers_one_text_and_a_development_grant_covers_every_valid_one() {
    let author = Author::new("");
    let version = |name: &str| format!("apex.command('{name}', '', (call) => call.print('ran'));");
    author.write(&version("One"));
    author.home.wait_tool("t", |tool| state(tool) == "waiting");
    author.start("One");
    author.write(&version("Two"));
    author.wait_note("changed since the grant");
    assert_eq!(author.exec("One").unwrap(), "ran\n");
    author
        .home
        .ok(&["tool", "grant", "--dev", text(&author.script)]);
    author.wait_command("Two");
    for (body, line, why) in [
        ("\nlet = = 1;", Some(7), "SyntaxError"),
        ("import './other.js';", None, "cannot import \"./other.js\""),
    ] {
        author.write(body);
        let place = line.map_or(format!("{}: ", text(&author.script)), |it| author.place(it));
        assert_has(note(&author.wait_note(why)), &[&place]);
        let checked = author.home.run(&["tool", "check", text(&author.script)]);
        assert_has(&checked.stderr, &[&place, why]);
    }
    author.write_with("{ cap = 'flying' }", "", "");
    assert_has(note(&author.wait_note("flying")), &[&author.place(3)]);
    assert_eq!(author.exec("Two").unwrap(), "ran\n");
    author.write(&version("Three"));
    author.wait_command("Three");

    let component = author.script.with_extension("wasm");
    fs::write(&component, "").unwrap();
    author.home.wait_tool("t", |tool| {
        tool["path"].as_str().unwrap().ends_with("t.wasm")
    });
    author.write(&version("Four"));
    fs::remove_file(component).unwrap();
    author.wait_command("Four");
}

#[test]
fn errors_name_the_line_of_the_script() {
    let author = Author::new("");
    author.write("\nmissing();");
    author.home.ok(&["tool", "grant", "t"]);
    assert_has(
        note(&author.wait_note("ReferenceError")),
        &[&author.place(7)],
    );
    author.write("await new Promise((resolve) => setTimeout(resolve));");
    author.home.ok(&["tool", "grant", "t"]);
    author.wait_note("top-level await");
    author.write(
        "apex.command('Throw', '', () => null.x);
        apex.command('Reject', '', async (call) => { await call.buffer.setText('a'); null.x; });
        apex.command('Refused', '', () => apex.notify('x'));
        apex.command('Half', '', (call) => call.buffer.setText('🦀'[0]));
        apex.command('Deep', '', function deep() { return deep() + 1; });
        apex.command('Lost', '', () => { Promise.reject(new Error('handled')).catch(() => {});
            Promise.reject(new Error('lost')); });
        apex.command('Timer', '', () => { setTimeout(() => { throw new Error('late'); }); });
        apex.command('Fail', '', () => apex.fail('no\\x1b[2J'));",
    );
    author.start("Fail");
    for (command, line, why) in [
        ("Throw", 6, "TypeError"),
        ("Reject", 7, "TypeError"),
        ("Refused", 8, "notify"),
        ("Half", 9, "lone surrogates"),
        ("Deep", 10, "RangeError"),
    ] {
        assert_has(
            &author.exec(command).unwrap_err(),
            &[&author.place(line), why],
        );
    }
    let failure = author.exec("Fail").unwrap_err();
    assert!(
        !failure.contains("t.js") && !failure.contains('\x1b'),
        "{failure}"
    );
    author.exec("Lost").unwrap();
    author.exec("Timer").unwrap();
    let log = author.wait_log("late");
    assert_has(&log, &[&author.place(12), &author.place(13)]);
    assert!(!log.contains("handled"), "{log}");
    assert_eq!(author.home.tool("t").unwrap()["restarts"], 0);
}

#[test]
fn endless_loops_and_exhausted_memory_are_contained() {
    let author = with_real(Deadline::ToolCall, || Author::new(""));
    let body = "const fill = () => { for (const all = []; ; ) all.push(new ArrayBuffer(1e6)); };
        apex.command('Loop', '', () => { setTimeout(function spin() { for (;;) Math.abs(1); }); });
        apex.command('Fill', '', fill);
        apex.command('Leak', '', () => { for (;;) apex.all = [apex.all, new ArrayBuffer(1e3)]; });";
    author.write_with("", "memory-mib = 16, call-ms = 1000", body);
    author.start("Loop");
    assert_has(&author.exec("Fill").unwrap_err(), &["out of memory"]);
    author.exec("Loop").unwrap();
    assert_has(
        &author.wait_log("still running"),
        &["spin", &author.place(7)],
    );
    author.home.wait_tool("t", |tool| {
        tool["restarts"] == 1 && state(tool) == "running"
    });
    author.wait_command("Leak");
    assert_has(&author.exec("Leak").unwrap_err(), &["16 MiB"]);
}

#[test]
fn the_sdk_counts_code_points_and_awaits_programs_and_requests() {
    let author = Author::new("🦀a é\r\n🦀🦀a\n");
    let body = r#"
        import * as session from "apex:tool/session@1.2.0";
        const show = (...values) => JSON.stringify(values);
        apex.on("edit", (buffer) => {
            console.log("edited", buffer.lineAt(buffer.length - 1).text, { id: 1n });
        });
        apex.command("Text", "", async ({ buffer }) => {
            const [copy, found] = [buffer.snapshot(), buffer.matches(/a/)];
            await buffer.replace({ start: 0, end: 0 }, "new ");
            await buffer.edit(found.map((match) => ({ ...match, text: "𝐀" })));
            const indices = [0, 1, 7, 8, 9].map((position) => copy.index(position));
            const positions = [1, 2, 9, 11].map((index) => copy.position(index));
            apex.fail(show(buffer.read(), indices, positions, typeof session.me()));
        });
        apex.command("Run", "", async (call) => {
            const input = "é🦀".repeat(200_000);
            const { code, stdout } = await apex.run(["cat"], { input });
            const files = await apex.files.list(call.buffer.directory);
            const lossy = apex.decode(Uint8Array.of(97, 255, 195, 169));
            call.print(show(code, stdout === input, lossy, files, call.args));
        });"#;
    let wants = format!(
        "{{ cap = 'process.run', scope = 'cat', directory = '/' }}, \
         {{ cap = 'dir.read', scope = '{}' }}",
        text(&author.home.files())
    );
    author.write_with(&wants, "call-ms = 10000", body);
    author.start("Run");
    let expected = r#"["new 🦀𝐀 é\r\n🦀🦀𝐀\n",[0,2,9,11,12],[0,1,7,8],"bigint"]"#;
    assert_has(&author.exec("Text").unwrap_err(), &[expected]);
    author.wait_log(r#"edited 🦀🦀𝐀 {"id":"1n"}"#);
    let expected = "[0,true,\"a\u{fffd}é\",[\"a.txt\"],\"x  y\"]\n";
    assert_eq!(author.exec("Run x  y").unwrap(), expected);
}

#[test]
fn the_bookmarks_example_passes_its_test() {
    let home = Home::new();
    home.file(
        "bookmarks.js",
        include_bytes!("../../../plugins/script/examples/bookmarks.js"),
    );
    home.file(
        "a.test",
        include_bytes!("../../../plugins/script/examples/bookmarks.test"),
    );
    home.ok(&["tool", "test", "bookmarks.js", "a.test"]);
}

#[test]
fn tracked_ranges_and_changes_follow_edits() {
    let author = Author::new("🦀 one two\n");
    author.write(
        "let ranges, copy;
        apex.command('Track', '', ({ buffer }) => {
            ranges = buffer.matches(/\\w+/).map((word) => buffer.track(word));
            copy = [...buffer.read()];
        });
        apex.command('Release', '', () => ranges[0].release());
        apex.on('edit', (buffer, changes) => {
            for (const { start, end, text } of changes) copy?.splice(start, end - start, ...text);
            const places = ranges?.map(({ start, end }) => `${start}-${end}`);
            console.log(`${places} ${copy?.join('') === buffer.read()}`);
        });",
    );
    author.start("Release");
    for (commands, expected) in [
        (&["Track", "Edit ,x/ /c/ é /"][..], "4-7,10-13 true"),
        (&["Edit ,x/one/d"], "4-4,7-10 true"),
        (&["Edit ,c/two, and one/"], "9-12,0-3 true"),
        (&["Release", "Edit 0i/>/"], "9-12,1-4 true"),
    ] {
        for command in commands {
            author.exec(command).unwrap();
        }
        author.wait_log(expected);
    }
}

#[test]
fn an_edit_reads_only_the_tracked_ranges_that_it_touches() {
    let author = Author::new(&"word ".repeat(50));
    author.write(
        "let last, readCount = 0;
        apex.command('Track', '', ({ buffer }) => {
            last = buffer.matches(/\\w+/).map((word) => buffer.track(word)).pop();
            const read = buffer.read.bind(buffer);
            buffer.read = (range) => (readCount++, read(range));
        });
        apex.on('edit', () => console.log(`after ${readCount} reads, last at ${last?.start}`));",
    );
    author.start("Track");

    author.exec("Track").unwrap();
    author.exec("Edit #0,#10 x/o/c/oo/").unwrap();
    author.wait_log("after 2 reads, last at 247");
}

#[test]
fn mistakes_say_what_to_write_instead() {
    let author = Author::new("");
    let mistakes = [
        (
            "apex.registerCommand()",
            "apex.registerCommand does not exist; did you mean command?",
        ),
        ("call.buffer.getLine(0)", "did you mean line?"),
        (
            "apex.open('/a')",
            r#"add { cap = "file.open", scope = "*" }"#,
        ),
        ("apex.bind('+p', {})", "a scope is { output"),
        ("apex.onGutterClick('Missing')", "no command Missing"),
        ("call.buffer.decorate([])", "a layer's name"),
        ("panel.show([], { focus: true })", "{ focus: call }"),
        ("panel.show([{ id: 'a' }])", "needs a text"),
        (
            "panel.show([{ expanded: true }])",
            "did you mean isExpanded?",
        ),
    ];
    let bodies = mistakes.map(|(body, _)| format!("() => {body}")).join(", ");
    author.write(&format!(
        "const panel = apex.panel('+p', {{ activate: 'Nope' }});
        apex.command('Try', '', (call) => [{bodies}][call.args]());"
    ));
    let keys = "// keys = { Ctrl-B = 'Try', Alt-Shift-J = 'Absent' }\nimport";
    let source = fs::read_to_string(&author.script).unwrap();
    fs::write(&author.script, source.replacen("import", keys, 1)).unwrap();
    author.start("Try");
    for (index, (_, advice)) in mistakes.iter().enumerate() {
        assert_has(
            &author.exec(&format!("Try {index}")).unwrap_err(),
            &[advice],
        );
    }
    let log = author.wait_log("Ctrl-B: apex's own binding");
    assert_has(&log, &["no command Nope", "no command Absent"]);

    let home = &author.home;
    let named = "// apex-tool\n// summary = ''\nimport { command } from 'apex';";
    home.file("named.js", named.as_bytes());
    let thrown = home.file("thrown.js", b"// apex-tool\n// summary = ''\nmissing();");
    home.file("a.test", b"file a\nopen a\nexpect log contains never\n");
    let test = |file: &str| home.run(&["tool", "test", file, "a.test"]).stderr;
    assert_has(&test("named.js"), &["import apex from"]);
    let report = test(text(&thrown));
    assert_has(&report, &[&format!("{}:3:", text(&thrown))]);
    assert!(!report.contains("tool reload"), "{report}");
    fs::write(&thrown, "// apex-tool\n// summary = ''\nlet = = 1;").unwrap();
    let granted = home.run(&["tool", "grant", "--dev", text(&thrown)]);
    assert_has(&granted.stderr, &["thrown.js:3:", "SyntaxError"]);
}

#[test]
fn a_new_script_passes_its_test_and_reloads_under_dev() {
    let author = Author::new("b a b\n");
    let home = &author.home;
    home.ok(&["tool", "new", "--lang", "script", "t"]);
    home.ok(&["tool", "test", "t/t.js", "t/tests/t.test"]);
    let dev = Pty::apex(home, &["tool", "dev", text(&home.files().join("t"))]);
    author.wait_command("T");
    author.exec("T").unwrap();
    Peer::follow(home).wait_buffer(Path::new("+t"), |list| *list.text() == "2 b\n1 a\n".into());
    let script = home.files().join("t/t.js");
    let source = fs::read_to_string(&script).unwrap();
    fs::write(script, source + "console.log('saved', 6 * 7);").unwrap();
    dev.wait_for("saved 42");
}

#[test]
fn the_sdk_reaches_services_http_storage_and_saves() {
    let author = Author::new("a  \n");
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = server.local_addr().unwrap();
    let provider = "// apex-tool\n// summary = ''\nimport apex from 'apex';
        apex.provide('double', (number, { caller }) => [number * 2, caller]);
        apex.command('Provided', '', () => {});";
    fs::write(author.script.with_file_name("other.js"), provider).unwrap();
    author.home.ok(&["tool", "grant", "other"]);
    author.wait_command("Provided");
    let body = r#"
        apex.beforeSave((buffer) => {
            return buffer.edit(buffer.matches(/ +$/m).map((it) => ({ ...it, text: "" })));
        });
        apex.command("Reach", "", async (call) => {
            apex.storage.set("é", await apex.ask("other.double", 21));
            const response = await apex.fetch(call.args);
            call.print(JSON.stringify([apex.storage.get("é"), response.status, response.json()]));
        });"#;
    let wants = format!(
        "{{ cap = 'service.call', scope = 'other.double' }}, \
         {{ cap = 'net.connect', scope = '{address}' }}"
    );
    author.write_with(&wants, "", body);
    author.start("Reach");
    std::thread::spawn(move || {
        let (stream, _) = server.accept().unwrap();
        let mut lines = BufReader::new(&stream).lines().map(Result::unwrap);
        lines.find(String::is_empty).unwrap();
        let response = "HTTP/1.1 201 Created\r\ncontent-length: 4\r\n\r\n\"é\"";
        (&stream).write_all(response.as_bytes()).unwrap();
    });
    let output = author.exec(&format!("Reach http://{address}/")).unwrap();
    assert_eq!(output, "[[42,\"t\"],201,\"é\"]\n");
    author.exec("Edit ,s/a/b/").unwrap();
    author.exec("Put").unwrap();
    assert_eq!(fs::read(author.home.files().join("a.txt")).unwrap(), b"b\n");
}

#[test]
fn the_stored_manifest_puts_its_actions_in_the_menu_and_the_palette() {
    let author = Author::new("one\n");
    let stored = include_str!("../../data/manifest-actions-1.js");
    fs::write(&author.script, stored).unwrap();
    author.start("Note");
    let mut ui = Pty::apex(&author.home, &[]);
    ui.wait_tag("a.txt");
    ui.keys("\x0b memo");
    ui.wait_for("Add a note");
    ui.keys("\x1b[27u\x0bNa");
    ui.wait_for("noted: add");
}
