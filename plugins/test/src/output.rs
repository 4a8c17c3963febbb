//! Turns the bytes from one start of a runner into reports and readable text.

use std::rc::Rc;

use runners::Runner;

use crate::formats::Parser;
use crate::report::{DETAIL_LEN_MAX, Report, Status, append, plain};

/// All of jest's results are in one line.
const LINE_LEN_MAX: usize = 30 << 20;

pub struct Output {
    /// Each has its own parser, because their order is lost.
    streams: [Stream; 2],
    text: String,
    has_failure: bool,
}

struct Stream {
    parser: Parser,
    line: Vec<u8>,
}

#[derive(Default)]
pub struct Batch {
    pub reports: Vec<Report>,
    pub text: String,
}

impl Output {
    pub fn new(runner: &Rc<Runner>) -> Self {
        let stream = || Stream {
            parser: Parser::new(runner),
            line: Vec::new(),
        };
        Self {
            streams: [stream(), stream()],
            text: String::new(),
            has_failure: false,
        }
    }

    /// Reads from standard output (0) or standard error (1).
    pub fn read(&mut self, index: usize, bytes: &[u8]) -> Batch {
        let mut batch = Batch::default();
        let stream = &mut self.streams[index];
        for piece in bytes.split_inclusive(|it| *it == b'\n') {
            stream.line.extend(piece);
            if piece.ends_with(b"\n") || stream.line.len() > LINE_LEN_MAX {
                stream.end_line(&mut batch);
            }
        }
        self.note(&batch);
        batch
    }

    /// Reads the rest. An exit code that no failure explains is a failure of the whole unit.
    pub fn finish(&mut self, code: i32) -> Batch {
        let mut batch = Batch::default();
        for stream in &mut self.streams {
            if !stream.line.is_empty() {
                stream.end_line(&mut batch);
            }
            stream.parser.finish(&mut batch.reports);
        }
        self.note(&batch);
        if code != 0 && !self.has_failure {
            let exit = || format!("the runner exited with code {code}");
            batch.reports.push(Report {
                message: first_error(&self.text).unwrap_or_else(exit),
                detail: std::mem::take(&mut self.text),
                ..Report::default()
            });
        }
        batch
    }

    fn note(&mut self, batch: &Batch) {
        append(&mut self.text, &batch.text, 16 * DETAIL_LEN_MAX);
        let mut exact = batch.reports.iter().filter(|it| !it.is_provisional);
        self.has_failure |= exact.any(|it| it.status == Status::Failed);
    }
}

impl Stream {
    fn end_line(&mut self, batch: &mut Batch) {
        let line = plain(&String::from_utf8_lossy(&std::mem::take(&mut self.line)));
        let shown = self
            .parser
            .read(line.trim_end_matches(['\r', '\n']), &mut batch.reports);
        batch.text += &shown.unwrap_or(line);
    }
}

fn first_error(text: &str) -> Option<String> {
    let is_error = |line: &str| {
        let starts = [
            "error",
            "ERROR",
            "E  ",
            "fatal ",
            "panic: ",
            "go: go",
            "go: cannot",
            "No test",
        ];
        let word = line.split(' ').next().unwrap_or_default();
        starts.iter().any(|it| line.starts_with(it))
            || word.ends_with("Error:")
            || word.contains(".go:")
    };
    let mut lines = text.lines().skip_while(|it| !is_error(it));
    let error = lines.next()?;
    // rustc names the place in the next line.
    let place = lines.next().and_then(|it| it.trim().strip_prefix("--> "));
    Some(place.map_or(error.into(), |place| format!("{place}: {error}")))
}
