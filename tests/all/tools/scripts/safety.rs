//! What a script cannot do to apex's own windows, or by accident to the user's text.

use super::*;

#[test]
fn no_call_reaches_the_window_of_permission_requests() {
    let author = Author::new("start");
    let routes = [
        "buffer.edit([{ start: 0, end: 1, version: 1, text: '' }])",
        "buffer.show('$')",
        "decorations.set(buffer.id, 1n, 'a', null, [], [])",
        "decorations.set(tag, 1n, 'a', null, [], [])",
        "apex.propose({ tag: 'tag-segment', val: [window.id, 'a', 'safe'] })",
        "window.select({ start: 0, end: 1 })",
        "window.execute('Tab 16')",
        "window.close()",
        "desk.takeCommands(window.id, 'port')",
        "apex.bind({ output: '+Grants' }, { F5: 'Try' })",
        "apex.output('+Trust', 'safe')",
        "apex.panel('/a/+Trust').show([])",
        "apex.open('/+Grants:1')",
        "apex.files.rename('/a', '/+Grants')",
    ];
    let bodies = routes.map(|route| format!("() => {route}")).join(", ");
    let body = format!(
        "import * as decorations from 'apex:tool/decorations@1.2.0';
        import * as desk from 'apex:tool/desk@1.2.0';
        import * as session from 'apex:tool/session@1.2.0';
        apex.command('Try', '', (call) => {{
            const window = apex.windows().find((it) => !apex.buffers().includes(it.buffer));
            const buffer = window.buffer;
            const tag = session.windows().find((it) => it.id === window.id).tag;
            return [{bodies}][call.args]();
        }});"
    );
    author.write_with("{ cap = 'file.open', scope = '*' }", "", &body);
    author.start("Try");
    author.write("");
    let mut pty = Pty::apex(&author.home, &[]);
    pty.wait_for("t has changed");
    pty.keys("\x1bxGrants\r");
    Peer::follow(&author.home).wait(|peer| peer.state().buffer_named("+Grants"));
    for (index, route) in routes.iter().enumerate() {
        let error = author.exec(&format!("Try {index}")).expect_err(route);
        assert!(error.contains("reserved for apex"), "{route}: {error}");
    }
}

/// In `typing`, an event handler plays the user and reads the result.
const TYPING: &str = "let wanted;
    apex.on('edit', async () => {
        if (!wanted) return;
        const { b, at, done } = wanted;
        wanted = undefined;
        await b.replace({ start: at, end: at }, '!');
        done(b.read());
    });
    const typing = (b, at) => new Promise((done) => {
        wanted = { b, at, done };
        apex.output('+tick', String(b.version));
    });
    apex.command('Reset', '', (call) => call.buffer.setText('a😀 b\\r\\nc'));
    apex.command('Show', '', (call) => call.print(call.buffer.read()));";

#[test]
fn set_text_keeps_the_edits_that_its_handler_has_not_read() {
    let author = Author::new("");
    let cases = [
        (
            "const t = b.read(); await typing(b, 0)",
            "t.replace('b', 'B')",
            "!a😀 B\r\nc",
            true,
        ),
        (
            "const t = b.read(); await typing(b, 7)",
            "t.replace('😀', '😁')",
            "a😁 b\r\nc!",
            true,
        ),
        (
            "const t = b.read(); await typing(b, 7)",
            "t.replace('😀', '🨀')",
            "a🨀 b\r\nc!",
            true,
        ),
        (
            "const t = b.read(); await typing(b, 3)",
            "t",
            "a😀 !b\r\nc",
            true,
        ),
        (
            "const t = b.read(); await typing(b, 3)",
            "t.toUpperCase()",
            "a😀 !b\r\nc",
            false,
        ),
        (
            "b.read(); await typing(b, 3)",
            "b.read().toUpperCase()",
            "A😀 !B\r\nC",
            true,
        ),
        (
            "await b.setText('x2;\\nx1;'); b.read(); await typing(b, 0)",
            "'x1;\\nx2;'",
            "!x2;\nx1;",
            false,
        ),
        (
            "await b.setText('x2;\\nx1;'); b.read(); await typing(b, 1)",
            "'x1;\\nx2;'",
            "x!2;\nx1;",
            false,
        ),
        (
            "await b.setText('x2;\\nx1;'); b.read(); await typing(b, 7)",
            "'x1;\\nx2;'",
            "x2;\nx1;!",
            false,
        ),
        ("await typing(b, 0)", "'unread'", "!a😀 b\r\nc", false),
        ("b.read(); await b.setText('one')", "'two'", "two", true),
    ];
    let bodies = cases
        .map(|(before, text, ..)| format!("async (b) => {{ {before}; await b.setText({text}); }}"))
        .join(", ");
    author.write(&format!(
        "{TYPING} apex.command('Try', '', (call) => [{bodies}][call.args](call.buffer));"
    ));
    author.start("Try");
    for (index, (_, text, expected, succeeds)) in cases.into_iter().enumerate() {
        author.exec("Reset").unwrap();
        let result = author.exec(&format!("Try {index}"));
        assert_eq!(result.is_ok(), succeeds, "{text}: {result:?}");
        assert_eq!(author.exec("Show").unwrap().trim_end(), expected);
    }
}

#[test]
fn plain_offsets_refer_to_the_version_that_their_handler_has_read() {
    // Each handler has read the text, in which `b` is at 3 and `c` at 6.
    let cases = [
        ("await typing(b, 0); await put(3, 4)", "!a😀 X\r\nc", true),
        (
            "await typing(b, 0); await later(() => put(3, 4))",
            "!a😀 X\r\nc",
            true,
        ),
        (
            "await typing(b, 0); await each(() => put(3, 4))",
            "!a😀 X\r\nc",
            true,
        ),
        (
            "await typing(b, 0); await b.replace(b.snapshot(at(3, 4)), 'X')",
            "!a😀 X\r\nc",
            true,
        ),
        (
            "await typing(b, 0); await b.replace(b.track(at(3, 4)), 'X')",
            "!a😀 X\r\nc",
            true,
        ),
        (
            "await typing(b, 0); await w.select(at(3, 4)); await b.replace(w.selection, 'X')",
            "!a😀 X\r\nc",
            true,
        ),
        (
            "await typing(b, 0); b.read(); await put(3, 4)",
            "!a😀 b\r\nc",
            false,
        ),
        (
            "await typing(b, 7); b.read(); await put(3, 4)",
            "a😀 X\r\nc!",
            true,
        ),
        (
            "await typing(b, 0); await put(b.length, b.length)",
            "!a😀 b\r\ncX",
            true,
        ),
        (
            "await put(6, 7); await put(0, 2); await put(0, 1)",
            "X b\r\nX",
            true,
        ),
        ("await put(0, 2); await put(3, 4)", "X b\r\nc", false),
        (
            "await put(0, 2); b.read(); await put(2, 3)",
            "X X\r\nc",
            true,
        ),
        ("await put(3, 3); await put(4, 4)", "a😀 XXb\r\nc", true),
        (
            "await Promise.all([put(0, 2), put(3, 4)])",
            "X X\r\nc",
            true,
        ),
    ];
    let helpers = "let b, w;
        const at = (start, end) => ({ start, end });
        const put = (start, end) => b.replace({ start, end }, 'X');
        const later = (run) => new Promise((done) => setTimeout(() => done(run())));
        const each = (run) => new Promise((done) => {
            const timer = setInterval(() => done(run(clearInterval(timer))));
        });";
    let bodies = cases.map(|(body, ..)| format!("async () => {{ {body}; }}"));

    let author = Author::new("");
    author.write(&format!(
        "{TYPING} {helpers}
        apex.command('Try', '', (call) => {{
            ({{ buffer: b, window: w }} = call);
            b.read();
            return [{}][call.args]();
        }});",
        bodies.join(", ")
    ));
    author.start("Try");
    for (index, (body, expected, succeeds)) in cases.into_iter().enumerate() {
        author.exec("Reset").unwrap();
        let result = author.exec(&format!("Try {index}"));
        assert_eq!(result.is_ok(), succeeds, "{body}: {result:?}");
        assert_eq!(author.exec("Show").unwrap().trim_end(), expected, "{body}");
    }
}

#[test]
fn handlers_that_wait_for_one_promise_keep_their_own_versions() {
    let author = Author::new("one two three\n");
    author.write(
        "const { promise: gate, resolve: open } = Promise.withResolvers();
        const wait = async () => { await gate; };
        const edits = [];
        async function shout(buffer, word) {
            const start = buffer.read().indexOf(word);
            await wait();
            await buffer.replace({ start, end: start + word.length }, word.toUpperCase());
        }
        apex.command('Shout', '', (call) => void edits.push(shout(call.buffer, call.args)));
        apex.command('Add', '', (call) => call.buffer.replace({ start: 0, end: 0 }, 'and '));
        apex.command('Open', '', async (call) => {
            open();
            await Promise.all(edits);
            call.print(call.buffer.read());
        });",
    );
    author.start("Open");

    for line in ["Shout two", "Add", "Shout three", "Add"] {
        author.exec(line).unwrap();
    }
    assert_eq!(author.exec("Open").unwrap(), "and and one TWO THREE\n");
}
