//! One run of a formatter: its command line and input, and the meaning of its output.

use apex_sdk::{
    BufferInfo, Error, ErrorKind, ExitStatus, Level, Output, Result, desk, log, programs, project,
};

use crate::formatters::{Settings, command};
use crate::plan::{Plan, plan, restore_conventions};

/// The limits on input and output ensure that the result fits into one proposal.
const INPUT_LEN_MAX: usize = 3 << 20;
const OUTPUT_LEN_MAX: usize = INPUT_LEN_MAX + INPUT_LEN_MAX / 4;

pub struct Run {
    pub argv: Vec<String>,
    pub directory: String,
    pub input: String,
}

/// The result of a run.
pub enum Outcome {
    Unchanged,
    Formatted(String),
    /// The formatter's error messages.
    Rejected(String),
    /// A message that the formatter is not installed.
    Missing(String),
    /// Why the output cannot be used.
    Unusable(String),
}

impl Run {
    /// Returns the run that the project wants for a buffer, if any.
    pub fn prepare(buffer: &BufferInfo) -> Result<Option<Self>> {
        let value = |key: &str| desk::setting(key).unwrap_or_default();
        let settings = Settings {
            off: value("tool.fmt.off"),
            edition: value("tool.fmt.edition"),
        };
        let has_server = value(&format!("tool.lsp.formats.{}", buffer.id)) == "on";
        if has_server || command(&buffer.name, &settings).is_none() {
            return Ok(None);
        }
        let file = buffer.settings()?;
        // Trust applies to the resolved path, so the formatter must find its configuration there.
        let path = file.get("project.file");
        let Some(path) = path.filter(|_| !file.contains_key("encoding")) else {
            return Ok(None);
        };
        let directory = &path[..path.rfind('/').unwrap_or(0).max(1)];
        let root = file.get("project.root").map_or(directory, String::as_str);
        let lookup = |name: &str| project::config_files(buffer.id, name).map_err(|it| it.message);
        let plan = plan(path, root, &settings, &lookup).map_err(Error::failed)?;
        let Some(Plan { words, needs_trust }) = plan else {
            let line = format!("skipped {path}: ignored, or no style is configured");
            log(Level::Info, &line);
            return Ok(None);
        };
        let mut input = String::new();
        for chunk in buffer.chunks() {
            input += &chunk?;
            if input.len() > INPUT_LEN_MAX {
                log(Level::Info, &format!("{path} is too long to format"));
                return Ok(None);
            }
        }
        if input.contains('\0') {
            return Ok(None);
        }
        if needs_trust {
            project::require_trust(buffer.id, &words[0])?;
        }
        Ok(Some(Self {
            argv: words,
            directory: directory.into(),
            input,
        }))
    }

    /// Adds advice to a failure to start, if the formatter is not installed.
    pub fn explain(&self, error: Error) -> Error {
        if error.kind() == ErrorKind::NotFound
            && programs::is_installed(&self.argv, &self.directory) == Ok(false)
        {
            return Error::failed(format!("{}; install it or set tool.fmt.off", error.message));
        }
        error
    }

    /// Interprets the formatter's output for the file at `path`.
    pub fn outcome(&self, path: &str, output: Output) -> Outcome {
        let unusable = |what| Outcome::Unusable(format!("{} printed {what}", self.argv[0]));
        if output.stdout.len() + output.stderr.len() > OUTPUT_LEN_MAX {
            return unusable("too much");
        }
        if output.status != ExitStatus::Code(0) {
            return self.failure(path, &output);
        }
        match String::from_utf8(output.stdout) {
            Err(_) => unusable("invalid UTF-8"),
            Ok(text) if text == self.input => Outcome::Unchanged,
            Ok(text) if text.is_empty() => unusable("nothing"),
            Ok(text) => match restore_conventions(&self.input, text) {
                text if text == self.input => Outcome::Unchanged,
                text => Outcome::Formatted(text),
            },
        }
    }

    fn failure(&self, path: &str, output: &Output) -> Outcome {
        let (program, errors) = (&self.argv[0], String::from_utf8_lossy(&output.stderr));
        if errors.trim().is_empty() {
            let (code, signal) = match output.status {
                ExitStatus::Code(code) => (code, 0),
                ExitStatus::Signal(signal) => (-1, signal),
            };
            return Outcome::Rejected(format!(
                "{program} exited with code {code}, signal {signal}\n"
            ));
        }
        if program == "rustfmt" && is_missing_from_toolchain(&errors) {
            return Outcome::Missing(errors.trim_end().into());
        }
        // The user can follow a location only if it has the file's name.
        Outcome::Rejected(
            errors
                .replace("<stdin>", path)
                .replace("<standard input>", path),
        )
    }
}

/// Recognizes rustup's proxy for a `rustfmt` that is not installed. Its exit code is the same as
/// for a syntax error, so its message is the only signal. If that changes, the user still sees it.
fn is_missing_from_toolchain(errors: &str) -> bool {
    errors.contains("is not installed for")
}
