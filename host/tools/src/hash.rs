//! SHA-256 hashes, which identify components and sets of permissions.

use sha2::{Digest as _, Sha256};

/// Returns the hash in hex.
pub(super) fn sha256(bytes: impl AsRef<[u8]>) -> String {
    hex(&Sha256::digest(bytes))
}

/// Returns bytes in lower-case hex.
#[must_use]
pub(crate) fn hex(bytes: &[u8]) -> String {
    use std::fmt::Write as _;
    bytes
        .iter()
        .fold(String::with_capacity(bytes.len() * 2), |mut text, byte| {
            // Writing to a String cannot fail.
            let _ = write!(text, "{byte:02x}");
            text
        })
}

/// Decodes a hash from hex. Missing or invalid digits become zeros.
#[must_use]
pub(crate) fn digest(hex: &str) -> [u8; 32] {
    let mut bytes = [0; 32];
    for (index, byte) in bytes.iter_mut().enumerate() {
        let digits = hex.get(2 * index..2 * index + 2);
        *byte = digits.map_or(0, |digits| u8::from_str_radix(digits, 16).unwrap_or(0));
    }
    bytes
}
