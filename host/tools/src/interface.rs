//! The version of the tool interface in `wit/`, and the names of its interfaces.
//!
//! A version only adds to the previous one, and wasmtime links compatible versions, so one set of
//! bindings serves them all.

/// A major and a minor version.
pub(crate) type Version = (u32, u32);

pub(crate) const NEWEST: Version = include!(concat!(env!("OUT_DIR"), "/version.rs"));
/// The interfaces that were added after 1.0, in that order.
pub(crate) const ADDITIONS: &[&str] = include!(concat!(env!("OUT_DIR"), "/additions.rs"));
/// The first version with `events.wit`. Before it, those events were entries for `follower`.
pub(crate) const TYPED_EVENTS: Version = (1, 5);

/// Returns a name that finds an exported interface, whichever version the component was built for.
pub(crate) fn export_name(interface: &str) -> String {
    format!("apex:tool/{interface}@1.0.0")
}

/// Returns the interface and the version in a name such as `apex:tool/session@1.6.0`.
pub(crate) fn parse_name(name: &str) -> Option<(&str, Version)> {
    let (interface, version) = name.strip_prefix("apex:tool/")?.split_once('@')?;
    let mut numbers = version.split('.').map(|number| number.parse().ok());
    Some((interface, (numbers.next()??, numbers.next()??)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_and_the_additions_are_read_from_the_interface() {
        assert!(NEWEST >= TYPED_EVENTS);
        assert_eq!(ADDITIONS[..3], ["config", "decorations", "editor"]);
        assert!(ADDITIONS.contains(&"viewport-events") && !ADDITIONS.contains(&"session"));
    }

    #[test]
    fn only_the_names_of_apex_have_a_version() {
        assert_eq!(parse_name("apex:tool/desk@1.4.0"), Some(("desk", (1, 4))));
        assert_eq!(parse_name("wasi:cli/run@0.2.3"), None);
    }
}
