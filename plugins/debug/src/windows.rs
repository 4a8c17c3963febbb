//! The two panels, the console, the status and the keys, which exist until `DebugStop`.
//!
//! They outlast the program, or one F7 too many would execute the word at the cursor.

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::{self, Panel, Row, Table, TableRow};
use apex_sdk::{Call, ErrorKind, Event, Result, consoles, input, session, status, tasks};

use crate::console::{Console, NOTE};
use crate::variables::LOADING;

const EVERYWHERE: u32 = 0;
const LEFT: u32 = 0;
const BOTTOM: u32 = 2;
const PANEL_WIDTH: u32 = 36;
const CONSOLE_HEIGHT: u32 = 8;
const OUTPUT_INTERVAL_MS: u64 = 100;

const KEYS: [(&str, &str); 14] = [
    ("F5", "Continue"),
    ("Shift-F5", "DebugStop"),
    ("Ctrl-Shift-F5", "DebugRestart"),
    ("F6", "Pause"),
    ("F7", "DebugPanel"),
    ("Shift-F7", "DebugConsole"),
    ("F9", "Break"),
    ("Shift-F9", "BreakIf"),
    ("F10", "StepOver"),
    ("Ctrl-F10", "RunToCursor"),
    ("F11", "StepIn"),
    ("Shift-F11", "StepOut"),
    // Many terminals keep F10 and F11 for themselves.
    ("Shift-F10", "StepOver"),
    ("Ctrl-F11", "StepIn"),
];
const PANEL_KEYS: [(&str, &str); 8] = [
    ("c", "Continue"),
    ("s", "StepOver"),
    ("i", "StepIn"),
    ("o", "StepOut"),
    ("a", "DebugWatch"),
    ("=", "DebugSet"),
    ("d", "DebugRow delete"),
    ("Delete", "DebugRow delete"),
];

pub struct Windows {
    pub root: String,
    pub variables: List,
    pub stack: List,
    pub console: String,
    status: String,
    /// The timer before which the console gets no more text.
    rest: Option<Event>,
}

/// A panel and the rows that it shows.
pub struct List {
    name: String,
    rows: Option<Vec<TableRow>>,
    current: Option<String>,
}

impl Windows {
    pub fn new(root: &str) -> Result<Self> {
        input::bind(EVERYWHERE, &KEYS.map(binding))?;
        Ok(Self {
            root: root.into(),
            variables: List::new(format!("{root}/+Variables"))?,
            stack: List::new(format!("{root}/+Stack"))?,
            console: format!("{root}/+Debug"),
            status: String::new(),
            rest: None,
        })
    }

    /// Returns the project of the panels that are open, even from an earlier instance.
    pub fn open_root() -> Option<String> {
        let mut buffers = session::buffers().into_iter();
        let panel = buffers.find(|it| !it.is_file() && panels::window_of(&it.name).is_some())?;
        Some(panel.name.rsplit_once('/')?.0.into())
    }

    pub fn show_panels(&self) -> Result {
        self.variables.show(None)?;
        self.stack.show(None)
    }

    pub fn show_console(&self, focus: Option<&Call>) -> Result {
        let options = consoles::Console {
            name: self.console.clone(),
            side: BOTTOM,
            size: CONSOLE_HEIGHT,
        };
        consoles::show(&options, focus.map(|it| it.call))
    }

    pub fn set_status(&mut self, state: &str, hint: &str) -> Result {
        if self.status != state {
            self.status = state.into();
            status::set_segment("/", &format!("debug: {state}"), "DebugPanel")?;
            if consoles::exists(&self.console) {
                consoles::set_status(&self.console, hint)?;
            }
        }
        Ok(())
    }

    pub fn handle(&mut self, event: &Event) {
        self.rest.take_if(|it| it == event);
    }

    pub fn print(&mut self, console: &Console) -> Result {
        if self.rest.is_none() && consoles::exists(&self.console) {
            let batch = console.take_batch();
            if !batch.is_empty() {
                self.rest = Some(tasks::timer(OUTPUT_INTERVAL_MS)?);
                consoles::append(&self.console, &batch)?;
            }
        }
        Ok(())
    }

    pub fn close(self) -> Result {
        input::bind(EVERYWHERE, &[])?;
        status::set_segment("/", "", "")?;
        panels::close(&self.variables.name)?;
        panels::close(&self.stack.name)?;
        if consoles::exists(&self.console) {
            // The console stays in view while the user is in it.
            consoles::set_status(&self.console, "")?;
            consoles::close(&self.console)?;
        }
        Ok(())
    }
}

impl List {
    fn new(name: String) -> Result<Self> {
        keymaps::bind(&Scope::Output(name.clone()), &PANEL_KEYS.map(binding))?;
        Ok(Self {
            name,
            rows: None,
            current: None,
        })
    }

    pub fn is_origin_of(&self, call: &Call) -> bool {
        panels::window_of(&self.name) == Some(call.window)
    }

    pub fn show(&self, focus: Option<&Call>) -> Result {
        let panel = Panel {
            name: self.name.clone(),
            side: LEFT,
            size: PANEL_WIDTH,
            activate: "DebugRow".into(),
            toggle: String::new(),
        };
        let options = Table {
            on_check: "DebugRow".into(),
            ..panel.into()
        };
        let rows = self.rows.as_deref().unwrap_or_default();
        // An open panel keeps the row that the user has moved to.
        let current = match panels::window_of(&self.name) {
            Some(_) => None,
            None => self.current.as_deref(),
        };
        panels::show_table(&options, rows, current, focus.map(|it| it.call))
    }

    /// Says above the rows that newer ones are on their way.
    pub fn mark_outdated(&mut self) -> Result {
        let mark = TableRow::from(Row::new("loading", 0).text(LOADING, NOTE));
        let mut rows = self.rows.clone().unwrap_or_default();
        if rows.first() != Some(&mark) {
            rows.insert(0, mark);
        }
        self.update(rows, None)
    }

    /// Replaces the rows. `current` applies when it changes, unless the user is in the panel.
    pub fn update(&mut self, rows: Vec<TableRow>, current: Option<String>) -> Result {
        if self.rows.as_ref() == Some(&rows) {
            return Ok(());
        }
        let is_new = std::mem::replace(&mut self.current, current) != self.current;
        let is_focused = panels::window_of(&self.name) == Some(session::focus());
        let current = self.current.as_deref().filter(|_| is_new && !is_focused);
        match panels::update_table(&self.name, self.rows.insert(rows), current) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            result => result,
        }
    }
}

fn binding((keys, command): (&str, &str)) -> Binding {
    Binding::to_command(keys, command)
}
