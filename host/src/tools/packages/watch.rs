//! The plugin directories: which tools lie there, told when they have come to rest.
//!
//! 1. The kernel says that something happened, never what: after every burst of events the
//!    directories are looked at as they are, so that no event can be missed or misread.
//! 2. A file counts once two looks in a row found the same length, time and inode; one that goes
//!    away counts as gone likewise. A slow copy is seen when it is done.
//! 3. Each state of a file is read and told once; a broken file is left until it changes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Read as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use apex_sys::watch::{Depth, Watch, Watcher};
use tokio::sync::{mpsc, watch};

use super::sections;
use crate::tools::{hash, limits};

/// What the watch tells.
#[derive(Clone, Debug)]
pub enum Sighting {
    /// A component is new or has changed, or its manifest has.
    Found(Found),
    /// It is no longer there.
    Gone(PathBuf),
    /// Everything that was there when this look was asked for has been told.
    Settled(u64),
}

/// A component at rest.
#[derive(Clone, Debug)]
pub struct Found {
    /// Where.
    pub path: PathBuf,
    /// Which of the directories it is in, the first being 0.
    pub rank: usize,
    /// Its bytes and its manifest, or why they cannot be had.
    pub contents: Result<Contents, String>,
}

/// What stands in a component's file and beside it.
#[derive(Clone, Debug)]
pub struct Contents {
    /// The component.
    pub bytes: Arc<[u8]>,
    /// Of those bytes, in hex.
    pub sha256: String,
    /// The text of the manifest, or why it cannot be had.
    pub manifest: Result<String, String>,
}

/// Tells of everything in the directories, then of every change, until nobody listens.
///
/// `asked` counts the looks that somebody wants at once; each is answered by [`Sighting::Settled`].
pub async fn watch(
    dirs: Vec<PathBuf>,
    mut asked: watch::Receiver<u64>,
    sightings: mpsc::UnboundedSender<Sighting>,
) {
    let watcher = Watcher::default();
    let mut looks = Looks::default();
    let mut look_asked = *asked.borrow_and_update();
    let mut start = Some(crate::clock::unix_time());
    while !sightings.is_closed() {
        let looked = tokio::task::spawn_blocking({
            let (dirs, watcher) = (dirs.clone(), watcher.clone());
            let start = start.take();
            move || {
                if let Some(now) = start {
                    looks.accept_old_files(&dirs, now);
                }
                looks.renew_watches(&dirs, &watcher);
                let told = looks.look(&dirs);
                (looks, told)
            }
        });
        let Ok((next_looks, (mut told, is_at_rest))) = looked.await else {
            return;
        };
        looks = next_looks;
        // The first component starts compiling before the others are queued.
        told.sort_by_key(|sighting| match sighting {
            Sighting::Found(found) => found.contents.as_ref().map_or(0, |file| file.bytes.len()),
            Sighting::Gone(_) | Sighting::Settled(_) => 0,
        });
        for sighting in told {
            if sightings.send(sighting).is_err() {
                return;
            }
        }
        if !is_at_rest {
            tokio::time::sleep(Duration::from_millis(limits::STABLE_MS)).await;
            continue;
        }
        if sightings.send(Sighting::Settled(look_asked)).is_err() {
            return;
        }
        let is_told_all = looks.watches.iter().all(|watch| watch.check().is_ok());
        tokio::select! {
            () = event(&watcher, is_told_all) => {}
            changed = asked.changed() => if changed.is_err() { return },
            () = sightings.closed() => return,
        }
        look_asked = *asked.borrow_and_update();
    }
}

/// Waits for an event and the end of its burst; for a moment only where events may be missed.
async fn event(watcher: &Watcher, is_told_all: bool) {
    if is_told_all {
        watcher.changed().await;
        return quiet(watcher).await;
    }
    let poll = Duration::from_millis(limits::POLL_MS);
    if tokio::time::timeout(poll, watcher.changed()).await.is_ok() {
        quiet(watcher).await;
    }
}

/// Waits until there has been no event for a moment, but not for ever.
async fn quiet(watcher: &Watcher) {
    /// A directory that is written to all the time is looked at this often.
    const BURSTS: u32 = 10;
    let moment = Duration::from_millis(limits::DEBOUNCE_MS);
    for _ in 0..BURSTS {
        if tokio::time::timeout(moment, watcher.changed())
            .await
            .is_err()
        {
            return;
        }
    }
}

/// What tells one state of a file from another without reading it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Stamp {
    len: u64,
    modified: (i64, i64),
    changed: (i64, i64),
    inode: (u64, u64),
}

impl Stamp {
    fn of(path: &Path) -> Option<Self> {
        let found = fs::metadata(path).ok()?;
        Some(Self {
            len: found.len(),
            modified: (found.mtime(), found.mtime_nsec()),
            changed: (found.ctime(), found.ctime_nsec()),
            inode: (found.dev(), found.ino()),
        })
    }
}

/// A component and its manifest, as a look finds them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Pair {
    rank: usize,
    component: Option<Stamp>,
    manifest: Option<Stamp>,
}

/// All looks so far.
#[derive(Debug, Default)]
struct Looks {
    last: BTreeMap<PathBuf, Pair>,
    told: BTreeMap<PathBuf, Pair>,
    /// The components and manifests that are symbolic links. Their targets need watches too.
    links: BTreeSet<PathBuf>,
    watches: Vec<Watch>,
}

impl Looks {
    fn renew_watches(&mut self, dirs: &[PathBuf], watcher: &Watcher) {
        let watch = |path: &PathBuf| watcher.path((), path, Depth::Contents);
        self.watches = dirs.iter().chain(&self.links).map(watch).collect();
    }

    /// Lets files that have not changed lately count at the first look, which speeds up the start.
    fn accept_old_files(&mut self, dirs: &[PathBuf], now: Duration) {
        let cutoff = now.saturating_sub(Duration::from_millis(limits::DEBOUNCE_MS));
        let cutoff = (
            cutoff.as_secs().cast_signed(),
            i64::from(cutoff.subsec_nanos()),
        );
        self.look(dirs);
        self.last.retain(|_, pair| {
            let mut stamps = pair.component.iter().chain(&pair.manifest);
            stamps.all(|stamp| stamp.changed < cutoff)
        });
    }

    /// Looks at the directories; returns what is to be told and whether everything is at rest.
    fn look(&mut self, dirs: &[PathBuf]) -> (Vec<Sighting>, bool) {
        let watched_links = std::mem::take(&mut self.links);
        let mut now = BTreeMap::new();
        for (rank, dir) in dirs.iter().enumerate() {
            self.look_at(dir, rank, &mut now);
        }
        let mut is_at_rest = now == self.last && self.links == watched_links;
        let mut sightings = Vec::new();
        for (path, pair) in &now {
            if self.last.get(path) != Some(pair) || self.told.get(path) == Some(pair) {
                continue;
            }
            let contents = read(path);
            if self.pair(path, pair.rank) == *pair {
                self.told.insert(path.clone(), *pair);
                let found = Found {
                    path: path.clone(),
                    rank: pair.rank,
                    contents,
                };
                sightings.push(Sighting::Found(found));
            } else {
                is_at_rest = false;
            }
        }
        let is_gone = |path: &&PathBuf| !now.contains_key(*path) && !self.last.contains_key(*path);
        let gone: BTreeSet<PathBuf> = self.told.keys().filter(is_gone).cloned().collect();
        self.told.retain(|path, _| !gone.contains(path));
        sightings.extend(gone.into_iter().map(Sighting::Gone));
        self.last = now;
        (sightings, is_at_rest)
    }

    fn look_at(&mut self, dir: &Path, rank: usize, now: &mut BTreeMap<PathBuf, Pair>) {
        let Ok(entries) = fs::read_dir(dir) else {
            return;
        };
        let paths = entries.flatten().map(|entry| entry.path());
        for path in paths.filter(|path| is_component(path)) {
            if now.len() >= limits::TOOL_COUNT_MAX {
                return;
            }
            let pair = self.pair(&path, rank);
            now.entry(path).or_insert(pair);
        }
    }

    fn pair(&mut self, path: &Path, rank: usize) -> Pair {
        let manifest = path.with_extension("toml");
        let links = [path, &manifest]
            .into_iter()
            .filter(|path| path.is_symlink());
        self.links.extend(links.map(Path::to_owned));
        Pair {
            rank,
            component: Stamp::of(path),
            manifest: Stamp::of(&manifest),
        }
    }
}

/// Returns whether a path is a tool's: `NAME.wasm` with a name that can be written in a command.
fn is_component(path: &Path) -> bool {
    let is_wasm = path.extension().is_some_and(|end| end == "wasm");
    let name = path.file_stem().and_then(|name| name.to_str());
    is_wasm
        && name.is_some_and(|name| !name.starts_with('.') && !name.chars().any(char::is_control))
}

/// Reads a component and the manifest beside it, or else the one embedded in it.
///
/// # Errors
/// The component cannot be read.
pub fn read(path: &Path) -> Result<Contents, String> {
    let bytes = read_regular(path, limits::COMPONENT_LEN_MAX)
        .map_err(|error| format!("it cannot be read: {error}"))?;
    let sha256 = hash::sha256(&bytes);
    let manifest_path = path.with_extension("toml");
    let manifest = match read_regular(&manifest_path, limits::MANIFEST_LEN_MAX) {
        Ok(text) => manifest_text(&text),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let name = manifest_path.file_name().unwrap_or_default().display();
            embedded_manifest(&bytes)
                .unwrap_or_else(|| Err(format!("it has no manifest; write {name} beside it")))
        }
        Err(error) => Err(format!("its manifest cannot be read: {error}")),
    };
    Ok(Contents {
        bytes: bytes.into(),
        sha256,
        manifest,
    })
}

pub(crate) fn embedded_manifest(component: &[u8]) -> Option<Result<String, String>> {
    sections::manifest(component).map(manifest_text)
}

fn manifest_text(bytes: &[u8]) -> Result<String, String> {
    let len_max = limits::MANIFEST_LEN_MAX;
    if bytes.len() as u64 > len_max {
        return Err(format!("its manifest is longer than {len_max} bytes"));
    }
    String::from_utf8(bytes.to_vec()).map_err(|_| "its manifest is not UTF-8".to_owned())
}

/// Reads a regular file of at most so many bytes, without waiting on anything else.
fn read_regular(path: &Path, len_max: u64) -> io::Result<Vec<u8>> {
    let no_wait = rustix::fs::OFlags::NONBLOCK.bits().cast_signed();
    let file = fs::OpenOptions::new()
        .read(true)
        .custom_flags(no_wait)
        .open(path)?;
    let found = file.metadata()?;
    if !found.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    if found.len() > len_max {
        return Err(io::Error::other(format!(
            "it is longer than {len_max} bytes"
        )));
    }
    let mut bytes = Vec::with_capacity(usize::try_from(found.len()).unwrap_or(0));
    file.take(len_max + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > len_max {
        return Err(io::Error::other(format!(
            "it is longer than {len_max} bytes"
        )));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Dir(PathBuf);

    impl Dir {
        fn new() -> Self {
            let dir = std::env::temp_dir().join(format!("apex-watch-{}", uuid::Uuid::new_v4()));
            fs::create_dir(&dir).unwrap();
            Self(dir)
        }

        fn write(&self, name: &str, text: &str) -> PathBuf {
            let path = self.0.join(name);
            fs::write(&path, text).unwrap();
            path
        }
    }

    impl Drop for Dir {
        fn drop(&mut self) {
            drop(fs::remove_dir_all(&self.0));
        }
    }

    /// Looks until everything is at rest, and returns all that was told.
    fn settle(looks: &mut Looks, dir: &Dir) -> Vec<Sighting> {
        let mut all = Vec::new();
        for _ in 0..9 {
            let (told, is_at_rest) = looks.look(std::slice::from_ref(&dir.0));
            all.extend(told);
            if is_at_rest {
                return all;
            }
        }
        panic!("never at rest");
    }

    #[test]
    fn a_file_counts_when_two_looks_agree() {
        let dir = Dir::new();
        let mut looks = Looks::default();
        assert!(settle(&mut looks, &dir).is_empty());
        let path = dir.write("t.wasm", "half");
        assert!(looks.look(std::slice::from_ref(&dir.0)).0.is_empty());
        dir.write("t.wasm", "half and the rest");
        assert!(
            looks.look(std::slice::from_ref(&dir.0)).0.is_empty(),
            "it still grows"
        );
        let told = settle(&mut looks, &dir);
        let [Sighting::Found(found)] = told.as_slice() else {
            panic!("{told:?}")
        };
        assert_eq!(found.path, path);
        let contents = found.contents.as_ref().unwrap();
        assert_eq!(&*contents.bytes, b"half and the rest");
        assert!(contents.manifest.as_ref().unwrap_err().contains("t.toml"));
    }

    #[test]
    fn only_an_old_file_counts_at_the_first_look() {
        let dir = Dir::new();
        dir.write("t.wasm", "x");
        let dirs = std::slice::from_ref(&dir.0);
        for (now, expected) in [(0, 0), (1 << 40, 1)] {
            let mut looks = Looks::default();
            looks.accept_old_files(dirs, Duration::from_secs(now));
            assert_eq!(looks.look(dirs).0.len(), expected);
        }
    }

    #[test]
    fn each_state_is_told_once() {
        let dir = Dir::new();
        let mut looks = Looks::default();
        dir.write("t.wasm", "x");
        dir.write("t.toml", "y");
        dir.write("other.txt", "z");
        dir.write(".apex-temp.wasm", "z");
        assert_eq!(settle(&mut looks, &dir).len(), 1);
        assert!(settle(&mut looks, &dir).is_empty());
        dir.write("t.toml", "another manifest");
        assert_eq!(settle(&mut looks, &dir).len(), 1);
        fs::remove_file(dir.0.join("t.wasm")).unwrap();
        let told = settle(&mut looks, &dir);
        assert!(told.is_empty() || matches!(told.as_slice(), [Sighting::Gone(_)]));
        let told = [told, settle(&mut looks, &dir)].concat();
        assert!(matches!(told.as_slice(), [Sighting::Gone(_)]), "{told:?}");
        assert!(settle(&mut looks, &dir).is_empty());
    }

    #[test]
    fn what_is_no_file_is_told_with_the_reason() {
        let dir = Dir::new();
        let mut looks = Looks::default();
        fs::create_dir(dir.0.join("d.wasm")).unwrap();
        std::os::unix::fs::symlink("/nowhere", dir.0.join("l.wasm")).unwrap();
        let told = settle(&mut looks, &dir);
        assert_eq!(told.len(), 2);
        for sighting in told {
            let Sighting::Found(found) = sighting else {
                panic!()
            };
            assert!(found.contents.unwrap_err().contains("cannot be read"));
        }
        assert_eq!(looks.links.len(), 1);
    }

    #[tokio::test]
    async fn a_dropped_file_is_told_by_the_kernel() {
        let dir = Dir::new();
        let (sender, mut sightings) = mpsc::unbounded_channel();
        let (asked, asked_receiver) = watch::channel(0);
        let task = tokio::spawn(watch(vec![dir.0.clone()], asked_receiver, sender));
        assert!(matches!(sightings.recv().await, Some(Sighting::Settled(0))));
        let path = dir.write("t.wasm", "x");
        let Some(Sighting::Found(found)) = sightings.recv().await else {
            panic!()
        };
        assert_eq!(found.path, path);
        assert!(matches!(sightings.recv().await, Some(Sighting::Settled(0))));
        fs::remove_file(&path).unwrap();
        assert!(matches!(sightings.recv().await, Some(Sighting::Gone(gone)) if gone == path));
        asked.send(1).unwrap();
        while !matches!(sightings.recv().await, Some(Sighting::Settled(1))) {}
        drop(sightings);
        task.await.unwrap();
    }
}
