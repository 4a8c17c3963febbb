//! A script, or a component with an embedded manifest, checked to load in this version of apex.

use std::path::Path;

use crate::packages::package::Package;
use crate::packages::script::{self, is_script};
use crate::packages::{diagnosis, filters, sections, watch};
use crate::{hash, limits};

const INCOMPLETE: &str = "it is not a WebAssembly file, or it is incomplete";

/// Compiles and links a component or script without running it. The runtime provides this.
/// A script comes with the file name for its errors.
pub(crate) type LoadCheck<'a> = &'a dyn Fn(Option<&Path>, &[u8], &Package) -> Result<(), String>;

pub(super) struct Packed {
    pub(super) bytes: Vec<u8>,
    pub(super) package: Package,
}

impl Packed {
    /// Embeds the manifest of a built component. A script is complete as it is.
    pub(super) fn pack(file: &Path, check: LoadCheck<'_>) -> Result<Self, String> {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let packed = watch::read(file).and_then(|contents| {
            if is_script(file) {
                contents.manifest?;
                return Self::verify(&name, contents.bytes.to_vec(), None, check);
            }
            if !sections::is_complete(&contents.bytes) {
                return Err(INCOMPLETE.into());
            }
            let bytes = sections::with_manifest(&contents.bytes, &contents.manifest?);
            Self::verify(&name, bytes, None, check)
        });
        packed.map_err(|why| format!("{}: {why}", file.display()))
    }

    /// Checks a packed tool, and its hash if one is expected. It is compiled but not run.
    pub(super) fn verify(
        name: &str,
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
        if script::is_source(&bytes) {
            if bytes.len() as u64 > limits::SCRIPT_LEN_MAX {
                return Err(apex_oci::Error::TooLarge(limits::SCRIPT_LEN_MAX).to_string());
            }
            let file = Path::new(name).with_added_extension(script::EXTENSION);
            let package =
                Package::new(sha256, script::manifest(&file, &bytes)?)?.for_file(&bytes)?;
            check(Some(&file), &bytes, &package)?;
            return Ok(Self { bytes, package });
        }
        if !bytes.starts_with(b"\0asm") {
            return Err("it is not a WebAssembly file, nor a script with `// apex-tool`".into());
        }
        if !sections::is_complete(&bytes) {
            return Err(INCOMPLETE.into());
        }
        diagnosis::check(&bytes)?;
        diagnosis::check_interface(&bytes)?;
        let text = watch::embedded_manifest(&bytes)
            .ok_or("it has no embedded manifest; its author must run `apex tool pack`")??;
        let package = Package::new(sha256, text)?.for_file(&bytes)?;
        let is_data = !package.manifest.data.is_empty() && sections::lacks_code(&bytes);
        if !filters::is_filter(&bytes) && !is_data {
            check(None, &bytes, &package)?;
        }
        Ok(Self { bytes, package })
    }
}
