//! The `decorations` and `viewports` interfaces.

use apex_core::ids::{BufferId, Version};
use apex_core::model::decoration::{Item, Kind, Layer, LayerId, Severity};
use apex_core::text::Span;

use crate::channels::decorations::{Change, ITEM_COUNT_MAX};
use crate::tools::runtime::bindings::wit::decorations::{self, Decoration};
use crate::tools::runtime::bindings::wit::types;
use crate::tools::runtime::bindings::wit::viewports::{self, Viewport};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::decorator::check_limit;
use crate::tools::runtime::effects::Effect;
use crate::tools::runtime::guest::Guest;

const NAME_LEN_MAX: usize = 64;
const TEXT_LEN_MAX: usize = 4096;
/// The most items times the edits that they must be moved through, which the session has to do.
const MOVE_COUNT_MAX: u64 = 4_000_000;
/// Beyond the end of any text, and far from overflowing.
const POSITION_MAX: u64 = 1 << 48;

impl decorations::Host for Guest {
    fn set(
        &mut self,
        buffer: u64,
        base: u64,
        layer: String,
        within: Option<types::Span>,
        styles: Vec<String>,
        items: Vec<Decoration>,
    ) -> Result {
        let target = self.readable(buffer)?;
        check_limit(items.len(), ITEM_COUNT_MAX, "items per layer")?;
        let longest = styles.iter().map(String::len).max().unwrap_or(0);
        check_limit(longest, NAME_LEN_MAX, "bytes per name")?;
        let len = match target.version().raw().checked_sub(base) {
            Some(0) => target.text().len(),
            Some(age) if age.saturating_mul(items.len() as u64) <= MOVE_COUNT_MAX => POSITION_MAX,
            _ => return Err(Code::Stale.error(format!("version {base} is unknown or too old"))),
        };
        let items = items.into_iter().map(|it| item(it, styles.len(), len));
        let items = items.collect::<Result<_>>()?;
        let mut new = Layer::new(Version::new(base), styles, items);
        let mut within = within.map(|at| span(at, len)).transpose()?;
        if let Some(at) = &mut within {
            // A range that reaches the end of the text includes the items there.
            at.q1 += u64::from(at.q1 == len);
            new.restrict(*at);
        }
        submit(self, (buffer, layer), within, Some(new))
    }

    fn clear(&mut self, buffer: u64, layer: String) -> Result {
        self.readable(buffer)?;
        submit(self, (buffer, layer), None, None)
    }
}

impl viewports::Host for Guest {
    fn visible(&mut self) -> Vec<Viewport> {
        let mut found = Vec::new();
        for (ui, viewports) in self.decorator.viewports() {
            found.extend(viewports.into_iter().filter_map(|viewport| {
                let buffer = viewport.buffer.raw();
                let len = self.readable(buffer).ok()?.text().len();
                Some(Viewport {
                    ui: ui.raw(),
                    window: viewport.window.raw(),
                    buffer,
                    at: viewport.at.clamped(len).into(),
                })
            }));
        }
        found
    }
}

fn submit(
    guest: &mut Guest,
    (buffer, name): (u64, String),
    within: Option<Span>,
    layer: Option<Layer>,
) -> Result {
    check_limit(name.len(), NAME_LEN_MAX, "bytes per name")?;
    let (buffer, tool) = (BufferId::new(buffer), guest.identity.me);
    let id = LayerId { buffer, tool, name };
    let change = Change { id, within, layer };
    let action = guest.decorator.admit(&guest.state, change)?;
    guest.effects.push(Effect::Run(action));
    Ok(())
}

fn span(at: types::Span, len: u64) -> Result<Span> {
    if at.q0 > at.q1 {
        return Err(Code::OutOfRange.error(format!("span {}..{} is reversed", at.q0, at.q1)));
    }
    Ok(Span::new(at.q0, at.q1).clamped(len))
}

fn item(decoration: Decoration, style_count: usize, len: u64) -> Result<Item> {
    let kind = match decoration.kind {
        0 => Kind::Style,
        1 => Kind::Sign,
        2 => Kind::LineEnd,
        3 => Kind::Diagnostic(Severity::Hint),
        4 => Kind::Diagnostic(Severity::Information),
        5 => Kind::Diagnostic(Severity::Warning),
        6 => Kind::Diagnostic(Severity::Error),
        other => return Err(Code::Unsupported.error(format!("unknown decoration kind {other}"))),
    };
    let style = decoration.style as usize;
    if style >= style_count && !matches!(kind, Kind::Diagnostic(_)) {
        return Err(Code::OutOfRange.error(format!("`styles` has no index {style}")));
    }
    let text = decoration.text;
    check_limit(text.len(), TEXT_LEN_MAX, "bytes of text per item")?;
    Ok(Item {
        at: span(decoration.at, len)?,
        kind,
        style,
        text,
    })
}
