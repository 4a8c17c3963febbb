use std::fs;
use std::os::unix::fs::{MetadataExt as _, symlink};
use std::pin::pin;
use std::sync::mpsc;
use std::task::{Context, Wake};
use std::time::Duration;

use super::*;
use crate::testing::TempDir;

struct Signal(mpsc::Sender<()>);

impl Wake for Signal {
    fn wake(self: Arc<Self>) {
        self.0.send(()).ok();
    }
}

fn changed<K: Clone + Ord + Send + Sync + 'static>(watcher: &Watcher<K>) -> Vec<K> {
    let (sender, woken) = mpsc::channel();
    let waker = Waker::from(Arc::new(Signal(sender)));
    let mut changed = pin!(watcher.changed());
    loop {
        if let Poll::Ready(keys) = changed.as_mut().poll(&mut Context::from_waker(&waker)) {
            return keys.into_iter().collect();
        }
        woken.recv_timeout(Duration::from_secs(60)).unwrap();
    }
}

/// A directory and a watcher. Tests take turns, because an overflow affects every watcher.
struct Fixture {
    dir: TempDir,
    watcher: Watcher<u8>,
    _turn: std::sync::MutexGuard<'static, ()>,
}

impl Fixture {
    fn new() -> Self {
        static TURN: Mutex<()> = Mutex::new(());
        Self {
            _turn: lock(&TURN),
            dir: TempDir::new(),
            watcher: Watcher::default(),
        }
    }

    fn write(&self, name: &str) {
        fs::write(self.dir.join(name), "text").unwrap();
    }

    fn rename(&self, from: &str, to: &str) {
        fs::rename(self.dir.join(from), self.dir.join(to)).unwrap();
    }

    fn watch(&self, key: u8, name: &str) -> Watch {
        self.watcher.path(key, &self.dir.join(name), Depth::Entries)
    }

    /// Returns the keys for all events so far. Each of the two sources keeps its events in order,
    /// so a last one from each marks the end.
    fn keys(&self) -> Vec<u8> {
        for depth in [Depth::Entries, Depth::Contents] {
            let (dir, marker) = (TempDir::new(), Watcher::default());
            let _watch = marker.path((), &dir, depth);
            fs::create_dir(dir.join("marker")).unwrap();
            changed(&marker);
        }
        self.watcher.take().into_iter().collect()
    }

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
fn a_path_is_followed_through_creation_replacement_and_deletion() {
    let f = Fixture::new();
    let steps: [&dyn Fn(); 9] = [
        &|| fs::create_dir(f.dir.join("d")).unwrap(),
        &|| f.write("d/a"),
        &|| f.write("d/a"),
        &|| {
            f.write("new");
            f.rename("new", "d/a");
        },
        &|| {
            fs::hard_link(f.dir.join("d/a"), f.dir.join("hard")).unwrap();
            f.keys();
            f.write("hard");
        },
        &|| f.rename("d", "e"),
        &|| symlink("e", f.dir.join("d")).unwrap(),
        &|| f.write("e/a"),
        &|| fs::remove_dir_all(f.dir.join("e")).unwrap(),
    ];
    for (index, step) in steps.into_iter().enumerate() {
        let watch = f.watch(1, "d/a");
        watch.check().unwrap();
        step();
        assert_eq!(f.keys(), [1], "step {index}");
    }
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
fn two_names_of_a_file_share_a_watch() {
    let f = Fixture::new();
    f.write("a");
    fs::hard_link(f.dir.join("a"), f.dir.join("b")).unwrap();
    let (first, _second) = (f.watch(1, "a"), f.watch(2, "b"));
    f.write("a");
    assert_eq!(f.keys(), [1, 2]);
    drop(first);
    f.write("a");
    assert_eq!(f.keys(), [2]);
}

#[test]
fn a_renamed_and_a_recreated_directory_keep_their_own_watches() {
    let f = Fixture::new();
    let watch = |key, name| f.watcher.directory(&f.dir.join(name), &[(None, key)]);
    fs::create_dir_all(f.dir.join("d/sub")).unwrap();
    let old = (f.watch(0, "d"), watch(1, "d/sub"));
    f.rename("d", "e");
    assert_eq!(f.keys(), [0, 1]);
    fs::create_dir_all(f.dir.join("d/sub")).unwrap();
    let _new = [watch(2, "e/sub"), watch(3, "d/sub")];
    drop(old);
    f.keys();
    f.write("e/sub/a");
    assert_eq!(f.keys(), [2]);
    f.write("d/sub/a");
    assert_eq!(f.keys(), [3]);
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

#[test]
fn a_refused_watch_says_why() {
    let f = Fixture::new();
    let missing = f.watcher.removals(1, &f.dir.join("missing"));
    assert_eq!(missing.check().unwrap_err().kind(), io::ErrorKind::NotFound);
    assert!(!missing.is_limited());
    assert!(Watcher::exhausted().removals((), &f.dir).is_limited());
    symlink("loop", f.dir.join("loop")).unwrap();
    f.watch(1, "loop").check().unwrap();
    symlink(".", f.dir.join("link")).unwrap();
    let link = f.watcher.directory(&f.dir.join("link"), &[(None, 1)]);
    assert_eq!(
        link.check().unwrap_err().kind(),
        io::ErrorKind::NotADirectory
    );
}
