//! Restores a session from its journal. Damaged files are quarantined before anything is changed.

use std::collections::BTreeSet;
use std::path::Path;

use apex_replica::ids::{AttachmentId, Epoch, Incarnation, Millis};
use apex_replica::journal::{Item, Kept, Reserved, Salvage, salvage};
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, MetaOp};
use apex_replica::model::records;
use apex_replica::model::state::State;
use apex_replica::replica::authority::{Authority, RecoverError};
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::sort::Gather;

use super::DiskJournalError;
use super::directory::{Directory, DirectoryError};
use super::quarantine::Quarantine;
use super::stranded::{self, StrandedText};
use crate::storage::summary::Summary;

/// How many reservations are assumed to be in the unreadable part of a journal.
const LOST_RESERVATION_COUNT: u64 = 16;
/// The most buffer names in a report.
const NAME_COUNT_MAX: usize = 8;
/// The most characters of a buffer's name in the name of a recovered file.
const FILE_NAME_COUNT_MAX: usize = 50;

/// A session that is ready to start.
pub(crate) struct Restored {
    pub(crate) authority: Authority,
    /// The number of its next journal file.
    pub(crate) next_number: u64,
    /// What it was restored from.
    pub(crate) journal: Kept,
    /// Whether its latest changes were lost.
    pub(crate) is_incomplete: bool,
}

/// Why a journal was left in place without being restored.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RestoreError {
    #[error(transparent)]
    Read(#[from] DiskJournalError),
    #[error("it is damaged and cannot be quarantined: {0}")]
    Quarantine(#[from] DirectoryError),
    #[error("it is damaged and cannot be salvaged: {0}")]
    Salvage(#[from] NodeError),
}

/// Restores the session in `dir`. Without a usable checkpoint, returns `None` and removes `dir`.
pub(crate) fn restore(
    dir: &Path,
    quarantine: &Quarantine,
    now: Millis,
) -> Result<Option<Restored>, RestoreError> {
    Summary::remove(dir);
    let mut salvage = salvage(&Directory::at(dir))?;
    if salvage.next_number == 1 && salvage.damage.is_empty() {
        // There is no journal file. This fails, as it should, if the directory holds other files.
        drop(std::fs::remove_dir(dir));
        return Ok(None);
    }
    let mut problems: Vec<String> = salvage.damage.iter().map(ToString::to_string).collect();
    let mut authority = replay_prefix(&mut salvage, &mut problems, now);
    if let Some(authority) = authority.as_mut().filter(|_| salvage.is_incomplete) {
        mark_salvaged(authority.node_mut())?;
        if let Some(label) = stranded::label(&salvage.stranded) {
            authority.node_mut().append_meta(MetaOp::Label(label))?;
        }
        authority.settle(now, &mut Vec::new());
    }
    if !problems.is_empty() {
        let state = authority.as_ref().map(|authority| authority.node().state());
        let texts = stranded::extract(state.unwrap_or(&State::new()), &salvage.stranded);
        let mut quarantined = quarantine.add(dir, authority.is_none())?;
        for (index, stranded) in texts.iter().enumerate() {
            quarantined.save_text(&file_name(index, stranded), &stranded.text)?;
        }
        let report = report(state, &problems, salvage.is_incomplete, &texts);
        quarantined.finish(&report)?;
        tracing::error!("{}: {report}", dir.display());
    }
    if authority.is_none() {
        super::remove(dir);
    }
    Ok(authority
        .zip(salvage.prefix)
        .map(|(authority, journal)| Restored {
            authority,
            journal,
            next_number: salvage.next_number,
            is_incomplete: salvage.is_incomplete,
        }))
}

/// Replays the prefix, shortening it if an item has a valid checksum but does not apply.
fn replay_prefix(
    salvage: &mut Salvage,
    problems: &mut Vec<String>,
    now: Millis,
) -> Option<Authority> {
    let prefix = salvage.prefix.as_mut()?;
    loop {
        let mut kept = prefix.clone();
        let incarnation = Incarnation(uuid::Uuid::new_v4());
        if salvage.is_incomplete {
            kept.checkpoint.reserved = unused_numbers(&kept, &salvage.stranded);
        }
        let error = match Authority::recover_with_terminals(kept, incarnation, now) {
            Ok(mut authority) if salvage.is_incomplete => {
                // Resuming assumes that no synced entry was lost, so clients must attach again.
                authority.detach_all(now);
                return Some(authority);
            }
            Ok(authority) => return Some(authority),
            Err(error) => error,
        };
        problems.push(error.to_string());
        salvage.is_incomplete = true;
        let (RecoverError::Gap(bad) | RecoverError::Entry(bad, _) | RecoverError::Chain(bad, ..)) =
            error
        else {
            return None;
        };
        let index = prefix.items.iter().position(|(place, _)| *place == bad)?;
        let rest = prefix.items.drain(index..).map(|(_, item)| item);
        salvage.stranded.splice(..0, rest);
    }
}

/// Returns ids and epochs well above any that a running client may remember.
fn unused_numbers(kept: &Kept, stranded: &[Item]) -> Reserved {
    let items = kept.items.iter().map(|(_, item)| item).chain(stranded);
    let known = items.fold(kept.checkpoint.reserved, |known, item| match item {
        Item::Reserved(reserved) => known.max(*reserved),
        Item::Entries(_) | Item::Party(_) => known,
    });
    let skip = |number: u64, count: u64| number + LOST_RESERVATION_COUNT * count;
    let attachment = skip(known.attachment.raw(), limits::RESERVED_ATTACHMENT_COUNT);
    Reserved {
        attachment: AttachmentId::new(attachment),
        counter: skip(known.counter, limits::RESERVED_COUNTER_COUNT),
        epoch: Epoch::new(skip(known.epoch.raw(), limits::RESERVED_EPOCH_COUNT)),
    }
}

/// Marks the session and its buffers as restored from a damaged journal.
fn mark_salvaged(node: &mut Node) -> Result<(), NodeError> {
    let salvage_id = uuid::Uuid::new_v4().to_string();
    node.append_meta(records::SALVAGE_ID.set(&salvage_id).into())?;
    let state = node.state().clone();
    for (id, buffer) in state.buffers() {
        if matches!(buffer.kind(), BufferKind::File | BufferKind::Scratch) {
            node.append_buffer(id, records::SALVAGED_VERSION.set(buffer.version()).into())?;
        }
    }
    Ok(())
}

fn file_name(index: usize, stranded: &StrandedText) -> String {
    let kind = if stranded.is_whole {
        "text"
    } else {
        "fragments"
    };
    let base = stranded.name.rsplit('/').next().unwrap_or_default();
    let base = base.chars().filter(|c| !c.is_control());
    let base: String = base.take(FILE_NAME_COUNT_MAX).collect();
    format!("{kind}-{index}-{base}")
}

/// Describes the damage, what was lost and what was saved.
fn report(
    restored: Option<&State>,
    problems: &[String],
    is_incomplete: bool,
    texts: &[StrandedText],
) -> String {
    let outcome = match restored.map(|state| &state.meta().label) {
        None => "a session could not be restored".to_owned(),
        Some(label) if is_incomplete => format!("session {label} lost its latest changes"),
        Some(label) => format!("session {label} was restored in full"),
    };
    let mut report = format!("damaged journal: {outcome} ({}).", problems.join(", "));
    if !texts.is_empty() {
        let names = list(texts.iter().map(|text| text.name.as_str()).collect());
        report += &format!(" Readable edits to {names} were saved as text-* or fragments-* files.");
    }
    if let Some(state) = restored.filter(|_| is_incomplete) {
        let buffers = state.buffers().map(|(_, buffer)| buffer);
        let files = buffers.filter(|buffer| buffer.kind() == BufferKind::File);
        let names = list(files.map(Buffer::name).collect());
        if !names.is_empty() {
            report += &format!(" Check {names} for missing edits.");
        }
    }
    report
}

fn list(names: Vec<&str>) -> String {
    let shown = |name| match name {
        "" => "an unnamed buffer",
        name => name,
    };
    let names: BTreeSet<&str> = names.into_iter().map(shown).gather();
    let first: Vec<&str> = names.iter().copied().take(NAME_COUNT_MAX).collect();
    match names.len() - first.len() {
        0 => first.join(", "),
        count => format!("{} and {count} more", first.join(", ")),
    }
}
