//! The `permissions` interface.

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit;
use crate::runtime::guest::Guest;

impl wit::permissions::Host for Guest {
    fn is_granted(&mut self, capability: String, subject: String) -> bool {
        Cap::parse(&capability).is_some_and(|cap| self.check(cap, &subject).is_ok())
    }
}
