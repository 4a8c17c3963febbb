//! Creates, renames, moves, copies and deletes files: first a question, then the requests.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::proposals::{self, Change};
use apex_sdk::questions::{self, Question};
use apex_sdk::tasks::Task;
use apex_sdk::{
    BufferInfo, Call, Error, ErrorKind, Event, OverlayEvent, Progress, RequestEvent, Result, desk,
    directories, files, overlays, session,
};

use crate::batch::{self, Step, Transfer};
use crate::paths;

const DIRECTORY: u32 = 2;
const WAY_BACK: &str = "To get it back, choose History and then Timeline in the menu.";
const ONLY_IN_TRASH: &str = "so only the trash will have";
/// The most names that a question lists.
const NAMED_COUNT_MAX: usize = 200;

/// An operation for which the user types a name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Naming {
    File,
    Folder,
    Rename,
}

pub enum Outcome {
    Created {
        path: String,
        is_file: bool,
    },
    /// The steps that were taken, even if a later one has failed.
    Changed(Vec<Step>),
}

/// A command that has ended.
pub struct Ended {
    pub call: Call,
    pub outcome: Outcome,
    pub result: Result,
}

/// The subject of an open prompt or question.
enum Asked {
    /// The path is that of the renamed file, or of the new one's directory.
    Name(Naming, String),
    Deletion(Vec<String>),
    Drop {
        sources: Vec<String>,
        directory: String,
    },
}

#[derive(Default)]
pub struct Operations {
    /// By overlay.
    asked: BTreeMap<u64, (Call, Asked)>,
    /// By request.
    creations: BTreeMap<u64, (Call, Outcome)>,
    batches: Vec<Task<Ended>>,
}

impl Operations {
    /// Renames a path, or creates a file in that directory or beside that file.
    pub fn name(&mut self, call: Call, naming: Naming, mut target: String) -> Result<Progress> {
        if naming == Naming::Rename {
            check_changeable(&call, &target)?;
        } else {
            target = directory_for(&target).into();
            directories::check_writable(&target)?;
        }

        if !call.arguments().is_empty() {
            return self.use_name(&call, naming, &target, call.arguments());
        }
        if !call.is_interactive() {
            let message = format!("the name is missing; use `{} NAME`", call.name());
            return Err(Error::failed(message));
        }

        let (name, place) = (paths::split(&target).1, place(&call, &target));
        let way_up = way_to_root(&call, &target);
        let (title, text) = match naming {
            Naming::File => (format!("New file in {place} (or directory/){way_up}"), ""),
            Naming::Folder => (format!("New folder in {place}"), ""),
            Naming::Rename => (format!("Rename {name} to"), name),
        };
        let prompt = overlays::prompt(call.call, &title, text)?;
        Ok(self.wait(prompt, call, Asked::Name(naming, target)))
    }

    pub fn delete(&mut self, call: Call, targets: &[String]) -> Result<Progress> {
        let targets = batch::outermost(targets);
        for target in &targets {
            check_changeable(&call, target)?;
        }
        if !call.arguments().is_empty() {
            let message = "DeleteFile takes no name; run it in the file's window or row";
            return Err(Error::failed(message));
        }
        if !call.is_interactive() {
            let message = "DeleteFile asks first, so it needs a UI; use rm";
            return Err(Error::failed(message));
        }

        let title = format!("Move {} to the trash?", subject(&targets));
        let overlay = if is_acme() {
            let warning = if targets.iter().any(|it| is_protected(it)) {
                " No copy is kept in the history."
            } else {
                ""
            };
            overlays::prompt(call.call, &format!("{title}{warning} y/n"), "")?
        } else {
            let question = Question {
                title,
                detail: format!("{}{}", names(&targets), way_back(&targets)),
                choices: vec!["Move to the trash".into()],
            };
            questions::offer(call.call, &question)?
        };
        Ok(self.wait(overlay, call, Asked::Deletion(targets)))
    }

    /// Asks what to do with files that were dropped on a directory, or beside a file. A drag is
    /// easily made by accident.
    pub fn drop_on(&mut self, call: Call, sources: &[String], target: &str) -> Result<Progress> {
        let (sources, directory) = (batch::outermost(sources), directory_for(target));
        if sources.iter().all(|path| paths::split(path).0 == directory) {
            return Ok(Progress::Done);
        }
        directories::check_writable(directory)?;
        // A drop that cannot even be a copy is refused without a question.
        batch::transfer(&sources, directory, Transfer::Copy)?;

        let question = Question {
            title: format!(
                "Move {} into {}?",
                subject(&sources),
                place(&call, directory)
            ),
            detail: names(&sources),
            choices: vec!["Move".into(), "Copy".into()],
        };
        let overlay = questions::offer(call.call, &question)?;
        let directory = directory.into();
        Ok(self.wait(overlay, call, Asked::Drop { sources, directory }))
    }

    /// Brings files into a directory, or beside a file.
    pub fn transfer(
        &mut self,
        call: &Call,
        sources: &[String],
        target: &str,
        how: Transfer,
    ) -> Result<Progress> {
        // A folder that is pasted onto itself gets a copy beside it.
        let is_source = sources.iter().any(|source| source == target);
        let directory = if is_source {
            paths::split(target).0
        } else {
            directory_for(target)
        };

        directories::check_writable(directory)?;
        if how == Transfer::Move {
            for source in sources {
                check_changeable(call, source)?;
            }
        }
        self.run(call, batch::transfer(sources, directory, how)?)
    }

    /// Copies each file into its own directory.
    pub fn duplicate(&mut self, call: &Call, sources: &[String]) -> Result<Progress> {
        let mut by_directory: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for source in batch::outermost(sources) {
            let directory = paths::split(&source).0.into();
            by_directory.entry(directory).or_default().push(source);
        }

        let mut steps = Vec::new();
        for (directory, sources) in &by_directory {
            directories::check_writable(directory)?;
            steps.extend(batch::transfer(sources, directory, Transfer::Copy)?);
        }
        self.run(call, steps)
    }

    /// Takes any event, and returns the command that it ends, if any.
    pub fn handle(&mut self, event: &Event) -> Option<Ended> {
        match event {
            Event::Overlay(id, event) if let Some((call, asked)) = self.asked.remove(id) => {
                let progress = self.proceed(&call, asked, event);
                let has_ended = !matches!(progress, Ok(Progress::Pending));
                has_ended.then(|| Ended::unchanged(call, progress.map(drop)))
            }
            Event::Request(id, RequestEvent::Finished(result))
                if let Some((call, outcome)) = self.creations.remove(id) =>
            {
                Some(match result {
                    Ok(_) => Ended::new(call, outcome, Ok(())),
                    Err(error) => Ended::unchanged(call, Err(error.clone())),
                })
            }
            _ => self.advance_batches(event),
        }
    }

    fn advance_batches(&mut self, event: &Event) -> Option<Ended> {
        self.batches.retain(Task::is_running);
        if self.batches.is_empty() {
            return None;
        }

        let event = Rc::new(event.clone());
        self.batches
            .iter_mut()
            .find_map(|batch| batch.handle(&event))
    }

    fn wait(&mut self, overlay: u64, call: Call, asked: Asked) -> Progress {
        self.asked.insert(overlay, (call, asked));
        Progress::Pending
    }

    /// Goes on after the user's answer.
    fn proceed(&mut self, call: &Call, asked: Asked, answer: &OverlayEvent) -> Result<Progress> {
        let is_yes = match answer {
            OverlayEvent::Submitted(text) => matches!(&*text.trim().to_lowercase(), "y" | "yes"),
            other => matches!(other, OverlayEvent::Picked(_)),
        };

        match (asked, answer) {
            (Asked::Name(naming, target), OverlayEvent::Submitted(name)) => {
                self.use_name(call, naming, &target, name.trim())
            }
            (Asked::Deletion(targets), _) if is_yes => {
                self.run(call, targets.into_iter().map(Step::Trash).collect())
            }
            (Asked::Drop { sources, directory }, OverlayEvent::Picked(choice)) => {
                let how = match choice.index {
                    Some(0) => Transfer::Move,
                    _ => Transfer::Copy,
                };
                self.transfer(call, &sources, &directory, how)
            }
            _ => Ok(Progress::Done),
        }
    }

    fn use_name(
        &mut self,
        call: &Call,
        naming: Naming,
        target: &str,
        answer: &str,
    ) -> Result<Progress> {
        let (parent, name) = paths::split(target);
        let typed = paths::expand_home(answer);
        if answer.is_empty() || naming == Naming::Rename && answer == name.trim() {
            return Ok(Progress::Done);
        }

        if naming == Naming::Rename {
            let (from, mut to) = (target.to_owned(), paths::resolve(parent, &typed)?);
            if typed.ends_with('/') {
                to = format!("{to}/{name}");
            }
            return self.run(call, vec![Step::Move { from, to }]);
        }

        let path = paths::resolve(target, &typed)?;
        let is_file = naming == Naming::File && !typed.ends_with('/');
        let request = if is_file {
            files::create(&path, "")?
        } else {
            directories::create_directory(&path)?
        };
        let outcome = Outcome::Created { path, is_file };
        self.creations.insert(request, (call.clone(), outcome));
        Ok(Progress::Pending)
    }

    fn run(&mut self, call: &Call, mut steps: Vec<Step>) -> Result<Progress> {
        let call = call.clone();
        let work = async move {
            let result = batch::run(&call, &mut steps).await;
            close_saved_windows(&steps);
            Ended::new(call, Outcome::Changed(steps), result)
        };

        let mut task = Task::default();
        if let Some(ended) = task.start(work) {
            return ended.result.map(|()| Progress::Done);
        }
        self.batches.push(task);
        Ok(Progress::Pending)
    }
}

impl Ended {
    const fn new(call: Call, outcome: Outcome, result: Result) -> Self {
        Self {
            call,
            outcome,
            result,
        }
    }

    const fn unchanged(call: Call, result: Result) -> Self {
        Self::new(call, Outcome::Changed(Vec::new()), result)
    }
}

/// Checks that a path may be renamed or deleted.
fn check_changeable(call: &Call, path: &str) -> Result {
    if call.project().is_ok_and(|root| root == path) {
        let message = "this is the project's root; choose a file in it";
        return Err(Error::failed(message));
    }
    directories::check_writable(paths::split(path).0)
}

/// Closes the windows of the files that have gone to the trash. They would otherwise seem to hold
/// the only copy of their text.
fn close_saved_windows(done: &[Step]) {
    if is_acme() {
        return;
    }
    let is_trashed = |body: BufferInfo| {
        let took_it =
            |step: &Step| matches!(step, Step::Trash(path) if paths::is_within(&body.name, path));
        done.iter().any(took_it) && body.is_file() && !body.is_modified()
    };

    for window in session::windows() {
        if session::buffer(window.body).is_ok_and(is_trashed) {
            // Without the optional permission, the window stays.
            proposals::propose(&[Change::Close(window.id)]).ok();
        }
    }
}

fn is_acme() -> bool {
    desk::setting("preset").as_deref() == Some("acme")
}

/// Names a directory by its path from the project's root. A package often has its project's name.
fn place(call: &Call, directory: &str) -> String {
    let name = below_root(call, directory).unwrap_or(paths::split(directory).1);
    format!("{name}/")
}

/// Says how a name can start at the project's root, unless it does anyway.
fn way_to_root(call: &Call, directory: &str) -> String {
    let Some(below) = below_root(call, directory) else {
        return String::new();
    };
    let steps = "../".repeat(below.split('/').count());
    format!("; {steps} leads to the project's root")
}

/// Returns a directory's path from the root of the command's project, if it is inside.
fn below_root<'a>(call: &Call, directory: &'a str) -> Option<&'a str> {
    let root = call.project().ok()?;
    directory.strip_prefix(&root)?.strip_prefix('/')
}

/// Returns the path itself if it is a directory, or else the one that contains it.
fn directory_for(path: &str) -> &str {
    if is_directory(path) {
        return path;
    }
    paths::split(path).0
}

fn is_directory(path: &str) -> bool {
    files::kind(path) == Ok(DIRECTORY)
}

/// Names some paths in the title of a question.
pub fn subject(all: &[String]) -> String {
    match all {
        [path] if is_directory(path) => format!("all of {}/", paths::split(path).1),
        [path] => paths::split(path).1.into(),
        _ => format!("{} items", all.len()),
    }
}

/// Lists them below it, if there are several.
fn names(all: &[String]) -> String {
    if all.len() == 1 {
        return String::new();
    }

    let line = |path: &String| subject(std::slice::from_ref(path)) + "\n";
    let mut text = String::from_iter(all.iter().take(NAMED_COUNT_MAX).map(line));
    if all.len() > NAMED_COUNT_MAX {
        text += &format!("and {} more\n", all.len() - NAMED_COUNT_MAX);
    }
    text
}

/// Says how a deletion can be taken back, and for which files it cannot.
fn way_back(targets: &[String]) -> String {
    let secrets = Vec::from_iter(targets.iter().filter(|it| is_protected(it)).cloned());
    if !secrets.is_empty() {
        let secrets = subject(&secrets);
        format!("No copy of a secret file is kept, {ONLY_IN_TRASH} {secrets}.")
    } else if targets.iter().any(|it| is_directory(it)) {
        format!("{WAY_BACK}\nNo copy of secret or ignored files is kept, {ONLY_IN_TRASH} those.")
    } else {
        WAY_BACK.into()
    }
}

/// The host keeps the text of such a file from tools, as it does from the history.
fn is_protected(path: &str) -> bool {
    files::read(path).is_err_and(|error| error.kind() == ErrorKind::Refused)
}
