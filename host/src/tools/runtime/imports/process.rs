//! Running programs: what is checked before one is started.

use std::path::PathBuf;
use std::sync::Arc;

use apex_core::text::wildcard;

use crate::environment::Environment;
use crate::project;
use crate::storage::files;
use crate::tools::limits;
use crate::tools::permissions::capability::Cap;
use crate::tools::permissions::programs::{self, Program};
use crate::tools::runtime::bindings::wit;
use crate::tools::runtime::bindings::wit::types::Error;
use crate::tools::runtime::bindings::{code, error};
use crate::tools::runtime::children::Input;
use crate::tools::runtime::guest::{Effect, Guest};

impl Guest {
    /// Returns the part of the project's environment that the tool's permissions give a program.
    fn inherited(&self, program: &Program) -> Environment {
        let granted = self.identity.permissions.granted(Cap::Run);
        let covering = granted
            .iter()
            .filter(|want| want.covers_run(program) || want.covers_project_run(program));
        let patterns: Vec<&str> = covering
            .flat_map(|want| programs::inherited(&want.scope))
            .collect();
        let is_inherited = |name: &str| {
            programs::is_passed_on(name)
                || patterns
                    .iter()
                    .any(|pattern| wildcard::matches(pattern, name))
        };
        let mut environment = self.identity.environments.lookup(&program.directory);
        environment
            .variables
            .retain(|name, _| name.to_str().is_some_and(is_inherited));
        environment
    }

    fn input(&self, id: u64) -> Result<&Arc<Input>, Error> {
        let input = self.inputs.get(&id);
        input.ok_or_else(|| error(code::NOT_FOUND, format!("no program {id} runs")))
    }
}

/// Returns what is to be run if there is such a thing: what a grant says of a directory holds for
/// where it really is.
fn program(
    words: Vec<String>,
    directory: &str,
    environment: Vec<(String, String)>,
) -> Result<Program, Error> {
    let set = environment
        .iter()
        .map(|(name, value)| name.len() + value.len());
    let len = words.iter().map(String::len).chain(set).sum::<usize>();
    if len > limits::CHILD_WORDS_LEN_MAX {
        let most = limits::CHILD_WORDS_LEN_MAX;
        let message = format!("a command line may have at most {most} bytes");
        return Err(error(code::LIMIT, message));
    }
    let is_name = |name: &str| !name.is_empty() && !name.contains(['=', '\0']);
    let is_bad = words.iter().any(|word| word.contains('\0'))
        || environment
            .iter()
            .any(|(name, value)| !is_name(name) || value.contains('\0'));
    if words.is_empty() || is_bad {
        let message = "a command line is a program and its arguments, none with a zero byte";
        return Err(error(code::OUT_OF_RANGE, message));
    }
    let place = std::fs::canonicalize(files::path_of(directory));
    let place = place.ok().filter(|place| place.is_dir());
    let no_place = || {
        error(
            code::NOT_FOUND,
            format!("there is no directory {directory}"),
        )
    };
    Ok(Program {
        words,
        directory: place.ok_or_else(no_place)?,
        environment,
    })
}

/// A program that the tool may start.
pub(super) struct Launch {
    program: Program,
    environment: Environment,
    trusted_root: Option<PathBuf>,
}

/// Like [`find`], but a missing program is an error.
pub(super) fn authorize(
    guest: &mut Guest,
    argv: Vec<String>,
    directory: &str,
    environment: Vec<(String, String)>,
) -> Result<Launch, Error> {
    let name = argv.first().cloned().unwrap_or_default();
    // Tools built before interface 1.2 recognize this error by the start of its message.
    let missing = || error(code::NOT_FOUND, format!("there is no program {name} here"));
    find(guest, argv, directory, environment)?.ok_or_else(missing)
}

/// Checks that a program is permitted, and that its project is trusted if necessary. Returns none
/// if it is not installed.
fn find(
    guest: &mut Guest,
    argv: Vec<String>,
    directory: &str,
    environment: Vec<(String, String)>,
) -> Result<Option<Launch>, Error> {
    guest.check_request()?;
    let mut program = program(argv, directory, environment)?;
    let subject = super::config::permission_subject(&guest.identity, &program);
    let environment = guest.inherited(&subject);
    // Errors repeat what the tool gave, because it may not be allowed to see where a link leads.
    let given = Program {
        directory: files::path_of(directory),
        ..subject.clone()
    };
    let name = program.words[0].clone();
    let permissions = &guest.identity.permissions;
    let needs_trust = permissions.needs_trust(&subject, &given.to_string())?;
    let directory = program.directory.clone();
    if needs_trust {
        program.prefer_project_copy(project::root(&directory).unwrap_or(&directory));
    }
    // There is no point in asking about a program that is not installed.
    if program.file(environment.path()).is_none() {
        return Ok(None);
    }
    let check = || {
        guest
            .identity
            .require_trust(&directory, &given.directory, &name, &mut guest.effects)
    };
    Ok(Some(Launch {
        program,
        environment,
        trusted_root: needs_trust.then(check).transpose()?,
    }))
}

impl wit::programs::Host for Guest {
    fn is_installed(&mut self, argv: Vec<String>, directory: String) -> Result<bool, Error> {
        Ok(find(self, argv, &directory, Vec::new())?.is_some())
    }
}

impl wit::process::Host for Guest {
    fn start(
        &mut self,
        argv: Vec<String>,
        directory: String,
        environment: Vec<(String, String)>,
    ) -> Result<u64, Error> {
        if self.inputs.len() >= limits::CHILD_COUNT_MAX {
            let most = limits::CHILD_COUNT_MAX;
            let message = format!("{most} programs are already running; wait for one to exit");
            return Err(Error {
                retry: true,
                ..error(code::LIMIT, message)
            });
        }
        let Launch {
            program,
            environment,
            trusted_root,
        } = authorize(self, argv, &directory, environment)?;
        let (id, input) = (self.identity.counters.next_program(), Arc::default());
        self.inputs.insert(id, Arc::clone(&input));
        self.effects.push(Effect::Start {
            id,
            program,
            environment,
            input,
            trusted_root,
        });
        Ok(id)
    }

    fn write(&mut self, id: u64, bytes: Vec<u8>) -> Result<u64, Error> {
        Ok(self.input(id)?.offer(&bytes) as u64)
    }

    fn close_stdin(&mut self, id: u64) {
        if let Ok(input) = self.input(id) {
            input.close();
        }
    }

    fn kill(&mut self, id: u64) {
        self.end(Effect::Kill(id));
    }
}
