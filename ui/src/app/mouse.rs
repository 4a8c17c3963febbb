//! acme's mouse: selections, sweeps, chords, scroll bars and boxes.

use apex_core::ids::{ColumnId, Millis, ViewId, WindowId};
use apex_core::text::Span;

use super::App;
use super::pairs::double_click;
use crate::input::{Button, Mouse, MouseKind};
use crate::layout::Target;
use crate::layout::wrap;
use crate::theme::Mark;
use crate::view::Sweep;

/// How far apart the clicks of a double click may be, in milliseconds.
const DOUBLE_CLICK_MS: u64 = 500;

/// How long after a press a scroll bar goes on, in milliseconds, and how often then; acme's
/// figures.
const REPEAT_FIRST_MS: u64 = 200;
const REPEAT_MS: u64 = 80;

/// What is done again and again while a button stays down.
#[derive(Clone, Copy, Debug)]
pub(super) struct Repeat {
    due: Millis,
    deed: Deed,
}

#[derive(Clone, Copy, Debug)]
enum Deed {
    /// Selecting goes on beyond the edge of the text, where the mouse is.
    Drag(u16, u16),
    /// A scroll bar moves the text by so many rows.
    Scroll(ViewId, i64),
}

/// What the buttons that are down mean.
#[derive(Clone, Debug, Default)]
pub(super) enum Gesture {
    /// No button is down, or it means nothing any more.
    #[default]
    None,
    /// The first button selects.
    Select {
        /// In which view.
        view: ViewId,
        /// Where it went down; more than a point after a double click.
        anchor: Span,
        /// What the other buttons did meanwhile.
        chord: Chord,
    },
    /// The second or third button sweeps.
    Sweep {
        /// Over which view.
        view: ViewId,
        /// Which button.
        button: Button,
        /// Where it went down.
        from: u64,
        /// Where it is.
        to: u64,
        /// What a 2-1 chord passes.
        argument: Option<String>,
    },
    /// The second button moves a scroll bar.
    Scroll(WindowId),
    /// A button is down on a window's box.
    Window {
        /// Which.
        window: WindowId,
        /// Which button.
        button: Button,
        /// Where it went down.
        from: (u16, u16),
    },
    /// A button is down on a column's box.
    Column {
        /// Which.
        column: ColumnId,
        /// Where it went down.
        from: u16,
    },
    /// A program has the mouse.
    Program {
        /// In which view.
        view: ViewId,
        /// Which button.
        button: Button,
    },
    /// A chord called it off; the release means nothing.
    Off(Button),
}

/// What a chord did while the first button was down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Chord {
    /// Nothing.
    None,
    /// 1-2 cut.
    Cut,
    /// 1-3 pasted.
    Pasted,
    /// The opposite button took it back.
    TakenBack,
}

/// A click that may become a double click.
#[derive(Clone, Copy, Debug)]
pub(super) struct Click {
    view: ViewId,
    at: u64,
    when: Millis,
}

impl Gesture {
    /// Returns what of it is to be seen.
    pub(super) fn sweep(&self) -> Option<Sweep> {
        let Self::Sweep {
            view,
            button,
            from,
            to,
            ..
        } = self
        else {
            return None;
        };
        let mark = if *button == Button::Second {
            Mark::Executing
        } else {
            Mark::Looking
        };
        Some(Sweep {
            view: *view,
            at: Span::new(*from.min(to), *from.max(to)),
            mark,
        })
    }

    /// Returns which button ends it.
    const fn button(&self) -> Option<Button> {
        match self {
            Self::None => None,
            Self::Select { .. } => Some(Button::First),
            Self::Scroll(_) => Some(Button::Second),
            Self::Column { .. } => Some(Button::First),
            Self::Sweep { button, .. }
            | Self::Window { button, .. }
            | Self::Program { button, .. }
            | Self::Off(button) => Some(*button),
        }
    }
}

impl App {
    /// Takes what the mouse did.
    pub(super) fn mouse(&mut self, mouse: Mouse) {
        let Mouse { x, y, kind, .. } = mouse;
        if let Gesture::Program { view, button } = self.gesture {
            self.mouse_to_program(view, mouse);
            if kind == MouseKind::Up(button) {
                self.gesture = Gesture::None;
            }
            return;
        }
        let under = self.screen.target(x, y);
        if let (Target::Text(view), MouseKind::Down(_) | MouseKind::Wheel(_)) = (under, kind)
            && matches!(self.gesture, Gesture::None)
            && self.mouse_to_program(view, mouse)
        {
            if let MouseKind::Down(button) = kind {
                self.set_focus(view);
                self.gesture = Gesture::Program { view, button };
            }
            return;
        }
        self.repeat = None;
        match kind {
            MouseKind::Wheel(rows) => self.wheel(x, y, rows),
            MouseKind::Drag => self.drag(x, y),
            MouseKind::Up(button) if self.gesture.button() == Some(button) => {
                self.release((x, y), mouse.is_shifted);
            }
            MouseKind::Up(_) => {}
            // The terminal may have kept a release from us: the same button down again begins anew.
            MouseKind::Down(button) if self.gesture.button().is_none_or(|held| held == button) => {
                self.press(button, x, y);
            }
            MouseKind::Down(button) => self.chord(button),
        }
    }

    fn wheel(&mut self, x: u16, y: u16, rows: i8) {
        let view = match self.screen.target(x, y) {
            Target::Text(view) => view.window().map_or(view, ViewId::Body),
            Target::Scroll(window) | Target::WindowBox(window) => ViewId::Body(window),
            Target::ColumnBox(_) | Target::Nothing => return,
        };
        self.scroll_rows(view, rows.into());
    }

    fn press(&mut self, button: Button, x: u16, y: u16) {
        self.typing = None;
        self.goal = None;
        self.gesture = Gesture::None;
        match (self.screen.target(x, y), button) {
            (Target::Text(view), Button::First) => self.press_text(view, x, y),
            (Target::Text(view), Button::Second | Button::Third) => {
                let at = self.position(view, x, y);
                self.gesture = Gesture::Sweep {
                    view,
                    button,
                    from: at,
                    to: at,
                    argument: None,
                };
            }
            (Target::Scroll(window), _) => self.press_scroll(window, button, y),
            (Target::WindowBox(window), _) => {
                self.gesture = Gesture::Window {
                    window,
                    button,
                    from: (x, y),
                };
            }
            (Target::ColumnBox(column), Button::First) => {
                self.gesture = Gesture::Column { column, from: x };
            }
            (Target::ColumnBox(_) | Target::Nothing, _) => self.gesture = Gesture::Off(button),
        }
    }

    fn press_text(&mut self, view: ViewId, x: u16, y: u16) {
        let at = self.position(view, x, y);
        let last = self.last_click.take();
        let is_second = last.is_some_and(|click| {
            let waited = self.now.raw().saturating_sub(click.when.raw());
            click.view == view && click.at == at && waited < DOUBLE_CLICK_MS
        }) && self.dot(view) == Span::at(at);
        self.set_focus(view);
        self.typed_from = None;
        self.anchor = None;
        self.selected = Some(view);
        let anchor = match self.text(view) {
            Some((_, buffer, _)) if is_second => double_click(buffer.text(), at),
            _ => Span::at(at),
        };
        if !is_second {
            self.last_click = Some(Click {
                view,
                at,
                when: self.now,
            });
        }
        self.set_dot(view, anchor);
        self.gesture = Gesture::Select {
            view,
            anchor,
            chord: Chord::None,
        };
    }

    fn press_scroll(&mut self, window: WindowId, button: Button, y: u16) {
        let view = ViewId::Body(window);
        let Some(area) = self.screen.text_area(view) else {
            return;
        };
        let rows = i64::from(y.saturating_sub(area.y)).max(1);
        let rows = match button {
            Button::First => -rows,
            Button::Third => rows,
            Button::Second => {
                self.scroll_to_part(view, y.saturating_sub(area.y).into(), area.height.into());
                self.gesture = Gesture::Scroll(window);
                return;
            }
        };
        self.scroll_rows(view, rows);
        self.gesture = Gesture::Off(button);
        self.repeat = Some(Repeat {
            due: self.now.after(REPEAT_FIRST_MS),
            deed: Deed::Scroll(view, rows),
        });
    }

    /// Returns when a button that is down does something again.
    pub(super) fn next_repeat(&self) -> Option<Millis> {
        self.repeat.map(|repeat| repeat.due)
    }

    /// Does again what a button that is down does, if it is time.
    pub(super) fn repeat_gesture(&mut self) {
        let Some(Repeat { deed, .. }) = self.repeat.filter(|repeat| repeat.due <= self.now) else {
            return;
        };
        let due = self.now.after(REPEAT_MS);
        match deed {
            Deed::Drag(x, y) => self.drag(x, y),
            Deed::Scroll(view, rows) => {
                self.scroll_rows(view, rows);
                self.repeat = Some(Repeat { due, deed });
            }
        }
    }

    fn drag(&mut self, x: u16, y: u16) {
        match self.gesture {
            Gesture::Select {
                view,
                anchor,
                chord: Chord::None,
            } => {
                if self.scroll_at_edge(view, y) {
                    self.repeat = Some(Repeat {
                        due: self.now.after(REPEAT_MS),
                        deed: Deed::Drag(x, y),
                    });
                }
                let at = self.position(view, x, y);
                self.set_dot(view, Span::new(anchor.q0.min(at), anchor.q1.max(at)));
            }
            Gesture::Sweep { view, .. } => {
                let at = self.position(view, x, y);
                if let Gesture::Sweep { to, .. } = &mut self.gesture {
                    *to = at;
                }
            }
            Gesture::Scroll(window) => {
                let view = ViewId::Body(window);
                let Some(area) = self.screen.text_area(view) else {
                    return;
                };
                let row = y.saturating_sub(area.y).min(area.height);
                self.scroll_to_part(view, row.into(), area.height.into());
            }
            Gesture::None
            | Gesture::Select { .. }
            | Gesture::Window { .. }
            | Gesture::Column { .. }
            | Gesture::Program { .. }
            | Gesture::Off(_) => {}
        }
    }

    /// Scrolls by a row where the mouse is beyond a text. Returns whether it is.
    fn scroll_at_edge(&mut self, view: ViewId, y: u16) -> bool {
        let Some(area) = self.screen.text_area(view) else {
            return false;
        };
        let (is_above, is_below) = (y < area.y, y >= area.bottom());
        if is_above {
            self.scroll_rows(view, -1);
        } else if is_below {
            self.scroll_rows(view, 1);
        }
        is_above || is_below
    }

    fn release(&mut self, (x, y): (u16, u16), is_shifted: bool) {
        match std::mem::take(&mut self.gesture) {
            Gesture::Sweep {
                view,
                button,
                from,
                to,
                argument,
            } => {
                let span = Span::new(from.min(to), from.max(to));
                match button {
                    Button::Second if self.kill_at(view, x) => {}
                    Button::Second => self.execute(view, span, argument),
                    Button::First | Button::Third if is_shifted => self.look_back(view, span),
                    Button::First | Button::Third => self.look(view, span),
                }
            }
            Gesture::Window {
                window,
                button,
                from,
            } => {
                if from == (x, y) {
                    self.grow(window, button);
                } else {
                    self.drop_window(window, x, y);
                }
            }
            Gesture::Column { column, from } => {
                if from != x {
                    self.drop_column(column, x);
                }
            }
            Gesture::Select { view, .. } => self.offer_selection(view),
            Gesture::None | Gesture::Scroll(_) | Gesture::Program { .. } | Gesture::Off(_) => {}
        }
    }

    /// Takes another button while one is down.
    fn chord(&mut self, button: Button) {
        match (&mut self.gesture, button) {
            (Gesture::Select { view, chord, .. }, Button::Second | Button::Third) => {
                let (view, before) = (*view, *chord);
                let is_cut = button == Button::Second;
                *chord = match before {
                    Chord::None if is_cut => Chord::Cut,
                    Chord::None => Chord::Pasted,
                    Chord::Cut | Chord::Pasted | Chord::TakenBack => Chord::TakenBack,
                };
                match before {
                    Chord::None if is_cut => self.cut(view, true),
                    Chord::None => self.paste(view),
                    Chord::Cut if !is_cut => {
                        self.undo(view, true);
                    }
                    Chord::Pasted if is_cut => {
                        self.undo(view, true);
                    }
                    Chord::Cut | Chord::Pasted | Chord::TakenBack => {}
                }
            }
            (
                Gesture::Sweep {
                    button: Button::Second,
                    argument,
                    ..
                },
                Button::First,
            ) if argument.is_none() => {
                let text = self.selected_text();
                if let Gesture::Sweep { argument, .. } = &mut self.gesture {
                    *argument = Some(text);
                }
            }
            (Gesture::Sweep { button: held, .. }, _) => {
                let held = *held;
                self.gesture = Gesture::Off(held);
            }
            (
                Gesture::None
                | Gesture::Select { .. }
                | Gesture::Scroll(_)
                | Gesture::Window { .. }
                | Gesture::Column { .. }
                | Gesture::Program { .. }
                | Gesture::Off(_),
                _,
            ) => {}
        }
    }

    /// Returns the text that was selected last, anywhere.
    pub(super) fn selected_text(&self) -> String {
        let selected = self.selected.and_then(|view| self.text(view));
        selected.map_or_else(String::new, |(_, buffer, view)| {
            buffer.text().slice(view.dot)
        })
    }

    /// Returns the address of that text: `file:#q0,#q1`.
    pub(super) fn selected_address(&self) -> Option<String> {
        let (_, buffer, view) = self.text(self.selected?)?;
        let Span { q0, q1 } = view.dot;
        Some(format!("{}:#{q0},#{q1}", buffer.name()))
    }

    /// Returns the position of a view's text that is nearest to a cell.
    fn position(&self, view: ViewId, x: u16, y: u16) -> u64 {
        let (Some((_, buffer, old)), Some((shape, height))) = (self.text(view), self.shape(view))
        else {
            return 0;
        };
        let Some(area) = self.screen.text_area(view) else {
            return 0;
        };
        let text = buffer.text();
        let origin = wrap::row_start(text, old.origin, shape);
        if y < area.y {
            return text.align(origin);
        }
        let rows = wrap::rows(text, origin, shape, height.max(1).into());
        let index = usize::from(y - area.y);
        match rows.get(index) {
            Some(row) => row.position_at(x.saturating_sub(area.x)),
            None => rows.last().map_or(origin, |row| row.end),
        }
    }
}
