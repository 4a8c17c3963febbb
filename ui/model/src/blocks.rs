//! The top-level blocks of a preview. After an edit, only those around it are parsed.
//!
//! At a top-level block after an empty line, the parser has no state. Parsing therefore starts at
//! one before the edit, and stops at one after it if that is still there. Otherwise it reads the
//! whole source, as it does near syntax that acts at a distance.

use std::collections::BTreeMap;
use std::ops::Range;

use pulldown_cmark::{BrokenLink, CowStr, Event, Options, Parser};

const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_YAML_STYLE_METADATA_BLOCKS);
/// The bytes that are compared at once.
const STRIDE_LEN: usize = 64;

/// Turns events into the value of one block, which may span several top-level elements.
pub trait Builder: Default {
    /// Takes the next event.
    fn add(&mut self, event: Event<'_>);

    /// Returns whether the next top-level element must join this block.
    fn is_open(&self) -> bool {
        false
    }
}

/// A top-level block.
#[derive(Debug, PartialEq, Eq)]
pub struct Block<T> {
    /// Its first line, counted from 0.
    pub line: usize,
    /// The result of its events.
    pub value: T,
    /// Its first byte, including indentation.
    start: usize,
}

/// A source and its blocks.
#[derive(Debug, Default)]
pub struct Blocks<T> {
    source: String,
    all: Vec<Block<T>>,
    /// The address of each link reference, by its folded label.
    links: BTreeMap<String, String>,
}

impl<T: Builder> Blocks<T> {
    /// Returns the blocks in order.
    #[must_use]
    pub fn all(&self) -> &[Block<T>] {
        &self.all
    }

    /// Follows a new source. Returns the indexes of the parsed blocks, and those that they replace.
    pub fn update(&mut self, source: &str) -> (Range<usize>, Vec<Block<T>>) {
        let source = source.trim_start_matches('\u{feff}');
        let (old, new) = self.parse_edit(source).unwrap_or_else(|| {
            let events = Parser::new_ext(source, OPTIONS).into_offset_iter();
            let links = events.reference_definitions().iter();
            self.links = links
                .map(|(label, it)| (fold(label), it.dest.to_string()))
                .collect();
            (0..self.all.len(), build(source, events, 0, 0))
        });
        source.clone_into(&mut self.source);
        let parsed = old.start..old.start + new.len();
        (parsed, self.all.splice(old, new).collect())
    }

    /// Returns the blocks around an edit and their replacements, and moves the later ones.
    fn parse_edit(&mut self, new: &str) -> Option<(Range<usize>, Vec<Block<T>>)> {
        let old = self.source.as_str();
        let all = &self.all;
        let edited = difference(old.as_bytes(), new.as_bytes());
        let moved = |offset: usize| offset + new.len() - old.len();
        // An edit can join its block to the one before.
        let unedited_count = all
            .partition_point(|it| it.start <= edited.start)
            .saturating_sub(1);
        let first = (0..unedited_count).rfind(|it| follows_empty_line(old, all[*it].start));
        let (start, line) = first.map_or((0, 0), |it| (all[it].start, all[it].line));
        let kept = (all.partition_point(|it| it.start <= edited.end)..all.len()).find(|it| {
            follows_empty_line(old, all[*it].start)
                && follows_empty_line(new, moved(all[*it].start))
        });
        let kept = kept.unwrap_or(all.len());
        let end = all.get(kept + 1).map_or(old.len(), |it| it.start);
        let part = &new[start..moved(end)];
        if acts_at_a_distance(&old[start..end]) || acts_at_a_distance(part) {
            return None;
        }
        let links = &self.links;
        let resolve = |link: BrokenLink<'_>| {
            let address = links.get(&fold(&link.reference))?;
            Some((CowStr::from(address.clone()), CowStr::from("")))
        };
        let parser = Parser::new_with_broken_link_callback(part, OPTIONS, Some(resolve));
        let mut parsed: Vec<Block<T>> = build(part, parser.into_offset_iter(), start, line);
        if let Some(&Block { start, line, .. }) = all.get(kept) {
            let again = parsed.pop().filter(|it| it.start == moved(start))?;
            for block in &mut self.all[kept..] {
                block.start = moved(block.start);
                block.line = block.line + again.line - line;
            }
        }
        Some((first.unwrap_or(0)..kept, parsed))
    }
}

/// Returns the blocks of the part of a source that starts at an offset and a line.
fn build<'a, T: Builder>(
    part: &'a str,
    events: impl Iterator<Item = (Event<'a>, Range<usize>)>,
    offset: usize,
    mut line: usize,
) -> Vec<Block<T>> {
    let mut blocks: Vec<Block<T>> = Vec::new();
    let mut depth = 0;
    let mut counted = 0;
    for (event, at) in events {
        if depth == 0 && blocks.last().is_none_or(|it| !it.value.is_open()) {
            let gap = part.get(counted..at.start).unwrap_or_default();
            line += gap.matches('\n').count();
            counted += gap.trim_end_matches([' ', '\t']).len();
            blocks.push(Block {
                line,
                value: T::default(),
                start: offset + counted,
            });
        }
        depth += usize::from(matches!(event, Event::Start(_)));
        depth -= usize::from(matches!(event, Event::End(_)));
        if let Some(block) = blocks.last_mut() {
            block.value.add(event);
        }
    }
    blocks
}

/// Returns a range of `old` outside which it is the same as `new`.
fn difference(old: &[u8], new: &[u8]) -> Range<usize> {
    let heads = std::iter::zip(
        old.as_chunks::<STRIDE_LEN>().0,
        new.as_chunks::<STRIDE_LEN>().0,
    );
    let start = heads.take_while(|(a, b)| a == b).count() * STRIDE_LEN;
    let tails = old[start..]
        .rchunks_exact(STRIDE_LEN)
        .zip(new[start..].rchunks_exact(STRIDE_LEN));
    start..old.len() - tails.take_while(|(a, b)| a == b).count() * STRIDE_LEN
}

fn follows_empty_line(source: &str, offset: usize) -> bool {
    source[..offset].ends_with("\n\n") || source[..offset].ends_with("\n\r\n")
}

/// Returns whether a text may have a definition, a footnote or an end of a metadata block.
fn acts_at_a_distance(text: &str) -> bool {
    let is_fence = |line: &str| line.ends_with("---") || line == "...";
    text.contains("]:") || text.contains("[^") || text.lines().map(str::trim).any(is_fence)
}

fn fold(label: &str) -> String {
    label.to_lowercase().to_uppercase()
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::Tag;

    use super::*;

    impl Builder for String {
        fn add(&mut self, event: Event<'_>) {
            self.push_str(&match event {
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                    dest_url.to_string()
                }
                Event::Text(text)
                | Event::Code(text)
                | Event::Html(text)
                | Event::InlineHtml(text) => text.to_string(),
                other => format!("{other:?}"),
            });
        }
    }

    const SECTION: &str = "# Title\n\nSome *téxt* with [a link].\n\n\
        - one\n\n- two\n\n> quote\n\n```\na\n\nb\n```\n\n";

    fn check(blocks: &mut Blocks<String>, source: &str) -> usize {
        let (parsed, _) = blocks.update(source);
        let events = Parser::new_ext(source, OPTIONS).into_offset_iter();
        assert_eq!(
            blocks.all,
            build::<String>(source, events, 0, 0),
            "{source:?}"
        );
        parsed.len()
    }

    #[test]
    fn a_key_parses_a_few_blocks() {
        let half = SECTION.repeat(100);
        let mut blocks = Blocks::default();
        assert_eq!(
            check(&mut blocks, &format!("{half}{half}[A Link]: /b\n")),
            1000
        );
        assert!(check(&mut blocks, &format!("{half}x\n{half}[A Link]: /b\n")) < 15);
    }

    #[test]
    fn any_edits_give_the_blocks_of_parsing_everything() {
        let pieces = concat!(
            ",é,\n,\n\n,\r\n\r\n,\n    ,\n\t,\n- ,\n1. ,\n> ,\n```,\n---\n,\n===\n,\n...\n,",
            "\n<!--,-->,\n<div>,\na|b\n-|-\n,\n\n[a link]: /c\n,[^n],\n[^n]: d\n"
        );
        let pieces: Vec<_> = pieces.split(',').collect();
        let mut seed = 1_u64;
        let mut below = |end: usize| {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            usize::try_from(seed >> 33).unwrap() % end
        };
        for _ in 0..100 {
            let mut source = SECTION.repeat(8);
            let mut blocks = Blocks::default();
            for _ in 0..20 {
                let start = source.floor_char_boundary(below(source.len() + 1));
                let end = source.floor_char_boundary(start + below(6));
                source.replace_range(start..end, pieces[below(pieces.len())]);
                check(&mut blocks, &source);
            }
        }
    }
}
