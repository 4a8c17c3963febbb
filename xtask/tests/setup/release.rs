//! `cargo xtask release`, and the installer that it writes.

mod server;

use std::env::consts::ARCH;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use apex_tests::harness::disk::Disk;
use apex_tests::harness::home::text;
use apex_tests::harness::{Ended, Home, archives, is_left_to_long, skip};

use crate::install::NAME;
use crate::user::User;
use crate::{command, fail, root, succeed};
use server::serve;

const TAG: &str = concat!("v", env!("CARGO_PKG_VERSION"));
/// All that the installer may need, besides curl or wget.
const PROGRAMS: &str =
    "cat chmod cp dirname find grep gzip mkdir mv rm rmdir sed sh sha256sum sort tar touch uname";
/// The prefix, in a user's files.
const PREFIX: &str = "my apps/local";
const INSTALL: &str = "sh release/install-apex.sh --prefix 'my apps/local'";

fn release(tag: &str, archives: &Path, out: &Path) -> Command {
    let mut xtask = command(env!("CARGO_BIN_EXE_xtask"));
    xtask.args(["release", tag, "--out"]).arg(out);
    xtask.env("APEX_ARCHIVES", archives);
    xtask
}

/// Fills a directory with links to the [`PROGRAMS`] and to some more, which busybox may provide.
fn link_programs(directory: &Path, more: &str, is_busybox: bool) {
    let find = |name: &str| {
        let found = succeed(command("sh").args(["-c", r#"command -v "$0""#, name]));
        PathBuf::from(found.trim_end())
    };
    drop(fs::remove_dir_all(directory));
    fs::create_dir(directory).unwrap();
    for name in PROGRAMS.split(' ').chain(more.split_whitespace()) {
        let program = find(if is_busybox { "busybox" } else { name });
        symlink(program, directory.join(name)).unwrap();
    }
}

/// A user whose files have a tiny `release`, which a web server also has.
struct Machine {
    home: Home,
    address: String,
}

impl Machine {
    /// The programs of its release print `old` and their architecture.
    fn new() -> Self {
        let home = Home::new();
        let address = serve(&home.files().join("release"));
        let machine = Self { home, address };
        machine.use_programs("curl", false);
        machine.publish("old");
        machine
    }

    /// Returns one that has installed that release, and can get one whose programs print `new`.
    fn before_upgrade() -> Self {
        let machine = Self::new();
        machine.install("", "old");
        machine.publish("new");
        machine
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.files().join(name)
    }

    fn use_programs(&self, more: &str, is_busybox: bool) {
        link_programs(&self.path("bin"), more, is_busybox);
    }

    fn pretend(&self, system: &str) {
        let write = r#"rm bin/uname; printf '#!/bin/sh\necho %s\n' "$1" >bin/uname"#;
        succeed(self.shell(write).args(["sh", system]));
        succeed(&mut self.shell("chmod +x bin/uname"));
    }

    fn publish(&self, printed: &str) {
        let mut pack = command("sh");
        pack.arg(root().join("xtask/tests/setup/release/pack.sh"));
        pack.arg(root()).args([NAME, printed]);
        succeed(pack.current_dir(self.home.files()));
        succeed(&mut self.release(TAG));
    }

    fn release(&self, tag: &str) -> Command {
        release(tag, &self.path("archives"), &self.path("release"))
    }

    fn shell(&self, script: &str) -> Command {
        let mut shell = command(self.path("bin/sh"));
        shell.args(["-ec", script]).current_dir(self.home.files());
        shell.env_clear().env("PATH", self.path("bin"));
        shell.env("HOME", self.home.files());
        shell.env("TMPDIR", "/no/such/directory");
        shell.env("CDPATH", self.home.path());
        shell
    }

    /// Describes everything in the prefix.
    fn installed(&self) -> String {
        let list = "cd './my apps'; find . | sort; find . -type f -exec sha256sum {} + | sort";
        succeed(&mut self.shell(list))
    }

    #[track_caller]
    fn assert_prints(&self, prefix: &str, expected: &str) {
        let printed = succeed(&mut self.shell(&format!("'{prefix}/bin/apex'")));
        assert_eq!(printed.trim_end(), expected);
    }

    #[track_caller]
    fn install(&self, arguments: &str, printed: &str) {
        succeed(&mut self.shell(&format!("{INSTALL} {arguments}")));
        self.assert_prints(PREFIX, &format!("{printed} {ARCH}"));
        let installed = self.installed();
        assert!(!installed.contains("/apex/."), "{installed}");
    }

    /// Checks that the installer prints one error, and changes nothing.
    #[track_caller]
    fn refuse(&self, arguments: &str, message: &str) {
        let before = self.installed();
        let output = self.shell(&format!("{INSTALL} {arguments}")).output();
        let Ended { code, stderr, .. } = Ended::new(output.unwrap());
        assert_eq!((code, stderr.lines().count()), (Some(1), 1), "{stderr}");
        assert!(stderr.contains(message), "{stderr}");
        assert_eq!(self.installed(), before);
        self.assert_prints(PREFIX, &format!("old {ARCH}"));
    }
}

fn archive_name() -> String {
    format!("{NAME}-{ARCH}-linux-static.tar.gz")
}

#[test]
fn a_release_has_its_notes_and_a_checksum_for_every_other_file() {
    let machine = Machine::new();
    let listed = succeed(&mut machine.shell("cd ./release; echo *; sha256sum -c SHA256SUMS"));
    let [arm, intel] = ["aarch64", "x86_64"].map(|it| format!("{NAME}-{it}-linux-static.tar.gz"));
    let expected = format!(
        "NOTES.md SHA256SUMS {arm} {intel} install-apex.sh\n\
         {intel}: OK\n{arm}: OK\ninstall-apex.sh: OK\n"
    );
    assert_eq!(listed, expected);
    let notes = fs::read_to_string(machine.path("release/NOTES.md")).unwrap();
    assert!(notes.starts_with("### What you must do\n") && !notes.contains("\n## "));
}

#[test]
fn a_wrong_tag_address_or_archive_is_not_released() {
    let machine = Machine::new();
    fs::remove_dir_all(machine.path("release")).unwrap();
    let mut check = command(env!("CARGO_BIN_EXE_xtask"));
    succeed(check.args(["release", TAG, "--check"]));
    for tag in ["v99.0.0", &TAG[1..]] {
        let mut check = command(env!("CARGO_BIN_EXE_xtask"));
        fail(check.args(["release", tag, "--check"]), "crates' version");
        fail(&mut machine.release(tag), "crates' version");
    }
    for address in ["example.org", "https://example.org/it's"] {
        let mut xtask = machine.release(TAG);
        fail(xtask.args(["--address", address]), "cannot use the address");
    }
    let archive = machine.path("archives").join(archive_name());
    fs::write(&archive, "damaged").unwrap();
    fail(&mut machine.release(TAG), "does not match its .sha256 file");
    fs::remove_dir_all(machine.path(NAME).join("web")).unwrap();
    let pack = root().join("xtask/dist/pack.sh");
    succeed(command("sh").args([pack, machine.path(NAME), archive]));
    fail(&mut machine.release(TAG), "lacks the browser page");
    assert!(!machine.path("release").exists());
}

#[test]
fn curl_wget_and_busybox_each_install_and_say_why_a_download_failed() {
    let machine = Machine::new();
    let from = |route: &str| format!("--from {}/{route}", machine.address);
    for (downloader, is_busybox) in [("curl", false), ("wget", false), ("wget", true)] {
        machine.use_programs(downloader, is_busybox);
        machine.install(&from("moved/"), "old");
        machine.refuse(&from("nowhere"), " 404");
        machine.refuse(&from("cut"), &archive_name());
        fs::remove_dir_all(machine.path("my apps")).unwrap();
    }
}

#[test]
fn a_piped_installer_uses_its_address_and_does_nothing_if_it_is_cut_off() {
    let machine = Machine::new();
    let piped = || machine.shell("cat release/install-apex.sh | sh");
    fail(&mut piped(), "this copy has no address");
    let address = format!("{}/files", machine.address);
    succeed(machine.release(TAG).args(["--address", &address]));
    let script = fs::read(machine.path("release/install-apex.sh")).unwrap();
    let end = script.trim_ascii_end().len();
    for len in (0..end).step_by(400).chain(end - 40..end) {
        machine.home.file("part", &script[..len]);
        let output = machine.shell("cat part | sh").output().unwrap();
        assert!(output.stdout.is_empty() && !machine.path(".local").exists());
    }
    succeed(&mut piped());
    machine.assert_prints(".local", &format!("old {ARCH}"));
    succeed(&mut machine.shell("cat release/install-apex.sh | sh -s -- --prefix=~/other"));
    machine.assert_prints("other", &format!("old {ARCH}"));
}

#[test]
fn a_damaged_release_is_refused_and_the_previous_installation_still_works() {
    let machine = Machine::before_upgrade();
    let archive = machine.path("release").join(archive_name());
    let sums = machine.path("release/SHA256SUMS");
    let (packed, listed) = (fs::read(&archive).unwrap(), fs::read(&sums).unwrap());
    // This byte is in gzip's time stamp, so the archive would still unpack.
    let mut altered = packed.clone();
    altered[4] ^= 1;
    let mismatch = "does not match its checksum";
    for (file, damaged, message) in [
        (&archive, Some(&packed[..packed.len() / 2]), mismatch),
        (&archive, Some(&altered), mismatch),
        (&archive, Some(b""), mismatch),
        (&archive, None, "cannot get"),
        (&sums, Some(b"<html>Log in</html>"), "has no checksum"),
        (&sums, Some(&listed.repeat(2)), "several archives"),
        (&sums, None, "cannot get"),
    ] {
        let intact = fs::read(file).unwrap();
        let damage = damaged.map_or_else(|| fs::remove_file(file), |it| fs::write(file, it));
        damage.unwrap();
        machine.refuse("", message);
        machine.refuse(&format!("--from {}/files", machine.address), message);
        fs::write(file, intact).unwrap();
    }
    machine.refuse("--from nowhere", "is not a directory");
    // A killed installer left this behind. No process has such an ID.
    fs::create_dir(machine.path(PREFIX).join("lib/apex/.download.99999999")).unwrap();
    machine.install("", "new");
}

#[test]
fn the_archive_must_be_for_this_machine() {
    let machine = Machine::before_upgrade();
    for system in ["Linux riscv64", "Linux armv7l", "Darwin arm64"] {
        machine.pretend(system);
        machine.refuse("", &format!("there is no archive for {system}"));
    }
    for architecture in ["aarch64", "x86_64"] {
        machine.pretend(&format!("Linux {architecture}"));
        succeed(&mut machine.shell("sh release/install-apex.sh"));
        machine.assert_prints(".local", &format!("new {architecture}"));
    }
    machine.use_programs("", false);
    fs::write(machine.path(NAME).join("apex"), b"\x7fELF\0\0\0\0").unwrap();
    let repack = "tar -czf release/$1 $0; cd ./release; sha256sum $1 >SHA256SUMS";
    succeed(machine.shell(repack).args([NAME, &archive_name()]));
    machine.refuse("", "cannot run the apex in");
}

#[test]
fn a_missing_program_is_named_and_a_failed_first_installation_leaves_nothing() {
    let machine = Machine::before_upgrade();
    let failing = format!("{INSTALL} --prefix new/deep --from {}/no", machine.address);
    fail(&mut machine.shell(&failing), "cannot get");
    assert!(!machine.path("new").exists());
    machine.use_programs("", false);
    machine.refuse(&format!("--from {}", machine.address), "curl or wget");
    fs::remove_file(machine.path("bin/tar")).unwrap();
    machine.refuse("", "not on PATH: tar;");

    let before = machine.installed();
    fs::remove_file(machine.path("bin/find")).unwrap();
    let mut unpacked = machine.shell(&format!("sh {NAME}/install.sh --prefix '{PREFIX}'"));
    fail(&mut unpacked, "install find");
    machine.use_programs("", false);
    assert_eq!(machine.installed(), before);
}

#[test]
fn a_disk_that_fills_at_any_step_leaves_the_previous_installation() {
    let machine = Machine::new();
    let Some(disk) = Disk::mount(&machine.path("my apps"), "size=4m") else {
        return skip("only root can mount a small disk");
    };
    machine.install("", "old");
    machine.publish("new");
    disk.fill();
    let filler = fs::File::options()
        .write(true)
        .open(disk.path().join("filler"));
    let filler = filler.unwrap();
    let mut refusals = 0;
    loop {
        let before = machine.installed();
        let ended = Ended::new(machine.shell(INSTALL).output().unwrap());
        if ended.code == Some(0) {
            break;
        }
        assert!(ended.stderr.contains("make room"), "{}", ended.stderr);
        assert_eq!(ended.stderr.lines().count(), 1, "{}", ended.stderr);
        assert_eq!(machine.installed(), before);
        let len = filler.metadata().unwrap().len();
        filler.set_len(len.checked_sub(4096).unwrap()).unwrap();
        refusals += 1;
    }
    assert!(refusals > 0);
    machine.assert_prints(PREFIX, &format!("new {ARCH}"));
}

#[test]
fn the_static_archive_takes_an_account_without_rust_to_a_highlighted_file() {
    if is_left_to_long("static") {
        return;
    }
    let archive = archives::path(ARCH);
    for is_web in [false, true] {
        let user = User::before_installing(".local/bin/apex");
        let out = user.home.files().join("release");
        let mut xtask = release(TAG, archive.parent().unwrap(), &out);
        let mut install = "sh release/install-apex.sh".to_owned();
        if is_web {
            let address = format!("{}/moved", serve(&out));
            xtask.args(["--address", &address]);
            install = format!("curl -fsSL {address}/install-apex.sh | sh");
        }
        succeed(&mut xtask);
        let programs = user.home.files().join("bin");
        link_programs(&programs, "curl", false);
        user.shell(&format!(
            r#"env -i HOME="$HOME" XDG_CACHE_HOME="$XDG_CACHE_HOME" PATH='{}' sh -c '{install}'"#,
            text(&programs)
        ));
        fs::remove_dir_all(out).unwrap();
        let file = user.home.file("a.rs", b"// remark\nfn area() {}\n");
        user.own_files();
        let ui = user.open(&file);
        ui.wait("a comment in another colour than a name", |screen| {
            (screen.colour_of("remark")? != screen.colour_of("area")?).then_some(())
        });
    }
}
