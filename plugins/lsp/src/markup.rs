//! Turns a server's Markdown into plain text for popups, and notes where its code is.

use std::ops::Range;

use apex_sdk::highlighting::CodeBlock;
use lsp_types::{Documentation, HoverContents, MarkedString, MarkupContent, MarkupKind};
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

/// apex's limits.
const BLOCK_COUNT_MAX: usize = 32;
const LANGUAGE_LEN_MAX: usize = 64;

#[derive(Default)]
pub struct Prose {
    pub text: String,
    /// The bytes and the language of each code block.
    code: Vec<(Range<usize>, String)>,
}

impl Prose {
    /// An empty language stands for that of the user's buffer.
    pub fn code(language: String, text: String) -> Self {
        let code = vec![(0..text.len(), language)];
        Self { text, code }
    }

    pub fn blocks(&self) -> Vec<CodeBlock> {
        let position = |byte| self.text[..byte].chars().count();
        let block = |(bytes, language): &(Range<usize>, String)| CodeBlock {
            at: (position(bytes.start)..position(bytes.end)).into(),
            language: clip(language, LANGUAGE_LEN_MAX).into(),
        };
        self.code.iter().take(BLOCK_COUNT_MAX).map(block).collect()
    }

    fn end_block(&mut self, separator: &str) {
        self.text.truncate(self.text.trim_end().len());
        self.text.push_str(separator);
    }

    fn trimmed(mut self) -> Self {
        let start = self.text.len() - self.text.trim_start().len();
        for (bytes, _) in &mut self.code {
            *bytes = bytes.start.saturating_sub(start)..bytes.end - start;
        }
        self.text = self.text.trim().into();
        self
    }
}

impl From<String> for Prose {
    fn from(text: String) -> Self {
        let code = Vec::new();
        Self { text, code }
    }
}

pub fn hover(contents: HoverContents) -> Prose {
    let marked = |text| match text {
        MarkedString::String(markdown) => plain(&markdown),
        MarkedString::LanguageString(code) => Prose::code(code.language, code.value),
    };
    match contents {
        HoverContents::Scalar(text) => marked(text),
        HoverContents::Array(parts) => paragraphs(parts.into_iter().map(marked)),
        HoverContents::Markup(content) => markup(content),
    }
}

pub fn documentation(documentation: Option<Documentation>) -> Prose {
    match documentation {
        Some(Documentation::String(text)) => text.into(),
        Some(Documentation::MarkupContent(content)) => markup(content),
        None => Prose::default(),
    }
}

/// Joins the parts that are not blank.
pub fn paragraphs(parts: impl IntoIterator<Item = Prose>) -> Prose {
    let mut all = Prose::default();
    for part in parts.into_iter().filter(|it| !it.text.trim().is_empty()) {
        if !all.text.is_empty() {
            all.text.push_str("\n\n");
        }
        let start = all.text.len();
        for (bytes, language) in part.code {
            all.code
                .push((start + bytes.start..start + bytes.end, language));
        }
        all.text.push_str(&part.text);
    }
    all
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

fn markup(content: MarkupContent) -> Prose {
    match content.kind {
        MarkupKind::Markdown => plain(&content.value),
        MarkupKind::PlainText => content.value.into(),
    }
}

fn plain(markdown: &str) -> Prose {
    let (mut prose, mut fence) = (Prose::default(), None);
    for event in Parser::new(clip(markdown, 64 << 10)) {
        match event {
            // What looks like HTML is usually a type, such as Vec<T>.
            Event::Text(part) | Event::Code(part) | Event::Html(part) | Event::InlineHtml(part) => {
                prose.text.push_str(&part.replace('\u{a0}', " "));
            }
            Event::SoftBreak => prose.text.push(' '),
            Event::HardBreak => prose.text.push('\n'),
            Event::Start(Tag::Item) => prose.end_block("\n- "),
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                // Attributes may follow, as in `rust,ignore`.
                let language = info.split([',', ' ']).next().unwrap_or_default();
                fence = Some((prose.text.len(), language.to_owned()));
            }
            Event::End(
                TagEnd::Paragraph | TagEnd::CodeBlock | TagEnd::Heading(_) | TagEnd::List(_),
            ) => {
                let end = prose.text.trim_end().len();
                if let Some((start, language)) = fence.take().filter(|(start, _)| *start < end) {
                    prose.code.push((start..end, language));
                }
                prose.end_block("\n\n");
            }
            _ => {}
        }
    }
    prose.trimmed()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_removed_and_code_is_kept() {
        let markdown = "```rust\nfn f(a: *const u8)\n```\n---\nSee [`g`](https://example.org)\n\
                        for **my\\_name**.\n\n* one\n* Vec<T>";
        assert_eq!(
            plain(markdown).text,
            "fn f(a: *const u8)\n\nSee g for my_name.\n- one\n- Vec<T>"
        );
    }

    #[test]
    fn code_blocks_are_found_in_the_plain_text() {
        let markdown = "```rust,ignore\n  é\u{a0}1\n```\n```c\n```\n😀\n\n```\nb\n\n```";
        let prose = paragraphs([Prose::from("née".to_owned()), plain(markdown)]);
        assert_eq!(prose.text, "née\n\né 1\n\n😀\n\nb");
        let blocks = prose.blocks();
        let found = blocks.iter().map(|it| (it.at.range(), &*it.language));
        assert_eq!(Vec::from_iter(found), [(5..8, "rust"), (13..14, "")]);
    }
}
