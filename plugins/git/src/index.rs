//! Fetches what a buffer is compared with: the staged version, and the output of a clean filter.

use std::rc::Rc;

use apex_sdk::{BufferId, BufferInfo, Error, ErrorKind, ExitStatus, Result, session};

use crate::attributes::{Attributes, LIST_ATTRIBUTES, LIST_SETTINGS};
use crate::file::{self, File};
use crate::filter::{self, Filtered};
use crate::program;
use crate::repository;
use crate::staged::{self, Entry, Staged};
use crate::text::comparison::Texts;
use crate::text::hunks::Ranges;
use crate::text::lines::Lines;

/// The result of a fetch.
#[derive(Clone)]
pub struct Baseline {
    pub staged: Rc<Staged>,
    /// A version of the buffer, and the filter's output for it.
    pub filtered: Option<(u64, Rc<Filtered>)>,
    /// The changes from the last commit to the staged version, as of [`fetch_for_marks`].
    pub staged_hunks: Rc<[Ranges]>,
}

impl Baseline {
    fn new(staged: Staged) -> Self {
        Self {
            staged: Rc::new(staged),
            filtered: None,
            staged_hunks: Rc::default(),
        }
    }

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
        Rc::ptr_eq(&self.staged, &other.staged)
            && version(self) == version(other)
            && self.staged_hunks == other.staged_hunks
    }
}

/// Fetches a buffer's baseline, and reuses an earlier one as far as it is still valid. An untracked
/// file is [`ErrorKind::NotFound`].
pub async fn fetch(id: BufferId, known: Option<Baseline>) -> Result<Baseline> {
    let entry = entry(File::of(&session::buffer(id)?)?).await?;
    let baseline = match known.filter(|known| known.staged.entry == entry) {
        Some(known) => known,
        None => Baseline::new(read(entry).await?),
    };
    filter_buffer(id, baseline).await
}

/// Fetches only the staged version, and runs no clean filter.
pub async fn fetch_staged(buffer: &BufferInfo) -> Result<Staged> {
    read(entry(File::of(buffer)?).await?).await
}

/// Like [`fetch`], and finds the staged hunks. A file that is not in the last commit has none.
pub async fn fetch_for_marks(id: BufferId, known: Option<Baseline>) -> Result<Baseline> {
    let mut baseline = fetch(id, known).await?;
    let Staged {
        entry,
        blob,
        is_opaque,
        ..
    } = &*baseline.staged;
    let name = format!("HEAD:./{}", entry.file.name);
    let committed = entry
        .file
        .git("cat-file blob")
        .arguments(&[&name])
        .read()
        .await;
    baseline.staged_hunks = Rc::default();
    if let Ok(committed) = committed
        && committed != *blob
        && !is_opaque
        && let [Ok(old), Ok(new)] = [&committed, blob].map(|it| staged::as_text(it))
    {
        baseline.staged_hunks = Lines::new(old, new).hunks.into();
    }
    Ok(baseline)
}

/// Fetches the baseline that a buffer would have if a blob were its staged version.
pub async fn fetch_object(id: BufferId, object: &str) -> Result<Baseline> {
    let file = File::of(&session::buffer(id)?)?;
    let at = &file.repository;
    let path = repository::argument(&file.path)?;
    let blob = at.blob(object).await?;
    let option = format!("--path={path}");
    let checked_out = at
        .git("cat-file --filters")
        .arguments(&[&option, object])
        .read()
        .await?;
    let entry = Entry {
        object: object.into(),
        is_regular: true,
        is_conflicted: false,
        attributes: attributes(&at.root, path).await?,
        file,
    };
    filter_buffer(id, Baseline::new(Staged::new(entry, blob, checked_out))).await
}

pub async fn attributes(directory: &str, name: &str) -> Result<Attributes> {
    let list = program::git(LIST_ATTRIBUTES, directory).arguments(&[name]);
    let attributes = list.text().await?;
    let settings = match program::git(LIST_SETTINGS, directory).output().await? {
        // None of the settings is set.
        output if output.status == ExitStatus::Code(1) => Vec::new(),
        output => output.success()?,
    };
    Ok(Attributes::parse(
        &attributes,
        &String::from_utf8_lossy(&settings),
    ))
}

async fn filter_buffer(id: BufferId, mut baseline: Baseline) -> Result<Baseline> {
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
    Ok(Entry {
        object: object.into(),
        is_regular: mode.starts_with("100"),
        is_conflicted: stage != "0",
        attributes: attributes(&file.directory, &file.name).await?,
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
    let message = format!("{} is not tracked; add it with `Stage`", file.relative);
    Error::new(ErrorKind::NotFound, message)
}
