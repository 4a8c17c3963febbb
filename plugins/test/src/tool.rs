//! The commands, and the tests that each of them selects.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{
    Call, Error, Event, Progress, Result, ServiceCall, Tool, config, positions, services, session,
};
use runners::Runners;

use crate::buttons::{AT_BUTTON, Buttons};
use crate::doctor;
use crate::document::real_path;
use crate::keys;
use crate::places::FILE_LEN_MAX;
use crate::project::{PANEL_SUFFIX, Project, is_on_summary};
use crate::results::{Selection, Suite};
use crate::run::{OUTPUT_SUFFIX, Request};

/// A tool can have eight panels, and one that is closing still counts.
const PANEL_COUNT_MAX: usize = 6;

#[derive(Default)]
pub struct Tests {
    /// By their roots.
    projects: BTreeMap<String, Project>,
    buttons: Buttons,
}

impl Tool for Tests {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[
        (
            "Test",
            "run the test at the cursor, a file, a package, the project or the failures",
        ),
        ("TestRow", "open the current row of the test results"),
    ];

    fn start(&mut self) -> Result {
        services::provide("row")?;
        // The panel of an earlier instance would go on saying that tests run.
        for buffer in session::buffers().iter().filter(|it| !it.is_file()) {
            if let Some(root) = buffer.name.strip_suffix(PANEL_SUFFIX) {
                self.project(root).show(None)?;
            }
        }
        Ok(())
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        if call.name() == "Test" && call.arguments().is_empty() {
            return Err(keys::usage());
        }
        let name = call.body().map(|it| it.name).unwrap_or_default();
        let own = name
            .strip_suffix(PANEL_SUFFIX)
            .or(name.strip_suffix(OUTPUT_SUFFIX));
        let root = own.map_or_else(|| call.project(), |it| Ok(it.into()))?;

        // The results in view may be those of another project than the file's.
        if call.arguments() == "hide" && own.is_none() {
            let mut shown = self.projects.values().filter(|project| project.is_shown());
            return shown.try_for_each(Project::hide).map(|()| Progress::Done);
        }
        self.make_room(&root)?;

        let project = self.project(&root);
        match call.arguments() {
            _ if call.name() == "TestRow" => project.activate(&call)?,
            "stop" => project.stop(),
            "next" => project.open_next_failure(&call)?,
            "results" => project.show_results(&call)?,
            "output" => project.show_output(&call)?,
            "hide" => project.hide()?,
            "clear" => project.clear()?,
            _ => {
                project.start(select(project, &root, &call)?, call)?;
                return Ok(Progress::Pending);
            }
        }
        Ok(Progress::Done)
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        if call.name == runners::doctor::SERVICE {
            return Ok(runners::doctor::answer(doctor::checks()));
        }

        // The service `row` takes a line of a results panel, as its number and its text.
        let name = session::buffer(call.buffer.unwrap_or_default())?.name;
        let (line, text): (usize, String) = serde_json::from_str(&call.request).unwrap_or_default();
        let project = name
            .strip_suffix(PANEL_SUFFIX)
            .and_then(|it| self.projects.get(it));
        let row = project.and_then(|it| it.row(line, &text));
        let missing = || Error::failed("there is no test in this row; move to one");
        Ok(serde_json::json!(row.ok_or_else(missing)?).to_string())
    }

    fn wants_edits(&self, buffer: apex_sdk::BufferId) -> bool {
        self.buttons.wants_edits(buffer) || self.projects.values().any(|it| !it.suites().is_empty())
    }

    fn event(&mut self, event: Event) -> Result {
        let event = Rc::new(event);
        self.projects.values_mut().for_each(|it| it.handle(&event));
        self.buttons.handle(&event);
        Ok(())
    }

    fn flush(&mut self) -> Result {
        let results = Vec::from_iter(self.projects.values_mut().map(Project::flush));
        results.into_iter().chain([self.buttons.flush()]).collect()
    }
}

impl Tests {
    /// Hides another project's panel if this one could not have its own. The results stay.
    fn make_room(&self, root: &str) -> Result {
        let others = self.projects.iter().filter(|(own, _)| *own != root);
        let shown = Vec::from_iter(others.filter(|(_, project)| project.is_shown()));

        let excess = (shown.len() + 1).saturating_sub(PANEL_COUNT_MAX);
        shown[..excess]
            .iter()
            .try_for_each(|(_, project)| project.hide())
    }

    fn project(&mut self, root: &str) -> &mut Project {
        self.projects
            .entry(root.into())
            .or_insert_with(|| Project::new(root))
    }
}

fn select(project: &Project, root: &str, call: &Call) -> Result<Request> {
    let file = config::read()?;
    let runners = Runners::of_project(root, &file.path, &file.text)?;
    let suites = project.suites();
    let scope = match call.arguments() {
        // The summary stands for the last run, or for the project before the first.
        "cursor" if is_on_summary(call) && project.last.is_some() => "last",
        "cursor" if is_on_summary(call) => "project",
        scope => scope,
    };
    let mut selections = match (scope, project.node(call)) {
        ("last", _) => match &project.last {
            Some(Request::Exact(selections) | Request::Again(selections)) => selections.clone(),
            Some(Request::Project(_)) => return Ok(Request::Project(runners)),
            None => {
                let problem = "no test has run yet; run `Test cursor` in one";
                return Err(Error::failed(problem));
            }
        },
        ("project", _) => return Ok(Request::Project(runners)),
        ("failed", _) => suites.iter().filter_map(Suite::failed).collect(),
        ("cursor", Some(node)) => vec![suites[node.suite].select(vec![node.test])],
        ("file", Some(mut node)) => {
            node.test.names.clear();
            vec![suites[node.suite].select(vec![node.test])]
        }
        ("package", Some(node)) => vec![suites[node.suite].select(Vec::new())],
        ("cursor" | "file" | "package" | AT_BUTTON, None) => vec![select_in_file(&runners, call)?],
        _ => return Err(keys::usage()),
    };
    if selections.is_empty() {
        return Err(Error::failed("no test has failed"));
    }
    selections
        .iter_mut()
        .for_each(|it| runners.refresh(&mut it.package));
    Ok(match scope {
        "last" | "failed" => Request::Again(selections),
        _ => Request::Exact(selections),
    })
}

fn select_in_file(runners: &Runners, call: &Call) -> Result<Selection> {
    let buffer = call.body()?;
    let no_file = || Error::failed("this is not a file; go to one, or use `Test project`");
    let path = real_path(&buffer).ok_or_else(no_file)?;
    let source = runners.source(&path).map_err(Error::failed)?;
    if call.arguments() == "package" || source.package.runner.runs_everything() {
        return Ok(Selection {
            package: runners.as_a_whole(source.package),
            tests: Vec::new(),
        });
    }

    let (tests, problem) = match call.arguments() {
        _ if buffer.length > FILE_LEN_MAX => {
            (Vec::new(), "this file is over 2 MiB; use `Test package`")
        }
        "file" => (
            source.tests(&buffer.text()?),
            "this file has no tests; use `Test package`",
        ),
        _ => {
            let at = match call.arguments() {
                AT_BUTTON => call.button_span()?,
                _ => call.body_selection,
            };
            let line = positions::to_line_column(buffer.id, at.q0, 0)?.line;
            let test = source.test_at(&buffer.text()?, line as usize);
            (
                Vec::from_iter(test),
                "the cursor is not in a test; use `Test file` or `Test last`",
            )
        }
    };
    if tests.is_empty() {
        return Err(Error::failed(problem));
    }
    Ok(Selection {
        package: source.package,
        tests,
    })
}
