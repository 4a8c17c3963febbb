//! The selections with which an instance's unfinished commands began.

use std::collections::BTreeMap;

use apex_replica::ids::{AttachmentId, ViewId, WindowId};
use apex_replica::model::comparison::Comparison;
use apex_replica::model::entry::Exec;
use apex_replica::model::state::State;
use apex_replica::protocol::call::{Origin, SelectionList};
use apex_replica::text::Span;

use super::bindings::wit::comparisons::Place;
use super::bindings::{Code, Result, check_limit};

/// Beyond this, the oldest command is forgotten.
const CALL_COUNT_MAX: usize = 64;
const STEP_COUNT_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct Calls(BTreeMap<u64, Call>);

#[derive(Debug)]
pub(super) struct Call {
    pub(super) asked_by: AttachmentId,
    pub(super) window: Option<WindowId>,
    /// `None` if there are too many, or the window has none that a tool may see.
    pub(super) selections: Option<SelectionList>,
    /// The comparison that it was run in, as that was then.
    pub(super) place: Option<(Comparison, Place)>,
    /// Whether a UI ran it that takes steps.
    pub(super) has_origin: bool,
    step_count: usize,
}

impl Calls {
    /// Notes a command. Without an origin, only the logged selection is known.
    pub(super) fn begin(&mut self, exec: &Exec, origin: Option<Origin>, state: &State) {
        if self.0.len() >= CALL_COUNT_MAX {
            self.0.pop_first();
        }
        let window = exec.view.window();
        let logged = || logged_selection(exec, state);
        let seen = origin
            .as_ref()
            .and_then(|it| primary(it.selections.as_ref()?, state));
        let call = Call {
            asked_by: exec.asked_by,
            window,
            place: window.and_then(|it| place(it, seen, state)),
            has_origin: origin.is_some(),
            selections: origin.map_or_else(logged, |origin| origin.selections),
            step_count: 0,
        };
        self.0.insert(exec.id.raw(), call);
    }

    pub(super) fn end(&mut self, call: u64) {
        self.0.remove(&call);
    }

    pub(super) fn get(&self, call: u64) -> Result<&Call> {
        let missing = || Code::NotFound.error(format!("command {call} is not running"));
        self.0.get(&call).ok_or_else(missing)
    }

    /// Returns the primary selection that the user saw, if the text is still the same. The logged
    /// one lags while the UI does not lead the buffer, as just after the file has opened.
    pub(super) fn primary(&self, call: u64, state: &State) -> Option<Span> {
        primary(self.0.get(&call)?.selections.as_ref()?, state)
    }

    /// Checks that a command can take another step in its UI, and counts that step.
    pub(super) fn count_step(&mut self, call: u64) -> Result {
        let Some(call) = self.0.get_mut(&call).filter(|call| call.has_origin) else {
            let message = "this needs an unfinished command that was run in a UI";
            return Err(Code::NotFound.error(message));
        };
        let what = "selections, actions and changes of mode in one command";
        check_limit(call.step_count + 1, STEP_COUNT_MAX, what)?;
        call.step_count += 1;
        Ok(())
    }
}

fn primary(list: &SelectionList, state: &State) -> Option<Span> {
    let buffer = state.buffer(list.buffer)?;
    let at = list.selections()?.primary().span();
    (buffer.version() == list.version).then(|| at.clamped(buffer.text().len()))
}

/// Without the selection that the user has `seen`, the logged one counts.
fn place(window: WindowId, seen: Option<Span>, state: &State) -> Option<(Comparison, Place)> {
    let comparison = state.comparison_of(window)?;
    let view = ViewId::Body(window);
    let buffer = state.buffer(state.buffer_of(view)?)?;
    let at = seen.or_else(|| Some(buffer.view(view)?.dot))?;
    let first_line = buffer.text().line_of(at.q0);
    let line_count = match at.is_empty() {
        true => 0,
        false => buffer.text().line_of(at.q1 - 1) + 1 - first_line,
    };
    let place = Place {
        name: comparison.description.name.clone(),
        path: comparison.description.path.clone(),
        is_before: window == comparison.windows[0],
        first_line,
        line_count,
    };
    Some((comparison, place))
}

/// Returns the one selection that the session has for the body of a command's window.
pub(super) fn logged_selection(exec: &Exec, state: &State) -> Option<SelectionList> {
    let view = ViewId::Body(exec.view.window()?);
    let id = state.buffer_of(view)?;
    let buffer = state.buffer(id)?;
    SelectionList::new(id, buffer.version(), &buffer.view(view)?.dot.into())
}
