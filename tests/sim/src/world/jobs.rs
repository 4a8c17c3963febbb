//! The state of the simulated host: its files and its pending jobs.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{BufferId, Epoch, ProposalId, Version};
use apex_core::model::entry::SaveCause;
use apex_core::replica::authority::Asker;

use crate::random::Random;

/// A file that is to be written.
#[derive(Clone, Debug)]
pub(super) struct Put {
    pub(super) asker: Asker,
    pub(super) buffer: BufferId,
    pub(super) version: Version,
    pub(super) epoch: Epoch,
    pub(super) cause: SaveCause,
    pub(super) tries: u32,
}

/// Something that the host is about to do.
#[derive(Clone, Debug)]
pub(super) enum Job {
    Put(Put),
    Get(Asker, BufferId),
    /// A file was looked for.
    Found(Vec<Opener>, String),
    /// The next piece of a file.
    Load(BufferId, String),
    /// A command has said something.
    Output(String),
    /// A command has read a part of a text, and says this.
    Piped(Asker, String),
}

/// Who wants a file to be opened.
#[derive(Clone, Copy, Debug)]
pub(super) enum Opener {
    Asker(Asker),
    Show,
}

/// What a proposal of the daemon was for.
#[derive(Clone, Debug)]
pub(super) enum Purpose {
    /// Reading a file again.
    Got(Asker, BufferId, String),
    Other,
}

/// The host's own books.
#[derive(Debug)]
pub(super) struct Host {
    pub(super) files: BTreeMap<String, String>,
    pub(super) jobs: BTreeMap<u64, Job>,
    pub(super) last_job: u64,
    pub(super) loading: BTreeMap<BufferId, Vec<Opener>>,
    pub(super) purposes: BTreeMap<ProposalId, Purpose>,
    pub(super) random: Random,
}

impl Host {
    pub(super) fn new(random: &mut Random) -> Self {
        let mut files = BTreeMap::new();
        for i in 0..6 {
            let lines = random.below([3, 40, 200][i % 3]);
            let text: String = (0..lines)
                .map(|line| format!("file {i} line {line}\n"))
                .collect();
            files.insert(format!("/w/f{i}"), text);
        }
        Self {
            files,
            jobs: BTreeMap::new(),
            last_job: 0,
            loading: BTreeMap::new(),
            purposes: BTreeMap::new(),
            random: Random::new(random.next()),
        }
    }

    /// Returns all characters that are in files.
    pub(super) fn chars(&self) -> BTreeSet<char> {
        self.files.values().flat_map(|text| text.chars()).collect()
    }

    /// The daemon ends: its files stay, and nothing that it was about to do is done.
    pub(super) fn end(&mut self) {
        self.jobs.clear();
        self.loading.clear();
        self.purposes.clear();
    }
}
