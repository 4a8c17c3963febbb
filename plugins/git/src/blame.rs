//! `Blame`: describes the commit that last changed the cursor's line.

use apex_sdk::overlays::{self, Popup};
use apex_sdk::{BufferInfo, Call, Error, Event, Jobs, Output, Progress, Result, positions};

use crate::comparison::Comparison;
use crate::file::{self, File, argv};
use crate::index::Baseline;

const DESCRIBE: &str = "log -1 --no-show-signature --encoding=UTF-8 --format=%h%x20%aN%x20%as%n%B";
const UNCOMMITTED: &str = "Not committed yet";

#[derive(Clone)]
struct Request {
    call: Call,
    version: u64,
    file: File,
    has_commit: bool,
}

#[derive(Default)]
pub struct Blame(Jobs<Request>);

impl Blame {
    pub fn start(&mut self, call: Call, buffer: &BufferInfo, base: &Baseline) -> Result<Progress> {
        if buffer.lines == 0 {
            return Err(Error::failed("the file is empty"));
        }
        let line = positions::to_line_column(buffer.id, call.body_selection.q0, 0)?.line;
        let mut line = line.min(buffer.lines - 1) as usize;
        let (staged, text) = (&base.staged, file::read(buffer)?);
        let (file, attributes) = (&staged.entry.file, &staged.entry.attributes);
        let request = Request {
            call,
            version: buffer.version,
            file: file.clone(),
            has_commit: false,
        };
        staged.check_encoding(&text)?;
        let mut contents = text.as_bytes();
        // Git numbers the lines after its conversions.
        if attributes.filter.is_some() || attributes.encoding.is_some() {
            let texts = base.texts(buffer, &text)?;
            let comparison = Comparison::new(&texts);
            let cleaned = comparison.cleaned_line(line).filter(|_| !staged.is_opaque);
            line = cleaned.ok_or_else(|| {
                Error::failed("git does not store this line as such, because of the file's filter")
            })?;
            // Git expects the file's own encoding, in which only the staged version is at hand.
            if attributes.encoding.is_some() {
                let Some(staged_line) = comparison.staged_line(line) else {
                    return show(&request, UNCOMMITTED);
                };
                (line, contents) = (staged_line, &staged.checked_out);
            }
        }
        let options = format!("blame --porcelain -L {0},{0} --contents - --", line + 1);
        file.git(
            &mut self.0,
            &argv(&options, &[&file.name]),
            contents,
            request,
        )?;
        Ok(Progress::Pending)
    }

    pub fn handle(&mut self, event: &Event) {
        let Some((request, output)) = self.0.handle(event) else {
            return;
        };
        let output = output.and_then(Output::success);
        let result =
            output.and_then(|bytes| self.advance(&request, &String::from_utf8_lossy(&bytes)));
        if result != Ok(Progress::Pending) {
            request.call.finish(result.map(drop));
        }
    }

    fn advance(&mut self, request: &Request, output: &str) -> Result<Progress> {
        if request.has_commit {
            return show(request, output.trim_end());
        }
        let commit = output.split(' ').next().unwrap_or_default();
        if commit.bytes().all(|digit| digit == b'0') {
            return show(request, UNCOMMITTED);
        }
        let next = Request {
            has_commit: true,
            ..request.clone()
        };
        let argv = argv(DESCRIBE, &[commit, "--"]);
        request.file.git(&mut self.0, &argv, &[], next)?;
        Ok(Progress::Pending)
    }
}

fn show(request: &Request, text: &str) -> Result<Progress> {
    let call = &request.call;
    if call.is_interactive() {
        overlays::show_popup(&Popup {
            window: call.window,
            version: request.version,
            at: call.body_selection,
            text: text.into(),
            emphasis: (0..text.chars().take_while(|c| *c != '\n').count()).into(),
            sticky: false,
        })?;
    } else {
        call.print(&format!("{text}\n"))?;
    }
    Ok(Progress::Done)
}
