//! The templates of `apex tool new`, built with their own Makefiles. The Rust template is tested
//! with the installation, in `xtask/tests/setup/install.rs`.
//!
//! Each language has a probe in `tests/data/templates`, which replaces the template's tool to use
//! more of its SDK.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use apex_tests::harness::home::program;
use apex_tests::harness::{Ended, Home, is_left_to_long};

/// A new project named `probe`.
pub(super) struct Project {
    directory: PathBuf,
    home: Home,
}

impl Project {
    pub(super) fn new(language: &str) -> Self {
        let home = Home::new();
        home.ok(&["tool", "new", "--lang", language, "probe"]);
        let directory = home.files().join("with space");
        fs::rename(home.files().join("probe"), &directory).unwrap();
        Self { directory, home }
    }

    /// Runs make with the real home directory, where the compilers keep their caches.
    #[expect(clippy::disallowed_methods, reason = "make is not one of our programs")]
    fn make(&self, goal: &str) {
        // `env` gives only apex the private directories.
        let variables = self.home.environment().into_iter();
        let variables = variables.map(|(name, path)| format!("{name}='{}' ", path.display()));
        let apex = program("apex");
        let apex = format!("env {}'{}'", variables.collect::<String>(), apex.display());
        let mut make = std::process::Command::new("make");
        make.arg(goal).env("APEX", apex);
        let ended = Ended::new(make.current_dir(&self.directory).output().unwrap());
        assert_eq!(ended.code, Some(0), "{}{}", ended.text(), ended.stderr);
    }

    /// Returns the component that results from another text in a source file.
    pub(super) fn build(&self, source: &str, text: &str) -> Vec<u8> {
        fs::write(self.directory.join(source), text).unwrap();
        self.make("probe.wasm");
        fs::read(self.directory.join("probe.wasm")).unwrap()
    }

    /// Builds the probe in place of a source file, and runs its script.
    fn probe(&self, source: &str) {
        let probe = Path::new("probe").with_extension(Path::new(source).extension().unwrap());
        fs::write(self.directory.join("probe.toml"), fixture("probe.toml")).unwrap();
        self.build(source, &fixture(probe));
        self.run(&fixture("probe.test"));
    }

    /// Checks that the probe fails with its own line, at once and later, and keeps its state.
    fn check_faults(&self, source: &str, kind: &str) {
        let text = fs::read_to_string(self.directory.join(source)).unwrap();
        let index = text.lines().position(|line| line.ends_with("The fault."));
        let line = index.unwrap() + 1;

        self.run(&format!(
            "allow process.run\nfile a.txt text\ntimeout 60\nopen a.txt\n\
             run Break\nexpect screen contains {source}:{line}:\n\
             run BreakLater\nexpect screen contains {kind}: fault 2\n"
        ));
    }

    /// Checks that a waiting command gets neither its body nor its text once that has changed.
    fn check_stale_text(&self) {
        self.run(
            "allow process.run\nfile a.txt text\ntimeout 60\nopen a.txt\nrun Stale\n\
             expect log contains stale 8 5\n",
        );
    }

    fn run(&self, script: &str) {
        self.home.file("script.test", script.as_bytes());
        self.home
            .ok(&["tool", "test", "with space/probe.wasm", "script.test"]);
    }
}

pub(super) fn fixture(name: impl AsRef<Path>) -> String {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    fs::read_to_string(tests.join("data/templates").join(name)).unwrap()
}

fn check_new_project(language: &str, source: &str) -> Project {
    let project = Project::new(language);
    project.make("test");
    project.probe(source);
    project
}

#[test]
fn a_new_project_in_c_passes_its_tests_and_its_sdk_delivers_events() {
    let project = check_new_project("c", "src/tool.c");
    project.check_stale_text();

    let component = fs::read(project.directory.join("probe.wasm")).unwrap();
    let component = String::from_utf8_lossy(&component);
    let has_lines = component.contains(".debug_line") && component.contains("src/tool.c");
    assert!(has_lines, "a crash would have no file and line");
}

/// `apex tool sdk` updates the SDK of an older project, but not the standard in its Makefile.
#[test]
#[expect(clippy::disallowed_methods, reason = "clang is not our program")]
fn the_c_sdk_is_valid_c11() {
    let project = Project::new("c");
    let options = "--target=wasm32-wasi -std=gnu11 -Werror -Wno-deprecated -fsyntax-only";
    let mut clang = std::process::Command::new("clang");
    clang.args(options.split(' ')).args(["-Isdk", "-Isdk/api"]);
    clang.args(["sdk/exports.c", "sdk/helpers.c", "sdk/api/apex.c"]);
    let ended = Ended::new(clang.current_dir(&project.directory).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
}

#[test]
fn new_projects_in_other_languages_pass_their_tests_and_their_sdks_deliver_events() {
    if is_left_to_long("languages") {
        return;
    }
    check_new_project("js", "src/tool.ts").check_faults("src/tool.ts", "RangeError");

    let go = check_new_project("go", "main.go");
    go.check_faults("main.go", "panic");
    go.check_stale_text();

    let python = check_new_project("python", "src/tool.py");
    python.check_faults("src/tool.py", "ValueError");
    python.run(&fixture("python.test"));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "Python is not our program")]
fn the_python_sdk_survives_exceptions_and_imports_late() {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/templates/test_python_sdk.py");
    let mut python = std::process::Command::new("python3");
    let ended = Ended::new(python.arg("-B").arg(tests).output().unwrap());
    assert_eq!(ended.code, Some(0), "{}", ended.stderr);
}

#[test]
fn pythons_http_clients_reach_the_granted_servers_and_no_others() {
    if is_left_to_long("languages") {
        return;
    }
    let project = Project::new("python");
    let home = &project.home;

    // The servers exit with their input, so also if this test fails.
    let script = home.file("servers.py", fixture("servers.py").as_bytes());
    let mut python = home.program("python3".as_ref(), &[script]);
    let python = python.stdin(Stdio::piped()).stderr(Stdio::null());
    let mut servers = python.spawn().unwrap();
    let mut lines = BufReader::new(servers.stdout.take().unwrap()).lines();
    let ports = lines.next().unwrap().unwrap();

    let (granted, _forbidden) = ports.rsplit_once(' ').unwrap();
    let want = |port| format!("{{ cap = 'net.connect', scope = '127.0.0.1:{port}' }}");
    let manifest = format!(
        "id = 'a.b'\nversion = '1'\nsummary = 's'\nwant = [{}]\n\
         limits = {{ memory-mib = 256, call-ms = 10000 }}",
        Vec::from_iter(granted.split(' ').map(want)).join(", ")
    );
    let packages = "httpx==0.29.0\nrequests==2.34.2\n";
    fs::write(project.directory.join("probe.toml"), manifest).unwrap();
    fs::write(project.directory.join("requirements.txt"), packages).unwrap();
    project.build("src/tool.py", &fixture("libraries.py"));

    project.run(&format!(
        "allow net.connect\nenv SSL_CERT_FILE={}\nfile a.txt text\ntimeout 120\nopen a.txt\n\
         run Libraries {ports}\nexpect log contains checked all\n",
        home.files().join("cert").display()
    ));
    assert!(servers.wait().unwrap().success());
}

#[test]
fn go_reads_the_variables_and_files_that_are_granted_and_no_others() {
    if is_left_to_long("languages") {
        return;
    }
    let project = Project::new("go");
    project.probe("main.go");
    let open = project.home.files().join("open");
    fs::create_dir(&open).unwrap();
    let granted = project.home.file("open/a", b"granted\n");
    let secret = project.home.file("secret", b"secret\n");
    let wants = format!(
        "want = [\n{{ cap = 'env', scope = 'PROBE', optional = true }},\n\
         {{ cap = 'dir.read', scope = '{}', optional = true }},",
        open.display()
    );
    let manifest = fixture("probe.toml").replace("want = [", &wants);
    fs::write(project.directory.join("probe.toml"), manifest).unwrap();
    let options = "allow process.run dir.read\nenv PROBE=value\n";
    let step = |path: &Path, expected: &str| {
        format!(
            "run System {}\nexpect screen contains got {expected} home=false written=false\n",
            path.display()
        )
    };
    let start = format!("{options}file a.txt text\nopen a.txt\n");
    let steps = [
        step(&granted, "[value granted] read=true entries=1"),
        step(&secret, "[value ] read=false entries=0"),
    ];
    project.run(&format!("{start}{}", steps.concat()));
    let denied = step(&granted, "[ ] read=false entries=0");
    project.run(&format!("grant needed\n{start}{denied}"));
}

/// Returns the first block of code in a language on a page.
fn example(page: &str, language: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let page = fs::read_to_string(root.join(page)).unwrap();
    let (_, rest) = page.split_once(&format!("```{language}\n")).unwrap();
    rest.split_once("```").unwrap().0.into()
}

#[test]
fn the_guides_tools_ask_run_a_program_and_show_a_panel() {
    if is_left_to_long("languages") {
        return;
    }
    let page = "docs/tools/awaiting.md";
    for (language, block, source) in [
        ("rust", "rust", "src/lib.rs"),
        ("python", "python", "src/tool.py"),
        ("js", "js file=mentions.js", "src/tool.ts"),
    ] {
        let project = Project::new(language);
        let manifest = format!(
            "id = 'a.b'\nversion = '1'\nsummary = 's'\n{}",
            example(page, "toml")
        );
        fs::write(project.directory.join("probe.toml"), manifest).unwrap();
        project.build(source, &example(page, block));
        project.run(&fixture("mentions.test"));
    }
}

#[test]
fn an_async_command_cannot_use_its_selection_with_later_text() {
    if is_left_to_long("languages") {
        return;
    }
    let project = Project::new("rust");
    fs::write(project.directory.join("probe.toml"), fixture("probe.toml")).unwrap();
    project.build("src/lib.rs", &fixture("stale.rs"));
    project.run(
        "allow process.run\nfile a.txt text\nopen a.txt\nrun Twice\n\
         expect screen contains has changed since the command started\n\
         expect buffer a.txt contains second first text\n",
    );
}

#[test]
fn the_smallest_tool_needs_no_sdk() {
    if is_left_to_long("languages") {
        return;
    }
    let project = Project::new("rust");
    project.home.ok(&["tool", "wit", "with space/wit"]);
    let package = format!(
        "[package]\nname = 'probe'\nedition = '2024'\n{}",
        example("wit/README.md", "toml")
    );
    fs::write(project.directory.join("Cargo.toml"), package).unwrap();
    fs::write(
        project.directory.join("probe.toml"),
        "id = 'a.b'\nversion = '1'\nsummary = 's'",
    )
    .unwrap();

    project.build("src/lib.rs", &example("wit/README.md", "rust"));
    project.run("file a.txt text\nopen a.txt\nrun Hello\nexpect screen contains Hello, world\n");
}

/// In these languages, a missing export is not noticed until apex calls it.
#[test]
fn the_go_and_python_sdks_cover_the_whole_world() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let read = |path: &str| fs::read_to_string(root.join(path)).unwrap();
    let worlds = read("wit/worlds.wit");
    let (_, world) = worlds.split_once("world full-tool").unwrap();
    let python = read("plugins/sdks/python/apex/__init__.py");
    let names = |keyword| {
        let lines = world.lines().map(str::trim);
        lines.filter_map(move |line| line.strip_prefix(keyword)?.strip_suffix(';'))
    };
    for import in names("import ") {
        let module = format!("\"{}\",", import.replace('-', "_"));
        assert!(python.contains(&module), "Python lacks {import}");
    }
    let letters = |text: &str| text.to_lowercase().replace(['-', '_', '.'], "");
    let go = letters(&(read("plugins/sdks/go/exports.go") + &read("plugins/sdks/go/listeners.go")));
    let python = letters(&read("plugins/sdks/python/apex_exports.py"));
    let files = fs::read_dir(root.join("wit")).unwrap();
    let wit = files.map(|file| fs::read_to_string(file.unwrap().path()).unwrap());
    let wit: String = wit.collect();
    for export in names("export ") {
        let (_, body) = wit.split_once(&format!("interface {export} {{")).unwrap();
        let lines = body.lines().take_while(|line| *line != "}");
        for (function, _) in lines.filter_map(|line| line.trim().split_once(": func(")) {
            let (interface, name) = (letters(export), letters(function));
            let in_go = go.contains(&format!("{interface}{name} = "));
            let in_python = python.contains(&format!("def {name}(self"));
            assert!(in_go && in_python, "{export}.{function}");
        }
    }
}
