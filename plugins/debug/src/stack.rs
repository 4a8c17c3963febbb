//! The frames of the stopped thread that the user is looking at.

use apex_sdk::proposals::{self, Change, JumpOptions};
use apex_sdk::{Result, session};
use runners::lenient::Preserved;
use runners::{Debugging, disk};

use crate::protocol::requests::Request;
use crate::protocol::responses::{Count, Source, StackFrame, StackTrace};
use crate::sources::Place;
use crate::text::brief;

const FIRST_PAGE_COUNT: usize = 20;
/// More would not fit into a panel.
const FRAME_COUNT_MAX: usize = 12_500;

pub struct Frame {
    pub id: i64,
    pub name: String,
    /// In the program's lines.
    pub place: Option<Place>,
    /// The description of a source that only the adapter has, such as evaluated code.
    pub source: Option<Preserved<Source>>,
    line: usize,
}

#[derive(Default)]
pub struct Stack {
    pub session: u64,
    pub thread: i64,
    pub frames: Vec<Frame>,
    pub has_more: bool,
    /// Why frames are missing that cannot be requested.
    pub gap: Option<String>,
    /// An index into the frames, once the first page has arrived.
    pub selected: Option<usize>,
    /// Whether the innermost frame's source has been requested.
    pub has_asked: bool,
}

impl Stack {
    pub fn frame(&self) -> Option<&Frame> {
        self.frames.get(self.selected?)
    }

    /// Returns whether the innermost frame is that of a test's failure.
    pub fn is_at_failure(&self, test: Option<&Debugging>) -> bool {
        // An adapter may decorate the name.
        let has_name = |name: &String| self.frames.first().is_some_and(|it| it.name.contains(name));
        test.is_some_and(|it| it.stop_in.iter().any(has_name))
    }

    /// Returns the request for more frames.
    pub fn next_page(&self) -> Request {
        Request::StackTrace {
            thread_id: self.thread,
            start_frame: self.frames.len(),
            levels: self.page_count(),
        }
    }

    pub fn receive(&mut self, trace: &StackTrace) {
        let page = &trace.stack_frames;
        let Count(total) = trace.total_frames;
        let asked = self.page_count();

        // Paging is optional, and an adapter without it sends the whole stack every time.
        let first = page.first().and_then(|frame| frame.id);
        if first.is_some() && first == self.frames.first().map(|it| it.id) {
            self.frames.clear();
        }
        let is_full = page.len() == asked || page.len() > asked && total > page.len();
        self.frames.extend(page.iter().map(Frame::new));
        let is_cut = self.frames.len() >= FRAME_COUNT_MAX && total != FRAME_COUNT_MAX;
        self.gap = is_cut.then(|| format!("only {FRAME_COUNT_MAX} frames are shown"));
        self.frames.truncate(FRAME_COUNT_MAX);
        let ends = [FRAME_COUNT_MAX, total];
        self.has_more = is_full && !ends.contains(&self.frames.len());
    }

    /// Takes note that a window now has the text of one of the adapter's sources.
    pub fn locate(&mut self, reference: u64, window: &str) {
        for frame in &mut self.frames {
            if let Some(source) = &frame.source {
                frame.place = (source.known.source_reference == reference).then(|| Place {
                    path: window.into(),
                    line: frame.line,
                });
            }
        }
    }

    /// Pages grow, so that a few keys reach the start of a runaway recursion.
    fn page_count(&self) -> usize {
        FIRST_PAGE_COUNT.max(4 * self.frames.len())
    }
}

impl Frame {
    /// Returns whether its file is a project's own, and not a library's.
    pub fn is_own(&self, root: &str) -> bool {
        let path = self
            .place
            .as_ref()
            .and_then(|it| disk::inside(root, &it.path));
        path.is_some_and(|it| !it.contains("node_modules/") && !it.contains("-packages/"))
    }

    /// Returns the name of a source that only the adapter has, and the line in it.
    pub fn source_label(&self) -> Option<String> {
        let source = &self.source.as_ref()?.known;
        let name = source.name.as_ref().unwrap_or(&source.path);
        Some(format!("{}:{}", name.rsplit('/').next()?, self.line + 1))
    }

    fn new(frame: &StackFrame) -> Self {
        // Compilers record paths such as `/src/build/../a.c`. A relative one is a system library's.
        let path = &frame.source.known.path;
        let path = path.starts_with('/').then(|| disk::join("", path));

        let line = frame.line.index();
        let is_remote = frame.source.known.source_reference > 0 && line.is_some();
        let place = path.filter(|it| !is_remote || disk::is_file(it)).zip(line);
        Self {
            id: frame.id.unwrap_or_default(),
            name: brief(&frame.name, 80),
            source: (is_remote && place.is_none()).then(|| frame.source.clone()),
            line: line.unwrap_or_default(),
            place: place.map(|(path, line)| Place { path, line }),
        }
    }
}

/// Shows a place, and fails if its file does not exist.
pub fn show(place: &Place, takes_focus: bool) -> Result {
    let mut buffers = session::buffers().into_iter();
    if let Some(source) = buffers.find(|it| it.name == place.path && !it.is_file()) {
        let line = (place.line + 1).to_string();
        return proposals::propose(&[Change::Show((source.id, line))]).map(drop);
    }
    let place = format!("{}:{}", place.path, place.line + 1);
    let mut options = JumpOptions::EXISTING;
    options.set(JumpOptions::KEEP_FOCUS, !takes_focus);
    proposals::jump(&place, options).map(drop)
}

#[cfg(test)]
mod tests {
    use runners::lenient::read;
    use serde_json::json;

    use super::*;

    #[test]
    fn five_pages_hold_ten_thousand_frames() {
        let frame = json!({"line": 3, "source": {"path": "/src/build/.././a.c"}});
        let mut stack = Stack::default();
        let more = [(); 5].map(|()| {
            let Count(asked) = read(&json!(stack.next_page())["arguments"]["levels"]);
            let levels = asked.min(10_000 - stack.frames.len());
            stack.receive(&read(&json!({"stackFrames": vec![&frame; levels]})));
            stack.has_more
        });
        assert_eq!(more, [true, true, true, true, false]);
        assert_eq!(stack.frames[9999].place.as_ref().unwrap().path, "/src/a.c");
    }

    #[test]
    fn an_adapter_that_does_not_page_has_each_frame_shown_once() {
        for len in [FIRST_PAGE_COUNT, 30] {
            let frames = Vec::from_iter((0..len).map(|id| json!({"id": id})));
            let mut stack = Stack::default();
            stack.receive(&read(&json!({"stackFrames": frames})));
            assert_eq!(stack.has_more, len == FIRST_PAGE_COUNT);
            stack.receive(&read(&json!({"stackFrames": frames})));
            assert_eq!((stack.frames.len(), stack.has_more), (len, false));
        }
    }
}
