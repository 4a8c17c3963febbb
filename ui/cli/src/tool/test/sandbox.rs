//! The temporary directories and the environment of one test.

use std::ffi::OsString;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use apex_replica::timeouts;
use apex_sys::xdg::{self, Base};

const PREFIX: &str = "apex-tool-test-";
/// In a longer temporary directory, the path of the daemon's socket might not fit.
const PARENT_LEN_MAX: usize = 60;
/// The variables that a test inherits besides `PATH`.
const INHERITED: [&str; 7] = [
    "USER",
    "LOGNAME",
    "LANG",
    "LC_ALL",
    "LC_CTYPE",
    "TZ",
    timeouts::VARIABLE,
];
/// The project is a repository of its own, so that no directory above it can count as its root.
const FILES: [(&str, &str); 2] = [
    ("project/.git/HEAD", "ref: refs/heads/main\n"),
    (
        "home/.gitconfig",
        "[user]\n\tname = Test\n\temail = test@example.org\n",
    ),
];
const DIRECTORIES: [&str; 5] = [
    "project/.git/objects",
    "project/.git/refs",
    "home/.cache",
    "plugins",
    "tmp",
];

/// A directory with a home and a project. Dropping this removes it.
pub(super) struct Sandbox {
    root: PathBuf,
}

impl Sandbox {
    pub(super) fn create() -> io::Result<Self> {
        let parent = env::temp_dir().canonicalize().ok();
        let parent = parent.filter(|parent| parent.as_os_str().len() <= PARENT_LEN_MAX);
        let parent = parent.map_or_else(|| fs::canonicalize("/tmp"), Ok)?;
        let root = parent.join(format!(
            "{PREFIX}{:08x}",
            uuid::Uuid::new_v4().as_fields().0
        ));
        fs::DirBuilder::new().mode(0o700).create(&root)?;
        let sandbox = Self { root };
        for directory in DIRECTORIES {
            fs::create_dir_all(sandbox.root.join(directory))?;
        }
        for (path, text) in FILES {
            fs::write(sandbox.root.join(path), text)?;
        }
        // Without the user's cache, the test only takes longer.
        if let Some(cache) = Base::Cache.apex(xdg::environment)
            && apex_sys::private::create_dir(&cache).is_ok()
        {
            symlink(cache, sandbox.root.join("home/.cache/apex"))?;
        }
        Ok(sandbox)
    }

    /// Returns the sandbox whose [`Self::environment`] this process has, if there is one.
    pub(super) fn of_process() -> Option<Self> {
        let runtime = PathBuf::from(env::var_os("APEX_RUNTIME_DIR")?);
        let root = runtime.parent()?;
        let is_sandbox = root.file_name()?.to_str()?.starts_with(PREFIX)
            && xdg::home(xdg::environment)? == root.join("home");
        is_sandbox.then(|| Self { root: root.into() })
    }

    pub(super) fn project(&self) -> PathBuf {
        self.root.join("project")
    }

    pub(super) fn config(&self) -> PathBuf {
        self.root.join("home/.config/apex")
    }

    /// Returns where the daemon installs its copy of a tool's file.
    pub(super) fn copy_of(&self, tool: &Path) -> PathBuf {
        let plugins = self.root.join("home/.local/share/apex/plugins");
        plugins.join(tool.file_name().unwrap_or_default())
    }

    /// Returns the file for the output of shell commands.
    pub(super) fn shell_output(&self) -> PathBuf {
        self.root.join("output")
    }

    /// Returns all variables of the test's processes. Its `apex` and `apexd` are the given ones.
    pub(super) fn environment(&self, apex: &Path, apexd: &Path) -> Vec<(&'static str, OsString)> {
        let own = [
            ("HOME", "home"),
            ("TMPDIR", "tmp"),
            ("APEX_RUNTIME_DIR", "run"),
            // An empty directory takes the place of the bundled tools.
            ("APEX_PLUGINS", "plugins"),
        ];
        let own = own.map(|(name, directory)| (name, self.root.join(directory).into_os_string()));
        let path = env::var_os("PATH").unwrap_or_default();
        let directories = apex.parent().map(Path::to_owned).into_iter();
        let with_apex = env::join_paths(directories.chain(env::split_paths(&path)));
        let mut variables = vec![
            ("PATH", with_apex.unwrap_or(path)),
            ("APEXD", apexd.into()),
            ("SHELL", "/bin/sh".into()),
            ("BROWSER", "true".into()),
        ];
        variables.extend(own);
        let inherited = INHERITED.into_iter();
        variables.extend(inherited.filter_map(|name| Some((name, env::var_os(name)?))));
        variables
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        if fs::remove_dir_all(&self.root).is_err() {
            make_writable(&self.root);
            fs::remove_dir_all(&self.root).ok();
        }
    }
}

/// Makes a directory and those below it writable, without following links.
fn make_writable(directory: &Path) {
    fs::set_permissions(directory, fs::Permissions::from_mode(0o700)).ok();
    for entry in directory.read_dir().into_iter().flatten().flatten() {
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            make_writable(&entry.path());
        }
    }
}
