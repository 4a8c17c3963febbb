//! Lists the tasks that apply at a place in a project.

use std::collections::BTreeSet;

use apex_sdk::{Error, Result};
use runners::disk;
use runners::managers::{self, Node};
use runners::scripts::Scripts;
use runners::tasks_file::TasksFile;

use crate::targets::{self, Target};

/// In the order in which the programs look for them.
const MAKEFILES: [&str; 3] = ["GNUmakefile", "makefile", "Makefile"];
const JUSTFILES: [&str; 3] = ["justfile", "Justfile", ".justfile"];

pub struct Task {
    /// Unique in the project, such as "make: test (docs)".
    pub label: String,
    /// The name that its own file gives it.
    pub name: String,
    pub detail: String,
    pub directory: String,
    pub kind: Kind,
}

pub enum Kind {
    /// A command line, and the names of the arguments that the user must add.
    Command(Vec<String>, Vec<String>),
    /// It is defined in `.vscode/tasks.json`.
    VsCode,
}

pub struct Catalogue {
    pub tasks: Vec<Task>,
    /// Why a file's tasks are missing. The other tasks do not depend on it.
    pub problem: Option<Error>,
}

/// Reads the files that define tasks, and keeps the first failure.
struct Reader {
    problem: Option<Error>,
}

impl Catalogue {
    /// Has those of VS Code first, and then those of each directory from `start` up to the root.
    pub fn at(root: &str, start: &str) -> Self {
        let file = TasksFile::load(root);
        let listed = file.iter().flat_map(TasksFile::listed);
        let mut tasks = Vec::from_iter(listed.map(|(label, detail)| Task {
            name: label.clone(),
            label,
            detail,
            directory: root.into(),
            kind: Kind::VsCode,
        }));

        let inner = disk::ancestors(start).filter(|above| disk::inside(root, above).is_some());
        let mut reader = Reader {
            problem: file.err(),
        };
        for directory in inner.chain([root]) {
            reader.check_manifest(directory);
            for task in in_directory(&mut reader, root, directory) {
                // `tasks.json` can define a package's script again, with further options.
                if tasks.iter().all(|known| known.label != task.label) {
                    tasks.push(task);
                }
            }
        }
        Self {
            tasks,
            problem: reader.problem,
        }
    }

    /// Finds a task by its label, or by its own name if the nearest directory has it only once.
    pub fn take(mut self, name: &str) -> Result<Task> {
        if let Some(index) = self.tasks.iter().position(|task| task.label == name) {
            return Ok(self.tasks.swap_remove(index));
        }

        let mut named = self.tasks.into_iter().filter(|task| task.name == name);
        match (named.next(), named.next()) {
            (Some(one), Some(other)) if one.directory == other.directory => {
                let (one, other) = (one.label, other.label);
                Err(Error::failed(format!(
                    "{name} is ambiguous; write {one:?} or {other:?}"
                )))
            }
            (Some(task), _) => Ok(task),
            (None, _) => Err(self.problem.unwrap_or_else(|| {
                Error::failed(format!("there is no task {name:?}; choose one with `Task`"))
            })),
        }
    }
}

fn in_directory(reader: &mut Reader, root: &str, directory: &str) -> Vec<Task> {
    let place = disk::inside(root, directory).map(|inner| format!(" ({inner})"));
    let task = |program: &str, target: Target, words: Vec<String>| Task {
        label: format!(
            "{program}: {}{}",
            target.name,
            place.as_deref().unwrap_or("")
        ),
        name: target.name,
        detail: target.comment,
        directory: directory.into(),
        kind: Kind::Command(words, target.parameters),
    };
    let mut read = |name: &str| reader.text(&disk::join(directory, name));

    let mut tasks = Vec::new();
    let scripts = Scripts::of(directory).0.into_iter();
    // The manager would take such a name for an option.
    let scripts = Vec::from_iter(scripts.filter(|(name, _)| !name.starts_with(['-', '/'])));
    if !scripts.is_empty() {
        let manager = Node::of(directory);
        for (name, comment) in scripts {
            let words = manager.script_command(&name);
            let target = Target {
                name,
                comment,
                parameters: Vec::new(),
            };
            tasks.push(task(manager.program(), target, words));
        }
    }

    let mut makefile = MAKEFILES
        .into_iter()
        .find_map(&mut read)
        .unwrap_or_default();
    let included = Vec::from_iter(targets::includes(&makefile).filter_map(&mut read));
    makefile.extend(included.iter().flat_map(|text| ["\n", text]));
    let justfile = JUSTFILES.into_iter().find_map(read).unwrap_or_default();
    let mut recipes = Vec::new();
    reader.add_recipes(directory, &justfile, &mut BTreeSet::new(), &mut recipes);

    for (program, targets) in [("make", targets::of_makefile(&makefile)), ("just", recipes)] {
        for target in targets {
            let words = vec![program.into(), target.name.clone()];
            tasks.push(task(program, target, words));
        }
    }
    tasks
}

impl Reader {
    /// Returns none if the file is missing or cannot be read.
    fn text(&mut self, path: &str) -> Option<String> {
        if !disk::is_file(path) {
            return None;
        }

        match disk::try_read(path) {
            Ok(text) => Some(text.trim_start_matches('\u{feff}').to_owned()),
            Err(error) => {
                let message = format!("the tasks of {path} are missing: {}", error.message);
                self.problem.get_or_insert(Error::failed(message));
                None
            }
        }
    }

    fn check_manifest(&mut self, directory: &str) {
        if self.text(&disk::join(directory, "package.json")).is_some()
            && let Some(Err(error)) = managers::read_manifest(directory)
        {
            self.problem.get_or_insert(error);
        }
    }

    /// Adds the recipes of a justfile, and of the files that it imports unless they were `seen`.
    fn add_recipes(
        &mut self,
        directory: &str,
        text: &str,
        seen: &mut BTreeSet<String>,
        all: &mut Vec<Target>,
    ) {
        // A recipe overrides an imported one of the same name.
        for recipe in targets::of_justfile(text) {
            if all.iter().all(|known| known.name != recipe.name) {
                all.push(recipe);
            }
        }

        for name in targets::imports(text) {
            let path = disk::join(directory, name);
            if seen.insert(path.clone())
                && let Some(imported) = self.text(&path)
            {
                self.add_recipes(disk::parent(&path), &imported, seen, all);
            }
        }
    }
}
