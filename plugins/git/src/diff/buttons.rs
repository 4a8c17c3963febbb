//! The buttons of a comparison's hunks.
//!
//! They are on the old side, from where apex shows them above each change. Unlike a file's buffer,
//! that text appears nowhere else, and no edit moves it.

use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferInfo, Event, Result, Span, decorations, session};

use crate::diff::sides::{self, Form};
use crate::diff::subject::Shown;
use crate::tasks::{self, Task};
use crate::{offers, paint};

const LAYER: &str = "hunk-buttons";
/// The buttons of more hunks might not fit into a layer.
const HUNK_COUNT_MAX: usize = 5000;
/// The pause in typing after which the hunks are found again.
const DELAY: Duration = Duration::from_millis(200);

#[derive(Default)]
pub struct HunkButtons {
    /// Whether they have yet to be set. The old side's buffer appears only after it is shown.
    is_due: bool,
    pause: Task<()>,
}

impl HunkButtons {
    /// Sets them for new texts in the comparison with a name.
    pub fn renew(&mut self, name: &str, shown: &Shown) {
        self.is_due = true;
        tasks::logged(self.paint(name, shown));
    }

    pub fn handle(&mut self, event: &Rc<Event>, name: &str, shown: &Shown) {
        let is_stale = match &**event {
            Event::Edited(edit) if shown.sides.form == Form::Buffer(edit.buffer) => {
                self.pause.start(tasks::sleep(DELAY));
                false
            }
            Event::Reset(id) => {
                let is_old_side = session::buffer(*id).is_ok_and(|buffer| buffer.name == name);
                is_old_side || shown.sides.form == Form::Buffer(*id)
            }
            Event::Viewports => self.is_due,
            _ => self.pause.handle(event).is_some(),
        };
        if is_stale {
            self.renew(name, shown);
        }
    }

    fn paint(&mut self, name: &str, shown: &Shown) -> Result {
        let before = &shown.sides.before;
        let is_old_side = |buffer: &BufferInfo| {
            buffer.name == name
                && buffer.length as usize == before.chars().count()
                && buffer.text().is_ok_and(|text| text == *before)
        };
        let Some(buffer) = session::buffers().into_iter().rfind(is_old_side) else {
            return Ok(());
        };
        self.is_due = false;

        let choices = shown.hunk_buttons();
        if choices.is_empty() {
            return decorations::clear(buffer.id, LAYER);
        }
        let mut starts = vec![0];
        starts.extend(paint::lines(before).map(|(line, _)| line.q1));
        let hunks = sides::drawn(before, &shown.sides.current_after()?)?.hunks;
        let spans = hunks.iter().map(|hunk| Span {
            q0: starts[hunk.old.start],
            q1: starts[hunk.old.end],
        });
        let buttons = offers::buttons(spans.take(HUNK_COUNT_MAX), choices);
        decorations::set_buttons(buffer.id, buffer.version, LAYER, &buttons)
    }
}
