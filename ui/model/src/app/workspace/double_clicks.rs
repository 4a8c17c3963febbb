//! Makes a button act once on a double or a triple click in cells. A page does so for its controls.
//!
//! The first click may open a question, close a menu or move the next tab under the pointer, so the
//! place of the second one says nothing. It is dropped, unless the receiver of the first has asked
//! for it. A press is timed when it arrives, and judged in its turn, when that receiver is known.

use std::collections::VecDeque;

use apex_replica::ids::Millis;

use crate::input::{Input, Mouse, MouseKind};

pub(crate) const DOUBLE_CLICK_MS: u64 = 500;
/// The most presses that are remembered while they wait.
const WAITING_COUNT_MAX: usize = 64;

#[derive(Debug, Default)]
pub(crate) struct DoubleClicks {
    /// The last press, and its time of arrival.
    last: Option<(Mouse, Millis)>,
    /// The presses that have yet to get their turn.
    waiting: VecDeque<Press>,
    /// The receiver of the last press that has had its turn.
    receiver: Receiver,
}

#[derive(Debug)]
struct Press {
    mouse: Mouse,
    is_repeated: bool,
}

/// What a press has hit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Receiver {
    /// Anything that has no use for a second click.
    #[default]
    Button,
    /// A window's text, its scroll bar or its program.
    Window,
    /// A row of a list. A second click goes to what the first has shown.
    Row,
    /// A text field, or a choice that a second click confirms.
    Overlay,
}

impl DoubleClicks {
    /// Notes an input as it arrives. Returns the receiver of the press that it repeats, if that is
    /// known already. `is_first` is whether no earlier input is still held.
    pub(crate) fn on_arrival(
        &mut self,
        input: &Input,
        now: Millis,
        is_first: bool,
    ) -> Option<Receiver> {
        let mouse = match *input {
            Input::Mouse(mouse) if mouse.is_press() => mouse,
            Input::Mouse(Mouse {
                kind: MouseKind::Up(_) | MouseKind::Drag,
                ..
            }) => return None,
            _ => {
                self.last = None;
                return None;
            }
        };
        let last = self.last.replace((mouse, now));
        let is_repeated = last.is_some_and(|(last, time)| {
            // A hand that clicks can move the pointer into the next cell.
            let is_same_place = last.y == mouse.y && last.x.abs_diff(mouse.x) <= 1;
            is_same_place && last.kind == mouse.kind && now < time.after(DOUBLE_CLICK_MS)
        });

        if is_first {
            self.waiting.clear();
        }
        let is_next = self.waiting.is_empty();
        if is_next && !is_repeated {
            // A question can take the press before its turn.
            self.receiver = Receiver::Button;
        }
        if self.waiting.len() < WAITING_COUNT_MAX {
            self.waiting.push_back(Press { mouse, is_repeated });
        }
        (is_next && is_repeated).then_some(self.receiver)
    }

    /// Notes an input whose turn has come. Returns the receiver of the press that it repeats.
    pub(crate) fn on_turn(&mut self, input: &Input) -> Option<Receiver> {
        let is_this = |press: &Press| *input == Input::Mouse(press.mouse);
        let index = self.waiting.iter().position(is_this)?;
        let press = self.waiting.drain(..=index).next_back()?;

        let receiver = std::mem::take(&mut self.receiver);
        press.is_repeated.then_some(receiver)
    }

    /// Asks for the press that repeats the current one.
    pub(crate) const fn claim(&mut self, receiver: Receiver) {
        self.receiver = receiver;
    }
}
