//! In random repositories, `Files` and `Grep` cover the files that `git ls-files` lists.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::text;
use apex_tests::harness::{Ended, Home, of_run};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::tools::workspace::Workspace;

const DIRECTORIES: [&str; 6] = ["a", "b", "a.d", "build", "x y", "é"];
const FILES: [&str; 9] = ["f", "F", "f.o", "g.c", ".h", "1.log", "{f,g.c}", "#f", "a-"];
const PATTERNS: [&str; 28] = [
    "*",
    "*.o",
    "*.[oc]",
    "f",
    "/f",
    "f/",
    "a",
    "a/",
    "/a/*",
    "a/**",
    "**/b",
    "a/**/f",
    "*/",
    "build",
    "b/*.c",
    "?",
    ".*",
    "{f,g.c}",
    "\\#f",
    "#f",
    "x y ",
    "x\\ y",
    "é",
    "[[:digit:]]*",
    "[!f].*",
    "[f",
    "a*",
    "sub",
];

#[test]
fn files_and_grep_agree_with_git() {
    let mut ws = Workspace::new("find", false);
    fs::create_dir(ws.home.path().join("config/git")).unwrap();
    for seed in 0..of_run((12, 200)) {
        check(&mut ws, seed);
    }
}

fn check(ws: &mut Workspace, seed: u64) {
    println!("seed {seed}");
    let root = ws.path(&seed.to_string());
    let mut maker = Maker {
        home: &ws.home,
        random: StdRng::seed_from_u64(seed),
    };
    fs::write(ws.home.path().join("config/git/ignore"), maker.patterns()).unwrap();
    maker.repository(&root, seed);
    let mut expected = listed_by_git(&ws.home, &root);
    expected.retain(|path| is_searched(&root, path));
    ws.open(&format!("{seed}/new"));
    let files = ws.ok("Files");
    assert_eq!(
        files.lines().count(),
        files.lines().collect::<BTreeSet<_>>().len()
    );
    let files: BTreeSet<_> = files.lines().map(|name| root.join(name)).collect();
    let differences = Vec::from_iter(files.symmetric_difference(&expected));
    assert!(
        differences.is_empty(),
        "seed {seed}: {differences:?} in {files:#?}"
    );
    expected.retain(|path| fs::read(path).unwrap() == b"needle\n");
    let found = Ended::new(ws.command("Grep needle").output().unwrap()).text();
    let names = found.lines().map(|row| row.trim_end_matches(":1:needle"));
    let found: BTreeSet<_> = names.map(|name| root.join(name)).collect();
    assert_eq!(found, expected, "seed {seed}");
    ws.ok("Del");
}

/// Returns what git lists, with the contents of submodules in their place.
fn listed_by_git(home: &Home, root: &Path) -> BTreeSet<PathBuf> {
    let listing = git(home, root, &["ls-files", "-z", "-co", "--exclude-standard"]);
    let paths = listing.split_terminator('\0').map(|name| root.join(name));
    let expand = |path: PathBuf| {
        if path.join(".git").exists() {
            listed_by_git(home, &path)
        } else {
            [path].into()
        }
    };
    paths.flat_map(expand).collect()
}

/// Leaves out deleted files, links, and the names in `.ignore` files.
fn is_searched(root: &Path, path: &Path) -> bool {
    let hides = |directory: &Path| {
        let name = fs::read_to_string(directory.join(".ignore")).unwrap_or_default();
        let mut below = path.strip_prefix(directory).unwrap().iter();
        below.any(|part| *part == *name)
    };
    let mut inside = path.ancestors().take_while(|it| it.starts_with(root));
    path.is_file() && !inside.any(|it| it.is_symlink() || hides(it))
}

fn git(home: &Home, root: &Path, arguments: &[&str]) -> String {
    home.git_output(&[&["-C", text(root)], arguments].concat())
}

struct Maker<'a> {
    home: &'a Home,
    random: StdRng,
}

impl Maker<'_> {
    /// Creates a repository. Consecutive values of `kind` cover every format of the index.
    fn repository(&mut self, root: &Path, kind: u64) {
        let home = self.home;
        let git = |arguments: &[&str]| git(home, root, arguments);
        let mut files = self.tree(root);
        let format = ["--object-format=sha1", "--object-format=sha256"][usize::from(kind % 5 == 1)];
        let mut git_directory = root.join(".git");
        if self.random.random_bool(0.3) {
            git_directory = home.path().join(text(root).replace('/', "-"));
            git(&["init", format, "--separate-git-dir", text(&git_directory)]);
        } else {
            git(&["init", format]);
        }
        let forced = self.some(&files, 0.5);
        git(&[&["add", "-f", "--", "kept"], &forced[..]].concat());
        git(&["commit", "-m", "First"]);
        if !root.ends_with("sub/sub") && self.random.random_bool(0.4) {
            let name = self.pick(&["sub", "build/sub"]);
            // Git cannot mix object formats.
            self.repository(&root.join(name), kind + 5);
            if self.random.random_bool(0.7) {
                git(&["add", "-f", name]);
            }
        }
        match kind % 4 {
            0 => git(&["update-index", "--index-version=4"]),
            1 => git(&["update-index", "--skip-worktree", "kept"]),
            _ => String::new(),
        };
        if kind.is_multiple_of(3) {
            git(&["config", "splitIndex.maxPercentChange", "100"]);
            git(&["update-index", "--split-index"]);
        }
        let (removed, added) = (self.some(&files, 0.2), self.some(&files, 0.2));
        git(&[&["update-index", "--force-remove", "--"], &removed[..]].concat());
        git(&[&["update-index", "--add", "--chmod=+x", "--"], &added[..]].concat());
        fs::create_dir_all(git_directory.join("info")).unwrap();
        fs::write(git_directory.join("info/exclude"), self.patterns()).unwrap();
        if self.random.random_bool(0.2) {
            fs::write(root.join("excludes"), self.patterns()).unwrap();
            git(&["config", "core.excludesFile", "excludes"]);
        }
        files.retain(|_| self.random.random_bool(0.1));
        files.iter().for_each(|name| self.replace(&root.join(name)));
    }

    /// Writes files and ignore files, and returns the names of the former.
    fn tree(&mut self, root: &Path) -> Vec<String> {
        let mut names = BTreeSet::new();
        for _ in 0..self.random.random_range(1..120) {
            let depth = self.random.random_range(0..4);
            let directory: PathBuf = (0..depth).map(|_| self.pick(&DIRECTORIES)).collect();
            let name = directory.join(self.pick(&FILES));
            let directory = root.join(directory);
            fs::create_dir_all(&directory).unwrap();
            fs::write(root.join(&name), "needle\n").unwrap();
            names.insert(text(&name).to_owned());
            if self.random.random_bool(0.2) {
                fs::write(directory.join(".gitignore"), self.patterns()).unwrap();
            } else if self.random.random_bool(0.05) {
                fs::write(directory.join(".ignore"), self.pick(&["b", "f"])).unwrap();
            }
        }
        fs::write(root.join("kept"), "needle\n").unwrap();
        names.into_iter().collect()
    }

    /// Deletes a file, and may put a link in place of it or of its directory.
    fn replace(&mut self, path: &Path) {
        let directory = path.parent().unwrap();
        if path.ancestors().any(Path::is_symlink) || fs::remove_file(path).is_err() {
            return;
        }
        if self.random.random_bool(0.3) {
            symlink(self.home.files().join("a.txt"), path).unwrap();
        } else if directory.ends_with("b") {
            let outside = self
                .home
                .path()
                .join(self.random.random::<u64>().to_string());
            fs::rename(directory, &outside).unwrap();
            symlink(outside, directory).unwrap();
        }
    }

    fn patterns(&mut self) -> String {
        let ending = self.pick(&["\n", "\r\n"]);
        let count = self.random.random_range(0..4);
        let line = |_| [self.pick(&["", "", "!"]), self.pick(&PATTERNS), ending].concat();
        (0..count).map(line).collect()
    }

    fn pick(&mut self, choices: &[&'static str]) -> &'static str {
        choices[self.random.random_range(0..choices.len())]
    }

    fn some<'a>(&mut self, names: &'a [String], probability: f64) -> Vec<&'a str> {
        let names = names.iter().map(String::as_str);
        names
            .filter(|_| self.random.random_bool(probability))
            .collect()
    }
}
