//! The `consoles` interface.

use std::sync::Arc;

use apex_replica::ids::ViewId;
use apex_replica::model::console::FIELD_SUFFIX;
use apex_replica::model::panel::Docking;
use apex_replica::model::proposal::Change;
use apex_replica::model::table::plain;

use super::panels::{check_access, check_focus, check_output_name, placed};
use crate::runtime::bindings::wit::consoles::{self, Console};
use crate::runtime::bindings::wit::panels::Segment;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::check_name;
use crate::runtime::consoles::Request;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::panels::STYLE_LEN_MAX;

const CONSOLE_COUNT_MAX: usize = 16;
const CALL_COUNT_MAX: usize = 4096;
const CALL_LEN_MAX: usize = 4 << 20;
/// The bytes that even an empty segment counts as.
const SEGMENT_LEN: usize = 16;
const STATUS_COUNT_MAX: usize = 200;

impl consoles::Host for Guest {
    fn show(&mut self, options: Console, focus: Option<u64>) -> Result {
        let name = options.name;
        let field = format!("{name}{FIELD_SUFFIX}");
        let tool = Arc::clone(&self.identity.tool);
        check_access(self, "console", &name)?;
        check_output_name("console", &name)?;
        check_name("a console's name", &field)?;
        if !self.state.is_free_for_console(&name, &tool) {
            let message = format!("another window is named {name}; choose another name");
            return Err(Code::Refused.error(message));
        }
        let others = self.consoles.names.iter().filter(|it| **it != name);
        check_limit(
            others.count() + 1,
            CONSOLE_COUNT_MAX,
            "consoles of one tool",
        )?;
        let mut docking = Docking::new(&field, placed(&tool, options.side, options.size)?);
        check_focus(self, focus)?;
        self.check_proposal()?;
        let top = self.state.buffer_of(ViewId::Top);
        let top = top.ok_or_else(|| Code::Retry.error("the session has no windows yet"))?;
        let again = Box::new(Change::OpenConsole(top, docking.into()));
        if let Some(call) = focus {
            docking.takes_focus = true;
            self.serve(call);
        }
        let id = self.queue_proposal(vec![Change::OpenConsole(top, docking.into())]);
        self.consoles.names.insert(name.clone());
        self.effects
            .push(Effect::Console(name, Request::Show(id, again)));
        Ok(())
    }

    fn append(&mut self, name: String, mut text: Vec<Segment>) -> Result {
        let len = text
            .iter()
            .map(|it| it.text.len() + it.style.len() + SEGMENT_LEN);
        admit(self, &name, len.sum())?;
        for segment in &mut text {
            check_limit(
                segment.style.len(),
                STYLE_LEN_MAX,
                "bytes in a style's name",
            )?;
            let shown = |c| {
                if matches!(c, '\n' | '\t') {
                    c
                } else {
                    plain(c)
                }
            };
            segment.text = segment
                .text
                .replace("\r\n", "\n")
                .chars()
                .map(shown)
                .collect();
        }
        self.effects
            .push(Effect::Console(name, Request::Append(text)));
        Ok(())
    }

    fn clear(&mut self, name: String) -> Result {
        admit(self, &name, 0)?;
        self.effects.push(Effect::Console(name, Request::Clear));
        Ok(())
    }

    fn set_status(&mut self, name: String, text: String) -> Result {
        admit(self, &name, text.len())?;
        let text = text.chars().take(STATUS_COUNT_MAX).map(plain).collect();
        self.effects
            .push(Effect::Console(name, Request::Status(text)));
        Ok(())
    }

    fn close(&mut self, name: String) -> Result {
        admit(self, &name, 0)?;
        self.effects.push(Effect::Console(name, Request::Close));
        Ok(())
    }

    fn exists(&mut self, name: String) -> bool {
        may_use(self, &name) && self.consoles.names.contains(&name)
    }
}

pub(in crate::runtime) fn may_use(guest: &Guest, name: &str) -> bool {
    check_access(guest, "console", name).is_ok()
}

/// Checks a request of `len` bytes to an existing console, and counts it.
fn admit(guest: &mut Guest, name: &str, len: usize) -> Result {
    check_access(guest, "console", name)?;
    let calls = &mut guest.consoles;
    if !calls.names.contains(name) {
        return Err(Code::NotFound.error(format!("the tool has no console {name}; show it first")));
    }
    check_limit(
        calls.count + 1,
        CALL_COUNT_MAX,
        "requests to consoles in one call",
    )?;
    check_limit(
        calls.len + len,
        CALL_LEN_MAX,
        "bytes for consoles in one call",
    )?;
    calls.count += 1;
    calls.len += len;
    Ok(())
}
