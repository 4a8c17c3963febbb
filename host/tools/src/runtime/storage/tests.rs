use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use super::*;
use crate::packages::package::Package;
use crate::permissions::testing::MANIFEST;
use crate::testing::TempDir;

const VERSION_1: &[u8] = include_bytes!("../../../../../tests/data/tool-storage-1/values");

struct Tool {
    _root: TempDir,
    owner: Arc<Owner>,
}

impl Tool {
    fn new() -> Self {
        let root = TempDir::new();
        let package = Arc::new(Package::new("aa".into(), MANIFEST.into()).unwrap());
        let owner = Arc::new(Owner::new(root.path(), Path::new("/t.wasm"), package));
        Self { _root: root, owner }
    }

    fn with_file(bytes: &[u8]) -> Self {
        let tool = Self::new();
        fs::create_dir(tool.owner.directory()).unwrap();
        fs::write(tool.file(), bytes).unwrap();
        tool
    }

    fn instance(&self) -> Storage {
        Storage::new(Some(Arc::clone(&self.owner)))
    }

    fn file(&self) -> PathBuf {
        self.owner.directory().join("values")
    }
}

fn name(project: &str, key: &str) -> Name {
    (project.into(), key.into())
}

fn keys(storage: &mut Storage) -> Vec<String> {
    storage.keys(&name("", "")).unwrap()
}

fn store(storage: &mut Storage, key: &str, len: usize) -> Result {
    storage.store(name("", key), Some(vec![7; len]))
}

#[tokio::test]
async fn instances_see_each_others_saved_values_and_lose_none() {
    let tool = Tool::new();
    let [mut first, mut second, mut crashed] = [(); 3].map(|()| tool.instance());
    store(&mut first, "a", 1).unwrap();
    store(&mut second, "b", 1).unwrap();
    store(&mut crashed, "c", 1).unwrap();
    assert_eq!(keys(&mut second), ["b"]);
    let (left, right) = tokio::join!(first.save(), second.save());
    assert!(left.is_empty() && right.is_empty());
    assert_eq!(keys(&mut first), ["a", "b"]);
    assert_eq!(keys(&mut crashed), ["a", "b", "c"]);
    second.store(name("", "a"), None).unwrap();
    second.save().await;
    assert_eq!(keys(&mut tool.instance()), ["b"]);
    let mode = |path: PathBuf| path.metadata().unwrap().mode() & 0o777;
    let modes = [tool.file(), tool.owner.directory()].map(mode);
    assert_eq!(modes, [0o600, 0o700]);
}

#[tokio::test]
async fn a_full_store_can_still_shrink() {
    let tool = Tool::new();
    let [mut first, mut second] = [(); 2].map(|()| tool.instance());
    store(&mut first, "a", QUOTA_LEN - OVERHEAD_LEN - 1).unwrap();
    assert!(store(&mut first, "b", 0).unwrap_err().is(Code::Limit));
    store(&mut first, "a", 1).unwrap();
    first.save().await;
    assert!(store(&mut second, "b", QUOTA_LEN - 2 * OVERHEAD_LEN).is_err());
    store(&mut second, "b", 0).unwrap();
}

#[tokio::test]
async fn the_first_format_is_read_and_written() {
    let tool = Tool::with_file(VERSION_1);
    let mut storage = tool.instance();
    assert_eq!(keys(&mut storage), ["empty", "word/naïve"]);
    assert_eq!(storage.keys(&name("", "w")).unwrap(), ["word/naïve"]);
    let value = storage.load(&name("/src/app", "bytes")).unwrap();
    assert_eq!(value, Some(vec![0, 255, 10]));
    assert_eq!(storage.load(&name("", "bytes")).unwrap(), None);
    for value in [None, Some(Vec::new())] {
        storage.store(name("", "empty"), value).unwrap();
        storage.save().await;
    }
    assert_eq!(fs::read(tool.file()).unwrap(), VERSION_1);
}

#[tokio::test]
async fn a_damaged_file_is_set_aside() {
    let mut flipped = VERSION_1.to_vec();
    *flipped.last_mut().unwrap() ^= 1;
    for bytes in [&flipped[..], &VERSION_1[..60], b"", b"text"] {
        let tool = Tool::with_file(bytes);
        let mut storage = tool.instance();
        store(&mut storage, "new", 1).unwrap();
        let warnings = storage.save().await;
        let (_, aside) = warnings[0].split_once("now in ").unwrap();
        assert_eq!(fs::read(aside).unwrap(), bytes);
        assert_eq!(keys(&mut tool.instance()), ["new"]);
    }
}

#[tokio::test]
async fn a_newer_file_is_left_alone_and_a_failed_save_is_reported() {
    let (tool, newer) = (Tool::new(), b"apex tool storage 2\n");
    let mut storage = tool.instance();
    store(&mut storage, "a", 1).unwrap();
    apex_sys::private::replace(&tool.file(), &[newer]).unwrap();
    assert!(storage.save().await[0].starts_with("cannot save"));
    let error = store(&mut storage, "a", 1).unwrap_err();
    assert!(error.message.contains("newer version"), "{error:?}");
    assert_eq!(fs::read(tool.file()).unwrap(), newer);
}

#[tokio::test]
async fn a_replay_keeps_its_values_in_memory() {
    let mut storage = Storage::new(None);
    store(&mut storage, "a", 1).unwrap();
    assert!(storage.save().await.is_empty());
    assert_eq!(keys(&mut storage), ["a"]);
}

#[test]
fn secrets_of_version_1_open_only_with_their_key_and_in_their_own_directory() {
    let bytes = include_bytes!("../../../../../tests/data/tool-secrets-1/secrets");
    for (owner, has_key, opens) in [
        ("a.b-fixture", true, true),
        ("a.b-fixture", false, false),
        ("a.b-other", true, false),
    ] {
        let root = TempDir::new();
        let directory = root.path().join(owner);
        let path = directory.join("secrets");
        apex_sys::private::replace(&path, &[bytes]).unwrap();
        if has_key {
            let file = fs::File::open(path).unwrap();
            apex_sys::attributes::write_extended(&file, "user.apex.key", &[7; 32]).unwrap();
        }
        let mut read = Snapshot::read(&directory, Kind::Secrets).unwrap();
        assert_eq!(
            read.values.remove(&name("", "key")),
            opens.then(|| b"example".to_vec())
        );
        assert_eq!(read.set_aside.is_none(), opens);
    }
}

#[tokio::test]
async fn the_next_instance_has_the_secrets_but_not_as_values() {
    let tool = Tool::new();
    let secrets = || Storage::for_secrets(Some(Arc::clone(&tool.owner)));
    let mut first = secrets();
    store(&mut first, "key", 9).unwrap();
    assert!(first.save().await.is_empty());
    assert_eq!(secrets().load(&name("", "key")).unwrap(), Some(vec![7; 9]));
    assert!(keys(&mut tool.instance()).is_empty());
}
