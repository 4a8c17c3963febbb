//! `cargo xtask api`: every public Rust item of the release still exists, unchanged, and the
//! programs use none of the `compat` modules that keep the old ones.
//!
//! The release's items are in [`RELEASED`]. `cargo xtask api --record` replaces them with today's,
//! which is right only when making a release.

use std::path::Path;

use crate::ChoreError;
use crate::files;
use crate::quick;
use crate::say::say;

mod crates;
mod facts;
mod list;
mod render;

use crates::Crates;
use list::List;

const RELEASED: &str = "tests/data/released-api.txt";
/// The crates whose items are promised, without their common prefix.
const PROMISED: [&str; 5] = ["core", "host", "oci", "ui", "wasi"];
/// `Key` is now in another crate than this impl, so rustdoc lists the impl only under `Input`.
const LISTED_ELSEWHERE: &str = "::input::key::Key: impl From<Self> for ui::input::Input";

/// Compares today's items with the release's, then checks the programs without `compat`.
pub(crate) fn run() -> Result<(), ChoreError> {
    let released = List::parse(&files::read_or_empty(&files::root().join(RELEASED))?);
    if released.count() == 0 {
        return Err(ChoreError::Api(format!("{RELEASED} is missing or empty")));
    }
    let today = facts::list(&document()?, Some(&released));
    let mut breaks = released.missing_from(&today);
    breaks.retain(|line| !line.ends_with(LISTED_ELSEWHERE) && !is_proved_by_the_compiler(line));
    if !breaks.is_empty() {
        return Err(ChoreError::Api(format!(
            "these released items are missing or have changed; keep them in `compat`:\n{}",
            breaks.join("\n")
        )));
    }
    say(&format!("all {} released facts hold", released.count()));
    let wrapper = files::root().join("xtask/lint/without-compat.sh");
    let check = quick::cargo("check --workspace --bin apex --bin apexd");
    Ok(check.env("RUSTC_WORKSPACE_WRAPPER", wrapper).run()?)
}

/// Whether a line is one of the impls that `core/src/compat/errors.rs` checks instead.
fn is_proved_by_the_compiler(line: &str) -> bool {
    let types = [
        "journal::ExportError",
        "journal::JournalError",
        "node::replay::ReplayError",
    ];
    types.iter().any(|ty| {
        ["error::Error", "fmt::Display"].iter().any(|name| {
            let fact = format!("core::{ty}: impl<E: {name}> {name} for core::{ty}<E>");
            line.strip_prefix("apex_") == Some(&fact)
        })
    })
}

/// Records today's items as the released ones.
pub(crate) fn record() -> Result<(), ChoreError> {
    let text = facts::list(&document()?, None).to_string();
    files::write_if_changed(&files::root().join(RELEASED), text.as_bytes())?;
    Ok(())
}

fn document() -> Result<Crates, ChoreError> {
    // Cargo does not know that this rustdoc writes JSON, and would take earlier HTML for it.
    let folder = files::target().join("quick/doc");
    files::remove_folder(&folder)?;
    quick::cargo("doc --no-deps --workspace --lib --features apex-sim/canaries")
        .env("RUSTDOC", files::root().join("xtask/lint/rustdoc-json.sh"))
        .run()?;
    read(&folder)
}

/// Reads the promised crates, and apex-ui-model and apex-sys, whose items they may re-export.
fn read(folder: &Path) -> Result<Crates, ChoreError> {
    let mut documents = Vec::new();
    for name in PROMISED.into_iter().chain(["ui_model", "sys"]) {
        let path = folder.join(format!("apex_{name}.json"));
        let document = serde_json::from_str(&files::read_or_empty(&path)?)
            .map_err(|error| ChoreError::Api(format!("cannot read {}: {error}", path.display())))?;
        documents.push(document);
    }
    Ok(Crates::new(documents))
}
