//! Chooses the directory that a command searches.
//!
//! A script gets the project of its window. A UI gets the project in its top row, even while a
//! library's file is in front. Without one, opening a file in a submodule or subfolder must not
//! narrow the next search, so a project can be searched as part of an enclosing one.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use apex_sdk::{Call, OverlayEvent, Result, files, session};

#[derive(Default)]
pub struct Roots {
    /// The root that was last searched for each project.
    kept: BTreeMap<String, String>,
    pickers: BTreeMap<u64, Rows>,
}

/// The directories of the rows in an open picker.
#[derive(Default)]
struct Rows {
    root: String,
    generation: u64,
    count: u32,
    /// Relative to the root, by the index of the first in a run of rows.
    directories: BTreeMap<u32, String>,
}

impl Roots {
    pub fn of(&mut self, call: &Call) -> Result<String> {
        if !call.is_interactive() {
            return call.project();
        }
        if let Some(root) = in_top_row(call) {
            return Ok(root);
        }

        let project = call.project()?;
        let root = self.widen(project.clone());
        self.kept.insert(project, root.clone());
        Ok(root)
    }

    fn widen(&self, project: String) -> String {
        // A root is accessible only while one of its files has a window.
        let is_open = |root: &&String| files::root(root).is_ok_and(|found| found == **root);
        match self.kept.get(&project).filter(is_open) {
            Some(root) => root.clone(),
            None => enclosing(&project).map_or(project, |outer| self.widen(outer)),
        }
    }

    /// Notes the paths that were added to a picker.
    pub fn add_rows<'a>(
        &mut self,
        picker: u64,
        generation: u64,
        root: &str,
        paths: impl Iterator<Item = &'a String>,
    ) {
        let rows = self.pickers.entry(picker).or_default();
        if rows.count == 0 || rows.generation != generation {
            *rows = Rows {
                root: root.into(),
                generation,
                ..Rows::default()
            };
        }
        for path in paths {
            let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
            let last = rows.directories.values().next_back();
            if last.is_none_or(|last| last != directory) {
                rows.directories.insert(rows.count, directory.into());
            }
            rows.count += 1;
        }
    }

    /// Keeps a picker's root for the project of the file that the user picked.
    pub fn picker_event(&mut self, picker: u64, event: &OverlayEvent) {
        if let Some(rows) = self.pickers.remove(&picker)
            && let OverlayEvent::Picked(choice) = event
            && let Some(index) = choice.index.filter(|_| !choice.alternate)
            && let Some((_, directory)) = rows.directories.range(..=index).next_back()
            && let Ok(project) = files::root(&format!("{}/{directory}", rows.root))
        {
            self.kept.insert(project, rows.root);
        }
    }
}

/// Returns the project that the UI names, if this tool can read it.
fn in_top_row(call: &Call) -> Option<String> {
    let body = call.current_body().ok()?;
    let root = files::root(&body.settings().ok()?.remove("project.current")?).ok()?;

    // A plain folder may only hold projects, each of which is searched on its own.
    let is_inside = Path::new(&body.directory).starts_with(&root);
    (!is_inside || is_repository(&root)).then_some(root)
}

fn is_repository(root: &str) -> bool {
    let has = |marker: &&str| matches!(files::kind(&format!("{root}/{marker}")), Ok(1..));
    [".git", ".hg", ".jj", ".svn"].iter().any(has)
}

/// Returns the nearest open project of which this one is a submodule or a plain subfolder.
fn enclosing(project: &str) -> Option<String> {
    let parent = files::root(Path::new(project).parent()?.to_str()?).ok()?;
    if is_repository(project) {
        let modules = files::read(&format!("{parent}/.gitmodules")).ok()?;
        let mut settings = modules.lines().filter_map(|line| line.split_once('='));
        let is_submodule = settings.any(|(key, path)| {
            let path = Path::new(&parent).join(path.trim().trim_matches('"'));
            key.trim() == "path" && path == Path::new(project)
        });
        return is_submodule.then_some(parent);
    }
    let directories: BTreeSet<_> = (session::windows().iter())
        .filter_map(|window| session::buffer(window.body).ok())
        .filter(|body| body.is_file() || body.name.ends_with('/'))
        .map(|body| body.directory)
        .collect();
    let roots = directories.iter().filter_map(|it| files::root(it).ok());
    roots
        .filter(|root| root != project && Path::new(project).starts_with(root))
        .max_by_key(String::len)
}
