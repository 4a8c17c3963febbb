//! The Test Anything Protocol, up to version 14.

use std::collections::BTreeMap;

use runners::{Format, Package, disk};

use crate::report::{DETAIL_LEN_MAX, Namesakes, RESULT_COUNT_MAX, Report, Status, append};

/// Separates the path of a file from a title, in ava's names.
const PATH_SEPARATOR: &str = " › ";

pub struct Parser {
    directory: String,
    /// Whether the output is known to be TAP. Until then, a test's line must have its number.
    is_tap: bool,
    /// The results that later lines can still add to, each with its indentation. Subtests come
    /// before their parent, and a test's diagnostics after it.
    held: Vec<(usize, Report)>,
    /// Whether the lines are diagnostics of the last result, which can look like anything.
    is_in_yaml: bool,
    /// Whether a line has announced TAP, and with it a plan.
    has_version: bool,
    planned: Option<usize>,
    count: usize,
    has_bailed_out: bool,
    namesakes: Namesakes,
    /// The file that each path in a name stands for.
    files: BTreeMap<String, Option<String>>,
}

impl Parser {
    pub fn new(package: &Package) -> Self {
        Self {
            directory: package.directory.clone(),
            is_tap: package.runner.output == Format::Tap,
            held: Vec::new(),
            is_in_yaml: false,
            has_version: false,
            planned: None,
            count: 0,
            has_bailed_out: false,
            namesakes: Namesakes::default(),
            files: BTreeMap::new(),
        }
    }

    pub fn is_unfinished(&self) -> bool {
        let is_short = match self.planned {
            Some(planned) => self.count < planned,
            None => self.has_version,
        };
        self.has_bailed_out || is_short
    }

    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) {
        let text = line.trim();
        let indent = line.len() - line.trim_start().len();

        if self.is_in_yaml && (indent > 0 || text.is_empty()) {
            self.is_in_yaml = text != "...";
            return self.add_detail(line);
        }
        self.is_in_yaml = text == "---" && indent > 0 && !self.held.is_empty();

        if let Some(report) = self.result(text) {
            self.count += usize::from(indent == 0);
            self.hold(indent, report, reports);
        } else if let Some(count) = plan(line) {
            // Several programs can report one after the other.
            self.planned = Some(self.planned.unwrap_or_default().saturating_add(count));
            self.is_tap = true;
        } else if line.starts_with("TAP version ") {
            self.has_version = true;
            self.is_tap = true;
        } else if text.starts_with("Bail out!") {
            self.has_bailed_out = true;
        } else {
            self.add_detail(line);
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        for (_, mut report) in std::mem::take(&mut self.held) {
            if report.status == Status::Failed {
                report.message = cause(&report.detail).into();
            }
            self.find_file(&mut report);
            reports.push(self.namesakes.number(report));
        }
    }

    fn result(&self, text: &str) -> Option<Report> {
        let (status, rest) = match text.strip_prefix("not ok") {
            Some(rest) => (Status::Failed, rest),
            None => (Status::Passed, text.strip_prefix("ok")?),
        };
        if !rest.is_empty() && !rest.starts_with(' ') {
            return None;
        }

        let first = rest.split_whitespace().next().unwrap_or_default();
        let has_number = first.parse::<u64>().is_ok();
        if !has_number && !self.is_tap {
            return None;
        }
        let rest = match has_number {
            true => &rest.trim_start()[first.len()..],
            false => rest,
        };

        let (title, reason) = split_directive(rest);
        let title = title.trim();
        let title = title
            .strip_prefix("- ")
            .unwrap_or(title)
            .replace("\\#", "#");
        Some(Report {
            names: vec![if title.is_empty() { text.into() } else { title }],
            status: reason.map_or(status, |_| Status::Skipped),
            message: reason.unwrap_or_default().into(),
            ..Report::default()
        })
    }

    fn hold(&mut self, indent: usize, report: Report, reports: &mut Vec<Report>) {
        let is_complete = self.held.last().is_some_and(|(last, _)| *last == 0);
        if is_complete || self.held.len() >= RESULT_COUNT_MAX {
            self.finish(reports);
        }

        let subtests = self.held.iter_mut().rev();
        let mut worst = None;
        for (own, subtest) in subtests.take_while(|(own, _)| *own > indent) {
            *own = indent;
            subtest.names.insert(0, report.names[0].clone());
            worst = worst.max(Some(subtest.status));
        }

        // A parent is only a group, unless it has failed for a reason of its own.
        let has_own_failure = report.status == Status::Failed && worst != Some(Status::Failed);
        if worst.is_none() || has_own_failure {
            self.held.push((indent, report));
        }
    }

    fn add_detail(&mut self, line: &str) {
        if let Some((_, last)) = self.held.last_mut()
            && last.status == Status::Failed
        {
            append(&mut last.detail, &format!("{line}\n"), DETAIL_LEN_MAX);
        }
    }

    /// ava starts a title with its file's path, without the parts that all test files have.
    fn find_file(&mut self, report: &mut Report) {
        let name = report.names[0].clone();
        if let Some(file) = broken_file(&name).map(|file| disk::join(&self.directory, file))
            && disk::is_file(&file)
        {
            report.file = file;
            return report.names.clear();
        }

        for (at, _) in name.rmatch_indices(PATH_SEPARATOR) {
            let path = name[..at].replace(PATH_SEPARATOR, "/");
            let entry = self.files.entry(path);
            if let Some(file) = entry.or_insert_with_key(|path| test_file(&self.directory, path)) {
                report.file.clone_from(file);
                report.names[0] = name[at + PATH_SEPARATOR.len()..].into();
                return;
            }
        }
    }
}

/// Returns the title, and the reason if a directive skips the test. A title can have a `#` too.
fn split_directive(text: &str) -> (&str, Option<&str>) {
    let mut marks = text.match_indices(" #");
    let found = marks.find_map(|(at, mark)| {
        let directive = text[at + mark.len()..].trim();
        let (word, reason) = directive.split_once(' ').unwrap_or((directive, ""));
        match word.to_lowercase().trim_end_matches(':') {
            "skip" | "skipped" | "todo" => Some((&text[..at], Some(reason))),
            other => other.starts_with("time=").then_some((&text[..at], None)),
        }
    });
    found.unwrap_or((text, None))
}

/// Reads a line such as `1..5` at the outermost level.
fn plan(line: &str) -> Option<usize> {
    line.strip_prefix("1..")?.split(' ').next()?.parse().ok()
}

/// Returns the line of a failure's diagnostics that says most.
fn cause(detail: &str) -> &str {
    let lines = Vec::from_iter(
        detail
            .lines()
            .map(|line| line.trim().trim_start_matches("# ")),
    );
    let keyed = lines.iter().enumerate().find_map(|(index, line)| {
        let value = line
            .strip_prefix("message: ")
            .or(line.strip_prefix("error: "))?;
        match value.starts_with(['|', '>']) {
            true => lines.get(index + 1).copied(),
            false => Some(value.trim_matches(['\'', '"'])),
        }
    });
    let first = lines
        .iter()
        .copied()
        .find(|line| !matches!(*line, "" | "---"));
    keyed.or(first).unwrap_or_default()
}

/// Returns the file in ava's report about a file that has failed as a whole.
fn broken_file(title: &str) -> Option<&str> {
    let (file, _) = title.split_once(" exited with a non-zero exit code")?;
    Some(file)
}

fn test_file(directory: &str, path: &str) -> Option<String> {
    let (folder, stem) = path.rsplit_once('/').unwrap_or((".", path));
    let forms = [
        stem.into(),
        format!("{stem}.test"),
        format!("{stem}.spec"),
        format!("test-{stem}"),
    ];

    ["test", "tests", "src", "source", "."]
        .iter()
        .find_map(|base| {
            let folder = disk::join(directory, &format!("{base}/{folder}"));
            let is_meant = |name: &String| {
                let own = name.trim_end_matches(disk::extension(name));
                forms.iter().any(|form| form == own) && name.ends_with(['s', 'x']) && own != name
            };
            // `a.test.js` comes after `a.js`.
            let name = disk::list(&folder).into_iter().rfind(is_meant)?;
            Some(disk::join(&folder, &name))
        })
}
