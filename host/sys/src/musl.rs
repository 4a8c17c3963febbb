//! Replaces musl's `memcmp`, which reads one byte at a time and takes 15 times as long as glibc's
//! on a large text. Every comparison of strings calls it, directly or through `bcmp`.
#![cfg(any(target_env = "musl", test))]
#![expect(unsafe_code, reason = "it implements a C function")]

use std::ffi::{c_int, c_void};
use std::slice;

/// # Safety
/// Both pointers must be readable for `len` bytes.
#[cfg_attr(target_env = "musl", unsafe(no_mangle))]
unsafe extern "C" fn memcmp(left: *const c_void, right: *const c_void, len: usize) -> c_int {
    if len == 0 {
        return 0;
    }
    // SAFETY: the caller guarantees the length, so neither pointer is null.
    let [left, right] = [left, right].map(|it| unsafe { slice::from_raw_parts(it.cast(), len) });
    // Comparing slices or arrays would call this function again, so it compares integers.
    let (left_words, left_rest) = left.as_chunks();
    let (right_words, right_rest) = right.as_chunks();
    for (&a, &b) in left_words.iter().zip(right_words) {
        if u64::from_ne_bytes(a) != u64::from_ne_bytes(b) {
            return u64::from_be_bytes(a).cmp(&u64::from_be_bytes(b)) as c_int;
        }
    }
    let difference = left_rest.iter().zip(right_rest).find(|(a, b)| a != b);
    difference.map_or(0, |(a, b): (&u8, &u8)| a.cmp(b) as c_int)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare(left: &[u8; 40], right: &[u8; 40], len: usize) -> c_int {
        // SAFETY: slicing checks the length.
        unsafe { memcmp(left[..len].as_ptr().cast(), right.as_ptr().cast(), len) }
    }

    #[test]
    fn the_first_difference_within_the_length_decides() {
        let low = [1; 40];
        for at in 0..40 {
            let mut high = [0; 40];
            high[..at].fill(1);
            high[at] = 200;
            for len in 0..=40 {
                assert_eq!(compare(&high, &low, len), c_int::from(at < len));
                assert_eq!(compare(&low, &high, len), -c_int::from(at < len));
            }
        }
    }
}
