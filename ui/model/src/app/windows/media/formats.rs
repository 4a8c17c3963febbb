//! The files that a browser can show, by their extensions.

/// The longest picture, and the total length of the pictures in one preview.
pub(super) const PICTURE_LEN_MAX: usize = 32 << 20;
pub(super) const MARKDOWN_LEN_MAX: u64 = 1 << 20;

const MARKDOWN_EXTENSIONS: [&str; 5] = ["md", "markdown", "mdown", "mkd", "mdx"];
const PICTURE_TYPES: [(&str, &str); 9] = [
    ("avif", "image/avif"),
    ("bmp", "image/bmp"),
    ("gif", "image/gif"),
    ("ico", "image/x-icon"),
    ("jpeg", "image/jpeg"),
    ("jpg", "image/jpeg"),
    ("png", "image/png"),
    ("svg", "image/svg+xml"),
    ("webp", "image/webp"),
];

pub(super) fn is_previewable(name: &str) -> bool {
    picture_type(name).is_some() || is_markdown(name)
}

pub(super) fn is_markdown(name: &str) -> bool {
    MARKDOWN_EXTENSIONS.iter().any(|it| has_extension(name, it))
}

pub(super) fn picture_type(name: &str) -> Option<&'static str> {
    let known = PICTURE_TYPES.iter().find(|(it, _)| has_extension(name, it));
    known.map(|(_, media_type)| *media_type)
}

fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, own)| own.eq_ignore_ascii_case(extension))
}
