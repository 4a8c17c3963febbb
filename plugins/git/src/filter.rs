//! Has git run a file's clean filter on a text that may be unsaved.
//!
//! No git command exists for this, so it takes several:
//!
//! 1. `hash-object` gives the id of the result. An unchanged file needs nothing more.
//! 2. `blame --contents` prints the result without storing it. `^HEAD` keeps it out of the history.
//! 3. `blame` ends the last line in any case, so another hash tells whether the result does.
//!
//! `blame` fails before the first commit. The result is then stored as an object and read back.

use std::rc::Rc;

use apex_sdk::{Event, Jobs, Output, Result};

use crate::file::argv;
use crate::staged::Staged;

const PRINT: &str = "blame --porcelain --no-textconv --no-ignore-revs-file --contents - ^HEAD --";

/// The result of a run.
pub struct Filtered {
    pub bytes: Vec<u8>,
    /// Git's message if the filter failed. Unless it is required, git then continues without it.
    pub failure: Option<String>,
}

enum Step {
    Hash,
    Print,
    CheckEnd { result: Vec<u8>, hashed: Vec<u8> },
    Store { next: Box<Self> },
    Read,
    CheckOut,
}

struct Run {
    staged: Rc<Staged>,
    text: String,
    /// The id of the result, once it is known.
    object: String,
    failure: Option<String>,
}

impl Run {
    fn new(staged: Rc<Staged>, text: String) -> Self {
        Self {
            staged,
            text,
            object: String::new(),
            failure: None,
        }
    }
}

/// The runs in progress, each with a value that says what it is for.
pub struct Filter<T>(Jobs<(T, Run, Step)>);

impl<T> Default for Filter<T> {
    fn default() -> Self {
        Self(Jobs::default())
    }
}

impl<T: Clone> Filter<T> {
    pub fn clean(&mut self, staged: Rc<Staged>, text: String, purpose: T) -> Result {
        self.start_step(purpose, Run::new(staged, text), Step::Hash)
    }

    /// Stores a text and checks it out again. The result differs if the filter loses something.
    pub fn round_trip(&mut self, staged: Rc<Staged>, text: String, purpose: T) -> Result {
        let next = Box::new(Step::CheckOut);
        self.start_step(purpose, Run::new(staged, text), Step::Store { next })
    }

    pub fn running(&self) -> impl Iterator<Item = &T> {
        self.0.running().map(|(purpose, ..)| purpose)
    }

    /// Returns the run that an event completes.
    pub fn handle(&mut self, event: &Event) -> Option<(T, Result<Filtered>)> {
        let ((purpose, run, step), output) = self.0.handle(event)?;
        let result = output.and_then(|output| self.advance(purpose.clone(), run, step, output));
        Some((purpose, result.transpose()?))
    }

    fn start_step(&mut self, purpose: T, run: Run, step: Step) -> Result {
        let file = run.staged.entry.file.clone();
        let (path, text) = (format!("--path={}", file.name), run.text.as_bytes());
        let (options, arguments, input): (_, &[&str], _) = match &step {
            Step::Hash => ("hash-object --stdin", &[&path], text),
            Step::Print => (PRINT, &[&file.name], text),
            Step::CheckEnd { hashed, .. } => ("hash-object --stdin --no-filters", &[], &hashed[..]),
            Step::Store { .. } => ("hash-object -w --stdin", &[&path], text),
            Step::Read => ("cat-file blob", &[&run.object], &[][..]),
            Step::CheckOut => ("cat-file --filters", &[&path, &run.object], &[][..]),
        };
        let (argv, input) = (argv(options, arguments), input.to_vec());
        file.git(&mut self.0, &argv, &input, (purpose, run, step))
    }

    fn advance(
        &mut self,
        purpose: T,
        mut run: Run,
        step: Step,
        output: Output,
    ) -> Result<Option<Filtered>> {
        run.failure = run.failure.or_else(|| failure(&run.staged, &output));
        let done = |bytes| {
            let failure = run.failure.clone();
            Ok(Some(Filtered { bytes, failure }))
        };
        let id = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).trim().to_owned();
        let next = match (step, output.success()) {
            (Step::Print, Err(_)) => Step::Store {
                next: Box::new(Step::Read),
            },
            (_, Err(error)) => return Err(error),
            (Step::Hash, Ok(bytes)) => {
                run.object = id(bytes);
                if run.object == run.staged.entry.object {
                    return done(run.staged.blob.clone());
                }
                Step::Print
            }
            (Step::Print, Ok(bytes)) => {
                let lines = bytes.split_inclusive(|byte| *byte == b'\n');
                let lines = lines.filter_map(|line| line.strip_prefix(b"\t"));
                let result: Vec<u8> = lines.flatten().copied().collect();
                let hashed = result.clone();
                Step::CheckEnd { result, hashed }
            }
            (Step::CheckEnd { mut result, hashed }, Ok(bytes)) => {
                if id(bytes) == run.object {
                    return done(result);
                }
                // With `text=auto`, `hash-object` converts CRLF even if the index has it.
                let is_kept = |at: &usize| !result[*at..].starts_with(b"\r\n");
                let with_lf: Vec<u8> = (0..result.len())
                    .filter(is_kept)
                    .map(|at| result[at])
                    .collect();
                if with_lf == hashed {
                    result.pop();
                    return done(result);
                }
                Step::CheckEnd {
                    result,
                    hashed: with_lf,
                }
            }
            (Step::Store { next }, Ok(bytes)) => {
                run.object = id(bytes);
                *next
            }
            (Step::Read | Step::CheckOut, Ok(bytes)) => return done(bytes),
        };
        self.start_step(purpose, run, next).map(|()| None)
    }
}

/// Returns git's report of a failed filter. It may be translated, but it quotes the command.
fn failure(staged: &Staged, output: &Output) -> Option<String> {
    let command = staged.entry.attributes.filter.as_ref()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    let quotes = |line: &&str| line.contains(&format!("'{command}'"));
    errors.lines().rfind(quotes).map(String::from)
}
