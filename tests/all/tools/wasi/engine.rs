//! The files that the engine accepts, and what is said about the others.

use std::fs;

use apex_tests::harness::Home;
use apex_tests::harness::home::{built, program};

use super::assert_has;
use crate::tools::{note, state};

#[test]
fn a_filter_can_use_the_proposals_that_wasmtime_enables() {
    let home = Home::new();
    home.file(
        "all.wasm",
        include_bytes!("../../../data/wasi-programs/proposals.wasm"),
    );
    let ended = home
        .program(&program("apexd"), &["filter", "all.wasm"])
        .output()
        .unwrap();
    assert_eq!(ended.status.code(), Some(7), "{ended:?}");
}

#[test]
fn an_unusable_file_has_one_reason_with_or_without_a_manifest() {
    let home = Home::new();
    let _daemon = home.daemon();
    let write = |name: &str, bytes: &[u8]| fs::write(home.plugins().join(name), bytes).unwrap();
    let reason =
        |name: &str| note(&home.wait_tool(name, |tool| state(tool) == "invalid")).to_owned();

    write(
        "library.wasm",
        include_bytes!("../../../data/wasi-programs/collected.wasm"),
    );
    let first = reason("library");
    assert_has(&first, "no `_start`");
    write("library.toml", &built("trap", "toml"));
    assert_eq!(reason("library"), first);

    // A component that imports only an empty instance.
    write("later.toml", &built("trap", "toml"));
    write(
        "later.wasm",
        b"\0asm\x0d\0\x01\0\x07\x03\x01\x42\0\x0a\x17\x01\0\x12apex:tool/a@1.99.0\x05\0",
    );
    assert_has(&reason("later"), "needs the newer interface apex:tool@1.99");

    fs::create_dir(home.plugins().join("cloned")).unwrap();
    write("cloned/notes.js", b"");
    let folder = home.tool("cloned/").unwrap();
    assert_eq!(state(&folder), "ignored");
    assert_has(note(&folder), "run `apex tool install /");
}
