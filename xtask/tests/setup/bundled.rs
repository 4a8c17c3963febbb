//! `apex tool install --bundled`, with a mock compiler. `outside.rs` runs the real one.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use apex_tests::harness::Home;
use apex_tests::harness::home::{program, target};

use crate::user::User;
use crate::{TOOLS, bundled_files, command, fail, files_in, root, scratch, succeed};

/// Keeps a copy of the sources, and builds every tool but `$BROKEN` as a file that says "new".
const CARGO: &str = r#"#!/bin/sh
[ -e "$HOME/sources" ] || cp -R ../.. "$HOME/sources"
[ "${PWD##*/}" != "${BROKEN-}" ] || exit 101
for target; do :; done
mkdir -p "$target/wasm32-wasip2/release"
printf new >"$target/wasm32-wasip2/release/${PWD##*/}.wasm"
"#;
/// Names a system root that has the target.
const RUSTC: &str = r#"#!/bin/sh
mkdir -p "$HOME/rust/lib/rustlib/wasm32-wasip2/lib"
echo "$HOME/rust"
"#;

/// Installs only `apex` and `apexd`, as `cargo install` does, and returns their directory.
fn install_programs(scratch: &Home) -> PathBuf {
    let bin = scratch.path().join("bin");
    succeed(
        command("install")
            .arg("-Dt")
            .arg(&bin)
            .args(["apex", "apexd"].map(program)),
    );
    bin
}

#[test]
fn the_two_programs_alone_know_every_bundled_tool() {
    let scratch = scratch();
    let report = User::of(&install_programs(&scratch).join("apex")).run(&["doctor"]);
    let report = report.split_whitespace().collect::<Vec<_>>().join(" ");
    let files = bundled_files();
    let tools: Vec<_> = files
        .iter()
        .filter_map(|file| file.strip_suffix(".wasm"))
        .collect();
    let expected = format!("{} fix: apex tool install --bundled", tools.join(", "));
    assert!(
        report.contains(&expected),
        "see ui/sources/build.rs: {report}"
    );
}

fn installer(scratch: &Home) -> Command {
    scratch.add_program("cargo", CARGO);
    scratch.add_program("rustc", RUSTC);
    let apex = install_programs(scratch).join("apex");
    let mut install = scratch.program(&apex, &["tool", "install", "--bundled"]);
    install.env_remove("CARGO_TARGET_DIR");
    install
}

#[test]
fn a_tool_that_fails_to_build_keeps_its_old_version_and_the_others_are_installed() {
    let scratch = scratch();
    let plugins = scratch.path().join("lib/apex/plugins");
    let mut install = installer(&scratch);
    scratch.add_program("rustc", "#!/bin/sh\necho /without-the-target\n");
    scratch.add_program("rustup", "#!/bin/sh\nexit 1\n");
    fail(&mut install, "no tool was installed");
    assert_eq!(files_in(&plugins), [""; 0]);

    for file in ["git.toml", "git.wasm"] {
        fs::write(plugins.join(file), "old").unwrap();
    }
    scratch.add_program("rustc", RUSTC);
    install.env("BROKEN", "git");
    fail(&mut install, "cannot build git; fix the errors above");
    assert_eq!(files_in(&plugins), bundled_files());
    let files = ["find.wasm", "git.toml", "git.wasm", "script.engine"];
    let contents = files.map(|file| fs::read_to_string(plugins.join(file)).unwrap());
    assert_eq!(contents, ["new", "old", "old", "new"]);
}

#[test]
fn the_embedded_sources_have_every_file_that_building_the_tools_has_read() {
    let scratch = scratch();
    succeed(&mut installer(&scratch));
    let sources = scratch.path().join("sources");
    let read: Vec<_> = TOOLS
        .into_iter()
        .chain(["script"])
        .flat_map(inputs_of)
        .collect();
    assert!(read.iter().any(|it| it.ends_with("queries/html/tags.scm")));
    for mut path in read {
        // The SDK reads the interface through its own link, which is embedded as a directory.
        if path.starts_with("wit") {
            path = Path::new("plugins/sdks/rust").join(path);
        }
        assert!(sources.join(&path).exists(), "{path:?} is not embedded");
    }
    // The manifests and the lock file are not in those lists.
    let mut tree = command(env!("CARGO"));
    tree.args(["tree", "--locked", "--workspace", "--target=wasm32-wasip2"]);
    succeed(tree.current_dir(sources.join("plugins")));
}

/// Returns the files of the checkout that cargo has recorded as the inputs of a tool's last build.
fn inputs_of(tool: &str) -> Vec<PathBuf> {
    let builds = target().canonicalize().unwrap();
    let rules = [("guests-build", "release"), ("guests-daily", "debug")]
        .map(|(build, profile)| builds.join(format!("{build}/wasm32-wasip2/{profile}/{tool}.d")));
    let modified = |rule: &&PathBuf| fs::metadata(rule).and_then(|it| it.modified()).ok();
    let rule = fs::read_to_string(rules.iter().max_by_key(modified).unwrap()).unwrap();
    let (_, inputs) = rule.split_once(": ").unwrap();
    let inputs = inputs.replace("\\ ", "\0");
    let paths = inputs.split_whitespace().map(|it| it.replace('\0', " "));
    paths
        .filter(|path| !Path::new(path).starts_with(&builds))
        .filter_map(|path| Some(Path::new(&path).strip_prefix(root()).ok()?.into()))
        .collect()
}
