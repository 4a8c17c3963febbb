//! The hashes that identify contents: the store's own, and git's.

use sha1::{Digest, Sha1};
use sha2::Sha256;

/// Identifies contents, and verifies them when they are read.
pub type Hash = [u8; 16];

pub(crate) fn hash(bytes: &[u8]) -> Hash {
    let whole = blake3::hash(bytes);
    std::array::from_fn(|index| whole.as_bytes()[index])
}

/// Returns whether an object has exactly these bytes, whatever git's filters would do to them.
pub(crate) fn is_git_object_of(object: &[u8], bytes: &[u8]) -> bool {
    fn is_named<D: Digest>(object: &[u8], bytes: &[u8]) -> bool {
        let header = D::new_with_prefix(format!("blob {}\0", bytes.len()));
        *header.chain_update(bytes).finalize() == *object
    }
    match object.len() == Sha1::output_size() {
        true => is_named::<Sha1>(object, bytes),
        false => is_named::<Sha256>(object, bytes),
    }
}
