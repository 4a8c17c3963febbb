//! The files of JUnit XML that one start of a runner has written.

use std::collections::BTreeMap;

use apex_sdk::program::Program;
use apex_sdk::{Result, files};
use runners::{Package, disk};

/// When each file that may be a report was last modified.
#[derive(Default)]
pub struct ReportFiles(BTreeMap<String, u64>);

impl ReportFiles {
    /// Reports are usually ignored by git, so apex's own listing would not have them.
    pub async fn find(package: &Package) -> Result<Self> {
        let Package { runner, directory } = package;
        if runner.reports.is_empty() {
            return Ok(Self::default());
        }

        let skipped = "( -name .git -o -name node_modules -o -name site-packages ) -prune";
        let mut find = Program::new(&["find", "."], directory);
        find = find.arguments(&Vec::from_iter(skipped.split(' ')));
        for glob in &runner.reports {
            let glob = format!("./{}", glob.trim_start_matches("./"));
            find = find.arguments(&["-o", "-type", "f", "-path", &glob, "-print0"]);
        }

        // A directory that cannot be read makes `find` fail, after it has listed the others.
        let listing = find.output().await?.stdout;
        let paths = String::from_utf8_lossy(&listing);
        let times = paths.split_terminator('\0').filter_map(|relative| {
            let path = disk::join(directory, relative);
            let modified = files::modified(&path).ok()?;
            Some((path, modified))
        });
        Ok(Self(times.collect()))
    }

    /// Returns those that are new or have changed, so that an old report never counts.
    pub fn written_since<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = &'a str> {
        let all = self.0.iter();
        let written = all.filter(|(path, modified)| before.0.get(*path) != Some(modified));
        written.map(|(path, _)| path.as_str())
    }
}
