//! The versions of the tool interface in `wit/`.
//!
//! A version only adds to the previous one, and wasmtime links compatible versions, so one set of
//! bindings serves them all. A new version needs a row in [`ADDITIONS`] and its path in `bindings`.

/// A major and a minor version.
pub(crate) type Version = (u32, u32);

pub(crate) const FIRST: Version = (1, 0);
pub(crate) const NEWEST: Version = ADDITIONS[ADDITIONS.len() - 1].0;

/// The interfaces that each version added.
const ADDITIONS: &[(Version, &[&str])] = &[
    (
        (1, 1),
        &[
            "config",
            "overlays",
            "overlay-events",
            "decorations",
            "editor",
            "files",
            "project",
            "responses",
            "save-hook",
            "viewports",
        ],
    ),
    (
        (1, 2),
        &[
            "directories",
            "highlighter",
            "highlighting",
            "http",
            "http-responses",
            "keymaps",
            "panels",
            "permissions",
            "programs",
            "repository",
            "selections",
            "service-provider",
            "services",
            "storage",
        ],
    ),
    (
        (1, 3),
        &[
            "comparisons",
            "consoles",
            "diagnostics",
            "drawing",
            "history",
            "input",
            "machine",
            "prompts",
            "questions",
            "secrets",
            "status",
            "streams",
        ],
    ),
    ((1, 4), &["resources", "timeline"]),
    (
        (1, 5),
        &[
            "answers",
            "buffer-events",
            "completion-events",
            "console-events",
            "diagnostic-events",
            "hover-events",
            "hovers",
            "input-events",
            "question-events",
            "repository-events",
            "resource-events",
            "service-events",
            "session-events",
            "trust-events",
            "viewport-events",
        ],
    ),
];

/// Returns the additions that a component can use. Imports are static, so newer ones are left out.
pub(crate) fn features(version: Version) -> impl Iterator<Item = &'static str> {
    let usable = ADDITIONS.iter().filter(move |(since, _)| *since <= version);
    usable.flat_map(|(_, names)| names.iter().copied())
}

/// Returns a name that finds an exported interface, whichever version the component was built for.
pub(crate) fn export_name(interface: &str) -> String {
    format!("apex:tool/{interface}@1.0.0")
}

/// Returns the version in a name such as `apex:tool/session@1.1.0`.
pub(crate) fn version_of(name: &str) -> Option<Version> {
    let (_, version) = name.strip_prefix("apex:tool/")?.split_once('@')?;
    let mut numbers = version.split('.').map(|number| number.parse().ok());
    Some((numbers.next()??, numbers.next()??))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_component_sees_the_features_of_its_version() {
        let count = |name| version_of(name).map(|version| features(version).count());
        assert_eq!(count("apex:tool/desk@1.0.0"), Some(0));
        assert_eq!(count("apex:tool/desk@1.1.0"), Some(10));
        assert_eq!(count("apex:tool/desk@1.2.0"), Some(24));
        assert_eq!(count("apex:tool/desk@1.3.0"), Some(36));
        assert_eq!(count("apex:tool/desk@1.4.0"), Some(38));
        assert_eq!(count("apex:tool/desk@1.5.0"), Some(53));
        assert_eq!(count("wasi:cli/run@0.2.3"), None);
    }
}
