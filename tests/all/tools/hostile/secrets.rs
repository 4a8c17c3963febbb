//! Secrets, and what a tool may learn from other tools.

use std::path::Path;

use apex_tests::harness::home::text;

use super::probe::{Probe, RUN, session};

#[test]
fn a_secret_is_in_no_file_or_log_and_reaches_no_other_tool() {
    let home = session();
    let owner = Probe::start(&home, "One", &format!("{RUN} {{ cap = 'notify' }}"));
    // Commands are journaled, so this one must not spell the value.
    owner.eval("apex.secrets.set('key', 'abc'.repeat(4))");
    owner.check(
        "const key = apex.secrets.get('key');
         console.warn(key);
         apex.notify(key);
         await apex.run(['sh', '-c', ':', key]);
         apex.provide('plain', () => apex.secrets.get('key'));
         apex.provide('late', async (n) => {
           await new Promise((done) => setTimeout(done));
           return n ? n + apex.secrets.get('key').length : apex.fail('no number');
         });
         return [key, key.length]",
        "*****,12",
    );
    let other = Probe::start(&home, "Two", "{ cap = 'service.call', scope = 'one.*' }");
    other.check(
        "return [apex.secrets.get('key'), apex.secrets.names().length]",
        ",0",
    );
    other.check("return apex.ask('one.late', 1, { timeout: 60000 })", "13");
    other.refuses(&[
        ("apex.ask('one.plain', 0, { timeout: 60000 })", 1),
        ("apex.ask('one.late', 0, { timeout: 60000 })", 11),
        ("apex.secrets.set('', 'a')", 4),
        ("apex.secrets.set('a', 'a'.repeat(16385))", 6),
        (
            "{ for (let n = 0; n < 65; n++) apex.secrets.set(`${n}`, 'a') }",
            6,
        ),
    ]);
    home.wait_kept();
    home.ok(&["export", "main", text(&home.files().join("export"))]);
    home.file("log", home.ok(&["tool", "log", "one"]).as_bytes());
    let arguments = [
        "-rlF",
        "--exclude-dir=cache",
        "abcabcabcabc",
        text(home.path()),
    ];
    let found = home.program(Path::new("grep"), &arguments).output();
    assert_eq!(String::from_utf8_lossy(&found.unwrap().stdout), "");
}

#[test]
fn diagnostics_are_read_only_within_the_permission() {
    let home = session();
    home.ok(&["open", text(&home.file("b.log", b"one\ntwo\n"))]);
    let reader = Probe::start(
        &home,
        "One",
        "{ cap = 'diagnostics.read', scope = 'buffer:*.txt' }",
    );
    reader.eval("globalThis.changed = new Promise((done) => apex.on('diagnostics', done))");
    let linter = Probe::start(&home, "Two", "{ cap = 'shard.follow', scope = 'buffer:*' }");
    let hidden = linter.eval(
        "const hidden = apex.buffers().find((it) => it.name.endsWith('.log'));
         const items = [{ start: 5, end: 6, kind: 'information', text: 'odd' }];
         for (const it of [hidden, call.buffer]) it.decorate('lint', items);
         return hidden.id",
    );
    reader.check(
        "await changed;
         return (await apex.diagnostics()).map((it) =>
           [it.buffer === call.buffer, it.line, it.column, it.severity, it.message, it.tool])",
        "true,2,2,information,odd,two",
    );
    reader.refuses(&[
        (&format!("apex.diagnostics({{ id: {hidden}n }})"), 1),
        (
            "Promise.all(Array.from({ length: 17 }, () => apex.diagnostics()))",
            6,
        ),
    ]);
    linter.refuses(&[
        ("apex.diagnostics()", 1),
        ("apex.on('diagnostics', () => {})", 1),
    ]);
}
