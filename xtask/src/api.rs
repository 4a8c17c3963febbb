//! `cargo xtask api`: every public Rust item of the release still exists, unchanged, and the
//! programs use none of the `compat` modules that keep the old ones.
//!
//! The release's items are in [`RELEASED`]. `cargo xtask api --record` replaces them with today's,
//! which is right only when making a release.

use std::path::Path;

use crate::ChoreError;
use crate::files;
use crate::process::Step;
use crate::say::say;

mod crates;
mod facts;
mod list;
mod render;

use crates::Crates;
use list::List;

const RELEASED: &str = "tests/data/released-api.txt";
/// The crates whose items are promised.
const PROMISED: [&str; 11] = [
    "apex-config",
    "apex-core",
    "apex-gateway-control",
    "apex-host",
    "apex-oci",
    "apex-sdk",
    "apex-sys",
    "apex-ui",
    "apex-ui-model",
    "apex-wasi",
    "syntax-engine",
];
/// Each workspace, and the arguments that select its libraries.
const LIBRARIES: [(&str, &str); 2] = [
    ("", "--workspace --features apex-sim/canaries"),
    ("plugins", "-p apex-sdk -p syntax-engine"),
];

/// Compares today's items with the release's, then checks the programs without `compat`.
pub(crate) fn run() -> Result<(), ChoreError> {
    let released = List::parse(&files::read_or_empty(&files::root().join(RELEASED))?);
    if released.count() == 0 {
        return Err(ChoreError::Api(format!("{RELEASED} is missing or empty")));
    }
    let today = facts::list(&document()?, Some(&released));
    let breaks = released.missing_from(&today);
    if !breaks.is_empty() {
        return Err(ChoreError::Api(format!(
            "these released items are missing or have changed; keep them in `compat`:\n{}",
            breaks.join("\n")
        )));
    }
    say(&format!("all {} released facts hold", released.count()));
    let wrapper = files::root().join("xtask/lint/without-compat.sh");
    let check = cargo("", "check --workspace --bin apex --bin apexd");
    Ok(check.env("RUSTC_WORKSPACE_WRAPPER", wrapper).run()?)
}

/// Fails if rustdoc warns of anything in the packages that these arguments select.
pub(crate) fn check_documentation(packages: &str) -> Result<(), ChoreError> {
    let cargo = cargo("", "doc --no-deps --keep-going").words(packages);
    Ok(cargo.env("RUSTDOCFLAGS", "-D warnings").run()?)
}

/// Records today's items as the released ones.
pub(crate) fn record() -> Result<(), ChoreError> {
    let text = facts::list(&document()?, None).to_string();
    files::write_if_changed(&files::root().join(RELEASED), text.as_bytes())?;
    Ok(())
}

/// Lists the items of all libraries, because a promised crate may re-export those of any other.
fn document() -> Result<Crates, ChoreError> {
    // Cargo does not know that this rustdoc writes JSON, and would take earlier HTML for it.
    let folder = files::target().join("doc");
    files::remove_folder(&folder)?;
    for (workspace, packages) in LIBRARIES {
        cargo(workspace, "doc --no-deps --lib")
            .words(packages)
            .env("RUSTDOC", files::root().join("xtask/lint/rustdoc-json.sh"))
            .run()?;
    }
    let mut paths = files::list(&folder)?;
    paths.retain(|path| path.extension().is_some_and(|it| it == "json"));
    let documents = paths.iter().map(|path| read(path));
    Ok(Crates::new(documents.collect::<Result<_, _>>()?))
}

fn read(path: &Path) -> Result<serde_json::Value, ChoreError> {
    serde_json::from_str(&files::read_or_empty(path)?)
        .map_err(|error| ChoreError::Api(format!("cannot read {}: {error}", path.display())))
}

/// Returns a command that shares its checked dependencies with a plain `cargo check`.
fn cargo(workspace: &str, command: &str) -> Step {
    Step::new("cargo")
        .words(command)
        .env("CARGO_TARGET_DIR", files::target())
        .folder(&files::root().join(workspace))
}
