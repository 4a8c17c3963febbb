//! Asks the tool that has each role for its checks, and carries them out for `apex doctor`.
//!
//! A tool only describes its programs. They are found and started here, for two reasons:
//!
//! 1. A tool starts programs only in a session, and most of them only in a trusted project. The
//!    user must be able to check an installation from any directory.
//! 2. A tool must not learn which paths exist, yet the report shows where each program is.
//!
//! This runs in its own process, which has the environment of the user's shell.

mod finding;

mod checks;

mod programs;

mod installed;

mod adviser;

mod trial;

mod examiner;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{env, fs, io};

use apex_daemon::config::Paths;
use apex_daemon::storage::files::name_of;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::ToolInfo;

use self::adviser::{Adviser, Failure};
use self::checks::Request;
use self::examiner::Examiner;
use self::finding::Finding;
use self::installed::{Installed, Tool};
use self::programs::Programs;
use super::ask;
use super::loader::Loader;

/// The arguments of `apexd doctor`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The directory whose project is checked.
    #[arg(long)]
    directory: PathBuf,
    /// A role whose tools are asked.
    #[arg(long = "role", value_parser = parse_role)]
    roles: Vec<ToolRole>,
    /// Each row of the daemon's list of tools, as JSON.
    #[arg(value_parser = parse_row)]
    rows: Vec<ToolInfo>,
}

/// Returns the findings for each role as JSON. `values_dir` has the values that tools store.
///
/// # Errors
/// No tool can be asked. The failure of a single tool is a finding.
pub fn run(paths: &Paths, values_dir: &Path, arguments: &Arguments) -> Result<String, String> {
    let installed = Installed::read(paths, values_dir, &arguments.rows)?;
    let programs = Programs::new(
        &arguments.directory,
        installed.trust.clone(),
        installed.supplies.get().bins.clone(),
    );
    let doctor = Doctor {
        loader: Loader::new(&paths.cache_dir).map_err(|error| error.to_string())?,
        folder: EmptyFolder::new()
            .map_err(|error| format!("cannot create a temporary directory: {error}"))?,
        programs: Arc::new(programs),
        installed,
    };

    let section = |role: &ToolRole| (role.name(), doctor.check_role(*role));
    let sections = BTreeMap::from_iter(arguments.roles.iter().map(section));
    serde_json::to_string(&sections).map_err(|error| error.to_string())
}

struct Doctor {
    installed: Installed,
    programs: Arc<Programs>,
    loader: Loader,
    folder: EmptyFolder,
}

impl Doctor {
    fn check_role(&self, role: ToolRole) -> Vec<Finding> {
        let mut findings = Vec::new();
        for tool in self.installed.holders(role) {
            match self.check_tool(tool, role) {
                Ok(own) => findings.extend(own),
                Err(failure) => findings.push(describe(&tool.row.name, failure)),
            }
        }

        if findings.is_empty() {
            let text = format!("not checked: no granted tool has the role {}", role.name());
            findings.push(Finding::note(&text));
        }
        findings
    }

    fn check_tool(&self, tool: &Tool, role: ToolRole) -> Result<Vec<Finding>, Failure> {
        let (file, script) = (Path::new(&tool.row.path), tool.script.as_deref());
        let loaded = self.loader.load_package(file, script, &tool.package);
        let loaded = Arc::new(loaded.map_err(Failure::Broken)?);

        let request = Request {
            role: role.name(),
            empty_directory: name_of(&self.folder.0),
            project_servers: match role {
                ToolRole::Code => self.programs.project_servers().unwrap_or_default(),
                _ => String::new(),
            },
        };
        let directory = self.programs.trusted_root().unwrap_or(&self.folder.0);
        // The empty directory has no code, but another author's tool could bring its own.
        let is_trusted = self.programs.trusted_root().is_some() || tool.package.is_bundled(file);

        let work = async {
            let adviser = Adviser::start(self.installed.identity(tool), &loaded).await?;
            let advice = adviser.advice(&request).await?;
            let examiner = Examiner {
                adviser,
                programs: Arc::clone(&self.programs),
                directory: directory.into(),
                is_trusted,
                project_servers: request.project_servers.clone(),
            };
            Ok(examiner.examine_all(advice).await)
        };
        ask::run_alone(work).map_err(Failure::Broken)?
    }
}

fn describe(tool: &str, failure: Failure) -> Finding {
    match failure {
        Failure::NoChecks => Finding::note(&format!("{tool} gives no checks")),
        Failure::Refused(why) => Finding::note(&format!("{tool} gives no checks: {why}")),
        Failure::Broken(why) => Finding::warning(
            &format!("{tool} has failed to give its checks: {why}"),
            "install a newer version of the tool, or report this to its author",
        ),
    }
}

fn parse_role(name: &str) -> Result<ToolRole, &'static str> {
    ToolRole::named(name).ok_or("there is no such role")
}

fn parse_row(json: &str) -> serde_json::Result<ToolInfo> {
    serde_json::from_str(json)
}

/// A temporary directory, in which a program has nothing to index or to run.
struct EmptyFolder(PathBuf);

impl EmptyFolder {
    fn new() -> io::Result<Self> {
        let path = env::temp_dir().join(format!("apex-doctor-{}", uuid::Uuid::new_v4()));
        apex_sys::private::create_dir(&path)?;
        // Permissions apply to the real path.
        path.canonicalize().map(Self)
    }
}

impl Drop for EmptyFolder {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}
