//! Fetches the staged version of files.

use std::rc::Rc;

use apex_sdk::{Error, ErrorKind, Event, Jobs, Output, Result};

use crate::file::File;

/// A file's version in the index.
#[derive(PartialEq, Eq)]
pub struct Staged {
    object: String,
    pub file: File,
    pub text: String,
}

enum Step {
    /// Finding the object id. The text is read only if it differs from this version's.
    List(Option<Rc<Staged>>),
    Read {
        object: String,
    },
}

struct Fetch<T> {
    purpose: T,
    file: File,
    step: Step,
}

/// The fetches in progress, each with a value that says what it is for.
pub struct Index<T>(Jobs<Fetch<T>>);

impl<T> Default for Index<T> {
    fn default() -> Self {
        Self(Jobs::default())
    }
}

impl<T: Clone> Index<T> {
    pub fn fetch(&mut self, file: &File, known: Option<Rc<Staged>>, purpose: T) -> Result {
        let step = Step::List(known.filter(|known| known.file == *file));
        let fetch = Fetch {
            purpose,
            file: file.clone(),
            step,
        };
        file.git(
            &mut self.0,
            "--literal-pathspecs ls-files --stage -z --",
            &file.name,
            "",
            fetch,
        )
    }

    pub fn running(&self) -> impl ExactSizeIterator<Item = &T> {
        self.0.running().map(|fetch| &fetch.purpose)
    }

    /// Returns the fetch that an event completes. An untracked file is [`ErrorKind::NotFound`].
    pub fn handle(&mut self, event: &Event) -> Option<(T, Result<Rc<Staged>>)> {
        let (fetch, output) = self.0.handle(event)?;
        let purpose = fetch.purpose.clone();
        let result = output
            .and_then(Output::success)
            .and_then(|bytes| self.advance(fetch, bytes));
        Some((purpose, result.transpose()?))
    }

    fn advance(&mut self, fetch: Fetch<T>, output: Vec<u8>) -> Result<Option<Rc<Staged>>> {
        let Fetch {
            purpose,
            file,
            step,
        } = fetch;
        let known = match step {
            Step::List(known) => known,
            Step::Read { object } => {
                let text = String::from_utf8(output)
                    .ok()
                    .filter(|text| !text.contains('\0'));
                let text =
                    text.ok_or_else(|| Error::failed("the staged file is not UTF-8 text"))?;
                return Ok(Some(Rc::new(Staged { object, file, text })));
            }
        };
        let listing = String::from_utf8_lossy(&output);
        let Some((object, stage)) = listing.split('\0').find_map(own_version) else {
            let message = format!("{} is not tracked; add it with `git add`", file.relative);
            return Err(Error::new(ErrorKind::NotFound, message));
        };
        if known.as_ref().is_some_and(|known| known.object == object) {
            return Ok(known);
        }
        let next = Fetch {
            purpose,
            file: file.clone(),
            step: Step::Read {
                object: object.into(),
            },
        };
        let name = format!(":{stage}:./{}", file.name);
        file.git(&mut self.0, "cat-file --filters", &name, "", next)?;
        Ok(None)
    }
}

/// Returns the object and stage of an index entry, if it is merged or is our side of a conflict.
fn own_version(entry: &str) -> Option<(&str, &str)> {
    let mut fields = entry.split([' ', '\t']);
    let (object, stage) = (fields.nth(1)?, fields.next()?);
    matches!(stage, "0" | "2").then_some((object, stage))
}
