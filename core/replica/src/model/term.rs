//! One terminal: screen rows, scrollback and what the program said of itself.
//!
//! 1. Its lines are a text as well, the scrollback first and then the rows of the screen: what is
//!    shown is selected, searched and looked up as any other text is. The text follows the lines;
//!    it is in no entry and in no snapshot.
//! 2. A line that goes on in the next one has no newline, so that a name that a program printed
//!    over the edge is one name.
//! 3. What scrolls off leaves the text where it is: only its beginning moves, when the scrollback
//!    is full, and [`Term::gone`] says by how much.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Deserializer, Serialize};
use triomphe::Arc;

use crate::model::buffer::{Buffer, OpError};
use crate::model::entry::{ApplyLimits, BufferKind, BufferOp, TermLine, TermOp, TermRun};
use crate::text::edit::Splice;
use crate::text::{Span, count};

mod changes;
mod frame;
pub mod mode;
mod style;

pub use self::frame::Frame;
pub use self::style::{Colour, Style, attribute};
pub use super::alerts::{Alert, Alerts};

/// Most rows or columns of a terminal.
pub const SIZE_MAX: u16 = 4096;

/// The names of interactive shells.
const SHELLS: &str =
    "ash bash csh dash elvish es fish ksh mksh nu osh pwsh rc sh tcsh xonsh yash ysh zsh";

/// What the text of a terminal keeps beside its lines: nothing.
const NO_LIMITS: ApplyLimits = ApplyLimits {
    undo_len: 0,
    annotation_count: 0,
    scrollback_count: 0,
};

/// A terminal.
#[derive(Clone, Debug, Serialize)]
pub struct Term {
    /// Columns.
    pub columns: u16,
    /// The rows of the screen, top to bottom.
    pub rows: Vec<Arc<TermLine>>,
    /// Lines that scrolled off, oldest first, bounded.
    pub scrollback: VecDeque<Arc<TermLine>>,
    /// Absolute number of the first line kept in the scrollback.
    pub first_line: u64,
    /// Row and column of the cursor, and whether it shows.
    pub cursor: (u16, u16, bool),
    /// Mode bits, see [`mode`].
    pub modes: u64,
    /// The command it runs.
    pub command: String,
    /// Its title.
    pub title: String,
    /// Its working directory.
    pub cwd: String,
    /// Absolute lines at which prompts stand, oldest first.
    pub prompts: Vec<u64>,
    /// How often it rang.
    pub bells: u64,
    /// The exit code, once the process ended.
    pub exit: Option<i32>,
    #[serde(skip)]
    shown: Shown,
}

/// Decodes the fields of a [`Term`], and leaves its text empty.
#[derive(Deserialize)]
#[serde(remote = "Term")]
struct Fields {
    columns: u16,
    rows: Vec<Arc<TermLine>>,
    scrollback: VecDeque<Arc<TermLine>>,
    first_line: u64,
    cursor: (u16, u16, bool),
    modes: u64,
    command: String,
    title: String,
    cwd: String,
    prompts: Vec<u64>,
    bells: u64,
    exit: Option<i32>,
    #[serde(skip, default = "Shown::new")]
    shown: Shown,
}

impl<'de> Deserialize<'de> for Term {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Fields::deserialize(deserializer).map(Self::with_text)
    }
}

/// Lines, one after another.
type Lines<'a> = &'a mut dyn Iterator<Item = &'a Arc<TermLine>>;

/// The lines as a text.
#[derive(Clone, Debug)]
struct Shown {
    buffer: Buffer,
    /// Code points of each line, scrollback first; its newline is one of them.
    lens: VecDeque<u32>,
    /// Code points that have left the text at its beginning.
    gone: u64,
}

impl Shown {
    fn new() -> Self {
        Self {
            buffer: Buffer::new(BufferKind::Scratch, String::new()),
            lens: VecDeque::new(),
            gone: 0,
        }
    }

    /// Returns where a line begins. Costs the number of lines behind it.
    fn start_of(&self, line: usize) -> u64 {
        let behind = self.lens.range(line.min(self.lens.len())..);
        let behind: u64 = behind.map(|len| u64::from(*len)).sum();
        self.buffer.text().len() - behind
    }

    fn edit(&mut self, at: Span, text: &str) {
        if at.is_empty() && text.is_empty() {
            return;
        }
        let op = BufferOp::Edit {
            splices: Splice::new(at, text).into(),
            group: None,
            dot: None,
        };
        let edited = self.buffer.apply(&op, None, &NO_LIMITS);
        debug_assert!(edited.is_ok(), "the place is in the text");
    }

    /// Puts lines before one of a number.
    fn insert_lines(&mut self, line: usize, lines: Lines<'_>) {
        self.replace_lines((line, 0), lines);
    }

    /// Puts lines in the place of so many from one of a number on.
    fn replace_lines(&mut self, (line, len): (usize, usize), lines: Lines<'_>) {
        let (mut text, mut lens) = (String::new(), Vec::new());
        for line in lines {
            let before = text.len();
            line.shown().for_each(|run| text.push_str(&run.text));
            if !line.is_wrapped {
                text.push('\n');
            }
            lens.push(u32::try_from(count(&text[before..])).unwrap_or(u32::MAX));
        }
        let at = Span::new(self.start_of(line), self.start_of(line + len));
        // A change of colours alone leaves the text alone.
        if self.buffer.text().slice(at) != text {
            self.edit(at, &text);
        }
        if lens.len() == len {
            let old = self.lens.range_mut(line..line + len);
            old.zip(lens).for_each(|(old, new)| *old = new);
            return;
        }
        let behind = self.lens.split_off(line + len);
        self.lens.truncate(line);
        self.lens.extend(lens);
        self.lens.extend(behind);
    }

    /// Takes the first lines away.
    fn drop_first(&mut self, count: usize) {
        let len: u64 = self.lens.drain(..count).map(u64::from).sum();
        self.edit(Span::new(0, len), "");
        self.gone += len;
    }
}

impl Term {
    /// Returns an empty terminal, as its Create entry makes it.
    ///
    /// # Errors
    /// A size of nothing or beyond the limit.
    pub fn new(columns: u16, rows: u16, command: String) -> Result<Self, OpError> {
        check_size(columns, rows)?;
        let term = Self {
            columns,
            rows: alloc::vec![Arc::default(); usize::from(rows)],
            scrollback: VecDeque::new(),
            first_line: 0,
            cursor: (0, 0, true),
            modes: 0,
            command,
            title: String::new(),
            cwd: String::new(),
            prompts: Vec::new(),
            bells: 0,
            exit: None,
            shown: Shown::new(),
        };
        Ok(term.with_text())
    }

    /// Fills the empty text from the lines.
    fn with_text(mut self) -> Self {
        self.shown.buffer = Buffer::new(BufferKind::Scratch, name_of(&self.cwd, &self.command));
        let mut lines = self.scrollback.iter().chain(&self.rows);
        self.shown.insert_lines(0, &mut lines);
        self
    }

    /// Returns a copy that is fit only for encoding, which omits the derived text.
    pub(crate) fn without_scrollback(&self) -> Self {
        let first_line = self.first_line + self.scrollback.len() as u64;
        let prompts = self.prompts.iter().copied();
        Self {
            scrollback: VecDeque::new(),
            first_line,
            prompts: prompts.filter(|line| *line >= first_line).collect(),
            ..self.clone()
        }
    }

    /// Continues the versions of the terminal that this one replaces, since caches rely on them.
    pub(crate) const fn succeed(&mut self, old: &Self) {
        self.shown.buffer.renumber(old.text().version().next());
    }

    /// Returns its lines as a text, whose name is that of its directory and its command.
    #[must_use]
    pub const fn text(&self) -> &Buffer {
        &self.shown.buffer
    }

    /// Returns where in the text the screen begins. Costs its rows.
    #[must_use]
    pub fn screen(&self) -> u64 {
        self.shown.start_of(self.scrollback.len())
    }

    /// Returns how many code points have left the text at its beginning since it was read.
    #[must_use]
    pub const fn gone(&self) -> u64 {
        self.shown.gone
    }

    /// Returns the name of its program.
    #[must_use]
    pub fn program(&self) -> &str {
        program_of(&self.command)
    }

    /// Returns whether its command is a shell without arguments, which is safe to start again.
    #[must_use]
    pub fn is_shell(&self) -> bool {
        let is_plain = |c: char| c.is_alphanumeric() || "/._-+@".contains(c);
        // A relative path would name another file after the shell has changed its directory.
        let is_fixed = self.command.starts_with('/') || !self.command.contains('/');
        is_fixed && self.command.chars().all(is_plain) && is_shell(self.program())
    }

    /// Returns the alerts so far.
    #[must_use]
    pub fn alerts(&self) -> Alerts {
        Alerts {
            bells: self.bells,
            finished: mode::finished_count(self.modes).wrapping_add(self.exit.is_some().into()),
        }
    }

    /// Returns whether its program runs.
    #[must_use]
    pub const fn is_running(&self) -> bool {
        self.exit.is_none()
    }

    /// Returns whether all bits of a mode are set.
    #[must_use]
    pub const fn has(&self, mode: u64) -> bool {
        self.modes & mode == mode
    }

    /// Returns the styles from a position of the text on. Costs the lines behind it.
    #[must_use]
    pub fn styles_from(&self, q: u64) -> Styles<'_> {
        let (mut line, mut start) = (self.shown.lens.len(), self.shown.buffer.text().len());
        while start > q && line > 0 {
            line -= 1;
            start -= u64::from(self.shown.lens[line]);
        }
        Styles {
            term: self,
            line,
            run: 0,
            start,
            under: Colour::Default,
        }
    }

    /// Returns the address that a position of the text leads to. Costs the lines behind it.
    #[must_use]
    pub fn link_at(&self, q: u64) -> Option<&str> {
        let mut styles = self.styles_from(q);
        let shown = styles.find(|(at, _)| at.q1 > q);
        let is_link =
            |(at, style): &(Span, Style)| at.q0 <= q && style.attributes & attribute::LINK != 0;
        shown.filter(is_link)?;
        let runs = self.line(styles.line)?.runs.get(..styles.run)?;
        let address = runs.iter().rfind(|run| Style::is_address(run.style));
        address.map(|run| run.text.as_str())
    }

    /// Returns a part of the text as the program printed it, with a tab for the blanks
    /// that each tab has made. Costs the lines after its start.
    #[must_use]
    pub fn printed(&self, span: Span) -> String {
        let text = self.text().text();
        let mut printed = String::new();
        let mut copied = span.q0;

        let mut styles = self.styles_from(span.q0);
        while let Some((run, _)) = styles.next()
            && run.q1 <= span.q1
        {
            if run.q0 >= span.q0 && styles.is_after_tab() {
                printed.extend(text.chunks_of(Span::new(copied, run.q0)));
                printed.push('\t');
                copied = run.q1;
            }
        }

        printed.extend(text.chunks_of(Span::new(copied, span.q1)));
        printed
    }

    /// Returns where in the text a line of an absolute number begins, if it is there. Costs the
    /// lines behind it.
    #[must_use]
    pub fn start_of_line(&self, line: u64) -> Option<u64> {
        let index = usize::try_from(line.checked_sub(self.first_line)?).ok()?;
        (index < self.shown.lens.len()).then(|| self.shown.start_of(index))
    }

    /// Returns where a row of the screen starts in the text.
    #[must_use]
    pub fn start_of_row(&self, row: u16) -> u64 {
        let row = usize::from(row).min(self.rows.len().saturating_sub(1));
        self.shown.start_of(self.scrollback.len() + row)
    }

    fn line(&self, index: usize) -> Option<&TermLine> {
        let line = match index.checked_sub(self.scrollback.len()) {
            Some(row) => self.rows.get(row),
            None => self.scrollback.get(index),
        };
        line.map(|line| &**line)
    }

    /// Applies an operation other than Create.
    ///
    /// # Errors
    /// The operation does not fit the screen; nothing was changed.
    pub fn apply(&mut self, op: &TermOp, limits: &ApplyLimits) -> Result<(), OpError> {
        match op {
            TermOp::Create { .. } => return Err(OpError::Create),
            TermOp::Resize { columns, rows } => {
                check_size(*columns, *rows)?;
                self.columns = *columns;
                self.resize_rows(usize::from(*rows));
            }
            TermOp::Rows { first, lines } => self.replace_rows(usize::from(*first), lines)?,
            TermOp::Scrolled(lines) => {
                let lines: Vec<Arc<TermLine>> = lines.iter().cloned().map(Arc::new).collect();
                self.shown
                    .insert_lines(self.scrollback.len(), &mut lines.iter());
                self.scrollback.extend(lines);
                self.bound(limits);
            }
            TermOp::Cursor {
                row,
                column,
                is_visible,
            } => {
                self.cursor = (*row, *column, *is_visible);
            }
            TermOp::Modes(modes) => self.modes = *modes,
            TermOp::Title(title) => self.title.clone_from(title),
            TermOp::Cwd(cwd) => self.go_to(cwd),
            TermOp::Prompt(line) => self.prompts.push(*line),
            TermOp::Bell => self.bells += 1,
            TermOp::Exit { code } => self.exit = Some(*code),
            TermOp::Rolled(count) => self.roll(usize::from(*count), limits)?,
            TermOp::Recalled(count) => self.recall(*count),
        }
        Ok(())
    }

    fn resize_rows(&mut self, count: usize) {
        let (old, first) = (self.rows.len(), self.scrollback.len());
        self.rows.resize(count, Arc::default());
        let kept = old.min(count);
        let mut new = self.rows[kept..].iter();
        self.shown
            .replace_lines((first + kept, old - kept), &mut new);
    }

    fn replace_rows(&mut self, first: usize, lines: &[TermLine]) -> Result<(), OpError> {
        let rows = self.rows.get_mut(first..first + lines.len());
        let rows = rows.ok_or(OpError::OutOfRange)?;
        for (row, line) in rows.iter_mut().zip(lines) {
            *row = Arc::new(line.clone());
        }
        let at = (self.scrollback.len() + first, lines.len());
        self.shown.replace_lines(at, &mut rows.iter());
        Ok(())
    }

    /// The first rows become the last lines of the scrollback, and blank ones follow the others.
    fn roll(&mut self, count: usize, limits: &ApplyLimits) -> Result<(), OpError> {
        if count > self.rows.len() {
            return Err(OpError::OutOfRange);
        }
        self.scrollback.extend(self.rows.drain(..count));
        let blank = alloc::vec![Arc::default(); count];
        let end = self.scrollback.len() + self.rows.len();
        self.shown.insert_lines(end, &mut blank.iter());
        self.rows.extend(blank);
        self.bound(limits);
        Ok(())
    }

    /// The last lines of the scrollback are there no more.
    fn recall(&mut self, count: u64) {
        let count = usize::try_from(count).unwrap_or(usize::MAX);
        let first = self.scrollback.len().saturating_sub(count);
        let at = (first, self.scrollback.len() - first);
        self.shown.replace_lines(at, &mut core::iter::empty());
        self.scrollback.truncate(first);
    }

    fn bound(&mut self, limits: &ApplyLimits) {
        let most = usize::try_from(limits.scrollback_count).unwrap_or(usize::MAX);
        let gone = self.scrollback.len().saturating_sub(most);
        if gone == 0 {
            return;
        }
        self.scrollback.drain(..gone);
        self.shown.drop_first(gone);
        self.first_line += gone as u64;
        self.prompts.retain(|line| *line >= self.first_line);
    }

    fn go_to(&mut self, cwd: &str) {
        self.cwd = cwd.into();
        let op = BufferOp::Name {
            name: name_of(cwd, &self.command),
            group: None,
        };
        let named = self.shown.buffer.apply(&op, None, &NO_LIMITS);
        debug_assert!(named.is_ok(), "a name always applies");
    }
}

/// The styles of a terminal's text, run by run.
#[derive(Clone, Debug)]
pub struct Styles<'a> {
    term: &'a Term,
    line: usize,
    run: usize,
    /// Where the run begins.
    start: u64,
    /// The colour of lines under its text.
    under: Colour,
}

impl Styles<'_> {
    /// Returns whether the last item was the blanks of a tab.
    fn is_after_tab(&self) -> bool {
        let passed = self.term.line(self.line).map(|line| &line.runs[..self.run]);
        passed.and_then(<[_]>::last).is_some_and(TermRun::is_tab)
    }
}

impl Iterator for Styles<'_> {
    type Item = (Span, Style);

    fn next(&mut self) -> Option<(Span, Style)> {
        loop {
            let line = self.term.line(self.line)?;
            let start = self.start;
            if let Some(run) = line.runs.get(self.run) {
                self.run += 1;
                let style = Style::unpack(run.style);
                if style.attributes & attribute::LINE != 0 {
                    self.under = style.ink;
                    continue;
                }
                if style.attributes & attribute::ADDRESS != 0 {
                    continue;
                }
                self.start += count(&run.text);
                let line = self.under;
                return Some((Span::new(start, self.start), Style { line, ..style }));
            }
            self.under = Colour::Default;
            self.start += u64::from(!line.is_wrapped);
            (self.line, self.run) = (self.line + 1, 0);
        }
    }
}

/// Returns the name of a terminal's text: as acme's `win` names its windows.
fn name_of(cwd: &str, command: &str) -> String {
    alloc::format!("{}/-{}", cwd.trim_end_matches('/'), program_of(command))
}

/// Returns the name of the program that a command runs.
pub fn program_of(command: &str) -> &str {
    let word = without_arguments(command);
    word.rsplit('/').next().unwrap_or_default()
}

pub(crate) fn without_arguments(command: &str) -> &str {
    command.split_whitespace().next().unwrap_or_default()
}

/// Returns whether a program's name is that of an interactive shell.
#[must_use]
pub fn is_shell(program: &str) -> bool {
    SHELLS.split(' ').any(|shell| shell == program)
}

fn check_size(columns: u16, rows: u16) -> Result<(), OpError> {
    let is_fine = (1..=SIZE_MAX).contains(&columns) && (1..=SIZE_MAX).contains(&rows);
    if is_fine {
        Ok(())
    } else {
        Err(OpError::Limit("terminal size"))
    }
}

#[cfg(test)]
mod tests;
