//! The `hovers` interface.

use apex_replica::model::records;
use apex_replica::protocol::overlay::{HoverAnswer, Update};

use super::highlighting::blocks;
use super::overlays::popup_text;
use crate::runtime::bindings::Result;
use crate::runtime::bindings::wit::highlighting::CodeBlock;
use crate::runtime::bindings::wit::hovers::Host;
use crate::runtime::bindings::wit::types::Span;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;

impl Host for Guest {
    fn provide(&mut self) -> Result {
        self.require("hovers.provide")?;
        let setting = records::HOVER_PROVIDER.at(&self.identity.tool).set("on");
        self.request(Effect::Set(setting))
    }

    fn answer(&mut self, request: u64, at: Span, text: String, code: Vec<CodeBlock>) -> Result {
        let (ui, request) = self.overlays.hover(request)?;
        let answer = HoverAnswer {
            request,
            at: at.into(),
            text: popup_text(text),
            code: blocks(code)?,
        };
        self.overlays.push(Some(ui), Update::Hover(answer))
    }
}
