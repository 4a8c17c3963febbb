//! The programs know no tool by name, so that any tool can take a bundled one's place.

use std::collections::BTreeSet;
use std::fs;

use apex_core::model::tool::ToolRole;

use super::{Source, code, hold, root, without_tests};

/// The tables of bundled tools, and the installers of tools, their grants and language packages.
const EXEMPT: [&str; 6] = [
    "config/src/bundled.rs",
    "core/replica/src/model/bundled_tools.rs",
    "host/tools/src/packages/bundled.rs",
    "ui/cli/src/tool/bundled.rs",
    "ui/cli/src/language/",
    "ui/sources/",
];

/// The files in which a name is an ordinary word: a language, a program, an action or a label.
const HOMONYMS: &[(&str, &[&str])] = &[
    ("Answer", &["router/reports.rs"]),
    ("Completions", &["menu/shown.rs", "overlay/canvas.rs"]),
    ("agent", &["exec/table.rs"]),
    (
        "debug",
        &["src/log.rs", "wasi/logging.rs", "screen/notices.rs"],
    ),
    (
        "find",
        &["runtime/check.rs", "app/actions.rs", "input/action.rs"],
    ),
    (
        "git",
        &["project/git.rs", "help/manual.rs", "timeline/preview.rs"],
    ),
    (
        "json",
        &[
            "language/table.rs",
            "project/formatter.rs",
            "src/replay.rs",
            "src/config.rs",
            "src/assets.rs",
            "src/icons.rs",
        ],
    ),
    (
        "markdown",
        &[
            "language/table.rs",
            "project/formatter.rs",
            "media/formats.rs",
            "src/icons.rs",
        ],
    ),
    (
        "syntax",
        &[
            "language/detection.rs",
            "help/manual.rs",
            "theme/bundled.rs",
        ],
    ),
    ("task", &["kernel/linux.rs"]),
    ("test", &["tools/build.rs", "tool/test.rs"]),
    ("todo", &["reflow/forms.rs"]),
    ("watch", &["runtime/check.rs", "cli/src/lib.rs"]),
    (
        "words",
        &[
            "src/actions.rs",
            "src/settings.rs",
            "menu/shown.rs",
            "overlay/canvas.rs",
            "ex/options.rs",
            "scroll/sideways.rs",
        ],
    ),
];

/// Returns each bundled tool's name and manifest.
fn manifests() -> Vec<(String, String)> {
    let folders = fs::read_dir(root().join("plugins")).expect("the checkout has tools");
    let read = |folder: fs::DirEntry| {
        let name = folder.file_name().into_string().ok()?;
        let text = fs::read_to_string(folder.path().join(format!("{name}.toml"))).ok()?;
        Some((name, text))
    };
    folders.flatten().filter_map(read).collect()
}

#[test]
fn the_programs_name_no_bundled_tool_and_only_the_commands_of_roles() {
    let mut names = BTreeSet::new();
    for (tool, manifest) in manifests() {
        let keys = manifest
            .lines()
            .filter_map(|line| Some(line.split_once(" = ")?.0));
        let is_own =
            |key: &&str| key.starts_with(char::is_uppercase) && ToolRole::of_command(key).is_none();
        names.extend(keys.filter(is_own).map(String::from).chain([tool]));
    }
    assert!(names.contains("git") && names.contains("StageHunk"));

    let mut code: Vec<Source> = ["config", "core", "host", "ui"]
        .into_iter()
        .flat_map(code)
        .collect();
    code.retain(|it| {
        !it.is_test()
            && !it.path.contains("/tests/")
            && !it.path.contains("/templates/")
            && !EXEMPT.iter().any(|part| it.path.contains(part))
    });
    hold(&code, |path, text| {
        let lines = without_tests(text).lines();
        let text = String::from_iter(lines.filter(|it| !it.trim_start().starts_with("//")));
        // Only the registry may spell the keys of records, and these two are released.
        let text = text
            .replace("\"tool.json.marked\"", "")
            .replace("\"tool.lsp.formats.*\"", "");
        let is_named = |name: &&String| {
            let mut homonyms = HOMONYMS
                .iter()
                .filter(|it| it.0 == *name)
                .flat_map(|it| it.1);
            let is_word = homonyms.any(|file| path.ends_with(file));
            let spellings = [
                "\"tool.N.",
                "org.apex.N",
                "plugins/N/",
                "/N.toml",
                "grant N",
            ];
            !is_word && text.contains(&format!("\"{name}\""))
                || spellings
                    .iter()
                    .any(|it| text.contains(&it.replace('N', name)))
        };
        let found = names.iter().filter(is_named);
        found
            .map(|name| format!("{path}: ask for a role instead of {name}"))
            .collect()
    });
}
