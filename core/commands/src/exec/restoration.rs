//! The edit that takes a buffer to a stored version, with that version's encoding and line ending.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Version, ViewId};
use apex_replica::model::format::{ENCODING, EOL, Eol, EolCounts};
use apex_replica::protocol::versions::Contents;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::node::Node;
use apex_replica::replica::rewriting::{self, Rewrite};
use apex_replica::replica::undo;
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text, diff};

use super::env::Env;
use super::error::{Error, Result};

/// A version that has been read for a file without a window.
pub(crate) struct UnopenedVersion {
    pub(super) id: u64,
    pub(super) path: String,
    pub(super) contents: Contents,
}

pub(crate) struct Restoration {
    pub(super) view: ViewId,
    pub(super) buffer: BufferId,
    /// The stored version.
    pub(super) version: u64,
    base: Version,
    revision: Revision,
    /// The text at `base`.
    text: Text,
    splices: Vec<Splice>,
    encoding: Option<String>,
    /// `None` if the version has no line ending.
    eol: Option<Eol>,
}

impl Restoration {
    /// Starts from a body's present text.
    pub(super) fn new(env: &Env<'_>, view: ViewId) -> Result<Self> {
        let (id, buffer) = env.buffer(view)?;
        Ok(Self {
            view,
            buffer: id,
            version: 0,
            base: buffer.version(),
            revision: env.node().revision(id).logged(),
            text: buffer.text().clone(),
            splices: Vec::new(),
            encoding: buffer.setting(ENCODING).map(String::from),
            eol: None,
        })
    }

    /// Computes the edit.
    pub(super) fn towards(mut self, version: u64, contents: Contents) -> Self {
        self.version = version;
        let wanted = Text::from(contents.text().as_str());
        self.splices = diff::splices(&self.text, &wanted);
        // An empty edit marks the buffer as modified, and lets Undo restore the encoding.
        if self.splices.is_empty() && self.encoding != contents.encoding {
            self.splices.push(Splice::new(Span::at(0), ""));
        }
        self.encoding = contents.encoding;
        self.eol = EolCounts::of(&wanted).majority();
        self
    }

    pub(super) fn first_change(&self) -> Option<u64> {
        self.splices.first().map(|splice| splice.at.q0)
    }

    /// Returns the edit on a version that the node can rebase from. If a snapshot has replaced the
    /// history since the base, the texts are compared instead, and an overlap yields `None`.
    fn rewrite(&self, node: &Node) -> Option<Rewrite> {
        let mut rewrite = Rewrite {
            buffer: self.buffer,
            base: self.base,
            splices: self.splices.clone(),
            dot: None,
        };
        let base = self.revision.with_version(self.base);
        if node.edits_since(base).is_none() {
            let buffer = node.state().buffer(self.buffer)?;
            let since = diff::cautious::splices(&self.text, buffer.text());
            rewrite.splices = edit::carry_proposed(rewrite.splices, &since).ok()?;
            rewrite.base = buffer.version();
        }
        Some(rewrite)
    }
}

/// Makes all of the edits in one undo group, or none of them.
pub(super) fn apply(node: &mut Node, all: &[Restoration]) -> Result {
    let refuse = |reason: &str| Error::alert(format!("nothing was restored: {reason}"));
    let edited = || refuse("someone else is editing the same text; try again");
    if BTreeSet::from_iter(all.iter().map(|it| it.buffer)).len() < all.len() {
        return Err(refuse("a file was given twice; choose one version of it"));
    }
    if all.iter().any(|it| node.has_draft(it.buffer)) {
        return Err(edited());
    }
    let group = node.new_group();
    let parts: Option<Vec<_>> = all.iter().map(|it| it.rewrite(node)).collect();
    let parts = parts.ok_or_else(edited)?;
    rewriting::rewrite(node, parts, group).map_err(|_| edited())?;
    for it in all.iter().filter(|it| !it.splices.is_empty()) {
        undo::set_in_group(node, it.buffer, group, ENCODING, it.encoding.as_deref())?;
        if let Some(eol) = it.eol {
            undo::set_in_group(node, it.buffer, group, EOL, eol.setting())?;
        }
    }
    Ok(())
}
