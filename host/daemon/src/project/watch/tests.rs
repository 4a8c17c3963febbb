use super::*;
use crate::project::resolve;
use crate::storage::disk::testing::TempDir;

/// Only a failing test waits for this long.
const FLUSH_WAIT_MAX: Duration = Duration::from_secs(60);

struct Project {
    temp: TempDir,
    watcher: Watcher,
    was_incomplete: bool,
}

impl Project {
    /// Watches the directory `root` of a repository that ignores `*.o` and `out/`.
    fn new(root: &str, files: &[&str]) -> Self {
        let temp = TempDir::new();
        temp.write(".git/info/exclude", "");
        temp.write(".gitignore", "*.o\nout/\n");
        for file in files {
            temp.write(file, "");
        }

        let mut watcher = Watcher::new(resolve(&temp.join(root)));
        watcher.scan().unwrap();
        Self {
            temp,
            watcher,
            was_incomplete: false,
        }
    }

    /// Replaces a repository's index, as git does, with one of version 4 that has these paths.
    fn track(&self, repository: &str, paths: &[&str]) {
        let mut index = b"DIRC\0\0\0\x04\0\0\0".to_vec();
        index.push(paths.len().try_into().unwrap());
        let mut previous_len = 0;
        for path in paths {
            let len = path.len().try_into().unwrap();
            index.extend([&[0; 61][..], &[len, previous_len], path.as_bytes(), &[0]].concat());
            previous_len = len;
        }
        index.extend([0; 20]);

        let new = self
            .temp
            .write(&format!("{repository}/.git/index.lock"), index);
        fs::rename(&new, new.with_extension("")).unwrap();
    }

    /// Returns the changes, and the number of directories that were read to find them.
    fn scan(&mut self) -> (String, usize) {
        assert!(watch::flush(FLUSH_WAIT_MAX));
        self.watcher.read_count = 0;
        let scan = self.watcher.scan().unwrap();
        self.was_incomplete = scan.is_incomplete;

        let describe = |(path, change): &(PathBuf, Change)| {
            let name = path.strip_prefix(&self.watcher.root).unwrap();
            format!("{change:?} {}", name.display())
        };
        let changes = Vec::from_iter(scan.changes.iter().map(describe));
        (changes.join(", "), self.watcher.read_count)
    }
}

#[test]
fn staging_a_file_reads_only_the_root() {
    let mut project = Project::new(".", &["a/a.c", "a/a.o", "b/b.c", "b/b.o", "out/x"]);
    project.track(".", &["a/a.c"]);
    assert_eq!(project.scan(), (String::new(), 1));
}

#[test]
fn an_ignored_file_belongs_to_the_project_while_it_is_tracked() {
    let mut project = Project::new(".", &["a/a.o", "b/b.o", "c/out/d/x", "c/out/d/y"]);
    project.track(".", &["a/a.o"]);
    assert_eq!(project.scan(), ("Created a/a.o".into(), 2));

    project.track(".", &["a/a.o", "c/out/d/x"]);
    assert_eq!(project.scan(), ("Created c/out/d/x".into(), 4));

    project.track(".", &["c/out/d/y"]);
    let changes = "Deleted a/a.o, Deleted c/out/d/x, Created c/out/d/y";
    assert_eq!(project.scan(), (changes.into(), 3));

    project.track(".", &[]);
    assert_eq!(project.scan().0, "Deleted c/out/d/y");
}

#[test]
fn the_index_may_be_above_the_root() {
    let mut project = Project::new("a", &["a/b/b.o"]);
    project.track(".", &["a/b/b.o"]);
    assert_eq!(project.scan().0, "Created b/b.o");
}

#[test]
fn a_new_nested_repository_has_its_own_rules_and_index() {
    let mut project = Project::new(".", &["a/b/b.o", "a/b/b.tmp"]);
    project.temp.write("a/.git/info/exclude", "*.tmp");
    assert_eq!(project.scan().0, "Deleted a/b/b.tmp, Created a/b/b.o");

    project.track("a", &["b/b.tmp"]);
    assert_eq!(project.scan(), ("Created a/b/b.tmp".into(), 2));
}

#[test]
fn rules_that_have_no_watch_apply_with_the_next_index() {
    let mut project = Project::new("a", &["a/b/b.c", "a/b/b.o"]);
    project.temp.write(".git/info/exclude", "*.c");
    project.track(".", &[]);
    assert_eq!(project.scan().0, "Deleted b/b.c");

    project.temp.write(".gitignore", "");
    project.track(".", &[]);
    assert_eq!(project.scan().0, "Created b/b.o");
}

#[test]
fn a_scan_is_incomplete_if_more_than_listed_files_may_have_changed() {
    let mut project = Project::new(".", &[".ignore", "a/a.c", "a/a.o", "b/b.c"]);
    let mut check = |is_incomplete: bool, change: &dyn Fn(&Project)| {
        change(&project);
        let (changes, _) = project.scan();
        assert_eq!(project.was_incomplete, is_incomplete, "{changes}");
    };
    let write = |name: &'static str, text: &'static str| {
        move |project: &Project| drop(project.temp.write(name, text))
    };

    check(false, &write("a/a.c", "changed"));
    check(false, &write("a/a.o", "changed"));
    check(false, &write("new/new.c", ""));
    check(false, &|project| project.track(".", &["a/a.c"]));
    check(true, &|project| {
        std::os::unix::fs::symlink("a.c", project.temp.join("a/link")).unwrap();
    });
    check(true, &write("b/.git/HEAD", ""));
    check(true, &|project| project.track("b", &["b.c"]));

    check(true, &write(".ignore", "*.lock\nout\nvendor\n"));
    check(true, &write("a/a.lock", ""));
    check(false, &write("out/x", ""));
    check(true, &write("vendor/x", ""));
    check(true, &write("vendor/deep/x", ""));
    check(true, &write("vendor/deep/x", "changed"));
    check(false, &write("vendor/deep/x.o", ""));
    check(false, &write("a/a.c", "changed again"));

    check(true, &|project| project.track(".", &["out/x"]));
    check(true, &write("out/x", "changed"));
    check(false, &write("out/y", ""));
}

#[test]
fn a_new_mode_is_a_change() {
    use std::os::unix::fs::PermissionsExt as _;

    let mut project = Project::new(".", &["a/a.c"]);
    let mode = fs::Permissions::from_mode(0o755);
    fs::set_permissions(project.temp.join("a/a.c"), mode).unwrap();
    assert_eq!(project.scan().0, "Changed a/a.c");
}
