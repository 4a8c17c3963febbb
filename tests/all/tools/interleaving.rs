//! Random work through git's panel, a terminal and an agent, one after another and at once, also in
//! the middle of a merge. Each undo must give the files, refs, stashes and index of its copy.

use apex_tests::harness::history::store_path;
use apex_tests::harness::home::{Patience, text, toolchains};
use apex_tests::harness::{Home, Peer};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt, SeedableRng};
use serde_json::Value;

use crate::e2e::timeline::{last, sh};
use crate::e2e::timeline_git::state;
use crate::e2e::timeline_shell::{Shell, wait_file};

/// The agent and the user each have a directory, and their names in their refs and stashes.
const SETUP: &str = "git init -q; git checkout -qb main
    git config user.name A; git config user.email a@example.org
    for who in robot human; do mkdir $who; echo 1 >$who/a; echo 2 >$who/b; done
    echo base >both; echo >keep; git add .; git commit -qm base
    git checkout -qb other; echo theirs >both; git commit -qam theirs
    git checkout -q main; echo ours >both; git commit -qam ours";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Actor {
    Panel,
    Terminal,
    Agent,
}

struct Walk<'a> {
    home: &'a Home,
    shell: Shell<'a>,
    random: StdRng,
    is_merging: bool,
    log: Vec<String>,
}

impl Walk<'_> {
    /// Returns a script that certainly changes something, and only what has this name.
    fn own_script(&mut self, who: &str) -> String {
        let word = self.random.random::<u32>();
        let edit = format!("echo {word} >>{who}/a");
        let mut scripts = vec![
            edit.clone(),
            format!("{edit}; git add {who}"),
            format!("echo {word} >{who}/{word}; git add -N {who}/{word}"),
            format!("git rm -qf {who}/b; mkdir -p {who}; echo {word} >{who}/b"),
            format!("git branch {who}-{word}; git tag {who}-tag-{word}"),
        ];
        if !self.is_merging {
            scripts.push(format!(
                "{edit}; git stash store -m {who} \
                 $(git commit-tree -p HEAD -p HEAD~ -m {word} HEAD:)"
            ));
        }
        scripts.choose(&mut self.random).unwrap().clone()
    }

    /// Returns one that may change anything.
    fn any_script(&mut self) -> String {
        let own = self.own_script("human");
        let scripts: &[&str] = if self.is_merging {
            &[
                "git merge --abort",
                "git add both",
                "git add -A; git commit -qm merged",
            ]
        } else {
            &[
                "git commit -qam one",
                "git reset -q --hard HEAD~",
                "git stash -q",
                "git switch -qc new",
            ]
        };
        format!("{own}; {}; true", scripts.choose(&mut self.random).unwrap())
    }

    fn exec(&self, name: &str, command: &str) {
        self.home.ok(&["open", name]);
        let window = self.home.wait_window_id(&format!("/files/{name}"));
        self.home.ok(&["window", "-w", &window, "exec", command]);
    }

    fn rows(&self) -> Vec<Value> {
        let all = self.home.json(&["history", "timeline", "--json"]);
        all.as_array().unwrap().clone()
    }

    /// Waits until the newest row of a tool has ended and is later than `known`. Returns its id.
    fn wait_row(&self, tool: &str, known: u64) -> u64 {
        let patience = Patience::new();
        loop {
            let rows = self.rows();
            let row = rows
                .iter()
                .find(|row| row["author"] == format!("tool {tool}"));
            let row = row.filter(|row| row["running"] == false);
            if let Some(id) = row
                .and_then(|row| row["id"].as_u64())
                .filter(|id| *id > known)
            {
                return id;
            }
            patience.check(|| format!("{rows:?}\n{}", self.log.join("\n")));
        }
    }

    fn newest(&self) -> u64 {
        self.rows()
            .first()
            .map_or(0, |row| row["id"].as_u64().unwrap())
    }

    /// Runs one operation, and returns its id. The panel has its own commands.
    fn act(&mut self, actor: Actor, script: &str) -> u64 {
        self.log.push(format!("{actor:?}: {script}"));
        let known = self.newest();
        match actor {
            Actor::Panel => {
                self.exec("human/a", "Get");
                self.exec("human/a", script);
                self.wait_row("git", known)
            }
            Actor::Terminal => self.shell.run(script)["id"].as_u64().unwrap(),
            Actor::Agent => {
                self.exec("keep", &format!("Agent ask sh {script}"));
                self.wait_row("agent", known)
            }
        }
    }

    /// Takes an operation back. A command that was slow or ran during a turn asks first.
    fn undo(&mut self, id: u64) {
        let id = id.to_string();
        let before = state(self.home);
        let mut ended = self.home.run(&["history", "undo", &id]);
        if ended.stderr.contains("confirm with --yes") {
            assert_eq!(state(self.home), before);
            ended = self.home.run(&["history", "undo", &id, "--yes"]);
        }
        self.log.push(format!("undo {id}: {}", ended.stderr));
        assert_eq!(ended.code, Some(0), "{}", self.log.join("\n"));
    }

    #[track_caller]
    fn expect(&self, now: &str, expected: &str) {
        assert_eq!(now, expected, "{}", self.log.join("\n"));
    }

    fn one_alone(&mut self) {
        let actors = [Actor::Panel, Actor::Terminal, Actor::Agent];
        let actor = *actors.choose(&mut self.random).unwrap();
        let script = match actor {
            Actor::Panel if self.is_merging => "Stage".into(),
            Actor::Panel => {
                let commands = [
                    "Stage",
                    "Git stash",
                    "Git reset hard HEAD~",
                    "Git branch new",
                ];
                (*commands.choose(&mut self.random).unwrap()).into()
            }
            Actor::Terminal | Actor::Agent => self.any_script(),
        };

        let before = state(self.home);
        let id = self.act(actor, &script);
        let after = state(self.home);

        self.undo(id);
        self.expect(&state(self.home), &before);
        self.undo(last(self.home).parse().unwrap());
        self.expect(&state(self.home), &after);
        self.undo(last(self.home).parse().unwrap());
    }

    fn one_during_a_turn(&mut self, round: usize) {
        let before = state(self.home);
        let known = self.newest();
        let [first, second] = [(); 2].map(|()| self.own_script("robot"));
        let pause = format!("touch ../at{round}; until [ -e ../go{round} ]; do sleep 0.02; done");
        self.log.push(format!("Agent: {first}; (pause); {second}"));
        self.exec("keep", &format!("Agent ask sh {first}; {pause}; {second}"));
        wait_file(self.home, &format!("../at{round}"));

        let inner = if self.random.random() {
            let script = self.own_script("human");
            self.act(Actor::Terminal, &script)
        } else {
            let command = *["Stage", "Git discard"].choose(&mut self.random).unwrap();
            self.act(Actor::Panel, command)
        };
        sh(self.home, &format!("touch ../go{round}"));
        let turn = self.wait_row("agent", known);
        let after = state(self.home);

        let mut order = [(turn, "robot", "human"), (inner, "human", "robot")];
        order.rotate_left(self.random.random_range(0..2));
        let [(first, undone, kept), (second, ..)] = order;

        self.undo(first);
        let now = state(self.home);
        self.expect(&part(&now, undone), &part(&before, undone));
        self.expect(&part(&now, kept), &part(&after, kept));

        self.undo(second);
        self.expect(&state(self.home), &before);
    }
}

/// Returns the lines of a state that are about one party.
fn part(state: &str, who: &str) -> String {
    Vec::from_iter(state.lines().filter(|line| line.contains(who))).join("\n")
}

fn start() -> Home {
    let home = Home::new();
    super::agent::configure(&home, "");
    sh(&home, SETUP);
    home.ok(&["open", "keep"]);
    home.ok(&["trust"]);
    for (tool, command) in [("agent", "Agent"), ("git", "Git")] {
        home.add_tool(tool);
        Peer::follow(&home).wait(|peer| peer.state().meta().tool_of(command).map(drop));
    }
    home
}

#[test]
fn operations_whose_snapshots_lack_gits_state_are_taken_back_by_their_notes() {
    let home = start();
    let exec = |command: &str| {
        let window = home.wait_window_id("/keep");
        home.ok(&["window", "-w", &window, "exec", command]);
    };
    sh(&home, "echo staged >human/a; git add human");
    let before = state(&home);
    for command in ["Commit one", "Git reset hard HEAD~2", "Git branch new"] {
        exec(command);
    }

    // The snapshots of format 3 are upgraded to such rows.
    let downgrade = "import sqlite3, sys
with sqlite3.connect(sys.argv[1], timeout=60) as store:
    store.execute('UPDATE snapshots SET repository = NULL, last_operation = NULL')";
    let store = store_path(&home);
    let python = toolchains().join("mcp/bin/python");
    let mut python = home.program(&python, &["-c", downgrade, text(&store)]);
    assert!(python.status().unwrap().success());

    for _ in 0..3 {
        exec("Git undo");
    }
    assert_eq!(state(&home), before);
}

#[test]
fn taking_back_one_operation_keeps_what_the_others_did() {
    for seed in super::seeds((1, 20)) {
        let home = start();
        let mut walk = Walk {
            home: &home,
            shell: Shell::start(&home, "bash --norc"),
            random: StdRng::seed_from_u64(seed),
            is_merging: false,
            log: vec![format!("seed {seed}")],
        };
        for round in 0..16 {
            if round == 8 {
                sh(&home, "git commit -qam work; git merge other || :");
                walk.is_merging = true;
            }
            sh(&home, &format!("echo round {round} >>human/a"));

            if walk.random.random() {
                walk.one_alone();
            } else {
                walk.one_during_a_turn(round);
            }
        }
    }
}
