//! Commands that say how texts are typed and shown: `Tab`, `Indent`, `Incl`, `Theme`; and `ID`,
//! which says what scripts call a window.

pub(super) mod formats;

use apex_core::entry::{MetaOp, WindowOp};
use apex_core::ids::{BufferId, Shard, ViewId};
use apex_core::message::ClientMessage;

use super::App;
use super::exec::Order;
use super::files::{Pending, join};
use crate::theme::Theme;
use crate::view::TAB_DEFAULT;

/// The setting that says whether a new line begins with the blanks of the one before.
const INDENT: &str = "indent";
/// The setting of a window with its directories for `<name>`, one a line.
const INCLUDED: &str = "incl";
/// The setting that names the theme.
const THEME: &str = "theme";
/// Where a compiler looks for `<name>` anyway.
const INCLUDED_ALWAYS: [&str; 2] = ["/usr/include/", "/usr/local/include/"];

impl App {
    /// Sets the cells of a tab; without an argument tells them.
    pub(super) fn tab(&mut self, order: &Order) {
        let Some((view, buffer)) = self.body_of(order) else {
            return;
        };
        let argument = order.argument.as_str();
        if argument.is_empty() {
            let width = self.buffer_setting(buffer, "tab");
            let width = width.unwrap_or_else(|| TAB_DEFAULT.to_string());
            return self.tell(view, &format!("Tab {width}"));
        }
        let is_width = |text: &str| {
            text.parse()
                .is_ok_and(|width: u16| (1..=64).contains(&width))
        };
        if !is_width(argument) {
            return self.complain(&"Tab takes a width from 1 to 64");
        }
        if self.may_command(view, format!("Tab {argument}")) {
            self.set_buffer(buffer, "tab", Some(argument));
        }
    }

    /// Lets new lines begin with the blanks of the line before, or not: `on` and `off` in this
    /// text, `ON` and `OFF` in all.
    pub(super) fn indent(&mut self, order: &Order) {
        let Some((view, buffer)) = self.body_of(order) else {
            return;
        };
        match order.argument.as_str() {
            "" => {
                let state = if self.is_indented(buffer) {
                    "on"
                } else {
                    "off"
                };
                self.tell(view, &format!("Indent {state}"));
            }
            argument @ ("on" | "off") => {
                if self.may_command(view, format!("Indent {argument}")) {
                    self.set_buffer(buffer, INDENT, Some(argument));
                }
            }
            argument @ ("ON" | "OFF") => {
                let state = self.node().state();
                let own = state.buffers().filter(|(id, buffer)| {
                    buffer.setting(INDENT).is_some() && self.node().leads(Shard::Buffer(*id))
                });
                let own: Vec<BufferId> = own.map(|(id, _)| id).collect();
                own.into_iter()
                    .for_each(|buffer| self.set_buffer(buffer, INDENT, None));
                self.set_session(view, INDENT, &argument.to_lowercase());
            }
            _ => self.complain(&"Indent takes on, off, ON or OFF"),
        }
    }

    fn is_indented(&self, buffer: BufferId) -> bool {
        let own = self.buffer_setting(buffer, INDENT);
        let all = self.node().state().meta().settings.get(INDENT);
        own.as_ref().or(all).is_some_and(|state| state == "on")
    }

    /// Returns the blanks that a new line at the cursor begins with; none where it begins bare.
    pub(super) fn indent_at(&self, view: ViewId) -> Option<String> {
        let ViewId::Body(_) = view else { return None };
        let (id, buffer, shown) = self.text(view)?;
        if self.terminal(view).is_some() || !self.is_indented(id) {
            return None;
        }
        let (text, q) = (buffer.text(), shown.dot.q0);
        let start = text.line_content(q).q0;
        let count = usize::try_from(q.saturating_sub(start)).unwrap_or(usize::MAX);
        let line = text.chars_from(start).take(count);
        Some(line.take_while(|c| matches!(c, ' ' | '\t')).collect())
    }

    /// Adds directories to those where a window looks for `<name>`; without an argument tells them.
    pub(super) fn include(&mut self, order: &Order) {
        let Some(window) = self.window_for(order.view) else {
            return self.say("no window has the focus; click in one or press Alt and an arrow key");
        };
        let view = ViewId::Body(window);
        let known = self.included(view);
        if order.argument.is_empty() {
            let words = if known.is_empty() {
                "Incl has no directories yet".to_owned()
            } else {
                format!("Incl {}", known.join(" "))
            };
            return self.tell(view, &words);
        }
        if !self.may_arrange() {
            return;
        }
        let directory = self.directory(view);
        let new = apex_core::name::split(&order.argument);
        let new = new.map(|name| join(&directory, &format!("{name}/")));
        let all: Vec<String> = new.chain(known).collect();
        self.set_included(view, &all.join("\n"));
    }

    /// Gives a window the directories of another one, where `<name>` is looked for.
    pub(super) fn set_included(&mut self, view: ViewId, directories: &str) {
        let Some(window) = view.window().filter(|_| !directories.is_empty()) else {
            return;
        };
        let op = WindowOp::Setting {
            key: INCLUDED.into(),
            value: Some(directories.into()),
        };
        if let Err(error) = self.node_mut().append_window(window, op) {
            self.complain(&error);
        }
    }

    /// Returns the directories that `Incl` gave a view's window.
    pub(super) fn included(&self, view: ViewId) -> Vec<String> {
        let window = self.window_for(view);
        let window = window.and_then(|id| self.node().state().window(id));
        let directories = window.and_then(|window| window.setting(INCLUDED));
        let directories = directories.unwrap_or_default().lines();
        directories.map(str::to_owned).collect()
    }

    /// Returns where `<name>` in a view may be.
    pub(super) fn include_dirs(&self, view: ViewId) -> Vec<String> {
        let own = self.included(view).into_iter();
        own.chain(INCLUDED_ALWAYS.map(str::to_owned)).collect()
    }

    /// Chooses the colours; without an argument tells which there are.
    pub(super) fn choose_theme(&mut self, order: &Order) {
        match Theme::named(&order.argument) {
            Some(theme) if self.may_arrange() => {
                self.set_session(order.view, THEME, theme.name());
            }
            Some(_) => {}
            None => {
                let names: Vec<&str> = Theme::ALL.iter().map(|theme| theme.name()).collect();
                self.complain(&format!("Theme takes one of {}", names.join(", ")));
            }
        }
    }

    /// Returns the theme that the session asks for.
    #[must_use]
    pub fn theme(&self) -> Theme {
        let node = self.client().node();
        let name = node.and_then(|node| node.state().meta().settings.get(THEME));
        name.and_then(|name| Theme::named(name)).unwrap_or_default()
    }

    /// Tells by which numbers scripts know a window and its text.
    pub(super) fn tell_id(&mut self, order: &Order) {
        if let Some((view, buffer)) = self.body_of(order)
            && let Some(window) = view.window()
        {
            self.tell(view, &format!("window {window}, buffer {buffer}"));
        }
    }

    /// Returns the body that a command means, and its text.
    fn body_of(&mut self, order: &Order) -> Option<(ViewId, BufferId)> {
        let view = self.window_for(order.view).map(ViewId::Body);
        let found = view.and_then(|view| Some((view, self.text(view)?.0)));
        if found.is_none() {
            self.say("no window has the focus; click in one or press Alt and an arrow key");
        }
        found
    }

    fn buffer_setting(&self, buffer: BufferId, key: &str) -> Option<String> {
        let buffer = self.node().state().buffer(buffer)?;
        buffer.setting(key).map(str::to_owned)
    }

    fn set_buffer(&mut self, buffer: BufferId, key: &str, value: Option<&str>) {
        if let Err(error) = self.node_mut().set_buffer(buffer, key, value) {
            self.complain(&error);
        }
    }

    fn set_session(&mut self, view: ViewId, key: &str, value: &str) {
        let directory = self.directory(view);
        let op = MetaOp::Setting {
            key: key.into(),
            value: Some(value.into()),
        };
        let request = self.send(|request| ClientMessage::MetaRequest { request, op });
        self.pending.insert(request, Pending::Run(directory));
    }

    /// Tells something of a view's text in the `+Errors` of its directory.
    fn tell(&mut self, view: ViewId, words: &str) {
        let name = self.text(view).map_or("", |(_, buffer, _)| buffer.name());
        let line = format!("{name}: {words}");
        self.print_in(&self.directory(view), &line);
    }
}
