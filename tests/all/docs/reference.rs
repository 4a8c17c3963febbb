//! Generates the manual's reference tables from the program's own tables and help.

use std::collections::BTreeSet;
use std::fs;

use apex_config::history::{SECRET_EXAMPLES, SECRET_NAMES};
use apex_config::settings::SETTINGS;
use apex_core::model::bundled_tools;
use apex_core::model::records::TOOLS_UNLISTED;
use apex_core::replica::private::PATTERNS_DEFAULT;
use apex_core::settings::language::Property;
use apex_tests::harness::home::program;
use apex_tests::harness::{Ended, Home, Peer};
use apex_tool_host::packages::manifest::{Manifest, ManifestError};
use apex_tool_host::permissions::prompt::describe;
use apex_ui_model::{default_keymap, menu_of};

use super::{check_current, read, root};

const WIT: &str = "wit";

/// Checks the generated sections of a page, given as names and contents.
fn check_sections(path: &str, sections: &[(&str, String)]) {
    let mut page = read(path);
    assert_eq!(page.matches("<!-- generated:").count(), sections.len());
    for (name, contents) in sections {
        let marker = format!("<!-- generated: {name} -->\n");
        let start = page.find(&marker).expect(&marker) + marker.len();
        let len = page[start..].find("<!-- end generated -->").unwrap();
        page.replace_range(start..start + len, &format!("\n{contents}\n"));
    }
    check_current(path, &page);
}

fn table<const N: usize>(head: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let line = |cells: [String; N]| {
        let cells = cells.map(|cell| cell.replace('|', "\\|"));
        format!("| {} |\n", cells.join(" | "))
    };
    let body: String = rows.into_iter().map(line).collect();
    assert!(!body.is_empty(), "no rows for {head:?}");
    format!("| {} |\n|{}\n{body}", head.join(" | "), "---|".repeat(N))
}

/// Returns the lines of a help text from a heading to the next empty line.
fn section<'a>(help: &'a str, heading: &str) -> Vec<&'a str> {
    let lines = help.lines().skip_while(|line| *line != heading).skip(1);
    lines.take_while(|line| !line.is_empty()).collect()
}

/// Splits a line of help into its term, formatted as code, and its description.
fn definition(line: &str) -> [String; 2] {
    let (term, description) = line.trim().split_once("  ").expect(line);
    [format!("`{term}`"), description.trim().into()]
}

/// Returns a table of keys for each group of actions.
fn keys() -> String {
    let keymap = default_keymap();
    let groups = keymap.actions().chunk_by(|a, b| a.group == b.group);
    let tables = groups.map(|group| {
        let rows = group.iter().map(|action| {
            let mut usual = vec![action.keys, action.spare_keys];
            usual.retain(|keys| !keys.is_empty());
            let keys: String = match (usual.join(", ").as_str(), action.terminal_keys) {
                (keys, "") => keys.into(),
                ("", terminal) => terminal.into(),
                (keys, terminal) if keys == terminal => format!("{keys}; also in a terminal"),
                (keys, terminal) => format!("{keys}; in a terminal, {terminal}"),
            };
            let keys = keys.replace('`', "\\`");
            [keys, action.help.into(), format!("`{}`", action.name)]
        });
        let table = table(["Keys", "Action", "Name"], rows);
        format!("### {}\n\n{table}", group[0].group)
    });
    tables.collect::<Vec<_>>().join("\n")
}

#[test]
fn commands_are_current() {
    let help = apex_core::exec::help();
    let rows = section(&help, "Built-in commands:").into_iter();
    let commands = table(["Command", "Action"], rows.map(definition));
    check_sections("docs/commands.md", &[("commands", commands)]);
}

#[test]
fn the_keys_are_those_of_the_editor_and_the_manifests() {
    let home = Home::new();
    for tool in &bundled_tools::TOOLS {
        home.install(tool.name);
    }
    // That table has only the tools with a role.
    home.install("task");
    home.ok(&["new", "main"]);

    let menu = Peer::follow(&home).wait(|peer| {
        let is_listed = TOOLS_UNLISTED.get(peer.state().meta()).is_none();
        is_listed.then(|| menu_of(peer.state(), &default_keymap()))
    });
    check_sections("docs/key-bindings.md", &[("keys", keys()), ("menu", menu)]);
}

#[test]
fn settings_are_current() {
    let help = Home::new().ok(&["set", "--help"]);
    let lines = section(&help, "Settings:");
    let rows = lines.chunks(2).map(|entry| {
        let (key, default) = entry[0].trim().split_once(" (default: ").unwrap();
        let default = default.trim_end_matches(')');
        [format!("`{key}`"), default.into(), entry[1].trim().into()]
    });
    let settings = table(["Setting", "Default", "Meaning"], rows);
    check_sections("docs/settings.md", &[("settings", settings)]);
}

#[test]
fn the_properties_and_settings_of_languages_are_current() {
    let rows = (Property::ALL.iter()).map(|it| [format!("`{}`", it.key()), it.help().into()]);
    let settings = SETTINGS.iter().filter(|it| it.is_per_language());
    let settings: Vec<_> = settings.map(|it| format!("`{}`", it.key)).collect();
    let lines: Vec<_> = settings.chunks(6).map(|it| it.join(", ")).collect();
    let sections = [
        (
            "language settings",
            format!("A language can have its own\n{}.\n", lines.join(",\n")),
        ),
        ("language properties", table(["Property", "Meaning"], rows)),
    ];
    check_sections("docs/languages.md", &sections);
}

fn usage(help: &str) -> String {
    let usage = help.lines().find_map(|line| line.strip_prefix("Usage: "));
    format!("`{}`", usage.unwrap().replace(" [OPTIONS]", ""))
}

fn options(help: &str) -> Vec<[String; 2]> {
    let lines = section(help, "Options:").into_iter();
    let lines = lines.filter(|line| !line.contains("-h, --help"));
    lines.map(definition).collect()
}

/// Returns a row for each command below `parent`, with the options that it does not inherit.
fn subcommands(home: &Home, parent: &[&str]) -> Vec<[String; 2]> {
    let help_of = |words: &[&str]| home.ok(&[words, &["-h"]].concat());
    let parent_help = help_of(parent);
    let lines = section(&parent_help, "Commands:").into_iter();
    let names = lines.filter_map(|line| line.split_whitespace().next());
    let names = names.filter(|name| *name != "help");
    let commands: Vec<_> = names.map(|name| [parent, &[name]].concat()).collect();
    let helps: Vec<_> = commands.iter().map(|words| help_of(words)).collect();
    let mut inherited = options(&parent_help);
    inherited.retain(|option| helps.iter().all(|help| options(help).contains(option)));
    let mut rows = Vec::new();
    for (words, help) in commands.into_iter().zip(helps) {
        let mut description = help.lines().next().unwrap().to_owned();
        for option in options(&help) {
            if !inherited.contains(&option) {
                description += &format!("<br>{}", option.join(": "));
            }
        }
        rows.push([usage(&help), description]);
        rows.extend(subcommands(home, &words));
    }
    rows
}

#[test]
fn the_command_line_reference_is_current() {
    let home = Home::new();
    let [apex, apexd] = ["apex", "apexd"]
        .map(|name| Ended::new(home.program(&program(name), &["-h"]).output().unwrap()).text());
    let overview = |help| usage(help) + "\n\n" + &table(["Option", "Meaning"], options(help));
    let codes = section(&apex, "Exit codes:").into_iter().map(definition);
    let commands = table(["Command", "Description"], subcommands(&home, &[]));
    let sections = [
        ("apex", overview(&apex)),
        ("subcommands", commands),
        ("exit codes", table(["Code", "Meaning"], codes)),
        ("apexd", overview(&apexd)),
    ];
    check_sections("docs/cli.md", &sections);
}

/// Returns a permission's name, an example scope, and the grant prompt for that example.
fn permission(name: &str) -> [String; 3] {
    let scope = match name {
        "notify" | "process.authenticate" | "process.connect" | "terminal.open" => "",
        "file.open" => "/usr/include/*",
        "process.run" => "gofmt",
        "dir.read" | "dir.write" | "history.read" | "history.write" => "/srv/notes",
        "env" => "LANG",
        "net.connect" => "example.org:443",
        "terminal.input" => "term:*",
        "service.call" => "syntax.node",
        _ => "buffer:*",
    };
    let directory = if name == "process.run" { "*" } else { "" };
    let manifest = format!(
        "id = 'a.b'\nversion = '1'\nsummary = ''\n\
         [[want]]\ncap = '{name}'\nscope = '{scope}'\ndirectory = '{directory}'"
    );
    let prompt = describe(&Manifest::parse(&manifest).unwrap().wants[0]);
    [format!("`{name}`"), format!("`{scope:?}`"), prompt]
}

#[test]
fn permissions_and_private_patterns_are_current() {
    // This error lists every permission.
    let error = ManifestError::UnknownCap(String::new()).to_string();
    let (_, names) = error.split_once("one of ").unwrap();
    let head = ["Permission", "Example scope", "Allows the tool to"];
    let patterns = format!("```text\n{PATTERNS_DEFAULT}\n```\n");
    let list = |all: &str| Vec::from_iter(all.split(' ').map(|it| format!("`{it}`"))).join(", ");
    let secrets = format!(
        "| Kind | Patterns |\n|---|---|\n| Secret | {} |\n| Except | {} |\n",
        list(SECRET_NAMES),
        list(SECRET_EXAMPLES)
    );
    let sections = [
        ("secret files", secrets),
        (
            "permissions",
            table(head, names.split(", ").map(permission)),
        ),
        ("private patterns", patterns),
    ];
    check_sections("docs/security.md", &sections);
}

#[test]
fn the_interfaces_are_current() {
    let files = fs::read_dir(root().join(WIT)).unwrap();
    let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut rows = BTreeSet::new();
    for file in names {
        let source = read(format!("{WIT}/{file}"));
        for (index, _) in source.match_indices("\ninterface ") {
            let (before, rest) = source.split_at(index);
            let comment = before.rsplit("\n\n").next().unwrap().lines();
            let comment = comment.map_while(|line| line.strip_prefix("/// "));
            let comment = Vec::from_iter(comment).join(" ");
            let sentence = comment.split_inclusive(". ").next().unwrap().trim();
            let name = rest.split(' ').nth(1).unwrap();
            let link = format!("[{name}](../../../{WIT}/{file})");
            rows.insert([link, sentence.into()]);
        }
    }
    let interfaces = table(["Interface", "Purpose"], rows);
    check_sections(
        "docs/tools/reference/tool-interface.md",
        &[("interfaces", interfaces)],
    );
}

#[test]
fn the_example_manifest_and_key_bindings_are_valid() {
    let last_example = |path| {
        let page = read(path);
        let (_, example) = page.rsplit_once("```toml\n").unwrap();
        example.split_once("```").unwrap().0.to_owned()
    };
    let page = read("docs/tools/reference/tool-manifest.md");
    let parts = page.split("```toml\n").skip(1);
    let whole: String = parts.map(|it| it.split_once("```").unwrap().0).collect();
    let manifest = Manifest::parse(&whole).unwrap();
    assert_eq!(manifest.wants.len(), 2);
    let mut keymap = default_keymap();
    for example in read("docs/key-bindings.md").rsplit("```toml\n") {
        let (example, _) = example.split_once("```").unwrap_or_default();
        assert_eq!(default_keymap().load(example), [], "{example}");
    }
    keymap.load(&last_example("docs/key-bindings.md"));
    assert!(keymap.help().contains("Edit ,|sort"));
}
