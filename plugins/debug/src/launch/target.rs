//! Decides what a command is to debug, and asks the user for what is missing.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{
    BufferInfo, Call, Error, Result, ask, permissions, positions, services, session, tasks,
};
use runners::variables::Variables;
use runners::{Row, lenient};
use serde_json::{Value, json};

use super::adapters::Adapters;
use super::configuration::Configuration;
use super::remote::Consent;
use super::vscode::{self, LaunchFile, Summary};
use super::{inputs, path};

const ROW_SERVICE: &str = "test.row";

#[derive(Clone)]
pub struct Target {
    pub(super) subject: Subject,
    pub(super) variables: Variables,
    pub(super) consent: Consent,
    /// The name of the tool whose configuration defines the test runners.
    pub(super) tests_tool: String,
}

#[derive(Clone)]
pub enum Subject {
    /// The current file, with the program's arguments as the user has typed them.
    File(String),
    /// The test at the cursor in this text. A restart finds the same test, even after edits.
    Test(String),
    /// A row of `+Tests`.
    Result(Row),
    Process(u32),
    /// The name and index of a configuration. A restart reads it again.
    Configured(String, usize),
}

/// The arguments with which each file was last debugged.
#[derive(Clone, Default)]
pub struct LastArguments(BTreeMap<String, String>);

impl Target {
    /// Returns whether it is the current file, but the command did not run in one.
    pub fn lacks_file(&self) -> bool {
        matches!(self.subject, Subject::File(_)) && self.variables.file.is_empty()
    }
}

impl Subject {
    fn file(line: &str) -> Result<Self> {
        if shlex::split(line).is_none() {
            return Err(Error::failed("the arguments have an unclosed quote"));
        }
        Ok(Self::File(line.trim().into()))
    }

    pub fn arguments(&self) -> Option<&str> {
        match self {
            Self::File(line) if !line.is_empty() => Some(line),
            _ => None,
        }
    }
}

impl LastArguments {
    pub fn remember(&mut self, target: &Target) {
        if let Subject::File(line) = &target.subject {
            self.0.insert(target.variables.file.clone(), line.clone());
        }
    }

    fn of(&self, file: &str) -> &str {
        self.0.get(file).map_or("", String::as_str)
    }
}

/// Handles `Debug`, `DebugWith` and `DebugTest`. Returns none if the user cancels.
pub async fn choose(call: &Call, root: &str, earlier: &LastArguments) -> Result<Option<Target>> {
    let mut variables = Variables::at(call, root).await?;
    let last_line = earlier.of(&variables.file);
    let body = call.current_body().ok().filter(BufferInfo::is_file);
    let given = given_arguments(call, &variables);

    // A program's own arguments may have a `--connect`, which is no consent.
    let options = if given.is_some() {
        ""
    } else {
        call.arguments()
    };
    let mut parts = options.split("--connect ");
    let arguments = parts.next().unwrap_or_default().trim();
    let consent = Consent {
        allowed: Rc::new(RefCell::new(parts.map(|it| it.trim().into()).collect())),
        can_ask: call.is_interactive(),
    };
    let pid = arguments
        .strip_prefix("attach ")
        .and_then(|it| it.trim().parse().ok());
    let is_in_results = call.current_body().is_ok_and(|it| is_test_results(&it));
    let subject = match arguments {
        _ if call.name() == "DebugTest" && is_in_results => Some(Subject::Result(row(call).await?)),
        _ if call.name() == "DebugTest" => Some(Subject::Test(
            body.map_or(Ok(String::new()), |it| it.text())?,
        )),
        _ if let Some(line) = given => Some(Subject::file(line)?),
        _ if call.name() == "DebugWith" => {
            let title = format!("Arguments for {}", path::name(&variables.file));
            let line = ask::text(call, &title, last_line).await?;
            line.as_deref().map(Subject::file).transpose()?
        }
        _ if pid.is_some() => pid.map(Subject::Process),
        "file" => Some(Subject::File(String::new())),
        "attach" => inputs::process(call, root).await?.map(Subject::Process),
        name => configured(call, name, last_line, &mut variables).await?,
    };
    Ok(subject.map(|subject| Target {
        subject,
        variables,
        consent,
        tests_tool: tests_tool(call).unwrap_or_else(|| "test".into()),
    }))
}

/// Returns the arguments for the program that are part of the command.
fn given_arguments<'a>(call: &'a Call, variables: &Variables) -> Option<&'a str> {
    let text = call.arguments();
    if call.name() == "DebugWith" {
        return (!text.is_empty()).then_some(text);
    }
    let line = text.strip_prefix("file ")?;

    // A configuration may have a name such as "file server".
    let name = text.split(" --connect ").next()?;
    let is_configuration = LaunchFile::load(&launch_folder(variables))
        .is_ok_and(|file| file.entries().any(|entry| entry.known.name() == name));
    (!is_configuration).then_some(line)
}

/// Returns the folder of the nearest `launch.json`, or else the project's.
fn launch_folder(variables: &Variables) -> String {
    let directory = path::parent(&variables.file);
    let nearest = path::having(".vscode/launch.json", &directory, &variables.folder).next();
    nearest.unwrap_or_else(|| variables.folder.clone())
}

fn tests_tool(call: &Call) -> Option<String> {
    call.current_body()
        .ok()?
        .settings()
        .ok()?
        .remove("role.tests")
}

pub fn is_test_results(buffer: &BufferInfo) -> bool {
    !buffer.is_file() && buffer.name.ends_with("/+Tests")
}

/// Asks the tool `test` for the test in the current row of its panel.
async fn row(call: &Call) -> Result<Row> {
    if !permissions::is_granted("service.call", ROW_SERVICE) {
        return Err(Error::failed(
            "the debugger may not read test results; run `Grant debug`, or go to the test's file",
        ));
    }
    let panel = call.body()?;
    let at = call.body_selection.q0.min(panel.length);
    let line = positions::to_line_column(panel.id, at, 0)?.line;
    let request = json!([line, session::lines(panel.id, line, 1)?.concat()]).to_string();
    let request = services::call(ROW_SERVICE, Some(panel.id), &request, 60_000)?;
    let answer = tasks::finished(request).await?.output;
    serde_json::from_str(&answer).map_err(|why| Error::failed(format!("{ROW_SERVICE}: {why}")))
}

/// `last_line` has the arguments with which the current file was last debugged.
async fn configured(
    call: &Call,
    name: &str,
    last_line: &str,
    variables: &mut Variables,
) -> Result<Option<Subject>> {
    let folder = launch_folder(variables);
    let file = LaunchFile::load(&folder)?;
    let adapters = Adapters::load()?;
    let mut rows = offers(&file, name, &adapters)?;

    let own = Subject::File(last_line.into());
    let own = ("The current file".into(), last_line.into(), own);
    if name.is_empty() && !last_line.is_empty() {
        rows.insert(0, own);
    } else if rows.is_empty() || rows.len() > 1 && !variables.file.is_empty() {
        rows.push(own);
    }
    let subject = match rows.len() {
        1 => rows.pop().map(|(_, _, subject)| subject),
        _ => inputs::pick(call, "Configuration to debug", rows).await?,
    };

    let Some(Subject::Configured(name, index)) = &subject else {
        return Ok(subject);
    };
    variables.folder = folder;
    let configuration = find(variables, name, *index)?;
    // An unsupported configuration is refused before any question.
    Configuration::new(configuration.clone(), &adapters)?;
    let is_answered = ask_variables(call, &configuration, &file, variables).await?;
    Ok(subject.filter(|_| is_answered))
}

/// Returns the picker's rows for the configurations with a name, or for all if it is empty.
pub fn offers(
    file: &LaunchFile,
    name: &str,
    adapters: &Adapters,
) -> Result<Vec<(String, String, Subject)>> {
    let mut rows = Vec::new();
    for (index, entry) in file.entries().enumerate() {
        let summary = &entry.known;
        let is_runnable = summary.has_program() || !summary.is_for_tests();
        let is_offered = summary.name.json == name || name.is_empty() && is_runnable;
        if !is_offered {
            continue;
        }

        let detail = match Configuration::new(entry.json.clone(), adapters) {
            Ok((configuration, _)) => configuration.kind,
            Err(_) => "not supported".into(),
        };
        let subject = Subject::Configured(summary.name().into(), index);
        rows.push((summary.name().into(), detail, subject));
    }

    if rows.is_empty() && !name.is_empty() {
        let names = file.entries().map(|entry| &entry.known.name.json);
        let names = String::from_iter(names.map(|name| format!("{name}, ")));
        return Err(Error::failed(format!(
            "there is no configuration {name:?} in launch.json; Debug takes {names}\
             `file [ARGUMENTS]` or `attach [PID]`"
        )));
    }
    Ok(rows)
}

/// Reads a configuration. The index decides between equal names.
pub fn find(variables: &Variables, name: &str, index: usize) -> Result<Value> {
    let file = LaunchFile::load(&variables.folder)?;
    let mut candidates = file.entries().nth(index).into_iter().chain(file.entries());
    let found = candidates.find(|entry| entry.known.name() == name);

    let missing = || Error::failed(format!("launch.json no longer has {name:?}; run `Debug`"));
    let mut found = vscode::for_platform(&found.ok_or_else(missing)?.json, variables.platform);

    // This is how Go's template asks for a picker.
    if lenient::read::<Summary>(&found).process_id == Some(0) {
        found["processId"] = "${command:pickProcess}".into();
    }
    Ok(found)
}

/// Returns false if the user cancels.
async fn ask_variables(
    call: &Call,
    configuration: &Value,
    file: &LaunchFile,
    variables: &mut Variables,
) -> Result<bool> {
    for name in runners::variables::names_in(&configuration.to_string()) {
        let answer = match name.split_once(':') {
            _ if variables.answers.contains_key(name) => continue,
            Some((
                "command",
                "pickProcess" | "PickProcess" | "pickMyProcess" | "pickGoProcess",
            )) => inputs::process(call, &variables.folder)
                .await?
                .map(|pid| pid.to_string()),
            Some(("command", "pickArgs")) => inputs::arguments(call).await?,
            Some(("input", id)) => {
                let Some(input) = file.inputs.find(id) else {
                    continue;
                };
                runners::inputs::ask(call, input, variables).await?
            }
            _ => continue,
        };
        let Some(answer) = answer else {
            return Ok(false);
        };
        variables.answers.insert(name.into(), answer);
    }
    Ok(true)
}
