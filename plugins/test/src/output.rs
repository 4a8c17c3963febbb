//! Turns the bytes from one start of a runner into reports and readable text.

use std::rc::Rc;

use runners::{Format, Package, Runner};

use crate::formats::Parser;
use crate::report::{DETAIL_LEN_MAX, Kind, Report, Status, append, plain};

/// All of jest's results are in one line.
const LINE_LEN_MAX: usize = 30 << 20;
const SIGNALS: [(i32, &str); 12] = [
    (1, "SIGHUP"),
    (2, "SIGINT"),
    (3, "SIGQUIT"),
    (4, "SIGILL"),
    (5, "SIGTRAP"),
    (6, "SIGABRT"),
    (7, "signal 7"),
    (8, "SIGFPE"),
    (9, "SIGKILL"),
    (10, "signal 10"),
    (11, "SIGSEGV"),
    (15, "SIGTERM"),
];

pub struct Output {
    runner: Rc<Runner>,
    /// Each has its own parser, because their order is lost.
    streams: [Stream; 2],
    text: String,
    has_result: bool,
    has_failure: bool,
    has_started: bool,
}

struct Stream {
    parser: Parser,
    line: Vec<u8>,
    /// Whether a line has matched the runner's `finished`.
    has_finished: bool,
}

#[derive(Default)]
pub struct Batch {
    pub reports: Vec<Report>,
    pub text: String,
}

/// How one start of a runner has ended.
#[derive(Debug, PartialEq, Eq)]
pub enum End {
    /// With its exit code, in case that a test is missing all the same.
    Normal(String),
    /// Why it has stopped before its last test.
    Early(String),
    /// The runner's reason for having nothing to run.
    Unmatched(String),
}

impl Output {
    pub fn new(package: &Package) -> Self {
        let stream = || Stream {
            parser: Parser::new(package),
            line: Vec::new(),
            has_finished: false,
        };
        Self {
            runner: Rc::clone(&package.runner),
            streams: [stream(), stream()],
            text: String::new(),
            has_result: false,
            has_failure: false,
            has_started: false,
        }
    }

    /// Reads from standard output (0) or standard error (1).
    pub fn read(&mut self, index: usize, bytes: &[u8]) -> Batch {
        let mut batch = Batch::default();
        let stream = &mut self.streams[index];
        for piece in bytes.split_inclusive(|it| *it == b'\n') {
            stream.line.extend(piece);
            if piece.ends_with(b"\n") || stream.line.len() > LINE_LEN_MAX {
                stream.end_line(&self.runner, &mut batch);
            }
        }
        self.note(&batch);
        batch
    }

    /// Takes the results that the runner has written to a file.
    pub fn add(&mut self, reports: Vec<Report>) -> Batch {
        let batch = Batch {
            reports,
            text: String::new(),
        };
        self.note(&batch);
        batch
    }

    /// Returns whether the runner has reported any result.
    pub fn has_result(&self) -> bool {
        self.has_result
    }

    /// Reads what has come after the last line break, and the results that were held back.
    pub fn flush(&mut self) -> Batch {
        let mut batch = Batch::default();
        for stream in &mut self.streams {
            if !stream.line.is_empty() {
                stream.end_line(&self.runner, &mut batch);
            }
            stream.parser.finish(&mut batch.reports);
        }
        self.note(&batch);
        batch
    }

    /// Reads the rest. An exit code that no failure explains is a failure of the whole unit.
    pub fn finish(mut self, code: i32) -> (Batch, End) {
        let mut batch = self.flush();
        let end = self.end(code);

        let is_only_status = self.runner.output == Format::Any && !self.has_result;
        if is_only_status && matches!(end, End::Normal(_)) {
            batch.reports.push(self.status(code));
            return (batch, end);
        }

        if code != 0 && !self.has_failure && matches!(end, End::Normal(_)) {
            let exit = || format!("the runner exited with code {code}");
            batch.reports.push(Report {
                message: first_error(&self.text).unwrap_or_else(exit),
                detail: self.text,
                ..Report::default()
            });
        }
        (batch, end)
    }

    fn status(self, code: i32) -> Report {
        let mut report = Report {
            kind: Kind::Command,
            names: vec![self.runner.name.clone()],
            status: Status::Passed,
            selected: true,
            ..Report::default()
        };
        if code != 0 {
            report.status = Status::Failed;
            report.message = format!("exited with code {code}");
        }
        report.detail = self.text;
        report
    }

    fn end(&self, code: i32) -> End {
        let Runner {
            name,
            codes,
            finished,
            unmatched,
            ..
        } = &*self.runner;
        let signal = SIGNALS.iter().find(|it| code == 128 + it.0);
        let exit = match signal {
            Some((_, signal)) => format!("{name} was killed by {signal}"),
            None => format!("{name} exited with code {code}"),
        };
        let mut lines = self.text.lines().rev();
        let reason = lines.find(|line| unmatched.iter().any(|it| it.0.is_match(line)));
        if let Some(reason) = reason.filter(|_| !self.has_result && signal.is_none()) {
            return End::Unmatched(reason.trim().into());
        }
        let is_cut_off = finished.is_some() && !self.streams.iter().any(|it| it.has_finished)
            || !codes.is_empty() && !codes.contains(&code);
        let is_unfinished = self.streams.iter().any(|it| it.parser.is_unfinished());
        if signal.is_none() && !is_unfinished && !(is_cut_off && self.has_started) {
            return End::Normal(exit);
        }
        End::Early(match crash(&self.text) {
            Some(cause) => format!("{exit}: {cause}"),
            None => exit,
        })
    }

    fn note(&mut self, batch: &Batch) {
        append(&mut self.text, &batch.text, 16 * DETAIL_LEN_MAX);
        for report in &batch.reports {
            let is_result = matches!(report.kind, Kind::Result | Kind::Error);
            self.has_started |= !report.names.is_empty();
            self.has_result |= is_result;
            self.has_failure |=
                is_result && !report.is_provisional && report.status == Status::Failed;
        }
    }
}

impl Stream {
    fn end_line(&mut self, runner: &Runner, batch: &mut Batch) {
        let line = plain(&String::from_utf8_lossy(&std::mem::take(&mut self.line)));
        let start = &line[..line.floor_char_boundary(DETAIL_LEN_MAX)];
        self.has_finished |= runner.finished.iter().any(|it| it.0.is_match(start));
        let shown = self
            .parser
            .read(line.trim_end_matches(['\r', '\n']), &mut batch.reports);
        batch.text += &shown.unwrap_or(line);
    }
}

/// Returns the words in which a runtime says why it has ended a program.
fn crash(text: &str) -> Option<&str> {
    let marks = [
        "panic: ",
        "fatal error: ",
        "FATAL ERROR: ",
        "Fatal Python error: ",
        "INTERNALERROR> ",
        "ERROR: ",
        "[ERROR] /",
        "signal: ",
        "_pytest.outcomes.Exit: ",
    ];
    let overflow = text.lines().find(|it| it.ends_with("overflowed its stack"));
    overflow.or_else(|| {
        let mut lines = text.lines().rev();
        let rest = lines.find_map(|line| marks.iter().find_map(|it| Some(&line[line.find(it)?..])));
        rest.map(|it| it.trim_end_matches([')', '!', ' ']))
    })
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
            "[ERROR] /",
            "[ERROR] Failed",
            "sh: ",
        ];
        let word = line.split(' ').next().unwrap_or_default();
        starts.iter().any(|it| line.starts_with(it))
            || word.ends_with("Error:")
            || word.contains(".go:")
            || word.contains(".java:")
    };
    let mut lines = text.lines().skip_while(|it| !is_error(it));
    let error = lines.next()?;
    // rustc names the place in the next line.
    let place = lines.next().and_then(|it| it.trim().strip_prefix("--> "));
    Some(place.map_or(error.into(), |place| format!("{place}: {error}")))
}
