//! Fetches what a buffer is compared with: the staged version, and the output of a clean filter.

use std::rc::Rc;

use apex_sdk::{BufferId, BufferInfo, Error, ErrorKind, ExitStatus, Result, session};

use crate::attributes::{Attributes, LIST_ATTRIBUTES, LIST_SETTINGS};
use crate::comparison::Texts;
use crate::file::{self, File};
use crate::filter::{self, Filtered};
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

    /// Fails if the filter did. `verb` says what the command would have done, as in "staged".
    pub fn check_filter(&self, buffer: &BufferInfo, verb: &str) -> Result {
        match self.filtered(buffer).and_then(|it| it.failure.as_ref()) {
            Some(failure) => Err(Error::failed(format!(
                "nothing was {verb}, because git's filter for this file failed: {failure}"
            ))),
            None => Ok(()),
        }
    }
}

/// Baselines are equal if one is a reused copy of the other.
impl PartialEq for Baseline {
    fn eq(&self, other: &Self) -> bool {
        let version = |baseline: &Self| baseline.filtered.as_ref().map(|(version, _)| *version);
        Rc::ptr_eq(&self.staged, &other.staged) && version(self) == version(other)
    }
}

/// Fetches a buffer's baseline, and reuses an earlier one as far as it is still valid. An untracked
/// file is [`ErrorKind::NotFound`].
pub async fn fetch(id: BufferId, known: Option<Baseline>) -> Result<Baseline> {
    let entry = entry(File::of(&session::buffer(id)?)?).await?;
    let mut baseline = match known.filter(|known| known.staged.entry == entry) {
        Some(known) => known,
        None => Baseline {
            staged: Rc::new(read(entry).await?),
            filtered: None,
        },
    };
    let buffer = session::buffer(id)?;
    if !baseline.is_current(&buffer) {
        let text = file::read(&buffer)?;
        baseline.staged.check_encoding(&text)?;
        let filtered = filter::clean(&baseline.staged, &text).await?;
        baseline.filtered = Some((buffer.version, Rc::new(filtered)));
    }
    Ok(baseline)
}

async fn entry(file: File) -> Result<Entry> {
    let name = [file.name.as_str()];
    let list = file.git("--literal-pathspecs ls-files --stage -z --");
    let versions = list.arguments(&name).text().await?;
    let own = versions.split('\0').find_map(own_version);
    let [mode, object, stage] = own.ok_or_else(|| untracked(&file))?;
    let attributes = file.git(LIST_ATTRIBUTES).arguments(&name).text().await?;
    let settings = match file.git(LIST_SETTINGS).output().await? {
        // None of the settings is set.
        output if output.status == ExitStatus::Code(1) => Vec::new(),
        output => output.success()?,
    };
    Ok(Entry {
        object: object.into(),
        is_regular: mode.starts_with("100"),
        is_conflicted: stage != "0",
        attributes: Attributes::parse(&attributes, &String::from_utf8_lossy(&settings)),
        file,
    })
}

async fn read(entry: Entry) -> Result<Staged> {
    let file = &entry.file;
    let blob = file.repository.blob(&entry.object).await?;
    let stage = if entry.is_conflicted { 2 } else { 0 };
    let name = format!(":{stage}:./{}", file.name);
    let check_out = file.git("cat-file --filters").arguments(&[&name]);
    let checked_out = check_out.read().await?;
    Ok(Staged::new(entry, blob, checked_out))
}

/// Returns the mode, object and stage of an index entry that is merged or is our side.
fn own_version(entry: &str) -> Option<[&str; 3]> {
    let mut fields = entry.split([' ', '\t']);
    Some([fields.next()?, fields.next()?, fields.next()?]).filter(|it| matches!(it[2], "0" | "2"))
}

fn untracked(file: &File) -> Error {
    let message = format!("{} is not tracked; add it with Stage", file.relative);
    Error::new(ErrorKind::NotFound, message)
}
