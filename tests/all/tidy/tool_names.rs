//! The programs know no tool by name, so that any tool can take a bundled one's place. What
//! they know about other programs is data, so that packages and users can extend it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use apex_core::model::tool::ToolRole;
use apex_core::settings::conventions::{self, Field, Topic};
use apex_core::settings::language;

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
            "tools/build.rs",
            "src/replay.rs",
            "src/config.rs",
            "src/assets.rs",
            "src/icons.rs",
        ],
    ),
    ("markdown", &["media/formats.rs", "src/icons.rs"]),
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
            "conventions/field.rs",
            "src/actions.rs",
            "src/settings.rs",
            "menu/shown.rs",
            "overlay/canvas.rs",
            "ex/options.rs",
            "scroll/sideways.rs",
        ],
    ),
];

/// The code that may name a program or a file of `conventions.toml`.
const OWN_USES: &[&str] = &[
    // These read the layouts that `relative-to` names.
    "core/commands/src/exec/origin/command_line.rs",
    "host/daemon/src/locate/conventions.rs",
    // These decide what trust covers and what a tool may read, which no package may change.
    "host/sys/src/project.rs",
    "host/tools/src/runtime/imports/project.rs",
    // These build or install tools, grammars and the programs of packages.
    "host/tools/src/packages/installs.rs",
    "host/tools/src/packages/strays.rs",
    "ui/cli/src/language/",
    "ui/cli/src/tool/",
    // This checks which programs are installed.
    "ui/cli/src/doctor",
    // This has the default of vim's `:make`.
    "ui/model/src/app/vim/ex/locations.rs",
];

/// Returns the files that are compiled into the programs.
fn program_code() -> Vec<Source> {
    let all = ["config", "core", "host", "ui"].into_iter().flat_map(code);
    all.filter(|it| {
        !it.is_test() && !it.path.contains("/tests/") && !it.path.contains("/templates/")
    })
    .collect()
}

fn without_tests_and_comments(text: &str) -> String {
    let lines = without_tests(text).lines();
    String::from_iter(lines.filter(|it| !it.trim_start().starts_with("//")))
}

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

    let mut code = program_code();
    code.retain(|it| !EXEMPT.iter().any(|part| it.path.contains(part)));
    hold(&code, |path, text| {
        let text = without_tests_and_comments(text);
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

#[test]
fn the_programs_and_files_of_conventions_are_named_only_in_data() {
    let no_settings = BTreeMap::new();
    let tables = Topic::ALL.map(|topic| conventions::tables(&no_settings, topic));
    let mut names = BTreeSet::new();
    for table in tables.iter().flatten() {
        let fields = [
            Field::Files,
            Field::LockFile,
            Field::TakesDirectory,
            Field::Program,
            Field::Formatter,
        ];
        names.extend(fields.into_iter().flat_map(|field| table.list(field)));

        let command = table.text(Field::Command);
        names.extend(command);
        names.extend(command.and_then(|line| line.split(' ').next()));
    }
    for name in ["cargo", "mvn compile", "ninja", "prettier", "pom.xml"] {
        assert!(names.contains(name), "{name}");
    }

    let mut code = program_code();
    code.retain(|it| !OWN_USES.iter().any(|start| it.path.starts_with(start)));
    hold(&code, |path, text| {
        let text = without_tests_and_comments(text);
        // Code that reads source text names languages, and some share a name with their program.
        let reads_source = path.starts_with("core/editing/");
        let is_language = |name: &str| reads_source && language::named(name).is_some();

        let is_named = |name: &&&str| text.contains(&format!("\"{name}\"")) && !is_language(name);
        let found = names.iter().filter(is_named);
        found
            .map(|name| format!("{path}: put {name} in core/replica/conventions.toml"))
            .collect()
    });
}
