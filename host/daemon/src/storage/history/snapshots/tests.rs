//! Plays the history's thread, to see what each job of a snapshot does.

use std::{fs, thread};

use apex_core::ids::SERVER;

use super::*;
use crate::mailbox::Mailbox;
use crate::storage::disk::testing::TempDir;
use crate::storage::history::store::NAME;

struct Rig {
    dir: TempDir,
    keeper: Keeper,
}

impl Rig {
    fn new() -> Self {
        let dir = TempDir::new();
        fs::create_dir(dir.join("project")).unwrap();
        let keeper = Keeper::new(dir.path(), Mailbox::new(|_| true));
        Self { dir, keeper }
    }

    fn write(&self, name: &str, contents: &str) -> (String, Sighted) {
        let path = self.dir.write(&format!("project/{name}"), contents);
        (name.into(), Sighted::Present(path.metadata().unwrap()))
    }

    /// Returns the work's result, and the most versions that one of its jobs has added.
    fn run<T: Send>(&mut self, work: impl FnOnce(Snapshots) -> T + Send) -> (T, u64) {
        let (sender, jobs) = mpsc::channel();
        let snapshots = Snapshots {
            history: History(Some((sender, thread::current()))),
            root: self.dir.join("project"),
            requester: SERVER,
        };
        thread::scope(|scope| {
            let worker = scope.spawn(move || work(snapshots));
            let mut most = 0;
            for job in jobs {
                let before = self.version_count();
                job(&mut self.keeper);
                most = u64::max(most, self.version_count() - before);
            }
            (worker.join().unwrap(), most)
        })
    }

    fn version_count(&mut self) -> u64 {
        let query = "SELECT count(*) FROM versions";
        self.keeper.store.read(|db| db.number(query)).unwrap()
    }
}

#[test]
fn neither_a_snapshot_nor_a_later_mark_is_one_long_job() {
    let mut rig = Rig::new();
    let fill =
        |rig: &Rig, text| Vec::from_iter((0..300).map(|it| rig.write(&format!("{it}"), text)));
    let found = fill(&rig, "old");
    assert_eq!(
        rig.run(|it| it.take("a", found).unwrap().entries.len()),
        (300, 256)
    );
    fill(&rig, "new");
    let mark = VersionRequest::Mark {
        directory: name_of(&rig.dir.join("project")),
        name: "b".into(),
    };
    assert_eq!(
        rig.run(|it| it.history.request(SERVER, mark, drop)),
        (true, 256)
    );
    assert_eq!(rig.version_count(), 600);
}

#[test]
fn the_largest_files_are_skipped_before_the_store_overflows() {
    let mut rig = Rig::new();
    rig.keeper.store.policy.set("history.size", Some("1 MB"));
    let found = [("a", 300_000), ("b", 290_000)].map(|(it, len)| rig.write(it, &it.repeat(len)));
    let (manifest, _) = rig.run(|it| it.take("a", found.into()).unwrap());
    assert_eq!(manifest.entry("a").disk, OnDisk::Skipped(NO_ROOM.into()));
    assert!(manifest.entry("b").version().is_some());
}

#[test]
fn a_store_of_format_1_takes_snapshots() {
    let mut rig = Rig::new();
    rig.dir.write(
        NAME,
        include_bytes!("../../../../../../tests/data/history-1.sqlite"),
    );
    let found = vec![rig.write("a", "text")];
    let (names, _) = rig.run(|it| it.take("first", found).and_then(|_| it.names()));
    assert_eq!(names.unwrap(), ["first"]);
    assert_eq!(rig.version_count(), 5);
}

#[test]
fn format_2_stays_readable() {
    let mut rig = Rig::new();
    rig.dir.write(
        NAME,
        include_bytes!("../../../../../../tests/data/history-2.sqlite"),
    );
    rig.run(|mut store| {
        store.root = "/project".into();
        assert_eq!(store.names().unwrap(), ["agent-1-end", "agent-1"]);
        let manifest = store.manifest("agent-1").unwrap();
        let link = OnDisk::Skipped("it is a symbolic link".into());
        let others = ["dir", ".git/HEAD", "link"].map(|it| manifest.entry(it).disk);
        assert_eq!(others, [OnDisk::Directory, OnDisk::Ignored, link]);
        let file = manifest.entry("a");
        assert_eq!(file.mode(), Some(0o755));
        assert_eq!(
            store.contents(file.version().unwrap()).unwrap().text(),
            "old\n"
        );
    });
}
