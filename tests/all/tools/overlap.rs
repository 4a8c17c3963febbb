//! Taking back an operation during which others have run.

use apex_tests::harness::{Ended, Home};

use super::hostile::probe::{Probe, open};
use crate::e2e::timeline::sh;

const WANTS: &str = "{ cap = 'shard.follow', scope = 'buffer:*' }, \
    { cap = 'history.read', scope = 'open-project' }, \
    { cap = 'history.write', scope = 'open-project' }";
const IMPORT: &str = "const timeline = await import('apex:tool/timeline@1.6.0');";

/// Runs some work as an operation of a tool, and returns its id.
fn operation(tool: &Probe<'_>, summary: &str, work: impl FnOnce()) -> String {
    let begin = format!(
        "globalThis.begun = timeline.begin({{ directory: call.buffer.directory, paths: [],
          summary: '{summary}', confined: false, mark: '', started: false,
          command: '', note: '' }});
        return JSON.parse((await apex.finished(begun)).output).id"
    );
    let id = tool.eval(&format!("{IMPORT} {begin}"));
    work();
    tool.eval(&format!(
        "{IMPORT} await apex.finished(timeline.end(begun, '', ''))"
    ));
    id
}

/// Runs scripts by turns in an operation and in others inside it. Returns the id of the first.
fn interleave(scripts: &[&str]) -> (Home, String) {
    let home = Home::new();
    sh(
        &home,
        "git init -q; mkdir d; for name in b c d/e; do echo $name >$name; done",
    );
    open(&home);
    home.ok(&["trust"]);
    let [outer, inner] = ["Outer", "Inner"].map(|name| Probe::start(&home, name, WANTS));

    let id = operation(&outer, "outer", || {
        for (index, script) in scripts.iter().enumerate() {
            if index % 2 == 0 {
                sh(&home, script);
            } else {
                operation(&inner, "inner", || drop(sh(&home, script)));
            }
        }
    });
    (home, id)
}

fn files(home: &Home) -> String {
    sh(
        home,
        "grep -r --exclude-dir=.git --exclude=a.txt '' | LC_ALL=C sort | xargs",
    )
}

fn undo(home: &Home, arguments: &[&str]) -> Ended {
    home.run(&[&["history", "undo"], arguments].concat())
}

#[test]
fn the_edits_moves_and_new_files_of_the_others_stay() {
    let (home, id) = interleave(&[
        "echo bad >b",
        "echo C >c; echo n >n",
        "echo x >x",
        "mv d f; echo N >n",
    ]);

    let ended = undo(&home, &[&id]);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        ended
            .stderr
            .contains("c was kept: it changed during \"inner\""),
        "{ended:?}"
    );
    assert_eq!(files(&home), "b:b c:C f/e:d/e n:N\n");
}

#[test]
fn a_file_that_both_have_changed_needs_approval() {
    let (prepend, append) = ("printf 'bad\\n%s\\n' \"$(cat b)\" >b", "echo B >>b; rm c");
    for (scripts, forced) in [
        (&[prepend, append][..], "b:B b:b d/e:d/e\n"),
        (&["", append, prepend], "b:B b:b d/e:d/e\n"),
        (
            &["", append, prepend, "echo C >>b"],
            "b:B b:C b:b d/e:d/e\n",
        ),
        (&["echo bad >b", "echo B >b; rm c"], "b:b d/e:d/e\n"),
    ] {
        let (home, id) = interleave(scripts);
        let before = files(&home);

        let ended = undo(&home, &[&id]);
        let is_told = ended.text().contains("restore b: another operation")
            || ended.stderr.contains("b is in the way");
        assert!(ended.code == Some(4) && is_told, "{ended:?}");
        assert_eq!(files(&home), before);

        undo(&home, &["--force", &id]);
        assert_eq!(files(&home), forced, "{scripts:?}");
    }
}
