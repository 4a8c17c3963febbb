//! Watches the plugin directories, and reports each tool once its files are stable.
//!
//! 1. A kernel event only triggers a scan of the directories, so no event can be missed or misread.
//! 2. A file is stable, or gone, once two scans in a row agree. A slow copy is reported at its end.
//! 3. Each state of a file is read and reported once, so a broken file is left until it changes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use apex_daemon::tasks;
use apex_sys::file::read_bounded;
use apex_sys::watch::{Depth, Watch, Watcher};
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

use super::receipts::{Receipts, Stamp};
use super::{data, packing, script, sections};
use crate::{hash, limits};

/// The scans in a row after which a file that keeps changing no longer holds up the others.
const UNSTABLE_SCAN_COUNT_MAX: u32 = 50;

/// The result of a scan.
#[derive(Clone, Debug)]
pub enum WatchEvent {
    /// A component is new or has changed, or its manifest has.
    Found(Found),
    /// A component was removed.
    Gone(PathBuf),
    /// Everything that existed when the scan with this number was requested has been reported,
    /// except files that keep changing.
    Settled(u64),
}

/// A component whose files are stable.
#[derive(Clone, Debug)]
pub struct Found {
    /// The path of the component.
    pub path: PathBuf,
    /// The index of its directory.
    pub rank: usize,
    /// Its bytes and its manifest, or why they cannot be read.
    pub contents: Result<Contents, String>,
}

/// A component with its manifest.
#[derive(Clone, Debug)]
pub struct Contents {
    /// The component.
    pub bytes: Arc<[u8]>,
    /// The hash of the bytes, in hex.
    pub sha256: String,
    /// The text of the manifest, or why it cannot be read.
    pub manifest: Result<String, String>,
}

/// Reports everything in the directories, and then every change, until `events` is closed.
///
/// A new number in `requests` starts a scan at once, which ends with [`WatchEvent::Settled`].
pub async fn watch(
    dirs: Vec<PathBuf>,
    requests: watch::Receiver<u64>,
    events: mpsc::UnboundedSender<WatchEvent>,
) {
    watch_with(None, dirs, requests, events).await;
}

/// Like [`watch()`]. With receipts, it reports what [`read_outline`] returns.
pub(crate) async fn watch_with(
    receipts: Option<Receipts>,
    dirs: Vec<PathBuf>,
    mut requests: watch::Receiver<u64>,
    events: mpsc::UnboundedSender<WatchEvent>,
) {
    let mut scanner = Scanner::new(dirs);
    scanner.receipts = receipts;
    let mut request = *requests.borrow_and_update();
    let mut start = Some(apex_daemon::clock::unix_time());
    let mut unstable_count = 0;
    while !events.is_closed() {
        let (start, sender) = (start.take(), events.clone());
        let scan = tasks::run_blocking(move || {
            if let Some(now) = start {
                scanner.accept_old_files(now);
            }
            scanner.renew_watches();
            let (found, is_stable) = scanner.scan();
            found.into_iter().for_each(|it| drop(sender.send(it)));
            (scanner, is_stable)
        });
        let Ok((returned, is_stable)) = scan.await else {
            return;
        };
        scanner = returned;
        if !is_stable && unstable_count < UNSTABLE_SCAN_COUNT_MAX {
            unstable_count += 1;
            tokio::time::sleep(Duration::from_millis(limits::STABLE_MS)).await;
            continue;
        }

        unstable_count = 0;
        drop(events.send(WatchEvent::Settled(request)));
        tokio::select! {
            () = tokio::time::sleep(Duration::from_millis(limits::STABLE_MS)), if !is_stable => {}
            () = scanner.changed() => {}
            changed = requests.changed() => if changed.is_err() { return },
            () = events.closed() => return,
        }
        request = *requests.borrow_and_update();
    }
}

/// The index of a component's directory, and the stamps of the component, its manifest and the
/// files that this names. A script has the engine's stamp instead, so that it loads once that is
/// installed.
type Stamps = (usize, Vec<Option<Stamp>>);

#[derive(Debug, Default)]
struct Scanner {
    receipts: Option<Receipts>,
    dirs: Vec<PathBuf>,
    previous: BTreeMap<PathBuf, Stamps>,
    reported: BTreeMap<PathBuf, Stamps>,
    /// The components and manifests that are symbolic links. Their targets need watches too.
    links: BTreeSet<PathBuf>,
    /// The files that manifests name, which are no tools and may be in other directories.
    parts: BTreeSet<PathBuf>,
    watcher: Watcher,
    watches: Vec<Watch>,
}

impl Scanner {
    fn new(dirs: Vec<PathBuf>) -> Self {
        Self {
            dirs,
            ..Self::default()
        }
    }

    fn renew_watches(&mut self) {
        let watch = |path: &PathBuf| self.watcher.path((), path, Depth::Contents);
        let paths = self.dirs.iter().chain(&self.links).chain(&self.parts);
        self.watches = paths.map(watch).collect();
    }

    /// Waits for the end of a burst of events. If a path cannot be watched, polls as well.
    async fn changed(&self) {
        /// A directory that never gets quiet is scanned after this many events.
        const EVENT_COUNT_MAX: u32 = 10;
        let event_within = |ms| timeout(Duration::from_millis(ms), self.watcher.changed());
        if self.watches.iter().all(|watch| watch.check().is_ok()) {
            self.watcher.changed().await;
        } else if event_within(limits::POLL_MS).await.is_err() {
            return;
        }
        for _ in 0..EVENT_COUNT_MAX {
            if event_within(limits::DEBOUNCE_MS).await.is_err() {
                return;
            }
        }
    }

    /// Treats files that have not changed lately as stable at the first scan, for a faster start.
    fn accept_old_files(&mut self, now: Duration) {
        let time = now.saturating_sub(Duration::from_millis(limits::DEBOUNCE_MS));
        let is_old = |stamp: &Stamp| stamp.is_before(time);
        let mut old = self.list();
        old.retain(|_, (_, stamps)| stamps.iter().flatten().all(is_old));
        self.previous = old;
    }

    /// Returns the events since the last scan, and whether all files are stable.
    fn scan(&mut self) -> (Vec<WatchEvent>, bool) {
        let watched_links = std::mem::take(&mut self.links);
        let watched_parts = std::mem::take(&mut self.parts);
        let now = self.list();
        let is_watched = self.links == watched_links && self.parts == watched_parts;
        let mut is_stable = now == self.previous && is_watched;
        let is_gone = |path: &PathBuf| !now.contains_key(path) && !self.previous.contains_key(path);
        let gone = self.reported.extract_if(.., |path, _| is_gone(path));
        let gone: Vec<_> = gone.map(|(path, _)| path).collect();
        // A file that a removed one has hidden is reported again.
        let was_hidden = |path: &Path| {
            now.contains_key(path) && gone.iter().any(|it| it.file_stem() == path.file_stem())
        };
        self.reported.retain(|path, _| !was_hidden(path));
        let mut found = Vec::new();
        for (path, stamps) in &now {
            if self.previous.get(path) != Some(stamps) || self.reported.get(path) == Some(stamps) {
                continue;
            }
            let contents = match &self.receipts {
                Some(receipts) => read_outline(receipts, path),
                None => read(path),
            };
            let (path, rank) = (path.clone(), stamps.0);
            if self.stamps(&path, rank) != *stamps {
                is_stable = false;
                continue;
            }
            self.reported.insert(path.clone(), stamps.clone());
            found.push(Found {
                path,
                rank,
                contents,
            });
        }
        // The first component starts compiling before the others are queued.
        found.sort_by_key(|it| now[&it.path].1[0].map(|stamp| stamp.len));
        let mut events: Vec<_> = gone.into_iter().map(WatchEvent::Gone).collect();
        events.extend(found.into_iter().map(WatchEvent::Found));
        self.previous = now;
        (events, is_stable)
    }

    fn list(&mut self) -> BTreeMap<PathBuf, Stamps> {
        let mut components = BTreeMap::new();
        for (rank, dir) in self.dirs.clone().iter().enumerate() {
            for path in candidates(dir) {
                if components.len() < limits::TOOL_COUNT_MAX {
                    let stamps = self.stamps(&path, rank);
                    components.entry(path).or_insert(stamps);
                }
            }
        }
        let is_part = |path: &Path| path.canonicalize().is_ok_and(|it| self.parts.contains(&it));
        components.retain(|path, _| self.parts.is_empty() || !is_part(path));
        components
    }

    fn stamps(&mut self, component: &Path, rank: usize) -> Stamps {
        let companion = if script::is_script(component) {
            script::find_engine().unwrap_or_default()
        } else {
            component.with_extension("toml")
        };
        let parts = packing::files_of(&component.with_extension(packing::EXTENSION));
        let paths = [component.to_owned(), companion];
        let links = paths.iter().filter(|path| path.is_symlink());
        self.links.extend(links.cloned());
        let stamps = paths
            .iter()
            .chain(&parts)
            .map(|path| Stamp::of(path))
            .collect();
        self.parts.extend(parts);
        (rank, stamps)
    }
}

/// Returns the components and scripts in these directories.
pub(crate) fn tool_files(dirs: &[PathBuf]) -> Vec<PathBuf> {
    Scanner::new(dirs.to_vec()).list().into_keys().collect()
}

/// Returns whether [`tool_files`] would find any, without looking at the others.
pub(crate) fn has_tools(dirs: &[PathBuf]) -> bool {
    dirs.iter().any(|dir| candidates(dir).next().is_some())
}

/// Returns the files in a directory that are tools, unless they are parts of a package there.
fn candidates(dir: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    entries
        .map(|entry| entry.path())
        .filter(|path| is_tool(path))
}

/// Returns whether a path is `NAME.wasm`, `NAME.js` or a package's `NAME.toml`, with a name that
/// can be used in a command.
pub(super) fn is_tool(path: &Path) -> bool {
    let is_wasm = path.extension().is_some_and(|end| end == "wasm");
    let name = path.file_stem().and_then(|name| name.to_str());
    name.is_some_and(|name| !name.starts_with('.') && !name.chars().any(char::is_control))
        && (is_wasm || script::is_script(path) || is_lone_manifest(path))
}

/// Returns whether a path is a manifest with data, and without a component.
pub(super) fn is_lone_manifest(path: &Path) -> bool {
    packing::is_manifest(path)
        && path.with_extension("wasm").symlink_metadata().is_err()
        && packing::text_with_data(path).is_some()
}

/// Reads a component and the manifest beside it, or else the one embedded in it. A script's
/// manifest is its header. A package with data comes [packed](packing).
///
/// # Errors
/// The component cannot be read.
pub fn read(path: &Path) -> Result<Contents, String> {
    let unreadable = |error| format!("it cannot be read: {error}");
    if script::is_script(path) {
        let bytes = read_bounded(path, limits::SCRIPT_LEN_MAX).map_err(unreadable)?;
        return Ok(Contents::new(script::manifest(path, &bytes), bytes));
    }

    let bytes = match packing::is_manifest(path) {
        true => fs::metadata(path).map(|_| sections::EMPTY_COMPONENT.to_vec()),
        false => read_bounded(path, limits::COMPONENT_LEN_MAX),
    };
    let bytes = bytes.map_err(unreadable)?;
    let manifest = component_manifest(path, &bytes);

    let beside = path.with_extension(packing::EXTENSION);
    let packed = match &manifest {
        Ok(text) if data::is_mentioned(text) && beside.exists() => {
            packing::pack(&bytes, &beside, text)?
        }
        _ => None,
    };
    Ok(Contents::new(manifest, packed.unwrap_or(bytes)))
}

impl Contents {
    fn new(manifest: Result<String, String>, bytes: Vec<u8>) -> Self {
        Self {
            sha256: hash::sha256(&bytes),
            manifest,
            bytes: bytes.into(),
        }
    }
}

/// Like [`read`], but leaves out a component's code, and reads its file only if that has changed.
pub(crate) fn read_outline(receipts: &Receipts, path: &Path) -> Result<Contents, String> {
    let has_data = || packing::text_with_data(&path.with_extension(packing::EXTENSION)).is_some();
    if script::is_script(path) || has_data() {
        return read(path);
    }
    let outline = receipts.outline(path);
    let (sha256, bytes) = outline.map_err(|error| format!("it cannot be read: {error}"))?;
    Ok(Contents {
        sha256,
        manifest: component_manifest(path, &bytes),
        bytes: bytes.into(),
    })
}

/// Reads the WebAssembly file with this hash, to which grants are bound.
pub(crate) fn read_version(path: &Path, sha256: &str) -> Result<Arc<[u8]>, String> {
    let contents = read(path)?;
    if contents.sha256 != sha256 {
        return Err("its file changed before it was compiled".into());
    }
    Ok(contents.bytes)
}

fn component_manifest(path: &Path, bytes: &[u8]) -> Result<String, String> {
    let manifest_path = path.with_extension("toml");
    match read_bounded(&manifest_path, limits::MANIFEST_LEN_MAX) {
        Ok(text) => manifest_text(&text),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let name = manifest_path.file_name().unwrap_or_default().display();
            embedded_manifest(bytes)
                .unwrap_or_else(|| Err(format!("it has no manifest; write {name} beside it")))
        }
        Err(error) => Err(format!("its manifest cannot be read: {error}")),
    }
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

#[cfg(test)]
mod tests {
    use super::WatchEvent::{Found, Gone, Settled};
    use super::*;
    use crate::testing::TempDir;

    fn write(dir: &TempDir, name: &str, text: &str) -> PathBuf {
        let path = dir.path().join(name);
        fs::write(&path, text).unwrap();
        path
    }

    fn scanner() -> (TempDir, Scanner) {
        let dir = TempDir::new();
        let scanner = Scanner::new(vec![dir.path().into()]);
        (dir, scanner)
    }

    /// Scans until the files are stable, and returns all events.
    fn settle(scanner: &mut Scanner) -> Vec<WatchEvent> {
        let mut all = Vec::new();
        for _ in 0..9 {
            let (events, is_stable) = scanner.scan();
            all.extend(events);
            if is_stable {
                return all;
            }
        }
        panic!("never stable");
    }

    #[test]
    fn a_file_counts_when_two_scans_agree() {
        let (dir, mut scanner) = scanner();
        assert!(settle(&mut scanner).is_empty());
        let path = write(&dir, "t.wasm", "half");
        assert!(scanner.scan().0.is_empty());
        write(&dir, "t.wasm", "half and the rest");
        assert!(scanner.scan().0.is_empty(), "it still grows");
        let events = settle(&mut scanner);
        let [Found(found)] = events.as_slice() else {
            panic!("{events:?}")
        };
        assert_eq!(found.path, path);
        let contents = found.contents.as_ref().unwrap();
        assert_eq!(&*contents.bytes, b"half and the rest");
        assert!(contents.manifest.as_ref().unwrap_err().contains("t.toml"));
    }

    #[test]
    fn only_an_old_file_counts_at_the_first_scan() {
        for (now, expected) in [(0, 0), (1 << 40, 1)] {
            let (dir, mut scanner) = scanner();
            write(&dir, "t.wasm", "x");
            scanner.accept_old_files(Duration::from_secs(now));
            assert_eq!(scanner.scan().0.len(), expected);
        }
    }

    #[test]
    fn each_state_is_reported_once() {
        let (dir, mut scanner) = scanner();
        for name in ["t.wasm", "t.toml", "other.txt", ".apex-temp.wasm"] {
            write(&dir, name, "x");
        }
        assert_eq!(settle(&mut scanner).len(), 1);
        assert!(settle(&mut scanner).is_empty());
        write(&dir, "t.toml", "another manifest");
        assert_eq!(settle(&mut scanner).len(), 1);
        fs::remove_file(dir.path().join("t.wasm")).unwrap();
        let events = [settle(&mut scanner), settle(&mut scanner)].concat();
        assert!(matches!(events.as_slice(), [Gone(_)]), "{events:?}");
        assert!(settle(&mut scanner).is_empty());
    }

    #[test]
    fn a_script_is_reported_again_when_the_component_of_its_name_is_gone() {
        let (dir, mut scanner) = scanner();
        let script = write(&dir, "t.js", "// apex-tool\n// summary = 's'");
        let component = write(&dir, "t.wasm", "x");
        assert_eq!(settle(&mut scanner).len(), 2);
        fs::remove_file(component).unwrap();
        let events = [settle(&mut scanner), settle(&mut scanner)].concat();
        let [Gone(_), Found(found)] = events.as_slice() else {
            panic!("{events:?}")
        };
        assert_eq!(found.path, script);
        assert!(found.contents.as_ref().unwrap().manifest.is_ok());
    }

    #[test]
    fn an_unreadable_path_is_reported_with_the_reason() {
        let (dir, mut scanner) = scanner();
        fs::create_dir(dir.path().join("d.wasm")).unwrap();
        std::os::unix::fs::symlink("/nowhere", dir.path().join("l.wasm")).unwrap();
        let events = settle(&mut scanner);
        assert_eq!(events.len(), 2);
        for event in events {
            let Found(found) = event else { panic!() };
            assert!(found.contents.unwrap_err().contains("cannot be read"));
        }
        assert_eq!(scanner.links.len(), 1);
    }

    #[tokio::test]
    async fn a_kernel_event_starts_a_scan() {
        let dir = TempDir::new();
        let (sender, mut events) = mpsc::unbounded_channel();
        let (requests, receiver) = watch::channel(0);
        let task = tokio::spawn(watch(vec![dir.path().into()], receiver, sender));
        assert!(matches!(events.recv().await, Some(Settled(0))));
        let path = write(&dir, "t.wasm", "x");
        assert!(matches!(events.recv().await, Some(Found(found)) if found.path == path));
        assert!(matches!(events.recv().await, Some(Settled(0))));
        fs::remove_file(&path).unwrap();
        assert!(matches!(events.recv().await, Some(Gone(gone)) if gone == path));
        requests.send(1).unwrap();
        while !matches!(events.recv().await, Some(Settled(1))) {}
        drop(events);
        task.await.unwrap();
    }
}
