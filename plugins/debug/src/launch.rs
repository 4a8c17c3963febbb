//! Turns a command into a plan for the debugger.
//!
//! Every target first becomes a configuration in the form of `launch.json`. The module that its
//! adapter names then builds the program and translates the configuration.

mod adapters;
mod path;
mod workspace;

mod generated;

mod configuration;
mod vscode;

mod c;
mod cargo;
mod inputs;
mod socket;

mod plan;

mod remote;

mod delve;
mod go;
mod native;
mod plain;
mod python;
mod target;

mod testing;

mod automatic;

pub mod doctor;
#[cfg(test)]
mod tests;

use apex_sdk::{Error, Result};
use runners::tasks_file::TasksFile;
use runners::variables::Variables;
use runners::vscode::Settings;
use serde_json::Value;

pub use plan::{Plan, Transport};
pub use target::{LastArguments, Target, choose, is_test_results};

use adapters::{Adapter, Adapters, Prepare};
use configuration::Configuration;
use target::Subject;
use testing::Chosen;
use workspace::Workspace;

/// Builds the program, and returns how to debug it. `say` receives the output of the build.
pub async fn plan(target: &Target, say: &dyn Fn(&str)) -> Result<Plan> {
    let mut workspace = Workspace::open(&target.variables.folder, say).await?;
    workspace.has_password = target.variables.has_password;
    let adapters = Adapters::load()?;
    let mut variables = target.variables.clone();
    variables.environment.clone_from(&workspace.environment);
    let mut settings = settings(&mut variables).await;
    let chosen = tests_of(&workspace, target, &variables).await?;
    let (mut configuration, adapter) = match &chosen {
        Some(chosen) => testing::configuration(&workspace, &adapters, &variables, chosen).await?,
        None => {
            let mut value = program_of(&workspace, &adapters, &target.subject, &variables).await?;
            if let Some(line) = target.subject.arguments() {
                value["args"] = line.into();
            }
            let (mut configuration, adapter) = Configuration::new(value, &adapters)?;
            apply(settings.as_mut(), adapter, &variables, &mut configuration);
            (configuration, adapter)
        }
    };
    let [defaults, overrides] =
        [&adapter.defaults, &adapter.overrides].map(|it| variables.expand(&it.clone().into()));
    for (key, value) in defaults?.as_object().into_iter().flatten() {
        configuration.keys.entry(key).or_insert(value.clone());
    }
    target.consent.require(&configuration).await?;
    if let Some(label) = configuration.take::<String>("preLaunchTask")? {
        run_task(&workspace, &variables, &label).await?;
    }
    let mut plan = match adapter.prepare {
        Some(Prepare::Python) => python::plan(&workspace, adapter, &variables, configuration).await,
        Some(Prepare::Go) => go::plan(&workspace, adapter, configuration, &variables.file).await,
        Some(Prepare::Native) => native::plan(&workspace, &adapters, configuration).await,
        None => plain::plan(&workspace, adapter, configuration).await,
    }?;
    for (key, value) in overrides?.as_object().into_iter().flatten() {
        plan.arguments[key] = value.clone();
    }
    plan.test = chosen.and_then(|it| it.package.runner.debug.clone());
    plan.provide_socket(&workspace).await?;
    Ok(plan)
}

/// Reads the project's settings, and puts its interpreter into `variables`.
async fn settings(variables: &mut Variables) -> Option<Settings> {
    let mut settings = match variables.file.starts_with(&variables.folder) {
        true => Settings::find(&path::parent(&variables.file)),
        false => Settings::find(&variables.folder),
    }?;
    settings.outer.clone_from(&variables.environment);
    for key in ["python.defaultInterpreterPath", "python.pythonPath"] {
        if variables.python.is_none() {
            variables.python = settings.interpreter(key);
        }
    }
    Some(settings)
}

/// Runs a configuration's `preLaunchTask`.
async fn run_task(workspace: &Workspace<'_>, variables: &Variables, label: &str) -> Result {
    let steps = TasksFile::load(&variables.folder)?.steps(label, variables)?;
    if let Some(endless) = steps.iter().find(|step| step.is_background) {
        return Err(Error::failed(format!(
            "the task {:?} runs in the background, which is not supported",
            endless.label
        )));
    }

    for step in steps {
        workspace.build(&step.program).await?;
    }
    Ok(())
}

/// Returns none unless the subject is run by a test runner.
async fn tests_of(
    workspace: &Workspace<'_>,
    target: &Target,
    at: &Variables,
) -> Result<Option<Chosen>> {
    let runners = testing::runners(workspace, &target.tests_tool);
    Ok(match &target.subject {
        Subject::File(_) if target.subject.arguments().is_some() => None,
        Subject::File(_) => automatic::tests_in(&runners.await?, &at.file),
        Subject::Test(_) if automatic::is_c(&at.file) => None,
        Subject::Test(text) => Some(automatic::test_at(&runners.await?, at, text)?),
        Subject::Result(row) => {
            let gone = || Error::failed(format!("test.toml no longer has {}", row.runner));
            Some(Chosen {
                package: runners.await?.package_of(row).ok_or_else(gone)?,
                tests: vec![row.test.clone()],
            })
        }
        Subject::Process(_) | Subject::Configured(..) => None,
    })
}

async fn program_of(
    workspace: &Workspace<'_>,
    adapters: &Adapters,
    subject: &Subject,
    at: &Variables,
) -> Result<Value> {
    match (subject, adapters.for_file(&at.file)) {
        (Subject::Configured(name, index), _) => at.expand(&target::find(at, name, *index)?),
        (Subject::Process(pid), _) => automatic::process(workspace, &at.file, *pid).await,
        (Subject::Test(text), _) => automatic::c_test(workspace, at, text).await,
        (_, Some(adapter)) => Ok(automatic::defined(workspace, adapter, &at.file)),
        (_, None) => automatic::file(workspace, &at.file).await,
    }
}

/// Applies the project's settings to a program that is not a test.
fn apply(
    mut settings: Option<&mut Settings>,
    adapter: &Adapter,
    variables: &Variables,
    to: &mut Configuration,
) {
    match (adapter.prepare, &mut settings) {
        (Some(Prepare::Python), settings) => {
            python::add_env_file(settings.as_deref_mut(), &variables.folder, to);
        }
        (Some(Prepare::Go), Some(settings)) => {
            settings.notes.retain(|it| !it.starts_with("python."));
            go::add_build_flags(settings, to);
        }
        _ => return,
    }
    to.warnings
        .extend(settings.into_iter().flat_map(|it| it.notes.drain(..)));
}
