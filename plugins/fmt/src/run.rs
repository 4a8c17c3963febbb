//! One run of a formatter: its command line and input, and the meaning of its output.

use std::ops::Range;

use apex_sdk::identity::own_key;
use apex_sdk::program::Program;
use apex_sdk::{BufferInfo, Error, ErrorKind, ExitStatus, Output, Result, desk, programs, project};
use formatting::exempt;
use formatting::scope::Scope;

use crate::formatters::{Formatters, Settings, command};
use crate::plan::{plan, restore_conventions};

/// The limits on input and output ensure that the result fits into one proposal.
const INPUT_LEN_MAX: usize = 3 << 20;
const OUTPUT_LEN_MAX: usize = INPUT_LEN_MAX + INPUT_LEN_MAX / 4;

pub struct Run {
    pub argv: Vec<String>,
    /// The command that installs the formatter, if that is known.
    install: String,
    pub directory: String,
    pub input: String,
    scope: Scope,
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
    /// Returns the run that the project wants for a buffer. If there is none, the error is
    /// [`ErrorKind::Unsupported`].
    pub fn prepare(buffer: &BufferInfo, lines: Range<usize>) -> Result<Self> {
        let skip = |reason: &str| Err(Error::new(ErrorKind::Unsupported, reason));
        let value = |key: &str| desk::setting(&own_key("fmt", key)).unwrap_or_default();
        let file = buffer.settings()?;
        if buffer.name.is_empty() && !file.contains_key("language") {
            return skip("this window has no language yet; choose `Language` first");
        }
        let Some(name) = file
            .get("language.formatter")
            .filter(|name| !name.is_empty())
        else {
            return skip("there is no formatter for this kind of file");
        };
        let formatters = Formatters::load()?;
        let settings = Settings {
            off: value("off"),
            edition: value("edition"),
            formatter: formatters.get(name).cloned().unwrap_or_default(),
        };
        // Trust applies to the resolved path, so the formatter must find its configuration there.
        let Some(path) = file.get("project.file") else {
            return skip("this is not a file");
        };
        if [&buffer.name, path]
            .iter()
            .any(|name| settings.excludes(name))
        {
            let key = own_key("fmt", "off");
            return skip(&format!("the setting {key} excludes this file"));
        }
        if command(path, &settings).is_none() {
            return Err(Error::failed(format!(
                "cannot run {name}, which formats this file; define it in tools/fmt.toml, or set \
                 the language's formatter to one of {}",
                formatters.names().join(", ")
            )));
        }
        if !settings.formatter.understands(path) {
            return skip("the language's formatter does not support this kind of file");
        }
        // shfmt itself obeys this property only when it walks a directory.
        let is_ignored = name == "shfmt"
            && file
                .get("editorconfig.ignore")
                .is_some_and(|it| it == "true");
        // A formatter would corrupt other bytes.
        if buffer.is_lossy() || file.contains_key("encoding") {
            return skip("the file is not UTF-8");
        }
        let root = file
            .get("project.root")
            .map_or(parent(path), String::as_str);
        let lookup = |name: &str| project::config_files(buffer.id, name).map_err(|it| it.message);
        let plan = plan(path, root, &settings, &lookup).map_err(Error::failed)?;
        let Some(plan) = plan.filter(|_| !is_ignored) else {
            return skip("the project ignores this file, or configures no style for it");
        };
        let mut input = String::new();
        for chunk in buffer.chunks() {
            input += &chunk?;
            if input.len() > INPUT_LEN_MAX {
                return skip("the file is too long to format");
            }
        }
        if input.contains('\0') {
            return skip("the file is binary");
        }
        if let Some(reason) = exempt::reason(&buffer.name, &file, &input) {
            return skip(reason);
        }
        if plan.needs_trust {
            project::require_trust(buffer.id, &plan.words[0])?;
        }
        let beside_file = || existing_directory(&plan.words, path).into();
        Ok(Self {
            directory: plan.directory.unwrap_or_else(beside_file),
            argv: plan.words,
            install: settings.formatter.install,
            scope: Scope::new(&file, lines),
            input,
        })
    }

    /// Starts the formatter. If it is not installed, the error is [`ErrorKind::NotFound`].
    pub fn start(&self) -> Result<impl Future<Output = Result<Output>> + use<>> {
        let formatter = Program::new(&[], &self.directory).arguments(&self.argv);
        formatter.input(self.input.as_bytes()).collect()
    }

    /// Says that the formatter is not installed, and how to get it.
    pub fn missing(&self) -> String {
        let name = &self.argv[0];
        let mut message = format!("{name} is not installed");
        if !self.install.is_empty() {
            message += &format!(" ({})", self.install);
        }
        if desk::setting(&format!("package.with.{name}")).is_some() {
            message += "; use `Tools -offer`";
        }
        message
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
            Ok(text) => {
                let text = restore_conventions(&self.input, text);
                match self.scope.confine(&self.input, text) {
                    Ok(text) if text == self.input => Outcome::Unchanged,
                    Ok(text) => Outcome::Formatted(text),
                    Err(error) => Outcome::Unusable(error.message),
                }
            }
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

/// Returns the nearest directory above a file that exists. That of a new file may not.
fn existing_directory<'a>(argv: &[String], path: &'a str) -> &'a str {
    let is_missing = |directory| {
        programs::is_installed(argv, directory).is_err_and(|it| it.kind() == ErrorKind::NotFound)
    };
    let mut directory = parent(path);
    while directory != "/" && is_missing(directory) {
        directory = parent(directory);
    }
    directory
}

fn parent(path: &str) -> &str {
    &path[..path.rfind('/').unwrap_or(0).max(1)]
}

/// Recognizes rustup's proxy for a `rustfmt` that is not installed. Its exit code is the same as
/// for a syntax error, so its message is the only signal. If that changes, the user still sees it.
fn is_missing_from_toolchain(errors: &str) -> bool {
    errors.contains("is not installed for")
}
