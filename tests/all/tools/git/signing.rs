//! Signing with keys that have a passphrase.

use super::workflow::{answer, sh, start, wait_output};

const COUNT_SIGNED: &str = "git log --format=raw | grep -c ^gpgsig";

#[test]
fn ssh_asks_for_each_commit() {
    let mut editor = start(&[
        "ssh-keygen -q -t ed25519 -N 'two words' -f ~/key; git config gpg.format ssh
        git config commit.gpgsign true; git config user.signingkey ~/key; echo >b; git add b",
    ]);
    editor.command("Commit one");
    answer(&mut editor, "assphrase", "two words\r");
    editor.ui.wait_for("committed");
    assert_eq!(sh(&editor.home, COUNT_SIGNED), "1");
    editor.command("Git squash HEAD");
    answer(&mut editor, "assphrase", "two words\r");
    wait_output(&editor, "git rev-list --count main", "1");
    assert_eq!(sh(&editor.home, COUNT_SIGNED), "1");
}

#[test]
fn gpg_asks_once_and_a_wrong_answer_keeps_the_message() {
    let mut editor = start(&[
        "mkdir -m700 ~/.gnupg; echo s2k-count 65536 >~/.gnupg/gpg-agent.conf
        gpg --batch --passphrase sesame --quick-gen-key 'Bea <bea@example.org>' ed25519
        gpgconf --kill gpg-agent; git config commit.gpgsign true; echo >b; git add b",
    ]);
    editor.command("Commit one");
    answer(&mut editor, "Passphrase for the gpg key", "wrong\r");
    editor.ui.wait_for("cannot unlock");
    answer(&mut editor, "one  Ctrl-S commits", crate::e2e::PUT);
    answer(&mut editor, "Passphrase for the gpg key", "sesame\r");
    editor.ui.wait_for("committed");
    editor.command("Git move-down HEAD");
    wait_output(&editor, "git log --format=%s", "base\none");
    assert_eq!(sh(&editor.home, COUNT_SIGNED), "2");
    sh(&editor.home, "gpgconf --kill gpg-agent");
}
