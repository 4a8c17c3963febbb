//! Turns a command into a plan for the debugger.
//!
//! Every target first becomes a configuration in the form of `launch.json`. The module of its
//! adapter then builds the program and translates the configuration.

mod adapters;
mod environment;
mod path;
mod workspace;

mod configuration;
mod vscode;

mod c;
mod cargo;
mod inputs;
mod plan;
mod variables;

mod go;
mod native;
mod python;
mod target;
mod task;

mod automatic;
#[cfg(test)]
mod tests;

use apex_sdk::Result;

pub use plan::{Plan, Transport};
pub use target::{Target, choose};

use configuration::Configuration;
use target::Subject;
use workspace::Workspace;

/// Builds the program, and returns how to debug it. `say` receives the output of the build.
pub async fn plan(target: &Target, say: &dyn Fn(&str)) -> Result<Plan> {
    let mut workspace = Workspace::open(&target.variables.folder, say).await?;
    workspace.has_password = target.variables.has_password;
    let mut variables = target.variables.clone();
    variables.environment.clone_from(&workspace.environment);
    let mut configuration = Configuration::new(match &target.subject {
        Subject::File => automatic::file(&workspace, &variables.file).await?,
        Subject::Test(text) => automatic::test(&workspace, &variables, text).await?,
        Subject::Process(pid) => automatic::process(&workspace, &variables.file, *pid).await?,
        Subject::Configured(name, index) => {
            variables.expand(&target::find(&variables, name, *index)?)?
        }
    })?;
    if let Some(label) = configuration.take::<String>("preLaunchTask")? {
        task::run(&workspace, &variables, &label).await?;
    }
    match configuration.kind.as_str() {
        "debugpy" | "python" => python::plan(&workspace, configuration).await,
        "go" => go::plan(&workspace, configuration, &variables.file).await,
        _ => native::plan(&workspace, configuration).await,
    }
}
