//! The panel that lists a plan's changes, and the comparison of its current row.

use std::ops::Range;

use apex_sdk::comparisons::{self, Comparison, Content, Place, Side};
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::{self, Panel, Row};
use apex_sdk::{Call, Error, Result};

use super::plan::Plan;
use crate::apply::{Request, Source, count};
use crate::lines::current_text;

const BOTTOM: u32 = 2;
const ALL_ROW: &str = "all";
const FILE_ROW: &str = "file ";
/// The most characters of a match, and of the text on each side of it, in a row.
const PART_LEN_MAX: usize = 32;

pub struct Review {
    /// The name of the panel.
    pub name: String,
    pub root: String,
    /// The UI that started it.
    pub owner: u64,
    pub plan: Plan,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
}

impl Review {
    pub fn open(&self, call: &Call) -> Result {
        let keys = [
            ("Space", "LeaveOut"),
            ("a", "Apply"),
            ("q", "GrepReplace --cancel"),
        ];
        let keys = keys.map(|(keys, command)| Binding::to_command(keys, command));
        for name in [self.name.clone(), self.comparison_name()] {
            keymaps::bind(&Scope::Output(name), &keys)?;
        }
        comparisons::follow_rows(&self.name, "GrepReplace --show")?;
        let panel = Panel {
            name: self.name.clone(),
            side: BOTTOM,
            size: 0,
            activate: "GrepReplace --show".into(),
            toggle: String::new(),
        };
        panels::show(&panel, &self.rows(), Some("0"), Some(call.call))?;
        self.compare(call, 0)
    }

    pub fn close(&self) -> Result {
        for name in [self.name.clone(), self.comparison_name()] {
            keymaps::bind(&Scope::Output(name), &[])?;
        }
        comparisons::follow_rows(&self.name, "")?;
        comparisons::close(&self.comparison_name())?;
        panels::close(&self.name)
    }

    /// Returns whether a command was run in its panel or its comparison.
    pub fn has(&self, call: &Call) -> bool {
        panels::window_of(&self.name) == Some(call.window)
            || comparisons::place_of(call.call).is_some_and(|it| it.name == self.comparison_name())
    }

    pub fn show(&self, call: &Call) -> Result {
        self.compare(call, self.selected(call)?.start)
    }

    pub fn leave_out(&mut self, call: &Call) -> Result {
        let changes = self.selected(call)?;
        self.plan.toggle(changes.clone());
        panels::update(&self.name, &self.rows(), None)?;
        self.compare(call, changes.start)
    }

    pub fn request(&self) -> Result<Request> {
        let edits = self.plan.edits();
        if edits.is_empty() {
            return Err(Error::failed(
                "every change is left out; Space includes one, and q cancels",
            ));
        }
        Ok(Request {
            source: Source::Review(self.name.clone()),
            root: self.root.clone(),
            edits,
            omission: self.omission.clone(),
        })
    }

    /// Returns the changes that a command was run on.
    fn selected(&self, call: &Call) -> Result<Range<usize>> {
        let changes = match comparisons::place_of(call.call) {
            Some(place) => self.at_place(&place),
            None => panels::row_of(call.call).and_then(|id| self.in_row(&id)),
        };
        changes.ok_or_else(|| Error::failed("there is no match here; move to one"))
    }

    fn in_row(&self, id: &str) -> Option<Range<usize>> {
        let all = 0..self.plan.changes.len();
        if id == ALL_ROW {
            return Some(all);
        }
        let number = id.trim_start_matches(FILE_ROW).parse().ok();
        let change = number.filter(|it| all.contains(it))?;
        Some(if id.starts_with(FILE_ROW) {
            self.plan.file_of(change)
        } else {
            change..change + 1
        })
    }

    fn at_place(&self, place: &Place) -> Option<Range<usize>> {
        let file = self
            .plan
            .files()
            .find(|it| self.path_of(it.start) == place.path)?;
        let selected = place.first_line..place.first_line + place.line_count.max(1);
        let preview = self.plan.preview(file, &current_text(&place.path).ok()?);
        let mut touched = preview.places.iter().filter(|(change, lines)| {
            if place.is_before {
                selected.contains(&self.plan.line_of(*change).line)
            } else {
                lines.start < selected.end && selected.start < lines.end
            }
        });
        let first = touched.next()?;
        Some(first.0..touched.next_back().unwrap_or(first).0 + 1)
    }

    fn compare(&self, call: &Call, change: usize) -> Result {
        let path = self.path_of(change);
        let old = current_text(&path)
            .or_else(|error| comparisons::close(&self.comparison_name()).and(Err(error)))?;
        let preview = self.plan.preview(self.plan.file_of(change), &old);
        let place = preview.places.iter().find(|it| it.0 == change);
        let side = |label: &str, text| Side {
            label: label.into(),
            content: Content::Text(text),
        };
        let comparison = Comparison {
            name: self.comparison_name(),
            path,
            line: place.map_or(0, |(_, lines)| lines.start as u32 + 1),
            before: side(&self.plan.line_of(change).path, old),
            after: side("after replacing", preview.text),
            panel: self.name.clone(),
            commands: vec!["LeaveOut".into(), "Apply".into()],
        };
        comparisons::show(call.call, &comparison, false)
    }

    fn comparison_name(&self) -> String {
        format!("{}-preview", self.name)
    }

    fn path_of(&self, change: usize) -> String {
        format!("{}/{}", self.root, self.plan.line_of(change).path)
    }

    fn rows(&self) -> Vec<Row> {
        let total = self.plan.changes.len();
        let summary = format!(
            "{} of {}",
            self.plan.chosen_count(0..total),
            count(total, "change")
        );
        let first = self.row(ALL_ROW.into(), 0, 0..total).text(summary, "");
        let mut rows = vec![first.text("  Space leave out  a apply  q cancel", "comment")];
        let warning = |why| Row::new("omission", 0).text(format!("Incomplete: {why}"), "warning");
        rows.extend(self.omission.as_ref().map(warning));
        if self.plan.has_dollar_group {
            rows.push(
                Row::new("dollar", 0).text(r"$1 is inserted literally; \1 is a group", "warning"),
            );
        }
        for file in self.plan.files() {
            let row = self.row(format!("{FILE_ROW}{}", file.start), 0, file.clone());
            rows.push(row.text(&self.plan.line_of(file.start).path, "keyword"));
            rows.extend(file.map(|change| self.change_row(change)));
        }
        rows
    }

    /// Starts a row with the check box of its changes.
    fn row(&self, id: String, depth: u32, changes: Range<usize>) -> Row {
        let mark = match self.plan.chosen_count(changes.clone()) {
            0 => "[ ] ",
            chosen if chosen == changes.len() => "[x] ",
            _ => "[-] ",
        };
        Row::new(id, depth).text(mark, "")
    }

    fn change_row(&self, index: usize) -> Row {
        let found = self.plan.line_of(index);
        let at = self.plan.changes[index].at.clone();
        let before = tail(found.text[..at.start].trim_start());
        self.row(index.to_string(), 1, index..index + 1)
            .text(format!("{}: {before}", found.line + 1), "")
            .text(head(&found.text[at.clone()]), "match")
            .text(head(&found.text[at.end..]), "")
    }
}

fn head(text: &str) -> String {
    let cut = text.char_indices().nth(PART_LEN_MAX);
    cut.map_or_else(|| text.into(), |(at, _)| format!("{}…", &text[..at]))
}

fn tail(text: &str) -> String {
    let cut = text.char_indices().nth_back(PART_LEN_MAX);
    cut.map_or_else(
        || text.into(),
        |(at, c)| format!("…{}", &text[at + c.len_utf8()..]),
    )
}
