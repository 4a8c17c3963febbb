//! The changelog has the program's version, and says what to do for each upgrade.

use apex_tests::harness::Home;

use super::read;

/// A section of the changelog, whose heading is `VERSION (COMMIT)`.
struct Release {
    version: String,
    changes: String,
}

/// Returns the releases in the changelog, newest first.
fn releases() -> Vec<Release> {
    let parse = |section: &str| {
        let (version, rest) = section.split_once(" (").unwrap();
        let (_commit, changes) = rest.split_once(")\n\n").unwrap();
        Release {
            version: version.into(),
            changes: changes.into(),
        }
    };
    let changelog = read("CHANGELOG.md");
    changelog.split("\n## ").skip(1).map(parse).collect()
}

#[test]
fn the_program_has_the_version_of_the_changelog() {
    let version = releases().remove(0).version;
    assert_eq!(Home::new().ok(&["--version"]), format!("apex {version}\n"));
}

#[test]
fn every_upgrade_says_what_to_do() {
    let mut upgrades = releases();
    upgrades.pop();
    assert!(!upgrades.is_empty());
    for release in upgrades {
        assert!(
            release.changes.starts_with("### What you must do\n"),
            "start the changelog of {} with what a user must do",
            release.version
        );
    }
}
