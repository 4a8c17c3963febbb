//! The echo of what is typed into a program, shown before it comes: typing there waits for no
//! daemon and no network either.
//!
//! 1. A key is expected to do what shells and editors do: a character comes in at the cursor, and
//!    Backspace, Delete and the arrows edit what was typed before.
//! 2. It is shown while the program echoes: a character before it came as it was expected. Behind
//!    any other key that begins anew, behind Enter above all.
//! 3. What the program shows instead takes the place of all that was expected.
//! 4. A program can stop echoing in the middle of a line, and a prediction then shows a secret. So
//!    it needs the user's opt-in and a slow link, and stops when the pty reports hidden input.
//!
//! These are the rules of mosh (Winstein and Balakrishnan, 2012), but for what it does at the end
//! of a row, where it waits.

mod input;

use std::collections::VecDeque;

use apex_replica::ids::{Millis, TermId};
use apex_replica::model::entry::TermLine;
use apex_replica::model::meta::Meta;
use apex_replica::model::term::{Term, mode};
use apex_replica::text::cluster;
use unicode_width::UnicodeWidthChar as _;

pub(super) use self::input::Edit;
use self::input::Input;
use crate::view::Expected;

/// How long something is shown that the program does not do, in milliseconds: longer than the way
/// to any daemon and back.
const WAIT_MS: u64 = 2000;
/// Most keys that are expected at once.
const COUNT_MAX: usize = 256;
/// Most keys of an editor's command before the text that it is given.
const COMMAND_LEN_MAX: usize = 3;
/// Full rows that an input may have before its beginning is let go.
const ROW_COUNT_MAX: usize = 1;

/// The shortest echo delay that counts as a slow link, in milliseconds.
const SLOW_MS: u64 = 20;

/// Returns whether the user has opted in to prediction.
pub(super) fn is_enabled(meta: &Meta) -> bool {
    meta.settings
        .get("terminal.predict")
        .is_some_and(|value| value == "slow-links")
}

/// What is expected.
#[derive(Debug, Default)]
pub(crate) struct Echo {
    term: Option<TermId>,
    /// Where the input begins: the line, counted from the first that the program printed, and the
    /// column.
    start: (u64, u16),
    /// The line at the top of the screen, and how many columns that has.
    screen: (u64, u16),
    /// What stood behind the cursor then, and moves with what is typed before it.
    rest: Vec<char>,
    /// The input as the program showed it last.
    echoed: Input,
    /// The same with what was typed since.
    typed: Input,
    /// What lies between the two.
    edits: VecDeque<Edit>,
    /// Whether the program echoed what was typed before them.
    is_echoing: bool,
    /// Whether something was typed behind them of which nothing is expected.
    is_ended: bool,
    /// When the last one was typed.
    typed_at: Millis,
    /// When the key was typed whose echo is being timed.
    timed_from: Option<Millis>,
    /// How long the last timed echo took.
    delay_ms: u64,
    drawn: Option<Drawn>,
    /// Which text that is, counted: it changes with all but what is typed behind it.
    number: u64,
    is_changed: bool,
}

/// Cells that differ from those of the program.
#[derive(Debug, PartialEq, Eq)]
struct Drawn {
    text: String,
    /// Row and column of the first, and of the cursor.
    from: (u16, u16),
    cursor: (u16, u16),
}

/// What a program shows where the input is.
struct Seen {
    /// The cells from the input's first row on.
    cells: Vec<char>,
    /// How many rows below that the cursor is, and in which column.
    cursor: (usize, usize),
}

impl Echo {
    /// Returns what is to be seen before the program shows it.
    pub(crate) fn shown(&self) -> Option<Expected<'_>> {
        let drawn = self.drawn.as_ref()?;
        Some(Expected {
            term: self.term?,
            text: &drawn.text,
            from: drawn.from,
            cursor: drawn.cursor,
            columns: self.screen.1,
            number: self.number,
        })
    }

    /// Returns whether that has changed since it was asked last.
    pub(crate) fn take_changed(&mut self) -> bool {
        std::mem::take(&mut self.is_changed)
    }

    /// Returns when what is shown is given up.
    pub(crate) fn deadline(&self) -> Option<Millis> {
        self.shown().map(|_| self.typed_at.after(WAIT_MS))
    }

    /// A key was typed into a terminal.
    pub(super) fn press(&mut self, (id, term): (TermId, &Term), edit: Edit, now: Millis) {
        if term.has(mode::HIDDEN_INPUT) {
            return self.forget();
        }
        // After a pause the daemon no longer polls the echo mode.
        if self.term != Some(id) || now >= self.typed_at.after(WAIT_MS) {
            self.forget();
            self.term = Some(id);
        }
        if self.is_ended {
            return;
        }
        if self.edits.is_empty() && !self.is_echoing {
            self.begin(term);
        }
        let is_known = term.cursor.2 && self.edits.len() < COUNT_MAX && self.has_room(edit);
        if !(is_known && self.typed.press(edit)) {
            return self.end();
        }
        if self.edits.is_empty() {
            self.timed_from = Some(now);
        }
        self.edits.push_back(edit);
        self.typed_at = now;
        self.draw();
    }

    /// Something else was typed. What is shown stays until the program answers.
    pub(super) fn end(&mut self) {
        if self.edits.is_empty() {
            return self.forget();
        }
        self.is_ended = true;
    }

    /// Begins where the program's cursor is.
    fn begin(&mut self, term: &Term) {
        let (row, column, _) = term.cursor;
        self.screen = (top(term), term.columns);
        self.start = (self.screen.0 + u64::from(row), column);
        self.rest = cells(term, row.into(), 1).split_off(column.min(term.columns).into());
        while self.rest.pop_if(|c| *c == ' ').is_some() {}
    }

    fn has_room(&self, edit: Edit) -> bool {
        let Edit::Insert(c) = edit else { return true };
        // What is pushed over the edge of a row may go on in the next one, or out of sight.
        let end = usize::from(self.start.1) + self.typed.text.len() + self.rest.len() + 1;
        let is_movable = end < self.screen.1.into() && !self.rest.contains(&'\0');
        let has_room = self.rest.is_empty() || is_movable;
        has_room && c.width() == Some(1)
    }

    /// The program has shown something.
    pub(super) fn follow(&mut self, term: &Term, now: Millis) {
        if term.has(mode::HIDDEN_INPUT) {
            return self.forget();
        }
        if self.edits.is_empty() && !self.is_echoing {
            return;
        }
        let is_same_width = term.columns == self.screen.1;
        self.screen.0 = top(term);
        let Some(seen) = self.see(term).filter(|_| is_same_width) else {
            return self.forget();
        };
        let mut done = self.done(&seen);
        for _ in 0..COMMAND_LEN_MAX {
            if done.is_some() || self.is_echoing || !self.skip() {
                break;
            }
            done = self.done(&seen);
        }
        let Some((echoed, count)) = done else {
            return self.forget();
        };
        if let Some(from) = self.timed_from.take_if(|_| count > 0) {
            self.delay_ms = now.raw().saturating_sub(from.raw());
        }
        let mut done = self.edits.drain(..count);
        self.is_echoing |= done.any(|edit| matches!(edit, Edit::Insert(_)));
        drop(done);
        self.echoed = echoed;
        if self.is_ended && self.edits.is_empty() {
            return self.forget();
        }
        // A long input costs more each time, but its end is what is edited.
        let (rows, column) = self.place(self.echoed.cursor);
        if self.edits.is_empty() && rows > ROW_COUNT_MAX && column > 0 {
            self.echoed = Input::default();
            self.typed = Input::default();
            self.begin(term);
        }
        self.draw();
    }

    /// Returns what the program shows where the input is, unless that is out of sight.
    fn see(&self, term: &Term) -> Option<Seen> {
        let first = self.start.0.checked_sub(self.screen.0)?;
        let first = usize::try_from(first).ok()?;
        let len = self.echoed.text.len() + self.edits.len();
        // What stood behind it is in its row.
        let last = if self.rest.is_empty() {
            self.place(len).0
        } else {
            0
        };
        let below = usize::from(term.cursor.0).checked_sub(first)?;
        Some(Seen {
            cells: cells(term, first, 1 + last),
            cursor: (below, term.cursor.1.into()),
        })
    }

    /// Returns the input that the program shows, and how many of the edits made it so.
    fn done(&self, seen: &Seen) -> Option<(Input, usize)> {
        let mut echoed = self.echoed.clone();
        let mut count = 0;
        let mut is_found = self.is_shown(&echoed, seen);
        for edit in &self.edits {
            let mut next = echoed.clone();
            next.press(*edit);
            // At the end of a row the cursor is where it was a character before.
            let is_next = self.is_shown(&next, seen);
            if is_found && !is_next {
                break;
            }
            echoed = next;
            count += 1;
            is_found = is_next;
        }
        is_found.then_some((echoed, count))
    }

    /// Takes the first edit for a command, which shows nothing: with `i` an editor begins to
    /// insert. Returns whether there are others.
    fn skip(&mut self) -> bool {
        self.edits.pop_front();
        self.typed = self.echoed.clone();
        !self.edits.is_empty() && self.edits.iter().all(|edit| self.typed.press(*edit))
    }

    /// Returns whether the program shows the input so.
    fn is_shown(&self, input: &Input, Seen { cells, cursor }: &Seen) -> bool {
        let (row, column) = self.place(input.cursor);
        // A cursor that has filled a row waits there.
        let is_waiting = column == 0
            && input.cursor > 0
            && *cursor == (row - 1, usize::from(self.screen.1.saturating_sub(1)));
        let behind = cells.get(usize::from(self.start.1)..);
        let behind = behind.and_then(|cells| cells.strip_prefix(&*input.text));
        // Where nothing stood, the program may have put a hint.
        let is_rest = |behind: &[char]| {
            let rest = behind.strip_prefix(&*self.rest);
            self.rest.is_empty() || rest.is_some_and(|cells| cells.iter().all(|c| *c == ' '))
        };
        (is_waiting || *cursor == (row, column)) && behind.is_some_and(is_rest)
    }

    /// Returns how many rows below the first, and in which column, a character of the input is.
    fn place(&self, index: usize) -> (usize, usize) {
        let columns = usize::from(self.screen.1.max(1));
        let at = usize::from(self.start.1) + index;
        (at / columns, at % columns)
    }

    /// Notes what differs from what the program shows.
    fn draw(&mut self) {
        let is_wanted = self.is_echoing && self.delay_ms >= SLOW_MS;
        let drawn = (is_wanted && !self.edits.is_empty()).then(|| self.difference());
        let drawn = drawn.flatten();
        if drawn == self.drawn {
            return;
        }
        let goes_on = drawn
            .as_ref()
            .zip(self.drawn.as_ref())
            .is_some_and(|(new, old)| new.from == old.from && new.text.starts_with(&old.text));
        self.number += u64::from(!goes_on);
        self.drawn = drawn;
        self.is_changed = true;
    }

    fn difference(&self) -> Option<Drawn> {
        let [old, mut new] = [&self.echoed, &self.typed].map(|input| {
            let cells = input.text.iter().chain(&self.rest).copied();
            cells.collect::<Vec<char>>()
        });
        // What is taken away leaves cells at the end.
        new.resize(new.len().max(old.len()), ' ');
        let mut cells = old.iter().zip(&new);
        let first = cells.position(|(old, new)| old != new).unwrap_or(old.len());
        let [from, cursor] = [first, self.typed.cursor].map(|index| {
            let (row, column) = self.place(index);
            let row = self.start.0.checked_sub(self.screen.0)? + row as u64;
            Some((u16::try_from(row).ok()?, u16::try_from(column).ok()?))
        });
        Some(Drawn {
            text: new[first..].iter().collect(),
            from: from?,
            cursor: cursor?,
        })
    }

    /// Expects nothing any more.
    pub(super) fn forget(&mut self) {
        self.edits.clear();
        self.echoed = Input::default();
        self.typed = Input::default();
        self.is_echoing = false;
        self.is_ended = false;
        self.draw();
    }

    /// Gives up what was shown for too long.
    pub(crate) fn expire(&mut self, now: Millis) {
        if self.deadline().is_some_and(|deadline| deadline <= now) {
            self.forget();
        }
    }

    /// Returns the terminal of what was typed last.
    pub(super) const fn term(&self) -> Option<TermId> {
        self.term
    }
}

/// Returns the number of the line at the top of a terminal's screen.
fn top(term: &Term) -> u64 {
    term.first_line + term.scrollback.len() as u64
}

/// Returns the characters of some rows, cell by cell; the second cell of a wide one has NUL.
fn cells(term: &Term, first: usize, count: usize) -> Vec<char> {
    let columns = usize::from(term.columns);
    let mut cells = Vec::with_capacity(columns * count);
    let rows = term.rows.iter().skip(first).take(count);
    for (line, end) in rows.zip((1..).map(|row| row * columns)) {
        let text = TermLine::shown(line);
        for cell in text.flat_map(|run| cluster::cells(&run.text)) {
            cells.extend(cell.chars().next());
            cells.extend((cluster::width(cell) > 1).then_some('\0'));
        }
        // What is blank at the end is in no line.
        cells.resize(end, ' ');
    }
    cells
}

#[cfg(test)]
mod tests {
    use apex_replica::model::entry::{ApplyLimits, TermOp, TermRun};

    use super::*;

    const TERM: TermId = TermId::new(7);
    const LIMITS: ApplyLimits = ApplyLimits {
        undo_len: 0,
        annotation_count: 0,
        scrollback_count: 9,
    };

    type Places<'a> = (&'a str, (u16, u16), (u16, u16));

    /// A user who types, and a program that answers.
    struct Pair {
        term: Term,
        echo: Echo,
        delay_ms: u64,
    }

    impl Pair {
        /// Returns a shell that has printed its prompt.
        fn new() -> Self {
            let mut pair = Self {
                term: Term::new(12, 3, "sh".into()).unwrap(),
                echo: Echo::default(),
                delay_ms: SLOW_MS,
            };
            pair.print("$ ", (0, 2));
            pair
        }

        /// Returns one that has echoed a letter.
        fn echoing() -> Self {
            let mut pair = Self::new();
            pair.type_text("a");
            pair.print("$ a", (0, 3));
            pair
        }

        /// Shows a text in a row, and the cursor there.
        fn print(&mut self, row: &str, cursor: (u16, u16)) {
            self.print_above(cursor.0, row, cursor);
        }

        fn print_above(&mut self, first: u16, row: &str, (at, column): (u16, u16)) {
            let run = TermRun {
                text: row.into(),
                style: 0,
            };
            let line = TermLine {
                runs: vec![run],
                is_wrapped: false,
            };
            let cursor = TermOp::Cursor {
                row: at,
                column,
                is_visible: true,
            };
            let lines = vec![line];
            for op in [TermOp::Rows { first, lines }, cursor] {
                self.term.apply(&op, &LIMITS).unwrap();
            }
            self.echo.follow(&self.term, Millis::new(5 + self.delay_ms));
        }

        fn press(&mut self, edits: &[Edit]) {
            for edit in edits {
                self.echo.press((TERM, &self.term), *edit, Millis::new(5));
            }
        }

        fn type_text(&mut self, text: &str) {
            self.press(&text.chars().map(Edit::Insert).collect::<Vec<Edit>>());
        }

        fn shown(&self) -> &str {
            self.echo.shown().map_or("", |shown| shown.text)
        }

        /// Returns what is shown, from which row and column on, and where the cursor is.
        fn places(&self) -> Option<Places<'_>> {
            let shown = self.echo.shown()?;
            Some((shown.text, shown.from, shown.cursor))
        }
    }

    #[test]
    fn prediction_needs_the_setting_and_a_slow_link() {
        let mut meta = Meta::default();
        assert!(!is_enabled(&meta));
        meta.settings
            .insert("terminal.predict".into(), "slow-links".into());
        assert!(is_enabled(&meta));
        let mut pair = Pair::new();
        pair.delay_ms = SLOW_MS - 1;
        pair.type_text("ab");
        pair.print("$ a", (0, 3));
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn hidden_input_erases_and_stops_predictions() {
        let mut pair = Pair::echoing();
        pair.type_text("b");
        assert_eq!(pair.shown(), "b");
        pair.term.modes = mode::HIDDEN_INPUT;
        pair.print("$ a", (0, 3));
        assert_eq!(pair.shown(), "");
        pair.type_text("cd");
        pair.print("$ ac", (0, 4));
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn a_pause_stops_predictions_until_the_next_echo() {
        let mut pair = Pair::echoing();
        pair.echo.press(
            (TERM, &pair.term),
            Edit::Insert('b'),
            Millis::new(5 + WAIT_MS),
        );
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn a_program_that_echoes_is_believed_from_its_first_echo_on() {
        let mut pair = Pair::new();
        pair.type_text("ls");
        assert_eq!(pair.shown(), "");
        pair.print("$ l", (0, 3));
        assert_eq!(pair.shown(), "s");
        pair.type_text(" -a");
        assert_eq!(pair.shown(), "s -a");
        pair.print("$ ls", (0, 5));
        assert_eq!(pair.shown(), "-a");
        pair.print("$ ls -", (0, 6));
        assert_eq!(pair.shown(), "a");
        pair.print("$ ls -a", (0, 7));
        assert_eq!(pair.shown(), "");
        pair.type_text("é");
        assert_eq!(pair.shown(), "é");
    }

    #[test]
    fn nothing_is_shown_that_a_program_keeps_to_itself() {
        let mut pair = Pair::new();
        pair.type_text("su");
        pair.print("$ su", (0, 4));
        // Enter.
        pair.echo.end();
        pair.print("Password: ", (1, 10));
        pair.type_text("a");
        assert_eq!(pair.shown(), "");
        // Or stars.
        pair.print("Password: *", (1, 11));
        pair.type_text("b");
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn what_the_program_shows_instead_counts() {
        let mut pair = Pair::echoing();
        pair.type_text("bc");
        assert_eq!(pair.shown(), "bc");
        // A letter was made another one; something moved the cursor; all was drawn anew.
        for (row, at) in [("$ aB", (0, 4)), ("$ a", (1, 0)), ("% a", (0, 1))] {
            let mut pair = Pair::echoing();
            pair.type_text("bc");
            pair.print(row, at);
            assert_eq!(pair.shown(), "", "{row}");
            pair.type_text("d");
            assert_eq!(pair.shown(), "", "{row}");
        }
    }

    #[test]
    fn what_was_typed_is_edited_before_the_program_shows_it() {
        let mut pair = Pair::echoing();
        pair.type_text("bcd");
        pair.print("$ abcd", (0, 6));
        assert_eq!(pair.places(), None);
        pair.press(&[Edit::Back]);
        assert_eq!(pair.places(), Some((" ", (0, 5), (0, 5))));
        pair.press(&[Edit::Left, Edit::Left]);
        assert_eq!(pair.places(), Some((" ", (0, 5), (0, 3))));
        pair.type_text("x");
        assert_eq!(pair.places(), Some(("xbc", (0, 3), (0, 4))));
        pair.press(&[Edit::Delete, Edit::Right]);
        assert_eq!(pair.places(), Some(("xc ", (0, 3), (0, 5))));
        // The program follows, a key or some at a time.
        pair.print("$ abc", (0, 5));
        pair.print("$ abc", (0, 4));
        assert_eq!(pair.places(), Some(("xc", (0, 3), (0, 5))));
        pair.print("$ axbc", (0, 4));
        assert_eq!(pair.places(), Some(("c ", (0, 4), (0, 5))));
        pair.print("$ axc", (0, 5));
        assert_eq!(pair.places(), None);
        // Beyond what was typed it is the program that knows.
        pair.press(&[Edit::Right]);
        pair.type_text("y");
        assert_eq!(pair.places(), None);
    }

    #[test]
    fn what_stands_behind_the_cursor_moves_while_its_row_has_room() {
        let mut pair = Pair::new();
        pair.print("$ end", (0, 2));
        pair.type_text("ab");
        assert_eq!(pair.shown(), "");
        pair.print("$ aend", (0, 3));
        assert_eq!(pair.places(), Some(("bend", (0, 3), (0, 4))));
        pair.type_text("cdef");
        assert_eq!(pair.shown(), "bcdefend");
        pair.type_text("g");
        assert_eq!(pair.shown(), "bcdefend");
        // A program that writes over it is another kind.
        let mut pair = Pair::new();
        pair.print("$ end", (0, 2));
        pair.type_text("ab");
        pair.print("$ and", (0, 3));
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn a_hint_behind_the_cursor_is_the_program_s_own() {
        let mut pair = Pair::new();
        pair.type_text("l");
        pair.print("$ ls -a", (0, 3));
        pair.type_text("e");
        assert_eq!(pair.places(), Some(("e", (0, 3), (0, 4))));
        pair.print("$ less x", (0, 4));
        pair.type_text("s");
        assert_eq!(pair.places(), Some(("s", (0, 4), (0, 5))));
    }

    #[test]
    fn a_command_before_a_text_is_no_part_of_it() {
        let mut pair = Pair::new();
        pair.type_text("ciwab");
        pair.print("$ ", (0, 2));
        pair.print("$ a", (0, 3));
        assert_eq!(pair.shown(), "b");
        // More keys than that are no command.
        let mut pair = Pair::new();
        pair.type_text("ciwxab");
        pair.print("$ a", (0, 3));
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn a_row_that_is_full_goes_on_in_the_next() {
        for is_waiting in [false, true] {
            let mut pair = Pair::new();
            pair.print("$ ", (1, 2));
            pair.type_text("a");
            pair.print("$ a", (1, 3));
            pair.type_text("0123456789");
            assert_eq!(pair.places(), Some(("0123456789", (1, 3), (2, 1))));
            // Some programs leave the cursor at the edge until more comes, others do not.
            let cursor = if is_waiting { (1, 11) } else { (2, 0) };
            pair.print_above(1, "$ a012345678", cursor);
            assert_eq!(pair.places(), Some(("9", (2, 0), (2, 1))));
            // The screen scrolls under it.
            pair.term.apply(&TermOp::Rolled(1), &LIMITS).unwrap();
            pair.print("9", (1, 1));
            assert_eq!(pair.places(), None);
            pair.press(&[Edit::Back, Edit::Back]);
            assert_eq!(pair.places(), Some(("  ", (0, 11), (0, 11))));
        }
    }

    #[test]
    fn a_long_input_is_followed_at_its_end() {
        let mut pair = Pair::echoing();
        for row in 0..9 {
            for column in 0..12 {
                // The first row has its prompt and a letter already.
                if row == 0 && column < 3 {
                    continue;
                }
                pair.type_text("x");
                assert_eq!(pair.shown(), "x", "{row} {column}");
                let text = "x".repeat(column + 1);
                let text = if row == 0 {
                    "$ a".to_owned() + &text[3..]
                } else {
                    text
                };
                if column == 0 && row > 2 {
                    pair.term.apply(&TermOp::Rolled(1), &LIMITS).unwrap();
                }
                let column = u16::try_from(column + 1).unwrap().min(11);
                pair.print(&text, (row.min(2), column));
            }
        }
    }

    #[test]
    fn what_is_shown_stays_behind_enter_until_the_program_answers() {
        let mut pair = Pair::new();
        pair.type_text("l");
        pair.print("$ l", (0, 3));
        pair.type_text("s x");
        pair.echo.end();
        pair.type_text("y");
        assert_eq!(pair.shown(), "s x");
        pair.print("$ ls", (0, 4));
        assert_eq!(pair.shown(), " x");
        pair.print("$ ls x", (0, 6));
        pair.type_text("z");
        assert_eq!(pair.shown(), "");
    }

    #[test]
    fn a_character_that_is_never_echoed_goes_away() {
        let mut pair = Pair::echoing();
        assert_eq!(pair.echo.deadline(), None);
        pair.type_text("b");
        assert_eq!(pair.echo.deadline(), Some(Millis::new(5 + WAIT_MS)));
        pair.echo.expire(Millis::new(6));
        assert_eq!(pair.shown(), "b");
        assert!(pair.echo.take_changed());
        pair.echo.expire(Millis::new(5 + WAIT_MS));
        assert_eq!(pair.shown(), "");
        assert!(pair.echo.take_changed() && !pair.echo.take_changed());
    }
}
