//! `Blame`: describes the commit that last changed the cursor's line.

use apex_sdk::overlays::{self, Popup};
use apex_sdk::{BufferInfo, Call, Error, Event, Jobs, Output, Progress, Result, positions};

use crate::file::{self, File};

const DESCRIBE: &str = "log -1 --no-show-signature --encoding=UTF-8 --format=%h%x20%an%x20%as%n%B";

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
    pub fn start(&mut self, call: Call, buffer: &BufferInfo) -> Result {
        let file = File::of(buffer)?;
        if buffer.lines == 0 {
            return Err(Error::failed("the file is empty"));
        }
        let line = positions::to_line_column(buffer.id, call.body_selection.q0, 0)?.line + 1;
        let line = line.min(buffer.lines);
        let options = format!("blame --porcelain -L {line},{line} --contents - --");
        let request = Request {
            call,
            version: buffer.version,
            file: file.clone(),
            has_commit: false,
        };
        file.git(
            &mut self.0,
            &options,
            &file.name,
            &file::read(buffer)?,
            request,
        )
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
            return show(request, "Not committed yet");
        }
        let next = Request {
            has_commit: true,
            ..request.clone()
        };
        request
            .file
            .git(&mut self.0, &format!("{DESCRIBE} {commit}"), "--", "", next)?;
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
