//! The additions of granted packages to a session. The daemon keeps each of these in a record.

/// The key of such a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Packaged<'a> {
    /// A property of a language.
    Property { language: &'a str, key: &'a str },
    /// A field of a convention, by the key of its setting, such as `builder.elm.command`.
    Convention(&'a str),
    /// A theme's file, by the theme's name.
    Theme(&'a str),
    /// A file of snippets, by its package and its path there.
    Snippets(&'a str),
    /// Bindings in the format of `keys.toml`, by their package.
    Keymap(&'a str),
    /// Changes whenever the servers, formatters, adapters or installed programs have.
    Programs,
}
