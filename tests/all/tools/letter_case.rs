//! The portable layer on a file system that ignores case.

use std::fs;

use apex_tests::harness::disk::Disk;
use apex_tests::harness::skip;

use super::workspace::Workspace;

/// Runs a test with such a file system in `disk`.
fn check(test: impl FnOnce(&mut Workspace)) {
    if !apex_sys::IS_PORTABLE {
        return skip("`cargo xtask test --long portable` runs it");
    }
    let mut ws = Workspace::new("caller", true);
    let Some(_disk) = Disk::ignoring_case(&ws.path("disk")) else {
        return skip("needs root and exfat-fuse, or a disk that ignores case");
    };
    ws.home.ok(&["trust"]);
    test(&mut ws);
}

/// Returns the buffers on the disk, each with whether it is private.
fn buffers(ws: &Workspace) -> Vec<(String, bool)> {
    let peer = ws.peer();
    let buffers = peer.state().buffers();
    buffers
        .filter_map(|(_, it)| Some((it.name().split_once("/disk/")?.1.into(), it.is_private())))
        .collect()
}

#[test]
fn a_file_has_one_buffer_under_every_spelling() {
    check(|ws| {
        ws.write("disk/Src/École.txt", "text");
        for name in ["disk/src/école.txt", "disk/SRC/École.TXT", "disk/new"] {
            ws.home.ok(&["open", name]);
        }
        ws.write("disk/NEW", "");
        ws.home.ok(&["open", "disk/New"]);
        assert_eq!(
            buffers(ws),
            ["Src/École.txt", "new"].map(|it| (it.into(), false))
        );
    });
}

#[test]
fn a_rename_can_change_only_the_case_and_keeps_unsaved_text() {
    check(|ws| {
        ws.write("disk/readme.txt", "text");
        ws.write("disk/other.txt", "kept");
        ws.open("disk/readme.txt");
        ws.check(&[
            ("insert,unsaved", "ok"),
            ("delete,@/disk/ReadMe.txt", "error 10"),
            ("rename,@/disk/readme.txt,@/disk/OTHER.txt", "error 11"),
            ("rename,@/disk/readme.txt,@/disk/README.txt", "ok"),
        ]);
        assert_eq!(buffers(ws), [("README.txt".into(), false)]);
        ws.ok("Put");
        let mut entries = fs::read_dir(ws.path("disk")).unwrap();
        assert!(entries.any(|it| it.unwrap().file_name() == "README.txt"));
        assert_eq!(ws.on_disk("disk/README.txt"), "unsavedtext");
        assert_eq!(ws.on_disk("disk/other.txt"), "kept");
    });
}

#[test]
fn no_spelling_gets_around_privacy() {
    check(|ws| {
        ws.write("disk/Keys/key", "secret");
        ws.write("disk/diary", "secret");
        ws.home.ok(&["set", "private.patterns", "*/keys/*"]);
        ws.home.ok(&["open", "--private", "disk/diary"]);
        for name in ["KEYS/KEY", "Keys/key", "DIARY"] {
            for call in ["read,%", "load,%", "delete,%", "rename,%,@/disk/b"] {
                ws.check(&[(&call.replace('%', &format!("@/disk/{name}")), "error 10")]);
            }
        }
        ws.home.ok(&["open", "disk/KEYS/key"]);
        assert_eq!(
            buffers(ws),
            ["diary", "Keys/key"].map(|it| (it.into(), true))
        );
    });
}
