//! The table of motions. Each is a function from a cursor to its destination.

use apex_replica::selection::{Selection, Selections};

use super::brackets::{self, BRACES, PARENTHESES, Search};
use super::region::{END_OF_LINE, Reach};
use super::walk::Walk;
use super::words::{Size, Words};
use super::{lines, sentences};
use crate::cells;
use crate::context::Context;

/// A way to move a cursor.
#[derive(Clone, Copy, Debug)]
pub struct Motion {
    name: &'static str,
    reach: Reach,
    is_jump: bool,
    function: fn(&mut Trip<'_>) -> Option<()>,
}

/// The reason for a motion, which decides whether it can stop at the end of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Moving a cursor, which must stay on a character.
    Move,
    /// Extending a selection.
    Select,
    /// Giving an operator its region.
    Operate,
    /// Giving the operator that changes text its region, which leaves out the blanks after a word.
    Change,
}

/// The arguments of a motion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The number of repetitions, or the line, column or percentage to go to.
    pub count: Option<u64>,
    /// The reason for the motion.
    pub purpose: Purpose,
    /// The character that [`FIND`] and its relatives look for.
    pub character: Option<char>,
    /// Whether such a search is being repeated, and so must get past an adjacent character.
    pub is_repeat: bool,
}

/// The destination of a motion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Landing {
    /// The new position.
    pub at: u64,
    /// The column that later vertical motions aim for, unless it is that of `at`.
    pub goal: Option<u64>,
    /// The text that an operator takes.
    pub reach: Reach,
    /// Whether the motion could not be completed. It may have gone part of the way.
    pub has_failed: bool,
}

/// Declares a constant for each motion, and lists them in [`ALL`].
macro_rules! motions {
    ($($(#[$doc:meta])* $id:ident: $reach:ident $($jump:ident)?, $function:expr;)*) => {
        $($(#[$doc])* pub const $id: Motion =
            Motion::new(stringify!($id), Reach::$reach, $function)$(.$jump())?;)*

        /// Every motion.
        pub const ALL: &[Motion] = &[$($id),*];
    };
}

motions! {
    /// The previous character in the line.
    LEFT: Exclusive, left;
    /// The next character in the line.
    RIGHT: Exclusive, right;
    /// The previous character, which may be on the line above.
    BACK: Exclusive, |trip| match trip.request.purpose {
        Purpose::Select => trip.walk(Walk::back),
        _ => trip.walk(Walk::previous_character),
    };
    /// The goal column of the line above.
    UP: Lines, |trip| trip.vertically(trip.above(trip.count())?);
    /// The goal column of the line below.
    DOWN: Lines, |trip| trip.vertically(trip.below(trip.count())?);
    /// The start of the next word.
    NEXT_WORD: Exclusive, |trip| next_word(trip, Size::Small);
    /// The next character after a blank.
    NEXT_BIG_WORD: Exclusive, |trip| next_word(trip, Size::Big);
    /// The previous start of a word.
    PREVIOUS_WORD: Exclusive, |trip| trip.words_back(Size::Small, Words::previous_start);
    /// The previous character after a blank.
    PREVIOUS_BIG_WORD: Exclusive, |trip| trip.words_back(Size::Big, Words::previous_start);
    /// The next end of a word.
    WORD_END: Inclusive, |trip| trip.words_ahead(Size::Small, |it, _| it.next_end());
    /// The next character before a blank.
    BIG_WORD_END: Inclusive, |trip| trip.words_ahead(Size::Big, |it, _| it.next_end());
    /// The end of the previous word.
    PREVIOUS_WORD_END: Inclusive, |trip| trip.words_back(Size::Small, |it| it.previous_end(false));
    /// The previous character before a blank.
    PREVIOUS_BIG_WORD_END: Inclusive,
        |trip| trip.words_back(Size::Big, |it| it.previous_end(false));
    /// The start of the line.
    LINE_START: Exclusive, |trip| trip.go(lines::content(&trip.cx.text, trip.line()).q0);
    /// The start of the line's text.
    FIRST_NON_BLANK: Exclusive, |trip| trip.go_to_line(trip.line());
    /// The end of the line.
    LINE_END: Inclusive, line_end;
    /// The end of the line's text.
    LAST_NON_BLANK: Inclusive, last_non_blank;
    /// The column that the count gives, from 1.
    COLUMN: Exclusive, column;
    /// The text of the line below.
    NEXT_LINE: Lines, |trip| trip.go_to_line(trip.below(trip.count())?);
    /// The text of the line above.
    PREVIOUS_LINE: Lines, |trip| trip.go_to_line(trip.above(trip.count())?);
    /// The text of the last of as many lines as the count gives.
    LINE: Lines, |trip| trip.go_to_line(trip.below(trip.count() - 1)?);
    /// The first line, or the one that the count gives.
    FIRST_LINE: Lines jump, |trip| trip.go_to_line(trip.count() - 1);
    /// The last line, or the one that the count gives.
    LAST_LINE: Lines jump,
        |trip| trip.go_to_line(trip.request.count.unwrap_or(u64::MAX).max(1) - 1);
    /// The next occurrence of a character in the line.
    FIND: Inclusive, |trip| find(trip, Walk::forward, None);
    /// The previous occurrence of a character in the line.
    FIND_BACK: Exclusive, |trip| find(trip, Walk::back, None);
    /// The character before the destination of [`FIND`].
    TILL: Inclusive, |trip| find(trip, Walk::forward, Some(Walk::back));
    /// The character after the destination of [`FIND_BACK`].
    TILL_BACK: Exclusive, |trip| find(trip, Walk::back, Some(Walk::forward));
    /// The partner of the next bracket in the line, or with a count that percentage of the lines.
    MATCH: Inclusive jump, matching;
    /// The empty line after the paragraph.
    NEXT_PARAGRAPH: Exclusive jump, |trip| boundary(trip, true, None);
    /// The empty line before the paragraph.
    PREVIOUS_PARAGRAPH: Exclusive jump, |trip| boundary(trip, false, None);
    /// The next line that starts with a brace.
    NEXT_SECTION: Exclusive jump, |trip| boundary(trip, true, Some('{'));
    /// The previous line that starts with a brace.
    PREVIOUS_SECTION: Exclusive jump, |trip| boundary(trip, false, Some('{'));
    /// The start of the next sentence.
    NEXT_SENTENCE: Exclusive jump, |trip| by_sentences(trip, sentences::after_cursor);
    /// The previous start of a sentence.
    PREVIOUS_SENTENCE: Exclusive jump, |trip| by_sentences(trip, sentences::previous);
    /// The `(` around the cursor.
    OPEN_PARENTHESIS: Exclusive jump, |trip| enclosing(trip, Search::opening(PARENTHESES));
    /// The `)` around the cursor.
    CLOSE_PARENTHESIS: Exclusive jump, |trip| enclosing(trip, Search::closing(PARENTHESES));
    /// The `{` around the cursor.
    OPEN_BRACE: Exclusive jump, |trip| enclosing(trip, Search::opening(BRACES));
    /// The `}` around the cursor.
    CLOSE_BRACE: Exclusive jump, |trip| enclosing(trip, Search::closing(BRACES));
}

impl Motion {
    const fn new(
        name: &'static str,
        reach: Reach,
        function: fn(&mut Trip<'_>) -> Option<()>,
    ) -> Self {
        Self {
            name,
            reach,
            is_jump: false,
            function,
        }
    }

    const fn jump(mut self) -> Self {
        self.is_jump = true;
        self
    }

    /// Returns the name of its constant.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.name
    }

    /// Returns whether the motion belongs in a history of jumps.
    #[must_use]
    pub const fn is_jump(self) -> bool {
        self.is_jump
    }

    /// Returns the opposite of a motion that looks for a character, and `None` for any other.
    #[must_use]
    pub fn reversed_find(self) -> Option<Self> {
        let pairs = [(FIND, FIND_BACK), (TILL, TILL_BACK)].into_iter();
        let mut both = pairs.flat_map(|(a, b)| [(a, b), (b, a)]);
        both.find_map(|(own, other)| (own == self).then_some(other))
    }

    /// Returns where a selection's head goes.
    #[must_use]
    pub fn land(self, cx: &Context<'_>, from: Selection, request: Request) -> Landing {
        let mut trip = Trip {
            cx,
            request,
            landing: Landing {
                goal: from.goal,
                ..Landing::new(from.head, self.reach)
            },
        };
        let has_failed = (self.function)(&mut trip).is_none();
        if request.purpose == Purpose::Move {
            trip.landing.at = lines::on_character(cx, trip.landing.at);
        }
        Landing {
            has_failed,
            ..trip.landing
        }
    }

    /// Moves every head once, and the anchors too unless `is_extending`. This is for a cursor
    /// between characters, which goes past the end of a word.
    #[must_use]
    pub fn apply(self, cx: &Context<'_>, is_extending: bool) -> Selections {
        cx.selections.transform(|from| {
            let is_end = [WORD_END, BIG_WORD_END, LAST_NON_BLANK].contains(&self);
            let back = lines::before(cx, from.head).max(lines::around(&cx.text, from.head).q0);
            let start = if is_end {
                Selection::cursor(back)
            } else {
                from
            };
            let mut to = self.land(cx, start, Request::new(None, Purpose::Select));
            if is_end {
                to.at = lines::after_character(cx, to.at);
            }
            let anchor = if is_extending { from.anchor } else { to.at };
            Selection::new(anchor, to.at).with_goal(to.goal)
        })
    }
}

impl PartialEq for Motion {
    /// Compares the names, because the address of a function is not unique.
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Motion {}

impl Request {
    /// Returns a request without a character.
    #[must_use]
    pub const fn new(count: Option<u64>, purpose: Purpose) -> Self {
        Self {
            count,
            purpose,
            character: None,
            is_repeat: false,
        }
    }
}

impl Landing {
    /// Returns the destination of a motion that has succeeded.
    #[must_use]
    pub const fn new(at: u64, reach: Reach) -> Self {
        Self {
            at,
            goal: None,
            reach,
            has_failed: false,
        }
    }
}

/// A motion under way. Its function moves `landing`, and returns `None` if it fails.
struct Trip<'a> {
    cx: &'a Context<'a>,
    request: Request,
    landing: Landing,
}

type Step<'a> = fn(&mut Walk<'a>) -> Option<()>;

impl<'a> Trip<'a> {
    fn count(&self) -> u64 {
        self.request.count.unwrap_or(1).max(1)
    }

    const fn has_operator(&self) -> bool {
        matches!(self.request.purpose, Purpose::Operate | Purpose::Change)
    }

    fn line(&self) -> u64 {
        lines::number(&self.cx.text, self.landing.at)
    }

    /// Returns a line further up. Too large a count stops at the first line, but fails there.
    fn above(&self, count: u64) -> Option<u64> {
        Some(self.line().checked_sub(1)?.saturating_sub(count - 1))
    }

    fn below(&self, count: u64) -> Option<u64> {
        let (line, last) = (self.line(), lines::last(&self.cx.text));
        (count == 0 || line < last).then(|| line.saturating_add(count).min(last))
    }

    #[expect(
        clippy::unnecessary_wraps,
        reason = "it ends most functions of the table"
    )]
    const fn go(&mut self, q: u64) -> Option<()> {
        (self.landing.at, self.landing.goal) = (q, None);
        Some(())
    }

    fn go_to_line(&mut self, line: u64) -> Option<()> {
        self.go(lines::first_non_blank(self.cx, line))
    }

    fn vertically(&mut self, line: u64) -> Option<()> {
        let column = || lines::column(self.cx, self.landing.at);
        self.aim(line, self.landing.goal.unwrap_or_else(column))
    }

    fn aim(&mut self, line: u64, goal: u64) -> Option<()> {
        self.go(lines::at_column(self.cx, line, goal))?;
        self.landing.goal = Some(goal);
        Some(())
    }

    /// Repeats a step, and fails only if the first one does.
    fn walk(&mut self, step: Step<'a>) -> Option<()> {
        let mut walk = Walk::new(self.cx, self.landing.at);
        step(&mut walk)?;
        (1..self.count()).try_for_each(|_| step(&mut walk));
        self.go(walk.q)
    }

    /// Repeats a step, which is given the number of steps before it.
    fn words(
        &mut self,
        size: Size,
        step: impl Fn(&mut Words<'a>, u64) -> Option<()>,
    ) -> Option<()> {
        let mut words = Words::new(Walk::new(self.cx, self.landing.at), size);
        let done = (0..self.count()).try_for_each(|index| step(&mut words, index));
        self.go(words.walk.q).and(done)
    }

    /// Like [`Self::words`], but the start of the text is far enough once the cursor has moved.
    fn words_back(&mut self, size: Size, step: fn(&mut Words<'a>) -> Option<()>) -> Option<()> {
        let from = self.landing.at;
        let done = self.words(size, |words, _| step(words));
        done.or((self.landing.at != from).then_some(()))
    }

    /// Like [`Self::words`], but the end of the text is far enough for an operator.
    fn words_ahead(
        &mut self,
        size: Size,
        step: impl Fn(&mut Words<'a>, u64) -> Option<()>,
    ) -> Option<()> {
        let done = self.words(size, step);
        done.or(self.has_operator().then_some(()))
    }
}

fn left(trip: &mut Trip<'_>) -> Option<()> {
    trip.walk(Walk::left).or(trip.has_operator().then_some(()))
}

fn right(trip: &mut Trip<'_>) -> Option<()> {
    let from = trip.landing.at;
    let mut end = lines::around(&trip.cx.text, from).q1;
    if trip.request.purpose == Purpose::Move {
        end = lines::on_character(trip.cx, end);
    }
    if from >= end {
        return trip.has_operator().then_some(());
    }
    trip.walk(|walk| (!walk.is_line_end()).then(|| walk.forward())?)
}

fn next_word(trip: &mut Trip<'_>, size: Size) -> Option<()> {
    let is_on_word = !Words::new(Walk::new(trip.cx, trip.landing.at), size).is_blank();
    if trip.request.purpose == Purpose::Change && is_on_word {
        trip.landing.reach = Reach::Inclusive;
        return trip.words_ahead(size, |words, index| match index {
            0 => words.own_end(),
            _ => words.next_end(),
        });
    }
    // An operator does not take the line ending after the last word.
    let last = trip.has_operator().then(|| trip.count() - 1);
    trip.words_ahead(size, |words, index| words.next_start(Some(index) == last))
}

/// Repeats a step, and stays in place unless all repetitions succeed.
fn by_sentences<'a>(trip: &mut Trip<'a>, step: Step<'a>) -> Option<()> {
    let mut walk = Walk::new(trip.cx, trip.landing.at);
    (0..trip.count().min(trip.cx.text.len() + 1)).try_for_each(|_| step(&mut walk))?;
    trip.go(walk.q)
}

fn line_end(trip: &mut Trip<'_>) -> Option<()> {
    trip.landing.goal = Some(END_OF_LINE);
    trip.aim(trip.below(trip.count() - 1)?, END_OF_LINE)
}

fn last_non_blank(trip: &mut Trip<'_>) -> Option<()> {
    let line = lines::content(&trip.cx.text, trip.below(trip.count() - 1)?);
    let end = cells::skip_blanks_back(&trip.cx.text, line.q1);
    trip.go(lines::before(trip.cx, end).max(line.q0))
}

fn column(trip: &mut Trip<'_>) -> Option<()> {
    trip.aim(trip.line(), trip.count() - 1)?;
    if trip.has_operator() {
        trip.landing.at = lines::on_character(trip.cx, trip.landing.at);
    }
    Some(())
}

/// Looks for the request's character by taking `step`s, and then takes a `retreat`.
fn find<'a>(trip: &mut Trip<'a>, step: Step<'a>, retreat: Option<Step<'a>>) -> Option<()> {
    let (wanted, mut walk) = (trip.request.character?, Walk::new(trip.cx, trip.landing.at));
    let mut is_passed = trip.request.is_repeat && retreat.is_some() && trip.count() == 1;
    let (line, mut count) = (lines::around(&trip.cx.text, walk.q), trip.count());
    while count > 0 {
        step(&mut walk).filter(|()| (line.q0..line.q1).contains(&walk.q))?;
        count -= u64::from(walk.character() == Some(wanted) && !is_passed);
        is_passed = false;
    }
    retreat.and_then(|retreat| retreat(&mut walk));
    trip.go(walk.q)
}

fn matching(trip: &mut Trip<'_>) -> Option<()> {
    let text = &trip.cx.text;
    let Some(percentage) = trip.request.count else {
        // In Visual mode, the cursor can be after the line's last character.
        let from = lines::on_character(trip.cx, trip.landing.at);
        return trip.go(brackets::partner(text, from)?);
    };
    trip.landing.reach = Reach::Lines;
    let count =
        (percentage <= 100).then(|| (percentage * (lines::last(text) + 1)).div_ceil(100))?;
    trip.go_to_line(count.saturating_sub(1))
}

/// Goes to a line that starts with `mark`, or without one to an empty line after some text. The
/// last repetition may stop at the start or end of the text instead.
fn boundary(trip: &mut Trip<'_>, is_forward: bool, mark: Option<char>) -> Option<()> {
    let (text, mut line) = (&trip.cx.text, trip.line());
    let last = lines::last(text);
    let first_of = |line| {
        Some(lines::content(text, line))
            .filter(|it| !it.is_empty())
            .and_then(|it| text.char_at(it.q0))
    };
    for left in (0..trip.count()).rev() {
        let mut has_text = first_of(line).is_some();
        loop {
            if line == if is_forward { last } else { 0 } {
                (left == 0).then_some(())?;
                break;
            }
            line = if is_forward { line + 1 } else { line - 1 };
            let first = first_of(line);
            has_text |= first.is_some();
            if has_text && first == mark {
                break;
            }
        }
    }
    let found = lines::content(text, line);
    if is_forward && line == last && !found.is_empty() && (mark.is_none() || trip.has_operator()) {
        trip.landing.reach = Reach::Inclusive;
        return trip.go(lines::on_character(trip.cx, found.q1));
    }
    trip.go(found.q0)
}

fn enclosing(trip: &mut Trip<'_>, search: Search) -> Option<()> {
    let text = &trip.cx.text;
    let mut found = search.find(text, trip.landing.at)?;
    (1..trip.count()).try_for_each(|_| search.find(text, found).map(|outer| found = outer));
    trip.go(found)
}
