//! A user of one test: directories of its own, the built programs, and the daemon that they start.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder};
use std::io::{BufRead, BufReader, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::LazyLock;
use std::sync::Once;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use apex_core::timeouts::{self, Timeouts};

use super::artifacts::extensions;
pub use super::artifacts::{built, program, target, toolchains};
use super::{cache, deadlines, observations};

const OFFERED_PACKAGES: &str = "data/apex/packages/.offered";
/// The packages of the built-in catalogue, one in each line.
static PACKAGE_NAMES: LazyLock<String> = LazyLock::new(|| {
    let catalogue = Path::new(env!("CARGO_MANIFEST_DIR")).join("../plugins/catalogue");
    let files = fs::read_dir(catalogue).into_iter().flatten().flatten();
    let name = |file: fs::DirEntry| Some(file.path().file_stem()?.to_str()?.to_owned() + "\n");
    files.filter_map(name).collect()
});

/// The directory of a user's mock programs.
const PROGRAMS: &str = "mocks";

/// How long nothing may happen before a test has failed.
pub const PATIENCE: Duration = Duration::from_secs(60);
const PAUSE_BRIEF: Duration = Duration::from_millis(1);
/// The bounds of the usual pause between two attempts.
const PAUSE_MIN: Duration = Duration::from_millis(5);
const PAUSE_MAX: Duration = Duration::from_millis(100);
const COMPONENT_CACHE: &str = "cache/apex/components";
/// A smaller component compiles within a second or two.
const SLOW_COMPONENT_LEN: usize = 1 << 20;

/// The directories; gone when dropped, and the daemon with them.
#[derive(Debug)]
pub struct Home {
    path: PathBuf,
    timeouts: Timeouts,
}

/// What a command printed and how it ended.
#[derive(Debug)]
pub struct Ended {
    /// Its exit code; none when a signal ended it.
    pub code: Option<i32>,
    /// Its standard output.
    pub stdout: Vec<u8>,
    /// Its standard error.
    pub stderr: String,
}

impl Default for Home {
    fn default() -> Self {
        Self::new()
    }
}

impl Home {
    /// Returns a user that has nothing yet.
    #[must_use]
    pub fn new() -> Self {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        report_panics_at_once();
        // An earlier run with the same process ID may have left its directories behind.
        let path = loop {
            let number = NEXT.fetch_add(1, Ordering::Relaxed);
            let name = format!("apex-test-{}-{number}", std::process::id());
            let path = std::env::temp_dir().join(name);
            if !path.exists() {
                break path;
            }
        };
        let mut builder = DirBuilder::new();
        builder.mode(0o700).recursive(true);
        for name in [
            "run/apex",
            "state",
            "data",
            "config",
            "cache/apex",
            "plugins",
            "files",
        ] {
            builder.create(path.join(name)).unwrap();
        }
        // The offer of a package would cover the status row at an unforeseeable moment.
        builder
            .create(path.join(OFFERED_PACKAGES).parent().unwrap())
            .unwrap();
        fs::write(path.join(OFFERED_PACKAGES), &*PACKAGE_NAMES).unwrap();

        // Some tests rerun themselves as a user who cannot write to the target directory.
        if rustix::process::geteuid().as_raw() != super::ordinary::NOBODY {
            symlink(cache::directory(), path.join(COMPONENT_CACHE)).unwrap();
        }
        Self {
            path,
            timeouts: deadlines::for_new_homes(),
        }
    }

    /// Returns a user who does not share compiled components with the other tests.
    #[must_use]
    pub fn with_empty_cache() -> Self {
        let home = Self::new();
        fs::remove_file(home.path.join(COMPONENT_CACHE)).unwrap();
        home
    }

    /// Makes this a user to whom apex has not offered any package yet.
    pub fn expect_offers(&self) {
        fs::remove_file(self.path.join(OFFERED_PACKAGES)).unwrap();
    }

    /// The directory that everything of this user is in.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Where the socket, the lock and the log of the daemon are.
    #[must_use]
    pub fn runtime(&self) -> PathBuf {
        self.path.join("run/apex")
    }

    /// The daemon's socket.
    #[must_use]
    pub fn socket(&self) -> PathBuf {
        self.runtime().join("apexd.sock")
    }

    /// The directory that commands run in.
    #[must_use]
    pub fn files(&self) -> PathBuf {
        self.path.join("files")
    }

    /// Writes a file of the user and returns its path.
    pub fn file(&self, name: &str, bytes: &[u8]) -> PathBuf {
        let path = self.files().join(name);
        fs::write(&path, bytes).unwrap();
        path
    }

    /// Gives new sessions acme's layout and keys.
    pub fn use_acme_preset(&self) {
        self.write_settings("preset = 'acme'");
    }

    /// Makes new sessions tile all their windows, so that a test sees several at once.
    pub fn use_columns(&self) {
        self.write_settings("layout = 'columns'");
    }

    /// Opens every project in `main`.
    pub fn share_one_session(&self) {
        self.write_settings("session.per-project = 'off'");
    }

    fn write_settings(&self, text: &str) {
        let directory = self.path.join("config/apex");
        fs::create_dir_all(&directory).unwrap();
        fs::write(directory.join("settings.toml"), text).unwrap();
    }

    /// What tells the programs that they run for this user.
    #[must_use]
    pub fn environment(&self) -> Vec<(&'static str, PathBuf)> {
        let below = |name: &str| self.path.join(name);
        let mut variables = vec![
            ("HOME", below("")),
            ("XDG_RUNTIME_DIR", below("run")),
            ("XDG_STATE_HOME", below("state")),
            ("XDG_DATA_HOME", below("data")),
            ("XDG_CONFIG_HOME", below("config")),
            ("XDG_CACHE_HOME", below("cache")),
            // In place of the directory beside the program: no tool but those of the test.
            ("APEX_PLUGINS", below("plugins")),
            (timeouts::VARIABLE, self.timeouts.to_string().into()),
        ];
        if below(PROGRAMS).exists() {
            let path = std::env::var("PATH").unwrap();
            variables.push(("PATH", format!("{}:{path}", text(&below(PROGRAMS))).into()));
        }
        variables
    }

    /// Puts a script first on the `PATH` of every program that starts later.
    pub fn add_program(&self, name: &str, script: &str) {
        let path = self.path.join(PROGRAMS).join(name);
        fs::create_dir_all(self.path.join(PROGRAMS)).unwrap();

        // If this process wrote it, another thread's child could inherit the open file, and
        // running the script would then fail with "Text file busy".
        let arguments = ["-c", r#"printf %s "$0" >"$1""#, script, text(&path)];
        let mut write = self.program(Path::new("/bin/sh"), &arguments);
        assert!(write.status().unwrap().success());
        fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    }

    /// Puts a copy of a program in place as an installer does, in one step.
    pub fn install_program(&self, from: &Path, to: &Path) {
        let script = r#"mkdir -p "${2%/*}" && cp "$1" "$2.new" && mv "$2.new" "$2""#;
        let arguments = ["-c", script, "sh", text(from), text(to)];
        let status = self.program(Path::new("sh"), &arguments).status();
        assert!(status.unwrap().success());
    }

    /// Variables of whoever runs the tests that would change what the programs do.
    pub const FOREIGN: [&'static str; 9] = [
        "APEX_RUNTIME_DIR",
        "APEX_SESSION",
        "APEX_SSH",
        "APEXD",
        "APEX_LOG",
        "NO_COLOR",
        "COLORTERM",
        "DISPLAY",
        "WAYLAND_DISPLAY",
    ];

    /// A built program, to run for this user.
    #[expect(clippy::disallowed_methods, reason = "the one place of the harness")]
    pub fn program<S: AsRef<OsStr>>(&self, program: &Path, arguments: &[S]) -> Command {
        let mut command = Command::new(program);
        for variable in Self::FOREIGN {
            command.env_remove(variable);
        }
        command
            .args(arguments)
            .current_dir(self.files())
            .envs(self.environment())
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    /// A command of the built `apex` for this user.
    pub fn command<S: AsRef<OsStr>>(&self, arguments: &[S]) -> Command {
        self.program(&program("apex"), arguments)
    }

    /// Runs a command to its end.
    pub fn run<S: AsRef<OsStr>>(&self, arguments: &[S]) -> Ended {
        observations::record();
        Ended::new(self.command(arguments).output().unwrap())
    }

    /// Runs a command that must work, and returns what it printed.
    #[track_caller]
    pub fn ok<S: AsRef<OsStr>>(&self, arguments: &[S]) -> String {
        let ended = self.run(arguments);
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
        assert_eq!(ended.stderr, "");
        ended.text()
    }

    /// Waits until everything that the daemon has done is on its disk: what it answers waits for
    /// that.
    #[track_caller]
    pub fn wait_kept(&self) {
        self.ok(&["notify", "--level", "debug", "kept"]);
    }

    /// Returns the id of the first window whose name ends with `suffix`. It must exist already.
    #[track_caller]
    pub fn window_id(&self, suffix: &str) -> String {
        self.find_window(suffix).unwrap()
    }

    /// Like [`Self::window_id`], for a window that a UI may show before the daemon knows of it.
    #[track_caller]
    pub fn wait_window_id(&self, suffix: &str) -> String {
        let patience = Patience::new();
        loop {
            match self.find_window(suffix) {
                Ok(id) => return id,
                Err(why) => patience.check(|| why),
            }
        }
    }

    #[track_caller]
    fn find_window(&self, suffix: &str) -> Result<String, String> {
        let listed = self.json(&["window", "ls", "--json"]);
        let mut windows = listed.as_array().unwrap().iter();
        windows
            .find(|it| it["name"].as_str().unwrap().ends_with(suffix))
            .map(|window| window["id"].to_string())
            .ok_or_else(|| format!("no window's name ends with {suffix}: {listed}"))
    }

    /// Runs a git command that must succeed.
    #[track_caller]
    pub fn git(&self, arguments: &[&str]) {
        drop(self.git_output(arguments));
    }

    /// Runs a git command that must succeed, and returns what it printed.
    #[must_use]
    #[track_caller]
    pub fn git_output(&self, arguments: &[&str]) -> String {
        let identity = ["-c", "user.name=Ada", "-c", "user.email=ada@example.org"];
        let mut git = self.program(Path::new("git"), &identity);
        // A git hook that runs the tests sets these to the checkout's own repository.
        for variable in ["GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"] {
            git.env_remove(variable);
        }
        let ended = Ended::new(git.args(arguments).output().unwrap());
        assert_eq!(ended.code, Some(0), "{}{}", ended.text(), ended.stderr);
        ended.text()
    }

    /// Commits the user's files to a new git repository.
    pub fn commit_files(&self) {
        self.git(&["init"]);
        self.git(&["add", "."]);
        self.git(&["commit", "-m", "Add the files"]);
    }

    /// Runs a command that must work and print JSON.
    #[track_caller]
    pub fn json<S: AsRef<OsStr>>(&self, arguments: &[S]) -> serde_json::Value {
        serde_json::from_str(&self.ok(arguments)).unwrap()
    }

    /// The directory that the daemon watches for tools, as the one beside the program.
    #[must_use]
    pub fn plugins(&self) -> PathBuf {
        self.path.join("plugins")
    }

    /// Installs a built tool: the manifest first, so that it is complete when it is seen.
    #[track_caller]
    pub fn install(&self, tool: &str) {
        for end in extensions(tool) {
            let (file, bytes) = (format!("{tool}.{end}"), built(tool, end));
            match *end {
                "js" => self.precompile_script_engine(),
                "wasm" => self.precompile(&bytes),
                _ => {}
            }
            fs::write(self.plugins().join(&file), bytes).unwrap();
        }
    }

    /// Compiles a large component into the shared cache, so that no timed wait includes that work.
    pub fn precompile(&self, component: &[u8]) {
        if component.len() >= SLOW_COMPONENT_LEN {
            self.check_once("tool.wasm", component);
        }
    }

    /// Does the same for the engine that all one-file tools share.
    pub fn precompile_script_engine(&self) {
        self.check_once("tool.js", b"// apex-tool\n// summary = 'A test.'\n");
    }

    /// Runs `apex tool check`, which compiles a tool, unless this user has a cache of their own.
    fn check_once(&self, name: &str, bytes: &[u8]) {
        if !self.path.join(COMPONENT_CACHE).is_symlink() {
            return;
        }
        cache::compile_once(bytes, || {
            let home = Self::new();
            home.file(name, bytes);
            if name.ends_with(".wasm") {
                home.file("tool.toml", &built("trap", "toml"));
            }
            home.ok(&["tool", "check", name]);
        });
    }

    /// Installs a built tool and grants what it asks for.
    #[track_caller]
    pub fn add_tool(&self, tool: &str) {
        self.install(tool);
        self.ok(&["tool", "grant", tool]);
    }

    /// Installs the bundled tool and grants what it asks for.
    #[track_caller]
    pub fn add_tidy(&self) {
        self.add_tool("tidy");
    }

    /// What `apex tools` says of a tool; none when it is not listed.
    #[track_caller]
    pub fn tool(&self, name: &str) -> Option<serde_json::Value> {
        let tools = self.json(&["tools", "--json"]);
        let tools = tools.as_array().unwrap();
        tools.iter().find(|tool| tool["name"] == name).cloned()
    }

    /// Asks for the tools until one is so, and returns it. Nobody tells of what tools do between
    /// entries, so it is asked for; each answer is as of a look at the directories of its own.
    #[track_caller]
    pub fn wait_tool(
        &self,
        name: &str,
        is_so: impl Fn(&serde_json::Value) -> bool,
    ) -> serde_json::Value {
        let patience = Patience::new();
        loop {
            let tool = self.tool(name);
            if let Some(tool) = tool.as_ref().filter(|tool| is_so(tool)) {
                return tool.clone();
            }
            patience.check(|| format!("the tool {name} is not as expected: {tool:#?}"));
        }
    }

    /// Starts the daemon in the foreground, as a service manager would, and returns once it
    /// listens.
    pub fn daemon(&self) -> Daemon {
        self.daemon_of(|_| {})
    }

    /// As [`Self::daemon`], in surroundings that `change` makes.
    pub fn daemon_of(&self, change: impl FnOnce(&mut Command)) -> Daemon {
        let plugins = self.plugins();
        let arguments = [OsStr::new("--plugins"), plugins.as_os_str()];
        let mut command = self.program(&program("apexd"), &arguments);
        let log = fs::File::create(self.runtime().join("apexd.log")).unwrap();
        command.stderr(log);
        change(&mut command);
        Self::start(command)
    }

    /// The daemon without tools, started by a shell that does something before and keeps its
    /// process: so no unsafe code is needed.
    #[must_use]
    pub fn daemon_after(&self, before: &str) -> Command {
        let script = format!("{before}; exec \"$0\" --no-tools \"$@\"");
        let apexd = program("apexd");
        let arguments = [OsStr::new("-c"), OsStr::new(&script), apexd.as_os_str()];
        self.program(Path::new("/bin/sh"), &arguments)
    }

    /// The daemon with a socket handed over, as a service manager does it.
    pub fn daemon_on(&self, socket: impl Into<OwnedFd>) -> Command {
        let before = "export LISTEN_PID=$$ LISTEN_FDS=1; exec 3<&0 </dev/null";
        let mut command = self.daemon_after(before);
        command.stdin(Stdio::from(socket.into()));
        command
    }

    /// Starts a daemon, and returns once it listens.
    #[must_use]
    pub fn start(mut command: Command) -> Daemon {
        let mut child = command.spawn().unwrap();
        let mut line = String::new();
        let mut stdout = BufReader::new(child.stdout.take().unwrap());
        stdout.read_line(&mut line).unwrap();
        assert!(line.starts_with("ready "), "apexd said {line:?}");
        Daemon(child)
    }

    /// What the daemon said on standard error.
    #[must_use]
    pub fn log(&self) -> String {
        fs::read_to_string(self.runtime().join("apexd.log")).unwrap_or_default()
    }
}

impl Drop for Home {
    fn drop(&mut self) {
        if let Some(pid) = super::processes::listener(&self.socket())
            && pid != rustix::process::getpid()
        {
            rustix::process::kill_process(pid, rustix::process::Signal::KILL).ok();
        }
        if std::thread::panicking() {
            let stderr = std::io::stderr();
            writeln!(stderr.lock(), "---- apexd.log ----\n{}", self.log()).ok();
        }

        // A terminal's holder creates its socket again, which would stop the removal halfway.
        let aside = self.path.with_extension("removed");
        let is_moved = fs::rename(&self.path, &aside).is_ok();
        fs::remove_dir_all(if is_moved { &aside } else { &self.path }).ok();
    }
}

/// A daemon that a test started; killed when dropped.
#[derive(Debug)]
pub struct Daemon(Child);

impl Daemon {
    /// Its process.
    #[must_use]
    pub fn pid(&self) -> u32 {
        self.0.id()
    }

    /// Waits until it ends by itself, and returns whether it says that all is well.
    #[must_use]
    pub fn wait(mut self) -> bool {
        self.0.wait().unwrap().success()
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        self.0.kill().ok();
        self.0.wait().ok();
    }
}

impl Ended {
    /// Returns how a process ended.
    #[must_use]
    pub fn new(output: Output) -> Self {
        Self {
            code: output.status.code(),
            stdout: output.stdout,
            stderr: String::from_utf8(output.stderr).unwrap(),
        }
    }

    /// Returns what it printed.
    #[must_use]
    pub fn text(&self) -> String {
        String::from_utf8(self.stdout.clone()).unwrap()
    }
}

/// Writes a failure's message beside the daemon's log. The test runner shows it only at the end.
fn report_panics_at_once() {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let usual = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |failure| {
            writeln!(std::io::stderr().lock(), "---- {failure}").ok();
            usual(failure);
        }));
    });
}

/// How long something that is asked for again and again may take before a test has failed.
#[derive(Debug)]
pub struct Patience(Instant);

impl Default for Patience {
    fn default() -> Self {
        Self::new()
    }
}

impl Patience {
    /// Returns all of it.
    #[must_use]
    #[expect(
        clippy::disallowed_methods,
        reason = "bounds only how long a test that fails takes to say so"
    )]
    pub fn new() -> Self {
        Self(Instant::now())
    }

    /// Pauses before the next attempt. The pause grows, because many attempts start a process.
    ///
    /// # Panics
    /// When it has come to its end, with these words.
    #[track_caller]
    #[expect(clippy::disallowed_methods, reason = "leaves the CPU to the programs")]
    pub fn check(&self, why: impl FnOnce() -> String) {
        self.check_without_pause(why);
        std::thread::sleep((self.0.elapsed() / 8).clamp(PAUSE_MIN, PAUSE_MAX));
    }

    /// Like [`Self::check`], for a cheap attempt that must catch a job before it ends.
    #[track_caller]
    #[expect(clippy::disallowed_methods, reason = "leaves the CPU to the programs")]
    pub fn check_briefly(&self, why: impl FnOnce() -> String) {
        self.check_without_pause(why);
        std::thread::sleep(PAUSE_BRIEF);
    }

    /// Like [`Self::check`], for a loop that blocks by itself.
    #[track_caller]
    pub fn check_without_pause(&self, why: impl FnOnce() -> String) {
        assert!(self.0.elapsed() < PATIENCE, "{}", why());
    }
}

/// A path as an argument.
#[must_use]
pub fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

/// Returns the text on the screen that shows that a file's window is visible: the end of its name,
/// and the first command of its tag.
#[must_use]
pub fn tag_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().display().to_string()
}
