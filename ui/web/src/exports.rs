//! The functions that the page calls. A message in either direction is JSON followed by bytes.
#![expect(unsafe_code, reason = "exporting a function by name is unsafe")]

use std::cell::RefCell;

use crate::driver::Driver;
use crate::imports;

thread_local! {
    static DRIVER: RefCell<Driver> = RefCell::default();
    /// The message that is being passed.
    static MESSAGE: RefCell<Vec<u8>> = RefCell::default();
}

/// Must be called first.
#[unsafe(no_mangle)]
extern "C" fn initialize() {
    std::panic::set_hook(Box::new(|info| imports::report_panic(&info.to_string())));
}

/// Returns where to write an input of `len` bytes.
#[unsafe(no_mangle)]
extern "C" fn reserve(len: usize) -> *mut u8 {
    MESSAGE.with_borrow_mut(|message| {
        *message = vec![0; len];
        message.as_mut_ptr()
    })
}

/// Handles the input that was written. Returns whether more may follow before [`next`] is called.
#[unsafe(no_mangle)]
extern "C" fn handle(json_len: usize) -> bool {
    let message = MESSAGE.take();
    let (json, bytes) = message.split_at(json_len);
    let input = serde_json::from_slice(json).expect("the page was built with this module");
    DRIVER.with_borrow_mut(|driver| driver.handle(input, bytes))
}

/// Returns the next output, after the lengths of its two parts as little-endian 32-bit numbers.
#[unsafe(no_mangle)]
extern "C" fn next() -> *const u8 {
    let output = DRIVER.with_borrow_mut(Driver::next_output);
    let json = serde_json::to_vec(&output).expect("an output is plain data");
    let bytes = output.bytes();
    let [json_len, bytes_len] = [json.len(), bytes.len()].map(usize::to_le_bytes);
    MESSAGE.with_borrow_mut(|message| {
        *message = [&json_len[..], &bytes_len, &json, bytes].concat();
        message.as_ptr()
    })
}
