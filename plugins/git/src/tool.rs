//! Routes events, and runs the commands that work on hunks.

use std::collections::BTreeMap;

use apex_sdk::proposals::{self, Change, Edit};
use apex_sdk::{
    BufferInfo, Call, Error, Event, Progress, Result, Selector, Span, Splice, Tool, show_output,
};

use crate::blame::Blame;
use crate::comparison::{Comparison, match_line_endings};
use crate::file::{self, File};
use crate::index::{Index, Staged};
use crate::marks::{DIFF_SUFFIX, Marks};

/// A command, and the buffer version at which the user gave it.
#[derive(Clone)]
struct Request {
    call: Call,
    version: u64,
}

#[derive(Default)]
pub struct Git {
    marks: Marks,
    blame: Blame,
    index: Index<Request>,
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
        let known = self.marks.staged(buffer.id);
        let request = Request {
            call,
            version: buffer.version,
        };
        match (request.call.name(), &known) {
            ("Blame", _) => self.blame.start(request.call, &buffer)?,
            ("NextHunk" | "PrevHunk", Some(staged)) if request.call.is_interactive() => {
                return self.run(&request, staged);
            }
            _ => self.index.fetch(&File::of(&buffer)?, known, request)?,
        }
        Ok(Progress::Pending)
    }

    fn event(&mut self, event: Event) -> Result {
        self.selector.handle(&event);
        self.blame.handle(&event);
        if let Some((request, staged)) = self.index.handle(&event) {
            let result = staged.and_then(|staged| self.run(&request, &staged));
            if result != Ok(Progress::Pending) {
                request.call.finish(result.map(drop));
            }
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
    fn run(&mut self, request: &Request, staged: &Staged) -> Result<Progress> {
        let (call, file) = (&request.call, &staged.file);
        let buffer = call.body()?;
        let new = file::read(&buffer)?;
        let old = match_line_endings(&staged.text, &new);
        let comparison = Comparison::new(&old, &new);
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
            _ if buffer.version != request.version => {
                return Err(Error::failed("the buffer changed meanwhile; try again"));
            }
            "RevertHunk" => {
                return self.revert(request, &buffer, comparison.revert(call.body_selection));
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

    fn revert(
        &mut self,
        request: &Request,
        buffer: &BufferInfo,
        splices: Vec<Splice>,
    ) -> Result<Progress> {
        if splices.is_empty() {
            return Err(Error::failed(
                "there is no change here; move to a marked line",
            ));
        }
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
