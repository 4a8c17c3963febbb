//! Turns a task into the script for its terminal, and asks the user for what that needs.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{Call, Error, Result, ask};
use runners::tasks_file::{TaskStep, TasksFile};
use runners::variables::{self, Variables};
use runners::{disk, environment, inputs, managers};

use crate::catalogue::{Kind, Task};
use crate::script::Script;

/// The user's answers, by the name of the parameter or the variable.
pub type Answers = BTreeMap<String, String>;

pub struct Launch {
    pub label: String,
    /// Relative paths in the output start there.
    pub directory: String,
    pub script: String,
    /// Empty if one of them is a password.
    pub answers: Answers,
}

/// Asks only for the answers that are missing. Returns none if the user cancels.
pub async fn prepare(call: &Call, task: Task, mut answers: Answers) -> Result<Option<Launch>> {
    let mut has_password = false;
    let steps = match task.kind {
        Kind::Command(mut words, parameters) => {
            for name in parameters {
                if !answers.contains_key(&name) {
                    let Some(answer) = ask::line(call, &name, "").await? else {
                        return Ok(None);
                    };
                    answers.insert(name.clone(), answer);
                }
                words.push(answers[&name].clone());
            }
            vec![TaskStep {
                label: task.label.clone(),
                program: Program::new(&[], &task.directory).arguments(&words),
                is_background: false,
                ready_pattern: None,
                stage: 0,
            }]
        }
        Kind::VsCode => {
            let file = TasksFile::load(&task.directory)?;
            let Some(variables) = ask_inputs(call, &task, &file, answers).await? else {
                return Ok(None);
            };
            has_password = variables.has_password;
            answers = variables.answers.clone();
            file.steps(&task.label, &variables)?
        }
    };

    let Some(last) = steps.last() else {
        let label = &task.label;
        return Err(Error::failed(format!("the task {label:?} has no command")));
    };
    for step in &steps {
        let program = &step.program.words[0];
        if !program.contains('/') && !managers::is_installed(program, &task.directory) {
            return Err(Error::failed(format!(
                "{program} is not installed; add it to PATH"
            )));
        }
    }

    // Only the project is trusted, so a step that works elsewhere goes there by itself.
    let own = &last.program.directory;
    let is_inside = disk::inside(&task.directory, own).is_some() && disk::exists(own);
    let directory = if is_inside { own } else { &task.directory }.clone();
    let script = Script {
        label: &task.label,
        directory: &directory,
        has_password,
    };
    Ok(Some(Launch {
        script: script.text(&steps),
        directory,
        label: task.label,
        answers: if has_password {
            Answers::new()
        } else {
            answers
        },
    }))
}

async fn ask_inputs(
    call: &Call,
    task: &Task,
    file: &TasksFile,
    answers: Answers,
) -> Result<Option<Variables>> {
    let mut variables = Variables::at(call, &task.directory).await?;
    variables.environment = environment::inherited(&task.directory).await?;
    variables.answers = answers;

    for name in variables::names_in(&file.source(&task.label, variables.platform)?) {
        let input = name
            .strip_prefix("input:")
            .and_then(|id| file.inputs.find(id));
        let Some(input) = input.filter(|_| !variables.answers.contains_key(name)) else {
            continue;
        };
        let Some(answer) = inputs::ask(call, input, &mut variables).await? else {
            return Ok(None);
        };
        variables.answers.insert(name.into(), answer);
    }
    Ok(Some(variables))
}
