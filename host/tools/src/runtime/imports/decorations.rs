//! The `decorations`, `drawing` and `viewports` interfaces.

use apex_daemon::channels::decorations::{Change, ITEM_COUNT_MAX};
use apex_replica::ids::{AttachmentId, BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::{
    ButtonPlace, Item, Kind, Layer, LayerId, is_literal, literal_style,
};
use apex_replica::text::Span;

use crate::runtime::bindings::wit::decorations::{self, Button, Decoration};
use crate::runtime::bindings::wit::drawing::{self, Options};
use crate::runtime::bindings::wit::types;
use crate::runtime::bindings::wit::viewports::{self, Viewport};
use crate::runtime::bindings::{Code, Result};
use crate::runtime::decorator::check_limit;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;

const NAME_LEN_MAX: usize = 64;
const TEXT_LEN_MAX: usize = 4096;
const LABEL_LEN_MAX: usize = 256;
const COMMAND_LEN_MAX: usize = 2048;
/// All buttons look alike, so that the user can tell what a click acts on.
const BUTTON_STYLE: &str = "ui.virtual.button";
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
        let options = Options {
            within,
            ui: 0,
            priority: 0,
        };
        drawing::Host::set(self, buffer, base, layer, options, styles, items)
    }

    fn set_buttons(
        &mut self,
        buffer: u64,
        base: u64,
        layer: String,
        buttons: Vec<Button>,
    ) -> Result {
        let len = position_max(self.readable(buffer)?, base, buttons.len())?;
        let items = buttons.iter().map(|button| button_item(button, len));
        let items = items.collect::<Result<_>>()?;
        let new = Layer::new(Version::new(base), vec![BUTTON_STYLE.into()], items);
        submit(self, (buffer, layer), None, None, Some(new))
    }

    fn clear(&mut self, buffer: u64, layer: String) -> Result {
        self.readable(buffer)?;
        submit(self, (buffer, layer), None, None, None)
    }
}

impl drawing::Host for Guest {
    fn set(
        &mut self,
        buffer: u64,
        base: u64,
        layer: String,
        options: Options,
        styles: Vec<String>,
        items: Vec<Decoration>,
    ) -> Result {
        let target = self.readable(buffer)?;
        let count = items.iter().map(item_count).sum();
        let len = position_max(target, base, count)?;
        let longest = styles.iter().map(String::len).max().unwrap_or(0);
        check_limit(longest, NAME_LEN_MAX, "bytes per name")?;
        for style in styles.iter().filter(|it| is_literal(it)) {
            literal_style(style)
                .map_err(|error| Code::OutOfRange.error(format!("style {style:?}: {error}")))?;
        }
        let mut all = Vec::with_capacity(count);
        for decoration in items {
            let kind = match kind(decoration.kind)? {
                Kind::Sign if options.priority != 0 => Kind::RankedSign(options.priority),
                kind => kind,
            };
            push(&mut all, item(decoration, kind, styles.len(), len)?);
        }
        let mut new = Layer::new(Version::new(base), styles, all);
        let mut within = options.within.map(|at| span(at, len)).transpose()?;
        if let Some(at) = &mut within {
            // A range that reaches the end of the text includes the items there.
            at.q1 += u64::from(at.q1 == len);
            new.restrict(*at);
        }
        let ui = (options.ui != 0).then_some(AttachmentId::new(options.ui));
        submit(self, (buffer, layer), within, ui, Some(new))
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

/// Checks that a layer can have `count` items at version `base`, and returns their last position.
fn position_max(target: &Buffer, base: u64, count: usize) -> Result<u64> {
    check_limit(count, ITEM_COUNT_MAX, "items per layer")?;
    match target.version().raw().checked_sub(base) {
        Some(0) => Ok(target.text().len()),
        Some(age) if age.saturating_mul(count as u64) <= MOVE_COUNT_MAX => Ok(POSITION_MAX),
        _ => Err(Code::Stale.error(format!("version {base} is unknown or too old"))),
    }
}

fn button_item(button: &Button, len: u64) -> Result<Item> {
    let (label, command) = (&button.label, &button.command);
    for (what, text, most) in [
        ("label", label, LABEL_LEN_MAX),
        ("command", command, COMMAND_LEN_MAX),
    ] {
        if text.trim().is_empty() || text.len() > most || text.contains(char::is_control) {
            let message = format!("a button's {what} must be one line of 1 to {most} bytes");
            return Err(Code::Limit.error(message));
        }
    }

    let place = match button.place {
        decorations::ButtonPlace::Above => ButtonPlace::Above,
        decorations::ButtonPlace::LineEnd => ButtonPlace::LineEnd,
        decorations::ButtonPlace::QuickFix => ButtonPlace::QuickFix,
    };
    Ok(Item::button(
        span(button.at, len)?,
        place,
        0,
        label,
        command,
    ))
}

fn submit(
    guest: &mut Guest,
    (buffer, name): (u64, String),
    within: Option<Span>,
    ui: Option<AttachmentId>,
    layer: Option<Layer>,
) -> Result {
    check_limit(name.len(), NAME_LEN_MAX, "bytes per name")?;
    let (buffer, tool) = (BufferId::new(buffer), guest.identity.me);
    let id = LayerId { buffer, tool, name };
    let change = Change {
        id,
        within,
        ui,
        layer,
    };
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

fn kind(number: u32) -> Result<Kind> {
    let unknown = || Code::Unsupported.error(format!("unknown decoration kind {number}"));
    Kind::from_number(number).ok_or_else(unknown)
}

/// Returns how many items [`push`] makes of a decoration.
fn item_count(decoration: &Decoration) -> usize {
    match Kind::from_number(decoration.kind) {
        Some(Kind::LineAbove | Kind::LineBelow) => rows(&decoration.text).count(),
        _ => 1,
    }
}

/// Adds an item. Virtual lines become one item for each row, at a position in the line that they
/// adjoin, so that a UI finds and counts them without reading their text.
fn push(items: &mut Vec<Item>, item: Item) {
    let Span { q0, q1 } = item.at;
    let q = match item.kind {
        Kind::LineAbove => q0,
        Kind::LineBelow => q1.saturating_sub(1).max(q0),
        Kind::Ghost => {
            return items.push(Item {
                at: Span::at(q0),
                ..item
            });
        }
        _ => return items.push(item),
    };
    items.extend(rows(&item.text).map(|row| Item {
        at: Span::at(q),
        text: row.into(),
        ..item
    }));
}

fn rows(text: &str) -> impl Iterator<Item = &str> {
    text.lines().chain(text.is_empty().then_some(""))
}

fn item(decoration: Decoration, kind: Kind, style_count: usize, len: u64) -> Result<Item> {
    let style = decoration.style as usize;
    if style >= style_count && !matches!(kind, Kind::Diagnostic(_)) && !kind.is_fold() {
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
