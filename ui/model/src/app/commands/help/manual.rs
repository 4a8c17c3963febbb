//! The pages of the manual, which are built into the program.

use pulldown_cmark::{Event, Tag};

use super::api;
use super::markdown::{self, anchor};
use crate::pages;

/// Other names of pages, which include those that they had in earlier releases.
const ALIASES: &[(&str, &str)] = &[
    ("building", "build-errors"),
    ("finding", "project-search"),
    ("index", "README"),
    ("manual", "README"),
    ("search", "search-and-replace"),
    ("topics", "README"),
];

/// Returns a page's Markdown.
pub(super) fn page(name: &str) -> Option<String> {
    let alias = ALIASES.iter().find(|(alias, _)| *alias == name);
    let name = alias.map_or(name, |(_, name)| name);
    match pages::all().iter().find(|(known, _)| *known == name) {
        Some((_, source)) => Some(with_full_links(name, source)),
        None => api::page(name),
    }
}

/// Makes the links within a page work from anywhere.
fn with_full_links(name: &str, source: &str) -> String {
    source.replace("](#", &format!("]({name}.md#"))
}

/// Returns the blocks and table rows that match, below links to their sections.
pub(super) fn excerpts(matches: impl Fn(&str) -> bool) -> String {
    let mut found = String::new();
    for (name, source) in pages::all() {
        let mut depth = 0;
        let mut title = None;
        let mut heading = None;
        for (event, range) in markdown::parser(source).into_offset_iter() {
            let block = source[range].trim_end();
            let is_top_level = depth == 0;
            depth += usize::from(matches!(event, Event::Start(_)));
            depth -= usize::from(matches!(event, Event::End(_)));
            let passage = match event {
                Event::Start(Tag::Heading { .. }) => {
                    let text = block.trim_start_matches(['#', ' ']);
                    let label = match title {
                        Some(title) => format!("{title}: {text}"),
                        None => (*title.insert(text)).into(),
                    };
                    heading = Some(format!("### [{label}]({name}.md#{})\n\n", anchor(text)));
                    None
                }
                Event::Start(Tag::Table(_)) if is_top_level => matching_rows(block, &matches),
                Event::Start(Tag::HtmlBlock) => None,
                Event::Start(_) if is_top_level && matches(block) => Some(block.into()),
                _ => None,
            };
            if let Some(passage) = passage {
                found.extend(heading.take());
                found += &format!("{}\n\n", with_full_links(name, &passage));
            }
        }
    }
    found
}

fn matching_rows(table: &str, matches: impl Fn(&str) -> bool) -> Option<String> {
    let mut lines = table.lines();
    let head: Vec<_> = lines.by_ref().take(2).collect();
    let rows: Vec<_> = lines.filter(|row| matches(row)).collect();
    (!rows.is_empty()).then(|| [head, rows].concat().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_released_name_has_a_page() {
        let released = "getting-started editing files search settings commands agents building cli \
            edit-language finding git installation installing-tools key-bindings language-servers \
            macros pickers remote screen scripting security sessions sharing-tools shell snippets \
            syntax terminals tool-services writing-tools topics";
        for name in released.split(' ') {
            assert!(page(name).is_some(), "{name}");
        }
    }
}
