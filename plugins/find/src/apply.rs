//! The `Apply` command: loads the files of the edited results and changes them in one proposal.
//!
//! `Apply --save` changes the closed files on disk instead, and only once the timeline can take all
//! of them back. Nobody can look through thousands of unsaved files, so a larger replacement does
//! the same after a question.

mod disk;

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::positions::{self, LineColumn};
use apex_sdk::proposals::{self, Change};
use apex_sdk::questions::{self, Question};
use apex_sdk::timeline::{self, Plan};
use apex_sdk::{
    BufferId, BufferInfo, Call, Error, Event, OverlayEvent, RequestEvent, Result, Span, Splice,
    answers, directories, files, session, tasks,
};

use self::disk::DiskEdits;
use crate::folders::Folders;
use crate::lines::{content, with_endings};
use crate::outline::{Guard, Outline};
use crate::results::{Edit, HEADER_MARK, label};
use crate::windows::{Windows, mark_as_applied};

/// The argument that saves the closed files, without opening them.
const SAVE: &str = "--save";
/// The most files that are changed in their windows.
const FILE_COUNT_MAX: usize = 1000;
/// The most lines of output about what was skipped.
const REPORT_COUNT_MAX: usize = 2000;

/// Where the user has prepared the edits.
pub enum Source {
    /// The buffer of a `+Grep` window.
    Window(BufferId),
    /// The name of a `+Replace` panel.
    Review(String),
}

pub struct Request {
    pub source: Source,
    pub folders: Folders,
    pub edits: Vec<Edit>,
    /// The files in which some matches are left out, by path.
    pub guards: BTreeMap<String, Guard>,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
}

impl Request {
    pub fn of_window(call: &Call, windows: &mut Windows) -> Result<Self> {
        let body = call.body()?;
        let results = windows.results(body.id)?;
        Ok(Self {
            source: Source::Window(body.id),
            folders: results.folders.clone(),
            edits: results.edits(&body.text()?)?,
            guards: BTreeMap::new(),
            omission: results.omission.clone(),
        })
    }
}

enum Stage {
    /// The user has yet to agree to changing files on disk.
    Asking(u64),
    Cancelled,
    Loading,
    /// The timeline is taking its first snapshot.
    Beginning(u64),
    /// The open files come first, because after a crash the history can finish only the others.
    Proposing,
    Proposed(u64),
    /// The closed files are being changed, if there are any.
    Writing,
    Decided(Result),
}

pub struct Apply {
    call: Call,
    pub source: Source,
    stage: Stage,
    /// Each folder has its own timeline. These are the operations that have yet to begin.
    plans: Vec<Plan>,
    /// The requests that have begun the others.
    begun: Vec<u64>,
    /// The edits of each file, by path. Nothing is loaded during the question, so that cancelling
    /// it ends the command at once.
    unloaded: BTreeMap<String, Vec<Edit>>,
    /// The same by request.
    loading: BTreeMap<u64, Vec<Edit>>,
    loaded: BTreeMap<BufferId, Vec<Edit>>,
    guards: BTreeMap<String, Guard>,
    on_disk: DiskEdits,
    proposed: Vec<Edit>,
    /// The start of the first changed line in each file.
    starts: Vec<(BufferId, u64)>,
    /// A line of output for each edit that cannot be applied.
    skipped: Vec<String>,
    /// Why the search may have missed matches.
    omission: Option<String>,
}

impl Apply {
    pub fn new(call: Call, request: Request) -> Result<Self> {
        let mut by_file: BTreeMap<String, Vec<Edit>> = BTreeMap::new();
        let edits = request.edits.into_iter();
        let (partial, edits): (Vec<_>, _) = edits.partition(|edit| edit.line.found.partial);
        let why = Error::failed("the line is too long or is not UTF-8; edit it in its file");
        for edit in edits {
            by_file
                .entry(edit.line.found.path.clone())
                .or_default()
                .push(edit);
        }
        let folders = &request.folders;
        let plans = plans(folders, &by_file);

        let (mut stage, mut on_disk) = (Stage::Loading, DiskEdits::default());
        let is_review = matches!(request.source, Source::Review(_));
        let wants_saving = call.arguments() == SAVE;
        if wants_saving && !is_review {
            return Err(Error::failed(format!(
                "Apply {SAVE} works only in a search panel; choose `Apply` and then `Putall`"
            )));
        }

        let is_too_many = by_file.len() > FILE_COUNT_MAX;
        if is_review && (wants_saving || is_too_many) && !plans.is_empty() {
            let [plan] = &plans[..] else {
                return Err(Error::failed(format!(
                    "Apply saves files, or changes more than {FILE_COUNT_MAX}, only in one \
                     folder; choose one with in:FOLDER"
                )));
            };

            let closed = take_closed(folders, &mut by_file, &request.guards);
            if by_file.len() <= FILE_COUNT_MAX && !closed.is_empty() {
                directories::check_writable(&plan.directory)?;
                if !wants_saving {
                    stage = Stage::Asking(ask_to_write(&call, closed.len())?);
                }
                on_disk = DiskEdits::new(&folders.base, closed);
            }
        }
        if by_file.len() > FILE_COUNT_MAX {
            return Err(Error::failed(format!(
                "Apply changes at most {FILE_COUNT_MAX} files; delete some results"
            )));
        }

        let in_root = |(path, edits): (String, _)| (folders.absolute(&path), edits);
        Ok(Self {
            call,
            source: request.source,
            stage,
            plans,
            on_disk,
            begun: Vec::new(),
            unloaded: by_file.into_iter().map(in_root).collect(),
            loading: BTreeMap::new(),
            loaded: BTreeMap::new(),
            guards: request.guards,
            proposed: Vec::new(),
            starts: Vec::new(),
            skipped: partial.iter().map(|edit| report(edit, &why)).collect(),
            omission: request.omission,
        })
    }

    fn load(&mut self) {
        for (path, edits) in std::mem::take(&mut self.unloaded) {
            match files::load(&path) {
                Ok(request) => drop(self.loading.insert(request, edits)),
                Err(error) => self
                    .skipped
                    .extend(edits.iter().map(|edit| report(edit, &error))),
            }
        }
    }

    pub fn handle(&mut self, event: &Event) {
        match (event, &self.stage) {
            (Event::Overlay(id, answer), Stage::Asking(question)) if id == question => {
                self.stage = match answer {
                    OverlayEvent::Picked(_) => Stage::Loading,
                    _ => Stage::Cancelled,
                };
            }
            (Event::Request(id, RequestEvent::Finished(result)), Stage::Beginning(begun))
                if id == begun =>
            {
                self.begun.extend(result.is_ok().then_some(*id));
                self.stage = self.after_snapshot(result.clone().map(|_| *id));
            }
            (Event::Request(id, RequestEvent::Finished(result)), _) => {
                if self.on_disk.finish(*id, result.as_ref().err()) {
                    return;
                }
                let Some(edits) = self.loading.remove(id) else {
                    return;
                };
                match result {
                    Ok(response) => self
                        .loaded
                        .entry(response.buffer)
                        .or_default()
                        .extend(edits),
                    Err(error) => self
                        .skipped
                        .extend(edits.iter().map(|edit| report(edit, error))),
                }
            }
            (Event::Decided(id, outcome), Stage::Proposed(proposal)) if id == proposal => {
                self.stage = match outcome {
                    Ok(_) => Stage::Writing,
                    Err(error) => Stage::Decided(Err(error.clone())),
                };
            }
            _ => {}
        }
    }

    /// Returns the decision once there is one.
    pub fn advance(&mut self) -> Option<Result> {
        if matches!(self.stage, Stage::Loading) {
            self.load();
        }
        while matches!(self.stage, Stage::Loading) && self.loading.is_empty() {
            self.stage = match self.plans.pop().map(|plan| timeline::begin(&plan)) {
                Some(Ok(request)) => Stage::Beginning(request),
                Some(Err(error)) => self.after_snapshot(Err(error)),
                None => Stage::Proposing,
            };
        }
        if matches!(self.stage, Stage::Proposing) {
            self.stage = self
                .propose()
                .unwrap_or_else(|error| Stage::Decided(Err(error)));
        }
        if matches!(self.stage, Stage::Writing) && self.on_disk.advance() {
            self.stage = Stage::Decided(Ok(()));
        }
        match &self.stage {
            Stage::Decided(result) => Some(result.clone()),
            Stage::Cancelled => Some(Ok(())),
            _ => None,
        }
    }

    /// Gives up its question if the same UI applies again. That command can overtake the answer.
    pub fn yield_to(&mut self, next: &Call) {
        if matches!(self.stage, Stage::Asking(_)) && self.call.asked_by == next.asked_by {
            self.stage = Stage::Cancelled;
        }
    }

    pub const fn is_cancelled(&self) -> bool {
        matches!(self.stage, Stage::Cancelled)
    }

    pub const fn has_skipped(&self) -> bool {
        !self.skipped.is_empty() || !self.on_disk.skipped.is_empty()
    }

    /// Without the history, Undo can still take back the edits in windows, but none on disk.
    fn after_snapshot(&self, begun: Result<u64>) -> Stage {
        if self.on_disk.is_empty() {
            // Another folder's operation may have yet to begin.
            return Stage::Loading;
        }

        let problem = match begun.and_then(answers::snapshot) {
            Ok(snapshot) => snapshot.skipped.first().map(|file| {
                let (path, reason) = (&file.path, &file.reason);
                format!("the history cannot keep {path} ({reason}); leave that file out")
            }),
            Err(error) => Some(format!(
                "the history cannot keep the files: {}",
                error.message
            )),
        };
        if let Some(problem) = problem {
            return Stage::Decided(Err(Error::failed(problem)));
        }

        let files = count(self.on_disk.total_count, "file");
        tasks::logged(self.call.print(&format!("replacing in {files}…\n")));
        self.call.release_keys();
        Stage::Proposing
    }

    pub fn finish(mut self, decision: Result, windows: &mut Windows) {
        let mut summary = format!("replace {}", count(self.line_count(), "line"));
        if self.begun.len() > 1 {
            summary += &format!(" in {} folders", self.begun.len());
        }
        for begun in &self.begun {
            timeline::end(*begun, &summary, "").ok();
        }
        let result = match decision {
            Ok(()) if self.is_cancelled() => Ok(()),
            Ok(()) => self.conclude(windows),
            Err(error) => Err(Error::failed(format!("Apply failed: {}", error.message))),
        };
        self.loaded.keys().copied().for_each(files::unload);
        self.call.finish(result);
    }

    fn propose(&mut self) -> Result<Stage> {
        let mut changes = Vec::new();
        for (buffer, edits) in &mut self.loaded {
            edits.sort_by_key(|edit| edit.line.found.line);

            // An equal text is not enough here: the line may be one that the user has left out.
            let guard = edits
                .first()
                .and_then(|edit| self.guards.get(&edit.line.found.path));
            if let Some(guard) = guard {
                let trace = guard.trace(&Outline::of_text(&session::buffer(*buffer)?.text()?));
                let moved = edits.extract_if(.., |edit| !trace.is_in_place(edit.line.found.line));
                self.skipped
                    .extend(moved.map(|edit| report(&edit, &changed())));
            }

            let mut splices = Vec::new();
            for edit in edits.drain(..) {
                match splice(*buffer, &edit) {
                    Ok(Some(splice)) => {
                        splices.push(splice);
                        self.proposed.push(edit);
                    }
                    Ok(None) => {}
                    Err(error) => self.skipped.push(report(&edit, &error)),
                }
            }
            if let Some(first) = splices.first() {
                self.starts
                    .push((*buffer, start_of_line(*buffer, first.at.q0)?));
                changes.push(change(*buffer, splices)?);
            }
        }
        if changes.is_empty() {
            return Ok(Stage::Writing);
        }
        if let Source::Window(results) = self.source {
            // Editing the header puts the window into the same undo group as the files.
            let text = format!(
                "{HEADER_MARK}{} Binary, private and ignored files were not searched.\n",
                self.summary()
            );
            let header = session::lines(results, 0, 1)?
                .pop()
                .filter(|line| line.starts_with(HEADER_MARK));
            let at = Span::from(0..header.map_or(0, |line| line.chars().count()));
            changes.push(change(results, vec![Splice { at, text }])?);
        }
        proposals::propose(&changes).map(Stage::Proposed)
    }

    fn summary(&self) -> String {
        format!(
            "Changed {} in {}{}; choose `Putall` or `Undo`",
            count(self.proposed.len(), "line"),
            count(self.starts.len(), "file"),
            self.shortfall().replace('\n', "\\n")
        )
    }

    fn summary_on_disk(&self) -> String {
        let file_count = self.on_disk.file_count + self.starts.len();
        let saving = match self.starts.len() {
            0 => String::new(),
            open => format!("`Putall` saves the {open} open, and "),
        };
        format!(
            "Changed {} in {}; {saving}`History timeline` takes it back\n",
            count(self.line_count(), "line"),
            count(file_count, "file"),
        )
    }

    const fn line_count(&self) -> usize {
        self.proposed.len() + self.on_disk.line_count
    }

    fn conclude(&mut self, windows: &mut Windows) -> Result {
        let changed = count(self.line_count(), "line");
        self.skipped.append(&mut self.on_disk.skipped);

        if let Source::Window(buffer) = self.source {
            if let Ok(results) = windows.results(buffer) {
                self.proposed
                    .drain(..)
                    .for_each(|edit| results.record(edit));

                let window = session::buffer(buffer)?;
                if results.is_applied(&window.text()?) {
                    mark_as_applied(buffer, window.version)?;
                }
            }
            // The next key waits for this proposal, and so for the mark before it.
            if self.call.is_interactive() && !self.starts.is_empty() {
                proposals::propose(&[Change::Show((buffer, "#0".into()))])?;
            }
        } else if !self.on_disk.is_empty() {
            self.call.print(&self.summary_on_disk())?;
        } else if let Some(&(buffer, start)) = self.starts.first() {
            // Undo works in a file that has changed.
            proposals::propose(&[Change::Show((buffer, format!("#{start}")))])?;
            self.call.print(&format!("{}\n", self.summary()))?;
        }
        let shortfall = self.shortfall();
        if shortfall.is_empty() {
            return Ok(());
        }
        self.skipped.sort();
        self.skipped.truncate(REPORT_COUNT_MAX);
        self.call.print(&self.skipped.concat())?;
        Err(Error::failed(format!("changed {changed}{shortfall}")))
    }

    /// Continues "changed N lines" with what is left to do, if anything.
    fn shortfall(&self) -> String {
        let mut text = String::new();
        if !self.skipped.is_empty() {
            text += &format!(" and skipped {}", self.skipped.len());
        }
        if let Some(omission) = &self.omission {
            text += &format!("; the search was incomplete ({omission}), so run GrepEdit again");
        }
        text
    }
}

/// Returns an operation for each folder that has edits.
fn plans(folders: &Folders, by_file: &BTreeMap<String, Vec<Edit>>) -> Vec<Plan> {
    let plans = folders.iter().map(|folder| {
        let paths = by_file.keys().filter(|path| folder.contains(path));
        let paths = Vec::from_iter(paths.map(|path| folders.absolute(path)));
        Plan::new(folder.root, "replace").only(paths.iter().map(String::as_str))
    });
    plans.filter(|plan| !plan.paths.is_empty()).collect()
}

/// Removes and returns the edits of the files that have no buffer, and need none for a guard.
fn take_closed(
    folders: &Folders,
    by_file: &mut BTreeMap<String, Vec<Edit>>,
    guards: &BTreeMap<String, Guard>,
) -> BTreeMap<String, Vec<Edit>> {
    // A root has its links resolved, and a buffer's name may not.
    let path = |buffer: BufferInfo| {
        let resolved = buffer
            .settings()
            .ok()
            .and_then(|mut all| all.remove("project.file"));
        resolved.unwrap_or(buffer.name)
    };
    let open = BTreeSet::from_iter(session::buffers().into_iter().map(path));

    let is_closed = |path: &String, _: &mut _| {
        !open.contains(&folders.absolute(path)) && !guards.contains_key(path)
    };
    by_file.extract_if(.., is_closed).collect()
}

fn ask_to_write(call: &Call, file_count: usize) -> Result<u64> {
    let question = Question {
        title: format!("Replace in {} on disk?", count(file_count, "closed file")),
        detail: "That is too many to open, so they are saved at once. Undo does not reach them, \
                 but History and then Timeline in the menu takes the whole replacement back."
            .into(),
        choices: vec!["Replace and save".into()],
    };
    questions::offer(call.call, &question)
}

/// Returns the splice for an edit, or none if the line already has the wanted text.
fn splice(buffer: BufferId, edit: &Edit) -> Result<Option<Splice>> {
    let line = edit.line.found.line;
    let current = session::lines(buffer, line, 1)?.pop().ok_or_else(changed)?;
    let at = content(&current, line);
    let text = &current[at.clone()];
    // This comes first: a line with the wanted text may be another one that has moved here.
    if !edit.line.has_had(text) {
        return Err(changed());
    }
    if text == edit.text {
        return Ok(None);
    }
    let column = current[..at.start].chars().count() as u64;
    let q0 = positions::from_line_column(buffer, LineColumn { line, column }, 0)?;
    let previous = if current.ends_with('\n') {
        String::new()
    } else {
        session::lines(buffer, line.saturating_sub(1), 1)?.concat()
    };
    let new = with_endings(&edit.text, &current, &previous);
    Ok(Some(difference(q0, text, &new)))
}

fn changed() -> Error {
    Error::failed("the line has changed or moved since the search")
}

/// Returns the splice that turns a text at `start` into another. It spares their common ends, so
/// that cursors there stay, and Undo selects no more than what has changed.
fn difference(start: u64, old: &str, new: &str) -> Splice {
    let old = Vec::from_iter(old.chars());
    let new = Vec::from_iter(new.chars());
    let is_same = |(a, b): &(&char, &char)| a == b;

    let before = old.iter().zip(&new).take_while(is_same).count();
    let ends = old[before..].iter().rev().zip(new[before..].iter().rev());
    let after = ends.take_while(is_same).count();

    Splice {
        at: Span {
            q0: start + before as u64,
            q1: start + (old.len() - after) as u64,
        },
        text: String::from_iter(&new[before..new.len() - after]),
    }
}

fn start_of_line(buffer: BufferId, position: u64) -> Result<u64> {
    Ok(position - positions::to_line_column(buffer, position, 0)?.column)
}

fn change(buffer: BufferId, splices: Vec<Splice>) -> Result<Change> {
    let base = session::buffer(buffer)?.version;
    Ok(Change::Edit(proposals::Edit {
        buffer,
        base,
        splices,
    }))
}

fn report(edit: &Edit, error: &Error) -> String {
    format!("{} skipped: {}\n", label(&edit.line.found), error.message)
}

pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
