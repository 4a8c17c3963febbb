//! Building the tools of this checkout: the bundled ones in `plugins/`, and those that tests use.
//!
//! A bundled tool is a folder `plugins/NAME` with a `Cargo.toml` and a manifest `NAME.toml`; its
//! component and manifest land beside that folder. The test tools have their own workspace, and
//! land in `target/guests`. All builds share one target folder, so that what they have in common is
//! built once. A folder with a `Makefile` in place of the `Cargo.toml` holds a tool in another
//! language.

use std::ffi::OsString;
use std::fmt;
use std::path::{Path, PathBuf};

use crate::files::{self, FileError};
use crate::languages::Makefile;
use crate::parallel::both;
use crate::process::ProcessError;
use crate::say::say;
use crate::toolchain::{self, TARGET};

/// The library that Rust tools are built on. It is not a tool itself.
const SDK: &str = "plugins/sdk";
/// The library of the tools that rewrite files.
const FORMATTING: &str = "plugins/formatting";
/// The library of the tools that run tests.
const RUNNERS: &str = "plugins/runners";
pub(crate) const LIBRARIES: [&str; 3] = [SDK, FORMATTING, RUNNERS];
/// The engine of one-file tools. It is built like a bundled tool, but has no manifest.
pub(crate) const ENGINE: &str = "script";
/// What a tool in Rust is built from, besides its own folder.
const RUST_SOURCES: &[&str] = &[
    "wit",
    SDK,
    FORMATTING,
    RUNNERS,
    "plugins/Cargo.toml",
    "plugins/Cargo.lock",
    "xtask/toolchains/rust.sh",
];
/// What a tool in another language may be built from, besides its own folder.
const FOREIGN_SOURCES: &[&str] = &[
    "wit",
    "plugins/todo/component",
    "tests/guests/go.mk",
    "tests/guests/js.mk",
    "tests/guests/python.mk",
];

/// One run of cargo, which builds one or more tools.
#[derive(Debug)]
struct Build {
    /// A word for its stamp.
    name: String,
    folder: PathBuf,
    /// Names of tools, with the folder of each.
    tools: Vec<(String, PathBuf)>,
    /// Where components and manifests land.
    out: PathBuf,
}

/// A tool in another language.
#[derive(Debug)]
struct Foreign {
    name: String,
    folder: PathBuf,
    makefile: Makefile,
}

/// Why the tools were not built.
#[derive(Debug)]
pub(crate) enum GuestError {
    /// A file could not be read or written.
    File(FileError),
    /// The build failed.
    Process(ProcessError),
    /// The build went well, and this component is not there.
    NoComponent { tool: String, folder: PathBuf },
    /// No folder in `plugins/` with that name holds a tool.
    NoTool(String),
}

/// Installs the compilers for the bundled tools, of which syntax needs the most. It may ask a
/// question, so it belongs before any long build.
pub(crate) fn set_up() -> Result<(), ProcessError> {
    let syntax = files::root().join("plugins/syntax");
    toolchain::of("rust")
        .arg("setup")
        .folder(&syntax)
        .run_quietly()
}

/// Builds the tools in Rust, which are those that `test` needs.
pub(crate) fn build_in_rust() -> Result<(), GuestError> {
    build_with(&[])
}

/// Also builds the tools in C, which `test --all` needs.
pub(crate) fn build() -> Result<(), GuestError> {
    build_with(&in_c()?)
}

/// Also builds the tools in Go, JavaScript and Python.
pub(crate) fn build_all() -> Result<(), GuestError> {
    build_with(&makefiles()?)
}

fn build_with(foreign: &[Foreign]) -> Result<(), GuestError> {
    // Before the threads start, because a package manager cannot run twice at once.
    for tool in foreign {
        if tool.changes()?.is_some() {
            tool.makefile.set_up()?;
        }
    }
    // The other languages' builds mostly use one core or wait for downloads.
    both(
        || bundled()?.iter().chain([&for_tests()?]).try_for_each(make),
        || foreign.iter().try_for_each(make_foreign),
    )?;
    Ok(())
}

/// Builds the tools in `plugins/` that have these names.
pub(crate) fn build_named(names: &[OsString]) -> Result<(), GuestError> {
    let (in_rust, foreign) = (bundled()?, makefiles()?);
    for name in names.iter().map(|name| name.to_string_lossy()) {
        if let Some(build) = in_rust.iter().find(|tool| tool.name == name) {
            make(build)?;
        } else if let Some(tool) = foreign.iter().find(|tool| tool.name == name) {
            tool.makefile.set_up()?;
            make_foreign(tool)?;
        } else {
            return Err(GuestError::NoTool(name.into_owned()));
        }
    }
    Ok(())
}

/// Runs the unit tests of the tools in C.
pub(crate) fn test_c() -> Result<(), GuestError> {
    test(&in_c()?)
}

/// Runs the unit tests of all tools that are not in Rust.
pub(crate) fn test_foreign() -> Result<(), GuestError> {
    test(&makefiles()?)
}

fn test(tools: &[Foreign]) -> Result<(), GuestError> {
    for tool in tools {
        tool.makefile.set_up()?;
        tool.makefile.make("test")?;
    }
    Ok(())
}

/// Builds the bundled tools in Rust only, and gives their names. Other languages need toolchains
/// of their own, which nobody wants to wait for who tries apex.
pub(crate) fn build_bundled() -> Result<Vec<String>, GuestError> {
    let bundled = bundled()?;
    for build in &bundled {
        make(build)?;
    }
    Ok(bundled.into_iter().map(|build| build.name).collect())
}

/// Returns the names of the bundled Rust tools.
pub(crate) fn bundled_names() -> Result<Vec<String>, GuestError> {
    Ok(bundled()?.into_iter().map(|tool| tool.name).collect())
}

/// Returns the names of the files that a build leaves in `plugins/`, the component first.
pub(crate) fn files_of(name: &str) -> Vec<String> {
    if name == ENGINE {
        return vec![format!("{name}.engine")];
    }
    vec![format!("{name}.wasm"), format!("{name}.toml")]
}

/// The bundled tools. Each is built alone, so that it gets only the features that it asks for.
fn bundled() -> Result<Vec<Build>, GuestError> {
    let out = files::root().join("plugins");
    let tools = tools_in(&out)?.into_iter();
    let build = |(name, folder): (String, PathBuf)| Build {
        name: name.clone(),
        tools: vec![(name, folder.clone())],
        folder,
        out: out.clone(),
    };
    Ok(tools.map(build).collect())
}

/// The tools that tests use: one workspace for all.
fn for_tests() -> Result<Build, GuestError> {
    let folder = files::root().join("tests/guests");
    let out = files::target().join("guests");
    Ok(Build {
        name: "for-tests".to_owned(),
        tools: tools_in(&folder)?,
        folder,
        out,
    })
}

/// The tools in other languages, including those that tests use.
fn makefiles() -> Result<Vec<Foreign>, GuestError> {
    let mut tools = Vec::new();
    for place in ["plugins", "tests/guests"] {
        for folder in files::list(&files::root().join(place))? {
            let name = folder.file_name().and_then(|name| name.to_str());
            if let Some(name) = name.map(str::to_owned)
                && let Some(makefile) = Makefile::of(&folder)
            {
                tools.push(Foreign {
                    name,
                    folder,
                    makefile,
                });
            }
        }
    }
    Ok(tools)
}

fn in_c() -> Result<Vec<Foreign>, GuestError> {
    let mut tools = makefiles()?;
    tools.retain(|tool| tool.makefile.is_c());
    Ok(tools)
}

impl Foreign {
    fn component(&self) -> PathBuf {
        self.folder.join(format!("{}.wasm", self.name))
    }

    fn stamp(&self) -> PathBuf {
        files::target().join(format!("guests-build/{}.stamp", self.name))
    }

    /// Returns the fingerprint of its sources if it needs to be built.
    fn changes(&self) -> Result<Option<String>, FileError> {
        let now = fingerprint(&self.folder, FOREIGN_SOURCES)?;
        let is_current = self.component().is_file() && files::read_or_empty(&self.stamp())? == now;
        Ok((!is_current).then_some(now))
    }
}

/// Builds a tool in another language if its sources have changed, and copies it into place.
fn make_foreign(tool: &Foreign) -> Result<(), GuestError> {
    let Foreign { name, folder, .. } = tool;
    if let Some(now) = tool.changes()? {
        tool.makefile.make(&format!("{name}.wasm"))?;
        files::write_if_changed(&tool.stamp(), now.as_bytes())?;
    }
    let is_bundled = folder.starts_with(files::root().join("plugins"));
    let out = if is_bundled {
        files::root().join("plugins")
    } else {
        files::target().join("guests")
    };
    land(name, folder, &tool.component(), &out)
}

/// The folders in a folder that hold a tool in Rust.
fn tools_in(folder: &Path) -> Result<Vec<(String, PathBuf)>, GuestError> {
    let mut tools = Vec::new();
    for path in files::list(folder)? {
        let Some(name) = path.file_name().and_then(|name| name.to_str()) else {
            continue;
        };
        let has_manifest = path.join(format!("{name}.toml")).is_file();
        let is_cargo = path.join("Cargo.toml").is_file();
        if is_cargo && (has_manifest || name == ENGINE) {
            tools.push((name.to_owned(), path));
        } else if is_cargo && !LIBRARIES.iter().any(|it| path.ends_with(it)) {
            let path = path.display();
            say(&format!(
                "skipping {path}: its manifest {name}.toml is missing"
            ));
        }
    }
    Ok(tools)
}

/// Runs a build if its sources or compiler have changed, and copies its components into place.
fn make(build: &Build) -> Result<(), GuestError> {
    let builds = files::target().join("guests-build");
    let stamp = builds.join(format!("{}.stamp", build.name));
    let components: Vec<PathBuf> = build
        .tools
        .iter()
        .map(|(name, _)| {
            let file = format!("{}.wasm", name.replace('-', "_"));
            builds.join(TARGET).join("release").join(file)
        })
        .collect();
    let now = fingerprint(&build.folder, RUST_SOURCES)? + &toolchain::describe_rust()?;
    let is_built = components.iter().all(|component| component.is_file());
    if !is_built || files::read_or_empty(&stamp)? != now {
        say(&format!("building {} for {TARGET}", build.folder.display()));
        let cargo = toolchain::of("rust").words("build --release --target-dir");
        cargo.arg(&builds).folder(&build.folder).run_quietly()?;
        // The state from before the build: what was saved while it ran is built next time.
        files::write_if_changed(&stamp, now.as_bytes())?;
    }
    for ((name, folder), component) in build.tools.iter().zip(&components) {
        land(name, folder, component, &build.out)?;
    }
    Ok(())
}

/// Describes the files in a folder and in these places of the checkout.
fn fingerprint(folder: &Path, shared: &[&str]) -> Result<String, FileError> {
    let shared = Vec::from_iter(shared.iter().map(|path| files::root().join(path)));
    let sources = shared.iter().map(PathBuf::as_path).chain([folder]);
    files::fingerprint(&Vec::from_iter(sources))
}

/// Puts a component and its manifest where they belong.
fn land(name: &str, folder: &Path, component: &Path, out: &Path) -> Result<(), GuestError> {
    if !component.is_file() {
        return Err(GuestError::NoComponent {
            tool: name.to_owned(),
            folder: folder.to_owned(),
        });
    }
    let names = files_of(name);
    let wasm = out.join(&names[0]);
    let mut is_new = files::install(component, &wasm)?;
    if let Some(manifest) = names.get(1) {
        is_new |= files::install(&folder.join(manifest), &out.join(manifest))?;
    }
    if is_new {
        say(&format!("updated {}", wasm.display()));
    }
    Ok(())
}

impl From<ProcessError> for GuestError {
    fn from(error: ProcessError) -> Self {
        Self::Process(error)
    }
}

impl From<FileError> for GuestError {
    fn from(error: FileError) -> Self {
        Self::File(error)
    }
}

impl fmt::Display for GuestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(error) => error.fmt(f),
            Self::Process(error) => error.fmt(f),
            Self::NoTool(name) => write!(f, "there is no tool in plugins/{name}"),
            Self::NoComponent { tool, folder } => write!(
                f,
                "building {folder} did not produce {tool}.wasm: its Cargo.toml must name the \
                 package `{tool}` and set `crate-type = [\"cdylib\"]`",
                folder = folder.display()
            ),
        }
    }
}
