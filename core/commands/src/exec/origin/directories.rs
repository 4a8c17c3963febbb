//! Follows the working directories of a command's programs through its output.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::protocol::shell::Reach;

use super::announcement::Announcement;
use super::command_line::{CommandLine, HERE, resolve};
use crate::exec::error_formats::{Announcer, ErrorFormats};

/// The most directories that are remembered of each kind.
pub(super) const DIRECTORY_COUNT_MAX: usize = 64;

/// A directory that a program has entered and not left.
struct Entered {
    printed: String,
    /// There are several if `printed` is relative to one of several directories.
    paths: Vec<String>,
    /// The depth of a make. Ninja has none, and never says that it leaves.
    level: Option<u32>,
}

pub(super) struct Directories {
    command: CommandLine,
    /// Where to look if no program has announced a directory.
    reach: Reach,
    /// Whether the output comes from one command, so that an announcement cannot be a stale one.
    is_one_command: bool,
    entered: Vec<Entered>,
    /// The directories of echoed commands such as `cd lib && cc a.c`. Nothing says when they end.
    recipes: Vec<String>,
    /// The last of those commands and its directories, while only diagnostics have followed it.
    last_recipe: Option<(String, Vec<String>)>,
}

impl Directories {
    pub(super) fn new(command: CommandLine, reach: Reach, is_one_command: bool) -> Self {
        Self {
            command,
            reach,
            is_one_command,
            entered: Vec::new(),
            recipes: Vec::new(),
            last_recipe: None,
        }
    }

    pub(super) fn read(&mut self, formats: &ErrorFormats, line: &str) {
        let has_finished = |announcer: &Announcer| announcer.finished.matches(line);
        if let Some(announcement) = Announcement::parse(formats, line) {
            self.announce(&announcement);
        } else if formats.announcers.iter().any(has_finished) {
            self.entered.retain(|entered| entered.level.is_some());
        } else if line.trim_start_matches(['(', '+', ' ']).starts_with("cd ") {
            let names = CommandLine::parse(formats, line).directories;
            let paths = resolve_all(&self.innermost(), &names);
            self.recipes.retain(|known| !paths.contains(known));
            self.recipes.splice(..0, paths.clone());
            self.recipes.truncate(DIRECTORY_COUNT_MAX);
            self.last_recipe = (!self.command.is_parallel).then(|| (line.into(), paths));
        } else if self.last_recipe.is_some() && !line.contains(": ") && !line.starts_with(' ') {
            self.last_recipe = None;
        }
    }

    /// Returns the `directories` and the `reach` of the origin of a line.
    pub(super) fn of(&self, line: &str) -> (Vec<Vec<String>>, Reach) {
        let name = line.split(':').next().unwrap_or_default();
        let first = match &self.last_recipe {
            Some((recipe, paths)) if recipe.split(' ').any(|word| word == name) => paths.clone(),
            _ => [self.innermost(), self.recipes.clone()].concat(),
        };
        let mut groups = vec![first];
        let Some(last) = self.entered.last() else {
            return (groups, self.reach);
        };
        // An outer program may be printing too, or ninja may have finished.
        let may_be_outer = match last.level {
            Some(_) => self.command.is_parallel,
            None => self.command.has_several_programs,
        };
        if may_be_outer {
            groups.extend(self.entered.iter().rev().map(|it| it.paths.clone()));
            groups.push(self.command.directories.clone());
        }
        let reach = if self.is_one_command {
            Reach::Directories
        } else {
            self.reach
        };
        (groups, reach)
    }

    fn announce(&mut self, announcement: &Announcement<'_>) {
        self.recipes.clear();
        self.last_recipe = None;
        let level = announcement.level;
        if level.is_none() || !announcement.is_entering {
            self.entered.retain(|entered| entered.level.is_some());
        }
        let printed = String::from(announcement.directory);
        if !announcement.is_entering {
            let is_left = |it: &Entered| it.level == level && it.printed == printed;
            if let Some(index) = self.entered.iter().rposition(is_left) {
                self.entered.remove(index);
            }
            return;
        }
        let mut outer = self.entered.iter().rev();
        let parent = outer.find(|entered| level.is_none() || entered.level < level);
        let bases = parent.map_or(&self.command.directories, |parent| &parent.paths);
        let paths = resolve_all(bases, core::slice::from_ref(&printed));
        if self.entered.len() == DIRECTORY_COUNT_MAX {
            self.entered.remove(0);
        }
        self.entered.push(Entered {
            printed,
            paths,
            level,
        });
    }

    /// Returns the directories of the programs that are not waiting for one that they started.
    fn innermost(&self) -> Vec<String> {
        if self.entered.is_empty() {
            return self.command.directories.clone();
        }
        let mut active: Vec<&Entered> = Vec::new();
        for (index, entered) in self.entered.iter().enumerate() {
            let is_outer = |it: &&Entered| it.level < entered.level || entered.level.is_none();
            let mut outer = self.entered[..index].iter().filter(is_outer);
            // Of parallel makes, the parent is probably the one in a directory above.
            let above = outer.clone().rfind(|it| is_below(entered, it));
            if let Some(parent) = above.or(outer.next_back()) {
                active.retain(|it| !core::ptr::eq(*it, parent));
            }
            active.push(entered);
        }
        active.into_iter().flat_map(|it| it.paths.clone()).collect()
    }
}

fn is_below(inner: &Entered, outer: &Entered) -> bool {
    let rest = inner.printed.strip_prefix(&outer.printed);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn resolve_all(bases: &[String], names: &[String]) -> Vec<String> {
    let bases = bases.iter().map(String::as_str);
    let bases = bases.clone().chain((bases.len() == 0).then_some(HERE));
    let mut paths: Vec<String> = bases
        .flat_map(|base| names.iter().map(|name| resolve(base, name)))
        .take(DIRECTORY_COUNT_MAX)
        .collect();
    paths.dedup();
    paths
}
