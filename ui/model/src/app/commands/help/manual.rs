//! The pages of the manual, which are built into the program.

use pulldown_cmark::{Event, Tag};

use super::api;
use crate::layout::markdown::{self, anchor};
use crate::pages;

/// Other names of pages and sections, which a reader may guess.
const ALIASES: &[(&str, &str)] = &[
    ("browser-access", "browser"),
    ("build-errors", "builds-and-tests"),
    ("building", "builds-and-tests"),
    ("catalogues", "installing-tools#catalogues"),
    ("comparing", "screen#comparing-texts"),
    ("edit-language", "search-and-replace#the-edit-language"),
    ("file-tree", "screen#the-file-tree"),
    ("finding", "search-and-replace#project-search"),
    ("formatting", "languages#formatting"),
    ("guide", "README#for-users"),
    ("index", "README"),
    ("language-packages", "languages#language-packages"),
    ("macros", "editing#macros"),
    ("manual", "README"),
    ("menu", "key-bindings#the-menu"),
    ("passwords", "remote#passwords"),
    ("pickers", "screen#pickers"),
    ("platforms", "installation"),
    ("plumbing", "commands#plumbing"),
    ("previews", "screen#previews"),
    ("project-search", "search-and-replace#project-search"),
    ("reading", "screen#reading-code"),
    ("running-tests", "builds-and-tests#tests"),
    ("scripting", "cli#scripting"),
    ("search", "search-and-replace"),
    ("sessions", "files#sessions"),
    ("several-uis", "files#several-uis"),
    ("sharing-tools", "publishing"),
    ("shell", "terminals#the-environment"),
    ("snippets", "editing#snippets"),
    ("spelling", "editing#spelling"),
    ("syntax", "languages#syntax"),
    ("tasks", "builds-and-tests#tasks"),
    ("themes", "screen#themes"),
    ("timeline", "history#the-timeline"),
    ("topics", "README"),
    ("wasi-languages", "wasi"),
    ("writing-tools", "first-tool"),
];

/// Returns the page that a name stands for, and the section if it is only a part of that.
pub(super) fn resolve(name: &str) -> (&str, Option<&str>) {
    let alias = ALIASES.iter().find(|(alias, _)| *alias == name);
    let target = alias.map_or(name, |(_, target)| target);
    let parts = alias.and_then(|_| target.split_once('#'));
    parts.map_or((target, None), |(page, section)| (page, Some(section)))
}

/// Returns all names of pages.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    pages::all().iter().chain(ALIASES).map(|(name, _)| *name)
}

/// Returns a page's Markdown.
pub(super) fn page(name: &str) -> Option<String> {
    let (name, _) = resolve(name);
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
    fn names_are_unique_and_their_sections_exist() {
        for name in names() {
            assert_eq!(names().filter(|it| *it == name).count(), 1, "{name}");
            let source = page(name).unwrap();
            let mut headings = source.lines().filter_map(|it| it.strip_prefix('#'));
            let has =
                |section| headings.any(|it| anchor(it.trim_start_matches(['#', ' '])) == section);
            assert!(resolve(name).1.is_none_or(has), "{name}");
        }
    }
}
