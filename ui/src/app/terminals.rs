//! Windows on programs: what is typed there goes to the program, what it prints is a text to the
//! mouse like any other.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::buffer::View;
use apex_core::ids::{ProcessId, RequestId, TermId, ViewId};
use apex_core::limits;
use apex_core::message::{ClientMessage, Run};
use apex_core::node::Node;
use apex_core::state::State;
use apex_core::term::{Term, mode};
use apex_core::text::Span;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::echo::{self, Echo, Edit};
use super::exec::Order;
use super::files::Pending;
use super::mouse::Gesture;
use super::open::More;
use super::{App, offline};
use crate::input::{self, Action, Button, Mouse, MouseKind, encode};

/// Columns and rows of a terminal whose window is not there yet.
const SIZE_FIRST: (u16, u16) = (80, 24);
/// The setting that answers programs which want to copy: `yes` or `no`.
const CLIPBOARD: &str = "terminal.copy";
/// Rows that a turn of the wheel is worth to a program that knows no wheel.
const WHEEL_KEYS_COUNT: usize = 3;

/// What this screen knows of the terminals in its windows.
#[derive(Debug, Default)]
pub(super) struct Terminals {
    /// The views that do not follow the program: their user has scrolled back.
    scrolled: BTreeSet<ViewId>,
    /// How much of each text had left at its beginning when its views were looked at last.
    gone: BTreeMap<ViewId, u64>,
    /// The size that each was asked to have last.
    asked: BTreeMap<TermId, (u16, u16)>,
    /// Which program was told that it has the keyboard.
    told: Option<TermId>,
    /// Whether another program of the desktop has the user's keyboard.
    is_unattended: bool,
    /// What a program wants on the clipboard, and the user has not allowed yet.
    offered: Option<String>,
    bells: BTreeMap<TermId, u64>,
    /// What is typed into programs, before they show it.
    pub(super) echo: Echo,
}

impl App {
    /// Returns the terminal whose text a view shows.
    pub(super) fn terminal(&self, view: ViewId) -> Option<(TermId, &Term)> {
        let ViewId::Body(_) = view else { return None };
        let state = self.node().state();
        let id = state.buffer_of(view)?.term();
        Some((id, state.term(id)?))
    }

    /// Returns the terminal that a view shows while its program runs.
    fn program(&self, view: ViewId) -> Option<(TermId, &Term)> {
        self.terminal(view).filter(|(_, term)| term.is_running())
    }

    /// Returns whether the program of a view has the whole screen, as editors do.
    pub(super) fn has_full_screen(&self, view: ViewId) -> bool {
        self.program(view)
            .is_some_and(|(_, term)| term.modes & mode::ALTERNATE != 0)
    }

    /// Returns whether keys go to a program: then they are wanted as they are.
    #[must_use]
    pub fn has_program(&self) -> bool {
        let is_here = self.is_welcome && self.client.is_leading();
        let has_focus = self.focus.is_some_and(|view| self.program(view).is_some());
        is_here && has_focus && self.entry().is_none()
    }

    /// Returns whether the program that has the keyboard is scrolled away from its end.
    pub(super) fn has_scrolled_program(&self) -> bool {
        self.focus
            .is_some_and(|view| self.terminals.scrolled.contains(&view))
    }

    /// Takes a key as it is: it is the program's, but for those that lead away from it.
    pub(super) fn key(&mut self, key: KeyEvent) {
        let program = self
            .focus
            .and_then(|view| Some((view, self.program(view)?)));
        let Some((view, (term, shown))) = program else {
            return input::action(key)
                .into_iter()
                .for_each(|action| self.act(action));
        };
        let bytes = encode::key(key, shown.modes);
        match own_action(key) {
            Some(Own::Act(action)) => self.act(action),
            Some(Own::Scroll(is_down)) => self.scroll_page(view, is_down),
            Some(Own::Prompt(is_down)) => self.go_to_prompt(view, is_down),
            None if bytes.is_empty() => {}
            None => {
                let is_sent = self.send_keys(view, term, &bytes);
                self.expect_echo(term, key, is_sent);
            }
        }
    }

    /// Notes what a key that a program was given should show there.
    fn expect_echo(&mut self, id: TermId, key: KeyEvent, is_sent: bool) {
        let echo = &mut self.terminals.echo;
        let state = self.client.node().map(Node::state);
        let state = state.filter(|state| echo::is_enabled(state.meta()));
        let term = state.and_then(|state| state.term(id));
        let is_plain = (key.modifiers - KeyModifiers::SHIFT).is_empty();
        let edit = match key.code {
            KeyCode::Char(c) => Some(Edit::Insert(c)),
            KeyCode::Backspace => Some(Edit::Back),
            KeyCode::Delete => Some(Edit::Delete),
            KeyCode::Left => Some(Edit::Left),
            KeyCode::Right => Some(Edit::Right),
            _ => None,
        };
        match (edit.filter(|_| is_sent && is_plain), term) {
            (Some(edit), Some(term)) => echo.press((id, term), edit, self.now),
            _ => echo.end(),
        }
    }

    /// Returns whether what is shown of keys before their programs answer has changed since this
    /// was asked last.
    pub fn take_expected(&mut self) -> bool {
        self.terminals.echo.take_changed()
    }

    /// Scrolls a terminal to the prompt before what is in sight, or behind it.
    fn go_to_prompt(&mut self, view: ViewId, is_down: bool) {
        let Some((_, term)) = self.terminal(view) else {
            return;
        };
        let (origin, screen) = (
            self.text(view).map_or(0, |(_, _, v)| v.origin),
            term.screen(),
        );
        let prompts = term.prompts.iter();
        let mut prompts = prompts.filter_map(|line| term.start_of_line(*line));
        let found = if is_down {
            prompts.find(|start| *start > origin)
        } else {
            prompts.take_while(|start| *start < origin).last()
        };
        match found {
            Some(start) => self.set_origin(view, start.min(screen)),
            None if is_down => self.set_origin(view, screen),
            None => {
                self.say("no earlier prompt found; the shell must mark its prompts with OSC 133");
            }
        }
    }

    /// A program wants a text on the clipboard: the user is asked, unless a setting has his answer.
    pub(super) fn copied_by_program(&mut self, term: TermId, text: String) {
        let state = self.node().state();
        let program = state
            .term(term)
            .map_or("a program", Term::program)
            .to_owned();
        let answer = state.meta().settings.get(CLIPBOARD).map(String::as_str);
        match answer {
            Some("no") => {}
            Some("yes") => self.snarf(text),
            _ => {
                let count = text.chars().count();
                self.terminals.offered = Some(text);
                self.say(format!(
                    "{program} wants to copy {count} characters; press Shift-F9 to allow it"
                ));
            }
        }
    }

    /// Lets a program have the clipboard.
    pub(super) fn take_offered(&mut self) {
        match self.terminals.offered.take() {
            Some(text) => self.snarf(text),
            None => self.say("no program has asked to set the clipboard"),
        }
    }

    /// Opens what a link in a terminal leads to. Returns whether there is one.
    pub(super) fn follow_link(&mut self, view: ViewId, q: u64) -> bool {
        let address = self.terminal(view).and_then(|(_, term)| term.link_at(q));
        let Some(address) = address.map(str::to_owned) else {
            return false;
        };
        let file = address.strip_prefix("file://");
        match file.and_then(|rest| Some(&rest[rest.find('/')?..])) {
            Some(path) => self.look_text(view, path),
            None => {
                self.say(format!("copied: {address}"));
                self.snarf(address);
            }
        }
        true
    }

    /// Types a text into a view's program, as if it was pasted. Returns whether the view shows a
    /// terminal, which nobody else types into.
    pub(super) fn type_to_program(&mut self, view: ViewId, text: &str) -> bool {
        if self.is_input_hidden(view) {
            self.send_to_win(view, text);
            return true;
        }
        if self.terminal(view).is_none() {
            return false;
        }
        match self.program(view) {
            Some((term, shown)) => {
                let bytes = encode::paste(text, shown.modes);
                self.send_to(view, term, &bytes);
            }
            None => self.complain(&"the program has exited; Del closes its window"),
        }
        true
    }

    /// Refuses to change what a program printed. Returns whether a view shows that.
    pub(super) fn is_printed(&mut self, view: ViewId) -> bool {
        let is_printed = self.terminal(view).is_some();
        if is_printed {
            self.complain(&"terminal output is read-only; use Snarf to copy it");
        }
        is_printed
    }

    fn send_to(&mut self, view: ViewId, term: TermId, bytes: &[u8]) {
        self.terminals.echo.end();
        self.send_keys(view, term, bytes);
    }

    /// Sends what was typed to a program, unless that is refused. Returns whether it was sent.
    fn send_keys(&mut self, view: ViewId, term: TermId, bytes: &[u8]) -> bool {
        if !self.may_arrange() {
            return false;
        }
        if self.client.is_away() {
            self.complain(&offline::NOT_NOW);
            return false;
        }
        // Who types looks at what comes of it.
        self.terminals.scrolled.remove(&view);
        // What there was to warn of may be another thing now.
        self.warned.remove(&term.text());
        // A long paste may be more than one message has.
        let pieces = bytes.chunks(limits::PIECE_LEN_MAX).map(<[u8]>::to_vec);
        let pieces = pieces.map(|piece| ClientMessage::TermInput {
            term,
            bytes: piece.into(),
        });
        self.outbox.extend(pieces);
        true
    }

    /// Ends what has the keyboard in a view's terminal. Returns whether a program runs there.
    pub(super) fn kill_in_terminal(&mut self, view: ViewId) -> bool {
        let body = view.window().map(ViewId::Body);
        let Some((term, _)) = body.and_then(|body| self.program(body)) else {
            return false;
        };
        let process = ProcessId::new(term.raw());
        let directory = self.directory(view);
        let request = self.send(|request| ClientMessage::Kill { request, process });
        self.pending.insert(request, Pending::Run(directory));
        true
    }

    /// Runs a command in a terminal; the shell without one.
    pub(super) fn new_terminal(&mut self, order: &Order) {
        if !self.may_arrange() {
            return;
        }
        let body = self.window_for(order.view).map(ViewId::Body);
        let directory = self.directory(order.view);
        let run = Run {
            directory: directory.clone(),
            command: order.argument.clone(),
            input: String::new(),
            environment: self.environment(body, None),
        };
        let (columns, rows) = SIZE_FIRST;
        let request: RequestId = self.send(|request| ClientMessage::TermNew {
            request,
            run,
            columns,
            rows,
        });
        let pending = Pending::Open {
            address: String::new(),
            placement: Some(self.placement(order.view)),
            directory,
            more: More::default(),
        };
        self.pending.insert(request, pending);
    }

    /// Sends the selection, else what was snarfed last, to the program of a window, as a line.
    pub(super) fn send_line(&mut self, order: &Order) {
        let Some(window) = self.window_for(order.view) else {
            return self.say("no window has the focus; click in one or press Alt and an arrow key");
        };
        let body = ViewId::Body(window);
        let term = self.program(body).map(|(term, _)| term);
        // What was selected to be executed is the command itself.
        let is_other = self.selected.is_some_and(|view| view != order.view);
        let selected = match self.text(body) {
            Some((_, text, view)) if !view.dot.is_empty() => text.text().slice(view.dot),
            _ if is_other => self.selected_text(),
            _ => String::new(),
        };
        let text = [
            order.argument.clone(),
            selected,
            self.clipboard.snarf.clone(),
        ];
        let text = text.into_iter().find(|text| !text.is_empty());
        let Some(text) = text else {
            return self.say("nothing to send; select or copy some text first");
        };
        match term {
            Some(term) => self.send_to(body, term, &line_of(&text)),
            None if self.is_input_hidden(body) => {
                self.send_to_win(body, &format!("{}\n", text.trim_end_matches('\n')));
            }
            None => self.add_line(body, &text),
        }
    }

    /// Adds a line to a text: `win` sends it to its program.
    fn add_line(&mut self, body: ViewId, text: &str) {
        let len = self
            .text(body)
            .map_or(0, |(_, buffer, _)| buffer.text().len());
        self.set_dot(body, Span::at(len));
        let end = if text.ends_with('\n') { "" } else { "\n" };
        self.insert_text(body, &format!("{text}{end}"));
    }

    /// Has a view's program run a command. Returns whether there is one.
    pub(super) fn run_in_program(&mut self, view: ViewId, command: &str) -> bool {
        let Some((term, _)) = self.program(view) else {
            return false;
        };
        self.send_to(view, term, &line_of(command));
        true
    }

    /// Notes whether a view that was scrolled follows its program.
    pub(super) fn note_scrolled(&mut self, view: ViewId, origin: u64) {
        let Some((_, term)) = self.terminal(view) else {
            return;
        };
        if origin >= term.screen() {
            self.terminals.scrolled.remove(&view);
        } else {
            self.terminals.scrolled.insert(view);
        }
    }

    /// Brings the views on terminals in step with what their programs have printed, and the
    /// terminals with their windows.
    pub(super) fn follow_programs(&mut self) {
        if self.node().state().terms().next().is_none() {
            return;
        }
        self.follow_printed();
        let mut sizes = BTreeMap::new();
        for (window, _) in self.node().state().windows() {
            let view = ViewId::Body(window);
            let program = self.program(view);
            let area = self.screen.text_area(view);
            let area = area.filter(|area| area.height > 0 && area.width > 1);
            let Some(((id, term), area)) = program.zip(area) else {
                continue;
            };
            let rows = u16::try_from(term.rows.len()).unwrap_or(u16::MAX);
            // All of it is to be seen in each window.
            let size = (term.columns, rows);
            let (_, wanted) = sizes.entry(id).or_insert((size, (u16::MAX, u16::MAX)));
            *wanted = (wanted.0.min(area.width), wanted.1.min(area.height));
        }
        if self.client.is_leading() && !self.client.is_away() {
            sizes
                .into_iter()
                .for_each(|(id, (old, new))| self.ask_size(id, old, new));
            self.tell_keyboard();
        }
    }

    /// Brings the views on terminals in step with what their programs have printed.
    pub(super) fn follow_printed(&mut self) {
        self.follow_echo();
        let windows = self.node().state().windows();
        let views = windows.filter_map(|(window, _)| {
            let view = ViewId::Body(window);
            let (_, term) = self.terminal(view)?;
            Some((view, term.screen(), term.gone()))
        });
        for (view, screen, gone) in views.collect::<Vec<_>>() {
            self.follow_program(view, screen, gone);
        }
        self.ring();
    }

    /// Compares what was expected of a program with what it shows.
    fn follow_echo(&mut self) {
        let state = self.client.node().map(Node::state);
        let echo = &mut self.terminals.echo;
        let term = echo.term().and_then(|id| state?.term(id));
        match term.filter(|term| term.is_running()) {
            Some(term) => echo.follow(term, self.now),
            None => echo.forget(),
        }
    }

    fn follow_program(&mut self, view: ViewId, screen: u64, gone: u64) {
        let before = self.terminals.gone.insert(view, gone).unwrap_or(gone);
        // A fresh state counts anew.
        let gone = gone.saturating_sub(before);
        let is_following = !self.terminals.scrolled.contains(&view);
        let local = self.local.entry(view).or_insert(View {
            dot: Span::at(0),
            origin: screen,
        });
        let back = |q: u64| q.saturating_sub(gone);
        local.dot = Span::new(back(local.dot.q0), back(local.dot.q1));
        local.origin = if is_following {
            screen
        } else {
            back(local.origin)
        };
    }

    fn ask_size(&mut self, term: TermId, old: (u16, u16), (columns, rows): (u16, u16)) {
        let asked = self.terminals.asked.get(&term).copied().unwrap_or(old);
        if asked != (columns, rows) {
            self.terminals.asked.insert(term, (columns, rows));
            self.outbox.push(ClientMessage::TermResize {
                term,
                columns,
                rows,
            });
        }
    }

    /// The user gave the keyboard to this terminal, or to another program of the desktop.
    pub(super) fn keyboard_came(&mut self, is_here: bool) {
        self.terminals.is_unattended = !is_here;
        if is_here && self.is_welcome {
            self.ask_clipboard();
        }
    }

    /// Tells programs that want to know it which of them has the keyboard.
    fn tell_keyboard(&mut self) {
        let focus = self.focus.filter(|_| !self.terminals.is_unattended);
        let has_focus = focus.and_then(|view| self.program(view));
        let wants = has_focus.filter(|(_, term)| term.has(mode::FOCUS));
        let now = wants.map(|(id, _)| id);
        let before = std::mem::replace(&mut self.terminals.told, now);
        if before == now {
            return;
        }
        let wants = |id: &TermId| {
            let term = self.node().state().term(*id);
            term.is_some_and(|term| term.is_running() && term.has(mode::FOCUS))
        };
        let left = before.filter(wants).map(|term| (term, b"\x1b[O"));
        let told = left.into_iter().chain(now.map(|term| (term, b"\x1b[I")));
        let told = told.map(|(term, bytes)| ClientMessage::TermInput {
            term,
            bytes: bytes.to_vec().into(),
        });
        let told: Vec<ClientMessage> = told.collect();
        self.outbox.extend(told);
    }

    /// Rings the user's bell when a program has rung.
    fn ring(&mut self) {
        let state = self.client.node().map(Node::state);
        let bells = &mut self.terminals.bells;
        let terms = state.into_iter().flat_map(State::terms);
        let new = terms.filter(|(id, term)| bells.get(id) != Some(&term.bells));
        let new: Vec<(TermId, u64)> = new.map(|(id, term)| (id, term.bells)).collect();
        if new.is_empty() {
            return;
        }
        bells.retain(|id, _| state.is_some_and(|state| state.term(*id).is_some()));
        let mut has_rung = false;
        for (id, count) in new {
            has_rung |= bells.insert(id, count).is_some_and(|old| old < count);
        }
        if has_rung {
            self.effects.push(super::Effect::Ring);
        }
    }

    /// Gives a mouse to the program under it, if that wants it and no modifier keeps it here.
    /// Returns whether it was given.
    pub(super) fn mouse_to_program(&mut self, view: ViewId, mouse: Mouse) -> bool {
        let area = self.screen.text_area(view);
        let Some(((id, term), area)) = self.program(view).zip(area) else {
            return false;
        };
        let modes = term.modes;
        let is_live = !self.terminals.scrolled.contains(&view);
        if !is_live || mouse.is_marked || !self.client.is_leading() {
            return false;
        }
        let at = (
            mouse.x.clamp(area.x, area.right() - 1) - area.x,
            mouse.y.clamp(area.y, area.bottom() - 1) - area.y,
        );
        let wants_mouse = modes & mode::MOUSE != 0;
        let wheel_keys = mode::ALTERNATE | mode::WHEEL_KEYS;
        let bytes = match (mouse.kind, &self.gesture) {
            (MouseKind::Wheel(rows), _) if !wants_mouse && modes & wheel_keys == wheel_keys => {
                let code = if rows < 0 { KeyCode::Up } else { KeyCode::Down };
                let key = encode::key(KeyEvent::new(code, KeyModifiers::NONE), modes);
                Some(key.repeat(WHEEL_KEYS_COUNT))
            }
            _ if !wants_mouse => return false,
            (kind, Gesture::Program { button, .. }) => encode::mouse(kind, *button, at, modes),
            (kind, _) => encode::mouse(kind, Button::First, at, modes),
        };
        if let Some(bytes) = bytes {
            self.send_to(view, id, &bytes);
        }
        true
    }
}

/// What a key does although a program has the keyboard.
enum Own {
    Act(Action),
    /// Scrolls back by a window, or on.
    Scroll(bool),
    /// Scrolls to the prompt before, or the next one.
    Prompt(bool),
}

/// Returns whether a key is the program's that has the keyboard.
pub(super) fn is_typed(key: KeyEvent) -> bool {
    own_action(key).is_none()
}

/// Returns what a key does although a program has the keyboard: it leads to another window, or it
/// is one of the F keys with Shift, which do here what they do elsewhere without.
fn own_action(key: KeyEvent) -> Option<Own> {
    let has = |modifiers| key.modifiers == modifiers;
    let is_arrow = matches!(
        key.code,
        KeyCode::Up | KeyCode::Down | KeyCode::Left | KeyCode::Right
    );
    let is_leaving = has(KeyModifiers::ALT) || has(KeyModifiers::ALT | KeyModifiers::SHIFT);
    let is_further = has(KeyModifiers::CONTROL | KeyModifiers::SHIFT);
    match key.code {
        _ if is_arrow && is_leaving => input::action(key).map(Own::Act),
        KeyCode::Up if is_further => Some(Own::Prompt(false)),
        KeyCode::Down if is_further => Some(Own::Prompt(true)),
        KeyCode::F(_) if has(KeyModifiers::SHIFT) => {
            let plain = KeyEvent::new(key.code, KeyModifiers::NONE);
            input::action(plain).map(Own::Act)
        }
        KeyCode::PageUp if has(KeyModifiers::SHIFT) => Some(Own::Scroll(false)),
        KeyCode::PageDown if has(KeyModifiers::SHIFT) => Some(Own::Scroll(true)),
        _ => None,
    }
}

/// Returns a text as the keys that type it as a line.
fn line_of(text: &str) -> Vec<u8> {
    let text = text.replace("\r\n", "\n");
    let line = text.trim_end_matches('\n').replace('\n', "\r") + "\r";
    line.into_bytes()
}
