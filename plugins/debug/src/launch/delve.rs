//! Chooses among the copies of Delve, each of which refuses the programs of a later Go.
//!
//! Delve 1.N is the first that supports Go 1.N.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result};

use super::adapters::Adapter;
use super::workspace::Workspace;

const NAME: &str = "dlv";
/// With this flag, the user decides whether Delve compares the versions.
const CHECK_FLAG: &str = "--check-go-version";

/// A command for each copy, in order of precedence. There is at least one.
pub struct Copies(Vec<Program>);

impl Copies {
    /// Finds the adapter's own program, and then each `dlv` on PATH, which ends with the packages'
    /// programs, and where `go install` puts it, which is often not on PATH.
    pub async fn find(workspace: &Workspace<'_>, adapter: &Adapter) -> Result<Self> {
        let mut copies = Vec::from_iter(workspace.command(adapter).await);
        let is_chosen_by_user = adapter.command[0] != NAME && !copies.is_empty();
        if is_chosen_by_user {
            return Ok(Self(copies));
        }

        let of_go = workspace.output(&["go", "env", "GOBIN", "GOPATH"]).await;
        let of_go = of_go.unwrap_or_default();
        let of_go = of_go
            .split(['\n', ':'])
            .flat_map(|top| [top.into(), format!("{top}/bin")]);
        let on_path = workspace.variable("PATH").unwrap_or_default().split(':');
        for directory in on_path.map(String::from).chain(of_go) {
            let path = format!("{directory}/{NAME}");
            if directory.starts_with('/') && workspace.is_installed(&path) {
                let program = Program::new(&[&path], &workspace.folder);
                copies.push(program.arguments(&adapter.command[1..]));
            }
        }

        if copies.is_empty() {
            return Err(adapter.missing());
        }
        Ok(Self(copies))
    }

    /// Returns the first that can debug a program, or just the first if its Go is unknown.
    pub async fn choose(
        mut self,
        workspace: &Workspace<'_>,
        adapter: &Adapter,
        flags: &[String],
        program: Option<&str>,
    ) -> Result<Program> {
        let mut words = adapter.command.iter().chain(flags);
        let is_checked = !words.any(|word| word.starts_with(CHECK_FLAG));
        let about = match program {
            Some(program) if is_checked => workspace.output(&["go", "version", program]).await,
            _ => Ok(String::new()),
        };
        let Some(needed) = minor_version(&about.unwrap_or_default(), ": go1.") else {
            return Ok(self.0.remove(0).arguments(flags));
        };

        let mut newest = 0;
        for copy in self.0 {
            let about = workspace.output(&[&copy.words[0], "version"]).await;
            match minor_version(&about.unwrap_or_default(), "Version: 1.") {
                Some(own) if own < needed => newest = newest.max(own),
                _ => return Ok(copy.arguments(flags)),
            }
        }
        Err(Error::failed(format!(
            "Delve 1.{newest} is too old for Go 1.{needed}; {}",
            adapter.remedy()
        )))
    }
}

/// Reads the second number of a version, which follows `prefix`.
fn minor_version(text: &str, prefix: &str) -> Option<u32> {
    let (_, rest) = text.split_once(prefix)?;
    let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
    digits.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_read_from_among_other_words() {
        let delve = "Delve Debugger\nVersion: 1.26.0\nBuild: $Id: 1.2 $";
        assert_eq!(minor_version(delve, "Version: 1."), Some(26));
        assert_eq!(minor_version("/go1.2/a: go1.27rc1", ": go1."), Some(27));
        assert_eq!(minor_version("a: devel", ": go1."), None);
    }
}
