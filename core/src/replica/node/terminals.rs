//! Terminals as the daemon leads them: nobody else ever does.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Node, NodeError};
use crate::ids::{ProcessId, Shard, TermId};
use crate::model::entry::{Op, TermOp};
use crate::model::term::{Frame, Term};

impl Node {
    /// Makes a terminal that runs a command in a directory; the process has its number.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn new_term(
        &mut self,
        (columns, rows): (u16, u16),
        command: String,
        cwd: String,
    ) -> Result<(TermId, ProcessId), NodeError> {
        let process = self.new_process();
        let term = TermId::new(process.raw());
        self.create_shard(Shard::Term(term))?;
        let create = TermOp::Create {
            columns,
            rows,
            command,
        };
        self.append_term(term, create)?;
        self.append_term(term, TermOp::Cwd(cwd))?;
        Ok((term, process))
    }

    /// Appends to a terminal.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn append_term(&mut self, id: TermId, op: TermOp) -> Result<(), NodeError> {
        self.append(Shard::Term(id), Op::Term(op)).map(|_| ())
    }

    /// Brings a terminal to what its program's screen is by now.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn show_frame(&mut self, id: TermId, frame: &Frame) -> Result<(), NodeError> {
        let term = self.state.term(id);
        let changes = term
            .ok_or(NodeError::Missing("the terminal"))?
            .changes(frame);
        let mut changes = changes.into_iter();
        changes.try_for_each(|op| self.append_term(id, op))
    }

    /// Returns the terminals that no window shows.
    #[must_use]
    pub fn unseen_terms(&self) -> Vec<TermId> {
        let terms = self.state.terms().map(|(id, _)| id);
        terms
            .filter(|id| self.state.windows_with(id.text()).next().is_none())
            .collect()
    }

    /// Notes that the programs of all terminals are gone, with the run of the daemon that had them.
    pub(in crate::replica) fn end_terms(&mut self, code: i32) {
        let running = self
            .state
            .terms()
            .filter(|(_, term)| Term::is_running(term));
        let running: Vec<TermId> = running.map(|(id, _)| id).collect();
        for id in running {
            let ended = self.append_term(id, TermOp::Exit { code });
            debug_assert!(ended.is_ok(), "the end of a program always applies");
        }
    }
}
