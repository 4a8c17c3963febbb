//! The top-level sections of a WebAssembly file, and the manifest and files embedded in them.

use std::collections::BTreeMap;

use wasm_encoder::{CustomSection, Section as _};

const HEADER_LEN: usize = 8;
const CUSTOM: u8 = 0;
pub(super) const MODULE_IMPORTS: u8 = 2;
const MODULE_EXPORTS: u8 = 7;
pub(super) const COMPONENT_IMPORTS: u8 = 10;
pub(super) const COMPONENT_EXPORTS: u8 = 11;
const MANIFEST_NAME: &str = "apex-manifest";
/// Starts the name of the custom section for a file that a package carries. Its path follows.
const FILE_PREFIX: &str = "apex-file:";
/// The component of a package that has only data.
pub(super) const EMPTY_COMPONENT: &[u8] = b"\0asm\x0d\0\x01\0";

pub(super) struct Section<'a> {
    pub(super) id: u8,
    pub(super) body: &'a [u8],
    /// The whole section, including its id and length.
    encoded: &'a [u8],
}

impl<'a> Section<'a> {
    /// Returns the name and the contents of a custom section.
    fn custom(&self) -> Option<(&'a str, &'a [u8])> {
        let (len, rest) = leb128(self.body).filter(|_| self.id == CUSTOM)?;
        let (name, contents) = rest.split_at_checked(len)?;
        Some((str::from_utf8(name).ok()?, contents))
    }

    fn manifest(&self) -> Option<&'a [u8]> {
        let (name, text) = self.custom()?;
        (name == MANIFEST_NAME).then_some(text)
    }

    /// Returns the path and the contents, if it holds a file.
    fn file(&self) -> Option<(&'a str, &'a [u8])> {
        let (name, contents) = self.custom()?;
        Some((name.strip_prefix(FILE_PREFIX)?, contents))
    }
}

/// Returns the sections up to the first malformed one.
pub(super) fn of(file: &[u8]) -> impl Iterator<Item = Section<'_>> {
    let mut rest = file.get(HEADER_LEN..).unwrap_or_default();
    std::iter::from_fn(move || {
        let (&id, after) = rest.split_first()?;
        let (len, after) = leb128(after)?;
        let (body, after) = after.split_at_checked(len)?;
        let encoded = &rest[..rest.len() - after.len()];
        rest = after;
        Some(Section { id, body, encoded })
    })
}

fn leb128(bytes: &[u8]) -> Option<(usize, &[u8])> {
    let mut value = 0;
    for (index, byte) in bytes.iter().take(5).enumerate() {
        value |= usize::from(byte & 0x7f) << (7 * index);
        if byte & 0x80 == 0 {
            return Some((value, &bytes[index + 1..]));
        }
    }
    None
}

/// Returns whether a file is WebAssembly and does not end inside a section.
pub(super) fn is_complete(file: &[u8]) -> bool {
    let len: usize = of(file).map(|section| section.encoded.len()).sum();
    file.starts_with(b"\0asm") && HEADER_LEN + len == file.len()
}

/// Returns whether a kind of section has these bytes in it.
pub(super) fn mentions(file: &[u8], id: u8, name: &[u8]) -> bool {
    of(file).any(|section| section.id == id && memchr::memmem::find(section.body, name).is_some())
}

/// Returns whether a core module is a program.
pub(super) fn exports_start(module: &[u8]) -> bool {
    mentions(module, MODULE_EXPORTS, b"\x06_start")
}

/// Returns whether a component is a program for a version of WASI that apex has.
pub(super) fn exports_run(component: &[u8]) -> bool {
    let exports = |name: &[u8]| mentions(component, COMPONENT_EXPORTS, name);
    // A release candidate is compatible with no other version.
    let is_for_0_3 = exports(b"wasi:cli/run@0.3.") && !exports(b"wasi:cli/run@0.3.0-");
    exports(b"wasi:cli/run@0.2.") || is_for_0_3
}

pub(super) fn manifest(file: &[u8]) -> Option<&[u8]> {
    of(file).find_map(|section| section.manifest())
}

/// Returns a file without its code: the header, the imports, the exports and the manifest.
pub(super) fn outline(file: &[u8]) -> Vec<u8> {
    let mut outline = file[..file.len().min(HEADER_LEN)].to_vec();
    let is_component = outline.ends_with(&[1, 0]);
    let kept = if is_component {
        [COMPONENT_IMPORTS, COMPONENT_EXPORTS]
    } else {
        [MODULE_IMPORTS, MODULE_EXPORTS]
    };

    for section in of(file).filter(|it| kept.contains(&it.id) || it.manifest().is_some()) {
        outline.extend(section.encoded);
    }
    outline
}

/// Returns a complete file with `manifest` in place of any earlier one.
pub(super) fn with_manifest(file: &[u8], manifest: &str) -> Vec<u8> {
    let mut packed = without(file, |section| section.manifest().is_some());
    add_custom(&mut packed, MANIFEST_NAME, manifest.as_bytes());
    packed
}

/// Returns a complete file that carries these files in place of any earlier ones.
pub(super) fn with_files(file: &[u8], files: &BTreeMap<String, Vec<u8>>) -> Vec<u8> {
    let mut packed = without(file, |section| section.file().is_some());
    for (path, contents) in files {
        add_custom(&mut packed, &format!("{FILE_PREFIX}{path}"), contents);
    }
    packed
}

/// Returns the contents of a file that a package carries.
pub(crate) fn file<'a>(package: &'a [u8], path: &str) -> Option<&'a [u8]> {
    let mut files = of(package).filter_map(|section| section.file());
    files.find_map(|(own, contents)| (own == path).then_some(contents))
}

/// Returns whether a file, or its outline, is a component that exports nothing.
pub(crate) fn lacks_code(file: &[u8]) -> bool {
    file.starts_with(EMPTY_COMPONENT) && of(file).all(|section| section.id != COMPONENT_EXPORTS)
}

fn without(file: &[u8], is_dropped: impl Fn(&Section<'_>) -> bool) -> Vec<u8> {
    let mut kept = file[..HEADER_LEN].to_vec();
    for section in of(file).filter(|section| !is_dropped(section)) {
        kept.extend(section.encoded);
    }
    kept
}

fn add_custom(file: &mut Vec<u8>, name: &str, contents: &[u8]) {
    let section = CustomSection {
        name: name.into(),
        data: contents.into(),
    };
    section.append_to(file);
}

/// Returns the highest major and minor version of `apex:tool` that a component imports or exports.
pub(super) fn interface_version(file: &[u8]) -> Option<(u32, u32)> {
    let version = |name: &[u8]| {
        let version = name.split(|byte| *byte == b'@').nth(1)?;
        let mut parts = version.split(|byte| *byte == b'.');
        let mut number = || str::from_utf8(parts.next()?).ok()?.parse::<u32>().ok();
        Some((number()?, number()?))
    };
    of(file)
        .filter(|section| matches!(section.id, COMPONENT_IMPORTS | COMPONENT_EXPORTS))
        .flat_map(|Section { body, .. }| {
            let names = memchr::memmem::find_iter(body, "apex:tool/");
            names.filter_map(move |at| version(&body[at..body.len().min(at + 100)]))
        })
        .max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_manifest_of_any_length_replaces_the_previous_one() {
        let plain = b"\0asm\x0d\0\x01\0\0\x02\x01a";
        assert_eq!(manifest(plain), None);
        for len in [0, 113, 114, 20_000] {
            let text = "x".repeat(len);
            let packed = with_manifest(&with_manifest(plain, "old"), &text);
            assert!(packed.starts_with(plain) && is_complete(&packed));
            assert_eq!(manifest(&packed), Some(text.as_bytes()));
            assert!(!is_complete(&packed[..packed.len() - 1]));
        }
    }

    #[test]
    fn a_stored_packed_file_is_read() {
        let packed = include_bytes!("../../../../tests/data/packed-tool-1.bin");
        let expected = b"id = 'org.example.empty'\nversion = '1'\nsummary = ''\n";
        assert_eq!(manifest(packed), Some(&expected[..]));
    }
}
