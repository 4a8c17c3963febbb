//! Tests of inotify's watches, which report no key in vain.

use std::os::unix::fs::MetadataExt as _;

use super::*;

impl Fixture {
    /// Returns the event masks of the kernel's watches on a file.
    fn kernel_masks(&self, name: &str) -> Vec<u32> {
        let inode = format!(" ino:{:x} ", self.dir.join(name).metadata().unwrap().ino());
        let files = fs::read_dir("/proc/self/fdinfo").unwrap().flatten();
        let text: String = files.flat_map(|it| fs::read_to_string(it.path())).collect();
        let watches = text.lines().filter(|line| line.contains(&inode));
        let masks = watches.filter_map(|line| line.split_once(" mask:")?.1.split(' ').next());
        masks
            .map(|it| u32::from_str_radix(it, 16).unwrap())
            .collect()
    }

    fn kernel_watches(&self, name: &str) -> bool {
        !self.kernel_masks(name).is_empty()
    }
}

#[test]
fn reading_or_writing_beside_a_watched_path_wakes_no_thread() {
    use rustix::fs::inotify::WatchFlags;
    let f = Fixture::new();
    f.write("a");
    let _watch = f.watch(1, "a");
    let has = |name, flag: WatchFlags| f.kernel_masks(name).iter().any(|it| it & flag.bits() != 0);
    assert!(has("a", WatchFlags::MODIFY) && has("", WatchFlags::CREATE));
    assert!(!has("a", WatchFlags::OPEN) && !has("", WatchFlags::OPEN | WatchFlags::MODIFY));
}

#[test]
fn subscribers_to_one_directory_get_only_their_own_events() {
    let f = Fixture::new();
    f.write("a");
    let _watches = [
        f.watch(1, "a"),
        f.watch(2, ""),
        f.watcher.path(3, &f.dir, Depth::Contents),
        f.watcher.removals(4, &f.dir),
        f.watcher.directory(&f.dir, &[(None, 5), (Some("b"), 6)]),
    ];
    f.write("a");
    assert_eq!(f.keys(), [1, 3, 5]);
    f.write("b");
    assert_eq!(f.keys(), [2, 3, 5, 6]);
    f.rename("b", "c");
    assert_eq!(f.keys(), [2, 3, 4, 5, 6]);
    fs::read(f.dir.join("a")).unwrap();
    assert_eq!(f.keys(), []);
}

/// Most file systems give the new directory the old one's inode number.
#[test]
fn a_watch_is_not_shared_after_its_directory_was_recreated_or_replaced_unseen() {
    let f = Fixture::new();
    let directory = f.dir.join("d/sub");
    let mut watches = Vec::new();
    for round in 0..20 {
        fs::create_dir_all(&directory).unwrap();
        f.keys();
        watches.push(f.watcher.directory(&directory, &[(None, round)]));
        assert!(f.kernel_watches("d/sub"), "round {round}");

        if round % 2 == 0 {
            fs::remove_dir(&directory).unwrap();
        } else {
            f.rename("d", &format!("old{round}"));
        }
    }
}

#[test]
fn the_kernel_watch_ends_with_the_last_subscription() {
    let f = Fixture::new();
    f.write("a");
    let (first, second) = (f.watch(1, "a"), f.watch(2, "a"));
    drop(first);
    f.write("a");
    assert_eq!(f.keys(), [2]);
    assert!(f.kernel_watches("a"));
    drop(second);
    assert!(!f.kernel_watches("a"));
}

#[test]
fn a_watch_survives_concurrent_subscribers_to_the_same_file() {
    let f = Fixture::new();
    f.write("a");
    let (other, path) = (Watcher::default(), f.dir.join("a"));
    std::thread::scope(|scope| {
        let churn =
            scope.spawn(|| (0..2_000).for_each(|_| drop(other.path((), &path, Depth::Entries))));
        while !churn.is_finished() {
            let _watch = f.watch(1, "a");
            assert!(f.kernel_watches("a"));
        }
    });
}

#[test]
fn an_overflow_reports_every_key() {
    let f = Fixture::new();
    let _watches = [f.watch(1, "a"), f.watch(2, "b")];
    let other = Watcher::default();
    let _other = other.path((), &f.dir.join("c"), Depth::Entries);
    let limit = fs::read_to_string("/proc/sys/fs/inotify/max_queued_events").unwrap();
    f.write("x");
    let stalled = lock(&backend::TABLE);
    for _ in 0..limit.trim().parse::<u64>().unwrap() / 4 + 1_000 {
        f.rename("x", "y");
        f.rename("y", "x");
    }
    drop(stalled);
    // Taking the keys in the middle of the report could yield one of them twice.
    changed(&other);
    assert_eq!(f.keys(), [1, 2]);
}
