//! Settings, notices, rules and executions: plain lists of what the metalog told.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::bytes::Bytes;
use apex_core::ids::{AttachmentId, SERVER, Shard};
use apex_core::model::entry::{MetaOp, Op};
use apex_core::model::state::State;
use apex_core::stored;

use super::failure::{Failure, hold};
use super::logs::Logs;

const TOLD: &str = "what is answered is in the metalog";
const SAME: &str = "the metalog says what is set and whose it is (3, 4)";

/// What parties asked for.
#[derive(Debug, Default)]
pub(crate) struct Desk {
    last_word: u64,
    /// The words that entries of the metalog have.
    published: BTreeSet<String>,
    /// The words of which somebody heard that they are there.
    told: BTreeSet<String>,
}

/// Returns the word of an operation, by which it is told apart.
fn word_of(op: &MetaOp) -> Option<&String> {
    match op {
        MetaOp::Setting { value, .. } => value.as_ref(),
        MetaOp::Notify { text, .. } => Some(text),
        MetaOp::RuleAdd { pattern, .. } => Some(pattern),
        MetaOp::Exec(exec) => Some(&exec.text),
        _ => None,
    }
}

impl Desk {
    /// Returns a word that nobody has said.
    pub(crate) fn next_word(&mut self) -> String {
        self.last_word += 1;
        format!("word {}", self.last_word)
    }

    /// An entry of the metalog is published.
    pub(crate) fn publish(&mut self, op: &MetaOp) {
        self.published.extend(word_of(op).cloned());
    }

    /// Entries were lost with the daemon: nobody was told of them.
    pub(crate) fn lose(&mut self, lost: &[(Shard, Bytes)]) -> Result<(), Failure> {
        for (_, bytes) in lost.iter().filter(|(shard, _)| *shard == Shard::Meta) {
            let Ok(Op::Meta(op)) = stored::decode_entry(bytes).map(|entry| entry.op) else {
                continue;
            };
            if let Some(word) = word_of(&op) {
                self.published.remove(word);
                let is_told = self.told.contains(word);
                hold(!is_told, TOLD, || {
                    format!("{op:?} is lost, and was answered")
                })?;
            }
        }
        Ok(())
    }

    /// A party hears what became of its wish.
    pub(crate) fn hear(&mut self, op: &MetaOp, is_done: bool) -> Result<(), Failure> {
        self.told.extend(word_of(op).filter(|_| is_done).cloned());
        let is_there = word_of(op).is_none_or(|word| self.published.contains(word));
        hold(is_done == is_there, TOLD, || {
            format!("{op:?} is told to be done: {is_done}, and is there: {is_there}")
        })
    }
}

/// Checks what the session has of all that, against the entries of the metalog.
pub(crate) fn end(state: &State, logs: &Logs) -> Result<(), Failure> {
    let mut settings: BTreeMap<String, String> = BTreeMap::new();
    let mut owned: BTreeMap<(&str, u64), (AttachmentId, String)> = BTreeMap::new();
    for bytes in logs.entries(Shard::Meta) {
        let Ok(Op::Meta(op)) = stored::decode_entry(bytes).map(|entry| entry.op) else {
            continue;
        };
        match op {
            MetaOp::Setting { key, value } => {
                settings.remove(&key);
                settings.extend(value.map(|value| (key, value)));
            }
            MetaOp::Notify {
                notice,
                owner,
                text,
                ..
            } => {
                owned.insert(("notice", notice.raw()), (owner, text));
            }
            MetaOp::RuleAdd {
                rule,
                owner,
                pattern,
                ..
            } => {
                owned.insert(("rule", rule.raw()), (owner, pattern));
            }
            MetaOp::NotifyClear(notice) => {
                owned.remove(&("notice", notice.raw()));
            }
            MetaOp::RuleDel(rule) => {
                owned.remove(&("rule", rule.raw()));
            }
            MetaOp::Detach(id) => owned.retain(|_, (owner, _)| *owner != id),
            _ => {}
        }
    }
    let meta = state.meta();
    let notices = meta.notices.iter();
    let notices = notices.map(|(id, n)| (("notice", id.raw()), (n.owner, n.text.clone())));
    let rules = meta.rules.iter();
    let rules = rules.map(|(id, r)| (("rule", id.raw()), (r.owner, r.pattern.clone())));
    let found: BTreeMap<_, _> = notices.chain(rules).collect();
    hold(found == owned && meta.settings == settings, SAME, || {
        let set = &meta.settings;
        format!("{found:?} and {set:?}, and the entries say {owned:?} and {settings:?}")
    })?;
    let is_there = |owner| owner == SERVER || meta.attachments.contains_key(&owner);
    let mut owners = found.values().map(|(owner, _)| *owner);
    hold(owners.all(is_there), SAME, || {
        format!("{found:?} of who is gone")
    })
}
