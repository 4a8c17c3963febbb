//! Recognizes the tools that ship with apex, whose grants and denials survive an upgrade.
//!
//! Any file can claim a name or an id, and any directory can be a plugin directory. A tool counts
//! as bundled only if it is identical to the copy installed with the running daemon: anyone who can
//! replace that copy can replace the daemon too.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, OnceLock};

use super::manifest::Manifest;
use super::receipts::Receipts;
use crate::permissions::capability::{Permission, TRUSTED_PROJECT};
use crate::permissions::grants::{Extent, is_same};
use crate::permissions::programs::{command_line, inherited};

/// Every set of permissions that a bundled tool has requested, as manifests separated by empty
/// lines. The grants file stores only a digest, and this list gives the permissions behind it.
const HISTORY: &str = include_str!("bundled/permissions.txt");
/// The grants before the user has answered. None of these tools has network access or changes a
/// file unless the user asks, and programs that run a project's code still need trust.
const DEFAULTS: [(&str, Extent); 11] = [
    ("org.apex.agent", Extent::All),
    ("org.apex.debug", Extent::All),
    ("org.apex.find", Extent::All),
    // Its optional permission makes it format on save.
    ("org.apex.fmt", Extent::Needed),
    ("org.apex.git", Extent::All),
    ("org.apex.lsp", Extent::All),
    ("org.apex.syntax", Extent::All),
    ("org.apex.task", Extent::All),
    ("org.apex.test", Extent::All),
    ("org.apex.tree", Extent::All),
    ("org.apex.watch", Extent::All),
];
/// The tools whose programs grow with the table of languages. In a trusted project, each could
/// already run any code of the project, so a further program there needs no new answer.
const LANGUAGE_TOOLS: [&str; 2] = ["org.apex.fmt", "org.apex.lsp"];

/// Set in the daemon, so that it does not hash its own tools again.
pub(crate) static RECEIPTS: OnceLock<Receipts> = OnceLock::new();

/// Returns whether a component, given by its manifest and hash, ships with this daemon.
pub(super) fn is_bundled(manifest: &Manifest, manifest_text: &str, sha256: &str) -> bool {
    if !is_in_history(&manifest.id) {
        return false;
    }

    let name = manifest.id.strip_prefix("org.apex.");
    let (Some(name), Ok(daemon)) = (name, apex_sys::program::path()) else {
        return false;
    };
    let receipts = RECEIPTS.get().cloned().unwrap_or_default();
    // Every start asks this of each bundled tool, and parsing takes half a millisecond.
    let is_equivalent =
        |text: String| text == manifest_text || Manifest::parse(&text).as_ref() == Ok(manifest);
    let has_copy = |directory: &PathBuf| {
        let text = fs::read_to_string(directory.join(format!("{name}.toml")));
        text.is_ok_and(is_equivalent)
            && receipts
                .outline(&directory.join(format!("{name}.wasm")))
                .is_ok_and(|(own, _)| own == sha256)
    };
    directories(&daemon).iter().any(has_copy)
}

/// Returns whether a file is the daemon's own copy of a bundled tool. It is not read.
pub(super) fn is_original(manifest: &Manifest, path: &Path) -> bool {
    let name = manifest.id.strip_prefix("org.apex.");
    if !is_in_history(&manifest.id) || path.file_stem().and_then(|stem| stem.to_str()) != name {
        return false;
    }

    let (Some(parent), Ok(daemon)) = (path.parent(), apex_sys::program::path()) else {
        return false;
    };
    directories(&daemon).iter().any(|it| is_same(it, parent))
}

/// Returns what a component is granted before the user has answered, if anything.
pub(super) fn default_extent(
    manifest: &Manifest,
    manifest_text: &str,
    sha256: &str,
) -> Option<Extent> {
    let (_, extent) = DEFAULTS.iter().find(|(id, _)| *id == manifest.id)?;
    is_bundled(manifest, manifest_text, sha256).then_some(*extent)
}

/// Returns what the answer for the earlier version with this digest means for a manifest, unless
/// that requires more. If it only has more optional permissions, the tool runs without them.
pub(super) fn inherit(manifest: &Manifest, earlier_digest: &str, answer: Extent) -> Option<Extent> {
    let earlier = earlier(&manifest.id, earlier_digest)?;
    let answer = match answer {
        // Such an answer withheld nothing if nothing was optional.
        Extent::Needed | Extent::Least if !earlier.wants.iter().any(|want| want.is_optional) => {
            Extent::All
        }
        answer => answer,
    };
    let is_partial = matches!(answer, Extent::Needed | Extent::Least);
    if asks_no_more(manifest, &earlier, is_partial) {
        return Some(answer);
    }
    let mut required = manifest.clone();
    required.wants.retain(|want| !want.is_optional);
    asks_no_more(&required, &earlier, is_partial).then_some(match answer {
        Extent::All => Extent::Needed,
        answer => answer,
    })
}

/// Returns a manifest's permissions. Those that the version with this digest had are not optional.
pub(super) fn keeping(manifest: &Manifest, earlier_digest: &str) -> Option<Vec<Permission>> {
    let earlier = earlier(&manifest.id, earlier_digest)?;
    let mut wants = manifest.wants.clone();
    for want in &mut wants {
        want.is_optional &= !is_covered(want, &earlier, false);
    }
    Some(wants)
}

/// Returns the permissions of a bundled tool that have this digest.
pub(super) fn earlier(id: &str, digest: &str) -> Option<Manifest> {
    history().find(|old| old.id == id && old.wants_digest() == digest)
}

/// With `is_partial` the user granted only required permissions, so none may have become required.
fn asks_no_more(manifest: &Manifest, earlier: &Manifest, is_partial: bool) -> bool {
    manifest
        .wants
        .iter()
        .all(|new| is_covered(new, earlier, is_partial))
}

fn is_covered(new: &Permission, earlier: &Manifest, is_partial: bool) -> bool {
    earlier.wants.iter().any(|old| {
        let is_narrowed = old.directory == "*" && new.directory == TRUSTED_PROJECT;
        // A commit runs the project's hooks.
        let ran_any_code = LANGUAGE_TOOLS.contains(&earlier.id.as_str())
            || command_line(&old.scope) == "python3 -c ..."
            || command_line(&old.scope).starts_with("git commit ")
            || old.scope.ends_with(" git -c core.editor=* ...");
        let is_further_program = ran_any_code
            && new.directory == TRUSTED_PROJECT
            && inherited(&new.scope).all(|glob| inherited(&old.scope).any(|it| it == glob));
        old.cap == new.cap
            && (old.scope == new.scope
                || is_further_program
                || (old.scope == "buffer:*" && new.scope.starts_with("buffer:")))
            && (old.directory == new.directory || is_narrowed)
            && !(is_partial && old.is_optional && !new.is_optional)
    })
}

/// Returns where a daemon's own tools are: in a tarball, under a prefix, or in a checkout.
pub(super) fn directories(daemon: &Path) -> Vec<PathBuf> {
    apex_sys::program::data_directories(daemon, "plugins")
}

/// Returns the daemon's own highlighter, in which the grammars of packages run. One from any other
/// directory would get their permissions, although nobody granted it any.
pub(crate) fn highlighter() -> Option<PathBuf> {
    let directories = directories(&apex_sys::program::path().ok()?);
    let mut paths = directories.iter().map(|it| it.join("syntax.wasm"));
    paths.find(|path| path.is_file())
}

fn is_in_history(id: &str) -> bool {
    // Each change to the list of tools asks about all of them.
    static IDS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
        let id_in = |line: &'static str| line.strip_prefix("id = \"")?.strip_suffix('"');
        HISTORY.lines().filter_map(id_in).collect()
    });
    IDS.contains(id)
}

fn history() -> impl Iterator<Item = Manifest> {
    HISTORY.split("\n\n").map(|text| {
        Manifest::parse(&format!("version = ''\nsummary = ''\n{text}"))
            .expect("a test parses the history")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::capability::Cap;

    #[test]
    fn the_history_has_the_permissions_of_every_bundled_tool() {
        let plugins = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../plugins");
        for known in history() {
            assert!(is_in_history(&known.id));
            let name = known.id.strip_prefix("org.apex.").unwrap();
            let text = fs::read_to_string(plugins.join(format!("{name}/{name}.toml"))).unwrap();
            let manifest = Manifest::parse(&text).unwrap();
            assert!(
                inherit(&manifest, &manifest.wants_digest(), Extent::All).is_some(),
                "append the new permissions of {name} to bundled/permissions.txt"
            );
        }
    }

    #[test]
    fn fewer_or_narrower_permissions_are_not_more() {
        let versions: Vec<_> = history()
            .filter(|known| known.id == "org.apex.fmt")
            .collect();
        let (anywhere, trusted_only) = (&versions[0], &versions[1]);
        assert!(asks_no_more(trusted_only, anywhere, false));
        assert!(!asks_no_more(anywhere, trusted_only, false));
        assert_eq!(inherit(anywhere, "unknown", Extent::All), None);

        let earlier = history().find(|known| known.id == "org.apex.tidy").unwrap();
        let mut tidy = earlier.clone();
        tidy.wants.remove(0);
        assert!(asks_no_more(&tidy, &earlier, true));
        tidy.wants
            .iter_mut()
            .for_each(|want| want.is_optional = false);
        assert!(asks_no_more(&tidy, &earlier, false));
        assert!(!asks_no_more(&tidy, &earlier, true));
    }

    #[test]
    fn new_optional_permissions_neither_stop_a_tool_nor_are_granted_unasked() {
        let versions: Vec<_> = history()
            .filter(|known| known.id == "org.apex.git")
            .collect();
        let (marks_only, current) = (versions[1].wants_digest(), &versions[2]);
        for (answer, expected) in [(Extent::All, Extent::Needed), (Extent::None, Extent::None)] {
            assert_eq!(inherit(current, &marks_only, answer), Some(expected));
        }
        let could_commit = current.wants_digest();
        let inherited = inherit(&versions[3], &could_commit, Extent::All);
        assert_eq!(inherited, Some(Extent::All));
        let fewer_required = versions[0].wants_digest();
        assert_eq!(inherit(current, &fewer_required, Extent::All), None);
    }

    #[test]
    fn more_servers_and_formatters_need_no_new_answer_if_they_need_trust() {
        for id in LANGUAGE_TOOLS {
            let mut current = history().filter(|known| known.id == id).last().unwrap();
            let first = history().find(|known| known.id == id).unwrap();
            // These are no programs, so they are not granted unasked.
            let is_asked =
                |want: &Permission| [Cap::WriteHistory, Cap::ReadDir].contains(&want.cap);
            current.wants.retain(|want| !is_asked(want));
            for answer in [Extent::All, Extent::None] {
                assert_eq!(
                    inherit(&current, &first.wants_digest(), answer),
                    Some(answer)
                );
            }
            current.wants.last_mut().unwrap().directory = "*".into();
            assert_eq!(inherit(&current, &first.wants_digest(), Extent::All), None);
        }
    }

    #[test]
    fn an_answer_for_test_holds_for_any_runner_because_it_could_run_any_python() {
        let versions = Vec::from_iter(history().filter(|known| known.id == "org.apex.test"));
        for answer in [Extent::All, Extent::None] {
            let inherited = inherit(&versions[1], &versions[0].wants_digest(), answer);
            assert_eq!(inherited, Some(answer));
        }
    }

    #[test]
    fn an_answer_for_fmt_keeps_its_meaning_now_that_saving_is_optional() {
        let versions: Vec<_> = history()
            .filter(|known| known.id == "org.apex.fmt")
            .collect();
        let (always_saved, current) = (&versions[1], &versions[2]);
        for (earlier, answer, expected) in [
            (always_saved, Extent::All, Extent::All),
            (always_saved, Extent::Needed, Extent::All),
            (always_saved, Extent::None, Extent::None),
            (current, Extent::Needed, Extent::Needed),
        ] {
            let inherited = inherit(current, &earlier.wants_digest(), answer);
            assert_eq!(inherited, Some(expected));
        }
    }
}
