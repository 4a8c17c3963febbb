//! The names of icons, and those that stand for types of files.

/// Each icon, with the extensions or whole names that get it.
const ICONS: [(&str, &str); 15] = [
    ("database", "db sql sqlite sqlite3"),
    ("file-binary", "a bin class dll exe o pyc so wasm"),
    (
        "file-code",
        "c cc cjs cpp cs css cxx dart ex exs go h hpp hs html java js jsx kt lua mjs nix php pl \
         proto r rs scala scss svelte swift ts tsx vue wit xml zig",
    ),
    (
        "file-media",
        "avif bmp gif ico jpeg jpg mp3 mp4 png svg wav webm webp",
    ),
    ("file-pdf", "pdf"),
    ("file-text", "adoc license log rst txt"),
    ("file-zip", "7z bz2 gz jar tar tgz whl xz zip zst"),
    (
        "gear",
        "cfg conf dockerfile editorconfig env gitattributes gitignore ini makefile toml yaml yml",
    ),
    ("json", "json json5 jsonc"),
    ("lock", "lock"),
    ("markdown", "markdown md mdx"),
    ("python", "py pyi"),
    ("ruby", "gemfile rb"),
    ("table", "csv tsv"),
    ("terminal", "bash bat fish ps1 sh zsh"),
];

/// Returns whether a text has the form of a codicon's name.
#[must_use]
pub fn is_name(text: &str) -> bool {
    text.chars()
        .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
}

/// Returns the icon for a file's name or path.
#[must_use]
pub fn of_file(name: &str) -> &'static str {
    let last = name.rsplit(['.', '/']).next().unwrap_or(name);
    let has_it = |names: &str| names.split(' ').any(|own| own.eq_ignore_ascii_case(last));

    let found = ICONS.iter().find(|(_, names)| has_it(names));
    found.map_or("file", |(icon, _)| icon)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_extension_or_else_the_whole_name_decides() {
        for (name, icon) in [
            ("src/main.rs", "file-code"),
            ("a.tar.GZ", "file-zip"),
            ("v1.md/Makefile", "gear"),
            ("notes.", "file"),
            ("", "file"),
        ] {
            assert_eq!(of_file(name), icon, "{name}");
        }
    }
}
