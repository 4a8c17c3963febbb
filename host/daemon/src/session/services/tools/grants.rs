//! Copies the tool host's permission requests, default keys and progress into the metalog.

use apex_core::ids::SERVER;
use apex_core::model::entry::MetaOp;
use apex_core::model::records;

use crate::channels::tool_host::ToolHandle;
use crate::session::context::{Context, Level};

const COMPILING: &str = "compiling tools for their first use: ";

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
    let declared = host.keys.borrow().clone();
    let part = |is_member: fn(&str) -> bool| {
        let mut part = declared.clone();
        part.retain(|key, _| is_member(key));
        part
    };
    let keys = part(|key| records::TOOL_KEYS.parameter(key).is_some());
    let commands = part(|key| records::TOOL_COMMANDS.parameter(key).is_some());
    let actions = part(|key| records::TOOL_ACTIONS.parameter(key).is_some());
    let titles = part(|key| records::TOOL_TITLES.parameter(key).is_some());
    let bundled = part(|key| records::BUNDLED_TOOL.parameter(key).is_some());
    let declarations = [
        records::BUNDLED_TOOL.mirror(meta, &bundled),
        records::TOOL_COMMANDS.mirror(meta, &commands),
        records::TOOL_ACTIONS.mirror(meta, &actions),
        records::TOOL_TITLES.mirror(meta, &titles),
        records::TOOL_KEYS.mirror(meta, &keys),
    ];
    let details = records::GRANT_DETAILS.mirror(meta, &host.details.borrow());
    let ops = decided
        .chain(details.into_iter().map(MetaOp::from))
        .chain(asked)
        .chain(declarations.into_iter().flatten().map(MetaOp::from));
    for op in ops.collect::<Vec<_>>() {
        ctx.append_meta(op);
    }
    ctx.compiling.clone_from(&host.compiling.borrow());
    show_compiling(ctx);
    ctx.settle();
}

/// Keeps one notice that names the tools which are being compiled, or none.
fn show_compiling(ctx: &mut Context) {
    let text = format!("{COMPILING}{}", ctx.compiling.join(", "));
    let mut notices = ctx.state().meta().notices.iter();
    match notices.find(|(_, it)| it.owner == SERVER && it.text.starts_with(COMPILING)) {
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
