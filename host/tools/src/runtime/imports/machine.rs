//! The `machine` interface.

use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::permissions::capability::{Cap, is_variable};
use crate::runtime::bindings::wit::machine::Host;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::guest::Guest;

const NAME_LEN_MAX: usize = 1024;

impl Host for Guest {
    fn variable(&mut self, name: String) -> Result<Option<String>> {
        check_limit(name.len(), NAME_LEN_MAX, "bytes in a variable's name")?;
        if !is_variable(&name) {
            return Err(Code::OutOfRange.error("a variable's name has letters, digits and `_`"));
        }
        self.check(Cap::Variable, &name)?;
        Ok(std::env::var(name).ok())
    }

    fn utc_offset(&mut self, minutes: i32) -> i32 {
        match Timestamp::from_second(i64::from(minutes) * 60) {
            Ok(time) if self.identity.port.is_live() => {
                TimeZone::system().to_offset(time).seconds()
            }
            _ => 0,
        }
    }
}
