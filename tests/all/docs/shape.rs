//! The manual's structure: an index of groups, and pages that end with their limits.

use markdown::mdast::Node;

use super::links::{Page, markdown_files};
use super::{nodes, read, root};

#[test]
fn every_page_is_in_the_index_once() {
    let docs = root().join("docs");
    let index = read("docs/README.md");
    let (_, groups) = index.split_once("\n## ").unwrap();
    let links = Page::parse(groups).links;
    for file in markdown_files(&docs) {
        let count = links.iter().filter(|link| docs.join(link) == file).count();
        let expected = usize::from(file != docs.join("README.md"));
        assert_eq!(count, expected, "{} in docs/README.md", file.display());
    }
}

#[test]
fn the_readme_links_to_every_group_of_the_index() {
    let links = Page::parse(&read("README.md")).links;
    let index = Page::parse(&read("docs/README.md"));
    let (_title, groups) = index.anchors.split_first().unwrap();
    assert!(!groups.is_empty());
    for group in groups {
        let link = format!("docs/README.md#{group}");
        assert!(links.contains(&link), "README.md does not link to {link}");
    }
}

#[test]
fn a_page_has_its_limits_in_the_last_section() {
    for file in markdown_files(&root().join("docs")) {
        if file.starts_with(root().join("docs/internals")) {
            continue;
        }
        let mut sections = nodes(&read(&file));
        sections.retain(|node| matches!(node, Node::Heading(heading) if heading.depth == 2));
        sections.pop();
        for title in sections.iter().map(Node::to_string) {
            let is_limits = title.to_lowercase().contains("limits");
            assert!(!is_limits, "{}: move {title:?} to the end", file.display());
        }
    }
}
