//! Random work through apex, git, an agent and the shell, among kills of the daemon. After going
//! back to an operation, the project equals the copy that was taken before it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use apex_core::protocol::payload;
use apex_core::protocol::versions::{FileVersion, VersionRequest};
use apex_tests::harness::history::History;
use apex_tests::harness::home::{Daemon, Patience, text};
use apex_tests::harness::{Home, Peer};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt, SeedableRng};

use super::hostile::probe::{Probe, open};
use serde_json::Value;

use crate::e2e::timeline::sh;

const NAMES: [&str; 9] = ["a", "b", "c", "d", "d/e", "d/f", "g/h", "x.log", "d/y.log"];
const FILE_LEN_MAX: usize = 50_000;
const GIT: &str = "git for-each-ref; git symbolic-ref HEAD; git ls-files -s; git stash list";

/// Each path's mode, and its contents or target.
type Tree = BTreeMap<String, (u32, Vec<u8>)>;

/// The project before an operation.
struct Copy {
    id: u64,
    directory: PathBuf,
    git: String,
}

struct Walk {
    home: Home,
    daemon: Option<Daemon>,
    random: StdRng,
    copies: Vec<Copy>,
    turn_count: usize,
    log: Vec<String>,
}

fn read_tree(root: &Path) -> Tree {
    let mut tree = Tree::new();
    let mut rest = vec![root.to_owned()];
    while let Some(directory) = rest.pop() {
        for path in fs::read_dir(directory)
            .unwrap()
            .map(|it| it.unwrap().path())
        {
            let metadata = path.symlink_metadata().unwrap();
            let name = path
                .strip_prefix(root)
                .unwrap()
                .to_str()
                .unwrap()
                .to_owned();
            let contents = match path.read_link() {
                _ if name == ".git" => continue,
                Ok(target) => target.into_os_string().into_encoded_bytes(),
                Err(_) if metadata.is_dir() => Vec::new(),
                Err(_) => fs::read(&path).unwrap(),
            };
            rest.extend(metadata.is_dir().then_some(path));
            tree.insert(name, (metadata.mode(), contents));
        }
    }
    tree
}

fn wait_for_tools(home: &Home) {
    for command in ["Agent", "Git", "RenameFile"] {
        Peer::follow(home).wait(|peer| peer.state().meta().tool_of(command).map(drop));
    }
}

impl Walk {
    fn new(seed: u64) -> Self {
        let home = Home::new();
        super::agent::configure(&home, "");
        sh(
            &home,
            "git init -q; git checkout -qb main
            git config user.name A; git config user.email a@example.org
            mkdir d; for f in keep a b d/e x.log; do echo $f >$f; done; echo '*.log' >.gitignore
            git add .; git commit -qm base; git branch other",
        );
        let daemon = Some(home.daemon());
        home.ok(&["open", "keep"]);
        home.ok(&["trust"]);
        home.ok(&["set", "history.size", "600KB"]);
        home.ok(&["set", "history.file-size", "50KB"]);
        for tool in ["agent", "git", "tree"] {
            home.add_tool(tool);
        }
        wait_for_tools(&home);
        Self {
            home,
            daemon,
            random: StdRng::seed_from_u64(seed),
            copies: Vec::new(),
            turn_count: 0,
            log: vec![format!("seed {seed}")],
        }
    }

    fn kill_daemon(&mut self) {
        self.log.push("kill".into());
        self.daemon = None;
        self.daemon = Some(self.home.daemon());
        wait_for_tools(&self.home);
    }

    /// Returns shell commands, any of which may fail.
    fn script(&mut self) -> String {
        let mut script = String::new();
        for _ in 0..self.random.random_range(1..4) {
            let [one, other] = [(); 2].map(|()| NAMES.choose(&mut self.random).unwrap());
            let word = self.random.random::<u32>();
            script += &match self.random.random_range(0..10) {
                0..3 => {
                    format!("mkdir -p $(dirname {one}); test -L {one} || echo {word} >>{one}; ")
                }
                3 | 4 => format!("mv {one} {other}; "),
                5 => format!("rm -rf {one}; "),
                6 => format!(
                    "test -L {one} || chmod {} {one}; ",
                    ["700", "755"][word as usize % 2]
                ),
                7 => format!("ln -s nowhere{word} {one}; "),
                8 => format!("rm -f {one}; head -c 30000 /dev/urandom >{one}; "),
                _ => format!("rm -f {one}; head -c 60000 /dev/urandom >{one}; "),
            };
        }
        script + "true"
    }

    fn exec(&mut self, name: &str, command: &str) {
        let home = &self.home;
        let path = home.files().join(name);
        if path.is_symlink() || !path.is_file() {
            return;
        }
        home.ok(&["open", name]);
        home.run(&["cat", name]);
        let window = home.wait_window_id(&format!("/files/{name}"));
        let ended = home.run(&["window", "-w", &window, "exec", command]);
        self.log
            .push(format!("{name}: {command}: {}", ended.stderr.trim()));
        if name != "keep" {
            home.run(&["window", "-w", &window, "exec", "Delete"]);
        }
    }

    fn operations(&self) -> Vec<Value> {
        let listed = self.home.json(&["history", "timeline", "--json"]);
        listed.as_array().unwrap().clone()
    }

    fn run_turn(&mut self) {
        let is_killed = self.random.random_ratio(1, 4);
        let script = self.script();
        self.turn_count += 1;
        let number = self.turn_count;
        let wait = if is_killed { " | wait never" } else { "" };
        self.exec(
            "keep",
            &format!("Agent ask sh {script}; touch ../done{number}{wait}"),
        );
        let patience = Patience::new();
        while !self.home.path().join(format!("done{number}")).exists() {
            patience.check(|| self.log.join("\n"));
        }
        if is_killed {
            self.kill_daemon();
        }
        while self.operations().iter().any(|it| it["running"] == true) {
            patience.check(|| "the turn does not end".into());
        }
    }

    fn act(&mut self, copy: &Path) {
        let name = *NAMES.choose(&mut self.random).unwrap();
        let word = self.random.random::<u32>();
        match self.random.random_range(0..12) {
            0 => drop(self.home.ok(&["history", "mark", &word.to_string()])),
            1 | 2 => self.run_turn(),
            3 => self.exec(
                name,
                &format!("RenameFile {}", ["b", "c", "new/n"][word as usize % 3]),
            ),
            4 => self.exec(name, "Git discard"),
            5 | 6 => self.exec(name, "Stage"),
            7 => self.exec("keep", &format!("Commit {word}")),
            _ => {
                let commands = [
                    "switch main",
                    "switch other",
                    "merge other",
                    "rebase main",
                    "stash all",
                    "stash pop",
                    "reset hard HEAD",
                    "reset HEAD~",
                    "undo",
                ];
                let command = commands.choose(&mut self.random).unwrap();
                self.exec("keep", "Put!");
                // Before a project's first operation, this save is not listed as one of its own.
                fs::copy(self.home.files().join("keep"), copy.join("keep")).unwrap();
                self.exec("keep", &format!("Git {command}"));
                if !self.home.git_output(&["ls-files", "-u"]).is_empty() {
                    self.exec("keep", "Git undo");
                }
            }
        }
    }

    fn step(&mut self, number: usize) {
        let script = self.script();
        sh(&self.home, &format!("set +e; {script}"));
        self.log.push(script);
        if self.random.random_ratio(1, 4) {
            self.exec("keep", &format!("Edit $a/{number}/"));
            if self.random.random() {
                self.exec("keep", "Put!");
            }
        }
        let newest = self
            .operations()
            .first()
            .map_or(0, |it| it["id"].as_u64().unwrap());
        let directory = self.home.path().join(format!("copy{number}"));
        let git = sh(&self.home, &format!("cp -a . ../copy{number}; {GIT}"));
        self.act(&directory);
        let mut new = self.operations();
        new.retain(|it| it["id"].as_u64() > Some(newest));
        // Staging has no snapshot, and a save in between is an operation without a copy.
        if let Some(first) = new.last().filter(|it| {
            it["kind"] != "other" && !it["summary"].as_str().unwrap().starts_with("stage")
        }) {
            let id = first["id"].as_u64().unwrap();
            self.log.push(format!("{id}: {}", first["summary"]));
            self.copies.push(Copy { id, directory, git });
        }
        if self.random.random_ratio(1, 12) {
            self.kill_daemon();
        }
    }

    /// Returns whether there was an operation to go back to.
    fn go_back(&mut self) -> bool {
        let listed = self.operations();
        self.copies
            .retain(|copy| listed.iter().any(|it| it["id"] == copy.id));
        let Some(copy) = self.copies.choose(&mut self.random) else {
            return false;
        };
        let home = &self.home;
        let (present, unsaved) = (read_tree(&home.files()), home.ok(&["cat", "keep"]));
        let ended = home.run(&["history", "undo", "--since", &copy.id.to_string()]);
        self.log
            .push(format!("back to {}: {}", copy.id, ended.stderr));
        let log = self.log.join("\n");
        if ended.stderr.contains("nothing was taken back") {
            // Only a file that has no copy can be in the way.
            let is_named = |name: &String| ended.stderr.contains(&format!(" {name} is in the way"));
            let is_large = |(name, it): (&String, &(u32, Vec<u8>))| {
                it.1.len() > FILE_LEN_MAX || name.contains(".log")
            };
            let blocks = |name: &String| {
                present
                    .iter()
                    .any(|it| Path::new(it.0).starts_with(name) && is_large(it))
            };
            assert!(present.keys().any(|it| is_named(it) && blocks(it)), "{log}");
            assert!(read_tree(&home.files()) == present, "{log}");
            return false;
        }
        let has_kept_stash = ended.stderr.contains("the stash was kept");
        let git = |text: &str| {
            Vec::from_iter(
                text.lines()
                    .filter(|it| !has_kept_stash || !it.contains("stash"))
                    .map(String::from),
            )
        };
        assert_eq!(git(&sh(home, GIT)), git(&copy.git), "{log}");
        let (wanted, now) = (read_tree(&copy.directory), read_tree(&home.files()));
        let is_unstored = |name: &String| {
            let is_large = [&wanted, &now]
                .iter()
                .any(|it| it.get(name).is_some_and(|it| it.1.len() > FILE_LEN_MAX));
            let has_no_room = ended.stderr.contains("does not fit");
            let is_named = ended.stderr.contains(&format!("{name} was "));
            let is_spared = ended
                .stderr
                .contains(&format!("{name} was not restored: a commit"));
            is_named
                && (is_large
                    || is_spared
                    || has_no_room
                    || name.split('/').any(|it| it.contains(".log")))
        };
        let names = BTreeSet::from_iter(wanted.keys().chain(now.keys()));
        let excused = Vec::from_iter(names.iter().filter(|it| is_unstored(it)));
        for name in names.iter().filter(|it| wanted.get(**it) != now.get(**it)) {
            // Such a file keeps its directories, and whatever it is in the way of.
            let is_related =
                |it: &&&String| Path::new(it).starts_with(name) || Path::new(name).starts_with(it);
            assert!(excused.iter().any(is_related), "{name} differs\n{log}");
        }
        assert_eq!(
            ended.code == Some(0),
            !ended.stderr.contains("not restored") && !ended.stderr.contains("left"),
            "{log}"
        );
        let files = present
            .iter()
            .filter(|(_, it)| it.0 & 0o170_000 == 0o100_000);
        let lost = files
            .map(|(name, it)| (name.as_str(), it.1.as_slice()))
            .chain([("keep", unsaved.as_bytes())]);
        for (name, contents) in
            lost.filter(|(_, contents)| !now.values().any(|it| it.1 == *contents))
        {
            assert!(is_kept(home, contents), "{name} is nowhere\n{log}");
        }
        self.copies.retain(|_| !has_kept_stash);
        true
    }
}

/// Returns whether the history or git has some contents.
fn is_kept(home: &Home, contents: &[u8]) -> bool {
    let hash = blake3::hash(contents);
    fs::write(home.path().join("contents"), contents).unwrap();
    is_in_history(home, &hash.to_hex()[..32])
        || sh(
            home,
            "git cat-file -e $(git hash-object ../contents) || echo no",
        )
        .is_empty()
}

fn is_in_history(home: &Home, hash: &str) -> bool {
    let mut history = History::connect(home);
    let changed = home.json(&["history", "since", "1d", "--json"]);
    let paths = changed["files"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["path"].as_str().unwrap().to_owned());
    let present = Vec::from_iter(read_tree(&home.files()).into_keys());
    // A link's name would list the versions of its target, so the links step aside.
    let links = present.iter().map(|it| home.files().join(it));
    let aside = |(index, link)| (link, home.path().join(format!("link{index}")));
    let links = Vec::from_iter(links.filter(|it| it.is_symlink()).enumerate().map(aside));
    for (link, aside) in &links {
        fs::rename(link, aside).unwrap();
    }
    let is_found = paths.chain(present).any(|name| {
        let request = VersionRequest::List {
            path: text(&home.files().join(name)).into(),
        };
        let versions: Vec<FileVersion> = history
            .ask(request)
            .and_then(|it| payload::decode(&it))
            .unwrap_or_default();
        versions.iter().any(|it| it.hash == hash)
    });
    for (link, aside) in &links {
        fs::rename(aside, link).unwrap();
    }
    is_found
}

#[test]
fn going_back_to_an_operation_gives_its_copy() {
    for seed in super::seeds((1, 40)) {
        let mut walk = Walk::new(seed);
        let mut checked_count = 0;
        for number in 0..30 {
            walk.step(number);
            checked_count += usize::from(number % 4 == 3 && walk.go_back());
        }
        assert!(checked_count > 2, "{}", walk.log.join("\n"));
    }
}

#[test]
fn finishing_a_tools_edits_names_the_file_whose_lines_were_not_stored() {
    let home = Home::new();
    let daemon = home.daemon();
    let paths = Vec::from_iter((1000..3500).map(|number| home.file(&number.to_string(), b"old\n")));
    open(&home);
    home.commit_files();
    home.ok(&["trust"]);
    home.ok(&["set", "history.exclude", "3499"]);

    let wants = "{ cap = 'dir.write', scope = 'trusted-project' }";
    Probe::start(&home, "Probe", wants).eval(&format!(
        "const files = await import('apex:tool/files@1.6.0');
        const edits = [{{ line: 0n, before: 'old', after: 'new' }}];
        setTimeout(() => {{
          for (let n = 1000; n < 3500; n++) files.editLines({:?} + '/' + n, edits);
        }}, 100);",
        home.files()
    ));
    let patience = Patience::new();
    while fs::read(&paths[0]).unwrap() == b"old\n" {
        patience.check_briefly(|| home.ok(&["tool", "log", "probe"]));
    }
    drop(daemon);
    let _daemon = home.daemon();

    let id = home.json(&["history", "timeline", "--json"])[0]["id"].to_string();
    let ended = home.run(&["history", "finish", &id]);
    let report = ended.text() + &ended.stderr;
    let lines = report.lines().filter(|line| !line.starts_with("edit "));
    let report = String::from_iter(lines);
    assert!(
        report.contains("(in part)") && report.contains("3499"),
        "{report}"
    );
    assert_eq!(ended.code, Some(1));
    let is_edited = |path: &&PathBuf| fs::read(path).unwrap() == b"new\n";
    assert_eq!(paths.iter().filter(is_edited).count(), paths.len() - 1);
}
