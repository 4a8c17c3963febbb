//! The usual build command of the package that holds a file, from the `[builder.NAME]` tables.

use std::path::{Path, PathBuf};

use apex_replica::settings::conventions::{ConventionTable, Field};
use apex_replica::text::name::quote;

use crate::storage::files::name_of;

const MANIFEST_LEN_MAX: u64 = 1 << 20;

/// A builder, and a directory that it can build.
#[derive(Clone, Copy)]
pub(super) struct Build<'a> {
    /// Relative to the project's root.
    directory: &'a Path,
    builder: &'a ConventionTable<'a>,
    command: &'a str,
}

impl<'a> Build<'a> {
    /// Chooses among `directories`, which are relative to `root`, the nearest first.
    pub(super) fn find(
        builders: &'a [ConventionTable<'a>],
        root: &Path,
        directories: &'a [PathBuf],
    ) -> Option<Self> {
        let first_in = |directory: &'a PathBuf| {
            builders.iter().find_map(|builder| {
                let build = Self {
                    directory,
                    builder,
                    command: builder.text(Field::Command)?,
                };
                build.is_possible(root).then_some(build)
            })
        };
        let found = Vec::from_iter(directories.iter().filter_map(first_in));

        let is_preferred = |build: &&Self| !build.builder.has(Field::LastResort);
        let nearest = found.iter().find(is_preferred).or(found.first())?;
        if !nearest.builder.has(Field::Outermost) {
            return Some(*nearest);
        }

        let is_same = |build: &&Self| build.builder.name == nearest.builder.name;
        found.iter().rfind(is_same).copied()
    }

    /// Returns the command if a package of apex supplies it.
    pub(super) fn packaged_command(&self) -> Option<&str> {
        let is_packaged = self.builder.is_packaged(Field::Command);
        is_packaged.then_some(self.command)
    }

    /// Returns the line to run at the project's root.
    pub(super) fn line(&self) -> String {
        // `NextError` reads the directory from this line. The dot keeps `CDPATH` and options out.
        match name_of(self.directory).trim_end_matches('/') {
            "" => self.command.into(),
            name => format!("cd {} && {}", quote(&format!("./{name}")), self.command),
        }
    }

    fn is_possible(&self, root: &Path) -> bool {
        let has_text = |manifest: &Path, text: &str| {
            let bytes = apex_sys::file::read_bounded(manifest, MANIFEST_LEN_MAX);
            bytes.is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains(text))
        };
        let is_manifest = |name: &str| {
            let path = root.join(self.directory).join(name);
            let wanted = self.builder.text(Field::Contains);
            path.is_file() && wanted.is_none_or(|text| has_text(&path, text))
        };
        let is_here_or_above = |name: &str| {
            let mut directories = self.directory.ancestors();
            directories.any(|directory| root.join(directory).join(name).is_file())
        };

        let lock_file = self.builder.text(Field::LockFile);
        self.builder.list(Field::Files).any(is_manifest) && lock_file.is_none_or(is_here_or_above)
    }
}
