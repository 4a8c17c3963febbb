//! Chooses the folders that a command searches, and names the files in them.
//!
//! A UI searches the session's project, even while a library's file is in front. A script, and a UI
//! without a top row, search the project of their window.

use std::path::Path;

use apex_sdk::{Call, Result};

/// The folders of a search. There is at least one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Folders {
    /// The nearest directory that contains them all, where the paths of results start. It has no
    /// final slash, and so is empty for `/`.
    pub base: String,
    roots: Vec<String>,
}

/// One of the [`Folders`].
#[derive(Clone, Copy)]
pub struct Folder<'a> {
    pub root: &'a str,
    /// The path from the base. It is empty if this is the only folder.
    name: &'a str,
}

impl Folders {
    pub fn of(call: &Call) -> Result<Self> {
        let of_session = call.folders();
        let own = call.project();
        let is_meant = |folder: &String| match &own {
            Ok(own) if call.is_interactive() => {
                Path::new(own).starts_with(folder) || has_top_row(call)
            }
            Ok(own) => own == folder,
            Err(_) => true,
        };

        if of_session.iter().any(is_meant) {
            return Ok(Self::new(of_session));
        }
        Ok(Self::new(vec![own?]))
    }

    /// A root inside another is left out, so that nothing is found twice.
    fn new(all: Vec<String>) -> Self {
        let mut roots: Vec<String> = Vec::new();
        for root in all {
            if !roots
                .iter()
                .any(|outer| Path::new(&root).starts_with(outer))
            {
                roots.retain(|inner| !Path::new(inner).starts_with(&root));
                roots.push(root);
            }
        }

        let mut base = roots[0].as_str();
        while !roots.iter().all(|root| Path::new(root).starts_with(base)) {
            base = base.rsplit_once('/').map_or("", |(parent, _)| parent);
        }
        Self {
            base: base.into(),
            roots,
        }
    }

    pub fn first(&self) -> Folder<'_> {
        self.get(0).expect("there is at least one folder")
    }

    pub fn get(&self, index: usize) -> Option<Folder<'_>> {
        self.iter().nth(index)
    }

    pub fn iter(&self) -> impl Iterator<Item = Folder<'_>> {
        self.roots.iter().map(|root| Folder {
            root,
            name: root[self.base.len()..].trim_start_matches('/'),
        })
    }

    /// Returns the base as a path.
    pub fn directory(&self) -> String {
        if self.base.is_empty() {
            return "/".into();
        }
        self.base.clone()
    }

    /// Returns the absolute path of a result.
    pub fn absolute(&self, path: &str) -> String {
        format!("{}/{path}", self.base)
    }

    /// Returns their last components, as in "shop/ and api/".
    pub fn describe(&self) -> String {
        let name = |root: &String| format!("{}/", root.rsplit('/').next().unwrap_or(root));
        Vec::from_iter(self.roots.iter().map(name)).join(" and ")
    }
}

impl Folder<'_> {
    /// Turns a path from this folder into one from the base.
    pub fn qualify(self, path: &mut String) {
        if !self.name.is_empty() {
            *path = format!("{}/{path}", self.name);
        }
    }

    /// Returns whether it contains a path from the base.
    pub fn contains(self, path: &str) -> bool {
        Path::new(path).starts_with(self.name)
    }

    /// Returns a filter's glob as it applies here. The user sees the folder's name in every result,
    /// and may begin the glob with it.
    pub fn glob(self, glob: &str) -> String {
        if self.name.is_empty() {
            return glob.into();
        }

        match glob.strip_prefix(self.name) {
            Some("" | "/") => "*".into(),
            Some(rest) if rest.starts_with('/') => rest.into(),
            _ => glob.into(),
        }
    }
}

fn has_top_row(call: &Call) -> bool {
    let settings = call.current_body().and_then(|body| body.settings());
    settings.is_ok_and(|all| all.contains_key("project.current"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folders(roots: &str) -> Folders {
        Folders::new(roots.split(' ').map(String::from).collect())
    }

    #[test]
    fn paths_start_at_the_directory_that_contains_all_folders() {
        for (roots, expected) in [
            ("/src/shop", "f"),
            ("/src/shop /src/shop/lib", "f"),
            ("/src/shop/lib /src/shop", "f"),
            ("/src/shop /src/shopping", "shop/f shopping/f"),
            ("/src/shop /opt/api", "src/shop/f opt/api/f"),
        ] {
            let folders = folders(roots);
            let paths = folders.iter().map(|folder| {
                let mut path = "f".to_owned();
                folder.qualify(&mut path);
                assert!(folder.contains(&path));
                assert_eq!(folders.absolute(&path), format!("{}/f", folder.root));
                path
            });
            assert_eq!(Vec::from_iter(paths).join(" "), expected);
        }
    }

    #[test]
    fn a_filter_can_begin_with_the_name_of_a_folder() {
        let folders = folders("/src/api /src/shop");
        let api = folders.first();
        for (glob, expected) in [
            ("api", "*"),
            ("api/", "*"),
            ("api/lib", "/lib"),
            ("apis", "apis"),
            ("shop/lib", "shop/lib"),
        ] {
            assert_eq!(api.glob(glob), expected);
        }
    }
}
