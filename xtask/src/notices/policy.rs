//! The licences that a dependency may have.

use spdx::{Expression, LicenseReq, ParseMode};

use super::packages::Package;
use crate::ChoreError;

/// Licences that ask for no more than a notice.
const ACCEPTED: &[&str] = &[
    "Apache-2.0",
    "Apache-2.0 WITH LLVM-exception",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "CC0-1.0",
    "CDLA-Permissive-2.0",
    "ISC",
    "MIT",
    "Unicode-3.0",
    "Zlib",
];

/// The packages that may be under MPL-2.0, whose copyleft covers only their own files. They are
/// used unmodified, and their notices say where to get the source.
const UNDER_MPL: &[&str] = &["nucleo-matcher"];

pub(super) fn is_under_mpl(package: &Package) -> bool {
    UNDER_MPL.contains(&package.name.as_str())
}

/// Fails unless the accepted licences satisfy the expression that the package declares.
pub(super) fn check(package: &Package) -> Result<(), ChoreError> {
    let is_accepted = |required: &LicenseReq| {
        let name = required.to_string();
        ACCEPTED.contains(&name.as_str()) || (name == "MPL-2.0" && is_under_mpl(package))
    };
    let declared = package.licence.as_deref().unwrap_or("none declared");
    // Older crates write `MIT/Apache-2.0`.
    let mode = ParseMode {
        allow_slash_as_or_operator: true,
        ..ParseMode::STRICT
    };
    if Expression::parse_mode(declared, mode).is_ok_and(|it| it.evaluate(is_accepted)) {
        return Ok(());
    }
    Err(ChoreError::Licence(format!(
        "the licence of {} ({declared}) is not accepted; \
         use another package, or change xtask/src/notices/policy.rs",
        package.title()
    )))
}
