//! Opens `+Grep` windows and remembers the results that each one shows.

use std::collections::BTreeMap;

use apex_sdk::identity::own_key;
use apex_sdk::proposals::{self, Change};
use apex_sdk::{BufferId, BufferInfo, Error, Landed, Layer, Result, editor, session, show_output};

use crate::results::Results;

const TEXT_LEN_MAX: usize = 2 << 20;

#[derive(Default)]
pub struct Windows {
    /// By proposal.
    opening: BTreeMap<u64, (Results, Layer)>,
    shown: BTreeMap<BufferId, Results>,
}

impl Windows {
    /// Shows results, in another window if the usual one has edits that were not applied. Returns
    /// the proposal.
    pub fn open(&mut self, results: Results, text: String, marks: Layer) -> Result<u64> {
        if text.len() > TEXT_LEN_MAX {
            return Err(Error::failed(
                "the results exceed 2 MiB; use a narrower pattern",
            ));
        }
        self.shown.retain(|id, _| session::buffer(*id).is_ok());
        let buffers = session::buffers();
        let name = unused_name(&results.folders.absolute("+Grep"), |name| {
            buffers
                .iter()
                .any(|it| it.name == name && !self.is_reusable(it))
        });
        let proposal = show_output(&name, text)?;
        self.opening.insert(proposal, (results, marks));
        Ok(proposal)
    }

    fn is_reusable(&self, buffer: &BufferInfo) -> bool {
        self.shown
            .get(&buffer.id)
            .is_some_and(|results| buffer.text().is_ok_and(|text| results.is_applied(&text)))
    }

    pub fn decided(&mut self, proposal: u64, outcome: Result<Vec<Landed>>) -> Result {
        let Some((results, marks)) = self.opening.remove(&proposal) else {
            return Ok(());
        };
        let Landed {
            buffer,
            window,
            version,
            ..
        } = outcome?[0];
        self.shown.insert(buffer, results);
        mark_as_applied(buffer, version)?;
        let tag = Change::TagSegment((window, "apply".into(), "Apply".into()));
        proposals::propose(&[tag, Change::Show((buffer, "1+#0".into()))])?;
        marks.show(buffer, version, "matches")
    }

    pub fn results(&mut self, buffer: BufferId) -> Result<&mut Results> {
        self.shown.get_mut(&buffer).ok_or_else(|| {
            Error::failed(
                "this window has no results, or they predate a restart of find; run GrepEdit",
            )
        })
    }
}

/// Tells apex that a window has labelled lines, and that closing it at this version loses nothing.
pub fn mark_as_applied(buffer: BufferId, version: u64) -> Result {
    let key = own_key("find", "labelled-lines");
    editor::set_buffer_setting(buffer, &key, Some(&version.to_string())).map(drop)
}

/// Returns a name, with the lowest number after it that makes it unused.
pub fn unused_name(first: &str, is_used: impl Fn(&str) -> bool) -> String {
    let numbered = (2..).map(|number| format!("{first}{number}"));
    let mut names = std::iter::once(first.into()).chain(numbered);
    names.find(|name| !is_used(name)).unwrap_or_default()
}
