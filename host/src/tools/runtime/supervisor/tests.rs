use std::path::Path;

use super::*;
use crate::tools::packages::watch::{Contents, Found};
use crate::tools::runtime::slot::FileState;

const MANIFEST: &str = "id = \"a.b\"\nversion = \"1\"\nsummary = \"\"\n";

/// Returns a supervisor without sessions, and where compilations report.
fn supervisor(dir: &Path) -> (Supervisor, mpsc::UnboundedReceiver<LoadEnd>) {
    let (loads, load_ends) = mpsc::unbounded_channel();
    let config = ToolConfig {
        plugin_dirs: Vec::new(),
        grants_path: dir.join("grants.toml"),
        cache_dir: dir.join("cache"),
        filters_dir: dir.join("filters"),
        starts_dir: dir.join("starting"),
        data_dir: dir.join("data"),
        restart_wait_ms: 1,
    };
    let supervisor = Supervisor {
        keys: watch::Sender::default(),
        trust: TrustStore::beside(&config.grants_path, watch::Sender::new(())),
        loader: Ok(Arc::new(Loader::new(Path::new("/dev/null")).unwrap())),
        config,
        workers: Workers::start().unwrap(),
        loads,
        ends: mpsc::unbounded_channel().0,
        slots: BTreeMap::new(),
        sessions: BTreeMap::new(),
        registry: Registry::default(),
        scripts: Scripts::new(&dir.join("filters")),
        compiles: compile_queue::CompileQueue::default(),
        starts: Starts::new(&dir.join("starting")),
        grants: watch::Sender::new(None),
        asked: watch::channel(0).0,
        waiting: Vec::new(),
    };
    (supervisor, load_ends)
}

fn found(path: &Path, bytes: &[u8], sha256: &str) -> Found {
    Found {
        path: path.to_owned(),
        rank: 0,
        contents: Ok(Contents {
            bytes: bytes.into(),
            sha256: sha256.to_owned(),
            manifest: Ok(MANIFEST.to_owned()),
        }),
    }
}

#[tokio::test]
async fn a_file_that_is_replaced_while_it_compiles_counts_as_it_lies_there_last() {
    let dir = std::env::temp_dir().join(format!("apex-supervisor-{}", uuid::Uuid::new_v4()));
    let path = dir.join("x.wasm");
    let (mut supervisor, mut load_ends) = supervisor(&dir);
    // Nothing compiles until both are there.
    let permits = supervisor.loader.as_ref().unwrap().permits();
    let count = u32::try_from(permits.available_permits()).unwrap();
    let held = Arc::clone(&permits)
        .acquire_many_owned(count)
        .await
        .unwrap();
    // A core module, then an empty component: the reasons tell them apart.
    supervisor.found(found(&path, b"\0asm\x01\0\0\0", "old"));
    assert!(matches!(
        supervisor.slots[&path].file,
        FileState::Compiling(_)
    ));
    supervisor.found(found(&path, b"\0asm\x0d\0\x01\0", "new"));
    drop(held);
    let mut ends = vec![
        load_ends.recv().await.unwrap(),
        load_ends.recv().await.unwrap(),
    ];
    // The older one last: it must not speak for the newer one.
    ends.sort_by_key(|end| std::cmp::Reverse(end.generation));
    assert_ne!(ends[0].generation, ends[1].generation);
    for end in ends {
        supervisor.loaded(end);
        let info = supervisor.slots[&path].info();
        assert_eq!(
            (info.state.as_str(), info.sha256.as_str()),
            ("invalid", "new")
        );
        assert!(info.note.contains("lifecycle"), "{}", info.note);
    }
    let log = supervisor.slots[&path].log.newest();
    let refusals = log.iter().filter(|line| line.contains("cannot load"));
    assert_eq!(refusals.count(), 1, "{log:?}");
}

#[tokio::test]
async fn granted_tools_compile_first_and_then_small_ones() {
    let temp = crate::storage::disk::testing::TempDir::new();
    let (mut supervisor, _) = supervisor(temp.path());
    let permits = supervisor.loader.as_ref().unwrap().permits();
    permits.forget_permits(usize::MAX);
    for (name, len) in [("large", 200), ("small", 100), ("granted", 300)] {
        supervisor.found(found(&temp.path().join(name), &vec![0; len], name));
    }
    let grants = &supervisor.config.grants_path;
    crate::tools::permissions::grants::Grants::none(grants)
        .grant_dev(&temp.path().join("granted"))
        .unwrap();
    let order: Vec<_> = std::iter::from_fn(|| supervisor.compiles.pop(grants))
        .map(|job| job.offer.sha256)
        .collect();
    assert_eq!(order, ["granted", "small", "large"]);
}
