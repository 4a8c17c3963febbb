//! Encrypts the file of a tool's secrets.
//!
//! 1. A tool may be granted any directory, and may then read its files through WASI, a search or a
//!    buffer. None of those reads extended attributes, so the key is an attribute of the file.
//! 2. The name of the owner's directory is authenticated, so a file is of no use in another one.
//! 3. Each version of the file has a new key, so the nonce can be constant.

use std::fs::File;
use std::io;
use std::path::Path;

use apex_sys::attributes::{read_extended, write_extended};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::error::Unspecified;
use ring::rand::{SecureRandom as _, SystemRandom};

const KEY_ATTRIBUTE: &str = "user.apex.key";

/// Encrypts the contents of a new file in a directory, and gives the file its key.
pub(super) fn seal(file: &File, directory: &Path, body: &mut Vec<u8>) -> io::Result<()> {
    let mut key = [0; 32];
    SystemRandom::new()
        .fill(&mut key)
        .and_then(|()| cipher(&key)?.seal_in_place_append_tag(nonce(), owner(directory), body))
        .map_err(|Unspecified| io::Error::other("encryption failed"))?;
    write_extended(file, KEY_ATTRIBUTE, &key).map_err(|why| {
        let advice = "set XDG_DATA_HOME to a file system that has them";
        io::Error::other(format!(
            "secrets need extended attributes ({why}); {advice}"
        ))
    })
}

/// Returns `None` if the file is damaged, has lost its key, or is another tool's.
pub(super) fn unseal(file: &File, directory: &Path, body: &[u8]) -> io::Result<Option<Vec<u8>>> {
    let key = read_extended(file, KEY_ATTRIBUTE)?.unwrap_or_default();
    let Ok(cipher) = cipher(&key) else {
        return Ok(None);
    };
    let mut body = body.to_vec();
    let plain = cipher.open_in_place(nonce(), owner(directory), &mut body);
    Ok(plain.ok().map(|plain| plain.to_vec()))
}

fn cipher(key: &[u8]) -> Result<LessSafeKey, Unspecified> {
    UnboundKey::new(&CHACHA20_POLY1305, key).map(LessSafeKey::new)
}

fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

fn owner(directory: &Path) -> Aad<&[u8]> {
    Aad::from(directory.file_name().unwrap_or_default().as_encoded_bytes())
}
