//! Copies the tool host's permission requests, declarations and progress into the metalog.

use std::collections::BTreeMap;

use apex_replica::ids::SERVER;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::meta::Meta;
use apex_replica::model::records::{self, Codec, Family, Setting};
use apex_replica::stored::warning::Warning;

use crate::channels::tool_host::ToolHandle;
use crate::session::context::{Context, Level};

/// Prepares a session before its first client, so that no command is mistaken for a program.
pub(super) fn start(ctx: &mut Context, host: &ToolHandle) {
    let meta = ctx.state().meta();
    // Hosted tools end with their daemon, and those of a killed one leave their records behind.
    let is_hosted = |tool: &str| records::TOOL_STANDING.at(tool).get(meta).is_some();
    let mut changes = records::TOOL_STARTED.mirror(meta, &BTreeMap::new());
    for (name, (tool, _)) in records::COMMAND.members(meta) {
        changes.extend(is_hosted(tool).then(|| records::COMMAND.at(name).clear()));
    }
    for (tool, _) in records::LANGUAGE_COMMANDS.members(meta) {
        changes.extend(is_hosted(tool).then(|| records::LANGUAGE_COMMANDS.at(tool).clear()));
    }

    // Until the tools are found, the earlier declarations are the best guess.
    let declared = host.keys.borrow().clone();
    match records::TOOLS_UNLISTED.get(&declared) {
        Some(value) => changes.push(records::TOOLS_UNLISTED.set(value)),
        None => changes.extend(declarations(meta, &declared)),
    }
    for change in changes {
        ctx.append_meta(change.into());
    }
}

pub(super) fn publish(ctx: &mut Context, host: &ToolHandle) {
    let Some(grants) = host.grants().borrow().clone() else {
        return;
    };
    let meta = ctx.state().meta();
    let open = meta.grants.iter().filter(|(_, it)| it.is_granted.is_none());
    let decided = open.filter_map(|(tool, logged)| {
        let is_granted = match grants.get(tool) {
            Some(current) if current.sha256 == logged.sha256 => current.is_granted?,
            // The tool was removed or replaced.
            _ => false,
        };
        Some(MetaOp::GrantDecided {
            tool: tool.clone(),
            sha256: logged.sha256,
            is_granted,
        })
    });
    let asked = grants.iter().filter_map(|(tool, grant)| {
        let is_new = grant.is_granted.is_none() && meta.grants.get(tool) != Some(grant);
        is_new.then(|| MetaOp::GrantAsked {
            tool: tool.clone(),
            sha256: grant.sha256,
            wants: grant.wants.clone(),
        })
    });
    let details = records::GRANT_DETAILS.mirror(meta, &host.details.borrow());
    let ops = decided
        .chain(details.into_iter().map(MetaOp::from))
        .chain(asked)
        .chain(
            declarations(meta, &host.keys.borrow())
                .into_iter()
                .map(MetaOp::from),
        );
    for op in ops.collect::<Vec<_>>() {
        ctx.append_meta(op);
    }
    ctx.compiling.clone_from(&host.compiling.borrow());
    show_compiling(ctx);
}

/// Returns the writes after which the session has the records that the tool host has declared.
fn declarations(meta: &Meta, declared: &BTreeMap<String, String>) -> Vec<Setting> {
    let was_unlisted = records::TOOLS_UNLISTED.get(meta).is_some();
    [
        mirror(&records::BUNDLED_TOOL, meta, declared),
        mirror(&records::TOOL_COMMANDS, meta, declared),
        mirror(&records::TOOL_ACTIONS, meta, declared),
        records::STORED_TOOL_ROWS.mirror(meta, &BTreeMap::new()),
        mirror(&records::TOOL_TITLES, meta, declared),
        mirror(&records::TOOL_KEYS, meta, declared),
        mirror(&records::DECLARED_LANGUAGES, meta, declared),
        mirror(&records::TOOL_ROLE, meta, declared),
        mirror(&records::FORMATS_ON_SAVE, meta, declared),
        mirror(&records::TOOL_WORDS, meta, declared),
        mirror(&records::CANDIDATE_WORDS, meta, declared),
        mirror(&records::REPLACED_WORDS, meta, declared),
        // These end the waits of commands, which may depend on all the others.
        mirror(&records::TOOL_STANDING, meta, declared),
        Vec::from_iter(was_unlisted.then(|| records::TOOLS_UNLISTED.clear())),
    ]
    .concat()
}

fn mirror<K: Codec + ?Sized, V: Codec + ?Sized>(
    family: &Family<K, V>,
    meta: &Meta,
    declared: &BTreeMap<String, String>,
) -> Vec<Setting> {
    let members = declared
        .iter()
        .filter(|(key, _)| family.parameter(key).is_some());
    let wanted = members.map(|(key, value)| (key.clone(), value.clone()));
    family.mirror(meta, &wanted.collect())
}

/// Keeps one notice that names the tools which are being compiled, or none.
fn show_compiling(ctx: &mut Context) {
    let text = Warning::Compiling.text(&ctx.compiling.join(", "));
    let mut notices = ctx.state().meta().notices.iter();
    match notices
        .find(|(_, notice)| notice.owner == SERVER && Warning::Compiling.matches(&notice.text))
    {
        Some((_, shown)) if shown.text == text => return,
        Some((&outdated, _)) => {
            ctx.append_meta(MetaOp::NotifyClear(outdated));
        }
        None => {}
    }
    if !ctx.compiling.is_empty() {
        ctx.notify(Level::Info, text);
    }
}
