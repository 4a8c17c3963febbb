//! The recent changes: as rows for `+Changes`, and as diffs for scripts.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, GroupId, Millis};
use apex_replica::model::state::State;
use apex_replica::model::table::TableRow;
use apex_replica::protocol::history::ChangeId;
use apex_replica::sort::{Gather, Sort};
use apex_replica::text::{Span, Text};

use super::authors::Authors;
use crate::diff;
use crate::session::services::files::steps::{self, Step};

const CHANGE_COUNT_MAX: usize = 50;
/// How many undo steps of each buffer are considered.
const DEPTH_MAX: usize = 2000;
const LINE_COUNT_MAX: usize = 100;
const LINE_LEN_MAX: usize = 200;
const CONTEXT_LINES: u8 = 1;

/// An undo group, and its steps in each buffer, newest first.
struct Change {
    /// Its id, author and age.
    author_and_age: String,
    id: ChangeId,
    steps: Vec<(BufferId, Step)>,
}

/// The newest changes.
struct Recent {
    changes: Vec<Change>,
    /// Says that there are older ones.
    omission: Option<String>,
}

/// Returns a row for each file of each change.
pub(in crate::session) fn rows(
    state: &State,
    authors: &Authors,
    filter: &str,
    now: Millis,
) -> Vec<TableRow> {
    let Recent { changes, omission } = recent(state, authors, filter, now);
    let mut rows = Vec::new();
    for mut change in changes {
        change.steps.dedup_by_key(|(buffer, _)| *buffer);
        for (buffer, step) in &change.steps {
            let path = name_of(state, *buffer);
            let name = path.strip_prefix(state.user_directory()).unwrap_or(path);
            let line = step.after.line_of(step.undo[0].at.q0) + 1;
            let cells = [change.author_and_age.clone(), format!("{name}:{line}")];
            rows.push(TableRow::new(format!("{} {buffer}", change.id), cells));
        }
    }

    let remark = omission.or_else(|| rows.is_empty().then(|| nothing(filter)));
    rows.extend(remark.map(|text| TableRow::new(String::new(), [text])));
    rows
}

pub(in crate::session) fn list(
    state: &State,
    authors: &Authors,
    filter: &str,
    now: Millis,
) -> String {
    let entry = |change: Change| {
        let mut lines = Vec::new();
        for (buffer, step) in &change.steps {
            push_diff(&mut lines, name_of(state, *buffer), step);
        }
        if lines.len() > LINE_COUNT_MAX {
            lines.truncate(LINE_COUNT_MAX);
            lines.push(format!("(only the first {LINE_COUNT_MAX} lines are shown)"));
        }
        let title = format!("Revert {}  {}", change.id, change.author_and_age);
        (!lines.is_empty()).then(|| format!("{title}\n{}\n", lines.join("\n")))
    };
    let Recent { changes, omission } = recent(state, authors, filter, now);
    let mut entries: Vec<String> = changes.into_iter().filter_map(entry).collect();
    entries.extend(omission.map(|remark| remark + "\n"));
    if entries.is_empty() {
        return nothing(filter) + "\n";
    }
    entries.join("\n")
}

fn nothing(filter: &str) -> String {
    match filter {
        "" => "no changes in open files".into(),
        _ => format!("no changes by {filter}; try user, tool, agent or a name"),
    }
}

fn name_of(state: &State, id: BufferId) -> &str {
    state.buffer(id).map_or("", |buffer| buffer.name())
}

fn recent(state: &State, authors: &Authors, filter: &str, now: Millis) -> Recent {
    let buffers: Vec<_> = state
        .buffers()
        .filter(|(_, it)| steps::is_tracked(it))
        .collect();
    let edits = authors.edits.iter().enumerate();
    let times: BTreeMap<_, _> = edits.map(|(order, (id, at))| (*id, (order, *at))).gather();
    let mut depths: BTreeMap<GroupId, usize> = BTreeMap::new();
    for (_, buffer) in &buffers {
        for (depth, group) in buffer.undo_groups().take(DEPTH_MAX).enumerate() {
            depths.entry(group.id()).or_insert(depth);
        }
    }
    let mut groups: Vec<GroupId> = depths.keys().copied().collect();
    groups.retain(|id| authors.of(state, *id).contains(filter));
    groups.order_by_key(|id| (Reverse(times.get(id)), depths[id]));
    let omission = (groups.len() > CHANGE_COUNT_MAX)
        .then(|| format!("(only the last {CHANGE_COUNT_MAX} changes are shown)"));
    groups.truncate(CHANGE_COUNT_MAX);

    let mut found: BTreeMap<GroupId, Vec<(BufferId, Step)>> = BTreeMap::new();
    for (id, buffer) in buffers {
        let recent = steps::of(buffer).take(DEPTH_MAX);
        for step in recent.filter(|step| groups.contains(&step.group) && !step.undo.is_empty()) {
            found.entry(step.group).or_default().push((id, step));
        }
    }
    let change = |group: GroupId| {
        let id = ChangeId(group);
        let age = times
            .get(&group)
            .map_or_else(String::new, |(_, at)| age(*at, now));
        Some(Change {
            author_and_age: format!("{}{age}", authors.of(state, group)),
            id,
            steps: found.remove(&group)?,
        })
    };
    Recent {
        changes: groups.into_iter().filter_map(change).collect(),
        omission,
    }
}

fn age(at: Millis, now: Millis) -> String {
    match now.raw().saturating_sub(at.raw()) / 60_000 {
        0 => ", just now".into(),
        minutes @ 1..120 => format!(", {minutes} min ago"),
        minutes => format!(", {} h ago", minutes / 60),
    }
}

/// Appends a step's hunks, each under a location that Look can follow.
fn push_diff(lines: &mut Vec<String>, name: &str, step: &Step) {
    let Some(first) = step.undo.first().filter(|_| lines.len() <= LINE_COUNT_MAX) else {
        return;
    };
    let context = u64::from(CONTEXT_LINES);
    let top = step.after.line_of(first.at.q0).saturating_sub(context);
    let excerpt = |text: &Text, end: Option<u64>| {
        let bottom = text.line_of(end.unwrap_or(0)) + 1 + context;
        text.slice(Span::new(text.line_start(top), text.line_start(bottom)))
    };
    let old = excerpt(&step.before, step.redo.last().map(|splice| splice.at.q1));
    let new = excerpt(&step.after, step.undo.last().map(|splice| splice.at.q1));
    let diff = diff::config().diff_lines(old.as_str(), new.as_str());
    let name = name.replace(char::is_control, "?");
    for hunk in diff.grouped_ops(CONTEXT_LINES.into()) {
        let line = top + 1 + hunk.first().map_or(0, |op| op.new_range().start as u64);
        lines.push(format!("{name}:{line}"));
        for change in hunk.iter().flat_map(|op| diff.iter_changes(op)) {
            if lines.len() > LINE_COUNT_MAX {
                return;
            }
            let text = change.value().trim_end_matches(['\r', '\n']);
            let (shown, rest) = text.split_at(text.floor_char_boundary(LINE_LEN_MAX));
            let ellipsis = if rest.is_empty() { "" } else { "…" };
            lines.push(format!("{}{shown}{ellipsis}", change.tag()));
        }
    }
}
