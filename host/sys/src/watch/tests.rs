#[cfg(all(target_os = "linux", not(feature = "portable")))]
mod inotify;

use std::fs;
use std::os::unix::fs::symlink;
use std::pin::pin;
use std::task::{Context, Wake};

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
        let sources: [fn(&Watcher, &Path) -> Watch; 2] = [
            |marker, dir| marker.path((), dir, Depth::Entries),
            |marker, dir| marker.directory(dir, &[(None, ())]),
        ];
        for watch in sources {
            let (dir, marker) = (TempDir::new(), Watcher::default());
            let _watch = watch(&marker, &dir);
            fs::create_dir(dir.join("marker")).unwrap();
            changed(&marker);
        }
        self.watcher.take().into_iter().collect()
    }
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
fn only_a_watch_of_contents_reports_a_write_in_a_directory() {
    let f = Fixture::new();
    f.write("a");
    let _watches = [
        f.watch(1, ""),
        f.watcher.path(2, &f.dir, Depth::Contents),
        f.watcher.removals(3, &f.dir),
    ];
    f.keys();
    f.write("a");
    assert_eq!(f.keys(), [2]);
    fs::read(f.dir.join("a")).unwrap();
    assert_eq!(f.keys(), []);
    f.rename("a", "b");
    assert_eq!(f.keys(), [1, 2, 3]);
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
    // Only an event tells the watches below a rename of it, and a polled path has no events.
    let above = match IS_PORTABLE {
        true => watch(0, "d"),
        false => f.watch(0, "d"),
    };
    let old = (above, watch(1, "d/sub"));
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
