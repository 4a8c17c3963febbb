//! The program, the changelog and the upgrade steps agree on the version numbers.

use apex_tests::harness::Home;

use super::read;

/// A section of the changelog, whose heading is `VERSION (COMMIT)`.
struct Release {
    version: String,
    commit: String,
    changes: String,
}

/// Returns the releases in the changelog, newest first.
fn releases() -> Vec<Release> {
    let parse = |section: &str| {
        let (version, rest) = section.split_once(" (").unwrap();
        let (commit, changes) = rest.split_once(")\n\n").unwrap();
        Release {
            version: version.into(),
            commit: commit.into(),
            changes: changes.into(),
        }
    };
    let changelog = read("CHANGELOG.md");
    changelog.split("\n## ").skip(1).map(parse).collect()
}

fn compatibility_section(title: &str) -> String {
    let page = read("docs/compatibility.md");
    let body = page.split("\n## ").find_map(|it| it.strip_prefix(title));
    body.unwrap().to_owned()
}

#[test]
fn the_program_has_the_version_of_the_changelog_and_the_upgrade_steps() {
    let version = releases().remove(0).version;
    assert_eq!(Home::new().ok(&["--version"]), format!("apex {version}\n"));
    let steps = compatibility_section("Upgrade steps");
    assert!(
        steps.contains(&format!("To upgrade to {version},")),
        "{steps}"
    );
    let table = compatibility_section("Releases");
    assert!(table.contains(&format!("`apex {version}`")), "{table}");
}

#[test]
fn every_release_is_listed_with_its_commit() {
    let table = compatibility_section("Releases");
    for release in releases() {
        let row = format!("\n| {} | {} |", release.version, release.commit);
        assert!(table.contains(&row), "docs/compatibility.md lacks:{row}");
    }
}

#[test]
fn every_upgrade_says_what_to_do() {
    let releases = releases();
    let steps = compatibility_section("Upgrade steps");
    let origins: Vec<_> = steps
        .lines()
        .filter_map(|row| row.split('|').nth(1))
        .collect();
    assert!(releases.len() > 1);
    for (newer, older) in releases.iter().zip(&releases[1..]) {
        assert!(
            newer.changes.starts_with("### What you must do\n"),
            "start the changelog of {} with what a user must do",
            newer.version
        );
        assert!(
            origins.iter().any(|cell| cell.contains(&older.version)),
            "add the upgrade steps from {} to docs/compatibility.md",
            older.version
        );
    }
}
