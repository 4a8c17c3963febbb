//! Gives `Date` the daemon's time zone. WASI's C library knows only UTC.

use std::ffi::c_int;

use apex_sdk::machine;

/// The start of wasi-libc's `struct tm`.
#[repr(C)]
struct Time {
    calendar: [c_int; 9],
    utc_offset: c_int,
}

/// Takes the place of the C library's function. Its only caller, QuickJS, reads only the offset.
#[unsafe(no_mangle)]
unsafe extern "C" fn localtime_r(seconds: &i64, time: *mut Time) -> *mut Time {
    let minutes = seconds
        .div_euclid(60)
        .clamp(i32::MIN.into(), i32::MAX.into());
    let local = Time {
        calendar: [0; 9],
        utc_offset: machine::utc_offset(minutes as i32),
    };
    // SAFETY: the caller passes room for a `struct tm`.
    unsafe { time.write(local) };
    time
}
