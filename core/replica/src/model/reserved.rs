//! The windows in which only apex speaks. Neither tools nor viewers have access to them.

/// Lists the permission requests of tools.
pub const GRANTS_WINDOW: &str = "+Grants";
/// Asks whether to trust a project.
pub const TRUST_WINDOW: &str = "+Trust";
/// Lists notices with their senders.
pub const NOTICES_WINDOW: &str = "+Notices";

/// Returns whether a name is that of such a window, or would pass for it.
///
/// A tab omits the directory, a tag continues after a space, and characters outside ASCII may be
/// invisible.
#[must_use]
pub fn is_reserved(name: &str) -> bool {
    let last = name.rsplit('/').find(|part| !matches!(*part, "" | "."));
    let word = last.and_then(|last| last.split_whitespace().next());
    let letters = word.unwrap_or_default().bytes().filter(u8::is_ascii);
    [GRANTS_WINDOW, TRUST_WINDOW, NOTICES_WINDOW]
        .iter()
        .any(|window| letters.clone().eq(window.bytes()))
}
