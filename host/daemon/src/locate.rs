//! Tells clients where projects are, and which files a program's output refers to.

mod conventions;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::mpsc;

use apex_commands::exec::path::join;
use apex_replica::protocol::shell::{Convention, Mention, Origin, Project, Reach};
use apex_replica::sort::Sort;

use crate::project::{self, walk};
use crate::storage::files::paths::expand_home;
use crate::storage::files::{name_of, path_of};

/// The most directory entries that one search of a project visits.
const ENTRY_COUNT_MAX: usize = 200_000;
/// The most files that are returned for an ambiguous name.
const MATCH_COUNT_MAX: usize = 256;

/// Returns a directory's project. Blocks.
pub(crate) fn project(directory: &str) -> Project {
    let root = root(&path_of(directory));
    let real = project::resolve(&root);
    let as_directory = |path: &Path| join(&name_of(path), "");
    Project {
        root: as_directory(&root),
        real_root: as_directory(&real),
        session: session_name(&real),
    }
}

/// Returns the project root of a path, spelled with the same symbolic links if possible.
pub(crate) fn root(path: &Path) -> PathBuf {
    let directory = path.ancestors().find(|path| path.is_dir()).unwrap_or(path);
    let canonical = project::resolve(directory);
    let root = project::root(&canonical).unwrap_or(&canonical);
    let spelled = directory
        .ancestors()
        .find(|path| project::resolve(path) == root);
    spelled.unwrap_or(root).to_owned()
}

/// Returns the label of a project's session. The hash tells projects with the same name apart.
pub(crate) fn session_name(root: &Path) -> String {
    let name = root
        .file_name()
        .map_or("root".into(), |name| name.to_string_lossy());
    let name = name.trim_start_matches('-').replace(char::is_control, "_");
    let hash = blake3::hash(root.as_os_str().as_encoded_bytes()).to_hex();
    format!("{name:.40}-{}", &hash[..6])
}

/// Returns the index of the first mention that names a file, then the matching paths. Blocks.
pub(crate) fn locate(directory: &str, mentions: &[(Mention, Origin)]) -> Vec<String> {
    let directory = &path_of(directory);
    let names = mentions.iter().flat_map(|(mention, _)| searchable(mention));
    let mut search = Search {
        directory,
        bases: bases(directory),
        wanted: names
            .filter_map(|name| Some(path_of(name).file_name()?.to_owned()))
            .collect(),
        walked: BTreeMap::new(),
    };
    for (index, (mention, origin)) in mentions.iter().enumerate() {
        let (mut paths, mut seen) = (search.find(mention, origin), BTreeSet::new());
        paths.retain(|path| seen.insert(project::resolve(path)));
        paths.order();
        paths.truncate(MATCH_COUNT_MAX);
        if !paths.is_empty() {
            let paths = paths.iter().map(|path| join("/", &name_of(path)));
            return [index.to_string()].into_iter().chain(paths).collect();
        }
    }
    Vec::new()
}

/// The state of one request.
struct Search<'a> {
    /// The window's directory.
    directory: &'a Path,
    bases: Vec<&'a Path>,
    /// The base names that may be searched for.
    wanted: BTreeSet<OsString>,
    /// The files with those names below each directory that has been walked.
    walked: BTreeMap<PathBuf, Vec<PathBuf>>,
}

impl Search<'_> {
    /// Returns the files that a mention is equally likely to mean.
    fn find(&mut self, mention: &Mention, origin: &Origin) -> Vec<PathBuf> {
        let window = self.directory;
        let absolute = |names: &Vec<String>| -> Vec<PathBuf> {
            let paths = names.iter().map(|name| window.join(expand_home(name)));
            paths.collect()
        };
        let mut groups: Vec<_> = origin.directories.iter().map(absolute).collect();
        let likeliest = groups.first().cloned().unwrap_or_default();
        if let Some(files) = self.in_package(mention, &origin.convention, &likeliest) {
            return files;
        }
        if let Convention::Cargo(packages) = &origin.convention {
            groups.insert(0, conventions::cargo_roots(&likeliest, &absolute(packages)));
        }
        if origin.reach == Reach::Project {
            groups.extend(self.bases.iter().map(|base| vec![base.to_path_buf()]));
        }
        let exists = |path: &PathBuf| path.is_file() || !mention.has_line && path.is_dir();
        for name in mention.names.iter().map(|name| expand_home(name)) {
            let absolute = name.is_absolute().then(|| vec![name.clone()]);
            let joined = |group: &Vec<PathBuf>| group.iter().map(|it| it.join(&name)).collect();
            for mut paths in absolute.into_iter().chain(groups.iter().map(joined)) {
                paths.retain(exists);
                if !paths.is_empty() {
                    return paths;
                }
            }
        }
        if origin.reach == Reach::Directories || searchable(mention).next().is_none() {
            return Vec::new();
        }
        let roots = match origin.reach {
            Reach::Below if !likeliest.is_empty() => likeliest,
            _ => project_root(window).into_iter().collect(),
        };
        let mut found = searchable(mention).map(|name| self.below(&roots, name));
        found.find(|paths| !paths.is_empty()).unwrap_or_default()
    }

    /// Returns the files for a name that is relative to a package, unless the project has none with
    /// that name. Of copies of the package, those below the program's directories are preferred.
    fn in_package(
        &mut self,
        mention: &Mention,
        convention: &Convention,
        directories: &[PathBuf],
    ) -> Option<Vec<PathBuf>> {
        let (Convention::GoTest(package) | Convention::Java(package)) = convention else {
            return None;
        };
        let root = project_root(directories.first().map_or(self.directory, PathBuf::as_path))?;
        let all = self.below(std::slice::from_ref(&root), searchable(mention).last()?);
        let mut files = match convention {
            Convention::GoTest(_) => conventions::in_go_package(&all, &root, package),
            _ => conventions::in_java_package(&all, package),
        };
        let directories: Vec<_> = directories.iter().map(|it| project::resolve(it)).collect();
        let is_near = |file: &PathBuf| directories.iter().any(|it| file.starts_with(it));
        if files.iter().any(is_near) {
            files.retain(is_near);
        }
        (!all.is_empty()).then_some(files)
    }

    /// Returns the files below some directories whose paths end with a name.
    fn below(&mut self, roots: &[PathBuf], name: &str) -> Vec<PathBuf> {
        let suffix = path_of(name.trim_start_matches("./"));
        let mut found = Vec::new();
        for root in roots {
            let files = self.walked.entry(root.clone());
            let files = files.or_insert_with(|| namesakes(root, &self.wanted));
            found.extend(files.iter().filter(|it| it.ends_with(&suffix)).cloned());
        }
        found
    }
}

fn project_root(directory: &Path) -> Option<PathBuf> {
    project::root(&project::resolve(directory)).map(Path::to_owned)
}

/// Returns a directory and its parents, up to the root of its repository.
fn bases(directory: &Path) -> Vec<&Path> {
    let mut bases: Vec<&Path> = directory.ancestors().collect();
    if let Some(root) = bases.iter().position(|base| project::is_repository(base)) {
        bases.truncate(root + 1);
    }
    bases
}

/// Returns the names that may lack their directory, as in Go tests and Java stack traces.
fn searchable(mention: &Mention) -> impl Iterator<Item = &String> {
    let names = mention.names.iter();
    names.filter(|name| mention.has_line && name.contains('.') && !name.starts_with('/'))
}

/// Lists the files below a directory that have one of these base names.
fn namesakes(directory: &Path, wanted: &BTreeSet<OsString>) -> Vec<PathBuf> {
    // The home directory is not a project, and is too large to search.
    if project_root(directory).is_none() {
        return Vec::new();
    }
    let root = project::resolve(directory);
    let (sender, found) = mpsc::channel();
    walk::list(&root, ENTRY_COUNT_MAX, &AtomicBool::new(false), &|names| {
        for path in names.iter().map(|name| path_of(name)) {
            if path.file_name().is_some_and(|name| wanted.contains(name)) {
                sender.send(root.join(path)).expect("`found` is still open");
            }
        }
    });
    found.try_iter().collect()
}
