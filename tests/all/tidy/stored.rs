//! The wire may change in any release, and stored data never, so the two share no type of the wire.

use super::{code, hold, rules};

/// The starts of the paths of the code that reads stored data.
const READERS: [&str; 12] = [
    "core/replica/src/journal",
    "core/replica/src/log.rs",
    "core/replica/src/model",
    "core/replica/src/stored",
    "host/daemon/src/storage/journal",
    "host/daemon/src/storage/receipts.rs",
    "host/daemon/src/terminal/ledger.rs",
    "host/daemon/src/terminal/screen_log.rs",
    "host/history/src/model",
    "host/history/src/store",
    "host/tools/src/runtime/storage",
    "ui/model/src/spool",
];

#[test]
fn code_that_reads_stored_data_does_not_import_the_wire() {
    for start in READERS {
        let (folder, _) = start.rsplit_once('/').unwrap();
        let mut readers = code(folder);
        readers.retain(|source| source.path.starts_with(start));
        assert!(!readers.is_empty(), "{start} has no code");

        hold(&readers, |path, text| {
            rules::banned_names(path, text, &["protocol::"])
        });
    }
}
