//! Links and source paths in Markdown files point to things that exist.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use markdown::mdast::Node;

use super::{nodes, read, root};

const BUILD_FOLDERS: [&str; 3] = ["target", "build", "node_modules"];
/// Inline code that starts with one of these is a path from the root of the checkout.
const SOURCE_FOLDERS: [&str; 7] = ["core/", "docs/", "host/", "tests/", "ui/", "wit/", "xtask/"];

/// The references in a Markdown file, and the anchors that it defines.
#[derive(Clone, Default)]
pub(super) struct Page {
    pub(super) links: Vec<String>,
    source_paths: Vec<String>,
    pub(super) anchors: Vec<String>,
}

impl Page {
    pub(super) fn parse(markdown: &str) -> Self {
        let mut page = Self::default();
        let is_path = |code: &str| SOURCE_FOLDERS.iter().any(|folder| code.starts_with(folder));
        for node in nodes(markdown) {
            match node {
                Node::Link(link) => page.links.push(link.url),
                Node::Image(image) => page.links.push(image.url),
                Node::Definition(definition) => page.links.push(definition.url),
                Node::Heading(_) => page.anchors.push(anchor(&node.to_string())),
                Node::InlineCode(code) if is_path(&code.value) => {
                    page.source_paths.push(code.value);
                }
                _ => {}
            }
        }
        page
    }
}

/// Returns the anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    let mut anchor = heading.to_lowercase().replace(' ', "-");
    anchor.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
    anchor
}

pub(super) fn markdown_files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if name.ends_with(".md") {
            files.push(path);
        } else if path.is_dir() && !name.starts_with('.') && !BUILD_FOLDERS.contains(&&*name) {
            files.extend(markdown_files(&path));
        }
    }
    files
}

/// The pages that have been parsed. Many links lead to each, and parsing is slow.
#[derive(Default)]
struct Pages(BTreeMap<PathBuf, Page>);

impl Pages {
    fn get(&mut self, file: &Path) -> &Page {
        let entry = self.0.entry(file.canonicalize().unwrap());
        entry.or_insert_with(|| Page::parse(&read(file)))
    }

    /// Returns whether a link in `file` has a target. Web links are not fetched.
    fn resolves(&mut self, file: &Path, link: &str) -> bool {
        if link.starts_with("https://") {
            return true;
        }
        let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
        let target = match path {
            "" => file.to_owned(),
            path => file.parent().unwrap().join(path),
        };
        target.exists() && (anchor.is_empty() || self.get(&target).anchors.contains(&anchor.into()))
    }

    fn broken_references(&mut self, file: &Path, mut page: Page) -> Vec<String> {
        page.links.retain(|link| !self.resolves(file, link));
        page.source_paths.retain(|path| !root().join(path).exists());
        [page.links, page.source_paths].concat()
    }
}

#[test]
fn every_link_and_source_path_resolves() {
    let files = markdown_files(&root());
    assert!(files.contains(&root().join("docs/internals/state.md")));
    let mut broken = Vec::new();
    let mut pages = Pages::default();
    for file in files {
        let page = pages.get(&file).clone();
        for reference in pages.broken_references(&file, page) {
            broken.push(format!("{}: {reference}", file.display()));
        }
    }
    assert!(broken.is_empty(), "not found:\n{}", broken.join("\n"));
}

#[test]
fn missing_files_anchors_and_source_paths_are_reported() {
    let markdown = "[a](ARCHITECTURE.md#the-path-of-a-proposal) [b](ARCHITECTURE.md#no) [c](#no) \
                    ![d](no.svg) `core/src/lib.rs` `core/no.rs` `[e](code.md)`";
    assert_eq!(
        Pages::default().broken_references(&root().join("README.md"), Page::parse(markdown)),
        ["ARCHITECTURE.md#no", "#no", "no.svg", "core/no.rs"]
    );
}
