//! The commands, and each project's last task.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{Call, Error, Level, Progress, Result, Tool, ask, desk, storage, tasks};
use runners::disk;

use crate::catalogue::{Catalogue, Task};
use crate::launch::{self, Answers, Launch};
use crate::terminals::{End, Terminals};

/// The stored keys for the label and the directory of a project's last task.
const LAST_LABEL: &str = "last.label";
const LAST_DIRECTORY: &str = "last.directory";
/// The exit codes for SIGHUP, SIGINT, SIGKILL and SIGTERM, as after Ctrl-C or closing the window.
const INTERRUPTED_CODES: [i32; 4] = [129, 130, 137, 143];

#[derive(Default)]
pub struct Tasks(Rc<Shared>);

#[derive(Default)]
struct Shared {
    terminals: Terminals,
    /// Those for each project's last task. They are not stored, because they can be confidential.
    answers: RefCell<BTreeMap<String, Answers>>,
    /// The notice about the last failure.
    notice: RefCell<Option<u64>>,
}

impl Tool for Tasks {
    const COMMANDS: &[(&str, &str)] = &[
        ("Task", "run one of the project's scripts, targets or tasks"),
        ("TaskAgain", "run the project's last task again"),
        ("TaskStop", "end the project's running tasks"),
    ];

    fn command(&mut self, call: Call) -> Result<Progress> {
        let root = call.project()?;
        if call.name() == "TaskStop" {
            return match self.0.terminals.stop(&root) {
                true => Ok(Progress::Done),
                false => Err(Error::failed("no task is running in this project")),
            };
        }

        let shared = Rc::clone(&self.0);
        Ok(call.spawn(async move |call| shared.start(call, root).await))
    }
}

impl Shared {
    async fn start(self: Rc<Self>, call: &Call, root: String) -> Result {
        // After a yes, the UI runs the command again.
        runners::check_trust(&root)?;

        let last = match call.name() {
            "TaskAgain" => load(&root, LAST_LABEL)?,
            _ => None,
        };
        let (task, answers) = match last {
            Some(label) => {
                let directory = load(&root, LAST_DIRECTORY)?.unwrap_or_default();
                let answers = self.answers.borrow().get(&root).cloned();
                (
                    Some(Catalogue::at(&root, &directory).take(&label)?),
                    answers,
                )
            }
            None => (choose(call, &root).await?, None),
        };
        let Some(task) = task else {
            return Ok(());
        };

        let directory = task.directory.clone();
        let Some(launch) = launch::prepare(call, task, answers.unwrap_or_default()).await? else {
            return Ok(());
        };
        runners::save_project(&root).await?;

        storage::store(Some(&root), LAST_LABEL, Some(launch.label.as_bytes()))?;
        storage::store(Some(&root), LAST_DIRECTORY, Some(directory.as_bytes()))?;
        self.answers
            .borrow_mut()
            .insert(root.clone(), launch.answers.clone());
        self.notice.take().into_iter().for_each(desk::clear);

        // A script waits for the task's end, and the user goes on working.
        if !call.is_interactive() {
            return match self.terminals.run(&root, &launch).await? {
                End::Exited(0) => Ok(()),
                End::Exited(code) => Err(Error::failed(failure(&launch, code))),
                End::Stopped => Err(Error::failed(format!("{} was stopped", launch.label))),
            };
        }
        tasks::spawn(async move { self.run_for_user(&root, &launch).await });
        Ok(())
    }

    async fn run_for_user(&self, root: &str, launch: &Launch) -> Result {
        let problem = match self.terminals.run(root, launch).await {
            Ok(End::Exited(0) | End::Stopped) => return Ok(()),
            Ok(End::Exited(code)) if INTERRUPTED_CODES.contains(&code) => return Ok(()),
            Ok(End::Exited(code)) => format!("{}; use `NextError`", failure(launch, code)),
            Err(error) => error.message,
        };
        self.notice
            .replace(Some(desk::notify(Level::Warning as u32, &problem)?));
        Ok(())
    }
}

/// Returns none if the user cancels.
async fn choose(call: &Call, root: &str) -> Result<Option<Task>> {
    let body = call.body().ok().filter(|body| body.is_file());
    let real = body.and_then(|body| body.settings().ok()?.remove("project.file"));
    let catalogue = Catalogue::at(root, real.as_deref().map_or(root, disk::parent));
    if !call.arguments().is_empty() {
        return catalogue.take(call.arguments()).map(Some);
    }

    let Catalogue { mut tasks, problem } = catalogue;
    if tasks.is_empty() {
        let sources = "package.json, a Makefile, a justfile or .vscode/tasks.json";
        let none = || {
            Error::failed(format!(
                "the project has no tasks; define some in {sources}"
            ))
        };
        return Err(problem.unwrap_or_else(none));
    }

    if !call.is_interactive() {
        let lines = tasks.iter().map(|task| format!("{}\n", task.label));
        call.print(&String::from_iter(lines))?;
        return problem.map_or(Ok(None), Err);
    }
    if let Some(error) = problem {
        desk::notify(Level::Warning as u32, &error.message)?;
    }

    let last = load(root, LAST_LABEL)?;
    tasks.sort_by_key(|task| Some(&task.label) != last.as_ref());
    let item = |task: &Task| ask::item(&ask::clip(&task.label, 200), &ask::clip(&task.detail, 200));
    let index = ask::pick(call, "Run a task", &Vec::from_iter(tasks.iter().map(item))).await?;
    Ok(index.map(|index| tasks.swap_remove(index)))
}

fn load(root: &str, key: &str) -> Result<Option<String>> {
    let value = storage::load(Some(root), key)?;
    Ok(value.map(|bytes| String::from_utf8_lossy(&bytes).into()))
}

fn failure(launch: &Launch, code: i32) -> String {
    format!("{} exited with code {code}", launch.label)
}
