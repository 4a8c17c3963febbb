//! A component with an embedded manifest, checked to load in this version of apex.

use std::path::Path;

use crate::hash;
use crate::interface::NEWEST;
use crate::packages::package::Package;
use crate::packages::script::is_script;
use crate::packages::{filters, sections, watch};

const INCOMPLETE: &str = "it is not a WebAssembly file, or it is incomplete";

/// Compiles and links a component without running it. The runtime provides this.
pub(crate) type LoadCheck<'a> = &'a dyn Fn(&[u8], &Package) -> Result<(), String>;

pub(super) struct Packed {
    pub(super) bytes: Vec<u8>,
    pub(super) package: Package,
}

impl Packed {
    /// Embeds the manifest of a built component.
    pub(super) fn pack(file: &Path, check: LoadCheck<'_>) -> Result<Self, String> {
        let packed = watch::read(file).and_then(|contents| {
            if is_script(file) {
                return Err("a one-file tool cannot be packed or published; share the file".into());
            }
            if !sections::is_complete(&contents.bytes) {
                return Err(INCOMPLETE.into());
            }
            let bytes = sections::with_manifest(&contents.bytes, &contents.manifest?);
            Self::verify(bytes, None, check)
        });
        packed.map_err(|why| format!("{}: {why}", file.display()))
    }

    /// Checks a packed component, and its hash if one is expected. It is compiled but not run.
    pub(super) fn verify(
        bytes: Vec<u8>,
        expected: Option<&str>,
        check: LoadCheck<'_>,
    ) -> Result<Self, String> {
        let sha256 = hash::sha256(&bytes);
        let expected = expected.map(|hash| hash.trim_start_matches("sha256:"));
        if let Some(expected) = expected.filter(|hash| !hash.eq_ignore_ascii_case(&sha256)) {
            let detail = format!("expected {expected}, got {sha256}");
            return Err(apex_oci::Error::Digest(detail).to_string());
        }
        if !sections::is_complete(&bytes) {
            return Err(INCOMPLETE.into());
        }
        let version = sections::interface_version(&bytes);
        if let Some((major, minor)) = version.filter(|version| *version > NEWEST) {
            return Err(format!(
                "it needs the newer interface apex:tool@{major}.{minor}, and this apex has {}.{}; \
                 upgrade apex",
                NEWEST.0, NEWEST.1
            ));
        }
        let text = watch::embedded_manifest(&bytes)
            .ok_or("it has no embedded manifest; its author must run `apex tool pack`")??;
        let package = Package::new(sha256, text)?;
        if !filters::is_filter(&bytes) {
            check(&bytes, &package)?;
        }
        Ok(Self { bytes, package })
    }
}
