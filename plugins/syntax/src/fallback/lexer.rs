//! Colours a text one line at a time, with a state that can be saved between the lines.

use syntax_engine::highlight::Run;

use super::{basic, sublime};

/// Only the start of a longer line is coloured, and the line does not affect the following ones.
pub const LINE_COUNT_MAX: usize = 4096;

#[derive(Clone, PartialEq)]
pub enum Rules {
    Sublime(sublime::Parser),
    Basic(basic::Scanner),
}

#[derive(Clone, PartialEq)]
pub struct Lexer {
    rules: Rules,
    /// Whether the position is in the plain rest of a line that is too long.
    pub is_in_long_line: bool,
}

impl Lexer {
    pub fn new(rules: Rules) -> Self {
        Self {
            rules,
            is_in_long_line: false,
        }
    }

    /// Takes a line, or a part of a long one, off the start of `text`, which is at position `at`.
    /// Adds its styles to `runs`, and returns the position after it.
    pub fn advance(&mut self, text: &mut &str, at: usize, runs: &mut Vec<Run>) -> usize {
        let limit = text
            .char_indices()
            .map(|(offset, c)| (offset + c.len_utf8(), c));
        let (mut len, mut count) = (0, 0);
        for (end, character) in limit.take(LINE_COUNT_MAX) {
            (len, count) = (end, count + 1);
            if character == '\n' {
                break;
            }
        }
        let (line, rest) = text.split_at(len);
        *text = rest;
        if self.is_in_long_line {
            self.is_in_long_line = !line.ends_with('\n');
        } else if count == LINE_COUNT_MAX && !line.ends_with('\n') {
            self.rules.clone().line(line, at, runs);
            self.is_in_long_line = true;
        } else {
            self.rules.line(line, at, runs);
        }
        at + count
    }

    /// Returns its parser, if the language has a syntax.
    pub fn into_parser(self) -> Option<sublime::Parser> {
        match self.rules {
            Rules::Sublime(parser) => Some(parser),
            Rules::Basic(_) => None,
        }
    }

    /// Returns how deeply the position is nested, or `None` inside a comment or a string.
    pub fn depth(&self) -> Option<usize> {
        match &self.rules {
            Rules::Sublime(parser) => parser.depth(),
            Rules::Basic(scanner) => scanner.depth(),
        }
    }
}

impl Rules {
    fn line(&mut self, line: &str, mut at: usize, runs: &mut Vec<Run>) {
        let mut content = line.trim_end_matches(['\r', '\n']);
        if let Some(rest) = content.strip_prefix('\u{feff}') {
            (content, at) = (rest, at + 1);
        }
        let mut done = 0;
        let paint = |end: usize, style: Option<&'static str>| {
            let part = content.get(done..end.min(content.len())).unwrap_or("");
            let start = at;
            (done, at) = (done + part.len(), at + part.chars().count());
            match (style.filter(|_| start < at), runs.last_mut()) {
                (Some(style), Some(run)) if run.at.end == start && run.style == style => {
                    run.at.end = at;
                }
                (Some(style), _) => runs.push(Run {
                    at: start..at,
                    style,
                }),
                (None, _) => {}
            }
        };
        // The rules expect exactly a line feed at the end.
        let line = format!("{content}\n");
        match self {
            Self::Sublime(parser) => parser.line(&line, paint),
            Self::Basic(scanner) => scanner.line(&line, paint),
        }
    }
}
