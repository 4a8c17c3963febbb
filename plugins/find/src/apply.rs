//! The `Apply` command: loads the files of the edited results and changes them in one proposal.

use std::collections::BTreeMap;

use apex_sdk::positions::{self, LineColumn};
use apex_sdk::proposals::{self, Change};
use apex_sdk::{
    BufferId, Call, Error, Event, Progress, RequestEvent, Result, Span, Splice, files, session,
};

use crate::results::{Edit, HEADER_MARK, label};
use crate::windows::Windows;

const FILE_COUNT_MAX: usize = 1000;

enum Stage {
    Loading,
    Proposed(u64),
    Decided(Result),
}

pub struct Apply {
    call: Call,
    /// The buffer of the `+Grep` window.
    results: BufferId,
    stage: Stage,
    /// The edits of each file, by request.
    loading: BTreeMap<u64, Vec<Edit>>,
    loaded: BTreeMap<BufferId, Vec<Edit>>,
    proposed: Vec<Edit>,
    /// A line of output for each edit that cannot be applied.
    skipped: Vec<String>,
    /// Why the search may have missed matches.
    omission: Option<String>,
}

impl Apply {
    pub fn new(call: Call, windows: &mut Windows) -> Result<Self> {
        let body = call.body()?;
        let results = windows.results(body.id)?;
        let mut by_file: BTreeMap<String, Vec<Edit>> = BTreeMap::new();
        let edits = results.edits(&body.text()?)?.into_iter();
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
            results: body.id,
            stage: Stage::Loading,
            loading: BTreeMap::new(),
            loaded: BTreeMap::new(),
            proposed: Vec::new(),
            skipped: partial.iter().map(|edit| report(edit, &why)).collect(),
            omission: results.omission.clone(),
        };
        for (path, edits) in by_file {
            match files::load(&format!("{}/{path}", results.root)) {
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

    pub fn advance(&mut self, windows: &mut Windows) -> Progress {
        if matches!(self.stage, Stage::Loading) && self.loading.is_empty() {
            self.stage = self
                .propose()
                .unwrap_or_else(|error| Stage::Decided(Err(error)));
        }
        let result = match &self.stage {
            Stage::Decided(Ok(())) => self.conclude(windows),
            Stage::Decided(Err(error)) => {
                Err(Error::failed(format!("Apply failed: {}", error.message)))
            }
            _ => return Progress::Pending,
        };
        self.loaded.keys().copied().for_each(files::unload);
        self.call.finish(result);
        Progress::Done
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
            if !splices.is_empty() {
                changes.push(change(*buffer, splices)?);
            }
        }
        if changes.is_empty() {
            return Ok(Stage::Decided(Ok(())));
        }
        // Editing the header puts the window into the same undo group as the files.
        let text = format!(
            "{HEADER_MARK}Changed {} in {}{}. Putall saves, Undo reverts. \
             Binary, private and ignored files were not searched.\n",
            count(self.proposed.len(), "line"),
            count(changes.len(), "file"),
            self.shortfall().replace('\n', "\\n")
        );
        let header = session::lines(self.results, 0, 1)?
            .pop()
            .filter(|line| line.starts_with(HEADER_MARK));
        let at = Span::from(0..header.map_or(0, |line| line.chars().count()));
        changes.push(change(self.results, vec![Splice { at, text }])?);
        if self.call.is_interactive() {
            changes.push(Change::Show((self.results, "#0".into())));
        }
        proposals::propose(&changes).map(Stage::Proposed)
    }

    fn conclude(&mut self, windows: &mut Windows) -> Result {
        let changed = count(self.proposed.len(), "line");
        if let Ok(results) = windows.results(self.results) {
            self.proposed
                .drain(..)
                .for_each(|edit| results.record(edit));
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
    let without_bom = current.strip_prefix('\u{feff}').filter(|_| line == 0);
    let text = without_bom.unwrap_or(&current).trim_end_matches('\n');
    let text = text.strip_suffix('\r').unwrap_or(text);
    // This comes first: a line with the wanted text may be another one that has moved here.
    if !edit.line.has_had(text) {
        return Err(changed());
    }
    if text == edit.text {
        return Ok(None);
    }
    let column = without_bom.is_some().into();
    let q0 = positions::from_line_column(buffer, LineColumn { line, column }, 0)?;
    let at = Span {
        q0,
        q1: q0 + text.chars().count() as u64,
    };
    Ok(Some(Splice {
        at,
        text: edit.text.clone(),
    }))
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

fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
