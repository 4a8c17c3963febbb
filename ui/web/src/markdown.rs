//! Turns Markdown into instructions from which the page builds elements.

use pulldown_cmark::{Alignment, Event, HeadingLevel, Options, Parser, Tag, TagEnd};
use serde::Serialize;

use crate::elements::{Elements, Step};

const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_YAML_STYLE_METADATA_BLOCKS);

/// The difference between two versions of a document's top-level blocks.
#[derive(Debug, Serialize)]
pub(crate) struct Splice {
    start: usize,
    removed: usize,
    added: Vec<Vec<Step>>,
    /// The first source line of every block, counted from 0.
    lines: Vec<usize>,
}

/// The blocks that the page shows.
#[derive(Debug, Default)]
pub(crate) struct Document(Vec<Vec<Step>>);

impl Document {
    pub(crate) fn update(&mut self, source: &str) -> Splice {
        let (new, lines) = parse(source.trim_start_matches('\u{feff}'));
        let old = std::mem::replace(&mut self.0, new);
        let new = &self.0;
        let start = old.iter().zip(new).take_while(|(a, b)| a == b).count();
        let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
        let kept = ends.take_while(|(a, b)| a == b).count();
        Splice {
            start,
            removed: old.len() - start - kept,
            added: new[start..new.len() - kept].to_vec(),
            lines,
        }
    }
}

/// Returns the top-level blocks and their first lines.
fn parse(source: &str) -> (Vec<Vec<Step>>, Vec<usize>) {
    let mut blocks = Vec::new();
    let mut lines = Vec::new();
    let mut builder = Builder::default();
    let mut line = 0;
    let mut counted = 0;
    for (event, range) in Parser::new_ext(source, OPTIONS).into_offset_iter() {
        if builder.is_at_top() {
            line += source
                .get(counted..range.start)
                .map_or(0, |it| it.matches('\n').count());
            counted = counted.max(range.start);
            lines.push(line);
        }
        builder.add(event);
        if builder.is_at_top() {
            blocks.push(std::mem::take(&mut builder.elements.steps));
        }
    }
    if !builder.is_at_top() {
        blocks.push(builder.elements.steps);
    }
    (blocks, lines)
}

#[derive(Default)]
struct Builder {
    elements: Elements,
    /// The lines of the current block of HTML, in which a tag can span several.
    html: Option<String>,
    /// The alignments of the current table, and the position in it.
    alignments: Vec<Alignment>,
    column: usize,
    is_head: bool,
}

impl Builder {
    const fn is_at_top(&self) -> bool {
        self.html.is_none() && self.elements.is_at_top()
    }

    fn add(&mut self, event: Event<'_>) {
        let elements = &mut self.elements;
        match event {
            Event::Start(Tag::HtmlBlock) => self.html = Some(String::new()),
            Event::Html(line) => self.html.get_or_insert_default().push_str(&line),
            Event::End(TagEnd::HtmlBlock) => {
                elements.add_html(&self.html.take().unwrap_or_default());
            }
            Event::InlineHtml(html) => elements.add_html(&html),
            Event::Start(Tag::FootnoteDefinition(label)) => {
                elements.start(Step::Open("div", "footnote"));
                elements.leaf("sup", "", &label);
            }
            Event::Start(tag) => {
                let step = self.start(tag);
                self.elements.start(step);
            }
            Event::End(_) => elements.end(),
            Event::Text(text) | Event::InlineMath(text) | Event::DisplayMath(text) => {
                elements.steps.push(Step::Text(text.into_string()));
            }
            Event::SoftBreak => elements.steps.push(Step::Text("\n".into())),
            Event::Code(code) => elements.leaf("code", "", &code),
            Event::FootnoteReference(label) => elements.leaf("sup", "", &label),
            Event::HardBreak => elements.leaf("br", "", ""),
            Event::Rule => elements.leaf("hr", "", ""),
            Event::TaskListMarker(is_checked) => elements.steps.push(Step::Checkbox(is_checked)),
        }
    }

    fn start(&mut self, tag: Tag<'_>) -> Step {
        let name = match tag {
            Tag::List(Some(first)) => return Step::List(first),
            Tag::Link { dest_url, .. } => return Step::Link(dest_url.into_string()),
            Tag::Image { dest_url, .. } => return Step::Picture(dest_url.into_string()),
            Tag::TableCell => return self.cell(),
            Tag::Table(alignments) => {
                self.alignments = alignments;
                "table"
            }
            Tag::TableHead | Tag::TableRow => {
                (self.column, self.is_head) = (0, tag == Tag::TableHead);
                "tr"
            }
            Tag::Heading { level, .. } => heading(level),
            Tag::Paragraph => "p",
            Tag::BlockQuote(_) => "blockquote",
            Tag::CodeBlock(_) | Tag::MetadataBlock(_) => "pre",
            Tag::List(None) => "ul",
            Tag::Item => "li",
            Tag::Emphasis => "em",
            Tag::Strong => "strong",
            Tag::Strikethrough => "del",
            // The options enable nothing else.
            _ => "span",
        };
        Step::Open(name, "")
    }

    fn cell(&mut self) -> Step {
        let class = match self.alignments.get(self.column) {
            Some(Alignment::Center) => "centre",
            Some(Alignment::Right) => "right",
            _ => "",
        };
        self.column += 1;
        Step::Open(if self.is_head { "th" } else { "td" }, class)
    }
}

const fn heading(level: HeadingLevel) -> &'static str {
    ["h1", "h2", "h3", "h4", "h5", "h6"][level as usize - 1]
}
