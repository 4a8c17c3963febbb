//! Finds the prose in Markdown, for reflowing.

use std::ops::Range;

use apex_editing::markdown::Prose;
use pulldown_cmark::{Event, LinkType, Options, Parser, Tag, TagEnd};

const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_MATH)
    .union(Options::ENABLE_WIKILINKS)
    .union(Options::ENABLE_YAML_STYLE_METADATA_BLOCKS)
    .union(Options::ENABLE_PLUSES_DELIMITED_METADATA_BLOCKS);

pub(crate) fn prose(source: &str) -> Prose {
    let mut prose = Prose::default();
    let mut blocks = Vec::new();
    let mut paragraph: Option<Range<usize>> = None;
    for (event, at) in Parser::new_ext(source, OPTIONS).into_offset_iter() {
        match event {
            Event::Start(tag) if is_block(tag.to_end()) => blocks.push(tag.to_end()),
            Event::End(tag) if is_block(tag) => drop(blocks.pop()),
            Event::Rule => {}
            // The items of a tight list hold their text directly.
            _ if matches!(blocks.last(), Some(TagEnd::Paragraph | TagEnd::Item)) => {
                // The range of an escaped character lacks the backslash.
                let start = at.start - usize::from(source[..at.start].ends_with('\\'));
                paragraph.get_or_insert(start..at.end).end = at.end;
                let is_nested = prose.literals.last().is_some_and(|it| it.end > at.start);
                prose
                    .literals
                    .extend(literal(source, &event, at).filter(|_| !is_nested));
                continue;
            }
            _ => {}
        }
        prose.paragraphs.extend(paragraph.take());
    }
    prose
}

const fn is_block(tag: TagEnd) -> bool {
    !matches!(
        tag,
        TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link | TagEnd::Image
    )
}

/// Returns the range of an inline element, if a line break cannot stand for its spaces.
fn literal(source: &str, event: &Event<'_>, at: Range<usize>) -> Option<Range<usize>> {
    let is_literal = match event {
        Event::TaskListMarker(_) => return Some(at.start..at.end + 1),
        Event::InlineHtml(_) | Event::InlineMath(_) | Event::DisplayMath(_) => true,
        Event::Code(_) if !source[at.clone()].contains('\n') => true,
        // Code that is already broken can be joined, unless that would lose spaces.
        Event::Code(code) => code.contains('\t') || code.split(' ').any(str::is_empty),
        Event::Start(
            Tag::Link {
                link_type,
                dest_url,
                title,
                ..
            }
            | Tag::Image {
                link_type,
                dest_url,
                title,
                ..
            },
        ) => match link_type {
            LinkType::Inline => dest_url.contains(' ') || !title.is_empty(),
            _ => matches!(link_type, LinkType::WikiLink { .. }),
        },
        _ => false,
    };
    is_literal.then_some(at)
}
