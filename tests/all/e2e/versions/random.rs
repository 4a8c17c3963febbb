//! Every saved and every discarded text survives random work among kills of the daemon.

use std::collections::BTreeSet;
use std::fs;

use apex_core::text::Span;
use apex_tests::harness::history::History;
use apex_tests::harness::{Home, Peer, of_run};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt, SeedableRng};

use super::{SECRET, contains, exec, open, store};

struct File {
    name: String,
    /// The texts that its history must have.
    expected: BTreeSet<String>,
}

impl File {
    fn edit(&self, home: &Home, random: &mut StdRng) {
        let path = home.files().join(&self.name);
        let mut peer = Peer::follow(home);
        let len = peer.buffer(&path).unwrap().1.text().len();
        let start = random.random_range(0..=len);
        let at = Span::new(start, len.min(start + random.random_range(0..4)));
        let end = ["\n", "\r\n", "\r", "é", ""].choose(random).unwrap();
        peer.edit(&path, at, &format!("{}{end}", random.random::<u32>()))
            .unwrap();
    }

    fn work(&mut self, home: &Home, random: &mut StdRng) {
        open(home, &self.name);
        self.edit(home, random);
        self.expected.insert(home.ok(&["cat", &self.name]));
        let path = home.files().join(&self.name);
        let run = |commands: &[&str]| exec(home, &self.name, commands);
        let other = format!("f{}", random.random::<u32>());
        match random.random_range(0..8) {
            0 => run(&["Put"]),
            1 => {
                run(&["Undo"]);
                self.edit(home, random);
            }
            2 if path.exists() => {
                // The first one only warns.
                let window = home.window_id(&format!("/{}", self.name));
                drop(home.run(&["window", "-w", &window, "exec", "Get"]));
                run(&["Get"]);
            }
            3 => {
                fs::write(&path, &other).unwrap();
                run(&["Put!"]);
                self.expected.insert(other);
            }
            4 if path.exists() => {
                fs::rename(&path, home.files().join(&other)).unwrap();
                run(&[&format!("Edit f {other}"), "Put!"]);
                self.name = other;
            }
            5 => {
                run(&["Put", "Del"]);
                fs::remove_file(&path).unwrap();
            }
            _ => run(&["Delete"]),
        }
    }
}

#[test]
fn saved_and_discarded_texts_can_be_read_back() {
    for seed in 0..of_run((2, 30)) {
        println!("seed {seed}");
        let random = &mut StdRng::seed_from_u64(seed);
        let home = Home::new();
        let mut daemon = home.daemon();
        let key = home.file("key", SECRET.as_bytes());
        let mut files = ["a", "b", "c"].map(|name| {
            home.file(name, b"first\r\nlast");
            File {
                name: name.into(),
                expected: BTreeSet::new(),
            }
        });
        for step in 0..30 {
            if step % 10 == 0 {
                home.ok(&["open", "--private", "key"]);
                home.ok(&["cat", "key"]);
                exec(
                    &home,
                    "key",
                    &["Edit $a/x/", "Put!", "Edit ,d", "Undo", "Delete"],
                );
            }
            files[random.random_range(0..3)].work(&home, random);
            if random.random_bool(0.4) {
                drop(daemon);
                daemon = home.daemon();
            }
        }
        let mut history = History::connect(&home);
        for file in files {
            let found = BTreeSet::from_iter(history.texts(&file.name));
            let lost = Vec::from_iter(file.expected.difference(&found));
            assert!(lost.is_empty(), "{} lost {lost:?}", file.name);
        }
        store(&mut history, &key).unwrap_err();
        assert!(!contains(&home.path().join("state"), SECRET));
        assert_eq!(history.forget("key"), 0);
    }
}
