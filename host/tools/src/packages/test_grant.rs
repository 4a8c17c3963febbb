//! Decides whether `apex tool test` may grant a tool's request.
//!
//! A test has its own home and project, which contain the effects of most permissions. The others
//! could change the user's machine, so the test's script must accept them by name.

use std::path::{Path, PathBuf};

use super::package::Package;
use super::watch;
use crate::permissions::capability::{Cap, Permission};
use crate::permissions::prompt;

/// The arguments of `apexd test-permissions`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// A permission that may reach outside the test.
    #[arg(long)]
    allow: Vec<String>,
    /// Leaves out the optional permissions.
    #[arg(long)]
    needed: bool,
    tools: Vec<PathBuf>,
}

/// Returns the lines that list each tool's permissions in a test.
///
/// # Errors
/// A tool is invalid, or has a permission that reaches outside the test and is not allowed.
pub fn describe(arguments: &Arguments) -> Result<Vec<String>, String> {
    if let Some(name) = arguments.allow.iter().find(|it| Cap::parse(it).is_none()) {
        let names = Cap::names().join(", ");
        return Err(format!("unknown permission {name:?}; use one of {names}"));
    }
    let tools = arguments.tools.iter();
    let lists: Result<Vec<_>, _> = tools.map(|file| describe_tool(file, arguments)).collect();
    Ok(lists?.concat())
}

fn describe_tool(file: &Path, arguments: &Arguments) -> Result<Vec<String>, String> {
    let package = watch::read(file).and_then(|contents| Package::of(&contents));
    let package = package.map_err(|why| format!("{}: {why}", file.display()))?;
    let mut wants = package.manifest.wants;
    wants.retain(|want| !(arguments.needed && want.is_optional));
    let name = file.file_stem().unwrap_or_default().display();
    let is_refused = |want: &&Permission| {
        reaches_outside(want, &wants) && !arguments.allow.iter().any(|it| it == want.cap.name())
    };
    let refused: Vec<_> = wants.iter().filter(is_refused).collect();
    if refused.is_empty() {
        let heading = match wants.len() {
            0 => format!("{name} runs without permissions"),
            _ => format!("{name} may do this during the test:"),
        };
        return Ok(prompt::list(heading, &wants));
    }
    let mut caps: Vec<_> = refused.iter().map(|want| want.cap.name()).collect();
    caps.sort_unstable();
    caps.dedup();
    let heading = format!(
        "{name} would reach outside the test; to accept that, start the script with `allow {}`",
        caps.join(" ")
    );
    Err(prompt::list(heading, refused).join("\n"))
}

fn reaches_outside(want: &Permission, all: &[Permission]) -> bool {
    match want.cap {
        Cap::Run | Cap::Connect | Cap::Type => true,
        Cap::ReadDir | Cap::WriteDir | Cap::WriteHistory => want.scope.starts_with('/'),
        Cap::Open => all.iter().any(|other| other.cap == Cap::Put),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::manifest;

    #[test]
    fn only_permissions_with_effects_beyond_the_project_reach_outside() {
        let open = "{ cap = 'file.open', scope = '*' }";
        let open_and_save = format!("{open}, {{ cap = 'file.put', scope = 'buffer:*' }}");
        for (wants, expected) in [
            ("{ cap = 'dir.write', scope = 'trusted-project' }", false),
            ("{ cap = 'dir.write', scope = '/srv' }", true),
            ("{ cap = 'net.connect', scope = 'example.org:443' }", true),
            (open, false),
            (&open_and_save, true),
        ] {
            let all = manifest(wants).wants;
            assert_eq!(reaches_outside(&all[0], &all), expected, "{wants}");
        }
    }
}
