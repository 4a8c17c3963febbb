//! The instructions from which the page builds a preview, and the HTML that may become them.
//!
//! The names of elements and attributes are constants of this module, never text from the source.
//! The instructions are a flat list, because deep nesting would overflow the stack of a recursive
//! one.

use apex_ui_model::html::{self, Tag, Token};
use serde::Serialize;

/// The elements that end an open paragraph. None here or below can load or run anything.
const BLOCKS: &str = "blockquote center dd details div dl dt figcaption figure h1 h2 h3 h4 h5 h6 \
    hr li ol p pre section summary table ul";
const OTHERS: &str = "a abbr b big br caption cite code del em font i img ins kbd mark picture q s \
    samp small source span strike strong sub sup tbody td tfoot th thead tr tt u var wbr";
/// The elements that have no end tag.
const VOID: [&str; 5] = ["br", "hr", "img", "source", "wbr"];
const ATTRIBUTES: &str = "align colspan height open rowspan start valign width";
/// How many open elements are searched for the one that an end tag closes.
const SEARCH_COUNT_MAX: usize = 64;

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
    /// Applies to the element that has just started.
    Attribute(&'static str, String),
    Close,
    Checkbox(bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Open {
    Markdown,
    Html(&'static str),
    /// Its end tag came inside an element of Markdown, which has to end first.
    Ended,
}

/// Keeps the instructions balanced, however HTML and Markdown overlap.
#[derive(Debug, Default)]
pub(crate) struct Elements {
    pub(crate) steps: Vec<Step>,
    open: Vec<Open>,
}

impl Elements {
    pub(crate) const fn is_at_top(&self) -> bool {
        self.open.is_empty()
    }

    /// Starts an element of Markdown.
    pub(crate) fn start(&mut self, step: Step) {
        if matches!(step, Step::Open(name, _) if find(BLOCKS, name).is_some()) {
            self.close_while(|it| it == Open::Html("p"));
        }
        self.steps.push(step);
        self.open.push(Open::Markdown);
    }

    /// Ends an element of Markdown, and the HTML that was left open in it.
    pub(crate) fn end(&mut self) {
        self.close_while(|it| it != Open::Markdown);
        self.close();
        self.close_while(|it| it == Open::Ended);
    }

    pub(crate) fn leaf(&mut self, tag: &'static str, class: &'static str, text: &str) {
        self.steps
            .extend([Step::Open(tag, class), Step::Text(text.into()), Step::Close]);
    }

    pub(crate) fn add_html(&mut self, source: &str) {
        for token in html::tokens(source) {
            match token {
                Token::Text(text) => self.steps.push(Step::Text(text)),
                Token::Tag(tag) => {
                    match find(BLOCKS, &tag.name).or_else(|| find(OTHERS, &tag.name)) {
                        Some(name) if tag.is_end => self.end_tag(name),
                        Some(name) => self.start_tag(name, &tag),
                        None => self.leaf("span", "html", tag.source),
                    }
                }
            }
        }
    }

    fn start_tag(&mut self, name: &'static str, tag: &Tag<'_>) {
        let implied_ends = match name {
            "li" => "p li",
            "dd" | "dt" => "p dd dt",
            "td" | "th" => "p td th",
            "tr" => "p td th tr",
            _ if find(BLOCKS, name).is_some() => "p",
            _ => "",
        };
        self.close_while(|it| matches!(it, Open::Html(own) if find(implied_ends, own).is_some()));
        self.open.push(Open::Html(name));
        self.steps.push(match name {
            "a" => tag
                .attribute("href")
                .map_or(Step::Open("span", ""), Step::Link),
            "img" => Step::Picture(tag.attribute("src").unwrap_or_default()),
            "picture" | "source" => Step::Open("span", ""),
            _ => Step::Open(name, ""),
        });
        let copy = |key| Some(Step::Attribute(key, tag.attribute(key)?));
        self.steps.extend(ATTRIBUTES.split(' ').filter_map(copy));
        if let Some(anchor) = tag.attribute("id").or_else(|| tag.attribute("name")) {
            self.steps.push(Step::Attribute("data-anchor", anchor));
        }
        if VOID.contains(&name) {
            self.steps.extend(tag.attribute("alt").map(Step::Text));
            self.close();
        }
    }

    fn end_tag(&mut self, name: &'static str) {
        let mut nearest = (0..self.open.len()).rev().take(SEARCH_COUNT_MAX);
        let Some(index) = nearest.find(|it| self.open[*it] == Open::Html(name)) else {
            return;
        };
        for open in &mut self.open[index..] {
            if *open != Open::Markdown {
                *open = Open::Ended;
            }
        }
        self.close_while(|it| it == Open::Ended);
    }

    fn close_while(&mut self, is_over: impl Fn(Open) -> bool) {
        while self.open.last().is_some_and(|it| is_over(*it)) {
            self.close();
        }
    }

    fn close(&mut self) {
        self.open.pop();
        self.steps.push(Step::Close);
    }
}

fn find(names: &'static str, name: &str) -> Option<&'static str> {
    names.split(' ').find(|it| *it == name)
}
