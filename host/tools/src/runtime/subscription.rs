//! The shards that a tool follows: those that match both its patterns and its permissions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use apex_replica::ids::{AttachmentId, BufferId, Shard};
use apex_replica::model::state::State;

use super::bindings::{Entry, Event};
use super::events::{ToolEvent, secret_name};
use super::side_event::BatchItem;
use crate::permissions::capability::Cap;
use crate::permissions::follow::{Patterns, followed_name};
use crate::permissions::live::Permissions;

/// Returns whether the tool may see the secret buffer of this name.
pub(super) type MaySee = Box<dyn Fn(&str) -> bool + Send + Sync>;

pub(super) struct Subscription {
    patterns: Patterns,
    permissions: Permissions,
    may_see: MaySee,
    /// With their names, which the tool's entries share.
    shards: BTreeMap<Shard, Arc<str>>,
}

impl Subscription {
    pub(super) fn new(
        patterns: Patterns,
        permissions: Permissions,
        may_see: MaySee,
        state: &State,
    ) -> Self {
        let mut subscription = Self {
            patterns,
            permissions,
            may_see,
            shards: BTreeMap::new(),
        };
        subscription.rematch(state);
        subscription
    }

    /// Recomputes the shards, after entries were skipped.
    pub(super) fn rematch(&mut self, state: &State) {
        let shards = self.patterns.shards_of(state).into_iter();
        let is_granted = |shard: &Shard| {
            followed_name(state, *shard).is_some_and(|name| self.is_granted(*shard, &name))
                && secret_name(state, *shard).is_none_or(&self.may_see)
        };
        let named = |shard: Shard| (shard, shard.to_string().into());
        self.shards = shards.filter(is_granted).map(named).collect();
    }

    /// Replaces the patterns. Returns a `reset` of the shards that this adds, if any.
    pub(super) fn change(&mut self, patterns: Patterns, state: &State) -> Option<BatchItem> {
        self.patterns = patterns;
        let before = std::mem::take(&mut self.shards);
        self.rematch(state);
        let added = self.shards.keys().filter(|it| !before.contains_key(it));
        reset(added.collect(), state)
    }

    /// Returns the entry that makes the tool read all its shards again, if it has any.
    pub(super) fn reset(&self, state: &State) -> Option<BatchItem> {
        reset(self.shards.keys().collect(), state)
    }

    pub(super) fn contains(&self, shard: Shard) -> bool {
        self.shards.contains_key(&shard)
    }

    /// Tracks new, renamed and deleted shards, and adds what the tool may see to a batch.
    /// Edits and selections in the `skipped` buffers are left out. `state` ends the batch.
    pub(super) fn filter(
        &mut self,
        event: &ToolEvent,
        state: &State,
        skipped: &BTreeSet<BufferId>,
        batch: &mut Vec<BatchItem>,
    ) {
        let shard = event.shard();
        // A new buffer is marked only after its first entry.
        let secret = event
            .secret_name()
            .or_else(|| event.name().and(secret_name(state, shard)));
        if !secret.is_none_or(&self.may_see) {
            if let Shard::Buffer(buffer) = shard
                && let Some(name) = self.shards.remove(&shard)
            {
                batch.push(BatchItem::Entry(event.closed(buffer, name)));
            }
            return;
        }

        let followed = self.shards.get(&shard).cloned();
        let mut is_granted = true;
        if let Some(name) = event.name() {
            is_granted = self.is_granted(shard, name);
            if !is_granted || !self.patterns.matches(shard, name) {
                // The tool still receives this entry, so that it knows that no more will come.
                self.shards.remove(&shard);
            } else if followed.is_none() {
                self.shards.insert(shard, shard.to_string().into());
                return batch.push(BatchItem::Entry(event.reset()));
            }
        }
        if let Some(name) = followed {
            let is_skipped = matches!(shard, Shard::Buffer(id) if skipped.contains(&id));
            let is_edit =
                |entry: &Entry| matches!(entry.event, Event::Edited(_) | Event::Selected(_));
            let items = event
                .items(&name)
                .filter(|item| !(is_skipped && item.as_entry().is_some_and(is_edit)));
            batch.extend(items.map(|item| if is_granted { item } else { unnamed(item) }));
        }
        if event.changes_languages() {
            batch.extend(self.shards.keys().filter_map(|shard| match shard {
                Shard::Buffer(buffer) => Some(ToolEvent::language_changed(*buffer)),
                _ => None,
            }));
        }
        if let Some(gone) = event.gone()
            && let Some(name) = self.shards.remove(&gone)
            && let Shard::Buffer(buffer) = gone
        {
            batch.push(BatchItem::Entry(event.closed(buffer, name)));
        }
    }

    fn is_granted(&self, shard: Shard, name: &str) -> bool {
        let subject = match shard {
            Shard::Meta | Shard::Layout | Shard::Window(_) => shard.to_string(),
            Shard::Buffer(_) => format!("buffer:{name}"),
            Shard::Term(_) => format!("term:{name}"),
        };
        self.permissions.check(Cap::Follow, &subject).is_ok()
    }
}

/// Removes the new name from a rename.
fn unnamed(mut item: BatchItem) -> BatchItem {
    if let BatchItem::Entry(entry) = &mut item
        && let Event::Named(named) = &mut Arc::make_mut(entry).event
    {
        named.name.clear();
    }
    item
}

fn reset(shards: Vec<&Shard>, state: &State) -> Option<BatchItem> {
    let first = **shards.first()?;
    let (name, seq) = (first.to_string(), state.applied(first).unwrap_or_default());
    let event = Event::Reset(shards.into_iter().map(Shard::to_string).collect());
    let entry = Entry::new(name.into(), seq, AttachmentId::new(0), event);
    Some(BatchItem::Entry(entry))
}

#[cfg(test)]
mod tests {
    use apex_replica::text::Span;

    use super::*;
    use crate::permissions::testing::granted;
    use crate::runtime::testing::Script;

    fn subscribe(pattern: &str, scope: &str, state: &State) -> Subscription {
        let permissions = granted(&format!("{{ cap = 'shard.follow', scope = '{scope}' }}"));
        let patterns = Patterns::parse(&[pattern.to_owned()]).unwrap();
        Subscription::new(patterns, permissions, Box::new(|_| true), state)
    }

    /// Returns the kinds of the entries that a subscriber receives, all for buffer 7, and whether
    /// it follows any shard afterwards.
    fn receive(pattern: &str, scope: &str, script: &mut Script) -> (Vec<&'static str>, bool) {
        let (mut subscription, mut batch) = (subscribe(pattern, scope, &State::new()), Vec::new());
        for event in script.take_events() {
            subscription.filter(&event, &State::new(), &BTreeSet::new(), &mut batch);
        }
        let batch = Vec::from_iter(batch.iter().map(|item| item.as_entry().unwrap()));
        assert!(batch.iter().all(|entry| &*entry.shard == "buffer/7"));
        let kinds = batch.iter().map(|entry| match &entry.event {
            Event::Reset(_) => "reset",
            Event::Edited(_) => "edited",
            Event::Named(named) if named.name.is_empty() => "unnamed",
            Event::Named(_) => "named",
            _ => "other",
        });
        (kinds.collect(), !subscription.shards.is_empty())
    }

    #[test]
    fn a_new_shard_starts_with_a_reset() {
        let mut script = Script::new();
        script.buffer(7, "/a/x", "text");
        script.buffer(8, "/b/x", "text");
        let (kinds, _) = receive("buffer:/a/*", "buffer:*", &mut script);
        assert_eq!(kinds, ["reset", "edited"]);
    }

    #[test]
    fn a_renamed_buffer_joins_and_leaves() {
        let mut script = Script::new();
        script.buffer(7, "/b/x", "text");
        script.rename(7, "/a/x");
        script.edit(7, Span::at(0), "1");
        script.rename(7, "/b/x");
        script.edit(7, Span::at(0), "2");
        let (kinds, is_following) = receive("buffer:/a/*", "buffer:*", &mut script);
        // A rename is an edit without splices, and then the name.
        assert_eq!(kinds, ["reset", "edited", "edited", "named"]);
        assert!(!is_following);
    }

    #[test]
    fn a_new_name_outside_the_grant_is_withheld() {
        let mut script = Script::new();
        script.buffer(7, "/a/x", "");
        script.rename(7, "/secret");
        let (kinds, _) = receive("buffer:*", "buffer:/a/*", &mut script);
        assert_eq!(kinds.last(), Some(&"unnamed"));
    }

    #[test]
    fn nothing_is_delivered_beyond_the_grant() {
        let mut script = Script::new();
        script.buffer(7, "/a/x", "");
        script.buffer(8, "/secret", "");
        assert_eq!(receive("buffer:*", "buffer:/a/*", &mut script).0, ["reset"]);
        let late = subscribe("buffer:*", "buffer:/a/*", &script.state);
        assert_eq!(Vec::from_iter(late.shards.values()), [&"buffer/7".into()]);
    }

    #[test]
    fn a_reset_names_all_followed_shards() {
        let mut script = Script::new();
        script.buffer(7, "/a/x", "");
        script.buffer(8, "/a/y", "");
        let reset = |pattern| subscribe(pattern, "buffer:*", &script.state).reset(&script.state);
        let item = reset("buffer:*").unwrap();
        let event = &item.as_entry().unwrap().event;
        assert!(matches!(event, Event::Reset(shards) if *shards == ["buffer/7", "buffer/8"]));
        assert!(reset("buffer:/b/*").is_none());
    }
}
