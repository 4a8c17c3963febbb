//! Bundled tools keep their grants and denials across upgrades, and other files do not.

use std::fs;

use apex_tests::harness::Home;
use apex_tests::harness::home::{built, program, text};

/// Written by the first release: `fmt` is granted, `tidy` in part, and `watch` is denied.
const RELEASED_GRANTS: &str = include_str!("../../data/bundled-grants.toml");

#[test]
fn answers_carry_over_only_to_the_installed_tools_and_only_if_they_ask_for_no_more() {
    let home = Home::new();
    let (bin, bundled) = (
        home.path().join("bin"),
        home.path().join("lib/apex/plugins"),
    );
    for directory in [&bin, &bundled, &home.path().join("config/apex")] {
        fs::create_dir_all(directory).unwrap();
    }
    fs::write(home.path().join("config/apex/grants.toml"), RELEASED_GRANTS).unwrap();
    // Writing it from this process could make it "busy" while another test forks.
    let mut copy = home.program("cp".as_ref(), &[&program("apexd"), &bin]);
    assert!(copy.status().unwrap().success());
    for tool in ["fmt", "tidy", "watch"] {
        for extension in ["toml", "wasm"] {
            fs::write(
                bundled.join(tool).with_extension(extension),
                built(tool, extension),
            )
            .unwrap();
        }
    }
    let other = home.plugins();
    let arguments = ["--plugins", text(&other), "--plugins", text(&bundled)];
    let _daemon = Home::start(home.program(&bin.join("apexd"), &arguments));
    let wait_for =
        |line: &str| home.wait_tool("fmt", |_| home.ok(&["tool", "grants"]).contains(line));
    wait_for("fmt: granted\n");
    wait_for("tidy: granted what it needs, denied the rest\n");
    wait_for("watch: denied\n");

    // The same name, id and permissions, but not the installed component.
    fs::write(other.join("fmt.toml"), built("fmt", "toml")).unwrap();
    fs::write(other.join("fmt.wasm"), built("tidy", "wasm")).unwrap();
    wait_for("fmt: asks again");

    let more = b"[[want]]\ncap = 'env'\nscope = 'LANG'\n".to_vec();
    fs::write(
        bundled.join("tidy.toml"),
        [built("tidy", "toml"), more].concat(),
    )
    .unwrap();
    wait_for("tidy: asks again");
}
