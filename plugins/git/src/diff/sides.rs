//! Reads the two texts of a change.

use apex_sdk::{BufferId, Error, ErrorKind, Result, comparisons, files, session};

use crate::diff::change::{Change, Version};
use crate::index::Baseline;
use crate::path::Path;
use crate::repository::{self, Direction, Repository, index_changed};
use crate::status::{Item, Section};
use crate::text::comparison::{Comparison, Extent};
use crate::text::hunks::Ranges;
use crate::text::lines::Lines;
use crate::text::patch;
use crate::{conflict, file};

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Sides {
    pub before: String,
    pub after: String,
    pub form: Form,
    /// Whether the new side is a conflict's file on disk, and not theirs.
    pub is_resolution: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Form {
    /// The texts only describe the change.
    #[default]
    Note,
    Utf8,
    /// Each character is one byte, so that the lines of any other encoding are moved exactly.
    Latin1,
    /// This buffer takes the place of `after`.
    Buffer(BufferId),
}

impl Sides {
    pub fn note(text: &str) -> Self {
        Self {
            after: format!("{}\n", text.trim_end()),
            ..Self::default()
        }
    }

    /// Puts the reason why the texts cannot be read in their place.
    pub fn failure(error: Error) -> Self {
        Self::note(&format!("Not shown: {}", error.message))
    }

    /// Reads a row of the status. A changed file has the form in which git would store it.
    pub async fn of_item(at: &Repository, item: &Item) -> Result<Self> {
        let change = Change::of(item);
        if item.section == Section::Conflicts {
            return Self::of_conflict(at, &change).await;
        }
        if item.section != Section::Changed || change.after.is_missing() {
            return Self::of_change(at, &change).await;
        }
        check_public(at, &change)?;
        let before = read(at, &change.before, &change.path).await?;
        let paths = Result::<Vec<_>>::from_iter(item.paths().map(repository::argument))?;
        let diff = at.raw_diff(Direction::Stage, &paths).await?;
        let text = String::from_utf8_lossy(&diff);
        if patch::is_binary(&text) {
            return Ok(Self::note(&text));
        }
        let after = patch::apply(&diff, &before).ok_or_else(index_changed)?;
        Ok(Self::decode(&before, &after))
    }

    /// Compares our side with theirs while the file has markers. Otherwise `Stage` would take the
    /// file, so that is shown.
    async fn of_conflict(at: &Repository, change: &Change) -> Result<Self> {
        let both = Self::of_change(at, change).await?;
        let name = at.absolute(&change.path)?;
        let is_text = |side: &Version| side.is_regular() || side.is_missing();
        if both.form == Form::Note || !is_text(&change.before) || !is_text(&change.after) {
            return Ok(both);
        }
        let ours = both.encode(&both.before);
        let on_disk = if files::kind(&name)? == 0 {
            Vec::new()
        } else if change.before.is_missing() {
            files::read(&name)?.into()
        } else {
            let diff = at.diff_from_ours(&change.path).await?;
            if patch::is_binary(&String::from_utf8_lossy(&diff)) {
                files::read(&name)?.into()
            } else {
                patch::apply(&diff, &ours).ok_or_else(index_changed)?
            }
        };
        let marked_count = |text: &str| conflict::find(text).len();
        if marked_count(&String::from_utf8_lossy(&on_disk)) > marked_count(&both.before) {
            return Ok(both);
        }
        Ok(Self {
            is_resolution: true,
            ..Self::decode(&ours, &on_disk)
        })
    }

    pub async fn of_change(at: &Repository, change: &Change) -> Result<Self> {
        if change.path.0.ends_with(b"/") {
            return Ok(Self::note("Untracked directory"));
        }
        check_public(at, change)?;
        let before = read(at, &change.before, &change.path).await?;
        let after = read(at, &change.after, &change.path).await?;
        Ok(Self::decode(&before, &after))
    }

    /// Compares a buffer with what reverting it would give, so that git's conversions show as no
    /// change, and lines can be taken from the other side as they are.
    pub fn of_buffer(id: BufferId, baseline: &Baseline) -> Result<Self> {
        let buffer = session::buffer(id)?;
        let text = file::read(&buffer)?;
        let texts = baseline.texts(&buffer, &text)?;
        let comparison = Comparison::new(&texts);
        let whole = (0..buffer.length as usize).into();
        let reverted = match comparison.revert(whole, Extent::Hunks) {
            Ok(revert) => revert.text,
            Err(_) if comparison.hunks.is_empty() => texts.buffer.into(),
            Err(_) => texts.checked_out.into(),
        };
        Ok(Self {
            before: String::from_iter(text.chars().take(texts.start)) + &reverted,
            after: String::new(),
            form: Form::Buffer(id),
            is_resolution: false,
        })
    }

    /// Returns the old side for a comparison with the file's own text in place of the new side.
    /// There is none if git has converted more than all of its line endings.
    pub fn before_beside(&self, text: &str) -> Option<String> {
        if self.form != Form::Utf8 {
            return None;
        } else if text == self.after {
            return Some(self.before.clone());
        }

        let has_only_lf = !self.before.contains('\r') && !self.after.contains('\r');
        let with_crlf = |stored: &str| stored.replace('\n', "\r\n");
        (has_only_lf && text == with_crlf(&self.after)).then(|| with_crlf(&self.before))
    }

    /// Returns the new side, also if it is a buffer.
    pub fn current_after(&self) -> Result<String> {
        match self.form {
            Form::Buffer(id) => session::buffer(id)?.text(),
            _ => Ok(self.after.clone()),
        }
    }

    /// Returns the bytes of a text that was made from the lines of these sides.
    pub fn encode(&self, text: &str) -> Vec<u8> {
        if self.form == Form::Latin1 {
            return text.chars().map(|it| it as u8).collect();
        }
        text.into()
    }

    fn decode(before: &[u8], after: &[u8]) -> Self {
        let both = [before, after];
        let ([before, after], form) = if both.iter().any(|it| it.contains(&0)) {
            let [old, new] = both.map(<[u8]>::len);
            return Self::note(&format!("Binary file: {old} bytes before, {new} after"));
        } else if let [Ok(before), Ok(after)] = both.map(str::from_utf8) {
            ([before.into(), after.into()], Form::Utf8)
        } else {
            let decode = |bytes: &[u8]| bytes.iter().copied().map(char::from).collect();
            (both.map(decode), Form::Latin1)
        };
        Self {
            before,
            after,
            form,
            is_resolution: false,
        }
    }
}

/// Returns the changes as the comparison draws them. Among repeated lines, git may find others.
pub fn drawn<'a>(before: &'a str, after: &'a str) -> Result<Lines<'a>> {
    let range = |lines: comparisons::Lines| lines.start as usize..lines.end as usize;
    let hunks = comparisons::changes(before, after)?
        .into_iter()
        .map(|it| Ranges {
            old: range(it.before),
            new: range(it.after),
        });
    Ok(Lines::with_hunks(before, after, hunks.collect()))
}

/// Fails for a private or secret file, because a tool's texts are journaled.
pub fn check_public(at: &Repository, change: &Change) -> Result {
    for path in std::iter::once(&change.path).chain(&change.origin) {
        let text = at.absolute(path).and_then(|path| files::read(&path));
        if text.is_err_and(|error| error.kind() == ErrorKind::Refused) {
            return Err(Error::failed(format!("{path} is private or secret")));
        }
    }
    Ok(())
}

async fn read(at: &Repository, version: &Version, path: &Path) -> Result<Vec<u8>> {
    match &version.object {
        _ if version.is_missing() => Ok(Vec::new()),
        Some(id) if version.is_submodule() => Ok(format!("Subproject commit {id}\n").into()),
        Some(id) => at.blob(id).await,
        None if version.is_regular() => Ok(files::read(&at.absolute(path)?)?.into()),
        None => Err(Error::failed(format!("{path} is a link or a submodule"))),
    }
}
