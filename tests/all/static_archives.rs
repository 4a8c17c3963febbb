//! The static archives, on machines that could not have built them.

use std::env::consts::ARCH;
use std::fs;
use std::path::Path;

use apex_tests::harness::archives::{self, TOP};
use apex_tests::harness::home::{Patience, tag_of, text};
use apex_tests::harness::{Ended, Home, Pty, is_left_to_long};

use crate::e2e::PUT;

const EXIT: &str = "\x11";
/// Creates a root with a shell, tar and the archive. A static busybox needs no libraries.
const CREATE_ROOT: &str = r#"
    mkdir -p root/bin root/dev root/proc root/home
    cp "$(command -v busybox)" root/bin/sh
    ln -s sh root/bin/tar
    for library in $(ldd root/bin/sh | grep -o '/[^ ]*'); do cp --parents "$library" root; done
    cp "$1" root/home/archive"#;
/// Runs the command `$1` in that root, after the command `$2` outside it. Its mounts and processes
/// have namespaces of their own, and end with it.
const ENTER_ROOT: &str = r#"exec unshare --map-root-user --mount --pid --kill-child sh -ec '
    mount --rbind /dev root/dev
    $2
    exec env -i HOME=/home PATH=/bin TERM=xterm-256color "$(command -v unshare)" \
        --root=root --wd=/home /bin/sh -ec "$1"' sh "$@""#;

#[test]
fn an_archive_works_in_a_root_with_only_a_shell_and_tar() {
    if is_left_to_long("static") {
        return;
    }
    let home = Home::new();
    shell(&home, CREATE_ROOT, &[text(&archives::path(ARCH))]);
    let unpack = format!("tar -xzf archive; {TOP}/apexd compile");
    shell(&home, ENTER_ROOT, &[&unpack]);
    for (name, mount) in [("a", ""), ("b", "mount -t proc proc root/proc")] {
        let file = home.file(&format!("root/home/{name}.rs"), b"struct Point; // note\n");
        let script = format!(
            r#"PATH=/bin:/home/{TOP}
            export APEX_SESSION={name}
            apex {name}.rs
            apex term wait "$(apex term new 'test -f "${{TERMINFO_DIRS#:}}/x/$TERM"')""#
        );
        let arguments = ["-c", ENTER_ROOT, "sh", &script, mount];
        let mut ui = Pty::program(&home, (Path::new("sh"), &arguments), (100, 30), |command| {
            // The harness cannot reach this daemon.
            command.env("APEX_RUNTIME_DIR", "");
        });
        ui.wait("colours", |screen| {
            (screen.colour_of("struct")? != screen.colour_of("// note")?).then_some(())
        });
        ui.keys(&format!("pub {PUT}"));
        wait_contents(&ui, &file, "pub struct Point; // note\n");
        ui.keys(EXIT);
        let (code, screen) = ui.end();
        assert_eq!(code, 0, "{screen}");
    }
}

#[test]
fn the_other_architecture_edits_saves_and_runs_a_tool_under_qemu() {
    if is_left_to_long("static") {
        return;
    }
    let architecture = if ARCH == "aarch64" {
        "x86_64"
    } else {
        "aarch64"
    };
    let home = Home::with_empty_cache();
    let top = archives::unpack(&home, architecture);
    // Without binfmt_misc, an emulated program cannot start another, so scripts stand in for both.
    let emulate = r#"cd "$1"
        for name in apex apexd; do
            mv $name $name.elf
            printf '#!/bin/sh\nexec qemu-%s "%s" "$@"\n' "$2" "$1/$name.elf" >$name
            chmod +x $name
        done
        find plugins -type f ! -name 'tidy.*' -delete
        ./install.sh
        unset APEX_PLUGINS
        ./apex tool grant tidy"#;
    shell(&home, emulate, &[text(&top), architecture]);
    for file in ["share/man/man1/apexd.1", "lib/apex/terminfo/x"] {
        assert!(home.path().join(".local").join(file).exists(), "{file}");
    }
    let file = home.file("a.txt", b"");
    let mut ui = Pty::program(
        &home,
        (&top.join("apex"), &["a.txt"]),
        (100, 30),
        |command| {
            command.env_remove("APEX_PLUGINS");
        },
    );
    ui.wait_tag(&tag_of(&file));
    home.wait_tool("tidy", |tool| tool["state"] == "running");
    ui.keys(&format!("emulated  {PUT}"));
    wait_contents(&ui, &file, "emulated\n");
}

#[test]
fn each_archive_is_complete_and_needs_no_library() {
    if is_left_to_long("static") {
        return;
    }
    for (architecture, page_len_max) in [("x86_64", "0x1000"), ("aarch64", "0x10000")] {
        let home = Home::new();
        let top = archives::unpack(&home, architecture);
        let checked = shell(&home, r#"cd "$1"; sha256sum -c SHA256SUMS"#, &[TOP]);
        let files = shell(&home, "find . -type f ! -name SHA256SUMS", &[]);
        assert_eq!(checked.lines().count(), files.lines().count());
        assert!(checked.contains("\nweb/apex.wasm") && checked.contains("\nplugins/lsp.wasm"));
        let notices = fs::read_to_string(top.join("LICENSE-THIRD-PARTY")).unwrap();
        assert!(notices.contains("\nmusl\n") && notices.contains("\nlibunwind\n"));
        for program in ["apex", "apexd", "apex-gateway"] {
            let headers = shell(&home, r#"readelf -dlSW "$1""#, &[text(&top.join(program))]);
            for unwanted in ["INTERP", "NEEDED", "type is EXEC", ".symtab"] {
                assert!(!headers.contains(unwanted), "{program}: {headers}");
            }
            let mut segments = headers.lines().filter(|line| line.contains(" LOAD "));
            assert!(segments.all(|it| it.ends_with(page_len_max)), "{headers}");
        }
    }
}

#[test]
fn the_bench_types_in_both_builds() {
    if !is_left_to_long("static") {
        let table = apex_tests::bench::static_build::run(1, 3).unwrap();
        assert!(table.to_string().contains("relative to the usual build"));
    }
}

#[track_caller]
fn shell(home: &Home, script: &str, arguments: &[&str]) -> String {
    let mut command = home.program(Path::new("sh"), &["-ec", script, "sh"]);
    let ended = Ended::new(command.args(arguments).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    ended.text()
}

#[track_caller]
fn wait_contents(ui: &Pty, file: &Path, expected: &str) {
    let patience = Patience::new();
    while fs::read_to_string(file).unwrap() != expected {
        patience.check(|| format!("{expected:?} was not saved:\n{}", ui.text()));
    }
}
