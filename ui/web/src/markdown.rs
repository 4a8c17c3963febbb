//! Turns Markdown into instructions from which the page builds elements.

use apex_ui_model::blocks::{self, Block, Blocks};
use pulldown_cmark::{Alignment, Event, HeadingLevel, Tag, TagEnd};
use serde::Serialize;

use crate::elements::{Elements, Step};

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
pub(crate) struct Document(Blocks<Builder>);

impl Document {
    pub(crate) fn update(&mut self, source: &str) -> Splice {
        let (parsed, old) = self.0.update(source);
        let new = &self.0.all()[parsed.clone()];
        let start = old
            .iter()
            .zip(new)
            .take_while(|(a, b)| steps(a) == steps(b))
            .count();
        let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
        let kept = ends.take_while(|(a, b)| steps(a) == steps(b)).count();
        Splice {
            start: parsed.start + start,
            removed: old.len() - start - kept,
            added: new[start..new.len() - kept]
                .iter()
                .map(|it| steps(it).to_vec())
                .collect(),
            lines: self.0.all().iter().map(|it| it.line).collect(),
        }
    }
}

fn steps(block: &Block<Builder>) -> &[Step] {
    &block.value.elements.steps
}

#[derive(Debug, Default)]
struct Builder {
    elements: Elements,
    /// The lines of the current block of HTML, in which a tag can span several.
    html: Option<String>,
    /// The alignments of the current table, and the position in it.
    alignments: Vec<Alignment>,
    column: usize,
    is_head: bool,
}

impl blocks::Builder for Builder {
    fn is_open(&self) -> bool {
        !self.elements.is_at_top()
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
}

impl Builder {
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
