//! The `Apply` command: loads the files of the edited results and changes them in one proposal.

use std::collections::BTreeMap;

use apex_sdk::positions::{self, LineColumn};
use apex_sdk::proposals::{self, Change};
use apex_sdk::timeline::{self, Plan};
use apex_sdk::{BufferId, Call, Error, Event, RequestEvent, Result, Span, Splice, files, session};

use crate::lines::{content, with_endings};
use crate::results::{Edit, HEADER_MARK, label};
use crate::windows::Windows;

pub const FILE_COUNT_MAX: usize = 1000;

/// Where the user has prepared the edits.
pub enum Source {
    /// The buffer of a `+Grep` window.
    Window(BufferId),
    /// The name of a `+Replace` panel.
    Review(String),
}

pub struct Request {
    pub source: Source,
    pub root: String,
    pub edits: Vec<Edit>,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
}

impl Request {
    pub fn of_window(call: &Call, windows: &mut Windows) -> Result<Self> {
        let body = call.body()?;
        let results = windows.results(body.id)?;
        Ok(Self {
            source: Source::Window(body.id),
            root: results.root.clone(),
            edits: results.edits(&body.text()?)?,
            omission: results.omission.clone(),
        })
    }
}

enum Stage {
    Loading,
    /// The timeline is taking its first snapshot.
    Beginning(u64),
    Ready,
    Proposed(u64),
    Decided(Result),
}

pub struct Apply {
    call: Call,
    pub source: Source,
    stage: Stage,
    plan: Plan,
    /// The request that has begun the timeline's operation.
    begun: Option<u64>,
    /// The edits of each file, by request.
    loading: BTreeMap<u64, Vec<Edit>>,
    loaded: BTreeMap<BufferId, Vec<Edit>>,
    proposed: Vec<Edit>,
    /// The first change in each file.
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
        if by_file.len() > FILE_COUNT_MAX {
            return Err(Error::failed(format!(
                "Apply changes at most {FILE_COUNT_MAX} files; delete some results"
            )));
        }
        let mut apply = Self {
            call,
            source: request.source,
            stage: Stage::Loading,
            plan: Plan::new(&request.root, "replace").only(by_file.keys().map(String::as_str)),
            begun: None,
            loading: BTreeMap::new(),
            loaded: BTreeMap::new(),
            proposed: Vec::new(),
            starts: Vec::new(),
            skipped: partial.iter().map(|edit| report(edit, &why)).collect(),
            omission: request.omission,
        };
        for (path, edits) in by_file {
            match files::load(&format!("{}/{path}", request.root)) {
                Ok(request) => drop(apply.loading.insert(request, edits)),
                Err(error) => apply
                    .skipped
                    .extend(edits.iter().map(|edit| report(edit, &error))),
            }
        }
        Ok(apply)
    }

    pub fn handle(&mut self, event: &Event) {
        match (event, &self.stage) {
            // Without the history, Undo can still take the edits back.
            (Event::Request(id, RequestEvent::Finished(result)), Stage::Beginning(begun))
                if id == begun =>
            {
                self.begun = result.is_ok().then_some(*id);
                self.stage = Stage::Ready;
            }
            (Event::Request(id, RequestEvent::Finished(result)), _) => {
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
                self.stage = Stage::Decided(outcome.clone().map(drop));
            }
            _ => {}
        }
    }

    /// Returns the decision once there is one.
    pub fn advance(&mut self) -> Option<Result> {
        if matches!(self.stage, Stage::Loading) && self.loading.is_empty() {
            self.stage = timeline::begin(&self.plan).map_or(Stage::Ready, Stage::Beginning);
        }
        if matches!(self.stage, Stage::Ready) {
            self.stage = self
                .propose()
                .unwrap_or_else(|error| Stage::Decided(Err(error)));
        }
        match &self.stage {
            Stage::Decided(result) => Some(result.clone()),
            _ => None,
        }
    }

    pub fn finish(mut self, decision: Result, windows: &mut Windows) {
        if let Some(begun) = self.begun {
            let summary = format!("replace {}", count(self.proposed.len(), "line"));
            timeline::end(begun, &summary, "").ok();
        }
        let result = match decision {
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
                self.starts.push((*buffer, first.at.q0));
                changes.push(change(*buffer, splices)?);
            }
        }
        if changes.is_empty() {
            return Ok(Stage::Decided(Ok(())));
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
            if self.call.is_interactive() {
                changes.push(Change::Show((results, "#0".into())));
            }
        }
        proposals::propose(&changes).map(Stage::Proposed)
    }

    fn summary(&self) -> String {
        format!(
            "Changed {} in {}{}. Save all (Putall) saves, Undo reverts.",
            count(self.proposed.len(), "line"),
            count(self.starts.len(), "file"),
            self.shortfall().replace('\n', "\\n")
        )
    }

    fn conclude(&mut self, windows: &mut Windows) -> Result {
        let changed = count(self.proposed.len(), "line");
        if let Source::Window(buffer) = self.source {
            if let Ok(results) = windows.results(buffer) {
                self.proposed
                    .drain(..)
                    .for_each(|edit| results.record(edit));
            }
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

/// Returns the splice for an edit, or none if the line already has the wanted text.
fn splice(buffer: BufferId, edit: &Edit) -> Result<Option<Splice>> {
    let line = edit.line.found.line;
    let changed = || Error::failed("the line has changed or moved since the search");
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
    let at = Span {
        q0,
        q1: q0 + text.chars().count() as u64,
    };
    let previous = if current.ends_with('\n') {
        String::new()
    } else {
        session::lines(buffer, line.saturating_sub(1), 1)?.concat()
    };
    let text = with_endings(&edit.text, &current, &previous);
    Ok(Some(Splice { at, text }))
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
