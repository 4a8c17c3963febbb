//! A component with an embedded manifest, checked to load in this version of apex.

use std::path::Path;

use sha2::{Digest as _, Sha256};

use crate::tools::packages::manifest::{Manifest, hex};
use crate::tools::packages::{sections, watch};
use crate::tools::runtime::filter;
use crate::tools::runtime::loader::Loader;

/// The newest major and minor version of `apex:tool` that the daemon implements.
const INTERFACE: (u32, u32) = (1, 1);
const INCOMPLETE: &str = "it is not a WebAssembly file, or it is incomplete";

pub(super) struct Package {
    pub(super) bytes: Vec<u8>,
    pub(super) sha256: String,
    pub(super) manifest: Manifest,
}

impl Package {
    /// Embeds the manifest of a built component.
    pub(super) fn pack(file: &Path, cache: &Path) -> Result<Self, String> {
        let packed = watch::read(file).and_then(|contents| {
            if !sections::is_complete(&contents.bytes) {
                return Err(INCOMPLETE.into());
            }
            let bytes = sections::with_manifest(&contents.bytes, &contents.manifest?);
            Self::verify(bytes, None, cache)
        });
        packed.map_err(|why| format!("{}: {why}", file.display()))
    }

    /// Checks a packed component, and its hash if one is expected. It is compiled but not run.
    pub(super) fn verify(
        bytes: Vec<u8>,
        expected: Option<&str>,
        cache: &Path,
    ) -> Result<Self, String> {
        let sha256 = hex(&Sha256::digest(&bytes));
        let expected = expected.map(|hash| hash.trim_start_matches("sha256:"));
        if let Some(expected) = expected.filter(|hash| !hash.eq_ignore_ascii_case(&sha256)) {
            let detail = format!("expected {expected}, got {sha256}");
            return Err(apex_oci::Error::Digest(detail).to_string());
        }
        if !sections::is_complete(&bytes) {
            return Err(INCOMPLETE.into());
        }
        let version = sections::interface_version(&bytes);
        if let Some((major, minor)) = version.filter(|version| *version > INTERFACE) {
            return Err(format!(
                "it needs the newer interface apex:tool@{major}.{minor}, and this apex has {}.{}; \
                 upgrade apex",
                INTERFACE.0, INTERFACE.1
            ));
        }
        let text = watch::embedded_manifest(&bytes)
            .ok_or("it has no embedded manifest; its author must run `apex tool pack`")??;
        let manifest = Manifest::parse(&text).map_err(|why| format!("invalid manifest: {why}"))?;
        if !filter::is_filter(&bytes) {
            Loader::new(cache)
                .and_then(|loader| loader.load(&bytes, &sha256, manifest.clone()))
                .map_err(|error| error.to_string())?;
        }
        Ok(Self {
            bytes,
            sha256,
            manifest,
        })
    }
}
