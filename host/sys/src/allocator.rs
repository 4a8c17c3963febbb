//! Returns freed memory to the operating system.
//!
//! mimalloc does so only during a later allocation, so an idle program would keep the memory of a
//! closed file or of a compilation.

use std::cell::Cell;
use std::sync::LazyLock;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use mimalloc as _;

/// The least time between two releases. Memory that is needed again at once is cheaper to keep.
const RELEASE_DELAY: Duration = Duration::from_secs(2);
/// How long a pool's thread for blocking work waits for more. It cannot free its pages while it
/// waits, so it exits before the next release, instead of after tokio's ten seconds. A pool that
/// gets some work in that time would otherwise keep every thread of its busiest moment.
pub const IDLE_THREAD_WAIT: Duration = Duration::from_secs(1);
/// The least time between two looks at the pages of one thread.
const COLLECT_INTERVAL: Duration = Duration::from_millis(250);

#[expect(unsafe_code, reason = "the mimalloc crate does not wrap these")]
// SAFETY: these are the signatures in mimalloc.h, and any thread may call them at any time.
unsafe extern "C" {
    safe fn mi_thread_init();
    safe fn mi_collect(force: bool);
}

/// Releases this thread's unused pages and all free pages. Can take milliseconds.
pub fn release_free_memory() {
    mi_collect(true);
}

/// Makes this thread's empty pages free, which no other thread can do. They can be megabytes. A
/// worker thread calls this whenever it is about to sleep.
#[expect(clippy::disallowed_methods, reason = "the time only saves work")]
pub fn free_empty_pages() {
    thread_local!(static LAST: Cell<Option<Instant>> = const { Cell::new(None) });
    if LAST.get().is_none_or(|at| at.elapsed() >= COLLECT_INTERVAL) {
        LAST.set(Some(Instant::now()));
        mi_collect(false);
    }
}

/// Has another thread release all free pages shortly. An event loop can call this on every turn.
pub fn release_soon() {
    static REQUESTS: LazyLock<SyncSender<()>> = LazyLock::new(|| {
        let (sender, requests) = sync_channel(1);
        let thread = thread::Builder::new().name("release".into());
        // Without the thread, memory is only released later.
        drop(thread.spawn(move || serve(&requests)));
        sender
    });
    // A full queue already holds a request.
    _ = REQUESTS.try_send(());
}

#[expect(clippy::disallowed_methods, reason = "requests must not wake it")]
fn serve(requests: &Receiver<()>) {
    // Collecting does nothing on a thread that has never allocated.
    mi_thread_init();
    for () in requests {
        thread::sleep(RELEASE_DELAY);
        release_free_memory();
    }
}
