//! Carries out one tool's checks, and words their results.

use std::env;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::storage::files::name_of;
use apex_replica::text::name::quote;
use apex_replica::text::wildcard;
use tokio::process::Command;
use tokio::sync::Semaphore;

use super::adviser::Adviser;
use super::checks::{Advice, Check, Need, Trial};
use super::finding::Finding;
use super::programs::Programs;
use super::trial;
use crate::permissions::capability::{Cap, Permission};
use crate::permissions::programs::{Program, inherited, is_passed_on};
use crate::runtime::imports::configured_for_trial;

const RUNNING_COUNT_MAX: usize = 4;
/// The most names in one row of missing programs.
const NAME_COUNT_MAX: usize = 6;
const PLACEHOLDER: &str = "{program}";

pub(super) struct Examiner {
    pub(super) adviser: Adviser,
    pub(super) programs: Arc<Programs>,
    /// The directory in which programs run: a trusted project's root, or else an empty one.
    pub(super) directory: PathBuf,
    /// Whether the tool's permissions for trusted projects count in that directory.
    pub(super) is_trusted: bool,
    pub(super) project_servers: String,
}

/// An installed program.
#[derive(Clone)]
struct Found {
    /// The name that the tool has given, to which its permissions apply.
    name: String,
    path: PathBuf,
}

impl Examiner {
    pub(super) async fn examine_all(self, advice: Advice) -> Vec<Finding> {
        let Advice {
            mut checks,
            mistake,
        } = advice;
        let is_installed = |program: &String| self.programs.find(program).is_some();
        checks.retain(|check| check.requires.as_ref().is_none_or(is_installed));
        checks.sort_by(|one, other| one.name.cmp(&other.name));

        let examiner = Arc::new(self);
        let permits = Arc::new(Semaphore::new(RUNNING_COUNT_MAX));
        let start = |check: Check| {
            let (examiner, permits) = (Arc::clone(&examiner), Arc::clone(&permits));
            let name = check.name.clone();
            let task = tokio::spawn(async move {
                let _permit = permits.acquire().await;
                examiner.examine(&check).await
            });
            (name, task)
        };
        let tasks = Vec::from_iter(checks.into_iter().map(start));

        let fix = "correct that file, then run `apex doctor` again";
        let mut findings = Vec::from_iter(mistake.map(|text| Finding::error(&text, fix)));
        let mut missing = Vec::new();
        for (name, task) in tasks {
            match task.await.expect("a check does not panic") {
                Some(finding) => findings.push(finding),
                None => missing.push(name),
            }
        }

        let list =
            |names: &[String]| Finding::note(&format!("not installed: {}", names.join(", ")));
        findings.extend(missing.chunks(NAME_COUNT_MAX).map(list));
        findings
    }

    /// Returns `None` for a program that is neither installed nor expected.
    async fn examine(&self, check: &Check) -> Option<Finding> {
        let Some(found) = self.find(check) else {
            let problem = match &check.needed_for {
                Some(purpose) => format!("is not installed (needed only for {purpose})"),
                None => "is not installed".into(),
            };
            return (check.need == Need::Expected).then(|| self.warning(check, &problem));
        };

        // Nothing is started unless all of it may be.
        let mut commands = Vec::new();
        for trial in &check.trials {
            match self.prepare(check, trial, &found) {
                Ok(command) => commands.push((trial, command)),
                Err(obstacle) => return Some(obstacle),
            }
        }

        let path = name_of(&found.path);
        for (trial, command) in commands {
            let Err(problem) = trial::run(command, trial, &self.adviser).await else {
                continue;
            };
            if check.need == Need::Tentative {
                return None;
            }

            return Some(match &trial.failure {
                Some(own) => Finding::warning(
                    &format!("{} {}", check.name, own.text.replace(PLACEHOLDER, &path)),
                    &own.fix.replace(PLACEHOLDER, &quote(&path)),
                ),
                None => self.warning(check, &problem),
            });
        }
        Some(Finding::ok(&format!("{}: {path}", check.name)))
    }

    fn find(&self, check: &Check) -> Option<Found> {
        let interpreter = match check.virtual_environment {
            true => self.programs.project_python(),
            false => None,
        };
        check.programs.iter().find_map(|name| {
            let path = interpreter.clone().or_else(|| self.programs.find(name))?;
            let name = name.clone();
            Some(Found { name, path })
        })
    }

    /// Returns the command for a trial, or the reason why it must not run.
    fn prepare(&self, check: &Check, trial: &Trial, own: &Found) -> Result<Command, Finding> {
        let Found { name, path } = match &trial.program {
            None => own.clone(),
            Some(name) => {
                let problem = format!("cannot be checked: {name} is not installed");
                let path = self.programs.find(name);
                Found {
                    name: name.clone(),
                    path: path.ok_or_else(|| self.warning(check, &problem))?,
                }
            }
        };

        let not_started = |why: &str| format!("{} was not started: {why}", check.name);
        if let Some(owner) = self.programs.untrusted_owner(&path) {
            return Err(Finding::warning(
                &not_started("it belongs to a project that is not trusted"),
                &format!("run `apex trust` in {}", owner.display()),
            ));
        }

        let words = [&[name][..], &trial.arguments].concat();
        let permissions = self.permissions_for(&words);
        if permissions.is_empty() {
            let (tool, line) = (&self.adviser.identity.tool, words.join(" "));
            let why = format!("{tool} has no permission to run `{line}` here");
            return Err(Finding::note(&not_started(&why)));
        }
        Ok(self.command(&path, &trial.arguments, &permissions))
    }

    /// Returns the tool's permissions that allow a command line.
    fn permissions_for(&self, words: &[String]) -> Vec<Permission> {
        let identity = &self.adviser.identity;
        let program = Program {
            words: words.into(),
            directory: self.directory.clone(),
            environment: Vec::new(),
        };
        let configured = configured_for_trial(identity, &program, &self.project_servers);

        let mut granted = identity.permissions.granted(Cap::Run);
        granted.retain(|permission| {
            let mut subjects = [&program].into_iter().chain(&configured);
            subjects.any(|subject| {
                permission.covers_run(subject)
                    || self.is_trusted && permission.covers_project_run(subject)
            })
        });
        granted
    }

    fn command(&self, path: &Path, arguments: &[String], permissions: &[Permission]) -> Command {
        let is_inherited = |name: &str| {
            let mut globs = permissions.iter().flat_map(|own| inherited(&own.scope));
            is_passed_on(name) || globs.any(|glob| wildcard::matches(glob, name))
        };
        let variables = env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_inherited));

        let mut command = Command::new(path);
        command.args(arguments).current_dir(&self.directory);
        command.env_clear().envs(variables);
        command.env("PATH", self.programs.safe_path());
        command
    }

    fn warning(&self, check: &Check, problem: &str) -> Finding {
        let tool = &self.adviser.identity.tool;
        let fix = match check.install.as_str() {
            "" => &format!("install it, or correct its command in tools/{tool}.toml"),
            install => install,
        };
        Finding::warning(&format!("{} {problem}", check.name), fix)
    }
}
