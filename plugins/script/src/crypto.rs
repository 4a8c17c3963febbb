//! The functions behind `crypto` and `node:crypto`.

use std::ffi::c_int;

use md5::Md5;
use rquickjs::{Exception, Value};
use sha1::Sha1;
use sha2::{Digest as _, Sha256, Sha384, Sha512};

use crate::convert::{Converted, Fault};
use crate::imports::{Call, Import};

/// The most bytes that `getentropy` returns at once.
const ENTROPY_LEN_MAX: usize = 256;

pub const FUNCTIONS: &[(&str, Import)] = &[("randomBytes", random_bytes), ("digest", digest)];

unsafe extern "C" {
    /// Reads `wasi:random`, which the daemon backs with a cryptographically secure generator.
    fn getentropy(buffer: *mut u8, len: usize) -> c_int;
}

fn random_bytes<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let mut bytes = vec![0_u8; call.argument::<u32>(0, "length")? as usize];
    for piece in bytes.chunks_mut(ENTROPY_LEN_MAX) {
        // SAFETY: the pointer and the length are those of one slice.
        if unsafe { getentropy(piece.as_mut_ptr(), piece.len()) } != 0 {
            let message = "cannot read random bytes from apex";
            return Err(Exception::throw_message(&call.ctx, message).into());
        }
    }
    call.return_value(bytes)
}

fn digest<'js>(call: &Call<'js>) -> Converted<Value<'js>> {
    let bytes: Vec<u8> = call.argument(1, "bytes")?;
    call.return_value(match call.argument::<String>(0, "hash")?.as_str() {
        "MD5" => Md5::digest(bytes).to_vec(),
        "SHA-1" => Sha1::digest(bytes).to_vec(),
        "SHA-256" => Sha256::digest(bytes).to_vec(),
        "SHA-384" => Sha384::digest(bytes).to_vec(),
        "SHA-512" => Sha512::digest(bytes).to_vec(),
        _ => return Err(Fault::expected("the name of a hash function")),
    })
}
