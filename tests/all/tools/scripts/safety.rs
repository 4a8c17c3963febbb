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
    pty.wait_for("1 tool needs permission");
    pty.keys("\x1bxGrants\r");
    Peer::follow(&author.home).wait(|peer| peer.state().buffer_named("+Grants"));
    for (index, route) in routes.iter().enumerate() {
        let error = author.exec(&format!("Try {index}")).expect_err(route);
        assert!(error.contains("reserved for apex"), "{route}: {error}");
    }
}

#[test]
fn set_text_keeps_the_edits_that_its_handler_has_not_read() {
    let author = Author::new("");
    // In `typing`, an event handler plays the user and reads the result.
    let prelude = "let wanted;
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
        "{prelude} apex.command('Try', '', (call) => [{bodies}][call.args](call.buffer));"
    ));
    author.start("Try");
    for (index, (_, text, expected, succeeds)) in cases.into_iter().enumerate() {
        author.exec("Reset").unwrap();
        let result = author.exec(&format!("Try {index}"));
        assert_eq!(result.is_ok(), succeeds, "{text}: {result:?}");
        assert_eq!(author.exec("Show").unwrap().trim_end(), expected);
    }
}
