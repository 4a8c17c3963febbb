//! Runs the programs that prepare a debugging session.

use apex_sdk::program::Program;
use apex_sdk::{ChildEvent, Error, ExitStatus, Result, programs};

use super::environment::Environment;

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
        let all = output(&Program::new(&["/usr/bin/env", "-0"], folder)).await?;
        let pairs = all.split('\0').filter_map(|it| it.split_once('='));
        Ok(Self {
            folder: folder.into(),
            environment: pairs
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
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
            (self.say)(&format!("$ {}\n", program.words.join(" ")));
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
