//! The commands that work on the text of a file's window, including its unsaved edits.

use std::cell::RefCell;
use std::collections::BTreeSet;

use apex_sdk::{
    BufferId, BufferInfo, Call, Error, ErrorKind, Result, Span, Splice, comparisons, session,
};

use crate::blame::{self, Annotations, Origin};
use crate::conflict::{self, Choice};
use crate::diff::subject::Subject;
use crate::diff::view::{Focus, View};
use crate::file::{self, File};
use crate::index::{self, Baseline};
use crate::marks::Marks;
use crate::repository::{Direction, index_changed};
use crate::status::Section;
use crate::text::comparison::{Comparison, Extent, Texts, UNMAPPED};
use crate::text::hunks::Ranges;
use crate::{buffer, filter, leftovers, staged, staging};

/// The buffers that have an undecided edit of this tool.
#[derive(Default)]
pub struct Edits(RefCell<BTreeSet<BufferId>>);

/// A command, and its buffer as it was when the user gave the command.
pub struct Request<'a> {
    pub call: &'a Call,
    pub buffer: BufferInfo,
    pub marks: &'a RefCell<Marks>,
    pub edits: &'a Edits,
}

impl Request<'_> {
    pub async fn diff(mut self, view: &View) -> Result {
        let baseline = self.fetch().await?;
        self.buffer = session::buffer(self.buffer.id)?;
        let file = &baseline.staged.entry.file;
        let diff = self.compare(&baseline, |it| Ok(it.unified(&file.relative)))?;
        if !self.call.is_interactive() {
            return self.call.print(&diff);
        }
        if diff.is_empty() {
            return Err(unchanged(file));
        }
        let subject = Subject::Buffer(self.buffer.id, file.path.clone());
        view.show(self.call, subject, Focus::Take(0)).await
    }

    pub async fn toggle_inline_diff(&self) -> Result {
        let id = self.buffer.id;
        if !std::mem::take(&mut self.marks.borrow_mut().extras(id).has_inline_diff) {
            self.fetch().await?;
            self.marks.borrow_mut().extras(id).has_inline_diff = true;
        }
        Ok(())
    }

    pub async fn blame_line(&self) -> Result {
        let baseline = self.fetch().await?;
        self.check_unchanged(&baseline)?;
        blame::describe_line(self.call, &self.buffer, &baseline).await
    }

    /// Returns the commit of the cursor's line.
    pub async fn origin(&self) -> Result<Origin> {
        let baseline = self.fetch().await?;
        self.check_unchanged(&baseline)?;
        let origin = blame::commit_of_line(self.call, &self.buffer, &baseline).await?;
        origin.ok_or_else(blame::uncommitted)
    }

    pub async fn toggle_blame(&self) -> Result {
        let (id, is_interactive) = (self.buffer.id, self.call.is_interactive());
        if is_interactive && self.marks.borrow_mut().extras(id).blame.take().is_some() {
            return Ok(());
        }
        let file = self.fetch().await?.staged.entry.file.clone();
        let annotations = Annotations::fetch(file).await?;
        if is_interactive {
            self.marks.borrow_mut().extras(id).blame = Some(annotations);
            return Ok(());
        }
        let text = file::read(&session::buffer(id)?)?;
        let lines = annotations.labels(&text).into_iter().zip(text.lines());
        let lines = lines.map(|(label, line)| format!("{label} {line}\n"));
        self.call.print(&String::from_iter(lines))
    }

    /// Returns the start of the next or previous hunk.
    pub async fn neighbour(&self, is_forward: bool) -> Result<Span> {
        let baseline = match self.seen().filter(|it| it.is_current(&self.buffer)) {
            Some(seen) => seen,
            None => self.fetch().await?,
        };
        let from = self.call.body_selection.q0;
        let q0 = self.compare(&baseline, |it| Ok(it.neighbour(from, is_forward)))?;
        let q0 = q0.ok_or_else(|| unchanged(&baseline.staged.entry.file))?;
        Ok(Span { q0, q1: q0 })
    }

    pub async fn revert_hunks(&self) -> Result {
        let baseline = self.fetch().await?;
        let staged = &baseline.staged;
        let selection = self.selection(&baseline)?;
        let revert = self.compare(&baseline, |it| {
            it.revert(selection, it.extent(selection))
                .map_err(Error::failed)
        })?;
        if staged.entry.attributes.filter.is_some() {
            baseline.check_filter(&self.buffer, "reverted")?;
            let is_exact = if staged.is_opaque {
                // Git sees every difference from the checked-out text if the filter loses nothing.
                let text = file::read(&self.buffer)?;
                filter::round_trip(staged, &text).await? == text.as_bytes()
            } else {
                filter::clean(staged, &revert.text).await?.bytes == revert.cleaned.as_bytes()
            };
            if !is_exact {
                return Err(Error::failed(UNMAPPED));
            }
            self.check_unchanged(&baseline)?;
        }
        self.edit(revert.splices).await
    }

    /// Stages or unstages the hunks in the selection.
    pub async fn move_hunks(&self, to: Direction) -> Result {
        let seen = self.seen();
        let baseline = self.fetch().await?;
        if seen.is_some_and(|seen| seen.staged.entry != baseline.staged.entry) {
            self.marks.borrow_mut().adopt(self.buffer.id, Ok(baseline));
            return Err(index_changed());
        }
        buffer::check_not_outdated(&self.buffer)?;
        baseline.staged.check_hunks_can_move()?;
        match to {
            Direction::Stage => self.stage(&baseline, self.selection(&baseline)?).await?,
            Direction::Unstage => self.unstage(&baseline).await?,
        }
        self.update_marks().await
    }

    /// Stages the whole buffer. Returns whether that has resolved a conflict of git's.
    pub async fn stage_file(&self) -> Result<bool> {
        let file = File::locate(&self.buffer)?;
        buffer::check_not_outdated(&self.buffer)?;

        if self.buffer.is_modified() {
            let unsaved = || staging::unsaved_changes(&file.path);
            let baseline = match self.fetch().await {
                Ok(baseline) => baseline,
                Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::Failed) => {
                    return Err(unsaved());
                }
                Err(error) => return Err(error),
            };
            if !baseline.staged.entry.is_conflicted || !self.call.is_interactive() {
                // Only git can convert some files, and it does so from the disk.
                baseline
                    .staged
                    .check_hunks_can_move()
                    .map_err(|_| unsaved())?;
                let (q0, q1) = (0, self.buffer.length);
                self.stage(&baseline, Span { q0, q1 }).await?;
                self.update_marks().await?;
                return Ok(false);
            }
            self.save_resolution(&baseline).await?;
        }

        let section = staging::move_file(&file.repository, Direction::Stage, &file.path).await?;
        self.update_marks().await?;
        Ok(section == Section::Conflicts)
    }

    pub async fn unstage_file(&self) -> Result {
        let file = File::locate(&self.buffer)?;
        staging::move_file(&file.repository, Direction::Unstage, &file.path).await?;
        self.update_marks().await
    }

    /// Saves exactly the text that the user has seen, unless it still has markers.
    async fn save_resolution(&self, baseline: &Baseline) -> Result {
        let path = &baseline.staged.entry.file.path;
        self.check_unchanged(baseline)?;
        let text = file::read(&self.buffer)?;
        leftovers::check_change(path, &baseline.staged.blob, text.as_bytes())?;

        let unsaved =
            |error: Error| Error::failed(format!("cannot save {path}: {}", error.message));
        buffer::save(&self.buffer).await.map_err(unsaved)?;
        if session::buffer(self.buffer.id)?.version != self.buffer.version {
            return Err(Error::failed(format!(
                "{path} changed as it was saved, so it is not staged; check it and choose `Stage`"
            )));
        }
        Ok(())
    }

    pub async fn resolve_conflicts(&self, at: Span, choice: Choice) -> Result {
        let text = file::read(&self.buffer)?;
        let splices = conflict::resolve(&text, at, choice);
        self.edit(splices.map_err(Error::failed)?).await
    }

    /// Returns the start of the next conflict after a position, wrapping around at the end.
    pub fn next_conflict(&self, from: u64) -> Result<Option<Span>> {
        let conflicts = conflict::find(&file::read(&self.buffer)?);
        let mut starts = conflicts.iter().map(|conflict| conflict.start.q0);
        let next = starts.clone().find(|q0| *q0 > from);
        Ok(next.or(starts.next()).map(|q0| Span { q0, q1: q0 }))
    }

    async fn stage(&self, baseline: &Baseline, selection: Span) -> Result {
        let text = self.compare(baseline, |it| it.stage(selection).map_err(Error::failed))?;
        baseline.check_filter(&self.buffer, "staged")?;
        let entry = &baseline.staged.entry;
        let (at, path) = (&entry.file.repository, &entry.file.path);
        leftovers::check_change(path, &baseline.staged.blob, text.as_bytes())?;
        at.replace(path, &entry.object, text.as_bytes()).await
    }

    async fn unstage(&self, baseline: &Baseline) -> Result {
        let (entry, to) = (&baseline.staged.entry, Direction::Unstage);
        let (at, path) = (&entry.file.repository, &entry.file.path);
        let selection = self.call.body_selection;
        let (selection, extent) = self.compare(baseline, |it| {
            Ok((it.staged_selection(selection), it.extent(selection)))
        })?;
        let nothing = || Error::failed("there is no staged change here; `Status` lists them");
        let selection = selection.ok_or_else(nothing)?;
        let status = at.status().await?;
        let item = staging::find(&status, to, path)?;
        let [committed, staged] = &item.objects;
        if *staged != entry.object {
            return Err(index_changed());
        }
        let items = std::slice::from_ref(item);
        let committed = match item.letter {
            'M' | 'R' => at.blob(committed).await?,
            'A' if extent == Extent::Lines => Vec::new(),
            // A new file is one hunk.
            _ => return at.move_files(to, items).await,
        };
        let [old, new] = [&committed, &baseline.staged.blob].map(|it| staged::as_text(it));
        let texts = Texts::plain(old?, new?);
        let revert = Comparison::new(&texts).revert(selection, extent);
        let text = revert.map_err(|_| nothing())?.cleaned;
        if item.letter == 'A' && text.is_empty() {
            return at.move_files(to, items).await;
        }
        at.replace(path, staged, text.as_bytes()).await
    }

    /// A comparison puts the cursor below deleted lines, where a file's window has no mark.
    fn selection(&self, baseline: &Baseline) -> Result<Span> {
        let selection = self.call.body_selection;
        match comparisons::place_of(self.call.call) {
            Some(_) => self.compare(baseline, |it| Ok(it.onto_deletion(selection))),
            None => Ok(selection),
        }
    }

    /// Returns the baseline of the marks that the user sees. A script sees none.
    fn seen(&self) -> Option<Baseline> {
        let baseline = self.marks.borrow().baseline(self.buffer.id);
        baseline.filter(|_| self.call.is_interactive())
    }

    async fn fetch(&self) -> Result<Baseline> {
        let known = self.marks.borrow().baseline(self.buffer.id);
        // The filter's program may have changed since its last run.
        let known = known.map(|known| Baseline {
            filtered: None,
            ..known
        });
        index::fetch(self.buffer.id, known).await
    }

    async fn update_marks(&self) -> Result {
        self.marks.borrow_mut().expect_baseline(self.buffer.id);
        let baseline = index::fetch_for_marks(self.buffer.id, None).await;
        self.marks.borrow_mut().adopt(self.buffer.id, baseline);
        Ok(())
    }

    fn compare<T>(
        &self,
        baseline: &Baseline,
        read: impl FnOnce(&Comparison) -> Result<T>,
    ) -> Result<T> {
        self.check_unchanged(baseline)?;
        let text = file::read(&self.buffer)?;
        let texts = baseline.texts(&self.buffer, &text)?;
        read(&match self.seen_hunks(baseline) {
            Some(hunks) => Comparison::with_hunks(&texts, hunks),
            None => Comparison::new(&texts),
        })
    }

    /// Returns the hunks of the marks, if the user has given the command while looking at those.
    fn seen_hunks(&self, baseline: &Baseline) -> Option<Vec<Ranges>> {
        if !self.call.is_interactive() || comparisons::place_of(self.call.call).is_some() {
            return None;
        }
        self.marks.borrow_mut().hunks(&self.buffer, baseline)
    }

    fn check_unchanged(&self, baseline: &Baseline) -> Result {
        let now = session::buffer(self.buffer.id)?;
        if now.version != self.buffer.version || !baseline.is_current(&now) {
            return Err(Error::failed("the buffer changed meanwhile; try again"));
        }
        Ok(())
    }

    async fn edit(&self, splices: Vec<Splice>) -> Result {
        // A repeated command would restore deleted lines twice.
        if !self.edits.0.borrow_mut().insert(self.buffer.id) {
            return Err(Error::failed("another edit is in progress; try again"));
        }
        let result = buffer::edit(&self.buffer, splices).await;
        self.edits.0.borrow_mut().remove(&self.buffer.id);
        result
    }
}

fn unchanged(file: &File) -> Error {
    Error::failed(format!("{} has no unstaged changes", file.relative))
}
