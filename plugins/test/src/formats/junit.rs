//! JUnit XML, from a runner's files or from its output.

use roxmltree::{Document, Node};
use runners::{Naming, Package, disk, java};

use crate::report::{Namesakes, Report, Status};

const START: &str = "<testsuite";
/// The most bytes of XML that are kept of a runner's output.
const TEXT_LEN_MAX: usize = 30 << 20;

/// Collects the XML in a runner's output, which has no meaning before its end.
pub struct Parser {
    package: Package,
    text: String,
    pub is_unfinished: bool,
}

impl Parser {
    pub fn new(package: &Package) -> Self {
        Self {
            package: package.clone(),
            text: String::new(),
            is_unfinished: false,
        }
    }

    pub fn read(&mut self, line: &str) {
        let line = match self.text.is_empty() {
            true => line
                .trim_start()
                .split("?>")
                .last()
                .filter(|it| it.starts_with(START)),
            false => Some(line),
        };
        if let Some(line) = line.filter(|_| self.text.len() < TEXT_LEN_MAX) {
            self.text.extend([line, "\n"]);
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        let text = std::mem::take(&mut self.text);
        let is_list = text.starts_with("<testsuites");
        let end = if is_list {
            "</testsuites>"
        } else {
            "</testsuite>"
        };
        let len = text.rfind(end).map_or(text.len(), |at| at + end.len());

        match parse(&self.package, "", &text[..len]) {
            Ok(parsed) => reports.extend(parsed),
            Err(_) => self.is_unfinished = true,
        }
    }
}

/// Returns the results in a text, and none if it is some other kind of XML. `path` is empty unless
/// the text is a file's.
pub fn parse(package: &Package, path: &str, text: &str) -> Result<Vec<Report>, roxmltree::Error> {
    if !text.contains(START) {
        return Ok(Vec::new());
    }

    let text = without_controls(text);
    let document = Document::parse(text.trim_start())?;
    let cases = document.descendants();
    let cases = cases.filter(|node| node.has_tag_name("testcase"));

    let mut namesakes = Namesakes::default();
    let reports = cases.map(|case| {
        let mut report = outcome(case);
        match package.runner.naming {
            Naming::Java => name_method(&mut report, case, path),
            _ => name_case(&mut report, case, package),
        }
        namesakes.number(report)
    });
    Ok(reports.collect())
}

fn outcome(case: Node<'_, '_>) -> Report {
    let child = |name: &str| case.children().find(|node| node.has_tag_name(name));
    let (status, cause) = match (child("failure").or(child("error")), child("skipped")) {
        (Some(failure), _) => (Status::Failed, Some(failure)),
        (None, Some(skip)) => (Status::Skipped, Some(skip)),
        (None, None) => (Status::Passed, None),
    };

    let parts = [cause, child("system-out"), child("system-err")];
    let texts = Vec::from_iter(parts.iter().filter_map(|node| (*node)?.text()));
    let message = cause.and_then(|node| node.attribute("message").or(node.text()));
    Report {
        status,
        error: cause.is_some_and(|node| node.has_tag_name("error")),
        message: message.unwrap_or_default().into(),
        detail: texts.join("\n"),
        // A test can have a display name, which its source does not tell.
        selected: true,
        ..Report::default()
    }
}

fn name_case(report: &mut Report, case: Node<'_, '_>, package: &Package) {
    let mut files = case.ancestors().filter_map(|node| node.attribute("file"));
    let file = files.find(|file| disk::is_file(&disk::join(&package.directory, file)));
    report.file = file.unwrap_or_default().into();

    let name = case.attribute("name").unwrap_or("(no name)");
    let class = case.attribute("classname").unwrap_or_default();
    if !class.is_empty() && class != name {
        report.names.push(class.into());
    }
    report.names.push(name.into());
}

/// Reads names such as `a.b.Outer$Inner` and `adds(int)[2]`.
fn name_method(report: &mut Report, case: Node<'_, '_>, path: &str) {
    let class = case.attribute("classname").unwrap_or_default();
    report.file = java::file_of(class, path).unwrap_or_default();
    report.names = match report.file.as_str() {
        "" => vec![class.into()],
        _ => Vec::from_iter(
            class
                .rsplit('.')
                .take(1)
                .flat_map(|it| it.split('$'))
                .map(Into::into),
        ),
    };

    let name = case.attribute("name").unwrap_or_default();
    let name = name.strip_suffix("()").unwrap_or(name);
    let (method, rest) = name.split_at(name.find(['(', '[', '{']).unwrap_or(name.len()));
    if !method.is_empty() {
        report.names.push(method.into());
    }
    report.subtest = (!rest.is_empty()).then(|| rest.into());

    // A stack has only the names of files.
    let frame = format!("({}:", disk::name(&report.file));
    if let Some((_, rest)) = report.detail.split_once(&frame) {
        let line = rest.split(')').next().unwrap_or_default();
        report.detail = format!("{}:{line}\n{}", report.file, report.detail);
    }
}

/// Removes the control characters that runners copy from a test's output, which XML forbids.
fn without_controls(text: &str) -> String {
    let is_allowed = |code: u32| code >= 0x20 || matches!(code, 0x9 | 0xa | 0xd);
    let mut parts = text.split("&#");
    let mut result = String::from(parts.next().unwrap_or_default());
    for part in parts {
        let (number, rest) = part.split_once(';').unwrap_or_default();
        let code = match number.strip_prefix('x') {
            Some(digits) => u32::from_str_radix(digits, 16),
            None => number.parse(),
        };
        match code {
            Ok(code) if !is_allowed(code) => result += rest,
            _ => result.extend(["&#", part]),
        }
    }

    result.retain(|c| is_allowed(c.into()) && c != '\u{feff}');
    result
}
