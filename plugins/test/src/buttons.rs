//! The button after each test in the visible files. It needs no earlier run.
//!
//! Searching a few thousand lines for tests costs as much as dozens of keys. So it waits until the
//! user rests, while apex moves the buttons, and the same text is not searched twice.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::decorations::{self, Button, ButtonPlace};
use apex_sdk::tasks::{self, Task};
use apex_sdk::{BufferId, BufferInfo, Event, Result, config, files, identity, session, viewports};
use runners::{Naming, Runners, Source};

use crate::document::real_path;
use crate::marks::line_spans;
use crate::places::FILE_LEN_MAX;

/// The argument with which a button runs `Test` on its own test.
pub const AT_BUTTON: &str = "--button";
const LAYER: &str = "buttons";
/// A UI moves every button of a file with each key.
const BUTTON_COUNT_MAX: usize = 1000;
/// Longer than the gaps between the keys of a slow typist.
const REST: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct Buttons {
    files: BTreeMap<BufferId, File>,
    rest: Task<()>,
}

#[derive(Default)]
struct File {
    /// `None` if it gets no buttons.
    source: Option<Source>,
    /// Whether `source` still fits its name, its settings and the disk.
    is_classified: bool,
    /// The version that was last searched.
    version: Option<u64>,
    awaits_rest: bool,
    has_buttons: bool,
}

impl Buttons {
    pub fn wants_edits(&self, buffer: BufferId) -> bool {
        let file = self.files.get(&buffer);
        file.is_none_or(|file| file.source.is_some())
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        if self.rest.handle(event).is_some() {
            for file in self.files.values_mut() {
                file.awaits_rest = false;
            }
        }

        match &**event {
            Event::Closed(buffer) => drop(self.files.remove(buffer)),
            Event::Edited(edit) => {
                if let Some(file) = self.files.get_mut(&edit.buffer)
                    && file.source.is_some()
                {
                    // Without a timer, the sleep ends at once.
                    file.awaits_rest = self.rest.start(tasks::sleep(REST)).is_none();
                }
            }
            Event::Reset(buffer) => self.reclassify(*buffer).version = None,
            Event::BufferSetting(buffer) => _ = self.reclassify(*buffer),
            Event::Named(named) => _ = self.reclassify(named.buffer),
            Event::Saved(saved) => _ = self.reclassify(saved.buffer),
            _ => {}
        }
    }

    /// Brings the buttons of the visible files up to date, except in those that are being edited.
    pub fn flush(&mut self) -> Result {
        for viewport in viewports::visible() {
            let file = self.files.entry(viewport.buffer).or_default();
            if !file.awaits_rest {
                file.update(&session::buffer(viewport.buffer)?)?;
            }
        }
        Ok(())
    }

    fn reclassify(&mut self, buffer: BufferId) -> &mut File {
        let file = self.files.entry(buffer).or_default();
        file.is_classified = false;
        file
    }
}

impl File {
    fn classify(&mut self, source: Option<Source>) {
        let both = self.source.as_ref().zip(source.as_ref());
        if !both.is_some_and(|(old, new)| old.finds_same_items(new)) {
            self.version = None;
        }
        self.source = source;
        self.is_classified = true;
    }

    fn update(&mut self, buffer: &BufferInfo) -> Result {
        if !self.is_classified {
            self.classify(source_of(buffer));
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
    // Any class could be a group of tests, but most files have none.
    let groups_are_classes = matches!(source.package.runner.naming, Naming::Pytest | Naming::Java);
    if groups_are_classes && !source.may_have_test(text) {
        return Vec::new();
    }
    let items = source.items(text);
    if groups_are_classes && items.iter().all(|item| item.test.is_group) {
        return Vec::new();
    }

    let lines = line_spans(text);
    let buttons = items.into_iter().take(BUTTON_COUNT_MAX).map(|item| Button {
        at: lines[item.line],
        place: ButtonPlace::LineEnd,
        label: "Run".into(),
        command: format!("Test {AT_BUTTON}"),
    });
    buttons.collect()
}

#[cfg(test)]
mod tests {
    use runners::{Package, Runner, Test};

    use super::*;

    fn source(find_test: &str) -> Source {
        let runner = Runner {
            find_test: Some(find_test.to_owned().try_into().unwrap()),
            ..Runner::default()
        };
        let package = Package {
            runner: Rc::new(runner),
            directory: "/p".into(),
        };
        let group = Test {
            unit: "a.py".into(),
            names: Vec::new(),
            is_group: true,
        };
        Source { package, group }
    }

    #[test]
    fn a_saved_file_is_searched_again_only_if_its_runner_has_changed() {
        let mut file = File::default();
        let mut search_count = 0;
        for pattern in ["^def", "^def", "^def", "^fn"] {
            file.classify(Some(source(pattern)));
            search_count += usize::from(file.version.replace(7).is_none());
        }
        assert_eq!(search_count, 2);
    }
}
