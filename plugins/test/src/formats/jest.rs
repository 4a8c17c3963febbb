//! The JSON that jest prints at its end, and until then the lists of `--verbose`.

use runners::disk;
use serde::Deserialize;

use crate::report::{Kind, Namesakes, Report, Status, plain};

const FILE_FAILURE: &str = "● Test suite failed to run";

#[derive(Default)]
pub struct Parser {
    directory: String,
    /// The file whose list is being read.
    file: Option<String>,
    groups: Vec<String>,
    namesakes: Namesakes,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Run {
    test_results: Vec<File>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct File {
    name: String,
    status: Status,
    message: String,
    assertion_results: Vec<Assertion>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Assertion {
    ancestor_titles: Vec<String>,
    title: String,
    status: Status,
    failure_messages: Option<Vec<String>>,
}

impl Parser {
    pub fn new(directory: &str) -> Self {
        Self {
            directory: directory.into(),
            ..Self::default()
        }
    }

    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) -> Option<String> {
        let Some(start) = line.find("{\"numFailedTestSuites\"") else {
            reports.extend(self.progress(line).map(|it| self.namesakes.number(it)));
            reports.extend(listed(line));
            return None;
        };
        let run: Run = serde_json::from_str(&line[start..]).ok()?;
        // A file is there once for each of jest's projects that has it.
        let mut namesakes = Namesakes::default();
        for file in run.test_results {
            let report = |names, status, detail: String| Report {
                file: file.name.clone(),
                names,
                status,
                message: cause(&plain(&detail)),
                detail,
                ..Report::default()
            };
            let tests = file.assertion_results;
            if file.status == Status::Failed && tests.iter().all(|it| it.status != Status::Failed) {
                reports.push(report(Vec::new(), Status::Failed, file.message));
            } else if let Some(start) = plain(&file.message).find(FILE_FAILURE) {
                let detail = plain(&file.message).split_off(start);
                reports.push(Report {
                    kind: Kind::Error,
                    ..report(vec!["Error outside a test".into()], Status::Failed, detail)
                });
            }
            for mut test in tests {
                test.ancestor_titles.push(test.title);
                let detail = test.failure_messages.unwrap_or_default().join("\n");
                reports.push(namesakes.number(report(test.ancestor_titles, test.status, detail)));
            }
        }
        Some(line[..start].into())
    }

    /// Drops a project's `displayName` from a heading. Both it and the path can have spaces.
    fn file_in(&self, heading: &str) -> String {
        let ends = heading.match_indices(' ').map(|it| &heading[it.0 + 1..]);
        let mut all = [heading].into_iter().chain(ends);
        let file = all.find(|it| disk::is_file(&disk::join(&self.directory, it)));
        file.unwrap_or(heading).into()
    }

    fn progress(&mut self, line: &str) -> Option<Report> {
        let text = line.trim_start();
        let depth = (line.len() - text.len()) / 2;
        let timed = text.strip_suffix("s)").or(text.strip_suffix(" heap size)"));
        let timed = timed.and_then(|it| it.rsplit_once(" ("));
        let text = timed.map_or(text, |it| it.0);
        let (word, rest) = text.split_once(' ').unwrap_or((text, ""));
        if depth == 0 {
            self.file = matches!(word, "PASS" | "FAIL").then(|| self.file_in(rest.trim()));
            return None;
        }
        let file = self.file.clone()?;
        self.groups.truncate(depth - 1);
        let status = match word {
            "✓" => Status::Passed,
            "✕" => Status::Failed,
            _ => {
                self.groups.push(text.into());
                return None;
            }
        };
        let names = self.groups.iter().cloned().chain([rest.into()]).collect();
        Some(Report {
            file,
            names,
            status,
            is_provisional: true,
            ..Report::default()
        })
    }
}

/// Reads the JSON of `--listTests`.
fn listed(line: &str) -> impl Iterator<Item = Report> {
    let files: Vec<String> = serde_json::from_str(line).unwrap_or_default();
    let paths = files.into_iter().filter(|it| it.starts_with('/'));
    paths.map(|file| Report {
        kind: Kind::Listed,
        file,
        ..Report::default()
    })
}

/// Returns a failure without its stack, and without a heading that every failure has.
fn cause(detail: &str) -> String {
    if let Some(line) = detail
        .lines()
        .find(|it| it.trim_start().starts_with("SyntaxError: "))
    {
        return with_place_first(line).unwrap_or_else(|| line.into());
    }
    let text = detail.split("    at ").next().unwrap_or_default().trim();
    let has_heading = text.starts_with("Error: expect(") || text.starts_with('●');
    let text = text
        .split_once('\n')
        .filter(|_| has_heading)
        .map_or(text, |it| it.1);
    // An excerpt of the source can follow.
    let excerpt = text.find(" | ").and_then(|it| text[..it].rfind("\n\n"));
    text[..excerpt.unwrap_or(text.len())].into()
}

/// Rearranges Babel's "SyntaxError: FILE: MESSAGE (LINE:COLUMN)".
fn with_place_first(error: &str) -> Option<String> {
    let (file, rest) = error.split_once(": ")?.1.split_once(": ")?;
    let (message, place) = rest.strip_suffix(')')?.rsplit_once(" (")?;
    Some(format!("{file}:{place}: {message}"))
}
