//! The rows of the results panel. Failures come first, and the other results stay collapsed unless
//! they are few.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use apex_sdk::panels::Row;
use runners::{NOTE, Naming, Test, disk};

use crate::report::{Status, one_line};
use crate::results::{Counts, Outcome, Suite};

/// Up to this many results are all shown, if they are of one file or package.
const SMALL_COUNT: usize = 30;
/// A branch shows this many children at first, and none opens by itself after this many rows.
const PAGE_COUNT: usize = 100;
/// Keeps the text below a panel's 2 MiB.
const ROW_COUNT_MAX: usize = 4000;

/// Starts the ids of the rows about the whole run.
pub const SUMMARY: &str = "summary";

type Entry<'a> = (&'a Test, &'a Outcome);

#[derive(Default)]
pub struct Tree {
    /// The user's choices, by the id of a row.
    expanded: BTreeMap<String, bool>,
    extra_pages: BTreeMap<String, usize>,
    nodes: BTreeMap<String, Node>,
    pub rows: Vec<Row>,
    pub first_failure: Option<String>,
}

#[derive(Clone)]
pub struct Node {
    /// An index.
    pub suite: usize,
    pub test: Test,
    is_expanded: bool,
}

/// The suite whose rows are being added.
struct Context<'a> {
    root: &'a str,
    index: usize,
    suite: &'a Suite,
    /// Whether the tests that have not failed are shown too.
    shows_all: bool,
}

impl Tree {
    pub fn build(&mut self, root: &str, summary: &str, notes: &[String], suites: &[Suite]) {
        self.rows = vec![Row::new(format!("{SUMMARY} 0"), 0).text(one_line(summary), "")];
        for (note, number) in notes.iter().zip(1..) {
            let row = Row::new(format!("{SUMMARY} {number}"), 0);
            self.rows.push(row.text(note, "warning"));
        }
        self.nodes.clear();
        self.first_failure = None;

        let shows_all = is_small(suites);
        let mut suites = Vec::from_iter(suites.iter().enumerate());
        suites.sort_by_key(|it| it.1.failures().next().is_none());
        for (index, suite) in suites {
            let context = Context {
                root,
                index,
                suite,
                shows_all,
            };
            let entries = Vec::from_iter(&suite.outcomes);
            self.add_children(&context, &index.to_string(), &entries, 0);
        }
    }

    pub fn node(&self, id: &str) -> Option<&Node> {
        self.nodes.get(id)
    }

    /// Returns the test in a line of the panel, unless that no longer has this text.
    pub fn node_at(&self, line: usize, text: &str) -> Option<&Node> {
        let row = self.rows.get(line)?;
        let label = row.segments.get(1)?.text.split(char::is_control).next()?;
        self.node(&row.id).filter(|_| text.contains(label))
    }

    /// Opens or closes a branch, or shows the rows that one stands for.
    pub fn toggle(&mut self, id: String) {
        match self.nodes.get(&id) {
            Some(node) => drop(self.expanded.insert(id, !node.is_expanded)),
            None => *self.extra_pages.entry(id).or_default() += 1,
        }
    }

    /// Adds a row for each distinct start of `depth` names.
    fn add_children(&mut self, context: &Context, parent: &str, entries: &[Entry], depth: usize) {
        let is_same =
            |a: &Entry, b: &Entry| a.0.unit == b.0.unit && a.0.names[..depth] == b.0.names[..depth];
        let (mut children, others): (Vec<_>, Vec<_>) = entries
            .chunk_by(is_same)
            .partition(|child| has_failed(child));

        // The other tests of a branch would push the next failure off the screen.
        let is_open_for_failures =
            depth > 0 && !context.shows_all && !self.expanded.contains_key(parent);
        let first_count = if is_open_for_failures && others.len() > 1 {
            children.len().min(PAGE_COUNT)
        } else {
            PAGE_COUNT
        };
        children.extend(others);

        let more = format!("{parent} more");
        let count_max = first_count + PAGE_COUNT * self.extra_pages.get(&more).unwrap_or(&0);
        for (index, child) in children.iter().enumerate() {
            if index == count_max || self.rows.len() >= ROW_COUNT_MAX {
                let text = format!("{} more", children.len() - index);
                let row = Row::new(more, depth as u32).branch(false);
                self.rows.push(row.text(text, "ui.virtual"));
                return;
            }
            self.add(context, child, depth);
        }
    }

    fn add(&mut self, context: &Context, entries: &[Entry], depth: usize) {
        let (first, outcome) = entries[0];
        let test = Test {
            names: first.names[..depth].to_vec(),
            ..first.clone()
        };
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        let id = hasher
            .hash_one((context.index, &test.unit, &test.names))
            .to_string();
        let status = status(entries);
        let (sign, style) = status.sign();
        let mut row = Row::new(&id, depth as u32)
            .text(sign, style)
            .text(format!(" {}", context.label(&test)), "");
        let inner = &entries[usize::from(*first == test)..];
        if *first == test && outcome.status() == Status::Failed {
            row = row.text(format!("  {}", outcome.message), "error");
            self.first_failure.get_or_insert_with(|| id.clone());
        } else if *first == test && outcome.status() == Status::Skipped {
            row = row.text(format!("  {}", outcome.message).trim_end(), "ui.virtual");
        }
        let is_wanted = context.shows_all || has_failed(entries);
        let chosen = self.expanded.get(&id).copied();
        let is_expanded = chosen.unwrap_or(is_wanted && self.rows.len() < PAGE_COUNT);
        if !inner.is_empty() {
            let mut counts = Counts::default();
            inner.iter().for_each(|it| counts.add(it.1));
            row = row
                .branch(is_expanded)
                .text(format!("  {}", counts.text()), "ui.virtual");
        }
        self.rows.push(row);
        if is_expanded {
            self.add_children(context, &id, inner, depth + 1);
        }
        self.nodes.insert(
            id,
            Node {
                suite: context.index,
                test,
                is_expanded,
            },
        );
    }
}

impl Context<'_> {
    fn label(&self, test: &Test) -> String {
        if let Some(name) = test.names.last() {
            return one_line(&name.replace(NOTE, ""));
        }

        let package = &self.suite.package;
        let path = disk::join(&package.directory, &test.unit);
        let label = match disk::inside(self.root, &path) {
            Some(relative) => relative.into(),
            // Go's packages are directories. The name alone could be that of a subdirectory too.
            None if package.runner.naming == Naming::Go => format!(". ({})", disk::name(&path)),
            // The result is that of the runner's whole command.
            None => package.runner.name.clone(),
        };
        one_line(&label.replace(NOTE, ""))
    }
}

fn is_small(suites: &[Suite]) -> bool {
    let [Suite { outcomes, .. }] = suites else {
        return false;
    };
    let mut units = outcomes.keys().map(|test| &test.unit);
    let first = units.next();
    outcomes.len() <= SMALL_COUNT && units.all(|unit| Some(unit) == first)
}

/// A failure that is running again still counts, so that the current row stays on it.
fn has_failed(entries: &[Entry]) -> bool {
    let mut outcomes = entries.iter().map(|(_, outcome)| outcome);
    outcomes.any(|outcome| outcome.reported == Status::Failed)
}

fn status(entries: &[Entry]) -> Status {
    entries
        .iter()
        .map(|it| it.1.status())
        .max()
        .unwrap_or(Status::Unknown)
}
