//! The `selections` interface.

use apex_replica::ids::{BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::records::WIN_INPUT;
use apex_replica::protocol::call::{SELECTION_COUNT_MAX, SelectionList, Step};
use apex_replica::selection::{Selection, Selections};

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::selections as wit;
use crate::runtime::bindings::{Code, Error, Result, check_limit};
use crate::runtime::guest::Guest;
use crate::runtime::keymaps::check_action;

impl wit::Host for Guest {
    fn current(&mut self, call: u64) -> Result<wit::SelectionList> {
        let (id, _) = body(self, call)?;
        let list = self.calls.get(call)?.selections.as_ref();
        let list = list.ok_or_else(too_many)?;
        let Some(selections) = list.selections().filter(|_| list.buffer == id) else {
            return Err(Code::Stale.error("the command's window shows another buffer now"));
        };
        let range = |&Selection { anchor, head, .. }: &Selection| wit::Range { anchor, head };
        Ok(wit::SelectionList {
            buffer: id.raw(),
            version: list.version.raw(),
            ranges: selections.iter().map(range).collect(),
            primary: u32::try_from(selections.primary_index()).map_err(|_| too_many())?,
        })
    }

    fn select(&mut self, call: u64, base: u64, ranges: Vec<wit::Range>, primary: u32) -> Result {
        let (id, buffer) = body(self, call)?;
        self.check_buffer(Cap::Propose, buffer.name())?;
        check_limit(ranges.len(), SELECTION_COUNT_MAX, "selections")?;
        let base = Version::new(base);
        let primary = primary as usize;
        let len = len_at(id, buffer, base)?;
        if ranges
            .iter()
            .any(|range| range.anchor.max(range.head) > len)
        {
            return Err(Code::OutOfRange.error("a selection is beyond the end of the text"));
        }
        let list = ranges.iter().map(|it| Selection::new(it.anchor, it.head));
        let selections = Selections::new(list, primary).filter(|_| primary < ranges.len());
        let selections = selections
            .ok_or_else(|| Code::OutOfRange.error("`primary` must be the index of a range"))?;
        let list = SelectionList::new(id, base, &selections).ok_or_else(too_many)?;
        self.take_step(call, Step::Select(list))
    }

    fn run_action(&mut self, call: u64, action: String) -> Result {
        check_action(&action)?;
        self.check_buffer(Cap::Propose, body(self, call)?.1.name())?;
        self.take_step(call, Step::Action(action))
    }
}

/// Returns the body of a command's window, if the tool may read it.
pub(super) fn body(guest: &Guest, call: u64) -> Result<(BufferId, &Buffer)> {
    let Some(window) = guest.calls.get(call)?.window else {
        return Err(Code::NotFound.error("the command was not run in a window"));
    };
    let id = guest.body_of(window.raw())?;
    let (buffer, meta) = (guest.readable(id.raw())?, guest.state.meta());
    let input = WIN_INPUT.at(window).get(meta);
    if input.is_some_and(|input| meta.attachments.contains_key(&input.owner)) {
        return Err(Code::Unsupported.error("the window's input goes to a program"));
    }
    if guest
        .state
        .dock(id)
        .is_some_and(|dock| dock.tool != &*guest.identity.tool)
    {
        return Err(Code::NotGranted.error("the window is another tool's panel"));
    }
    Ok((id, buffer))
}

/// Returns a bound for the positions in a version of a buffer.
pub(super) fn len_at(id: BufferId, buffer: &Buffer, base: Version) -> Result<u64> {
    let now = buffer.version();
    if base > now {
        let message = format!("buffer {id} is at version {now}, not {base}");
        return Err(Code::OutOfRange.error(message));
    }
    // An older version may have been longer than this one, so only absurd ranges are known bad.
    Ok(match base == now {
        true => buffer.text().len(),
        false => u64::MAX >> 2,
    })
}

fn too_many() -> Error {
    Code::Limit.error(format!("the limit is {SELECTION_COUNT_MAX} selections"))
}
