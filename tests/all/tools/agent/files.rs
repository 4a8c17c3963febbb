//! The protocol's file system, unsaved files, and what the agent learns about taking back.

use super::*;

#[test]
fn a_write_keeps_what_the_user_has_typed_since_the_read_or_is_refused() {
    let mut project = Project::new();
    let path = project.0.home.path().join("config/apex/tools/agent.toml");
    let table = fs::read_to_string(&path).unwrap();
    fs::write(path, table + "\nagent.bot.save = true").unwrap();
    project.0.ui.keys("saved ");
    project.wait_text("a.txt", &format!("saved {TEXT}"));
    project.ask("sh grep -q saved a.txt | read a.txt | wait 1 | write a.txt three 3");
    project.hear("Saved a.txt.");
    project.hear("<waiting for 1>");
    project.0.ui.keys("typed ");
    project.wait_text("a.txt", &format!("saved typed {TEXT}"));
    project.release("1");
    project.hear("Turn 1 changed");
    let merged = "saved typed one\ntwo\n3\nfour\nfive\n";
    assert_eq!(project.sh("cat a.txt"), merged);

    // It has not read the typed word, and must not remove it.
    project.ask("write a.txt five 5 | write a.txt one 1");
    project.hear("has changed since you read it");
    project.wait_text("a.txt", &merged.replace("five", "5"));
}

#[test]
fn without_saving_both_sides_are_warned_and_the_agent_reads_the_buffer() {
    let mut project = Project::new();
    project.0.ui.keys("typed ");
    project.wait_text("a.txt", &format!("typed {TEXT}"));
    project.ask("quote | read a.txt");
    let text = project.hear(&format!("a.txt>\n<read {}>", TEXT.len() + 6));
    assert!(text.contains("Not saved: a.txt.") && text.contains("<These files have unsaved"));
    assert_eq!(project.sh("cat a.txt"), TEXT);
}

#[test]
fn files_keep_their_endings_and_have_the_access_rules_of_mcp() {
    let project = Project::new();
    project.sh(
        "printf 'a\\r\\nb' >crlf; seq 20000 >long; echo s >../out; ln -s ../out link
        ln ../out hard; : >empty",
    );
    project.ask("read crlf | write crlf b B | read long | write long 19999 x | write d/e/new x y");
    project.ask("read empty | write blank a b");
    project.hear("Turn 2 changed");
    assert_eq!(project.sh("cat crlf blank"), "a\r\nB");
    assert_eq!(project.sh("tail -qn2 long d/e/new"), "x\n20000\ny\n20000\n");
    project.ask("read ../out | read link | read hard | read .git/config | read absent");
    project.hear(&format!("{}<-32002>", "<-32603>\n".repeat(4)));
    project.ask("write link a b | write hard a b | write .git/HEAD a b | write ../new a b");
    project.hear("Turn 4 changed 0");
    assert_eq!(
        project.sh("cat ../out; ls ../new 2>&- || test -s .git/HEAD"),
        "s\n"
    );
}

#[test]
fn the_agent_is_told_once_what_was_taken_back() {
    let project = Project::new();
    project.ask("sh touch b c");
    project.ask("say idle");
    project.hear("Turn 2 changed");
    project.exec("Agent revert 1 b").unwrap();
    project.ask("quote");
    project.ask("quote");
    let note = "<The user has taken back your changes in 1 file. Read them again. b>";
    assert_eq!(project.hear("Turn 4 changed").matches(note).count(), 1);
}

#[test]
fn a_write_neither_drops_unread_changes_nor_misreports_its_result() {
    let project = Project::new();
    project
        .sh("printf 'a\\r\\nb\\nc\\r\\n' >mixed; seq 3000 | sed '0~2s/$/x/' >many; echo a >same");
    project.ask("read mixed | write mixed a\nb A\nB | read many | write many x y");
    project.ask("read same | write same x y");
    project.ask("read a.txt | sh sed -i s/one/1/ a.txt | peek a.txt | write a.txt five 5");
    assert!(!project.hear("Turn 3 changed").contains("saved"));
    assert_eq!(
        project.sh("cat mixed; grep -c y many"),
        "A\r\nB\r\nc\r\n1500\n"
    );
    assert_eq!(project.sh("cat a.txt"), "1\ntwo\nthree\nfour\n5\n");
    project.ask("write a.txt x y");
    project.hear("a.txt has changed since you read it");
    project.ask("read same | write same \n \r\n | say end");
    project.hear("a file keeps its line endings");
}

#[test]
fn a_write_that_its_agent_does_not_outlive_is_part_of_the_turn() {
    let project = Project::new();
    project.ask("abandon new");
    project.hear("Turn 1 changed 1 file.\nA new");
    assert_eq!(project.sh("cat new"), "a\r\n");
}

#[test]
fn the_agent_is_told_once_of_each_change_that_is_taken_back_in_the_comparison() {
    let mut project = Project::new();
    project.ask("read a.txt | write a.txt one ONE | write a.txt five FIVE");
    project.hear("Turn 1 changed 1");
    project.0.ui.keys(&format!("{AGENT}\x0c"));
    project.0.ui.wait_for("without turn 1");
    project.0.ui.keys("\r\x1bt");
    project.wait_text("a.txt", &TEXT.replace("five", "FIVE"));
    project.ask("quote");
    project.ask("quote");
    let note = "in 1 file. Read them again. a.txt (in part)>";
    assert_eq!(project.hear("Turn 3 changed").matches(note).count(), 1);
}
