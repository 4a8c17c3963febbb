//! A text and its syntax tree, parsed incrementally and in steps.

use std::iter;
use std::ops::{ControlFlow, Range};
use std::time::{Duration, Instant};

use apex_sdk::types::Edited;
use apex_sdk::{Mirror, Result, Rope, Splice};
use tree_sitter::{
    InputEdit, Node, ParseOptions, ParseState, Parser, Point, Query, QueryCursor,
    QueryCursorOptions, QueryCursorState, QueryMatch, StreamingIterator as _, Tree,
};

use crate::backlog::Backlog;
use crate::changes::Changes;
use crate::known_folds::KnownFolds;
use crate::languages::Language;
use crate::nesting::Nesting;
use crate::settling::{Settling, point};
use crate::trees::Trees;
use crate::{dialect, excerpt};

/// Progress reports in one step, which then takes a few milliseconds. Steps are counted instead of
/// timed because a pause can change how the parser recovers from an error.
const STEP_REPORT_COUNT: usize = 50;
/// Queries take quadratic time in the depth of a tree, its width, and the unfinished matches.
const QUERY_DEPTH_MAX: u32 = 512;
const OPEN_MATCH_COUNT_MAX: u32 = 256;
const QUERY_TIME_MAX: Duration = Duration::from_secs(2);
/// The most splices that a tree is told of one by one between two uses. See [`Backlog`].
const SPLICE_COUNT_MAX: usize = 64;
/// No keyword is longer.
const WORD_COUNT_MAX: usize = 32;

enum State {
    Unparsed,
    Edited,
    /// An incremental parse found errors. Recovery from them depends on the order of the edits.
    Approximate,
    /// Edited or approximate, and an exact tree is wanted.
    Settling(Settling),
    Exact,
}

pub struct Document {
    pub language: &'static Language,
    mirror: Mirror,
    parser: Parser,
    tree: Option<Tree>,
    embedded: Trees,
    /// The number of splices since the tree was last used. Once they are too many, only a parse
    /// resets it, because each edit of the tree visits all the nodes that a backlog has emptied.
    splice_count: usize,
    /// Whether edits have gone on after there were too many splices, and have not paused yet.
    is_streaming: bool,
    backlog: Option<Backlog>,
    state: State,
    nesting: Nesting,
    /// The bytes whose text or nodes have changed since [`Self::take_changed_lines`].
    changed: Changes,
    /// The same since the tree was last exact.
    unsettled: Changes,
    pub(crate) folds: KnownFolds,
    /// Whether every edit since the last parse has only lengthened a word that is not a keyword.
    has_only_longer_words: bool,
    /// The same text, of which only the visible parts are parsed.
    excerpt: Option<Box<Self>>,
}

/// A tree with the text that it was parsed from.
#[derive(Clone, Copy)]
pub struct Parsed<'a> {
    pub language: &'static Language,
    pub text: &'a Rope,
    pub tree: &'a Tree,
    pub embedded: &'a Trees,
}

impl Document {
    pub fn new(language: &'static Language, mirror: Mirror) -> Self {
        let mut document = Self::without_nesting(language, mirror);
        if language.limits_nesting() {
            let text = document.mirror.text();
            document.nesting.scan(text, 0..=text.len_lines());
        }
        document
    }

    fn without_nesting(language: &'static Language, mirror: Mirror) -> Self {
        Self {
            nesting: Nesting::default(),
            excerpt: None,
            language,
            mirror,
            parser: language.parser(),
            tree: None,
            changed: Changes::default(),
            unsettled: Changes::default(),
            folds: KnownFolds::default(),
            has_only_longer_words: false,
            embedded: Trees::default(),
            splice_count: 0,
            is_streaming: false,
            backlog: None,
            state: State::Unparsed,
        }
    }

    pub fn mirror(&self) -> &Mirror {
        &self.mirror
    }

    /// Returns whether parsing the text could abort the tool.
    pub fn is_too_deep(&self) -> bool {
        self.nesting.is_too_deep()
    }

    pub fn edit(&mut self, edit: &Edited) -> Result {
        if edit.after <= self.mirror.version() {
            return Ok(());
        }

        self.is_streaming = self.splice_count > SPLICE_COUNT_MAX;
        self.splice_count += edit.splices.len();
        let is_burst = self.splice_count > SPLICE_COUNT_MAX;
        let mut told = Vec::new();
        self.mirror.apply_with(edit, |text, splice| {
            self.parser.reset();
            let Some(tree) = &self.tree else {
                return;
            };

            self.state = State::Edited;
            self.has_only_longer_words = self.has_only_longer_words
                && !is_burst
                && self.language.injections().is_none()
                && lengthens_word(&tree.language(), text, splice);
            if is_burst {
                let backlog = self.backlog.get_or_insert_with(|| Backlog::new(text));
                backlog.add(text, splice);
            } else {
                told.push(input_edit(text, splice));
            }
        })?;
        for edit in &told {
            self.edit_tree(edit);
        }

        if self.language.limits_nesting() {
            self.scan_nesting(&edit.splices);
        }
        if is_burst {
            self.excerpt = None;
        }
        self.excerpt.as_mut().map_or(Ok(()), |it| it.edit(edit))
    }

    /// Moves the tree, and all that refers to its text.
    fn edit_tree(&mut self, edit: &InputEdit) {
        if let Some(tree) = &mut self.tree {
            tree.edit(edit);
        }
        self.embedded.edit(edit);
        self.changed.edit(edit);
        self.unsettled.edit(edit);
        self.folds.edit(edit);
    }

    /// Tells the tree of all edits. Call this before using it.
    fn catch_up(&mut self) {
        if self.splice_count <= SPLICE_COUNT_MAX {
            self.splice_count = 0;
        }
        if let Some(backlog) = self.backlog.take() {
            let edit = backlog.into_edit(self.mirror.text());
            self.edit_tree(&edit);
        }
    }

    /// Scans the lines that an edit has changed. The mirror already has the edit.
    fn scan_nesting(&mut self, splices: &[Splice]) {
        let text = self.mirror.text();
        let mut old_end = 0;
        let mut new_end = 0;
        for splice in splices {
            let start = new_end + splice.at.range().start - old_end;
            old_end = splice.at.range().end;
            new_end = start + splice.text.chars().count();

            let lines = text.char_to_line(start)..=text.char_to_line(new_end);
            self.nesting.scan(text, lines);
        }
    }

    /// Parses just enough to colour these ranges, in a time that does not depend on the length of
    /// the text. Returns `None` before the first full parse, or if too little can be left out.
    pub fn excerpt(&mut self, views: &[Range<usize>]) -> Option<&mut Self> {
        self.catch_up();
        let text = self.mirror.text();
        let byte = |at: usize| text.char_to_byte(at.min(text.len_chars()));
        let views = Vec::from_iter(views.iter().map(|view| byte(view.start)..byte(view.end)));
        let old = self.excerpt.take();
        let old = old.and_then(|old| Some((old.tree.as_ref()?.included_ranges(), old)));
        let (parts, mut excerpt) = match old {
            Some((parts, old)) if excerpt::is_usable(&parts, &views) => (parts, old),
            _ => (
                excerpt::parts(self.tree.as_ref()?, text, &views),
                Box::new(Self::without_nesting(self.language, self.mirror.clone())),
            ),
        };
        if !excerpt::is_usable(&parts, &views) {
            return None;
        }
        excerpt.parser.set_included_ranges(&parts).ok()?;
        while !excerpt.step() {}
        Some(self.excerpt.insert(excerpt))
    }

    pub fn has_excerpt(&self) -> bool {
        self.excerpt.is_some()
    }

    /// Has [`Self::step`] go on until the tree equals that of a full parse, unless an edit comes
    /// first. Returns whether the tree may change.
    pub fn request_exact_tree(&mut self) -> bool {
        self.catch_up();
        self.excerpt = None;
        let (State::Edited | State::Approximate, Some(tree)) = (&self.state, &self.tree) else {
            return self.embedded.discard_approximate();
        };

        if matches!(self.state, State::Edited) {
            // Parsing these incrementally could find errors too.
            self.embedded = Trees::default();
        }
        self.embedded.discard_approximate();

        self.parser.reset();
        self.state = State::Settling(Settling::new(tree, self.mirror.text(), &self.unsettled));
        true
    }

    /// Does some parsing, and returns whether the tree is up to date.
    pub fn step(&mut self) -> bool {
        self.catch_up();
        let reusable = match &self.state {
            State::Approximate | State::Exact => return true,
            State::Unparsed | State::Edited => self.tree.as_ref(),
            State::Settling(settling) => settling.reusable.as_ref(),
        };
        if let Some(tree) = parse_step(&mut self.parser, self.mirror.text(), reusable) {
            self.adopt(tree);
        }
        self.is_up_to_date()
    }

    /// Takes the result of a parse.
    fn adopt(&mut self, tree: Tree) {
        let text = self.mirror.text();
        let within_text = |byte: usize| byte.min(text.len_bytes());
        let bytes = |at: tree_sitter::Range| within_text(at.start_byte)..within_text(at.end_byte);
        let mut differences = match &self.tree {
            Some(old) => Vec::from_iter(old.changed_ranges(&tree).map(bytes)),
            None => Vec::from_iter(iter::once(0..text.len_bytes())),
        };

        self.state = match &self.state {
            State::Settling(settling) => {
                let next = settling.next(&tree, text, &differences);
                // The comparison does not look into nodes that have kept their kind and size.
                differences.extend(settling.fresh.iter());
                next.map_or(State::Exact, State::Settling)
            }
            State::Edited if tree.root_node().has_error() => State::Approximate,
            State::Unparsed | State::Edited | State::Approximate | State::Exact => State::Exact,
        };

        for changes in [
            &mut self.changed,
            &mut self.unsettled,
            &mut self.folds.changes,
        ] {
            changes.add(differences.iter().cloned());
        }
        if matches!(self.state, State::Exact) {
            self.unsettled = Changes::default();
        }
        self.tree = Some(tree);
        self.splice_count = 0;
        self.is_streaming = false;
        self.has_only_longer_words = true;
    }

    /// Returns the lines whose colours have probably changed since the last call, in code points.
    pub fn take_changed_lines(&mut self) -> Range<usize> {
        let text = self.mirror.text();
        match std::mem::take(&mut self.changed).extent() {
            // The outer tree does not show what has changed in embedded code.
            Some(_) if self.language.injections().is_some() => 0..text.len_chars(),
            Some(bytes) => {
                let line = |byte: usize| text.byte_to_line(byte.min(text.len_bytes()));
                text.line_to_char(line(bytes.start))..text.line_to_char(line(bytes.end) + 1)
            }
            None => 0..0,
        }
    }

    /// Returns whether there are edits to parse, which probably change no colours. apex gives a new
    /// letter the colour of its word.
    pub fn can_wait_for_pause(&self) -> bool {
        let last_parsed = self.excerpt.as_deref().unwrap_or(self);
        matches!(last_parsed.state, State::Edited) && last_parsed.has_only_longer_words
    }

    /// Returns whether edits are arriving in such numbers that no parse would last.
    pub fn is_streaming(&self) -> bool {
        self.is_streaming
    }

    /// Ends the wait of [`Self::can_wait_for_pause`] and of [`Self::is_streaming`].
    pub fn stop_waiting(&mut self) {
        self.is_streaming = false;
        if !self.can_wait_for_pause() {
            return;
        }
        match &mut self.excerpt {
            Some(excerpt) => excerpt.has_only_longer_words = false,
            None => self.has_only_longer_words = false,
        }
    }

    /// Returns whether [`Self::step`] has nothing to do.
    pub fn is_up_to_date(&self) -> bool {
        matches!(self.state, State::Approximate | State::Exact)
    }

    /// Returns the tree if it matches the text.
    pub fn parsed(&self) -> Option<Parsed<'_>> {
        if !self.is_up_to_date() {
            return None;
        }
        Some(Parsed {
            language: self.language,
            text: self.mirror.text(),
            tree: self.tree.as_ref()?,
            embedded: &self.embedded,
        })
    }
}

impl Parsed<'_> {
    /// Converts code points to bytes, within the text.
    pub fn bytes(&self, chars: &Range<usize>) -> Range<usize> {
        let convert = |at: usize| self.text.char_to_byte(at.min(self.text.len_chars()));
        convert(chars.start)..convert(chars.end)
    }

    /// Converts bytes to code points, within the text.
    pub fn chars(&self, bytes: Range<usize>) -> Range<usize> {
        let convert = |at: usize| self.text.byte_to_char(at.min(self.text.len_bytes()));
        convert(bytes.start)..convert(bytes.end)
    }

    /// Visits the matches of a query that overlap a range of bytes.
    pub fn matches(&self, query: &Query, bytes: Range<usize>, mut visit: impl FnMut(&QueryMatch)) {
        let mut cursor = QueryCursor::new();
        cursor.set_byte_range(bytes);
        cursor.set_max_start_depth(Some(QUERY_DEPTH_MAX));
        cursor.set_match_limit(OPEN_MATCH_COUNT_MAX);
        let text = self.text;
        let source = |node: Node| {
            let slice = text.get_byte_slice(node.byte_range());
            slice.into_iter().flat_map(|slice| slice.chunks())
        };
        let start = Instant::now();
        let mut progress = |_: &QueryCursorState| continue_if(start.elapsed() < QUERY_TIME_MAX);
        let options = QueryCursorOptions::new().progress_callback(&mut progress);
        let mut matches =
            cursor.matches_with_options(query, self.tree.root_node(), source, options);
        while let Some(found) = matches.next() {
            if dialect::accepts(query, found) {
                visit(found);
            }
        }
    }
}

/// Starts or continues a parse, and returns the tree if that finishes it.
pub fn parse_step(parser: &mut Parser, text: &Rope, old: Option<&Tree>) -> Option<Tree> {
    let mut read = |at: usize, _: Point| match text.get_chunk_at_byte(at) {
        Some((chunk, start, ..)) => &chunk.as_bytes()[at - start..],
        None => &[][..],
    };
    let mut reports = 0;
    let mut progress = |_: &ParseState| {
        reports += 1;
        continue_if(reports < STEP_REPORT_COUNT)
    };
    let options = ParseOptions::new().progress_callback(&mut progress);
    parser.parse_with_options(&mut read, old, Some(options))
}

fn continue_if(condition: bool) -> ControlFlow<()> {
    if condition {
        ControlFlow::Continue(())
    } else {
        ControlFlow::Break(())
    }
}

/// Returns whether a splice adds a letter to a word, which is a keyword neither before nor after.
fn lengthens_word(grammar: &tree_sitter::Language, text: &Rope, splice: &Splice) -> bool {
    let is_letter = |c: &char| c.is_ascii_alphanumeric() || *c == '_';
    let after = text.chars_at(splice.at.range().start);
    let before = after.clone().reversed().take(WORD_COUNT_MAX);
    let before = Vec::from_iter(before.take_while(is_letter));
    let old = String::from_iter(before.into_iter().rev());
    let is_keyword = |word: &str| {
        let mut kinds = [false, true].into_iter();
        kinds.any(|is_named| grammar.id_for_node_kind(word, is_named) != 0)
    };
    splice.at.is_empty()
        && splice.text.len() == 1
        && splice.text.chars().all(|c| is_letter(&c))
        && after.take(1).all(|c| !is_letter(&c))
        && !old.is_empty()
        && !is_keyword(&old)
        && !is_keyword(&(old + &splice.text))
}

fn input_edit(text: &Rope, splice: &Splice) -> InputEdit {
    let start_byte = text.char_to_byte(splice.at.range().start);
    let old_end_byte = text.char_to_byte(splice.at.range().end);
    let start = point(text, start_byte);
    let new_end_position = match splice.text.rsplit_once('\n') {
        Some((_, last)) => Point::new(start.row + splice.text.matches('\n').count(), last.len()),
        None => Point::new(start.row, start.column + splice.text.len()),
    };
    InputEdit {
        start_byte,
        old_end_byte,
        new_end_byte: start_byte + splice.text.len(),
        start_position: start,
        old_end_position: point(text, old_end_byte),
        new_end_position,
    }
}
