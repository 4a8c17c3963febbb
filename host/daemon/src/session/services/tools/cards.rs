//! Copies the tool host's cards and progress into the metalog.

use std::collections::BTreeMap;

use apex_replica::ids::SERVER;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::records::{self, PACKAGED, Setting, Store, TOOL_CARD, TOOLS_UNLISTED};
use apex_replica::stored::warning::Warning;

use crate::channels::tool_host::ToolHandle;
use crate::session::context::{Context, Level};

/// Prepares a session before its first client, so that no command is mistaken for a program.
pub(super) fn start(ctx: &mut Context, host: &ToolHandle) {
    let meta = ctx.state().meta();
    let retired = meta.settings.keys().filter(|key| records::is_retired(key));
    let mut changes = Vec::from_iter(retired.map(|key| Setting::new(key, None)));

    // Hosted tools end with their daemon, and those of a killed one leave their records behind.
    let is_hosted =
        |tool: &str| TOOL_CARD.at(tool).exists(meta) || records::TOOL_STARTED.at(tool).exists(meta);
    changes.extend(records::TOOL_STARTED.mirror(meta, &BTreeMap::new()));
    for (name, (tool, _)) in records::COMMAND.members(meta) {
        changes.extend(is_hosted(tool).then(|| records::COMMAND.at(name).clear()));
    }
    for (tool, _) in records::LANGUAGE_COMMANDS.members(meta) {
        changes.extend(is_hosted(tool).then(|| records::LANGUAGE_COMMANDS.at(tool).clear()));
    }

    for change in changes {
        ctx.append_meta(change.into());
    }
    publish(ctx, host);
}

pub(super) fn publish(ctx: &mut Context, host: &ToolHandle) {
    let inventory = host.inventory.borrow().clone();
    let meta = ctx.state().meta();
    let Some(cards) = &inventory.cards else {
        // Until the tools are found, the earlier cards are the best guess.
        if let Some(change) = TOOLS_UNLISTED.update(meta, Some("on")) {
            ctx.append_meta(change.into());
        }
        return;
    };

    // A notice that the user has dismissed must not return with the next change of any card.
    let new_faults = Some(faults(cards)).filter(|new| *new != faults(meta));

    // The last change ends the waits of commands, which may depend on all the cards.
    let mut changes = PACKAGED.mirror(meta, &inventory.packaged);
    changes.extend(TOOL_CARD.mirror(meta, cards));
    changes.extend(TOOLS_UNLISTED.update(meta, None));
    for change in changes {
        ctx.append_meta(change.into());
    }

    if let Some(faults) = new_faults {
        ctx.replace_warnings(Warning::BrokenTool, faults);
    }
    ctx.compiling.clone_from(&inventory.compiling);
    show_compiling(ctx);
}

/// Returns a warning for each tool whose file cannot run.
fn faults(cards: &impl Store) -> Vec<String> {
    let warning = |tool, fault| Warning::BrokenTool.text(&format!("{tool}: {fault}"));
    let cards = TOOL_CARD.members(cards);
    cards
        .filter_map(|(tool, card)| Some(warning(tool, card.fault?)))
        .collect()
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
