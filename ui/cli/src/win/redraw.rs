//! Removes what a line editor such as fish's draws again after a carriage return: its prompt and
//! the command so far. The window already shows both.

use std::collections::VecDeque;

/// How many of the latest input lines are recognized.
const LINE_COUNT_MAX: usize = 256;
/// The longest prompt, in bytes.
const PROMPT_LEN_MAX: usize = 1024;
/// The signs with which shells mark output that lacks a final newline.
const MARKS: [char; 3] = ['⏎', '¶', '~'];
/// The end of the padding after such a sign.
const PADDING: &str = "                                \r";

#[derive(Debug, Default)]
pub(super) struct RedrawFilter {
    sent: VecDeque<String>,
    /// The text between the last carriage returns that had any, which may be a prompt.
    prompt: String,
    /// The text passed since the last carriage return.
    passed: String,
    /// The lines that the output may be repeating, and how much of them it has repeated.
    candidates: Vec<String>,
    withheld: String,
    is_after_return: bool,
    is_within_line: bool,
}

impl RedrawFilter {
    pub(super) fn note_input(&mut self, text: &str) {
        self.sent
            .extend(text.split_inclusive('\n').map(String::from));
        self.sent
            .drain(..self.sent.len().saturating_sub(LINE_COUNT_MAX));
    }

    /// Filters output in which each escape sequence is reduced to its first character.
    pub(super) fn filter(&mut self, mut output: &str) -> String {
        let mut shown = String::new();
        while let Some((before, after)) = split_at_mark(output) {
            before.chars().for_each(|c| self.push(c, &mut shown));
            if self.is_within_line {
                shown.push('\n');
            }
            *self = Self {
                sent: std::mem::take(&mut self.sent),
                ..Self::default()
            };
            output = after;
        }
        output.chars().for_each(|c| self.push(c, &mut shown));
        shown
    }

    fn push(&mut self, c: char, shown: &mut String) {
        if std::mem::replace(&mut self.is_after_return, c == '\r') && !matches!(c, '\r' | '\n') {
            self.start_redraw();
        }
        match c {
            // The editor changes the terminal's modes before it runs the command.
            '\x1b' if self.withheld.is_empty() && !self.is_within_line => {
                return self.candidates.clear();
            }
            '\r' | '\x1b' => return,
            c => self.withheld.push(c),
        }
        self.is_within_line = c != '\n';
        self.candidates
            .retain(|line| line.starts_with(&self.withheld));
        if self.candidates.is_empty() {
            if self.passed.len() < PROMPT_LEN_MAX {
                self.passed += &self.withheld;
            }
            shown.extend(self.withheld.drain(..));
        } else if self.candidates.contains(&self.withheld) {
            // A command may have further lines.
            let pairs = self.sent.iter().zip(self.sent.iter().skip(1));
            let drawn = self
                .withheld
                .strip_prefix(&self.prompt)
                .unwrap_or(&self.withheld);
            let next = pairs.filter(|(line, _)| *line == drawn);
            self.candidates = next.map(|(_, next)| next.clone()).collect();
            self.withheld.clear();
        }
    }

    fn start_redraw(&mut self) {
        self.withheld.clear();
        self.candidates.clear();
        if !self.passed.is_empty() {
            self.prompt = std::mem::take(&mut self.passed);
        }
        if !self.prompt.is_empty() && !self.prompt.ends_with('\n') {
            self.candidates
                .extend(self.sent.iter().map(|line| self.prompt.clone() + line));
        }
    }
}

/// Splits output around the padded sign that fish prints, and erases, before each prompt.
fn split_at_mark(output: &str) -> Option<(&str, &str)> {
    output.match_indices(PADDING).find_map(|(at, _)| {
        let before = output[..at]
            .trim_end_matches([' ', '\x1b'])
            .strip_suffix(MARKS)?;
        let (erased, after) = output[at + PADDING.len()..].split_once('\r')?;
        erased
            .trim_start_matches(MARKS)
            .trim()
            .is_empty()
            .then_some((before, after))
    })
}
