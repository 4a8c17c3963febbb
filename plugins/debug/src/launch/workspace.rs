//! Runs the programs that prepare a debugging session.

use apex_sdk::{ChildEvent, Error, Event, ExitStatus, Result, process, programs, tasks};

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
        let all = Command::new(&["/usr/bin/env", "-0"], folder)
            .output()
            .await?;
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
        Command::new(words, &self.folder).output().await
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
}

pub struct Command {
    pub words: Vec<String>,
    pub directory: String,
    pub environment: Vec<(String, String)>,
}

impl Command {
    pub fn new(words: &[&str], directory: &str) -> Self {
        Self {
            words: words.iter().map(|&word| word.into()).collect(),
            directory: directory.into(),
            environment: Vec::new(),
        }
    }

    /// Runs a quick program unseen, and returns its standard output.
    pub async fn output(&self) -> Result<String> {
        let mut errors = String::new();
        let output = self.run(true, &mut |text| errors += text).await?;
        output.ok_or_else(|| Error::failed(format!("{} failed: {}", self.words[0], errors.trim())))
    }

    /// Runs a build, and shows its output.
    pub async fn build(&self, workspace: &Workspace<'_>) -> Result {
        self.run_visibly(false, workspace).await.map(drop)
    }

    /// Like [`Self::build`], but returns the standard output instead of showing it.
    pub async fn build_with_report(&self, workspace: &Workspace<'_>) -> Result<String> {
        self.run_visibly(true, workspace).await
    }

    async fn run_visibly(&self, captures: bool, workspace: &Workspace<'_>) -> Result<String> {
        let mut say = workspace.say;
        if !workspace.has_password {
            say(&format!("$ {}\n", self.words.join(" ")));
        }
        let output = self.run(captures, &mut say).await?;
        output.ok_or_else(|| Error::failed("the build failed; its errors are in +Debug"))
    }

    /// Returns none if the program fails.
    async fn run(&self, captures: bool, say: &mut dyn FnMut(&str)) -> Result<Option<String>> {
        let running = Running(process::start(
            &self.words,
            &self.directory,
            &self.environment,
        )?);
        programs::contain(running.0)?;
        process::close_stdin(running.0);
        let mut captured = Vec::new();
        let mut unsaid = Vec::new();
        let mut show = |bytes: &[u8]| say(&runners::plain(&String::from_utf8_lossy(bytes)));
        while captured.len() + unsaid.len() <= CAPTURE_LEN_MAX {
            match running.event().await {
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
            self.words[0]
        )))
    }
}

/// A program or terminal, which is killed if the user stops the preparation.
pub struct Running(pub u64);

impl Running {
    pub async fn event(&self) -> ChildEvent {
        tasks::until(|event| match event {
            Event::Child(id, event) if *id == self.0 => Some(event.clone()),
            _ => None,
        })
        .await
    }

    /// Leaves it to the caller to kill the program.
    pub fn release(self) -> u64 {
        std::mem::ManuallyDrop::new(self).0
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        process::kill(self.0);
    }
}
