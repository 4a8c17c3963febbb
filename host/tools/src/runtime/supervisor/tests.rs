use std::path::Path;

use super::catalog::FileState;
use super::*;
use crate::hash::sha256;
use crate::packages::watch::{Contents, Found};
use crate::permissions::testing::MANIFEST;
use crate::testing::TempDir;

/// Returns a catalog with its loader, its compile queue and the results.
fn catalog(
    dir: &Path,
    awaited: &watch::Sender<BTreeSet<String>>,
) -> (
    Catalog,
    Arc<Loader>,
    Queue,
    mpsc::UnboundedReceiver<Compiled>,
) {
    let (results, receiver) = mpsc::unbounded_channel();
    let loader = Arc::new(Loader::new(Path::new("/dev/null")).unwrap());
    let config = ToolConfig {
        plugin_dirs: Vec::new(),
        grants_path: dir.join("grants.toml"),
        cache_dir: dir.join("cache"),
        filters_dir: dir.join("filters"),
        starts_dir: dir.join("starting"),
        data_dir: dir.join("data"),
        packages_dir: dir.join("packages"),
        restart_wait_ms: 0,
    };
    let queue = Queue::new(&config.grants_path, awaited.subscribe());
    let compiler = Compiler {
        loader: Ok(Arc::clone(&loader)),
        queue: queue.clone(),
        workers: Handle::current(),
        results,
    };
    let starts = Arc::new(Starts::new(&config.starts_dir));
    let installer = Installer {
        packages_dir: config.packages_dir.clone(),
        workers: Handle::current(),
        changes: mpsc::unbounded_channel().0,
    };
    let catalog = Catalog::new(compiler, installer, starts, &config);
    (catalog, loader, queue, receiver)
}

fn found(path: &Path, bytes: &[u8]) -> Found {
    std::fs::write(path, bytes).unwrap();
    Found {
        path: path.to_owned(),
        rank: 0,
        contents: Ok(Contents {
            bytes: bytes.into(),
            sha256: sha256(bytes),
            manifest: Ok(MANIFEST.to_owned()),
        }),
    }
}

#[tokio::test]
async fn a_file_that_is_replaced_while_it_compiles_counts_as_it_lies_there_last() {
    let temp = TempDir::new();
    let path = temp.path().join("x.wasm");
    let (mut catalog, loader, _, mut load_ends) = catalog(temp.path(), &watch::Sender::default());
    // Nothing compiles until both are there.
    let permits = loader.permits();
    let count = u32::try_from(permits.available_permits()).unwrap();
    let held = Arc::clone(&permits)
        .acquire_many_owned(count)
        .await
        .unwrap();
    // Text, then an empty component: the reasons tell them apart.
    drop(catalog.found(found(&path, b"text"), None));
    assert!(matches!(catalog.slots()[0].file, FileState::Compiling(_)));
    drop(catalog.found(found(&path, b"\0asm\x0d\0\x01\0"), None));
    drop(held);
    let mut ends = vec![
        load_ends.recv().await.unwrap(),
        load_ends.recv().await.unwrap(),
    ];
    // The older one last: it must not speak for the newer one.
    ends.sort_by_key(|end| std::cmp::Reverse(end.generation));
    assert_ne!(ends[0].generation, ends[1].generation);
    for end in ends {
        drop(catalog.compiled(end));
        let info = Report {
            slot: catalog.slots()[0],
            running: None,
        }
        .info();
        assert_eq!(
            (info.state.name(), info.sha256.as_str()),
            ("invalid", &*sha256(b"\0asm\x0d\0\x01\0"))
        );
        assert!(info.note.contains("lifecycle"), "{}", info.note);
    }
    let log = catalog.slots()[0].log.newest();
    let refusals = log.iter().filter(|line| line.contains("cannot load"));
    assert_eq!(refusals.count(), 1, "{log:?}");
}

#[tokio::test]
async fn granted_tools_compile_first_and_then_small_ones() {
    let temp = TempDir::new();
    let (mut catalog, loader, queue, _) = catalog(temp.path(), &watch::Sender::default());
    let permits = loader.permits();
    permits.forget_permits(usize::MAX);
    for (name, len) in [("large", 200), ("small", 100), ("granted", 300)] {
        drop(catalog.found(found(&temp.path().join(name), &vec![0; len]), None));
    }
    let grants = &temp.path().join("grants.toml");
    crate::permissions::grants::Grants::none(grants)
        .grant_dev(&temp.path().join("granted"))
        .unwrap();
    let order: Vec<_> = std::iter::from_fn(|| queue.pop())
        .map(|job| job.source.path.file_name().unwrap().to_owned())
        .collect();
    assert_eq!(order, ["granted", "small", "large"]);
}

#[tokio::test]
async fn the_tools_that_the_user_will_miss_first_compile_first() {
    let temp = TempDir::new();
    let awaited = watch::Sender::default();
    let (mut catalog, loader, queue, _) = catalog(temp.path(), &awaited);
    loader.permits().forget_permits(usize::MAX);

    let sleeps = "start.commands.Say = ''";
    let tools = [
        ("sleeper", sleeps),
        ("called", sleeps),
        ("resident", ""),
        ("picker", "roles.files = {}"),
        ("sidebar", "roles.tree = {}"),
        ("colours", "roles.highlight = {}"),
    ];
    // Each is larger than the one before, so size alone would keep them in this order.
    for (len, (name, rows)) in tools.into_iter().enumerate() {
        let mut tool = found(&temp.path().join(name), &vec![0; len]);
        tool.contents.as_mut().unwrap().manifest = Ok(format!("{MANIFEST}{rows}"));
        drop(catalog.found(tool, None));
    }

    let mut order = vec![queue.pop().unwrap().name.to_string()];
    awaited.send_replace(["called".to_owned()].into());
    order.extend(std::iter::from_fn(|| Some(queue.pop()?.name.to_string())));
    assert_eq!(
        order.join(" "),
        "sidebar called colours picker resident sleeper"
    );
}
