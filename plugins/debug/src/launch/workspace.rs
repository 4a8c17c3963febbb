//! Runs the programs that prepare a debugging session.

use apex_sdk::program::Program;
use apex_sdk::{ChildEvent, Error, ExitStatus, Result, files, programs};
use runners::environment::{self, Environment};

use super::adapters::Adapter;

/// Is in the script that reports how a test would start, and around its output.
pub const PROBE_MARK: &str = "apex-probe";
const CAPTURE_LEN_MAX: usize = 32 << 20;

pub struct Workspace<'a> {
    pub folder: String,
    /// The variables that the project's programs inherit.
    pub environment: Environment,
    pub say: &'a dyn Fn(&str),
    /// Whether command lines must not be shown.
    pub has_password: bool,
}

impl<'a> Workspace<'a> {
    /// Fails unless the project is trusted.
    pub async fn open(folder: &str, say: &'a dyn Fn(&str)) -> Result<Self> {
        Ok(Self {
            folder: folder.into(),
            environment: environment::inherited(folder).await?,
            say,
            has_password: false,
        })
    }

    pub async fn output(&self, words: &[&str]) -> Result<String> {
        output(&Program::new(words, &self.folder)).await
    }

    pub fn is_installed(&self, program: &str) -> bool {
        programs::is_installed(&[program.into()], &self.folder) == Ok(true)
    }

    /// Returns the command that starts an adapter, if it is installed.
    pub async fn command(&self, adapter: &Adapter) -> Option<Program> {
        let home = self.variable("HOME").unwrap_or_default();
        let expand = |word: &String| match word.strip_prefix("~/") {
            Some(rest) => format!("{home}/{rest}"),
            None => word.clone(),
        };
        let arguments = Vec::from_iter(adapter.command[1..].iter().map(expand));
        for name in adapter.command[..1].iter().chain(&adapter.programs) {
            let program = expand(name);
            let is_script = program.ends_with(".js");
            let words: &[&str] = match is_script {
                true if self.output(&["test", "-f", &program]).await.is_ok() => &["node", &program],
                false if self.is_installed(&program) => &[&program],
                _ => continue,
            };
            return Some(Program::new(words, &self.folder).arguments(&arguments));
        }
        None
    }

    /// Returns the copy of a program that npm has installed for a directory.
    pub fn local_program(&self, name: &str, directory: &str) -> Option<String> {
        // Only the project is trusted.
        let root = files::root(directory).ok()?;
        let above = runners::disk::ancestors(directory).take_while(|it| it.starts_with(&root));
        let mut paths = above.map(|it| format!("{it}/node_modules/.bin/{name}"));
        paths.find(|it| self.is_installed(it))
    }

    pub fn variable(&self, name: &str) -> Option<&str> {
        self.environment
            .get(name)
            .map(String::as_str)
            .filter(|it| !it.is_empty())
    }

    /// Returns a directory for what is built from `source`, so that the project stays clean.
    pub async fn build_directory(&self, source: &str) -> Result<String> {
        let default = format!("{}/.cache", self.variable("HOME").unwrap_or_default());
        let cache = self.variable("XDG_CACHE_HOME").unwrap_or(&default);
        let directory = format!("{cache}/apex/debug{source}/+build");
        self.output(&["mkdir", "-p", "-m", "700", &directory])
            .await?;
        Ok(directory)
    }

    /// Runs a build, and shows its output.
    pub async fn build(&self, program: &Program) -> Result {
        self.run_visibly(program, false).await.map(drop)
    }

    /// Like [`Self::build`], but returns the standard output instead of showing it.
    pub async fn build_with_report(&self, program: &Program) -> Result<String> {
        self.run_visibly(program, true).await
    }

    async fn run_visibly(&self, program: &Program, captures: bool) -> Result<String> {
        if !self.has_password {
            let words = program.words.iter();
            let shown = words.map(|it| if it.contains(PROBE_MARK) { "…" } else { it });
            (self.say)(&format!("$ {}\n", Vec::from_iter(shown).join(" ")));
        }
        let output = run(program, captures, self.say).await?;
        output.ok_or_else(|| Error::failed("the build failed; its errors are in +Debug"))
    }
}

/// Runs a program unseen, and returns its standard output. It may have to compile first, so it has
/// no time limit.
pub async fn output(program: &Program) -> Result<String> {
    let mut errors = String::new();
    let output = run(program, true, |text| errors += text).await?;
    let name = &program.words[0];
    output.ok_or_else(|| Error::failed(format!("{name} failed: {}", errors.trim())))
}

/// Returns none if the program fails.
async fn run(
    program: &Program,
    captures: bool,
    mut say: impl FnMut(&str),
) -> Result<Option<String>> {
    let mut process = program.start_contained()?;
    let mut captured = Vec::new();
    let mut unsaid = Vec::new();
    let mut show = |bytes: &[u8]| say(&runners::plain(&String::from_utf8_lossy(bytes)));
    while captured.len() + unsaid.len() <= CAPTURE_LEN_MAX {
        match process.event().await {
            ChildEvent::Stdout(bytes) if captures => captured.extend(bytes),
            ChildEvent::Stdout(bytes) | ChildEvent::Stderr(bytes) => {
                unsaid.extend(bytes);
                // A piece may end inside a character or an escape sequence.
                let end = unsaid.iter().rposition(|it| b"\r\n".contains(it));
                show(unsaid.drain(..end.map_or(0, |it| it + 1)).as_slice());
            }
            ChildEvent::Writable => {}
            ChildEvent::Exited(status) => {
                show(&unsaid);
                let output = String::from_utf8_lossy(&captured);
                return Ok((status == ExitStatus::Code(0)).then(|| output.trim().into()));
            }
        }
    }
    Err(Error::failed(format!(
        "{} printed too much, and was stopped",
        program.words[0]
    )))
}
