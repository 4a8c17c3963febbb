use clap::ValueEnum as _;

use super::*;
use crate::tool::new::make;

struct Project(PathBuf);

impl Project {
    fn new(test: &str, language: Language) -> Self {
        let name = format!("apex-sdk-{test}-{}", process::id());
        Self(make(&std::env::temp_dir(), language, &name).unwrap())
    }

    /// Returns a project in C that has three files from an older SDK.
    fn old(test: &str) -> Self {
        let project = Self::new(test, Language::C);
        let stored = include_str!("../../../../../tests/data/sdk-1.sha256");
        project.write(checksums::FILE, stored);
        for path in Checksums::parse(stored).paths() {
            project.write(path, "old");
        }
        project
    }

    fn write(&self, path: &str, text: &str) {
        fs::write(self.0.join(path), text).unwrap();
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.0.join(path)).unwrap()
    }

    fn renew(&self, force: bool) -> String {
        let directory = self.0.clone();
        renew(&Arguments { directory, force })
            .map_or_else(|error| error.to_string(), |lines| lines.join("\n"))
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).unwrap();
    }
}

#[test]
fn a_new_project_is_up_to_date() {
    for language in Language::value_variants() {
        assert_eq!(
            Project::new("new", *language).renew(false),
            "the SDK is up to date"
        );
    }
}

#[test]
fn old_files_are_replaced_or_removed_and_the_authors_own_stay() {
    let project = Project::old("old");
    project.write("sdk/mine.c", "mine");
    fs::remove_file(project.0.join("wit/events.wit")).unwrap();

    assert_eq!(project.renew(false), "updated 4 files");
    for (path, text) in Language::C.sdk_files() {
        assert_eq!(project.read(&path), text);
    }
    assert!(!project.0.join("sdk/gone.c").exists());
    assert_eq!(project.read("sdk/mine.c"), "mine");
}

#[test]
fn a_changed_file_stops_everything_and_survives_force() {
    let project = Project::old("changed");
    project.write("wit/types.wit", "mine");
    project.write("wit/types.wit.orig", "earlier");
    assert!(project.renew(false).contains("wit/types.wit; add --force"));
    assert_eq!(project.read("sdk/helpers.c"), "old");

    assert!(
        project
            .renew(true)
            .ends_with("types.wit.orig.orig\nupdated 3 files")
    );
    assert_eq!(project.read("wit/types.wit.orig"), "earlier");
    assert_eq!(project.read("wit/types.wit.orig.orig"), "mine");
}

#[test]
fn a_changed_file_without_a_new_version_stays() {
    let project = Project::new("patched", Language::C);
    project.write("sdk/helpers.c", "mine");
    assert!(
        project
            .renew(false)
            .contains("helpers.c, which has no new version")
    );
    assert_eq!(project.read("sdk/helpers.c"), "mine");
}

#[test]
fn the_files_of_a_release_are_known_without_checksums() {
    let project = Project::new("released", Language::C);
    fs::remove_file(project.0.join(checksums::FILE)).unwrap();
    project.write(
        "wit/alarms.wit",
        include_str!("../../../../../tests/data/sdk-alarms-1.0.wit"),
    );
    assert_eq!(project.renew(false), "updated 1 file");
}

#[test]
fn a_deleted_sdk_returns_and_line_ends_are_not_changes() {
    let project = Project::new("deleted", Language::C);
    fs::remove_dir_all(project.0.join("sdk")).unwrap();
    for path in [checksums::FILE, "wit/types.wit"] {
        project.write(path, &project.read(path).replace('\n', "\r\n"));
    }
    assert_eq!(project.renew(false), "updated 5 files");
}

#[test]
fn nothing_outside_the_sdk_is_touched() {
    let project = Project::new("outside", Language::C);
    let own = ["Makefile", "sdk/../README.md"].map(|path| (path.into(), project.read(path)));
    project.write(checksums::FILE, &checksums::text(&own));
    assert_eq!(project.renew(true), "the SDK is up to date");

    fs::rename(project.0.join("wit"), project.0.join("shared")).unwrap();
    std::os::unix::fs::symlink("shared", project.0.join("wit")).unwrap();
    assert!(project.renew(true).contains("wit is a link"));
}
