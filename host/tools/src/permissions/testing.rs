//! Builds manifests and permissions for unit tests.

use super::grants::GrantStatus;
use super::live::Permissions;
use crate::packages::manifest::Manifest;

/// A manifest that requests nothing.
pub(crate) const MANIFEST: &str = "id = 'a.b'\nversion = '1'\nsummary = ''\n";

/// Returns a manifest with these permissions, given as TOML inline tables.
pub(crate) fn manifest(wants: &str) -> Manifest {
    Manifest::parse(&format!("{MANIFEST}want = [{wants}]")).unwrap()
}

pub(crate) fn granted(wants: &str) -> Permissions {
    Permissions::of(&manifest(wants).wants, GrantStatus::GrantedDev)
}
