//! Fetches what a buffer is compared with: the staged version, and the output of a clean filter.

use std::rc::Rc;

use apex_sdk::{
    BufferId, BufferInfo, Error, ErrorKind, Event, ExitStatus, Jobs, Output, Result, session,
};

use crate::attributes::{Attributes, LIST_ATTRIBUTES, LIST_SETTINGS};
use crate::comparison::Texts;
use crate::file::{self, File, argv};
use crate::filter::{Filter, Filtered};
use crate::staged::{Entry, Staged};

/// The result of a fetch.
#[derive(Clone)]
pub struct Baseline {
    pub staged: Rc<Staged>,
    /// A version of the buffer, and the filter's output for it.
    pub filtered: Option<(u64, Rc<Filtered>)>,
}

impl Baseline {
    /// Returns whether the buffer can be compared without running the filter again.
    pub fn is_current(&self, buffer: &BufferInfo) -> bool {
        // Git LFS keeps a copy of every text that it is given, so it is not given unsaved ones.
        self.staged.entry.attributes.filter.is_none()
            || self.staged.is_opaque && buffer.is_modified()
            || self.filtered(buffer).is_some()
    }

    pub fn filtered(&self, buffer: &BufferInfo) -> Option<&Filtered> {
        let (version, filtered) = self.filtered.as_ref()?;
        (*version == buffer.version).then_some(filtered)
    }

    /// Prepares a comparison with the text of a buffer for which this is current.
    pub fn texts<'a>(&'a self, buffer: &BufferInfo, text: &'a str) -> Result<Texts<'a>> {
        let filtered = self.filtered(buffer).map(|filtered| &filtered.bytes[..]);
        self.staged.texts(text, filtered)
    }
}

/// Baselines are equal if one is a reused copy of the other.
impl PartialEq for Baseline {
    fn eq(&self, other: &Self) -> bool {
        let version = |baseline: &Self| baseline.filtered.as_ref().map(|(version, _)| *version);
        Rc::ptr_eq(&self.staged, &other.staged) && version(self) == version(other)
    }
}

/// The running git command, with the results of the earlier ones.
enum Step {
    List,
    Attributes,
    Settings { attributes: String },
    Blob(Entry),
    CheckedOut(Entry, Vec<u8>),
}

struct Fetch<T> {
    purpose: T,
    buffer: BufferId,
    file: File,
    /// An earlier result, which is reused as far as it is still valid.
    known: Option<Baseline>,
    object: String,
    stage: String,
}

/// The fetches in progress, each with a value that says what it is for.
pub struct Index<T> {
    jobs: Jobs<(Fetch<T>, Step)>,
    filter: Filter<(T, Rc<Staged>, u64)>,
}

impl<T> Default for Index<T> {
    fn default() -> Self {
        Self {
            jobs: Jobs::default(),
            filter: Filter::default(),
        }
    }
}

impl<T: Clone> Index<T> {
    pub fn fetch(&mut self, buffer: &BufferInfo, known: Option<Baseline>, purpose: T) -> Result {
        let fetch = Fetch {
            purpose,
            buffer: buffer.id,
            file: File::of(buffer)?,
            known,
            object: String::new(),
            stage: String::new(),
        };
        self.start_step(fetch, Step::List)
    }

    pub fn running(&self) -> impl Iterator<Item = &T> {
        let filtering = self.filter.running().map(|(purpose, ..)| purpose);
        let reading = self.jobs.running().map(|(fetch, _)| &fetch.purpose);
        reading.chain(filtering)
    }

    /// Returns the fetch that an event completes. An untracked file is [`ErrorKind::NotFound`].
    pub fn handle(&mut self, event: &Event) -> Option<(T, Result<Baseline>)> {
        if let Some(((purpose, staged, version), result)) = self.filter.handle(event) {
            let filtered = result.map(|filtered| Some((version, Rc::new(filtered))));
            return Some((
                purpose,
                filtered.map(|filtered| Baseline { staged, filtered }),
            ));
        }
        let ((fetch, step), output) = self.jobs.handle(event)?;
        let purpose = fetch.purpose.clone();
        let result = output.and_then(|output| self.advance(fetch, step, output));
        Some((purpose, result.transpose()?))
    }

    fn start_step(&mut self, fetch: Fetch<T>, step: Step) -> Result {
        let file = fetch.file.clone();
        let (name, stage) = (&file.name, &fetch.stage);
        let argv = match step {
            Step::List => argv("--literal-pathspecs ls-files --stage -z --", &[name]),
            Step::Attributes => argv(LIST_ATTRIBUTES, &[name]),
            Step::Settings { .. } => argv(LIST_SETTINGS, &[]),
            Step::Blob(_) => argv("cat-file blob", &[&fetch.object]),
            Step::CheckedOut(..) => argv("cat-file --filters", &[&format!(":{stage}:./{name}")]),
        };
        file.git(&mut self.jobs, &argv, &[], (fetch, step))
    }

    fn advance(
        &mut self,
        mut fetch: Fetch<T>,
        step: Step,
        output: Output,
    ) -> Result<Option<Baseline>> {
        let bytes = match (&step, output.status) {
            // None of the settings is set.
            (Step::Settings { .. }, ExitStatus::Code(1)) => Vec::new(),
            _ => output.success()?,
        };
        let text = || String::from_utf8_lossy(&bytes).into_owned();
        let next = match step {
            Step::List => {
                let own = text().split('\0').find_map(own_version);
                (fetch.object, fetch.stage) = own.ok_or_else(|| untracked(&fetch.file))?;
                Step::Attributes
            }
            Step::Attributes => Step::Settings { attributes: text() },
            Step::Settings { attributes } => {
                let entry = Entry {
                    file: fetch.file.clone(),
                    object: fetch.object.clone(),
                    attributes: Attributes::parse(&attributes, &text()),
                };
                match fetch.known.take() {
                    Some(known) if known.staged.entry == entry => return self.finish(fetch, known),
                    _ => Step::Blob(entry),
                }
            }
            Step::Blob(entry) => Step::CheckedOut(entry, bytes),
            Step::CheckedOut(entry, blob) => {
                let baseline = Baseline {
                    staged: Rc::new(Staged::new(entry, blob, bytes)),
                    filtered: None,
                };
                return self.finish(fetch, baseline);
            }
        };
        self.start_step(fetch, next).map(|()| None)
    }

    /// Returns the baseline, or starts the filter if the buffer needs it.
    fn finish(&mut self, fetch: Fetch<T>, baseline: Baseline) -> Result<Option<Baseline>> {
        let buffer = session::buffer(fetch.buffer)?;
        if baseline.is_current(&buffer) {
            return Ok(Some(baseline));
        }
        let (staged, text) = (baseline.staged, file::read(&buffer)?);
        staged.check_encoding(&text)?;
        let purpose = (fetch.purpose, Rc::clone(&staged), buffer.version);
        self.filter.clean(staged, text, purpose).map(|()| None)
    }
}

/// Returns the object and stage of an index entry, if it is merged or is our side of a conflict.
fn own_version(entry: &str) -> Option<(String, String)> {
    let mut fields = entry.split([' ', '\t']);
    let (object, stage) = (fields.nth(1)?, fields.next()?);
    matches!(stage, "0" | "2").then(|| (object.into(), stage.into()))
}

fn untracked(file: &File) -> Error {
    let message = format!("{} is not tracked; add it with `git add`", file.relative);
    Error::new(ErrorKind::NotFound, message)
}
