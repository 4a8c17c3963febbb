//! Markdown as styled text. Line breaks stay, and the window wraps long lines.

use apex_sdk::panels::Segment;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

const CODE: &str = "markup.raw";
const DIM: &str = "ui.virtual";

/// Adds text, and joins it to the last segment if that has the same style.
pub fn push(segments: &mut Vec<Segment>, text: &str, style: &str) {
    match segments.last_mut() {
        _ if text.is_empty() => {}
        Some(last) if last.style == style => last.text += text,
        _ => segments.push(Segment {
            text: text.into(),
            style: style.into(),
        }),
    }
}

#[derive(Default)]
struct Writer {
    segments: Vec<Segment>,
    styles: Vec<&'static str>,
    /// The prefix of continuation lines for each open quotation and list item.
    margins: Vec<String>,
    /// The next number of each open list.
    lists: Vec<Option<u64>>,
    /// The destination of each open link, and the text so far.
    links: Vec<(String, String)>,
    /// The line breaks that come before any further text. The end of a text thus has none.
    breaks: usize,
    is_at_item: bool,
}

pub fn render(source: &str) -> Vec<Segment> {
    let mut writer = Writer::default();
    let options = Options::ENABLE_STRIKETHROUGH | Options::ENABLE_TASKLISTS;
    for (event, at) in Parser::new_ext(source, options).into_offset_iter() {
        match event {
            // Agents mean a name such as `__init__.py`.
            Event::Start(Tag::Strong) | Event::End(TagEnd::Strong)
                if source[at.start..].starts_with('_') =>
            {
                writer.write("__", writer.styles.last().unwrap_or(&""));
            }
            Event::Start(tag) => writer.start(tag),
            Event::End(tag) => writer.end(tag),
            Event::Code(code) => writer.write(&code, CODE),
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                writer.write(&text, writer.styles.last().unwrap_or(&""));
            }
            Event::SoftBreak | Event::HardBreak => writer.breaks += 1,
            Event::TaskListMarker(is_done) => {
                writer.write(if is_done { "[x] " } else { "[ ] " }, DIM);
            }
            Event::Rule => {
                writer.separate(2);
                writer.write("────────", DIM);
            }
            _ => {}
        }
    }
    writer.segments
}

/// Returns the fence of the block of code in which a text ends.
pub fn open_fence(source: &str) -> Option<&str> {
    source.lines().map(str::trim).fold(None, |open, line| {
        let mark = if line.starts_with('~') { '~' } else { '`' };
        let (fence, rest) = line.split_at(line.len() - line.trim_start_matches(mark).len());
        match open {
            None => (fence.len() >= 3 && !rest.contains('`')).then_some(fence),
            Some(open) => (!(rest.is_empty() && fence.starts_with(open))).then_some(open),
        }
    })
}

impl Writer {
    fn start(&mut self, tag: Tag) {
        match tag {
            Tag::Paragraph | Tag::HtmlBlock => self.separate(2),
            Tag::Heading { .. } => {
                self.separate(2);
                self.styles.push("markup.heading");
            }
            Tag::CodeBlock(_) => {
                self.separate(2);
                self.styles.push(CODE);
            }
            Tag::BlockQuote(_) => {
                self.separate(2);
                self.open_margin("│ ", "│ ".into());
            }
            Tag::List(first) => {
                self.separate(if self.lists.is_empty() { 2 } else { 1 });
                self.lists.push(first);
            }
            Tag::Item => {
                self.separate(1);
                let number = self.lists.last_mut().and_then(Option::as_mut);
                let mark = number.map_or("• ".into(), |it| {
                    format!("{}. ", std::mem::replace(it, *it + 1))
                });
                self.open_margin(&mark, " ".repeat(mark.chars().count()));
            }
            Tag::Emphasis => self.styles.push("markup.italic"),
            Tag::Strong => self.styles.push("markup.bold"),
            Tag::Strikethrough => self.styles.push("markup.strikethrough"),
            Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => {
                self.styles.push("markup.link.text");
                self.links.push((dest_url.into_string(), String::new()));
            }
            _ => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::BlockQuote(_) | TagEnd::Item => {
                self.margins.pop();
                self.is_at_item = false;
            }
            TagEnd::List(_) => drop(self.lists.pop()),
            TagEnd::Heading(_)
            | TagEnd::CodeBlock
            | TagEnd::Emphasis
            | TagEnd::Strong
            | TagEnd::Strikethrough => drop(self.styles.pop()),
            TagEnd::Link | TagEnd::Image => {
                self.styles.pop();
                // The user must see where a link leads.
                if let Some((to, _)) = self.links.pop().filter(|it| it.0 != it.1) {
                    self.write(&format!(" ({to})"), DIM);
                }
            }
            _ => {}
        }
    }

    fn open_margin(&mut self, mark: &str, margin: String) {
        self.write(mark, DIM);
        self.margins.push(margin);
        self.is_at_item = true;
    }

    fn separate(&mut self, count: usize) {
        if !self.segments.is_empty() && !self.is_at_item {
            self.breaks = self.breaks.max(count);
        }
    }

    fn write(&mut self, text: &str, style: &str) {
        self.links.iter_mut().for_each(|it| it.1 += text);
        for piece in text.split_inclusive('\n') {
            let line = piece.trim_end_matches('\n');
            if !line.is_empty() {
                if self.breaks > 0 {
                    push(&mut self.segments, &"\n".repeat(self.breaks), "");
                    push(&mut self.segments, &self.margins.concat(), DIM);
                }
                push(&mut self.segments, line, style);
                self.breaks = 0;
                self.is_at_item = false;
            }
            self.breaks += usize::from(piece.ends_with('\n'));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_become_styles_and_nothing_else_is_lost() {
        let source = "# A\nb **c** `d_e` <f>\n__g__\n\n1. [h](i)\n   - j\n\n\
            > k\n> l\n\n```sh\n*m*\n\n  n\n```";
        let segments = render(source);
        let text = String::from_iter(segments.iter().map(|it| it.text.as_str()));
        let expected = "A\n\nb c d_e <f>\n__g__\n\n1. h (i)\n   • j\n\n│ k\n│ l\n\n*m*\n\n  n";
        assert_eq!(text, expected);
        let style = |text: &str| &segments.iter().find(|it| it.text == text).unwrap().style;
        assert_eq!([style("c"), style("d_e")], ["markup.bold", CODE]);
    }
}
