//! Creates and updates terminal shards, which only the daemon leads.

use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{ProcessId, Shard, TermId};
use crate::model::entry::{Op, TermOp};
use crate::model::term::{Frame, Term};
use crate::replica::node::{Node, NodeError};

/// Creates a terminal for a command. The terminal's id and its process id have the same number.
///
/// # Errors
/// As [`Node::append`].
pub fn new_term(
    node: &mut Node,
    (columns, rows): (u16, u16),
    command: String,
    cwd: String,
) -> Result<(TermId, ProcessId), NodeError> {
    let process = node.new_process();
    let term = TermId::new(process.raw());
    node.create_shard(Shard::Term(term))?;
    let create = TermOp::Create {
        columns,
        rows,
        command,
    };
    append_term(node, term, create)?;
    append_term(node, term, TermOp::Cwd(cwd))?;
    Ok((term, process))
}

/// Appends to a terminal.
///
/// # Errors
/// As [`Node::append`].
pub fn append_term(node: &mut Node, id: TermId, op: TermOp) -> Result<(), NodeError> {
    node.append(Shard::Term(id), Op::Term(op)).map(|_| ())
}

/// Appends the differences between a terminal's state and the emulator's current frame.
///
/// # Errors
/// As [`Node::append`].
pub fn show_frame(node: &mut Node, id: TermId, frame: &Frame) -> Result<(), NodeError> {
    let term = node.state().term(id);
    let changes = term
        .ok_or(NodeError::Missing("the terminal"))?
        .changes(frame);
    let mut changes = changes.into_iter();
    changes.try_for_each(|op| append_term(node, id, op))
}

/// Returns the terminals that no window shows.
#[must_use]
pub fn unseen_terms(node: &Node) -> Vec<TermId> {
    let terms = node.state().terms().map(|(id, _)| id);
    terms
        .filter(|id| node.state().windows_with(id.text()).next().is_none())
        .collect()
}

/// Marks all running terminals as exited, because their programs died with the previous daemon.
pub(super) fn end_terms(node: &mut Node, code: i32) {
    let running = node
        .state()
        .terms()
        .filter(|(_, term)| Term::is_running(term));
    let running: Vec<TermId> = running.map(|(id, _)| id).collect();
    for id in running {
        let ended = append_term(node, id, TermOp::Exit { code });
        debug_assert!(ended.is_ok(), "the end of a program always applies");
    }
}
