//! Lists the definitions of a text that has no syntax tree.
//!
//! Syntaxes do not agree on how to mark a body, so a definition extends over the lines that are
//! indented further than its own.

use std::time::{Duration, Instant};

use apex_sdk::{BufferInfo, Result, Rope};
use syntax_engine::definitions::{Definition, Kind, Listing};

use super::choice;
use super::lexer::LINE_COUNT_MAX;
use super::names::Finder;

/// Well below the time for which apex lets a command run.
const TIME_MAX: Duration = Duration::from_secs(4);
/// More than can be parsed in that time.
const LEN_MAX: usize = 8 << 20;

/// Returns `None` if a grammar lists the definitions, or the syntax marks none.
pub fn of_buffer(buffer: &BufferInfo) -> Result<Option<Listing>> {
    let Some(parser) = choice::outliner_of(buffer) else {
        return Ok(None);
    };

    let mut text = String::new();
    for chunk in buffer.chunks() {
        text += &chunk?;
        if text.len() > LEN_MAX {
            break;
        }
    }

    let mut finder = Finder::new(parser);
    let deadline = Instant::now() + TIME_MAX;
    let mut listing = of_text(&mut finder, &text, || Instant::now() >= deadline);
    if text.len() > LEN_MAX {
        listing
            .stopped_after
            .get_or_insert(listing.text.len_lines());
    }

    let is_useful = finder.is_reliable() || !listing.definitions.is_empty();
    Ok(is_useful.then_some(listing))
}

pub fn of_text(finder: &mut Finder, text: &str, mut is_late: impl FnMut() -> bool) -> Listing {
    let mut outline = Outline::default();
    let mut stopped_after = None;
    let mut at = usize::from(text.starts_with('\u{feff}'));

    let lines = text.strip_prefix('\u{feff}').unwrap_or(text);
    for (index, line) in lines.split_inclusive('\n').enumerate() {
        if is_late() {
            stopped_after = Some(index);
            break;
        }
        let count = line.chars().count();
        if count <= LINE_COUNT_MAX {
            outline.add_line(finder, line.trim_end_matches(['\r', '\n']), at);
        }
        at += count;
    }

    while !outline.blocks.is_empty() {
        outline.close_block();
    }
    Listing {
        text: Rope::from(text),
        definitions: outline.definitions,
        stopped_after,
    }
}

#[derive(Default)]
struct Outline {
    definitions: Vec<Definition>,
    /// The lines under which the current one is indented, outermost first.
    blocks: Vec<Block>,
    /// The position after the last line of code.
    code_end: usize,
    /// The name and the margin of the last definition.
    last: (String, usize),
}

struct Block {
    margin: usize,
    /// The indices of the definitions in its first line.
    definitions: Vec<usize>,
    /// Whether what is declared directly in it is a member, as opposed to a local.
    has_members: bool,
}

impl Outline {
    /// Adds a line that starts at position `at`.
    fn add_line(&mut self, finder: &mut Finder, line: &str, at: usize) {
        let found = finder.line(line);
        let code = line.trim_start();
        if found.names.is_empty() && (!found.is_code || is_directive(code)) {
            return;
        }

        let margin = margin_of(line);
        let is_continuation = found.names.is_empty() && continues_block(code);
        let is_over = |block: &Block| match is_continuation {
            true => block.margin > margin,
            false => block.margin >= margin,
        };
        while self.blocks.last().is_some_and(is_over) {
            self.close_block();
        }
        self.code_end = at + line.chars().count() + 1;
        if is_continuation {
            return;
        }

        let is_among_members = self.blocks.last().is_none_or(|block| block.has_members);
        let mut block = Block {
            margin,
            definitions: Vec::new(),
            has_members: code.starts_with("<script"),
        };
        for name in found.names {
            if name.is_member && !is_among_members {
                continue;
            }
            let position = |offset: usize| at + line[..offset].chars().count();
            let range = position(name.at.start)..position(name.at.end);

            // The values of one declaration do not own each other.
            let start = if block.definitions.is_empty() || name.is_member && !block.has_members {
                at
            } else {
                range.start
            };

            // Haskell, Elixir and Erlang define a function in several clauses.
            let key = (line[name.at].to_owned(), margin);
            let is_clause = finder.has_clauses() && name.kind == Kind::Function && key == self.last;
            if !is_clause {
                self.definitions.push(Definition {
                    name: range,
                    whole: start..start,
                    kind: name.kind,
                });
            }
            self.last = key;
            block.definitions.push(self.definitions.len() - 1);
            block.has_members = name.kind == Kind::Container;
        }
        self.blocks.push(block);
    }

    fn close_block(&mut self) {
        for index in self
            .blocks
            .pop()
            .into_iter()
            .flat_map(|block| block.definitions)
        {
            self.definitions[index].whole.end = self.code_end;
        }
    }
}

fn margin_of(line: &str) -> usize {
    let blanks = line.chars().take_while(|c| c.is_whitespace());
    blanks.map(|blank| if blank == '\t' { 8 } else { 1 }).sum()
}

/// Returns whether a line belongs to the definition above it although it is not indented.
fn continues_block(code: &str) -> bool {
    let is_word = |word: &str| matches!(word, "end" | "rescue" | "ensure" | "where");
    let is_label = matches!(code.trim_end(), "public:" | "protected:" | "private:");
    let is_bracket = code.starts_with(['{', '}', ')', ']']) || code.starts_with("</");
    is_bracket || is_label || code.split_whitespace().next().is_some_and(is_word)
}

/// A line for the preprocessor is not indented, wherever it is.
fn is_directive(code: &str) -> bool {
    code.starts_with('#')
}
