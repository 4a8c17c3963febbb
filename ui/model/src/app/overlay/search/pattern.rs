//! A search query: literal text or a regular expression.

use std::cell::RefCell;
use std::rc::Rc;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::labels;
use apex_replica::sam::regexp::standard::{self, BLOCK_COUNT, Matcher, Options};
use apex_replica::sam::regexp::{self, Dialect, Regexp, RegexpError};
use apex_replica::text::{Span, Text};

use super::switches::{Switch, Switches};
use super::vim::{self, Case};
use crate::progress::{Cancelled, Progress};

/// How many characters a search reads for each key typed. Larger buffers are not counted.
pub(super) const SCAN_COUNT_MAX: u64 = 8_000_000;
const COUNTED_MAX: usize = 10_000;
const SEARCHING: &str = "searching";

/// Why a query cannot be searched for.
#[derive(Debug, thiserror::Error)]
pub(super) enum PatternError {
    #[error(transparent)]
    Malformed(#[from] RegexpError),
    #[error("sam's syntax has no whole words; turn that switch off")]
    NoWords,
}

/// How a query is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Syntax {
    Literal,
    Grep,
    Sam,
    Vim(Case),
}

impl Syntax {
    /// Returns a query that matches exactly `text`.
    pub(super) fn escape(self, text: &str) -> String {
        match self {
            Self::Literal => text.into(),
            Self::Grep => regex_syntax::escape(text),
            Self::Sam => regexp::escape(text),
            Self::Vim(_) => vim::escape(text),
        }
    }
}

#[derive(Debug)]
pub(crate) struct Pattern {
    pub(crate) query: String,
    /// Names syntax that is valid, but means something else in other editors.
    pub(super) warning: Option<&'static str>,
    pub(super) syntax: Syntax,
    engine: Engine,
    progress: Progress,
}

#[derive(Debug)]
enum Engine {
    Grep(Matcher),
    /// Searching extends the automaton's cache, also while painting.
    Sam(RefCell<Regexp>),
}

impl Pattern {
    /// The switches for case and words do not apply to vim's syntax, which has its own.
    pub(super) fn new(
        query: &str,
        syntax: Syntax,
        switches: Switches,
    ) -> Result<Self, PatternError> {
        let (engine, warning) = if syntax == Syntax::Sam {
            if switches.has(Switch::Word) {
                return Err(PatternError::NoWords);
            }
            let regexp = Regexp::with_dialect(query, Dialect::Sam)?;
            let warning = "warning: *?, +? and ?? are not lazy in sam's syntax";
            let warning = regexp::looks_lazy(query).then_some(warning);
            (Engine::Sam(regexp.into()), warning)
        } else {
            let options = Options {
                ignores_case: !switches.has(Switch::Case),
                is_whole_word: switches.has(Switch::Word),
            };
            let parsed = match syntax {
                Syntax::Literal => standard::parse(&Syntax::Grep.escape(query), options)?,
                Syntax::Grep | Syntax::Sam => standard::parse(query, options)?,
                Syntax::Vim(case) => vim::parse(query, case)?,
            };
            let warning = "warning: *+, ++ and ?+ are not possessive; they repeat again";
            let warning = parsed.looks_possessive.then_some(warning);
            (Engine::Grep(Matcher::new(&parsed)?), warning)
        };
        Ok(Self {
            query: query.into(),
            warning,
            syntax,
            engine,
            progress: Progress::default(),
        })
    }

    /// Reads a regular expression, or else plain text, and ignores case.
    pub(crate) fn lenient(query: &str) -> Option<Self> {
        let read = |syntax| Self::new(query, syntax, Switches::default()).ok();
        read(Syntax::Grep).or_else(|| read(Syntax::Literal))
    }

    /// Lets the user see and cancel the searches that have no bound.
    pub(super) fn reporting_to(self, progress: &Progress) -> Rc<Self> {
        let progress = progress.clone();
        Rc::new(Self { progress, ..self })
    }

    pub(crate) fn find(&self, text: &Text, range: Span) -> Option<Span> {
        self.all(text, range, 1).pop()
    }

    /// Like [`Self::find`], for a range of any length.
    pub(crate) fn first(&self, text: &Text, range: Span) -> Result<Option<Span>, Cancelled> {
        Ok(self.scan(text, range, 1, &self.progress)?.pop())
    }

    /// Returns the first `count_max` matches in a range that is short enough to wait for.
    pub(crate) fn all(&self, text: &Text, range: Span, count_max: usize) -> Vec<Span> {
        let all = self.scan(text, range, count_max, &Progress::default());
        all.unwrap_or_default()
    }

    fn scan(
        &self,
        text: &Text,
        range: Span,
        count_max: usize,
        progress: &Progress,
    ) -> Result<Vec<Span>, Cancelled> {
        let range = range.clamped(text.len());
        let has_blocks = matches!(&self.engine, Engine::Grep(matcher) if !matcher.is_multiline());
        if !has_blocks && range.len() > SCAN_COUNT_MAX {
            progress.announce(SEARCHING);
        }

        match &self.engine {
            Engine::Grep(matcher) => {
                let report = |done, total| progress.report(SEARCHING, done, total);
                matcher.find_all(text, range, count_max, &report)
            }
            Engine::Sam(regexp) => {
                let mut all = regexp.borrow_mut().find_all(text, range, count_max);
                // `^` matches after the range's last line ending, which is outside its lines.
                let ends_line = text.chars_before(range.q1).next() == Some('\n');
                all.pop_if(|last| ends_line && last.q0 == range.q1);
                Ok(all)
            }
        }
    }

    /// Returns the first `count_max` matches in sorted and disjoint ranges.
    pub(super) fn all_in(
        &self,
        text: &Text,
        ranges: &[Span],
        count_max: usize,
    ) -> Result<Vec<Span>, Cancelled> {
        let mut all: Vec<Span> = Vec::new();
        for range in ranges {
            let found = self.scan(text, *range, count_max, &self.progress)?;
            // Adjacent ranges can share an empty match.
            let is_shared = all.last().is_some_and(|last| found.first() == Some(last));
            all.extend(found.into_iter().skip(is_shared.into()));
            if all.len() >= count_max {
                break;
            }
        }
        all.truncate(count_max);
        Ok(all)
    }

    /// Returns the first `count_max` matches that start in a range of whole lines, or at its end.
    pub(crate) fn starting_in(
        &self,
        text: &Text,
        lines: Span,
        count_max: usize,
    ) -> Result<Vec<Span>, Cancelled> {
        let mut all = self.scan(text, self.reach(text, lines), count_max, &self.progress)?;
        all.retain(|found| found.q0 <= lines.q1);
        Ok(all)
    }

    pub(crate) fn starts_at(&self, text: &Text, q: u64) -> bool {
        let found = self.find(text, self.reach(text, Span::at(q)));
        found.is_some_and(|found| found.q0 <= q)
    }

    /// Returns the text that matches can cover if they start in a span.
    fn reach(&self, text: &Text, starts: Span) -> Span {
        match &self.engine {
            Engine::Grep(matcher) if matcher.is_multiline() => Span::new(starts.q0, text.len()),
            _ => Span::new(starts.q0, text.line_end(starts.q1) + 1),
        }
    }

    /// Finds the match after or before the selection, wrapping around.
    pub(crate) fn beside(
        &self,
        text: &Text,
        dot: Span,
        is_forward: bool,
    ) -> Result<Option<Span>, Cancelled> {
        let rest = Span::new(dot.q1, text.len());
        let next = match is_forward {
            false => self.last_before(text, dot.q0, Some(dot))?,
            true => match self.first(text, rest)? {
                // An empty match at the cursor is not a step forwards.
                Some(found) if found == dot => self.all_in(text, &[rest], 2)?.get(1).copied(),
                found => found,
            },
        };
        next.map_or_else(|| self.wrapped(text, is_forward), |next| Ok(Some(next)))
    }

    /// Finds the match that a search reaches after passing an end of the text.
    pub(super) fn wrapped(&self, text: &Text, is_forward: bool) -> Result<Option<Span>, Cancelled> {
        if is_forward {
            self.first(text, Span::new(0, text.len()))
        } else {
            self.last_before(text, text.len(), None)
        }
    }

    /// Finds the last match that ends by `end`, searching forwards from ever further back.
    pub(super) fn last_before(
        &self,
        text: &Text,
        end: u64,
        except: Option<Span>,
    ) -> Result<Option<Span>, Cancelled> {
        standard::last_before(text, end, BLOCK_COUNT, &|range| {
            let all = self.scan(text, range, usize::MAX, &self.progress)?;
            Ok(all.into_iter().rfind(|found| Some(*found) != except))
        })
    }

    /// Describes a match's place among all matches, as in `3 of 17`.
    pub(super) fn position(&self, text: &Text, found: Span) -> String {
        if text.len() > SCAN_COUNT_MAX {
            return "found (too large to count)".into();
        }
        let all = self.all(text, Span::new(0, text.len()), COUNTED_MAX + 1);
        if all.len() > COUNTED_MAX {
            return format!("over {COUNTED_MAX} matches");
        }
        format!(
            "{} of {}",
            all.partition_point(|at| at.q0 <= found.q0),
            all.len()
        )
    }

    /// Returns a match's replacement. After a regular expression, the template may have escapes.
    pub(crate) fn expand(&self, text: &Text, found: Span, template: &str) -> String {
        if self.syntax == Syntax::Literal || !template.contains(['\\', '&', '$']) {
            return template.into();
        }
        let groups = match &self.engine {
            Engine::Grep(matcher) => matcher.submatches(text, found),
            Engine::Sam(regexp) => regexp.borrow().submatches(text, found),
        };
        if let Syntax::Vim(_) = self.syntax {
            let span = |number: usize| {
                number
                    .checked_sub(1)
                    .map_or(Some(found), |index| groups[index])
            };
            return vim::expand(template, |number| {
                text.slice(span(number).unwrap_or_default())
            });
        }
        let mut result = String::new();
        let mut chars = template.chars().peekable();
        while let Some(c) = chars.next() {
            let is_escape = |next: &char| c == '\\' || c == '$' && self.has_dollar_group(*next);
            match chars.next_if(is_escape) {
                None | Some('\\') => result.push(c),
                Some('$') if self.syntax == Syntax::Grep => result.push('$'),
                Some('n') => result.push('\n'),
                Some('t') => result.push('\t'),
                Some('0') => result += &text.slice(found),
                Some(digit @ '1'..='9') => {
                    result.extend(groups[digit as usize - '1' as usize].map(|at| text.slice(at)));
                }
                Some(other) => result.extend([c, other]),
            }
        }
        result
    }

    /// Returns whether `$` and a digit stand for a group. Without that group, they are more likely
    /// a price or a shell's argument.
    fn has_dollar_group(&self, digit: char) -> bool {
        let (Engine::Grep(matcher), Syntax::Grep) = (&self.engine, self.syntax) else {
            return false;
        };
        let number = digit.to_digit(10).unwrap_or(0) as usize;
        (1..=matcher.group_count()).contains(&number)
    }

    /// Drops the matches whose replacement would change a label in a tool's results.
    pub(crate) fn spare_labels(&self, buffer: &Buffer, matches: &mut Vec<Span>, template: &str) {
        if labels::are_in(buffer) {
            let text = buffer.text();
            matches
                .retain(|at| !labels::is_damaged_by(text, *at, &self.expand(text, *at, template)));
        }
    }

    /// Returns a warning about a template's syntax, if it does not mean what it appears to.
    ///
    /// # Errors
    /// The template refers to a group that does not exist, and so would delete text.
    pub(crate) fn check_template(&self, template: &str) -> Result<Option<String>, String> {
        let matcher = match (&self.engine, self.syntax) {
            (Engine::Grep(matcher), Syntax::Grep) => matcher,
            (Engine::Grep(matcher), Syntax::Vim(_)) => {
                return vim::check_template(template, matcher.group_count()).map(|()| None);
            }
            _ => return Ok(None),
        };
        let mut warning = None;
        let mut chars = template.chars().peekable();
        while let Some(c) = chars.next() {
            let next = chars.peek().copied();
            match (c, next) {
                ('\\', Some(digit @ '1'..='9'))
                    if digit as usize - '0' as usize > matcher.group_count() =>
                {
                    return Err(format!("\\{digit}: the pattern has no such group"));
                }
                ('\\', Some('\\' | '$')) => _ = chars.next(),
                ('\\', Some(letter)) if letter.is_alphabetic() && !"nt".contains(letter) => {
                    warning = Some(format!("warning: \\{letter} is inserted literally"));
                }
                ('$', Some(next @ ('0'..='9' | '{' | '&'))) if !self.has_dollar_group(next) => {
                    warning = Some(format!("warning: ${next} is literal, as it names no group"));
                }
                _ => {}
            }
        }
        Ok(warning)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_do_not_depend_on_blocks_line_endings_or_direction() {
        let line = |n: usize| {
            format!(
                "{}é{n} <b>x</b>{}\n",
                "\n".repeat(n % 2),
                " ".repeat(n % 90)
            )
        };
        let plain: String = (0..2300).map(line).chain(["end".into()]).collect();
        assert!(plain.len() as u64 > 2 * BLOCK_COUNT);
        let windows = format!("\u{FEFF}{}", plain.replace('\n', "\r\n"));
        for query in [
            "^",
            "$",
            r"\A.|.\z",
            r"é\d{2}\b",
            r"\b",
            r"\B\s+é1\b",
            r" \n+é",
            "<.*?>$",
            "é7 |é2299",
        ] {
            let pattern = Pattern::new(query, Syntax::Grep, Switches::default()).unwrap();
            let whole = regex_automata::meta::Regex::new(&format!("(?m){query}")).unwrap();
            let expected: Vec<_> = whole
                .find_iter(&plain)
                .map(|at| &plain[at.range()])
                .collect();
            for text in [Text::from(plain.as_str()), Text::from(windows.as_str())] {
                let all = pattern.all(&text, Span::new(0, text.len()), usize::MAX);
                let slice = |at: &Span| text.slice(*at).replace("\r\n", "\n");
                assert_eq!(
                    all.iter().map(slice).collect::<Vec<_>>(),
                    expected,
                    "{query}"
                );
                assert!(all.iter().all(|at| text.align_span(*at) == *at), "{query}");
                for index in [0, all.len() / 2, all.len() - 1] {
                    let at = all[index];
                    let next = all[(index + 1) % all.len()];
                    assert_eq!(pattern.beside(&text, at, true), Ok(Some(next)), "{query}");
                    assert_eq!(pattern.beside(&text, next, false), Ok(Some(at)), "{query}");
                }
            }
        }
    }
}
