//! A project's run, and the views of its results.

use std::cell::{Ref, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::panels::{self, Panel};
use apex_sdk::proposals::{self, Change};
use apex_sdk::tasks::{self, Task};
use apex_sdk::{
    BufferId, Call, ChildEvent, Error, ErrorKind, Event, Result, process, session, show_output,
    status,
};
use runners::{Row, Test};

use crate::marks::Marks;
use crate::results::Suite;
use crate::run::{self, OUTPUT_SUFFIX, Request};
use crate::state::{Phase, State};
use crate::tree::{Node, SUMMARY, Tree};
use crate::{document, keys};

pub const PANEL_SUFFIX: &str = "/+Tests";
const BOTTOM: u32 = 2;
/// The least time between two updates. It grows by a millisecond for every ten results.
const INTERVAL_MS: u64 = 100;

#[derive(Default)]
pub struct Project {
    root: String,
    state: Rc<RefCell<State>>,
    run: Task<()>,
    pub last: Option<Request>,
    /// The failure that `Test next` went to, with the index of its suite.
    visited: Option<(usize, Test)>,
    tree: Tree,
    marks: Marks,
    /// The buffers whose files may have changed on disk. They wait for the end of a run.
    touched: BTreeSet<BufferId>,
    /// The timer before which the views are not updated again.
    interval: Option<Event>,
}

impl Project {
    pub fn new(root: &str) -> Self {
        Self {
            root: root.into(),
            ..Self::default()
        }
    }

    pub fn suites(&self) -> Ref<'_, [Suite]> {
        Ref::map(self.state.borrow(), |it| it.suites.as_slice())
    }

    /// Returns the test of the row on which a command ran.
    pub fn node(&self, call: &Call) -> Option<Node> {
        self.tree.node(&panels::row_of(call.call)?).cloned()
    }

    /// Returns the test in a line of the panel, for the debugger.
    pub fn row(&self, line: usize, text: &str) -> Option<Row> {
        let node = self.tree.node_at(line, text)?;
        let suite = &self.suites()[node.suite];
        Some(Row {
            runner: suite.package.runner.name.clone(),
            directory: suite.package.directory.clone(),
            test: Test {
                is_group: suite.is_group(&node.test),
                ..node.test.clone()
            },
        })
    }

    /// Replaces the current run. It finishes the call.
    pub fn start(&mut self, request: Request, call: Call) -> Result {
        self.stop();
        self.show(None)?;
        self.last = Some(request.clone());
        self.visited = None;
        self.run.start(run::run(
            Rc::clone(&self.state),
            self.root.clone(),
            request,
            call,
        ));
        Ok(())
    }

    pub fn stop(&mut self) {
        self.interval = None;
        if std::mem::take(&mut self.run).is_running() {
            let mut state = self.state.borrow_mut();
            state.process.into_iter().for_each(process::kill);
            state.enter(Phase::Stopped);
        }
    }

    pub fn clear(&mut self) -> Result {
        self.stop();
        self.marks.clear();
        self.tree = Tree::default();
        self.state.borrow_mut().suites.clear();
        self.state.borrow_mut().latest.notes.clear();
        self.state.borrow_mut().enter(Phase::Idle);
        self.hide()
    }

    pub fn show(&mut self, focus: Option<&Call>) -> Result {
        let panel = Panel {
            name: self.panel(),
            side: BOTTOM,
            size: 8,
            activate: "TestRow".into(),
            toggle: "TestRow toggle".into(),
        };
        keys::bind_panel(&panel.name)?;
        self.build_tree();
        let current = focus.and(self.tree.first_failure.as_deref());
        panels::show(&panel, &self.tree.rows, current, focus.map(|it| it.call))
    }

    /// Goes to the panel, unless there is nothing in it.
    pub fn show_results(&mut self, call: &Call) -> Result {
        if !call.is_interactive() {
            return self.show(None);
        }
        if matches!(self.state.borrow().phase, Phase::Idle) && !self.is_shown() {
            return Err(Error::failed(
                "there are no test results; run `Test project` first",
            ));
        }
        self.show(Some(call))
    }

    pub fn is_shown(&self) -> bool {
        panels::window_of(&self.panel()).is_some()
    }

    pub fn hide(&self) -> Result {
        panels::close(&self.panel())
    }

    /// Shows the output of the current row's test, or else that of the whole run.
    pub fn show_output(&self, call: &Call) -> Result {
        let state = self.state.borrow();
        let outcome = self
            .node(call)
            .and_then(|it| state.suites[it.suite].outcomes.get(&it.test));
        let text = outcome
            .map(|it| &it.detail)
            .filter(|it| !it.is_empty())
            .unwrap_or(&state.latest.log);
        if text.is_empty() {
            return Err(Error::failed("there is no output; run a test first"));
        }
        show_output(&format!("{}{OUTPUT_SUFFIX}", self.root), text.clone()).map(drop)
    }

    pub fn activate(&mut self, call: &Call) -> Result {
        if let Some(node) = self.node(call).filter(|_| call.arguments().is_empty()) {
            return self.open(node.suite, &node.test, call);
        }
        let missing = || Error::failed("there is no result here; run `Test results`");
        let id = panels::row_of(call.call).ok_or_else(missing)?;
        if is_on_summary(call) {
            return self.show_output(call);
        }
        self.tree.toggle(id);
        self.update_panel()
    }

    pub fn open_next_failure(&mut self, call: &Call) -> Result {
        let mut failures = Vec::new();
        for (index, suite) in self.suites().iter().enumerate() {
            failures.extend(suite.failures().map(|it| (index, it.0.clone())));
        }
        let later = failures.iter().find(|it| Some(*it) > self.visited.as_ref());
        let next = later
            .or(failures.first())
            .ok_or_else(|| Error::failed("no test has failed"))?;
        self.visited = Some(next.clone());
        self.open(next.0, &next.1, call)
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        self.interval.take_if(|end| *end == **event);
        match &**event {
            Event::Child(id, ChildEvent::Exited(_)) => {
                self.state.borrow_mut().process.take_if(|it| it == id);
            }
            Event::Reset(buffer) => self.touch(*buffer),
            Event::Saved(saved) => self.touch(saved.buffer),
            Event::Named(_) => self.state.borrow_mut().has_changed = true,
            // apex moves marks through edits, but does not bring back those of deleted text.
            Event::Edited(edit) if edit.undo => self.state.borrow_mut().has_changed = true,
            _ => {}
        }
        if self.run.handle(event).is_some() {
            self.interval = None;
        }
    }

    pub fn flush(&mut self) -> Result {
        if self.interval.is_some() || !std::mem::take(&mut self.state.borrow_mut().has_changed) {
            return Ok(());
        }
        if !self.run.is_running() {
            self.follow_disk();
        }

        let count: usize = self.suites().iter().map(|it| it.outcomes.len()).sum();
        self.interval = Some(tasks::timer(INTERVAL_MS + count as u64 / 10)?);
        let panel = self.update_panel();
        let state = self.state.borrow();
        let text = match state.phase {
            Phase::Idle => String::new(),
            Phase::Untrusted | Phase::Refused(_) => "tests: not run".into(),
            Phase::Running | Phase::Stopped | Phase::Finished => {
                // The status row has room for no more.
                let summary = state.summary();
                let parts = Vec::from_iter(summary.split(", ").take(3));
                format!("tests: {}", parts.join(", "))
            }
        };
        panel
            .and(self.marks.draw(&state.suites))
            .and(status::set_segment(&self.root, &text, "Test results"))
    }

    fn touch(&mut self, buffer: BufferId) {
        self.touched.insert(buffer);
        self.state.borrow_mut().has_changed = true;
    }

    fn follow_disk(&mut self) {
        for id in std::mem::take(&mut self.touched) {
            let buffer = session::buffer(id).ok();
            if let Some(path) = buffer.as_ref().and_then(document::real_path) {
                self.state.borrow_mut().follow_disk(&path);
            }
        }
    }

    fn open(&self, suite: usize, test: &Test, call: &Call) -> Result {
        match document::address(&self.suites()[suite], test) {
            Some(address) => proposals::propose(&[Change::Open(address)]).map(drop),
            None => self.show_output(call),
        }
    }

    fn update_panel(&mut self) -> Result {
        let old = std::mem::take(&mut self.tree.rows);
        self.build_tree();
        if self.tree.rows == old {
            return Ok(());
        }
        match panels::update(&self.panel(), &self.tree.rows, None) {
            // The user has closed it.
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            result => result,
        }
    }

    fn build_tree(&mut self) {
        let state = self.state.borrow();
        let notes = &state.latest.notes;
        (self.tree).build(&self.root, &state.summary(), notes, &state.suites);
    }

    fn panel(&self) -> String {
        format!("{}{PANEL_SUFFIX}", self.root)
    }
}

/// Returns whether a command ran on one of the rows about the whole run.
pub fn is_on_summary(call: &Call) -> bool {
    panels::row_of(call.call).is_some_and(|id| id.starts_with(SUMMARY))
}
