//! The `secrets` interface.

use crate::runtime::bindings::wit::secrets::Host;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::guest::Guest;

const SECRET_COUNT_MAX: usize = 64;
const NAME_LEN_MAX: usize = 256;
const VALUE_LEN_MAX: usize = 16 << 10;

impl Host for Guest {
    fn load(&mut self, name: String) -> Result<Option<String>> {
        check_own_call(self)?;
        let bytes = self.secrets.load(&key(name)?)?;
        let value = bytes.map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        Ok(value.inspect(|value| self.identity.log.add_secret(value)))
    }

    fn store(&mut self, name: String, value: Option<String>) -> Result {
        let others = self.names()?.into_iter().filter(|it| *it != name).count();
        if let Some(value) = &value {
            check_limit(others + 1, SECRET_COUNT_MAX, "secrets")?;
            check_limit(value.len(), VALUE_LEN_MAX, "bytes in a secret")?;
            self.identity.log.add_secret(value);
        }
        self.secrets
            .store(key(name)?, value.map(String::into_bytes))
    }

    fn names(&mut self) -> Result<Vec<String>> {
        check_own_call(self)?;
        self.secrets.keys(&(String::new(), String::new()))
    }
}

fn check_own_call(guest: &Guest) -> Result {
    if guest.identity.permissions.has_caller() {
        return Err(
            Code::NotGranted.error("a service cannot use secrets unless it defers the call")
        );
    }
    Ok(())
}

/// Secrets belong to no project.
fn key(name: String) -> Result<(String, String)> {
    if name.is_empty() {
        return Err(Code::OutOfRange.error("a secret needs a name"));
    }
    check_limit(name.len(), NAME_LEN_MAX, "bytes in a secret's name")?;
    Ok((String::new(), name))
}
