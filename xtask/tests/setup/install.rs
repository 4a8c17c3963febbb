//! Each way to install apex gives a working editor.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use apex_tests::harness::home::program;
use apex_tests::harness::{Ended, Home, Peer, Pty};

use crate::user::User;
use crate::{bundled_files, command, fail, files_in, root, scratch, succeed};

pub(crate) const NAME: &str = concat!("apex-", env!("CARGO_PKG_VERSION"));

pub(crate) fn xtask(task: &str, option: &str, directory: &Path) -> Command {
    let mut xtask = command(env!("CARGO_BIN_EXE_xtask"));
    xtask.args([task, option]).arg(directory);
    xtask.env("APEX_BIN", program("apex").parent().unwrap());
    // The files that need no build stand in for the whole page.
    xtask.env("APEX_WEB_ASSETS", root().join("ui/web/page/static"));
    xtask
}

#[test]
fn an_installed_tree_works_and_is_upgraded_and_removed_without_touching_other_files() {
    let scratch = scratch();
    let prefix = scratch.path().join("my 100% prefix");
    succeed(&mut xtask("install", "--prefix", &prefix));
    let plugins = prefix.join("lib/apex/plugins");
    assert_eq!(files_in(&plugins), bundled_files());
    let unit = format!(
        "ExecStart=\"{}/my 100%% prefix/bin/apexd\"\n",
        scratch.path().display()
    );
    for (file, expected) in [
        ("systemd/user/apexd.service", unit.as_str()),
        ("systemd/user/apexd.socket", "ListenStream="),
        ("man/man1/apex.1", "doctor"),
        ("man/man1/apexd.1", "idle\\-exit"),
        ("bash-completion/completions/apex", "doctor"),
        ("fish/vendor_completions.d/apex.fish", "doctor"),
        ("zsh/site-functions/_apex", "doctor"),
    ] {
        let text = fs::read_to_string(prefix.join("share").join(file)).unwrap();
        assert!(text.contains(expected), "{file}: {text}");
    }
    for name in ["bin/apex", "bin/apexd", "bin/apex-gateway"] {
        let sections = succeed(command("readelf").arg("-S").arg(prefix.join(name)));
        assert!(!sections.contains(".symtab"), "{name} is not stripped");
    }
    let user = User::of(&prefix.join("bin/apex"));
    user.edit_with_tidy(&plugins);
    assert!(
        user.run(&["web", "start", "--no-open"])
            .contains("/#token=")
    );
    user.run(&["web", "stop"]);

    let (list, obsolete) = (prefix.join("lib/apex/installed-files"), "lib/apex/obsolete");
    let listed = fs::read_to_string(&list).unwrap();
    fs::write(&list, format!("{listed}{obsolete}\n")).unwrap();
    let others = ["bin/other", "lib/apex/plugins/notes.txt"];
    for file in others.iter().chain([&obsolete]) {
        fs::write(prefix.join(file), "").unwrap();
    }
    assert!(!user.run(&["doctor"]).contains("not running the current"));
    succeed(&mut xtask("install", "--prefix", &prefix));
    assert!(!prefix.join(obsolete).exists());
    assert!(user.run(&["doctor"]).contains("not running the current"));

    succeed(&mut xtask("uninstall", "--prefix", &prefix));
    assert_eq!(files_in(&prefix), others);
    fail(
        &mut xtask("uninstall", "--prefix", &prefix),
        "not installed",
    );
}

#[test]
fn uninstall_reads_the_first_list_format_and_refuses_a_damaged_list() {
    let scratch = scratch();
    let prefix = scratch.files();
    for directory in ["bin", "lib/apex"] {
        fs::create_dir_all(prefix.join(directory)).unwrap();
    }
    let apex = scratch.file("bin/apex", b"");
    for damaged in ["bin/other", "lib/apex/../../bin/other", "bin/apexd\r"] {
        scratch.file(
            "lib/apex/installed-files",
            format!("bin/apex\n{damaged}\n").as_bytes(),
        );
        fail(&mut xtask("uninstall", "--prefix", &prefix), "is damaged");
        assert!(apex.exists());
    }
    let list = include_bytes!("../../../tests/data/installed-files");
    scratch.file("lib/apex/installed-files", list);
    succeed(&mut xtask("uninstall", "--prefix", &prefix));
    assert_eq!(files_in(&prefix), [""; 0]);
}

#[test]
fn the_archive_matches_its_checksum_and_works_after_it_is_unpacked_and_moved() {
    let scratch = scratch();
    let out = scratch.files();
    // The unoptimized programs are large.
    succeed(xtask("dist", "--out", &out).env("GZIP", "-1"));
    let archive = format!("{NAME}-{}-linux.tar.gz", env::consts::ARCH);
    let checksum = format!("{archive}.sha256");
    succeed(
        command("sha256sum")
            .args(["-c", &checksum])
            .current_dir(&out),
    );
    succeed(
        command("tar")
            .arg("-xf")
            .arg(out.join(archive))
            .current_dir(scratch.path()),
    );
    fs::remove_dir_all(out).unwrap();
    let moved = scratch.path().join("moved here");
    fs::rename(scratch.path().join(NAME), &moved).unwrap();
    let user = User::of(&moved.join("apex"));
    user.edit_with_tidy(&moved.join("plugins"));
    assert!(
        user.run(&["web", "start", "--no-open"])
            .contains("/#token=")
    );
    user.run(&["web", "stop"]);
    drop(user);

    let local = scratch.path().join(".local");
    succeed(command(moved.join("install.sh")).env("HOME", scratch.path()));
    fs::remove_dir_all(moved).unwrap();
    let notices = fs::read_to_string(local.join("share/doc/apex/LICENSE-THIRD-PARTY")).unwrap();
    assert!(notices.contains("quickjs/LICENSE"));
    let notices = fs::read_to_string(local.join("share/doc/apex/LICENSE-THEMES")).unwrap();
    assert!(notices.contains("Ethan Schoonover") && notices.contains("Apache License"));
    assert!(
        User::of(&local.join("bin/apex"))
            .run(&["tools"])
            .contains("tidy")
    );
    let mut uninstall = command(local.join("lib/apex/install.sh"));
    succeed(uninstall.arg("--uninstall").env_remove("HOME"));
    assert_eq!(files_in(&local), [""; 0]);
}

#[test]
fn without_node_an_installation_lacks_only_the_page() {
    let scratch = scratch();
    // With no package manager either, even root cannot install Node.js.
    let hidden = ["node", "npm", "apt-get", "dnf", "pacman"];
    for directory in env::split_paths(&env::var_os("PATH").unwrap()) {
        for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
            let link = scratch.files().join(entry.file_name());
            if !link.is_symlink() && !hidden.iter().any(|name| link.ends_with(name)) {
                symlink(entry.path(), link).unwrap();
            }
        }
    }
    let prefix = scratch.path().join("prefix");
    let mut install = xtask("install", "--prefix", &prefix);
    install
        .env_remove("APEX_WEB_ASSETS")
        .env("PATH", scratch.files());
    let ended = Ended::new(install.output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
    assert!(ended.stderr.contains("the browser page is left out"));
    assert_eq!(files_in(&prefix.join("lib/apex/plugins")), bundled_files());
    let mut start = scratch.program(&prefix.join("bin/apex"), &["web", "start", "--no-open"]);
    fail(start.env_remove("APEX_WEB_ASSETS"), "Node.js");
}

#[test]
fn the_rust_template_builds_and_runs_outside_the_checkout() {
    let home = Home::new();
    succeed(&mut home.command(&["tool", "new", "--lang", "rust", "freq"]));
    let project = home.files().join("freq");
    // The same versions and build directory as the bundled tools save compiling the dependencies.
    fs::copy(
        root().join("plugins/Cargo.lock"),
        project.join("Cargo.lock"),
    )
    .unwrap();
    let target = apex_tests::harness::home::target();
    // It is a copy, because cargo would take the project's SDK for that of the checkout.
    let builds = target.join("template-build");
    if !builds.exists() {
        succeed(
            command("cp")
                .arg("-aH")
                .arg(target.join("guests-build"))
                .arg(&builds),
        );
    }
    let mut build = command("sh");
    build
        .arg(root().join("xtask/toolchains/rust.sh"))
        .arg(target.join("toolchains"));
    build
        .args(["build", "--release", "--target-dir"])
        .arg(&builds);
    succeed(build.current_dir(&project));
    fs::copy(
        builds.join("wasm32-wasip2/release/freq.wasm"),
        project.join("freq.wasm"),
    )
    .unwrap();
    succeed(&mut home.command(&["tool", "test", "freq/freq.wasm", "freq/tests/freq.test"]));
    succeed(&mut home.command(&["tool", "install", "freq"]));
    succeed(&mut home.command(&["tool", "grant", "freq"]));

    home.file("a.txt", b"tea for tea\n");
    let mut ui = Pty::apex(&home, &["a.txt"]);
    ui.wait_for("tea for tea");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Freq").map(drop));
    home.ok(&["notify", "ready now"]);
    ui.wait_for("ready now");
    ui.keys("\x1b[19~Freq\r");
    ui.wait_for("2 tea");
}

/// `cargo install --git` reads every `Cargo.toml` in the repository and reports each invalid one.
#[test]
fn every_cargo_manifest_is_valid() {
    let arguments = "( -name target -o -name node_modules ) -prune -o -name Cargo.toml -print";
    let manifests = succeed(command("find").arg(root()).args(arguments.split(' ')));
    assert!(manifests.contains("plugins/tidy/Cargo.toml"));
    for manifest in manifests.lines() {
        let arguments = "metadata --no-deps --format-version=1 --manifest-path".split(' ');
        succeed(command(env!("CARGO")).args(arguments).arg(manifest));
    }
}
