//! Turns a server's Markdown into plain text for popups.

use lsp_types::{Documentation, HoverContents, MarkedString, MarkupContent, MarkupKind};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};

pub fn hover(contents: HoverContents) -> String {
    let marked = |text| match text {
        MarkedString::String(markdown) => plain(&markdown),
        MarkedString::LanguageString(code) => code.value,
    };
    match contents {
        HoverContents::Scalar(text) => marked(text),
        HoverContents::Array(parts) => paragraphs(parts.into_iter().map(marked)),
        HoverContents::Markup(content) => markup(content),
    }
}

pub fn documentation(documentation: Option<Documentation>) -> String {
    match documentation {
        Some(Documentation::String(text)) => text,
        Some(Documentation::MarkupContent(content)) => markup(content),
        None => String::new(),
    }
}

/// Joins the parts that are not blank.
pub fn paragraphs(parts: impl IntoIterator<Item = String>) -> String {
    let parts = parts.into_iter().filter(|part| !part.trim().is_empty());
    parts.collect::<Vec<_>>().join("\n\n")
}

/// Returns at most the first `len` bytes.
pub fn clip(text: &str, len: usize) -> &str {
    &text[..text.floor_char_boundary(len)]
}

/// Returns text for one row of a list, without line breaks or terminal escapes.
pub fn one_line(text: &str) -> String {
    let words = clip(text, 500).split(|c: char| c.is_whitespace() || c.is_control());
    words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

fn markup(content: MarkupContent) -> String {
    match content.kind {
        MarkupKind::Markdown => plain(&content.value),
        MarkupKind::PlainText => content.value,
    }
}

fn plain(markdown: &str) -> String {
    let mut text = String::new();
    let end_block = |text: &mut String, separator| {
        text.truncate(text.trim_end().len());
        text.push_str(separator);
    };
    for event in Parser::new(clip(markdown, 64 << 10)) {
        match event {
            // What looks like HTML is usually a type, such as Vec<T>.
            Event::Text(part) | Event::Code(part) | Event::Html(part) | Event::InlineHtml(part) => {
                text.push_str(&part);
            }
            Event::SoftBreak => text.push(' '),
            Event::HardBreak => text.push('\n'),
            Event::Start(Tag::Item) => end_block(&mut text, "\n- "),
            Event::End(
                TagEnd::Paragraph | TagEnd::CodeBlock | TagEnd::Heading(_) | TagEnd::List(_),
            ) => end_block(&mut text, "\n\n"),
            _ => {}
        }
    }
    text.trim().replace('\u{a0}', " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_removed_and_code_is_kept() {
        let markdown = "```rust\nfn f(a: *const u8)\n```\n---\nSee [`g`](https://example.org)\n\
                        for **my\\_name**.\n\n* one\n* Vec<T>";
        assert_eq!(
            plain(markdown),
            "fn f(a: *const u8)\n\nSee g for my_name.\n- one\n- Vec<T>"
        );
    }
}
