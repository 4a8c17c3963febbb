//! A program's output as a terminal would show it. This module does not call apex.

use std::collections::VecDeque;

/// Of more output, only the end is kept.
pub const LEN_MAX: usize = 1 << 20;
pub const LINE_COUNT_MAX: usize = 10_000;
/// A longer line is broken.
const LINE_LEN_MAX: usize = 4096;
/// How much of the end an error message has.
const END_LEN_MAX: usize = 800;
/// How many finished lines are shown while the program runs.
const TAIL_LINE_COUNT: usize = 200;
/// The theme's styles for the eight colours of a terminal. Black and white could be invisible.
const STYLES: [&str; 8] = [
    "",
    "error",
    "diff.plus",
    "warning",
    "info",
    "keyword",
    "type",
    "",
];

/// Pieces of text, each with its style.
pub type Segments = Vec<(String, &'static str)>;

#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    pub segments: Segments,
    /// Whether it came from standard error, as do git's messages and all that its hooks print.
    is_remark: bool,
}

#[derive(Default)]
pub struct Transcript {
    pub lines: VecDeque<Line>,
    pub dropped_count: usize,
    /// The bytes in `lines`.
    pub len: usize,
    /// Standard output and standard error.
    streams: [Stream; 2],
}

#[derive(Default)]
struct Stream {
    unfinished: Vec<u8>,
    style: &'static str,
}

impl Line {
    pub fn text(&self) -> String {
        self.segments.iter().map(|(text, _)| &**text).collect()
    }
}

impl Transcript {
    pub fn add(&mut self, is_remark: bool, bytes: &[u8]) {
        for &byte in bytes {
            let unfinished = &mut self.streams[usize::from(is_remark)].unfinished;
            if byte == b'\n' {
                self.end_line(is_remark);
                continue;
            }
            let starts_character = byte & 0xc0 != 0x80;
            if unfinished.ends_with(b"\r") && byte != b'\r' {
                // Progress overwrites its line.
                unfinished.clear();
            } else if unfinished.len() >= LINE_LEN_MAX - 3 && starts_character
                || unfinished.len() >= LINE_LEN_MAX
            {
                self.end_line(is_remark);
            }
            self.streams[usize::from(is_remark)].unfinished.push(byte);
        }
    }

    /// Ends the last lines, now that the program has exited.
    pub fn finish(&mut self) {
        for is_remark in [false, true] {
            if !self.streams[usize::from(is_remark)].unfinished.is_empty() {
                self.end_line(is_remark);
            }
        }
    }

    /// Returns the last lines so far, with those that have no line break yet.
    pub fn tail(&self) -> Vec<Segments> {
        let start = self.lines.len().saturating_sub(TAIL_LINE_COUNT);
        let mut tail = Vec::from_iter(self.lines.range(start..).map(|line| line.segments.clone()));

        for stream in &self.streams {
            if !stream.unfinished.is_empty() {
                let text = String::from_utf8_lossy(&stream.unfinished);
                let mut style = stream.style;
                tail.push(colour(text.trim_end(), &mut style));
            }
        }
        tail
    }

    /// Returns whether it has a warning, or a link from a server, such as one to a pull request.
    pub fn is_notable(&self) -> bool {
        let remarks = self.lines.iter().filter(|line| line.is_remark);
        remarks.map(Line::text).any(|text| {
            let has_link = text.contains("https://") || text.contains("http://");
            has_link && text.starts_with("remote:")
                || matches!(style_of(&text), "warning" | "error")
        })
    }

    /// Returns the line that best says why the program has failed.
    pub fn reason(&self) -> Option<String> {
        let lines = self.lines.iter().map(Line::text);
        let lines = Vec::from_iter(lines.filter(|text| !text.trim().is_empty()));
        let error = lines.iter().find(|text| style_of(text) == "error");
        let line = error.or(lines.iter().rfind(|text| style_of(text) != "ui.virtual"))?;
        Some(Vec::from_iter(line.split_whitespace()).join(" "))
    }

    /// Returns the last lines, without git's hints.
    pub fn end(&self) -> String {
        let lines = self.lines.iter().map(Line::text);
        let lines = lines.filter(|text| style_of(text) != "ui.virtual");
        let text = Vec::from_iter(lines).join("\n");
        let start = text.ceil_char_boundary(text.len().saturating_sub(END_LEN_MAX));
        match text.split_at(start) {
            ("", all) => all.trim().into(),
            (_, end) => format!("…{}", end.trim_end()),
        }
    }

    fn end_line(&mut self, is_remark: bool) {
        let stream = &mut self.streams[usize::from(is_remark)];
        let bytes = std::mem::take(&mut stream.unfinished);
        let text = String::from_utf8_lossy(&bytes);
        let mut segments = colour(text.trim_end(), &mut stream.style);
        if let [(text, style @ "")] = &mut segments[..]
            && is_remark
        {
            *style = style_of(text);
        }
        let line = Line {
            segments,
            is_remark,
        };
        self.len += line.text().len();
        self.lines.push_back(line);
        while (self.len > LEN_MAX || self.lines.len() > LINE_COUNT_MAX)
            && let Some(first) = self.lines.pop_front()
        {
            self.len -= first.text().len();
            self.dropped_count += 1;
        }
    }
}

/// Styles a message by its label, because git sends no colours to a pipe.
fn style_of(text: &str) -> &'static str {
    let text = text.trim_start_matches("remote:").trim_start();
    let text = text.to_lowercase();
    let has = |labels: &[&str]| labels.iter().any(|label| text.starts_with(label));
    if has(&["error:", "fatal:", "! ["]) {
        "error"
    } else if has(&["warn", "[warn"]) || text.contains(" warning: ") {
        "warning"
    } else if has(&["hint:"]) {
        "ui.virtual"
    } else {
        ""
    }
}

/// Splits a line at its escape sequences. `style` lasts from line to line.
fn colour(line: &str, style: &mut &'static str) -> Segments {
    let mut segments = Segments::new();
    for (index, part) in line.split('\x1b').enumerate() {
        let text = if index == 0 {
            part
        } else {
            follow_sequence(part, style)
        };
        match segments.last_mut() {
            Some((last, last_style)) if last_style == style => *last += text,
            _ if text.is_empty() => {}
            _ => segments.push((text.into(), style)),
        }
    }
    segments
}

/// Applies the sequence that follows an escape character, and returns the text after it.
fn follow_sequence<'a>(part: &'a str, style: &mut &'static str) -> &'a str {
    match part.split_at_checked(1) {
        Some(("[", rest)) => {
            let Some(end) = rest.find(|last| ('@'..='~').contains(&last)) else {
                return "";
            };
            if rest[end..].starts_with('m') {
                select(&rest[..end], style);
            }
            &rest[end + 1..]
        }
        // A title or a link's address ends with a bell, or with the next escape character.
        Some(("]", rest)) => rest.split_once('\x07').map_or("", |(_, text)| text),
        Some(("(" | ")", rest)) => rest.get(1..).unwrap_or_default(),
        Some((_, rest)) => rest,
        None => part,
    }
}

/// A background colour becomes that of the text, which is all that a row can show.
fn select(parameters: &str, style: &mut &'static str) {
    let codes = parameters.split(';');
    let mut codes = codes.map(|code| code.parse::<usize>().unwrap_or(0));
    while let Some(code) = codes.next() {
        match code {
            0 | 39 => *style = "",
            2 | 90 => *style = "ui.virtual",
            30..=37 | 91..=97 => *style = STYLES[code % 10],
            41..=46 => *style = STYLES[code % 10],
            38 | 48 if codes.next() == Some(5) => {
                let basic = codes.next().filter(|number| *number < 16);
                *style = basic.map_or("", |number| STYLES[number % 8]);
            }
            38 | 48 => drop(codes.nth(2)),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(errors: &str) -> Transcript {
        let mut transcript = Transcript::default();
        for byte in errors.bytes() {
            transcript.add(true, &[byte]);
        }
        transcript.finish();
        transcript
    }

    #[test]
    fn lines_keep_their_colours_and_only_the_last_progress() {
        let transcript = of(
            "1%\r99%\rdone\r\n\nlint \x1b[1;31mé\x1b[K\nno\x1b(B\x1b[m ok\n\
             \x1b]8;;x\x1b\\link\x1b]8;;\x07 \x1b[38;2;31;1;0mrgb\x1b[38;5;10m!\x1b[",
        );
        let lines = transcript
            .lines
            .iter()
            .map(|it| format!("{:?}", it.segments));
        let expected = [
            r#"[("done", "")]"#,
            "[]",
            r#"[("lint ", ""), ("é", "error")]"#,
            r#"[("no", "error"), (" ok", "")]"#,
            r#"[("link rgb", ""), ("!", "diff.plus")]"#,
        ];
        assert_eq!(Vec::from_iter(lines), expected);
    }

    #[test]
    fn warnings_and_links_are_notable_but_names_are_not() {
        for (errors, expected) in [
            ("Warning: you are leaving 1 commit behind", true),
            ("remote:   https://example.org/pull/new/topic", true),
            ("a.c:1: warning: unused", true),
            ("To https://example.org/a.git", false),
            ("Switched to branch 'fix-warnings'", false),
        ] {
            assert_eq!(of(errors).is_notable(), expected, "{errors}");
        }
    }

    #[test]
    fn the_reason_is_the_first_error_or_else_the_last_line() {
        for (errors, expected) in [
            (
                "To r\n ! [rejected]   a -> a\nerror: failed\nhint: pull",
                "! [rejected] a -> a",
            ),
            (
                "passed\nf:2: the problem\nhint: see\n\n",
                "f:2: the problem",
            ),
        ] {
            assert_eq!(of(errors).reason().unwrap(), expected);
        }
        assert_eq!(of("\n").reason(), None);
    }

    #[test]
    fn of_a_flood_the_end_is_kept_with_whole_characters() {
        let transcript = of(&format!("a{}\nlast", "é".repeat(LEN_MAX)));
        assert!(transcript.len <= LEN_MAX && transcript.dropped_count > 0);
        let mut lines = transcript.lines.iter();
        assert!(lines.all(|line| !line.text().contains('\u{fffd}')));
        assert!(transcript.end().ends_with("é\nlast"));
    }
}
