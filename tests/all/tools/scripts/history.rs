//! A tool's access to the history of files.

use super::*;

const BODY: &str = "const path = (call) => call.buffer.directory + '/' + call.args;
apex.command('Keep', '', async (call) => {
  await apex.history.mark(call.buffer.directory, 'start');
  await apex.history.store(path(call), 'staged', 'in the index');
  await apex.history.store(path(call), 'before discard');
});
apex.command('Read', '', async (call) => {
  for (const { id, reason } of await apex.history.versions(path(call))) {
    call.print(reason + ': ' + await apex.history.read(path(call), id));
  }
});";

fn start(caps: &[&str]) -> Author {
    let author = Author::new("");
    let scope = author.home.files();
    let want = |cap| format!("{{ cap = '{cap}', scope = '{}' }},", text(&scope));
    author.write_with(&caps.iter().map(want).collect::<String>(), "", BODY);
    author.home.file("closed", b"on disk\r\n");
    author.start("Read");
    author
}

#[test]
fn a_tool_stores_and_reads_versions_within_its_scope() {
    let author = start(&["history.read", "history.write"]);
    let home = &author.home;
    author.exec("Keep closed").unwrap();
    let versions = author.exec("Read closed").unwrap();
    assert_has(
        &versions,
        &["before discard: on disk\r\n", "staged: in the index\n"],
    );
    std::os::unix::fs::symlink(home.path(), home.files().join("link")).unwrap();
    home.ok(&["open", "--private", text(&home.file("secret", b"x"))]);
    for (command, error) in [
        ("Keep link/x", "outside"),
        ("Read link/x", "outside"),
        ("Keep .git/config", "version control"),
        ("Keep secret", "private"),
    ] {
        assert_has(&author.exec(command).unwrap_err(), &[error]);
    }
    home.ok(&["set", "history", "off"]);
    assert_has(&author.exec("Keep closed").unwrap_err(), &["off"]);
}

#[test]
fn no_other_permission_covers_the_history() {
    for (has, command, lacks) in [
        ("history.write", "Read closed", "history.read"),
        ("history.read", "Keep closed", "history.write"),
    ] {
        let error = start(&[has, "dir.write"]).exec(command).unwrap_err();
        assert_has(&error, &["lacks the permission", lacks]);
    }
}
