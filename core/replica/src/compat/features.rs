//! The released negotiation, which was one bit.

use crate::protocol::features::{EXTENSIONS_SUFFIX, Features};
use crate::replica::client::Client;

/// Suffix of the build string in the preamble of a daemon that answers extension requests.
pub const BUILD_SUFFIX: &str = EXTENSIONS_SUFFIX;

#[doc(hidden)]
impl Client {
    pub const fn set_old_daemon(&mut self, is_old: bool) {
        self.set_daemon_features(if is_old {
            Features::NONE
        } else {
            Features::ALL
        });
    }
}
