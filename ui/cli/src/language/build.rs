//! Builds a recipe's package in the user's cache.
//!
//! Only the grammar's C files are compiled, and only to WebAssembly. Its crate's build script and
//! dependencies never run.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::{fs, io};

use apex_sys::xdg::{self, Base};
use serde::Deserialize;
use tokio::process::Command;

use super::recipe::{self, Crate, Origin, Recipe};
use crate::output::complain;
use crate::sources;

type Result<T> = std::result::Result<T, String>;

/// The build directory. Other builds wait until this is dropped.
pub(super) struct Workshop {
    root: PathBuf,
    _lock: fs::File,
}

/// The parts of `cargo metadata` and of `Cargo.lock` that describe crates.
#[derive(Deserialize)]
struct Listing {
    #[serde(alias = "package")]
    packages: Vec<Listed>,
}

#[derive(Deserialize)]
struct Listed {
    name: String,
    version: String,
    manifest_path: Option<PathBuf>,
    checksum: Option<String>,
}

impl Workshop {
    pub(super) fn open() -> Result<Self> {
        let cache = Base::Cache.apex(xdg::environment);
        let root = cache
            .ok_or("there is no cache directory; set HOME")?
            .join("languages");
        let open = || {
            apex_sys::private::create_dir(&root)?;
            let lock = fs::File::open(&root)?;
            if lock.try_lock().is_err() {
                complain("apex: waiting for another `apex language add`\n");
                lock.lock()?;
            }
            sources::unpack(&root.join("sources"))?;
            Ok(lock)
        };
        let lock = open().map_err(cannot_write(&root))?;
        Ok(Self { root, _lock: lock })
    }

    /// Compiles a recipe's grammar, and returns the path of its package's manifest.
    pub(super) async fn build(&self, recipe: &Recipe) -> Result<PathBuf> {
        let lacking = "a compiler is missing; install it as shown above, and try again";
        run(self.compiler().arg("setup"), lacking).await?;
        let root = match &recipe.grammar.origin {
            Origin::Crate(origin) => self.fetch(origin).await?,
            Origin::Path(path) => path.clone(),
        };
        let sources = root.join(&recipe.grammar.directory);
        check_sources(&sources)?;

        let language = &recipe.language;
        let manifest = self.write_manifest(language, &recipe.manifest(&root)?)?;
        for (name, text) in recipe.queries(&root)? {
            write(&manifest.with_file_name("queries").join(name), text)?;
        }

        let mut compiler = self.compiler();
        compiler
            .arg("grammar")
            .arg(&sources)
            .arg(entry_point(&sources)?);
        compiler.arg(manifest.with_file_name(format!("tree-sitter-{language}.wasm")));
        run(&mut compiler, "the build failed; see the messages above").await?;
        Ok(manifest)
    }

    /// Writes the manifest of a language's package into a directory of its own.
    pub(super) fn write_manifest(&self, language: &str, text: &str) -> Result<PathBuf> {
        let tool = recipe::tool(language);
        let manifest = self.root.join(format!("packages/{tool}/{tool}.toml"));
        write(&manifest, text).map(|()| manifest)
    }

    /// Has cargo download a crate, with the user's mirrors and proxies, and returns its directory.
    async fn fetch(&self, origin: &Crate) -> Result<PathBuf> {
        let Crate {
            name,
            version,
            sha256,
        } = origin;
        let directory = self.root.join("fetch");
        let manifest = format!(
            "[workspace]\n[package]\nname = 'fetch'\nedition = '2024'\n[lib]\npath = 'none.rs'\n\
             [dependencies]\n{name} = '={version}'\n"
        );
        write(&directory.join("Cargo.toml"), manifest)?;
        let mut cargo = Command::new("cargo");
        cargo.args(["metadata", "--quiet", "--format-version=1"]);
        let failure = format!("cargo cannot download {name} {version}; see the messages above");
        let metadata = run(
            cargo.current_dir(&directory).stdout(Stdio::piped()),
            &failure,
        )
        .await?;
        let find = |listing: Option<Listing>| {
            let mut crates = listing?.packages.into_iter();
            crates.find(|it| it.name == *name && it.version == *version)
        };
        // cargo has compared the download with the checksum in its lock file.
        let lock = fs::read_to_string(directory.join("Cargo.lock")).unwrap_or_default();
        let found = find(toml::from_str(&lock).ok()).and_then(|it| it.checksum);
        let found = found.unwrap_or_else(|| "unknown".into());
        if !found.eq_ignore_ascii_case(sha256) {
            return Err(format!(
                "the sha256 of {name} {version} is {found}, but the recipe expects {sha256:?}"
            ));
        }
        let path = find(serde_json::from_slice(&metadata).ok()).and_then(|it| it.manifest_path);
        path.and_then(|it| Some(it.parent()?.into())).ok_or(failure)
    }

    /// Returns the script that compiles for WebAssembly, or says which compiler is missing.
    fn compiler(&self) -> Command {
        let (sources, mut command) = (self.root.join("sources"), Command::new("/bin/sh"));
        command.arg(sources.join("xtask/toolchains/rust.sh"));
        command.arg(self.root.join("toolchains"));
        command.current_dir(sources.join("plugins/syntax"));
        command
    }
}

/// Returns the name of the function with which a generated parser ends.
fn entry_point(sources: &Path) -> Result<String> {
    let parser = sources.join("parser.c");
    let code = fs::read_to_string(&parser)
        .map_err(|why| format!("cannot read {}: {why}", parser.display()))?;
    let rest = code.rfind("*tree_sitter_").map(|at| &code[at + 1..]);
    let name = rest.and_then(|rest| rest.split('(').next());
    name.map(String::from)
        .ok_or_else(|| format!("{} defines no language", parser.display()))
}

fn check_sources(directory: &Path) -> Result<()> {
    let (place, has) = (directory.display(), |name| directory.join(name).is_file());
    if !has("parser.c") {
        return Err(format!(
            "{place} has no parser.c; correct the grammar's `directory`, or run `tree-sitter \
             generate`"
        ));
    }
    if has("scanner.cc") && !has("scanner.c") {
        return Err(format!(
            "the scanner in {place} is in C++; use a version that has scanner.c"
        ));
    }
    Ok(())
}

/// Runs a program that explains its own failures. Returns its output if that is piped.
async fn run(command: &mut Command, failure: &str) -> Result<Vec<u8>> {
    let output = async { command.spawn()?.wait_with_output().await }.await;
    let output = output.map_err(|error| format!("{failure}: {error}"))?;
    let is_done = output.status.success();
    is_done
        .then_some(output.stdout)
        .ok_or_else(|| failure.into())
}

fn write(path: &Path, contents: impl AsRef<[u8]>) -> Result<()> {
    fs::create_dir_all(path.parent().unwrap_or(path))
        .and_then(|()| fs::write(path, contents))
        .map_err(cannot_write(path))
}

fn cannot_write(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| format!("cannot write {}: {error}", path.display())
}
