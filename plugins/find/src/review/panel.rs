//! The panel of one search, and the comparison or the file for its current row.

use std::ops::Range;

use apex_sdk::comparisons::{self, Comparison, Content, Place, Side};
use apex_sdk::identity::own_key;
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::{self, Panel, Table};
use apex_sdk::proposals::{self, Change};
use apex_sdk::{BufferId, Call, Error, Result, editor, session};

use super::choices::Choices;
use super::form::Form;
use super::inquiry::Findings;
use super::rows::{Folds, Sheet, Subject};
use crate::apply::{Request, Source};
use crate::folders::Folders;
use crate::lines::{self, current_text};

/// The setting of a panel's buffer that names the search in which the user has changed ticks.
const TICKED_KEY: &str = "ticked";
const KEYS: [(&str, &str); 6] = [
    ("f", "GrepRow find"),
    ("r", "GrepRow replace"),
    ("s", "GrepRow again"),
    ("Alt-C", "GrepRow case"),
    ("Alt-W", "GrepRow word"),
    ("Alt-R", "GrepRow regex"),
];
/// The keys of a panel that replaces.
const APPLY_KEYS: [(&str, &str); 2] = [("a", "Apply"), ("Shift-A", "Apply --save")];
/// These lack `A`, with which a user of vim would try to edit the text, because it writes files.
const COMPARISON_KEYS: [(&str, &str); 3] = [
    ("Space", "LeaveOut"),
    ("a", "Apply"),
    ("q", "GrepReplace --cancel"),
];

/// The command that has opened a panel, which decides its name and its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// It stays beside the files that the user visits.
    Search,
    /// It leaves the whole width to the comparison.
    Replace,
}

impl Kind {
    pub const fn suffix(self) -> &'static str {
        match self {
            Self::Search => "+Search",
            Self::Replace => "+Replace",
        }
    }
}

pub struct Review {
    /// The name of the panel.
    pub name: String,
    pub kind: Kind,
    pub folders: Folders,
    /// The UI that started it.
    pub owner: u64,
    pub findings: Findings,
    /// The ticks of the panel's earlier findings.
    pub choices: Choices,
    /// Tells these findings from all others.
    pub serial: u32,
    pub folds: Folds,
    /// Whether the panel's window has appeared.
    pub has_opened: bool,
}

impl Review {
    /// Replaces the findings. The matches that the user has left out stay so.
    pub fn revise(&mut self, findings: Findings, serial: u32) {
        let old = std::mem::replace(&mut self.findings, findings);
        self.serial = serial;

        self.choices.remember(old.plan);
        self.choices
            .carry_to(&mut self.findings.plan, &reader(&self.folders));
    }

    /// Shows new findings, from their first result or else from the current row.
    pub fn open(&self, call: &Call, goes_to_results: bool) -> Result {
        let (side, size) = match self.kind {
            Kind::Search => (apex_sdk::Side::Left, 44),
            Kind::Replace => (apex_sdk::Side::Bottom, 0),
        };
        let table = Table {
            panel: Panel {
                size,
                activate: "GrepRow".into(),
                toggle: "GrepRow toggle".into(),
                ..Panel::new(&self.name, side)
            },
            on_check: "LeaveOut".into(),
            on_drop: String::new(),
            multiple: self.findings.form.is_replacing(),
        };
        self.bind_keys()?;

        let sheet = self.sheet();
        let current = goes_to_results.then(|| sheet.first_result().id(self.serial));
        panels::show_table(&table, &sheet.rows(), current.as_deref(), Some(call.call))?;

        if self.findings.form.is_replacing() && !self.findings.plan.changes.is_empty() {
            return self.compare(call, 0);
        }
        comparisons::close(&self.comparison_name())
    }

    pub fn close(&self) -> Result {
        for name in [self.name.clone(), self.comparison_name()] {
            keymaps::bind(&Scope::Output(name), &[])?;
        }
        comparisons::follow_rows(&self.name, "")?;
        comparisons::close(&self.comparison_name())?;
        panels::close(&self.name)
    }

    /// Returns whether the user has closed the panel.
    pub fn is_closed(&mut self) -> bool {
        let is_open = panels::window_of(&self.name).is_some();
        self.has_opened |= is_open;
        self.has_opened && !is_open
    }

    pub fn form(&self) -> Form {
        self.findings.form.clone()
    }

    /// Returns whether a command was run in its panel or its comparison.
    pub fn has(&self, call: &Call) -> bool {
        panels::window_of(&self.name) == Some(call.window)
            || comparisons::place_of(call.call).is_some_and(|it| it.name == self.comparison_name())
    }

    pub fn subject(&self, call: &Call) -> Option<Subject> {
        Subject::parse(&panels::row_of(call.call)?, self.serial)
    }

    /// Acts on a row that is neither a field nor a switch.
    pub fn activate(&mut self, call: &Call, subject: Subject) -> Result {
        match subject {
            Subject::Change(index) if !self.findings.form.is_replacing() => self.visit(index),
            Subject::Change(_) | Subject::File(_) if self.findings.form.is_replacing() => {
                self.follow(call)
            }
            _ => self.fold(subject),
        }
    }

    pub fn fold(&mut self, subject: Subject) -> Result {
        match subject {
            Subject::Options => self.folds.shows_options = !self.folds.shows_options,
            Subject::File(first) => {
                let path = &self.findings.plan.line_of(first).path;
                self.folds.toggle_file(path);
            }
            _ => return Ok(()),
        }
        panels::update_table(&self.name, &self.sheet().rows(), None)
    }

    /// Shows the comparison for the current row, if it has one.
    pub fn follow(&self, call: &Call) -> Result {
        match self.selected(call).first() {
            Some(changes) if self.findings.form.is_replacing() => self.compare(call, changes.start),
            _ => Ok(()),
        }
    }

    pub fn leave_out(&mut self, call: &Call) -> Result {
        let groups = self.selected(call);
        let (Some(first), true) = (groups.first(), self.findings.form.is_replacing()) else {
            return Err(Error::failed("there is no change here; move to one"));
        };

        if let Some(body) = body_of(&self.name) {
            let search = setting_for(&self.findings.form);
            editor::set_buffer_setting(body, &own_key("find", TICKED_KEY), Some(&search))?;
        }

        self.findings.plan.toggle(&groups, &reader(&self.folders));
        panels::update_table(&self.name, &self.sheet().rows(), None)?;
        self.compare(call, first.start)
    }

    pub fn request(&self) -> Result<Request> {
        let Findings { plan, omission, .. } = &self.findings;
        let edits = plan.edits();

        let problem = if !self.findings.form.is_replacing() {
            "there is no replacement yet; choose `GrepRow replace`"
        } else if plan.changes.is_empty() {
            "there is nothing to replace"
        } else if edits.is_empty() {
            "every change is left out; Space includes one, and q cancels"
        } else {
            return Ok(Request {
                source: Source::Review(self.name.clone()),
                folders: self.folders.clone(),
                edits,
                guards: plan.guards(),
                omission: omission.clone(),
            });
        };
        Err(Error::failed(problem))
    }

    fn bind_keys(&self) -> Result {
        let bind = |name: String, keys: &[(&str, &str)]| {
            let keys = keys
                .iter()
                .map(|(keys, line)| Binding::to_command(keys, line));
            keymaps::bind(&Scope::Output(name), &Vec::from_iter(keys))
        };
        if !self.findings.form.is_replacing() {
            comparisons::follow_rows(&self.name, "")?;
            return bind(self.name.clone(), &KEYS);
        }

        comparisons::follow_rows(&self.name, "GrepReplace --show")?;
        bind(self.comparison_name(), &COMPARISON_KEYS)?;
        bind(self.name.clone(), &[&APPLY_KEYS[..], &KEYS].concat())
    }

    /// Returns the changes that a command was run on, for each of its rows.
    fn selected(&self, call: &Call) -> Vec<Range<usize>> {
        if let Some(place) = comparisons::place_of(call.call) {
            return Vec::from_iter(self.at_place(&place));
        }

        let plan = &self.findings.plan;
        let changes = |id: String| match Subject::parse(&id, self.serial)? {
            Subject::Summary if !plan.changes.is_empty() => Some(0..plan.changes.len()),
            Subject::File(first) => Some(plan.file_of(first)),
            Subject::Change(index) => Some(index..index + 1),
            _ => None,
        };
        let rows = panels::selected_rows(call.call).into_iter();
        rows.filter_map(changes).collect()
    }

    fn at_place(&self, place: &Place) -> Option<Range<usize>> {
        let plan = &self.findings.plan;
        let file = plan
            .files()
            .find(|it| self.path_of(it.start) == place.path)?;
        let selected = place.first_line..place.first_line + place.line_count.max(1);
        let preview = plan.preview(file, &current_text(&place.path).ok()?);

        let mut touched = preview.places.iter().filter(|(change, lines)| {
            if place.is_before {
                selected.contains(&plan.line_of(*change).line)
            } else {
                lines.start < selected.end && selected.start < lines.end
            }
        });
        let first = touched.next()?;
        Some(first.0..touched.next_back().unwrap_or(first).0 + 1)
    }

    /// Opens the file of a match, and selects it even if its line has moved.
    fn visit(&self, change: usize) -> Result {
        let plan = &self.findings.plan;
        let (path, found) = (self.path_of(change), plan.line_of(change));
        let text = current_text(&path).unwrap_or_default();

        let address = match lines::locate(&text, found, plan.changes[change].at.clone()) {
            Some(at) => format!("#{},#{}", at.start, at.end),
            None => format!("{}-#0", found.line + 1),
        };
        proposals::propose(&[Change::Open(format!("{path}:{address}"))]).map(drop)
    }

    fn compare(&self, call: &Call, change: usize) -> Result {
        let (plan, path) = (&self.findings.plan, self.path_of(change));
        let old = current_text(&path)
            .or_else(|error| comparisons::close(&self.comparison_name()).and(Err(error)))?;
        let preview = plan.preview(plan.file_of(change), &old);
        let place = preview.places.iter().find(|it| it.0 == change);

        let side = |label: &str, text| Side {
            label: label.into(),
            content: Content::Text(text),
        };
        let comparison = Comparison {
            name: self.comparison_name(),
            path,
            line: place.map_or(0, |(_, lines)| lines.start as u32 + 1),
            before: side(&plan.line_of(change).path, old),
            after: side("after replacing", preview.text),
            panel: self.name.clone(),
            commands: vec!["LeaveOut".into(), "Apply".into()],
        };
        comparisons::show(call.call, &comparison, false)
    }

    fn sheet(&self) -> Sheet<'_> {
        Sheet {
            folders: &self.folders,
            findings: &self.findings,
            serial: self.serial,
            folds: &self.folds,
        }
    }

    fn comparison_name(&self) -> String {
        format!("{}-preview", self.name)
    }

    fn path_of(&self, change: usize) -> String {
        self.folders
            .absolute(&self.findings.plan.line_of(change).path)
    }
}

/// Returns whether the user has changed ticks of a search in a panel. The panel outlives the tool,
/// so this is known even after a restart, which loses the ticks themselves.
pub fn had_ticks(panel: &str, form: &Form) -> bool {
    let settings = body_of(panel).and_then(|body| session::buffer(body).ok()?.settings().ok());
    let search = settings.and_then(|mut all| all.remove(&own_key("find", TICKED_KEY)));
    search == Some(setting_for(form))
}

fn body_of(panel: &str) -> Option<BufferId> {
    Some(session::window(panels::window_of(panel)?)?.body)
}

/// A setting has at most 256 bytes.
fn setting_for(form: &Form) -> String {
    form.text.escape_default().take(256).collect()
}

fn reader(folders: &Folders) -> impl Fn(&str) -> Option<String> {
    move |path| current_text(&folders.absolute(path)).ok()
}
