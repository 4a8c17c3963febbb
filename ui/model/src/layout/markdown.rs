//! Lays Markdown out as plain lines of a given width, with styles and links beside the text.

use apex_replica::ids::Version;
use apex_replica::model::decoration::{Item, Kind, Layer};
use apex_replica::text::Span;
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};
use unicode_width::UnicodeWidthChar as _;

/// Longer lines of prose are hard to read. Tables may use the whole width.
const PROSE_WIDTH_MAX: usize = 100;
const COLUMN_GAP: usize = 2;
const CODE_INDENT: usize = 2;

/// The kinds of text that a theme can tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Style {
    Heading,
    Bold,
    Italic,
    Code,
    Link,
    Rule,
}

impl Style {
    /// The name of each variant in themes.
    pub(crate) const NAMES: [&str; 6] = [
        "markup.heading",
        "markup.bold",
        "markup.italic",
        "markup.raw",
        "markup.link",
        "ui.virtual",
    ];
}

/// Rendered Markdown. Positions count code points, and each list is sorted by them.
#[derive(Debug, Default)]
pub(crate) struct Document {
    pub(crate) text: String,
    pub(crate) styles: Vec<(Span, Style)>,
    /// The destination of each link.
    pub(crate) links: Vec<String>,
    /// The text of links, as indices into `links`. A wrapped link has several spans.
    pub(crate) link_spans: Vec<(Span, usize)>,
    /// The start of each heading, with its [`anchor`].
    pub(crate) headings: Vec<(u64, String)>,
    /// The start of each paragraph, item and row. Their number does not depend on the width.
    pub(crate) blocks: Vec<u64>,
}

impl Document {
    /// Renders `source`. A link whose destination fails `can_follow` becomes plain text.
    pub(crate) fn render(source: &str, width: usize, can_follow: fn(&str) -> bool) -> Self {
        let mut writer = Writer {
            width,
            ..Writer::default()
        };
        for event in parser(source) {
            match event {
                Event::Start(Tag::Link { dest_url, .. }) if can_follow(&dest_url) => {
                    writer.link = Some(writer.document.links.len());
                    writer.document.links.push(dest_url.into_string());
                }
                event => writer.event(event),
            }
        }
        writer.document
    }

    /// Returns the styles, for a buffer that has this text at a version.
    pub(crate) fn layer(&self, version: Version) -> Layer {
        let items = self.styles.iter().map(|&(at, style)| Item {
            at,
            kind: Kind::Style,
            style: style as usize,
            text: String::new(),
        });
        Layer::new(
            version,
            Style::NAMES.map(String::from).into(),
            items.collect(),
        )
    }

    /// Returns the index of the link at a position.
    pub(crate) fn link_at(&self, q: u64) -> Option<usize> {
        let mut spans = self.link_spans.iter();
        spans.find_map(|(at, link)| (at.q0..at.q1).contains(&q).then_some(*link))
    }

    /// Returns the first line of a link's text.
    pub(crate) fn span_of(&self, link: usize) -> Option<Span> {
        let mut spans = self.link_spans.iter();
        spans.find_map(|(at, other)| (*other == link).then_some(*at))
    }
}

pub(crate) fn parser(source: &str) -> Parser<'_> {
    Parser::new_ext(
        source,
        Options::ENABLE_TABLES | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS,
    )
}

/// Returns the name by which links refer to a heading.
pub(crate) fn anchor(heading: &str) -> String {
    let is_kept = |c: &char| c.is_alphanumeric() || " -_".contains(*c);
    let kept: String = heading.chars().filter(is_kept).collect();
    kept.trim().to_lowercase().replace(' ', "-")
}

/// Returns Markdown that shows a text as it is, on one line.
pub(crate) fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.chars() {
        escaped.extend(c.is_ascii_punctuation().then_some('\\'));
        escaped.push(if c.is_control() { ' ' } else { c });
    }
    escaped
}

/// Like [`escape`], in the style of code. Unlike backticks, this works for any text.
pub(crate) fn code(text: &str) -> String {
    format!("<kbd>{}</kbd>", escape(text))
}

#[derive(Clone, Copy, Debug)]
struct Glyph {
    c: char,
    style: Option<Style>,
    link: Option<usize>,
}

type Line = Vec<Glyph>;

fn glyphs(text: &str, style: Option<Style>) -> Line {
    let link = None;
    text.chars().map(|c| Glyph { c, style, link }).collect()
}

fn blanks(count: usize) -> Line {
    glyphs(&" ".repeat(count), None)
}

fn rule(width: usize) -> Line {
    glyphs(&"─".repeat(width), Some(Style::Rule))
}

fn width_of(line: &[Glyph]) -> usize {
    line.iter().filter_map(|glyph| glyph.c.width()).sum()
}

/// Breaks text at line breaks and spaces, and inside a word that is too long.
fn wrap(text: &[Glyph], width: usize) -> Vec<&[Glyph]> {
    let mut lines = Vec::new();
    for mut rest in text.split(|glyph| glyph.c == '\n') {
        loop {
            let mut used = 0;
            let Some(excess) = rest.iter().position(|glyph| {
                used += glyph.c.width().unwrap_or(0);
                used > width
            }) else {
                break;
            };
            let space = rest[..=excess].iter().rposition(|glyph| glyph.c == ' ');
            let end = space.unwrap_or(excess.max(1));
            lines.push(&rest[..end]);
            rest = &rest[end + usize::from(space.is_some())..];
        }
        lines.push(rest);
    }
    lines
}

/// Returns the widths of a table's columns. The widest give way until the table fits.
fn column_widths(rows: &[Vec<Line>], available: usize) -> Vec<usize> {
    let mut widths = vec![1; rows.iter().map(Vec::len).max().unwrap_or(0)];
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            let lines = cell.split(|glyph| glyph.c == '\n');
            *width = lines.map(width_of).fold(*width, usize::max);
        }
    }
    let needed = widths.iter().map(|width| width + COLUMN_GAP).sum::<usize>();
    for _ in available + COLUMN_GAP..needed {
        if let Some(widest) = widths.iter_mut().max().filter(|width| **width > 1) {
            *widest -= 1;
        }
    }
    widths
}

/// Appends a span to a list, or extends the last one if it continues it.
fn extend_spans<T: PartialEq>(spans: &mut Vec<(Span, T)>, q: u64, value: Option<T>) {
    let Some(value) = value else { return };
    match spans.last_mut() {
        Some((last, old)) if last.q1 == q && *old == value => last.q1 += 1,
        _ => spans.push((Span::new(q, q + 1), value)),
    }
}

#[derive(Debug, Default)]
struct Writer {
    document: Document,
    width: usize,
    /// The length of the document's text.
    len: u64,
    /// Whether an empty line precedes the next block.
    needs_gap: bool,
    /// The text of the current block or cell.
    inline: Line,
    styles: Vec<Style>,
    link: Option<usize>,
    /// The open lists, with the next number of each numbered one.
    lists: Vec<Option<u64>>,
    /// The indentation that each open item adds.
    indents: Vec<usize>,
    /// The bullet or number of an item whose first line is not written yet.
    marker: String,
    rows: Vec<Vec<Line>>,
}

impl Writer {
    fn event(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => self.start(&tag),
            Event::End(tag) => self.end(tag),
            Event::Text(text) => self.push(&text, None),
            Event::Code(text) => self.push(&text, Some(Style::Code)),
            Event::SoftBreak => self.push(" ", None),
            Event::HardBreak => self.push("\n", None),
            Event::Rule => {
                self.start_block();
                self.line(&rule(self.available(self.width.min(PROSE_WIDTH_MAX))));
                self.needs_gap = true;
            }
            Event::InlineHtml(html) => match &*html {
                "<br>" => self.push("\n", None),
                "<kbd>" => self.styles.push(Style::Code),
                "</kbd>" => self.end_style(),
                _ => {}
            },
            _ => {}
        }
    }

    fn start(&mut self, tag: &Tag<'_>) {
        match tag {
            Tag::Heading { .. } => self.styles.push(Style::Heading),
            Tag::Strong => self.styles.push(Style::Bold),
            Tag::Emphasis => self.styles.push(Style::Italic),
            Tag::CodeBlock(_) => self.paragraph(),
            Tag::BlockQuote(_) => {
                self.paragraph();
                self.styles.push(Style::Italic);
                self.indents.push(CODE_INDENT);
            }
            Tag::List(first) => {
                self.paragraph();
                self.lists.push(*first);
            }
            Tag::Item => {
                self.marker = match self.lists.last_mut() {
                    Some(Some(next)) => {
                        *next += 1;
                        format!("{}. ", *next - 1)
                    }
                    _ => "• ".into(),
                };
                self.indents.push(self.marker.chars().count());
            }
            Tag::TableHead => {
                self.styles.push(Style::Bold);
                self.rows.push(Vec::new());
            }
            Tag::TableRow => self.rows.push(Vec::new()),
            _ => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Strong | TagEnd::Emphasis | TagEnd::TableHead => return self.end_style(),
            TagEnd::Link => return self.link = None,
            TagEnd::TableCell => {
                if let Some(row) = self.rows.last_mut() {
                    row.push(std::mem::take(&mut self.inline));
                }
                return;
            }
            TagEnd::Item => {
                self.paragraph();
                self.indents.pop();
                return;
            }
            TagEnd::List(_) => {
                self.lists.pop();
                return self.needs_gap |= self.lists.is_empty();
            }
            TagEnd::Paragraph => self.paragraph(),
            TagEnd::Heading(level) => self.heading(level),
            TagEnd::BlockQuote(_) => {
                self.end_style();
                self.indents.pop();
            }
            TagEnd::CodeBlock | TagEnd::MetadataBlock(_) => self.code_block(),
            TagEnd::Table => self.table(),
            _ => return,
        }
        self.needs_gap = true;
    }

    fn end_style(&mut self) {
        self.styles.pop();
    }

    fn push(&mut self, text: &str, style: Option<Style>) {
        let link = self.link;
        let style = link.map(|_| Style::Link).or(style);
        let style = style.or(self.styles.last().copied());
        self.inline
            .extend(text.chars().map(|c| Glyph { c, style, link }));
    }

    /// Returns the width that the open items leave.
    fn available(&self, width: usize) -> usize {
        width.saturating_sub(self.indents.iter().sum()).max(1)
    }

    fn start_block(&mut self) {
        if std::mem::take(&mut self.needs_gap) && self.len > 0 {
            self.line(&[]);
        }
        self.document.blocks.push(self.len);
    }

    fn line(&mut self, line: &[Glyph]) {
        let mut all = Vec::new();
        if !line.is_empty() {
            let indent: usize = self.indents.iter().sum();
            let marker = std::mem::take(&mut self.marker);
            all = glyphs(&format!("{marker:>indent$}"), None);
        }
        all.extend(line);
        while all.pop_if(|glyph| glyph.c == ' ').is_some() {}
        all.extend(glyphs("\n", None));
        for Glyph { c, style, link } in all {
            extend_spans(&mut self.document.styles, self.len, style);
            extend_spans(&mut self.document.link_spans, self.len, link);
            self.document.text.push(c);
            self.len += 1;
        }
    }

    fn paragraph(&mut self) {
        let text = std::mem::take(&mut self.inline);
        if !text.is_empty() {
            self.start_block();
            for line in wrap(&text, self.available(self.width.min(PROSE_WIDTH_MAX))) {
                self.line(line);
            }
        }
    }

    fn heading(&mut self, level: HeadingLevel) {
        let title: String = self.inline.iter().map(|glyph| glyph.c).collect();
        let width = width_of(&self.inline).min(self.width);
        self.end_style();
        self.paragraph();
        let start = self.document.blocks.last().copied().unwrap_or(0);
        self.document.headings.push((start, anchor(&title)));
        match level {
            HeadingLevel::H1 => self.line(&glyphs(&"═".repeat(width), Some(Style::Rule))),
            HeadingLevel::H2 => self.line(&rule(width)),
            _ => {}
        }
    }

    /// Leaves long lines whole, so that they can be copied and run.
    fn code_block(&mut self) {
        let text: String = self.inline.drain(..).map(|glyph| glyph.c).collect();
        self.start_block();
        for line in text.lines() {
            self.line(&[blanks(CODE_INDENT), glyphs(line, Some(Style::Code))].concat());
        }
    }

    fn table(&mut self) {
        let rows = std::mem::take(&mut self.rows);
        let widths = column_widths(&rows, self.available(self.width));
        for (index, row) in rows.iter().enumerate() {
            if row.iter().all(Vec::is_empty) {
                continue;
            }
            self.start_block();
            self.row(row, &widths);
            if index == 0 {
                let rules: Vec<_> = widths.iter().copied().map(rule).collect();
                self.row(&rules, &widths);
            }
        }
    }

    fn row(&mut self, cells: &[Line], widths: &[usize]) {
        let wrapped = cells.iter().zip(widths).map(|(it, width)| wrap(it, *width));
        let cells: Vec<_> = wrapped.collect();
        for y in 0..cells.iter().map(Vec::len).max().unwrap_or(0) {
            let mut line = Line::new();
            for (cell, width) in cells.iter().zip(widths) {
                let part = cell.get(y).copied().unwrap_or_default();
                line.extend(part);
                line.extend(blanks(width.saturating_sub(width_of(part)) + COLUMN_GAP));
            }
            self.line(&line);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "\
# A `title`

<!-- hidden -->

Some *very* **bold**
text, [a good link](a.md) and [no other](b.c).

1. One item that wraps
   - inner
2. <kbd>F1</kbd>

```sh
ls | wc # a line that is not wrapped
```

| Key | Meaning |
|---|---|
| `a\\|b` | one two three four<br>five |
| 漢字 | x |
";
    const RENDERED: &str = "\
A title
═══════

Some very bold text,
a good link and no
other.

1. One item that
   wraps
   • inner
2. F1

  ls | wc # a line that is not wrapped

Key   Meaning
────  ──────────────
a|b   one two three
      four
      five
漢字  x
";

    #[test]
    fn blocks_fit_the_width_and_marks_become_styles() {
        let document = Document::render(SOURCE, 20, |to| to == "a.md");
        assert_eq!(document.text, RENDERED);
        let text = apex_replica::text::Text::from(RENDERED);
        let styled = |wanted| {
            let spans = document.styles.iter().filter(|(_, style)| *style == wanted);
            spans.map(|(at, _)| text.slice(*at)).collect::<Vec<_>>()
        };
        assert_eq!(styled(Style::Italic), ["very"]);
        assert_eq!(styled(Style::Bold), ["bold", "Key", "Meaning"]);
        assert_eq!(styled(Style::Link), ["a good link"]);
        assert_eq!(document.links, ["a.md"]);
        assert_eq!(document.headings, [(0, "a-title".into())]);
        for width in 0..4 {
            let narrow = Document::render(SOURCE, width, |_| true);
            assert_eq!(narrow.blocks.len(), document.blocks.len());
        }
    }

    #[test]
    fn escaped_text_is_shown_as_it_is() {
        let text = "*a* | `b` [c](d) <br> &amp; \\";
        let source = format!("| | |\n|-|-|\n| {} | {} |", code(text), escape(text));
        let document = Document::render(&source, 80, |_| true);
        assert_eq!(document.text, format!("{text}  {text}\n"));
    }
}
