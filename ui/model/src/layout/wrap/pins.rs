//! The rows that are pinned over the top of a view.
//!
//! They cover rows instead of moving them, so the text stays in place when their number changes.

use apex_replica::model::decoration::Kind;
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text};

use super::decor::Virtual;
use super::flow::Flow;
use super::page::Top;

const PIN_COUNT_MAX: u16 = 5;
/// The most spans around one position that are considered.
const SPAN_COUNT_MAX: usize = 64;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Pin<'a> {
    /// The start of the line that it stands for.
    pub(crate) start: u64,
    /// Its contents. If the text is empty, it shows that line.
    pub(crate) content: Virtual<'a>,
}

impl<'a> Flow<'a> {
    /// Returns the pinned rows, outermost first. Each covers a row of its own span, and they end
    /// above the first active line.
    pub(crate) fn pins(self, text: &'a Text, top: Top, height: u16) -> Vec<Pin<'a>> {
        let room = self.pin_room(height);
        let mut pins = Vec::new();
        if room == 0 {
            return pins;
        }
        let mut starts = Vec::new();
        self.for_screen_rows(text, top, room, &mut |row, _| starts.push(row.start));
        for q in starts.into_iter().take_while(|q| !self.decor.is_active(*q)) {
            let mut around = self.pins_around(text, q);
            if around.len() <= pins.len() {
                break;
            }
            around.truncate(pins.len() + 1);
            pins = around;
        }
        pins
    }

    /// Returns the rows that a position needs above it for all of its pins to be shown.
    pub(crate) fn pin_count(self, text: &Text, q: u64, height: u16) -> u16 {
        let room = self.pin_room(height);
        if room == 0 {
            return 0;
        }
        u16::try_from(self.pins_around(text, q).len()).map_or(room, |count| count.min(room))
    }

    /// Returns the most rows that pins can cover.
    pub(crate) fn pin_room(self, height: u16) -> u16 {
        if self.decor.active.is_none() || self.decor.layers(&[Kind::Pinned]).next().is_none() {
            return 0;
        }
        PIN_COUNT_MAX.min(height / 4)
    }

    /// Returns the rows to scroll for a page, such that no row passes unseen under a pin.
    pub(crate) fn page(self, height: u16) -> i64 {
        height
            .saturating_sub(1 + self.pin_room(height))
            .max(1)
            .into()
    }

    /// Returns the pins of the spans that hold a position and start in an earlier line.
    fn pins_around(self, text: &Text, q: u64) -> Vec<Pin<'a>> {
        let line_start = |q: u64| text.line_start(text.line_of(q.min(text.len())));
        let earlier = self
            .decor
            .texts(&[Kind::Pinned], Span::new(0, line_start(q)));
        let around = earlier
            .filter(|(item, _)| q < item.at.q1)
            .take(SPAN_COUNT_MAX);
        let mut pins: Vec<_> = around
            .map(|(item, content)| Pin {
                start: line_start(item.at.q0),
                content,
            })
            .collect();
        pins.order_by_key(|pin| pin.start);
        pins.dedup_by_key(|pin| (pin.start, pin.content.text));
        pins
    }
}
