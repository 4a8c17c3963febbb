//! Changes a real repository at random, and compares each updated status with a fresh one.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::PathBuf;
use std::process::Command;

use super::*;
use crate::status::{ALL_UNTRACKED, IGNORED, LIST_STATUS, pathspecs};

const SEED_COUNT: u64 = 3;
const STEP_COUNT: usize = 120;
const DIRECTORIES: [&str; 7] = ["", "", "a/", "a/b/", "ab/", "out/", "sub/"];
const NAMES: [&str; 7] = ["a", "b", "f", "g", "[f]*", "x.o", "y.o"];
const IGNORE_RULES: [&str; 5] = ["", "*.o\nout/\n", "*.o\n", "b\n", "*\n"];

struct World {
    root: PathBuf,
    random: u64,
}

/// The inode, mode and contents of each file.
type Files = BTreeMap<String, (u64, u32, Vec<u8>)>;

#[test]
fn an_updated_status_equals_a_fresh_one() {
    let mut update_count = 0;
    for seed in 1..=SEED_COUNT {
        let mut world = World::new(seed);
        let mut known = world.status(&[]);
        for step in 0..STEP_COUNT {
            if world.below(6) == 0 {
                world.change_repository();
                known = world.status(&[]);
            }

            let before = world.files();
            for _ in 0..=world.below(2) {
                world.change_files();
            }

            let fresh = world.status(&[]);
            if let Some(mut updated) = world.update(&known, &before) {
                // No watch reports an ignored directory that has no files.
                let is_reported = |path: &Path| !path.0.ends_with(b"/");
                let mut expected = fresh.clone();
                for status in [&mut updated, &mut expected] {
                    status.ignored.as_mut().unwrap().retain(is_reported);
                }
                assert_eq!(updated, expected, "seed {seed}, step {step}");
                update_count += 1;
            }
            known = fresh;
        }
    }

    // Giving up every time would be right, too.
    assert!(update_count > SEED_COUNT as usize * STEP_COUNT / 3);
}

impl World {
    /// Starts with a submodule, and a branch `other` that conflicts with most changes.
    fn new(seed: u64) -> Self {
        let name = format!("apex-status-{}-{seed}", std::process::id());
        let world = Self {
            root: std::env::temp_dir().join(name),
            random: seed,
        };
        let files = ["f", "g", "a/f", "a/b/g", "ab/f", "out/f", "x.o", "sub/f"];
        for name in files {
            world.write(name, &name.repeat(20));
        }
        for directory in ["-C sub", "-C ."] {
            for command in ["init", "add .", "commit -m first"] {
                world.git(&format!("{directory} {command}"), &[]);
            }
        }

        world.git("switch -c other", &[]);
        for name in &files[..3] {
            world.write(name, "theirs");
        }
        world.git("commit -am theirs", &[]);
        world.git("switch -", &[]);
        world.write("f", "ours");
        world.write(".gitignore", IGNORE_RULES[1]);
        world.git("commit -am ours", &[]);
        world
    }

    fn update(&self, known: &Status, before: &Files) -> Option<Status> {
        let after = self.files();
        let names = before.keys().chain(after.keys());
        let changed = names.filter(|name| before.get(*name) != after.get(*name));
        let changed = BTreeSet::from_iter(changed.cloned());
        // The watch asks for a whole status if a nested repository comes or goes.
        if changed.is_empty() || changed.iter().any(|name| name.ends_with(".git")) {
            return None;
        }

        let is_plain_directory = |name: &str| {
            let path = self.root.join(name);
            path.is_dir() && !path.join(".git").exists()
        };
        let scope = Scope::of(&changed, known, is_plain_directory)?;
        scope.update(known, self.status(&scope.paths()))
    }

    fn change_files(&mut self) {
        let name = self.name();
        let path = self.root.join(&name);
        match self.below(16) {
            0..=2 => drop(fs::remove_file(path)),
            3 if name != "sub" => drop(fs::remove_dir_all(path)),
            4..=5 => drop(fs::rename(path, self.root.clone().join(self.name()))),
            6 if path.is_file() => {
                let mode = path.metadata().unwrap().mode() ^ 0o100;
                fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
            }
            7 => {
                let rules = format!("{}.gitignore", self.pick(&DIRECTORIES));
                let text = self.pick(&IGNORE_RULES);
                self.write(&rules, text);
            }
            8..=9 => self.write(&name, &name.repeat(20)),
            _ => self.write(&name, &self.random.to_string()),
        }
    }

    /// Many of these fail, which changes nothing.
    fn change_repository(&mut self) {
        let name = self.name();
        match self.below(12) {
            0..=1 => self.git("--literal-pathspecs add --force", &[name]),
            2 => self.git("--literal-pathspecs add --intent-to-add", &[name]),
            3 => self.git("--literal-pathspecs rm --cached", &[name]),
            4..=5 => {
                let names = [name, self.name()];
                self.git("mv", &names)
            }
            6..=7 => self.git("add --all", &[]),
            8 => self.git("commit -m more", &[]),
            9 => self.git("init ab", &[]),
            10 => self.git("reset --hard", &[]),
            _ => {
                self.git("reset --hard", &[]);
                self.git("cherry-pick other", &[])
            }
        };
    }

    fn status(&self, paths: &[&str]) -> Status {
        let options = format!("{LIST_STATUS} {ALL_UNTRACKED} {IGNORED}");
        let mut status = Status::parse(&self.git(&options, &pathspecs(paths)));
        status.has_all_untracked = true;
        status.ignored.get_or_insert_default();
        status
    }

    fn files(&self) -> Files {
        let mut files = Files::new();
        let mut directories = vec![self.root.clone()];
        while let Some(directory) = directories.pop() {
            for entry in fs::read_dir(directory).unwrap() {
                let path = entry.unwrap().path();
                let data = path.metadata().unwrap();
                if data.is_dir() && !path.ends_with(".git") {
                    directories.push(path);
                    continue;
                }

                let name = path.strip_prefix(&self.root).unwrap().to_str().unwrap();
                let contents = fs::read(&path).unwrap_or_default();
                files.insert(name.into(), (data.ino(), data.mode(), contents));
            }
        }
        files
    }

    /// Does nothing if a file or a directory is in the way.
    fn write(&self, name: &str, text: &str) {
        let path = self.root.join(name);
        let made = fs::create_dir_all(path.parent().unwrap());
        made.and_then(|()| fs::write(path, text)).ok();
    }

    fn git(&self, options: &str, arguments: &[String]) -> Vec<u8> {
        let mut git = Command::new("git");
        git.env_clear()
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
            .env("GIT_CONFIG_NOSYSTEM", "1")
            .args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"])
            .args(options.split(' '))
            .args(arguments)
            .current_dir(&self.root);
        git.output().unwrap().stdout
    }

    fn name(&mut self) -> String {
        format!("{}{}", self.pick(&DIRECTORIES), self.pick(&NAMES))
    }

    fn pick(&mut self, all: &[&'static str]) -> &'static str {
        all[self.below(all.len())]
    }

    /// Uses the generator of Knuth's MMIX.
    fn below(&mut self, limit: usize) -> usize {
        let product = self.random.wrapping_mul(6_364_136_223_846_793_005);
        self.random = product.wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as usize % limit
    }
}

impl Drop for World {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.root).ok();
    }
}
