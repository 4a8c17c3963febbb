//! Finds the ranges that the user can fold: brackets, blocks, sections, comments and imports.
//!
//! A line that closes a block stays visible, because it may open the next one, as `} else {` does.

use std::collections::BTreeMap;
use std::ops::Range;

use tree_sitter::Node;

use crate::document::{Document, Parsed};
use crate::embedded::Injection;
use crate::known_folds::{Fold, Lines, touches};

/// The most ranges in a file. Beyond that, the shortest are left out.
pub const COUNT_MAX: usize = 10_000;

/// How far back the start of a line is looked for.
const INDENT_COUNT_MAX: usize = 256;

const ALL_LINES: Lines = 0..=usize::MAX;

/// Kinds of node that fold without brackets. The grammars that share a name agree on its meaning.
const BLOCKS: &[&str] = &[
    "block_comment",
    "comment",
    "string",
    "raw_string_literal",
    "string_literal",
    "template_string",
    "heredoc_redirect",
    "do_group",
    "case_statement",
    "case_item",
    "preproc_if",
    "preproc_ifdef",
    "preproc_elif",
    "preproc_else",
    "expression_case",
    "type_case",
    "communication_case",
    "default_case",
    "switch_case",
    "switch_default",
    "switch_block_statement_group",
    "jsx_element",
    "jsx_self_closing_element",
    "element",
    "script_element",
    "style_element",
    "template_element",
    "table",
    "table_array_element",
    "block_mapping_pair",
    "block_sequence_item",
    "fenced_code_block",
    "list_item",
    "block_quote",
    "pipe_table",
    "html_block",
    "minus_metadata",
    "plus_metadata",
];
const BASH_BLOCKS: &[&str] = &["if_statement", "elif_clause", "else_clause"];
/// Children that end the fold of such a node.
const BLOCK_ENDS: &[&str] = &[
    "done",
    "esac",
    "fi",
    "#endif",
    "elif_clause",
    "else_clause",
    "preproc_elif",
    "preproc_else",
    "jsx_closing_element",
    "end_tag",
];
const COMMENTS: &[&str] = &["comment", "line_comment"];
const IMPORTS: &[&str] = &[
    "use_declaration",
    "import_statement",
    "import_from_statement",
    "import_declaration",
    "preproc_include",
];

/// Returns whole lines, as ranges of code points in order.
pub fn ranges(parsed: Parsed) -> Vec<Range<usize>> {
    reconcile(parsed, &find(parsed, &[ALL_LINES]))
}

/// Like [`ranges`], but examines only the nodes that have changed since the last call.
/// Returns `None` if the tree does not match the text.
pub fn updated_ranges(document: &mut Document) -> Option<Vec<Range<usize>>> {
    // The outer tree does not show what has changed in embedded code, and a heading of Markdown
    // ends sections that start far from it.
    if document.language.injections().is_some() || !document.is_up_to_date() {
        return document.parsed().map(ranges);
    }

    let text = document.mirror().text().clone();
    let changed = document.folds.discard_changed(&text);
    let found = find(document.parsed()?, &changed);
    document.folds.folds.extend(found);
    Some(reconcile(document.parsed()?, &document.folds.folds))
}

/// Returns the folds of the nodes that touch some lines.
fn find(parsed: Parsed, wanted: &[Lines]) -> Vec<Fold> {
    let mut finder = Finder {
        parsed,
        wanted,
        source: ALL_LINES,
        folds: Vec::new(),
        headings: Vec::new(),
    };
    finder.visit(parsed.tree.root_node());
    Injection::visit_parts(parsed, 0..parsed.text.len_bytes(), |part| {
        finder.visit(part.tree.root_node());
    });
    finder.sections();
    for lines in wanted {
        finder.captures(lines);
    }
    finder.folds
}

/// Keeps the longest fold that starts on each line. None hides the first line of a later one.
fn reconcile(parsed: Parsed, found: &[Fold]) -> Vec<Range<usize>> {
    let mut last_lines: BTreeMap<usize, usize> = BTreeMap::new();
    for fold in found {
        let longest = last_lines.entry(*fold.lines.start()).or_default();
        *longest = *fold.lines.end().max(longest);
    }

    let shortened = |(&first, &last): (&usize, &usize)| {
        (first, last - usize::from(last_lines.contains_key(&last)))
    };
    let mut folds: Vec<_> = last_lines.iter().map(shortened).collect();
    folds.retain(|(first, last)| first < last);
    if folds.len() > COUNT_MAX {
        folds.sort_by_key(|(first, last)| std::cmp::Reverse(last - first));
        folds.truncate(COUNT_MAX);
        folds.sort_unstable();
    }

    let text = parsed.text;
    let chars = |(first, last)| text.line_to_char(first)..text.line_to_char(last + 1);
    folds.into_iter().map(chars).collect()
}

struct Finder<'a> {
    parsed: Parsed<'a>,
    wanted: &'a [Lines],
    /// The lines of the node that is being examined.
    source: Lines,
    folds: Vec<Fold>,
    /// The line and level of each Markdown heading.
    headings: Vec<(usize, u8)>,
}

impl Finder<'_> {
    fn visit(&mut self, root: Node) {
        let (mut parents, mut cursor) = (vec![root], root.walk());
        while let Some(parent) = parents.pop() {
            self.source = lines_of(parent);
            if !touches(self.wanted, &self.source) {
                continue;
            }

            let children: Vec<Node> = parent.children(&mut cursor).collect();
            self.brackets(&children);
            self.block(parent, &children);
            self.runs(&children);
            self.headings.extend(children.iter().filter_map(heading));
            let is_long = |node: &Node| node.start_position().row < node.end_position().row;
            parents.extend(children.into_iter().filter(is_long));
        }
    }

    fn brackets(&mut self, children: &[Node]) {
        let mut open = Vec::new();
        for child in children.iter().filter(|child| !child.is_named()) {
            let kind = child.kind();
            if matches!(kind, "{" | "[" | "(") {
                open.push(child.start_position().row);
            } else if matches!(kind, "}" | "]" | ")")
                && let Some(first) = open.pop()
                && !child.is_missing()
            {
                self.add_until(first, *child);
            }
        }
    }

    fn block(&mut self, node: Node, children: &[Node]) {
        let (first, language) = (node.start_position().row, self.parsed.language.name());
        let is_block =
            is_among(&node, BLOCKS) || language == "bash" && is_among(&node, BASH_BLOCKS);
        if is_block {
            match children.iter().find(|child| is_among(child, BLOCK_ENDS)) {
                Some(end) => self.add_until(first, *end),
                None => self.add(first, self.last_line(node)),
            }
        } else if language == "python"
            && let Some(body) = children.iter().find(|child| child.kind() == "block")
            && let Some(colon) = children.iter().find(|child| child.kind() == ":")
        {
            self.add(colon.start_position().row, self.last_line(*body));
        }
    }

    /// Adds the nodes that the language's own query names. A word such as `end` closes one.
    fn captures(&mut self, lines: &Lines) {
        let parsed = self.parsed;
        let Some(query) = parsed.language.folds() else {
            return;
        };
        let fold = query.capture_index_for_name("fold").unwrap_or(u32::MAX);
        let byte = |line: usize| parsed.text.line_to_byte(line.min(parsed.text.len_lines()));
        // A node that ends with a line feed touches the next line.
        let bytes = byte(*lines.start()).saturating_sub(1)..byte(lines.end().saturating_add(1));
        parsed.matches(query, bytes, |found| {
            for node in found.nodes_for_capture_index(fold) {
                self.source = lines_of(node);
                if !touches(self.wanted, &self.source) {
                    continue;
                }

                let tail =
                    std::iter::successors(Some(node), |it| it.children(&mut it.walk()).last());
                let first = node.start_position().row;
                let is_closer = |it: &Node| !it.is_named() || it.kind().starts_with("end");
                match tail.skip(1).find(is_closer) {
                    Some(closer) => self.add_until(first, closer),
                    None => self.add(first, self.last_line(node)),
                }
            }
        });
    }

    /// Adds comments, and imports, that follow each other without a gap.
    fn runs(&mut self, children: &[Node]) {
        for kinds in [COMMENTS, IMPORTS] {
            let mut run: Option<(usize, usize)> = None;
            for &node in children {
                if !is_among(&node, kinds) || !self.starts_line(node) {
                    continue;
                }
                let line = node.start_position().row;
                let continued = run.filter(|(_, last)| last + 1 == line);
                let new = (continued.map_or(line, |run| run.0), self.last_line(node));
                if continued.is_some() {
                    self.add(new.0, new.1);
                }
                run = Some(new);
            }
        }
    }

    /// The grammar has no sections for underlined headings, so they are all worked out here.
    fn sections(&mut self) {
        let mut headings = std::mem::take(&mut self.headings);
        headings.sort_unstable();
        // This closes the open sections.
        headings.push((self.parsed.text.len_lines(), 0));
        let mut open: Vec<(usize, u8)> = Vec::new();
        for (line, level) in headings {
            while let Some((first, _)) = open.pop_if(|(_, other)| *other >= level) {
                let end = self.parsed.text.line_to_byte(line);
                self.add(first, self.last_line_before(end));
            }
            open.push((line, level));
        }
    }

    /// Adds a fold that hides the line of its closing node only if that follows other text.
    fn add_until(&mut self, first: usize, closer: Node) {
        let line = closer.start_position().row;
        if line > first {
            self.add(first, line - usize::from(self.starts_line(closer)));
        }
    }

    fn add(&mut self, first: usize, last: usize) {
        if last > first {
            self.folds.push(Fold {
                lines: first..=last,
                source: self.source.clone(),
            });
        }
    }

    /// Closing brackets do not count, so the `)` of `})` starts its line too.
    fn starts_line(&self, node: Node) -> bool {
        let text = self.parsed.text;
        let before = text.chars_at(text.byte_to_char(node.start_byte()));
        let mut others = before
            .reversed()
            .take(INDENT_COUNT_MAX)
            .filter(|c| !" \t\u{feff})]}".contains(*c));
        others.next().is_none_or(|c| c == '\n')
    }

    /// Some nodes include the blank lines after them.
    fn last_line(&self, node: Node) -> usize {
        self.last_line_before(node.end_byte())
    }

    fn last_line_before(&self, byte: usize) -> usize {
        let text = self.parsed.text;
        let end = text.byte_to_char(byte.min(text.len_bytes()));
        let before = text.chars_at(end).reversed();
        // A Markdown block also includes the `>` that continues the quote around it.
        let is_markdown = self.parsed.language.name() == "markdown";
        let is_blank = |c: &char| c.is_whitespace() || is_markdown && *c == '>';
        text.char_to_line(end - before.take_while(is_blank).count())
    }
}

fn lines_of(node: Node) -> Lines {
    node.start_position().row..=node.end_position().row
}

fn is_among(node: &Node, kinds: &[&str]) -> bool {
    kinds.contains(&node.kind())
}

fn heading(node: &Node) -> Option<(usize, u8)> {
    let marker = match node.kind() {
        "atx_heading" => node.child(0)?,
        "setext_heading" => node.named_child(1)?,
        _ => return None,
    };
    let level = marker.kind().bytes().find(u8::is_ascii_digit)?;
    // A heading in a list or a quote starts no section.
    let is_outermost = node.start_position().column < 2;
    is_outermost.then_some((node.start_position().row, level))
}
