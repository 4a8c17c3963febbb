//! The `process` and `programs` interfaces, and the checks before a program starts.

use std::path::Path;

use apex_daemon::environment::Environment;
use apex_daemon::project;
use apex_daemon::project::protection::Protections;
use apex_daemon::storage::files::{name_of, path_of};
use apex_daemon::trust::TrustStatus;
use apex_replica::text::wildcard;

use super::files::access::daemon_state;
use crate::limits;
use crate::permissions::capability::{Cap, TRUSTED_PROJECT};
use crate::permissions::programs::{self, Program};
use crate::runtime::bindings::{Code, Result, wit};
use crate::runtime::children::Launch;
use crate::runtime::effects::Effect;
use crate::runtime::guest::{Guest, Identity};

/// The name under which the driver of a plain WASI program starts that program.
const OWN_PROGRAM: &str = "@self";

type Variables = Vec<(String, String)>;

impl wit::programs::Host for Guest {
    fn is_installed(&mut self, argv: Vec<String>, directory: String) -> Result<bool> {
        Ok(find(self, argv, &directory, Vec::new())?.is_some())
    }

    fn contain(&mut self, process: u64) -> Result {
        new_launch(self, process)?.is_contained = true;
        Ok(())
    }

    fn apex_command(&mut self) -> Result<wit::programs::Client> {
        self.require("programs.apex-command")?;
        let mut client = wit::programs::Client {
            program: "apex".into(),
            environment: vec![("APEX_SESSION".into(), self.state.meta().label.clone())],
        };
        // A replay must not depend on this machine.
        if self.identity.port.is_live() {
            let beside = apex_sys::program::path().map(|it| it.with_file_name("apex"));
            if let Some(program) = beside.ok().filter(|it| it.is_file()) {
                client.program = name_of(&program);
            }
            let directory = name_of(&self.identity.link.environments.runtime_dir());
            client
                .environment
                .push(("APEX_RUNTIME_DIR".into(), directory));
        }
        Ok(client)
    }
}

impl wit::process::Host for Guest {
    fn start(&mut self, argv: Vec<String>, directory: String, set: Variables) -> Result<u64> {
        let most = limits::CHILD_COUNT_MAX;
        if self.children.program_count() >= most {
            let message = format!("{most} programs are already running; wait for one to exit");
            return Err(Code::Limit.error(message).retryable());
        }
        let launch = authorize(self, argv, &directory, set)?;
        let id = self.identity.counters.children.next();
        self.children.add(id, launch);
        self.effects.push(Effect::StartChild(id));
        Ok(id)
    }

    fn write(&mut self, id: u64, bytes: Vec<u8>) -> Result<u64> {
        self.check_not_answering()?;
        let missing = || Code::NotFound.error(format!("no program {id} runs"));
        Ok(self.children.stream(id).ok_or_else(missing)?.write(&bytes) as u64)
    }

    fn close_stdin(&mut self, id: u64) {
        if let Some(stream) = self.children.stream(id) {
            stream.close_input();
        }
    }

    fn kill(&mut self, id: u64) {
        self.queue_cancellation(Effect::KillChild(id));
    }
}

/// Returns how a program will be started at the end of this call.
fn new_launch(guest: &mut Guest, process: u64) -> Result<&mut Launch> {
    let is_new =
        guest.count_effects(|it| matches!(it, Effect::StartChild(id) if *id == process)) > 0;
    let missing =
        || Code::NotFound.error(format!("program {process} was not started in this call"));
    let launch = guest.children.launch_mut(process);
    launch.filter(|_| is_new).ok_or_else(missing)
}

/// Like [`find`], but a missing program is an error.
pub(super) fn authorize(
    guest: &mut Guest,
    argv: Vec<String>,
    directory: &str,
    set: Variables,
) -> Result<Launch> {
    let name = argv.first().cloned().unwrap_or_default();
    let missing = || Code::NotFound.error(format!("there is no program {name} here"));
    find(guest, argv, directory, set)?.ok_or_else(missing)
}

/// Checks that a program is permitted, and that its project is trusted if necessary. Returns none
/// if it is not installed.
fn find(guest: &mut Guest, argv: Vec<String>, dir: &str, set: Variables) -> Result<Option<Launch>> {
    guest.check_not_answering()?;
    guest.check_request()?;
    if let Some(owner) = &guest.identity.owner
        && owner.package.manifest.program.is_some()
        && let [name, arguments @ ..] = &argv[..]
        && name == OWN_PROGRAM
    {
        return own_program(&guest.identity, &owner.path, arguments, dir).map(Some);
    }

    let mut program = validate(argv, dir, set)?;
    let subject = super::config::permission_subject(guest, &program);
    let environment = inherited(&guest.identity, &subject);
    // Errors repeat what the tool gave, because it may not be allowed to see where a link leads.
    let given = Program {
        directory: path_of(dir),
        ..subject.clone()
    };
    let (name, directory) = (program.words[0].clone(), &subject.directory);
    let permissions = &guest.identity.permissions;
    let mut needs_trust = permissions.needs_trust(&subject, &given.to_string())?;
    let root = project::root(directory).unwrap_or(directory);
    needs_trust = needs_trust || uses_project_copy(&guest.identity, &program, root, &environment);
    if needs_trust {
        program.prefer_project_copy(root);
    }
    // There is no point in asking about a program that is not installed.
    if program.file(environment.path()).is_none() {
        return Ok(None);
    }
    let check = || guest.check_trust(directory, &given.directory, &name);
    Ok(Some(Launch {
        program,
        environment,
        trusted_root: needs_trust.then(check).transpose()?,
        is_authenticated: false,
        is_contained: false,
    }))
}

/// A filter needs no permission to run. It has a sandbox, and checks its grant itself.
fn own_program(
    identity: &Identity,
    file: &Path,
    arguments: &[String],
    directory: &str,
) -> Result<Launch> {
    let mut environment = Environment::of_daemon();
    for (name, patterns) in Protections::variables(&daemon_state(identity)?) {
        environment.set(name, patterns);
    }

    let apexd = apex_sys::program::path();
    let apexd = apexd.map_err(|why| Code::Failed.error(format!("cannot find apexd: {why}")))?;
    let start = [name_of(&apexd), "filter".into(), "--".into(), name_of(file)];
    Ok(Launch {
        program: validate([&start, arguments].concat(), directory, Vec::new())?,
        environment,
        trusted_root: None,
        is_authenticated: false,
        is_contained: false,
    })
}

/// Returns whether a program that may run anywhere gives way to the project's copy, which needs
/// trust. That is only for a tool that may run the code of trusted projects anyway.
fn uses_project_copy(
    identity: &Identity,
    program: &Program,
    root: &Path,
    environment: &Environment,
) -> bool {
    let granted = identity.permissions.granted(Cap::Run);
    if program.words[0].contains('/') || granted.iter().all(|it| it.directory != TRUSTED_PROJECT) {
        return false;
    }
    let mut copy = program.clone();
    copy.prefer_project_copy(root);
    if copy == *program {
        return false;
    }
    let status = identity.trust.as_ref().map(|store| store.status(root));
    matches!(status, Some(Ok(TrustStatus::Trusted))) || program.file(environment.path()).is_none()
}

/// Checks a command line, and resolves its directory, because a grant applies to the real path.
fn validate(words: Vec<String>, directory: &str, environment: Variables) -> Result<Program> {
    let variables = || environment.iter().flat_map(|(name, value)| [name, value]);
    let strings = || words.iter().chain(variables());
    let most = limits::CHILD_WORDS_LEN_MAX;
    if strings().map(String::len).sum::<usize>() > most {
        return Err(Code::Limit.error(format!("a command line may have at most {most} bytes")));
    }
    let is_bad_name = |(name, _): &(String, String)| name.is_empty() || name.contains('=');
    let has_nul = strings().any(|it| it.contains('\0'));
    if words.is_empty() || has_nul || environment.iter().any(is_bad_name) {
        let message = "a command line is a program and its arguments, none with a zero byte";
        return Err(Code::OutOfRange.error(message));
    }
    let real = path_of(directory).canonicalize().ok();
    let missing = || Code::NotFound.error(format!("there is no directory {directory}"));
    Ok(Program {
        words,
        directory: real.filter(|it| it.is_dir()).ok_or_else(missing)?,
        environment,
    })
}

/// Returns the part of the project's environment that the tool's permissions give a program. The
/// programs that packages have installed come last on its `PATH`.
fn inherited(identity: &Identity, program: &Program) -> Environment {
    let mut granted = identity.permissions.granted(Cap::Run);
    granted.retain(|it| it.covers_run(program) || it.covers_project_run(program));
    let is_inherited = |name: &str| {
        let mut globs = granted.iter().flat_map(|it| programs::inherited(&it.scope));
        let is_git = program.words[0] == project::git::PROGRAM;
        let must_be_named = is_git && programs::misleads_git(name);
        programs::is_passed_on(name)
            || is_git && programs::configures_git(name)
            || globs.any(|glob| wildcard::matches(glob, name) && !(must_be_named && glob == "*"))
    };
    let mut environment = identity.link.environments.lookup(&program.directory);
    let variables = &mut environment.variables;
    variables.retain(|name, _| name.to_str().is_some_and(is_inherited));
    for bin in &identity.supplies().get().bins {
        environment.extend_path(bin);
    }
    environment
}
