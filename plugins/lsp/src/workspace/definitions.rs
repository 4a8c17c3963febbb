//! The server definitions that apply in each project.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{Error, Result, desk};

use crate::config::{self, ServerConfig};

pub type Configs = Rc<[Rc<ServerConfig>]>;

#[derive(Default)]
pub struct Definitions {
    /// The user's `tools/lsp.toml`.
    pub path: String,
    /// Why that file is not in use.
    pub error: Option<Error>,
    /// The setting `package.servers` as it was last read, and its valid tables.
    packaged: (String, Vec<String>),
    user_text: String,
    user: Configs,
    /// The tables of each project that has any, and the result of applying them.
    projects: BTreeMap<String, (String, Result<Configs>)>,
}

impl Definitions {
    /// Reads the user's file, and returns the names of the servers that it changes. An invalid file
    /// changes nothing: the defaults might start a server that it disables.
    pub fn reload(&mut self) -> Result<Vec<String>> {
        let loaded = apex_sdk::config::read().and_then(|file| {
            self.path = file.path;
            Ok((parse(&self.packaged.1, &file.text, "")?, file.text))
        });
        self.error = loaded.as_ref().err().cloned();
        let (user, text) = loaded?;
        let changed = self.user.iter().filter(|old| !user.contains(old));
        let changed = changed.map(|config| config.name.clone()).collect();
        for (tables, configs) in self.projects.values_mut() {
            *configs = parse(&self.packaged.1, &text, tables);
        }
        (self.user, self.user_text) = (user, text);
        Ok(changed)
    }

    /// Reads the tables of packages, for the next [`Self::reload`]. If they have changed, returns
    /// the mistakes of those that it leaves out.
    pub fn read_packages(&mut self) -> Option<Vec<String>> {
        let setting = desk::setting("package.servers").unwrap_or_default();
        if setting == self.packaged.0 {
            return None;
        }

        let (mut valid, mut mistakes) = (Vec::new(), Vec::new());
        for table in setting.split_terminator('\0').map(String::from) {
            match config::parse(std::slice::from_ref(&table), "", "") {
                Ok(_) => valid.push(table),
                Err(mistake) => mistakes.push(mistake),
            }
        }
        self.packaged = (setting, valid);
        Some(mistakes)
    }

    /// Takes a project's current tables. Returns whether they have changed.
    pub fn update(&mut self, project: &str, tables: &str) -> bool {
        let known = self.projects.get(project).map_or("", |(tables, _)| tables);
        let is_changed = known != tables;
        if tables.is_empty() {
            self.projects.remove(project);
        } else if is_changed {
            let configs = parse(&self.packaged.1, &self.user_text, tables);
            self.projects
                .insert(project.into(), (tables.into(), configs));
        }
        is_changed
    }

    /// Returns the definitions for a project, or the mistake that prevents that.
    pub fn of(&self, project: &str) -> Result<Configs> {
        match (self.projects.get(project), &self.error) {
            (_, Some(error)) if self.user.is_empty() => Err(error.clone()),
            (Some((_, configs)), _) => configs.clone(),
            (None, _) => Ok(Rc::clone(&self.user)),
        }
    }
}

fn parse(packaged: &[String], user: &str, project: &str) -> Result<Configs> {
    let configs = config::parse(packaged, user, project).map_err(Error::failed)?;
    Ok(configs.into())
}
