//! Turns Markdown into instructions from which the page builds elements.
//!
//! No HTML is produced or parsed, so HTML in the source can only ever be text. The instructions are
//! a flat list, because deep nesting would overflow the stack of a recursive one.

use pulldown_cmark::{Alignment, Event, HeadingLevel, Options, Parser, Tag};
use serde::Serialize;

const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_YAML_STYLE_METADATA_BLOCKS);

/// One instruction. See `Step` in `page/messages.ts`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Step {
    Text(String),
    /// Starts an element by its tag and class.
    Open(&'static str, &'static str),
    /// Starts a numbered list.
    List(u64),
    Link(String),
    /// Starts a picture, whose contents are its description.
    Picture(String),
    Close,
    Checkbox(bool),
}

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
    let (mut blocks, mut lines) = (Vec::new(), Vec::new());
    let (mut builder, mut depth, mut line, mut counted) = (Builder::default(), 0, 0, 0);
    for (event, range) in Parser::new_ext(source, OPTIONS).into_offset_iter() {
        if depth == 0 {
            line += source
                .get(counted..range.start)
                .map_or(0, |it| it.matches('\n').count());
            counted = counted.max(range.start);
            lines.push(line);
        }
        depth += i32::from(matches!(event, Event::Start(_)));
        depth -= i32::from(matches!(event, Event::End(_)));
        builder.add(event);
        if depth == 0 {
            blocks.push(std::mem::take(&mut builder.steps));
        }
    }
    (blocks, lines)
}

#[derive(Default)]
struct Builder {
    steps: Vec<Step>,
    /// The alignments of the current table, and the position in it.
    alignments: Vec<Alignment>,
    column: usize,
    is_head: bool,
}

impl Builder {
    fn add(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => {
                let step = self.start(tag);
                self.steps.push(step);
            }
            Event::End(_) => self.steps.push(Step::Close),
            Event::Text(text)
            | Event::Html(text)
            | Event::InlineMath(text)
            | Event::DisplayMath(text) => {
                self.steps.push(Step::Text(text.into_string()));
            }
            Event::SoftBreak => self.steps.push(Step::Text("\n".into())),
            Event::InlineHtml(html) if ["<br>", "<br/>", "<br />"].contains(&&*html) => {
                self.leaf("br", "", "");
            }
            Event::InlineHtml(html) => self.leaf("span", "html", &html),
            Event::Code(code) => self.leaf("code", "", &code),
            Event::FootnoteReference(label) => self.leaf("sup", "", &label),
            Event::HardBreak => self.leaf("br", "", ""),
            Event::Rule => self.leaf("hr", "", ""),
            Event::TaskListMarker(is_checked) => self.steps.push(Step::Checkbox(is_checked)),
        }
    }

    fn leaf(&mut self, tag: &'static str, class: &'static str, text: &str) {
        self.steps
            .extend([Step::Open(tag, class), Step::Text(text.into()), Step::Close]);
    }

    fn start(&mut self, tag: Tag<'_>) -> Step {
        let name = match tag {
            Tag::List(Some(first)) => return Step::List(first),
            Tag::Link { dest_url, .. } => return Step::Link(dest_url.into_string()),
            Tag::Image { dest_url, .. } => return Step::Picture(dest_url.into_string()),
            Tag::HtmlBlock => return Step::Open("pre", "html"),
            Tag::TableCell => return self.cell(),
            Tag::FootnoteDefinition(label) => {
                self.steps.push(Step::Open("div", "footnote"));
                self.steps
                    .extend([Step::Open("sup", ""), Step::Text(label.into_string())]);
                // This ends the label. The definition's own end closes the `div`.
                return Step::Close;
            }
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
