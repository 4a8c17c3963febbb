//! Routes events, and runs the commands that work on hunks.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::proposals::{self, Change, Edit};
use apex_sdk::{
    BufferInfo, Call, Error, Event, Progress, Result, Selector, Span, Splice, Tool, show_output,
};

use crate::blame::Blame;
use crate::comparison::{Comparison, Revert, UNMAPPED};
use crate::file;
use crate::filter::Filter;
use crate::index::{Baseline, Index};
use crate::marks::{DIFF_SUFFIX, Marks};

/// A command, and the buffer version at which the user gave it.
#[derive(Clone)]
struct Request {
    call: Call,
    version: u64,
}

impl Request {
    /// Returns the buffer, unless it has changed since the command.
    fn buffer(&self) -> Result<BufferInfo> {
        Some(self.call.body()?)
            .filter(|buffer| buffer.version == self.version)
            .ok_or_else(changed)
    }

    /// Ends the command, unless it is still pending.
    fn report(&self, result: Result<Progress>) {
        if result != Ok(Progress::Pending) {
            self.call.finish(result.map(drop));
        }
    }
}

/// A revert that is made only if a run of the filter gives the expected text.
struct Check {
    request: Request,
    splices: Vec<Splice>,
    expected: String,
}

#[derive(Default)]
pub struct Git {
    marks: Marks,
    blame: Blame,
    index: Index<Request>,
    checks: Filter<Rc<Check>>,
    selector: Selector,
    /// The undecided proposals of `RevertHunk`.
    reverts: BTreeMap<u64, Request>,
}

impl Tool for Git {
    const FOLLOW: &[&str] = &["buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Blame", "shows the commit that last changed this line"),
        ("Diff", "shows the file's unstaged changes"),
        ("NextHunk", "goes to the next unstaged change"),
        ("PrevHunk", "goes to the previous unstaged change"),
        (
            "RevertHunk",
            "restores the staged text of the selected changes",
        ),
    ];

    fn start(&mut self) -> Result {
        self.marks.update_visible();
        Ok(())
    }

    fn command(&mut self, mut call: Call) -> Result<Progress> {
        if !call.arguments().is_empty() {
            return Err(Error::failed("this command takes no arguments"));
        }
        let buffer = call.body()?;
        call.body_selection = self.selector.current(&call);
        let known = self.marks.baseline(buffer.id);
        let request = Request {
            call,
            version: buffer.version,
        };
        if let ("NextHunk" | "PrevHunk", Some(known)) = (request.call.name(), &known)
            && request.call.is_interactive()
            && known.is_current(&buffer)
        {
            return self.run(&request, known);
        }
        // The filter's program may have changed since its last run.
        let known = known.map(|known| Baseline {
            filtered: None,
            ..known
        });
        self.index.fetch(&buffer, known, request)?;
        Ok(Progress::Pending)
    }

    fn event(&mut self, event: Event) -> Result {
        self.selector.handle(&event);
        self.blame.handle(&event);
        if let Some((request, baseline)) = self.index.handle(&event) {
            request.report(baseline.and_then(|baseline| self.run(&request, &baseline)));
        }
        if let Some((check, filtered)) = self.checks.handle(&event) {
            check.request.report(filtered.and_then(|filtered| {
                if filtered.bytes != check.expected.as_bytes() {
                    return Err(Error::failed(UNMAPPED));
                }
                self.propose(&check.request, check.splices.clone())
            }));
        }
        if let Event::Decided(id, outcome) = &event
            && let Some(request) = self.reverts.remove(id)
        {
            request.call.finish(outcome.clone().map(drop));
        }
        self.marks.handle(&event)
    }

    fn flush(&mut self) -> Result {
        self.marks.flush()
    }
}

impl Git {
    fn run(&mut self, request: &Request, baseline: &Baseline) -> Result<Progress> {
        let (call, file) = (&request.call, &baseline.staged.entry.file);
        let buffer = match call.name() {
            "Diff" => call.body()?,
            _ => request.buffer()?,
        };
        if !baseline.is_current(&buffer) {
            return Err(changed());
        }
        if call.name() == "Blame" {
            return self.blame.start(call.clone(), &buffer, baseline);
        }
        let text = file::read(&buffer)?;
        let texts = baseline.texts(&buffer, &text)?;
        let comparison = Comparison::new(&texts);
        let unchanged = || format!("{} has no unstaged changes", file.relative);
        match call.name() {
            "Diff" if call.is_interactive() => {
                let diff = comparison.unified(&file.relative);
                let text = if diff.is_empty() {
                    unchanged() + "\n"
                } else {
                    diff
                };
                show_output(&format!("{}{DIFF_SUFFIX}", file.root), text)?;
            }
            "Diff" => call.print(&comparison.unified(&file.relative))?,
            "RevertHunk" => {
                let revert = comparison.revert(call.body_selection);
                return self.revert(request, baseline, revert.map_err(Error::failed)?);
            }
            name => {
                let from = call.body_selection.q0;
                let q0 = comparison.neighbour(from, name == "NextHunk");
                let q0 = q0.ok_or_else(|| Error::failed(unchanged()))?;
                self.selector.jump(call, Span { q0, q1: q0 })?;
            }
        }
        Ok(Progress::Done)
    }

    fn revert(&mut self, request: &Request, base: &Baseline, revert: Revert) -> Result<Progress> {
        let (buffer, staged) = (request.buffer()?, Rc::clone(&base.staged));
        if staged.entry.attributes.filter.is_none() {
            return self.propose(request, revert.splices);
        }
        if let Some(failure) = base.filtered(&buffer).and_then(|it| it.failure.as_ref()) {
            return Err(Error::failed(format!(
                "nothing was reverted, because git's filter for this file failed: {failure}"
            )));
        }
        let check = |expected| {
            Rc::new(Check {
                request: request.clone(),
                splices: revert.splices,
                expected,
            })
        };
        if staged.is_opaque {
            // Git sees every difference from the checked-out text if the filter loses nothing.
            let text = file::read(&buffer)?;
            self.checks.round_trip(staged, text.clone(), check(text))?;
        } else {
            self.checks
                .clean(staged, revert.text, check(revert.cleaned))?;
        }
        Ok(Progress::Pending)
    }

    fn propose(&mut self, request: &Request, splices: Vec<Splice>) -> Result<Progress> {
        let buffer = request.buffer()?;
        // A repeated command would restore deleted lines twice.
        if self
            .reverts
            .values()
            .any(|earlier| earlier.version == request.version)
        {
            return Err(Error::failed("another revert is in progress; try again"));
        }
        let edit = Edit {
            buffer: buffer.id,
            base: buffer.version,
            splices,
        };
        let proposal = proposals::propose(&[Change::Edit(edit)])?;
        self.reverts.insert(proposal, request.clone());
        Ok(Progress::Pending)
    }
}

fn changed() -> Error {
    Error::failed("the buffer changed meanwhile; try again")
}
