//! The button after each test in the visible files. It needs no earlier run.

use std::collections::BTreeMap;

use apex_sdk::decorations::{self, Button, ButtonPlace};
use apex_sdk::{
    BufferId, BufferInfo, Event, Result, config, files, identity, session, tasks, viewports,
};
use runners::{Naming, Runners, Source};

use crate::document::real_path;
use crate::marks::line_spans;
use crate::places::FILE_LEN_MAX;

/// The argument with which a button runs `Test` on its own test.
pub const AT_BUTTON: &str = "--button";
const LAYER: &str = "buttons";
/// A UI moves every button of a file with each key.
const BUTTON_COUNT_MAX: usize = 1000;
/// Typing causes one search for tests in this time. Meanwhile apex moves the buttons.
const DELAY_MS: u64 = 300;

#[derive(Default)]
pub struct Buttons {
    files: BTreeMap<BufferId, File>,
    /// The event that ends the delay.
    delay: Option<Event>,
}

#[derive(Default)]
struct File {
    /// `None` if it gets no buttons.
    source: Option<Source>,
    /// Whether `source` still fits its name, its settings and the disk.
    is_classified: bool,
    /// The version that was last searched.
    version: Option<u64>,
    has_buttons: bool,
}

impl Buttons {
    pub fn wants_edits(&self, buffer: BufferId) -> bool {
        let file = self.files.get(&buffer);
        file.is_none_or(|file| file.source.is_some())
    }

    pub fn handle(&mut self, event: &Event) -> Result {
        self.delay.take_if(|end| *end == *event);
        let buffer = match event {
            Event::Closed(buffer) => {
                self.files.remove(buffer);
                return Ok(());
            }
            Event::Edited(edit) => {
                let file = self.files.get(&edit.buffer);
                if self.delay.is_none() && file.is_some_and(|file| file.source.is_some()) {
                    self.delay = Some(tasks::timer(DELAY_MS)?);
                }
                return Ok(());
            }
            Event::Reset(buffer) | Event::BufferSetting(buffer) => *buffer,
            Event::Named(named) => named.buffer,
            Event::Saved(saved) => saved.buffer,
            _ => return Ok(()),
        };
        self.files.entry(buffer).or_default().is_classified = false;
        Ok(())
    }

    /// Brings the buttons of the visible files up to date, unless the user is typing.
    pub fn flush(&mut self) -> Result {
        if self.delay.is_some() {
            return Ok(());
        }
        for viewport in viewports::visible() {
            let buffer = session::buffer(viewport.buffer)?;
            self.files.entry(buffer.id).or_default().update(&buffer)?;
        }
        Ok(())
    }
}

impl File {
    fn update(&mut self, buffer: &BufferInfo) -> Result {
        if !std::mem::replace(&mut self.is_classified, true) {
            self.source = source_of(buffer);
            self.version = None;
        }
        if self.version.replace(buffer.version) == Some(buffer.version) {
            return Ok(());
        }

        let buttons = match &self.source {
            Some(source) if buffer.length <= FILE_LEN_MAX => find(source, &buffer.text()?),
            _ => Vec::new(),
        };
        let had_buttons = std::mem::replace(&mut self.has_buttons, !buttons.is_empty());
        if self.has_buttons {
            decorations::set_buttons(buffer.id, buffer.version, LAYER, &buttons)?;
        } else if had_buttons {
            decorations::clear(buffer.id, LAYER)?;
        }
        Ok(())
    }
}

/// Returns a file as part of its package, if single tests of it can be run. `Test` reports what is
/// wrong with a configuration, so this does not.
fn source_of(buffer: &BufferInfo) -> Option<Source> {
    let (path, settings) = (real_path(buffer)?, buffer.settings().ok()?);
    let is_off = settings.get("code-lenses").is_some_and(|on| on == "off");
    if is_off || identity::is_role_taken(&settings, "tests") {
        return None;
    }

    let (root, file) = (files::root(&buffer.directory).ok()?, config::read().ok()?);
    let runners = Runners::of_project(&root, &file.path, &file.text).ok()?;
    let source = runners.source(&path).ok()?;
    (!source.package.runner.runs_everything()).then_some(source)
}

fn find(source: &Source, text: &str) -> Vec<Button> {
    let lines = line_spans(text);
    let items = source.items(text);
    // Any class could be a group of tests, but most files have none.
    let groups_are_classes = matches!(source.package.runner.naming, Naming::Pytest | Naming::Java);
    if groups_are_classes && items.iter().all(|item| item.test.is_group) {
        return Vec::new();
    }

    let buttons = items.into_iter().take(BUTTON_COUNT_MAX).map(|item| Button {
        at: lines[item.line],
        place: ButtonPlace::LineEnd,
        label: "Run".into(),
        command: format!("Test {AT_BUTTON}"),
    });
    buttons.collect()
}
