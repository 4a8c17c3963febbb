//! Random secrets, and the hashes that the gateway keeps in their place.

use ring::rand::SystemRandom;
use serde::{Deserialize, Serialize};

/// The BLAKE3 hash of a secret. A fast hash is enough, because secrets have 256 random bits.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Hashed(blake3::Hash);

impl Hashed {
    /// Returns a new secret and its hash.
    pub(crate) fn generate() -> (String, Self) {
        let secret = random_hex::<32>();
        let hash = Self(blake3::hash(secret.as_bytes()));
        (secret, hash)
    }

    /// Compares in constant time.
    pub(crate) fn matches(&self, secret: &str) -> bool {
        self.0 == blake3::hash(secret.as_bytes())
    }
}

impl TryFrom<String> for Hashed {
    type Error = blake3::HexError;

    fn try_from(hex: String) -> Result<Self, Self::Error> {
        blake3::Hash::from_hex(hex).map(Self)
    }
}

impl From<Hashed> for String {
    fn from(hash: Hashed) -> Self {
        hash.0.to_string()
    }
}

/// Returns `N` bytes from the system's generator, as hexadecimal digits.
pub(crate) fn random_hex<const N: usize>() -> String {
    let mut bytes = [0; N];
    ring::rand::SecureRandom::fill(&SystemRandom::new(), &mut bytes)
        .expect("the system has a random number generator");
    bytes.map(|byte| format!("{byte:02x}")).concat()
}
