//! Keeps an idle tool cheap: skips the edits that it cannot use, and releases its free memory.

use std::cell::RefCell;
use std::collections::BTreeSet;

use crate::{BufferId, Event, Tool, resources};

/// The size of the blocks in which free memory is released. Smaller holes stay in use.
const BLOCK_LEN: usize = 128 << 10;

thread_local! {
    static SKIPPED: RefCell<BTreeSet<BufferId>> = RefCell::default();
}

/// Sees an event before the tool does.
pub fn observe(tool: &impl Tool, event: &Event) {
    match event {
        Event::Edited(edit) if !tool.wants_edits(edit.buffer) => {
            SKIPPED.with_borrow_mut(|all| all.insert(edit.buffer));
            resources::skip_edits(edit.buffer, true);
        }
        Event::Closed(buffer) => _ = SKIPPED.with_borrow_mut(|all| all.remove(buffer)),
        _ => {}
    }
}

/// Resumes the edits that the tool wants again. This ends every call.
pub fn review(tool: &impl Tool) {
    SKIPPED.with_borrow_mut(|all| {
        for buffer in all.extract_if(.., |buffer| tool.wants_edits(*buffer)) {
            resources::skip_edits(buffer, false);
        }
    });
}

/// Allocates blocks until one lies at the end of the memory, which the allocator uses last.
pub fn release_free_memory() {
    let end = memory_len();
    let mut blocks: Vec<Vec<u8>> = Vec::with_capacity(end / BLOCK_LEN + 1);
    loop {
        let mut block = Vec::<u8>::new();
        if block.try_reserve_exact(BLOCK_LEN).is_err() {
            return;
        }
        let start = block.as_ptr();
        // SAFETY: the block is allocated, and linear memory has no undefined bytes. Writing them
        // first would bring back the pages that are already released.
        resources::release_memory(unsafe { std::slice::from_raw_parts(start, BLOCK_LEN) });
        if start.addr() + 2 * BLOCK_LEN >= end {
            return;
        }
        blocks.push(block);
    }
}

fn memory_len() -> usize {
    #[cfg(target_arch = "wasm32")]
    return std::arch::wasm32::memory_size::<0>() << 16;
    #[cfg(not(target_arch = "wasm32"))]
    0
}
