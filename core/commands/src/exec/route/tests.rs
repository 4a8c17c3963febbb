//! The table of where commands go. Each row is a situation, and each column a word.

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use apex_replica::ids::{AttachmentId, Incarnation, SessionId, ViewId};
use apex_replica::model::card::{Declaration, Profile, ToolCard};
use apex_replica::model::entry::{ApplyLimits, AttachmentKind, BufferKind, MetaOp};
use apex_replica::model::records::{
    COMMAND, LANGUAGE_COMMANDS, Setting, TOOL_CARD, TOOL_STARTED, TOOLS_UNLISTED,
};
use apex_replica::model::state::State;
use apex_replica::model::tool::{Coverage, Launch, Standing, ToolRole};
use apex_replica::replica::authority::{Authority, Genesis};
use apex_replica::replica::windows::{self, Placement};

use super::{Route, declared, fallbacks, resolve};

/// Every tool has the first five. `Revert` is also built in, and `Put` is reserved.
const WORDS: [&str; 7] = ["Note", "note", "Revert", "Format", "Put", "Other", "ls"];

/// Builds a session with a window on `a.rs`. A tool is its name, followed by facts about it.
fn session(situation: &str) -> (State, ViewId) {
    let mut authority = Authority::new(Genesis {
        session: SessionId(uuid::Uuid::nil()),
        incarnation: Incarnation(uuid::Uuid::nil()),
        label: "main".into(),
        limits: ApplyLimits::default(),
    });
    let node = authority.node_mut();
    windows::init_session(node, "/t/", "").unwrap();
    let buffer = node.new_buffer(BufferKind::File, "/t/a.rs").unwrap();
    let window = windows::new_window(node, buffer, Placement::Active).unwrap();

    for (part, id) in situation.split(", ").zip(100..) {
        let words = Vec::from_iter(part.split(' '));
        let (tool, facts) = words.split_first().unwrap();
        let settings = match *tool {
            "none" => vec![],
            "unlisted" => vec![TOOLS_UNLISTED.set("on")],
            "set" => vec![Setting::new(facts[0], Some(facts[1].into()))],
            _ => describe(tool, facts),
        };
        if facts.contains(&"runs") {
            let attach = MetaOp::Attach {
                id: AttachmentId::new(id),
                kind: AttachmentKind::Tool,
                name: (*tool).into(),
            };
            node.append_meta(attach).unwrap();
        }
        for setting in settings {
            node.append_meta(setting.into()).unwrap();
        }
    }
    (node.state().clone(), ViewId::Body(window))
}

fn describe(tool: &str, facts: &[&str]) -> Vec<Setting> {
    let has = |fact| facts.contains(&fact);
    let own = Vec::from(&WORDS[..5]);
    let enabled = |launch| Standing::Enabled {
        launch: Launch(launch),
        is_new: has("new"),
    };
    let standing = match facts[0] {
        "waits" => Standing::NotGranted,
        "denied" => Standing::Denied,
        "crashed" => Standing::Crashed,
        "invalid" => Standing::Invalid,
        _ => enabled(1 + u64::from(has("reloads"))),
    };
    let value = |key| Vec::from_iter(facts.iter().filter_map(|fact| fact.strip_prefix(key)));
    let (languages, files) = (value("language="), value("format="));

    let own_if = |is_so: bool| if is_so { own.clone() } else { Vec::new() };
    let coverage = Coverage {
        files: files.clone(),
        ..Coverage::default()
    };
    let fallback = Declaration {
        fallback_for: Some("Format".into()),
        ..Declaration::default()
    };
    let fallbacks = value("fallback=");
    let card = ToolCard {
        profile: Profile {
            standing: Some(standing),
            is_bundled: has("bundled"),
            languages,
            roles: Vec::from_iter((!files.is_empty()).then_some((ToolRole::Format, coverage))),
            ..Profile::default()
        },
        words: [own_if(!has("wordless")), fallbacks.clone()].concat(),
        candidate_words: own_if(has("candidate")),
        replaced_words: own_if(has("replaced")),
        declarations: fallbacks
            .iter()
            .map(|&name| (name.into(), fallback.clone()))
            .collect(),
        ..ToolCard::default()
    };

    let mut settings = vec![TOOL_CARD.at(tool).set(card)];
    if has("runs") {
        settings.push(TOOL_STARTED.at(tool).set(Launch(1)));
        settings.extend(
            fallbacks
                .iter()
                .map(|name| COMMAND.at(name).set((tool, ""))),
        );
    }
    if has("runs") && !has("wordless") && !has("silent") {
        settings.extend(own.iter().map(|word| COMMAND.at(word).set((tool, ""))));
        settings.extend((!files.is_empty()).then(|| LANGUAGE_COMMANDS.at(tool).set(own)));
    }
    settings
}

#[test]
fn each_command_goes_where_the_table_says() {
    for row in include_str!("table.txt").lines().skip(1) {
        let (situation, expected) = row.split_once('|').unwrap();
        let (state, view) = session(situation.trim_end());
        let cells = WORDS.map(|word| match resolve(&state, word, view) {
            Route::BuiltIn => String::from("built-in"),
            Route::Tool(tool) => tool.into(),
            Route::Wait(tool) => format!("wait:{tool}"),
            Route::Refuse { tool, .. } => format!("refuse:{tool}"),
            Route::Shell => "shell".into(),
        });
        assert_eq!(
            cells[..],
            Vec::from_iter(expected.split_whitespace()),
            "{situation}"
        );
    }
}

#[test]
fn a_fallback_comes_first_only_with_a_better_claim_to_the_role() {
    for (situation, expected) in [
        ("none", "Format"),
        ("t runs, u runs wordless fallback=Fmt", "Format Fmt"),
        (
            "t runs, u runs wordless fallback=Fmt format=*.rs",
            "Fmt Format",
        ),
        ("t runs, u runs wordless fallback=Fmt format=*.go", "Format"),
        ("t denied, u runs wordless fallback=Fmt", "Format Fmt"),
        ("t denied, u runs wordless fallback=Fmt format=*.rs", "Fmt"),
    ] {
        let (state, view) = session(situation);
        let chain = fallbacks::chain(&state, "Format", view);
        let names = Vec::from_iter(chain.into_iter().map(|link| link.name));
        assert_eq!(names.join(" "), expected, "{situation}");
    }
}

#[test]
fn a_tool_declares_neither_a_program_nor_a_built_in_command_that_it_does_not_have() {
    let declared = "wordless fallback=Delete fallback=Mine fallback=Revert fallback=rm";
    for (phase, expected) in [("starts", "Mine"), ("runs", "Mine Revert rm")] {
        let (state, _) = session(&format!("t {phase} {declared}"));
        let names = declared::offered(state.meta()).map(|(_, name, _)| name);
        assert_eq!(Vec::from_iter(names).join(" "), expected);
    }
}
