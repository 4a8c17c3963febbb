//! The typed results of requests, as a script sees them.

use apex_tests::harness::Home;

use crate::tools::hostile::probe::{Probe, open, session};
use crate::tools::runnable::configure;

const PRELUDE: &str = "const [answers, config, history, timeline] = await Promise.all(
      ['answers', 'config', 'history', 'timeline'].map((it) => import(`apex:tool/${it}@1.6.0`)));
    const get = async (request, name) => (await apex.finished(request), answers[name](request));";
const PLACES: &str = "const { name, directory } = call.buffer;
    const during = { directory, first: 'a', last: 'b' };
    const plan = { directory, summary: 'back', paths: [], confined: false, mark: '',
      started: false, command: '', note: '' };";

#[test]
fn the_history_answers_with_types() {
    let home = Home::new();
    home.git(&["init", "-q"]);
    open(&home);
    home.ok(&["trust"]);
    let of_buffers = ["shard.follow", "shard.propose"].map(|cap| (cap, "buffer:*"));
    let of_files =
        ["history.read", "history.write", "dir.write"].map(|cap| (cap, "trusted-project"));
    let want = |(cap, scope)| format!("{{ cap = '{cap}', scope = '{scope}' }},");
    let probe = Probe::start(
        &home,
        "Probe",
        &String::from_iter(of_buffers.into_iter().chain(of_files).map(want)),
    );
    let check = |request: &str, function: &str, fields: &str, expected: &str| {
        let get = format!("const it = await get({request}, '{function}');");
        probe.check(
            &format!("{PRELUDE} {PLACES} {get} return [{fields}]"),
            expected,
        );
    };

    home.ok(&["set", "private.patterns", "*.pem"]);
    home.file("key.pem", b"secret");
    check(
        "history.snapshot(directory, 'a')",
        "snapshot",
        "it.storedCount, it.skippedCount, it.skipped[0].path",
        "1,1,key.pem",
    );
    home.file("b.txt", b"new");
    check(
        "history.snapshot(directory, 'b')",
        "snapshot",
        "it.storedCount",
        "2",
    );
    check("history.snapshots(directory)", "snapshots", "it", "b,a");
    check(
        "history.changes(during)",
        "changes",
        "it[0].path, it[0].status, it[0].problem === null",
        "b.txt,new,true",
    );
    check(
        "history.changedTexts(during, 'b.txt')",
        "changedTexts",
        "it.before, it.after",
        ",new",
    );
    check(
        "history.versions(name)",
        "versions",
        "it[0].bytes, it[0].state.saved, it[0].state.deleted",
        "8,true,false",
    );

    let take_back = "timeline.takeBack({ period: { tag: 'marks', val: ['a', 'b'] }, paths: [],
        onConflict: 0, trial: false, plan })";
    check(
        take_back,
        "takenBack",
        "it.kind, it.fileCount, it.command === null",
        "undo,1,true",
    );
    check(
        "timeline.operations(directory)",
        "operations",
        "it[0].summary, it[0].state.running, it.at(-1).kind",
        "back,false,mark",
    );

    let misread = "const request = history.snapshots(directory);
        const wrong = await code(() => get(request, 'versions'));
        await new Promise((resolve) => setTimeout(resolve));
        return [wrong, await code(() => answers.snapshots(request))]";
    probe.check(&format!("{PRELUDE} {PLACES} {misread}"), "3,3");
}

#[test]
fn the_configuration_has_every_kind_of_value() {
    let home = session();
    configure(
        &home,
        "probe",
        "a = [-1, [0.5], { b = true }]\nc = 2020-01-02\nd.e = 'é'",
    );
    let show = "const all = config.readValues();
        const show = (index) => {
          const { tag, val } = all[index];
          if (tag === 'table') return `{${val.map((it) => `${it.key}=${show(it.value)}`)}}`;
          return tag === 'array' ? `[${val.map(show)}]` : `${tag} ${val}`;
        };
        return show(0)";
    let expected =
        "{a=[integer -1,[real 0.5],{b=boolean true}],c=date-time 2020-01-02,d={e=text é}}";
    Probe::start(&home, "Probe", "").check(&format!("{PRELUDE} {show}"), expected);
}
