//! The API reference for tools: Markdown pages made from the doc comments of the WIT files.
//!
//! This is not a WIT parser. It relies on the layout of apex's own files, in which each item and
//! each field starts a line. A test checks that no comment is lost.

/// The name and text of each WIT file.
const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/wit.rs"));
/// The page that lists the interfaces. The page of each is `api/NAME`.
const INDEX: &str = "api";

/// A package, world, interface, type, function or field.
#[derive(Debug)]
struct Item {
    /// The declaration on one line, without its block or final punctuation.
    code: String,
    /// The doc comment, which is Markdown.
    comment: String,
    members: Vec<Self>,
}

impl Item {
    fn name(&self) -> &str {
        let head = self.code.split([':', '=', '(']).next().unwrap_or_default();
        let name = head.split_whitespace().last().unwrap_or_default();
        name.trim_start_matches('%')
    }

    fn is(&self, keyword: &str) -> bool {
        self.code.split(' ').next() == Some(keyword)
    }

    /// Returns the Markdown of a type or function, without a heading.
    fn definition(&self) -> String {
        let mut text = format!("`{}`\n\n{}\n", self.code, self.comment);
        for Self { code, comment, .. } in &self.members {
            text += &format!("- `{code}`: {}\n", comment.trim().replace('\n', "\n  "));
        }
        text + "\n"
    }

    /// Returns the types and functions of an interface.
    fn definitions(&self) -> impl Iterator<Item = &Self> {
        self.members.iter().filter(|member| !member.is("use"))
    }
}

/// Returns the Markdown of the index or of an interface.
pub(super) fn page(name: &str) -> Option<String> {
    if name == INDEX {
        return Some(index());
    }
    let name = name.strip_prefix(INDEX)?.strip_prefix('/')?;
    let interface = interfaces().find(|interface| interface.name() == name)?;
    let mut text = format!("# {name}\n\n{}\n", interface.comment);
    for used in interface.members.iter().filter(|member| member.is("use")) {
        let (from, types) = used.code.trim_start_matches("use ").split_once('.')?;
        let types = types.trim_matches(['{', '}']).split(',').map(str::trim);
        let links = types.map(|name| format!("[{name}]({INDEX}/{from}.md#{name})"));
        text += &format!("Uses {}.\n\n", links.collect::<Vec<_>>().join(", "));
    }
    for item in interface.definitions() {
        text += &format!("## {}\n\n{}", item.name(), item.definition());
    }
    Some(text + &format!("[All interfaces]({INDEX}.md)\n"))
}

/// Returns the topic for a link to a WIT file of any version.
pub(super) fn topic_of(link: &str) -> Option<String> {
    let (_, name) = link.strip_suffix(".wit")?.rsplit_once('/')?;
    let topic = format!("{INDEX}/{name}");
    Some(page(&topic).map_or(INDEX.into(), |_| topic))
}

/// Returns the types and functions that match, given the interface's name and their own.
pub(super) fn definitions(matches: impl Fn(&str, &str) -> bool) -> String {
    let mut text = String::new();
    for interface in interfaces() {
        let of = interface.name();
        for item in interface.definitions().filter(|it| matches(of, it.name())) {
            let name = item.name();
            let definition = item.definition();
            text += &format!("### [{of}.{name}]({INDEX}/{of}.md#{name})\n\n{definition}");
        }
    }
    text
}

fn index() -> String {
    let items: Vec<Item> = items().collect();
    let is_exported = |interface: &Item| {
        let mut members = items.iter().flat_map(|world| &world.members);
        members.any(|member| member.is("export") && member.name() == interface.name())
    };
    let mut text = String::from(
        "# The API for tools\n\n`Help session.read` shows one function or type, and `apex tool \
         wit` writes these definitions as WIT files. [A first tool](first-tool.md) is the \
         introduction.\n\n",
    );
    for (title, wanted) in [("A tool imports", false), ("A tool exports", true)] {
        text += &format!("## {title}\n\n| Interface | Purpose |\n|---|---|\n");
        for interface in interfaces().filter(|interface| is_exported(interface) == wanted) {
            let paragraph = interface.comment.split("\n\n").next().unwrap_or_default();
            let name = interface.name();
            let purpose = paragraph.replace('\n', " ");
            text += &format!("| [{name}]({INDEX}/{name}.md) | {purpose} |\n");
        }
        text += "\n";
    }
    for package in items.iter().filter(|item| item.is("package")) {
        text += &format!("## Rules\n\n{}", package.definition());
    }
    text
}

fn interfaces() -> impl Iterator<Item = Item> {
    items().filter(|item| item.is("interface"))
}

fn items() -> impl Iterator<Item = Item> {
    FILES.iter().flat_map(|(_, text)| block(&mut text.lines()))
}

/// Reads items up to the end of a block.
fn block(lines: &mut std::str::Lines<'_>) -> Vec<Item> {
    let mut items = Vec::new();
    let mut code = String::new();
    let mut comment = String::new();
    while let Some(line) = lines.next().map(str::trim).filter(|line| *line != "}") {
        if let Some(text) = line.strip_prefix("///") {
            comment += text.strip_prefix(' ').unwrap_or(text);
            comment.push('\n');
        } else if let Some((gate, version)) = line.split_once("(version = ") {
            let version = version.trim_end_matches(".0)");
            let label = if gate == "@deprecated" {
                "Deprecated since"
            } else {
                "Since"
            };
            comment += &format!("\n{label} {version}.\n");
        } else if !line.is_empty() && !line.starts_with("//") {
            code = format!("{code} {line}");
            let is_open = |open, close| code.matches(open).count() > code.matches(close).count();
            let has_block = line.ends_with(" {");
            if has_block || line.ends_with([';', ',']) && !is_open('(', ')') && !is_open('{', '}') {
                items.push(Item {
                    code: code.trim_matches([' ', '{', ';', ',']).into(),
                    comment: std::mem::take(&mut comment),
                    members: if has_block { block(lines) } else { Vec::new() },
                });
                code.clear();
            }
        }
    }
    items
}

#[cfg(test)]
mod tests {
    use super::super::topics::{Destination, split};
    use super::*;
    use crate::layout::markdown::Document;

    #[test]
    fn every_comment_of_an_interface_is_on_a_page() {
        let pages = interfaces().map(|it| page(&format!("api/{}", it.name())).unwrap());
        let pages: String = pages.collect();
        for (file, text) in FILES.iter().filter(|(file, _)| *file != "worlds") {
            for (_, comment) in text.lines().filter_map(|line| line.split_once("/// ")) {
                assert!(pages.contains(comment), "{file}: {comment}");
            }
        }
    }

    #[test]
    fn every_link_leads_to_a_page_and_its_section() {
        let render = |name: &str| Document::render(&page(name).unwrap(), 80, |_| true);
        for interface in interfaces() {
            for link in render(&format!("api/{}", interface.name())).links {
                let Some(Destination::Topic(topic)) = Destination::parse(&link) else {
                    panic!("{link}");
                };
                if let (name, Some(section)) = split(&topic) {
                    assert!(page(name).unwrap().contains(&format!("## {section}\n")));
                }
            }
        }
        let index = render(INDEX).text;
        let (imports, exports) = index.split_once("A tool exports").unwrap();
        assert!(imports.contains("\ntimers ") && exports.contains("\nalarms "));
        assert!(exports.contains("Ids are plain numbers."));
        assert_eq!(topic_of("../wit/worlds.wit").unwrap(), INDEX);
        assert_eq!(topic_of("../wit/files.wit").unwrap(), "api/files");
    }

    #[test]
    fn a_gate_becomes_a_sentence() {
        let text = definitions(|interface, name| (interface, name) == ("config", "read-json"));
        assert!(text.contains("\n`read-json: func()"), "{text}");
        assert!(
            text.contains("Since 1.3.\n\nDeprecated since 1.5."),
            "{text}"
        );
    }

    #[test]
    fn a_declaration_can_span_lines() {
        let text = "interface a {\n  /// One.\n  %list: func(x: u32,\n    y: u32);\n  \
                    record r {\n    /// Two.\n    ///\n    /// - Three.\n    x: u32,\n  }\n}";
        let items = block(&mut text.lines());
        let [function, record] = &items[0].members[..] else {
            panic!("{items:?}");
        };
        assert_eq!((function.name(), record.name()), ("list", "r"));
        let expected = "`%list: func(x: u32, y: u32)`\n\nOne.\n\n\n";
        assert_eq!(function.definition(), expected);
        let expected = "`record r`\n\n\n- `x: u32`: Two.\n  \n  - Three.\n\n";
        assert_eq!(record.definition(), expected);
    }
}
