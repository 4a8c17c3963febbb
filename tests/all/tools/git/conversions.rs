//! Filters and encodings that the random test leaves out, and `Blame` under them.

use apex_tests::harness::{Editor, Home};

/// Commits a file that has attributes and settings, and opens it with other contents.
fn open(attributes: &str, settings: &[(&str, &str)], old: &[u8], new: &[u8]) -> Editor {
    let home = Home::new();
    home.git(&["init"]);
    for (key, value) in settings {
        home.git(&["config", key, value]);
    }
    home.file(".gitattributes", format!("a {attributes}").as_bytes());
    home.file(".mailmap", b"Lovelace <ada@example.org>\n");
    home.file("a", old);
    home.commit_files();
    home.ok(&["trust"]);
    let path = home.file("a", new);
    Editor::open(home, "git", &path)
}

/// Runs a command on a line, and returns its output or its error.
fn at(editor: &Editor, line: &str, command: &str) -> String {
    editor.window(&["select", line]);
    let ended = editor.window(&["exec", command]);
    ended.text() + &ended.stderr
}

#[track_caller]
fn assert_says(said: &str, expected: &str) {
    assert!(said.contains(expected), "{said:?} lacks {expected:?}");
}

#[test]
fn lines_that_a_filter_drops_survive_whatever_happens_to_the_filter() {
    let (old, new) = ("out\na\nout\nb\n", "out 1\na\nout 2\nB\n");
    let settings = [("filter.f.clean", "sed /^out/d")];
    let editor = open("filter=f", &settings, old.as_bytes(), new.as_bytes());
    let objects = || {
        std::fs::read_dir(editor.home.files().join(".git/objects"))
            .unwrap()
            .count()
    };
    let object_count = objects();
    assert_says(&at(&editor, "2", "Blame"), " Lovelace ");
    assert_says(&at(&editor, "3", "Blame"), "filter changes or drops it");
    assert_says(&at(&editor, "4", "Blame"), "Not committed yet");
    assert_says(&at(&editor, "3", "RevertHunk"), "no change here");
    let diff = "@@ -1,2 +1,2 @@ a:4\n a\n-b\n+B\n";
    assert_says(&at(&editor, "1", "Diff"), diff);
    assert_eq!(objects(), object_count);
    editor.home.git(&["update-ref", "-d", "HEAD"]);
    assert_says(&at(&editor, "1", "Diff"), diff);

    for (clean, is_required, refusal) in [
        ("exit 1", "false", "filter for this file failed"),
        ("exit 1", "true", "failed"),
        ("sed /^out/d | sort -rf", "false", "hides which lines"),
    ] {
        editor.home.git(&["config", "filter.f.clean", clean]);
        editor
            .home
            .git(&["config", "filter.f.required", is_required]);
        assert_says(&at(&editor, ",", "RevertHunk"), refusal);
        assert_eq!(editor.window(&["read"]).text(), new);
    }
}

#[test]
fn an_encoded_blob_is_compared_as_checked_out_and_reverted_if_nothing_is_hidden() {
    let settings = [
        ("filter.f.clean", "sed /^out/d | gzip -n"),
        ("filter.f.smudge", "gzip -d"),
    ];
    let editor = open("filter=f", &settings, b"a\nb\n", b"a\nB\nout\n");
    assert_says(&at(&editor, "1", "Diff"), " a\n-b\n+B\n");
    assert_says(&at(&editor, "2", "RevertHunk"), "git restore");
    editor.home.git(&["add", "a"]);
    assert_eq!(at(&editor, "1", "Diff"), "");
    editor.window(&["exec", "Edit 2,3c/c\\n/"]);
    assert_eq!(at(&editor, "2", "RevertHunk"), "");
    assert_eq!(editor.window(&["read"]).text(), "a\nB\n");
}

#[test]
fn a_file_with_a_working_tree_encoding_is_compared_as_utf8() {
    let utf16 =
        |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
    let (old, new) = ("\u{feff}é\r\nb\r\n", "\u{feff}new\r\né\r\nb\r\n");
    let attributes = "working-tree-encoding=UTF-16 text";
    let editor = open(attributes, &[], &utf16(old), &utf16(new));
    assert_says(&at(&editor, "1", "Diff"), "\n+new\n é\n b\n");
    assert_says(&at(&editor, "1", "Blame"), "Not committed yet");
    assert_says(&at(&editor, "3", "Blame"), "Add the files");
    assert_eq!(at(&editor, "1", "RevertHunk"), "");
    editor.window(&["exec", "Put"]);
    assert_eq!(std::fs::read(&editor.path).unwrap(), utf16(old));
}
