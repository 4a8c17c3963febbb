//! Tests that keep the manual true. With `APEX_BLESS=1` they rewrite its generated parts.

use std::fs;
use std::path::{Path, PathBuf};

use markdown::ParseOptions;
use markdown::mdast::Node;

mod links;
mod reference;
mod screenshot;
mod shape;
mod versions;
mod walkthrough;

fn root() -> PathBuf {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    tests.parent().unwrap().to_owned()
}

/// Reads a file, given its path from the root of the checkout.
fn read(path: impl AsRef<Path>) -> String {
    let path = root().join(path);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Parses Markdown and returns all its nodes in document order.
fn nodes(text: &str) -> Vec<Node> {
    let mut pending = vec![markdown::to_mdast(text, &ParseOptions::gfm()).unwrap()];
    let mut nodes = Vec::new();
    while let Some(node) = pending.pop() {
        pending.extend(node.children().into_iter().flatten().rev().cloned());
        nodes.push(node);
    }
    nodes
}

/// Checks that a file has the generated contents, or updates it if `APEX_BLESS` is set.
fn check_current(path: &str, generated: &str) {
    if std::env::var_os("APEX_BLESS").is_some() {
        // Other tests read the file at the same time.
        let temporary = root().join(path).with_extension("new");
        fs::write(&temporary, generated).unwrap();
        fs::rename(temporary, root().join(path)).unwrap();
    }
    let stored = read(path);
    let difference = stored.lines().zip(generated.lines()).find(|(a, b)| a != b);
    assert!(
        stored == generated,
        "{path} is out of date; run `APEX_BLESS=1 cargo xtask test --quick all:docs::`\n\
         first difference (stored, generated): {difference:#?}"
    );
}
