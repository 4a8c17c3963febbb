//! The top-level sections of a WebAssembly file, and the manifest embedded in one of them.

const HEADER_LEN: usize = 8;
const CUSTOM: u8 = 0;
pub(super) const MODULE_IMPORTS: u8 = 2;
const MODULE_EXPORTS: u8 = 7;
const COMPONENT_IMPORTS: u8 = 10;
pub(super) const COMPONENT_EXPORTS: u8 = 11;
/// The name of the manifest's custom section, preceded by its length.
const MANIFEST: &[u8] = b"\x0dapex-manifest";

pub(super) struct Section<'a> {
    pub(super) id: u8,
    pub(super) body: &'a [u8],
    /// The whole section, including its id and length.
    encoded: &'a [u8],
}

impl<'a> Section<'a> {
    fn manifest(&self) -> Option<&'a [u8]> {
        let text = self.body.strip_prefix(MANIFEST);
        text.filter(|_| self.id == CUSTOM)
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
    let mut packed = file[..HEADER_LEN].to_vec();
    for section in of(file).filter(|section| section.manifest().is_none()) {
        packed.extend(section.encoded);
    }
    packed.push(CUSTOM);
    let mut len = MANIFEST.len() + manifest.len();
    while len > 0 {
        packed.push((len.to_le_bytes()[0] & 0x7f) | (u8::from(len > 0x7f) << 7));
        len >>= 7;
    }
    packed.extend(MANIFEST);
    packed.extend(manifest.as_bytes());
    packed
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
